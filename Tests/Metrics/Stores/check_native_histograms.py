"""The dashboard in a Prometheus 3 that converts histograms to native ones."""

import json
from contextlib import ExitStack
from pathlib import Path

from programs import Cluster, Prometheus, eventually
from screen import DASHBOARD, Screen

SETTINGS = {
    "classic": {}, "native": {"convert_classic_histograms_to_nhcb": True},
    "both": {"convert_classic_histograms_to_nhcb": True, "always_scrape_classic_histograms": True},
}


def test_the_percentiles_show_each_kind_of_histogram(cleanup: ExitStack, tmp_path: Path, binary: Path) -> None:
    cluster, servers = Cluster(cleanup, tmp_path, binary, names="a"), {}
    job = {"job_name": "quorum", "scrape_interval": "2s", "static_configs": [{"targets": [cluster.web["a"]]}]}
    for name, settings in SETTINGS.items():
        (tmp_path / name).mkdir()
        servers[name] = Prometheus(cleanup, tmp_path / name, json.dumps({"scrape_configs": [job | settings]}),
                                   "--enable-feature=native-histograms")

    def check() -> None:
        for name, server in servers.items():
            assert bool(server.ask("query", query="quorum_raft_commit_duration_seconds")) == (name != "classic")
            assert bool(server.ask("query", query="quorum_raft_commit_duration_seconds_bucket")) == (name != "native")
            screen = Screen(server, None, 60, 5, DASHBOARD, hurried=True)
            for title in ["Commit latency, 99th percentile", "Disk sync latency, 99th percentile"]:
                assert screen[title].get("a"), (name, title)

    eventually(check, pause=2)
