"""Measures three nodes at three sites, and three members of etcd with the same timeouts, on slow, narrow and lossy links. Needs root.

Each site is a network namespace. A relay process forwards the packets, and adds delay and loss. Each site has its own bandwidth with a
queue of 200 ms, and TCP uses CUBIC. The nodes are scraped once a second. The figures for packet loss and idle nodes come from
`--only lossy,lossy-etcd,probes,idle,idle-slower,idle-etcd --jobs 6 --seconds 240`, and a day is scaled from one minute.
"""

import argparse
import base64
import json
import random
import re
import subprocess
import tempfile
import threading
import time
from concurrent.futures import ProcessPoolExecutor, ThreadPoolExecutor, as_completed
from contextlib import ExitStack, suppress
from pathlib import Path

from programs import Cluster, eventually, fetch, samples, start
from sites import PROCESSES, Sites

NARROW = {"round_trip": 0.15, "bits_per_second": 2e6}
LOSSY = {"round_trip": 0.3, "jitter": 0.2, "loss": 0.05}
SETTLING_SECONDS = 10
LIMIT_SECONDS = 120


def certificates(name):
    return [f"QUORUM_CLUSTER_TLS_{setting}" for setting in (f"CERTIFICATE={name}.pem", f"KEY={name}.key", "AUTHORITY=authority.pem")]


class Nodes:
    """Each site has its own copy of the targets on its loopback addresses, so that no probe crosses a link."""

    def __init__(self, run, count, *flags, sites, targets=None, tls=False, own_files=False):
        self.directory, self.sites = run.directory, sites
        self.targets = None if targets else self.sites.listen("abc", [9100])
        files = {name: f"{name}.json" if own_files else "targets.json" for name in "abc"}
        for file in set(files.values()):
            self.write(count, targets, file)
        if tls:
            for words in [["create-authority", "--cluster.name=default"], *(["issue", name] for name in "abc")]:
                subprocess.run([run.options.program, "certificates", *words], cwd=run.directory, check=True, capture_output=True)
        self.cluster = Cluster(run.stack, run.directory, run.options.program, *flags, *run.options.flag,
                               launcher=lambda name: [*self.sites.hosts[name].launcher, f"QUORUM_WATCH_FILE={files[name]}",
                                                      *(certificates(name) if tls else [])],
                               hosts=[self.sites.hosts[name].address for name in "abc"])
        assert self.time_until("up", count), "the cluster did not start"

    def write(self, count, addresses=None, file="targets.json", note_bytes=0):
        addresses = addresses or [f"127.1.{number // 250}.{number % 250 + 1}:9100" for number in range(count)]
        groups = [{"targets": [address], "labels": {"member": f"server-{number:05}.example.internal", "rack": f"r{number // 40}"}}
                  for number, address in enumerate(addresses)]
        for number, group in enumerate(groups if note_bytes else []):
            group["labels"] |= {f"note{half}": f"{half}{number:0{note_bytes // 2 - 1}}" for half in (1, 2)}
        (self.directory / "targets.new").write_text(json.dumps(groups))
        (self.directory / "targets.new").replace(self.directory / file)

    def scrape(self, name):
        """A node's metrics, without the series of single targets."""
        with suppress(OSError):
            return samples("\n".join(line for line in self.cluster.get("/metrics", name).splitlines() if "server-" not in line))
        return {}

    def view(self):
        return next((scrape for scrape in map(self.scrape, list(self.cluster.running)) if "quorum_view_term" in scrape), {})

    def time_until(self, state, count):
        """Until the view has that many targets in a state, or in all states together."""
        prefix = f'quorum_targets{{state="{state}"' if state else "quorum_targets{"
        return time_until(lambda: sum(value for series, value in self.view().items() if series.startswith(prefix)) == count)

    def term(self):
        return max(json.loads(self.cluster.get("/api/v1/status", name))["term"] for name in self.cluster.running)

    def serves(self, name):
        with suppress(OSError):
            return "\nquorum_view_term " in self.cluster.get("/metrics", name)
        return False


