"""What real servers log about probes that end with a reset, and about those that close in order. It needs root."""

import json
import re
import subprocess
import time
from collections import Counter
from contextlib import ExitStack

import pytest
from logging_servers import HTTP, HTTP2, HTTPS, POSTGRES, SSH, LoggingServers
from programs import Cluster, eventually
from sites import Sites

MODULES = r"""modules:
  web: {prober: http, http: {tls_config: {insecure_skip_verify: true}}}
  handshake: {prober: tcp, tcp: {tls: true, tls_config: {insecure_skip_verify: true}}}
  greeting: {prober: tcp, tcp: {query_response: [{expect: ^SSH-}]}}
"""
# They run in groups, so that a line of one kind of probe cannot hide the same line of another.
GROUPS = [
    [("tcp", f"{{}}:{port}") for port in (HTTP, HTTPS, SSH, POSTGRES)],
    [("http", "http://{}/"), ("web", "https://{}/"), ("web", f"https://{{}}:{HTTP2}/"), ("ssh_banner", "{}")],
    [("handshake", f"{{}}:{HTTPS}"), ("greeting", f"{{}}:{SSH}")],
]


@pytest.mark.parametrize("round_trip, accept_late", [(0, False), (0.02, False), (0, True), (0.02, True)])
def test_a_reset_causes_no_new_line(round_trip, accept_late, cleanup, tmp_path, binary):
    prober, site = Sites(cleanup, tmp_path, "ab", round_trip=round_trip).hosts.values()
    servers = LoggingServers(cleanup, site, accept_late)
    (tmp_path / "modules.yml").write_text(MODULES)

    def lines(targets, resets):
        groups = [{"targets": [address.format(site.address)], "labels": {"member": str(number), "module": module}}
                  for number, (module, address) in enumerate(targets)]
        with ExitStack() as stack:
            directory = tmp_path / f"{GROUPS.index(targets)}-{resets}"
            directory.mkdir()
            (directory / "targets.json").write_text(json.dumps(groups))
            node = Cluster(stack, directory, binary, "--watch.file=targets.json", "--probe.config-file=../modules.yml",
                           "--watch.interval=1s", f"--watch.reset-connections={resets}",
                           names="a", launcher=lambda _: prober.launcher, hosts=[prober.address])
            node.wait_for({str(number): "up" for number in range(len(targets))})
            time.sleep(15)
            # The end of the process breaks off a probe.
            logged = servers.new_lines()
        time.sleep(2)
        servers.new_lines()
        return Counter(logged)

    for targets in GROUPS:
        before, after = lines(targets, "false"), lines(targets, "true")
        print(targets, before, after, sep="\n")
        assert before and set(after) <= set(before)


@pytest.mark.parametrize("round_trip", [0, 0.02])
def test_by_default_haproxy_in_tcp_mode_counts_no_abort(round_trip, cleanup, tmp_path, binary):
    prober, site = Sites(cleanup, tmp_path, "ab", round_trip=round_trip).hosts.values()
    servers = LoggingServers(cleanup, site, accept_late=False)
    servers.start_haproxy(cleanup)
    (tmp_path / "modules.yml").write_text(MODULES)
    targets = [("http", "http", HTTP), ("web", "http", HTTP), ("web", "https", HTTPS), ("web", "https", HTTP2)] * 10
    groups = [{"targets": [f"{scheme}://{site.address}:{port + 1000}/"], "labels": {"member": str(number), "module": module}}
              for number, (module, scheme, port) in enumerate(targets)]
    (tmp_path / "targets.json").write_text(json.dumps(groups))
    node = Cluster(cleanup, tmp_path, binary, "--watch.file=targets.json", "--probe.config-file=modules.yml", "--watch.interval=1s",
                   names="a", launcher=lambda _: prober.launcher, hosts=[prober.address])
    node.wait_for({str(number): "up" for number in range(len(targets))})

    def endings():
        found = Counter(re.findall(r"^ended (\d+) (..)$", servers.log("haproxy"), re.MULTILINE))
        assert found.total() >= 800
        return found
    found = eventually(endings)
    print(found)
    # The first letter says who has broken the connection off, and C is the client.
    assert not [state for _, state in found if state.startswith("C")], found


def test_probes_of_one_http2_server_do_not_use_up_the_local_ports(cleanup, tmp_path, binary):
    """The side that closes first keeps its port for a minute. The prober's network namespace has only 200 ports."""
    prober, site = Sites(cleanup, tmp_path, "ab", round_trip=0.1).hosts.values()
    LoggingServers(cleanup, site, accept_late=False)
    subprocess.run([*prober.launcher, "sh", "-c", "echo 40000 40199 >/proc/sys/net/ipv4/ip_local_port_range"], check=True)
    (tmp_path / "modules.yml").write_text(MODULES)
    (tmp_path / "targets.json").write_text(json.dumps([{"targets": [f"https://{site.address}:{HTTP2}/{number}" for number in range(50)]}]))
    node = Cluster(cleanup, tmp_path, binary, "--watch.file=web=targets.json", "--probe.config-file=modules.yml",
                   "--watch.reset-connections=false", names="a", launcher=lambda _: prober.launcher, hosts=[prober.address])

    def have_succeeded():
        assert node.metrics().get('quorum_target_probes_total{result="up"}', 0) >= 300
    eventually(have_succeeded, pause=2)
    assert node.metrics().get('quorum_target_probes_total{result="none"}', 0) == 0
