"""What all kinds of probe share: TLS, a name's addresses, echo sockets, and a prober that stands still."""

import json
import os
import signal
import socket
import ssl
import subprocess
import time
from contextlib import suppress
from pathlib import Path

import pytest
from network import Host
from programs import eventually

PAGE = b"HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n"


@pytest.fixture(scope="module")
def launcher(network):
    """It trusts a root whose intermediate expires in 2 days. The leaf expires in 90."""
    for name, issuer, days in [("root", None, 365), ("middle", "root", 2), ("leaf", "middle", 90)]:
        signer = f"-CA {issuer}.pem -CAkey {issuer}.key" if issuer else ""
        command = (f"openssl req -x509 -newkey rsa:2048 -nodes -keyout {name}.key -out {name}.pem -days {days} -subj /CN={name} {signer} "
                   "-addext subjectAltName=IP:127.0.0.1")
        subprocess.run(command.split(), cwd=network.directory, check=True, capture_output=True)
    (network.directory / "chain.pem").write_text("".join((network.directory / f"{name}.pem").read_text() for name in ("leaf", "middle")))
    (network.directory / "hosts").write_text("".join(f"127.0.0.{number} three.test\n" for number in (1, 2, 3)))
    return [*network.launcher, f"SSL_CERT_FILE={network.directory}/root.pem"]


@pytest.fixture
def spawn(cleanup, network):
    def spawn(*command):
        pipes = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE, "stderr": subprocess.STDOUT}
        process = cleanup.enter_context(subprocess.Popen(["timeout", "120", *command], cwd=network.directory, text=True, **pipes))
        cleanup.callback(process.terminate)
        return process
    return spawn


@pytest.fixture
def probe(spawn, launcher, binary):
    return lambda target, module, timeout="60s": spawn(*launcher, binary, "probe", target, "--module", module, "--timeout", timeout)


@pytest.fixture
def tls_server(spawn, launcher):
    def start(flags):
        server = spawn(*f"openssl s_server -accept 127.0.0.1:0 -cert leaf.pem -key leaf.key -cert_chain middle.pem {flags}".split())
        return server, next(line for line in server.stdout if line.startswith("ACCEPT")).split()[1]
    return start


@pytest.fixture
def listen(cleanup, network):
    def listen(host="127.0.0.1", port=0):
        server = cleanup.enter_context(socket.create_server((host, port)))
        server.settimeout(60)
        return server, server.getsockname()[1]
    return listen


@pytest.fixture
def watch(start_cluster, launcher, tmp_path):
    def watch(target, module):
        labels = {"module": module, "__watch_timeout__": "30s"}
        (tmp_path / "list.json").write_text(json.dumps([{"targets": [target], "labels": labels}]))
        return start_cluster("--watch.file=list.json", "--watch.interval=1s", names="a", launcher=lambda name: launcher)
    return watch


def expect(process, status, words=""):
    output = process.communicate()[0]
    assert (process.returncode, words in output) == (status, True), output


def respond(server, response):
    with server.accept()[0] as connection:
        connection.recv(4096)
        connection.sendall(response)


@pytest.mark.parametrize("flags, cause", [
    ("-tls1 -cipher ALL:@SECLEVEL=0", "min_version"),
    ("-tls1_2 -Verify 1", "requires a client certificate"),
    ("-tls1_3 -Verify 1", "requires a client certificate"),
    ("-tls1_2 -cipher ECDHE-ARIA128-GCM-SHA256", "no cipher in common"),
])
def test_a_failed_handshake_names_its_cause(probe, tls_server, flags, cause):
    expect(probe(f"https://{tls_server(flags)[1]}", "http"), 1, cause)


def test_renegotiation_is_named(probe, tls_server):
    # The command repeats the request without gzip, and would wait for a response to that.
    server, address = tls_server("-tls1_2 -naccept 1")
    running = probe(f"https://{address}", "http")
    next(line for line in server.stdout if line.startswith("GET"))
    print("r", file=server.stdin, flush=True)
    expect(running, 1, "renegotiation")


def test_a_port_without_tls_is_named(probe, listen):
    server, port = listen()
    running = probe(f"127.0.0.1:{port}", "tls_connect")
    respond(server, PAGE)
    expect(running, 1, "does not speak TLS")


