// Times and counts as text, and searching in sorted lists.

/**
 * @param {number} micros
 * @param {number} digits after the point, at most
 * @returns {string} "17.25s"
 */
export function timeText(micros, digits = 3) {
  return `${Math.trunc(micros / 10 ** (6 - digits)) / 10 ** digits}s`;
}

/** @type {(count: number) => string} */
export const countText = (count) => count.toLocaleString("en-US");

/** @type {(count: number, noun: string) => string} */
export const plural = (count, noun) => `${countText(count)} ${noun}${count === 1 ? "" : "s"}`;

/**
 * The end of a span, which is -1 if it has none.
 * @type {(time: number) => number}
 */
export const orForever = (time) => (time === -1 ? Infinity : time);

/**
 * @template Item
 * @param {Item[]} items sorted by time
 * @param {(item: Item) => number} timeOf
 * @param {number} time
 * @returns {number} how many of them are at or before `time`
 */
export function countUntil(items, timeOf, time) {
  let low = 0;
  let high = items.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (timeOf(items[middle]) <= time) low = middle + 1;
    else high = middle;
  }
  return low;
}
