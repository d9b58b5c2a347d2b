"use strict";
// Asks the node once a second and shows its answer. Whatever is not known to be well never looks well.

/** The last answers, and when they came by both clocks: one stands still while the machine sleeps, the other may be set back. */
let answer = null;
let heardAt = { wall: Date.now(), steady: performance.now() };
/** Whether a proxy has turned the last request away, because its session has ended. */
let needsLogin = false;
const requestLimit = 3000;
const shortestPause = 1000;
/** Answers older than this are not shown as the present. A pause that the page itself makes is no silence of the node. */
let patience = shortestPause + requestLimit;

const signs = {
  ok: ["✓", "M9 17l5 5 9-11"], notice: ["‖", "M12.5 10v12M19.5 10v12"], warning: ["!", "M16 8v10M16 23.4v.2"],
  critical: ["✕", "M10.5 10.5l11 11M21.5 10.5l-11 11"], unknown: ["?", "M11.5 12.5a4.5 4.5 0 1 1 6.5 4c-1.5.8-2 1.5-2 3M16 24v.2"],
};

const silence = () => Math.max(Date.now() - heardAt.wall, performance.now() - heardAt.steady);

/** The present by the cluster's clock. */
function clusterNow() {
  const { round_at: roundAt, age_seconds: age = 0 } = answer.view;
  return roundAt ? Date.parse(roundAt) + 1000 * age + silence() : Date.now();
}

async function ask(path) {
  // The node waits for a proof of its leadership for less than this.
  const headers = { "X-Prometheus-Scrape-Timeout-Seconds": "2" };
  const signal = AbortSignal.timeout(requestLimit);
  const response = await fetch(new URL(path, location.origin + location.pathname), { cache: "no-store", headers, signal });
  const isUnknownName = response.status === 404 && path.startsWith("api/v1/target?");
  if (!response.ok && !isUnknownName) throw new Error(`${path}: ${response.status}`);
  return response.json();
}

/** A redirect to a login page on another host fails like a dead node, so this request follows none. */
async function isLoggedOut() {
  try {
    const options = { cache: "no-store", redirect: "manual", signal: AbortSignal.timeout(requestLimit) };
    const response = await fetch(new URL("api/v1/status", location.origin + location.pathname), options);
    return response.type === "opaqueredirect" || [401, 403].includes(response.status);
  } catch {
    return false;
  }
}

async function poll() {
  const began = performance.now();
  const former = answer;
  try {
    const statusPath = filters.labels.length > 0 ? `api/v1/status?${scopeQuery()}` : "api/v1/status";
    const [status, view, record] = await Promise.all([statusPath, "api/v1/view?proven=false", "api/v1/events"].map(ask));
    // The node was upgraded: this page is of another version.
    if (answer && answer.status.version !== status.version) location.reload();
    answer = { status, view, record };
    heardAt = { wall: Date.now(), steady: performance.now() };
    needsLogin = false;
    show();
  } catch (error) {
    console.warn(error);
    needsLogin = error.name !== "TimeoutError" && await isLoggedOut();
  }
  const least = document.hidden ? 5000 : shortestPause;
  // A browser can freeze the tab in the middle of a round, for any time.
  const took = Math.min(requestLimit, performance.now() - began);
  const pause = Math.max(least, 5 * took - least);
  patience = requestLimit + (answer === former ? shortestPause : silence() + pause);
  setTimeout(poll, pause);
}

function show() {
  const { status, view, record } = answer;
  const age = 1000 * (view.age_seconds || 0);
  source(status, view, age);
  $("main").hidden = false;
  $("main").classList.remove("old");
  if (subject) return requestSubject();
  const { level, title, runbook } = status.headline;
  banner(level, title, ownDetail(status.headline));
  $("guide").hidden = !runbook;
  if (runbook) $("guide").firstChild.href = `runbooks#${runbook.toLowerCase()}`;
  showFindings(status.headline);
  document.title = `${signs[level]?.[0] || "?"} ${title.replace(/\.$/, "")} · ${status.cluster.name}`;
  const seen = view.round_at ? Date.parse(view.round_at) : Date.now();
  const now = seen + age;
  // A node that has just started may know its members and have no view of them yet.
  if (view.members.length > 0) showMembers(answer, now, view.stale ? seen : now);
  else showWaiting(status.waiting_for || []);
  $("scale").hidden = view.members.length === 0;
  const hasGap = view.stale || (record.unwatched || []).some(gap => now - Date.parse(gap.to) < minutes * minute);
  $("legend").hidden = $("scale").hidden || !hasGap;
  $("raft").hidden = status.members.length === 0;
  showTargets(answer);
  showSilences(status, now);
  showPlanned(status, now);
  showEvents(record, status.targets?.scope);
  showDetails(answer);
}

