"""The rules obey the waits that real nodes export."""

import json
import time
from contextlib import ExitStack
from pathlib import Path

from alertmanagers import Target
from programs import Cluster, Prometheus, eventually


def test_a_dependent_target_and_a_stopped_member_page_after_their_waits(cleanup: ExitStack, tmp_path: Path, binary: Path) -> None:
    targets = {name: Target(cleanup) for name in ["gateway", "db"]}
    (tmp_path / "targets.json").write_text(json.dumps(
        [{"targets": [one.address], "labels": {"member": name, "quorum_depends_on": "gateway"}} for name, one in targets.items()]))
    cluster = Cluster(cleanup, tmp_path, binary, "--watch.file=tcp=targets.json", "--alert.stopped-for=2m")
    cluster.wait_for(dict.fromkeys(targets, "up"))
    prometheus = Prometheus(cleanup, tmp_path, cluster.prometheus_configuration({}))

    def check(members: set[str]) -> None:
        fired = prometheus.ask("query", query='last_over_time(ALERTS{alertstate="firing",severity="critical"}[1h])')
        assert sorted(one["metric"].get("member", "") for one in fired) == sorted(members)

    cluster.running.pop("c").terminate()
    for target in targets.values():
        target.kill()
    eventually(lambda: check({"gateway"}))
    time.sleep(20)
    check({"gateway"})
    targets["gateway"].start()
    eventually(lambda: check({"gateway", "db", "c"}), 180)
