"""Times every panel on a real Prometheus with many targets, and adds up its CPU time for each dashboard.

In the simulated history a rack dies, then the leader, then every target.
"""

import argparse
import sys
import tempfile
import time
from collections import Counter
from contextlib import ExitStack
from functools import partial
from pathlib import Path

from backfill import FLAGS, backfill
from history import RACK_SIZE, Phase
from programs import Prometheus, cpu_seconds
from screen import DASHBOARD, TARGETS, Screen

LIMIT_SECONDS = 5


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--targets", type=int, default=10_000)
    parser.add_argument("--hours", type=int, default=1, help="the time range")
    parser.add_argument("--interval", type=int, default=5, help="seconds between two scrapes")
    options = parser.parse_args()
    targets, end, seconds, totals = options.targets, int(time.time()) // 60 * 60, {}, Counter()
    phases = [
        Phase(60 * options.hours, targets), Phase(30, targets, down=range(RACK_SIZE)),
        Phase(10, targets, down=range(targets), dead="a", leader="b", term=2),
    ]
    with tempfile.TemporaryDirectory() as directory, ExitStack() as stack:
        prometheus = Prometheus(stack, Path(directory), "{}", *FLAGS)
        backfill(prometheus, "bench", phases, end, options.interval)
        # Before the total outage, the targets still have latencies.
        for name, dashboard, filters, at, tile, down in [
            ("cluster", DASHBOARD, {}, end, "Targets down", targets), ("targets", TARGETS, {}, end, "Down", targets),
            ("targets, most up", TARGETS, {}, end - 600, "Down", RACK_SIZE), ("one rack", TARGETS, {"value": "r0"}, end, "Down", RACK_SIZE),
        ]:
            screen = Screen(prometheus, at, 3600 * options.hours, options.interval, dashboard, **filters)
            parts = {f"${key}": partial(screen.options, key) for key, one in screen.definitions.items() if one["type"] == "query"}
            parts |= {"annotations": screen.annotations} | {title: partial(screen.__getitem__, title) for title in screen.panels}
            for title, part in parts.items():
                began, used = time.monotonic(), cpu_seconds(prometheus.process.pid)
                part()
                seconds[f"{name}: {title}"] = time.monotonic() - began
                totals[name] += cpu_seconds(prometheus.process.pid) - used
            assert screen[tile] == (down, "red")
    for title in sorted(seconds, key=seconds.get):
        print(f"{seconds[title]:6.2f} s  {title}")
    for name, total in totals.items():
        print(f"{total:6.2f} s  {name}: Prometheus's CPU time for all queries")
    if max(seconds.values()) > LIMIT_SECONDS:
        sys.exit(f"a panel took more than {LIMIT_SECONDS} s")


if __name__ == "__main__":
    main()
