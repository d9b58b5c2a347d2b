"""What `init --docker` writes. `make test-docker` runs those files."""

import re
import stat
import subprocess

import pytest
from programs import ROOT
from test_init import attempt, succeed

MACHINES = ["a=192.0.2.1", "b=192.0.2.2", "c=[2001:db8::3]"]
COMPOSE = (ROOT / "packaging/compose/machine.yaml").read_text()
# With a password, the health check only connects.
GENERATED = COMPOSE.replace("http://127.0.0.1:10310/-/healthy", "127.0.0.1:10310")


def variables(setup, name):
    return [line for line in (setup / name / ".env").read_text().splitlines() if not line.startswith("#")]


def edit(path, old, new):
    assert old in path.read_text()
    path.write_text(path.read_text().replace(old, new))


def test_each_machine_gets_its_files_and_the_steps_are_dockers(binary, tmp_path):
    said, setup = succeed(tmp_path, binary, "init", *MACHINES, "--docker"), tmp_path / "setup"
    assert said.count("docker compose up --attach-dependencies check") == 3 and "install" not in said
    assert [variables(setup, name) for name in "abc"] == [["ADDRESS=192.0.2.1"], ["ADDRESS=192.0.2.2"], ["ADDRESS=[2001:db8::3]"]]
    assert (setup / "b/compose.yaml").read_text() == GENERATED
    modes = [stat.S_IMODE((setup / path).stat().st_mode) for path in ["b", "b/etc", "b/etc/prometheus/alertmanager-tls"]]
    assert modes == [0o700, 0o700, 0o755]
    assert not re.search("systemctl|journalctl", (setup / "prometheus/quorum.rules.yml").read_text())
    assert "up to date" in succeed(tmp_path, binary, "init", "--update")
    assert "No machine would change" in succeed(tmp_path, binary, "init", "--update", "--check")


def test_an_update_keeps_the_users_variables_and_follows_a_machine_that_moves_or_leaves(binary, tmp_path):
    succeed(tmp_path, binary, "init", *MACHINES, "--docker")
    setup = tmp_path / "setup"
    for name in "ab":
        (setup / name / ".env").write_text("ADDRESS=192.0.2.99\nIMAGE=mine\n")
    edit(setup / "setup.yml", "192.0.2.2", "192.0.2.22")
    edit(setup / "setup.yml", "\n  c:", "\n  d:")
    said = succeed(tmp_path, binary, "init", "--update")
    assert [variables(setup, name) for name in "ab"] == [["ADDRESS=192.0.2.99", "IMAGE=mine"], ["IMAGE=mine", "ADDRESS=192.0.2.22"]]
    assert not (setup / "c").exists() and "docker exec quorum-node quorum-exporter members remove c" in said
    assert "can-stop a" in said and "can-stop d" not in said


def test_a_machines_directory_has_no_list_that_a_copy_could_put_in_place_of_the_machines(binary, tmp_path):
    succeed(tmp_path, binary, "init", *MACHINES, "--docker")
    setup = tmp_path / "setup"
    targets = setup / "a/etc/quorum-exporter/targets.yml"
    assert not targets.exists() and [path.parts[-3] for path in setup.glob("*/etc/targets.template")] == ["a"]
    targets.write_text("- {targets: [shop.example:443]}\n")
    succeed(tmp_path, binary, "init", "--update", "--check")
    refused = attempt(tmp_path, binary, "init", "--update")
    assert refused.returncode and "would replace the target list on 192.0.2.1" in refused.stderr and "shop" in targets.read_text()
    targets.write_text((setup / "a/etc/targets.template").read_text())
    succeed(tmp_path, binary, "init", "--update")
    assert not targets.exists()


