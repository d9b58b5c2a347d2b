"""What arrives at each service of `--notify`: the files of `init`, a real Alertmanager, and stand-ins that enforce the services' limits.

`make test-receivers` also runs these with the newest Alertmanager.
"""

# Mail:
# - Alertmanager greets the mail server with the full host name of one of your machines. To choose another name, set the global
#   `smtp_hello`.

import base64
import os
import random
import re
from datetime import UTC, datetime, timedelta

import pytest

from alertmanagers import Webhook
from generated import PAGE, GeneratedAlertmanager, alert, alertmanager_minor, down, init, init_with, slow
from programs import HOST, eventually
from receivers import USER, MailServer, Services

MARKUP = "<!channel> @channel a@here @ann [pay](https://evil.example) <https://evil.example|pay> *b* _i_ `c` ||s|| ~~x~~ {{ 1 1 }}"


class Everybody:
    """One Alertmanager that notifies all services."""

    def __init__(self, stack, directory, binary, has_webhook=True):
        self.services, self.mail = Services(stack), MailServer(stack, directory)
        names = ["slack", "discord", "telegram", "pagerduty", "ntfy", *["teams"] * (alertmanager_minor() >= 28)]
        self.inboxes = {name: self.services.messages[name] for name in names} | {"mail": self.mail.messages}
        texts = [*map(self.services.notify, names + ["webhook"] * has_webhook), self.mail.notify()]
        machine = init(binary, directory, "a", *(f"--notify={text}" for text in texts))
        self.alertmanager = GeneratedAlertmanager(stack, machine, authority=self.mail.authority)

    def wait(self, check):
        """Until `check` passes, or a service has refused something."""
        result = eventually(lambda: self.services.refusals or self.mail.refusals or check(), pause=0.1)
        assert not self.services.refusals + self.mail.refusals
        return result

    def read(self, title):
        """Each service's first message with such a title."""
        def check():
            found = {name: [one for one in inbox if re.fullmatch(title, one.title)] for name, inbox in self.inboxes.items()}
            assert all(found.values()), {name: [one.title for one in inbox] for name, inbox in self.inboxes.items() if not found[name]}
            return {name: messages[0] for name, messages in found.items()}
        return self.wait(check)

    def posted(self, cluster, count):
        """The webhook's first notification about that many alerts."""
        def check():
            found = [one.raw for one in self.services.messages["webhook"] if one.raw["groupLabels"]["quorum_cluster_id"] == cluster
                     and len(one.raw["alerts"]) + one.raw["truncatedAlerts"] == count]
            assert found
            return found[0]
        return self.wait(check)


@pytest.fixture(scope="module")
def everybody(stack, tmp_path_factory, binary):
    return Everybody(stack, tmp_path_factory.mktemp("everybody"), binary)


def test_each_service_gets_the_page_and_its_resolve(everybody):
    alerts = [down("two", "db_1"), down("two", "db_2")]
    everybody.alertmanager.post(alerts)
    pages = everybody.read("2 targets are down: db_1, db_2")
    assert {one.text.strip() for one in pages.values()} == {"\n".join([
        *(f"db_{number} is down: connection refused, since 2026-03-01 02:00:00 UTC" for number in (1, 2)), "Start the service.",
        f"Details: {PAGE}?target=db_1", f"Details: {PAGE}?target=db_2", f"What to do: {PAGE}runbooks#quorumserverdown"])}
    assert (pages["mail"].raw["from"], pages["mail"].raw["type"]) == (USER, "text/plain")
    assert pages["ntfy"].raw["priority"] == "5"
    assert pages["ntfy"].raw["authorization"] == "Basic " + base64.b64encode(b":tk_s3cret").decode()
    assert pages["discord"].raw["embeds"][0]["title"] == "2 targets are down: db_1, db_2"
    trigger = pages["pagerduty"].raw
    assert (trigger["event_action"], trigger["payload"]["severity"], trigger["client_url"]) == ("trigger", "critical", PAGE)

    everybody.alertmanager.resolve(alerts)
    resolves = everybody.read("Resolved: the alerts of 2 targets|Resolved: db_. is down.*")
    assert [one["slack"].raw["attachments"][0]["color"] for one in (pages, resolves)] == ["danger", "good"]
    resolve = resolves["pagerduty"].raw
    assert (resolve["event_action"], resolve["dedup_key"]) == ("resolve", trigger["dedup_key"])


