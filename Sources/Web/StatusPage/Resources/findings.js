"use strict";
// One row for each problem that the headline is not about. A tap opens its cause and its runbook.
/* global $, el, say, patch, arrange, signs, answer */
/* exported ownDetail, showFindings */

/** More rows would push the first target off a phone's screen. */
const firstFindings = 6;
let showsAllFindings = false;
/** By kind, so that a row stays open while its numbers change. */
let findingRows = new Map();

/** The headline's `detail` without the other findings at its end, which have rows. */
function ownDetail({ detail = "", others = [] }) {
  const lines = others.map(other => other.detail ? ` ${other.title} ${other.detail}` : ` ${other.title}`);
  return lines.reduceRight((own, line) => own.endsWith(line) ? own.slice(0, -line.length) : own, ` ${detail}`).slice(1);
}

function showFindings({ others = [] }) {
  const findings = others.filter(finding => finding.level !== "ok");
  const count = showsAllFindings || findings.length <= firstFindings ? findings.length : firstFindings - 1;
  const former = findingRows;
  findingRows = new Map();
  for (const finding of findings.slice(0, count)) {
    const key = finding.runbook && !findingRows.has(finding.runbook) ? finding.runbook : finding.title;
    const row = former.get(key) || el("li");
    row.dataset.level = finding.level;
    patch(row, [findingContent(finding)]);
    findingRows.set(key, row);
  }
  arrange($("findings"), [...findingRows.values()]);
  say($("more-findings"), count < findings.length ? `Show ${findings.length - count} more` : "");
  $("others").hidden = findings.length === 0;
}

function findingContent({ level, title, detail, runbook }) {
  // That the next failure ends all monitoring must show without a tap.
  const isUrgent = detail?.startsWith("No failure tolerance left");
  const line = [el("b", "", (signs[level] || signs.unknown)[0]), el("span", "", isUrgent ? `${title} ${detail}` : title)];
  const folded = isUrgent ? undefined : detail;
  if (!folded && !runbook) return el("div", "finding", ...line);
  const guide = runbook && Object.assign(el("a", "", "What to do"), { href: `runbooks#${runbook.toLowerCase()}` });
  return el("details", "", el("summary", "finding", ...line), el("p", "", folded && `${folded} `, guide));
}

$("more-findings").addEventListener("click", () => {
  showsAllFindings = true;
  showFindings(answer.status.headline);
  $("findings").children[firstFindings - 1]?.querySelector("summary")?.focus();
});
