"""The probers' histories of response times, on real nodes. `ResponseHistoryTests` has the variants, in virtual time."""

import json
import shutil
import socket
import time

from abilities import need_mounts
from preload import set_clocks, shifting_clocks
from programs import eventually, free_addresses, request, start
from timed_sites import start_timed_site

HOUR = 3600
FLAGS = ["--watch.file=targets.yml", "--watch.interval=200ms"]


def write_list(directory, targets):
    """`targets` has each name's address and further labels."""
    groups = [{"targets": [address], "labels": {"member": name, "__watch_interval__": "200ms", **labels}}
              for name, (address, labels) in targets.items()]
    (directory / "next.yml").write_text(json.dumps(groups))
    (directory / "next.yml").rename(directory / "targets.yml")


def chart(cluster, target, period="24h", name="a"):
    return json.loads(cluster.get(f"/api/v1/response-times?name={target}&for={period}", name))


def counts(cluster, target, at_least, probers="abc", name="a"):
    """Waits until exactly these probers have so many probes each, and returns their counts."""
    def check():
        found = {prober["name"]: prober.get("total", {}).get("probes", 0) for prober in chart(cluster, target, name=name)["probers"]}
        assert "".join(found) == probers and min(found.values()) >= at_least
        return found
    return eventually(check)


def shows(cluster, command, text, name="a"):
    def check():
        assert text in cluster.run(*command.split(), name=name).stdout
    eventually(check)


def stop(cluster, name):
    process = cluster.running.pop(name)
    process.terminate()
    assert process.wait(60) == 0


def test_timeouts_are_slow_and_other_failures_have_no_time(start_cluster, cleanup, tmp_path):
    site = start_timed_site(cleanup)
    quiet = cleanup.enter_context(socket.socket(type=socket.SOCK_DGRAM))
    quiet.bind(("127.0.0.1", 0))
    (tmp_path / "modules.yml").write_text(json.dumps({"modules": {
        "lookup": {"prober": "dns", "timeout": "300ms", "dns": {"query_name": "a.test"}},
        "proxied": {"prober": "http", "timeout": "1s", "http": {"proxy_url": start_timed_site(cleanup, hanging_share=1)}}}}))
    write_list(tmp_path, {
        "proxied": (site + "/slow", {"module": "proxied"}),
        "slow": (site + "/slow", {"__watch_timeout__": "1s"}), "good": (site + "/good", {}), "refusing": (free_addresses(1)[0], {}),
        "lost": (f"127.0.0.1:{quiet.getsockname()[1]}", {"module": "lookup"}), "own": (site + "/own", {"quorum_probers": "b,x"})})
    cluster = start_cluster(*FLAGS, "--probe.config-file=modules.yml")
    counts(cluster, "slow", 60)

    def report():
        document = json.loads(cluster.get("/api/v1/uptime?for=30d", "c"))
        assert [(one["name"], one["reason"]) for one in document.get("missing_probers", [])] == [("x", "not_a_voter")]
        rows = {row["name"]: row.get("response_times", {}) for row in document["targets"]}
        assert len([row for row in rows.values() if row]) == 6 and rows["slow"].get("p95_timed_out")
        assert 0.05 < rows["slow"]["failed_ratio"] < 0.25
        return rows
    rows = eventually(report)
    assert "p95_seconds" not in rows["slow"] and 0.045 < rows["slow"]["p50_seconds"] < 1
    assert 0.045 < rows["good"]["p50_seconds"] <= rows["good"]["p95_seconds"]
    assert rows["proxied"]["p50_timed_out"]
    for name in ["refusing", "lost"]:
        assert rows[name] == {"failed_ratio": 1, "probes": rows[name]["probes"]}
    counts(cluster, "own", 1, probers="b")
    assert "response_times" not in cluster.get("/api/v1/uptime?probers=false")

    def has_each_last_day():
        probers = json.loads(cluster.get("/api/v1/target?name=good"))["probers"]
        assert [one["name"] for one in probers if one.get("response_times", {}).get("p50_seconds", 0) > 0.045] == ["a", "b", "c"]
    eventually(has_each_last_day)

    for period, steps, seconds in [("24h", 24, HOUR), ("7d", 168, HOUR), ("30d", 30, 24 * HOUR), ("90d", 90, 24 * HOUR)]:
        document = chart(cluster, "refusing", period)
        assert (len(document["steps"]), document["step_seconds"]) == (steps, seconds)
        assert sum(step["down_seconds"] for step in document["steps"]) > 0
        assert {(any(prober["steps"][:-2]), any(prober["steps"]), len(prober["steps"])) for prober in document["probers"]} == {
            (False, True, steps)}
    for query, status in [("name=good&for=1y", 400), ("for=24h", 400), ("name=nobody", 404), ("name=a", 404)]:
        assert request(f"http://{cluster.web['a']}/api/v1/response-times?{query}")[0] == status

    cluster.succeed("maintenance", "on", "good", "--for=1h", "--reason=work")

    def stands_still():
        before = counts(cluster, "good", 1)
        counts(cluster, "refusing", max(counts(cluster, "refusing", 1).values()) + 5)
        assert counts(cluster, "good", 1) == before
    eventually(stands_still)
    assert sum(step["maintenance_seconds"] for step in chart(cluster, "good")["steps"]) > 0


