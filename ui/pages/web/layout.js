// Places lanes and their spans in rows. It has no drawing in it.
import { orForever, timeText } from "./numbers.js";

export const ROW = 19;
/** The styles of spans that have a text beside them if they take no time. */
export const LABELLED_INSTANTS = ["fault", "request"];
/** How far the middle of a marker is above the lanes, in pixels. */
export const MARKER_TIERS = [31, 49];
const STACK_MAX = 4;

/**
 * Consecutive spans that look alike.
 * @typedef {{from: number, to: number, style: string, text: string, spans: Span[]}} Bar
 */
/**
 * Only the heading of a process has a `region`.
 * @typedef {{y: number, label: string, heading: boolean, involved: boolean, bars: Bar[], region?: string}} Row
 */

/** @type {(lane: Lane) => string | undefined} */
export const regionOfGroup = (lane) => (lane.group === lane.process ? lane.region : undefined);

/** @type {(name: string, region: string | undefined) => string} */
export const withRegion = (name, region) => (region ? `${name} in ${region}` : name);

/** @type {(span: Span, time: number) => boolean} */
export const covers = (span, time) => span[0] <= time && (time < orForever(span[1]) || time === span[0]);

/** @param {Span | undefined} span @returns {string} when the lease that it shows ends; empty if it shows none */
export function leaseText(span) {
  if (!span || span[4] === undefined) return "";
  return orForever(span[4]) === Infinity ? ", which never runs out" : ` until ${timeText(span[4])}`;
}

/**
 * Spans that overlap go to rows of their own, as far as there are rows.
 * @param {Span[]} spans in order of their beginnings
 * @param {number} from
 * @param {number} to
 * @param {number} room time that the text of an instant takes
 * @returns {Bar[][]}
 */
function stack(spans, from, to, room) {
  /** @type {Bar[][]} */
  const rows = [];
  /** @type {(bar: Bar) => number} */
  const endOf = (bar) => (bar.to === bar.from && LABELLED_INSTANTS.includes(bar.style) ? bar.to + room : bar.to);
  for (const span of spans) {
    const [begin, , style, text] = span;
    const end = orForever(span[1]);
    if (begin > to || end < from) continue;
    let row = rows.find((bars) => endOf(bars[bars.length - 1]) <= begin);
    if (!row && rows.length < STACK_MAX) rows.push((row = []));
    row = row || rows[STACK_MAX - 1];
    const last = row[row.length - 1];
    if (last && last.to === begin && last.style === style && last.text === text) {
      last.to = end;
      last.spans.push(span);
    } else {
      row.push({ from: begin, to: end, style, text, spans: [span] });
    }
  }
  return rows;
}

/**
 * The numbers `first` to `last` in a rounded box. `stems` are the pixels of their events, which all lie below the box.
 * @typedef {{first: number, last: number, stems: number[], tier: number}} Marker
 */

/** @type {(marker: Marker) => string} */
export const markerText = ({ first, last }) => (first === last ? String(first) : `${first}\u2013${last}`);

/** @param {Marker} marker @returns {number[]} its left and right edges */
export function edgesOf(marker) {
  const [from, to] = [marker.stems[0], marker.stems[marker.stems.length - 1]];
  const half = Math.max(8, 3.5 * markerText(marker).length + 3, (to - from) / 2 + 4);
  return [(from + to) / 2 - half, (from + to) / 2 + half];
}

/**
 * No marker leaves its events. One that has no room goes to a higher tier, or else joins the one before it.
 * @param {number[]} pixels of the events 1, 2, ..., in order
 * @param {number} left
 * @param {number} right events outside of these pixels get no marker
 * @returns {Marker[]}
 */
export function placeMarkers(pixels, left, right) {
  /** @type {Marker[]} */
  const markers = [];
  /** @type {(marker: Marker) => number} */
  const freeTier = (marker) =>
    MARKER_TIERS.findIndex((_, tier) => markers.every((other) => other.tier !== tier || edgesOf(other)[1] < edgesOf(marker)[0]));
  pixels.forEach((x, i) => {
    if (x < left || x > right) return;
    let marker = { first: i + 1, last: i + 1, stems: [x], tier: 0 };
    while (markers.length > 0 && (freeTier(marker) < 0 || marker.stems[0] - markers[markers.length - 1].stems[0] < 2)) {
      const [before] = markers.splice(-1);
      marker = { ...before, last: marker.last, stems: [...before.stems, ...marker.stems] };
    }
    markers.push({ ...marker, tier: freeTier(marker) });
  });
  return markers;
}

/**
 * A heading for each group, and rows for the lanes that have anything between `from` and `to`.
 * @param {Lane[]} lanes
 * @param {number} from
 * @param {number} to
 * @returns {Row[]}
 */
export function layOut(lanes, from, to) {
  /** @type {Row[]} */
  const rows = [];
  let group = "";
  for (const lane of lanes) {
    stack(lane.spans, from, to, (to - from) / 12).forEach((bars, level) => {
      const { involved } = lane;
      const region = regionOfGroup(lane);
      if (lane.group !== group) rows.push({ y: rows.length * ROW, label: lane.group, heading: true, involved, bars: [], region });
      group = lane.group;
      rows.push({ y: rows.length * ROW, label: level === 0 ? lane.label : "", heading: false, involved, bars });
    });
  }
  return rows;
}