def test_the_server_sees_a_whole_handshake_and_a_clean_close(probe, listen, network):
    server, port = listen()
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(network.directory / "chain.pem", network.directory / "leaf.key")
    context.num_tickets = 0
    running = probe(f"127.0.0.1:{port}", "tls_connect")
    with context.wrap_socket(server.accept()[0], server_side=True, suppress_ragged_eofs=False) as connection:
        assert connection.recv(1) == b""
    expect(running, 0)


@pytest.mark.parametrize("banner, status", [(b"Welcome\r\nSSH-2.0-Example\r\n", 0), (b"220 mail\r\n", 1)])
def test_ssh_banner_needs_the_banner(probe, listen, banner, status):
    server, port = listen()
    running = probe(f"127.0.0.1:{port}", "ssh_banner")
    with server.accept()[0] as connection:
        connection.sendall(banner)
    expect(running, status)


def test_the_expiry_is_that_of_the_intermediate(watch, tls_server):
    cluster = watch(tls_server("-www")[1], "tls_connect")

    def check():
        expiries = [value for series, value in cluster.metrics().items() if "certificate_expiry" in series and "127.0.0.1" in series]
        assert [round((expiry - time.time()) / 86_400) for expiry in expiries] == [2]
    eventually(check)


@pytest.mark.parametrize("hanging, healthy", [(1, 3), (2, 3), (3, 1)])
def test_one_address_of_three_is_enough(probe, listen, hanging, healthy):
    server, port = listen(f"127.0.0.{healthy}")
    listen(f"127.0.0.{hanging}", port)
    running = probe(f"http://three.test:{port}", "http", "10s")
    respond(server, PAGE)
    expect(running, 0)


def test_a_name_is_down_when_all_its_addresses_are(probe):
    expect(probe("three.test:1", "tcp"), 1, "refused")


@pytest.mark.parametrize("number, groups", [(1, "0 65535"), (2, "1 0")], ids=["ping socket", "raw socket"])
def test_each_echo_has_a_new_identifier_and_sequence_number(watch, network, cleanup, number, groups):
    Path("/proc/sys/net/ipv4/ping_group_range").write_text(groups)
    host = Host(cleanup, network, number)
    replies = cleanup.enter_context(socket.socket(socket.AF_INET, socket.SOCK_RAW, socket.IPPROTO_ICMP))
    replies.connect((host.address, 0))
    replies.settimeout(60)
    watch(host.address, "icmp").wait_for({host.address: "up"})
    packets = [replies.recv(100) for _ in range(3)]
    assert len({packet[24:26] for packet in packets}) == len({packet[26:28] for packet in packets}) == 3


def test_a_ping_that_times_out_names_its_limit_and_the_label(start_cluster, launcher, network, cleanup, tmp_path):
    host = Host(cleanup, network, 3)
    with host.visit():
        Path("/proc/sys/net/ipv4/icmp_echo_ignore_all").write_text("1")
    detail = "timed out after 1.25 s in the rtt phase; the label __watch_timeout__ raises this limit"
    (tmp_path / "pings.json").write_text(json.dumps([
        {"targets": [host.address], "labels": {"member": "usual"}},
        {"targets": [host.address], "labels": {"member": "own", "__watch_timeout__": "2s"}}]))
    node = start_cluster("--watch.file=icmp=pings.json", "--watch.timeout=10s", names="a", launcher=lambda name: launcher)

    def has_details():
        found = {name: target.get("detail") for name, target in node.targets().items()}
        assert found == {"usual": detail, "own": "timed out after 2 s in the rtt phase"}
    eventually(has_details)
    assert detail in node.run("probe", "--target", "usual").stdout


def test_a_prober_that_stood_still_does_not_blame_the_target(launcher, binary, listen, cleanup):
    server, port = listen()
    command = [*launcher, binary, "probe", f"http://127.0.0.1:{port}", "--timeout", "6s"]
    running = cleanup.enter_context(subprocess.Popen(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True))
    cleanup.callback(running.kill)
    with server.accept()[0] as connection:
        connection.recv(4096)
        running.send_signal(signal.SIGSTOP)
        os.waitid(os.P_PID, running.pid, os.WSTOPPED)
        connection.sendall(PAGE[:-2])
        with suppress(subprocess.TimeoutExpired):
            running.wait(6)
        running.send_signal(signal.SIGCONT)
        expect(running, 1, "overloaded")