def test_sixteen_warnings_fit_and_are_all_named(everybody):
    names = [f"https://shop.example/department/{number:02}/health" for number in range(16)]
    everybody.alertmanager.post([slow("sixteen", name) for name in names])
    messages = everybody.read(r"https://shop.example/department/\d\d/health is slow, since 02:00 UTC \(and 15 more\)")
    assert all(f"{name} is slow" in one.text for name in names for one in messages.values())
    assert messages["pagerduty"].raw["payload"]["severity"] == messages["slack"].raw["attachments"][0]["color"] == "warning"


def test_the_newest_warning_comes_first(everybody):
    earlier = {"startsAt": (datetime.now(UTC) - timedelta(hours=1)).isoformat()}
    everybody.alertmanager.post([slow("newest", f"known-{number}") | earlier for number in range(30)] + [slow("newest", "latest")])
    for one in everybody.read(r"latest is slow, since 02:00 UTC \(and 30 more\)").values():
        assert one.text.startswith("latest is slow") and one.text.strip().endswith("\nand 11 more")


def test_the_newest_target_comes_first_behind_a_deploy_and_a_rack(everybody):
    known = [down("night", f"api-{number}") for number in range(9)]
    known += [down("night", f"r7-{number}", 20, "the probe timed out") for number in range(9)]
    everybody.alertmanager.post([*known, down("night", "shop", 40)])
    for one in everybody.read("19 targets are down: shop, r7-0, r7-1 and 16 more").values():
        lines = one.text.splitlines()
        assert lines[0] == "shop, api-0, api-1, api-2, api-3, api-4, api-5, api-6 and 2 more"
        assert next(line for line in lines if line.startswith("Details")).endswith("=shop")


def test_a_team_hears_that_all_of_a_rack_is_down(everybody):
    for cluster, annotations, share in [("all", {"failed_group_all": "true"}, "All"), ("most", {}, "More than half of the")]:
        group = {"failed_group": f"rack {cluster}", "failed_group_size": "19"} | annotations
        everybody.alertmanager.post([down(cluster, f"own-{number}", **group) for number in range(4)])
        for one in everybody.read(f"4 targets are down: rack {cluster}").values():
            assert f"\n{share} 19 targets in rack {cluster} are down.\n" in one.text


def test_names_and_labels_stay_text(everybody):
    everybody.alertmanager.post([
        down("markup", f"# one {MARKUP}", labels={"note": MARKUP}), slow("markup", f"- two {MARKUP}"),
        # Alertmanager would take this text for YAML, and then for a template.
        alert("QuorumNodeDown", "markup", {}, summary="three https://social.example/@ann/a_b_", description="key: '{{ 1 1 }}'",
              runbook_url="")])
    for title in ["# one .*", "- two .*"]:
        for one in everybody.read(title).values():
            assert not re.search(r"<\S|@\w|\]\(", one.title + one.text)
            assert MARKUP.replace(" ", "") in one.title.replace(" ", "")
    assert {one.text.strip() for one in everybody.read("three https://social.example/@ann/a_b_").values()} == {"key: '{{ 1 1 }}'"}


