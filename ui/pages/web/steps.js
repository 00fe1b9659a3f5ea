// The steps of a run and the messages between them: in the picture, and in the panel of the step at the cursor.
import { button, el } from "./dom.js";
import { ROW } from "./layout.js";
import { countUntil, orForever, timeText } from "./numbers.js";
import { GUTTER } from "./paint.js";

const ARROWS_MAX = 250;
/** Arrows that are steeper than this many pixels of flight would only hide the lanes. */
const FLIGHT_MIN = 10;
const TICKS_MAX = 600;
/** A click may miss an arrow by so many pixels. */
const ARROW_SLACK = 4;

/** @typedef {{message: Message, from: number[], to: number[]}} Arrow */

/** Steps are named by their numbers in the run, from 1. */
export class Steps {
  /** @param {RunData} data */
  constructor(data) {
    this.data = data;
    this.first = data.steps.first;
    let time = 0;
    this.times = data.steps.gaps.map((gap) => (time += gap));
    /** @type {Arrow[]} those in the picture */
    this.arrows = [];
  }

  /** @param {number} step */
  has(step) {
    return step >= this.first && step < this.first + this.times.length;
  }

  /** @param {number} step */
  timeOf(step) {
    return this.times[step - this.first];
  }

  /** @param {number} step */
  processOf(step) {
    return this.data.processes[this.data.steps.processes[step - this.first]];
  }

  /** @param {number} step @returns {StepDetail | undefined} */
  detailOf(step) {
    return this.data.steps.details[step - this.data.steps.first_detailed];
  }

  /**
   * @param {number} step where the search begins
   * @param {number} direction 1 or -1
   * @param {string} process empty: any
   * @returns {number} the nearest step of `process`; -1 if there is none
   */
  find(step, direction, process) {
    while (this.has(step) && process && this.processOf(step) !== process) step += direction;
    return this.has(step) ? step : -1;
  }

  /** @param {number} time @param {string} process @returns {number} its last step until then, or -1 */
  at(time, process) {
    return this.find(this.first + countUntil(this.times, Number, time) - 1, -1, process);
  }

  /**
   * @param {number[]} point in pixels
   * @returns {number} the step that received the message whose arrow is there, or else the one that sent it; -1 without an arrow
   */
  ofArrowAt(point) {
    const near = this.arrows.filter((arrow) => distance(point, arrow) <= ARROW_SLACK);
    const [nearest] = near.sort((a, b) => distance(point, a) - distance(point, b));
    if (!nearest) return -1;
    const [sender, receiver, , sent, , ended, fate] = nearest.message;
    return fate ? this.at(sent, this.data.processes[sender]) : this.at(ended, this.data.processes[receiver]);
  }

  /** @returns {number} a length of time in which messages are easy to follow */
  messageScale() {
    const flights = this.data.messages.filter((message) => !message[6]).map((message) => message[5] - message[4]);
    return 30 * (flights.sort((a, b) => a - b)[flights.length >> 1] || 1000);
  }

  /**
   * Draws steps and messages on the headings of their processes, once few enough are in view.
   * @param {import("./paint.js").Painter} painter
   * @param {import("./layout.js").Row[]} rows
   * @param {number} chosen the step at the cursor
   */
  draw(painter, rows, chosen) {
    this.arrows = [];
    const [from, to] = painter.x.domain();
    const heights = new Map(rows.filter((row) => row.heading).map((row) => [row.label, row.y + ROW / 2]));
    const [begin, end] = [from, to].map((time) => this.first + countUntil(this.times, Number, time));
    if (end - begin > TICKS_MAX) return;
    for (let step = begin; step < end; ++step) {
      const y = heights.get(this.processOf(step));
      const size = step === chosen ? 8 : 3;
      painter.pen.fillStyle = painter.colour(step === chosen ? "accent" : "faint");
      if (y !== undefined) painter.pen.fillRect(painter.x(this.timeOf(step)) - size / 2, y - size / 2, size, size);
    }
    const messages = this.data.messages.filter((message) => message[3] <= to && orForever(message[5]) >= from);
    const flights = messages.filter((message) => !message[6]).map((message) => painter.x(message[5]) - painter.x(message[4]));
    if (messages.length > ARROWS_MAX || flights.sort((a, b) => a - b)[flights.length >> 1] < FLIGHT_MIN) return;
    painter.pen.save();
    painter.pen.beginPath();
    painter.pen.rect(GUTTER, 0, painter.width, painter.height);
    painter.pen.clip();
    this.arrows = messages.flatMap((message) => {
      const [y1, y2] = [message[0], message[1]].map((process) => heights.get(this.data.processes[process]));
      return y1 === undefined || y2 === undefined ? [] : [placeArrow(painter.x, message, y1, y2)];
    });
    const labels = this.arrows.flatMap((arrow) => drawArrow(painter, arrow));
    painter.pen.restore();
    // The labels come last, so that no arrow crosses one. Those of lost messages have the first choice of places.
    labels.sort((a, b) => Number(b.lost) - Number(a.lost));
    for (const { text, x, y, lost } of labels) painter.label(text, x, y, lost ? "bad" : "accent");
  }

