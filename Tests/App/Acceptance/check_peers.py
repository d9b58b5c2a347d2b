"""Seven Alertmanagers with the routes and the waits that `init` writes. Those take minutes, so only `make test-receivers` runs it."""

import re

from generated import GeneratedAlertmanager, down, init
from programs import eventually, free_addresses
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
