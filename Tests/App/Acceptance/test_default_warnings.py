"""A cluster with an Alertmanager posts its warnings by default."""

# The states of an impaired prober:
# - `isolated`: For 8 s, the prober has reached almost no targets, while another prober reaches more. Long intervals and timeouts delay
#   this.
# - `overloaded`: For 10 s, some probes have had no result, because the prober lacks CPU or file descriptors.
# - `not_ready`: For 20 s, the node has been up without reporting results.
#
# Without Prometheus:
# - With `--alert.alertmanager`, the leader itself posts the warnings and findings. Their figures, such as a median time, come from the
#   leader's own probes. To leave these alerts to the bundled rules, set `--alert.warnings=false` on all nodes.

import re

import pytest
from alertmanagers import HURRIED, Alertmanager, Target, Webhook, watch
from programs import eventually

TICKETS = HURRIED | {"group_wait: 1m": "group_wait: 1s", "group_interval: 5m": "group_interval: 1s"}


@pytest.mark.parametrize(("flags", "is_posted"), [([], True), (["--alert.warnings=false"], False)], ids=["default", "off"])
def test_a_refused_file_is_sent_by_the_cluster_or_left_to_the_rules(cleanup, tmp_path, start_cluster, flags, is_posted):
    webhook = Webhook(cleanup)
    alertmanager = Alertmanager(cleanup, tmp_path / "alertmanager", webhook, TICKETS, receivers=["tickets", "pager"])
    node = start_cluster(watch(tmp_path, {"db": Target(cleanup)}), "--alert.for=0s", f"--alert.alertmanager={alertmanager.url}", *flags,
                         names="a")
    node.wait_for({"db": "up"})
    (tmp_path / "targets.json").write_text("[")

    def is_due():
        due = [series for series in node.metrics() if re.match(r'quorum_alert_due\{.*kind="list_refused"', series)]
        assert ['quorum_posted="true"' in series for series in due] == [is_posted]
    eventually(is_due)
    if is_posted:
        webhook.wait_for("firing", "QuorumWatchListRefused")
    assert len(alertmanager.alerts("QuorumWatchListRefused")) == is_posted


def test_nodes_that_disagree_about_warnings_say_so(cleanup, tmp_path, start_cluster):
    alertmanager = Alertmanager(cleanup, tmp_path / "alertmanager", None)
    cluster = start_cluster(f"--alert.alertmanager={alertmanager.url}",
                            launcher=lambda name: ["env", "QUORUM_ALERT_WARNINGS=false"] if name == "c" else [])

    def check():
        cluster.run("transfer-leadership", "--to=a")
        assert [cluster.metrics(name).get("quorum_alert_settings_differ") for name in "abc"] == [0, 0, 1]
    eventually(check)
