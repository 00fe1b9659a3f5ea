// The page of a run.
import { button, download, el, figures, headline, refill, table } from "./dom.js";
import { LaneChart } from "./lanes.js";
import { covers, leaseText, regionOfGroup, withRegion } from "./layout.js";
import { describeLogs } from "./logs.js";
import { countUntil, timeText } from "./numbers.js";
import { chromeTrace } from "./perfetto.js";
import { Steps } from "./steps.js";
import { bounded, readView, scaled, seek, writeView } from "./view.js";

const STORY_BEFORE = 14;
const STORY_AFTER = 6;
const STATE_ROWS_MAX = 200;

/** @type {(title: string, content: HTMLElement) => HTMLElement} */
const titled = (title, content) => el("section", el("h2", title), content);

/** @type {(reason: string) => HTMLElement} */
const emphasised = (reason) => el(/^(clock|expected|setting|witness): /.test(reason) ? "b" : "span", reason);

/** @param {RunData} data @returns {HTMLElement} */
function header(data) {
  const { violation } = data;
  const caveats = data.caveats.length > 0 ? ", with the caveats at the end of this page" : "";
  const limits = (data.long_outage && `, but ${data.long_outage}`) + caveats;
  const opening = violation
    ? [
        headline(`Violated${violation.expected ? ", as the plan expects" : ""}: ${violation.rule}`, "bad"),
        el("p", el("b", `At ${timeText(violation.at)}: `), violation.message),
      ]
    : [headline(`No violation in ${timeText(data.end, 1)} of simulated time${limits}`, data.note || limits ? "warn" : "good")];
  const tools = el("div.controls", el("code.command", data.repro));
  // Options such as --ignore are no part of a plan.
  const origin = `# The run of this plan was: ${data.repro.replace(/[\r\n]/g, " ")}\n`;
  if (data.plan) tools.append(download("save the plan", "run.plan", () => data.plan + origin));
  tools.append(download("export for Perfetto", "run.trace.json", () => chromeTrace(data)));
  if (violation) tools.append(el("span.faint", `checker ${violation.checker}`));
  return el("header", ...opening, data.note ? el("p.warn", data.note) : "", tools);
}

class RunPage {
  /** @param {RunData} data */
  constructor(data) {
    this.data = data;
    this.view = readView(data);
    this.steps = new Steps(data);
    this.chart = new LaneChart("Lanes of the run over time; the tables below repeat them at the cursor");
    this.panels = { step: el("div"), logs: el("div"), state: el("div"), story: el("div") };
    for (const [id, panel] of Object.entries(this.panels)) panel.id = id;
    this.choices = {
      process: this.choice("process", "all processes", data.processes),
      path: this.choice("path", "all paths", [...new Set(data.lanes.map((lane) => lane.path))].filter(Boolean).sort()),
    };
    /**
     * Label, key and action.
     * @type {[string, string, () => void][]}
     */
    this.actions = [
      ["zoom in", "+", () => this.show(scaled(this.view, 1 / 4))],
      ["zoom out", "-", () => this.show(scaled(this.view, 4))],
      ["messages", "m", () => this.show(scaled(this.view, this.steps.messageScale() / (this.view.to - this.view.from)))],
      ["whole run", "0", () => this.show({ ...this.view, from: 0, to: Infinity })],
      ["reset", "r", () => this.show({ cursor: data.cursor, from: data.from, to: data.to, process: "", path: "", step: -1 })],
    ];
    this.saving = 0;
  }

  /** @param {"process" | "path"} name @param {string} all @param {string[]} values @returns {HTMLSelectElement} */
  choice(name, all, values) {
    const list = document.createElement("select");
    list.name = name;
    list.setAttribute("aria-label", name);
    list.append(new Option(all, ""), ...values.map((value) => new Option(value, value)));
    list.addEventListener("change", () => this.show({ ...this.view, [name]: list.value, step: -1 }));
    return list;
  }

