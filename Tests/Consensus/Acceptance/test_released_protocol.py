"""A real node against an independent peer, in both directions, in plaintext and with each version of TLS.

A busy machine only makes a wait longer. So a test checks a wait's lower bound, and repeats until it has seen a short one.
"""

import copy
import ctypes
import os
import socket
import ssl
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager, suppress

import pytest
from programs import HOST, eventually, fetch, free_addresses, samples, start
from released_peer import (
    CERTIFICATE_MISMATCH,
    CLUSTER,
    LEARNER,
    MALFORMED,
    OTHER_CLUSTER,
    STOPPING,
    VOTER,
    Authority,
    Peer,
    attempts,
    framed,
    kind,
    prefix,
    uri,
)

VERSIONS = {"plaintext": None, "tls1.2": ssl.TLSVersion.TLSv1_2, "tls1.3": ssl.TLSVersion.TLSv1_3}
with_tls = pytest.mark.parametrize("mode", ["tls1.2", "tls1.3"])
once = pytest.mark.parametrize("mode", ["tls1.3"])
# No election comes from silence, and the wait after a rejection outlasts the test.
PATIENT = ["--raft.election-timeout=10m", "--health.down-after=1h"]
UNKNOWN_FRAME = b"\0\0\0\3\xc2\x3e\0"
PIDFD_GETFD = 438


class Node:
    """Member "b". The system's store of CAs holds `foreign`."""

    def __init__(self, stack, directory, binary, authority, foreign, flags):
        self.directory, (self.web, self.address) = directory, free_addresses(2)
        flags = [flag.format(own=self.address) for flag in flags]
        if authority:
            certificate, key = authority.issue(uri("b"))
            flags += [f"--cluster.tls-certificate={certificate}", f"--cluster.tls-key={key}", f"--cluster.tls-authority={authority.path}"]
        self.process = start(stack, directory, "b", "env", f"SSL_CERT_FILE={foreign.path}", binary, "serve", f"--cluster.name={CLUSTER}",
                             "--cluster.member=b", f"--web.listen-address={self.web}", f"--cluster.listen-address={self.address}",
                             "--admin.socket=b.socket", "--log.level=debug", *flags)

    def metrics(self):
        return samples(fetch(f"http://{self.web}/metrics"))

    def wait_for(self, series, least=0):
        def check():
            assert self.metrics().get(series, -1) >= least, series
        eventually(check, 60, 0.05)
        return self

    def logs(self, text):
        def check():
            assert text in (self.directory / "b.log").read_text()
        eventually(check, 60, 0.05)

    @contextmanager
    def rejects(self, reason):
        """The reason tells an intended close from a timeout."""
        series = f'quorum_transport_rejected_connections_total{{reason="{reason}"}}'
        before = self.wait_for(series).metrics()[series]
        yield
        self.wait_for(series, before + 1)

    def option(self, connection, name):
        """A TCP option at the node's end of a connection."""
        ends = connection.socket.getpeername(), connection.socket.getsockname()
        process = os.pidfd_open(self.process.pid)
        try:
            for number in os.listdir(f"/proc/{self.process.pid}/fd"):
                if (duplicate := ctypes.CDLL(None).syscall(PIDFD_GETFD, process, int(number), 0)) < 0:
                    continue
                try:
                    with suppress(OSError), socket.fromfd(duplicate, socket.AF_INET, socket.SOCK_STREAM) as other:
                        if (other.getsockname(), other.getpeername()) == ends:
                            return other.getsockopt(socket.IPPROTO_TCP, name)
                finally:
                    os.close(duplicate)
        finally:
            os.close(process)
        raise AssertionError("the node has no such socket")


@pytest.fixture(scope="module")
def authority(tmp_path_factory):
    return Authority(tmp_path_factory.mktemp("ca"), "own")


@pytest.fixture(scope="module")
def foreign(tmp_path_factory):
    return Authority(tmp_path_factory.mktemp("ca"), "foreign")


@pytest.fixture(scope="module")
def leaders(stack, tmp_path_factory, binary, authority, foreign):
    """A cluster of one node for each mode, which the tests visit as guests."""
    plain, secure = (Node(stack, tmp_path_factory.mktemp("node"), binary, ca, foreign, []) for ca in (None, authority))
    return {mode: (secure if version else plain).wait_for("quorum_view_term") for mode, version in VERSIONS.items()}


