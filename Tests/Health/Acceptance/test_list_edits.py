"""Edits of a target list that keep its checksum."""

# What `watch apply` prints:
# - The summary of the changes counts a renamed target as `renamed`, but the lists of names show its old name as removed and its new name as
#   added.
#
# Names in commands:
# - If a node and a target have the same name, the command applies to the node.

import json

from programs import eventually

OLD, NEW = "127.0.21.103:9100", "127.0.29.108:9100"


def test_a_moved_target_is_applied_by_file_and_by_hand(tmp_path, start_cluster):
    def write(name, address):
        (tmp_path / "new").write_text(json.dumps([{"targets": [address], "labels": {"module": "tcp"}}]))
        (tmp_path / "new").rename(tmp_path / name)

    def checksum_once_active(address, differs):
        def check():
            assert list(cluster.targets()) == [address] and cluster.metrics()["quorum_target_list_differs"] == differs
            return json.loads(cluster.get("/api/v1/status"))["targets"]["list"]["digest"]
        return eventually(check, pause=0.2)

    write("targets.json", OLD)
    cluster = start_cluster("--watch.file=targets.json", names="a")
    before = checksum_once_active(OLD, differs=0)
    write("targets.json", NEW)
    assert checksum_once_active(NEW, differs=0) == before
    write("other.json", OLD)
    cluster.succeed("watch", "apply", "other.json")
    checksum_once_active(OLD, differs=1)
