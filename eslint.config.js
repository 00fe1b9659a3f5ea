// The rules of tools/lint for the scripts of the pages.
import js from "@eslint/js";
import stylistic from "@stylistic/eslint-plugin";
import globals from "globals";

const markup = ["innerHTML", "outerHTML", "insertAdjacentHTML"];

export default [
  js.configs.recommended,
  {
    languageOptions: { globals: globals.browser },
    plugins: { stylistic },
    rules: {
      eqeqeq: "error",
      "prefer-const": "error",
      "stylistic/max-len": ["error", 130],
      "no-restricted-properties": [
        "error",
        ...markup.map((property) => ({ property, message: "Users' text has to stay text: use el() of dom.js." })),
      ],
    },
  },
];
