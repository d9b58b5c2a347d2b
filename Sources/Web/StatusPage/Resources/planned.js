"use strict";
// Planned maintenance that is not over.
/* global $, el, patch, span, moment, targetAddress */
/* exported showPlanned, plannedTime */

/** A window's later occurrences would bury what is special. */
const soonest = plans => plans.filter((plan, at) =>
  !plan.recurring || plan.begun ||
  at === plans.findIndex(other => other.recurring && !other.begun && other.title === plan.title && other.reason === plan.reason));

const plannedTime = ({ start, end, begun }, now) => begun ? `running until ${moment(end, now)}` :
  `${moment(start, now)} (in ${span(Date.parse(start) - now)}), for ${span(Date.parse(end) - Date.parse(start))}`;

function showPlanned({ planned_maintenance: plans = [] }, now) {
  $("planned").hidden = plans.length === 0;
  patch($("plans"), soonest(plans).map(plan => {
    const name = plan.member || plan.target;
    return el("li", "",
      name && !plan.no_target ? Object.assign(el("a", "", plan.title), { href: targetAddress(name) }) : el("span", "", plan.title),
      el("span", "quiet", plan.no_target ? "matches no target" : plannedTime(plan, now)),
      el("span", "what", plan.reason + (plan.recurring ? " (recurring)" : "")));
  }));
}
