"""Nodes without a leader page only when no leader does."""

import json

from alertmanagers import Alertmanager, Target, Webhook, watch
from network import Host
from programs import Cluster, eventually


def test_a_node_that_is_cut_off_is_quiet_until_the_quorum_is_lost(cleanup, network, binary, tmp_path):
    hosts = {name: Host(cleanup, network, number) for number, name in enumerate("abc", 1)}
    far = Host(cleanup, network, 4).router
    webhook, target = Webhook(cleanup, far), Target(cleanup, f"{far}:5432")
    alertmanager = Alertmanager(cleanup, tmp_path / "alertmanager", webhook, address=f"{far}:9093")
    cluster = Cluster(cleanup, tmp_path, binary, "--alert.for=0s", "--watch.interval=1s", watch(tmp_path, {"db": target}),
                      f"--alert.alertmanager={alertmanager.url}", launcher=lambda name: hosts[name].launcher,
                      hosts=[host.address for host in hosts.values()])
    cluster.wait_for({"db": "up"})
    target.kill()
    webhook.wait_for("firing", "QuorumServerDown", "db")
    hosts["c"].ip(*(f"route add blackhole {hosts[name].address}" for name in "ab"))

    def has_waited():
        assert json.loads(cluster.get("/api/v1/view?proven=false", "c"))["age_seconds"] > 30
    eventually(has_waited)
    assert webhook.statuses("QuorumNodeDown", "c") == ["firing"]
    assert webhook.about("QuorumNoLeader") == []

    [before] = alertmanager.alerts("QuorumServerDown")
    cluster.kill("b")
    webhook.wait_for("firing", "QuorumNoLeader")

    def is_renewed():
        assert alertmanager.alerts("QuorumServerDown")[0]["endsAt"] > before["endsAt"]
        assert all("so this node pages" in cluster.log(name) for name in "ac")
    eventually(is_renewed)
    hosts["c"].ip(*(f"route del blackhole {hosts[name].address}" for name in "ab"))
    cluster.start("b", "--alert.label=site=b")
    webhook.wait_for("resolved", "QuorumNoLeader")
    assert webhook.statuses("QuorumNoLeader") == ["firing", "resolved"]

    def differs():
        assert {name: cluster.metrics(name)["quorum_alert_settings_differ"] for name in "abc"} in [
            {"a": 0, "b": 1, "c": 0}, {"a": 1, "b": 0, "c": 1}]
    eventually(differs)
