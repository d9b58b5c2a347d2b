"""Planned maintenance and recurring windows, with real nodes, Alertmanager and Chromium."""

# In the status:
# - At most two occurrences of a window are listed.
#
# Summer time:
# - If a local time occurs twice because summer time ends, `--at` uses the first occurrence.
#
# When the leader lacks the maintenance file:
# - If the leader has no file, the cluster uses that of another member. If that member goes down, each window opens only two more times
#   until the member returns. If no member has a file, the cluster has no windows any more.
#
# Limits of the maintenance file:
# - The file holds at most 100 windows, with up to 8 labels each, and at most 300 time intervals in total.
#
# Plans and edits:
# - A plan follows a target that you rename in one edit. Once the maintenance has begun, the target stays in maintenance even if you change
#   its address or remove the label.

import json
import os
import re
import signal
import struct
import subprocess
import time
from concurrent.futures import ThreadPoolExecutor
from datetime import UTC, datetime, timedelta
from zoneinfo import ZoneInfo

import pytest

from alertmanagers import Alertmanager, Target, Webhook
from browser import PHONE, Browser, each, text
from programs import HOST, ROOT, Cluster, eventually, fetch

MARKUP = "<img src=x onerror=alert(1)> hush"


def replace(path, content):
    path.with_name("new").write_bytes(content)
    path.with_name("new").rename(path)


def set_local_time(path, hour, seconds):
    """Writes a zone whose clocks show this hour in so many seconds, and returns the weekday then."""
    then = int(time.time()) + seconds
    offset = (hour * 3600 - then + 43200) % 86400 - 43200
    block = b"TZif2" + bytes(15) + struct.pack(">6l", 0, 0, 0, 0, 1, 4) + struct.pack(">lBB", offset, 0, 0) + b"TST\0"
    replace(path, block * 2 + b"\n\n")
    return datetime.fromtimestamp(then + offset, UTC).strftime("%A")


def windows(*intervals, reason="patching", **labels):
    return json.dumps({"windows": [{"reason": reason, "labels": labels, "time_intervals": intervals}] if intervals else []}).encode()


def write_targets(directory, targets, **more):
    replace(directory / "targets.json", json.dumps([
        {"targets": [target.address], "labels": {"member": name, "team": name.rstrip("0123456789"), **more.get(name, {})}}
        for name, target in targets.items()]).encode())
    return "--watch.file=tcp=targets.json", "--watch.interval=1s"


def wait_for(read, expected):
    def check():
        found = read()
        assert expected.search(found) if isinstance(expected, re.Pattern) else found == expected
    eventually(check, pause=0.2)


def status(cluster, name="a"):
    return json.loads(cluster.get("/api/v1/status", name))


def planned(cluster, name="a"):
    return [plan["title"] for plan in status(cluster, name).get("planned_maintenance", []) if not plan["begun"]]


