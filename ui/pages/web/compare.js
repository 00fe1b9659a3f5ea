// The page of `sim compare --html`. It shows which figures differ between the variants, by how much, and how certain that is.
// A variant is one campaign of the comparison. ComparisonPageData makes the data, in which the plots are already drawn.
import { el, headline, table } from "./dom.js";
import { countText, plural } from "./numbers.js";

/**
 * Rounds to three significant digits, but keeps all digits before the point.
 * @param {number | null} value @returns {string}
 */
function rounded(value) {
  if (value === null) return "";
  return Math.abs(value) >= 100 ? countText(Math.round(value)) : String(Number(value.toPrecision(3)));
}

/** @type {(value: number | null) => string} */
const signed = (value) => (value !== null && value > 0 ? "+" : "") + rounded(value);
/** @type {(difference: Difference) => string} */
const withInterval = ({ value, low, high }) => `${signed(value)} (${signed(low)} to ${signed(high)})`;
/** @type {(figure: ComparedFigure) => string} */
const titleOf = ({ label, unit }) => (unit ? `${label} (${unit})` : label);

/**
 * Builds a drawing element by element, so that its strings become text and never markup.
 * @param {Drawing} drawing @returns {Element}
 */
function draw([tag, attributes, text, children]) {
  const element = document.createElementNS("http://www.w3.org/2000/svg", tag);
  for (const [name, value] of Object.entries(attributes)) element.setAttribute(name, value);
  element.append(text, ...children.map(draw));
  return element;
}

/** @param {DrawnPlot[]} drawn @returns {HTMLElement} */
function plots(drawn) {
  return el("div.plots", ...drawn.map(({ title, svg }) => el("section", el("h2", title), draw(svg))));
}

/**
 * Returns a difference with its interval: bold if it is clear, and faint if not.
 * @param {Difference | null} difference @returns {HTMLElement | string}
 */
function differenceText(difference) {
  if (!difference) return "";
  if (difference.low === null) return signed(difference.value);
  const text = withInterval(difference);
  return difference.clear ? el("b", text) : el("span.faint", `${text}: no clear difference`);
}

/**
 * Returns the table for one dimension, with a row for each figure.
 * @param {CompareData} data @param {ComparedFigure[]} figures @returns {HTMLElement}
 */
function tableOfVariants(data, figures) {
  const [base, ...others] = data.variants.map(({ name }) => name);
  const rows = figures.map((figure) => [
    titleOf(figure),
    rounded(figure.values[0]),
    ...figure.differences.flatMap((difference, i) => [rounded(figure.values[i + 1]), differenceText(difference)]),
  ]);
  return table(["", base, ...others.flatMap((name) => [name, "difference (95 % interval)"])], rows);
}

/**
 * Returns how a cell of the grid differs from the first row in its column; null if there is no such difference.
 * @param {CompareData["grid"]} grid @param {ComparedFigure} figure @param {number} row @param {number} column
 * @returns {Difference | null}
 */
function differenceInColumn({ rows }, figure, row, column) {
  const variant = rows[row].variants[column];
  return row > 0 && variant !== null && rows[0].variants[column] !== null ? figure.differences[variant - 1] : null;
}

/**
 * Returns the table for two dimensions. Each figure has a row for each value of the second dimension.
 * @param {CompareData["grid"]} grid @param {ComparedFigure[]} figures @returns {HTMLElement}
 */
function tableOfGrid(grid, figures) {
  const { name, columns, rows } = grid;
  /** @type {(figure: ComparedFigure, row: number, column: number) => HTMLElement | string} */
  const cell = (figure, row, column) => {
    const variant = rows[row].variants[column];
    if (variant === null) return "";
    const difference = differenceInColumn(grid, figure, row, column);
    const change = difference && difference.clear ? withInterval(difference) : "";
    return el("div", rounded(figure.values[variant]), el("div.faint", change));
  };
  const lines = figures.flatMap((figure) =>
    rows.map(({ label }, row) => [row === 0 ? titleOf(figure) : "", label, ...columns.map((_, i) => cell(figure, row, i))]),
  );
  const caption = `Below a value is its clear difference from ${rows[0].label} in that column, with the 95 % interval.`;
  return el("div", el("p.faint", caption), table(["", name, ...columns], lines));
}

