"""How `init` reads `--notify`. Nothing here starts an Alertmanager, because the URLs name the real services."""

import random
import re
import subprocess

import pytest

from generated import alertmanager_minor, init
from programs import bundled

ROUTES = "etc/prometheus/alertmanager.yml"
MAIL = "smtp://me@shop.example:s3cret@mail.example?to=ann@shop.example"
TELEGRAM = "https://api.telegram.org/bot1:s3cret/sendMessage?chat_id=-100"
TEAMS = "https://default1.environment.api.powerplatform.com:443/workflows/1/triggers/manual/paths/invoke?sig=s3cret"


def attempt(directory, *command):
    return subprocess.run(command, cwd=directory, capture_output=True, text=True, timeout=150)


def pager(machine):
    """With its parts for mail and Telegram."""
    return re.search(r"(?s)  - name: pager\n(.*?)  - name: tickets", (machine / ROUTES).read_text())[1]


def test_a_service_is_known_by_its_url(binary, tmp_path):
    machine = init(binary, tmp_path, "a", *(f"--notify={text}" for text in [
        MAIL, "https://discord.com/api/webhooks/1/s3cret", TELEGRAM, "pagerduty:s3cret", "https://ntfy.sh/s3cret/",
        "https://events.eu.pagerduty.com/integration/other/enqueue", "https://discord.com/api/webhooks/1/s3cret/slack",
        "https://ntfy.sh/s3cret?template=alertmanager", "https://notdiscord.com/"]))
    lists = re.findall(r"(?m)^    (\w+)_configs:\n((?:      .*\n)+)", pager(machine))
    assert [(name, items.count("      - ")) for name, items in lists] == [
        ("discord", 2), ("pagerduty", 2), ("slack", 1), ("webhook", 2), ("email", 1), ("telegram", 1)]
    for line in ['smarthost: "mail.example:587"', 'api_url: "https://api.telegram.org"', '"https://ntfy.sh/s3cret?tpl=1&',
                 'routing_key: other\n        url: "https://events.eu.pagerduty.com/v2/enqueue"']:
        assert line in pager(machine)
    assert attempt(machine, "amtool", "check-config", ROUTES).returncode == 0


@pytest.mark.parametrize(("words", "integrations"), [
    (f"--notify {MAIL} --notify https://chat.example/ --notify-format slack", "slack email"),
    ("--notify https://a.example/ --notify-format slack --notify https://b.example/t --notify-format ntfy", "slack discord"),
    ("--notify https://hooks.slack.com/x --notify-format webhook", "webhook"),
])
def test_a_format_finds_its_url(binary, tmp_path, words, integrations):
    assert re.findall(r"(\w+)_configs:", pager(init(binary, tmp_path, "a", *words.split()))) == integrations.split()


def test_each_format_is_printed_and_an_unlikely_one_is_a_warning(binary, tmp_path):
    flow = "https://prod-1.westus.logic.azure.com/workflows/1?sig=s3cret"
    for text, name in [(flow, "webhook"), ("teams+" + flow, "teams")]:
        said = attempt(tmp_path, binary, "init", "a", "--output", name, "--notify", text, "--notify", MAIL,
                       "--notify=pagerduty:s3cret").stdout
        assert f"go to: {name} at prod-1.westus.logic.azure.com, mail at mail.example, pagerduty\n" in said and "s3cret" not in said
        assert ("unlikely to take the format webhook. It looks like teams" in said) == ("Warning" in said) == (name == "webhook")


def test_the_example_has_the_same_settings(binary, tmp_path):
    written = pager(init(binary, tmp_path, "a", "--notify=https://hooks.slack.com/x", "--notify=https://hooks.example/"))
    example = re.findall(r"(?m)^    #     (?!channel)(.*)", bundled("rules/alertmanager.example.yml", {}))
    assert sorted(example) == sorted(re.findall(r"(?m)^        (.*)", written))


