"""A new target is always monitored, and one leaves only if an edit has removed it."""

import pytest
from programs import ROOT, eventually
from target_files import TEMPLATE, FiledCluster, groups


@pytest.fixture
def cluster(cleanup, tmp_path, binary):
    return FiledCluster(cleanup, tmp_path, binary)


def test_the_first_reader_dies_and_the_others_get_the_next_version(cluster):
    cluster.write("abcd", "a")
    cluster.wait_for_list("abcd")
    cluster.kill("a")
    cluster.write("abcde", "bc")
    cluster.wait_for_list("abcde")

    # The machine returns with its old file, skips a version, and all are reverted.
    cluster.start("a")
    cluster.wait_until_equal("bc")
    cluster.write("abcdef", "b")
    cluster.wait_for_list("abcdef")
    cluster.write("abc", "cab")
    cluster.wait_for_list("abc")
    cluster.wait_until_nothing_is_held()


def test_files_follow_a_hotfix(cluster):
    cluster.apply("abcd")
    cluster.write("abcde", "abc")
    cluster.wait_for_list("abcde")
    cluster.wait_until_equal("abc")

    cluster.apply("abcdex")
    cluster.write("Bcdef", "ab")
    cluster.wait_for_list("abcdefx")
    cluster.wait_for_finding("list_held", "would remove 1 target (ta) and change 1 target (tb)", "a")
    cluster.wait_for_finding("list_held", "This concerns ta and tb", "c")
    cluster.write("Bcdef", "c")
    cluster.wait_for_list("Bcdefx")
    cluster.wait_until_nothing_is_held()


def test_old_copies_only_add(cluster):
    cluster.write("abcde", "a")
    cluster.wait_for_list("abcde")
    cluster.write("abcf", "b")
    cluster.wait_for_list("abcdef")
    cluster.kill("a")
    cluster.wait_until_down("a")
    cluster.write("abcf", "c")
    # The removal shows that the two old copies have come to agree.
    cluster.write("bcf", "bc")
    cluster.wait_for_list("bcdef")


def test_a_stopped_node_has_missed_a_revert(cluster):
    cluster.kill("c")
    cluster.write("a", "abc")
    cluster.wait_for_list("a")
    cluster.wait_until_equal("ab")
    cluster.write("abc", "ab")
    cluster.wait_for_list("abc")
    cluster.start("c")
    cluster.wait_for_finding("list_held", "would remove 2 targets (tb and tc)", "c")
    assert cluster.active() == "abc"

    cluster.write("abc", "c")
    cluster.wait_until_nothing_is_held()
    cluster.wait_until_equal("c")
    cluster.kill("c")
    cluster.write("ab", "c")
    cluster.start("c")
    cluster.wait_for_list("ab")


def test_a_late_node_does_not_undo_a_rollback(cluster):
    cluster.kill("c")
    cluster.write("abcd", "abc")
    cluster.wait_for_list("abcd")
    cluster.wait_until_equal("ab")
    cluster.apply("bc")
    cluster.start("c")
    cluster.wait_for_finding("list_held", "add 1 target (td)", "c")
    # The addition shows that the nodes have dealt with the late report.
    cluster.write("abcde", "a")
    cluster.wait_for_list("bce")
    cluster.write("abcde", "bc")
    cluster.wait_for_list("abcde")


def test_the_next_deployment_keeps_what_a_rollback_has_restored(cluster):
    cluster.kill("c")
    cluster.write("a", "abc")
    cluster.wait_for_list("a")
    cluster.wait_until_equal("ab")
    cluster.apply("abc")
    cluster.start("c")
    cluster.wait_for_finding("list_held", "would remove 2 targets (tb and tc)", "c")
    cluster.write("d", "abc")
    cluster.wait_for_list("bcd")
    cluster.wait_until_nothing_is_held()
    assert cluster.active("c") == "bcd"


@pytest.mark.parametrize("other", ["", "b"], ids=["only-file", "second-file"])
def test_a_template_removes_nothing(cleanup, tmp_path, binary, other):
    cluster = FiledCluster(cleanup, tmp_path, binary, first="a", names="a")
    cluster.replace("a-more.yml", groups(other))
    cluster.wait_for_list("a" + other)
    cluster.replace("a.yml", TEMPLATE)
    cluster.wait_for_finding("list_held", "would remove 1 target (ta)")
    cluster.replace("a.yml", TEMPLATE + groups("n"))
    cluster.wait_for_list("a" + other + "n")


@pytest.mark.parametrize(("lines", "active"), [("n", "abn"), ("an", "an")], ids=["template", "edit"])
def test_a_template_gets_its_line_before_the_node_has_read_it(cleanup, tmp_path, binary, lines, active):
    cluster = FiledCluster(cleanup, tmp_path, binary, first="ab", names="a")
    cluster.kill("a")
    cluster.replace("a.yml", TEMPLATE + groups(lines))
    cluster.start("a")
    cluster.wait_for_list(active)


def test_the_example_for_kubernetes_is_a_first_list_and_replaces_no_other(tmp_path, start_cluster, network):
    """In a network namespace, so that the example's name is not looked up anywhere."""
    def wait_for_names(*names):
        def check():
            assert sorted(cluster.targets()) == list(names)
        eventually(check, seconds=60, pause=0.2)

    def is_held():
        assert cluster.metrics()["quorum_target_list_held"] == 1
    file, example = tmp_path / "targets.yml", (ROOT / "packaging/kubernetes/targets.yml").read_text()
    file.write_text(example)
    cluster = start_cluster("--watch.interval=1h", "--watch.file=targets.yml", names="a", launcher=lambda name: network.launcher)
    wait_for_names("kubernetes.default.svc:443")
    assert "only a template" in cluster.run("watch", "apply", "--dry-run", "targets.yml").stderr, "the script `recover` looks for that"
    # The user keeps the example's labels.
    own = ["127.0.0.1:1", "127.0.0.1:2"]
    file.write_text(example.replace('["kubernetes.default.svc:443"]', str(own)))
    wait_for_names(*own)
    assert "template" not in cluster.run("watch", "apply", "--dry-run", "targets.yml").stderr
    file.write_text(example)
    eventually(is_held, seconds=60, pause=0.2)
    assert sorted(cluster.targets()) == own

    cluster.succeed("watch", "export", "--output=targets.yml", "--timeout=60")
    file.write_text(file.read_text() + "- targets: ['127.0.0.1:3']\n")
    wait_for_names(*own, "127.0.0.1:3")
    file.write_text(example + "- targets: ['127.0.0.1:4']\n")
    wait_for_names(*own, "127.0.0.1:3", "127.0.0.1:4", "kubernetes.default.svc:443")
