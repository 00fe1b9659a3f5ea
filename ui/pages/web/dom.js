// Builds elements. Strings always become text, never markup.

/** @typedef {Node | string} Content */

/**
 * @param {string} selector a tag and its classes: "p.bad"
 * @param {...Content} contents
 * @returns {HTMLElement}
 */
export function el(selector, ...contents) {
  const [tag, ...classes] = selector.split(".");
  const element = document.createElement(tag);
  element.classList.add(...classes);
  element.append(...contents);
  return element;
}

/**
 * @param {string} label
 * @param {() => void} action
 * @param {string} selector
 * @returns {HTMLElement}
 */
export function button(label, action, selector = "button") {
  const element = el(selector, label);
  element.addEventListener("click", action);
  return element;
}

/**
 * @param {Content[]} columns
 * @param {Content[][]} rows a cell that is an element "td" is taken as it is
 * @returns {HTMLElement}
 */
export function table(columns, rows) {
  /** @type {(content: Content) => Content} */
  const cell = (content) => {
    if (content instanceof HTMLTableCellElement) return content;
    // A long name is wrapped, or it would push the other columns out of view.
    return el(typeof content === "string" && /\S{32}/.test(content) ? "td.long" : "td", content);
  };
  const head = el("tr", ...columns.map((column) => el("th", column)));
  return el("table", el("thead", head), el("tbody", ...rows.map((row) => el("tr", ...row.map(cell)))));
}

/**
 * Gives `parent` these children, but keeps the nodes that have not changed, and with them the reader's selection.
 * @param {Element} parent
 * @param {...Content} contents without event listeners
 */
export function update(parent, ...contents) {
  const wanted = [...el("div", ...contents).childNodes];
  while (parent.childNodes.length > wanted.length) parent.childNodes[wanted.length].remove();
  wanted.forEach((node, i) => {
    const old = parent.childNodes[i];
    if (!old) parent.append(node);
    else if (!old.cloneNode().isEqualNode(node.cloneNode())) old.replaceWith(node);
    else if (old instanceof Element) update(old, ...node.childNodes);
  });
}

/**
 * Replaces the children of `panel`. If one of its buttons had the keyboard's focus, the button of the same label gets it, or
 * else the panel.
 * @param {HTMLElement} panel
 * @param {...Content} contents
 */
export function refill(panel, ...contents) {
  const focused = panel.contains(document.activeElement) ? document.activeElement : null;
  panel.replaceChildren(...contents);
  if (!focused) return;
  panel.tabIndex = -1;
  const same = [...panel.querySelectorAll("button")].find((candidate) => candidate.textContent === focused.textContent);
  (same || panel).focus({ preventScroll: true });
}

/**
 * @param {string} label
 * @param {string} name of the file
 * @param {() => string} makeText
 * @returns {HTMLElement}
 */
export function download(label, name, makeText) {
  return button(label, () => {
    const link = document.createElement("a");
    link.href = URL.createObjectURL(new Blob([makeText()]));
    link.download = name;
    link.click();
  });
}

/**
 * @param {string} text
 * @param {string} level "good", "warn" or "bad"
 * @returns {HTMLElement} the heading, which also becomes the title of the document
 */
export function headline(text, level) {
  document.title = `${text} - Bramah`;
  return el(`h1.${level}`, text);
}

/** @type {(verdict: string) => string} */
export const levelOf = (verdict) => (verdict === "ok" ? "good" : verdict === "violation" ? "bad" : "warn");

/** @param {Figures} data @returns {HTMLElement} */
export function figures(data) {
  const caveats = data.caveats.map((line) => el("p.warn", line));
  const rows = data.cases.map((row) => [row.checker, String(row.judged), String(row.not_judged)]);
  const total = el("summary.faint", `cases: ${data.cases_total}`);
  const cases = el("details", total, table(["checker", "judged", "not judged"], rows));
  return el("div", el("p.faint", `availability: ${data.availability}`), cases, ...caveats);
}
