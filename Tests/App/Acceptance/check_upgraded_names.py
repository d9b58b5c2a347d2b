"""Names, masks and open pages through a rolling upgrade from the program in FORMER_BINARY. For `make test-upgrade`."""

import json
import os

from alertmanagers import Alertmanager, Webhook
from check_spanning_outage import PAGE, lead
from programs import Cluster, eventually
from token_sites import TargetSource, TokenSite, published

KEYS = [f"Hush{number}c3bc440fa88ea12eaa4456161" for number in range(4)]


def test_listed_names_wait_for_an_edit_and_imports_for_the_last_member(cleanup, tmp_path, binary):
    site, webhook, file = TokenSite(cleanup, KEYS[2]), Webhook(cleanup), tmp_path / "targets.json"
    listed, imported, healthy, later = (site.url(key, f"/{number}/{{}}") for number, key in enumerate(KEYS))
    groups = [{"targets": [listed, healthy], "labels": {"team": "lab", "link": listed}}, {"targets": [healthy], "labels": {"team": "shop"}}]
    file.write_text(json.dumps(groups))
    plain = site.url(KEYS[2], "/?token={}")
    source = TargetSource(cleanup, dead=(imported, {}), lab=(plain, {"team": "lab"}), shop=(plain, {"team": "shop"}))
    alertmanager = Alertmanager(cleanup, tmp_path / "am", webhook)
    cluster = Cluster(cleanup, tmp_path, os.path.abspath(os.environ["FORMER_BINARY"]), "--watch.file=targets.json", *source.flags,
                      "--watch.interval=500ms", "--alert.for=2s", f"--alert.alertmanager={alertmanager.url}")

    def show(target):
        return json.loads(cluster.succeed("watch", "show", target, "--json"))

    def name(target):
        return show(target)["target"]["name"]

    def starts(target):
        return [outage["start"] for outage in show(target)["history"]["outages"]]

    def notified():
        return {(alert["status"], json.dumps(alert["labels"], sort_keys=True))
                for one in list(webhook.notifications) for alert in one["alerts"] if alert["labels"]["alertname"] == PAGE}

    def wait_for_finding(count):
        def check():
            findings = json.loads(cluster.get("/api/v1/status")).get("findings", [])
            assert sum(one["count"] for one in findings if one["kind"] == "secret_published") == count
        eventually(check)

    def wait_for_count(count):
        def check():
            assert [one["state"] != "unknown" for one in cluster.targets().values()] == [True] * count
        eventually(check)

    def upgrade(node):
        cluster.kill(node)
        cluster.start(node)
        lead(cluster, alertmanager, node)

    first = name(plain)
    states = {listed: "down", healthy: "up", f"{imported}#http_2xx": "down", first: "up"}
    cluster.wait_for(states)
    for member in listed, f"{imported}#http_2xx":
        webhook.wait_for("firing", PAGE, member)
    history, pages = [starts(listed), starts(imported)], notified()

    cluster.command[0] = binary
    for node in "ab":
        upgrade(node)
        cluster.wait_for(states, name=node)
    # A page that begins under the new version must have labels that the former version makes too.
    site.valid.clear()
    webhook.wait_for("firing", PAGE, healthy)
    webhook.wait_for("firing", PAGE, first)
    pages |= notified()
    lead(cluster, alertmanager, "c")
    assert set(cluster.targets()) == set(states) and len(pages) == 4

    upgrade("c")
    wait_for_count(5)
    assert set(cluster.targets()) == {listed, healthy, name(imported), first, f"{first}#shop"} and "Hush" not in name(imported)
    wait_for_finding(2)

    file.write_text(json.dumps([*groups, {"targets": [later]}]))
    wait_for_count(7)
    wait_for_finding(0)
    new = [name(later), f"{first}#shop", f"{name(healthy)}#shop"]
    for member in new:
        webhook.wait_for("firing", PAGE, member)
    lead(cluster, alertmanager, "a")
    assert sorted(json.loads(labels)["member"] for _, labels in notified() - pages) == sorted(new)
    assert "Hush" not in str(notified() - pages) and [starts(listed), starts(imported)] == history

    site.valid.update(KEYS)
    cluster.wait_for(dict.fromkeys(cluster.targets(), "up"))

    def has_resolved_all():
        assert {("resolved", labels) for _, labels in pages} <= notified()
    eventually(has_resolved_all)
    assert {outlet: text[max(0, text.index("Hush") - 150):][:200] for outlet, text in published(cluster).items() if "Hush" in text} == {}
