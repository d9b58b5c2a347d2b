"""The host of all nodes sleeps, or its clock is corrected."""

from pathlib import Path

from preload import preloaded
from programs import eventually

TWO_DAYS = 2 * 86400


def test_a_sleep_is_time_without_a_view_and_a_corrected_clock_is_not(start_cluster, tmp_path):
    launcher = preloaded(Path(__file__).with_name("sleeping_host.c"), tmp_path)
    cluster = start_cluster(launcher=lambda name: launcher)

    def view(is_due=lambda metrics: True):
        def check():
            metrics = cluster.metrics(cluster.leader())
            assert is_due(metrics)
            return metrics["quorum_round_timestamp_seconds"], metrics["quorum_unwatched_seconds_total"], metrics["quorum_view_index"]
        return eventually(check)

    began, _, _ = view(lambda metrics: metrics["quorum_view_index"] > 8)
    (tmp_path / "jumped").touch()
    *_, index = view(lambda metrics: metrics["quorum_round_timestamp_seconds"] > began + TWO_DAYS)
    _, unwatched, _ = view(lambda metrics: metrics["quorum_view_index"] > index + 2)
    assert unwatched < 600

    (tmp_path / "jumped").unlink()
    *_, index = view(lambda metrics: metrics["quorum_round_timestamp_seconds"] < began + TWO_DAYS)
    view(lambda metrics: metrics["quorum_view_index"] > index + 2)
    (tmp_path / "slept").touch()
    view(lambda metrics: abs(metrics["quorum_unwatched_seconds_total"] - TWO_DAYS) < 600)
