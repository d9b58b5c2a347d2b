"""The connection tracking of a host, as a stateful firewall turns it on."""

import re
import subprocess
from collections import Counter, defaultdict

from abilities import need_programs
from network import Host


class ConnectionTable:
    def __init__(self, host: Host) -> None:
        need_programs("nft", "conntrack")
        self.host = host
        rules = "add table inet t; add chain inet t out { type filter hook output priority 0; }; add rule inet t out ct state new accept"
        subprocess.run([*host.launcher, "nft", rules], check=True)

    def states(self) -> dict[int, Counter]:
        """How many entries are in each state, by the server's port. Linux keeps one in TIME_WAIT for 120 s, and one in CLOSE for 10 s."""
        listed = subprocess.run([*self.host.launcher, "conntrack", "--dump", "--proto=tcp"], check=True, capture_output=True, text=True)
        states = defaultdict(Counter)
        for state, port in re.findall(r"(\w+) src=\S+ dst=\S+ sport=\d+ dport=(\d+) .*src=", listed.stdout):
            states[int(port)][state] += 1
        return states
