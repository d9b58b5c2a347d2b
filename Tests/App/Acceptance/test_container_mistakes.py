"""What commonly goes wrong in a container is named. Namespaces are enough for these tests; `make test-docker` has a real engine."""

import json
import os
import shutil
import subprocess
from pathlib import Path

import pytest
from abilities import need, need_mounts, need_networks
from programs import eventually

LIST, MODULES = "[]\n", "modules: {tcp_connect: {prober: tcp}}\n"
USER = ["setpriv", "--reuid=65532", "--regid=65532", "--clear-groups"]


def said(*command, cwd=None, **variables):
    result = subprocess.run(command, cwd=cwd, env=os.environ | variables, capture_output=True, text=True, timeout=150)
    return result.returncode, result.stdout + result.stderr


def save(path, text, backup=None):
    """As most editors do."""
    path.with_name("new").write_text(text)
    if backup:
        path.rename(path.with_name(backup))
    path.with_name("new").rename(path)


def test_only_a_replaced_file_that_is_mounted_alone_is_a_finding(start_cluster, tmp_path):
    need_mounts()
    host, inside = tmp_path / "host", tmp_path / "in side"
    racks = [f"rack{number}.yml" for number in range(50)]
    alone = {"modules.yml": MODULES, "backed-up.yml": LIST, "in-place.yml": LIST, "unused": ""} | dict.fromkeys(racks, LIST)
    for directory in [host / "map/first", inside / "map"]:
        directory.mkdir(parents=True)
    for name, text in alone.items():
        (host / name).write_text(text)
        (inside / name).touch()
    # As the kubelet lays out a ConfigMap.
    (host / "map/first/linked.yml").write_text(LIST)
    (host / "map/..data").symlink_to("first")
    (host / "map/linked.yml").symlink_to("..data/linked.yml")
    (host / "map/plain.yml").write_text(LIST)
    mounts = f'for name in map {" ".join(alone)}; do mount --bind host/$name "in side/$name"; done; exec "$@"'
    cluster = start_cluster("--watch.file=in side/[bir]*.yml", "--watch.file=in side/map/*.yml", "--probe.config-file=in side/modules.yml",
                            "--health.interval=1s", names="a", launcher=lambda _: ["unshare", "--mount", "sh", "-ec", mounts, "-"])

    def expect_stale(*names):
        def check():
            lines = [line for line in cluster.log().splitlines() if "is mounted alone" in line]
            assert sorted(line.split(f"{inside}/")[1].split()[0] for line in lines) == sorted(names)
            assert "mount_stale" in [finding["kind"] for finding in json.loads(cluster.get("/api/v1/status"))["findings"]]
        eventually(check, seconds=60)

    def group(name):
        return json.dumps([{"targets": ["127.0.0.1:9"], "labels": {"module": "tcp_connect", "member": name}}])
    cluster.succeed("members", "list")
    (host / "in-place.yml").write_text(group("in-place"))
    save(host / "unused", "other")
    save(host / "map/plain.yml", group("plain"))
    (host / "map/second").mkdir()
    (host / "map/second/linked.yml").write_text(group("linked"))
    (host / "map/..next").symlink_to("second")
    (host / "map/..next").rename(host / "map/..data")
    shutil.rmtree(host / "map/first")
    cluster.wait_for(dict.fromkeys(["in-place", "plain", "linked"], "down"))

    save(host / "modules.yml", MODULES)
    expect_stale("modules.yml")
    save(host / "backed-up.yml", LIST, backup="backed-up.yml~")
    for name in racks:
        save(host / name, LIST)
    expect_stale("modules.yml", "backed-up.yml", *racks)
    assert "Mount the file's directory" in " ".join(cluster.run("status").stdout.split())


@pytest.mark.parametrize("variable, hint", [
    ("QUORUM_WATCH_FILES", "did you mean QUORUM_WATCH_FILE?"), ("QUORUM_MEMBER", "did you mean QUORUM_CLUSTER_MEMBER?"),
    ("quorum_log.level", "did you mean QUORUM_LOG_LEVEL?"), ("QUORUM_WEB_PORT", "'quorum-exporter serve --help' lists the options")])
def test_a_misspelt_variable_is_a_warning(binary, tmp_path, variable, hint):
    status, text = said(binary, "check-config", "--strict", "--storage.path=data", cwd=tmp_path, **{variable: "hunter2"})
    assert status == 0 and f"warning: the variable {variable} is not an option, and has no effect; {hint}" in text
    assert "hunter2" not in text