  mount() {
    const { data, panels } = this;
    const buttons = this.actions.map(([label, key, action]) => button(`${label} (${key})`, action));
    const help = "Click a time or a message, drag to pan, Ctrl+wheel to zoom. \u2190 \u2192: steps; with Shift: timeline.";
    const picture = el("div", el("div.controls", this.choices.process, this.choices.path, ...buttons), this.chart.element);
    picture.append(el("p.faint", help));
    const reasons = el("ol.reasons", ...data.reasons.map(([at, text]) => el("li", this.timeLink(at), " ", emphasised(text))));
    const story = [el("h2", "Timeline around the cursor"), panels.story];
    const explanation = [el("h2", data.violation ? "What led here" : "What happened"), reasons];
    const explained = data.reasons.length > 0;
    document.body.append(
      header(data),
      el("div.columns", picture, el("aside", ...(explained ? explanation : story))),
      el("div.halves", titled("Step at the cursor", panels.step), titled("Logs at the cursor", panels.logs)),
      el("div.halves", titled("Lanes at the cursor", panels.state), el("div", ...(explained ? story : []))),
      titled("Masters", this.masters()),
      titled("What was checked", figures(data)),
      el("p.faint", [`Bramah ${data.version}, trace hash ${data.trace_hash}.`, this.detailNote(), ...data.left_out].join(" ")),
    );
    this.chart.listen(
      (from, to) => this.show({ ...this.view, from, to }),
      (time, group, point) => this.click(time, group, point),
    );
    window.addEventListener("keydown", (key) => this.press(key));
    window.addEventListener("hashchange", () => this.show(readView(data)));
    window.addEventListener("resize", () => this.draw());
    matchMedia("(prefers-color-scheme: dark)").addEventListener("change", () => this.draw());
    this.draw();
  }

  /** @returns {HTMLElement} a table of the periods in which a replica served as master */
  masters() {
    const periods = this.data.lanes
      .flatMap((lane) => lane.spans.filter((span) => span[2] === "master").map((span) => ({ lane, span })))
      .sort((a, b) => a.span[0] - b.span[0]);
    const rows = periods.map(({ lane, span: [from, to, , text] }) => [
      this.timeLink(from),
      to < 0 || to >= this.data.end ? "the end" : this.timeLink(to),
      `${withRegion(lane.process, lane.region)} is ${text}`,
    ]);
    const list = el("div", rows.length > 0 ? table(["from", "until", ""], rows) : el("p.faint", "No replica served as master."));
    list.id = "masters";
    return list;
  }

  detailNote() {
    const { first_detailed: first, details } = this.data.steps;
    if (details.length === 0) return "";
    const [from, to] = [first, first + details.length - 1].map((step) => timeText(this.steps.timeOf(step)));
    return `Messages and the details of steps are recorded from ${from} to ${to}. Other steps show a command for theirs.`;
  }

  /** @param {number} time */
  timeLink(time) {
    return button(timeText(time), () => this.show(seek(this.view, time)), "button.link");
  }

  /** @param {View} view */
  show(view) {
    this.view = bounded(this.data, view);
    this.draw();
    // Browsers limit how often the URL may change.
    clearTimeout(this.saving);
    this.saving = setTimeout(() => writeView(this.view), 150);
  }

  /** @param {number} step */
  goTo(step) {
    if (!this.steps.has(step)) return;
    const process = this.view.process === this.steps.processOf(step) ? this.view.process : "";
    this.show({ ...seek(this.view, this.steps.timeOf(step)), step, process });
  }

  /**
   * On the heading of a process, chooses its nearest step; on the arrow of a message, the step of that message.
   * @param {number} time
   * @param {string} group
   * @param {number[]} point
   */
  click(time, group, point) {
    const slack = (this.view.to - this.view.from) / 200;
    const step = this.data.processes.includes(group) ? this.steps.at(time + slack, group) : -1;
    const chosen = step >= 0 && this.steps.timeOf(step) >= time - slack ? step : this.steps.ofArrowAt(point);
    if (chosen >= 0) this.goTo(chosen);
    else this.show(seek(this.view, time));
  }

