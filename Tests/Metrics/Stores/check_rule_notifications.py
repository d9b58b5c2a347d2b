"""A page arrives within two minutes, with the bundled times of the nodes, the rules and the pages. The cases can run side by side."""

import itertools
import time

from fake_cluster import FakeCluster, lose_a_rack_two_targets_and_the_quorum
from monitoring import EARLY_FOLLOW_UPS, Receivers, check_dead_member, check_lost_quorum, job, names, start_rules
from programs import eventually

LIMIT = 120
# QuorumAllTargetsGone has a hold of 70 s, which lasts five evaluations. With a scrape, an evaluation and the group's wait, its page can
# take 30 + 15 + 75 + 5 = 125 s.
ALL_GONE_LIMIT = 130
# A real cluster needs up to this long to agree that a target is down. The made-up one knows at once.
VERDICT_SECONDS = 14
JOBS = {f"every {seconds} s": seconds for seconds in [5, 15, 30]}


def scrape_at_each_interval(stack, directory, cluster):
    receivers = Receivers(stack, directory, EARLY_FOLLOW_UPS)
    nodes = [{"targets": list(cluster.web.values()), "labels": {"cluster": "demo"}}]
    jobs = [job(name, seconds, nodes) for name, seconds in JOBS.items()]
    start_rules(stack, directory, receivers, {"scrape_configs": jobs}, {}, nodes=3 * len(JOBS))
    assert receivers.notifications("pager") == []
    return receivers


def page_of_each_job(receivers, what, number, seconds=LIMIT):
    """The pages about the problem with this number, which has just begun."""
    pages = receivers.time_pages(what, number * len(JOBS), seconds)[-len(JOBS):]
    assert {page["commonLabels"]["job"] for page in pages} == JOBS.keys()
    return pages


def test_dead_targets_page_in_time_and_the_watchdog_beats_each_minute(cleanup, tmp_path):
    receivers = Receivers(cleanup, tmp_path, {})
    cluster = FakeCluster(cleanup, tmp_path, receivers, 30, {})
    lose_a_rack_two_targets_and_the_quorum(cluster, receivers, LIMIT - VERDICT_SECONDS, LIMIT, is_hurried=False)
    beats = [one["at"] for one in receivers.notifications("watchdog")]
    assert {round(later - earlier, -1) for earlier, later in itertools.pairwise(beats)} == {60}


def test_a_dead_leader_pages_in_time_and_resolves(cleanup, tmp_path, start_cluster):
    cluster = start_cluster()
    receivers = scrape_at_each_interval(cleanup, tmp_path, cluster)
    leader = eventually(cluster.leader)
    cluster.kill(leader)
    for page in page_of_each_job(receivers, "the leader dies", 1):
        check_dead_member(page, leader)

    cluster.start(leader)
    receivers.wait_for(len(JOBS), status="resolved", seconds=180)
    assert len(receivers.notifications("pager")) == len(JOBS)
    assert receivers.notifications("tickets") == []


def test_a_lost_quorum_and_the_last_death_each_page_once_and_in_time(cleanup, tmp_path, start_cluster):
    cluster = start_cluster()
    receivers = scrape_at_each_interval(cleanup, tmp_path, cluster)
    survivor = min(set(cluster.running) - {eventually(cluster.leader)})
    for name in set(cluster.running) - {survivor}:
        cluster.kill(name)
    for page in page_of_each_job(receivers, "the quorum is lost", 1):
        check_lost_quorum(page, cluster)

    # Time for any consequence to page.
    time.sleep(60)
    assert len(receivers.notifications("pager")) == len(JOBS)

    cluster.kill(survivor)
    for page in page_of_each_job(receivers, "all nodes are dead", 2, ALL_GONE_LIMIT):
        assert names(page) == ["QuorumAllTargetsGone"]
    assert receivers.notifications("tickets") == []
