"""A cluster of FORMER_BINARY still holds a list that 1.5.0 has stored, with a token in a name. For `make test-upgrade`."""

import base64
import gzip
import json
import os
import subprocess
from datetime import UTC, datetime, timedelta

import pytest
from programs import ROOT, Cluster, eventually
from token_sites import TokenSite, published

STORE = ROOT / "Tests/Consensus/LogStorageTests/Fixtures/store-c6657c6d.gz.txt"
URL = "http://127.0.0.1:8015/health?token=frozen"


def start_former(cleanup, tmp_path, network):
    """In a network namespace, because the store names its targets' ports."""
    former = os.path.abspath(os.environ["FORMER_BINARY"])
    (tmp_path / "a").mkdir(mode=0o700)
    (tmp_path / "a/quorum.sqlite").write_bytes(gzip.decompress(base64.b64decode(STORE.read_text())))
    # The store is that of one voter among three, which could not lead alone.
    subprocess.run([former, "recover", "--storage.path=a", "--yes"], cwd=tmp_path, check=True, timeout=150)
    return Cluster(cleanup, tmp_path, former, "--watch.interval=500ms", names="a", launcher=lambda name: network.launcher)


def wait_for_finding(cluster, is_expected):
    def check():
        found = [one for one in json.loads(cluster.get("/api/v1/status")).get("findings", []) if one["kind"] == "secret_published"]
        assert ["token=xxxxx" in json.dumps(one) for one in found] == [True] * is_expected
    eventually(check)


def wait_for_agreement(cluster):
    """Waits until the cluster has accepted the node's file."""
    def check():
        assert cluster.metrics().get("quorum_target_list_differs") == 0
    eventually(check)


def outage_starts(cluster, target):
    return [outage["start"] for outage in json.loads(cluster.succeed("watch", "show", target, "--json"))["history"]["outages"]]


@pytest.mark.parametrize("change", ["edit", "apply", "member"])
def test_a_name_with_a_token_stays_until_the_list_changes(cleanup, tmp_path, network, binary, change):
    TokenSite(cleanup, "frozen", "fresh", address=("127.0.0.1", 8015))
    cluster, file = start_former(cleanup, tmp_path, network), tmp_path / "list.json"

    def is_resolved():
        assert cluster.targets()[URL]["state"] == "up"
        assert not any(series.startswith("quorum_alert_due") and URL in series for series in cluster.metrics())
    eventually(is_resolved)
    history = outage_starts(cluster, URL)
    tomorrow = (datetime.now(UTC) + timedelta(days=1)).strftime("%Y-%m-%dT%H:%M:%SZ")
    cluster.succeed("maintenance", "on", URL, f"--at={tomorrow}", "--for=1h", "--reason=work")
    cluster.succeed("watch", "export", f"--output={file}")
    groups, others = json.loads(file.read_text()), set(cluster.targets()) - {URL}
    [group] = [one for one in groups if one["targets"] == [URL]]

    cluster.command[0] = binary
    cluster.kill("a")
    cluster.start("a", f"--watch.file={file}")
    wait_for_agreement(cluster)
    wait_for_finding(cluster, True)
    assert set(cluster.targets()) == others | {URL}

    if change == "apply":
        cluster.succeed("watch", "apply", file)
    else:
        group["labels"] = group.get("labels", {}) | ({"member": "health"} if change == "member" else {"team": "web"})
        file.write_text(json.dumps(groups))
    wait_for_finding(cluster, False)
    wait_for_agreement(cluster)
    [name] = set(cluster.targets()) - others
    assert [outlet for outlet, text in published(cluster).items() if "token=frozen" in text] == []

    if change == "member":
        group["targets"] = [URL.replace("frozen", "fresh")]
    file.write_text(json.dumps([*groups, {"targets": [cluster.web["a"]], "labels": {"member": "more"}}]))

    def has_the_edit():
        assert set(cluster.targets()) == others | {name, "more"}
    eventually(has_the_edit)
    assert len(history) == 1 and outage_starts(cluster, name) == history
    assert json.loads(cluster.succeed("watch", "show", name, "--json"))["planned"]["reason"] == "work"
