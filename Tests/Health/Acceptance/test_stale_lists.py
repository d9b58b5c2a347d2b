"""The active list can be had back, and a stale copy of it deletes nothing."""

# Which files count as an edit:
# - An edit made while a node was stopped only adds targets, if the active list has changed in that time, because that change may be a
#   rollback. The node holds the rest until its files are edited again.
# - A template is the file that `init` writes, while it has only comments, or the example list for Kubernetes, while it has only its own
#   target. To remove your last target, write `[]` in its place.

import json
import re
import shutil
import subprocess

import pytest
from programs import HOST, eventually, request

SIXTY = f"- targets: {json.dumps([f'{HOST}:{port}' for port in range(1, 61)])}\n  labels: {{module: tcp_connect}}\n"
ONE_MORE = f"- targets: ['http://{HOST}:1/?token=hush']\n  labels: {{module: http_2xx, member: shop}}\n"
TEST_TARGET = f"- {{targets: ['http://{HOST}:9/'], labels: {{module: http_2xx}}}}\n"
TEMPLATE = "# The targets to probe, in the format of Prometheus's file_sd_configs. A change on any machine reaches the whole cluster.\n"


def status(cluster, name="a"):
    return json.loads(cluster.get("/api/v1/status", name))


def wait_for_count(cluster, count, name="a"):
    def check():
        assert len(cluster.targets(name)) == count
    eventually(check, pause=0.2)


def test_the_stale_file_of_a_replaced_machine_deletes_nothing(tmp_path, start_cluster):
    file, flags = tmp_path / "targets.yml", ["--watch.file=targets.yml"]

    def check_config():
        return cluster.succeed("check-config", *flags, "--cluster.member=c", "--storage.path=c", name="c")

    def is_held():
        assert status(cluster, "c").get("target_list_held") == {"files": [str(file)], "would_remove": 60}
        assert cluster.metrics("c")["quorum_target_list_held"] == 1
        assert "The target list of c is held." in cluster.succeed("status", name="a")
    cluster = start_cluster("--watch.interval=1h")
    (tmp_path / "sixty.yml").write_text(SIXTY)
    cluster.succeed("watch", "apply", "sixty.yml")
    cluster.kill("c")
    file.write_text("[]\n")
    file.chmod(0o640)
    cluster.start("c", *flags)
    eventually(is_held, pause=0.2)
    file.write_text(ONE_MORE)
    for text in [check_config(), cluster.succeed("status", name="c")]:
        assert all(words in text for words in ["would remove 60 targets", "watch export --output", "watch apply"]), text

    def has_read_the_edit():
        assert "read a list of 1 targets" in cluster.log("c")
    eventually(has_read_the_edit, pause=0.2)
    wait_for_count(cluster, 61, "c")
    cluster.kill("c")
    assert "the target list is held" in check_config(), "from the store"
    cluster.start("c", *flags)
    eventually(is_held, pause=0.2)
    assert len(cluster.targets()) == 61

    assert cluster.succeed("watch", "export", "--output=targets.yml", "--timeout=60", name="c") == "targets.yml has 61 targets\n"
    file.write_text(file.read_text().replace(f"{HOST}:60", f"{HOST}:59"))
    wait_for_count(cluster, 60)
    assert file.stat().st_mode & 0o777 == 0o640 and "held" not in check_config()

    # A restarted node without a quorum has applied nothing yet.
    exported = cluster.succeed("watch", "export")
    for name in "abc":
        cluster.kill(name)
    cluster.start("a")
    assert cluster.succeed("watch", "export") == exported and "token=hush" in exported
    assert not status(cluster)["ready"]
    assert [request(f"http://{cluster.web['a']}/api/v1/{path}")[0] for path in ["backup?stored=true", "targets/settings"]] == [404, 404]


