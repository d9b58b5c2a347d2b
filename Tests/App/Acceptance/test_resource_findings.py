"""The findings about a node's machine follow `--health.resource-metrics`."""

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
