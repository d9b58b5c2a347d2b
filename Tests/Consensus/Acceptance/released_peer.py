"""A member that speaks the nodes' protocol. It shares only `wire.proto` with the program."""

import functools
import itertools
import socket
import ssl
import subprocess
import time
from datetime import UTC, datetime, timedelta

from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec
from google.protobuf import descriptor_pb2, message_factory
from programs import ROOT

HANG_SECONDS = 60
CLUSTER = "pinned"
NUMBERS = itertools.count(1)
OTHER_CLUSTER, CERTIFICATE_MISMATCH, MALFORMED, STOPPING = 2, 5, 6, 8
VOTER, LEARNER = 1, 2


@functools.cache
def frame_type():
    command = ["protoc", "--descriptor_set_out=/dev/stdout", "wire.proto"]
    directory = ROOT / "Sources/Consensus/WireFormat/Protocol"
    files = descriptor_pb2.FileDescriptorSet.FromString(subprocess.check_output(command, cwd=directory))
    return message_factory.GetMessages(files.file)["quorum.Frame"]


def prefix(length):
    return length.to_bytes(4, "big")


def framed(size=None, **body):
    """A frame with its prefix. The unknown field 1000 fills it up to `size` bytes."""
    content = frame_type()(**body).SerializeToString()
    if size:
        rest = size - len(content) - 6
        content += bytes([0xC2, 0x3E, rest & 127 | 128, rest >> 7 & 127 | 128, rest >> 14 & 127 | 128, rest >> 21]) + bytes(rest)
    return prefix(len(content)) + content


def kind(frame):
    """Such as `ping`, or `heartbeat` for a Raft message."""
    return frame.raft.WhichOneof("body") if frame.HasField("raft") else frame.WhichOneof("body")


def attempts():
    """Bounds a loop that waits for the node."""
    deadline = time.monotonic() + HANG_SECONDS
    while time.monotonic() < deadline:
        yield
    raise AssertionError(f"not within {HANG_SECONDS} s")


def uri(name):
    return f"quorum://{CLUSTER}/node/{name}"


class Authority:
    """A CA. Its certificates name no host."""

    def __init__(self, directory, name):
        self.name, self.path, self.key = name, directory / f"{name}.pem", ec.generate_private_key(ec.SECP256R1())
        self.path.write_bytes(self.sign(name, self.key, x509.BasicConstraints(ca=True, path_length=None), critical=True))

    def issue(self, *uris):
        """The files of a certificate and of its key."""
        key, path = ec.generate_private_key(ec.SECP256R1()), self.path.with_name(f"{next(NUMBERS)}.pem")
        path.write_bytes(self.sign("member", key, x509.SubjectAlternativeName(map(x509.UniformResourceIdentifier, uris)), critical=False))
        path.with_suffix(".key").write_bytes(
            key.private_bytes(serialization.Encoding.PEM, serialization.PrivateFormat.PKCS8, serialization.NoEncryption()))
        return path, path.with_suffix(".key")

    def sign(self, subject, key, extension, critical):
        names, now = (x509.Name.from_rfc4514_string(f"CN={name}") for name in (self.name, subject)), datetime.now(UTC)
        builder = x509.CertificateBuilder(*names, key.public_key(), x509.random_serial_number(), now - timedelta(1), now + timedelta(400))
        return builder.add_extension(extension, critical).sign(self.key, hashes.SHA256()).public_bytes(serialization.Encoding.PEM)


class Connection:
    """Its end raises `ConnectionError`, or `ssl.SSLError` after an alert. TLS runs in memory, so that a test can send part of a record."""

    def __init__(self, stream):
        self.socket, self.tls, self.unread = stream, None, b""
        self.incoming, self.outgoing = ssl.MemoryBIO(), ssl.MemoryBIO()
        stream.settimeout(HANG_SECONDS)
        stream.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)

    def secure(self, context, session=None):
        if context:
            self.tls = context.wrap_bio(self.incoming, self.outgoing, context.protocol == ssl.PROTOCOL_TLS_SERVER, session=session)
            self.pump(self.tls.do_handshake)
            self.flush()
        return self

    def sealed(self, data):
        """The bytes that carry `data`."""
        if not self.tls:
            return data
        self.tls.write(data)
        return self.outgoing.read()

    def write(self, data):
        self.socket.sendall(self.sealed(data))

    def send(self, size=None, **body):
        self.write(framed(size, **body))

    def receive(self):
        content = self.read(int.from_bytes(self.read(4), "big"))
        frame = frame_type().FromString(content)
        known = frame_type().FromString(content)
        known.DiscardUnknownFields()
        # A later field can stand between known ones, where protobuf would not write it again. A node reads fields in any order.
        has_later_fields = known.ByteSize() < len(content)
        assert frame.ByteSize() == len(content) if has_later_fields else frame.SerializeToString() == content
        return frame

    def until(self, wanted):
        """The next frame of a kind."""
        return next(frame for _ in attempts() if kind(frame := self.receive()) == wanted)

    def during_pings(self, count):
        """The frames until the node has sent so many pings from now on. This waits by the node's timers, which a busy machine delays."""
        frames, now = [], time.monotonic_ns()
        for _ in attempts():
            frames.append(self.receive())
            if sum(frame.ping.sent_nanoseconds > now for frame in frames) == count:
                return frames

    def rest(self):
        """The frames until the node closes."""
        frames = []
        try:
            for _ in attempts():
                frames.append(self.receive())
        except (ConnectionError, ssl.SSLError):
            assert self.unread == b""
        return frames

    def close(self):
        """Without `close_notify`, like a process that dies."""
        self.socket.close()

    def read(self, count):
        while len(self.unread) < count:
            self.unread += self.nonempty(self.pump(lambda: self.tls.read(1 << 16)) if self.tls else self.socket.recv(1 << 16))
        data, self.unread = self.unread[:count], self.unread[count:]
        return data

    def pump(self, operation):
        for _ in attempts():
            try:
                return operation()
            except ssl.SSLWantReadError:
                self.flush()
                self.incoming.write(self.nonempty(self.socket.recv(1 << 16)))

    def flush(self):
        if self.outgoing.pending:
            self.socket.sendall(self.outgoing.read())

    @staticmethod
    def nonempty(data):
        if not data:
            raise ConnectionError("the node has closed the connection")
        return data


