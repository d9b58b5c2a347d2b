"""What the libraries of a real node write to the system's log."""

import os


def test_a_node_that_may_not_raise_its_priority_does_not_complain(start_cluster) -> None:
    """Dispatch writes to syslog, unless LIBDISPATCH_LOG names another place."""
    unprivileged = ["setpriv", "--bounding-set=-sys_nice", "--inh-caps=-sys_nice"] if os.geteuid() == 0 else []
    node = start_cluster(names="a", launcher=lambda name: [*unprivileged, "prlimit", "--nice=0", "env", "LIBDISPATCH_LOG=stderr"])
    node.succeed("status")
    assert "thread priority" not in node.log()
