"""A machine without a battery for its clock boots with a date from before the certificates."""

import subprocess
import time
from datetime import datetime

from preload import set_clocks, shifting_clocks
from programs import eventually
from restores import Restorable


def test_the_node_names_its_clock_and_returns_once_that_is_set(cleanup, tmp_path, binary):
    for words in [["create-authority"], *(["issue", name] for name in "abc")]:
        subprocess.run([binary, "certificates", *words, "--folder=ca"], cwd=tmp_path, check=True, capture_output=True)
    clock = shifting_clocks(tmp_path)

    def launcher(name):
        return ["env", f"QUORUM_CLUSTER_TLS_CERTIFICATE=ca/{name}.pem", f"QUORUM_CLUSTER_TLS_KEY=ca/{name}.key",
                "QUORUM_CLUSTER_TLS_AUTHORITY=ca/authority.pem", *clock(name)]
    cluster = Restorable(cleanup, tmp_path, binary, launcher=launcher)
    cluster.kill("c")
    set_clocks(tmp_path, "c", datetime.fromisoformat("2020-02-03T12:00Z").timestamp() - time.time())
    cluster.start("c")

    cluster.says("c", "There is no leader")
    status = " ".join(cluster.run("status", name="c").stdout.split())

    def names_the_clock(text):
        assert "certificate is not valid yet by this node's clock, which says 2020-02-03" in text and "Set the clock of c" in text, text
        assert "has expired" not in text and "check the network" not in text, text
    names_the_clock(status)
    eventually(lambda: names_the_clock(cluster.log("c")))
    set_clocks(tmp_path, "c", 0)
    cluster.expect_whole([])
