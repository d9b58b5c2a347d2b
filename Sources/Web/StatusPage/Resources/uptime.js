"use strict";
// The history on a target's page: uptime, a bar for each day, and the latest outages.
/* global $, el, say, patch, amount, span, moment, plural, sentence, reasonText, followArrows, outageLink, answer, unwatchedTime */
/* exported drawHistory */

const windowNames = { "24h": "24 hours", "7d": "7 days", "30d": "30 days", "90d": "90 days" };

/** Rounds down, so that a period with downtime never reads 100 %. */
function uptimeText({ ratio }) {
  if (ratio === undefined) return "no data";
  return amount(ratio === 1 ? 100 : (Math.floor(ratio * 1e4 + 1e-9) / 100).toFixed(2), "%");
}

function lostTimes(uptime) {
  return [[uptime.down_seconds, "down"], [uptime.maintenance_seconds, "maintenance"], [uptime.no_data_seconds, "no data"]]
    .filter(([seconds]) => seconds > 0).map(([seconds, word]) => `${span(Math.max(1, seconds) * 1000)} ${word}`);
}

function drawHistory(record, now) {
  $("past").hidden = !record;
  $("no-history").hidden = Boolean(record);
  if (!record) return;
  patch($("windows"), record.windows.map(({ window, uptime }) => el("div", "",
    el("dt", "quiet", windowNames[window] || window), el("dd", "figure", uptimeText(uptime)),
    ...[plural(uptime.outages, "outage"), ...lostTimes(uptime)].map(text => el("dd", "quiet", text)))));
  patch($("days"), record.days.map((one, at) => dayBar(one, at === record.days.length - 1)));
  describeDay($("days").querySelector(":hover") || $("days").querySelector("[tabindex='0']"));
  patch($("outages"), record.outages.length === 0 ? [el("li", "quiet", "None recorded.")] : record.outages.map(outage => el("li", "",
    outageLink(outage, el("time", "", moment(outage.start, now))),
    el("span", "what", outage.reason ? sentence(reasonText(outage.reason)) : ""),
    el("span", "state", outageLength(outage, now)))));
}

function outageLength({ start, end, down_seconds: down }, now) {
  const unwatched = unwatchedTime(answer.record, Date.parse(start), end ? Date.parse(end) : now);
  return `${span(1000 * down)}${unwatched >= 500 ? ` (plus ${span(unwatched)} without a working leader)` : ""}${end ? "" : ", ongoing"}`;
}

function dayBar({ date, uptime }, isToday) {
  const bar = el("span");
  bar.dataset.day = dayKind(uptime);
  bar.tabIndex = isToday ? 0 : -1;
  const parts = [...uptime.ratio === undefined ? [] : [`${uptimeText(uptime)} up`], ...lostTimes(uptime)];
  bar.setAttribute("role", "img");
  bar.setAttribute("aria-label", `${date} (UTC): ${parts.join(", ") || "not monitored"}`);
  return bar;
}

/** Any downtime marks a day. Missing data does from five minutes on, or when it outweighs the time up. */
function dayKind(uptime) {
  if (uptime.down_seconds > 0) return "down";
  if (uptime.no_data_seconds > Math.min(300, uptime.up_seconds + uptime.maintenance_seconds)) return "gap";
  if (uptime.maintenance_seconds > 0) return "maintenance";
  return uptime.up_seconds > 0 ? "up" : "none";
}

function describeDay(bar) {
  if (bar?.dataset.day) say($("day"), bar.getAttribute("aria-label"));
}

followArrows($("days"));
for (const type of ["focusin", "pointerover"]) $("days").addEventListener(type, event => describeDay(event.target));
