"use strict";
// Shows status.json. A cache may go on serving a copy after the node has died, so the page judges its age itself.

const $ = id => document.getElementById(id);
/** Milliseconds between two requests. */
const pause = { current: 10000, stale: 3000 };
/** Caches may hold different old copies, so one newer copy does not show that the cluster runs. */
const advancesNeeded = 3;
/** Worst first. */
const stateWords = { down: "down", unknown: "in an unknown state", degraded: "degraded", maintenance: "in maintenance" };
const dayWords = { u: "up", m: "maintenance", n: "no data", "-": "not monitored" };
const mostOutagesOfDay = 10;

let latest = null;
/** The greatest `updated_at` so far. */
let newest = "";
/** When `updated_at` has lately advanced, by this browser's clock, newest first. */
let advances = [];
/** What each part of the page was last drawn from. */
const drawn = {};

function el(tag, properties, ...children) {
  const node = Object.assign(document.createElement(tag), properties);
  node.append(...children.filter(Boolean));
  return node;
}

function marked(node, key, value) {
  node.dataset[key] = value;
  return node;
}

const moment = time => new Date(time).toLocaleString([], {
  year: "numeric", month: "short", day: "numeric", hour: "numeric", minute: "2-digit", timeZoneName: "short" });

function span(seconds) {
  const minutes = Math.round(seconds / 60);
  if (seconds < 60) return `${Math.ceil(seconds)}\u00a0s`;
  return minutes < 60 ? `${minutes}\u00a0min` : `${Math.floor(minutes / 60)}\u00a0h ${minutes % 60}\u00a0min`;
}

const duration = (start, end) => span((Date.parse(end) - Date.parse(start)) / 1000);

/** A reader whose clock is wrong still sees the copy advance. */
function isCurrent() {
  if (!latest || latest.stale) return false;
  const isRecent = (time, periods) => Math.abs(Date.now() - time) < 1000 * latest.valid_seconds * periods;
  return isRecent(Date.parse(latest.updated_at), 1) || (isRecent(advances[0], 1) && isRecent(advances[advancesNeeded - 1], advancesNeeded));
}

function take(next) {
  const isNewest = next.updated_at > newest;
  if (isNewest && newest) advances = [Date.now(), ...advances].slice(0, advancesNeeded);
  if (isNewest) newest = next.updated_at;
  // Behind a load balancer, a node that is cut off takes turns with the others.
  if (!isCurrent() || next.updated_at >= latest.updated_at) latest = next;
}

async function poll() {
  try {
    const response = await fetch("status.json", { signal: AbortSignal.timeout(pause.current) });
    if (!response.ok) throw new Error(`status ${response.status}`);
    take(await response.json());
  } catch (error) {
    console.warn(error);
  }
  draw();
  setTimeout(poll, isCurrent() ? pause.current : pause.stale);
}

function draw() {
  const current = isCurrent();
  const targets = (latest?.targets || []).map(target => current
    ? { ...target, state: target.degraded ? "degraded" : target.state }
    : { ...target, state: "unknown", maintenance_until: null, latency: null });
  // An old copy does not know that a notice has expired.
  const notices = (latest?.notices || []).map(notice =>
    ({ ...notice, active: notice.active && (current || !notice.end || Date.parse(notice.end) > Date.now()) }));
  const [state, text] = current ? headline(targets) : ["unknown", "The current status is not known."];
  $("banner").dataset.state = state;
  if ($("headline").textContent !== text) $("headline").textContent = text;
  document.title = latest?.name ? `${latest.name}: ${text}` : text;
  $("updated").textContent = latest?.updated_at ? `Last updated ${moment(latest.updated_at)}.` : "";
  document.body.classList.toggle("stale", !current);
  const [active, ended] = [notices.filter(notice => notice.active), notices.filter(notice => !notice.active)];
  redraw("owner", [latest?.name, latest?.link, latest?.logo], () => drawOwner(latest || {}));
  redraw("notices", active, () => $("notices").replaceChildren(...active.map(noticeBox)));
  redraw("targets", [latest?.updated_at?.slice(0, 10), targets.map(target => ({ ...target, uptime: uptimeText(target) }))],
    () => drawTargets(targets));
  redraw("past", [ended, targets.map(({ title, outages }) => [title, outages])], () => drawPast(ended, targets));
}

