"""Three made-up nodes that export the outages of 200 targets, and a story about them that runs at two speeds."""

import http.server
import time
import zlib

from monitoring import job, names, start_rules
from programs import HOST, serve

RACK = 20
HOLD_SECONDS = 30
CAUSES = {"silent": "the probe timed out", "refused": "connection refused"}


def label(seconds):
    return time.strftime("%Y-%m-%d %H:%M:%S UTC", time.gmtime(seconds))


class FakeCluster:
    class Handler(http.server.BaseHTTPRequestHandler):
        def do_GET(self):
            body = self.server.cluster.scrape(self.server.node).encode()
            self.send_response(200)
            self.send_header("Content-Type", "text/plain; version=0.0.4")
            self.end_headers()
            self.wfile.write(body)

        def log_message(self, *words):
            pass

    def __init__(self, stack, directory, receivers, interval, rule_changes):
        """Also starts a Prometheus, which scrapes the nodes every `interval` seconds."""
        self.targets = [f"db{number}:5432" for number in range(10 * RACK)]
        self.leader, self.term, self.has_quorum = "a", 1, True
        self.down, self.incidents, self.labels, self.reasons, self.titles = {}, {}, {}, {}, {}
        self.began, self.index = time.time(), 0
        nodes = []
        for node in "abc":
            server = http.server.ThreadingHTTPServer((HOST, 0), self.Handler)
            server.cluster, server.node = self, node
            serve(stack, server)
            nodes.append({"targets": [f"{HOST}:{server.server_port}"], "labels": {"cluster": "demo", "team": "monitoring", "pod": node}})
        configuration = {"global": {"external_labels": {"replica": "1"}}, "scrape_configs": [job("quorum", interval, nodes)]}
        start_rules(stack, directory, receivers, configuration, rule_changes)

    def rack(self, number):
        return self.targets[number * RACK : (number + 1) * RACK]

    def kill(self, targets, seconds_ago, apart=0):
        """One incident, whose last death was `seconds_ago`."""
        first = round(time.time() - seconds_ago - apart * len(targets), 2)
        self.incidents.update(dict.fromkeys(targets, first))
        self.down = self.down | {target: first + apart * number for number, target in enumerate(targets)}

    def scrape(self, node):
        if self.has_quorum:
            self.index = 1000 + int(10 * (time.time() - self.began))
        lines = ['quorum_build_info{version="1"} 1', f'quorum_node_info{{member="{node}"}} 1', 'quorum_cluster_info{name="c",id="1f"} 1',
                 f'quorum_web_info{{url="http://{node}.example:10310"}} 1', f"quorum_raft_applied_index {self.index}",
                 f"quorum_raft_has_leader {int(self.has_quorum)}"]
        return "\n".join(lines + (self.view() if self.has_quorum and node == self.leader else [])) + "\n"

    def view(self):
        now = time.time()
        due = {target: died for target, died in self.down.items() if now - died >= HOLD_SECONDS}
        lines = [f"quorum_view_term {self.term}", f"quorum_view_cluster_time_seconds {now:.0f}"]

        def add(**labels):
            pairs = ",".join(f'{name}="{value}"' for name, value in labels.items())
            lines.append(f'quorum_alert_due{{{pairs},quorum_url="http://{self.leader}.example:10310"}} {now:.0f}')

        for number, target in enumerate(self.targets):
            if target in due:
                listed = {"job": "db", "rack": f"r{number // RACK}", "severity": "critical"} | self.labels.get(target, {})
                reason, title = self.reasons.get(target, "silent"), self.titles.get(target)
                add(alertname="QuorumServerDown", member=target, address=target, reason=reason, since=label(due[target]),
                    incident=label(self.incidents[target]), quorum_display_name=title or target,
                    quorum_summary=f"{title + ' at ' if title else ''}{target} is down: {CAUSES[reason]}", **listed)
                lines.append(f'quorum_target_routing_checksum{{member="{target}"}} {zlib.crc32(repr(listed).encode())}')
        if len(due) > 0.55 * len(self.targets):
            add(alertname="QuorumMostServersDown", severity="critical", incident=label(max(self.incidents[target] for target in due)))
        return lines + [f'quorum_targets{{state="down"}} {len(self.down)}']


def lose_a_rack_two_targets_and_the_quorum(cluster, receivers, target_seconds, quorum_seconds, is_hurried):
    """Each is one notification, which arrives within its limit. Hurried deaths lie in the past, so that nobody waits for their hold."""
    seconds_ago, apart = (40, 2) if is_hurried else (0, 0)

    def notified(what, number, seconds):
        return receivers.time_pages(what, number, seconds)[-1], receivers.wait_for_message(number)

    cluster.kill(cluster.rack(1), seconds_ago, apart)
    page, chat = notified("a rack dies", 1, target_seconds)
    assert sorted(alert["labels"]["member"] for alert in page["alerts"]) == cluster.rack(1)
    # The newest first. The rules do not know how many targets a rack has, so the title blames none.
    newest = sorted(cluster.rack(1), reverse=is_hurried)
    assert chat["title"] == f"20 targets are down: {', '.join(newest[:3])} and 17 more"
    assert chat["text"].splitlines()[:2] == [f"{', '.join(newest[:8])} and 12 more", "Cause: the probe timed out"]
    assert "Shared labels: job db, rack r1, team monitoring" in chat["text"].splitlines()

    cluster.leader, cluster.term = "b", 2
    site, database = cluster.rack(2)[:2]
    cluster.titles[site], cluster.reasons[database] = "Shop", "refused"
    cluster.labels = {target: {"quorum_slow_above": "1s"} for target in [site, database]}
    cluster.kill([site, database], seconds_ago, apart)
    page, chat = notified("two targets die of different causes while the leader changes", 2, target_seconds)
    assert [alert["labels"]["rack"] for alert in page["alerts"]] == ["r2", "r2"]
    assert chat["title"] == "2 targets are down: " + (f"{database}, Shop" if is_hurried else f"Shop, {database}")
    assert "Shared labels: job db, rack r2, team monitoring" in chat["text"].splitlines()
    since = {alert["labels"]["member"]: alert["labels"]["since"] for alert in page["alerts"]}
    assert [line for line in chat["text"].splitlines() if " is down" in line] == [
        f"{database} is down: connection refused, since {since[database]}",
        f"Shop at {site} is down: the probe timed out, since {since[site]}"]

    # The older notifications are updated once a minute. This one does not wait for that.
    cluster.has_quorum = False
    page, _ = notified("the quorum is lost", 3, quorum_seconds)
    assert names(page) == ["QuorumNoLeader"]
    assert len(receivers.notifications("pager")) == 3
