// The kill matrix: which checker caught which planted bug, and after how many seeds.
import { el, headline, levelOf, table } from "./dom.js";
import { plural } from "./numbers.js";

/** @param {MutantsData} data */
export function showMutants(data) {
  const caught = data.mutants.filter((mutant) => mutant.caught);
  const survivors = data.mutants.filter((mutant) => !mutant.caught);
  const checkers = [...new Set(caught.map((mutant) => mutant.killed_by))].sort();
  const rows = caught.map((mutant) => [
    mutant.id,
    ...checkers.map((checker) => {
      if (checker !== mutant.killed_by) return checker === mutant.target ? "\u25cb" : "";
      const cell = el("td", mutant.seeds || "\u2713");
      cell.style.background = "var(--span-master)";
      cell.title = `${mutant.what}\n${mutant.repro}`;
      return cell;
    }),
  ]);
  const matrix = table(["mutant", ...checkers.map((checker) => el("span", checker))], rows);
  matrix.classList.add("matrix");
  /** @type {(mutants: MutantsData["mutants"]) => HTMLElement} */
  const list = (mutants) =>
    table(["mutant", "bug", "result", "to repeat it"], mutants.map((m) => [m.id, m.what, m.killed_by, el("code", m.repro)]));
  const all = plural(data.mutants.length + data.missing.length, "planted bug");
  document.body.append(
    headline(`${data.caught} of ${all} caught`, levelOf(data.verdict)),
    el("p.faint", `Sources ${data.build}.`),
    data.missing.length > 0 ? el("p.warn", `Not run: ${data.missing.join(", ")}`) : "",
    survivors.length > 0 ? el("section", el("h2", "Not caught"), list(survivors)) : "",
    el("h2", "Seeds until each was caught ", el("span.faint", "\u25cb: its target checker, where another fired first")),
    el("div.scroll", matrix),
    el("details", el("summary", "What the bugs are"), list(caught)),
  );
}
