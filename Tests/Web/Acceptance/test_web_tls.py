"""Real handshakes with a node's web port. A client counts as admitted when its request gets a response."""

# Settings that are off by accident:
# - A template with an unset variable, or a typo, must not leave a port open. So a node does not start in these cases, and `check-config`
#   fails:
#   - In the web configuration, `basic_auth_users`, `client_auth_type` or `client_allowed_sans` is empty, or `tls_server_config` has no
#     certificate. A running node keeps its former configuration.
#   - `--web.config.file`, `--web.listen-address` or `--cluster.tls-certificate` is not set, but its key or its variable is there and empty.
#   - One of those three options is not set, but a variable looks like a misspelling of it, such as `QUORUM_WEB_CONFIGFILE`.
# - If you do not want the protection, remove the key or the variable.
#
# Client certificates:
# - The node treats each certificate in `client_ca_file` as a trust anchor, even if it is not a root. So if you list only an intermediate
#   CA, the node admits the clients of that CA, and not those of other CAs under the same root.
# - `client_allowed_sans` compares whole names, without wildcards. It protects nothing with `RequireAnyClientCert`, because anyone can make
#   a certificate with an allowed name.
# - A connection that is already open stays open when its client's certificate expires. After you change `client_ca_file`,
#   `client_auth_type` or `client_allowed_sans`, each client has to connect again.
#
# Headers:
# - The status page uses only `frame-ancestors` from your policy.

import contextlib
import ipaddress
import json
import os
import signal
import socket
import ssl
import subprocess
import time
from collections import namedtuple
from datetime import UTC, datetime, timedelta

import pytest
from cryptography import x509
from cryptography.hazmat.primitives.asymmetric import ec
from cryptography.hazmat.primitives.hashes import SHA256
from cryptography.hazmat.primitives.serialization import Encoding, NoEncryption, PrivateFormat, load_pem_private_key
from hellos import DHE_SUITES, ECDHE_SUITES, HANDSHAKE_FAILURE, response_to
from programs import eventually, samples

pytestmark = pytest.mark.filterwarnings("ignore:ssl.TLSVersion")

TLS10, TLS11, TLS12, TLS13 = ssl.TLSVersion.TLSv1, ssl.TLSVersion.TLSv1_1, ssl.TLSVersion.TLSv1_2, ssl.TLSVersion.TLSv1_3
EMAIL, DNS, URI, IP = 0x81, 0x82, 0x86, 0x87
ALLOWED = ["kate.test", "kate@a.test", "spiffe://a.test/kate", "127.0.0.9", "::1"]
NAMED = {
    "host": [(DNS, "kate.test")], "email": [(EMAIL, "kate@a.test")], "uri": [(URI, "spiffe://a.test/kate")], "ipv4": [(IP, "127.0.0.9")],
    "ipv6": [(IP, "::1")], "second": [(DNS, "other.test"), (DNS, "kate.test")],
}
MISNAMED = {
    "host-nul": [(DNS, "kate.test\0.b.test")], "email-nul": [(EMAIL, "kate@a.test\0.b.test")], "uri-nul": [(URI, "spiffe://a.test/kate\0")],
    "longer": [(DNS, "kate.test.b.test"), (DNS, "b.kate.test")], "shorter": [(DNS, "kate.tes")], "wildcard": [(DNS, "*.test")],
    "other-ip": [(IP, "127.0.0.90"), (IP, "7f00:9::")], "common-name": [],
}
VERIFIED = {"client_auth_type": "RequireAndVerifyClientCert", "client_ca_file": "ca.pem"}
Visit = namedtuple("Visit", "response session resumed error")


def alternative_names(names):
    """As DER, because OpenSSL's own syntax cannot express a NUL."""
    values = [(tag, ipaddress.ip_address(text).packed if tag == IP else text.encode()) for tag, text in names]
    content = b"".join(bytes([tag, len(value)]) + value for tag, value in values)
    return ["-addext", f"subjectAltName=DER:30{len(content):02x}{content.hex()}"] if names else []


