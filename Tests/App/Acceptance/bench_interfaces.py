"""Times each command and route of one node, with 200 and 20,000 targets, while all are up and while a third are down.

The node probes nginx, and posts its alerts to Alertmanager. A figure is the median of the milliseconds that a client waits, unless its row
says CPU. The list is random: racks of 20 to 60 targets behind a parent each, with ten labels, some checks, and three intervals.
"""

import argparse
import json
import random
import statistics
import subprocess
import tempfile
import threading
import time
from contextlib import ExitStack
from pathlib import Path

from alertmanagers import Alertmanager
from programs import WITHOUT_PROXY, Cluster, eventually, free_addresses, start_nginx

GZIP = ["--header", "Accept-Encoding: gzip"]
ALL = "limit=20000"
PATHS = ["/-/healthy", "/", "/http_sd", "/cluster/metrics", "/api/v1/status", "/api/v1/view", "/api/v1/events", "/api/v1/targets",
         "/api/v1/targets?search=zone-3", "/api/v1/targets?group=rack", f"/api/v1/targets?{ALL}", "/api/v1/target?name=host-7",
         "/api/v1/grid", "/api/v1/uptime", "/api/v1/uptime?group=rack", f"/api/v1/uptime?{ALL}", "/api/v1/timeline"]
COMMANDS = ["status", "members list", "members can-stop a", "watch list", "watch list --json --limit 20000", "watch show host-7",
            "watch uptime", "watch uptime --csv", "watch export", "events", "events --limit 20000", "maintenance list", "notice list",
            "backup backup.bin", "probe --target host-7", "watch apply --dry-run list.json"]
# Each command is followed by one that takes it back.
CHANGES = [("maintenance on host-7 --for 1h --reason r", "maintenance off host-7"),
           ("maintenance on --label zone=zone-1 --for 1h --reason r", "maintenance off --label zone=zone-1"),
           ("alerts silence --label zone=zone-2 --for 1h --reason r", "alerts unsilence --label zone=zone-2")]


def make_list(count, site, seed):
    """The targets in every third rack fail in the outage. In half of those racks the parent fails too."""
    chance, groups, rack = random.Random(seed), [], 0
    while len(groups) < count:
        parent = f"host-{len(groups)}"
        for slot in range(min(chance.randint(20, 60), count - len(groups))):
            fails = rack % 3 == 1 and (slot > 0 or rack % 2 == 0)
            labels = {"member": f"host-{len(groups)}", "module": "http_2xx", "rack": f"rack-{rack}", "zone": f"zone-{chance.randrange(8)}",
                      "__scrape_interval__": chance.choice(["15s", "20s", "30s"])}
            labels |= {f"label_{number}": f"value-{chance.randrange(3 ** number + 1)}" for number in range(7)}
            labels |= {"quorum_depends_on": parent} if slot else {"quorum_public": "true", "quorum_title": f"Rack {rack}"}
            labels |= {"quorum_body": "ok"} if chance.random() < 0.1 else {}
            groups.append({"targets": [f"http://{site}/{'weak' if fails else 'firm'}/{chance.randbytes(40).hex()}x"], "labels": labels})
        rack += 1
    return groups