@pytest.fixture(scope="module", autouse=True)
def silences(stack, leaders, authority):
    """The seconds until each mode's node closes a silent connection. They pass during the other tests."""
    def wait(guest, began):
        assert guest.dialled.rest() == []
        return time.monotonic() - began
    pool, results = ThreadPoolExecutor(), {}
    stack.callback(pool.shutdown, wait=False)
    for mode, version in VERSIONS.items():
        guest, began = Peer(stack, HOST, version, authority), time.monotonic()
        guest.greet(leaders[mode].address)
        guest.answer()
        results[mode] = pool.submit(wait, guest, began)
    return results


@pytest.fixture(params=VERSIONS)
def mode(request):
    return request.param


@pytest.fixture
def node(leaders, mode):
    return leaders[mode]


@pytest.fixture
def new_peer(cleanup, mode, authority):
    return lambda name=None, host=HOST: Peer(cleanup, host, VERSIONS[mode], authority, name)


@pytest.fixture
def guest(new_peer):
    return new_peer()


@pytest.fixture
def new_node(cleanup, tmp_path, binary, mode, authority, foreign):
    return lambda *flags: Node(cleanup, tmp_path, binary, VERSIONS[mode] and authority, foreign, flags)


@pytest.fixture(params=["dialling", "listening"])
def connect(request, node, guest):
    """Makes a connection in one direction, on which the guest's hello is due."""
    if request.param == "dialling":
        return lambda: guest.dial(node.address)

    # A test may spoil the guest's certificate, and the node dials back only after a good one.
    unspoiled = copy.copy(guest)

    def accept():
        unspoiled.greet(node.address)
        connection = guest.accept()
        assert kind(connection.receive()) == "hello"
        return connection
    return accept


def kinds(frames):
    return [kind(frame) for frame in frames]


def lead(new_node, leader, witness, is_reached=True):
    """Starts a node that follows `leader` in a cluster of three."""
    node = new_node(f"--cluster.initial-members=a={leader.address},b={{own}},c={witness.address}", *PATIENT)
    own = witness.answer()
    if is_reached:
        leader.answer()
    witness.greet(node.address)
    leader.greet(node.address)
    members = [dict(id=peer.id, name=peer.name, role=VOTER, address=peer.address) for peer in (leader, witness)]
    members.append(dict(id=own.incarnation, name="b", role=VOTER, address=node.address, web_url=own.web_url))
    entry = dict(index=1, term=1, membership=dict(cluster_id=dict(high=1, low=2), members=sorted(members, key=lambda member: member["id"])))
    leader.dialled.send(raft=dict(term=2, append=dict(entries=[entry, dict(index=2, term=2, noop={})], commit=2)))
    return node.wait_for("quorum_raft_applied_index", 2)


def assert_leader_lives(witness, pings):
    assert "pre_vote_request" not in kinds(witness.accepted.during_pings(pings))
    witness.dialled.send(raft=dict(term=3, pre_vote_request=dict(last_log_index=2, last_log_term=2)))
    leader_alive = 2
    assert witness.accepted.until("pre_vote_reply").raft.pre_vote_reply.refusal == leader_alive


def test_the_dialler_greets_first_and_pongs_travel_on_the_other_connection(node, guest):
    for hello in guest.greet(node.address), guest.answer():
        assert (hello.protocol_version, hello.cluster_name, hello.member_name, hello.kind) == (1, CLUSTER, "b", 1)
        assert (hello.listen_address, hello.telemetry_path, hello.voters) == (node.address, "/metrics", [hello.incarnation])
        assert hello.bootstrapped and hello.HasField("cluster_id") and hello.feature_level >= 13
    guest.ping()
    guest.dialled.send(rejection=dict(reason=STOPPING))
    assert guest.dialled.rest() == []


def test_frames_may_arrive_byte_by_byte(node, guest):
    connection = guest.dial(node.address)
    for byte in connection.sealed(framed(hello=guest.hello())):
        connection.socket.sendall(bytes([byte]))
    assert kind(connection.receive()) == "hello"


def test_an_unwelcome_hello_gets_a_rejection(guest, connect):
    connection = connect()
    connection.send(hello=guest.hello(cluster_name="other"))
    assert [frame.rejection.reason for frame in connection.rest()] == [OTHER_CLUSTER]


def test_a_hello_is_due_within_two_seconds_including_tls(node, new_peer):
    def wait(connection):
        for _ in attempts():
            if not connection.socket.recv(1 << 16):
                return time.monotonic() - began
    first, second, began = new_peer(), new_peer(), time.monotonic()
    with node.rejects("hello_timeout"), ThreadPoolExecutor() as pool:
        first.greet(node.address)
        second.greet(node.address)
        mute = first.dial(node.address)
        waits = pool.map(wait, [first.dial_tcp(node.address), first.accept_tcp(), second.accept()])
        assert mute.rest() == []
        assert min(time.monotonic() - began, *waits) > 1.9
    node.logs('"no hello within 2000 ms')
    node.logs("says no hello within 2000 ms")


