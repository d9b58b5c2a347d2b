"""A member is too old for its cluster, and the advice is followed. For `make test-repairs`.

The former release has each feature that a cluster can require. So `released_peer` sends the hello of an older program.
"""

import json
import re
import subprocess
from contextlib import ExitStack
from pathlib import Path

from programs import HOST
from released_peer import CLUSTER, Authority, Peer
from restores import Restorable


def test_a_member_that_was_away_gets_the_version_that_the_refusal_names(cleanup: ExitStack, tmp_path: Path, binary: Path) -> None:
    cluster = Restorable(cleanup, tmp_path, binary, f"--cluster.name={CLUSTER}")
    cluster.kill("c")
    url = f"http://{cluster.web['a']}/-/ready"
    (tmp_path / "list.json").write_text(json.dumps([{"targets": [url], "labels": {"quorum_status": "200"}}]))
    cluster.succeed("watch", "apply", "list.json")
    cluster.pass_rounds()

    old = Peer(cleanup, HOST, None, Authority(tmp_path, "unused"), "c")
    installed = subprocess.check_output([binary, "--version"], text=True, timeout=150).strip()
    for level, reason in [(0, "does not support targets"), (4, "lacks a feature")]:
        connection = old.dial(cluster.peers["a"])
        connection.send(hello=old.hello(feature_level=level, listen_address=cluster.peers["c"]))
        refusal = connection.until("rejection").rejection.text
        assert re.findall(rf"{reason}.*Install version (\S+) there", refusal) == [installed], refusal
    cluster.start("c")
    cluster.expect_whole([url])
