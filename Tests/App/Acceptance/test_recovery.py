"""`recover` and `backup`, with real nodes."""

# Rare cases of a recovery:
# - A former member returns. The recovered cluster refuses that node, which logs `One of them was recovered or bootstrapped again`. A
#   majority of the former members would form a second cluster. Stop those nodes, empty their storage paths, and let them join.
# - `recover` was killed. Run it again.
# - `recover` refuses to run. It refuses a damaged store or backup, and needs a file system with hard links.

import base64
import gzip
import http.server
import json
import os
import random
import re
import shlex
import shutil
import signal
import sqlite3
import subprocess
from collections import Counter
from contextlib import closing

import pytest
from abilities import need_programs
from programs import ROOT, Cluster, Prometheus, eventually, fetch, free_addresses, request, serve, start

RACK = [f"127.0.26.{host}:9" for host in range(1, 5)]
DEAD = "127.0.26.9:9"


class Source(http.server.BaseHTTPRequestHandler):
    """A Prometheus server that lists itself under each of its `paths`."""

    def do_GET(self):
        targets = [{"scrapePool": "web", "labels": {"job": "web"}, "scrapeInterval": "1s", "scrapeTimeout": "60s",
                    "scrapeUrl": f"{self.server.url}/probe?module=http_2xx&target={self.server.url}/{path}"} for path in self.server.paths]
        self.send_response(200)
        self.end_headers()
        self.wfile.write(json.dumps({"status": "success", "data": {"activeTargets": targets}}).encode())

    def log_message(self, *arguments):
        pass


def recover(binary, path, *flags, answer="", launcher=()):
    command = [*launcher, binary, "recover", "--storage.path", path, *flags]
    return subprocess.run(command, input=answer, capture_output=True, text=True, timeout=150)


def inspect(binary, path):
    result = recover(binary, path, "--inspect")
    assert result.returncode == 0, result.stderr
    return dict(re.split("  +", line, maxsplit=1) for line in result.stdout.splitlines())


def documented(start):
    """The words of a command in the guide, without the program."""
    return shlex.split(re.search(rf"^ +quorum-exporter ({start}.*)$", (ROOT / "docs/recovery.md").read_text(), re.MULTILINE)[1])


def maintain_rack(cluster, *others):
    groups = [{"targets": RACK, "labels": {"rack": "r7"}}] + [{"targets": [other]} for other in others]
    (cluster.directory / "list.json").write_text(json.dumps(groups))
    cluster.succeed("watch", "apply", "list.json")
    cluster.succeed("maintenance", "on", "--label", "rack=r7", "--for", "4h", "--reason", "new switch")
    return dict.fromkeys(RACK, "maintenance")


def voters(cluster, name="a"):
    return sorted(one["member"] for one in json.loads(cluster.get("/api/v1/status", name))["members"] if one["role"] == "voter")


