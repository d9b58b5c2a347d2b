"""The findings about a node's machine follow `--health.resource-metrics`."""

# The finding `memory_low`:
# - The metric `quorum_member_memory_available_bytes` can show another figure, because it ignores the cgroup's limit and ZFS's cache.

import json

import pytest

from programs import Cluster, eventually


@pytest.mark.parametrize(("flag", "kinds"), [("--health.resource-metrics", ["disk_low"]), ("--no-health.resource-metrics", [])])
def test_a_machine_that_is_not_measured_has_no_findings(cleanup, tmp_path, binary, flag, kinds):
    """Any disk counts as full."""
    cluster = Cluster(cleanup, tmp_path, binary, flag, "--health.disk-free-percent=100", "--health.disk-free-mib=1000000000", names="a")

    def check():
        # The node looks at its machine when it takes a sample.
        assert "sample" in json.loads(cluster.get("/api/v1/view"))["members"][0]
        assert [one["kind"] for one in json.loads(cluster.get("/api/v1/status")).get("findings", [])] == kinds
    eventually(check, 30, pause=0.1)


def test_a_restarted_node_records_only_the_new_findings_of_the_others(start_cluster):
    def restart(name, *flags):
        cluster.running[name].terminate()
        cluster.running[name].wait(timeout=150)
        cluster.start(name, *flags)

    def shows(*members):
        assert tuple(one["subject"] for one in json.loads(cluster.get("/api/v1/status")).get("findings", [])
                     if one["kind"] == "disk_low") == members

    full = ["--health.disk-free-percent=100", "--health.disk-free-mib=1000000000"]
    cluster = start_cluster()
    cluster.succeed("members", "can-stop", "b")
    restart("b", *full)
    eventually(lambda: shows("b"), 60)
    restart("a")
    eventually(lambda: shows("b"), 60)
    restart("c", *full)
    eventually(lambda: shows("b", "c"), 60)
    events = json.loads(cluster.get("/api/v1/timeline"))["events"]
    assert [one["names"] for one in events if "a" in one["nodes"] and one["text"].startswith("the disk")] == [["b"], ["c"]], events
