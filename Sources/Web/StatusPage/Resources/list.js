"use strict";
// The sortable list of the targets' uptime and latency. The node sorts, so that few rows travel.
/* global $, el, say, patch, span, number, milliseconds, targetAddress, uptimeText, filterQuery, latest, Feed, dayStrip */
/* exported requestList */

/** How many rows are shown at first, and how many each "more" adds. */
const listStep = { first: 10, more: 200 };
const listFeed = new Feed(15000, drawList);
let listOrder = { sort: "uptime", reverse: false };
let listLimit = listStep.first;

function requestList() {
  const rows = new URLSearchParams({ ...listOrder, limit: listLimit, last_day: true });
  return listFeed.request(`api/v1/uptime?${filterQuery({ group: null })}&${rows}&probers=false`, latest.summary.counts.total);
}

function drawList() {
  $("ranking").hidden = !latest || !listFeed.response?.total;
  if ($("ranking").hidden) return;
  const { targets, total, stale, covered_seconds: covered } = listFeed.response;
  $("ranking").classList.toggle("old", listFeed.hasFailed || stale);
  say($("period"), `of the last ${covered === undefined ? "30 days" : span(1000 * covered)}; latency from this node`);
  patch($("ranked"), targets.map(({ name, title, uptime, latency_seconds: latency, last_day: lastDay }) => el("tr", "",
    el("td", "", Object.assign(el("a", "", title ?? name), { href: targetAddress(name) }), lastDay && dayStrip(lastDay)),
    el("td", "", uptimeText(uptime)), el("td", "", milliseconds(latency)))));
  say($("more-ranked"), total > targets.length ? `${number(total - targets.length)} more` : "");
  for (const button of $("ranking").querySelectorAll("th button")) {
    // Only the latency starts with the greatest.
    const direction = (button.value === "latency") === listOrder.reverse ? "ascending" : "descending";
    button.parentNode.setAttribute("aria-sort", button.value === listOrder.sort ? direction : "none");
  }
}

for (const button of $("ranking").querySelectorAll("th button")) {
  button.addEventListener("click", () => {
    listOrder = { sort: button.value, reverse: button.value === listOrder.sort && !listOrder.reverse };
    requestList();
  });
}
$("more-ranked").addEventListener("click", () => {
  listLimit = Math.min(20000, listLimit + listStep.more);
  requestList();
});