class Etcd:
    def __init__(self, run, **links):
        self.sites = run.sites(**links)
        self.urls = {name: f"http://{host.address}" for name, host in self.sites.hosts.items()}
        self.running = {name: start(
            run.stack, run.directory, name, *self.sites.hosts[name].launcher, "etcd", f"--name={name}", "--heartbeat-interval=100",
            "--election-timeout=1000", "--pre-vote", f"--listen-client-urls={url}:2379", f"--advertise-client-urls={url}:2379",
            f"--listen-peer-urls={url}:2380", f"--initial-advertise-peer-urls={url}:2380",
            "--initial-cluster=" + ",".join(f"{name}={url}:2380" for name, url in self.urls.items())) for name, url in self.urls.items()}
        eventually(self.leader)

    def ask(self, name, route, **body):
        return json.loads(fetch(f"{self.urls[name]}:2379/v3/{route}", json.dumps(body).encode()))

    def leader(self):
        leaders = [name for name in "abc" if (found := self.ask(name, "maintenance/status")).get("leader") == found["header"]["member_id"]]
        assert leaders
        return leaders[0]

    def term(self):
        return max(int(self.ask(name, "maintenance/status")["raftTerm"]) for name in "abc")

    def put(self, size):
        with suppress(OSError, AssertionError):
            return self.ask(self.leader(), "kv/put", key="YQ==", value=base64.b64encode(bytes(size)).decode())
        return None

    def serves(self, name):
        """One write a second, as our rounds are."""
        return name == "a" and bool(self.put(1))


class Observation:
    """Scrapes all nodes once a second, also while earlier scrapes are in flight, and counts the terms."""

    def __init__(self, system):
        self.system, self.term, self.scrapes, self.done = system, system.term(), [], threading.Event()
        self.pool = ThreadPoolExecutor(64)
        self.ticking = self.pool.submit(self.tick)

    def tick(self):
        while True:
            self.scrapes.append([self.pool.submit(self.system.serves, name) for name in "abc"])
            if self.done.wait(1):
                return

    def __enter__(self):
        return self

    def __exit__(self, *error):
        self.done.set()
        self.ticking.result()
        self.terms = self.system.term() - self.term
        self.pool.shutdown()

    def __str__(self):
        if isinstance(self.system, Etcd):
            return f"{self.terms} new terms"
        views = "".join("+" if any(scrape.result() for scrape in scrapes) else "-" for scrapes in self.scrapes)
        return (f"{self.terms} new terms; a view in {views.count('+') / len(views):.1%} of {len(views)} scrapes, "
                f"longest pause {max(map(len, views.split('+')))} s")


def time_until(condition):
    began = time.monotonic()
    while time.monotonic() < began + LIMIT_SECONDS:
        if condition():
            return time.monotonic() - began
        time.sleep(0.5)
    return None


def after(seconds):
    return f"after {seconds:.1f} s" if seconds else f"not within {LIMIT_SECONDS} s"


def disturb(nodes, action):
    """Observes the cluster during `action` and a while longer."""
    def downs():
        pattern = r'quorum_member_transitions_total\{member="[abc]",to="down"\}'
        return sum(value for series, value in view.items() if re.fullmatch(pattern, series)) if (view := nodes.view()) else None
    time.sleep(SETTLING_SECONDS)
    before = downs()
    with Observation(nodes) as seen:
        result = action()
        time.sleep(SETTLING_SECONDS)
    now = downs()
    return f"{result}; {seen}; " + ("no view to count members down" if None in (before, now) else f"{now - before:.0f} members down")


def grow(run):
    """100 → 5,000 targets; 2 Mbit/s, 150 ms"""
    nodes = Nodes(run, 100, sites=run.sites(**NARROW))

    def action():
        nodes.write(5000)
        return f"active {after(nodes.time_until(None, 5000))}"
    return disturb(nodes, action)


def apply(run):
    """the same by `watch apply` at a follower"""
    nodes = Nodes(run, 100, sites=run.sites(**NARROW))
    nodes.write(5000, file="long.json")

    def action():
        began = time.monotonic()
        result = nodes.cluster.run("watch", "apply", "long.json", name="abc".replace(eventually(nodes.cluster.leader), "")[0])
        return f"exit status {result.returncode} {after(time.monotonic() - began)}"
    return disturb(nodes, action)


def narrow_leader(run):
    """100 → 15,000 targets by `watch apply`; the leader alone has 200 kbit/s"""
    nodes = Nodes(run, 100, sites=run.sites(round_trip=0.02))
    nodes.write(15_000, file="long.json")
    leader = eventually(nodes.cluster.leader)
    nodes.sites.change(only_site="abc".index(leader) + 1, bits_per_second=2e5)

    def action():
        began = time.monotonic()
        result = nodes.cluster.run("watch", "apply", "long.json", name=leader)
        return f"exit status {result.returncode} {after(time.monotonic() - began)} ({(result.stderr or result.stdout).strip()})"
    return disturb(nodes, action)


def upload(run):
    """a list of 2 MB reaches both followers' files; the leader alone has 1 Mbit/s"""
    nodes = Nodes(run, 100, sites=run.sites(round_trip=0.02), own_files=True)
    leader = eventually(nodes.cluster.leader)
    nodes.sites.change(only_site="abc".index(leader) + 1, bits_per_second=1e6)

    def action():
        for name in "abc".replace(leader, ""):
            nodes.write(1000, file=f"{name}.json", note_bytes=2000)
        return f"active {after(nodes.time_until(None, 1000))}"
    return disturb(nodes, action)


