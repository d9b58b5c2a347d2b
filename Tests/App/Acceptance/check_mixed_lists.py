"""Edits of target files while nodes of FORMER_BINARY run beside this version. For `make test-upgrade`."""

import os
import subprocess

import pytest
from programs import HOST, ROOT, eventually
from target_files import TEMPLATE, FiledCluster, groups


@pytest.fixture
def former():
    return os.path.abspath(os.environ["FORMER_BINARY"])


def upgrade(cluster, name, binary):
    cluster.command[0] = binary
    cluster.kill(name)
    cluster.start(name)


def lead(cluster, name):
    def check():
        cluster.run("transfer-leadership", f"--to={name}", name=name)
        assert cluster.leader() == name
    eventually(check)


def test_each_leader_follows_its_own_rule_and_all_replicas_agree(cleanup, tmp_path, binary, former):
    cluster = FiledCluster(cleanup, tmp_path, former)
    upgrade(cluster, "a", binary)
    cluster.wait_until_equal("a")
    lead(cluster, "b")
    cluster.write("abd", "a")
    cluster.wait_for_list("abd")

    cluster.apply("abdx")
    cluster.write("bde", "a")
    cluster.wait_for_finding("list_held", "add 1 target (te)")
    assert cluster.active("b") == "abdx"
    lead(cluster, "a")
    cluster.wait_for_list("abdex")

    # The former version holds the same edit, and its upgrade changes no list.
    cluster.write("bde", "bc")
    for name in "bc":
        cluster.wait_for_finding("list_held", f"list of {name} is held", name)
    assert all(process.poll() is None for process in cluster.running.values())
    for name in "bc":
        upgrade(cluster, name, binary)
        cluster.wait_for_finding("list_held", "would remove 2 targets (ta and tx)", name)
    cluster.wait_for_list("abdex")
    cluster.write("bdef", "abc")
    cluster.wait_for_list("bdefx")
    cluster.wait_until_nothing_is_held()
    cluster.wait_for_finding("list_differs", "Applying it would remove 1 target (tx)")
    cluster.wait_for_finding("list_differs", "This concerns tx")
    assert "diverged" not in "".join(map(cluster.log, "abc"))


def test_an_edit_of_the_template_stays_held_through_the_upgrade(cleanup, tmp_path, binary, former):
    cluster = FiledCluster(cleanup, tmp_path, former, names="a")
    cluster.replace("a.yml", TEMPLATE)
    cluster.wait_for_finding("list_held", "would remove 3 targets")
    cluster.replace("a.yml", TEMPLATE + groups("a"))
    cluster.wait_for_finding("list_held", "would remove 2 targets")
    upgrade(cluster, "a", binary)
    cluster.wait_for_finding("list_held", "would remove 2 targets (tb and tc)")
    assert cluster.active() == "abc"


def test_a_file_from_before_the_upgrade_is_known_under_its_masked_names(cleanup, tmp_path, binary, former):
    def wait_for_keys(count, *names):
        def check():
            targets = list(cluster.targets())
            assert (len(targets), [name for name in targets if name.startswith("t")]) == (count + len(names), list(names))
        eventually(check, pause=0.2)

    def wait_for_report(name):
        """Unlike `wait_until_equal`, this does not rewrite the file, which would give the target a name."""
        def check():
            metrics = cluster.metrics(name)
            assert (metrics.get("quorum_target_list_differs"), metrics.get("quorum_target_list_held")) == (0, 0)
        eventually(check, pause=0.2)
    keyed = f"- {{targets: ['http://{HOST}:1/Hush0c3bc440fa88ea12eaa4456161'], labels: {{module: http_2xx}}}}\n"
    cluster = FiledCluster(cleanup, tmp_path, former, first="a")
    for name in "abc":
        cluster.replace(f"{name}.yml", groups("a") + keyed)
    wait_for_keys(1, "ta")
    for name in "abc":
        wait_for_report(name)
    for name in "abc":
        upgrade(cluster, name, binary)
        wait_for_report(name)
    cluster.write("a", "a")
    wait_for_keys(0, "ta")
    cluster.replace("b.yml", groups("ax") + keyed)
    wait_for_keys(0, "ta", "tx")


def test_the_former_version_refuses_the_example_for_kubernetes(former):
    """Its pods get the ConfigMap of a new clone before they are replaced."""
    command = [former, "check-config", f"--watch.file={ROOT}/packaging/kubernetes/targets.yml"]
    checked = subprocess.run(command, capture_output=True, text=True, timeout=150)
    assert checked.returncode == 2 and "quorum_example" in checked.stderr
