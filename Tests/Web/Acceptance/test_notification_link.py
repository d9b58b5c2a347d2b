"""From a target's failure to its page: real nodes, Prometheus, Alertmanager and Chromium, with the bundled files."""

import json
import re
import shutil

from browser import PHONE, Browser, each, text
from page_site import Handler, Server, Site
from programs import ROOT, Prometheus, bundled, eventually, fetch, free_addresses, serve, start

NAME = "shop/ü 1+1&a=%41?#<b>\"x\""


def start_alertmanager(stack, directory, messages):
    class Chat(Handler):
        def do_POST(self):
            messages.extend(json.loads(self.rfile.read(int(self.headers["Content-Length"])))["attachments"])
            self.respond(200, "ok")

    chat = {key: f'{{{{ template "quorum.{name}" . }}}}' for key, name in [("title", "title"), ("title_link", "link"), ("text", "text")]}
    chat |= {"api_url": f"http://127.0.0.1:{serve(stack, Server(('127.0.0.1', 0), Chat)).server_port}/", "channel": "#pager"}
    (directory / "alertmanager.yml").write_text(bundled("rules/alertmanager.example.yml", {
        "  - name: pager\n": f"  - name: pager\n    slack_configs: [{json.dumps(chat)}]\n", "group_wait: 7s": "group_wait: 0s",
        "group_interval: 1m": "group_interval: 1s",
    }))
    shutil.copy(ROOT / "rules/alertmanager.tmpl", directory)
    (address,) = free_addresses(1)
    start(stack, directory, "alertmanager", "prometheus-alertmanager", "--config.file=alertmanager.yml", "--storage.path=notified",
          "--cluster.listen-address=", f"--web.listen-address={address}")
    eventually(lambda: fetch(f"http://{address}/-/ready"))
    return address


def test_a_notification_about_many_targets_links_to_three_and_to_the_overview(cleanup, tmp_path):
    messages, page = [], "http://127.0.0.1/status/"
    alerts = [
        {"labels": {"alertname": "QuorumServerDown", "member": name}, "annotations": {"page_url": f"{page}?target={name}"}}
        for name in "vwxyz"
    ]
    address = start_alertmanager(cleanup, tmp_path, messages)
    fetch(f"http://{address}/api/v2/alerts", json.dumps(alerts).encode(), {"Content-Type": "application/json"})
    lines = ["v, w, x, y, z", *(f"Details: {page}?target={name}" for name in "vwx"), f"All of them: {page}"]

    def check():
        assert (page, lines) in [(message["title_link"], message["text"].splitlines()) for message in messages]

    eventually(check)


def test_one_tap_on_a_phone_shows_why_from_where_since_when_and_how_often(cleanup, tmp_path, binary):
    site, messages = Site(cleanup, tmp_path, binary, {NAME: {}, "db1": {}, "db2": {}}, [NAME]), []
    alerting = f"alerting: {{alertmanagers: [{{static_configs: [{{targets: ['{start_alertmanager(cleanup, tmp_path, messages)}']}}]}}]}}"
    (tmp_path / "faster.yml").write_text(bundled("rules/quorum.rules.yml", {"interval: 15s": "interval: 2s"}))
    prometheus = Prometheus(cleanup, tmp_path, site.cluster.prometheus_configuration({"rules/quorum.rules.yml": "faster.yml"}) + alerting)
    browser = Browser(cleanup, tmp_path)

    def notification():
        found = [message for message in messages if message["title"].startswith("shop/")]
        assert found, messages
        return found[0]

    link = eventually(notification)["title_link"]
    assert f"\nDetails: {link}\n" in notification()["text"]
    browser.open(link, PHONE)
    browser.wait(text("#banner"), re.compile(
        re.escape(NAME) + r" is down.\s+Status 503.\nDown since .*\d\d:\d\d.*\nFails from a, b, c.\n1 outage in 24 hours, 1 in 90 days."))
    assert browser.value("$('banner').getBoundingClientRect().bottom") < PHONE[1]
    browser.wait(each("#probers li") + r".filter(card => /failed.*\d ms.*503.*connect/s.test(card)).length", 3)

    def alert(without="nobody"):
        alerts = json.loads(fetch(f"{prometheus.url}/api/v1/alerts"))["data"]["alerts"]
        found = [one for one in alerts if one["labels"]["alertname"] == "QuorumServerDown"]
        assert len(found) == 1 and re.search(f"/status/(?!{without})", found[0]["annotations"]["page_url"])
        return found[0]

    # The link moves to the next leader, and the alert stays the same one.
    before = eventually(alert)
    linked = re.search(r"/status/(\w)/", before["annotations"]["page_url"])[1]
    site.cluster.kill(linked)
    after = eventually(lambda: alert(without=linked))
    assert (after["labels"], after["activeAt"]) == (before["labels"], before["activeAt"])
    browser.open(after["annotations"]["page_url"], PHONE)
    browser.wait(text("#banner"), re.compile(rf"is down.*Fails from \w, \w. No response from prober {linked}.\n1 outage", re.S))
    browser.picture("from-notification")
    assert browser.errors == []
