"""A query takes a new `process_start_time_seconds` for a restart."""

import re
from pathlib import Path

from abilities import need_mounts
from programs import eventually


def test_a_step_of_the_clock_is_no_restart(start_cluster, tmp_path):
    need_mounts()
    kernel, copy = Path("/proc/stat").read_text(), tmp_path / "stat"
    copy.write_text(kernel)
    script = f'mount --bind {copy} /proc/stat && exec "$@"'
    cluster = start_cluster(names="a", launcher=lambda _: ["unshare", "--mount", "sh", "-c", script, "sh"])
    started = eventually(lambda: cluster.metrics()["process_start_time_seconds"])

    # The kernel computes the time of the boot from the clock.
    boot = int(re.search(r"btime (\d+)", kernel)[1])
    copy.write_text(kernel.replace(f"btime {boot}", f"btime {boot + 60}"))

    def has_seen_the_step():
        assert cluster.metrics().get('quorum_member_boot_timestamp_seconds{member="a"}') == boot + 60

    eventually(has_seen_the_step)
    assert cluster.metrics()["process_start_time_seconds"] == started
