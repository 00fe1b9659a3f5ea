// The page of `sim compare --html`. It shows which figures differ between the variants, by how much, and how certain that is.
// A variant is one campaign of the comparison, and the first is the base. Comparison::Json makes the data.
import { axisBottom, axisLeft } from "d3-axis";
import { scaleLinear, scaleLog } from "d3-scale";
import { create } from "d3-selection";
import { el, headline, table } from "./dom.js";
import { countText, plural } from "./numbers.js";

// The variants take turns in both lists, so that their lines can be told apart without colour too.
const COLOURS = ["#2b7bd6", "#e0701a", "#2e9e5b", "#b455c8", "#c9a400", "#d6455d"];
const DASHES = ["", "7 3", "2 3"];
// The edges of the area inside a chart's axes, in the units of its viewBox.
const [LEFT, RIGHT, TOP, BOTTOM] = [56, 484, 10, 220];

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
/** @type {(figure: ComparedFigure) => string} */
const titleOf = ({ label, unit }) => (unit ? `${label} (${unit})` : label);

/**
 * Gives `path` the line style of the variant with the index `variant`.
 * @param {import("d3-selection").Selection} path @param {number} variant
 */
function stroke(path, variant) {
  path.attr("fill", "none").attr("stroke-width", 2).attr("stroke", COLOURS[variant % COLOURS.length]);
  path.attr("stroke-dasharray", DASHES[variant % DASHES.length]);
}

/** @param {CompareData} data @returns {HTMLElement} */
function legend(data) {
  const keys = data.variants.map(({ name }, variant) => {
    const svg = create("svg").attr("width", 34).attr("height", 10);
    stroke(svg.append("path").attr("d", "M0,5H28"), variant);
    return el("span", svg.node(), name);
  });
  return el("div.legend", ...keys);
}

/**
 * Returns an empty chart with two axes: the `svg` to draw in, and the `section` that contains it and its title.
 * @param {string} title @param {import("d3-axis").Axis} x @param {import("d3-axis").Axis} y
 */
function chart(title, x, y) {
  const svg = create("svg").attr("viewBox", "0 0 510 246").attr("role", "img").attr("aria-label", title);
  svg.append("g").attr("transform", `translate(0,${BOTTOM})`).call(x).attr("font-size", 13);
  svg.append("g").attr("transform", `translate(${LEFT},0)`).call(y).attr("font-size", 13);
  return { svg, section: el("section", el("h2", title), svg.node()) };
}

/** @param {number} milliseconds @returns {string} */
function durationText(milliseconds) {
  if (milliseconds >= 1000) return `${rounded(milliseconds / 1000)}s`;
  if (milliseconds >= 1) return `${rounded(milliseconds)}ms`;
  return `${rounded(milliseconds * 1000)}\u00b5s`;
}

/**
 * Returns the ends of a logarithmic axis for `curves`, in milliseconds. The left end is a power of ten, and at most a second.
 * Such an axis has no place for the latency 0 of cache hits, so those and the first 1 % of a curve lie at its left edge.
 * @param {[number, number][][]} curves @returns {{ least: number, most: number }}
 */
function timeRange(curves) {
  const starts = curves.flatMap((curve) => curve.filter(([value, share]) => value > 0 && share > 0.01).slice(0, 1));
  const earliest = Math.min(1000, ...starts.map(([value]) => value));
  const least = 10 ** Math.floor(Math.log10(earliest));
  const most = Math.max(10 * least, ...curves.flat().map(([value]) => value));
  return { least, most };
}

/**
 * Returns a tick for each power of ten from `least` to `most`. A short axis also gets ticks at three times those.
 * @param {number} least @param {number} most @returns {number[]}
 */
function timeTicks(least, most) {
  const POWERS_MAX = 24;
  const factors = most / least > 300 ? [1] : [1, 3];
  const ticks = [...Array(POWERS_MAX).keys()].flatMap((power) => factors.map((factor) => least * factor * 10 ** power));
  return ticks.filter((tick) => tick <= most);
}

/**
 * Returns a chart of a cumulative distribution with a curve for each variant, or "" if no variant has values.
 * @param {CompareData["distributions"][0]} distribution @returns {HTMLElement | string}
 */
function cumulative({ label, curves }) {
  if (curves.every((curve) => curve.length === 0)) return "";
  const { least, most } = timeRange(curves);
  const x = scaleLog().domain([least, most]).range([LEFT, RIGHT]);
  const y = scaleLinear().domain([0, 100]).range([BOTTOM, TOP]);
  const times = axisBottom(x).tickValues(timeTicks(least, most)).tickFormat(durationText);
  const shares = axisLeft(y).ticks(5).tickFormat((percent) => `${percent} %`);
  const { svg, section } = chart(`${label}, cumulative`, times, shares);
  curves.forEach((curve, variant) => {
    const stairs = curve.map(([value, share]) => `H${x(Math.max(least, value))}V${y(100 * share)}`).join("");
    if (stairs) stroke(svg.append("path").attr("d", `M${LEFT},${BOTTOM}${stairs}`), variant);
  });
  return section;
}

/**
 * Returns the ends of each variant's error bar: the base's value plus the interval of the difference, but not below 0. The base
 * and the variants without an interval get an empty list.
 * @param {ComparedFigure} figure @returns {number[][]}
 */
