"""A bare domain redirects to `www`, and both have several addresses."""

import http.server
import itertools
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
        self.send_header("Location", f"http://{self.server.location()}/")
        self.send_header("Content-Length", "0")
        self.end_headers()

    def log_message(self, *words: object) -> None:
        pass


def probe(stack: ExitStack, network: Network, binary: Path, faults: dict[str, int | str],
          names: dict[str, list[str]] | None = None) -> tuple[str, list[str]]:
    """The command's output, and the addresses that it has asked. The redirects lead to each of `names` in turn."""
    names = names or {"www.shop.test": WWW}
    hosts = {"shop.test": BARE} | names
    (network.directory / "hosts").write_text("".join(f"{one} {name}\n" for name in hosts for one in hosts[name]))
    server = serve(stack, http.server.ThreadingHTTPServer(("", 80), Site))
    turns = itertools.cycle(names)
    server.faults, server.asked, server.location = faults, [], lambda: next(turns)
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


@pytest.mark.parametrize("pools", [1, 200])
@pytest.mark.parametrize("broken", [1, 2])
def test_each_redirect_may_lead_to_another_name(cleanup: ExitStack, network: Network, binary: Path, pools: int, broken: int) -> None:
    names = {f"n{number}.shop.test": [f"127.1.{number % pools}.{last}" for last in (1, 2)] for number in range(200)}
    output, asked = probe(cleanup, network, binary, {one: 503 for pool in names.values() for one in pool[:broken]}, names)
    assert output.endswith("\nup\n") == (broken == 1), output
    # Two probes, and in each two runs for an address of the first host.
    assert len([one for one in asked if one not in BARE]) <= 2 * 2 * len(BARE)
