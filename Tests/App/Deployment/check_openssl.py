"""The program with each OpenSSL that its Debian package accepts. For `make test-versions`; it needs `micromamba`."""

# Which OpenSSL a build has:
# - A new OpenSSL does not change `--version`. `grep '= OpenSSL' /usr/share/doc/quorum-exporter/THIRD-PARTY-NOTICES` shows which OpenSSL
#   package the archive was built with. The container image has the same file.

import json
import socket
import ssl
import subprocess
import urllib.request
from pathlib import Path

import pytest

from alertmanagers import Alertmanager, Webhook
from programs import HOST, ROOT, eventually, free_addresses, start


def versions():
    """The oldest and the newest of each 3.x series that conda-forge has, and that of Ubuntu 22.04."""
    found = json.loads(subprocess.check_output(["micromamba", "search", "--channel=conda-forge", "--json", "openssl=3"], timeout=600))
    numbers = {tuple(map(int, one["version"].split("."))) for one in found["result"]["pkgs"]}
    ends = {end(one for one in numbers if one[1] == minor) for _, minor, _ in numbers for end in (min, max)}
    assert {0, 5} <= {minor for _, minor, _ in ends}, "the series of Debian 12 and 13 are missing"
    return [".".join(map(str, one)) for one in sorted(ends | {(3, 0, 2)})]


@pytest.fixture(params=versions())
def libraries(request):
    prefix = ROOT / ".build-openssl" / request.param
    if not (prefix / "lib/libssl.so.3").exists():
        subprocess.run(["micromamba", "create", "--yes", "--quiet", "--no-deps", f"--prefix={prefix}", "--channel=conda-forge",
                        f"openssl=={request.param}"], check=True, timeout=600)
    return (prefix / "lib").resolve()


def test_two_nodes_meet_serve_probe_and_page_over_tls(cleanup, tmp_path, binary, libraries):
    program = ["env", f"LD_LIBRARY_PATH={libraries}", "SSL_CERT_FILE=authority.pem", binary]
    for words in [["create-authority"], *(["issue", name, f"--address={HOST}"] for name in "ab")]:
        subprocess.run([*program, "certificates", *words], cwd=tmp_path, check=True, timeout=150)
    own = {"cert_file": f"{tmp_path}/a.pem", "key_file": f"{tmp_path}/a.key"}
    mutual = {"client_auth_type": "RequireAndVerifyClientCert", "client_ca_file": f"{tmp_path}/authority.pem"}
    web, peers = (dict(zip("ab", free_addresses(2), strict=True)) for _ in range(2))
    targets = [{"targets": [f"https://{web['b']}/-/{name}"], "labels": {"member": name}} for name in ["healthy", "absent"]]
    for name, content in {"web": {"tls_server_config": own}, "api": {"tls_server_config": own | mutual}, "targets": targets,
                          "client": {"tls_config": own | {"ca_file": f"{tmp_path}/authority.pem"}}}.items():
        (tmp_path / f"{name}.yml").write_text(json.dumps(content))
    webhook, flags = Webhook(cleanup), ["--cluster.listen-address=", "--web.config.file=../api.yml"]
    alertmanager = Alertmanager(cleanup, tmp_path / "alertmanager", webhook, flags=flags)
    nodes = [start(
        cleanup, tmp_path, name, *program, "serve", f"--cluster.member={name}", f"--storage.path={name}", f"--admin.socket={name}.socket",
        f"--web.listen-address={web[name]}", "--web.config.file=web.yml", f"--cluster.listen-address={peers[name]}",
        "--cluster.initial-members=" + ",".join(map("=".join, peers.items())), f"--cluster.tls-certificate={name}.pem",
        f"--cluster.tls-key={name}.key", "--cluster.tls-authority=authority.pem", "--watch.file=targets.yml", "--watch.interval=1s",
        f"--alert.alertmanager=https://{alertmanager.address}", "--alert.alertmanager-config-file=client.yml", "--alert.for=0s",
    ) for name in "ab"]
    trust = urllib.request.HTTPSHandler(context=ssl.create_default_context(cafile=tmp_path / "authority.pem"))
    client = urllib.request.build_opener(urllib.request.ProxyHandler({}), trust)

    def has_verdicts():
        with client.open(f"https://{web['a']}/api/v1/targets", timeout=30) as response:
            found = {one["name"]: (one["state"], one.get("reason")) for one in json.load(response)["targets"]}
        assert found == {"healthy": ("up", None), "absent": ("down", "status 404")}, (tmp_path / "a.log").read_text()
    eventually(has_verdicts, seconds=60)
    webhook.wait_for("firing", "QuorumServerDown", "absent")
    assert f"{libraries}/libssl.so.3" in Path(f"/proc/{nodes[0].pid}/maps").read_text(), "this program has another OpenSSL"


def probe_of_renewed_ca(stack, directory, binary, libraries, renewal, server=("openssl", "s_server")):
    """The server's certificate names the serial number and the key identifier of its CA, which is then issued again with `renewal`."""
    new_key = "-newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes"
    (directory / "leaf.cnf").write_text(f"subjectAltName=IP:{HOST}\nauthorityKeyIdentifier=keyid,issuer:always\n")
    for words in [f"req -x509 {new_key} -keyout ca.key -out ca.pem -subj /CN=ca -set_serial 1",
                  f"req {new_key} -keyout leaf.key -out leaf.csr -subj /CN=leaf",
                  "x509 -req -in leaf.csr -out leaf.pem -CA ca.pem -CAkey ca.key -extfile leaf.cnf",
                  f"req -x509 -key ca.key -out ca.pem -subj /CN=ca {renewal}"]:
        subprocess.run(["openssl", *words.split()], cwd=directory, check=True, capture_output=True)
    [address] = free_addresses(1)
    start(stack, directory, "server", *server, "-www", "-accept", address, "-cert", "leaf.pem", "-key", "leaf.key")
    eventually(lambda: socket.create_connection(tuple(address.split(":"))).close(), pause=0.05)
    command = ["env", f"LD_LIBRARY_PATH={libraries}", "SSL_CERT_FILE=ca.pem", binary, "probe", f"https://{address}/", "--timeout=60s"]
    return subprocess.run(command, cwd=directory, capture_output=True, text=True, timeout=150)


@pytest.mark.parametrize("renewal", ["-set_serial 2", "-set_serial 1 -addext subjectKeyIdentifier=0102"], ids=["serial", "identifier"])
def test_a_ca_may_be_renewed_with_its_key(cleanup, tmp_path, binary, libraries, renewal):
    result = probe_of_renewed_ca(cleanup, tmp_path, binary, libraries, renewal)
    assert result.returncode == 0, result.stdout


def test_a_server_may_insist_on_a_post_quantum_key(cleanup, tmp_path, binary, libraries):
    if int(libraries.parent.name.split(".")[1]) < 5:
        pytest.skip("OpenSSL has ML-KEM from 3.5 on")
    server = [libraries.parent / "bin/openssl", "s_server", "-tls1_3", "-groups", "X25519MLKEM768"]
    result = probe_of_renewed_ca(cleanup, tmp_path, binary, libraries, "-set_serial 1", server)
    assert result.returncode == 0, result.stdout
