"""The servers that the tests probe, on fixed ports in a `Network`. Their configuration is in servers/."""

import shutil
import socket
import socketserver
import ssl
import subprocess
from concurrent.futures import ThreadPoolExecutor
from functools import partial
from pathlib import Path

import grpc
from grpc_health.v1 import health, health_pb2_grpc
from network import Host, ip
from odd_servers import Application, Server, dialogue, dns_over_tls, refuse_recursion, silence
from programs import eventually, fetch, serve, start

# servers/filter.nft
BLACK_HOLE = "10.9.0.3"
GUARDED, ALLOWED_SOURCE = "10.9.0.4", "10.9.0.5"
NEEDS_TTL_5, NEEDS_1000_BYTES = "10.9.0.6", "10.9.0.7"
BEHIND_MTU_1500 = "10.9.1.2"
AUTHORITATIVE = "10.9.0.53"
PROXY, SOCKS = "10.9.0.1:3128", "10.9.0.1:1080"

# servers/nginx.conf
ONLY_IPV4, ONLY_IPV6 = "dual.test:8004", "dual.test:8006"
ONLY_HTTP1, PRIVATE_CA, EXPIRED, INTERMEDIATE, NEEDS_CERTIFICATE, NEEDS_SNI = (f"web.test:{port}" for port in range(4401, 4407))
TLS10, TLS12, TLS13 = "web.test:4410", "web.test:4412", "web.test:4413"

# An address, because a lookup must not use up a short timeout.
SILENT = "10.9.0.1:9"
CLOSED, SSH, SMTP, PRIVATE_SMTP, MAILBOX, CHAT, BINARY, APPLICATION = (
    f"web.test:{port}" for port in (1, 22, 25, 26, 995, 6667, 7000, 8000))
DNS_TLS, PRIVATE_DNS_TLS, NO_RECURSION = "web.test:853", "web.test:854", "web.test:5300"
GRPC, GRPC_TLS, PRIVATE_GRPC_TLS = "web.test:50051", "web.test:50052", "web.test:50053"


def port(target):
    return int(target.rpartition(":")[2])


class Health(health.HealthServicer):
    def Check(self, request, context):
        if request.service == "private" and ("token", "secret") not in context.invocation_metadata():
            context.abort(grpc.StatusCode.UNAUTHENTICATED, "no token")
        return super().Check(request, context)


