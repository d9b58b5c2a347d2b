"""Makes many TLS connections to a node's web port, to its cluster port, and from it to an HTTPS target, and cuts some at each stage.

It fails unless the node has as many descriptors as before, and its memory is within 5 MiB of that after the first 2,000 of each kind.
"""

import argparse
import ipaddress
import itertools
import json
import os
import re
import signal
import socket
import ssl
import struct
import sys
import tempfile
import time
from contextlib import ExitStack, contextmanager, suppress
from pathlib import Path

from cryptography import x509
from cryptography.hazmat.primitives.serialization import load_pem_private_key
from programs import HOST, eventually, free_addresses, start
from released_peer import CLUSTER, HANG_SECONDS, Authority, Connection, framed, kind, prefix, uri

WARM_UP = 2_000
ALLOWED_MIB = 5
VERSIONS = {
    "1.3": (ssl.TLSVersion.TLSv1_3, 0), "1.2": (ssl.TLSVersion.TLSv1_2, 0),
    "1.2 without tickets": (ssl.TLSVersion.TLSv1_2, ssl.OP_NO_TICKET),
}
ENDS = ["close_notify", "close", "reset"]
TLS_STAGES = ["connected", "plaintext", "half a flight", "first flight", "other CA", "other name", "secured", "half a record", "bad record"]
REQUEST = b"GET /-/healthy HTTP/1.1\r\n\r\n"
RESPONSES = {
    "http/1.1": b"HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok",
    # Empty SETTINGS, HEADERS with status 200, and DATA that ends the stream.
    "h2": bytes.fromhex("000000 04 00 00000000  000001 01 04 00000001 88  000002 00 01 00000001") + b"ok",
}


@contextmanager
def ending(line, end):
    with line.socket:
        yield line
        if end == "reset":
            line.socket.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
        elif end == "close_notify" and line.tls:
            with suppress(ssl.SSLError):
                line.tls.unwrap()
            with suppress(ConnectionError):
                line.flush()


def dial(address):
    return Connection(socket.create_connection(address.split(":"), HANG_SECONDS))


def response(line):
    head = line.read(1)
    head, line.unread = (head + line.unread).split(b"\r\n\r\n", 1)
    return int(head[9:12]), line.read(int(re.search(rb"Content-Length: (\d+)", head)[1]))