def test_a_node_logs_a_misspelt_variable(start_cluster):
    cluster = start_cluster(names="a", launcher=lambda _: ["env", "QUORUM_WATCH_FILES=targets.yml"])
    cluster.succeed("members", "list")
    assert "did you mean QUORUM_WATCH_FILE?" in cluster.log()


def test_a_misspelt_variable_is_named_beside_the_error_that_it_causes(binary, tmp_path):
    status, text = said(binary, "check-config", "--cluster.listen-address=:10311", cwd=tmp_path, QUORUM_CLUSTER_ALLOW_PLAIN_TEXT="true")
    assert status == 2 and "did you mean QUORUM_CLUSTER_ALLOW_PLAINTEXT?" in text


def test_the_variables_of_a_kubernetes_service_get_no_warning(binary, tmp_path):
    ends = {"SERVICE_HOST": "10.0.0.1", "SERVICE_PORT": "80", "SERVICE_PORT_WEB": "80", "PORT": "tcp://10.0.0.1:80",
            "PORT_80_TCP": "tcp://10.0.0.1:80", "PORT_80_TCP_PROTO": "tcp", "PORT_80_TCP_PORT": "80", "PORT_80_TCP_ADDR": "10.0.0.1"}
    services = ["QUORUM", "QUORUM_EXPORTER", "QUORUM_WEB", "QUORUM_CLUSTER"]
    variables = {f"{service}_{end}": value for service in services for end, value in ends.items()}
    status, text = said(binary, "check-config", "--storage.path=data", cwd=tmp_path, QUORUM_WATCH_FILES="", **variables)
    assert status == 0 and "variable" not in text


@pytest.fixture
def start_container(cleanup, binary, tmp_path):
    """Starts a node after the words of an entrypoint, and returns the command for `check-config` in its container."""
    need_mounts()
    (tmp_path / "good.yml").write_text(LIST)
    program = tmp_path / "quorum-exporter"
    program.symlink_to(binary)

    def start(entrypoint, *flags):
        container = cleanup.enter_context(subprocess.Popen(
            ["unshare", "--pid", "--fork", "--kill-child", "--mount-proc", *entrypoint, program, "serve", *flags,
             "--web.listen-address=127.0.0.1:0"],
            stdin=subprocess.DEVNULL, env=os.environ | {"QUORUM_STORAGE_PATH": str(tmp_path / "data")}))
        cleanup.callback(container.kill)
        eventually((tmp_path / "data/admin.sock").stat)
        first = Path(f"/proc/{container.pid}/task/{container.pid}/children").read_text().strip()
        return ["nsenter", "--target", first, "--pid", "--mount", program, "check-config"]
    return start


@pytest.mark.parametrize("init", [[], ["xargs", "--"]], ids=["alone", "behind an init"])
def test_check_config_takes_the_flags_of_the_containers_node_unless_a_variable_names_another_file(start_container, tmp_path, init):
    (tmp_path / "bad.yml").write_text("[")
    check, storage = start_container(init, "--cluster.member=inside", f"--watch.file={tmp_path}/good.yml"), str(tmp_path / "data")

    status, text = said(*check, QUORUM_STORAGE_PATH=storage)
    assert status == 0 and "ok: member inside" in text
    status, text = said(*check, QUORUM_STORAGE_PATH=storage, QUORUM_WATCH_FILE=f"{tmp_path}/bad.yml")
    assert status == 2 and "bad.yml" in text


def test_check_config_takes_the_variables_and_the_directory_that_an_entrypoint_has_set(start_container, tmp_path):
    check = start_container(["env", f"--chdir={tmp_path}", "QUORUM_CLUSTER_MEMBER=inside"], "--watch.file=good.yml")
    status, text = said(*check)
    assert status == 0 and "ok: member inside" in text
    (tmp_path / "good.yml").write_text("[")
    status, text = said(*check)
    assert status == 2 and "good.yml" in text


@pytest.mark.parametrize("script, is_found", [('"$@"; exit', False), ('exec "$@"', True)], ids=["below a shell", "in its place"])
def test_check_config_warns_unless_it_finds_the_containers_node(start_container, tmp_path, script, is_found):
    (tmp_path / "modules.yml").write_text(MODULES)
    flag, storage = f"--probe.config-file={tmp_path}/modules.yml", str(tmp_path / "data")
    check = start_container(["sh", "-c", script, "-"], flag)
    (tmp_path / "modules.yml").write_text("[")
    status, text = said(*check, QUORUM_STORAGE_PATH=storage)
    assert (status, "warning: the node's flags are unknown" in text) == ((2, False) if is_found else (0, True))
    status, text = said(*check, flag, QUORUM_STORAGE_PATH=storage)
    assert status == 2 and "modules.yml" in text and "flags are unknown" not in text


