"use strict";
// The events that the view has, and the tables behind "Raft details".

const reasons = { refused: "connection refused", closed: "connections closed", silent: "timed out", stopped: "shut down" };

function eventText(names, { from, to, reason }) {
  const be = names.length > 1 ? "are" : "is";
  const who = names.join(", ");
  switch (to) {
    case "up": return `${who} ${be} up${from === "unknown" ? "" : " again"}`;
    case "down": return `${who} went down${reason ? `: ${reasons[reason] || reason}` : ""}`;
    case "suspect": return `${who} may be down`;
    case "maintenance": return `${who} went into maintenance`;
    default: return `${who} ${be} ${to}`;
  }
}

/** An event from an old store has only the reason of its first target. */
function causesText(count, reason, causes = []) {
  if (causes.length === 0) return `${count > 1 ? ", the first one" : ""}: ${reasonText(reason)}`;
  if (causes[0].count === count) return `: ${reasonText(causes[0].reason)}`;
  const shown = causes.slice(0, 3);
  const others = count - shown.reduce((sum, cause) => sum + cause.count, 0);
  const parts = shown.map(cause => `${reasonText(cause.reason)} (${number(cause.count)})`);
  return `: ${parts.join(", ")}${others > 0 ? ` and ${number(others)} more` : ""}`;
}

/** A rack that died is one line. */
function targetEventText({ event, count, names, titles = names, labels, reason, causes, removed }) {
  const who = count <= 3 ? titles.join(", ") : `${number(count)} targets`;
  const where = count > 1 && count <= 3 ? "" : shownLabels({ labels }).slice(0, 3).map(([name, value]) => `${name} ${value}`).join(", ");
  const place = count > 1 && where ? ` (${where})` : "";
  switch (event) {
    case "up": return `${who}${place} ${count > 1 ? "are" : "is"} up`;
    case "down": return `${who}${place} went down${causesText(count, reason, causes)}`;
    case "blind": return "Too few probers were ready";
    case "sighted": return "Enough probers are ready again";
    case "list": return `A list of ${number(count)} ${count === 1 ? "target" : "targets"} became active`
      + (removed ? `, and removed ${number(removed)}` : "");
    default: return `${who}${place}: ${event}`;
  }
}

/** One line for everything that happened at the same moment in the same way. */
function eventLines({ events, unwatched, targets }) {
  const groups = new Map();
  for (const event of events) {
    const key = [event.at, event.from, event.to, event.reason].join();
    groups.set(key, [...groups.get(key) || [], event]);
  }
  const lines = [...groups.values()].map(group => ({
    at: Date.parse(group[0].at), state: group[0].to, text: eventText(group.map(event => event.member).sort(), group[0]),
  }));
  for (const gap of unwatched || []) {
    const [from, to] = [Date.parse(gap.from), Date.parse(gap.to)];
    lines.push({ at: to, state: "gap", text: `No data for ${span(to - from)}` });
  }
  for (const event of targets || []) {
    lines.push({ at: Date.parse(event.at), state: event.event === "blind" ? "gap" : event.event, text: targetEventText(event) });
  }
  return lines.sort((one, other) => other.at - one.at);
}

/** Fills the tables, and only while they are open. */
function showDetails({ status, view }) {
  if (!$("raft").open) return;
  const name = member => member.member;
  fill("Members", ["Member", "Role", "Term", "Log applied", "Behind", "Elections won", "Reached by", "Version"],
    view.members.map(member => {
      const { raft, version } = member.sample || {};
      return [name(member), member.role, number(raft?.term), number(raft?.applied_index), number(member.lag_entries),
        number(raft?.elections_won), number(member.observers_reaching), version || "–"];
    }));
  fill("Who reaches whom", ["From ↓ to →", ...view.members.map(name)], view.members.map(from => [name(from), ...view.members.map(to => {
    const found = view.links.find(one => one.from === name(from) && one.to === name(to));
    if (from === to) return "";
    return !found ? "no data" : found.up ? "yes" : `no: ${reasons[found.reason] || "lost"}`;
  })]));
  fill("Connections of this node", ["To", "Connected", "Round trip", "Version"],
    status.peers.map(peer => [name(peer), peer.link_up ? "yes" : "no",
      peer.responds ? milliseconds(peer.rtt_seconds) : "no response", peer.version || "–"]));
  fill("This node", ["", ""], [
    ["Role", status.role], ["Term", number(status.term)], ["Commit index", number(status.commit_index)],
    ["Last log index", number(status.last_log_index)], ["Caught up since its start", status.ready ? "yes" : "no"],
    ["Started", status.started_at || "–"], ["Version", status.version], ["Cluster", status.cluster.id || "none yet"],
  ]);
}

/** Makes a table once, and then changes only the cells that differ, so that scrolling and selections stay. */
function fill(title, heads, lines) {
  let box = [...$("tables").children].find(one => one.dataset.title === title);
  if (!box) {
    box = el("section", "", el("h2", "", title), el("div", "scroll", el("table", "")));
    box.dataset.title = title;
    $("tables").append(box);
  }
  const table = box.querySelector("table");
  const cells = heads.some(Boolean) ? [heads, ...lines] : lines;
  while (table.rows.length > cells.length) table.deleteRow(-1);
  cells.forEach((line, at) => {
    const row = table.rows[at] || table.insertRow();
    while (row.cells.length > line.length) row.deleteCell(-1);
    line.forEach((text, column) => {
      const isHead = column === 0 || (at === 0 && cells !== lines);
      if (!row.cells[column]) row.append(el(isHead ? "th" : "td"));
      if (row.cells[column].textContent !== text) row.cells[column].textContent = text;
    });
  });
}
