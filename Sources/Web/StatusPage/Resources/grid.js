"use strict";
// All matching targets: a card for each value of a label, a cell for each target.
/* global $, el, say, arrange, number, plural, targetAddress, targetStates, latest, filters, isFiltered, filterQuery, Feed, followArrows */
/* global dayStrip, drawStrip */
/* exported requestGrid, gridGroup */

const gridStates = { d: "down", n: "unknown", f: "flapping", w: "warning", m: "maintenance", u: "up" };
const usualLabels = ["rack", "team", "group", "service", "job", "env"];
/** Up to so many targets, cells show their names. */
const mostNamed = { all: 60, filtered: 500 };
/** How much is drawn at first, and again with each "more". The worst come first, so a limit hides only better ones. */
const gridStep = { cards: 60, cells: 1000 };
const naturally = new Intl.Collator("en", { numeric: true }).compare;

const gridFeed = new Feed(30000, drawGrid);
const labelFeed = new Feed(0, () => labelFeed.hasFailed ? drawGrid() : requestGrid());
let cardLimit = gridStep.cards;
let cards = new Map();

function requestGrid() {
  // Every response has all label names, and this one is usually the shortest.
  if (!gridFeed.response && !labelFeed.response && filters.group === null) return labelFeed.request("api/v1/grid?state=flapping");
  return gridFeed.request(`api/v1/grid?${filterQuery({ group: gridGroup() || null })}&last_day=true`, latest.version);
}

/** The label that the reader has chosen, or else the most usual one. */
function gridGroup() {
  const labels = (gridFeed.response || labelFeed.response)?.labels || [];
  return filters.group ?? usualLabels.find(name => labels.includes(name)) ?? labels.find(name => !name.startsWith("quorum_"));
}

function drawGrid() {
  const hasFailed = gridFeed.hasFailed || !gridFeed.response;
  $("grid").classList.toggle("old", hasFailed || gridFeed.response.stale);
  if (hasFailed) return say($("matches"), "The targets could not be loaded.");
  const { groups, labels, total } = gridFeed.response;
  const label = new URLSearchParams(gridFeed.path.split("?")[1]).get("group") || "";
  drawChoices(labels, label);
  say($("matches"), !filters.search && !filters.state ? "" : total === 0 ? "No target matches." : `${plural(total, "target matches", "targets match")}.`);
  const isNamed = total <= (isFiltered() ? mostNamed.filtered : mostNamed.all);
  $("grid").classList.toggle("named", isNamed);
  $("slot-kinds").hidden = total === 0;
  const ranked = groups.map(withWarnings)
    .map(group => ({ ...group, rank: Object.keys(gridStates).findIndex(letter => group.states.includes(letter)) }))
    .sort((one, other) => one.rank - other.rank || !one.value - !other.value || naturally(one.value, other.value));
  // Whole tens fill the rows of a card on a laptop.
  const share = total <= gridStep.cells ? total : 10 * Math.ceil(gridStep.cells / Math.min(groups.length, gridStep.cards) / 10);
  const before = cards;
  cards = new Map(ranked.slice(0, cardLimit).map(group => {
    const key = `${isNamed} ${label}:${group.value}`;
    const card = before.get(key) || newCard(isNamed);
    card.share = share;
    drawCard(card, label, group);
    return [key, card];
  }));
  arrange($("grid"), [...cards.values()].map(card => card.item));
  say($("more-cards"), groups.length > cardLimit ? plural(groups.length - cardLimit, "more group") : "");
}

/** Gives the targets that are up and have a warning a letter of their own. */
function withWarnings(group) {
  const letters = [...group.states];
  for (const at of group.warned || []) if (letters[at] === "u") letters[at] = "w";
  return { ...group, states: letters.join("") };
}

function drawChoices(labels, chosen) {
  const values = [...new Set(["", ...labels.filter(name => !name.startsWith("quorum_") || name === "quorum_group"), chosen])];
  const options = [...$("group").options];
  arrange($("group"), values.map(value => options.find(option => option.value === value) || new Option(value || "nothing", value)));
  if ($("group").value !== chosen) $("group").value = chosen;
  $("group").parentNode.hidden = values.length === 1;
}

function newCard(isNamed) {
  const card = {
    title: el("a"), counts: el("span", "quiet"), box: el("div", "cells"), more: el("button", "more"), cells: new Map(),
    share: 0, extra: 0, isNamed,
  };
  card.item = el("section", "card", el("header", "", el("h3", "", card.title), card.counts), card.box, card.more);
  card.more.addEventListener("click", () => {
    const firstNew = card.cells.size;
    card.extra += gridStep.cells;
    drawCells(card);
    card.box.children[firstNew].focus();
  });
  followArrows(card.box);
  return card;
}

function drawCard(card, label, group) {
  card.group = group;
  say(card.title, group.value || (label ? `no ${label}` : "all"));
  if (group.value) card.title.href = `?${filterQuery({ labels: [...filters.labels, `${label}:${group.value}`] })}`;
  const counts = Object.entries(gridStates).map(([letter, state]) => [group.states.split(letter).length - 1, targetStates[state].word]);
  say(card.counts, counts.filter(([count]) => count > 0).map(([count, word]) => `${number(count)} ${word}`).join(", "));
  drawCells(card);
}

function drawCells(card) {
  const { names, states, titles = names, last_days: lastDays } = card.group;
  const limit = card.share + card.extra;
  say(card.more, names.length > limit ? `${number(names.length - limit)} more` : "");
  const shown = Object.entries(gridStates)
    .flatMap(([letter, state]) => names.flatMap((name, at) => states[at] === letter ? [[name, state, titles[at], lastDays?.[at]]] : [])
      .sort((one, other) => naturally(one[2], other[2])))
    .slice(0, limit);
  card.cells = new Map(shown.map(([name, state, title, lastDay]) => {
    const cell = card.cells.get(name) || Object.assign(el("a"), { href: targetAddress(name), tabIndex: -1 });
    const label = `${title}: ${targetStates[state].word}`;
    if (cell.ariaLabel !== label) {
      cell.dataset.mark = state;
      cell.setAttribute("aria-label", label);
      if (card.isNamed) cell.replaceChildren(Object.assign(el("span", "title", title), { title }), dayStrip());
    }
    if (card.isNamed) {
      drawStrip(cell.lastChild, lastDay);
      cell.setAttribute("aria-description", cell.lastChild.title);
    }
    return [name, cell];
  }));
  arrange(card.box, [...card.cells.values()]);
  if (shown.length > 0 && !card.box.querySelector("[tabindex='0']")) card.box.firstChild.tabIndex = 0;
}

$("more-cards").addEventListener("click", () => {
  cardLimit += gridStep.cards;
  drawGrid();
});
