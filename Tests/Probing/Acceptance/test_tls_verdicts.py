"""Certificates and handshakes for which OpenSSL's defaults would give a wrong verdict."""

import json
import os
import socketserver
import ssl
import subprocess
from contextlib import suppress

import pytest
from hellos import DHE_SUITES, ECDHE_SUITES, offered_suites
from programs import serve

NAMED = "-addext subjectAltName=DNS:db.lab.test"
KEYS = {"rsa": "RSA -pkeyopt rsa_keygen_bits:1024", "ed25519": "ED25519",
        **{curve: f"EC -pkeyopt ec_paramgen_curve:{curve}" for curve in ("P-256", "P-384", "P-521")}}


@pytest.fixture(scope="module")
def directory(tmp_path_factory):
    made = tmp_path_factory.mktemp("verdicts")
    for name, algorithm in {**KEYS, "root": KEYS["rsa"]}.items():
        openssl(made, f"genpkey -out {name}.key -algorithm {algorithm}")
    return made


def openssl(directory, words):
    subprocess.run(["openssl", *words.split()], cwd=directory, check=True, capture_output=True)


@pytest.fixture
def issue(directory):
    def issue(leaf=NAMED, root="", key="rsa", name="leaf"):
        openssl(directory, f"req -x509 -key root.key -out root.pem -subj /CN=root {root}")
        openssl(directory, f"req -x509 -key {key}.key -out leaf.pem -subj /CN={name} -CA root.pem -CAkey root.key {leaf}")
    return issue


@pytest.fixture
def start_server(cleanup, directory):
    def start(flags="", key="rsa"):
        command = f"openssl s_server -www -accept 127.0.0.1:0 -cert leaf.pem -key {key}.key -cipher ALL:@SECLEVEL=0 {flags}"
        server = cleanup.enter_context(subprocess.Popen(command.split(), cwd=directory, stdout=subprocess.PIPE, text=True))
        cleanup.callback(server.kill)
        return next(line for line in server.stdout if line.startswith("ACCEPT")).split(":")[1].strip()
    return start


@pytest.fixture
def expect(binary, directory):
    """Probes a port. `problem` is None for success. Only the built-in module `http` accepts a common name."""
    def expect(port, problem, module="own", environment=None, **options):
        http = {"tls_config": {"server_name": "db.lab.test", **options}, "fail_if_body_not_matches_regexp": ["</HTML>"]}
        (directory / "modules.yml").write_text(json.dumps({"modules": {"own": {"prober": "http", "http": http}}}))
        words = [f"https://127.0.0.1:{port}", "--probe.config-file=modules.yml"] if module == "own" else [f"https://localhost:{port}"]
        result = subprocess.run([binary, "probe", *words, f"--module={module}", "--timeout=60s"],
                                cwd=directory, env={**os.environ, "SSL_CERT_FILE": "root.pem", **(environment or {})},
                                stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, timeout=150)
        assert result.returncode == (1 if problem else 0) and (problem or "") in result.stdout, result.stdout
    return expect


@pytest.mark.parametrize("leaf, root, problem", [
    (f"{NAMED} -sha1", "", None),
    (f"{NAMED} -sigopt rsa_padding_mode:pss", "", None),
    (f"{NAMED} -md5", "", "too weak"),
    (NAMED, "-md5", None),
    ("-addext subjectAltName=DNS:d*.lab.test", "", "Hostname mismatch"),
    ("-addext subjectAltName=DNS:*.lab.test", "-addext nameConstraints=excluded;DNS:DB.Lab.test", "excluded"),
    ("-addext subjectAltName=DNS:*.lab.test", "-addext nameConstraints=excluded;DNS:a.db.lab.test", None),
])
def test_a_chain_has_its_verdict(issue, start_server, expect, leaf, root, problem):
    issue(leaf, root)
    expect(start_server(), problem)


@pytest.mark.parametrize("leaf, root, module, problem", [
    ("", "", "http", None),
    ("", "", "own", "Hostname mismatch"),
    ("-addext subjectAltName=IP:127.0.0.1", "", "http", "Hostname mismatch"),
    ("", "-addext nameConstraints=permitted;DNS:lab.test", "http", "is refused"),
])
def test_the_common_name_counts_only_alone_and_for_the_built_in_probe(issue, start_server, expect, leaf, root, module, problem):
    issue(leaf, root, name="localhost")
    expect(start_server(), problem, module, server_name="localhost")


@pytest.mark.parametrize("blank", ["\n", " \r\n\n"])
def test_a_blank_line_inside_a_ca_is_ignored(issue, start_server, expect, directory, blank):
    issue()
    lines = (directory / "root.pem").read_text().splitlines(keepends=True)
    (directory / "root.pem").write_text("".join([*lines[:3], blank, *lines[3:]]))
    port = start_server()
    expect(port, None)
    expect(port, None, ca_file="root.pem")


def test_a_certificate_may_have_120_kib(issue, start_server, expect):
    issue(f"{NAMED} -addext nsComment={'x' * (120 << 10)}")
    expect(start_server("-no_ticket"), None)