def test_a_target_that_is_down_only_in_its_weekly_window_pages_nobody(cleanup, tmp_path, start_cluster):
    webhook, targets = Webhook(cleanup), {"db": Target(cleanup), "web": Target(cleanup)}
    alertmanager, browser, zone = Alertmanager(cleanup, tmp_path / "alertmanager", webhook), Browser(cleanup, tmp_path), tmp_path / "Site"
    public = {"quorum_public": "true", "quorum_title": "Database"}
    replace(tmp_path / "windows.yml", windows())
    cluster = start_cluster(
        *write_targets(tmp_path, targets, db=public), "--maintenance.file=windows.yml", f"--web.public-listen-address={HOST}:0",
        "--alert.for=0s", f"--alert.alertmanager={alertmanager.url}", launcher=lambda name: ["env", f"TZDIR={tmp_path}"])
    cluster.wait_for({"db": "up", "web": "up"})
    leader = eventually(cluster.leader)
    other = "b" if leader == "a" else "a"
    url = "http://" + re.search(r"serves the public status page.* listen=\"?([\d.:]+)", cluster.log(other))[1]

    weekday = set_local_time(zone, 2, seconds=6)
    interval = {"weekdays": [weekday], "times": [{"start_time": "02:00", "end_time": "04:00"}], "location": "Site"}
    replace(tmp_path / "windows.yml", windows(interval, reason=MARKUP, team="db"))
    cluster.wait_for({"db": "maintenance", "web": "up"}, other)
    cluster.kill(leader)
    targets["db2"] = Target(cleanup)
    for target in targets.values():
        target.kill()
    write_targets(tmp_path, targets, db=public)
    cluster.wait_for({"db": "maintenance", "db2": "maintenance", "web": "down"}, other)
    wait_for(lambda: [target.get("up") for target in cluster.targets(other).values()], [False] * 3)
    webhook.wait_for("firing", "QuorumServerDown", "web")

    browser.open(url, PHONE)
    browser.wait(text("body"), re.compile("Database is in maintenance.*Maintenance until.*Maintenance is planned from.*for 2 h", re.S))
    assert "hush" not in fetch(f"{url}/status.json")
    browser.picture("public-planned")
    browser.open(f"http://{cluster.web[other]}/", PHONE)
    browser.wait(each("#plans .what", "textContent"), [f"{MARKUP} (recurring)"] * 2)
    browser.wait(text("#plans"), re.compile(r"running until.*\(in [67] d", re.S))
    assert browser.value("document.documentElement.scrollWidth") == PHONE[0] and browser.errors == []
    browser.picture("planned")
    browser.open(f"http://{cluster.web[other]}/?target=db")
    browser.wait(text("#facts"), re.compile(r"Planned.*\(in [67] d.*for 2 h", re.S))

    for target in targets.values():
        target.start()
    wait_for(lambda: [target.get("up") for target in cluster.targets(other).values()], [True] * 3)
    # The window must be today's in the new zone too.
    interval["weekdays"] = ["sunday:saturday"]
    replace(tmp_path / "windows.yml", windows(interval, reason="daily", team="db"))
    wait_for(lambda: cluster.targets(other)["db"]["maintenance"]["reason"], "daily")
    set_local_time(zone, 4, seconds=6)
    cluster.wait_for(dict.fromkeys(targets, "up"), other)
    webhook.wait_for("resolved", "QuorumServerDown", "web")
    assert webhook.about("QuorumServerDown") == webhook.about("QuorumServerDown", "web") and webhook.about("QuorumMostServersDown") == []
    report = json.loads(cluster.get(f"/api/v1/uptime?month={datetime.now(UTC):%Y-%m}", other))
    uptime = {row["name"]: row["uptime"] for row in report["targets"]}
    assert [(uptime[name]["down_seconds"], uptime[name]["outages"]) for name in ["db", "db2"]] == [(0, 0)] * 2
    assert uptime["db"]["ratio"] == 1 and uptime["db"]["maintenance_seconds"] > 0 and uptime["web"]["outages"] == 1


