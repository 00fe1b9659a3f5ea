// The live page of a cell. It polls the dashboard that served it, and only reads.
import { el, headline, table, update } from "./dom.js";
import { LaneChart } from "./lanes.js";
import { timeText } from "./numbers.js";

const POLL_MS = 400;
const TREE_POLL_MS = 3000;
const PATIENCE_MS = 3000;

/** @param {string} path @returns {Promise<any>} */
async function get(path) {
  const request = new AbortController();
  setTimeout(() => request.abort(), PATIENCE_MS);
  const response = await fetch(path, { cache: "no-store", signal: request.signal });
  if (!response.ok) throw new Error(await response.text());
  return response.json();
}

/** A table with its age. */
class Panel {
  /** @param {string} id @param {string} title */
  constructor(id, title) {
    this.age = el("span.faint");
    this.body = el("div.scroll");
    this.element = el("section", el("h2", `${title} `, this.age), this.body);
    this.element.id = id;
    this.readAt = NaN;
    // The age goes on growing when nothing new arrives.
    setInterval(() => this.showAge(), POLL_MS);
  }

  showAge() {
    update(this.age, Number.isNaN(this.readAt) ? "" : `${timeText((Date.now() - this.readAt) * 1000, 1)} old`);
  }

  /** @param {LiveTable} data */
  show({ columns, rows, age, problem }) {
    this.readAt = age < 0 ? NaN : Date.now() - age / 1000;
    this.showAge();
    const none = problem ? "" : el("p.faint", age < 0 ? "Not read yet." : "None.");
    update(this.body, problem ? el("p.warn", problem) : "", rows.length > 0 ? table(columns, rows) : none);
  }
}

/** A directory of the tree. Its children are read while it is open. */
class Directory {
  /** @param {string} path empty for the root */
  constructor(path) {
    this.path = path;
    this.list = el("ul.tree");
    this.shown = "";
    /** @type {Map<string, {details: HTMLDetailsElement, directory: Directory}>} */
    this.children = new Map();
  }

  /** @param {string} name */
  child(name) {
    const known = this.children.get(name);
    if (known) return known.details;
    const directory = new Directory(`${this.path}/${encodeURIComponent(name)}`);
    const details = document.createElement("details");
    details.append(el("summary", `${name}/`), directory.list);
    details.addEventListener("toggle", () => details.open && directory.refresh());
    this.children.set(name, { details, directory });
    return details;
  }

  async refresh() {
    /** @type {LiveDirectory} */
    const listing = await get(`tree${this.path || "/"}`).catch(() => ({ children: [], problem: "No response." }));
    const text = JSON.stringify(listing);
    if (text !== this.shown) {
      this.shown = text;
      const items = listing.children.map(({ name, directory, text }) =>
        directory ? el("li", this.child(name)) : el("li", `${name} `, el("span.faint", text)),
      );
      const note = listing.problem ? el("li.warn", listing.problem) : items.length === 0 ? el("li.faint", "empty") : "";
      this.list.replaceChildren(...items, note);
    }
    for (const { details, directory } of this.children.values()) {
      if (details.open && details.isConnected) await directory.refresh();
    }
  }
}

/**
 * Calls `work` again and again, with a pause after each.
 * @param {() => Promise<void>} work
 * @param {number} pause
 */
function repeat(work, pause) {
  work().finally(() => setTimeout(() => repeat(work, pause), pause));
}

export function showLive() {
  const header = el("header");
  const chart = new LaneChart("The roles of the replicas over time; the table of replicas has the present ones");
  const replicas = new Panel("replicas", "Replicas");
  const locks = new Panel("locks", "Locks");
  const sessions = new Panel("sessions", "Sessions");
  const zookeeper = new Panel("zookeeper", "ZooKeeper clients");
  zookeeper.element.hidden = true;
  const events = new Panel("events", "Recent events");
  const root = new Directory("");
  const tree = el("section", el("h2", "Tree ", el("span.faint", "read every 3s; may be stale without a master")), root.list);
  tree.id = "tree";
  document.body.append(
    header,
    el("div.halves", el("div", replicas.element, locks.element), el("div", el("h2", "Roles over time"), chart.element)),
    zookeeper.element,
    sessions.element,
    el("div.halves", events.element, tree),
  );
  /** @param {LiveData} data */
  const show = (data) => {
    update(header, headline(data.headline, data.level), ...data.problems.map((problem) => el("p.warn", problem)));
    replicas.show(data.replicas);
    locks.show(data.locks);
    sessions.show(data.sessions);
    zookeeper.element.hidden = data.zookeeper === null;
    if (data.zookeeper !== null) zookeeper.show(data.zookeeper);
    events.show(data.events);
    const from = Math.min(-30e6, ...data.lanes.flatMap((lane) => lane.spans.slice(0, 1).map(([begin]) => begin)));
    chart.draw({ lanes: data.lanes, from, to: 0, cursor: 0, numbered: [], overlay: () => {} });
  };
  const showLost = () => update(header, headline("The dashboard does not respond; what follows is out of date", "bad"));
  repeat(() => get("data").then(show, showLost), POLL_MS);
  repeat(() => root.refresh(), TREE_POLL_MS);
}