class Bench:
    def __init__(self, stack, directory, binary, count, options):
        self.directory, self.count, self.runs = directory, count, options.runs
        site, self.public = free_addresses(2)
        outage = f"if (-f {directory}/outage) {{ return 503; }}"
        locations = f"location /firm {{ return 200 ok; }} location /weak {{ {outage} return 200 ok; }}"
        start_nginx(stack, directory, [f"listen {site} backlog=4096; {locations}"], connections=8192)
        self.groups = make_list(count, site, options.seed)
        self.write()
        alertmanager = Alertmanager(stack, directory / "alertmanager", None, changes={})
        self.cluster = Cluster(stack, directory, binary, f"--alert.alertmanager={alertmanager.url}", "--alert.for=5s",
                               f"--web.public-listen-address={self.public}", names="a")
        self.cluster.succeed("watch", "apply", "list.json")

    def write(self):
        (self.directory / "list.json").write_text(json.dumps(self.groups))

    def wait_for(self, down):
        def check():
            counts = json.loads(self.cluster.get("/api/v1/status"))["targets"]["counts"]
            assert counts["down"] >= down and counts["unknown"] == 0, counts
        eventually(check, seconds=300, pause=2)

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

    def beside_listings(self):
        """The scrape and the health check while four clients list all targets."""
        stop = threading.Event()

        def keep_listing():
            while not stop.is_set():
                self.fetch(f"/api/v1/targets?{ALL}")
        clients = [threading.Thread(target=keep_listing) for _ in range(4)]
        for client in clients:
            client.start()
        try:
            times = []
            for _ in range(3 * self.runs):
                time.sleep(1.1)
                times.append((self.fetch("/metrics", *GZIP), self.fetch("/-/healthy"), self.fetch("/api/v1/status"), self.run("status")))
        finally:
            stop.set()
            for client in clients:
                client.join()
        return [statistics.median(column) for column in zip(*times, strict=True)]

    def entry(self):
        """The CPU time of Raft's thread for each entry, which includes planning and storing it."""
        def read():
            threads = Path(f"/proc/{self.cluster.running['a'].pid}/task").iterdir()
            thread = next(thread for thread in threads if (thread / "comm").read_text() == "consensus\n")
            return int((thread / "schedstat").read_text().split()[0]) / 1e6
        first, spent = self.cluster.metrics()["quorum_raft_applied_index"], read()
        time.sleep(10)
        spent = read() - spent
        return spent / (self.cluster.metrics()["quorum_raft_applied_index"] - first)

    def check_list(self):
        began = time.monotonic()
        subprocess.run([self.cluster.command[0], "check-config", "--watch.file=list.json", "--storage.path=unused"],
                       cwd=self.directory, check=True, capture_output=True)
        return 1000 * (time.monotonic() - began)

    def apply_one_change(self):
        self.groups[-1]["labels"]["label_0"] += "x"
        self.write()
        return self.run("watch apply list.json")

    def apply_misspelt_parent(self):
        self.groups[-1]["labels"]["quorum_depends_on"] += "x"
        self.write()
        self.groups[-1]["labels"]["quorum_depends_on"] = self.groups[-1]["labels"]["quorum_depends_on"][:-1]
        return self.run("watch apply --dry-run list.json")

    def restart(self):
        self.cluster.kill("a")
        began = time.monotonic()
        self.cluster.start("a")
        eventually(lambda: WITHOUT_PROXY.open(f"http://{self.cluster.web['a']}/-/ready").close(), seconds=300, pause=0.01)
        return 1000 * (time.monotonic() - began)

    def status_with_label_names(self, names):
        for number, group in enumerate(self.groups):
            group["labels"] = {name: value for name, value in group["labels"].items() if not name.startswith("tag_")}
            group["labels"][f"tag_{number % names}"] = "yes"
        self.write()
        self.run("watch apply list.json")
        time.sleep(3)
        return self.median(lambda: self.fetch("/api/v1/status"))

    def measure(self):
        rows = {"an entry, CPU of Raft's thread": self.entry()}
        rows["`/metrics`, gzip, after a round"], rows["`/metrics`, gzip, cached"] = self.scrapes()
        rows["`/metrics`, plain"] = self.median(lambda: self.fetch("/metrics"))
        beside = ["`/metrics`, gzip", "`/-/healthy`", "`/api/v1/status`", "`status`"]
        rows |= {f"{name}, while four clients list all": value for name, value in zip(beside, self.beside_listings(), strict=True)}
        rows |= {f"`{path}`": self.median(lambda path=path: self.fetch(path)) for path in PATHS}
        rows["the public page"] = self.median(lambda: self.fetch("/status.json", address=self.public))
        rows |= {f"`{line}`": self.median(lambda line=line: self.run(line)) for line in COMMANDS}
        rows |= {f"`{line.split(' --for')[0]}`": self.run(line) for pair in CHANGES for line in pair}
        rows["`check-config`"] = self.median(self.check_list)
        rows["`watch apply --dry-run`, a misspelt parent"] = self.median(self.apply_misspelt_parent)
        rows["`watch apply`, one change"] = self.median(self.apply_one_change)
        rows |= {f"`/api/v1/status`, tags with {text}": self.status_with_label_names(names)
                 for names, text in [(1000, "1,000 label names"), (1, "one label name")]}
        rows["a restart, until ready"] = self.restart()
        return rows


def columns(binary, count, options):
    with tempfile.TemporaryDirectory() as folder, ExitStack() as stack:
        bench = Bench(stack, Path(folder), binary, count, options)
        weak = [group["labels"]["member"] for group in bench.groups if "/weak/" in group["targets"][0]]
        bench.wait_for(down=0)
        yield f"{count:,} up", bench.measure()
        # One page waits throughout the outage.
        bench.cluster.succeed("maintenance", "on", weak[-1], "--for", "1h", "--reason", "r")
        (bench.directory / "outage").touch()
        bench.wait_for(down=len(weak) - 1)
        time.sleep(options.settle)
        yield f"{count:,}, a third down", bench.measure()


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("binary")
    parser.add_argument("--targets", type=int, nargs="+", default=[200, 20_000])
    parser.add_argument("--runs", type=int, default=3)
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--settle", type=int, default=40, help="seconds between the last verdict and the measurements")
    options = parser.parse_args()
    table = dict(column for count in options.targets for column in columns(options.binary, count, options))
    print("| milliseconds | " + " | ".join(table) + " |\n" + "| --- " * (len(table) + 1) + "|")
    for row in next(iter(table.values())):
        print(f"| {row} | " + " | ".join(f"{column[row]:,.{1 if column[row] < 100 else 0}f}" for column in table.values()) + " |")


if __name__ == "__main__":
    main()
