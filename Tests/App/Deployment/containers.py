"""What the tests of deployments share: running a command, and waiting for a node's verdicts."""

import json
import subprocess

from programs import eventually, fetch

# An address of the test's own namespace that all containers reach.
GATEWAY = "10.8.0.1"


def run(*command, timeout=300, **options):
    result = subprocess.run(command, capture_output=True, text=True, timeout=timeout, **options)
    assert result.returncode == 0, result.stdout + result.stderr
    return result.stdout


def wait_for_targets(address, states, headers=None):
    def check():
        document = json.loads(fetch(f"http://{address}:10310/api/v1/targets", headers=headers))
        assert not document["stale"]
        assert {target["name"]: target["state"] for target in document["targets"]} == states, document
    eventually(check)
