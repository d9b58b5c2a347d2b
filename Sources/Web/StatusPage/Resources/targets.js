"use strict";
// The targets that need attention. The node filters, so that few rows travel.

const mostRows = 100;
/** How many rows stand above the grid until the reader asks for more. */
const firstRows = 6;

const targetStates = {
  down: { word: "down", level: "critical" }, unknown: { word: "unknown", level: "warning" },
  flapping: { word: "flapping", level: "warning" }, warning: { word: "with a warning", level: "warning" },
  maintenance: { word: "in maintenance", level: "notice" }, up: { word: "up", level: "ok" },
};
const targetReasons = {
  ...reasons, closed: "connection closed", unreachable: "host unreachable", "name server silent": "DNS timed out",
  certificate: "certificate not valid", "no HTTP": "no HTTP response",
};

const problemFeed = new Feed(10_000, () => {
  for (const row of targetRows.values()) row.refresh?.();
  arrangeTargets();
});
let latest = null;
let showsAllRows = false;
const targetRows = new Map();

function showTargets({ status, view }) {
  const summary = status.targets;
  // A filter that matches nothing keeps its button, which removes it.
  const hasTargets = summary?.counts.total > 0 || Boolean(summary?.scope);
  $("servers").hidden = $("nodes-title").hidden = !hasTargets;
  if (!hasTargets) $("ranking").hidden = true;
  $("nodes").classList.toggle("compact", hasTargets);
  // A node in trouble is a problem too, and must not be below thousands of targets.
  const isTrouble = hasTargets && (view.stale || status.headline.concerns.length > 0);
  const successor = $(isTrouble ? "all" : "ranking");
  if ($("nodes").nextElementSibling !== successor) successor.before($("nodes"));
  // Silences belong below the problems, and not below the grid.
  const predecessor = $(hasTargets ? "found" : "servers");
  if (predecessor.nextElementSibling !== $("silenced")) predecessor.after($("silenced"));
  const version = hasTargets && JSON.stringify([summary.revision, summary.counts, summary.warnings, view.stale, status.silences]);
  latest = hasTargets ? { summary, isStale: view.stale, version } : null;
  refreshTargets();
}

/** Shows the summary at once, and asks for the rows and the grid when they may have changed. */
function refreshTargets() {
  if (!latest) return;
  const { counts, scope } = latest.summary;
  say($("servers-title"), plural(counts.total, "target") + (scope ? ` with ${scope}` : ""));
  showFilters(counts);
  $("states").classList.toggle("old", Boolean(latest.isStale));
  problemFeed.request(problemPath(latest.summary), latest.version);
  requestGrid();
  requestList();
  requestReport();
  arrangeTargets();
}

const isFolded = () => !filters.search && filters.labels.length === 0;

/** The matching targets that are not simply up. */
function problemPath({ blind }) {
  // While no state is known, there is no worst one.
  const troubles = blind ? "maintenance" : "down,unknown,flapping,warning,maintenance";
  const state = filters.state === "up" ? "flapping" : filters.state || troubles;
  return `api/v1/targets?${filterQuery({ state, group: null })}&fold=${isFolded()}&limit=${mostRows}&last_day=true`;
}

function arrangeTargets() {
  if (!latest) return;
  const { groups = [], targets = [], total = 0 } = problemFeed.response || {};
  const now = clusterNow();
  const shown = new Map();
  const row = (key, make) => {
    shown.set(key, targetRows.get(key) || make());
    return shown.get(key);
  };
  const groupItem = group => {
    const state = foldedState(group);
    return showGroup(row(`group ${state} ${group.label} ${group.value}`, () => groupRow(group, state)), group, state, now);
  };
  const items = [
    ...groups.filter(group => foldedState(group) === "down").map(groupItem),
    ...targets.map(target => isFolded() && target.page?.waiting_targets
      ? showParent(row(`parent ${target.name}`, () => parentRow(target)), target, now)
      : showTarget(row(`target ${target.name}`, targetRow), target, now)),
    ...groups.filter(group => foldedState(group) === "maintenance").map(groupItem),
  ];
  targetRows.clear();
  for (const [key, one] of shown) targetRows.set(key, one);
  const hiddenRows = showsAllRows ? 0 : Math.max(0, items.length - firstRows);
  arrange($("targets"), items.slice(0, items.length - hiddenRows));
  say($("more-problems"), hiddenRows > 0 ? `Show ${hiddenRows} more` : "");
  $("targets").classList.toggle("old", Boolean(latest.isStale) || problemFeed.hasFailed);
  $("problems").hidden = items.length === 0;
  const behind = isFolded() ? targets.reduce((sum, target) => sum + (target.page?.waiting_targets ?? 0), 0) : 0;
  say($("found"), foundText(total - behind - groups.reduce((sum, group) => sum + foldedCount(group), 0), targets.length));
}

/** What the rows leave out. */
function foundText(total, rows) {
  if (latest.isStale) return "These are the last known states.";
  if (problemFeed.hasFailed) return "The problems could not be loaded.";
  if (latest.summary.blind) return "Too few probers are ready at the moment.";
  if (total > rows) return `The list has ${number(rows)} of ${number(total)} targets. The grid and the search have the others.`;
  return "";
}

// MARK: One server

function targetRow() {
  const row = { item: el("li", "target"), name: el("a", "name"), tags: el("span", "tags"), state: el("span", "state"),
    since: el("span", "since"), strip: dayStrip(), note: el("p", "note"), numbers: el("p", "numbers") };
  row.item.append(el("div", "who", row.name, row.tags), el("div", "how", row.state, row.since), row.strip, row.note, row.numbers);
  return row;
}

