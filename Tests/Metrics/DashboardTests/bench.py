"""Times every panel on a real Prometheus with many targets. In the simulated history a rack dies, then the leader, then every target."""

import argparse
import sys
import tempfile
import time
from contextlib import ExitStack
from pathlib import Path

from backfill import FLAGS, backfill
from history import RACK_SIZE, Phase
from programs import Prometheus
from screen import DASHBOARD, TARGETS, Screen

LIMIT_SECONDS = 5


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--targets", type=int, default=10_000)
    parser.add_argument("--hours", type=int, default=1, help="the time range")
    parser.add_argument("--interval", type=int, default=5, help="seconds between two scrapes")
    options = parser.parse_args()
    targets, end, seconds = options.targets, int(time.time()) // 60 * 60, {}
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
            for title in [*screen.panels, *(["value", "target"] if dashboard == TARGETS else [])]:
                began = time.monotonic()
                screen[title] if title in screen.panels else screen.options(title)
                seconds[f"{name}: {title}"] = time.monotonic() - began
            assert screen[tile] == (down, "red")
    for title in sorted(seconds, key=seconds.get):
        print(f"{seconds[title]:6.2f} s  {title}")
    print(f"{sum(seconds.values()):6.2f} s  all panels, one after the other")
    if max(seconds.values()) > LIMIT_SECONDS:
        sys.exit(f"a panel took more than {LIMIT_SECONDS} s")


if __name__ == "__main__":
    main()