/**
 * Returns the table of the figures for single kinds of messages if `ofKind` is true, and otherwise that of the main figures.
 * @param {CompareData} data @param {boolean} ofKind @returns {HTMLElement}
 */
function figureTable(data, ofKind) {
  const figures = data.figures.filter((figure) => figure.of_kind === ofKind && figure.values.some((value) => value !== null));
  return el("div.scroll", data.grid.rows.length > 1 ? tableOfGrid(data.grid, figures) : tableOfVariants(data, figures));
}

/** @param {CompareData} data @returns {string} what is compared */
function subject({ variants, grid }) {
  if (grid.rows.length === 1) return variants.map(({ name }) => name).join(" against ");
  return `${grid.rows.map(({ label }) => label).join(" against ")}, by ${grid.name}`;
}

/**
 * Returns the differences of a figure that belong to the subject, and that have an interval.
 * @param {CompareData["grid"]} grid @param {ComparedFigure} figure @returns {Difference[]}
 */
function testedDifferences(grid, figure) {
  const { rows, columns } = grid;
  const inColumns = rows.flatMap((_, row) => columns.map((__, column) => differenceInColumn(grid, figure, row, column)));
  return (rows.length > 1 ? inColumns : figure.differences).flatMap((each) => (each && each.low !== null ? [each] : []));
}

/**
 * Returns the headline, which says that there are violations, or else how many of the main figures clearly differ.
 * @param {CompareData} data @returns {HTMLElement}
 */
function verdict(data) {
  const names = subject(data);
  if (data.violations.length > 0) return headline(`${names}: violations`, "bad");
  const main = data.figures.filter((figure) => !figure.of_kind);
  const tested = main.map((figure) => testedDifferences(data.grid, figure)).filter((differences) => differences.length > 0);
  if (tested.length === 0) return headline(`${names}: too few seeds to test for differences`, "warn");
  const clear = tested.filter((differences) => differences.some((difference) => difference.clear));
  return headline(`${names}: ${clear.length} of ${plural(tested.length, "figure")} clearly differ`, "plain");
}

/** @param {CompareData} data @returns {HTMLElement | string} */
function violationTable(data) {
  if (data.violations.length === 0) return "";
  const rows = data.violations.map((found) => [
    found.variant,
    `${countText(found.count)} \u00d7 ${found.checker}`,
    el("div", found.message, el("p", el("code.command", found.repro))),
  ]);
  return table(["variant", "violations", "one of them"], rows);
}

/**
 * Appends the whole page to the document.
 * @param {CompareData} data
 */
export function showCompare(data) {
  const matching = data.pairs_matching === null ? "" : `, ${countText(data.pairs_matching)} with the same faults and operations`;
  const variants = data.variants.map(({ name, version, build, options }) => [name, version, build, el("code", options)]);
  const nonzero = data.figures.filter((figure) => figure.values.some(Boolean)).map(({ id }) => id);
  const curves = plots(data.distribution_plots);
  const trends = plots(data.figure_plots.filter(({ id }) => nonzero.includes(id)));
  // With two dimensions, there are too many curves to give an overview.
  const [first, second] = data.grid.rows.length > 1 ? [trends, curves] : [curves, trends];
  document.body.append(
    verdict(data),
    el("p.faint", `${plural(data.pairs, "paired seed")}${matching}.`),
    el("p.faint", `Measured ${data.period.text}. The longest outage covers the whole run.`),
    ...data.notes.map((note) => el("p.warn", note)),
    violationTable(data),
    first,
    el("h2", "Figures"),
    figureTable(data, false),
    second,
    el("details", el("summary", "Messages and bytes by kind"), figureTable(data, true)),
    el("h2", "Variants"),
    table(["name", "version", "build", "options"], variants),
  );
}