def test_plans_outlast_a_restart_of_all_nodes(cleanup, tmp_path, start_cluster, monkeypatch):
    targets = {"db1": Target(cleanup), "web": Target(cleanup)}
    cluster = start_cluster(*write_targets(tmp_path, targets))
    cluster.wait_for({"db1": "up", "web": "up"})
    monkeypatch.setenv("TZ", "Asia/Kathmandu")
    later = datetime.now(ZoneInfo("Asia/Kathmandu")) + timedelta(hours=5)
    said = cluster.succeed("maintenance", "on", "web", "--at", f"{later:%H:%M}", "--for", "2h", "--reason", "later")
    assert f"it starts {later:%a %Y-%m-%d %H:%M} +05:45, in " in said and f"from {later.astimezone(UTC):%Y-%m-%dT%H:%M}:00" in said
    wait_for(lambda: cluster.succeed("maintenance", "list", name="b"), re.compile(rf"web +{later:%a %Y-%m-%d %H:%M} \+05:45 +2 h.* later"))

    def plan(*subject):
        start = (datetime.now(UTC) + timedelta(seconds=8)).isoformat()
        cluster.run("maintenance", "on", *subject, "--at", start, "--for", "1h", "--reason", "soon", name="b").check_returncode()
    eventually(lambda: plan("--label", "team=db"))
    eventually(lambda: plan("c"))
    for name in "abc":
        cluster.kill(name)
    for name in "abc":
        cluster.start(name)
    cluster.wait_for({"db1": "maintenance", "web": "up"})
    wait_for(lambda: [member["member"] for member in status(cluster)["members"] if "maintenance" in member], ["c"])
    wait_for(lambda: planned(cluster), ["web"])
    assert [item["name"] for item in json.loads(cluster.succeed("maintenance", "list", "--json"))] == ["c", "db1"]
    listed = json.loads(cluster.succeed("maintenance", "list", "--planned", "--json"))
    assert {item["title"]: item["begun"] for item in listed} == {"targets with team=db": True, "c": True, "web": False}
    assert [item["target"] for item in listed if not item["begun"]] == ["web"]

    cluster.succeed("maintenance", "off", "c")
    wait_for(lambda: [item["name"] for item in json.loads(cluster.succeed("maintenance", "list", "--json"))], ["db1"])
    assert "is not in maintenance" in cluster.run("maintenance", "off", "--label", "team=web").stderr

    # Ending a running maintenance cancels no plan.
    cluster.succeed("maintenance", "on", "web", "--for", "1h", "--reason", "deploy")
    cluster.wait_for({"db1": "maintenance", "web": "maintenance"})
    assert "stays planned" in cluster.succeed("maintenance", "off", "web")
    cluster.wait_for({"db1": "maintenance", "web": "up"})
    assert "is cancelled" in cluster.succeed("maintenance", "off", "--planned", "web")
    wait_for(lambda: planned(cluster), [])
    said = cluster.succeed("maintenance", "on", "--label=team=new", f"--at={later:%H:%M}", "--for=1h", "--reason=r")
    assert "warning: no target" in said
    wait_for(lambda: planned(cluster), ["targets with team=new"])
    assert "is cancelled" in cluster.succeed("maintenance", "off", "--planned", "--label", "team=new")
    assert [item["name"] for item in json.loads(cluster.succeed("maintenance", "list", "--json"))] == ["db1"]

    # Cancelling a plan ends nothing.
    cluster.succeed("maintenance", "on", "--label=team=db", f"--at={later:%H:%M}", "--for=1h", "--reason=r")
    wait_for(lambda: planned(cluster), ["targets with team=db"])
    assert "is cancelled" in cluster.succeed("maintenance", "off", "--planned", "--label", "team=db")
    wait_for(lambda: planned(cluster), [])
    assert "no plan from --at is waiting for db1" in cluster.run("maintenance", "off", "--planned", "db1").stderr
    cluster.wait_for({"db1": "maintenance", "web": "up"})

    # A running plan is ended by its labels, also when no target has them any more.
    write_targets(tmp_path, targets, db1={"team": "other"})
    wait_for(lambda: cluster.targets()["db1"]["labels"]["team"], "other")
    cluster.wait_for({"db1": "maintenance", "web": "up"})
    assert "has ended" in cluster.succeed("maintenance", "off", "--label", "team=db")
    cluster.wait_for({"db1": "up", "web": "up"})

    # A machine is swapped during its plan. Taking the new one out leaves the old one in.
    eventually(lambda: plan("web"))
    cluster.wait_for({"db1": "up", "web": "maintenance"})
    write_targets(tmp_path, {"old": targets["web"], "web": Target(cleanup)}, old={"team": "web"})
    cluster.wait_for({"old": "maintenance", "web": "maintenance"})
    cluster.succeed("maintenance", "off", "web")
    cluster.wait_for({"old": "maintenance", "web": "up"})
    assert [item["title"] for item in status(cluster)["planned_maintenance"]] == ["web"]


