"use strict";
// The table of `watch uptime`, for a month or the last days, in the grid's groups. It asks for nothing while it is closed.
/* global $, el, say, patch, span, number, targetAddress, uptimeText, windowNames, filterQuery, latest, clusterNow, gridGroup, Feed */
/* global amount, moment, plural, reasonText, responseCells, responseNotes */
/* exported requestReport */

const reportFeed = new Feed(60000, drawReport, 20000);
/** The history of 90 days reaches into at most four months. */
const reportMonths = 4;
const mostReportRows = 200;

function requestReport() {
  if (!latest || !$("report").open) return;
  if ($("report-period").length === 0) offerPeriods(new Date(clusterNow()));
  $("report-each").parentNode.hidden = !gridGroup();
  const query = filterQuery({ group: !$("report-each").checked && gridGroup() || null });
  reportFeed.request(`api/v1/uptime?${query}&${$("report-period").value}&limit=${mostReportRows}&outages=true`);
}

function offerPeriods(now) {
  for (const [key, name] of Object.entries(windowNames)) $("report-period").add(new Option(`last ${name}`, `for=${key}`));
  for (let back = 0; back < reportMonths; back++) {
    const month = new Date(Date.UTC(now.getUTCFullYear(), now.getUTCMonth() - back));
    const name = month.toLocaleDateString("en", { month: "long", year: "numeric", timeZone: "UTC" });
    $("report-period").add(new Option(name, `month=${month.toISOString().slice(0, 7)}`));
  }
  $("report-period").value = "for=30d";
}

function drawReport() {
  if (!reportFeed.hasFailed && reportFeed.path !== reportFeed.next.path) return;
  $("report-table").hidden = $("report-longest").hidden = reportFeed.hasFailed;
  if (reportFeed.hasFailed) return say($("report-note"), "The report could not be loaded.");
  const { group, groups, targets, total, uptime, from, to, stale, period_seconds: period, covered_seconds: covered } = reportFeed.response;
  const rows = groups || targets;
  const listed = rows.reduce((sum, row) => sum + (row.targets ?? 1), 0);
  const first = ({ name, title }) => groups ? name || "(none)" : Object.assign(el("a", "", title ?? name), { href: targetAddress(name) });
  $("report-table").classList.toggle("old", stale);
  say($("report-head"), group || "Target");
  for (const head of $("report-table").querySelectorAll("[data-word]")) {
    say(head, groups ? `Avg. ${head.dataset.word.toLowerCase()}` : head.dataset.word);
  }
  for (const head of $("report-table").querySelectorAll(".timed")) head.hidden = Boolean(groups);
  patch($("report-rows"), [reportRow(el("b", "", groups ? "All" : "Average"), total, uptime, period, groups ? [] : ["", "", ""]),
    ...rows.map(row => reportRow(first(row), row.targets ?? 1, row.uptime, period, groups ? [] : responseCells(row.response_times)))]);
  say($("report-note"), [
    from && `From ${from} to ${to} UTC.`, covered === 0 && "The history covers none of this period.",
    covered > 0 && `The history covers only ${span(1000 * covered)} of this period.`,
    listed < total && `The rows have the worst ${number(listed)} of ${number(total)} targets.`, ...responseNotes(reportFeed.response),
  ].filter(Boolean).join(" "));
  drawLongest(reportFeed.response);
}

function drawLongest({ longest_outages: rows = [], targets_with_lost_outages: lost = 0 }) {
  $("report-longest").hidden = rows.length + lost === 0;
  say($("report-lost"), lost > 0 ? `Older outages of ${plural(lost, "target")} are no longer stored, but counted above.` : "");
  patch($("report-outages"), rows.map(({ outage, targets, titles }) => reportCells(
    moment(outage.start, clusterNow()), `${reportSpan(outage.down_seconds)}${outage.end ? "" : ", ongoing"}`,
    titles.join(", ") + (targets > titles.length ? ` and ${number(targets - titles.length)} more` : ""), reasonText(outage.reason))));
}

const reportCells = (...cells) => el("tr", "", ...cells.map(cell => el("td", "", cell)));
const reportSpan = seconds => seconds >= 1 ? span(1000 * seconds) : seconds > 0 ? amount("<1", "s") : "–";
const tenths = value => value > 0 && value < 0.05 ? "<0.1" : number(Math.round(10 * value) / 10);

function reportRow(name, count, uptime, period, responseTimes) {
  const lost = [uptime.down_seconds, uptime.maintenance_seconds, uptime.no_data_seconds];
  const [covered, whole] = [lost.reduce((sum, seconds) => sum + seconds, uptime.up_seconds), count * period];
  const uncovered = whole - covered >= 0.5 ? amount(covered > 0 ? tenths(Math.min(99.9, 100 - 100 * covered / whole)) : 100, "%") : "–";
  const [outages, ...times] = [uptime.outages, ...lost].map(sum => sum / Math.max(1, count));
  return reportCells(name, number(count), uptimeText(uptime), tenths(outages), ...times.map(reportSpan), uncovered, ...responseTimes);
}

$("report").addEventListener("toggle", requestReport);
$("report-each").addEventListener("change", requestReport);
$("report-period").addEventListener("change", () => {
  // The rows of another period must not stand under this one's name.
  $("report-table").hidden = $("report-longest").hidden = true;
  say($("report-note"), "");
  reportFeed.key = "";
  requestReport();
});