def test_an_export_gives_the_active_list_from_a_node_its_store_and_a_backup(tmp_path, start_cluster, binary):
    def export(*flags):
        return subprocess.run([binary, "watch", "export", *flags], cwd=tmp_path, capture_output=True, text=True, timeout=150)

    def is_ready():
        assert status(cluster)["ready"]
    cluster = start_cluster("--watch.interval=1h", names="a")
    eventually(is_ready, pause=0.2)
    (tmp_path / "kept.yml").write_text("mine")
    none = cluster.run("watch", "export", "--output=kept.yml")
    assert (none.returncode, none.stdout, (tmp_path / "kept.yml").read_text()) == (1, "", "mine") and "knows no target list" in none.stderr
    for text in [SIXTY, ONE_MORE]:
        (tmp_path / "list.yml").write_text(text)
        cluster.succeed("watch", "apply", "list.yml")
    events = json.loads(cluster.get("/api/v1/events"))["targets"]
    assert [event.get("removed") for event in events if event["event"] == "list"] == [None, 60]
    cluster.succeed("backup", "backup")
    cluster.kill("a")
    stopped = export("--storage.path=a", "--output=store.json")
    assert stopped.returncode == 0 and "from its store" in stopped.stderr
    assert export("--backup=backup", "--output=backup.yml").returncode == 0
    assert export("--storage.path=nowhere").returncode == 1 and not (tmp_path / "nowhere").exists()
    assert "no backup" in export("--backup=list.yml").stderr

    # The list has the built-in http_2xx, which this file shadows.
    (tmp_path / "modules.yml").write_text("modules: {http_2xx: {prober: http}}")
    cluster.start("a", "--probe.config-file=modules.yml")
    eventually(is_ready, pause=0.2)
    (tmp_path / "node.yml").write_text(cluster.succeed("watch", "export"))
    for name in ["node.yml", "store.json", "backup.yml"]:
        assert cluster.succeed("watch", "apply", name) == "changes nothing\n"
    assert cluster.succeed("watch", "apply", "--dry-run", "list.yml") != "changes nothing\n"


def test_the_template_on_a_restored_machine_deletes_nothing(tmp_path, start_cluster, binary):
    file = tmp_path / "targets.yml"
    file.write_text(SIXTY)
    cluster = start_cluster("--watch.interval=1h", "--watch.file=targets.yml", names="a")
    wait_for_count(cluster, 60)
    cluster.succeed("backup", "backup")
    cluster.kill("a")
    shutil.rmtree(tmp_path / "a")
    file.write_text(TEMPLATE)
    subprocess.run([binary, "recover", "--storage.path=a", "--from=backup", "--yes"], cwd=tmp_path, check=True, capture_output=True)
    cluster.start("a")

    def is_held():
        assert status(cluster).get("target_list_held") == {"files": [str(file)], "would_remove": 60}
    eventually(is_held, pause=0.2)


def finding(cluster, kind, name="a"):
    """Waits for the finding, and returns it as text."""
    def check():
        found = [one for one in status(cluster, name).get("findings", []) if one["kind"] == kind]
        assert found
        return json.dumps(found)
    return eventually(check, pause=0.2)


@pytest.mark.parametrize("flags", [[], ["--watch.protect=false"]])
def test_a_file_without_a_list_removes_no_target(tmp_path, start_cluster, flags):
    file = tmp_path / "targets.yml"
    file.write_text(TEMPLATE)
    cluster = start_cluster("--watch.interval=1h", "--watch.file=targets.yml", *flags, names="a")
    cluster.succeed("watch", "export")
    assert not status(cluster).get("findings")
    file.write_text(TEMPLATE + SIXTY)
    wait_for_count(cluster, 60)
    file.write_text("# Generated from the inventory.\n")
    assert "holds nothing" in finding(cluster, "list_refused")
    file.write_text(TEMPLATE)
    assert "would remove 60 targets" in finding(cluster, "list_held")
    if not flags:
        cluster.kill("a")
        file.write_text(TEMPLATE + ONE_MORE)
        cluster.start("a")
        wait_for_count(cluster, 61)
        assert "would remove 60 targets" in finding(cluster, "list_held")
    file.unlink()
    assert "watch export --output" in finding(cluster, "list_refused")
    assert len(cluster.targets()) == (60 if flags else 61)
    cluster.succeed("watch", "export", "--output=targets.yml", "--timeout=60")
    file.write_text("[]\n")
    wait_for_count(cluster, 0)


@pytest.mark.parametrize(("first", "edit", "count"), [(TEST_TARGET, TEMPLATE + SIXTY, 60), (ONE_MORE, "[]\n", 0)], ids=["targets", "none"])
def test_an_edit_applies_after_the_guides_test_target_was_deleted(tmp_path, start_cluster, first, edit, count):
    file = tmp_path / "targets.yml"
    file.write_text(TEMPLATE + first)
    cluster = start_cluster("--watch.interval=1h", "--watch.file=targets.yml", names="a")
    wait_for_count(cluster, 1)
    file.write_text(TEMPLATE)
    assert "would remove 1 target" in finding(cluster, "list_held")
    file.write_text(edit)
    wait_for_count(cluster, count)