def test_the_history_outlives_restarts_a_rename_and_a_lost_machine(start_cluster, cleanup, tmp_path):
    site = start_timed_site(cleanup)
    write_list(tmp_path, {"old": (site, {})})
    # The cluster begins early in an hour, and the clock of c is a week ahead.
    shift = HOUR + 60 - time.time() % HOUR
    set_clocks(tmp_path, "ab", shift)
    set_clocks(tmp_path, "c", shift + 7 * 24 * HOUR)
    cluster = start_cluster(*FLAGS, launcher=shifting_clocks(tmp_path))
    first = counts(cluster, "old", 20)

    def hour_before(target, name="a"):
        """Each prober's probes in the last hour that has ended."""
        document = chart(cluster, target, name=name)
        return {prober["name"]: (prober["steps"][-2] or {}).get("probes", 0) for prober in document["probers"]}

    def has_closed_the_hour():
        found = hour_before("old")
        assert all(found.get(name, 0) >= count for name, count in first.items())
        assert all(prober["steps"][-1] for prober in chart(cluster, "old")["probers"])
        assert found == hour_before("old")
        return found
    set_clocks(tmp_path, "ab", shift + HOUR)
    closed = eventually(has_closed_the_hour)

    # The leader crashes, and b is away while the target is renamed.
    cluster.succeed("transfer-leadership", "--to=a")
    cluster.kill("a")
    cluster.start("a")
    before = counts(cluster, "old", 1)
    stop(cluster, "b")
    write_list(tmp_path, {"new": (site, {})})
    cluster.wait_for({"new": "up"})
    counts(cluster, "new", 1, probers="ac")
    assert "The response times of b are missing, because it does not respond." in str(chart(cluster, "new")["missing_probers"])
    cluster.start("b")
    cluster.wait_for({"new": "up"}, name="b")
    assert counts(cluster, "new", 1, name="b")["b"] >= before["b"]

    def has_the_closed_hour(expected, name="a"):
        assert hour_before("new", name) == expected
    eventually(lambda: has_the_closed_hour(closed))

    cluster.kill("a")
    shutil.rmtree(tmp_path / "a")
    cluster.succeed("members", "remove", "a", name="b")
    start(cleanup, tmp_path, "a", *cluster.command, "--cluster.member=a", "--storage.path=a", "--admin.socket=a.socket",
          f"--web.listen-address={cluster.web['a']}", f"--cluster.listen-address={cluster.peers['a']}",
          f"--cluster.join={cluster.peers['b']}", "--cluster.allow-plaintext")
    cluster.succeed("members", "promote", "a", name="b")
    counts(cluster, "new", 1)
    eventually(lambda: has_the_closed_hour({**closed, "a": 0}))


