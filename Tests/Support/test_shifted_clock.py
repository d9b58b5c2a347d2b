"""A test's wrong clock moves the wall clock and nothing else. Otherwise a test would pass with a node whose periodic tasks have stopped."""

import json
import time

import pytest
from preload import shifted_clock

YEAR = 365 * 86400


@pytest.mark.parametrize("seconds", [-YEAR, YEAR])
def test_a_node_has_the_wrong_time_and_still_reads_an_edit(start_cluster, tmp_path, seconds):
    def write(name):
        (tmp_path / "targets.json").write_text(json.dumps([{"targets": ["127.0.0.1:9"], "labels": {"member": name}}]))

    write("first")
    clock = shifted_clock(tmp_path, seconds)
    cluster = start_cluster("--watch.file=targets.json", "--watch.interval=1s", names="a", launcher=lambda name: clock)
    cluster.wait_for({"first": "down"})
    assert cluster.metrics()["quorum_round_timestamp_seconds"] == pytest.approx(time.time() + seconds, abs=3600)
    write("second")
    cluster.wait_for({"second": "down"})
