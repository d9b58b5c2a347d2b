"use strict";
// Who has silenced what in Alertmanager. Authors and reasons come from anybody who reaches it.
/* global $, el, patch, moment, number, answer */
/* exported showSilences, silenceLines */

const silencedBy = ({ author, until }, now) => `${author ? `by ${author} ` : ""}until ${moment(until, now)}`;
const stillNotifying = ({ missing_in: urls }) => urls ? `Still notifying: ${urls.join(", ")}.` : "";

function showSilences({ silences = [] }, now) {
  $("silenced").hidden = silences.length === 0;
  patch($("silences"), silences.map(silence => {
    const { titles, count, alerts, reason } = silence;
    const more = count > titles.length ? ` and ${number(count - titles.length)} more` : "";
    return el("li", "",
      el("span", "state", (count > 0 ? titles : alerts).join(", ") + more), el("span", "quiet", silencedBy(silence, now)),
      el("span", "what", reason), el("span", "what quiet", [alerts.join(", "), stillNotifying(silence)].filter(Boolean).join(". ")));
  }));
}

/** A sentence for each silence of a target or node. */
const silenceLines = ({ silences: ids = [] }, now) => (answer.status.silences || []).filter(({ id }) => ids.includes(id)).map(silence =>
  `Silenced ${silencedBy(silence, now)}${silence.reason ? `: ${silence.reason.replace(/\.$/, "")}` : ""}. ${stillNotifying(silence)}`.trim());
