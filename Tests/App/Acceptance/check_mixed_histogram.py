"""The label `quorum_histogram` beside a node of the release in FORMER_BINARY. For `make test-upgrade`."""

import json
import os
import re

import pytest
from programs import eventually, free_addresses
from timed_sites import start_timed_site


@pytest.mark.parametrize("leader", "ac")
def test_a_former_node_probes_and_alerts_as_without_the_label(start_cluster, cleanup, tmp_path, leader):
    addresses = {"site": start_timed_site(cleanup), "gone": f"http://{free_addresses(1)[0]}/"}
    (tmp_path / "list.json").write_text(json.dumps([
        {"targets": [address], "labels": {"member": name, "quorum_histogram": "true"}} for name, address in addresses.items()]))
    swap = ["sh", "-c", 'shift; exec "$0" "$@"', os.path.abspath(os.environ["FORMER_BINARY"])]
    cluster = start_cluster("--watch.interval=500ms", "--alert.for=0s", "--watch.detail-metrics",
                            launcher=lambda name: swap if name == "c" else [])
    cluster.succeed("transfer-leadership", f"--to={leader}")
    cluster.succeed("watch", "apply", "list.json")

    def check():
        for name, series in [("a", "response_seconds_count"), ("b", "response_seconds_count"), ("c", "results_total")]:
            assert re.search(rf'(?m)^quorum_target_{series}\{{member="site".*\}} \d\d+$', cluster.get("/metrics", name))
        assert any(re.search(r'quorum_alert_due\{.*member="gone"', text) for text in cluster.views().values())
    eventually(check)
    for name in "abc":
        cluster.wait_for({"site": "up", "gone": "down"}, name)
    assert [process.poll() for process in cluster.running.values()] == [None] * 3
