"use strict";
// The page of one target or node, at `?target=NAME`. Its banner says why it is down, since when, from where and how often.
/* global $, el, say, patch, span, ago, moment, plural, milliseconds, sentence, reasonText, phaseText, maintenance, targetStates, stateOf */
/* global titleOf, shownLabels, Feed, answer, clusterNow, banner, signs, silence, patience, drawHistory, plannedTime */
/* global silenceLines, showStory, requestChart */
/* exported subject, requestSubject */

const subject = new URLSearchParams(location.search).get("target");
const subjectFeed = new Feed(1500, drawSubject);
const probeResults = {
  failure: { mark: "down", word: "failed", summary: "Fails from" },
  success: { mark: "up", word: "succeeded", summary: "Succeeds from" },
  no_result: { mark: "unknown", word: "no result", summary: "No result from" },
  no_response: { mark: "unknown", word: "prober does not respond", summary: "No response from prober" },
  not_a_voter: { mark: "unknown", word: "is no voter", summary: "Named, but no voter:" },
};

const requestSubject = () => subjectFeed.request(`api/v1/target?name=${encodeURIComponent(subject)}`);

function drawSubject() {
  if (silence() >= patience) return;
  const { response, hasFailed } = subjectFeed;
  const { headline, cluster } = answer.status;
  const now = clusterNow();
  const [level, title, ...lines] = hasFailed ? ["unknown", `The state of ${subject} could not be loaded.`] : verdict(response, now);
  banner(level, title, lines.filter(Boolean).join("\n"));
  document.title = `${signs[level][0]} ${title.replace(/\.$/, "")} · ${cluster.name}`;
  say($("elsewhere"), headline.title);
  $("subject").hidden = !response?.target;
  if ($("subject").hidden) return;
  $("subject").classList.toggle("old", hasFailed || response.stale);
  $("seen").hidden = response.probers.length === 0;
  const successes = response.probers.flatMap(prober => (prober.recent || []).filter(probe => probe.result === "success"));
  const slowest = Math.max(0, ...successes.map(probe => probe.seconds));
  patch($("probers"), response.probers.map(prober => proberCard(prober, slowest)));
  $("times").hidden = response.kind !== "target";
  if (!$("times").hidden) requestChart();
  drawHistory(response.history, now);
  showStory(response);
  patch($("facts"), facts(response, now).flatMap(([name, value]) => value ? [el("dt", "quiet", name), el("dd", "", value)] : []));
}

/** The banner's level, title and further lines. */
function verdict({ target, stale, blind, kind, probers, hint, history, fallback }, now) {
  const absence = answer.view.stale ? "This node has no current data." : "It may have been removed.";
  if (!target) return ["unknown", `No target is named ${subject}.`, absence];
  const { word, level } = targetStates[stateOf(target)] || { word: target.state, level: "warning" };
  const title = titleOf(target);
  if (stale) return ["unknown", `No current data on ${title}.`, `Its last known state is ${word}.`, whence(probers)];
  const since = target.since && `${moment(target.since, now)} (${span(now - Date.parse(target.since))}).`;
  // A target's `since` ignores maintenance and flapping.
  const lead = kind === "node" ? "Since" : target.up ? "Up since" : "Down since";
  const cause = blind && kind === "target" ? "too few probers are ready" : target.cause || reasonText(target.reason) || target.detail;
  const predicate = stateOf(target) === "warning" ? `up, ${word}` : word;
  // The node that is asked may reach all addresses, or be no prober of the target.
  const otherProbers = fallback && !target.warning_text?.includes(" fails ") && fallback;
  const outages = history?.windows.map(({ uptime }) => uptime.outages);
  return [
    level, target.state === "unknown" ? `The state of ${title} is unknown.` : `${title} is ${predicate}.`, maintenance(target),
    cause && sentence(cause), target.warning_text, otherProbers, since && `${lead} ${since}`, target.page?.text, whence(probers), hint,
    outages && `${plural(outages[0], "outage")} in 24 hours, ${outages[3]} in 90 days.`, ...silenceLines(target, now),
  ];
}