def test_three_voters_come_back_from_one_survivor_and_the_rack_pages_no_one(start_cluster, cleanup, tmp_path, binary):
    source = serve(cleanup, http.server.ThreadingHTTPServer(("127.0.0.1", 0), Source))
    source.url, source.paths = f"http://127.0.0.1:{source.server_port}", list(range(8))
    cluster = start_cluster("--watch.interval=1s")
    # Only a machine that is destroyed polls, so the imported targets can come from nowhere but the store.
    polling = ["--watch.prometheus", source.url, "--watch.prometheus-interval=1s"]
    eventually(cluster.leader)
    cluster.kill("b")
    cluster.start("b", *polling)
    states = {f"{source.url}/{path}#http_2xx": "up" for path in source.paths}
    cluster.wait_for(states)
    states |= maintain_rack(cluster, DEAD) | {DEAD: "down"}
    cluster.wait_for(states)

    def history(name):
        found = json.loads(cluster.get(f"/api/v1/target?name={DEAD}", name)).get("history", {})
        assert found.get("outages")
        return min(outage["start"] for outage in found["outages"])

    def counters():
        metrics = cluster.metrics(cluster.leader())
        assert [value for series, value in metrics.items() if series.startswith("quorum_member_up{") and "127.0.26." in series] == [0] * 5
        return {series: value for series, value in metrics.items() if "_total{" in series and DEAD in series}

    outage, counted = eventually(lambda: history("a")), eventually(counters)
    assert any(counted.values())
    prometheus = Prometheus(cleanup, tmp_path, cluster.prometheus_configuration({}))
    for name in "bc":
        cluster.kill(name)
        shutil.rmtree(tmp_path / name)

    def has_no_quorum():
        for flags in [[], ["--dry-run"]]:
            result = cluster.run("watch", "apply", "list.json", *flags)
            assert (result.returncode, result.stdout) == (1, "") and "lost its quorum" in result.stderr
    eventually(has_no_quorum)
    assert "Stop the node first" in recover(binary, tmp_path / "a", "--yes").stderr
    cluster.kill("a")
    words = [word.replace("/var/lib/quorum-exporter", "a") for word in documented("recover")]
    shown = subprocess.run([binary, *words], cwd=tmp_path, input="y\n", capture_output=True, text=True, check=True).stdout
    for text in [" old, from 2", "13, 4 in maintenance", "latest commits may be lost", "(b and c) must stay off"]:
        assert text in shown
    cluster.start("a")
    cluster.wait_for(states)
    assert re.search(r"recovered as the only voter by \S+, from its store", cluster.succeed("events", "--target=a"))

    source.paths.append("new")
    for name in "bc":
        cluster.start(name, "--cluster.join", cluster.peers["a"], *polling)

    def has_three_voters():
        for name in "bc":
            cluster.run(*documented(f"members promote {name}"))
        assert [voters(cluster, name) for name in "abc"] == [["a", "b", "c"]] * 3
    eventually(has_three_voters)
    cluster.kill("a")
    for name in "bc":
        cluster.wait_for(states | {f"{source.url}/new#http_2xx": "up"}, name)
        assert eventually(lambda name=name: history(name)) == outage
    assert eventually(counters) == counted

    def paged():
        """The target outside maintenance died with the rack, so its alert shows that the rack's would have fired too."""
        assert prometheus.ask("query", query=f'quorum_member_up{{member="{source.url}/new#http_2xx"}}')
        alerts = prometheus.ask("query", query='count by (member) (last_over_time(ALERTS{alertname="QuorumServerDown"}[1h]))')
        members = [alert["metric"]["member"] for alert in alerts]
        assert members
        return members
    assert eventually(paged, seconds=240) == [DEAD]


def test_former_members_are_refused_and_their_quorum_raises_an_alert(start_cluster, cleanup, tmp_path, binary):
    cluster = start_cluster()
    for name in "abc":
        cluster.succeed("backup", "caught-up", name=name)
    for name in "abc":
        cluster.kill(name)
    assert recover(binary, tmp_path / "a", "--yes").returncode == 0
    cluster.start("a")
    cluster.start("b")
    prometheus = Prometheus(cleanup, tmp_path, cluster.prometheus_configuration({}))

    def is_refused():
        advice = 'bootstrapped again. Keep "a", unless it was recovered by mistake. Stop the former members, such as "b"'
        assert all(advice in cluster.log(name).replace("\\", "") for name in "ab")
        identity = json.loads(cluster.get("/api/v1/status", "b"))["cluster"]["id"]
        assert f'{identity} on "b"' in cluster.log("b").replace("\\", "")
        assert "has not caught up" in cluster.run("backup", "partial", name="b").stderr
    eventually(is_refused)
    assert re.search(r"copy of +b\n", cluster.succeed("backup", "--stored", "whole", name="b"))
    cluster.start("c")

    def is_mixed():
        assert len(cluster.views()) == 2
        assert prometheus.ask("query", query='ALERTS{alertname="QuorumMixedClusters"}')
    eventually(is_mixed)
    assert voters(cluster) == ["a"]