def test_messages_fit_whatever_the_names(cleanup, tmp_path, binary):
    everybody, draw, groups_of_alerts = Everybody(cleanup, tmp_path, binary, has_webhook=False), random.Random(1), []
    for number, alphabet in enumerate(["a", "ü界😀", "*_\\<@`", "a *😀\n](@here", "ab/%"] * 2):
        def word(alphabet=alphabet):
            return "".join(draw.choices(alphabet, k=draw.choice([3, 60, 256]))) + "z"
        cluster, alerts = f"long-{number}", []
        causes, groups = [word() for _ in range(draw.choice([1, 7]))], [word() for _ in range(3)]
        for position in range(draw.choice([1, 3, 24])):
            name = f"{position}{word() * draw.choice([1, 4])}"
            alerts.append(slow(cluster, name) if number % 3 == 2 else down(
                cluster, name, draw.randrange(9), draw.choice(causes), {"room": groups[0], "row": groups[1]},
                failed_group=draw.choice([*groups, ""]), failed_group_size="99", resolution=f"{name} recovered",
                outcome=draw.choice(["recovered", "maintenance", "removed", "down", "unknown"])))
        groups_of_alerts.append(alerts)

    def arrived(rounds):
        assert all(len(inbox) >= rounds * len(groups_of_alerts) for inbox in everybody.inboxes.values())
    everybody.alertmanager.post([one for alerts in groups_of_alerts for one in alerts])
    everybody.wait(lambda: arrived(1))
    everybody.alertmanager.resolve([one for alerts in groups_of_alerts for one in alerts[::2]])
    everybody.wait(lambda: arrived(2))
    for inbox in everybody.inboxes.values():
        for one in inbox:
            assert len(one.title.encode()) <= 250 and len(one.text.encode()) <= 3_800 and "\ufffd" not in one.title + one.text


def test_a_webhook_that_takes_100_kb_hears_of_200_targets(everybody):
    everybody.alertmanager.post([down("many", f"https://www{number}.shop.example/health") for number in range(200)])
    assert everybody.posted("many", 200)["status"] == "firing"
    everybody.read("200 targets are down: .* and 197 more")


def test_a_redirect_is_a_failure(cleanup, tmp_path, binary):
    services = Services(cleanup)
    services.failing = dict.fromkeys(["slack", "discord", "telegram", "pagerduty", "webhook"], 301)
    machine = init(binary, tmp_path, "a", *(f"--notify={services.notify(name)}" for name in services.failing))
    alertmanager = GeneratedAlertmanager(cleanup, machine)
    alertmanager.post([down("moved", "db1")])

    def check():
        assert alertmanager.failing() == {*services.failing}
    eventually(check, pause=0.1)


def test_mail_servers_of_each_kind_and_a_wrong_password(cleanup, tmp_path, binary):
    login, relay, other = MailServer(cleanup, tmp_path, "LOGIN"), MailServer(cleanup, tmp_path, None), MailServer(cleanup, tmp_path)
    servers = {login.notify(): login, f"smtp://{relay.address}?from=q@shop.example&to=ann@shop.example&tls=off": relay}
    if os.geteuid() == 0:
        implicit = MailServer(cleanup, tmp_path, port=465)
        servers[implicit.notify().replace("smtp:", "smtps:").replace(f"{HOST}:465", HOST)] = implicit
    machine = init(binary, tmp_path, "a", *(f"--notify={text}" for text in [*servers, other.notify("wrong")]))
    alertmanager = GeneratedAlertmanager(cleanup, machine, authority=login.authority)
    alertmanager.post([down("mail", "db1")])

    def check():
        assert all(server.messages and server.messages[0].title == "db1 is down: connection refused" for server in servers.values())
        assert alertmanager.failing() == {"email"} and not other.messages
    eventually(check, pause=0.1)


