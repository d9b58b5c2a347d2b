"use strict";
// The last hour of a member, minute by minute. A minute shows the worst that happened in it, however short that was.

const minute = 60_000;
const minutes = 60;
/** From the least to the most that a reader must see. "gap": nobody was watching. */
const weights = ["none", "unknown", "up", "maintenance", "degraded", "suspect", "gap", "down"];

/**
 * The states of a member as spans, newest first: `{ state, from, to }`.
 *
 * `seen` is when the view was last renewed, `now` the present, both by the cluster's clock.
 */
function spans(member, record, seen, now) {
  const found = [];
  let to = seen;
  let state = member.state;
  const events = record.events.filter(event => event.id === member.id);
  for (const event of events.reverse()) {
    const from = Date.parse(event.at);
    found.push({ state: event.to, from, to });
    [to, state] = [from, event.from];
  }
  // Before the member's first event it was in the state that this event left. The record goes back to its first event, whose ever it is.
  const since = events.length ? Date.parse(record.events[0].at) : Date.parse(member.since);
  if (since < to && (events.length === 0 || state !== "unknown")) found.push({ state, from: since, to });
  for (const gap of record.unwatched || []) found.push({ state: "gap", from: Date.parse(gap.from), to: Date.parse(gap.to) });
  if (seen < now) found.push({ state: "gap", from: seen, to: now });
  return found;
}

/** The last sixty minutes, oldest first, by state. */
function strip(spans, now) {
  const end = Math.ceil(now / minute) * minute;
  const start = end - minutes * minute;
  const states = new Array(minutes).fill("none");
  for (const { state, from, to } of spans) {
    const first = Math.max(0, Math.floor((from - start) / minute));
    const last = Math.min(minutes - 1, Math.floor((to - 1 - start) / minute));
    for (let at = first; at <= last; at += 1) {
      if (weights.indexOf(state) > weights.indexOf(states[at])) states[at] = state;
    }
  }
  return states;
}

/** For how many milliseconds between two times no view existed. */
function unwatchedTime(record, from, to) {
  return (record.unwatched || [])
    .reduce((sum, gap) => sum + Math.max(0, Math.min(to, Date.parse(gap.to)) - Math.max(from, Date.parse(gap.from))), 0);
}

/** For how many milliseconds of the last hour a member was seen down. As in its uptime, the time without a view does not count. */
function timeDown(spans, record, now) {
  return spans.filter(one => one.state === "down").reduce((sum, one) => {
    const [from, to] = [Math.max(one.from, now - minutes * minute), Math.min(one.to, now)];
    return sum + Math.max(0, to - from - unwatchedTime(record, from, to));
  }, 0);
}

/** The strip as one background: a single element for each member, however much happened. */
function paint(node, states) {
  const stops = states.map((state, at) => `var(--${state}) ${100 * at / minutes}% ${100 * (at + 1) / minutes}%`)
    .filter((_, at) => at === 0 || at === minutes - 1 || states[at] !== states[at - 1] || states[at] !== states[at + 1]);
  const image = `linear-gradient(90deg, ${stops.join(", ")})`;
  if (node.dataset.image === image) return;
  node.dataset.image = image;
  node.style.backgroundImage = image;
}