function whence(probers) {
  return Object.entries(probeResults).flatMap(([result, { summary }]) => {
    const names = probers.filter(prober => prober.result === result).map(prober => prober.name);
    return names.length > 0 ? [`${summary} ${names.join(", ")}.`] : [];
  }).join(" ");
}

function proberCard(prober, slowest) {
  const { mark, word } = probeResults[prober.result] || probeResults.no_result;
  const name = el("h3", "", prober.name);
  name.dataset.mark = mark;
  const isTimed = prober.latency_seconds !== undefined;
  const cause = prober.detail || reasonText(prober.reason);
  const when = prober.age_seconds === undefined ? "" : ` ${ago(1000 * prober.age_seconds)}`;
  return el("li", "card",
    el("header", "", name, el("span", "quiet", word + when), el("span", "state", isTimed ? milliseconds(prober.latency_seconds) : "")),
    cause ? el("p", "cause", cause) : null,
    prober.phases.length > 0 ? el("p", "quiet", phaseText(prober.phases)) : null,
    ...(prober.addresses || []).map(addressLine),
    ...prober.recent ? recentProbes(prober.recent, slowest) : [], prober.last_failure ? lastFailure(prober.last_failure) : null);
}

function addressLine({ address, host, reason, age_seconds: age, certificate_expires: expires }) {
  const result = age === undefined ? "not visited yet" : `${reasonText(reason) || "success"}, ${ago(1000 * age)}`;
  const name = host ? `${address} of ${host}` : address;
  return el("p", reason ? "cause" : "quiet", `${name}: ${result}${expires ? `; certificate until ${expires.slice(0, 10)}` : ""}`);
}

/** A latency chart above a strip of the results, the newest on the right. All probers' charts end at `slowest`. */
function recentProbes(recent, slowest) {
  const chart = el("div", "chart", ...recent.map(({ result, seconds }) => {
    const bar = el("span");
    bar.style.height = result === "success" ? `max(1px, ${100 * seconds / slowest}%)` : "0";
    bar.title = milliseconds(seconds);
    return bar;
  }));
  const strip = el("div", "probes", ...recent.map(({ result }) => {
    const cell = el("span");
    cell.dataset.probe = result;
    return cell;
  }));
  const failed = `${recent.filter(probe => probe.result === "failure").length} of the last ${plural(recent.length, "probe")} failed`;
  for (const [picture, label] of [[chart, "Latency of the last probes"], [strip, failed]]) {
    picture.setAttribute("role", "img");
    picture.setAttribute("aria-label", label);
  }
  return [slowest > 0 ? el("p", "quiet", `Latency, 0 to ${milliseconds(slowest)}`) : null, slowest > 0 ? chart : null, strip, el("p", "quiet", failed)];
}

const lastFailure = ({ reason, detail, age_seconds: age }) =>
  el("p", "quiet failure", `Last failure ${ago(1000 * age)}: ${detail || reasonText(reason)}`);

function facts({ target, module, checks, hold, planned, traffic, certificate_expires: expires, certificate_note: note }, now) {
  const left = Date.parse(expires) - now;
  const labels = shownLabels(target).map(([name, value]) =>
    Object.assign(el("a", "", `${name} ${value}`), { href: `?${new URLSearchParams({ label: `${name}:${value}` })}` }));
  return [
    ["Name", target.title && target.name], ["Address", target.address], ["Module", module], ["Labels", labels.length > 0 && el("span", "labels", ...labels)],
    ["Checks", checks && el("span", "", ...checks.map(check => el("div", "", check)))], ["Probers", target.labels.quorum_probers],
    ["Certificate", expires && `${left > 0 ? `Expires in ${span(left)}` : `Expired ${ago(-left)}`} (${moment(expires, now)})${note ? `; ${note}` : ""}`],
    ["Traffic", traffic && sentence(traffic.summary)], ["Hold", hold],
    ["Maintenance", maintenance(target) || "None"], ["Planned", planned && `${plannedTime(planned, now)}: ${planned.reason}`],
  ];
}
