"use strict";
// The reader's filters. They live in the URL, so that it can be shared and Back undoes a choice.
/* global $, el, say, arrange, number, targetStates, refreshTargets */
/* exported filters, isFiltered, filterQuery, scopeQuery, showFilters */

/** Milliseconds after the last key until a search starts. */
const typingPause = 250;
let filters = readFilters();

/** `group` is null until the reader chooses, and empty for no grouping. */
function readFilters() {
  const query = new URLSearchParams(location.search);
  return {
    search: query.get("search") || new URLSearchParams(location.hash.slice(1)).get("search") || "",
    state: Object.keys(targetStates).find(state => state === query.get("state")) || "",
    labels: query.getAll("label").filter(label => label.indexOf(":") > 0),
    group: query.get("group"),
  };
}

const isFiltered = () => Boolean(filters.search || filters.state || filters.labels.length);

/** The filters with `changes`, as a query for the page or the API. */
function filterQuery(changes) {
  const { search, state, labels, group } = { ...filters, ...changes };
  const query = new URLSearchParams([...new Set(labels)].map(label => ["label", label]));
  if (search) query.set("search", search);
  if (state) query.set("state", state);
  if (group !== null) query.set("group", group);
  return query;
}

/** Labels choose whose page it is, so the headline, the counts and the timeline follow them. */
const scopeQuery = () => filterQuery({ search: "", state: "", group: null });

function setFilters(changes, method = "pushState") {
  const url = new URL(location.href);
  url.search = filterQuery(changes);
  url.hash = "";
  history[method](null, "", url);
  filters = readFilters();
  refreshTargets();
}

/** One button for each state that a target has, and one to remove each label filter. */
function showFilters(counts) {
  const states = Object.keys(targetStates).filter(state => counts[state] > 0 || state === filters.state).map(state => {
    const button = filterButton(state, () => setFilters({ state: filters.state === state ? "" : state }));
    button.dataset.mark = state;
    button.setAttribute("aria-pressed", filters.state === state);
    say(button, `${number(counts[state] ?? 0)} ${targetStates[state].word}`);
    return button;
  });
  const labels = filters.labels.map(label => {
    // Nothing that the page has loaded holds for other labels.
    const button = filterButton(label, () => location.assign(`?${filterQuery({ labels: filters.labels.filter(other => other !== label) })}`));
    button.setAttribute("aria-pressed", true);
    say(button, `${label.replace(":", " ")} ×`);
    return button;
  });
  arrange($("states"), [...states, ...labels]);
}

function filterButton(value, onclick) {
  return [...$("states").children].find(button => button.value === value) || Object.assign(el("button"), { value, onclick });
}

let typing = 0;
$("search").value = filters.search;
$("search").addEventListener("input", () => {
  clearTimeout(typing);
  typing = setTimeout(() => setFilters({ search: $("search").value.trim() }, "replaceState"), typingPause);
});
$("group").addEventListener("change", () => setFilters({ group: $("group").value }));
window.addEventListener("popstate", () => {
  filters = readFilters();
  $("search").value = filters.search;
  refreshTargets();
});