@pytest.fixture(scope="module")
def shared(stack, tmp_path_factory, binary):
    """A cluster whose target db has labels that are exported under other names."""
    directory = tmp_path_factory.mktemp("shared")
    replace(directory / "windows.yml", windows())
    flags = write_targets(directory, {"db": Target(stack), "web": Target(stack)}, db={"role": "db", "cluster": "east"})
    cluster = Cluster(stack, directory, binary, *flags, "--maintenance.file=windows.yml")
    cluster.wait_for({"db": "up", "web": "up"})
    return cluster


def test_off_at_a_follower_that_lags_ends_the_maintenance_and_keeps_the_plan(shared):
    leader = eventually(shared.leader)
    follower = "b" if leader == "a" else "a"
    tonight = datetime.now(UTC) + timedelta(hours=5)
    shared.succeed("maintenance", "on", "web", f"--at={tonight.isoformat()}", "--for=1h", "--reason=tonight")
    wait_for(lambda: planned(shared, follower), ["web"])
    with ThreadPoolExecutor() as pool:
        shared.running[follower].send_signal(signal.SIGSTOP)
        try:
            shared.succeed("maintenance", "on", "web", "--for=1h", "--reason=deploy", name=leader)
            off = pool.submit(shared.succeed, "maintenance", "off", "web", name=follower)
            # The request should wait in the follower's socket, beside the leader's entries.
            time.sleep(0.5)
        finally:
            shared.running[follower].send_signal(signal.SIGCONT)
    assert re.match("web is no longer in maintenance; the one from .* stays planned", off.result())
    shared.wait_for({"db": "up", "web": "up"}, leader)
    assert planned(shared, leader) == ["web"]
    assert "is cancelled" in shared.succeed("maintenance", "off", "--planned", "web", name=follower)


@pytest.mark.parametrize("subject", ["web", "--label=team=web", "c"])
def test_a_late_off_keeps_the_plan_and_only_planned_cancels_it(shared, subject):
    leader = eventually(shared.leader)
    tomorrow = datetime.now(UTC) + timedelta(days=1)
    shared.succeed("maintenance", "on", subject, f"--at={tomorrow.isoformat()}", "--for=1h", "--reason=tomorrow")
    shared.succeed("maintenance", "on", subject, "--for=1s", "--reason=script")
    wait_for(lambda: json.loads(shared.succeed("maintenance", "list", "--json", name=leader)), [])
    for name in "abc":
        late = shared.run("maintenance", "off", subject, name=name)
        assert len(planned(shared, leader)) == 1, late.stdout
    assert late.returncode == 1 and re.search("is not in maintenance. To cancel .* 'maintenance off --planned'", late.stderr)
    assert "is cancelled" in shared.succeed("maintenance", "off", "--planned", subject)
    wait_for(lambda: planned(shared, leader), [])


@pytest.mark.parametrize("label", ["role=db", "exported_role=db", "member=db"])
def test_commands_take_a_label_as_written_and_as_exported(shared, label):
    assert [target["name"] for target in json.loads(shared.succeed("watch", "list", "--json", "--label", label))["targets"]] == ["db"]
    shared.succeed("maintenance", "on", "--label", label, "--for=1h", "--reason=r")
    shared.wait_for({"db": "maintenance", "web": "up"})
    assert "db is no longer" in shared.succeed("maintenance", "off", "--label", label)
    shared.wait_for({"db": "up", "web": "up"})


