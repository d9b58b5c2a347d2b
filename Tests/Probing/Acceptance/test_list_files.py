"""Target files that vanish, are rewritten all the time, or name a module that does not exist, on a real node."""

import itertools
import json
import subprocess
import threading
from contextlib import ExitStack

import pytest
from programs import eventually

MODULES = "modules:\n  port: {prober: tcp}\n  socket: {prober: unix}\n"


def write(path, **modules):
    """Replaces the file with one target for each name. Nothing listens on their ports."""
    groups = [{"targets": [f"127.0.0.1:{ord(name[0])}"], "labels": {"member": name, "module": module}} for name, module in modules.items()]
    replace(path, json.dumps(groups))


def replace(path, text):
    path.parent.mkdir(exist_ok=True)
    path.with_suffix(".new").write_text(text)
    path.with_suffix(".new").replace(path)


def expect(node, refusal=None, **modules):
    """Waits until the files are refused with these words, or accepted, and the cluster has these targets."""
    def check():
        assert node.metrics().get("quorum_target_list_refused") == (refusal is not None)
        assert refusal is None or refusal in node.run("status").stdout
        assert {name: target["module"] for name, target in node.targets().items()} == modules
    eventually(check, pause=0.2)


def generate(cleanup, step):
    """Calls `step` every 0.4 s."""
    is_done = threading.Event()

    def run():
        while not is_done.wait(0.4):
            step()
    thread = threading.Thread(target=run)
    thread.start()
    cleanup.callback(thread.join)
    cleanup.callback(is_done.set)


@pytest.mark.parametrize("patterns", [["web/*.yml", "db/*.yml"], ["*/*.yml"]], ids=["own-pattern", "shared-pattern"])
def test_an_unmounted_directory_removes_no_target(start_cluster, tmp_path, binary, patterns):
    write(tmp_path / "web/a.yml", web="tcp")
    write(tmp_path / "db/a.yml", db="tcp")
    flags = [f"--watch.file={pattern}" for pattern in [*patterns, "web/*.json"]]
    node, both, refusal = start_cluster(*flags, names="a"), {"web": "tcp", "db": "tcp"}, "leave a file that holds []"
    expect(node, **both)
    (tmp_path / "db").rename(tmp_path / ".disk")
    (tmp_path / "db").mkdir()
    expect(node, refusal, **both)
    node.kill("a")
    checked = subprocess.run([binary, "check-config", "--storage.path=a", "--cluster.member=a", *flags], cwd=tmp_path, capture_output=True,
                             text=True, timeout=150)
    assert checked.returncode == 2 and refusal in checked.stderr
    node.start("a")
    expect(node, refusal, **both)
    (tmp_path / ".disk").replace(tmp_path / "db")
    expect(node, **both)
    write(tmp_path / "db/a.yml")
    expect(node, web="tcp")


def test_files_that_a_generator_keeps_replacing_are_read(start_cluster, tmp_path, cleanup):
    wanted = {"modules": MODULES, "targets": {"db": "port"}}

    def step():
        replace(tmp_path / "modules.yml", wanted["modules"])
        write(tmp_path / "list.yml", **wanted["targets"])
    step()
    generate(cleanup, step)
    node = start_cluster("--watch.file=list.yml", "--probe.config-file=modules.yml", names="a")
    expect(node, db="port")
    wanted.update(modules=MODULES + "  other: {prober: tcp}\n", targets={"db": "port", "web": "other"})
    node.wait_for({"db": "down", "web": "down"})


def test_a_file_whose_content_never_lasts_is_reported(start_cluster, tmp_path):
    write(tmp_path / "list.yml", db="tcp")
    node, numbers, text = start_cluster("--watch.file=list.yml", names="a"), itertools.count(), (tmp_path / "list.yml").read_text()
    expect(node, db="tcp")
    with ExitStack() as generating:
        generate(generating, lambda: replace(tmp_path / "list.yml", f"# {next(numbers)}\n{text}"))
        expect(node, "keeps changing", db="tcp")
    expect(node, db="tcp")


def test_an_edit_that_names_an_undefined_module_is_refused_until_the_module_arrives(start_cluster, tmp_path):
    file, first = tmp_path / "list.yml", {"db": "port", "old": "absent"}
    replace(tmp_path / "modules.yml", MODULES)
    write(file, **first)
    node = start_cluster("--watch.file=list.yml", "--probe.config-file=modules.yml", "--watch.interval=1s", names="a")
    node.wait_for({"db": "down", "old": "unknown"})

    refusal = '"db": module "htp_2xx" is not in the module file; did you mean http_2xx?'
    write(tmp_path / "typo.yml", db="htp_2xx", old="absent")
    for flags in [], ["--dry-run"]:
        result = node.run("watch", "apply", "typo.yml", *flags)
        assert result.returncode == 1 and refusal in result.stderr
    write(file, db="htp_2xx", old="absent")
    expect(node, f"list.yml:1:15: {refusal}", **first)
    node.kill("a")
    node.start("a")
    expect(node, refusal, **first)

    replace(tmp_path / "modules.yml", MODULES + "  htp_2xx: {prober: tcp}\n")
    expect(node, db="htp_2xx", old="absent")
    write(file, db="htp_2xx", old="absent", unsupported="socket")
    node.wait_for({"db": "down", "old": "unknown", "unsupported": "unknown"})

    # The file is now an old copy, and no edit.
    write(tmp_path / "other.yml", db="port")
    node.succeed("watch", "apply", "other.yml")
    node.kill("a")
    node.start("a")
    expect(node, db="port")


def test_the_first_edit_of_a_held_file_cannot_name_an_undefined_module(start_cluster, tmp_path):
    def is_held():
        assert node.metrics().get("quorum_target_list_held") == 1
    file = tmp_path / "list.yml"
    replace(tmp_path / "modules.yml", MODULES)
    node = start_cluster("--probe.config-file=modules.yml", names="a")
    write(tmp_path / "other.yml", db="port")
    node.succeed("watch", "apply", "other.yml")
    write(file, old="port")
    node.kill("a")
    node.start("a", "--watch.file=list.yml")
    eventually(is_held, pause=0.2)
    write(file, old="port", web="htp_2xx")
    expect(node, "is not in the module file", db="port")
    node.kill("a")
    node.start("a", "--watch.file=list.yml")
    expect(node, "is not in the module file", db="port")
    write(file, old="port", web="port")
    expect(node, db="port", web="port")
