// The lanes of a run in Chrome's trace format, which Perfetto opens.

/**
 * @param {RunData} data
 * @returns {string} JSON; a group is a process there, and each span an asynchronous slice, since spans of a lane may overlap
 */
export function chromeTrace(data) {
  const groups = [...new Set(data.lanes.map((lane) => lane.group))];
  /** @type {object[]} */
  const events = groups.map((name, i) => ({ ph: "M", name: "process_name", pid: i + 1, args: { name } }));
  for (const lane of data.lanes) {
    for (const [from, to, , text] of lane.spans) {
      const slice = { cat: "lane", name: lane.label, id: events.length, pid: groups.indexOf(lane.group) + 1, tid: 0 };
      events.push({ ...slice, ph: "b", ts: from, args: { text } }, { ...slice, ph: "e", ts: to < 0 ? data.end : to });
    }
  }
  return JSON.stringify({ traceEvents: events });
}
