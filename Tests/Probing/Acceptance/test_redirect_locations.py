"""The built-in probe follows a redirect as a visitor's browser does. A module of the user's has blackbox_exporter's verdict."""

import http.server
import subprocess
from collections.abc import Callable
from contextlib import ExitStack
from pathlib import Path
from urllib.parse import parse_qsl, urlencode, urlsplit

import pytest
from network import Network, ip
from programs import eventually, fetch, samples, serve
from target_servers import start_blackbox_exporter

REMOTE: str = "10.7.0.1"
HOSTS: str = f"127.0.0.1 localhost app.localhost own.test\n{REMOTE} shop.test xn--bcher-kva.test\n"
MODULES: str = "modules: {own: {prober: http}, post: {prober: http, http: {method: POST, body: a, headers: {Content-Type: text/plain}}}}"


class Site(http.server.BaseHTTPRequestHandler):
    """It redirects to the parameter `to`. Otherwise it demands that the request has the headers that the parameters name."""

    def do_GET(self) -> None:
        query = dict(parse_qsl(urlsplit(self.path).query, keep_blank_values=True))
        self.rfile.read(int(self.headers.get("Content-Length", 0)))
        if "to" in query:
            self.send_response(int(query["status"]))
            self.send_header("Location", query["to"])
        else:
            self.send_response(200 if all(self.headers.get(name, "") == value for name, value in query.items()) else 404)
        self.send_header("Content-Length", "0")
        self.end_headers()

    def do_POST(self) -> None:
        self.do_GET()

    def log_message(self, *words: object) -> None:
        pass


def redirect(to: str, site: str = "shop.test", status: int = 302) -> str:
    return f"http://{site}/?{urlencode({'to': to, 'status': status})}"


@pytest.fixture(scope="module")
def probe(stack: ExitStack, network: Network, binary: Path) -> Callable[..., str]:
    ip(f"address add {REMOTE}/32 dev lo")
    (network.directory / "hosts").write_text(HOSTS)
    (network.directory / "modules.yml").write_text(MODULES)
    for port in (80, 3000):
        serve(stack, http.server.ThreadingHTTPServer(("", port), Site))

    def run(url: str, *flags: str) -> str:
        command = [*network.launcher, binary, "probe", url, "--timeout=60s", "--probe.config-file=modules.yml", *flags]
        return subprocess.run(command, cwd=network.directory, capture_output=True, text=True, timeout=150).stdout
    return run


@pytest.fixture(scope="module")
def blackbox_exporter(stack: ExitStack, network: Network, probe: Callable[..., str]) -> str:
    return start_blackbox_exporter(stack, network.directory, network.launcher, "modules.yml")


# A target, and whether it is up with the built-in probe and with a module.
CASES: dict[str, tuple[str, bool, bool]] = {
    "a default port": (redirect("http://shop.test:80/?Host=shop.test"), True, False),
    "a default port, and then a path": (redirect(redirect("/?Host=shop.test", "shop.test:80")), True, False),
    "another port": (redirect("http://shop.test:3000/?Host=shop.test:3000"), True, True),
    "to localhost": (redirect("http://localhost:3000/"), False, True),
    "to a name below localhost": (redirect("//app.localhost:3000/"), False, True),
    "to a loopback address": (redirect("http://127.0.0.2:3000/"), False, True),
    "to the unspecified address": (redirect("http://0.0.0.0:3000/"), False, True),
    "to a name that resolves to loopback": (redirect("http://own.test:3000/"), True, True),
    "from localhost": (redirect("http://127.0.0.1:3000/", "localhost"), True, True),
    "from a name that resolves to loopback": (redirect("http://localhost:3000/", "own.test"), True, True),
    "from loopback, by way of a remote site": (redirect(redirect("http://localhost:3000/"), "127.0.0.1"), True, True),
    "to an escaped name": (redirect("http://b%C3%BCcher.test/?Host=xn--bcher-kva.test"), True, True),
}


@pytest.mark.parametrize("name", CASES)
def test_a_location(name: str, probe: Callable[..., str], blackbox_exporter: str) -> None:
    url, is_up, is_up_with_module = CASES[name]
    for flags, expected in ([], is_up), (["--module=own"], is_up_with_module):
        output = probe(url, *flags)
        assert ("\nup\n" if expected else "\ndown: ") in output, output
    theirs = eventually(lambda: fetch(f"http://{blackbox_exporter}/probe?{urlencode({'module': 'own', 'target': url})}"))
    assert samples(theirs)["probe_success"] == is_up_with_module


def test_a_redirect_to_loopback_is_explained(probe: Callable[..., str]) -> None:
    output = probe(redirect("http://localhost:3000/secret"))
    assert output.endswith("down: invalid redirect\nstatus 302 leads to localhost:3000, which is each visitor's own machine\n"), output


@pytest.mark.parametrize(("status", "kind"), [(303, ""), (307, "text/plain")])
def test_the_type_of_a_body_goes_with_the_body(status: int, kind: str, probe: Callable[..., str]) -> None:
    output = probe(redirect(f"/?Content-Type={kind}", status=status), "--module=post")
    assert output.endswith("\nup\n"), output
