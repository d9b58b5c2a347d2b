"""What the metrics, the API, the commands and the status page say about the nodes is what was done to them."""

import json
import re
import signal
import time
from collections.abc import Callable
from contextlib import ExitStack
from datetime import datetime
from pathlib import Path
from typing import Any

import pytest
from alertmanagers import Alertmanager, Webhook
from browser import Browser, each, text
from programs import Cluster, eventually

TIMING = ["--raft.election-timeout=2s", "--health.down-after=5s"]
# With these flags, a shorter time without a view counts as a change of leader.
LEAST_GAP_SECONDS = 7
# The gap begins with the leader's last round, which it can propose one interval after the death. The length is also rounded.
GAP_SHORTFALL_SECONDS = 2


def ask(cluster: Cluster, route: str, name: str) -> Any:
    return json.loads(cluster.get(f"/api/v1/{route}", name))


def members(cluster: Cluster, name: str) -> dict[str, Any]:
    return {member["member"]: member for member in ask(cluster, "view?proven=false", name)["members"]}


def wait_for(cluster: Cluster, name: str, **states: str) -> None:
    def check() -> None:
        assert {member: members(cluster, name).get(member, {}).get("state") for member in states} == states
    eventually(check, pause=0.1)


def told(cluster: Cluster, name: str, pattern: str, *options: str) -> re.Match[str]:
    def check() -> re.Match[str]:
        timeline = cluster.succeed("events", *options, name=name)
        found = re.search(pattern, timeline)
        assert found, timeline
        return found
    return eventually(check, seconds=60)


def seconds(words: str) -> int:
    """Of a span such as `1 min 4 s`."""
    return sum(int(count) * {"min": 60, "s": 1}[unit] for count, unit in re.findall(r"(\d+) (min|s)", words))


def behind(browser: Browser, cluster: Cluster, name: str) -> dict[str, str]:
    """That column of "Raft details"."""
    browser.open(f"http://{cluster.web[name]}/")
    browser.value("$('raft').open = true")
    browser.wait(text("#tables"), re.compile("Behind"))
    head, *rows = (row.split("\t") for row in browser.value(each("[data-title=Members] tr")))
    return {row[0]: row[head.index("Behind")] for row in rows}


def test_all_outlets_tell_a_lost_quorum_as_it_was(start_cluster: Callable, cleanup: ExitStack, tmp_path: Path) -> None:
    browser, cluster = Browser(cleanup, tmp_path), start_cluster(*TIMING)
    survivor = eventually(cluster.leader, pause=0.1)
    first, second = sorted(set("abc") - {survivor})
    wait_for(cluster, survivor, a="up", b="up", c="up")

    def nobody_is_behind() -> None:
        assert behind(browser, cluster, survivor) == dict.fromkeys("abc", "0")
    eventually(nobody_is_behind, seconds=30)
    assert behind(browser, cluster, first) == dict.fromkeys("abc", "–")

    cluster.kill(first)
    died = {first: time.time()}
    wait_for(cluster, survivor, **{first: "down"})
    cluster.kill(second)
    died[second] = time.time()
    told(cluster, survivor, rf"(?s)no leader is known\n.*{first} and {second}: not reached by {survivor}, which has no majority")
    told(cluster, survivor, f"not reached by {survivor}", "--target", second)
    time.sleep(max(0, died[second] + LEAST_GAP_SECONDS + GAP_SHORTFALL_SECONDS - time.time()))
    away = time.time() - died[second]
    cluster.start(second)

    length = told(cluster, survivor, f"{second}: reached by {survivor} again, after (.*)")[1]
    assert away - 2 <= seconds(length) <= time.time() - died[second] + 1
    gap = told(cluster, survivor, "monitoring resumed, after (.*) without a working leader")[1]
    assert away - GAP_SHORTFALL_SECONDS <= seconds(gap) <= time.time() - died[second] + 3
    told(cluster, survivor, "is the leader of term .*elected because the cluster had been without a working leader")

    def all_name_the_cause() -> None:
        assert all("had been without a working leader" in cluster.succeed("status", name=name) for name in cluster.running)
    eventually(all_name_the_cause, seconds=30)
    leader = eventually(cluster.leader, pause=0.1)

    def lag() -> list[float]:
        return [cluster.metrics(leader)[f'quorum_member_raft_lag_{unit}{{member="{first}"}}'] for unit in ("seconds", "entries")]
    before = lag()
    member, status, page = members(cluster, leader)[first], cluster.succeed("status", name=leader), behind(browser, cluster, leader)
    after = lag()
    assert away <= before[0] and after[0] <= time.time() - died[first]
    line = re.search(rf"Replication lag: .*?{first} (.*?) \((\d+) entries\)", status)
    assert line, status
    assert all(before[0] - 2 <= shown <= after[0] + 1 for shown in [member["lag_seconds"], seconds(line[1])])
    assert all(before[1] - 1 <= shown <= after[1] for shown in [member["lag_entries"], int(line[2]), int(page[first])])

    cluster.start(first)
    observed = told(cluster, survivor, rf"{first} is up, after (.*) \(plus {gap} without a working leader\)")[1]
    (outage,) = ask(cluster, f"target?name={first}", survivor)["history"]["outages"]
    start, end = (datetime.fromisoformat(outage[key]).timestamp() for key in ("start", "end"))
    assert died[first] - 1 <= start <= died[second] and seconds(observed) == pytest.approx(outage["down_seconds"], abs=0.5)
    assert seconds(observed) + seconds(gap) == pytest.approx(end - start, abs=1.1)
    assert ask(cluster, f"target?name={survivor}", survivor)["history"]["outages"] == []
    browser.open(f"http://{cluster.web[survivor]}/")
    browser.wait(text("#members"), re.compile("in the last hour"))
    overview = re.search(rf"(?ms)^{first}\b.*?down for ([^\n]*) in the last hour", browser.value(text("#members")))
    assert overview and seconds(overview[1]) == pytest.approx(seconds(observed), abs=1)
    browser.open(f"http://{cluster.web[survivor]}/?target={first}")
    browser.wait(text("#outages"), re.compile(rf"{observed} \(plus {gap} without a working leader\)"))
    assert browser.errors == []