@pytest.mark.parametrize("command", [["backup"], ["backup", "--stored"], ["watch", "export", "--output"]])
def test_a_copy_into_a_missing_directory_fails(start_cluster, tmp_path, command):
    cluster = start_cluster(names="a")
    (tmp_path / "list.json").write_text(json.dumps([{"targets": free_addresses(1)}]))
    cluster.succeed("watch", "apply", "list.json")
    (tmp_path / "share").mkdir()
    result = cluster.run(*command, "share/quorum/copy")
    assert result.returncode == 1 and "share/quorum/copy: cannot be written: its directory does not exist" in result.stderr
    assert not list((tmp_path / "share").iterdir())
    (tmp_path / "share/quorum").mkdir()
    assert cluster.run(*command, "share/quorum/copy").returncode == 0
    assert (tmp_path / "share/quorum/copy").stat().st_size > 0


@pytest.fixture(scope="module")
def saved(stack, tmp_path_factory, binary):
    """A directory with the store of a killed node in `a`, and its `backup`."""
    cluster = Cluster(stack, tmp_path_factory.mktemp("saved"), binary, names="ab")
    cluster.wait_for(maintain_rack(cluster))
    assert "4, 4 in maintenance" in cluster.succeed("backup", "backup")
    assert "is no backup" in cluster.run("backup", "a/quorum.sqlite").stderr
    assert request(f"http://{cluster.web['a']}/api/v1/backup")[0] == 404
    for name in "ab":
        cluster.kill(name)
    return cluster.directory


def test_a_backup_replaces_a_damaged_store_of_another_member(saved, binary, tmp_path, start_cluster):
    assert (saved / "backup").stat().st_mode & 0o777 == 0o600
    (tmp_path / "b").mkdir()
    (tmp_path / "b/quorum.sqlite").write_text("damaged")
    flags = ["--from", saved / "backup", "--yes", "--cluster.advertise-address=127.0.26.10:9"]
    assert "selects one of a and b" in recover(binary, tmp_path / "b", *flags, "--cluster.member=x").stderr
    assert "an unusable store" in recover(binary, tmp_path / "b", *flags, "--cluster.member=b").stdout
    assert (tmp_path / "b/before-recovery-1/quorum.sqlite").read_text() == "damaged"
    cluster = start_cluster(names="b")
    eventually(cluster.leader)
    cluster.wait_for(dict.fromkeys(RACK, "maintenance"), "b")
    assert "127.0.26.10:9" in cluster.get("/api/v1/status", "b")


def test_a_backup_of_another_member_keeps_the_member_of_the_store(saved, binary, tmp_path, start_cluster):
    path = shutil.copytree(saved / "b", tmp_path / "b", ignore=shutil.ignore_patterns("*.sock"))
    assert "Start b." in recover(binary, path, "--from", saved / "backup", "--yes").stdout
    start_cluster(names="b").wait_for(dict.fromkeys(RACK, "maintenance"), "b")


def test_a_backup_replaces_the_store_of_a_node_that_never_joined(saved, binary, tmp_path, cleanup):
    web, own, nobody = free_addresses(3)
    node = start(cleanup, tmp_path, "a", binary, "serve", "--cluster.member=a", "--storage.path=a", f"--web.listen-address={web}",
                 f"--cluster.listen-address={own}", f"--cluster.join={nobody}")
    eventually(lambda: fetch(f"http://{web}/api/v1/status"))
    node.terminate()
    node.wait(30)
    assert inspect(binary, tmp_path / "a") == {"state": "empty"}
    assert re.search("replaces +an empty store", recover(binary, tmp_path / "a", "--from", saved / "backup", "--yes").stdout)