def test_the_acceptor_may_send_nothing_but_a_rejection(node, guest):
    guest.greet(node.address)
    guest.answer()
    with node.rejects("garbage"):
        guest.accepted.send(pong=dict(sequence=1))
        assert set(kinds(guest.accepted.rest())) <= {"ping"}
    guest.answer()
    guest.accepted.send(rejection=dict(reason=STOPPING, text=f"{guest.name} stops"))
    assert set(kinds(guest.accepted.rest())) <= {"ping"}
    node.logs(f"{guest.name} stops")


def test_a_ping_opens_the_connection(node, guest):
    guest.greet(node.address)
    connection = guest.accept()
    assert kind(connection.receive()) == "hello"
    connection.write(framed(hello=guest.hello()) + framed(rejection=dict(reason=STOPPING)))
    assert kinds(connection.rest()) == ["ping"]


def assert_pings_every(connection, milliseconds):
    times = [connection.until("ping").ping.sent_nanoseconds / 1e6]
    for _ in attempts():
        times.append(connection.until("ping").ping.sent_nanoseconds / 1e6)
        if sum(abs(later - earlier - milliseconds) < milliseconds / 10 for earlier, later in zip(times, times[1:], strict=False)) == 2:
            assert times[-1] - times[0] > 0.9 * milliseconds * (len(times) - 1)
            return


def test_pings_come_every_200_ms(node, guest):
    guest.greet(node.address)
    guest.answer()
    assert_pings_every(guest.accepted, 200)


@pytest.mark.parametrize("mode", ["plaintext"])
def test_pings_backoff_and_socket_options_follow_down_after(new_node, new_peer):
    peer = new_peer("a")
    node = new_node(f"--cluster.initial-members=a={peer.address},b={{own}}", "--health.down-after=800ms", "--health.interval=100ms",
                    "--raft.election-timeout=300ms")
    peer.answer()
    peer.greet(node.address)
    assert_pings_every(peer.accepted, 100)
    assert node.option(peer.accepted, socket.TCP_USER_TIMEOUT) == 400
    assert node.option(peer.accepted, socket.TCP_NODELAY) and node.option(peer.dialled, socket.TCP_NODELAY)
    peer.accepted.close()
    connection, waits = peer.accept(), []
    for _ in attempts():
        assert kind(connection.receive()) == "hello"
        began = time.monotonic()
        connection.send(rejection=dict(reason=STOPPING))
        connection = peer.accept()
        waits.append(time.monotonic() - began)
        if sum(wait < 0.4 for wait in waits) == 3:
            break
    # Jitter takes up to half of the longest backoff.
    assert min(waits) > 0.19


@pytest.mark.parametrize("first", ["unknown", "ping"])
def test_no_frame_may_come_before_the_hello(node, guest, connect, first):
    with node.rejects("garbage"):
        connection = connect()
        connection.write((UNKNOWN_FRAME if first == "unknown" else framed(ping={})) + framed(hello=guest.hello()))
        assert connection.rest() == []


def test_unknown_frames_are_skipped_after_the_hello(node, guest):
    guest.greet(node.address)
    guest.answer()
    for connection in guest.accepted, guest.dialled:
        connection.write(UNKNOWN_FRAME + prefix(0))
    guest.ping()
    guest.ping()


def test_a_hello_above_16_kib_is_refused_by_its_length(node, connect):
    with node.rejects("oversized"):
        connection = connect()
        connection.write(prefix((16 << 10) + 1))
        assert connection.rest() == []


@pytest.mark.parametrize("hello_size", [None, 16 << 10])
def test_a_guest_may_send_128_kib_right_behind_its_hello(node, guest, connect, hello_size):
    connection = connect()
    connection.write(framed(hello_size, hello=guest.hello()) + framed(128 << 10))
    assert kind(connection.receive()) in ("hello", "ping")
    with node.rejects("garbage"):
        # The node reads this second hello only if it has skipped the frame before.
        connection.send(hello=guest.hello())
        connection.rest()


def test_a_guest_may_send_no_more(node, guest, connect):
    with node.rejects("oversized"):
        connection = connect()
        connection.write(framed(hello=guest.hello()) + prefix((128 << 10) + 1))
        connection.rest()


