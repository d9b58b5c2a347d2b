"""A network namespace, in which all ports are free and no packet leaves the machine."""

import ctypes
import os
import subprocess
from contextlib import ExitStack, contextmanager
from pathlib import Path

from abilities import need_networks

CLONE_NEWNET = 0x40000000


def call(function, *arguments):
    if getattr(ctypes.CDLL(None, use_errno=True), function)(*arguments) != 0:
        raise OSError(ctypes.get_errno(), f"{function}: {os.strerror(ctypes.get_errno())}")


def ip(*commands, launcher=()):
    subprocess.run([*launcher, "ip", "-batch", "-"], input="\n".join(commands), text=True, check=True)


def enter_namespace(stack):
    """Moves this thread, and the threads and processes that it starts, into a new namespace until `stack` closes."""
    need_networks()
    former = stack.enter_context(open("/proc/thread-self/ns/net"))
    call("unshare", CLONE_NEWNET)
    stack.callback(call, "setns", former.fileno(), CLONE_NEWNET)
    ip("link set lo up")
    Path("/proc/sys/net/ipv4/ping_group_range").write_text("0 65535")


class Network:
    """A command behind `launcher` has no proxy, reads `hosts` and `resolv.conf` in `directory`, and so asks the resolver on 127.0.0.1."""

    def __init__(self, stack, directory):
        enter_namespace(stack)
        self.directory = directory
        (directory / "resolv.conf").write_text("nameserver 127.0.0.1\n")
        (directory / "hosts").write_text("127.0.0.1 localhost\n")
        script = 'mount --bind "$0/resolv.conf" /etc/resolv.conf && mount --bind "$0/hosts" /etc/hosts && exec "$@"'
        proxies = [f"--unset={name}" for name in os.environ if name.lower().endswith("_proxy")]
        self.launcher = ["unshare", "--mount", "sh", "-c", script, directory, "env", *proxies]


class Host:
    """A further namespace with the address 10.9.`number`.2, for which the `Network` is the router."""

    def __init__(self, stack, network, number):
        with ExitStack() as visit:
            enter_namespace(visit)
            path = f"/proc/{os.getpid()}/fd/{stack.enter_context(open('/proc/thread-self/ns/net')).fileno()}"
        self.namespace = path
        self.address, self.router, link = f"10.9.{number}.2", f"10.9.{number}.1", f"host{number}"
        self.launcher = ["nsenter", f"--net={path}", *network.launcher]
        Path("/proc/sys/net/ipv4/ip_forward").write_text("1")
        ip(f"link add {link} type veth peer name uplink netns {path}", f"address add {self.router}/24 dev {link}", f"link set {link} up")
        self.ip(f"address add {self.address}/24 dev uplink", "link set uplink up", f"route add default via {self.router}")

    def ip(self, *commands):
        ip(*commands, launcher=self.launcher)

    @contextmanager
    def visit(self):
        """Sockets and devices that this thread makes meanwhile belong to the host."""
        with open("/proc/thread-self/ns/net") as former, open(self.namespace) as own:
            call("setns", own.fileno(), CLONE_NEWNET)
            try:
                yield
            finally:
                call("setns", former.fileno(), CLONE_NEWNET)
