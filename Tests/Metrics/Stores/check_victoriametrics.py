"""The dashboards in a real VictoriaMetrics with its default limits. `victoria-metrics` must be in the PATH."""

import time
from contextlib import ExitStack
from pathlib import Path

from backfill import backfill
from history import Phase
from programs import Prometheus, eventually, fetch, free_addresses, start
from screen import TARGETS, Screen

URL: str = "https://shop{:02}.eu.example.com/api/v1.2/health.json?id=000000"


class EmptyStore(Prometheus):
    def __init__(self, stack: ExitStack, directory: Path) -> None:
        (address,) = free_addresses(1)
        self.url: str = f"http://{address}"
        # The cache would keep the results from before the history was searchable.
        start(stack, directory, "victoria", "victoria-metrics", f"-httpListenAddr={address}", "-search.disableCache")
        eventually(lambda: fetch(f"{self.url}/-/ready"))


def test_it_shows_twenty_urls_an_unknown_target_and_a_posted_alert(cleanup: ExitStack, tmp_path: Path) -> None:
    store, end = EmptyStore(cleanup, tmp_path), int(time.time()) // 60 * 60 - 120
    due = [{"alertname": "QuorumServerDown", "severity": "critical", "member": URL.format(0)}]
    backfill(store, "shop", [Phase(6, 20, target_name=URL, down=range(1), unknown=range(1, 2), lossy=range(1), posts=True, due=due)], end)

    def check() -> None:
        cluster, targets = Screen(store, end, 300), Screen(store, end, 300, dashboard=TARGETS)
        assert [targets[title].value for title in ["Down", "Unknown", "Up"]] == [1, 1, 18]
        assert [bar[-1].value for _, bar in sorted(targets["State over time"].items())] == ["▼ down", "? unknown", *18 * ["● up"]]
        assert all(targets[title] and not isinstance(targets[title], str) for title in targets.panels)
        assert [row["Target"] for row in targets["Down now"]] == [URL.format(0)]
        assert [row["Cluster"] for row in cluster["Clusters"]] == ["shop"]
        assert [bar[-1].value for bar in cluster["Member states"].values()] == 3 * ["● up"]
        assert Screen(store, end, 300, dashboard=TARGETS, value="r1")["Up"].value == 0
        assert cluster["Alerts"] == (1, "red")
        assert cluster["Firing alerts"] == [{"Alert": "QuorumServerDown", "Severity": ("critical", "red"), "Name": URL.format(0)}]

    eventually(check, 30, pause=3)


def test_a_removed_target_is_not_counted(cleanup: ExitStack, tmp_path: Path) -> None:
    store, end = EmptyStore(cleanup, tmp_path), int(time.time()) // 60 * 60 - 120
    backfill(store, "shop", [Phase(6, 3, down=range(2, 3), members="abcd"), Phase(2, 2)], end)

    def check() -> None:
        targets = Screen(store, end, 300, dashboard=TARGETS)
        assert [targets[title].value for title in ["Down", "Unknown", "Up"]] == [0, 0, 2]

    eventually(check, 30, pause=3)