@pytest.mark.parametrize("policy, problem", [(None, "policy"), ("1.2.3.5", "policy"), ("1.2.3.4", None)])
def test_an_intermediate_may_require_a_policy(issue, start_server, expect, directory, policy, problem):
    issue()
    openssl(directory, "req -x509 -key P-256.key -out middle.pem -subj /CN=middle -CA root.pem -CAkey root.key "
                       "-addext policyConstraints=critical,requireExplicitPolicy:0 -addext certificatePolicies=1.2.3.4")
    own = f"-addext certificatePolicies={policy}" if policy else ""
    openssl(directory, f"req -x509 -key rsa.key -out leaf.pem -subj /CN=leaf -CA middle.pem -CAkey P-256.key {NAMED} {own}")
    expect(start_server("-cert_chain middle.pem"), problem)


def test_a_leading_dot_is_no_wildcard(issue, start_server, expect):
    issue()
    expect(start_server(), "Hostname mismatch", server_name=".lab.test")


@pytest.mark.parametrize("flags, key", [
    ("-tls1", "rsa"),
    ("-tls1_1", "P-256"),
    ("-tls1_2 -sigalgs RSA+SHA1", "rsa"),
    ("-tls1_2 -cipher AES256-SHA:@SECLEVEL=0 -no_etm", "rsa"),
    ("-tls1_2 -cipher ECDHE-ECDSA-CHACHA20-POLY1305:@SECLEVEL=0", "ed25519"),
    ("-tls1_2", "P-521"),
    ("-ciphersuites TLS_AES_256_GCM_SHA384 -groups P-521", "P-384"),
    ("-groups P-256", "rsa"),
    ("-groups P-384", "ed25519"),
])
def test_old_and_rare_algorithms_work_on_both_sides(issue, start_server, expect, flags, key):
    issue(key=key)
    expect(start_server(f"{flags} -Verify 1", key), None, min_version="TLS10", cert_file="leaf.pem", key_file=f"{key}.key")


@pytest.mark.parametrize("ciphers", ["aNULL", "eNULL"])
def test_other_ciphers_are_not_offered(issue, start_server, expect, ciphers):
    issue()
    expect(start_server(f"-tls1_2 -cipher {ciphers}:@SECLEVEL=0"), "no cipher in common", insecure_skip_verify=True)


def test_no_dhe_suite_is_offered(cleanup, expect):
    offered = set()
    server = serve(cleanup, socketserver.ThreadingTCPServer(("127.0.0.1", 0), lambda line, *_: offered.update(offered_suites(line))))
    expect(server.server_address[1], "TLS", insecure_skip_verify=True)
    assert offered >= ECDHE_SUITES and not offered & DHE_SUITES


@pytest.mark.parametrize("version, usage, problem", [
    ("-tls1_2", "keyEncipherment", None),
    ("-tls1_3", "keyEncipherment", None),
    ("-tls1_3", "cRLSign", "purpose"),
])
def test_a_key_usage_for_tls_needs_no_digital_signature(issue, start_server, expect, version, usage, problem):
    issue(f"{NAMED} -addext keyUsage={usage} -addext extendedKeyUsage=serverAuth")
    expect(start_server(version), problem)


def test_the_machines_configuration_of_openssl_is_ignored(issue, start_server, expect, directory):
    issue()
    (directory / "openssl.cnf").write_text("openssl_conf = all\n[all]\nalg_section = only\n[only]\ndefault_properties = fips=yes\n")
    expect(start_server(), None, environment={"OPENSSL_CONF": "openssl.cnf"})


def test_an_encrypted_key_asks_for_no_password(issue, start_server, binary, directory):
    issue()
    openssl(directory, "pkey -in rsa.key -out locked.key -aes128 -passout pass:secret")
    (directory / "locked.yml").write_text("modules: {own: {prober: http, http: {tls_config: {cert_file: leaf.pem, key_file: locked.key}}}}")
    command = [binary, "probe", f"https://127.0.0.1:{start_server()}", "--module=own", "--probe.config-file=locked.yml", "--timeout=60s"]
    output = subprocess.run(command, cwd=directory, input="secret\n", stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True,
                            start_new_session=True, timeout=150).stdout
    assert "pass phrase" not in output and "certificate and key" in output


@pytest.mark.parametrize("cut", [0, 2, 5, 20])
def test_a_body_may_end_without_close_notify_but_not_inside_a_record(issue, expect, cleanup, directory, cut):
    issue()
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.set_ciphers("DEFAULT:@SECLEVEL=0")
    context.load_cert_chain(directory / "leaf.pem", directory / "rsa.key")

    def handle(plain, *_):
        with suppress(OSError), context.wrap_socket(plain, server_side=True) as client:
            client.recv(65536)
            client.sendall(b"HTTP/1.0 200 OK\r\n\r\n<HTML></HTML>")
            os.write(client.fileno(), (b"\x17\x03\x03\x00\x40" + bytes(64))[:cut])
    server = serve(cleanup, socketserver.ThreadingTCPServer(("127.0.0.1", 0), handle))
    expect(server.server_address[1], "in the middle of a TLS record" if cut else None)