function banner(level, title, ...detail) {
  const known = signs[level] ? level : "unknown";
  say($("headline"), title);
  const text = detail.map(part => part.textContent ?? part).join("");
  if ($("consequence").textContent !== text) $("consequence").replaceChildren(...detail);
  $("consequence").hidden = text === "";
  if (document.body.dataset.level === known && !$("sign").hidden) return;
  document.body.dataset.level = known;
  const colour = getComputedStyle($("banner")).backgroundColor;
  document.querySelector("meta[name=theme-color]").content = colour;
  document.querySelector("link[rel=icon]").href = icon(known, colour, "white");
  $("sign").src = icon(known, "white", colour);
  $("sign").hidden = false;
}

function icon(level, ground, ink) {
  return `data:image/svg+xml,${encodeURIComponent(`<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 32 32">
    <circle cx="16" cy="16" r="15" fill="${ground}"/>
    <path d="${signs[level][1]}" fill="none" stroke="${ink}" stroke-width="3.5" stroke-linecap="round" stroke-linejoin="round"/></svg>`)}`;
}

/** Whose view this is, how old it is, and where the leader is. */
function source(status, view, age) {
  const { node, leader, cluster } = status;
  const own = leader?.id === node.id;
  const parts = [`${cluster.name}, seen from node ${node.member}`];
  if (view.round_at) parts.push(`; its view is ${span(Math.max(1000, age))} old`);
  parts.push(". ", leader ? "Leader: " : "No leader known.");
  if (leader) parts.push(own ? "this node" : link(leader.member || leader.id, leader.web_url), ".");
  if (status.election) parts.push(` ${status.election.text}`);
  const text = parts.map(part => part.textContent ?? part).join("");
  if ($("source").textContent !== text) $("source").replaceChildren(...parts);
}

/** Runs on its own, so that no request that hangs can keep an old answer on the page. */
function watchSilence() {
  if (silence() < patience) return;
  if (needsLogin) showLogin();
  else showNoResponse();
  $("guide").hidden = $("others").hidden = true;
  $("main").classList.add("old");
  say($("source"), "");
}

function showLogin() {
  const reload = Object.assign(el("a", "", "Reload this page"), { href: location.href.split("#")[0] });
  banner("unknown", "Log in again.", "Your session has ended, so the present state is not known. ", reload, ".");
  document.title = "? Log in again";
}

function showNoResponse() {
  const name = answer ? answer.status.node.member : "This node";
  const others = answer ? answer.status.members.filter(member => member.id !== answer.status.node.id && webAddress(member.web_url)) : [];
  const links = others.flatMap((member, at) => [at === 0 ? " Look at " : at === others.length - 1 ? " or " : ", ",
    link(member.member, member.web_url, location.search)]);
  banner("unknown", `${name} does not respond.`,
    `The last response came ${span(silence())} ago.`.replace(/^.*$/, text => answer ? text : ""),
    ...links, links.length ? "." : "");
  document.title = `? ${name} does not respond`;
}

// A page that comes back to the front, or from a sleep, does not wait for its turn.
document.addEventListener("visibilitychange", watchSilence);
setInterval(watchSilence, 1000);
$("overview").hidden = Boolean(subject);
$("back").hidden = !subject;
// There it contains a running time, which a screen reader would announce again and again.
if (subject) $("consequence").setAttribute("aria-live", "off");
$("raft").open = location.hash === "#raft";
$("raft").addEventListener("toggle", () => answer && showDetails(answer));
poll();
