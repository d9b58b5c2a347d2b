"use strict";
// The nodes' merged records: "What happened" on the overview, and the timeline of a target or of one of its outages.
/* global $, el, say, patch, ask, ago, day, Feed, answer, clusterNow, eventLines, subject, targetAddress, scopeQuery */
/* exported showEvents, showStory, outageLink */

/** An outage's timeline reaches this far beyond its verdicts, for the first failed probes and the resolve. */
const outageMargin = 5 * 60 * 1000;
/** The start of the outage that the URL names, in milliseconds. */
const chosenOutage = 1000 * Number(/^\d{1,11}$/.exec(new URLSearchParams(location.search).get("outage"))?.[0]);
const zonedClock = new Intl.DateTimeFormat(
  [], { hour: "2-digit", minute: "2-digit", second: "2-digit", hourCycle: "h23", timeZoneName: "short" });

const zonedMoment = (time, now) =>
  (new Date(time).toDateString() === new Date(now).toDateString() ? "" : `${day(time)}, `) + zonedClock.format(time);

/** One list of events. It follows the newest page, and keeps the older pages that the reader has asked for. */
class Timeline {
  /**
   * `earlier` gives lines for the time before the record, newest first. With `isSummary`, single probes get only a few of the rows that
   * the other events leave, until the reader asks for more.
   */
  constructor(id, { step, isOldestFirst = false, isSummary = false, earlier = () => [] }) {
    Object.assign(this, { id, step, isOldestFirst, isSummary, earlier });
    Object.assign(this, { shown: step, events: [], older: undefined, olderNotes: [], isExtended: false });
    // Each request makes every node read its record.
    this.feed = new Feed(5000, () => this.received());
    $(`more-${id}`).addEventListener("click", () => this.extend());
    $(`routine-${id}`).addEventListener("click", () => {
      this.showsRoutine = !this.showsRoutine;
      this.draw();
    });
  }

  request(query, version) {
    this.query = new URLSearchParams(query);
    if (!document.hidden || !this.feed.response) this.feed.request(`api/v1/timeline?${this.query}`, version);
    this.draw();
  }

  received() {
    const { events, older } = this.feed.response ?? { events: [] };
    // After a flood of events, the kept ones no longer reach up to the newest page.
    this.isExtended = this.isExtended && Boolean(older) && this.events.some(event => event.at >= older);
    this.events = [...this.isExtended ? this.events.filter(event => event.at < older) : [], ...events];
    if (!this.isExtended) Object.assign(this, { older, olderNotes: [] });
    this.draw();
  }

  async extend() {
    const until = this.older;
    this.shown += 4 * this.step;
    this.isSummary = false;
    if (until && this.events.filter(event => !event.routine).length < this.shown) {
      try {
        const { events, older, missing } = await ask(`api/v1/timeline?${this.query}&${new URLSearchParams({ until })}`);
        if (this.older !== until) return;
        Object.assign(this, { events: [...events, ...this.events], older, olderNotes: missing.map(node => node.text), isExtended: true });
      } catch (error) {
        console.warn(error);
        this.olderNotes = ["The older events could not be loaded."];
      }
    }
    this.draw();
  }

  draw() {
    const { response, hasFailed } = this.feed;
    const now = clusterNow();
    const lines = this.events.map(({ at, kind, text, nodes, observation, routine }) =>
      ({ at: Date.parse(at), state: kind, text, routine, nodes: observation && nodes }));
    const start = lines[0]?.at ?? Infinity;
    const known = [...lines.reverse(), ...this.older && !this.isSummary ? [] : this.earlier().filter(line => line.at < start)];
    const all = this.isSummary ? withFewProbes(known, this.shown) : known;
    // Routine does not count towards the length, so that showing it pushes nothing out.
    const beyond = all.filter(line => !line.routine)[this.shown];
    const within = beyond ? all.slice(0, all.indexOf(beyond)) : all;
    const routine = within.filter(line => line.routine).length;
    say($(`routine-${this.id}`), routine ? `${this.showsRoutine ? "Hide" : "Show"} ${routine} routine event${routine > 1 ? "s" : ""}` : "");
    const items = within.filter(line => this.showsRoutine || !line.routine).map(line => eventItem(line, now));
    patch($(this.id), this.isOldestFirst ? items.reverse() : items);
    $(this.id).hidden = items.length === 0;
    $(`more-${this.id}`).hidden = !this.older && !beyond && all.length === known.length;
    const notes = hasFailed ? ["The nodes' records could not be loaded."] : response?.missing.map(node => node.text) ?? [];
    if (response && all.length === 0) notes.push("No events are recorded.");
    const [begins, thinned] = [response?.begins, response?.thinned].map(Date.parse);
    if (begins && (this.query.has("since") || all.length === 0)) notes.push(`The record begins at ${zonedMoment(begins, now)}.`);
    if (thinned >= (beyond?.at ?? 0)) notes.push(`A full record has deleted some events up to ${zonedMoment(thinned, now)}.`);
    say($(`${this.id}-note`), [...new Set([...notes, ...this.olderNotes])].join(" "));
  }
}

