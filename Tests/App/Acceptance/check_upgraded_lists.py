"""Target lists of the program in FORMER_BINARY that this version reads differently. For `make test-upgrade`."""

import json
import os
import subprocess
from datetime import UTC, datetime, timedelta

import pytest
from programs import HOST, Cluster, eventually
from token_sites import TokenSite, published


def start_former(cleanup, tmp_path, groups):
    """Each node has its own copy of the list."""
    cluster = Cluster(cleanup, tmp_path, os.path.abspath(os.environ["FORMER_BINARY"]), "--watch.interval=500ms")
    for name in "abc":
        write(cluster, groups, name)
        restart(cluster, name)
    return cluster


def write(cluster, groups, names):
    for name in names:
        (cluster.directory / f"{name}.json").write_text(json.dumps(groups))


def restart(cluster, name):
    cluster.kill(name)
    cluster.start(name, f"--watch.file={name}.json")


def findings(cluster, name="a"):
    return {one["kind"]: json.dumps(one) for one in json.loads(cluster.get("/api/v1/status", name)).get("findings", [])}


def wait_for_findings(cluster, kinds):
    def check():
        assert [set(findings(cluster, name)) for name in "abc"] == [kinds] * 3
    eventually(check)


def wait_for_agreement(cluster):
    """Waits until the cluster has accepted each node's file."""
    def check():
        for name in "abc":
            assert cluster.metrics(name).get("quorum_target_list_differs") == 0
    eventually(check)


def outages(cluster, target):
    return json.loads(cluster.succeed("watch", "show", target, "--json"))["history"]["outages"]


@pytest.mark.parametrize("change", ["edit", "apply", "member"])
def test_a_name_with_a_token_stays_until_the_list_changes(cleanup, tmp_path, binary, change):
    site = TokenSite(cleanup)
    url, more = site.url("hush"), {"targets": [f"{HOST}:{site.port}"], "labels": {"member": "more"}}
    group = {"targets": [url], "labels": {"module": "http_2xx"}}
    cluster = start_former(cleanup, tmp_path, [group])
    cluster.wait_for({url: "down"})
    site.valid |= {"hush", "fresh"}
    cluster.wait_for({url: "up"})
    wait_for_agreement(cluster)
    history = outages(cluster, url)
    tomorrow = (datetime.now(UTC) + timedelta(days=1)).strftime("%Y-%m-%dT%H:%M:%SZ")
    cluster.succeed("maintenance", "on", url, f"--at={tomorrow}", "--for=1h", "--reason=work")

    cluster.command[0] = binary
    for name in "abc":
        restart(cluster, name)
        cluster.wait_for({url: "up"}, name=name)
        wait_for_agreement(cluster)
    wait_for_findings(cluster, {"secret_published"})
    assert "token=xxxxx" in findings(cluster)["secret_published"] and list(cluster.targets()) == [url]

    if change == "apply":
        cluster.succeed("watch", "apply", "b.json")
    else:
        group["labels"] |= {"member": "shop"} if change == "member" else {"team": "web"}
        write(cluster, [group], "b")
    wait_for_findings(cluster, set())
    write(cluster, [group], "ac")
    wait_for_agreement(cluster)
    [name] = cluster.targets()
    assert [outlet for outlet, text in published(cluster).items() if "hush" in text] == []

    if change == "member":
        group["targets"] = [site.url("fresh")]
    write(cluster, [group, more], "b")
    cluster.wait_for({name: "up", "more": "up"})
    assert len(history) == 1 and outages(cluster, name) == history
    assert json.loads(cluster.succeed("watch", "show", name, "--json"))["planned"]["reason"] == "work"


@pytest.mark.parametrize("labels", [{"module": "postgres"}, {"quorum_jsn": "body.ok"}, {"quorum_body": "ok"}])
def test_a_refused_file_keeps_the_list_and_its_correction_applies(cleanup, tmp_path, binary, labels):
    address = f"{HOST}:{TokenSite(cleanup).port}"
    cluster = start_former(cleanup, tmp_path, [{"targets": [address], "labels": labels}])
    cluster.wait_for({address: "up"})
    wait_for_agreement(cluster)
    checked = subprocess.run([binary, "check-config", "--watch.file=a.json"], cwd=tmp_path, capture_output=True, text=True)
    assert checked.returncode == 2 and next(iter(labels)) in checked.stderr

    cluster.command[0] = binary
    for name in "abc":
        restart(cluster, name)
        cluster.wait_for({address: "up"}, name=name)

    def is_refused():
        assert next(iter(labels)) in cluster.succeed("status") and "list_refused" in findings(cluster)
    eventually(is_refused)
    write(cluster, [{"targets": [address], "labels": {"member": "db"}}], "abc")
    cluster.wait_for({"db": "up"})
    wait_for_findings(cluster, set())
