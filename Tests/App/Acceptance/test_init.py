"""What `quorum-exporter init` writes. Tests/App/Deployment/check_guide.py runs its installer."""

import json
import random
import re
import socket
import ssl
import stat
import subprocess

import pytest
from alertmanagers import HURRIED, Webhook
from programs import ROOT, eventually, start
from receivers import Services

SLACK = "https://hooks.slack.com/services/T0/B0/s3cret"
AWKWARD = "https://me:s3cret@hooks.example:8443/a'b/%20:*&!|,[x]?k=$v#f"
SWITCH = "https://switch.example/s3cret"
ROUTES = "etc/prometheus/alertmanager.yml"


def attempt(directory, *command):
    return subprocess.run(command, cwd=directory, capture_output=True, text=True, timeout=150, umask=0)


def succeed(directory, *command):
    result = attempt(directory, *command)
    assert result.returncode == 0, result.stdout + result.stderr
    return result.stdout + result.stderr


def relocate(machine):
    """Makes the files of a machine work where they are."""
    for path in [*machine.glob("etc/quorum-exporter/*.yml"), *machine.glob("etc/default/*")]:
        path.write_text(path.read_text().replace("/etc/", f"{machine}/etc/").replace("/var/lib/quorum-exporter", f"{machine}/store"))
    return f"--config.file={machine}/etc/quorum-exporter/config.yml"


@pytest.mark.parametrize(("machines", "names", "flags"), [
    ("a.example", "a", []),
    ("a.example. B.example no=c.example", "a b no", ["--notify", SLACK, "--heartbeat", SWITCH, "--cluster.name=007"]),
    ("mon.eu.example mon.us.example prometheus.example 192.0.2.1 [2001:db8::1]",
     "mon.eu.example mon.us.example prometheus.example 192.0.2.1 2001-db8--1", ["--notify", AWKWARD]),
    ("a b c d e f g", "a b c d e f g", ["--notify", AWKWARD, "--notify-format=slack"]),
])
def test_the_files_pass_their_checks_and_keep_their_secrets(binary, tmp_path, machines, names, flags):
    said, setup = succeed(tmp_path, binary, "init", *machines.split(), *flags), tmp_path / "setup"
    assert "s3cret" not in said and ("Nobody is notified" in said) == (not flags)
    assert re.findall(r"(?m)^  (\d+) ", said) == ["10310", "10311", "9093", "9094"][:3 if names == "a" else 4]
    always = {"ca", "ca.fingerprints", "prometheus", "secrets", "setup.yml", ".generated", ".gitignore"}
    assert {path.name for path in setup.iterdir()} == {*names.split(), *always}

    texts = {path: path.read_text() for path in setup.rglob("*") if path.is_file()}
    keys = [text for text in texts.values() if "PRIVATE KEY" in text]
    assert len(keys) == len(set(keys))
    secret = {*setup.glob("secrets/*.url"), *(setup / name / ROUTES for name in names.split())}
    assert {path for path, text in texts.items() if "s3cret" in text} == (secret if flags else set())
    for path in [setup, *setup.iterdir(), *(path for path, text in texts.items() if re.search("s3cret|PRIVATE KEY", text))]:
        assert stat.S_IMODE(path.stat().st_mode) & 0o077 == 0, path

    name = names.split()[-1]
    checked = succeed(tmp_path, binary, "check-config", relocate(setup / name))
    assert f"ok: member {name} of " in checked and "alerts and warnings" in checked
    assert [path.parts[-4] for path in setup.rglob("targets.yml")] == names.split()[:1]
    assert all(line.endswith("lists no targets") for line in checked.splitlines() if line.startswith("warning:"))
    assert "1 templates" in succeed(setup / name, "amtool", "check-config", ROUTES)
    routes = re.sub(r"(?m)^ *#.*\n", "", texts[setup / name / ROUTES])
    assert routes.count("slack_configs") == routes.count("quorum.text") == (2 if {SLACK, "--notify-format=slack"} & {*flags} else 0)
    assert routes.count(SWITCH) == flags.count(SWITCH) and (not flags or routes.count(f'"{flags[1]}"') == 2)
    assert texts[setup / name / "etc/prometheus/alertmanager.tmpl"] == (ROOT / "rules/alertmanager.tmpl").read_text()
    assert texts[setup / "prometheus/quorum.rules.yml"] == (ROOT / "rules/quorum.rules.yml").read_text()
    dashboards = {path.name: path.read_text() for path in ROOT.glob("grafana/*.json")}
    assert {path.name: texts[path] for path in setup.glob("prometheus/*.json")} == dashboards and "dashboards" in said
    succeed(setup / "prometheus", "promtool", "check", "config", "prometheus.yml")