def test_a_guest_joins_and_then_speaks_as_a_member(new_node, guest):
    node = new_node(*PATIENT).wait_for("quorum_view_term")
    guest.greet(node.address, asks_to_join=True)
    guest.answer(asks_to_join=True)
    guest.dialled.send(join_request=dict(sequence=7, incarnation=guest.id, name=guest.name, address=guest.address))
    reply = guest.follow("join_reply").join_reply
    assert (reply.sequence, reply.refusal) == (7, "")
    members = {member.name: (member.role, member.address) for member in reply.membership.members}
    assert members == {"b": (VOTER, node.address), guest.name: (LEARNER, guest.address)}

    guest.follow("heartbeat")
    guest.follow("ping")
    node.wait_for(f'quorum_link_rtt_seconds{{peer="{guest.name}"}}')
    guest.dialled.send(measurement_request=dict(sequence=8, target=1))
    reply = guest.follow("measurement_reply").measurement_reply
    assert (reply.sequence, reply.detail) == (8, "not probed yet")
    maintain = dict(member=guest.id, maintenance=dict(end_milliseconds=int(time.time() + 3600) * 1000, reason="new disk"))
    guest.dialled.send(operator_request=dict(sequence=9, membership_change=dict(maintain=maintain)))
    reply = guest.follow("operator_reply").operator_reply
    assert (reply.sequence, reply.refusal) == (9, "") and reply.log_index > 0

    guest.ping(16 << 20)
    with node.rejects("oversized"):
        guest.dialled.write(prefix((16 << 20) + 1))
        assert guest.dialled.rest() == []


@with_tls
def test_the_node_shows_its_uri_and_uses_no_alpn_sni_or_host_name(node, new_peer):
    guest = new_peer(host="localhost")
    guest.certificate = guest.authority.issue("https://other.test/", uri(guest.name))
    client = guest.context(ssl.PROTOCOL_TLS_CLIENT)
    client.set_alpn_protocols(["h2", "http/1.1"])
    dialled = guest.dial_tcp(node.address).secure(client)
    dialled.send(hello=guest.hello())
    accepted = guest.accept_tcp()
    # Behind the headers, version and random of the ClientHello come its session, ciphers and compressions.
    record, position, extensions = accepted.socket.recv(1 << 16, socket.MSG_PEEK), 43, set()
    for width in 1, 2, 1:
        position += width + int.from_bytes(record[position:position + width], "big")
    position += 2
    while position < len(record):
        extensions.add(int.from_bytes(record[position:position + 2], "big"))
        position += 4 + int.from_bytes(record[position + 2:position + 4], "big")
    server_name, alpn, supported_versions = 0, 16, 43
    assert extensions & {server_name, alpn, supported_versions} == {supported_versions}
    for connection in dialled, accepted.secure(guest.context(ssl.PROTOCOL_TLS_SERVER)):
        assert kind(connection.receive()) == "hello"
        assert connection.tls.getpeercert()["subjectAltName"] == (("URI", "quorum://pinned/node/b"),)
        assert connection.tls.selected_alpn_protocol() is None
    accepted.send(hello=guest.hello())
    assert kind(accepted.receive()) == "ping"


@with_tls
@pytest.mark.parametrize("wrong", ["pinned/node/other", "other/node/{}", "pinned/client/{}", "pinned/node/{}x", "pinned/node/{}\0x"])
def test_the_certificate_must_name_the_member(guest, connect, wrong):
    guest.certificate = guest.authority.issue("quorum://" + wrong.format(guest.name))
    connection = connect()
    connection.send(hello=guest.hello())
    assert [frame.rejection.reason for frame in connection.rest()] == [CERTIFICATE_MISMATCH]


@with_tls
def test_offering_an_earlier_session_proves_no_other_name(node, guest):
    context, session = guest.context(ssl.PROTOCOL_TLS_CLIENT), None
    for changes, expected in ({}, "hello"), ({}, "hello"), (dict(member_name="other"), "rejection"):
        connection = guest.dial_tcp(node.address).secure(context, session)
        connection.send(hello=guest.hello(**changes))
        frame, session = connection.receive(), connection.tls.session
        assert kind(frame) == expected
    assert frame.rejection.reason == CERTIFICATE_MISMATCH


def assert_handshake_fails(guest, connect):
    # Under TLS 1.3, a client learns of it only when it reads.
    with pytest.raises((ssl.SSLError, ConnectionError)):
        connection = connect()
        connection.send(hello=guest.hello())
        connection.receive()


@with_tls
def test_only_the_configured_ca_counts(node, guest, connect, foreign):
    guest.certificate = foreign.issue(uri(guest.name))
    with node.rejects("certificate"):
        assert_handshake_fails(guest, connect)