def test_the_timeline_has_the_whole_absence_of_a_voter_that_returns_after_the_quorum(start_cluster: Callable) -> None:
    cluster = start_cluster(*TIMING)
    survivor = eventually(cluster.leader, pause=0.1)
    first, second = sorted(set("abc") - {survivor})
    wait_for(cluster, survivor, a="up", b="up", c="up")
    cluster.kill(first)
    wait_for(cluster, survivor, **{first: "down"})
    cluster.kill(second)
    died = time.time()
    told(cluster, survivor, f"{first} and {second}: not reached by {survivor}")
    cluster.start(first)
    wait_for(cluster, survivor, **{second: "down"})
    away = time.time() - died
    cluster.start(second)

    detail = told(cluster, survivor, f"{second}: reached by {survivor} again(.*)")[1]
    assert away - 2 <= seconds(detail) <= time.time() - died + 1
    assert "its outage counts from the verdict" in detail
    assert told(cluster, survivor, f"{first}: reached by {survivor} again(.*)")[1] == ""


def test_the_timeline_names_a_voter_that_hangs(start_cluster: Callable) -> None:
    cluster = start_cluster(names="ab")
    wait_for(cluster, "a", a="up", b="up")
    cluster.running["b"].send_signal(signal.SIGSTOP)
    told(cluster, "a", "b: not reached by a, which has no majority")
    cluster.running["b"].send_signal(signal.SIGCONT)
    told(cluster, "a", "b: reached by a again, after")


def test_a_flapping_node_that_responds_is_not_called_silent(start_cluster: Callable, cleanup: ExitStack, tmp_path: Path) -> None:
    alertmanager = Alertmanager(cleanup, tmp_path / "alertmanager", Webhook(cleanup))
    cluster = start_cluster(*TIMING, "--health.up-after=500ms", "--health.interval=200ms", "--alert.for=0s",
                            f"--alert.alertmanager={alertmanager.url}")
    leader = eventually(cluster.leader, pause=0.1)
    flapper = min(set("abc") - {leader})
    # From the fourth outage on, each must be followed by four times as long a response as the one before.
    for _ in range(5):
        wait_for(cluster, leader, **{flapper: "up"})
        cluster.kill(flapper)
        wait_for(cluster, leader, **{flapper: "down"})
        assert "the process does not" in cluster.succeed("status", name=leader)
        cluster.start(flapper)

    def texts() -> list[str]:
        due = [series for series in cluster.metrics(cluster.leader()) if re.match("quorum_alert_due.*QuorumNodeDown", series)]
        found = [*due, cluster.succeed("status", name=leader), cluster.succeed("watch", "show", flapper, name=leader)]
        assert len(due) == 1 and all("is flapping, and responds again" in one for one in found)
        assert "1 more voter may fail" in found[1] and cluster.metrics(cluster.leader())["quorum_raft_failure_tolerance"] == 1
        assert cluster.run("members", "can-stop", leader, name=leader).returncode == 0
        advice = "".join(alert["annotations"]["description"] for alert in alertmanager.alerts("QuorumNodeDown"))
        assert "1 more voter may fail" in advice and "systemctl" not in advice
        member = members(cluster, leader)[flapper]
        assert (member["state"], member["reason"], member["responds_again"]) == ("down", "refused", True)
        return found
    assert not any("the process does not" in one or "is down: connection refused" in one for one in eventually(texts, 30, pause=0.1))
    told(cluster, leader, f"{flapper} is flapping, and responds again")
