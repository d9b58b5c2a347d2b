"use strict";
/* global ask */
/* exported Feed */

/** Keeps one API response current, with at most one request in flight. */
class Feed {
  /** A response is reused for `lifetime` milliseconds. `draw` runs after each response and each failure. */
  constructor(lifetime, draw) {
    Object.assign(this, { lifetime, draw, response: null, hasFailed: false, isWaiting: false, key: "", at: 0, next: null });
  }

  /** Requests `path`, unless the last response is recent and has the same path and `version`. */
  async request(path, version = "") {
    const key = `${path} ${version}`;
    this.next = { path, version };
    if (this.isWaiting || (this.key === key && !this.hasFailed && Math.abs(Date.now() - this.at) < this.lifetime)) return;
    this.isWaiting = true;
    try {
      this.response = await ask(path);
      Object.assign(this, { key, path, at: Date.now(), hasFailed: false });
    } catch (error) {
      console.warn(error);
      this.hasFailed = true;
    }
    this.isWaiting = false;
    this.draw();
    if (this.next.path !== path) this.request(this.next.path, this.next.version);
  }
}
