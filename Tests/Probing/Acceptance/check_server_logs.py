"""A probe that ends with a reset makes nginx, sshd and PostgreSQL log no line that an orderly close does not. It needs root."""

import json
import time
from collections import Counter
from contextlib import ExitStack

import pytest
from logging_servers import HTTP, HTTP2, HTTPS, POSTGRES, SSH, LoggingServers
from programs import Cluster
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
