"""Edits of the target list lose neither history nor maintenance."""

# What happens to history and maintenance when the target set changes:
# - A target keeps its name, and gets other labels, another address or another module. The target keeps its history and its maintenance.
# - A target is removed, and returns under the same name within 30 days. The history and the maintenance continue. The time in between
#   counts as no data.
# - A target is renamed, or moves from a target file to an import from Prometheus, or back. The new name inherits the history and the
#   maintenance, if its address, module, hostname and probers are the same. If you list both names at the same time, their check labels must
#   be the same too.

import json

from programs import eventually

DEAD, SERVICED = "127.0.3.3:9", "127.0.3.4:9"


def listed(**names):
    return json.dumps([{"targets": [address], "labels": {"member": name}} for name, address in names.items()])


def test_an_empty_file_and_a_rename_lose_nothing(start_cluster, tmp_path):
    (tmp_path / "targets.json").write_text(listed(dead=DEAD, serviced=SERVICED))
    cluster = start_cluster("--watch.file=targets.json", "--watch.interval=1s")
    cluster.wait_for({"dead": "down", "serviced": "down"})
    eventually(lambda: cluster.run("maintenance", "on", "serviced", "--for=1h", "--reason=work").check_returncode())

    def outages(target, name="a"):
        return [outage["start"] for outage in json.loads(cluster.get(f"/api/v1/target?name={target}", name))["history"]["outages"]]
    before = outages("dead")
    assert len(before) == 1

    (tmp_path / "targets.json").write_text("[]")
    cluster.wait_for({})
    (tmp_path / "targets.json").write_text(listed(dead=DEAD, serviced=SERVICED))
    cluster.wait_for({"dead": "down", "serviced": "maintenance"})

    (tmp_path / "renamed.json").write_text(listed(db1=DEAD, db2=SERVICED))
    assert "renames 2" in cluster.run("watch", "apply", "renamed.json").stdout
    for name in "abc":
        cluster.wait_for({"db1": "down", "db2": "maintenance"}, name)
        assert outages("db1", name) == before
