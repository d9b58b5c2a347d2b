"""An edit that leaves a plan without a target says so."""

import json
from datetime import UTC, datetime, timedelta

import pytest

from alertmanagers import Target
from programs import eventually


def write(path, **addresses):
    groups = [{"targets": [address], "labels": {"member": name}} for name, address in addresses.items()]
    path.with_suffix(".new").write_text(json.dumps(groups))
    path.with_suffix(".new").replace(path)


@pytest.mark.parametrize("wait", [timedelta(days=1), timedelta(seconds=5)], ids=["waiting", "running"])
def test_a_plan_without_a_target_is_a_finding_until_it_is_cancelled(cleanup, tmp_path, start_cluster, wait):
    def wait_for(plans, is_found):
        def check():
            status = json.loads(cluster.get("/api/v1/status"))
            assert sorted((one["reason"], one.get("no_target", False)) for one in status.get("planned_maintenance", [])) == plans
            assert all(one["begun"] == (wait.days == 0) for one in status.get("planned_maintenance", []))
            assert ("plan_without_target" in [one["kind"] for one in status.get("findings", [])]) == is_found
        eventually(check, pause=0.2)
    file, (first, second, third) = tmp_path / "targets.json", (Target(cleanup).address for _ in range(3))
    write(file, db=first, web=second)
    cluster = start_cluster("--watch.file=tcp=targets.json", names="a")
    cluster.wait_for({"db": "up", "web": "up"})
    for name in "db", "web":
        cluster.succeed("maintenance", "on", name, f"--at={(datetime.now(UTC) + wait).isoformat()}", "--for=1h", f"--reason={name}")
    wait_for([("db", False), ("web", False)], is_found=False)

    # `web` is only renamed, so its plan follows. `db` gets a new name and a new address.
    write(file, orders=third, shop=second)
    wait_for([("db", True), ("web", False)], is_found=True)
    [line] = [line for line in cluster.succeed("maintenance", "list").splitlines() if "matches no target" in line]
    assert line.startswith("db ") and "has begun" not in line

    cluster.succeed("maintenance", "off", "--planned", "db")
    wait_for([("web", False)], is_found=False)