class Servers:
    """A command behind `launcher` resolves their names and trusts ca.pem. It does not trust private-ca.pem."""

    def __init__(self, stack, network):
        self.stack, self.directory = stack, network.directory
        self.launcher = [*network.launcher, f"SSL_CERT_FILE={self.directory}/ca.pem", f"SSL_CERT_DIR={self.directory}/none",
                         f"HTTP_PROXY=http://user:secret@{PROXY}"]
        shutil.copytree(Path(__file__).parent / "servers", self.directory, dirs_exist_ok=True)
        (self.directory / "pages").mkdir()
        files = {"users": "user:{PLAIN}secret\n", "user.txt": "user\n", "secret.txt": "secret\n", "body.txt": "hello"}
        for name, text in (files | {f"pages/{size}": "welcome".rjust(size) for size in (1024, 1025, 300_000)}).items():
            (self.directory / name).write_text(text)
        ip("address add 10.9.0.1/24 dev lo", f"address add {GUARDED}/24 dev lo", f"address add {AUTHORITATIVE}/24 dev lo")
        Host(stack, network, 1)
        self.run("nft -f filter.nft")
        self.issue_certificates()
        for command in ("nginx -p . -c nginx.conf", "dnsmasq --keep-in-foreground --pid-file= --log-facility=- -C dnsmasq.conf",
                        "tinyproxy -d -c tinyproxy.conf", f"microsocks -u user -P secret -b {ALLOWED_SOURCE}"):
            start(stack, self.directory, command.split()[0], *network.launcher, *command.split())
        self.start_odd_servers()
        self.start_grpc()
        for number in (53, port(TLS13), port(PROXY), port(SOCKS)):
            eventually(partial(socket.create_connection, ("10.9.0.1", number)), pause=0.05).close()

    def run(self, command):
        subprocess.run(command, shell=True, cwd=self.directory, check=True)

    def issue_certificates(self):
        (self.directory / "leaf.ext").write_text("subjectAltName=DNS:web.test,DNS:other.test,DNS:guarded.test,IP:10.9.0.1,IP:::1")
        (self.directory / "ca.ext").write_text("basicConstraints=critical,CA:true")
        for name, issuer, days in [("ca", None, 365), ("private-ca", None, 365), ("middle-ca", "ca", 2), ("good", "ca", 90),
                                   ("private", "private-ca", 90), ("expired", "ca", -1), ("chain", "middle-ca", 90)]:
            kind, key = ("ca", f"{name}.key") if name.endswith("ca") else ("leaf", "key.pem")
            signer = f"-CA {issuer}.pem -CAkey {issuer}.key" if issuer else f"-key {key}"
            self.run(f"[ -f {key} ] || openssl ecparam -genkey -noout -name prime256v1 -out {key}; "
                     f"openssl req -new -key {key} -subj '/C=NZ/O=Shop, Ltd/CN={name}' | "
                     f"openssl x509 -req {signer} -days {days} -extfile {kind}.ext -out {name}.pem")
        self.run("cat middle-ca.pem >>chain.pem")

    def start_odd_servers(self):
        good, private = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER), ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        good.load_cert_chain(self.directory / "good.pem", self.directory / "key.pem")
        private.load_cert_chain(self.directory / "private.pem", self.directory / "key.pem")
        smtp = b"220 mail\r\n", "EHLO watcher.test\r\n", b"250-mail\r\n250 STARTTLS\r\n", "STARTTLS\r\n", b"220 go on\r\n"
        for target, handler in {
            APPLICATION: Application,
            SILENT: silence,
            SSH: dialogue(b"Authorised use only\r\nSSH-2.0-Example_1.2\r\n"),
            SMTP: dialogue(*smtp, good, "QUIT\r\n", b"221 bye\r\n"),
            PRIVATE_SMTP: dialogue(*smtp, private, "QUIT\r\n", b"221 bye\r\n"),
            MAILBOX: dialogue(good, b"READY\r\n"),
            CHAT: dialogue("HELLO watcher\n", b"TOKEN 5f3a\n", "ECHO 5f3a\n", b"WELCOME"),
            BINARY: dialogue(b"\x00\x01S"),
            DNS_TLS: dns_over_tls(good),
            PRIVATE_DNS_TLS: dns_over_tls(private),
        }.items():
            serve(self.stack, Server(("", port(target)), handler))
        serve(self.stack, socketserver.UDPServer(("10.9.0.1", port(NO_RECURSION)), refuse_recursion))

    def start_grpc(self):
        server, service = grpc.server(ThreadPoolExecutor(4)), Health()
        for name, status in {"orders": "SERVING", "private": "SERVING", "billing": "NOT_SERVING", "starting": "UNKNOWN"}.items():
            service.set(name, status)
        health_pb2_grpc.add_HealthServicer_to_server(service, server)
        server.add_insecure_port(f"[::]:{port(GRPC)}")
        for target, name in {GRPC_TLS: "good.pem", PRIVATE_GRPC_TLS: "private.pem"}.items():
            pair = (self.directory / "key.pem").read_bytes(), (self.directory / name).read_bytes()
            server.add_secure_port(f"[::]:{port(target)}", grpc.ssl_server_credentials([pair]))
        server.start()
        self.stack.callback(server.stop, None)


def start_blackbox_exporter(stack, directory, launcher, modules, host="127.0.0.1"):
    """Returns its address."""
    command = [*launcher, "prometheus-blackbox-exporter", f"--config.file={modules}"]
    subprocess.run([*command, "--config.check"], cwd=directory, check=True)
    start(stack, directory, "blackbox", *command, f"--web.listen-address={host}:9115")
    eventually(lambda: fetch(f"http://{host}:9115/-/healthy"), pause=0.05)
    return f"{host}:9115"