@pytest.fixture(scope="module")
def pki(tmp_path_factory):
    """A directory in which each NAME.pem has a certificate and its key. Every leaf has the common name kate.test."""
    directory = tmp_path_factory.mktemp("pki")

    def openssl(*words):
        return subprocess.run(["openssl", *words], cwd=directory, check=True, capture_output=True, text=True).stdout

    def issue(name, *options, key="ec.key", ca="ca", subject="kate.test"):
        signer = ["-CA", f"{ca}.pem", "-CAkey", f"{ca}.pem"] if ca else []
        certificate = openssl("req", "-x509", "-config", os.devnull, "-key", key, "-subj", f"/CN={subject}", *signer, *options)
        (directory / f"{name}.pem").write_text(certificate + (directory / key).read_text())

    openssl("ecparam", "-genkey", "-noout", "-name", "prime256v1", "-out", "ec.key")
    openssl("pkey", "-in", "ec.key", "-aes128", "-passout", "pass:secret", "-out", "encrypted.key")
    for name in ("ca", "other-ca", "rsa"):
        openssl("genrsa", "-out", f"{name}.key", "1024")
    # Both have one name, so only the signature tells them apart.
    for name in ("ca", "other-ca"):
        issue(name, "-addext", "basicConstraints=critical,CA:true", key=f"{name}.key", ca=None, subject="CA")
    for name, names in (NAMED | MISNAMED).items():
        issue(name, *alternative_names(names))
    host = alternative_names(NAMED["host"])
    issue("rsa", *host, key="rsa.key")
    for name, algorithm in {"pss": "RSA-PSS", "ed448": "ED448", "koblitz": "EC -pkeyopt ec_paramgen_curve:secp256k1"}.items():
        openssl("genpkey", "-out", f"{name}.key", "-algorithm", *algorithm.split())
        issue(name, *host, key=f"{name}.key")
    issue("sha1", *host, "-sha1")
    issue("md5", *host, "-md5")
    issue("foreign", *host, ca="other-ca")
    issue("self-signed", *host, ca=None)
    issue("server-only", *host, "-addext", "extendedKeyUsage=serverAuth")
    ca_key = load_pem_private_key((directory / "ca.key").read_bytes(), None)
    leaf = x509.load_pem_x509_certificate((directory / "host.pem").read_bytes())
    expired = x509.CertificateBuilder(leaf.issuer, leaf.subject, leaf.public_key(), 1, datetime(2001, 1, 1), datetime(2002, 1, 1))
    (directory / "expired.pem").write_bytes(expired.sign(ca_key, SHA256()).public_bytes(Encoding.PEM) + (directory / "ec.key").read_bytes())
    return directory


def sign(pki, name, issuer=None, *, ca=None, seconds=3600, extensions=()):
    """Writes NAME.pem with its key and whole chain, and returns the certificate. It has no key identifiers. `ca` is a CA's common name."""
    key, now = ec.generate_private_key(ec.SECP256R1()), datetime.now(UTC)
    subject, above = x509.Name.from_rfc4514_string(f"CN={ca or name}"), (pki / f"{issuer}.pem").read_bytes() if issuer else b""
    builder = x509.CertificateBuilder(x509.load_pem_x509_certificate(above).subject if issuer else subject, subject, key.public_key(),
                                      x509.random_serial_number(), now - timedelta(days=1), now + timedelta(seconds=seconds))
    for extension in [x509.BasicConstraints(bool(ca), None), *extensions]:
        builder = builder.add_extension(extension, True)
    certificate = builder.sign(load_pem_private_key(above, None) if issuer else key, SHA256()).public_bytes(Encoding.PEM)
    (pki / f"{name}.pem").write_bytes(certificate + key.private_bytes(Encoding.PEM, PrivateFormat.PKCS8, NoEncryption()) + above)
    return certificate


def configure(pki, **settings):
    (pki / "next.yml").write_text(json.dumps({"tls_server_config": {"cert_file": "host.pem", "key_file": "host.pem"} | settings}))
    return f"--web.config.file={(pki / 'next.yml').replace(pki / 'web.yml')}"


