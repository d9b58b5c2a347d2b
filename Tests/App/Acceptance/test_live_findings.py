"""What a running node says about a target with a token, and about the stop of a prober."""

import json
from collections.abc import Callable
from contextlib import ExitStack
from pathlib import Path

from alertmanagers import Target
from programs import Cluster, eventually


def test_a_finding_hides_a_token_and_can_stop_names_the_lost_verdicts(cleanup: ExitStack, start_cluster: Callable, tmp_path: Path) -> None:
    labels = {"member": "https://shop.example/api/health?token=abcdef123456", "quorum_depends_on": "x", "quorum_probers": "b"}
    (tmp_path / "list.json").write_text(json.dumps([{"targets": [Target(cleanup).address], "labels": labels}]))
    cluster: Cluster = start_cluster("--watch.file=list.json", "--watch.interval=1s", "--health.interval=1s")

    def check() -> None:
        assert "label_ignored" in cluster.log()
        verdicts = [json.loads(cluster.succeed("members", "can-stop", "--json", name)) for name in "abc"]
        assert ["warning" in verdict for verdict in verdicts] == [False, True, False]
        said = cluster.run("members", "can-stop", "b")
        assert said.returncode == 0 and "becomes unknown if b fails" in said.stderr and "123456" not in said.stderr
    eventually(check, pause=0.5)
    assert "123456" not in cluster.log() + json.dumps(json.loads(cluster.get("/api/v1/status"))["findings"])