def test_the_same_edits_reach_the_machines_at_different_times(tmp_path, start_cluster):
    def write(name, count):
        (tmp_path / f"{name}.yml").write_text(f"- targets: {json.dumps([f'{HOST}:{port + 1}' for port in range(count)])}")

    def agree(names):
        def check():
            for name in names:
                assert cluster.metrics(name).get("quorum_target_list_differs") == 0
                assert "has not accepted" not in cluster.run("watch", "export", f"--output={name}.yml", "--timeout=60", name=name).stderr
        eventually(check, pause=0.2)
    cluster = start_cluster("--watch.interval=1h")
    for name in "abc":
        write(name, 1)
        cluster.kill(name)
        cluster.start(name, f"--watch.file={name}.yml")
    agree("abc")
    for count, order in (2, "abc"), (3, "cab"):
        for name in order:
            write(name, count)
            wait_for_count(cluster, count)
        agree(order)
    assert "is held" not in "".join(map(cluster.log, "abc"))


@pytest.mark.parametrize(("mode", "first"), [(0o644, "watch export"), (0o444, "watch apply")])
def test_the_advice_about_a_held_file_begins_with_what_can_work(tmp_path, start_cluster, mode, first):
    cluster = start_cluster("--watch.interval=1h")
    (tmp_path / "sixty.yml").write_text(SIXTY)
    cluster.succeed("watch", "apply", "sixty.yml")
    (tmp_path / "old.yml").write_text(ONE_MORE)
    (tmp_path / "old.yml").chmod(mode)
    cluster.kill("c")
    cluster.start("c", "--watch.file=old.yml")

    def check():
        for name in "ca":
            assert finding(cluster, "list_held", name).split("'quorum-exporter ")[1].startswith(first)
    eventually(check, seconds=30, pause=0.2)


def test_without_protection_an_old_copy_replaces_the_list(tmp_path, start_cluster):
    (tmp_path / "old.yml").write_text("[]")
    (tmp_path / "sixty.yml").write_text(SIXTY)
    cluster = start_cluster("--watch.interval=1h", "--watch.file=old.yml", "--watch.protect=false", names="a")
    cluster.succeed("watch", "export")
    cluster.succeed("watch", "apply", "sixty.yml")
    (tmp_path / "old.yml").write_text(ONE_MORE)
    wait_for_count(cluster, 1)


def test_a_check_that_the_module_cannot_apply_keeps_the_former_list(tmp_path, start_cluster):
    file, modules = tmp_path / "targets.yml", tmp_path / "modules.yml"
    file.write_text(SIXTY)
    modules.write_text("modules: {own: {prober: tcp}}")
    cluster = start_cluster("--watch.interval=1h", "--watch.file=targets.yml", "--probe.config-file=modules.yml", names="a")
    wait_for_count(cluster, 60)
    file.write_text(f"- {{targets: ['{HOST}:1'], labels: {{module: own, quorum_body: ok}}}}")
    assert "quorum_body has no effect on this tcp probe" in finding(cluster, "list_refused")
    applied = cluster.run("watch", "apply", "targets.yml")
    assert applied.returncode != 0 and "quorum_body has no effect" in applied.stderr and len(cluster.targets()) == 60
    modules.write_text("modules: {own: {prober: http}}")
    wait_for_count(cluster, 1)


def test_the_probe_of_an_exported_target_can_be_edited(tmp_path, start_cluster, binary):
    file = tmp_path / "targets.yml"
    file.write_text(f"- {{targets: ['{HOST}:1'], labels: {{module: postgres_ping}}}}")
    (tmp_path / "modules.yml").write_text("modules: {own: {prober: tcp}}")
    cluster = start_cluster("--watch.interval=1h", "--watch.file=targets.yml", "--probe.config-file=modules.yml", names="a")
    wait_for_count(cluster, 1)
    cluster.kill("a")
    subprocess.run([binary, "watch", "export", "--storage.path=a", "--output=targets.yml"], cwd=tmp_path, check=True, capture_output=True)
    cluster.start("a")
    assert cluster.succeed("watch", "apply", "targets.yml") == "changes nothing\n"
    file.write_text(re.sub(r"\bmodule: postgres_ping", "module: redis_ping", file.read_text()))

    def check():
        assert cluster.targets()[f"{HOST}:1"]["module"] == "redis_ping"
    eventually(check, seconds=30, pause=0.2)
