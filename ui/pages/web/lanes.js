// The picture of lanes over a time axis, which the pages of a run and of a live cell share.
import { axisTop } from "d3-axis";
import { scaleLinear } from "d3-scale";
import { create, event, select } from "d3-selection";
import { zoom, zoomIdentity } from "d3-zoom";
import { el } from "./dom.js";
import { edgesOf, layOut, MARKER_TIERS, markerText, placeMarkers, ROW } from "./layout.js";
import { timeText } from "./numbers.js";
import { GUTTER, Painter } from "./paint.js";

const AXIS_HEIGHT = 24;
const MARKED_AXIS_HEIGHT = 60;
/** Browsers refuse canvases that are much higher. */
const ROWS_MAX = 400;
/** The pixels that a character of the axis takes at most. */
const CHARACTER_WIDTH = 7;

/** @typedef {import("./layout.js").Row} Row */

/**
 * @typedef {object} Picture
 * @property {Lane[]} lanes
 * @property {number} from
 * @property {number} to
 * @property {number} cursor
 * @property {number[]} numbered times that get the numbers 1, 2, ... above the axis
 * @property {(painter: Painter, rows: Row[]) => void} overlay
 */

/** @type {(time: number) => string} */
const tickText = (time) => timeText(Math.round(time), 6);

export class LaneChart {
  /** @param {string} description for screen readers */
  constructor(description) {
    this.axis = create("svg");
    this.canvas = document.createElement("canvas");
    this.canvas.setAttribute("role", "img");
    this.canvas.setAttribute("aria-label", description);
    this.scroller = el("div.rows", this.canvas);
    this.element = el("div.lanes", this.axis.node(), this.scroller);
    this.x = scaleLinear();
    /** @type {Row[]} */
    this.rows = [];
    this.canvas.addEventListener("mousemove", (moved) => (this.canvas.title = this.textAt(moved)));
  }

  /**
   * @param {(from: number, to: number) => void} onZoom
   * @param {(time: number, group: string, point: number[]) => void} onSeek `group` is empty unless a heading was clicked, and
   *   `point` has the pixels of the click
   */
  listen(onZoom, onSeek) {
    const canvas = select(this.canvas);
    let base = this.x;
    let resetting = false;
    const gesture = zoom()
      .filter(() => (event.type === "wheel" ? event.ctrlKey || event.shiftKey : !event.button))
      .wheelDelta(() => -Math.sign(/** @type {WheelEvent} */ (/** @type {Event} */ (event)).deltaY) / 2)
      .on("start", () => (base = this.x))
      .on("zoom", () => {
        const [from, to] = event.transform.rescaleX(base).domain();
        if (!resetting) onZoom(from, to);
      })
      .on("end", () => setTimeout(reset));
    // Each gesture starts from the present picture, which keys may have changed.
    const reset = () => {
      resetting = true;
      gesture.on("end", () => {}).transform(canvas, zoomIdentity);
      gesture.on("end", () => setTimeout(reset));
      resetting = false;
    };
    canvas.call(gesture).on("dblclick.zoom", null);
    this.canvas.addEventListener("click", (click) => {
      const row = this.rows[Math.floor(click.offsetY / ROW)];
      const group = row && row.heading ? row.label : "";
      if (click.offsetX >= GUTTER) onSeek(this.x.invert(click.offsetX), group, [click.offsetX, click.offsetY]);
    });
  }

  /** @param {MouseEvent} moved @returns {string} */
  textAt(moved) {
    const row = this.rows[Math.floor(moved.offsetY / ROW)];
    const [early, late] = [-4, 4].map((slack) => this.x.invert(moved.offsetX + slack));
    const bars = row ? row.bars.filter((bar) => bar.from <= late && bar.to >= early) : [];
    return bars.slice(0, 8).map((bar) => `${timeText(bar.from, 6)}: ${bar.text}`).join("\n");
  }

  /** @param {Picture} picture */
  draw(picture) {
    const width = Math.max(this.scroller.clientWidth, GUTTER + 100);
    this.x = scaleLinear().domain([picture.from, picture.to]).range([GUTTER, width]);
    const all = layOut(picture.lanes, picture.from, picture.to);
    this.rows = all.slice(0, ROWS_MAX);
    const height = (this.rows.length + 1) * ROW;
    const ratio = window.devicePixelRatio;
    Object.assign(this.canvas, { width: width * ratio, height: height * ratio });
    Object.assign(this.canvas.style, { width: `${width}px`, height: `${height}px` });
    const pen = /** @type {CanvasRenderingContext2D} */ (this.canvas.getContext("2d"));
    pen.scale(ratio, ratio);
    const painter = new Painter(pen, this.x, width, height);
    for (const time of picture.numbered) painter.rule(time, "line", [2, 3]);
    for (const row of this.rows) painter.row(row, picture.cursor);
    if (all.length > ROWS_MAX) painter.text("More lanes follow; choose a process or a path.", 4, height - ROW / 2, width, "warn");
    picture.overlay(painter, this.rows);
    this.drawAxis(picture.numbered, width);
  }

  /** @param {number} width @returns {number[]} round times, as many as have room for their labels */
  ticks(width) {
    const all = this.x.ticks(8);
    const room = CHARACTER_WIDTH * Math.max(...all.map((time) => tickText(time).length));
    const every = all.length < 2 ? 1 : Math.ceil(room / (this.x(all[1]) - this.x(all[0])));
    return all.filter((time, i) => i % every === 0 && this.x(time) + room / 2 <= width);
  }

  /** @param {number[]} numbered @param {number} width */
  drawAxis(numbered, width) {
    const height = numbered.length > 0 ? MARKED_AXIS_HEIGHT : AXIS_HEIGHT;
    this.axis.attr("width", width).attr("height", height).selectAll("*").remove();
    const stems = this.axis.append("g").attr("stroke", "currentColor").attr("opacity", 0.4);
    const axis = axisTop(this.x).tickValues(this.ticks(width)).tickFormat(tickText);
    this.axis.append("g").attr("transform", `translate(0,${height - 1})`).call(axis);
    for (const marker of placeMarkers(numbered.map((time) => this.x(time)), GUTTER, width)) {
      const [left, right] = edgesOf(marker);
      const y = height - MARKER_TIERS[marker.tier];
      for (const x of marker.stems) stems.append("path").attr("d", `M${x},${y}V${height}`);
      const number = this.axis.append("g").attr("class", "number");
      number.append("rect").attr("x", left).attr("y", y - 8).attr("width", right - left).attr("height", 16).attr("rx", 8);
      number.append("text").attr("x", (left + right) / 2).attr("y", y + 3.5).text(markerText(marker));
    }
  }
}
