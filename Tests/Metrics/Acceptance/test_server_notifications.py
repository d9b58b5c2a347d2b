"""Each owner gets one group for each incident, from a real Prometheus and a real Alertmanager. The nodes are made up."""

from fake_cluster import FakeCluster, lose_a_rack_two_targets_and_the_quorum
from monitoring import EARLY_FOLLOW_UPS, HURRIED_RULES, SHORT_WAITS, Receivers
from programs import eventually


def test_each_incident_is_one_notification(cleanup, tmp_path):
    receivers = Receivers(cleanup, tmp_path, SHORT_WAITS)
    cluster = FakeCluster(cleanup, tmp_path, receivers, 1, HURRIED_RULES)
    lose_a_rack_two_targets_and_the_quorum(cluster, receivers, 120, 120, is_hurried=True)


def test_each_owner_gets_one_group_when_most_targets_fail(cleanup, tmp_path):
    """60 % of the targets fail one by one, one of them changes its team, the rest fails, and all but one recover."""
    receivers = Receivers(cleanup, tmp_path, SHORT_WAITS | EARLY_FOLLOW_UPS, teams=["db", "web"])
    cluster = FakeCluster(cleanup, tmp_path, receivers, 1, HURRIED_RULES)
    db, web, minor = (set(cluster.rack(number)) for number in range(3))
    for targets, labels in [(db, {"team": "db"}), (web, {"team": "web"}), (minor, {"severity": "warning"})]:
        cluster.labels.update(dict.fromkeys(targets, labels))
    first, rest = cluster.targets[:120], cluster.targets[120:]
    unowned = set(first) - db - web - minor

    def groups(receiver):
        """For each group that the receiver has heard of, the targets that fire in its last notification."""
        last = {one["groupKey"]: one["alerts"] for one in receivers.notifications(receiver, status=None)}
        return [{alert["labels"].get("member", "most") for alert in alerts if alert["status"] == "firing"} for alerts in last.values()]

    def hear(**expected):
        def check():
            assert {receiver: groups(receiver) for receiver in expected} == expected
        eventually(check, pause=0.1)

    def read(is_title):
        def check():
            texts = [message["text"] for message in receivers.messages("pager") if is_title(message["title"])]
            assert texts, [message["title"] for message in receivers.messages("pager")]
            return texts[0]
        return eventually(check, pause=0.1)

    cluster.kill(first, 200, apart=1)
    hear(db=[db], web=[web], tickets=[minor], pager=[unowned | {"most"}])
    assert "shared uplink" in read(lambda title: title == "Most targets of cluster demo are down")

    moved = first[0]
    cluster.leader, cluster.term, cluster.labels[moved] = "b", 2, {"team": "web"}
    hear(db=[db - {moved}], web=[web | {moved}])
    assert {alert["status"] for one in receivers.notifications("tickets", status=None) for alert in one["alerts"]} == {"firing"}

    cluster.kill(rest, 40)
    hear(pager=[unowned, set(rest) | {"most"}])

    cluster.down = {first[-1]: cluster.down[first[-1]]}
    hear(db=[set()], web=[set()], tickets=[set()], pager=[{first[-1]}, set()])
    read(lambda title: title == f"{first[-1]} is down: the probe timed out")
    read(lambda title: title.startswith("Resolved: "))
