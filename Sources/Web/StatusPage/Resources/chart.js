"use strict";
// The response times on a target's page. The figures above each panel are those of the whole period, or of the chosen hour or day.
/* global $, el, say, amount, tenths, windowNames, lostTimes, subject, Feed, Plot */
/* exported requestChart, responseCells, responseNotes */

/** Each request makes the node ask all probers. */
const chartFeed = new Feed(60000, drawChart, 20000);
let chartPeriod = Object.keys(windowNames).find(key => key === new URLSearchParams(location.search).get("for")) || "7d";
let plot = null;
/** The position of the chosen step, or null. */
let chosenStep = null;

const responseTime = seconds => seconds < 1 ? amount(Number((1000 * seconds).toPrecision(3)), "ms") : amount(seconds, "s");
/** Reads 0 % only if no probe has failed, and 100 % only if all have. */
const failedShare = ratio => amount(ratio === 1 ? 100 : tenths(Math.min(99.9, 100 * ratio)), "%");

/** The texts of p50, p95 and the failed probes. */
function responseCells(times) {
  if (!times) return ["–", "–", "–"];
  const percentile = (seconds, isTimeout) => isTimeout ? "timeout" : seconds ? responseTime(seconds) : "–";
  return [
    percentile(times.p50_seconds, times.p50_timed_out), percentile(times.p95_seconds, times.p95_timed_out), failedShare(times.failed_ratio),
  ];
}

function responseText(times) {
  if (!times) return "no probes";
  const [p50, p95, failed] = responseCells(times);
  return `${p50 === "–" ? "no response time" : `p50\u00a0${p50}, p95\u00a0${p95}`}, ${failed}\u00a0failed`;
}

const responseNotes = ({ missing_probers: missing = [], example, response_times_from: from }) =>
  [...from ? [`The response times begin only on ${from}.`] : [], ...missing.map(prober => prober.text),
    ...example ? ["The response times include the demo's example data."] : []];

function requestChart() {
  for (const button of $("chart-periods").children) button.setAttribute("aria-pressed", button.value === chartPeriod);
  chartFeed.request(`api/v1/response-times?${new URLSearchParams({ name: subject, for: chartPeriod })}`);
}

function drawChart() {
  const { response, hasFailed } = chartFeed;
  const isOfPeriod = response?.window === chartPeriod;
  if (!isOfPeriod && !hasFailed) return;
  const hasProbes = isOfPeriod && response.probers.some(prober => prober.total);
  say($("chart-note"), [
    ...hasFailed ? ["The response times could not be loaded."] : hasProbes ? [] : ["There are no response times for this period."],
    ...isOfPeriod ? responseNotes(response) : []].join(" "));
  $("chart").hidden = !hasProbes;
  $("chart").classList.toggle("old", hasFailed);
  plot = hasProbes ? new Plot(response, $("chart").clientWidth) : null;
  if (!plot) return;
  const panels = response.probers.map(prober =>
    el("div", "panel", el("p", "", el("b", "", prober.name), " ", el("span")), prober.total ? plot.panel(prober.steps) : null));
  $("panels").replaceChildren(...[plot.axis(), plot.signs(), ...panels, plot.axis()].filter(Boolean));
  $("chart-step").max = response.steps.length - 1;
  choose(chosenStep);
}

function choose(at) {
  if (!plot) return;
  const { window: period, steps, probers, median } = chartFeed.response;
  chosenStep = at;
  const figures = (prober, step) => responseText(step === null ? prober.total : prober.steps[step]);
  const title = step => [plot.stepName(step), ...lostTimes(steps[step])].join(", ");
  const whole = `Last ${windowNames[period]}${probers.length > 1 ? ", median of the probers" : ""}: ${responseText(median)}`;
  say($("chart-title"), at === null ? whole : title(at));
  $("panels").querySelectorAll("p span").forEach((node, row) => say(node, figures(probers[row], at)));
  $("panels").classList.toggle("chosen", at !== null);
  for (const cursor of $("panels").querySelectorAll(".cursor")) cursor.setAttribute("x", plot.x(at ?? 0));
  const step = at ?? steps.length - 1;
  $("chart-step").value = step;
  $("chart-step").setAttribute("aria-valuetext", [title(step), ...probers.map(one => `${one.name}: ${figures(one, step)}`)].join(". "));
}

for (const [value, name] of Object.entries(windowNames)) {
  const button = Object.assign(el("button", "", name), { value });
  $("chart-periods").append(button);
  button.addEventListener("click", () => {
    if (value === chartPeriod) return;
    const address = new URL(location.href);
    address.searchParams.set("for", value);
    window.history.replaceState(null, "", address);
    chartPeriod = value;
    chosenStep = plot = null;
    $("chart").classList.add("old");
    requestChart();
  });
}
for (const type of ["pointerdown", "pointermove"]) {
  $("panels").addEventListener(type, event => choose(plot?.stepAt(event.clientX - $("panels").getBoundingClientRect().left)));
}
// A finger leaves as soon as it is lifted, so its choice stays until it touches something else.
$("panels").addEventListener("pointerleave", event => event.pointerType === "mouse" && choose(null));
$("panels").addEventListener("pointercancel", () => choose(null));
document.addEventListener("pointerdown", event => $("panels").contains(event.target) || choose(null));
for (const type of ["focus", "input"]) $("chart-step").addEventListener(type, () => choose($("chart-step").valueAsNumber));
$("chart-step").addEventListener("blur", () => choose(null));
new ResizeObserver(() => plot && plot.width !== $("chart").clientWidth && drawChart()).observe($("chart-periods").parentNode);
