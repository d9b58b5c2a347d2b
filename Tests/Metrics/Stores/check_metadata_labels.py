"""The dashboards in a Prometheus 3 that adds the labels `__type__` and `__unit__`, which an operator can match by accident."""

from contextlib import ExitStack
from pathlib import Path

from alertmanagers import Target, watch
from outlines import outline
from programs import Cluster, Prometheus, eventually
from screen import DASHBOARD, TARGETS, Screen


def test_each_panel_shows_the_same_as_without_those_labels(cleanup: ExitStack, tmp_path: Path, binary: Path) -> None:
    targets = {name: Target(cleanup) for name in ["db1", "web1"]}
    cluster = Cluster(cleanup, tmp_path, binary, watch(tmp_path, targets))
    cluster.wait_for(dict.fromkeys(targets, "up"))
    servers = []
    for name, flags in {"plain": [], "labelled": ["--enable-feature=type-and-unit-labels"]}.items():
        (tmp_path / name).mkdir()
        servers.append(Prometheus(cleanup, tmp_path / name, cluster.prometheus_configuration({}), *flags))
    cluster.kill(min(set("abc") - {eventually(cluster.leader)}))
    targets["db1"].kill()

    def check() -> None:
        assert servers[1].ask("query", query='quorum_raft_term{__type__="gauge"}')
        for dashboard, tile in {DASHBOARD: "Targets down", TARGETS: "Down"}.items():
            plain, labelled = (Screen(server, None, 60, 5, dashboard, hurried=True) for server in servers)
            assert labelled[tile] == (1, "red")
            assert labelled.options("label") == plain.options("label")
            for title in plain.panels:
                assert outline(labelled, title) == outline(plain, title), title

    eventually(check, pause=5)
