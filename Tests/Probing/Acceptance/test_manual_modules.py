"""The modules that docs/probes.md shows for a mail server and for a name server."""

import os
import re
import subprocess
from pathlib import Path

import pytest
from programs import HOST, bundled, eventually, free_addresses, start
from receivers import MailServer


def probe(binary: Path, directory: Path, module: str, target: str, **variables: str) -> subprocess.CompletedProcess:
    (modules,) = re.findall(r"(?s)## Common modules.*?```yaml\n(.*?)```", bundled("docs/probes.md", {}))
    (directory / "modules.yml").write_text(modules)
    return subprocess.run([binary, "probe", target, f"--module={module}", "--probe.config-file=modules.yml", "--timeout=1m"], cwd=directory,
                          capture_output=True, text=True, timeout=150, env=os.environ | variables)


@pytest.mark.parametrize(("records", "status"), [
    (["--host-record=shop.example,192.0.2.1"], 0), (["--host-record=web.example,192.0.2.1", "--cname=shop.example,web.example"], 0),
    (["--mx-host=shop.example,mail.example"], 1), ([], 1),
], ids=["address", "alias", "only other records", "no name"])
def test_the_name_server_must_have_the_address(binary, tmp_path, cleanup, records, status):
    (address,) = free_addresses(1)
    start(cleanup, tmp_path, "dnsmasq", "dnsmasq", "--no-daemon", "--conf-file=/dev/null", "--no-resolv", "--no-hosts", "--bind-interfaces",
          f"--listen-address={HOST}", f"--port={address.split(':')[1]}", "--local=/example/", *records)

    def has_started():
        assert "started" in (tmp_path / "dnsmasq.log").read_text()
    eventually(has_started, pause=0.05)
    result = probe(binary, tmp_path, "zone", address)
    assert result.returncode == status, result.stdout + result.stderr


def test_the_mail_server_must_have_a_valid_certificate(binary, tmp_path, cleanup):
    server = MailServer(cleanup, tmp_path)
    trusted = probe(binary, tmp_path, "smtp", server.address, SSL_CERT_FILE=str(server.authority))
    assert trusted.returncode == 0, trusted.stdout + trusted.stderr
    untrusted = probe(binary, tmp_path, "smtp", server.address)
    assert untrusted.returncode == 1 and "certificate" in untrusted.stdout
