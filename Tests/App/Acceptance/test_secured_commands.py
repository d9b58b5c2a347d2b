"""Commands against a web port with TLS, a password and client certificates, and behind a proxy."""

import http.server
import ipaddress
import json
import re
import subprocess
import textwrap

import pytest
from programs import HOST, ROOT, Cluster, eventually, request, serve

SECRET_HASH = "$2y$04$abcdefghijklmnopqrstuu2r9OfJnfCsdneAXAGHnS4UpFFP8WIrW"
TLS = {"ca_file": "authority.pem", "cert_file": "alice.pem", "key_file": "alice.key"}


def run(binary, *words, cwd=None):
    return subprocess.run([binary, *words], cwd=cwd, capture_output=True, text=True, timeout=150)


def expect(status, text, binary, *words):
    result = run(binary, *words)
    assert result.returncode == status and text in result.stdout + result.stderr, result
    assert "hunter" not in result.stdout + result.stderr


def wait_until_up(cluster):
    def check():
        assert cluster.run("status").returncode == 0
    eventually(check, pause=0.1)


@pytest.fixture(scope="module")
def secured(stack, tmp_path_factory, binary):
    directory = tmp_path_factory.mktemp("secured")
    for words in ["create-authority --cluster.name=test", f"issue a --address=a.example --address={HOST}", "issue alice --client"]:
        run(binary, "certificates", *words.split(), cwd=directory).check_returncode()
    tls = {"cert_file": "a.pem", "key_file": "a.key", "client_auth_type": "RequireAndVerifyClientCert", "client_ca_file": "authority.pem"}
    (directory / "web.yml").write_text(json.dumps({"tls_server_config": tls, "basic_auth_users": {"alice": SECRET_HASH}}))
    cluster = Cluster(stack, directory, binary, "--web.config.file=web.yml", names="a")
    wait_until_up(cluster)
    return cluster


@pytest.mark.parametrize(("command", "text"), [("status", "leader"), ("members list", "voter"), ("watch list", "targets")])
def test_the_documented_client_file_opens_the_port(secured, binary, command, text):
    example = re.search(r"`client.yml`:\n\n(.*?)\n\n", (ROOT / "docs/security.md").read_text(), re.DOTALL)[1]
    (secured.directory / "client.yml").write_text(textwrap.dedent(example))
    (secured.directory / "password").write_text("secret\n")
    flags = ["--json", "--url", f"https://{secured.web['a']}", "--http.config.file", secured.directory / "client.yml"]
    expect(0, text, binary, *command.split(), *flags)


@pytest.mark.parametrize(("prefix", "client", "status", "text"), [
    ("http://", {}, 1, "wants TLS; use https://"),
    ("https://", {}, 1, "see tls_config"),
    ("https://", {"tls_config": TLS | {"server_name": "b.example"}}, 1, "b.example"),
    ("https://", {"tls_config": {"ca_file": "authority.pem"}}, 1, "certificate"),
    ("https://", {"tls_config": TLS}, 1, "wants a password; give basic_auth"),
    ("https://", {"tls_config": TLS, "basic_auth": {"username": "alice", "password": "hunter"}}, 1, "refuses the credentials"),
    ("https://", {"tls_config": {"ca_file": "missing.pem"}}, 2, "ca_file"),
    ("https://", {"password": "hunter"}, 2, "wrong.yml:1"),
    ("https://alice:hunter@", {}, 2, "belongs in --http.config.file"),
])
def test_a_failure_names_its_cause(secured, binary, prefix, client, status, text):
    (secured.directory / "wrong.yml").write_text(json.dumps(client))
    for command in [["status"], ["watch", "list"]]:
        expect(status, text, binary, *command, "--url", prefix + secured.web["a"], "--http.config.file", secured.directory / "wrong.yml")


@pytest.mark.parametrize(("flags", "warns"), [
    ("127.0.3.2:1", True), ("HOST:1", False), ("127.0.3.2:1 --web.external-url=https://proxy.example", False)])
def test_a_link_that_the_certificate_does_not_cover_gets_a_hint(secured, binary, flags, warns):
    words = flags.replace("HOST", HOST).split()
    result = run(binary, "check-config", "--web.config.file=web.yml", "--web.listen-address", *words, cwd=secured.directory)
    assert result.returncode == 0
    assert ("Set --web.external-url, such as https://a.example:1" in result.stdout + result.stderr) == warns


def test_status_works_behind_a_proxy_that_chunks(start_cluster, cleanup, binary):
    cluster = start_cluster(names="a")

    class Proxy(http.server.BaseHTTPRequestHandler):
        protocol_version = "HTTP/1.1"

        def do_GET(self):
            status, _, text = request(f"http://{cluster.web['a']}{self.path.removeprefix('/quorum')}")
            self.send_response(status)
            self.send_header("Transfer-Encoding", "chunked")
            self.end_headers()
            for chunk in [text.encode()[:9], text.encode()[9:], b""]:
                self.wfile.write(b"%x\r\n%s\r\n" % (len(chunk), chunk))

    wait_until_up(cluster)
    proxy = serve(cleanup, http.server.ThreadingHTTPServer(("127.0.0.1", 0), Proxy))
    expect(0, "leader", binary, "status", "--json", "--url", f"localhost:{proxy.server_port}/quorum/")


NSS_MODULE = """
#include <netdb.h>
#include <nss.h>
int _nss_test_gethostbyname4_r(char *name, struct gaih_addrtuple **found, char *buffer, size_t size, int *error, int *h_error, int *ttl) {
    *found = (struct gaih_addrtuple *)buffer;
    **found = (struct gaih_addrtuple){.name = name, .family = AF_INET, .addr = {htonl(ADDRESS)}};
    return NSS_STATUS_SUCCESS;
}
"""


def test_status_finds_a_name_that_only_nss_knows(network, start_cluster, tmp_path, binary):
    cluster = start_cluster(names="a")
    wait_until_up(cluster)
    host, port = cluster.web["a"].split(":")
    build = ["clang", "-shared", "-fPIC", f"-DADDRESS={int(ipaddress.ip_address(host))}", "-o", tmp_path / "libnss_test.so.2", "-xc", "-"]
    subprocess.run(build, input=NSS_MODULE, text=True, check=True)
    (tmp_path / "nsswitch.conf").write_text("hosts: test\n")
    script = 'mount --bind "$0/nsswitch.conf" /etc/nsswitch.conf && LD_LIBRARY_PATH="$0" exec "$@"'
    expect(0, "leader", *network.launcher, "sh", "-c", script, tmp_path, binary, "status", "--json", "--url", f"http://nss.test:{port}")