  /**
   * @param {number} step
   * @param {(step: number) => void} goTo
   * @returns {HTMLElement[]}
   */
  describe(step, goTo) {
    if (!this.has(step)) return [el("p.faint", "There is no step before the cursor.")];
    const { input_names: names, inputs } = this.data.steps;
    const time = timeText(this.timeOf(step), 6);
    const title = el("p", `Step ${step}, of ${this.processOf(step)} at ${time}: ${names[inputs[step - this.first]]}`);
    const state = replayHint(this.data, "The state after it: ", `--until ${step} --state ${this.processOf(step)}`);
    const detail = this.detailOf(step);
    if (!detail) return [title, state, replayHint(this.data, "Its input and effects: ", `--html run.html --around ${time}`)];
    const [input, effects, cause, carriedOut] = detail;
    if (this.has(cause)) title.append(" ", button(`go to its cause on ${this.processOf(cause)} (b)`, () => goTo(cause)));
    const lines = effects.map((effect) => el("li", el("code", effect)));
    for (const line of lines.slice(carriedOut)) line.append(el("b.bad", " cut off by a crash"));
    return [title, state, el("p", "Input: ", el("code", input)), el("ul", ...lines)];
  }
}

/**
 * Returns a paragraph with the command that replays the run with these options. It is empty if there is no such command.
 * @param {RunData} data
 * @param {string} purpose
 * @param {string} options
 */
function replayHint(data, purpose, options) {
  if (!data.with_options) return el("p");
  return el("p", el("span.faint", purpose), el("code.command", data.with_options.join(options)));
}

/**
 * The arrow of a message that did not arrive ends soon after its start.
 * @param {import("d3-scale").Scale} x
 * @param {Message} message
 * @param {number} y1 of the sender
 * @param {number} y2 of the receiver
 * @returns {Arrow}
 */
function placeArrow(x, message, y1, y2) {
  const [, , , sent, left, ended, fate] = message;
  const x1 = x(left < 0 ? sent : left);
  return { message, from: [x1, y1], to: fate ? [x1 + 12, y1 + Math.sign(y2 - y1) * 0.5 * ROW] : [x(ended), y2] };
}

/** @param {number[]} point @param {Arrow} arrow @returns {number} the pixels between them */
function distance([x, y], { from: [x1, y1], to: [x2, y2] }) {
  const [dx, dy] = [x2 - x1, y2 - y1];
  const along = Math.max(0, Math.min(1, ((x - x1) * dx + (y - y1) * dy) / (dx * dx + dy * dy) || 0));
  return Math.hypot(x - x1 - along * dx, y - y1 - along * dy);
}

/**
 * A message that did not arrive ends at a cross. A wait for the sender's disk is a dotted line.
 * @param {import("./paint.js").Painter} painter
 * @param {Arrow} arrow
 * @returns {{text: string, x: number, y: number, lost: boolean}[]} its label, if it has ended. That lies on the heading of a
 *   process, which has no bars.
 */
function drawArrow(painter, { message: [, , kind, sent, , ended, fate], from: [x1, y1], to: [x2, y] }) {
  painter.line("accent", [painter.x(sent), y1, x1, y1], [1, 2]);
  const colour = ended < 0 ? "faint" : fate ? "bad" : "accent";
  painter.line(colour, [x1, y1, x2, y], fate ? [4, 2] : []);
  const angle = Math.atan2(y - y1, x2 - x1);
  for (const side of [-1, 1]) {
    const head = [x2, y, x2 - 7 * Math.cos(angle + side * 0.4), y - 7 * Math.sin(angle + side * 0.4)];
    if (ended >= 0) painter.line(colour, fate ? [x2 - 4, y - 4 * side, x2 + 4, y + 4 * side] : head);
  }
  if (ended < 0) return [];
  return [fate ? { text: `${kind}: ${fate}`, x: x1 + 8, y: y1, lost: true } : { text: kind, x: x2 + 8, y, lost: false }];
}
