"""The bundled rules and routes in a real Prometheus and a real Alertmanager, and what their receivers get."""

import json
import time
import urllib.parse

from alertmanagers import Alertmanager, Webhook
from programs import Prometheus, bundled, eventually, fetch

# Fifteen seconds of the rules' time become about one second. An hour stays an hour.
HURRIED_RULES = {"interval: 15s": "interval: 1s", "interval: 30s": "interval: 2s", "interval: 1m": "interval: 4s", "[75s]": "[5s]",
                 "[55s] offset 20s": "[4s] offset 1s", "[2m:15s]": "[8s:1s]", "for: 20s": "for: 5s"}
# A group still waits for more than one evaluation of the hurried rules.
SHORT_WAITS = {"group_wait: 7s": "group_wait: 2s", "group_wait: 5s": "group_wait: 2s"}
# Tickets and updates leave within seconds, so that a test sees those that must not exist.
EARLY_FOLLOW_UPS = {"group_wait: 1m": "group_wait: 5s", "group_interval: 1m": "group_interval: 2s"}


def names(notification):
    return [alert["labels"]["alertname"] for alert in notification["alerts"]]


def job(name, seconds, static_configs):
    return {"job_name": name, "scrape_interval": f"{seconds}s", "scrape_timeout": f"{min(seconds, 10)}s", "static_configs": static_configs}


class Slack(Webhook):
    class Handler(Webhook.Handler):
        def do_POST(self):
            super().do_POST()
            # To newer Alertmanagers, any other body is a failed delivery.
            self.wfile.write(b"ok")


class Receivers:
    """An Alertmanager whose receivers have a webhook. The pager and the tickets also have a chat, and each of `teams` has a route."""

    def __init__(self, stack, directory, changes, teams=()):
        self.webhook, self.slack = Webhook(stack), Slack(stack)
        hook = f"    webhook_configs: [url: '{self.webhook.url}']\n"
        # The example's comments show the pager's settings, and the tickets take the same.
        filled = {"    # webhook_configs:\n    #   - url: http://127.0.0.1:8080/pager\n":
                  f"    webhook_configs:\n      - url: {self.webhook.url}\n",
                  "    #     max_alerts: 50\n": "", "    # slack_configs:": "    slack_configs: &chat",
                  "    #   - api_url: https://…": f"      - api_url: {self.slack.url}", "    #     ": "        ",
                  "  - name: watchdog\n": "".join(f"  - name: {name}\n{hook}" for name in ["watchdog", *teams]),
                  "  - name: tickets\n": f"  - name: tickets\n{hook}    slack_configs: *chat\n", '"#on-call"': "'{{ .Receiver }}'"}
        routes = "\n        ".join(f'- {{matchers: [team="{team}"], receiver: {team}}}' for team in teams)
        filled['# - {matchers: [team="db"], receiver: db-pager}'] = routes
        self.alertmanager = Alertmanager(stack, directory / "alertmanager", None, filled | changes, receivers=())
        eventually(lambda: fetch(f"{self.alertmanager.url}/-/ready"), pause=0.1)

    def notifications(self, receiver, status="firing"):
        """In the order of their arrival. The status `None` selects all."""
        return [one for one in list(self.webhook.notifications) if one["receiver"] == receiver and status in (None, one["status"])]

    def messages(self, receiver):
        return [one["attachments"][0] for one in list(self.slack.notifications) if one["channel"] == receiver]

    def wait_for(self, count, receiver="pager", status="firing", seconds=120):
        """The first `count` notifications."""
        def check():
            found = self.notifications(receiver, status)
            assert len(found) >= count, f"{receiver} has only these {status} notifications: {list(map(names, found))}"
            return found[:count]
        return eventually(check, seconds, pause=0.1)

    def wait_for_message(self, number, receiver="pager"):
        def check():
            found = self.messages(receiver)
            assert len(found) >= number, f"the chat of {receiver} has only these messages: {found}"
            return found[number - 1]
        return eventually(check, pause=0.1)

    def time_pages(self, what, count, seconds):
        """Call it right after a failure. Returns the first `count` pages, which must arrive within `seconds`."""
        began = time.monotonic()
        pages = self.wait_for(count, seconds=seconds)
        print(f"{what}: paged after {pages[-1]['at'] - began:.1f} s")
        return pages


def start_rules(stack, directory, receivers, configuration, changes, *flags, nodes=3):
    """A Prometheus with the bundled rules. It has found the Alertmanager, and has seen the logs of `nodes` scrape targets grow."""
    (directory / "changed.yml").write_text(bundled("rules/quorum.rules.yml", changes))
    alerting = {"alertmanagers": [{"static_configs": [{"targets": [receivers.alertmanager.address]}]}]}
    prometheus = Prometheus(stack, directory, json.dumps(configuration | {"rule_files": ["changed.yml"], "alerting": alerting}), *flags)

    def check():
        assert json.loads(fetch(f"{prometheus.url}/api/v1/alertmanagers"))["data"]["activeAlertmanagers"]
        assert len(prometheus.ask("query", query="idelta(quorum_raft_applied_index[5m]) > 0")) == nodes
    eventually(check, 180, pause=0.2)
    return prometheus


def check_dead_member(page, member):
    assert names(page) == ["QuorumNodeDown"]
    (alert,) = page["alerts"]
    assert alert["labels"]["member"] == member
    assert alert["annotations"]["summary"] == f"Cluster demo: member {member} is down: connection refused"


def check_lost_quorum(page, cluster):
    """The page names the dead nodes, and its link opens the alert's section on a node that still runs."""
    assert names(page) == ["QuorumNoLeader"]
    annotations = page["alerts"][0]["annotations"]
    assert annotations["summary"] == "Cluster demo has lost its quorum"
    dead = sorted(address for name, address in cluster.web.items() if name not in cluster.running)
    assert annotations["description"].partition("\nNo response: ")[2].split() == dead
    url, section = urllib.parse.urldefrag(annotations["runbook_url"])
    assert f'id="{section}"' in fetch(url)