def narrow_all(run):
    """100 → 5,000 targets; all have 200 kbit/s"""
    nodes = Nodes(run, 100, sites=run.sites(round_trip=0.02, bits_per_second=2e5))

    def action():
        nodes.write(5000)
        return f"active {after(nodes.time_until(None, 5000))}"
    return disturb(nodes, action)


def grow_etcd(run):
    """etcd: a value of 350 kB; 2 Mbit/s, 150 ms"""
    etcd = Etcd(run, **NARROW)
    time.sleep(SETTLING_SECONDS)
    with Observation(etcd) as seen:
        took = time_until(lambda: etcd.put(350_000))
        time.sleep(SETTLING_SECONDS)
    return f"stored {after(took)}; {seen}"


def add(run):
    """one target is added to 5,000; 300 ms"""
    nodes = Nodes(run, 5000, sites=run.sites(round_trip=0.3))
    time.sleep(SETTLING_SECONDS)
    followers = "abc".replace(eventually(nodes.cluster.leader), "")

    def sent_during(action):
        began, before = time.monotonic(), [nodes.sites.sent_bytes(name) for name in followers]
        result = action()
        time.sleep(SETTLING_SECONDS)
        return result, time.monotonic() - began, [nodes.sites.sent_bytes(name) - old for name, old in zip(followers, before, strict=True)]

    def edit():
        nodes.write(5001)
        return nodes.time_until(None, 5001)

    def action():
        _, idle_seconds, idle = sent_during(lambda: time_until(lambda: nodes.view()))
        took, seconds, busy = sent_during(edit)
        extra = [f"{(sent - usual * seconds / idle_seconds) / 1000:.0f}" for sent, usual in zip(busy, idle, strict=True)]
        return f"active {after(took)}; the followers send {' and '.join(extra)} kB more than when idle"
    return disturb(nodes, action)


def snapshot(run):
    """a follower needs a snapshot of 5,000 targets; 2 Mbit/s, 150 ms"""
    nodes = Nodes(run, 5000, "--raft.snapshot-entries=100", sites=run.sites(round_trip=0.15))
    leader = eventually(nodes.cluster.leader)
    follower = "abc".replace(leader, "")[0]
    nodes.cluster.kill(follower)
    last = nodes.scrape(leader)["quorum_raft_last_log_index"]
    assert any(time_until(lambda: time.sleep(2) or nodes.view().get("quorum_raft_first_log_index", 0) > last + 1) for _ in range(3))
    nodes.sites.change(**NARROW)

    def action():
        nodes.cluster.start(follower)
        return f"installed {after(time_until(lambda: nodes.scrape(follower).get('quorum_snapshots_received_total')))}"
    return disturb(nodes, action)


def failure(run):
    """5,000 targets die at once; 2 Mbit/s, 150 ms"""
    nodes = Nodes(run, 5000, sites=run.sites(round_trip=0.15))
    time.sleep(SETTLING_SECONDS)
    nodes.sites.change(**NARROW)

    def action():
        nodes.targets.kill()
        return f"all down {after(nodes.time_until('down', 5000))}"
    return disturb(nodes, action)


def lose_packets(run, system):
    system.sites.change(**LOSSY)
    with Observation(system) as seen:
        time.sleep(run.options.seconds)
    return f"in {run.options.seconds} s: {seen}"


def lossy(run):
    """300 ms, 20 % jitter, 5 % loss each way"""
    return lose_packets(run, Nodes(run, 10, sites=run.sites(round_trip=0.3)))


def lossy_etcd(run):
    """etcd: 300 ms, 20 % jitter, 5 % loss each way"""
    return lose_packets(run, Etcd(run, round_trip=0.3))


def stall(system):
    chance = random.Random(1)
    with Observation(system) as seen:
        for _ in range(10):
            time.sleep(SETTLING_SECONDS)
            seconds = chance.uniform(1, 3)
            system.sites.change(stalled_until=time.monotonic() + seconds)
            time.sleep(seconds)
        time.sleep(SETTLING_SECONDS)
    return str(seen)


def stalls(run):
    """all links stall ten times for 1 to 3 s; 150 ms"""
    return stall(Nodes(run, 10, sites=run.sites(round_trip=0.15)))


def stalls_etcd(run):
    """etcd: all links stall ten times for 1 to 3 s; 150 ms"""
    return stall(Etcd(run, round_trip=0.15))