def test_check_config_of_variables_has_no_warning_where_no_node_runs(binary, tmp_path):
    need_mounts()
    program = tmp_path / "quorum-exporter"
    program.symlink_to(binary)
    shell = ["unshare", "--pid", "--fork", "--mount-proc", "sh", "-c", '"$@"; exit', "-"]
    status, text = said(*shell, program, "check-config", QUORUM_STORAGE_PATH=str(tmp_path / "data"))
    assert status == 0 and "flags are unknown" not in text


@pytest.mark.parametrize("lacking", ["-sys_ptrace,-sys_admin,-perfmon", "-sys_ptrace"])
def test_check_config_warns_if_it_may_not_look_into_the_containers_node(start_container, tmp_path, lacking):
    *enter, program, command = start_container([], "--cluster.member=inside")
    # Like the root of a container, it lacks the capabilities to look into processes that have more rights.
    enter += ["setpriv", f"--bounding-set={lacking}"]
    status, text = said(*enter, program, command, QUORUM_STORAGE_PATH=str(tmp_path / "data"))
    assert status == 0 and "warning: this container's node was not checked" in text


@pytest.fixture
def as_user(binary, tmp_path):
    """Runs the program as the image's user, with `tmp_path` at /mnt and without a network."""
    need_networks()
    need(os.geteuid() == 0, "needs root, to change the user")
    tmp_path.chmod(0o755)
    (tmp_path / "program").touch()
    script = 'mount --bind "$0" program; mount --rbind . /mnt; cd /mnt; ip link set lo up; exec "$@"'
    return lambda *words: said("unshare", "--mount", "--net", "sh", "-ec", script, binary, *USER, "./program", *words, cwd=tmp_path)


@pytest.mark.parametrize("command", [
    "serve --storage.path=closed", "serve --storage.path=own --config.file=secret", "serve --storage.path=own --probe.config-file=secret",
    "check-config --storage.path=own --watch.file=secret", "serve --storage.path=restored",
    "serve --storage.path=own --cluster.tls-certificate=secret --cluster.tls-key=secret --cluster.tls-authority=secret",
    "recover --storage.path=own --from=secret"])
def test_a_denied_file_names_the_user(as_user, tmp_path, command):
    for name in ["closed", "own", "restored"]:
        (tmp_path / name).mkdir()
    for name in ["own", "restored"]:
        os.chown(tmp_path / name, 65532, 65532)
    for name in ["secret", "restored/quorum.sqlite"]:
        (tmp_path / name).touch(0o600)
        (tmp_path / name).write_text("{}")
    status, text = as_user(*command.split())
    assert status != 0 and "Permission denied for uid 65532" in text


@pytest.mark.parametrize("value, is_denied", [
    ("closed/in/list.yml", True), ("/mnt/closed/in/*.yml", True), ("tcp_connect=closed/in/list.yml", True), ("clo*/in/list.yml", True),
    ("link/list.yml", True), ("unlisted/*.yml", True), ("unlisted/absent.yml", False), ("own/*.yml", False), ("absent/list.yml", False)])
def test_a_list_below_a_denied_directory_is_not_called_missing(as_user, tmp_path, value, is_denied):
    for name, mode in {"closed": 0o700, "closed/in": 0o755, "unlisted": 0o711, "own": 0o755}.items():
        (tmp_path / name).mkdir(mode)
    os.chown(tmp_path / "own", 65532, 65532)
    (tmp_path / "link").symlink_to("closed/in")
    for name in ["closed/in/list.yml", "unlisted/list.yml"]:
        (tmp_path / name).write_text(LIST)
    status, text = as_user("check-config", "--storage.path=own", f"--watch.file={value}")
    assert (status, "Permission denied for uid 65532" in text, "no file has this name" in text) == (2, is_denied, not is_denied), text


def test_a_missing_route_is_blamed_on_ipv6_only_for_an_ipv6_address(as_user):
    assert "this node has no IPv6 route" in as_user("probe", "[2001:db8::1]:80")[1]
    text = as_user("probe", "192.0.2.1:80")[1]
    assert "network is unreachable" in text and "IPv6" not in text


def test_the_advice_about_pings_names_the_group(as_user):
    assert "--sysctl net.ipv4.ping_group_range='65532 65532'" in as_user("probe", "--module=icmp", "127.0.0.1")[1]
