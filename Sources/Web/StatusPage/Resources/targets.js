"use strict";
// The watched servers: those that need attention, and those that the reader looks for. The node filters, so that few rows travel.

const mostRows = 100;
/** How long the reader may pause between two letters, and how long an answer is good for while nothing changes; in milliseconds. */
const typingPause = 250;
const answerLife = 10_000;

const targetStates = {
  down: { word: "down", level: "critical" }, unknown: { word: "unknown", level: "warning" },
  flapping: { word: "flapping", level: "warning" }, maintenance: { word: "in maintenance", level: "notice" }, up: { word: "up", level: "ok" },
};
const targetReasons = {
  ...reasons, closed: "connection closed", unreachable: "host unreachable", "name server silent": "the DNS lookup timed out",
  certificate: "the certificate is not valid", "no HTTP": "the response is not HTTP",
};

const wanted = { text: new URLSearchParams(location.hash.slice(1)).get("search") || "", state: "" };
/** The last question with its answer; `key` also changes when the servers do. */
const asked = { key: "", at: -answerLife, answer: null, isWaiting: false };
let latest = null;
const targetRows = new Map();

/** Shows the summary at once, and asks for the rows when they may have changed. `now` is by the cluster's clock. */
function showTargets({ status, view }, now) {
  const summary = status.targets;
  $("servers").hidden = !summary || summary.counts.total === 0;
  if ($("servers").hidden) return;
  latest = { summary, isStale: view.stale, now, at: performance.now() };
  const { total } = summary.counts;
  say($("servers-title"), `${number(total)} ${total === 1 ? "target" : "targets"}`);
  showStates(summary);
  for (const id of ["states", "targets"]) $(id).classList.toggle("old", Boolean(view.stale));
  askTargets();
  arrangeTargets();
}

/** One button for each state that any server has. */
function showStates({ counts }) {
  const present = Object.keys(targetStates).filter(state => counts[state] > 0 || state === wanted.state);
  for (const button of [...$("states").children]) if (!present.includes(button.value)) button.remove();
  present.forEach((state, at) => {
    let button = [...$("states").children].find(one => one.value === state);
    if (!button) {
      button = el("button");
      button.type = "button";
      button.value = state;
      button.dataset.level = targetStates[state].level;
      button.addEventListener("click", () => {
        wanted.state = wanted.state === state ? "" : state;
        showStates(latest.summary);
        askTargets();
      });
    }
    if ($("states").children[at] !== button) $("states").insertBefore(button, $("states").children[at] || null);
    // Those that go up and down are up at the moment.
    say(button, `${number(state === "up" ? counts.up - counts.flapping : counts[state])} ${targetStates[state].word}`);
    button.setAttribute("aria-pressed", wanted.state === state);
  });
}

/** Without a wish of the reader: all servers that are not simply up. */
function targetQuestion({ counts }) {
  const query = new URLSearchParams({ limit: mostRows });
  const isOpen = !wanted.text && !wanted.state;
  // While no state is known, there is no worst one.
  const troubles = counts.unknown === counts.total ? "maintenance" : "down,unknown,flapping,maintenance";
  const state = wanted.state || (isOpen ? troubles : "");
  if (state) query.set("state", state);
  if (wanted.text) query.set("search", wanted.text);
  else query.set("fold", "true");
  return `api/v1/targets?${query}`;
}

async function askTargets() {
  const path = targetQuestion(latest.summary);
  const key = `${path} ${latest.summary.revision}`;
  if (asked.isWaiting || (asked.key === key && performance.now() - asked.at < answerLife)) return;
  asked.isWaiting = true;
  try {
    asked.answer = await ask(path);
    asked.key = key;
    for (const row of targetRows.values()) if (row.refresh) await row.refresh();
  } catch (error) {
    console.warn(error);
  }
  asked.at = performance.now();
  asked.isWaiting = false;
  arrangeTargets();
  // The reader may have typed on meanwhile.
  if (targetQuestion(latest.summary) !== path) askTargets();
}

function arrangeTargets() {
  if (!asked.answer) return;
  const { groups = [], targets, total } = asked.answer;
  const now = latest.now + performance.now() - latest.at;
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
    ...targets.map(target => showTarget(row(`target ${target.name}`, targetRow), target, now)),
    ...groups.filter(group => foldedState(group) === "maintenance").map(groupItem),
  ];
  targetRows.clear();
  for (const [key, one] of shown) targetRows.set(key, one);
  arrange($("targets"), items);
  $("targets").hidden = items.length === 0;
  say($("found"), foundText(total - groups.reduce((sum, group) => sum + group.counts[foldedState(group)], 0), targets.length));
}