class Port:
    def __init__(self, start_cluster, pki, **settings):
        # The system trusts the other CA, which must not count.
        cluster = start_cluster(configure(pki, **settings), names="a", launcher=lambda _: ["env", f"SSL_CERT_FILE={pki}/other-ca.pem"])
        self.pki, self.address, self.process = pki, tuple(cluster.web["a"].split(":")), cluster.running["a"]
        eventually(self.connect, pause=0.02).close()

    def connect(self):
        line = socket.create_connection(self.address, 90)
        line.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        return line

    def client(self, certificate=None, version=TLS13, ciphers="ALL"):
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
        context.minimum_version = context.maximum_version = version
        context.set_ciphers(f"{ciphers}:@SECLEVEL=0")
        if certificate:
            context.load_cert_chain(self.pki / f"{certificate}.pem")
        return context

    def visit(self, context, session=None, path="/-/healthy"):
        """Sends the request in one packet with the end of the handshake, if that is the client's. Only close_notify is no error."""
        incoming, outgoing, response, error = ssl.MemoryBIO(), ssl.MemoryBIO(), b"", None
        tls = context.wrap_bio(incoming, outgoing, session=session)

        def complete(operation, *arguments):
            while True:
                with contextlib.suppress(ssl.SSLWantReadError):
                    return operation(*arguments)
                if outgoing.pending:
                    line.sendall(outgoing.read())
                if not incoming.write(line.recv(65_536)):
                    raise ConnectionError("closed without close_notify")

        with self.connect() as line:
            try:
                complete(tls.do_handshake)
                tls.write(f"GET {path} HTTP/1.0\r\n\r\n".encode())
                while part := complete(tls.read, 65_536):
                    response += part
                tls.unwrap()
            except (ssl.SSLError, ConnectionError) as failure:
                error = getattr(failure, "reason", None) or str(failure)
        assert not response or (response.startswith(b"HTTP/1.0 200 OK\r\n") and error is None), (response, error)
        return Visit(response.decode(), tls.session if tls.cipher() else None, tls.session_reused, error)

    def admitted(self, certificates, version):
        return [name for name in certificates if self.visit(self.client(name, version)).response]


@pytest.fixture
def start_port(start_cluster, pki):
    return lambda **settings: Port(start_cluster, pki, **settings)


def is_served(line):
    line.sendall(b"HEAD /-/healthy HTTP/1.1\r\n\r\n")
    return line.recv(4096).startswith(b"HTTP/1.1 200 ")


TRUSTED, UNTRUSTED = ["host", "common-name", "rsa", "sha1"], ["foreign", "self-signed", "md5", "expired", "server-only"]


@pytest.mark.parametrize(("kind", "admitted"), [
    ("NoClientCert", [None, *UNTRUSTED, *TRUSTED]), ("RequestClientCert", [None, *UNTRUSTED, *TRUSTED]),
    ("RequireAnyClientCert", [*UNTRUSTED, *TRUSTED]), ("VerifyClientCertIfGiven", [None, *TRUSTED]),
    ("RequireAndVerifyClientCert", TRUSTED),
])
def test_each_client_auth_type_admits_its_clients(start_port, kind, admitted):
    port = start_port(**(VERIFIED if "Verify" in kind else {}) | {"client_auth_type": kind})
    for version in (TLS12, TLS13):
        assert port.admitted([None, *UNTRUSTED, *TRUSTED], version) == admitted, version
    trace = subprocess.run(["openssl", "s_client", "-msg", "-connect", ":".join(port.address)], input=b"", capture_output=True, timeout=90)
    assert (b"CertificateRequest" in trace.stdout) == (kind != "NoClientCert")


@pytest.mark.parametrize("settings", [VERIFIED, {"client_auth_type": "RequireAnyClientCert"}], ids=["verified", "any"])
def test_only_a_whole_allowed_name_gets_a_request_through_also_after_a_resumption(start_port, settings):
    port = start_port(**settings, client_allowed_sans=ALLOWED)
    for version in (TLS12, TLS13):
        for name in MISNAMED | NAMED:
            client = port.client(name, version)
            first = port.visit(client)
            second = port.visit(client, first.session)
            assert second.resumed and bool(first.response) == bool(second.response) == (name in NAMED), (name, version)
    # A refused client's request has not run unseen either.
    metrics = samples(port.visit(port.client("host"), path="/metrics").response)
    assert sum(value for series, value in metrics.items() if "http_requests_total{" in series) == 4 * len(NAMED)


@pytest.mark.parametrize(("settings", "admitted"), [
    ({}, [TLS12, TLS13]), ({"min_version": "TLS13"}, [TLS13]), ({"min_version": "TLS11", "max_version": "TLS12"}, [TLS11, TLS12]),
    ({"min_version": "TLS10", "cert_file": "rsa.pem", "key_file": "rsa.pem"}, [TLS10, TLS11, TLS12, TLS13]),
    ({"cipher_suites": ["TLS_AES_128_GCM_SHA256"]}, [TLS13]),
])
def test_other_versions_and_anonymous_or_null_ciphers_are_refused(start_port, settings, admitted):
    port = start_port(**settings)
    for version in (TLS10, TLS11, TLS12, TLS13):
        visit = port.visit(port.client(version=version))
        # An alert shows that the server refused, and not the client's own library.
        assert visit.response if version in admitted else visit.error == "TLSV1_ALERT_PROTOCOL_VERSION", version
    for version in set(admitted) - {TLS13}:
        for ciphers in ("aNULL", "eNULL"):
            assert port.visit(port.client(None, version, ciphers)).error == "SSLV3_ALERT_HANDSHAKE_FAILURE", (version, ciphers)
        for suites, alert in ((DHE_SUITES, HANDSHAKE_FAILURE), (ECDHE_SUITES, None)):
            with port.connect() as line:
                assert response_to(line, version, suites) == alert, version