/** Drawing anew loses the reader's focus, so it happens only when a text changes. */
function redraw(part, content, action) {
  const key = JSON.stringify(content);
  if (key !== drawn[part]) action();
  drawn[part] = key;
}

function drawOwner({ name, link, logo }) {
  $("owner").hidden = !(name || link || logo);
  $("name").textContent = name || (link && !logo ? new URL(link).host : "");
  if (link) $("owner").href = link; else $("owner").removeAttribute("href");
  Object.assign($("logo"), { hidden: !logo, alt: name ? "" : "Logo" }, logo && { src: logo });
}

function noticeBox({ text, title, start, end, active }) {
  return el("div", { className: "notice" }, el("p", {}, title && el("b", {}, `${title}: `), text),
    // Readers would take the end of an active notice for a promise.
    el("small", {}, moment(start), end && (active ? "" : `, for ${duration(start, end)}`)));
}

/** Each day with an ended notice, by the reader's calendar: its outages, and under them its notices. */
function drawPast(ended, targets) {
  const dayOf = time => new Date(time).toLocaleDateString([], { dateStyle: "long" });
  const days = [...new Set(ended.map(notice => dayOf(notice.start)))].flatMap(day => {
    const notices = ended.filter(notice => dayOf(notice.start) === day);
    const [from, to] = [0, 24].map(hour => new Date(notices[0].start).setHours(hour, 0, 0, 0));
    const outages = targets.flatMap(({ title, outages }) => outages.map(outage => ({ title, ...outage })))
      .filter(({ start, end }) => Date.parse(start) < to && (!end || Date.parse(end) > from))
      .sort((one, other) => other.down_seconds - one.down_seconds);
    const items = outages.slice(0, mostOutagesOfDay).map(outage => el("li", {}, `${outage.title} was down: ${outageText(outage)}`));
    if (outages.length > items.length) items.push(el("li", {}, `and ${outages.length - items.length} more`));
    return [el("h3", {}, day), el("ul", {}, ...items), ...notices.map(noticeBox)];
  });
  $("past").replaceChildren(...days.length > 0 ? [el("h2", {}, "Past notices"), ...days] : []);
}

/** Its length is its downtime, as in the bars. */
function outageText({ start, end, down_seconds: down }) {
  return [moment(start), `for ${span(down)}`, !end && "not yet resolved"].filter(Boolean).join(", ");
}

function headline(targets) {
  if (targets.length === 0) return ["unknown", "No service is listed."];
  const sentences = Object.entries(stateWords).flatMap(([state, words]) => {
    const found = targets.filter(target => target.state === state);
    return found.length > 0 ? [[state, `${found.length === 1 ? `${found[0].title} is` : `${found.length} services are`} ${words}.`]] : [];
  });
  if (sentences.length === 0) return ["up", "All services are up."];
  return [sentences[0][0], sentences.filter(([state], at) => at === 0 || state === "degraded").map(([, text]) => text).join(" ")];
}

function drawTargets(targets) {
  const open = [...document.querySelectorAll("details[open]")].map(box => box.dataset.key);
  $("groups").replaceChildren(...targets.flatMap((target, at) => [
    ...target.group && target.group !== targets[at - 1]?.group ? [el("h2", {}, target.group)] : [], card(target, open)]));
  $("latency-key").hidden = !document.querySelector(".hours");
}