/** What the rows leave out. */
function foundText(total, rows) {
  if (latest.isStale) return "These are the last known states.";
  if (latest.summary.blind && !wanted.text) return "Too few probers are ready at the moment.";
  if (total > rows) return `${number(rows)} of ${number(total)} targets are shown. A search finds the others.`;
  if (wanted.text) return total === 0 ? "No target matches." : `${number(total)} ${total === 1 ? "target matches" : "targets match"}.`;
  return "";
}

// MARK: One server

function targetRow() {
  const row = { item: el("li", "target"), name: el("span", "name"), tags: el("span", "tags"), state: el("span", "state"),
    since: el("span", "since"), note: el("p", "note") };
  row.item.append(el("div", "who", row.name, row.tags), el("div", "how", row.state, row.since), row.note);
  return row;
}

function showTarget(row, target, now) {
  const state = target.state === "up" && target.flapping ? "flapping" : target.state;
  row.item.dataset.level = targetStates[state]?.level || "unknown";
  say(row.name, target.name);
  say(row.tags, Object.entries(target.labels).map(([name, value]) => `${name} ${value}`).join(" · "));
  say(row.state, targetStates[state]?.word || state);
  say(row.since, target.since && state !== "maintenance" ? `for ${span(now - Date.parse(target.since))}` : "");
  say(row.note, [
    maintenance(target), state === "flapping" && "It goes up and down again and again.",
    target.reason && (state === "maintenance" ? `It is down: ${reasonText(target.reason)}.` : sentence(reasonText(target.reason))),
    target.detail && `Cause: ${target.detail}.`,
    target.phases?.length && `Phases: ${target.phases.map(phase => `${phase.name} ${(phase.seconds * 1000).toFixed(1)} ms`).join(", ")}.`,
    state !== "up" && target.address !== target.name && `Address: ${target.address}`,
  ].filter(Boolean).join(" "));
  return row.item;
}

const reasonText = reason => targetReasons[reason] || reason;
const sentence = phrase => `${phrase[0].toUpperCase()}${phrase.slice(1)}.`;

// MARK: Servers that went down together, or are in maintenance together

/** The state of the servers for which a group stands. */
const foldedState = ({ counts }) => counts.down === 0 && counts.maintenance > 0 ? "maintenance" : "down";

function groupRow({ label, value }, state) {
  const row = { item: el("li", "target group"), box: el("details"), name: el("span", "name"), state: el("span", "state"),
    since: el("span", "since"), note: el("p", "note"), list: el("ul", "inner"), rows: new Map(), answer: null };
  row.box.append(el("summary", "", el("div", "who", row.name), el("div", "how", row.state, row.since), row.note), row.list);
  row.item.append(row.box);
  row.refresh = async () => {
    if (!row.box.open) return;
    row.answer = await ask(`api/v1/targets?${new URLSearchParams({ state, label: `${label}:${value}`, limit: mostRows })}`);
  };
  row.box.addEventListener("toggle", async () => {
    try {
      await row.refresh();
      arrangeTargets();
    } catch (error) {
      console.warn(error);
    }
  });
  return row;
}

function showGroup(row, group, state, now) {
  const { total } = group.counts;
  const count = group.counts[state];
  row.item.dataset.level = targetStates[state].level;
  say(row.name, `${group.label} ${group.value}`);
  say(row.state, `${count === total ? `all ${number(total)}` : `${number(count)} of ${number(total)}`} ${targetStates[state].word}`);
  say(row.since, group.since && state === "down" ? `for ${span(now - Date.parse(group.since))}` : "");
  say(row.note, state === "maintenance" ? maintenance(group) : group.reason ? sentence(reasonText(group.reason)) : "");
  if (!row.box.open || !row.answer) return row.item;
  const items = row.answer.targets.map(target => {
    if (!row.rows.has(target.name)) row.rows.set(target.name, targetRow());
    return showTarget(row.rows.get(target.name), target, now);
  });
  const more = row.answer.total - items.length;
  if (more > 0) {
    row.more ||= el("li", "target quiet");
    say(row.more, `and ${number(more)} more`);
    items.push(row.more);
  }
  arrange(row.list, items);
  return row.item;
}

// MARK: The reader's search

let typing = 0;
$("search").value = wanted.text;
$("search").addEventListener("input", () => {
  clearTimeout(typing);
  typing = setTimeout(() => {
    wanted.text = $("search").value.trim();
    // So that the address can be passed on.
    history.replaceState(null, "", wanted.text ? `#${new URLSearchParams({ search: wanted.text })}` : location.pathname + location.search);
    askTargets();
  }, typingPause);
});
