// The page of `sim explore`: a row for each step, and a column for each replica.
import { el, headline, table } from "./dom.js";
import { termColour } from "./logs.js";

/**
 * @param {ExploredState} state
 * @returns {HTMLElement} a table cell with its role and its log
 */
function cellOf(state) {
  const entries = state.log.map((term, i) => {
    const marks = (i < state.snapshot ? "S" : "") + (i < state.durable ? "D" : "") + (i < state.commit ? "C" : "");
    const box = el("span", String(term), el("small", marks));
    box.style.background = termColour(term);
    return box;
  });
  return el("td", el(state.role === "leader" ? "b" : "span", state.text), el("div.log", ...entries));
}

/** @param {ExploreData} data */
export function showExplore(data) {
  const { start, steps, repro } = data;
  document.body.append(
    headline(`${data.verdict}: ${data.summary}`, data.violation ? "bad" : data.verdict === "incomplete" ? "warn" : "good"),
    el("p.faint", `bramah ${data.version}. ${data.bounds ? `Bounds: ${data.bounds}` : ""}`),
  );
  if (!start || !steps || !repro) return;
  const states = [...start];
  const rows = steps.map((step, i) => {
    states[step.replica - 1] = step.state;
    const what = el("div", el("code", step.step), el("div", step.received));
    what.classList.toggle("bad", data.violation !== null && i === steps.length - 1);
    const cells = states.map((state, replica) => (replica === step.replica - 1 ? cellOf(state) : ""));
    return [String(i + 1), what, ...cells, el("div.faint", ...step.sent.map((message) => el("div", message)))];
  });
  /** @type {(label: string, all: ExploredState[]) => (HTMLElement | string)[]} */
  const whole = (label, all) => ["", el("b", label), ...all.map(cellOf), ""];
  const columns = ["", "step", ...start.map((_, replica) => `r${replica + 1}`), "sends"];
  document.body.append(
    el("p", el("code.command", repro)),
    el("p.faint", "A box is an entry with its term. S: in the snapshot. D: durable. C: committed."),
    el("div.scroll", table(columns, [whole("start", start), ...rows, whole("end", states)])),
  );
}
