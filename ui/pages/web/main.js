// Unpacks the data that is embedded in the document, and shows the page that it is for.
import { showCampaign } from "./campaign.js";
import { showCompare } from "./compare.js";
import { el } from "./dom.js";
import { showExplore } from "./explore.js";
import { showLive } from "./live.js";
import { showMutants } from "./mutants.js";
import { showRun } from "./run.js";

/** @returns {Promise<PageData>} */
function unpack() {
  const text = atob((document.querySelector("#data") || el("p")).textContent || "");
  const bytes = new Uint8Array(text.length);
  for (let i = 0; i < text.length; ++i) bytes[i] = text.charCodeAt(i);
  // A Blob is read through another process. The page would then often be empty at its load event, when tools print or dump it.
  const packed = /** @type {ReadableStream<BufferSource>} */ (new Response(bytes).body);
  return new Response(packed.pipeThrough(new DecompressionStream("deflate"))).json();
}

/** @param {PageData} data */
function show(data) {
  if (data.page === "run") showRun(data);
  if (data.page === "campaign") showCampaign(data);
  if (data.page === "compare") showCompare(data);
  if (data.page === "mutants") showMutants(data);
  if (data.page === "explore") showExplore(data);
  if (data.page === "live") showLive();
  if (data.planted_bug) {
    const planted = el("b", `The bug ${data.planted_bug} was planted on purpose.`);
    document.body.prepend(el("p.warn", planted, " Bramah does not have it."));
  }
  performance.mark("shown");
  document.body.dataset.shown = data.page;
}

Promise.resolve().then(unpack).then(show, (error) => {
  document.body.append(el("p.bad", `This page cannot be read (${error}); write it again, or use a newer browser.`));
});
