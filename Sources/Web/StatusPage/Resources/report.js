"use strict";
// The table of `watch uptime`, for a month or the last days, in the grid's groups. It asks for nothing while it is closed.
/* global $, el, say, patch, span, number, targetAddress, uptimeText, windowNames, filterQuery, latest, clusterNow, gridGroup, Feed */
/* exported requestReport */

const reportFeed = new Feed(60000, drawReport);
/** The history of 90 days reaches into at most four months. */
const reportMonths = 4;
const mostReportRows = 200;

function requestReport() {
  if (!latest || !$("report").open) return;
  if ($("report-period").length === 0) offerPeriods(new Date(clusterNow()));
  const query = filterQuery({ group: gridGroup() || null });
  reportFeed.request(`api/v1/uptime?${query}&${$("report-period").value}&limit=${mostReportRows}`);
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
  $("report-table").hidden = reportFeed.hasFailed;
  if (reportFeed.hasFailed) return say($("report-note"), "The report could not be loaded.");
  const { group, groups, targets, total, uptime, from, to, stale, period_seconds: period, covered_seconds: covered } = reportFeed.response;
  const rows = groups || targets;
  const listed = rows.reduce((sum, row) => sum + (row.targets ?? 1), 0);
  const first = ({ name, title }) => groups ? name || "(none)" : Object.assign(el("a", "", title ?? name), { href: targetAddress(name) });
  $("report-table").classList.toggle("old", stale);
  say($("report-head"), group || "Target");
  patch($("report-rows"), [
    reportRow(el("b", "", "All"), total, uptime, period), ...rows.map(row => reportRow(first(row), row.targets ?? 1, row.uptime, period))]);
  say($("report-note"), [
    from && `From ${from} to ${to} UTC.`, covered === 0 && "The history covers none of this period.",
    covered > 0 && `The history covers only ${span(1000 * covered)} of this period.`,
    listed < total && `The rows have the worst ${number(listed)} of ${number(total)} targets.`,
  ].filter(Boolean).join(" "));
}

function reportRow(name, count, uptime, period) {
  const lost = [uptime.down_seconds, uptime.maintenance_seconds, uptime.no_data_seconds];
  const uncovered = Math.round(lost.reduce((left, seconds) => left - seconds, count * period - uptime.up_seconds));
  const times = [...lost, uncovered].map(seconds => seconds > 0 ? span(1000 * Math.max(1, seconds)) : "–");
  return el("tr", "", ...[name, number(count), uptimeText(uptime), number(uptime.outages), ...times].map(cell => el("td", "", cell)));
}

$("report").addEventListener("toggle", requestReport);
$("report-period").addEventListener("change", () => {
  // The rows of another period must not stand under this one's name.
  $("report-table").hidden = true;
  say($("report-note"), "");
  reportFeed.key = "";
  requestReport();
});