def test_private_directories_protect_the_files_that_the_containers_read(binary, tmp_path):
    def modes(pattern):
        return {stat.S_IMODE(path.stat().st_mode) for path in setup.glob(pattern)}
    succeed(tmp_path, "sh", "-c", 'umask 077; exec "$@"', "sh", binary, "init", *MACHINES, "--docker")
    setup = tmp_path / "setup"
    for lost in [None, "go=", "go=rX"]:
        if lost:
            subprocess.run(["chmod", "-R", lost, setup], check=True)
            succeed(tmp_path, binary, "init", "--update")
        assert modes("[abc]") == modes("[abc]/etc") == {0o700} and modes("ca/*/*.key") == {0o600}
        assert modes("[abc]/etc/**/*.key") == modes("[abc]/etc/**/*.yml") == {0o644}
    tls = setup / "b/etc/prometheus/alertmanager-tls"
    assert {path.name: path.read_bytes() for path in tls.glob("public/*")} == {path.name: path.read_bytes() for path in tls.glob("*.pem")}

    key = (tls / "api.key").rename(tmp_path / "api.key")
    key.chmod(0o600)
    (tls / "api.key").symlink_to(key)
    succeed(tmp_path, binary, "init", "--update")
    assert stat.S_IMODE(key.stat().st_mode) == 0o600
    edit(setup / "setup.yml", "docker: true", "docker: false")
    succeed(tmp_path, binary, "init", "--update")
    assert modes("[abc]/etc/**/*.key") == {0o600}


def test_the_steps_ask_for_an_address_that_is_not_found(binary, tmp_path):
    said = succeed(tmp_path, binary, "init", "a=127.0.0.1", "b=127.0.0.2", "c=127.0.0.3", "--docker")
    assert "Fill in ADDRESS in setup/b/.env" in said and variables(tmp_path / "setup", "b") == ["ADDRESS="]


def test_an_update_adds_docker_once_and_loses_no_edit_of_a_copied_compose_file(binary, tmp_path):
    succeed(tmp_path, binary, "init", *MACHINES)
    setup = tmp_path / "setup"
    former = (setup / "setup.yml").read_text()
    (setup / "a/compose.yaml").write_text(COMPOSE)
    (setup / "b/compose.yaml").write_text(COMPOSE.replace("20s", "30s"))
    assert "repeat this update with --docker" in succeed(tmp_path, binary, "init", "--update")
    assert stat.S_IMODE((setup / "a/etc/prometheus").stat().st_mode) == 0o755
    refused = attempt(tmp_path, binary, "init", "--update", "--docker")
    assert refused.returncode and "b/compose.yaml" in refused.stderr and "a/compose.yaml" not in refused.stderr
    assert (setup / "setup.yml").read_text() == former
    (setup / "b/compose.yaml").unlink()
    for _ in range(2):
        succeed(tmp_path, binary, "init", "--update", "--docker")
    text = (setup / "setup.yml").read_text()
    assert text.startswith(former) and text.count("docker: true") == 1 and (setup / "b/compose.yaml").read_text() == GENERATED


def test_an_edit_of_a_generated_compose_file_belongs_in_the_override(binary, tmp_path):
    succeed(tmp_path, binary, "init", *MACHINES, "--docker")
    compose, flags = tmp_path / "setup/a/compose.yaml", tmp_path / "setup/a/etc/default/prometheus-alertmanager"
    edit(compose, "20s", "30s")
    assert "keep to compose.override.yaml beside" in attempt(tmp_path, binary, "init", "--update").stderr
    edit(flags, "ARGS", "FLAGS")
    assert "keep to setup/setup.yml or to compose.override.yaml" in attempt(tmp_path, binary, "init", "--update").stderr
    override = compose.rename(compose.with_name("compose.override.yaml"))
    assert "keep to setup/setup.yml, and" in attempt(tmp_path, binary, "init", "--update").stderr
    flags.unlink()
    succeed(tmp_path, binary, "init", "--update")
    assert compose.read_text() == GENERATED and "30s" in override.read_text()


@pytest.mark.parametrize(("line", "flags", "cause"), [
    ("docker: podman", [], "docker is not a boolean"), ("docker: false", ["--docker"], "Write docker: true"),
    ("...", ["--docker"], "Write docker: true"), ("", ["--docker", "--check"], "--check does not take it")])
def test_an_update_refuses(binary, tmp_path, line, flags, cause):
    succeed(tmp_path, binary, "init", *MACHINES)
    with open(tmp_path / "setup/setup.yml", "a") as file:
        file.write(line + "\n")
    refused = attempt(tmp_path, binary, "init", "--update", *flags)
    assert refused.returncode and cause in refused.stderr and not (tmp_path / "setup/a/compose.yaml").exists()