function card(target, open) {
  const { title, group, state, outages, maintenance_until: until, planned_maintenance: planned } = target;
  const key = JSON.stringify([group, title]);
  const items = outages.map(outage => el("li", {}, outageText(outage)));
  return el("article", {},
    el("header", {}, el("h3", {}, title), marked(el("span", {}, state), "state", state)),
    until && el("p", {}, `Maintenance until ${moment(until)}.`),
    ...planned.map(({ start, end }) => el("p", { className: "planned" }, `Maintenance is planned from ${moment(start)}, for ${duration(start, end)}.`)),
    bars(target), el("p", {}, uptimeText(target)), target.latency && latencyChart(target.latency),
    items.length > 0 && marked(
      el("details", { open: open.includes(key) }, el("summary", {}, "Latest outages"), el("ul", {}, ...items)), "key", key));
}

function bars({ days, down_seconds: down }) {
  const all = [...days].map((day, at) => {
    const date = new Date(Date.parse(latest.updated_at) - 86400000 * (days.length - 1 - at)).toISOString().slice(0, 10);
    return marked(el("span", { title: `${date}: ${dayWords[day] || `down for ${span(down[at])}`}` }), "day", day);
  });
  return el("div", { className: "days", role: "img", ariaLabel: `Days with downtime: ${down.filter(Boolean).length}` }, ...all);
}

function responseTime(value) {
  if (value === "timeout") return "timed out";
  if (value < 0.001) return "<1\u00a0ms";
  return value < 1 ? `${Math.round(value * 1000)}\u00a0ms` : `${value.toFixed(1)}\u00a0s`;
}

const percentilesText = (p50, p95) => `median ${responseTime(p50)}, 95th percentile ${responseTime(p95)}`;

function latencyChart({ start, p50, p95, hourly_p50: medians, hourly_p95: tails, example }) {
  if (!p50) return el("p", { className: "latency" }, "No response times in the last 24 hours.");
  const slowest = Math.max(0, ...[...medians, ...tails].filter(Number.isFinite));
  // A timeout is taller than every number.
  const tallest = tails.includes("timeout") ? 75 : 100;
  function column(value, kind) {
    const node = el("i", { className: value === "timeout" ? "timeout" : kind });
    node.style.height = `${value === "timeout" ? 100 : tallest * value / slowest}%`;
    return node;
  }
  const hours = medians.map((median, at) => el("span",
    { title: `${moment(Date.parse(start) + 3600000 * at)}: ${median ? percentilesText(median, tails[at]) : "no response time"}` },
    ...median ? [column(tails[at], "p95"), column(median, "p50")] : []));
  const count = hit => tails.filter(hit).length;
  const ariaLabel = `Hours with timeouts: ${count(tail => tail === "timeout")}. Hours without a response time: ${count(tail => !tail)}.`;
  const highest = [p95, ...tails].includes("timeout") ? "highest value besides timeouts" : "highest value";
  const axis = ["24\u00a0h ago", slowest > 0 && `${highest}: ${responseTime(slowest)}`, "now"];
  return el("figure", { className: "latency" },
    el("figcaption", {}, example && el("b", {}, "Example data. "), `Response time in the last 24 hours: ${percentilesText(p50, p95)}.`),
    el("div", { className: "hours", role: "img", ariaLabel }, ...hours),
    el("div", { className: "axis" }, ...axis.map(text => el("span", {}, text))));
}

/** Rounds down, so that a period with downtime never reads 100 %. */
function uptimeText({ uptime: { "90d": ratio }, days }) {
  if (ratio === undefined) return "No uptime is recorded.";
  const count = days.replace(/^-+/, "").length;
  const percent = ratio === 1 ? "100" : Math.min(99.99, Math.floor(ratio * 1e4 + 1e-9) / 100).toFixed(2);
  return `${percent}\u00a0% uptime ${count > 1 ? `in the last ${count} days` : "today"}.`;
}

// On its own, so that a request that hangs keeps nothing green.
setInterval(() => latest && document.body.classList.contains("stale") === isCurrent() && draw(), 1000);
poll();