def cut_tls(line, stage, context):
    """Goes as far as one of `TLS_STAGES`, as a client or as a server."""
    is_server = context.protocol == ssl.PROTOCOL_TLS_SERVER
    match stage:
        case "plaintext":
            line.write(REQUEST)
            line.read(1)
        case "half a flight" | "first flight":
            if is_server:
                line.incoming.write(line.socket.recv(1 << 16))
            with suppress(ssl.SSLWantReadError):
                context.wrap_bio(line.incoming, line.outgoing, is_server).do_handshake()
            if stage == "half a flight":
                line.write(line.outgoing.read(line.outgoing.pending // 2))
            else:
                line.flush()
                line.read(1)
        case "other CA" | "other name":
            with suppress(ConnectionError, ssl.SSLError):
                line.secure(context).read(1)
                raise AssertionError("the node has not refused the certificate")
        case "secured":
            line.secure(context)
        case "half a record":
            line.socket.sendall(line.secure(context).sealed(bytes(2_000))[:1_000])
        case "bad record":
            line.socket.sendall(line.secure(context).sealed(bytes(100))[:-16] + bytes(16))


class Site:
    """A node and its counterparts. All run on one thread and wait for each other, so a slow machine builds up no queue."""

    def __init__(self, stack, directory, binary):
        authority, foreign = Authority(directory, "ca"), Authority(directory, "foreign")
        (certificate, key), guest = authority.issue(uri("a")), authority.issue(uri("guest"))
        names = x509.SubjectAlternativeName([x509.UniformResourceIdentifier(uri("guest")), x509.IPAddress(ipaddress.ip_address(HOST))])
        guest[0].write_bytes(authority.sign("guest", load_pem_private_key(guest[1].read_bytes(), None), names, critical=False))
        self.certificates = {"good": guest, "other CA": foreign.issue(uri("guest")), "other name": authority.issue(uri("other"))}
        self.contexts, self.sessions, self.scraper = {}, {}, None
        self.web, self.cluster, unused = free_addresses(3)
        self.hello = framed(hello=dict(
            protocol_version=1, cluster_name=CLUSTER, member_name="guest", incarnation=1, boot=1, kind=1, listen_address=unused,
            feature_level=13))
        self.target = stack.enter_context(socket.create_server((HOST, 0)))
        self.target.settimeout(HANG_SECONDS)
        (directory / "web.yml").write_text(json.dumps({"tls_server_config": {
            "cert_file": certificate.name, "key_file": key.name, "client_ca_file": "ca.pem",
            "client_auth_type": "RequireAndVerifyClientCert", "client_allowed_sans": [uri("guest")]}}))
        (directory / "modules.yml").write_text("modules: {http_2xx: {prober: http, http: {tls_config: {ca_file: ca.pem}}}}")
        self.node = start(
            stack, directory, "a", binary, "serve", f"--cluster.name={CLUSTER}", "--cluster.member=a", "--storage.path=a",
            "--admin.socket=a.socket", f"--web.listen-address={self.web}", "--web.config.file=web.yml", "--web.enable-probe",
            "--probe.config-file=modules.yml", f"--cluster.listen-address={self.cluster}", f"--cluster.initial-members=a={self.cluster}",
            f"--cluster.tls-certificate={certificate}", f"--cluster.tls-key={key}", "--cluster.tls-authority=ca.pem")

    def context(self, stage, version, serves=None):
        """It verifies nothing, to save CPU. `serves` is a server's protocol."""
        key = (stage if stage in self.certificates else "good", version, serves)
        if key not in self.contexts:
            context = self.contexts[key] = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER if serves else ssl.PROTOCOL_TLS_CLIENT)
            context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
            context.maximum_version, options = VERSIONS[version]
            context.options |= options
            context.load_cert_chain(*self.certificates[key[0]])
            if serves:
                context.set_alpn_protocols([serves])
        return self.contexts[key]

    def visit_web(self, stage, version, end):
        with ending(dial(self.web), end) as line:
            if stage in TLS_STAGES:
                return cut_tls(line, stage, self.context(stage, version))
            line.secure(self.context(stage, version), None if stage == "whole" else self.sessions["web", version])
            line.write({
                "half a head": REQUEST[:-1], "half a body": b"PUT / HTTP/1.1\r\nContent-Length: 4000\r\n\r\n" + bytes(2_000),
                "malformed": b"GET\r\n\r\n", "unread": REQUEST * 3,
            }.get(stage, REQUEST))
            if stage in ("whole", "malformed"):
                assert response(line)[0] == (200 if stage == "whole" else 400)
            if stage == "whole":
                self.sessions["web", version] = line.tls.session

    def visit_cluster(self, stage, version, end):
        with ending(dial(self.cluster), end) as line:
            # The name counts only once the hello claims one.
            if stage in TLS_STAGES and stage != "other name":
                return cut_tls(line, stage, self.context(stage, version))
            line.secure(self.context(stage, version), None if stage in ("whole", "other name") else self.sessions["cluster", version])
            line.write(self.hello[:-1] if stage == "half a hello" else self.hello)
            if stage not in ("half a hello", "unread"):
                frame = line.receive()
                assert kind(frame) == ("rejection" if stage == "other name" else "hello"), frame
            match stage:
                case "half a frame":
                    line.write(prefix(4_000) + bytes(2_000))
                case "malformed":
                    line.write(prefix(1) + b"\xff")
                case "whole":
                    line.send(ping=dict(sequence=1))
                    self.sessions["cluster", version] = line.tls.session

    def serve_probe(self, stage, version, end, protocol):
        self.scraper = self.scraper or dial(self.web).secure(self.context("whole", "1.3"))
        self.scraper.write(f"GET /probe?target=https://{HOST}:{self.target.getsockname()[1]} HTTP/1.1\r\n\r\n".encode())
        with ending(Connection(self.target.accept()[0]), end) as line:
            context, whole = self.context(stage, version, protocol), RESPONSES[protocol]
            if stage in TLS_STAGES:
                cut_tls(line, stage, context)
            else:
                line.secure(context).read(1)
                if stage == "cancelled":
                    self.hang_up()
                    with suppress(ConnectionError):
                        line.read(1 << 20)
                    return
                line.write({"whole": whole, "half a head": whole[:14], "half a body": whole[:-1], "malformed": b"\xff\r\n" * 9}[stage])
            if stage == "whole":
                return self.expect_success(1)
        self.expect_success(0)

    def expect_success(self, value):
        status, body = response(self.scraper)
        assert status == 200 and b"\nprobe_success %d\n" % value in body, body

    def hang_up(self):
        if self.scraper:
            self.scraper.close()
        self.scraper = None

    def descriptors(self):
        """The fewest within a second, because the node opens files for moments."""
        counts = []
        for _ in range(20):
            time.sleep(0.05)
            counts.append(len(os.listdir(f"/proc/{self.node.pid}/fd")))
        return min(counts)

    def mebibytes(self):
        """Without the pages of files, because their eviction would hide a leak."""
        return sum(map(int, re.findall(r"(?:RssAnon|VmSwap):\s+(\d+)", Path(f"/proc/{self.node.pid}/status").read_text()))) / 1024


def cases(stages, *more):
    """Each combination in turn. "whole" is first, because the stages above TLS resume its session where there are tickets."""
    return itertools.cycle(itertools.product(["whole", *TLS_STAGES, "malformed", *stages], VERSIONS, ENDS, *more))


def check(site, count):
    kinds = {
        "web port": (site.visit_web, cases(["half a head", "half a body", "unread"])),
        "cluster port": (site.visit_cluster, cases(["half a hello", "half a frame", "unread"])),
        "HTTPS target": (site.serve_probe, cases(["half a head", "half a body", "cancelled"], RESPONSES)),
    }

    def connect(name, times):
        visit, rest = kinds[name]
        for case in itertools.islice(rest, times):
            try:
                visit(*case)
            except (AssertionError, OSError) as error:
                error.add_note(f"{name}: {case}")
                raise
        site.hang_up()

    def descriptors_are_as_before():
        assert (now := site.descriptors()) == descriptors, f"{now} descriptors, {descriptors} before"

    def measure(name, first, last):
        began = time.monotonic()
        connect(name, last - first)
        seconds = time.monotonic() - began
        eventually(descriptors_are_as_before, HANG_SECONDS)
        print(f"{name:12} {last:7} connections {seconds:5.0f} s {descriptors:4} descriptors {site.mebibytes():6.1f} MiB", flush=True)
        return site.mebibytes()

    for address in (site.web, site.cluster):
        eventually(lambda address=address: dial(address), HANG_SECONDS, 0.1).close()
    # The first probes start the threads of /probe, which have descriptors of their own.
    connect("HTTPS target", 18)
    descriptors = site.descriptors()
    warm = [measure(name, 0, WARM_UP) for name in kinds][-1]
    return max(measure(name, WARM_UP, count) for name in kinds) - warm


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("binary", type=Path)
    parser.add_argument("count", type=int, nargs="?", default=100_000, help="connections of each kind")
    options = parser.parse_args()
    if options.count <= WARM_UP:
        parser.error(f"the count must be above {WARM_UP}")
    # The node is stopped then too.
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    with tempfile.TemporaryDirectory() as name, ExitStack() as stack:
        site = Site(stack, Path(name), options.binary.resolve())
        try:
            growth = check(site, options.count)
        except (AssertionError, OSError):
            print(Path(name, "a.log").read_text()[-3_000:], file=sys.stderr)
            raise
    print(f"memory grew by {growth:.2f} MiB, and may by {ALLOWED_MIB}")
    sys.exit(growth > ALLOWED_MIB)


if __name__ == "__main__":
    main()
