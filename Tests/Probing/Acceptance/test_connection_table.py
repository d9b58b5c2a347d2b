"""Which probes end with a reset, so that a firewall forgets their connections soon. It needs root."""

import json
import socketserver
import time
from contextlib import suppress

import pytest
from connection_table import ConnectionTable
from programs import Cluster, eventually, serve
from sites import Sites

MODULES = """modules:
  asks: {prober: tcp, tcp: {query_response: [{send: PING}, {expect: PONG}]}}
  quits: {prober: tcp, tcp: {query_response: [{send: PING}, {expect: PONG, send: QUIT}]}}
  web: {prober: http, http: {fail_if_body_not_matches_regexp: [ok]}}
"""
# Whether the connections of a target end with a reset.
RESETS = dict.fromkeys(["tcp", "asks", "says-more", "http", "web", "slow-close", "keeps-open"], True) | {"quits": False, "fails": False}
MODULE_OF = {"tcp": "tcp", "asks": "asks", "says-more": "asks", "quits": "quits", "web": "web"}
PORTS = {name: 8000 + number for number, name in enumerate([*RESETS, "one-off"])}


def handle(client, _, server):
    """Notes how a connection has ended, if the server has waited for that."""
    request = client.recv(4096)
    if request.startswith(b"PING"):
        client.sendall(b"PONG\n")
        if server.name == "says-more":
            time.sleep(0.005)
            client.sendall(b"more\n")
    elif request:
        client.sendall(b"HTTP/1.1 %d X\r\nContent-Length: 2\r\n\r\nok" % (500 if server.name == "fails" else 200))
        if server.name != "keeps-open":
            return time.sleep(0.005 if server.name == "slow-close" else 0)
    ending = "reset"
    with suppress(ConnectionResetError):
        ending = b"".join(iter(lambda: client.recv(4096), b""))
    server.endings.append(ending)


@pytest.mark.parametrize("resets", [True, False])
def test_only_a_scheduled_success_whose_bytes_were_answered_is_reset(resets, cleanup, tmp_path, binary):
    # With a delay, the FINs of both sides can cross.
    prober, site = Sites(cleanup, tmp_path, "ab", round_trip=0.02).hosts.values()
    table, servers = ConnectionTable(prober), {}
    with site.visit():
        for name, port in PORTS.items():
            servers[name] = serve(cleanup, socketserver.ThreadingTCPServer(("", port), handle))
            servers[name].name, servers[name].endings = name, []
    groups = [{"targets": [f"{site.address}:{PORTS[name]}"],
               "labels": {"member": name, "module": MODULE_OF.get(name, "http")}} for name in RESETS]
    (tmp_path / "targets.json").write_text(json.dumps(groups))
    (tmp_path / "modules.yml").write_text(MODULES)
    node = Cluster(cleanup, tmp_path, binary, "--watch.file=targets.json", "--probe.config-file=modules.yml", "--watch.interval=1s",
                   "--web.enable-probe", *["--watch.reset-connections=false"] * (not resets),
                   names="a", launcher=lambda _: prober.launcher, hosts=[prober.address])
    node.wait_for(dict.fromkeys(RESETS, "up") | {"fails": "down"})
    for _ in range(5):
        assert "\nprobe_success 1" in node.get(f"/probe?module=web&target={site.address}:{PORTS['one-off']}")

    def usual_states():
        """A server that the test's load delays can still cross its FIN with the prober's."""
        states = table.states()
        assert all(states[port].total() >= 5 for port in PORTS.values()), states
        usual = {name: states[port].most_common(1)[0][0] for name, port in PORTS.items()}
        # The kernel itself resets a connection on which bytes arrive after the close.
        assert usual == {name: "CLOSE" if (resets and RESETS.get(name)) or name == "says-more" else "TIME_WAIT" for name in PORTS}, states
    eventually(usual_states, 30)
    assert {name: set(servers[name].endings) for name in ["tcp", "asks", "keeps-open", "quits"]} == {
        "tcp": {b""}, "asks": {b""}, "keeps-open": {b""}, "quits": {b"QUIT\n"}}
    assert b"" in servers["says-more"].endings