@with_tls
def test_a_dialler_needs_a_certificate(node, guest):
    guest.certificate = None
    with node.rejects("certificate"):
        assert_handshake_fails(guest, lambda: guest.dial(node.address))


@once
@pytest.mark.filterwarnings("ignore::DeprecationWarning")
def test_tls_1_1_is_refused(guest, connect):
    guest.version = ssl.TLSVersion.TLSv1_1
    with pytest.raises(ssl.SSLError, match="ALERT_PROTOCOL_VERSION|UNSUPPORTED_PROTOCOL"):
        connect()


@once
@pytest.mark.parametrize("first", [b"\0", b"\x17", b"G"])
def test_a_first_byte_that_is_not_tls_gets_a_plaintext_rejection(node, guest, first):
    with node.rejects("plaintext"):
        connection = guest.dial_tcp(node.address)
        connection.write(first)
        [frame] = connection.rest()
    assert frame.rejection.reason == MALFORMED
    assert frame.rejection.text == "the members of this cluster use TLS, and this node does not: see --cluster.tls-certificate"


@once
def test_a_plaintext_node_closes_on_tls(leaders, guest):
    with leaders["plaintext"].rejects("unexpected_tls"), pytest.raises(ConnectionError):
        guest.dial(leaders["plaintext"].address)


def test_a_close_causes_an_immediate_redial(new_node, new_peer):
    peer = new_peer("a")
    node = new_node(f"--cluster.initial-members=a={peer.address},b={{own}}", *PATIENT)
    connection = peer.accept()
    connection.send(rejection=dict(reason=STOPPING))
    assert kinds(connection.rest()) == ["hello"]
    # From here on, any backoff lasts a quarter of an hour. A peer that dials is dialled at once.
    peer.greet(node.address)
    peer.answer()
    peer.accepted.close()
    peer.answer()
    peer.ping()


def test_a_refused_dial_means_a_crash_once_both_connections_are_closed(new_node, new_peer):
    leader, witness = new_peer("a"), new_peer("c")
    lead(new_node, leader, witness)
    leader.listener.close()
    leader.accepted.close()
    assert_leader_lives(witness, pings=2)
    leader.dialled.close()
    assert witness.accepted.until("pre_vote_request").raft.pre_vote_request.leader_crashed


@once
def test_a_dial_that_times_out_means_no_crash(new_node, new_peer):
    leader, witness = new_peer("a"), new_peer("c")
    lead(new_node, leader, witness)
    # The kernel drops each SYN while the backlog is full.
    leader.listener.listen(0)
    witness.dial_tcp(leader.address)
    leader.dialled.close()
    leader.accepted.close()
    assert_leader_lives(witness, pings=8)
    leader.listener.close()
    assert witness.accepted.until("pre_vote_request").raft.pre_vote_request.leader_crashed


@once
def test_a_refusal_at_a_guessed_address_means_no_crash(new_node, new_peer):
    leader, witness = new_peer("a"), new_peer("c")
    # No DNS query can hold this label, so the lookup fails without a resolver.
    leader.address = f"{'a' * 64}.invalid:{leader.port}"
    node = lead(new_node, leader, witness, is_reached=False)
    guess = leader.accept()
    leader.listener.close()
    guess.send(rejection=dict(reason=STOPPING))
    guess.rest()
    # A hello ends the backoff.
    leader.greet(node.address)
    assert_leader_lives(witness, pings=2)
    leader.dialled.close()
    assert_leader_lives(witness, pings=2)


def test_an_unfinished_frame_counts_as_contact_from_1024_bytes_below_tls(new_node, new_peer):
    leader, witness = new_peer("a"), new_peer("c")
    lead(new_node, leader, witness)
    assert leader.accepted.until("append_reply").raft.append_reply.accepted.match == 2
    # The node reports progress no sooner than half a ping interval after a frame.
    leader.accepted.during_pings(2)
    data = leader.dialled.sealed(framed(4096, raft=dict(term=2, heartbeat=dict(commit=2, round=5))))
    leader.dialled.socket.sendall(data[:1023])
    assert "heartbeat_reply" not in kinds(leader.accepted.during_pings(2))
    for part, expected in (data[1023:1024], 0), (data[1024:], 5):
        leader.dialled.socket.sendall(part)
        assert leader.accepted.until("heartbeat_reply").raft.heartbeat_reply.round == expected


def test_30_seconds_of_silence_close_a_connection(silences, mode):
    assert silences[mode].result() > 30
