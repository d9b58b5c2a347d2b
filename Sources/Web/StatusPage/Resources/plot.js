"use strict";
// Draws a response of `api/v1/response-times` as SVG: one panel for each prober, and the time axis. All panels have the same scales.
/* global amount, responseTime, clock, day */
/* exported Plot */

function shape(tag, attributes, ...children) {
  const node = document.createElementNS("http://www.w3.org/2000/svg", tag);
  for (const [name, value] of Object.entries(attributes)) node.setAttribute(name, value);
  node.append(...children);
  return node;
}

/** The ranges of neighbouring positions whose items pass `test`, each as its list of positions. */
function runsOf(items, test) {
  const runs = [];
  items.forEach((item, at) => {
    if (!test(item)) return;
    if (at === 0 || !test(items[at - 1])) runs.push([]);
    runs[runs.length - 1].push(at);
  });
  return runs;
}

/** A panel has, from the top: a lane for percentiles among the timeouts, a logarithmic scale of times, and a lane for failed probes. */
class Plot {
  /** `width` and all other lengths are in pixels. */
  constructor({ steps, step_seconds: stepSeconds, probers }, width) {
    const figures = probers.flatMap(prober => prober.steps).filter(Boolean);
    const times = figures.flatMap(one => [one.p50_seconds, one.p95_seconds]).filter(Boolean);
    this.steps = steps;
    this.isDaily = stepSeconds > 3600;
    this.width = width;
    this.left = 56;
    this.stepWidth = (width - this.left - 4) / steps.length;
    this.hasTimeouts = figures.some(one => one.p95_timed_out);
    this.mostFailed = Math.ceil(100 * Math.max(0, ...figures.map(one => one.failed_ratio))) / 100;
    // The margin keeps a steady target's small changes small.
    this.range = times.length > 0 ? [Math.min(...times) / 1.5, Math.max(...times) * 1.5] : null;
    this.top = this.hasTimeouts ? 18 : 0;
    this.bottom = this.top + (!this.range ? 0 : probers.length > 3 ? 64 : 96);
    this.height = this.bottom + (this.mostFailed > 0 ? 30 : 1);
    this.ticks = this.timeTicks();
  }

  /** Where a step begins. */
  x(at) {
    return this.left + at * this.stepWidth;
  }

  y(seconds) {
    const [low, high] = this.range;
    return this.bottom - (this.bottom - this.top) * Math.log(seconds / low) / Math.log(high / low);
  }

  stepAt(x) {
    return Math.max(0, Math.min(this.steps.length - 1, Math.floor((x - this.left) / this.stepWidth)));
  }

  /** `figures` has one item for each step. */
  panel(figures) {
    const marks = this.marks().map(({ kind, run }) => this.box(kind, run[0], run.length, 0, this.height));
    const timeouts = this.hasTimeouts ? [this.box("timeouts", 0, figures.length, 0, 16), this.label("timeout", 8)] : [];
    const times = this.roundTimes().flatMap(seconds => [this.rule(this.y(seconds)), this.label(responseTime(seconds), this.y(seconds))]);
    const days = this.ticks.map(({ at }) => shape("path", { class: "rule", d: `M${Math.round(this.x(at)) + 0.5} 0V${this.height}` }));
    return this.picture(this.height, ...timeouts, ...marks, ...times, ...days, ...this.failures(figures), ...this.curves(figures),
      shape("rect", { class: "cursor", width: Math.max(2, this.stepWidth), height: this.height }));
  }

  axis() {
    const fitting = this.ticks.filter(({ at, text }) => this.x(at) + 6 * text.length < this.width);
    return this.picture(18, ...fitting.map(({ at, text }) => shape("text", { x: this.x(at), y: 9 }, text)));
  }

  /** A sign above each outage and maintenance, because a narrow band has no room for its pattern. Null if there is none. */
  signs() {
    const signs = this.marks().map(({ kind, run }) =>
      shape("text", { class: `sign ${kind}`, x: this.x(run[0] + run.length / 2), y: 8 }, kind === "down" ? "✕" : "‖"));
    return signs.length > 0 ? this.picture(16, ...signs) : null;
  }

  marks() {
    return ["maintenance", "down"].flatMap(kind => runsOf(this.steps, step => step[`${kind}_seconds`] > 0).map(run => ({ kind, run })));
  }

