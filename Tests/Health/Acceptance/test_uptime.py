"""Uptime, latency and each prober's view, on real nodes."""

# How some short times count:
# - A maintenance has ended while the target was down, and the next probes have no result yet: up if those probes succeed, and down if they
#   fail
# - The leader changes, which takes a few seconds: the state before the change
# - Prometheus has stopped listing an imported target, and the target fails before the cluster has removed it: the state before the failure
#
# How exact the history is:
# - An outage's length leaves out maintenance, time without data, and the extra probes that a flapping target needs to count as up.
# - The cluster keeps the exact times of a target's latest 240 state changes. For older changes, it keeps only totals: one for each hour of
#   the last 24 hours, and one for each day before that. If a report's period begins within such an hour or day, the report includes a
#   proportional share of that total.

import json
import re
import signal
import socketserver
import subprocess

from programs import ROOT, eventually, request, serve


def test_the_documented_query_is_right_across_leaders(tmp_path):
    query = re.search(r"```promql\n(.*?)```", (ROOT / "docs/uptime.md").read_text(), re.DOTALL)[1]
    states = {"u": "up", "d": "down", "m": "maintenance", "n": "unknown", "s": "suspect"}
    leaders = "aaaaaa--bbaa"
    members = {"mixed": "uuummnuuduuu", "dead": "dddddddddddd", "well": "uuuuuuuuuuuu", "node": "uussdduummuu", "node2": "mmmmmmmmmmmm"}
    series = []
    for member, letters in members.items():
        other = "0" if member.startswith("node") else "_"
        for instance in "ab":
            for letter, state in states.items():
                values = ["_" if by != instance else "1" if now == letter else other for by, now in zip(leaders, letters, strict=True)]
                name = f'quorum_member_state{{instance="{instance}",member="{member}",state="{state}"}}'
                series.append({"series": name, "values": " ".join(values)})
    expected = [{"labels": f'{{member="{name}"}}', "value": value} for name, value in dict(mixed=6 / 7, dead=0, well=1, node=6 / 8).items()]
    test = {"interval": "1m", "input_series": series, "promql_expr_test": [{"expr": query, "eval_time": "11m", "exp_samples": expected}]}
    (tmp_path / "test.yml").write_text(json.dumps({"tests": [test]}))
    subprocess.run(["promtool", "test", "rules", tmp_path / "test.yml"], check=True)


def start(start_cluster, cleanup, tmp_path, *flags, **options):
    """A cluster with a live target, whose server is returned too, and a dead one."""
    server = serve(cleanup, socketserver.ThreadingTCPServer(("127.0.3.2", 0), socketserver.BaseRequestHandler))
    live, dead = "{}:{}".format(*server.server_address), "127.0.3.3:9"
    (tmp_path / "targets.json").write_text(json.dumps([{"targets": [live], "labels": {"team": "shop"}}, {"targets": [dead]}]))
    cluster = start_cluster("--watch.file=targets.json", "--watch.interval=1s", *flags, **options)
    cluster.wait_for({live: "up", dead: "down"})
    return cluster, server, live, dead


def read(cluster, *words, name="a"):
    result = cluster.run(*words, "--json", name=name)
    assert result.returncode == 0, result.stderr
    return json.loads(result.stdout)


def test_every_node_shows_all_probers_and_the_same_outages(start_cluster, cleanup, tmp_path):
    cluster, server, live, dead = start(start_cluster, cleanup, tmp_path)

    def shows(target, *results, name="a"):
        detail = read(cluster, "watch", "show", target, name=name)
        assert [(prober["name"], prober["result"]) for prober in detail["probers"]] == list(zip("abc", results, strict=True))
        assert len(detail.get("history", {}).get("days", [])) == 90
        return detail

    def outages(name):
        found = shows(dead, "failure", "failure", "failure", name=name)["history"]["outages"]
        assert [outage["reason"] for outage in found] == ["refused"]
        return found[0]["start"]

    def has_latency(targets):
        for name in "abc":
            assert re.findall(r'quorum_target_latency_seconds\{member="(.*)"\} [\d.]*[1-9]', cluster.get("/metrics", name)) == targets

    assert len({eventually(lambda name=name: outages(name)) for name in "abc"}) == 1
    for prober in eventually(lambda: shows(live, "success", "success", "success"))["probers"]:
        assert prober["latency_seconds"] > 0 and "connect" in [phase["name"] for phase in prober["phases"]]
    eventually(lambda: has_latency([live]))
    server.shutdown()
    server.server_close()
    eventually(lambda: has_latency([]))
    cluster.running["c"].send_signal(signal.SIGSTOP)
    eventually(lambda: shows(dead, "failure", "failure", "no_response"))


def test_commands_and_routes(start_cluster, cleanup, tmp_path):
    cluster, _, live, dead = start(start_cluster, cleanup, tmp_path, "--no-watch.latency-metrics", names="a")

    def check():
        groups = read(cluster, "watch", "uptime", "--for", "7d", "--group", "team")["groups"]
        assert [(group["name"], group["uptime"].get("ratio", 0.5) > 0) for group in groups] == [("", False), ("shop", True)]
        assert json.loads(cluster.get("/api/v1/grid?group=team"))["groups"] == [
            {"value": "shop", "names": [live], "states": "u"}, {"value": "", "names": [dead], "states": "d"}]
        assert cluster.run("watch", "show", dead).stdout.startswith(f"{dead} is down: refused\n")
        assert read(cluster, "status")["leader"]["member"] == "a"
        assert [(member["member"], member["state"]) for member in read(cluster, "members", "list")["members"]] == [("a", "up")]
        assert cluster.run("maintenance", "on", live, "--for", "1h", "--reason", "move").returncode == 0

    eventually(check)
    assert re.search(rf"\n{dead} +0\.000% +1 ", cluster.run("watch", "uptime").stdout)
    assert [row["name"] for row in read(cluster, "watch", "uptime", "--label", "team=shop")["targets"]] == [live]
    assert read(cluster, "watch", "show", "a")["kind"] == "node"
    assert read(cluster, "watch", "list")["total"] == 2
    assert [(item["name"], item["reason"]) for item in read(cluster, "maintenance", "list")] == [(live, "move")]
    assert [cluster.run("watch", *words).returncode for words in (["show", "nobody"], ["uptime", "--for", "1y"])] == [1, 2]
    for path, status in {"target": 400, "target?name=nobody": 404, "uptime?for=1y": 400, "grid?state=odd": 400}.items():
        assert request(f"http://{cluster.web['a']}/api/v1/{path}")[0] == status
    assert "quorum_target_latency_seconds" not in cluster.get("/metrics")


def test_commands_without_a_node_print_json(tmp_path, binary):
    def run(*words):
        return subprocess.run([binary, *words], cwd=tmp_path, capture_output=True, text=True, timeout=150)

    assert json.loads(run("check-config", "--json").stdout)["ok"] is True
    assert json.loads(run("probe", "127.0.3.3:1", "--json").stdout)["reason"] == "refused"
    refused = run("check-config", "--json", "--watch.interval=never")
    assert refused.returncode == 2 and "watch.interval" in json.loads(refused.stdout)["errors"][0]
    run("certificates", "create-authority").check_returncode()
    file = next(path for path in tmp_path.rglob("*.*") if "BEGIN CERTIFICATE" in path.read_text())
    assert [(item["ca"], item["valid"]) for item in json.loads(run("certificates", "show", "--json", file).stdout)] == [(True, True)]
