"""Sites in network namespaces, with a wide-area network between them.

Not every kernel has netem, so a process carries the packets between the sites' TUN devices. The caller reaches each site directly.
"""

import ctypes
import fcntl
import heapq
import itertools
import multiprocessing
import os
import random
import select
import socket
import struct
import time
from pathlib import Path

from abilities import need_tunnels
from network import Host, Network

TUNSETIFF, IFF_TUN_WITHOUT_HEADER = 0x400454CA, 0x1001
# A narrow link drops a packet that would wait longer than this.
QUEUE_SECONDS = 0.2
PROCESSES = multiprocessing.get_context("fork")


class Links(ctypes.Structure):
    """What happens to packets between sites. Zero means nothing, and a change takes effect at once."""

    _fields_ = [
        ("round_trip", ctypes.c_double),  # seconds
        ("jitter", ctypes.c_double),  # each delay varies by up to this share; packets stay in order
        ("loss", ctypes.c_double),  # share of the packets, each way
        ("bits_per_second", ctypes.c_double),  # of each site's uplink, and of its downlink
        ("stalled_until", ctypes.c_double),  # packets are lost until this `time.monotonic()`
        ("only_site", ctypes.c_int),  # packets between the other sites pass untouched; sites count from 1
    ]


def carry(devices, links):
    """Moves packets between `devices`, which has a file descriptor for each site's number, until the process is killed."""
    os.nice(-10)
    chance, order = random.Random(1), itertools.count()
    travelling, arriving, busy_until, last_arrival = [], [], {}, {}

    def pass_through(queue, packet, now):
        begin = max(now, busy_until.get(queue, 0))
        if begin > now + QUEUE_SECONDS:
            return None
        busy_until[queue] = begin + (8 * len(packet) / links.bits_per_second if links.bits_per_second else 0)
        return busy_until[queue]

    def send(source, packet, now):
        # The third byte of the IPv4 destination is the site's number.
        if packet[0] >> 4 != 4 or (site := packet[18]) not in devices:
            return
        if links.only_site not in (0, source, site):
            os.write(devices[site], packet)
        elif (sent := pass_through(("up", source), packet, now)) and now >= links.stalled_until and chance.random() >= links.loss:
            delay = links.round_trip / 2 * (1 + chance.uniform(-links.jitter, links.jitter))
            last_arrival[source, site] = max(sent + delay, last_arrival.get((source, site), 0))
            heapq.heappush(travelling, (last_arrival[source, site], next(order), site, packet))

    numbers = {device: number for number, device in devices.items()}
    while True:
        due = min((heap[0][0] for heap in (travelling, arriving) if heap), default=time.monotonic() + 1)
        for device in select.select(list(numbers), [], [], max(0, due - time.monotonic()))[0]:
            send(numbers[device], os.read(device, 2048), time.monotonic())
        while travelling and travelling[0][0] <= time.monotonic():
            now, place, site, packet = heapq.heappop(travelling)
            if received := pass_through(("down", site), packet, now):
                heapq.heappush(arriving, (received, place, site, packet))
        while arriving and arriving[0][0] <= time.monotonic():
            _, _, site, packet = heapq.heappop(arriving)
            os.write(devices[site], packet)


def accept(listeners):
    while True:
        for listener in select.select(listeners, [], [])[0]:
            listener.accept()[0].close()


def fork(stack, function, *arguments):
    process = PROCESSES.Process(target=function, args=arguments)
    process.start()
    stack.callback(process.join)
    stack.callback(process.kill)
    return process


class Sites:
    """One `Host` for each letter of `names`."""

    def __init__(self, stack, directory, names, **links):
        need_tunnels()
        self.stack, self.hosts, self.links = stack, {}, PROCESSES.RawValue(Links)
        self.change(**links)
        network, devices = Network(stack, directory), {}
        for number, name in enumerate(names, 1):
            host = self.hosts[name] = Host(stack, network, number)
            with host.visit():
                devices[number] = stack.enter_context(open("/dev/net/tun", "r+b", buffering=0)).fileno()
                fcntl.ioctl(devices[number], TUNSETIFF, struct.pack("16sH", b"wan", IFF_TUN_WITHOUT_HEADER))
            # CUBIC is Linux's default, whatever this machine has chosen.
            host.ip("link set wan up", f"route add 10.9.0.0/16 dev wan src {host.address} congctl cubic")
        fork(stack, carry, devices, self.links)

    def change(self, **links):
        for name, value in links.items():
            setattr(self.links, name, value)

    def sent_bytes(self, name):
        """What a site has sent to the others, with IP and TCP headers."""
        with self.hosts[name].visit():
            return int(Path("/proc/thread-self/net/dev").read_text().split("wan:")[1].split()[8])

    def listen(self, names, ports):
        """Accepts connections on all addresses of these sites, until the returned process is killed."""
        listeners = []
        for name in names:
            with self.hosts[name].visit():
                listeners += [socket.create_server(("", port), backlog=4096) for port in ports]
        process = fork(self.stack, accept, listeners)
        for listener in listeners:
            listener.close()
        return process