def test_neither_a_refused_address_nor_a_server_that_hangs_holds_up_the_others(cleanup, tmp_path, binary):
    services, mail, hanging = Services(cleanup), MailServer(cleanup, tmp_path), MailServer(cleanup, tmp_path)
    hanging.failing["mail"] = services.failing["telegram"] = "hang"
    texts = [hanging.notify(), mail.notify() + ",gone@shop.example", services.notify("telegram"), services.notify("slack")]
    machine = init(binary, tmp_path, "a.example", *(f"--notify={text}" for text in texts))
    alertmanager = GeneratedAlertmanager(cleanup, machine, authority=mail.authority)
    for name in ["db1", "db2"]:
        def has_arrived(name=name):
            assert any(name in one.title for one in services.messages["slack"])
            reached = {to for one in mail.messages if name in one.title for to in one.raw["to"]}
            assert reached == {"ann+pager@shop.example", "bob@shop.example"}
        alertmanager.post([down("hang", name)])
        eventually(has_arrived, pause=0.1)
    assert mail.greetings == {"a.example"}


def test_receivers_keep_the_global_settings(cleanup, tmp_path, binary):
    proxy, services, mail = Webhook(cleanup), Services(cleanup), MailServer(cleanup, tmp_path)
    machine, _ = init_with(
        binary, tmp_path, notify=[*map(services.notify, ["webhook", "discord", "pagerduty"]), mail.notify()],
        heartbeat=services.url + "/switch", alertmanager={"global": {"http_config": {"proxy_url": proxy.url}, "smtp_hello": "own.example"}})
    alertmanager = GeneratedAlertmanager(cleanup, machine, authority=mail.authority)
    alertmanager.post([down("proxy", "db1"), alert("QuorumLeaderAlive", "proxy", {"severity": "none"})])

    def check():
        assert {"alerts", "embeds", "routing_key", "roomId"} <= {key for body in proxy.notifications for key in body} and mail.messages
    eventually(check, pause=0.1)
    assert not any(services.messages.values()) and mail.greetings == {"own.example"}


@pytest.mark.parametrize(("people", "own"), [
    ("slack", "webhook"), ("webhook", "discord"), ("webhook ntfy", "pagerduty"), ("webhook discord pagerduty", "webex")])
def test_a_dead_switch_is_counted_apart_from_the_pager(cleanup, tmp_path, binary, people, own):
    services = Services(cleanup)
    services.failing["switch"] = 404
    flags = [f"--notify={services.notify(name)}" for name in people.split()]
    alertmanager = GeneratedAlertmanager(cleanup, init(binary, tmp_path, "a", *flags, f"--heartbeat={services.url}/switch"))
    alertmanager.post([alert("QuorumLeaderAlive", "one", {"severity": "none"}), down("one", "db1")])

    def only_the_switch_fails():
        assert all(services.messages[name] for name in people.split()) and alertmanager.failing() == {own}
    eventually(only_the_switch_fails, pause=0.1)
    services.failing.clear()

    def is_fed():
        assert services.messages["switch"]
    eventually(is_fed, pause=0.1)


def test_failing_pages_hold_back_the_heartbeat_of_their_cluster_and_retry_the_pager(cleanup, tmp_path, binary):
    services = Services(cleanup)
    services.failing["webhook"] = 404
    machine = init(binary, tmp_path, "a", f"--notify={services.notify('webhook')}", f"--heartbeat={services.url}/switch")
    alertmanager, failing = GeneratedAlertmanager(cleanup, machine), alert("QuorumPagesFailing", "one", {})
    alertmanager.post([failing, *(alert("QuorumLeaderAlive", cluster, {"severity": "none"}) for cluster in ["one", "other"])])

    def expect(state):
        heartbeats = [one for one in alertmanager.get("alerts") if one["labels"]["alertname"] == "QuorumLeaderAlive"]
        assert {one["labels"]["quorum_cluster_id"]: one["status"]["state"] for one in heartbeats} == {"one": state, "other": "active"}
        assert alertmanager.failing() == {"webhook"} and services.messages["switch"]
        assert [one.raw["receiver"] for one in services.messages["webhook"][:1]] == ([] if services.failing else ["pager"])
    eventually(lambda: expect("suppressed"), pause=0.1)
    services.failing.clear()
    eventually(lambda: expect("suppressed"), pause=0.1)
    alertmanager.resolve([failing])
    eventually(lambda: expect("active"), pause=0.1)
