"use strict";
/* global ask */
/* exported Feed */

/** Keeps one API response current, with at most one request in flight. */
class Feed {
  /** A response is reused for `lifetime` milliseconds, and a failure for `pause`. `draw` runs after each of both. */
  constructor(lifetime, draw, pause = 0) {
    Object.assign(this, { lifetime, draw, pause, response: null, hasFailed: false, isWaiting: false, key: "", at: 0, next: null });
  }

  /** Requests `path`, unless the last response is recent and has the same path and `version`. */
  async request(path, version = "") {
    const key = `${path} ${version}`;
    this.next = { path, version };
    if (this.isWaiting || (this.key === key && Math.abs(Date.now() - this.at) < (this.hasFailed ? this.pause : this.lifetime))) return;
    this.isWaiting = true;
    try {
      this.response = await ask(path);
      Object.assign(this, { path, hasFailed: false });
    } catch (error) {
      console.warn(error);
      this.hasFailed = true;
    }
    Object.assign(this, { key, at: Date.now(), isWaiting: false });
    this.draw();
    if (this.next.path !== path) this.request(this.next.path, this.next.version);
  }
}
