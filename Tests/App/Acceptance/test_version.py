"""A build names itself."""

import json
import os
import re
import subprocess

import pytest
from programs import ROOT, eventually


@pytest.mark.skipif("QUORUM_COMMIT" not in os.environ, reason="only `make` tells the build its commit")
def test_version_and_commit_are_in_all_places(start_cluster, binary):
    release, commit = re.search(r"^## (\S+)", (ROOT / "CHANGELOG.md").read_text(), re.MULTILINE)[1], os.environ["QUORUM_COMMIT"]
    version = f"{release}+{commit}" if commit else release
    assert subprocess.run([binary, "--version"], capture_output=True, text=True, check=True).stdout == version + "\n"
    cluster = start_cluster(names="ab")
    metrics = eventually(lambda: cluster.metrics(cluster.leader()))
    assert [series for series in metrics if series.startswith(f'quorum_build_info{{revision="{commit}",') and f'"{release}"' in series]
    assert f"quorum-exporter {version} starts" in cluster.log()
    assert [peer["version"] for peer in json.loads(cluster.get("/api/v1/status"))["peers"]] == [version]
    assert f"version {version}" in cluster.run("status").stdout