def test_an_existing_alertmanager_gets_routes_that_leave_other_alerts_alone(binary, tmp_path):
    urls = ["http://am1.example:9093", "https://am2.example/alerts"]
    said = succeed(tmp_path, binary, "init", "a.example", "--notify", SLACK, *(f"--alertmanager={url}" for url in urls))
    setup = tmp_path / "setup"
    assert "routes.yml" in said and "9093" not in said and not (setup / "a/etc/prometheus").exists()
    assert ", ".join(urls) in succeed(tmp_path, binary, "check-config", relocate(setup / "a"))
    succeed(setup / "prometheus", "promtool", "check", "config", "prometheus.yml")

    routes = (setup / "alertmanager/routes.yml").read_text()
    merged = routes.replace("\nroute:\n", "\nroute:\n  receiver: pager\n").replace("\nreceivers:\n", "\nreceivers:\n  - name: pager\n")
    (setup / "alertmanager/merged.yml").write_text(merged)
    assert "1 templates" in succeed(setup / "alertmanager", "amtool", "check-config", "merged.yml")
    for labels, receiver in [("alertname=DiskFull severity=critical", "pager"), ("alertname=QuorumServerDown", "quorum-pager"),
                             ("alertname=QuorumServerSlow", "quorum-tickets"), ("alertname=QuorumLeaderAlive", "quorum-heartbeat")]:
        succeed(setup / "alertmanager", "amtool", "config", "routes", "test", "--config.file=merged.yml", f"--verify.receivers={receiver}",
                *labels.split())


@pytest.mark.parametrize(("words", "message"), [
    ("a b", "2 machines"), ("a b A", "given twice"), ("a:10311", "without a port"), ("a';id", "not a machine"), ("ca", "NAME=ca"),
    ("localhost b c", "loopback"), ("a..example", "not a machine"), ("a --update", "setup.yml"),
    ("..=a", "cannot name a member"), (f"a b {SLACK}", "follows --notify"), ("a --notify hooks.example/s3cret", "not a URL"),
    ('a --notify https://h/s3cret"', "percent-encoded"), ("a --heartbeat https://h/s3cret{{", "percent-encoded"),
    ("a --notify https://h/s3cret\n", "percent-encoded"), ("a --notify https:///s3cret", "no usable host"),
    (f"a --notify {SLACK} --heartbeat {SLACK}", "same as --notify"), ("a --notify-format slack", "no effect"),
    ("a --alertmanager http://me:s3cret@h", "alertmanager-config-file"), ('a --cluster.name x"', "not a name"),
])
def test_bad_input_is_named_and_writes_nothing(binary, tmp_path, words, message):
    result = attempt(tmp_path, binary, "init", *words.split(" "))
    assert result.returncode == 2 and message in result.stderr and "s3cret" not in result.stderr
    assert not list(tmp_path.iterdir())


def test_a_url_is_refused_or_alertmanager_accepts_it(binary, tmp_path):
    draw, accepted = random.Random(1), []
    for number in range(6):
        url = "https://hooks.example/" + "".join(draw.choices("a0/?#&=%:@'*!|,;[]$~^\\\" ", k=5))
        status = attempt(tmp_path, binary, "init", "a", "--notify", url, "--output", str(number)).returncode
        assert status in (0, 2)
        accepted += [f"{number}/a/{ROUTES}"] * (status == 0)
    assert 0 < len(accepted) < 6
    succeed(tmp_path, "amtool", "check-config", *accepted)


