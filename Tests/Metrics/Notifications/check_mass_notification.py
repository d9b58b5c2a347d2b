"""The largest case of bench_direct.py, without what depends on the machine's speed. For `make test-large`."""

from types import SimpleNamespace

from bench_direct import kill_10000_targets
from programs import eventually


def test_each_of_10000_dead_targets_pages_and_they_cause_no_election(cleanup, tmp_path, binary):
    webhook, _, count_elections = kill_10000_targets(cleanup, tmp_path, SimpleNamespace(binary=binary, alertmanager=None))

    def have_all_paged():
        alerts = [alert for one in list(webhook.notifications) if one["receiver"] == "pager" for alert in one["alerts"]]
        assert {alert["status"] for alert in alerts} == {"firing"}
        paged = {(alert["labels"]["alertname"], alert["labels"].get("member")) for alert in alerts}
        expected = {("QuorumServerDown", f"t{number}") for number in range(10_000)} | {("QuorumMostServersDown", None)}
        assert (len(expected - paged), paged - expected) == (0, set())
    eventually(have_all_paged, seconds=400, pause=5)
    assert count_elections() == 0