def test_a_node_without_a_quorum_keeps_the_counts_of_a_target_that_its_file_lacks(start_cluster, cleanup, tmp_path):
    write_list(tmp_path, {"site": (start_timed_site(cleanup), {})})
    cluster = start_cluster(*FLAGS, "--raft.snapshot-entries=100", "--health.interval=100ms")
    cluster.wait_for({"site": "up"})
    listed = cluster.metrics()["quorum_raft_commit_index"]

    def has_a_snapshot():
        """Without a leader, a node knows only the targets of its snapshot."""
        assert cluster.metrics()["quorum_raft_snapshot_last_index"] >= listed
    eventually(has_a_snapshot)
    # A later snapshot shows that this one is on the disk.
    listed = cluster.metrics()["quorum_raft_snapshot_last_index"] + 1
    eventually(has_a_snapshot)
    for name in "abc":
        cluster.kill(name)
    path = tmp_path / "a/response-times.sqlite"
    path.unlink(missing_ok=True)
    cluster.start("a")
    before = counts(cluster, "site", 5, probers="a")
    stop(cluster, "a")
    assert path.exists()
    cluster.start("a")
    assert counts(cluster, "site", 1, probers="a")["a"] >= before["a"]


def test_a_damaged_file_costs_only_this_history(start_cluster, cleanup, tmp_path):
    write_list(tmp_path, {"site": (start_timed_site(cleanup), {})})
    cluster = start_cluster(*FLAGS, names="a")
    counts(cluster, "site", 5, probers="a")
    stop(cluster, "a")
    path = tmp_path / "a/response-times.sqlite"
    assert path.stat().st_mode & 0o077 == 0
    path.write_bytes(b"damaged" * 1000)
    cluster.start("a")
    shows(cluster, "status", "earlier response times of a are lost")
    cluster.wait_for({"site": "up"})
    counts(cluster, "site", 5, probers="a")
    path.with_name(path.name + ".damaged").unlink()

    def has_no_finding():
        assert "response times" not in cluster.run("status").stdout
    eventually(has_no_finding)


def test_a_report_says_when_its_response_times_begin_later_than_its_uptime(start_cluster, cleanup, tmp_path):
    write_list(tmp_path, {"site": (start_timed_site(cleanup), {})})
    cluster = start_cluster(*FLAGS, names="a", launcher=shifting_clocks(tmp_path))
    cluster.wait_for({"site": "up"})
    counts(cluster, "site", 5, probers="a")
    stop(cluster, "a")
    set_clocks(tmp_path, "a", 72 * HOUR)
    cluster.start("a")
    counts(cluster, "site", 5, probers="a")
    assert "begin only" not in cluster.succeed("watch", "uptime")
    stop(cluster, "a")
    (tmp_path / "a/response-times.sqlite").unlink()
    cluster.start("a")
    shows(cluster, "watch uptime", "The response times begin only on 20")


def test_the_history_stops_before_the_disk_is_almost_full(start_cluster, cleanup, tmp_path):
    need_mounts()
    write_list(tmp_path, {"site": (start_timed_site(cleanup), {})})
    clocks = shifting_clocks(tmp_path)
    script = 'mkdir a && mount -t tmpfs -o size=52M none a && exec "$@"'
    cluster = start_cluster(*FLAGS, names="a", launcher=lambda name: ["unshare", "--mount", "sh", "-c", script, "sh", *clocks(name)])
    counts(cluster, "site", 5, probers="a")
    set_clocks(tmp_path, "a", HOUR)
    shows(cluster, "status", "response times of a are not stored")
    assert "store of a is almost" not in cluster.run("status").stdout
    assert not any(path.name.startswith("response-times") for path in (tmp_path / f"/proc/{cluster.running['a'].pid}/cwd/a").iterdir())
