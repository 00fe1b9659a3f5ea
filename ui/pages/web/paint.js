// Draws rows on a canvas.
import { covers, LABELLED_INSTANTS, leaseText, ROW, withRegion } from "./layout.js";

export const GUTTER = 190;
const FONT = "11px system-ui, sans-serif";
/** These are striped too, so that colour is not all that tells them apart. */
const STRIPED = ["down", "unsure", "delay"];

/** @typedef {import("d3-scale").Scale} Scale */
/** @typedef {import("./layout.js").Row} Row */

export class Painter {
  /**
   * @param {CanvasRenderingContext2D} pen
   * @param {Scale} x from time to pixels
   * @param {number} width
   * @param {number} height
   */
  constructor(pen, x, width, height) {
    this.pen = pen;
    this.x = x;
    this.width = width;
    this.height = height;
    /** @type {Map<string, string>} */
    this.colours = new Map();
    /** @type {number[][]} left, right and y of each that was written */
    this.labels = [];
    pen.font = FONT;
    pen.textBaseline = "middle";
  }

  /** @param {string} name of a variable of the style sheet */
  colour(name) {
    if (!this.colours.has(name)) this.colours.set(name, getComputedStyle(document.body).getPropertyValue(`--${name}`));
    return this.colours.get(name) || "gray";
  }

  /** @param {number} time @returns {number} its pixel, or the nearest edge of the picture */
  clamped(time) {
    return time === Infinity ? this.width : Math.max(GUTTER, Math.min(this.width, this.x(time)));
  }

  /** @param {string} colour @param {number[]} ends x1, y1, x2, y2 @param {number[]} dashes */
  line(colour, [x1, y1, x2, y2], dashes = []) {
    const { pen } = this;
    pen.strokeStyle = this.colour(colour);
    pen.setLineDash(dashes);
    pen.beginPath();
    pen.moveTo(x1, y1);
    pen.lineTo(x2, y2);
    pen.stroke();
  }

  /**
   * Writes as much of `text` as fits.
   * @param {string} text
   * @param {number} x
   * @param {number} y
   * @param {number} room
   */
  text(text, x, y, room, colour = "text") {
    if (room < 24) return;
    const needed = this.pen.measureText(text).width;
    const shown = needed <= room ? text : `${text.slice(0, Math.max(1, Math.floor((text.length * room) / needed) - 2))}\u2026`;
    this.pen.fillStyle = this.colour(colour);
    this.pen.fillText(shown, x, y);
  }

  /**
   * Writes `text` with a halo that hides the lines behind it, unless it would cover another label or leave the picture.
   * @param {string} text
   * @param {number} x
   * @param {number} y
   * @param {string} colour
   */
  label(text, x, y, colour) {
    const { pen } = this;
    const end = x + pen.measureText(text).width;
    if (x < GUTTER || end > this.width) return;
    if (this.labels.some(([left, right, other]) => x < right + 4 && left < end + 4 && Math.abs(y - other) < 12)) return;
    this.labels.push([x, end, y]);
    pen.save();
    Object.assign(pen, { strokeStyle: this.colour("panel"), lineWidth: 5, lineJoin: "round" });
    pen.setLineDash([]);
    pen.strokeText(text, x, y);
    pen.restore();
    this.text(text, x, y, Infinity, colour);
  }

  /** @param {Row} row @param {number} cursor */
  row(row, cursor) {
    const { pen } = this;
    if (row.heading) {
      pen.fillStyle = this.colour("panel");
      pen.fillRect(0, row.y + 1, this.width, ROW - 2);
      pen.font = `bold ${FONT}`;
    }
    const colour = row.heading ? (row.involved ? "bad" : "text") : "faint";
    const name = withRegion(row.label, row.region);
    const label = row.heading && row.involved ? `${name} (involved)` : name;
    this.text(label, row.heading ? 4 : 14, row.y + ROW / 2, row.heading ? this.width : GUTTER - 18, colour);
    pen.font = FONT;
    let painted = -1;
    row.bars.forEach((bar, i) => {
      const left = this.clamped(bar.from);
      const right = Math.max(left + 2, this.clamped(bar.to));
      if (right - painted < 1 && bar.style !== "named") return;
      painted = right;
      const next = row.bars[i + 1];
      this.bar(bar, left, right, row.y, (next ? this.clamped(next.from) : this.width) - right, cursor);
    });
  }

  /**
   * @param {import("./layout.js").Bar} bar
   * @param {number} left
   * @param {number} right
   * @param {number} y
   * @param {number} free pixels up to the next bar
   * @param {number} cursor
   */
  bar(bar, left, right, y, free, cursor) {
    const { pen } = this;
    const middle = y + ROW / 2;
    pen.fillStyle = this.colour(`span-${bar.style}`);
    if (bar.from === bar.to && LABELLED_INSTANTS.includes(bar.style)) {
      this.text(`\u25c6 ${bar.text}`, left - 4, middle, Math.max(24, free), bar.style === "fault" ? "bad" : "span-request");
      return;
    }
    pen.fillRect(left, y + 2, right - left, ROW - 4);
    this.line("faint", [left, y + 2, left, y + ROW - 2]);
    if (STRIPED.includes(bar.style)) this.line("faint", [left, y + ROW - 3, right, y + ROW - 3], [3, 3]);
    if (bar.style === "named") {
      pen.strokeStyle = this.colour("bad");
      pen.strokeRect(left, y + 1.5, right - left, ROW - 3);
    }
    const text = bar.text + leaseText(bar.spans.find((span) => covers(span, cursor)));
    const beside = pen.measureText(text).width > right - left - 6 && free > right - left;
    if (beside) this.text(`\u25c2 ${text}`, right + 2, middle, free - 4, "faint");
    else this.text(text, left + 4, middle, right - left - 6);
  }

  /**
   * Fades what lies after `time`.
   * @param {number} time
   * @param {string} label
   */
  fadeAfter(time, label) {
    const left = this.clamped(time);
    this.pen.globalAlpha = 0.3;
    this.pen.fillStyle = this.colour("back");
    this.pen.fillRect(left, 0, this.width - left, this.height);
    this.pen.globalAlpha = 1;
    this.label(label, left + 6, ROW / 2, "faint");
  }

  /** @param {number} time @param {string} colour @param {number[]} dashes */
  rule(time, colour, dashes = []) {
    const x = this.x(time);
    if (x >= GUTTER && x <= this.width) this.line(colour, [x, 0, x, this.height], dashes);
  }
}
