"""The last step, from a real Alertmanager to the receiver, and the identity of each outage.

check_receiver_faults.py has the failures that must last for minutes before they count.
"""

# Why the dead man's switch uses another integration:
# - That lets Alertmanager count the switch's failures separately from those of your webhooks.
#
# The alerts about receivers, when each starts, and what a user notices:
# - `QuorumReceiverFailing`: Any receiver is failing at any Alertmanager. You get one warning.
# - `QuorumPagesAtRisk`: A receiver of pages is failing at every Alertmanager, even if another pager works. The heartbeat pauses, so your
#   dead man's switch notifies you. The alert itself is not routed to any person.
# - `QuorumPagesFailing`: No Alertmanager could deliver a page to any pager, and no page has been delivered since. The heartbeat pauses.
#   Once the pager works again, this alert tells you that pages were lost. It ends then, or after ten minutes without an attempt.

import json

import pytest

from alertmanagers import HURRIED, Alertmanager, Target, Webhook, watch
from generated import alertmanager_minor
from programs import eventually, fetch, free_addresses

QUICK = ["--alert.for=0s", "--watch.interval=1s"]


class Chat(Webhook):
    """In Slack's format."""

    class Handler(Webhook.Handler):
        def do_POST(self):
            self.rfile.read(int(self.headers["Content-Length"]))
            self.send_response(self.server.status)
            self.end_headers()
            self.wfile.write(b"thanks")


@pytest.mark.parametrize("status", [404, 200])
def test_a_chat_that_refuses_or_does_not_reply_ok_fails_the_test(cleanup, tmp_path, start_cluster, status):
    if status == 200 and alertmanager_minor() < 26:
        pytest.skip("Alertmanager reads the reply from version 0.26; `make test-receivers` runs the newest one")
    chat = Chat(cleanup)
    chat.status = status
    people = {line: f"{line}    slack_configs: [{{api_url: '{chat.url}', channel: x}}]\n" for line in ["name: pager\n", "name: tickets\n"]}
    alertmanager = Alertmanager(cleanup, tmp_path / "alertmanager", None, HURRIED | people, receivers=[])
    node = start_cluster(f"--alert.alertmanager={alertmanager.url}", names="a")

    def is_leading():
        assert alertmanager.alerts("QuorumLeaderAlive")
    eventually(is_leading)
    result = node.run("alerts", "test")
    assert (result.returncode, "the notification to pager or tickets (slack) fails" in result.stdout) == (1, True), result.stdout


def test_alertmanagers_that_do_not_reach_their_peers_are_named(cleanup, tmp_path, start_cluster):
    webhook, [*gossip, closed] = Webhook(cleanup), free_addresses(3)
    flags = [[f"--cluster.listen-address={address}", f"--cluster.peer={closed}", "--cluster.settle-timeout=1s"] for address in gossip]
    one, other = (Alertmanager(cleanup, tmp_path / f"am{at}", webhook, flags=own).url for at, own in enumerate(flags))
    node = start_cluster(f"--alert.alertmanager={one},{other}", names="a")

    def is_named():
        assert f"{one} lacks {other}; {other} lacks {one}." in node.run("status").stdout
    eventually(is_named)
    assert f"{one} lacks {other}" in node.run("alerts", "test").stdout


def test_a_member_that_dies_again_pages_again_and_each_of_its_alerts_can_be_silenced(cleanup, tmp_path, start_cluster):
    webhook, targets = Webhook(cleanup), {"private": Target(cleanup), "public": Target(cleanup)}
    alertmanager = Alertmanager(cleanup, tmp_path / "alertmanager", webhook)
    flag, listed = watch(tmp_path, targets), json.loads((tmp_path / "targets.json").read_text())
    listed[0]["labels"]["quorum_probers"] = "c"
    (tmp_path / "targets.json").write_text(json.dumps(listed))
    cluster = start_cluster(*QUICK, flag, f"--alert.alertmanager={alertmanager.url}")
    names = ["QuorumNodeDown", "QuorumProbersMissing"]

    def kill(count):
        cluster.wait_for(dict.fromkeys(targets, "up"))
        cluster.kill("c")

        def has_paged():
            assert [webhook.statuses(name).count("firing") for name in names] == [count, count]
        eventually(has_paged)

    def expect_silenced(expected, shown):
        def check():
            alerts = json.loads(fetch(f"{alertmanager.url}/api/v2/alerts"))
            assert sorted(one["labels"]["alertname"] for one in alerts if one["status"]["silencedBy"]) == expected
            assert [one["alerts"] for one in json.loads(cluster.get("/api/v1/status")).get("silences", [])] == shown
        eventually(check)

    def silence(what):
        return cluster.succeed("alerts", "silence", what, "--for=1h", "--reason=known")

    kill(1)
    output = silence("c")
    assert "The next outage pages again." in output and "repeat_interval of 4 h 0 min has passed since the last one.\n" in output
    expect_silenced(names, [names])
    cluster.start("c")

    def has_resolved():
        assert not any(map(alertmanager.alerts, names))
    eventually(has_resolved)
    kill(2)
    expect_silenced([], [])
    cluster.succeed("alerts", "unsilence", "c")
    for what in ["--all", "QuorumProbersMissing"]:
        assert silence(what).startswith("QuorumProbersMissing: silenced")
        expect_silenced(names[1:], [names[1:]])
        ended, reminder = cluster.succeed("alerts", "unsilence", what).splitlines()
        assert ended == "ended the silence of QuorumProbersMissing"
        assert reminder.endswith("may come at once, or only when the route's repeat_interval of 4 h 0 min has passed since the last one.")
        expect_silenced([], [])