def test_nothing_is_overwritten(binary, tmp_path):
    (tmp_path / "notes").write_text("mine")
    for output in [".", "notes"]:
        result = attempt(tmp_path, binary, "init", "a", "--output", output)
        assert result.returncode == 1 and "overwrites nothing" in result.stderr
    assert {path.name: path.read_text() for path in tmp_path.iterdir()} == {"notes": "mine"}


def test_three_machines_page_and_admit_only_their_own(binary, network, cleanup, tmp_path):
    webhook, services, setup = Webhook(cleanup), Services(cleanup), tmp_path / "setup"
    hosts = {name: f"127.0.0.{number}" for number, name in enumerate("abc", 11)}
    succeed(tmp_path, binary, "init", *map("=".join, hosts.items()), "--notify", webhook.url, "--heartbeat", services.url + "/switch")
    (setup / "a/etc/quorum-exporter/targets.yml").write_text("- {targets: ['http://127.0.0.1:9/'], labels: {member: dead}}")
    for name, host in hosts.items():
        machine = setup / name
        configuration, routes = relocate(machine), (machine / ROUTES).read_text()
        for old, new in HURRIED.items():
            routes = routes.replace(old, new)
        (machine / ROUTES).write_text(routes)
        flags = succeed(machine, "sh", "-c", ". etc/default/prometheus-alertmanager; echo $ARGS").replace("0.0.0.0", host).split()
        start(cleanup, machine, "alertmanager", *network.launcher, "prometheus-alertmanager", *flags, f"--config.file={ROUTES}",
              "--storage.path=data", f"--web.listen-address={host}:9093", "--cluster.settle-timeout=2s", "--cluster.reconnect-interval=1s")
        start(cleanup, machine, "node", *network.launcher, binary, "serve", configuration, f"--web.listen-address={host}:10310",
              f"--cluster.listen-address={host}:10311", f"--admin.socket=../{name}.socket", "--alert.for=0s", "--watch.interval=1s")
    webhook.wait_for("firing", "QuorumServerDown", "dead")

    def is_fed():
        assert "QuorumLeaderAlive" in str(services.messages["switch"])
    eventually(is_fed)

    def command(*words):
        return eventually(lambda: succeed(setup, binary, *words, "--admin.socket=a.socket"))
    assert command("alerts", "test").count("accepted") == 3
    command("alerts", "silence", "dead", "--for=1h", "--reason=known")

    def shares_the_silence():
        amtool = [*network.launcher, "amtool", f"--alertmanager.url=https://{hosts['c']}:9093", "--output=json",
                  f"--http.config.file={setup}/c/etc/quorum-exporter/alertmanager-client.yml"]
        assert len(json.loads(succeed(setup, *amtool, "cluster", "show"))["peers"]) == 3
        assert [one["comment"] for one in json.loads(succeed(setup, *amtool, "silence", "query"))] == ["known"]
    eventually(shares_the_silence)

    def shake_hands(port, key):
        context = ssl.create_default_context(cafile=setup / f"ca/{'alertmanager' if port == 9093 else 'gossip'}/authority.pem")
        # In TLS 1.3, the client's handshake ends before the server has judged its certificate.
        context.maximum_version = ssl.TLSVersion.TLSv1_2
        if key:
            context.load_cert_chain(setup / f"{key}.pem", setup / f"{key}.key")
        with socket.create_connection((hosts["a"], port), timeout=60) as connection:
            context.wrap_socket(connection, server_hostname=hosts["a"] if port == 9093 else "alertmanager-gossip").close()
    keys = {9093: "prometheus/alertmanager-client", 9094: "b/etc/prometheus/alertmanager-tls/gossip"}
    for port, own in keys.items():
        shake_hands(port, own)
        for other in {None, "b/etc/quorum-exporter/member", "b/etc/prometheus/alertmanager-tls/api", *keys.values()} - {own}:
            with pytest.raises(ssl.SSLError, match="ALERT"):
                shake_hands(port, other)