def test_a_backup_goes_through_pipes(start_cluster, binary, tmp_path):
    cluster = start_cluster(names="a")
    maintain_rack(cluster)
    taken = subprocess.run([binary, "backup", "-", "--admin.socket=a.socket"], cwd=tmp_path, capture_output=True, timeout=150, check=True)
    cluster.kill("a")
    shutil.rmtree(tmp_path / "a")
    command = [binary, "recover", "--storage.path=a", "--from", "-"]
    for flags, content, status in [([], taken.stdout, 2), (["--yes"], taken.stdout[:-1], 1), (["--yes"], taken.stdout, 0)]:
        assert subprocess.run(command + flags, cwd=tmp_path, input=content, capture_output=True, timeout=150).returncode == status
    cluster.start("a")
    cluster.wait_for(dict.fromkeys(RACK, "maintenance"))


def back_up(binary, path, *flags):
    return subprocess.run([binary, "backup", "copy", "--storage.path", path.name, *flags], cwd=path.parent, capture_output=True, text=True,
                          timeout=150)


def test_a_stopped_node_is_backed_up_only_with_stored(saved, binary, tmp_path, start_cluster):
    path = shutil.copytree(saved / "a", tmp_path / "stopped")
    refusal = back_up(binary, path).stderr
    assert "no node listens" in refusal and "add --stored" in refusal and not (tmp_path / "copy").exists()
    result = back_up(binary, path, "--stored")
    assert result.returncode == 0 and "from its store" in result.stderr, result.stderr
    assert recover(binary, tmp_path / "a", "--from", tmp_path / "copy", "--yes").returncode == 0
    start_cluster(names="a").wait_for(dict.fromkeys(RACK, "maintenance"))


def test_a_missing_damaged_or_locked_store_replaces_no_backup(saved, binary, tmp_path, start_cluster):
    shutil.copy(saved / "backup", tmp_path / "copy")
    (tmp_path / "broken").mkdir()
    (tmp_path / "broken/quorum.sqlite").write_text("no store")
    # This node's socket is outside its storage path.
    eventually(start_cluster(names="a").leader)
    for name, error in [("missing", "no node listens"), ("broken", "damaged"), ("a", "another process")]:
        result = back_up(binary, tmp_path / name, "--stored")
        assert result.returncode == 1 and error in result.stderr, result.stderr
    assert (tmp_path / "copy").read_bytes() == (saved / "backup").read_bytes() and not (tmp_path / "missing").exists()


def test_an_inspection_names_the_state_of_a_store_and_changes_nothing(saved, binary, tmp_path, start_cluster):
    assert inspect(binary, tmp_path / "new") == inspect(binary, tmp_path) == {"state": "missing"} and not (tmp_path / "new").exists()
    # A later version may store a number that this one refuses.
    for number, (statement, state) in enumerate([("SELECT 1", "intact"), ("UPDATE state SET term = term + 1", "damaged"),
                                                 ("PRAGMA user_version = 99", "unreadable"), ("UPDATE log SET term = -1", "unreadable")]):
        path = shutil.copytree(saved / "a", tmp_path / str(number), ignore=shutil.ignore_patterns("*.sock"))
        with closing(sqlite3.connect(path / "quorum.sqlite", isolation_level=None)) as store:
            store.execute(statement)
        before, fields = (path / "quorum.sqlite").read_bytes(), inspect(binary, path)
        assert fields["state"] == state and ("identity" if state == "intact" else "cause") in fields, fields
        assert (path / "quorum.sqlite").read_bytes() == before
    eventually(start_cluster(names="a").leader)
    assert inspect(binary, tmp_path / "a") == {"state": "unreadable", "cause": f"{tmp_path}/a: in use by another process"}
    assert recover(binary, tmp_path / "0", "--inspect", "--yes").returncode == 2


def test_a_damaged_backup_is_refused(saved, binary, tmp_path):
    whole = (saved / "backup").read_bytes()
    places = [0, 26, len(whole) - 1, *random.Random(1).sample(range(len(whole)), 5)]
    flipped = [whole[:at] + bytes([whole[at] ^ 1 << at % 8]) + whole[at + 1:] for at in places]
    for content in [b"", whole[:23], whole[:-1], whole + b"\n", *flipped]:
        (tmp_path / "backup").write_bytes(content)
        result = recover(binary, tmp_path / "new", "--from", tmp_path / "backup", "--yes")
        assert result.returncode == 1 and "damaged" in result.stderr
    assert "there is no store. Check the path" in recover(binary, tmp_path / "new", "--yes").stderr
    assert not (tmp_path / "new").exists()
    assert recover(binary, tmp_path / "new", "--from", saved / "backup", "--yes").returncode == 0


