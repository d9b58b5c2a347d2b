"""A node under load, for bench_interfaces.py. It probes nginx, and posts its alerts to Alertmanager.

The list is random: racks of 20 to 60 targets behind a parent each, with ten labels and some checks.
"""

import json
import random
import statistics
import subprocess
import time
from pathlib import Path

from alertmanagers import Alertmanager
from programs import WITHOUT_PROXY, Cluster, eventually, free_addresses, start_nginx

GZIP = ["--header", "Accept-Encoding: gzip"]
ALL = "limit=20000"


def make_list(count, sites, seed):
    """The targets in every third rack fail in the outage. In half of those racks the parent fails too."""
    chance, groups, rack = random.Random(seed), [], 0
    while len(groups) < count:
        site = sites[rack % len(sites)]
        parent = f"host-{len(groups)}"
        for slot in range(min(chance.randint(20, 60), count - len(groups))):
            fails = rack % 3 == 1 and (slot > 0 or rack % 2 == 0)
            labels = {"member": f"host-{len(groups)}", "module": "http_2xx", "rack": f"rack-{rack}", "zone": f"zone-{chance.randrange(8)}",
                      "__watch_interval__": chance.choice(["15s", "20s", "30s"])}
            labels |= {f"label_{number}": f"value-{chance.randrange(3 ** number + 1)}" for number in range(7)}
            labels |= {"quorum_depends_on": parent} if slot else {"quorum_public": "true", "quorum_title": f"Rack {rack}"}
            labels |= {"quorum_body": "ok"} if chance.random() < 0.1 else {}
            groups.append({"targets": [f"http://{site}/{'weak' if fails else 'firm'}/{chance.randbytes(40).hex()}x"], "labels": labels})
        rack += 1
    return groups


class LoadedNode:
    def __init__(self, stack, directory, binary, count, options, names="a"):
        """Several nodes probe TCP ports instead of URLs, so that they leave some of one machine's CPU for the measured work."""
        self.directory, self.count, self.runs, self.settle = directory, count, options.runs, options.settle
        # With one address, the kernel would spend most of its time searching for a free local port.
        self.public, *sites = free_addresses(33)
        outage = f"if (-f {directory}/outage) {{ return 503; }}"
        locations = f"location /firm {{ return 200 ok; }} location /weak {{ {outage} return 200 ok; }}"
        start_nginx(stack, directory, ["".join(f"listen {site} backlog=4096; " for site in sites) + locations], connections=8192)
        self.groups = make_list(count, sites, options.seed)
        self.weak = [group["labels"]["member"] for group in self.groups if "/weak/" in group["targets"][0]]
        self.weak_server = self.use_ports(stack) if len(names) > 1 else None
        self.write()
        self.alertmanager = Alertmanager(stack, directory / "alertmanager", None, changes={})
        public = [f"--web.public-listen-address={self.public}"] if names == "a" else []
        self.cluster = Cluster(stack, directory, binary, f"--alert.alertmanager={self.alertmanager.url}", "--alert.for=5s", *public,
                               names=names)
        self.cluster.succeed("watch", "apply", "list.json")

    def use_ports(self, stack):
        """Turns the list into TCP targets, and returns the server of those that fail in the outage."""
        ports, directory = free_addresses(8), self.directory / "weak"
        for number, group in enumerate(self.groups):
            _, _, site, kind, _ = group["targets"][0].split("/")
            group["targets"] = [ports[number % len(ports)] if kind == "weak" else site]
            group["labels"].pop("quorum_body", None)
            group["labels"]["module"] = "tcp_connect"
        directory.mkdir()
        return start_nginx(stack, directory, ["".join(f"listen {port} backlog=4096; " for port in ports)], connections=8192)

    def write(self):
        (self.directory / "list.json").write_text(json.dumps(self.groups))

    def wait_for(self, down):
        def check():
            counts = json.loads(self.cluster.get("/api/v1/status"))["targets"]["counts"]
            assert counts["down"] >= down and counts["unknown"] == 0, counts
        eventually(check, seconds=300, pause=2)

    def begin_outage(self):
        # One page waits throughout the outage.
        self.cluster.succeed("maintenance", "on", self.weak[-1], "--for", "1h", "--reason", "r")
        (self.directory / "outage").touch()
        if self.weak_server:
            self.weak_server.kill()
        self.wait_for(down=len(self.weak) - 1)
        time.sleep(self.settle)

    def fetch(self, path, *options, address=None):
        """curl measures the time, so that neither its start nor Python's threads count."""
        command = ["curl", "--silent", "--fail", "--noproxy", "*", "--output", "/dev/null", "--write-out", "%{time_total}", *options]
        return 1000 * float(subprocess.check_output([*command, f"http://{address or self.cluster.web['a']}{path}"]))

    def run(self, line):
        began = time.monotonic()
        result = self.cluster.run(*line.split())
        # The only node is needed for its quorum, and nothing can be silenced while all targets are up.
        is_refused = "can-stop" in line or (line.startswith("alerts") and not (self.directory / "outage").exists())
        assert result.returncode == 0 or is_refused, (line, result.stdout, result.stderr)
        return 1000 * (time.monotonic() - began)

    def median(self, measure):
        return statistics.median(measure() for _ in range(self.runs))

    def scrapes(self):
        """Pairs of scrapes, of which the first follows a new round."""
        pairs = []
        for _ in range(3 * self.runs):
            time.sleep(1.1)
            pairs.append((self.fetch("/metrics", *GZIP), self.fetch("/metrics", *GZIP)))
        return [statistics.median(times) for times in zip(*pairs, strict=True)]

    def entry(self):
        """The CPU time of Raft's thread for each entry on the leader, which includes planning and storing it."""
        leader = eventually(self.cluster.leader)

        def read():
            threads = Path(f"/proc/{self.cluster.running[leader].pid}/task").iterdir()
            thread = next(thread for thread in threads if (thread / "comm").read_text() == "consensus\n")
            return int((thread / "schedstat").read_text().split()[0]) / 1e6
        first, spent = self.cluster.metrics(leader)["quorum_raft_applied_index"], read()
        time.sleep(10)
        spent = read() - spent
        return spent / (self.cluster.metrics(leader)["quorum_raft_applied_index"] - first)

    def apply_one_change(self):
        self.groups[-1]["labels"]["label_0"] += "x"
        self.write()
        return self.run("watch apply list.json")

    def restart(self):
        self.cluster.kill("a")
        began = time.monotonic()
        self.cluster.start("a")
        eventually(lambda: WITHOUT_PROXY.open(f"http://{self.cluster.web['a']}/-/ready").close(), seconds=300, pause=0.01)
        return 1000 * (time.monotonic() - began)
