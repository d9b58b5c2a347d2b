"""What a long list leaves behind in a node, and the quick ways in which the list gets to a client."""

import gzip
import json
import re
import urllib.request
from pathlib import Path

from programs import HOST, WITHOUT_PROXY, eventually


def apply(cluster, count, labels):
    """Nothing listens at the targets' address, and each is probed once an hour."""
    groups = [{"targets": [f"{HOST}:9"], "labels": {"member": f"host-{number}", **labels}} for number in range(count)]
    (cluster.directory / "list.json").write_text(json.dumps(groups))
    cluster.succeed("watch", "apply", "tcp=list.json")


def test_freed_memory_goes_back_to_the_system(start_cluster):
    # Each arena keeps a little, and their number would depend on the machine's CPUs.
    cluster = start_cluster("--watch.interval=1h", names="a", launcher=lambda name: ["env", "MALLOC_ARENA_MAX=2"])

    def resident():
        return int(re.search(r"RssAnon:\s+(\d+)", Path(f"/proc/{cluster.running['a'].pid}/status").read_text())[1])
    apply(cluster, 1, {})
    before = resident()
    apply(cluster, 1000, {f"label_{number}": "v" * 200 for number in range(30)})
    cluster.get("/api/v1/targets?limit=1000")
    apply(cluster, 1, {})

    def has_shrunk():
        # In KiB. The node still needs about 4 MiB more than before, and has freed 12 MiB.
        assert resident() - before < 10 * 1024
    eventually(has_shrunk)


def test_the_targets_are_the_same_with_gzip_and_in_the_command_which_escapes_what_a_terminal_would_act_on(start_cluster):
    cluster = start_cluster("--watch.interval=1h", names="a")
    labels = {"note": 'a/b "ü" \\ \x7f \x9b \u202e {[,:]}'}
    apply(cluster, 3, labels)
    request = urllib.request.Request(f"http://{cluster.web['a']}/api/v1/targets", headers={"Accept-Encoding": "gzip"})
    with WITHOUT_PROXY.open(request) as response:
        assert response.headers["Content-Encoding"] == "gzip"
        packed = gzip.decompress(response.read())
    printed = cluster.succeed("watch", "list", "--json")
    assert r'"note" : "a/b \"ü\" \\ \u007f \u009b \u202e {[,:]}"' in printed
    for text in [packed, printed, cluster.get("/api/v1/targets")]:
        assert [target["labels"]["note"] for target in json.loads(text)["targets"]] == [labels["note"]] * 3