  curves(figures) {
    const point = (at, name) => [
      this.x(at + 0.5), figures[at][`${name}_timed_out`] ? { p95: 6, p50: 11 }[name] : this.y(figures[at][`${name}_seconds`])];
    return runsOf(figures, one => one?.p50_seconds || one?.p50_timed_out).flatMap(run => {
      const lines = { p95: run.map(at => point(at, "p95")), p50: run.map(at => point(at, "p50")) };
      if (run.length === 1) return Object.entries(lines).map(([name, [[cx, cy]]]) => shape("circle", { class: name, cx, cy, r: 3 }));
      return [shape("polygon", { class: "spread", points: [...lines.p95, ...[...lines.p50].reverse()].join(" ") }),
        ...Object.entries(lines).map(([name, points]) => shape("polyline", { class: name, points: points.join(" ") }))];
    });
  }

  failures(figures) {
    const base = this.height - 1;
    if (this.mostFailed === 0) return [this.rule(base)];
    const bars = figures.flatMap((one, at) => {
      const height = Math.max(2, 22 * one?.failed_ratio / this.mostFailed);
      return one?.failed_ratio > 0 ? [this.box("failed", at + 0.1, 0.8, base - height, height)] : [];
    });
    const scale = amount(`0–${Math.round(100 * this.mostFailed)}`, "%");
    return [this.rule(base), this.label(scale, base - 17), this.label("failed", base - 5), ...bars];
  }

  /** The densest series of round times whose labels do not touch. */
  roundTimes() {
    if (!this.range) return [];
    const choices = [[[1, 2, 5], 1], [[1, 3], 1], [[1], 1], [[1], 2], [[1], 3]].map(([factors, stride]) =>
      [-6, -5, -4, -3, -2, -1, 0, 1, 2, 3].filter(power => power % stride === 0).flatMap(power => factors.map(one => one * 10 ** power))
        .filter(seconds => this.y(seconds) >= this.top + 4 && this.y(seconds) <= this.bottom - 1));
    return choices.find(times => times.every((seconds, at) => at === 0 || this.y(times[at - 1]) - this.y(seconds) >= 13)) || [];
  }

  /** Hours and midnights in the reader's time zone, or Mondays in UTC. */
  timeTicks() {
    const starts = this.steps.map((step, at) => ({ at, date: new Date(step.start) }));
    const weekday = date => `${date.toLocaleDateString([], { weekday: "short" })} ${date.getDate()}`;
    if (this.isDaily) {
      const weeks = Math.ceil(56 / (7 * this.stepWidth));
      const format = { day: "numeric", month: "short", timeZone: "UTC", ...this.stepWidth > 14 && { weekday: "short" } };
      return starts.filter(({ date }) => date.getUTCDay() === 1).filter((_, week) => week % weeks === 0)
        .map(({ at, date }) => ({ at, text: date.toLocaleDateString([], format) }));
    }
    const hours = [3, 6].find(count => count * this.stepWidth >= 56) || 24;
    return starts.filter(({ date }) => date.getHours() % hours === 0)
      .map(({ at, date }) => ({ at, text: date.getHours() === 0 ? weekday(date) : clock(date).slice(0, 5) }));
  }

  /** Names a step for a reader. */
  stepName(at) {
    const date = new Date(this.steps[at].start);
    if (this.isDaily) return `${date.toLocaleDateString([], { weekday: "short", day: "numeric", month: "short", timeZone: "UTC" })} (UTC)`;
    const hours = [date, date.getTime() + 3600000].map(time => clock(time).slice(0, 5));
    return `${date.toLocaleDateString([], { weekday: "short" })}, ${day(date)}, ${hours.join(" to ")}`;
  }

  picture(height, ...children) {
    return shape("svg", { height, width: "100%", "aria-hidden": true }, ...children);
  }

  box(look, first, count, y, height) {
    return shape("rect", { class: look, x: this.x(first), width: count * this.stepWidth, y, height });
  }

  rule(y) {
    return shape("path", { class: "rule", d: `M${this.left} ${Math.round(y) + 0.5}H${this.x(this.steps.length)}` });
  }

  label(text, y) {
    return shape("text", { class: "scale", x: this.left - 6, y }, text);
  }
}
