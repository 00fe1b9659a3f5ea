// The page of a campaign: is it complete, what failed, and what did it test?
import { axisBottom, axisLeft } from "d3-axis";
import { scaleLinear, scaleLog } from "d3-scale";
import { create } from "d3-selection";
import { el, figures, headline, levelOf, table } from "./dom.js";
import { countText, plural } from "./numbers.js";

/** @param {string} label @param {string} path relative; empty: there is no such file */
function fileLink(label, path) {
  if (!path) return "";
  const link = el("a", label);
  link.setAttribute("href", `./${path.split("/").map(encodeURIComponent).join("/")}`);
  return link;
}

/** @param {string} title @param {number} count of all items @param {string[]} columns @param {(Node | string)[][]} rows */
function section(title, count, columns, rows) {
  if (count === 0) return "";
  const rest = count > rows.length ? el("p.faint", `${countText(count - rows.length)} more are in the report as JSON.`) : "";
  return el("section", el("h2", title), table(columns, rows), rest);
}

/** @param {CampaignData} data */
function heatMap(data) {
  if (data.profiles.length === 0) return "";
  const kinds = Object.keys(data.profiles[0].faults);
  const rows = data.profiles.map(({ name, seeds, faults }) => [
    `${name || (data.options.startsWith("--plan") ? "the plan" : "swarm")} (${countText(seeds)})`,
    ...kinds.map((kind) => {
      const share = faults[kind] / seeds;
      const cell = el("td.heat", share === 0 ? "" : share < 0.01 ? "<1" : String(Math.round(100 * share)));
      cell.style.background = `color-mix(in srgb, var(--span-holds) ${share === 0 ? 0 : 15 + 85 * share}%, transparent)`;
      cell.title = `${kind}: ${plural(faults[kind], "seed")}`;
      return cell;
    }),
  ]);
  const map = table(["profile (seeds)", ...kinds.map((kind) => el("span", kind))], rows);
  map.classList.add("matrix");
  return el("section", el("h2", "Percentage of seeds in which each fault was injected"), el("div.scroll", map));
}

/** @param {CampaignData} data @returns {Element} probes reached against seeds run */
function probeCurve(data) {
  const firsts = data.probes.flatMap((probe) => probe.reached_after || []).sort((a, b) => a - b);
  const last = Math.max(2, data.seeds_run);
  const x = scaleLog().domain([1, last]).range([40, 580]);
  const y = scaleLinear().domain([0, data.probes.length]).range([190, 10]);
  const svg = create("svg").attr("class", "curve").attr("viewBox", "0 0 610 230").attr("role", "img");
  svg.attr("aria-label", "Probes reached against seeds run; the table has the same figures");
  svg.append("g").attr("transform", "translate(0,190)").call(axisBottom(x).ticks(4, ",.0f"));
  svg.append("g").attr("transform", "translate(40,0)").call(axisLeft(y).ticks(5));
  svg.append("text").attr("x", 280).attr("y", 226).attr("fill", "currentColor").attr("font-size", 11).text("seeds run");
  const stairs = firsts.map((seeds, i) => `H${x(seeds)}V${y(i + 1)}`).join("");
  svg.append("path").attr("class", "line").attr("d", `M${x(1)},${y(0)}${stairs}H${x(last)}`);
  return svg.node();
}

/** @param {CampaignData} data */
function coverage(data) {
  const reached = data.probes.filter((probe) => probe.seeds > 0).length;
  const rows = [...data.probes]
    .sort((a, b) => a.seeds - b.seeds)
    .map((probe) => [probe.meaning, probe.seeds === 0 ? el("b.warn", "never") : countText(probe.seeds), probe.example || ""]);
  return el(
    "div.halves",
    el("section", el("h2", `Probes reached: ${reached} of ${data.probes.length}`), probeCurve(data)),
    el("section", el("h2", "Probes, the rarest first"), table(["what happened", "seeds", "example"], rows)),
  );
}

/** @param {CampaignData} data @returns {string} */
function summary(data) {
  const seeds = plural(data.seeds_run, "seed");
  if (data.verdict === "ok") return `Complete: no violation in ${seeds}${data.long_outage && `, but ${data.long_outage} in one`}`;
  if (data.verdict === "inconclusive" && data.inconclusive_count === 0) {
    return `Inconclusive: ${plural(data.without_effect_count, "part")} of the plan had no effect in ${seeds}`;
  }
  if (data.verdict === "inconclusive") return `Inconclusive: ${countText(data.inconclusive_count)} of ${seeds} have no verdict`;
  if (data.verdict === "incomplete") return `Incomplete: seeds are missing; no violation in ${seeds} so far`;
  const failed = `${countText(data.failed_count)} of ${seeds} failed, with ${plural(data.groups_count, "kind")} of failure`;
  return data.missing_count > 0 ? `${failed}; more seeds are missing` : failed;
}

/** @param {CampaignData} data */
export function showCampaign(data) {
  const groups = data.groups.map((group) => [
    countText(group.count),
    el("div", group.new ? el("b.bad", "new ") : "", el("b", group.checker), el("p", group.cause)),
    el("div", `seed ${group.seed_text} at ${group.at}: ${group.message}`, el("p", el("code.command", group.repro))),
    el("div", fileLink("page", group.page), " ", fileLink("plan", group.plan)),
  ]);
  const missing = data.missing.map(({ shard, shards, count, first, command }) => [
    `${shard}/${shards}`,
    countText(count),
    first.slice(0, 5).join(", ") + (count > 5 ? ", \u2026" : ""),
    el("code.command", command),
  ]);
  const inconclusive = data.inconclusive.map((seed) => [seed.seed_text, seed.note, el("code.command", seed.repro)]);
  const withoutEffect = data.without_effect.map(({ part, repro }) => [part, el("code.command", repro)]);
  const slow = data.slow.map((seed) => [seed.seed_text, seed.message, el("code.command", seed.repro)]);
  const options = data.options ? [" with ", el("code", data.options)] : [];
  const seconds = Math.round(data.simulated_seconds);
  const time = seconds < 7200 ? plural(seconds, "second") : plural(Math.round(seconds / 3600), "hour");
  document.body.append(
    headline(summary(data), data.verdict === "ok" && data.long_outage ? "warn" : levelOf(data.verdict)),
    el("p", `Seeds ${data.seeds.join(", ")}`, ...options, `: ${time} of simulated time.`),
    el("p.faint", `Bramah ${data.version}, suite hash ${data.suite_hash}.`),
    data.partly_judged > 0 ? el("p.warn", `only partly judged: ${plural(data.partly_judged, "seed")}`) : "",
    data.dropped_lines > 0 ? el("p.faint", `${plural(data.dropped_lines, "torn or damaged line")} ignored.`) : "",
    section("Failures", data.groups_count, ["seeds", "checker and cause", "shortest run", "saved"], groups),
    section("Missing seeds", data.missing_count, ["shard", "missing", "first", "to run them"], missing),
    section("Inconclusive seeds", data.inconclusive_count, ["seed", "why", "to repeat it"], inconclusive),
    section("Parts without effect", data.without_effect_count, ["part of the plan", "to see why"], withoutEffect),
    section("Slow seeds", data.slow_count, ["seed", "what was slow", "to repeat it"], slow),
    el("section", el("h2", "What was checked"), figures(data)),
    heatMap(data),
    coverage(data),
  );
}