def test_it_asks_and_keeps_the_old_store_and_its_owner(saved, binary, tmp_path):
    path = shutil.copytree(saved / "a", tmp_path / "a")
    store, owner = path / "quorum.sqlite", os.geteuid() or 65534
    os.chown(store, owner, -1)
    for file in path.glob("events.sqlite*"):
        file.unlink()
    for answer in ["", "\n", "no\n"]:
        result = recover(binary, path, answer=answer)
        assert result.returncode == 1 and "Former members (b)" in result.stdout
    before = store.read_bytes()
    assert recover(binary, path, answer="yes\n").returncode == 0
    assert (path / "before-recovery-1/quorum.sqlite").read_bytes() == before != store.read_bytes()
    for file in [store, path / "events.sqlite"]:
        assert (file.stat().st_uid, file.stat().st_mode & 0o777) == (owner, 0o600)


def test_a_kill_at_any_change_of_a_file_leaves_the_old_store_or_the_new_one(saved, binary, tmp_path):
    need_programs("strace")
    strace = ["strace", "-fy", "-o", tmp_path / "trace", "-e", "trace=/^(pwrite|fsync|fdatasync|unlink|link|rename|mkdir)"]
    assert recover(binary, shutil.copytree(saved / "a", tmp_path / "whole"), "--yes", launcher=strace).returncode == 0
    old = (tmp_path / "whole/before-recovery-1/quorum.sqlite").read_bytes()
    outcomes = set()
    # The event is written last, when the new store is in place.
    trace = re.split(r"(?m)^.*events\.sqlite", (tmp_path / "trace").read_text())[0]
    for call, count in Counter(re.findall(r"^\d+ +(\w+)\(", trace, re.MULTILINE)).items():
        for number in range(1, count + 1):
            path = shutil.copytree(saved / "a", tmp_path / f"{call}-{number}")
            killed = recover(binary, path, "--yes", launcher=[*strace, "-e", f"inject={call}:signal=KILL:when={number}"])
            assert killed.returncode == -signal.SIGKILL, path
            again = recover(binary, path, "--yes")
            assert again.returncode == 0 and "4, 4 in maintenance" in again.stdout, path
            assert old in [file.read_bytes() for file in path.glob("before-recovery-*/quorum.sqlite")], path
            outcomes.add("Former members (b)" in again.stdout)
    assert outcomes == {True, False}


@pytest.mark.parametrize("fixture", [f"store-{name}.gz.txt" for name in ["format-2", "format-3", "ace37b2", "69e8d82", "f565eb9"]])
def test_a_released_store_recovers(fixture, binary, tmp_path):
    content = base64.b64decode((ROOT / "Tests/Consensus/LogStorageTests/Fixtures" / fixture).read_text())
    (tmp_path / "old").mkdir()
    (tmp_path / "old/quorum.sqlite").write_bytes(gzip.decompress(content))
    first, second = (recover(binary, tmp_path / "old", "--yes") for _ in range(2))
    assert first.returncode == second.returncode == 0, first.stderr + second.stderr
    kept = r"^(?:cluster|copy of|targets) .*|from \d{4}-.*"
    assert re.findall(kept, first.stdout, re.MULTILINE) == re.findall(kept, second.stdout, re.MULTILINE) != []


def test_a_node_without_a_cluster_says_that_it_has_no_data_to_back_up(start_cluster):
    cluster = start_cluster(names="")
    cluster.web, cluster.peers = (dict(zip("ab", free_addresses(2), strict=True)) for _ in range(2))
    cluster.start("a")

    def is_refused():
        assert "so it has no data" in cluster.run("backup", "--stored", "copy", name="a").stderr
    eventually(is_refused, seconds=30)
