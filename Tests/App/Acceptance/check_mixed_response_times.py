"""Response times beside a node of the release in FORMER_BINARY. For `make test-upgrade`."""

import os

import pytest
from programs import eventually
from test_response_times import FLAGS, chart, counts, shows, stop, write_list
from timed_sites import start_timed_site


@pytest.mark.parametrize("leader", "ac")
def test_a_former_node_is_named_until_it_is_upgraded(start_cluster, cleanup, tmp_path, leader):
    write_list(tmp_path, {"site": (start_timed_site(cleanup), {})})
    swap = ["sh", "-c", 'shift; exec "$0" "$@"', os.path.abspath(os.environ["FORMER_BINARY"])]
    cluster = start_cluster(*FLAGS, launcher=lambda name: swap if name == "c" else [])
    cluster.succeed("transfer-leadership", f"--to={leader}")
    before = counts(cluster, "site", 10, probers="ab")

    def names_the_former_node():
        document = chart(cluster, "site")
        assert [(one["name"], one["reason"]) for one in document["missing_probers"]] == [("c", "old_version")]
        assert document["median"]["p50_seconds"] > 0.045
    eventually(names_the_former_node)

    # The timeline shares the frames with the response times.
    for name in "ac":
        for version in ["2.0", "2.1"]:
            shows(cluster, "events", f"started, with version {version}", name)

    stop(cluster, "c")
    cluster.launcher = lambda name: []
    cluster.start("c")
    assert counts(cluster, "site", 1)["a"] >= before["a"]
