"use strict";
// One row for each member, worst first. Rows are made once and then only changed where something differs.

const rows = new Map();
const stateWords = { suspect: "may be down", maintenance: "in maintenance" };
// A member has a `contact` while its verdict is not current.
const contactWords = { responds: "responds", silent: "no response", disconnected: "no response" };

function memberRow() {
  const row = { item: el("li", "member"), name: el("span", "name"), tags: el("span", "tags"), state: el("a", "state"),
    since: el("span", "since"), strip: el("div", "strip"), note: el("p", "note"), numbers: el("p", "numbers") };
  row.strip.setAttribute("role", "img");
  row.item.append(el("div", "who", row.name, row.tags), el("div", "how", row.state, row.since), row.strip, row.note, row.numbers);
  return row;
}

/** Shows the members that the view has; `now` and `seen` as for `spans`. */
function showMembers({ status, view, record }, now, seen) {
  const concerns = status.headline.concerns;
  const order = new Map(concerns.map((concern, at) => [concern.id, at]));
  const rank = member => order.has(member.id) ? order.get(member.id) : concerns.length;
  const members = [...view.members].sort((one, other) => rank(one) - rank(other) || one.member.localeCompare(other.member));
  const items = members.map(member => {
    if (!rows.has(member.id)) rows.set(member.id, memberRow());
    const row = rows.get(member.id);
    showMember(row, member, concerns[order.get(member.id)], { status, record }, now, seen);
    return row.item;
  });
  for (const id of rows.keys()) if (!members.some(member => member.id === id)) rows.delete(id);
  arrange($("members"), items);
}

function showMember(row, member, concern, { status, record }, now, seen) {
  row.item.dataset.level = concern ? concern.level : member.contact ? "unknown" : "ok";
  nameAndLink(row.name, member);
  row.state.href = targetAddress(member.member);
  row.state.title = `Uptime of ${member.member}`;
  say(row.tags, [
    status.leader?.id === member.id && "leader", member.role === "learner" && "learner", status.node.id === member.id && "this node",
  ].filter(Boolean).join(", "));
  say(row.state, contactWords[member.contact] || stateWords[member.state] || member.state);
  say(row.since, member.contact || !member.since ? "" : `for ${span(now - Date.parse(member.since))}`);
  const past = spans(member, record, seen, now);
  paint(row.strip, strip(past, now));
  const downTime = timeDown(past, record, now);
  const summary = `Last hour: ${downTime > 0 ? `down for ${span(downTime)}` : "never down"}`;
  if (row.strip.title !== summary) {
    row.strip.title = summary;
    row.strip.setAttribute("aria-label", summary);
  }
  const isTrouble = concern && concern.level === "critical";
  const notes = [maintenance(member), concern?.text, member.page?.text, isTrouble && `Address: ${member.address}`];
  say(row.note, notes.filter(Boolean).join(" "));
  say(row.numbers, member.up && !member.contact ? numbers(member.sample, downTime) : "");
}

function nameAndLink(node, member) {
  const key = `${member.member} ${webAddress(member.web_url)}`;
  if (node.dataset.key === key) return;
  node.dataset.key = key;
  node.replaceChildren(link(member.member, member.web_url));
}

function maintenance({ maintenance }) {
  if (!maintenance) return "";
  const until = maintenance.until ? `Until ${moment(maintenance.until, clusterNow())}` : "Until it is ended";
  return maintenance.reason ? `${until}: ${maintenance.reason}.` : `${until}.`;
}

function numbers(sample, downTime) {
  if (!sample) return "";
  const disk = (sample.filesystems || [])[0];
  const total = sample.memory_total_bytes;
  return [
    sample.cpu_usage_ratio !== undefined && `CPU ${percent(sample.cpu_usage_ratio)}`,
    total && `memory ${percent(1 - sample.memory_available_bytes / total)} used`,
    disk && `disk ${percent(1 - disk.available_bytes / disk.size_bytes)} full`,
    downTime > 0 && `down for ${span(downTime)} in the last hour`,
  ].filter(Boolean).join(" · ");
}

/** Without any view: the nodes that this one waits for. */
function showWaiting(waiting) {
  rows.clear();
  arrange($("members"), waiting.map(({ member, address, reason }) => {
    const row = memberRow();
    row.item.dataset.level = "unknown";
    say(row.name, member || address);
    say(row.state, "awaited");
    say(row.since, "");
    row.strip.remove();
    say(row.note, [reason, member && address && `Address: ${address}`].filter(Boolean).join(". "));
    say(row.numbers, "");
    return row.item;
  }));
}

/** Puts the items into the list in this order, and leaves a list alone that has it already. */
function arrange(list, items) {
  if (items.length === list.children.length && items.every((item, at) => list.children[at] === item)) return;
  const focused = document.activeElement;
  list.replaceChildren(...items);
  if (list.contains(focused)) focused.focus({ preventScroll: true });
}