function showTarget(row, target, now) {
  const state = stateOf(target);
  row.item.dataset.level = targetStates[state]?.level || "unknown";
  say(row.name, titleOf(target));
  row.name.href = targetAddress(target.name);
  const labels = shownLabels(target).filter(([, value]) => value !== titleOf(target) && value !== target.address);
  say(row.tags, labels.map(([name, value]) => `${name} ${value}`).join(" · "));
  say(row.state, state === "warning" ? "up" : targetStates[state]?.word || state);
  say(row.since, target.since && state !== "maintenance" && state !== "warning" ? `for ${span(now - Date.parse(target.since))}` : "");
  drawStrip(row.strip, target.last_day);
  say(row.note, [
    maintenance(target), state === "flapping" && "It goes up and down again and again.",
    state === "maintenance" && target.reason && "It is down.", causeText(target), target.warning_text,
    !row.box && target.page?.text, target.silences && "Silenced.",
  ].filter(Boolean).join(" "));
  say(row.numbers, [!isAddressInTitle(target) && target.address, phaseText(target.phases || [])].filter(Boolean).join(" · "));
  return row.item;
}

/** The majority's reason and this node's detail, which often has the same words. */
function causeText({ reason, cause, detail: whole, address }) {
  if (cause) return sentence(cause);
  // It starts with the IP address that failed, which is news only for a host name.
  const detail = whole?.replace(/^([\d.]+|[\da-f]*:[\da-f:]+): /, (start, ip) => address.includes(ip) ? "" : start);
  const text = reasonText(reason);
  if (!text || !detail) return text || detail ? sentence(text || detail) : "";
  return sentence(detail.toLowerCase().includes(text.toLowerCase()) ? detail : `${text}: ${detail}`);
}

const stateOf = ({ state, flapping, warnings }) => state !== "up" ? state : flapping ? "flapping" : warnings ? "warning" : state;
const titleOf = target => target.title ?? target.name;
const isAddressInTitle = target =>
  titleOf(target).includes("xxxxx") || titleOf(target) === target.address || titleOf(target).startsWith(`${target.address} (`);
/** Those that start with `quorum_` are settings. */
const shownLabels = target => Object.entries(target.labels).filter(([name]) => !name.startsWith("quorum_"));
const phaseText = phases => phases.map(phase => `${phase.name} ${milliseconds(phase.seconds)}`.replaceAll(" ", "\u00a0")).join(" · ");
const reasonText = reason => targetReasons[reason] || reason;
const sentence = phrase => `${phrase[0].toUpperCase()}${phrase.slice(1)}.`;

// MARK: Servers that went down together, or are in maintenance together

/** The state of the servers for which a group stands. */
const foldedState = ({ counts }) => counts.down === 0 && counts.maintenance > 0 ? "maintenance" : "down";
const foldedCount = group => group.together ?? group.counts[foldedState(group)];

function groupRow({ label, value }, state) {
  const row = { item: el("li", "target group"), box: el("details"), name: el("span", "name"), state: el("span", "state"),
    since: el("span", "since"), note: el("p", "note"), list: el("ul", "inner"), rows: new Map(), feed: new Feed(0, arrangeTargets) };
  row.box.append(el("summary", "", el("div", "who", row.name), el("div", "how", row.state, row.since), row.note), row.list);
  row.item.append(row.box);
  return withInnerFeed(row, { state, label: `${label}:${value}` });
}

/** A target, and below it those whose pages wait behind its alert. */
function parentRow({ name }) {
  const row = { ...targetRow(), box: el("details", "behind"), count: el("summary"), list: el("ul", "inner"), rows: new Map(),
    feed: new Feed(0, arrangeTargets) };
  row.box.append(row.count, row.list);
  row.item.append(row.box);
  return withInnerFeed(row, { behind: name });
}

function showParent(row, target, now) {
  showTarget(row, target, now);
  say(row.count, target.page.text);
  return showInner(row, now);
}

function withInnerFeed(row, query) {
  const path = `api/v1/targets?${new URLSearchParams({ ...query, limit: mostRows, last_day: true })}`;
  row.refresh = () => row.box.open && row.feed.request(path);
  row.box.addEventListener("toggle", row.refresh);
  return row;
}

function showGroup(row, group, state, now) {
  const { total } = group.counts;
  const count = foldedCount(group);
  const reasons = group.cause ? [group.cause] : group.reasons ?? (group.reason ? [group.reason] : []);
  row.item.dataset.level = targetStates[state].level;
  say(row.name, `${group.label} ${group.value}`);
  say(row.state, `${count === total ? `all ${number(total)}` : `${number(count)} of ${number(total)}`} ${targetStates[state].word}`);
  say(row.since, group.since && state === "down" ? `for ${span(now - Date.parse(group.since))}` : "");
  const notes = [reasons.length && sentence(reasons.map(reasonText).join(", ")), group.page?.text];
  say(row.note, state === "maintenance" ? maintenance(group) : notes.filter(Boolean).join(" "));
  return showInner(row, now);
}

function showInner(row, now) {
  if (!row.box.open || !row.feed.response) return row.item;
  const items = row.feed.response.targets.map(target => {
    if (!row.rows.has(target.name)) row.rows.set(target.name, targetRow());
    return showTarget(row.rows.get(target.name), target, now);
  });
  const more = row.feed.response.total - items.length;
  if (more > 0) {
    row.more ||= el("li", "target quiet");
    say(row.more, `and ${number(more)} more`);
    items.push(row.more);
  }
  arrange(row.list, items);
  return row.item;
}

$("more-problems").addEventListener("click", () => {
  showsAllRows = true;
  arrangeTargets();
  $("targets").children[firstRows].querySelector("a, summary").focus();
});
