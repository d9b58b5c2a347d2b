"""The cluster returns by itself, with its data, when stores went back. `check_restores.py` has the other orders, and the advice."""

from restores import Restorable


def test_a_restored_node_and_a_lagging_one_wait_for_the_node_with_the_data(cleanup, tmp_path, binary):
    cluster = Restorable(cleanup, tmp_path, binary)
    cluster.back_up("b")
    cluster.kill("c")
    cluster.apply()
    cluster.restore("b")
    cluster.start_in_turn("bc")
    for name in "bc":
        cluster.says(name, "the store of b went back, and cannot heal without a. "
                           "First check the --storage.path of b, and that its disk is mounted. Start a")
    cluster.start("a")
    cluster.expect_whole()
    timeline = cluster.succeed("events")
    assert "the store of b went back" in timeline and "the store of b has healed" in timeline


def test_a_restored_majority_heals_beside_the_running_leader(cleanup, tmp_path, binary):
    cluster = Restorable(cleanup, tmp_path, binary)
    cluster.back_up("bc")
    cluster.apply()
    cluster.succeed("transfer-leadership", "--to=a")
    cluster.restore("bc", stopping="bc")
    cluster.start_in_turn("bc")
    cluster.expect_whole()
