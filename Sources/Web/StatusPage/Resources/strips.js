"use strict";
// A target's last 24 hours, beside its name: a mark for each half hour, the newest on the right.
/* global el, uptimeText, lostTimes */
/* exported dayStrip, drawStrip */

/** A strip that `drawStrip` keeps current. */
function dayStrip(lastDay) {
  const strip = el("span", "last-day");
  strip.setAttribute("role", "img");
  drawStrip(strip, lastDay);
  return strip;
}

/** Neighbours with the same mark are one element, so a quiet day costs one. */
function drawStrip(strip, lastDay) {
  strip.hidden = !lastDay;
  if (!lastDay) return;
  const { slots, uptime } = lastDay;
  const parts = [...uptime.ratio === undefined ? [] : [`${uptimeText(uptime)} up`], ...lostTimes(uptime)];
  strip.title = `Last 24 hours: ${parts.join(", ") || "not monitored"}`;
  if (strip.dataset.slots === slots) return;
  strip.dataset.slots = slots;
  strip.replaceChildren(...slots.match(/(.)\1*/g).map(run => {
    const mark = el("i");
    mark.dataset.slot = run[0];
    mark.style.flexGrow = run.length;
    return mark;
  }));
}
