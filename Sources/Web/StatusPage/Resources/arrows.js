"use strict";
/* exported followArrows */

/** Makes the children of `box` one tab stop, within which the arrow keys, Home and End move. */
function followArrows(box) {
  box.addEventListener("focusin", ({ target }) => {
    for (const other of box.querySelectorAll("[tabindex='0']")) other.tabIndex = -1;
    target.tabIndex = 0;
  });
  box.addEventListener("keydown", event => {
    if (event.altKey || event.ctrlKey || event.metaKey) return;
    const items = [...box.children];
    const at = items.indexOf(event.target);
    const columns = getComputedStyle(box).gridTemplateColumns.split(" ").length;
    const moves = { ArrowLeft: at - 1, ArrowRight: at + 1, ArrowUp: at - columns, ArrowDown: at + columns, Home: 0, End: items.length - 1 };
    const next = items[moves[event.key]];
    if (!next) return;
    event.preventDefault();
    next.focus();
  });
}