@pytest.mark.parametrize("text", [TEAMS, TELEGRAM + "&message_thread_id=7"])
def test_a_receiver_that_needs_a_newer_alertmanager_says_so(binary, tmp_path, text):
    said = attempt(tmp_path, binary, "init", "a", "--notify", text).stdout
    assert "needs Alertmanager 0.28 or later. With an older one, " in said and "s3cret" not in said
    assert (attempt(tmp_path / "setup/a", "amtool", "check-config", ROUTES).returncode == 0) == (alertmanager_minor() >= 28)


@pytest.mark.parametrize(("words", "message"), [
    ("https://shop.webhook.office.com/webhookb2/s3cret", "mail to the address of the channel"),
    ("mailto:s3cret@shop.example", "smtp://"), (MAIL.partition("?")[0], "needs recipients"), (MAIL + ",{{s3cret}}", "percent-encoded"),
    (MAIL + ",%7B%7Bs3cret%7D%7D@h", "needs recipients"), (MAIL.replace("me@shop.example", "me"), "needs one sender"),
    (MAIL.replace("s3cret", "s3cret/x"), "%2F"), (MAIL.replace(":s3cret", ""), "a user and a password"),
    (MAIL + "&tls=off", "without a password"), (MAIL.replace("smtp:", "smtps:").replace("?", ":587?"), "only on port 465"),
    (TELEGRAM.replace("-100", "@s3cret"), "chat_id=NUMBER"), ("pagerduty:", "no integration key"),
    ("https://ntfy.sh/", "not a topic"), (f"{MAIL} --notify {MAIL}", "given twice"), (f"{MAIL} --notify s3cret", "--notify number 2"),
    (f"{MAIL} --notify {TELEGRAM} --notify-format slack", "unclear"), (f"{MAIL} --notify-format irc", "allowed: slack, webhook, mail"),
    ("ntfy+https://h/s3cret --notify-format slack", "two different formats"),
    ("slack+https://h/s3cret --heartbeat https://h/s3cret", "same as --notify"),
])
def test_a_bad_receiver_is_named_without_its_secret(binary, tmp_path, words, message):
    result = attempt(tmp_path, binary, "init", "a", "--notify", *words.split())
    assert result.returncode == 2 and message in result.stderr and "s3cret" not in result.stderr
    assert not list(tmp_path.iterdir())


def test_a_damaged_receiver_is_refused_or_alertmanager_accepts_it(binary, tmp_path):
    draw, accepted = random.Random(1), []
    for number, text in enumerate([MAIL, TELEGRAM, "pagerduty:s3cret", "https://ntfy.sh/topic?p=5"] * 5):
        at = draw.randrange(8, len(text))
        text = text[:at] + draw.choice([*"a0/?#&=%:@'*,[]", "%0A", "%22", "%5C", "%FF", "%E2%80%A8", ""]) + text[at + draw.randrange(2):]
        status = attempt(tmp_path, binary, "init", "a", "--notify", text, "--output", str(number)).returncode
        assert status in (0, 2), text
        accepted += [f"{number}/a/{ROUTES}"] * (status == 0)
    checked = attempt(tmp_path, "amtool", "check-config", *accepted)
    assert 0 < len(accepted) < 20 and checked.returncode == 0, checked.stdout + checked.stderr


def test_the_last_of_seven_peers_sends_before_the_next_update(binary, tmp_path):
    """check_peers.py shows it with real Alertmanagers."""
    machine = init(binary, tmp_path, *"abcdefg")
    timeout = re.search(r"--cluster.peer-timeout=(\d+)s", (machine / "etc/default/prometheus-alertmanager").read_text())[1]
    intervals = re.findall(r"receiver: pager\n(?: {6}.*\n)*? {6}group_interval: (\d+)m", (machine / ROUTES).read_text())
    assert len(intervals) == 3 and 6 * int(timeout) < 60 * min(map(int, intervals))
