"""A bare domain redirects to `www`, and both have several addresses."""

import http.server
import subprocess
from contextlib import ExitStack
from pathlib import Path

import pytest

from network import Network
from programs import serve

BARE: list[str] = [f"127.0.1.{number}" for number in range(1, 4)]
WWW: list[str] = [f"127.0.2.{number}" for number in range(1, 4)]


class Site(http.server.BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        address = self.connection.getsockname()[0]
        self.server.asked.append(address)
        fault = self.server.faults.get(address)
        if fault == "hangs":
            self.rfile.read(1)
            return
        self.send_response(fault or (301 if address in BARE else 200))
        self.send_header("Location", "http://www.shop.test/")
        self.send_header("Content-Length", "0")
        self.end_headers()

    def log_message(self, *words: object) -> None:
        pass


def probe(stack: ExitStack, network: Network, binary: Path, faults: dict[str, int | str]) -> tuple[str, list[str]]:
    """The command's output, and the addresses that it has asked."""
    (network.directory / "hosts").write_text("".join(f"{one} {'www.' * (one in WWW)}shop.test\n" for one in BARE + WWW))
    server = serve(stack, http.server.ThreadingHTTPServer(("", 80), Site))
    server.faults, server.asked = faults, []
    command = [*network.launcher, binary, "probe", "http://shop.test/", "--label=quorum_follow_redirects=true", "--timeout=8s"]
    return subprocess.run(command, capture_output=True, text=True, timeout=150).stdout, server.asked


@pytest.mark.parametrize("faults", [{WWW[0]: 503}, {WWW[0]: "hangs"}, dict.fromkeys(BARE[:2] + WWW[:2], 503)])
def test_one_working_address_of_each_host_is_enough(cleanup: ExitStack, network: Network, binary: Path, faults: dict) -> None:
    output, asked = probe(cleanup, network, binary, faults)
    assert output.endswith("\nup\n") and asked.count(WWW[0]) >= 1, output
    assert set(asked) & set(WWW) - set(faults), asked


def test_a_dead_site_is_not_asked_for_each_pair_of_addresses(cleanup: ExitStack, network: Network, binary: Path) -> None:
    output, asked = probe(cleanup, network, binary, dict.fromkeys(WWW, 503))
    assert "status 503 from http://www.shop.test" in output
    # The command probes twice, with and without gzip.
    assert set(asked) == set(BARE + WWW) and sum(map(asked.count, WWW)) == 2 * (len(BARE) + len(WWW) - 1)
