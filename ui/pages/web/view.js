// The reader's choices on the page of a run, in the fragment of its URL.

/**
 * @param {RunData} data
 * @returns {View} as the fragment says, and else as the page opens
 */
export function readView(data) {
  const given = new URLSearchParams(location.hash.slice(1));
  /** @type {(name: string, otherwise: number) => number} */
  const number = (name, otherwise) => (Number.isFinite(parseFloat(given.get(name) || "")) ? Number(given.get(name)) : otherwise);
  return bounded(data, {
    cursor: number("cursor", data.cursor),
    from: number("from", data.from),
    to: number("to", data.to),
    step: number("step", -1),
    process: given.get("process") || "",
    path: given.get("path") || "",
  });
}

/** @param {View} view */
export function writeView(view) {
  const parts = Object.entries(view).filter(([, value]) => value !== "" && value !== -1);
  history.replaceState(null, "", `#${new URLSearchParams(parts.map(([name, value]) => [name, String(value)]))}`);
}

/**
 * @param {RunData} data
 * @param {View} view
 * @returns {View} within the run, and in whole microseconds
 */
export function bounded(data, view) {
  const limit = Math.max(data.to, data.end * 1.05, 100);
  const length = Math.round(Math.min(limit, Math.max(20, view.to - view.from)) || limit);
  const from = Math.round(Math.max(0, Math.min(limit - length, view.from)) || 0);
  return { ...view, from, to: from + length, cursor: Math.round(Math.max(0, Math.min(data.end, view.cursor)) || 0) };
}

/**
 * @param {View} view
 * @param {number} cursor
 * @returns {View} moved so that it shows the cursor
 */
export function seek(view, cursor) {
  const shift = cursor < view.from || cursor > view.to ? cursor - (view.from + view.to) / 2 : 0;
  return { ...view, cursor, step: -1, from: view.from + shift, to: view.to + shift };
}

/**
 * @param {View} view
 * @param {number} factor
 * @returns {View} scaled around the cursor
 */
export function scaled(view, factor) {
  const { cursor, from, to } = seek(view, view.cursor);
  return { ...view, from: cursor - (cursor - from) * factor, to: cursor + (to - cursor) * factor };
}
