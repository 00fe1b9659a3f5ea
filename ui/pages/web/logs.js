// The replicas' logs at the cursor, side by side.
import { el, table } from "./dom.js";
import { countUntil, timeText } from "./numbers.js";

const ENTRIES_SHOWN = 12;

/** @type {(term: number) => string} */
export const termColour = (term) => `hsl(${(term * 67) % 360} 70% 78%)`;

/**
 * @param {LogSample} sample
 * @param {number} index
 * @returns {HTMLElement} the entry's term, above marks for the indexes that stand at it
 */
function entry([, base, last, durable, commit, applied, terms], index) {
  const run = terms[countUntil(terms, ([first]) => first, index) - 1];
  const marks = (index === durable ? "D" : "") + (index === commit ? "C" : "") + (index === applied ? "A" : "");
  const known = run && index > base && index <= last;
  const box = el("span", known ? String(run[1]) : index > last ? "\u00a0" : "\u00b7", el("small", marks));
  if (known) box.style.background = termColour(run[1]);
  else box.style.color = "var(--faint)";
  return box;
}

/**
 * @param {RunData} data
 * @param {number} cursor
 * @returns {HTMLElement[]}
 */
export function describeLogs(data, cursor) {
  const logs = data.logs
    .map(({ process, samples }) => ({ process, sample: samples[countUntil(samples, ([time]) => time, cursor) - 1] }))
    .filter(({ sample }) => sample);
  if (logs.length === 0) return [el("p.faint", "No replica has a log yet.")];
  const first = Math.max(1, Math.max(...logs.map(({ sample }) => sample[2])) - ENTRIES_SHOWN + 1);
  const rows = logs.map(({ process, sample }) => [
    process,
    el("div.log", ...Array.from({ length: ENTRIES_SHOWN }, (_, i) => entry(sample, first + i))),
    ...sample.slice(2, 6).map(String),
    timeText(sample[0]),
  ]);
  const columns = ["", `terms of entries ${first} to ${first + ENTRIES_SHOWN - 1}`, "last", "D", "C", "A", "as of"];
  return [el("div.scroll", table(columns, rows)), el("p.faint", "D: durable. C: committed. A: applied. A dot: in the snapshot.")];
}
