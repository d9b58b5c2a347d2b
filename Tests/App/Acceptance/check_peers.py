"""Alertmanagers with the routes and the waits that `init` writes. Those take minutes, so only `make test-receivers` runs it."""

import re
import signal

from generated import GeneratedAlertmanager, down, init
from programs import Cluster, eventually, free_addresses
from receivers import Services


def test_a_short_outage_notifies_once_and_resolves_once(cleanup, tmp_path, binary):
    services, gossip = Services(cleanup), free_addresses(7)
    machine = init(binary, tmp_path, *"abcdefg", f"--notify={services.notify('webhook')}")
    flags = re.findall(r"--cluster.(?:peer-timeout|pushpull-interval)=\w+", (machine / "etc/default/prometheus-alertmanager").read_text())
    flags += [f"--cluster.peer={address}" for address in gossip]
    peers = [GeneratedAlertmanager(cleanup, machine, f"peer{number}", [*flags, f"--cluster.listen-address={address}"], is_hurried=False)
             for number, address in enumerate(gossip)]

    def have_joined():
        assert all((cluster := peer.get("status")["cluster"])["status"] == "ready" and len(cluster["peers"]) == 7 for peer in peers)
    eventually(have_joined)
    alerts = [down("seven", "db1")]
    for peer in peers:
        peer.post(alerts)

    def statuses():
        assert services.messages["webhook"]
        return [one.raw["status"] for one in services.messages["webhook"]]
    eventually(statuses)
    # By now each peer has copied the firing alert, and waits for its turn.
    for peer in peers:
        peer.resolve(alerts)

    def have_finished():
        assert all(peer.metrics()["alertmanager_dispatcher_aggregation_groups"] == 0 for peer in peers)
    eventually(have_finished, seconds=400, pause=2)
    assert statuses() == ["firing", "resolved"]


def test_only_a_cluster_with_the_option_reloads_an_alertmanager_that_returns(cleanup, tmp_path, binary):
    machine = init(binary, tmp_path, "a")
    assert "alert.reload-on-return: true" in (machine / "etc/quorum-exporter/config.yml").read_text()
    steady, *frozen = everyone = [GeneratedAlertmanager(cleanup, machine, name) for name in ["steady", "own", "foreign"]]
    nodes = []
    for name, one, flags in [("own", frozen[0], ["--alert.reload-on-return"]), ("foreign", frozen[1], [])]:
        (tmp_path / name).mkdir()
        urls = [f"--alert.alertmanager={each.url}" for each in (steady, one)]
        nodes.append(Cluster(cleanup, tmp_path / name, binary, *urls, *flags, names="a"))

    def loaded():
        return [one.metrics()["alertmanager_config_last_reload_success_timestamp_seconds"] for one in everyone]

    def are_up(count):
        for node in nodes:
            assert sum(value for key, value in node.metrics().items() if key.startswith("quorum_alertmanager_up{")) == count

    def have_heartbeats():
        assert [len(one.get("alerts")) for one in everyone] == [2, 1, 1]
    eventually(have_heartbeats)
    before = loaded()
    for number, count in [(signal.SIGSTOP, 1), (signal.SIGCONT, 2)]:
        for one in frozen:
            one.process.send_signal(number)
        eventually(lambda count=count: are_up(count))

    def has_reloaded():
        assert [new > old for new, old in zip(loaded(), before, strict=True)] == [False, True, False]
    eventually(has_reloaded)
