"""Makes each sync of running processes take longer, as on shared storage."""

import subprocess

from abilities import need_tracing
from programs import eventually


def slow_down(stack, processes, milliseconds):
    """Until `stack` closes."""
    need_tracing()
    for process in processes:
        syncs = "fsync,fdatasync"
        tracer = stack.enter_context(subprocess.Popen(
            ["strace", "-f", "-qq", "-o/dev/null", f"-etrace={syncs}", f"-einject={syncs}:delay_exit={milliseconds}ms",
             f"-p{process.pid}"]))
        stack.callback(tracer.terminate)

        def is_traced(process=process):
            with open(f"/proc/{process.pid}/status") as status:
                assert "TracerPid:\t0\n" not in status.read()
        eventually(is_traced, pause=0.05)