def daily_cost(sites, processes, leader):
    def written(name):
        return int(re.search(r"\nwrite_bytes: (\d+)", Path(f"/proc/{processes[name].pid}/io").read_text())[1])

    def counters():
        return [(sites.sent_bytes(name), written(name)) for name in (leader, "abc".replace(leader, "")[0])]
    time.sleep(SETTLING_SECONDS)
    before = counters()
    time.sleep(60)
    daily = [[(new - old) * 24 * 60 / 1e9 for old, new in zip(*pair, strict=True)] for pair in zip(before, counters(), strict=True)]
    return "GB a day: the leader sends {:.2f} and writes {:.2f}, a follower sends {:.2f} and writes {:.2f}".format(*daily[0], *daily[1])


def idle(run, *flags):
    """idle, with 100 targets and TLS; 20 ms"""
    nodes = Nodes(run, 100, *flags, sites=run.sites(round_trip=0.02), tls=True)
    return daily_cost(nodes.sites, nodes.cluster.running, eventually(nodes.cluster.leader))


def idle_slower(run):
    """the same with `--health.interval 5s --health.down-after 7s`"""
    return idle(run, "--health.interval=5s", "--health.down-after=7s")


def idle_etcd(run):
    """etcd: idle; 20 ms"""
    etcd = Etcd(run, round_trip=0.02)
    return daily_cost(etcd.sites, etcd.running, eventually(etcd.leader))


def probes(run):
    """100 healthy TCP targets, 300 ms away, 5 % loss each way"""
    sites, ports = run.sites("abct", round_trip=0.3, only_site=4), range(9100, 9200)
    sites.listen("t", ports)
    nodes = Nodes(run, 100, sites=sites, targets=[f"{sites.hosts['t'].address}:{port}" for port in ports])
    sites.change(loss=0.05)
    warned, end = set(), time.monotonic() + run.options.seconds
    while time.monotonic() < end:
        time.sleep(10)
        view = samples("".join(nodes.cluster.views().values()))
        warned |= {series for series in view if series.startswith('quorum_target_warning{kind="unreliable"')}
    view = nodes.cluster.metrics(eventually(nodes.cluster.leader))
    outages = sum(value for series, value in view.items() if re.fullmatch(r'quorum_member_transitions_total.*"target",to="down"}', series))
    results = {series: value for series, value in view.items() if series.startswith("quorum_target_probes_total")}
    failed = 1 - results['quorum_target_probes_total{result="up"}'] / sum(results.values())
    return f"in {run.options.seconds} s: {failed:.1%} of the probes fail; {outages:.0f} outages; {len(warned)} targets were `unreliable`"


ROWS = {row.__name__.replace("_", "-"): row for row in [
    grow, apply, narrow_leader, upload, narrow_all, grow_etcd, add, snapshot, failure, lossy, lossy_etcd, stalls, stalls_etcd, idle,
    idle_slower, idle_etcd, probes]}


class Run:
    def __init__(self, stack, directory, options):
        self.stack, self.directory, self.options = stack, directory, options

    def sites(self, names="abc", **links):
        return Sites(self.stack, self.directory, names, **links)


def measure(name, options):
    with ExitStack() as stack:
        parent = options.logs or stack.enter_context(tempfile.TemporaryDirectory())
        Path(parent).mkdir(parents=True, exist_ok=True)
        directory = Path(tempfile.mkdtemp(prefix=f"{name}-", dir=parent)).resolve()
        return f"| {ROWS[name].__doc__} | {ROWS[name](Run(stack, directory, options))} |"


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("program", type=lambda path: Path(path).resolve())
    parser.add_argument("--only", type=lambda text: text.split(","), default=list(ROWS), help=f"some of {','.join(ROWS)}")
    parser.add_argument("--jobs", type=int, default=1, help="rows that run side by side; those with 5,000 targets need a core each")
    parser.add_argument("--seconds", type=int, default=480, help="length of the rows with packet loss")
    parser.add_argument("--flag", action="append", default=[], help="a further flag for the nodes, such as --flag=--log.level=debug")
    parser.add_argument("--logs", help="keeps each row's logs and stores in this directory")
    options = parser.parse_args()
    if unknown := [name for name in options.only if name not in ROWS]:
        parser.error(f"no such row: {', '.join(unknown)}")
    print("| situation | result |\n| --- | --- |", flush=True)
    with ProcessPoolExecutor(options.jobs, PROCESSES) as pool:
        rows = {pool.submit(measure, name, options): name for name in options.only}
        for row in as_completed(rows):
            print(f"| {rows[row]} | failed: {row.exception()!r} |" if row.exception() else row.result(), flush=True)
    for row in rows:
        row.result()


if __name__ == "__main__":
    main()