def test_windows_and_reports_take_a_label_as_written(shared):
    report = json.loads(shared.succeed("watch", "uptime", "--json", "--group", "cluster"))
    assert sorted(group["name"] for group in report["groups"]) == ["", "east"]
    today = datetime.now(UTC)
    replace(shared.directory / "windows.yml", windows({"weekdays": [f"{today + timedelta(days=days):%A}" for days in (0, 1)]}, role="db"))
    shared.wait_for({"db": "maintenance", "web": "up"})
    replace(shared.directory / "windows.yml", windows())
    shared.wait_for({"db": "up", "web": "up"})


def test_nodes_say_when_their_files_differ_and_one_file_is_enough(cleanup, tmp_path, start_cluster):
    today = datetime.now(UTC)
    running = {"weekdays": [f"{today + timedelta(days=days):%A}" for days in (0, 1)]}
    replace(tmp_path / "windows.yml", windows(running, team="db"))
    cluster = start_cluster(*write_targets(tmp_path, {"db1": Target(cleanup), "db2": Target(cleanup)}))
    cluster.wait_for({"db1": "up", "db2": "up"}, "c")
    cluster.kill("c")
    cluster.start("c", "--maintenance.file=windows.yml")
    cluster.wait_for({"db1": "maintenance", "db2": "maintenance"})
    wait_for(lambda: cluster.get("/api/v1/status", "c"), re.compile("maintenance windows of c differ from those of a and b"))
    wait_for(lambda: status(cluster).get("maintenance_differs_from"), ["c"])
    assert cluster.metrics("c")["quorum_maintenance_files_differ"] == 1

    assert "not even in that of a running plan or window" in cluster.succeed("maintenance", "off", "db1")
    replace(tmp_path / "windows.yml", b"windows: [{reason: r, lables: {}}]")
    wait_for(lambda: cluster.metrics("c")["quorum_maintenance_file_refused"], 1)
    assert re.search("windows.yml:1:.*did you mean labels", status(cluster, "c")["maintenance_file_errors"][0])
    replace(tmp_path / "windows.yml", windows(running, reason="edited", team="db"))
    wait_for(lambda: cluster.targets()["db2"].get("maintenance", {}).get("reason"), "edited")
    assert cluster.targets()["db1"]["state"] == "up"
    assert "change --maintenance.file" in cluster.run("maintenance", "off", "db1").stderr

    cluster.kill("c")
    cluster.start("c")
    cluster.wait_for({"db1": "up", "db2": "up"})
    assert planned(cluster) == []


@pytest.mark.parametrize("encoding, newline", [("utf-8", "\n"), ("utf-8-sig", "\r\n")])
def test_check_config_prints_the_occurrences_of_the_manuals_example(tmp_path, binary, encoding, newline):
    example = re.search(r"```yaml\n(.*?)```", (ROOT / "docs/maintenance.md").read_text(), re.S)[1]
    (tmp_path / "windows.yml").write_text(example, encoding=encoding, newline=newline)
    (tmp_path / "targets.yml").write_text("[{targets: ['127.0.0.1:9'], labels: {team: db, quorum_public: 'yes'}}]")
    command = [binary, "check-config", "--maintenance.file=windows.yml", "--watch.file=targets.yml", "--storage.path=data"]
    before = datetime.now(UTC)
    shown = subprocess.run(command, cwd=tmp_path, capture_output=True, text=True, check=True).stdout
    assert 'maintenance "Weekly patching" for targets with team=db, now 1:' in shown and "quorum_public is ignored" in shown
    ends = [datetime.fromisoformat(f"{day}T05:00{offset}") for day, offset in re.findall(r"to Sun (\S+) 05:00 CES?T \((.*)\)", shown)]
    assert len(ends) == 3 and before < ends[0] <= before + timedelta(days=7, hours=2)
    assert [end.astimezone(ZoneInfo("Europe/Berlin")).strftime("%A %H") for end in ends] == ["Sunday 05"] * 3
    refused = subprocess.run(command, cwd=tmp_path, capture_output=True, text=True, env=os.environ | {"TZDIR": str(tmp_path)})
    assert refused.returncode == 2 and "install tzdata" in refused.stderr
