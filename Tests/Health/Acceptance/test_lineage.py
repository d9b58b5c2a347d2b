"""An entry keeps its own history, maintenance and page through edits of a file, and of two real Prometheus servers."""

import json
import signal
from datetime import UTC, datetime, timedelta

from alertmanagers import Alertmanager, Target, Webhook
from programs import Prometheus, eventually

FAST = ["--watch.interval=500ms", "--alert.for=0s"]
NEXT_WEEK = f"--at={datetime.now(UTC) + timedelta(days=7):%Y-%m-%dT%H:%M:%SZ}"


def write(directory, *entries):
    """An entry is an address and its labels."""
    (directory / "next").write_text(json.dumps([{"targets": [address], "labels": labels} for address, labels in entries]))
    (directory / "next").rename(directory / "targets.json")
    return "--watch.file=targets.json"


def outages(cluster, target, name="a"):
    return json.loads(cluster.get(f"/api/v1/target?name={target.replace('#', '%23')}", name))["history"]["outages"]


def notified(webhook, team):
    return [(alert["status"], alert["labels"]["member"]) for one in list(webhook.notifications) for alert in one["alerts"]
            if alert["labels"]["alertname"] == "QuorumServerDown" and alert["labels"].get("team") == team]


def test_a_deleted_first_line_leaves_its_history_and_its_silence_to_nobody(cleanup, start_cluster, tmp_path):
    server, webhook = Target(cleanup), Webhook(cleanup)
    alertmanager = Alertmanager(cleanup, tmp_path / "alertmanager", webhook)
    db = server.address
    lab, shop = ((db, {"module": "tcp", "team": team}) for team in ["lab", "shop"])
    cluster = start_cluster(*FAST, write(tmp_path, lab), f"--alert.alertmanager={alertmanager.url}")
    cluster.wait_for({db: "up"})
    server.kill()
    cluster.wait_for({db: "down"})
    server.start()
    cluster.wait_for({db: "up"})
    write(tmp_path, lab, shop)
    cluster.wait_for({db: "up", f"{db}#shop": "up"})
    server.kill()
    webhook.wait_for("firing", "QuorumServerDown", f"{db}#shop")
    cluster.wait_for({db: "down", f"{db}#shop": "down"})
    cluster.succeed("alerts", "silence", db, "--for=1h", "--reason=known")
    own = outages(cluster, f"{db}#shop")
    assert len(own) == 1 and len(outages(cluster, db)) == 2

    (tmp_path / "other.json").write_text(json.dumps([{"targets": [db], "labels": shop[1]}]))
    assert f"removes 1, renames 1\n  remove  {db}\n  rename  {db}#shop to {db}\n" in cluster.succeed(
        "watch", "apply", "other.json", "--dry-run")
    write(tmp_path, shop)
    for name in "abc":
        cluster.wait_for({db: "down"}, name)
        assert [outage["start"] for outage in outages(cluster, db, name)] == [own[0]["start"]]

    def only_shop_alerts():
        alerts = alertmanager.alerts("QuorumServerDown")
        assert [(one["labels"]["team"], one["labels"]["member"], one["status"]["state"]) for one in alerts] == [
            ("shop", f"{db}#shop", "active")]
    eventually(only_shop_alerts)
    assert set(notified(webhook, "shop")) == {("firing", f"{db}#shop")}
    assert f"with the history of {db}#shop" in cluster.succeed("events")


def test_another_teams_tenant_is_new_and_a_dry_run_says_what_ends(cleanup, start_cluster, tmp_path):
    def tenant(number, team):
        return f"http://127.0.0.1:9/tenants/550e8400-e29b-41d4-a716-44665544000{number}/health", {"module": "http", "team": team}

    def only_target(team, state, besides=None):
        def check():
            targets = cluster.targets()
            assert [(one["labels"]["team"], one["state"]) for one in targets.values()] == [(team, state)] and besides not in targets
            return next(iter(targets))
        return eventually(check, pause=0.2)

    cluster = start_cluster(*FAST, write(tmp_path, tenant(1, "lab")), names="a")
    first = only_target("lab", "down")
    cluster.succeed("maintenance", "on", first, "--for=1h", "--reason=work")
    cluster.succeed("maintenance", "on", first, "--for=1h", NEXT_WEEK, "--reason=move")
    write(tmp_path, tenant(2, "lab"))
    second = only_target("lab", "maintenance", besides=first)

    address, labels = tenant(3, "shop")
    (tmp_path / "other.json").write_text(json.dumps([{"targets": [address], "labels": labels}]))
    dry = cluster.run("watch", "apply", "other.json", "--dry-run")
    assert f"the history of {second} ends" in dry.stdout and f'the plan "move" is left without its target {second}' in dry.stderr
    write(tmp_path, tenant(3, "shop"))
    only_target("shop", "down")


def test_each_servers_team_is_paged_and_a_plan_follows_a_rollout(cleanup, start_cluster, tmp_path):
    server, webhook = Target(cleanup), Webhook(cleanup)
    alertmanager = Alertmanager(cleanup, tmp_path / "alertmanager", webhook)
    plain = f"{server.address}#tcp_connect"

    def configuration(team):
        job = {"job_name": "probes", "metrics_path": "/probe", "params": {"module": ["tcp_connect"], "target": [server.address]},
               "scrape_interval": "2s", "static_configs": [{"targets": ["127.0.0.1:9"], "labels": {"team": team}}]}
        return json.dumps({"scrape_configs": [job]})

    def edit(name, team):
        (tmp_path / name / "prometheus.yml").write_text(configuration(team))
        servers[name].process.send_signal(signal.SIGHUP)

    def wait_for(teams):
        def check():
            assert {name: target["labels"]["team"] for name, target in cluster.targets().items()} == teams
        eventually(check, pause=0.2)

    for name in "one", "two":
        (tmp_path / name).mkdir()
    servers = {name: Prometheus(cleanup, tmp_path / name, configuration("lab")) for name in ["one", "two"]}
    cluster = start_cluster(*FAST, "--watch.prometheus-interval=500ms", f"--alert.alertmanager={alertmanager.url}",
                            *(f"--watch.prometheus={one.url}" for one in servers.values()))

    def both_list_it():
        assert [source["listed"] for source in json.loads(cluster.get("/api/v1/status")).get("target_sources", [])] == [1, 1]
    eventually(both_list_it)
    wait_for({plain: "lab"})
    cluster.succeed("maintenance", "on", plain, "--for=1h", NEXT_WEEK, "--reason=move")

    edit("two", "shop")
    wait_for({plain: "lab", f"{plain}#shop": "shop"})
    server.kill()
    for member in plain, f"{plain}#shop":
        webhook.wait_for("firing", "QuorumServerDown", member)

    edit("one", "shop")
    wait_for({plain: "shop"})
    webhook.wait_for("resolved", "QuorumServerDown", plain)
    assert set(notified(webhook, "shop")) == {("firing", f"{plain}#shop")}
    assert "cancel" in cluster.succeed("maintenance", "off", "--planned", plain)