def test_only_the_listed_suites_and_curves_are_used(start_port):
    port = start_port(cipher_suites=["TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256"], curve_preferences=["CurveP384"])
    assert port.visit(port.client(None, TLS12, "CHACHA20")).response
    assert not port.visit(port.client(None, TLS12, "AES")).response
    for curve in ("secp384r1", "prime256v1"):
        client = port.client()
        client.set_ecdh_curve(curve)
        assert bool(port.visit(client).response) == (curve == "secp384r1")


@pytest.mark.parametrize("change", [{"client_ca_file": "other-ca.pem"}, {"client_allowed_sans": ["kate.test"]}], ids=["ca", "names"])
def test_neither_an_open_connection_nor_a_ticket_gets_around_a_reload(start_port, pki, change):
    port = start_port(**VERIFIED)
    clients = [port.client("email", version) for version in (TLS12, TLS13)]
    sessions = [port.visit(client).session for client in clients]
    with clients[1].wrap_socket(port.connect()) as before:
        assert is_served(before)
        configure(pki, **VERIFIED | change)
        port.process.send_signal(signal.SIGHUP)

        def check():
            assert port.admitted(["email", "host", "foreign"], TLS13) == ["foreign" if "client_ca_file" in change else "host"]
        eventually(check, pause=0.05)
        for client, session in zip(clients, sessions, strict=True):
            assert session.has_ticket and not port.visit(client, session).response
        assert not is_served(before)


def test_a_renewed_certificate_of_the_server_keeps_open_connections(start_port, pki):
    port = start_port(**VERIFIED)
    client = port.client("email")
    with client.wrap_socket(port.connect()) as before:
        configure(pki, **VERIFIED, cert_file="rsa.pem", key_file="rsa.pem")
        port.process.send_signal(signal.SIGHUP)

        def is_renewed():
            with client.wrap_socket(port.connect()) as after:
                assert after.getpeercert(True) != before.getpeercert(True)
        eventually(is_renewed, pause=0.05)
        assert is_served(before)


def test_no_ticket_outlasts_a_certificate_of_its_client(start_port, pki):
    port = start_port(**VERIFIED)

    def resume(name, version):
        """The session has a ticket that a resumption has issued."""
        client = port.client(name, version)
        second = port.visit(client, port.visit(client).session)
        assert second.resumed and second.response
        return name, client, second.session

    def begin():
        sign(pki, "brief", "ca", seconds=3)
        sign(pki, "brief-ca", "ca", ca="Brief", seconds=3)
        sign(pki, "below-brief", "brief-ca")
        return [resume(name, version) for name in ("brief", "below-brief", "host") for version in (TLS12, TLS13)]
    sessions = eventually(begin)
    time.sleep(4)
    assert [name for name, client, session in sessions if port.visit(client, session).response] == ["host", "host"]


def test_each_listed_ca_admits_its_own_clients_and_no_others(start_port, pki):
    listed = [sign(pki, "team", "ca", ca="Team"), sign(pki, "old", ca="Twin"), sign(pki, "new", ca="Twin"),
              sign(pki, "ended", "ca", ca="Ended", seconds=-60), sign(pki, "no-ca", "ca")]
    sign(pki, "sibling", "ca", ca="Sibling")
    sign(pki, "namesake", "ca", ca="Team")
    issuers = ["team", "old", "new", "ended", "no-ca", "sibling", "namesake", "ca"]
    for issuer in issuers:
        sign(pki, f"of-{issuer}", issuer)
        sign(pki, f"expired-of-{issuer}", issuer, seconds=-60)
        sign(pki, f"server-of-{issuer}", issuer, extensions=[x509.ExtendedKeyUsage([x509.ExtendedKeyUsageOID.SERVER_AUTH])])
    (pki / "listed.pem").write_bytes(b"".join(listed))
    port = start_port(**VERIFIED | {"client_ca_file": "listed.pem"})
    clients = [f"{kind}of-{issuer}" for kind in ("", "expired-", "server-") for issuer in issuers]
    for version in (TLS12, TLS13):
        assert port.admitted(clients, version) == ["of-team", "of-old", "of-new"]


