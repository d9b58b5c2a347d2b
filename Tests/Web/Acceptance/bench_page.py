"""Times the status page of three real nodes with many targets in Chromium: from navigation until its content is painted."""

import argparse
import json
import socketserver
import statistics
import sys
import tempfile
from contextlib import ExitStack
from pathlib import Path

from browser import Browser
from programs import Cluster, eventually, serve

LIMIT_SECONDS = 1
STOPWATCH = """window.painted = new Promise(resolve => new MutationObserver(() => {
  const has = selector => document.querySelector(selector);
  if (has("#days span") || (has(".cells a") && has("#targets li"))) {
    requestAnimationFrame(() => setTimeout(() => resolve(performance.now() / 1000)));
  }
}).observe(document, { childList: true, subtree: true }))"""


class Listener(socketserver.TCPServer):
    request_queue_size = 4096


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("binary", type=Path)
    parser.add_argument("--targets", type=int, default=10_000)
    options, medians = parser.parse_args(), []
    with tempfile.TemporaryDirectory(ignore_cleanup_errors=True) as name, ExitStack() as stack:
        directory = Path(name)
        up = serve(stack, Listener(("127.0.0.1", 0), socketserver.BaseRequestHandler))
        down = stack.enter_context(Listener(("127.0.0.1", 0), None, bind_and_activate=False))
        down.server_bind()
        (directory / "targets.json").write_text(json.dumps([
            {"targets": ["{}:{}".format(*(up if at % 50 else down).server_address)], "labels": {"member": f"t{at}", "rack": f"r{at % 50}"}}
            for at in range(options.targets)
        ]))
        cluster = Cluster(stack, directory, options.binary, "--watch.file=tcp=targets.json", "--watch.interval=15s")

        def judged():
            counts = json.loads(cluster.get("/api/v1/status")).get("targets", {}).get("counts", {})
            assert (counts.get("total"), counts.get("unknown")) == (options.targets, 0), cluster.log()[-2000:]

        eventually(judged)
        browser = Browser(stack, directory)
        browser.call("Page.enable")
        browser.call("Page.addScriptToEvaluateOnNewDocument", source=STOPWATCH)
        for path in ["/", "/?group=", "/?label=rack:r0", "/?target=t0"]:
            seconds = []
            for _ in range(5):
                browser.open(f"http://{cluster.web['a']}{path}")
                seconds.append(browser.value("painted"))
            medians.append(statistics.median(seconds))
            print(f"median {medians[-1]:.2f} s, slowest {max(seconds):.2f} s  {path}")
    if max(medians) > LIMIT_SECONDS:
        sys.exit(f"a page took more than {LIMIT_SECONDS} s")


if __name__ == "__main__":
    main()