class Peer:
    """It sends on `dialled` and receives on `accepted`. `version` is its only version of TLS, or None for plaintext."""

    def __init__(self, stack, host, version, authority, name=None):
        self.stack, self.version, self.authority, self.id = stack, version, authority, next(NUMBERS)
        self.name = name or f"guest{self.id}"
        self.listener = stack.enter_context(socket.create_server((host, 0)))
        self.listener.settimeout(HANG_SECONDS)
        self.port = self.listener.getsockname()[1]
        self.host, self.address = host, f"{host}:{self.port}"
        self.certificate = authority.issue(uri(self.name))
        self.dialled = self.accepted = None

    def hello(self, **changes):
        return dict(protocol_version=1, cluster_name=CLUSTER, member_name=self.name, incarnation=self.id, boot=self.id, kind=1,
                    program_version="2.1.0", listen_address=self.address, feature_level=13) | changes

    def context(self, protocol):
        if not self.version:
            return None
        context = ssl.SSLContext(protocol)
        context.set_ciphers("DEFAULT:@SECLEVEL=0")
        context.minimum_version = context.maximum_version = self.version
        context.check_hostname, context.verify_mode = False, ssl.CERT_REQUIRED
        context.load_verify_locations(self.authority.path)
        if self.certificate:
            context.load_cert_chain(*self.certificate)
        return context

    def dial_tcp(self, address):
        host, port = address.split(":")
        return Connection(self.stack.enter_context(socket.create_connection((host, port), HANG_SECONDS, (self.host, 0))))

    def accept_tcp(self):
        return Connection(self.stack.enter_context(self.listener.accept()[0]))

    def dial(self, address):
        return self.dial_tcp(address).secure(self.context(ssl.PROTOCOL_TLS_CLIENT))

    def accept(self):
        return self.accept_tcp().secure(self.context(ssl.PROTOCOL_TLS_SERVER))

    def greet(self, address, **changes):
        """Opens `dialled`, and returns the node's hello."""
        self.dialled = self.dial(address)
        self.dialled.send(hello=self.hello(**changes))
        frame = self.dialled.receive()
        assert kind(frame) == "hello", frame
        return frame.hello

    def answer(self, **changes):
        """Opens `accepted`, and returns the node's hello."""
        self.accepted = self.accept()
        frame = self.accepted.receive()
        assert kind(frame) == "hello", frame
        self.accepted.send(hello=self.hello(**changes))
        self.accepted.until("ping")
        return frame.hello

    def ping(self, size=None):
        """Returns once the node has handled all that was sent."""
        sequence = next(NUMBERS)
        self.dialled.send(size, ping=dict(sequence=sequence, sent_nanoseconds=-sequence))
        pong = self.accepted.until("pong").pong
        assert (pong.sequence, pong.echoed_nanoseconds) == (sequence, -sequence)

    def follow(self, wanted):
        """Responds as a follower until a frame of a kind arrives, and returns that frame."""
        for _ in attempts():
            frame = self.accepted.receive()
            raft = frame.raft
            match kind(frame):
                case "ping":
                    self.dialled.send(pong=dict(sequence=frame.ping.sequence, echoed_nanoseconds=frame.ping.sent_nanoseconds))
                case "heartbeat":
                    health = dict(clock=dict(own_milliseconds=time.time_ns() // 1_000_000))
                    self.dialled.send(raft=dict(term=raft.term, heartbeat_reply=dict(round=raft.heartbeat.round), health=health))
                case "append":
                    stored = dict(match=raft.append.previous_index + len(raft.append.entries))
                    self.dialled.send(raft=dict(term=raft.term, append_reply=dict(accepted=stored)))
            if kind(frame) == wanted:
                return frame