@pytest.mark.parametrize("others", [0, 1000])
def test_the_request_for_a_certificate_names_the_cas_if_they_fit(start_port, pki, others):
    bundle = b"".join(sign(pki, "filler", ca=f"{number:064}") for number in range(others))
    (pki / "listed.pem").write_bytes(bundle + (pki / "ca.pem").read_bytes())
    port = start_port(**VERIFIED | {"client_ca_file": "listed.pem"})
    for version, flag in ((TLS12, "-tls1_2"), (TLS13, "-tls1_3")):
        command = ["openssl", "s_client", flag, "-connect", ":".join(port.address)]
        trace = subprocess.run(command, input=b"", capture_output=True, timeout=90)
        assert (b"CAnames\nCN=CA\n" in trace.stdout.replace(b" ", b"")) == (others == 0)
        assert port.admitted(["host"], version)


def test_a_client_that_holds_its_body_back_is_told_to_continue(start_port):
    port = start_port()
    with port.client().wrap_socket(port.connect()) as line:
        line.settimeout(30)
        for _ in range(2):
            line.sendall(b"HEAD /-/healthy HTTP/1.1\r\nExpect: 100-Continue\r\nContent-Length: 2\r\n\r\n")
            assert line.recv(4096) == b"HTTP/1.1 100 Continue\r\n\r\n"
            line.sendall(b"a")
            line.sendall(b"b")
            assert line.recv(4096).startswith(b"HTTP/1.1 200 ")


def test_a_renewal_with_a_key_that_fits_no_handshake_leaves_the_old_one(start_port, pki, tmp_path):
    port = start_port()
    assert port.visit(port.client()).response
    configure(pki, cert_file="pss.pem", key_file="pss.pem")
    port.process.send_signal(signal.SIGHUP)

    def is_refused():
        assert "fits no handshake" in (tmp_path / "a.log").read_text()
    eventually(is_refused, 30, pause=0.05)
    assert port.visit(port.client()).response


def test_no_session_is_kept_for_a_client_without_tickets(start_port):
    port = start_port()
    client = port.client(version=TLS12)
    client.options |= ssl.OP_NO_TICKET
    second = port.visit(client, port.visit(client).session)
    assert second.response and not second.resumed


def test_plaintext_a_bad_record_or_a_renegotiation_costs_only_its_connection(start_port):
    port = start_port()
    client = port.client()
    client.set_alpn_protocols(["h2", "http/1.1"])
    with client.wrap_socket(port.connect()) as neighbour:
        assert neighbour.selected_alpn_protocol() == "http/1.1"
        with port.connect() as line:
            line.sendall(b"GET / HTTP/1.1\r\n\r\n")
            assert line.makefile("rb").read() == b"HTTP/1.0 400 Bad Request\r\n\r\nClient sent an HTTP request to an HTTPS server.\n"
        assert is_served(neighbour)
        with client.wrap_socket(port.connect()) as line, pytest.raises(ssl.SSLError, match="BAD_RECORD_MAC"):
            os.write(line.fileno(), b"\x17\x03\x03\x00\x20" + bytes(32))
            line.recv(1)
        assert is_served(neighbour)
        command = ["openssl", "s_client", "-tls1_2", "-connect", ":".join(port.address)]
        with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.DEVNULL, stderr=subprocess.PIPE, bufsize=0) as other:
            other.stdin.write(b"R\n")
            other.wait(90)
            assert b"no renegotiation" in other.stderr.read()
        assert is_served(neighbour)


@pytest.mark.parametrize(("settings", "text"), [
    ({"cert_file": "rsa.pem"}, "host.pem does not belong to the certificate in rsa.pem"),
    ({"key_file": "encrypted.key"}, "encrypted.key contains no private key that can be used"),
    *[({"cert_file": f"{name}.pem", "key_file": f"{name}.pem"}, "fits no handshake") for name in ("pss", "ed448", "koblitz")],
    ({"max_version": "TLS12", "cipher_suites": ["TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256"]}, "fits no handshake"),
    ({"cert_file": "ec.key"}, "cert_file: ec.key contains no certificate"),
    (VERIFIED | {"client_ca_file": "ec.key"}, "client_ca_file: ec.key contains no certificate"),
])
def test_an_unusable_file_is_named(binary, pki, tmp_path, settings, text):
    result = subprocess.run([binary, "check-config", configure(pki, **settings)], cwd=tmp_path, capture_output=True, text=True, timeout=90)
    assert result.returncode != 0 and text in result.stderr, result
