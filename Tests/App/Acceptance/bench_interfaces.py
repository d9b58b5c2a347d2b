"""Measures the commands and routes with a long list, in two tables.

The first has the ratios to peers and their goals, with the longest list. The second, `--rows times`, times each command and route of one
node with each list, while all targets are up and while a third are down. A time is the median of the milliseconds that a client waits,
unless its row says CPU.
"""

import argparse
import statistics
import subprocess
import tempfile
import threading
import time
from contextlib import ExitStack
from pathlib import Path

import interface_ratios
from loaded_node import ALL, GZIP, LoadedNode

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


class Bench(LoadedNode):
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

    def check_list(self):
        began = time.monotonic()
        subprocess.run([self.cluster.command[0], "check-config", "--watch.file=list.json", "--storage.path=unused"],
                       cwd=self.directory, check=True, capture_output=True)
        return 1000 * (time.monotonic() - began)

    def apply_misspelt_parent(self):
        self.groups[-1]["labels"]["quorum_depends_on"] += "x"
        self.write()
        self.groups[-1]["labels"]["quorum_depends_on"] = self.groups[-1]["labels"]["quorum_depends_on"][:-1]
        return self.run("watch apply --dry-run list.json")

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
        bench.wait_for(down=0)
        yield f"{count:,} up", bench.measure()
        bench.begin_outage()
        yield f"{count:,}, a third down", bench.measure()


def print_times(options):
    table = dict(column for count in options.targets for column in columns(options.binary, count, options))
    print("\n| milliseconds | " + " | ".join(table) + " |\n" + "| --- " * (len(table) + 1) + "|")
    for row in next(iter(table.values())):
        print(f"| {row} | " + " | ".join(f"{column[row]:,.{1 if column[row] < 100 else 0}f}" for column in table.values()) + " |")


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("binary")
    parser.add_argument("--targets", type=int, nargs="+", default=[200, 20_000])
    parser.add_argument("--runs", type=int, default=3)
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--settle", type=int, default=40, help="seconds between the last verdict and the measurements")
    rows = [*interface_ratios.ROWS, "times"]
    parser.add_argument("--rows", nargs="+", choices=rows, default=rows, help="what to measure; by default everything")
    parser.add_argument("--skip", nargs="+", choices=rows, default=[], help="what to leave out")
    options = parser.parse_args()
    chosen = set(options.rows) - set(options.skip)
    if chosen - {"times"}:
        interface_ratios.print_table(chosen, options)
    if "times" in chosen:
        print_times(options)


if __name__ == "__main__":
    main()