  /** @param {KeyboardEvent} key */
  press(key) {
    if (key.ctrlKey || key.metaKey || key.altKey) return;
    const direction = key.key === "ArrowRight" ? 1 : key.key === "ArrowLeft" ? -1 : 0;
    const action = this.actions.find(([, name]) => name === (key.key === "=" ? "+" : key.key));
    const detail = this.steps.detailOf(this.step());
    if (action) action[2]();
    if (key.key === "b" && detail) this.goTo(detail[2]);
    // A list that has the focus would change its choice too. It keeps the keys for up and down.
    if (action || key.key === "b" || direction !== 0) key.preventDefault();
    if (direction === 0) return;
    if (!key.shiftKey) return this.goTo(this.steps.find(this.step() + direction, direction, this.view.process));
    const story = this.story();
    const line = story[countUntil(story, ([at]) => at, this.view.cursor - (direction < 0 ? 1 : 0)) - (direction < 0 ? 1 : 0)];
    if (line) this.show(seek(this.view, line[0]));
  }

  step() {
    return this.steps.has(this.view.step) ? this.view.step : this.steps.at(this.view.cursor, this.view.process);
  }

  /**
   * Calls are too many to show unasked.
   * @returns {Lane[]}
   */
  lanes() {
    const { process, path } = this.view;
    const lanes = this.data.lanes.filter((lane) => {
      if ((process && lane.process !== process) || (path && lane.path && lane.path !== path)) return false;
      return !lane.calls || Boolean(process) || (Boolean(path) && lane.path === path);
    });
    return path ? [...lanes.filter((lane) => lane.path), ...lanes.filter((lane) => !lane.path)] : lanes;
  }

  /** @returns {StoryLine[]} */
  story() {
    const { process, path } = this.view;
    return this.data.story.filter(([, , processes, paths]) => {
      const hasProcess = !process || processes.includes(process) || processes.includes(`${process[0]}*`);
      return hasProcess && (!path || paths.includes(path));
    });
  }

  draw() {
    const { data, view, panels } = this;
    const lanes = this.lanes();
    const step = this.step();
    this.choices.process.value = view.process;
    this.choices.path.value = view.path;
    this.chart.draw({
      ...view,
      lanes,
      numbered: data.reasons.map(([at]) => at),
      overlay: (painter, rows) => {
        painter.fadeAfter(data.end, data.violation ? "run stopped" : "end of the run");
        this.steps.draw(painter, rows, step);
        painter.rule(view.cursor, "accent");
        if (data.violation) painter.rule(data.violation.at, "bad");
      },
    });
    refill(panels.step, ...this.steps.describe(step, (cause) => this.goTo(cause)));
    panels.logs.replaceChildren(...describeLogs(data, view.cursor));
    const state = lanes.flatMap((lane) =>
      lane.spans
        .filter((span) => covers(span, view.cursor))
        .map((span) => [withRegion(lane.group, regionOfGroup(lane)), lane.label, span[3] + leaseText(span), timeText(span[0])]),
    );
    panels.state.replaceChildren(table(["", "lane", `at ${timeText(view.cursor, 6)}`, "since"], state.slice(0, STATE_ROWS_MAX)));
    const story = this.story();
    const past = countUntil(story, ([at]) => at, view.cursor);
    const lines = story.slice(Math.max(0, past - STORY_BEFORE), past + STORY_AFTER);
    const rows = lines.map(([at, text]) => [this.timeLink(at), at > view.cursor ? el("span.faint", text) : text]);
    refill(panels.story, table(["time", "event"], rows));
  }
}

/** @param {RunData} data */
export function showRun(data) {
  new RunPage(data).mount();
}
