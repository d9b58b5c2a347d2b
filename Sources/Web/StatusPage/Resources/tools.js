"use strict";
// Elements, and how numbers and times read. All text of the cluster goes in as text, never as markup.

// Behind a proxy, relative URLs need the slash after its prefix.
if (!/(\/|\.html)$/.test(location.pathname)) window.history.replaceState(null, "", location.href.replace(/[?#]|$/, "/$&"));

const $ = id => document.getElementById(id);

/** An element with a class and children; texts among them become text nodes. */
function el(tag, look, ...children) {
  const node = document.createElement(tag);
  if (look) node.className = look;
  node.append(...children.filter(child => child !== null && child !== undefined));
  return node;
}

/** Sets a text only when it differs, so that a selection and a screen reader are not disturbed. */
function say(node, text) {
  if (node.textContent !== text) node.textContent = text;
  node.hidden = text === "";
}

/** Gives `node` the content of `children` and changes only what differs, so that focus, tab stops and selections stay. */
function patch(node, children) {
  while (node.childNodes.length > children.length) node.lastChild.remove();
  children.forEach((next, at) => {
    const old = node.childNodes[at];
    if (!old) return node.append(next);
    if (old.isEqualNode(next)) return;
    if (old.nodeName !== next.nodeName || old.className !== next.className || !next.attributes) return old.replaceWith(next);
    for (const { name, value } of next.attributes) {
      // The security policy forbids setting this attribute.
      if (name === "style") old.style.cssText = value;
      else if (name !== "tabindex") old.setAttribute(name, value);
    }
    patch(old, [...next.childNodes]);
  });
}

const targetAddress = name => `?target=${encodeURIComponent(name)}`;

/** A link to a node's status page if the address is one of the web, otherwise the bare text. */
function link(text, address, query = "") {
  const url = webAddress(address);
  if (!url) return document.createTextNode(text);
  const node = el("a", "", text);
  node.href = url.replace(/\/?$/, "/") + query;
  node.rel = "noreferrer";
  return node;
}

function webAddress(address) {
  try {
    const url = new URL(address);
    return /^https?:$/.test(url.protocol) ? url.href : null;
  } catch {
    return null;
  }
}

/** A number with its unit. The no-break space keeps both on one line. */
const amount = (value, unit) => `${value}\u00a0${unit}`;

/** A span of time in its two greatest units at most. */
function span(milliseconds) {
  const s = Math.max(0, Math.round(milliseconds / 1000));
  const both = (large, unit, small, smallUnit) =>
    amount(Math.floor(large), unit) + (small >= 1 ? ` ${amount(Math.floor(small), smallUnit)}` : "");
  if (s < 60) return amount(s, "s");
  if (s < 3600) return both(s / 60, "min", s < 600 ? s % 60 : 0, "s");
  return s < 86400 ? both(s / 3600, "h", s % 3600 / 60, "min") : both(s / 86400, "d", s % 86400 / 3600, "h");
}

/** How long something is past, in its greatest unit. */
function ago(milliseconds) {
  const s = Math.max(0, Math.round(milliseconds / 1000));
  const [size, unit] = s < 60 ? [1, "s"] : s < 3600 ? [60, "min"] : s < 86400 ? [3600, "h"] : [86400, "d"];
  return `${amount(Math.floor(s / size), unit)} ago`;
}

/** The time of day where the reader is. */
const clock = time => new Date(time).toLocaleTimeString([], { hour: "2-digit", minute: "2-digit", second: "2-digit", hourCycle: "h23" });
const day = time => new Date(time).toLocaleDateString([], { day: "numeric", month: "short" });

/** A time with as much of its date as differs from today's. */
function moment(time, now) {
  const [date, today] = [new Date(time), new Date(now)];
  if (date.toDateString() === today.toDateString()) return clock(time);
  return `${day(time)}${date.getFullYear() === today.getFullYear() ? "" : ` ${date.getFullYear()}`}, ${clock(time).slice(0, 5)}`;
}

const plural = (count, one, many = `${one}s`) => `${number(count)} ${count === 1 ? one : many}`;
const percent = ratio => ratio === undefined ? "–" : amount(Math.round(100 * ratio), "%");
const number = n => n === undefined ? "–" : n.toLocaleString("en");
const milliseconds = s => s === undefined ? "–" : amount((s * 1000).toFixed(s < 0.01 ? 2 : 0), "ms");
