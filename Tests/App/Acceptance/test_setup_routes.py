"""Where the routes of `init` send an alert, by Alertmanager's own code, and what `init` says about setup.yml."""

# Where the warning about a waiting target goes:
# - The warning `QuorumServerWaiting` is sent in place of a page. So if the owner has no receivers of warnings, this warning goes to the
#   owner's `notify`. If the target's `severity` is below `critical`, the warning goes to the same receivers as the target's outage would.
#
# Matchers:
# - A matcher may name a renamed label without its prefix `exported_`.
#
# A change of owners:
# - If your change moves a firing alert to a new owner, only the new owner gets the resolved notification.

import subprocess

import pytest

from generated import init_with

HOOK, MAIL = "https://hooks.example/s3cret", "smtp://mail.example?from=q@shop.example&to=ann@shop.example"
TELEGRAM = "https://api.telegram.org/bot1:s3cret/sendMessage?chat_id=-100"
ROUTES, NODE = "etc/prometheus/alertmanager.yml", "etc/quorum-exporter/config.yml"


def expect_routes(path, expected):
    """`expected` has the receivers of each alert, which is its name without "Quorum", and further labels."""
    def receivers(alert):
        command = ["amtool", "config", "routes", "test", f"--config.file={path}", *f"alertname=Quorum{alert}".split()]
        return " ".join(sorted(name for name in subprocess.check_output(command, text=True).strip().split(",") if "nobody" not in name))
    assert {alert: receivers(alert) for alert in expected} == expected


def owner(name, *matchers, **keys):
    return {"name": name, "matchers": matchers, "notify": [HOOK], **keys}


def test_an_owner_gets_warnings_only_with_its_key(binary, tmp_path):
    owners = [owner("web", "team=web"), owner("db", "rack=r7", warnings=[HOOK]), owner("db", "rack=r8", warnings=[HOOK])]
    machine, said = init_with(binary, tmp_path, notify=[HOOK], owners=owners)
    assert "Warnings for db go to: webhook at hooks.example" in said and "Warning:" not in said
    expect_routes(machine / ROUTES, {
        **{f"Server{kind} rack=r7": "db-warnings" for kind in ["Flapping", "Unreliable", "Slow", "Partial", "CertificateEnds"]},
        "ServerDown rack=r8 severity=warning": "db-warnings", "ServerDown rack=r8 severity=info reason=certificate": "db-warnings",
        "ServerDown rack=r7": "db", "ServerSlow rack=r7 team=web": "tickets", "ServerDown team=web severity=warning": "tickets",
        "ServerSlow": "tickets", "Finding rack=r7": "tickets"})


def test_mail_and_telegram_follow_each_route_of_their_receiver(binary, tmp_path):
    routes = [{"matchers": ["copy=yes"], "receiver": "db", "continue": True}]
    machine, _ = init_with(binary, tmp_path, notify=[HOOK, MAIL, TELEGRAM], warnings=[MAIL, MAIL.replace("mail.", "other.")],
                           owners=[owner("db", "team=db", notify=[MAIL, HOOK])], alertmanager={"route": {"routes": routes}})
    pagers = "pager pager-email pager-telegram"
    expect_routes(machine / ROUTES, {
        "ServerDown": pagers, "NodeDown severity=critical": pagers, "ServerDown team=db": "db db-email",
        "ServerDown severity=warning": "tickets tickets-email", "ServerSlow": "tickets tickets-email", "ServerSlow copy=yes": "db db-email",
        "ServerDown copy=yes": f"db db-email {pagers}", "LeaderAlive": "heartbeat", "PagesAtRisk": ""})


def test_the_routes_to_merge_have_the_same_parts(binary, tmp_path):
    init_with(binary, tmp_path, notify=[HOOK, MAIL], owners=[owner("db", "team=db", warnings=[HOOK])],
              **{"existing-alertmanagers": ["http://am.example:9093"]})
    path = tmp_path / "setup/alertmanager/routes.yml"
    path.write_text(path.read_text().replace("\nroute:\n", "\nroute:\n  receiver: quorum-nobody\n"))
    expect_routes(path, {"ServerDown": "quorum-pager quorum-pager-email", "ServerSlow": "quorum-tickets quorum-tickets-email",
                         "ServerSlow team=db": "quorum-db-warnings"})


def test_a_matcher_gets_the_name_that_its_label_has_in_alerts(binary, tmp_path):
    owners = [owner("db", "role=db"), owner("web", "job=~web.*"), owner("own", "job=quorum", "cluster=~def.*", "member=x")]
    machine, said = init_with(binary, tmp_path, owners=owners)
    assert 'The owner db matches exported_role="db"' in said and "owner own" not in said
    expect_routes(machine / ROUTES, {"ServerDown exported_role=db": "db", "ServerDown job=quorum exported_job=web1": "web",
                                     "ServerDown job=quorum cluster=default member=x": "own"})


def test_a_matcher_that_will_not_match_is_a_warning(binary, tmp_path):
    doubts = {"team='web'": "quotes", "team=a|b": "as text", "team=~db*": "write .*", "team=~*db": "no regular expression",
              "__meta_x=1": "no alert has", "severity=warning": "no page has", "alertname=QuorumNodeDown": "only the pages about targets",
              "rack=1 rack=2": "must also match", "rack=1 rack=2 row=3": "comes first"}
    _, said = init_with(binary, tmp_path, owners=[owner(f"o{number}", *text.split()) for number, text in enumerate(doubts)])
    for number, words in enumerate(doubts.values()):
        assert any(line.startswith("Warning:") and f"owner o{number} " in line and words in line for line in said.splitlines()), said


@pytest.mark.parametrize("labels", ["env=prod, site=x", ["env=prod", "site=x"]])
def test_generated_settings_are_merged_or_follow(binary, tmp_path, labels):
    machine, said = init_with(binary, tmp_path, "abc", settings={"alert.label": labels, "cluster.listen-address": ":7000"},
                              **{"machine-settings": {"c": {"cluster.listen-address": ":7001"}}})
    text = (machine / NODE).read_text()
    assert '["job=quorum", "cluster=default", "env=prod", "site=x"]' in text and '["a=a:7000", "b=b:7000", "c=c:7001"]' in text
    assert "10311" not in text + (machine / "install").read_text() and "Warning" not in said


def test_an_update_says_what_a_setting_replaces(binary, tmp_path):
    settings = {"alert.label": "job=mine", "alert.alertmanager": "http://am.example:9093", "watch.file": "/srv/list.yml"}
    _, said = init_with(binary, tmp_path, settings=settings, alertmanager={"flags": ["--web.listen-address=:9000"]})
    for lost in ["job=quorum.", "https://localhost:9093.", "/etc/quorum-exporter/targets.yml."]:
        assert f"replaces the generated {lost}" in said
    assert "off port 9093" in said
