"""A machine without a battery for its clock boots with a date from before the certificates."""

import subprocess
from pathlib import Path

from preload import preloaded
from programs import eventually
from restores import Restorable


def test_the_node_names_its_clock_and_returns_once_that_is_set(cleanup, tmp_path, binary):
    for words in [["create-authority"], *(["issue", name] for name in "abc")]:
        subprocess.run([binary, "certificates", *words, "--folder=ca"], cwd=tmp_path, check=True, capture_output=True)
    clock = preloaded(Path(__file__).with_name("early_clock.c"), tmp_path)

    def launcher(name):
        return ["env", f"QUORUM_CLUSTER_TLS_CERTIFICATE=ca/{name}.pem", f"QUORUM_CLUSTER_TLS_KEY=ca/{name}.key",
                "QUORUM_CLUSTER_TLS_AUTHORITY=ca/authority.pem", *(clock if name == "c" else [])]
    cluster = Restorable(cleanup, tmp_path, binary, launcher=launcher)
    cluster.kill("c")
    (tmp_path / "unset").touch()
    cluster.start("c")

    cluster.says("c", "There is no leader")
    status = " ".join(cluster.run("status", name="c").stdout.split())

    def names_the_clock(text):
        assert "certificate is not valid yet by this node's clock, which says 2020-02-03" in text and "Set the clock of c" in text, text
        assert "has expired" not in text and "check the network" not in text, text
    names_the_clock(status)
    eventually(lambda: names_the_clock(cluster.log("c")))
    (tmp_path / "unset").unlink()
    cluster.expect_whole([])
