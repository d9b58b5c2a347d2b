"""The largest case of the benchmark of notifications, without its time. For `make test-notifications`."""

from types import SimpleNamespace

from bench_direct import mass_failure


def test_10000_dead_targets_are_one_notification_and_cause_no_election(cleanup, tmp_path, binary):
    _, is_right, note = mass_failure(cleanup, tmp_path, SimpleNamespace(binary=binary, alertmanager=None))
    assert is_right, note
