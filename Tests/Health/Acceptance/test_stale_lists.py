"""The active list can be had back, and a stale copy of it deletes nothing."""

import json
import shutil
import subprocess

from programs import HOST, eventually, request

SIXTY = f"- targets: {json.dumps([f'{HOST}:{port}' for port in range(1, 61)])}\n  labels: {{module: tcp_connect}}\n"
ONE_MORE = f"- targets: ['http://{HOST}:1/?token=hush']\n  labels: {{module: http_2xx, member: shop}}\n"


def status(cluster, name="a"):
    return json.loads(cluster.get("/api/v1/status", name))


def wait_for_count(cluster, count, name="a"):
    def check():
        assert len(cluster.targets(name)) == count
    eventually(check, pause=0.2)


def test_the_stale_file_of_a_replaced_machine_deletes_nothing(tmp_path, start_cluster):
    file, flags = tmp_path / "targets.yml", ["--watch.file=targets.yml", "--watch.protect"]

    def append():
        with open(file, "a") as stream:
            stream.write(ONE_MORE)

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
    file.write_text("# The template.\n")
    file.chmod(0o640)
    cluster.start("c", *flags)
    eventually(is_held, pause=0.2)
    append()
    for text in [check_config(), cluster.succeed("status", name="c")]:
        assert all(words in text for words in ["would remove 60 targets", "watch export --output", "watch apply"]), text

    def has_read_the_edit():
        assert "read a list of 1 targets" in cluster.log("c")
    eventually(has_read_the_edit, pause=0.2)
    cluster.kill("c")
    assert "the target list is held" in check_config(), "from the store"
    cluster.start("c", *flags)
    eventually(is_held, pause=0.2)
    assert len(cluster.targets()) == 60

    assert cluster.succeed("watch", "export", "--output=targets.yml", "--timeout=60", name="c") == "targets.yml has 60 targets\n"
    append()
    wait_for_count(cluster, 61)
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
    cluster = start_cluster("--watch.interval=1h", "--watch.file=targets.yml", "--watch.protect", names="a")
    wait_for_count(cluster, 60)
    cluster.succeed("backup", "backup")
    cluster.kill("a")
    shutil.rmtree(tmp_path / "a")
    file.write_text("# The template.\n")
    subprocess.run([binary, "recover", "--storage.path=a", "--from=backup", "--yes"], cwd=tmp_path, check=True, capture_output=True)
    cluster.start("a")

    def is_held():
        assert status(cluster).get("target_list_held") == {"files": [str(file)], "would_remove": 60}
    eventually(is_held, pause=0.2)