/** Keeps the latest three lines about single probes, or fewer if they would push other events out of `rows` rows. */
function withFewProbes(lines, rows) {
  const probes = lines.filter(line => /^(probe_|address_|flapping$)/.test(line.state));
  const others = lines.filter(line => !line.routine).length - probes.length;
  const omitted = new Set(probes.slice(Math.max(0, Math.min(3, rows - others))));
  return lines.filter(line => !omitted.has(line));
}

function eventItem({ at, state, text, nodes }, now) {
  const time = el("time", "", zonedMoment(at, now));
  time.dateTime = time.title = new Date(at).toISOString();
  const what = el("span", "what", ...nodes ? [el("span", "observers", nodes.join(" ")), " "] : [], text);
  const item = el("li", "", time, what, el("span", "quiet", ago(now - at)));
  item.dataset.state = state;
  return item;
}

// The view's own events cannot be told apart by label.
const overviewTimeline = new Timeline(
  "events", { step: 12, isSummary: true, earlier: () => answer.status.targets?.scope ? [] : eventLines(answer.record) });
const subjectTimeline = new Timeline("timeline", chosenOutage ? { step: 100, isOldestFirst: true } : { step: 12 });

/** A new event in the view makes it ask at once. */
function showEvents({ events, targets }, scope) {
  say($("events-scope"), scope ? `to targets with ${scope}` : "");
  overviewTimeline.request(scope ? scopeQuery() : {}, JSON.stringify([events.at(-1), targets?.at(-1)]));
}

function showStory({ target, history }) {
  say($("story-title"), chosenOutage ? `Timeline of the outage at ${zonedMoment(chosenOutage, clusterNow())}` : "What happened");
  subjectTimeline.request({ target: target.name, ...chosenOutage ? outagePeriod(history?.outages ?? []) : {} }, target.state);
}

/** It leaves out the verdicts of the outages before and after. One that is no longer among the latest gets a day. */
function outagePeriod(outages) {
  const all = outages.map(({ start, end }) => ({ start: Date.parse(start), end: end ? Date.parse(end) : Infinity }));
  // A link has whole seconds, and the history's clock may be a few seconds off the alert's.
  const distance = ({ start }) => Math.abs(start - chosenOutage);
  const own = all.filter(one => distance(one) < 6000).sort((one, other) => distance(one) - distance(other))[0]
    ?? { start: chosenOutage, end: chosenOutage + 24 * 3600 * 1000 };
  const since = Math.max(own.start - outageMargin, ...all.filter(one => one.end < own.start).map(one => one.end + 1000));
  const until = Math.min(own.end + outageMargin, ...all.filter(one => one.start > own.end).map(one => one.start - 1000));
  return { since: new Date(since).toISOString(), ...until < Infinity ? { until: new Date(until).toISOString() } : {} };
}

const outageLink = ({ start }, content) =>
  Object.assign(el("a", "", content),
    { href: `${targetAddress(subject)}&outage=${Math.floor(Date.parse(start) / 1000)}`, title: "Timeline of this outage" });

if (chosenOutage) {
  $("subject").prepend($("story"));
  $("timeline").before($("more-timeline"));
  $("whole-story").hidden = false;
  $("whole-story").firstChild.href = targetAddress(new URLSearchParams(location.search).get("target"));
}
