"""A node that cannot open one of its ports contacts nobody, so the other members do not see it as up."""

# The exit status when the listen address is not assigned yet:
# - In a unit of your own without `Type=notify`, the node exits with status 2 instead of 75.

import select
import socket

import pytest
from programs import free_addresses, start


def listen(stack, address):
    host, port = address.split(":")
    return stack.enter_context(socket.create_server((host, int(port))))


@pytest.fixture
def node(binary, cleanup, tmp_path):
    """Returns a function that starts member a, the addresses of a, and the socket on which member b waits for it."""
    addresses = dict(zip(["web", "second", "public", "cluster", "peer"], free_addresses(5), strict=True))

    def launch():
        return start(
            cleanup, tmp_path, "a", binary, "serve", "--cluster.member=a", "--storage.path=a", "--admin.socket=a.socket",
            f"--web.listen-address={addresses['web']}", f"--web.listen-address={addresses['second']}",
            f"--web.public-listen-address={addresses['public']}", f"--cluster.listen-address={addresses['cluster']}",
            f"--cluster.initial-members=a={addresses['cluster']},b={addresses['peer']}", "--cluster.allow-plaintext")
    return launch, addresses, listen(cleanup, addresses["peer"])


def is_dialled(peer, within=0):
    return bool(select.select([peer], [], [], within)[0])


@pytest.mark.parametrize("port", ["web", "second", "public", "cluster"])
def test_a_node_contacts_nobody_until_its_port_is_free(node, cleanup, tmp_path, port):
    launch, addresses, peer = node
    with listen(cleanup, addresses[port]):
        assert launch().wait(120) == 1
    assert f"cannot listen on {addresses[port]}: the address is in use" in (tmp_path / "a.log").read_text()
    assert not is_dialled(peer) and not (tmp_path / "a.socket").exists()
    launch()
    assert is_dialled(peer, within=120)


def test_a_node_whose_admin_socket_is_taken_contacts_nobody(node, tmp_path):
    launch, _, peer = node
    with socket.create_server(str(tmp_path / "a.socket"), family=socket.AF_UNIX):
        assert launch().wait(120) == 1
    assert "cannot listen on a.socket: another process listens there" in (tmp_path / "a.log").read_text()
    assert not is_dialled(peer)