function errorBars({ values, differences }) {
  const base = Number(values[0]);
  const bars = differences.map((difference) => {
    if (!difference || difference.low === null || difference.high === null) return [];
    return [Math.max(0, base + difference.low), Math.max(0, base + difference.high)];
  });
  return [[], ...bars];
}

/**
 * Returns a chart of a figure's value over the variants. Returns "" for a figure of a single kind of message, and for one that is
 * 0 or missing in all variants.
 * @param {CompareData} data @param {ComparedFigure} figure @returns {HTMLElement | string}
 */
function trend(data, figure) {
  const { values } = figure;
  if (figure.of_kind || values.every((value) => !value)) return "";
  const bars = errorBars(figure);
  // The x axis counts the variants from 0, with a margin of 0.3 at each end.
  const x = scaleLinear().domain([-0.3, values.length - 0.7]).range([LEFT, RIGHT]);
  const y = scaleLinear().domain([0, Math.max(...values.map(Number), ...bars.flat())]).range([BOTTOM, TOP]);
  // A variant that is named "KNOB=VALUE" is labelled with the value alone.
  const names = axisBottom(x).tickValues([...values.keys()]).tickFormat((i) => data.variants[i].name.replace(/^\w+=/, ""));
  const numberFormat = y.domain()[1] >= 10000 ? "~s" : "~f"; // "~s" writes 20k for 20000.
  const { svg, section } = chart(titleOf(figure), names, axisLeft(y).ticks(5, numberFormat));
  const points = values.flatMap((value, i) => (value === null ? [] : [[x(i), y(value)]]));
  stroke(svg.append("path").attr("d", `M${points.join("L")}`), 0);
  points.forEach(([cx, cy]) => svg.append("circle").attr("cx", cx).attr("cy", cy).attr("r", 4).attr("fill", COLOURS[0]));
  const strokes = bars.map(([low, high], i) => (low === undefined ? "" : `M${x(i)},${y(low)}V${y(high)}`));
  svg.append("path").attr("stroke", "currentColor").attr("d", strokes.join(""));
  return section;
}

/**
 * Returns a difference with its interval: bold if it is clear, and faint if not.
 * @param {ComparedFigure["differences"][0]} difference @returns {HTMLElement | string}
 */
function differenceText(difference) {
  if (!difference) return "";
  if (difference.low === null) return signed(difference.value);
  const text = `${signed(difference.value)} (${signed(difference.low)} to ${signed(difference.high)})`;
  return difference.clear ? el("b", text) : el("span.faint", `${text}: no clear difference`);
}

/**
 * Returns the table of the figures for single kinds of messages if `ofKind` is true, and otherwise that of the main figures.
 * @param {CompareData} data @param {boolean} ofKind @returns {HTMLElement}
 */
function figureTable(data, ofKind) {
  const [base, ...others] = data.variants.map(({ name }) => name);
  const rows = data.figures
    .filter((figure) => figure.of_kind === ofKind && figure.values.some((value) => value !== null))
    .map((figure) => [
      titleOf(figure),
      rounded(figure.values[0]),
      ...figure.differences.flatMap((difference, i) => [rounded(figure.values[i + 1]), differenceText(difference)]),
    ]);
  return el("div.scroll", table(["", base, ...others.flatMap((name) => [name, "difference (95 % interval)"])], rows));
}

/**
 * Returns the headline, which says that there are violations, or else how many of the main figures clearly differ.
 * @param {CompareData} data @returns {HTMLElement}
 */
function verdict(data) {
  const names = data.variants.map(({ name }) => name).join(" against ");
  if (data.violations.length > 0) return headline(`${names}: violations`, "bad");
  const main = data.figures.filter((figure) => !figure.of_kind && figure.differences.some(Boolean));
  const clear = main.filter((figure) => figure.differences.some((difference) => difference && difference.clear));
  return headline(`${names}: ${clear.length} of ${plural(main.length, "figure")} clearly differ`, "plain");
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
 * Returns the sentence that introduces the charts of `trend`.
 * @param {CompareData} data @returns {HTMLElement}
 */
function trendCaption(data) {
  const knob = /^(\w+)=/.exec(data.variants[0].name);
  const axis = knob ? `the values of ${knob[1]}` : "the variants";
  return el("p.faint", `The plots below show each figure over ${axis}. A bar is the interval of the difference from the first.`);
}

/**
 * Appends the whole page to the document.
 * @param {CompareData} data
 */
export function showCompare(data) {
  const matching = data.pairs_matching === null ? "" : `, ${countText(data.pairs_matching)} with the same faults and operations`;
  const variants = data.variants.map(({ name, version, build, options }) => [name, version, build, el("code", options)]);
  const trends = data.variants.length > 2 ? data.figures.map((figure) => trend(data, figure)) : [];
  document.body.append(
    verdict(data),
    el("p.faint", `${plural(data.pairs, "paired seed")}${matching}.`),
    ...data.notes.map((note) => el("p.warn", note)),
    violationTable(data),
    legend(data),
    el("div.plots", ...data.distributions.map(cumulative)),
    el("h2", "Figures"),
    figureTable(data, false),
    trends.length > 0 ? trendCaption(data) : "",
    el("div.plots", ...trends),
    el("details", el("summary", "Messages and bytes by kind"), figureTable(data, true)),
    el("h2", "Variants"),
    table(["name", "version", "build", "options"], variants),
  );
}
