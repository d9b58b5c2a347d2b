"""An outage that lasts through an upgrade from the program in FORMER_BINARY, and back. For `make test-upgrade`."""

import os

from alertmanagers import Alertmanager, Target, Webhook, watch
from programs import Cluster, eventually


def test_it_pages_once_and_has_one_history(cleanup, tmp_path, binary):
    former, webhook = os.path.abspath(os.environ["FORMER_BINARY"]), Webhook(cleanup)
    alertmanager = Alertmanager(cleanup, tmp_path / "am", webhook)
    targets = {name: Target(cleanup) for name in ["old", "new", "x", "y", "z"]}
    cluster = Cluster(cleanup, tmp_path, former, watch(tmp_path, targets), "--watch.interval=500ms", "--alert.for=2s",
                      "--raft.snapshot-entries=100", "--health.interval=100ms", f"--alert.alertmanager={alertmanager.url}")
    states = dict.fromkeys(targets, "up")
    cluster.wait_for(states)

    def fail(name):
        targets[name].kill()
        states[name] = "down"
        webhook.wait_for("firing", "QuorumServerDown", name)

    def install(program):
        cluster.command[0] = program
        for name in "abc":
            cluster.kill(name)
            cluster.start(name)

            def has_posted(name=name):
                cluster.run("transfer-leadership", "--to", name, name=name)
                assert cluster.leader() == name
                assert cluster.web[name] in alertmanager.alerts("QuorumServerDown")[0]["annotations"]["page_url"]
            eventually(has_posted)
            cluster.wait_for(states, name=name)

    fail("old")
    install(binary)
    fail("new")
    install(former)
    install(binary)
    for name in "old", "new":
        targets[name].start()
        webhook.wait_for("resolved", "QuorumServerDown", name)
        told = [alert for one in webhook.notifications for alert in one["alerts"] if alert["labels"].get("member") == name]
        assert len({alert["fingerprint"] for alert in told}) == 1
        assert [alert["annotations"]["outcome"] for alert in told if alert["status"] == "resolved"] == ["recovered"]
        assert len({cluster.succeed("watch", "show", name, name=node).split("OUTAGE")[-1] for node in "abc"}) == 1
