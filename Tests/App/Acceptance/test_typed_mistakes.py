"""What people mistype is named, by `check-config`, by the commands and in a running node's log."""

import json
import os
import re
import shutil
import subprocess
from datetime import UTC, datetime

import pytest
from abilities import need_mounts
from programs import ROOT, eventually, free_addresses


def check_config(binary, directory, files, *flags):
    for name, text in files.items():
        (directory / name).write_text(text)
    result = subprocess.run([binary, "check-config", "--storage.path=data", *flags], cwd=directory, capture_output=True, text=True)
    return result.stdout + result.stderr


def test_check_config_without_options_checks_the_installed_service(binary, tmp_path):
    need_mounts()
    etc = tmp_path / "etc"
    for directory in ["etc/systemd/system", "etc/default", "etc/quorum-exporter", "lib"]:
        (tmp_path / directory).mkdir(parents=True)
    (etc / "passwd").write_text("quorum-exporter:x:990:990::/:/bin/false\n")
    shutil.copy(ROOT / "packaging/quorum-exporter.service", etc / "systemd/system")
    configuration, defaults = shutil.copy(ROOT / "packaging/config.yml", etc / "quorum-exporter"), etc / "default/quorum-exporter"

    def check(*words, **variables):
        script = 'mount --bind etc /etc && mount --bind lib /var/lib && exec "$@"'
        result = subprocess.run(["unshare", "--mount", "sh", "-c", script, "-", binary, "check-config", *words], cwd=tmp_path,
                                env=os.environ | variables, capture_output=True, text=True)
        return f"{result.returncode} {result.stdout}{result.stderr}"
    assert re.match(r"0 ok: .*\nchecked the installed service: .*/etc/quorum-exporter/config.yml\n$", check())

    (etc / "targets.yml").write_text("[]")
    defaults.write_text('ARGS=""\nQUORUM_CLUSTER_NAME=east\nARGS="--watch.file /etc/targets.yml"\n')
    assert " of east bootstraps a cluster of its own, and probes 0 targets" in check()
    (etc / "targets.yml").chmod(0o600)
    assert re.match("2 /etc/targets.yml.*Permission denied", check())

    with open(configuration, "a") as file:
        file.write("nonsense: 1\n")
    assert re.match(r"2 /etc/quorum-exporter/config.yml:\d+:1: nonsense", check())
    assert "nonsense" in check("--json")
    assert check("--log.level=info").startswith("0 ok")
    assert re.match("0 ok.*\nwarning: the installed service was not checked.*QUORUM_LOG_LEVEL", check(QUORUM_LOG_LEVEL="info"))


@pytest.mark.parametrize(("labels", "flags", "advice"), [
    ("module: http_2xx, quorum_slow_above: 10s", [], "fails after 5s, so a slow response counts as down. Raise the label __watch"),
    ("module: http_2xx", ["--watch.slow-above=5s"], "--watch.slow-above is 5s"),
    ("module: web, quorum_slow_above: 4s, __watch_timeout__: 9s", ["--probe.config-file=m.yml"], 'the timeout of the module "web"'),
    ("module: tcp_connect", ["--watch.slow-above=10s"], None),
    ("module: http_2xx, quorum_slow_above: off", ["--watch.slow-above=10s"], None),
])
def test_a_threshold_beyond_the_timeout_gets_a_warning(binary, tmp_path, labels, flags, advice):
    files = {"t.yml": f"- {{targets: ['a.test:1'], labels: {{{labels}}}}}", "m.yml": "modules: {web: {prober: http, timeout: 3s}}"}
    shown = check_config(binary, tmp_path, files, "--watch.file=t.yml", *flags)
    assert shown.startswith("ok") and (advice in shown if advice else "warning" not in shown), shown


def test_the_manuals_threshold_gets_none(binary, tmp_path):
    example = re.search(r"```yaml\n(.*?)```", (ROOT / "docs/warnings.md").read_text(), re.DOTALL)[1]
    assert re.fullmatch("ok: .*1 http_2xx\n", check_config(binary, tmp_path, {"t.yml": example}, "--watch.file=t.yml"))


def test_a_client_file_in_alertmanagers_form_says_what_to_remove(binary, tmp_path):
    files = {"c.yml": "http_config:\n  basic_auth: {username: a, password: b}\n"}
    shown = check_config(binary, tmp_path, files, "--alert.alertmanager=http://127.0.0.1:1", "--alert.alertmanager-config-file=c.yml")
    assert shown == 'c.yml:1:1: "http_config" is not a known key in the file; remove it, and move the keys below it one level up\n'


@pytest.mark.parametrize(("words", "advice"), [
    ("db1 --at 2027-03-01 02:00 --reason x", 'write "2027-03-01 HH:MM" with the quotes'),
    ("--label a=b --at 2027-03-01 02:00 --reason x", 'write "2027-03-01 HH:MM" with the quotes'),
    ("db1 --reason new disk", "A value with spaces needs quotes"),
    ("--label a=b --reason new disk", '"disk" was taken for a name'),
])
def test_a_value_without_its_quotes_is_named(binary, tmp_path, words, advice):
    command = [binary, "maintenance", "on", "--storage.path=absent", "--for=1h", *words.split()]
    result = subprocess.run(command, cwd=tmp_path, capture_output=True, text=True)
    assert result.returncode == 2 and advice in result.stderr, result.stderr


@pytest.mark.parametrize(("words", "hint"), [
    ("transfer-leadership b", "--to <name>"), ("events db1", "--target <name>"), ("events --since yesterday 22:00", "needs quotes"),
])
def test_a_name_without_its_option_gets_a_hint(binary, tmp_path, words, hint):
    result = subprocess.run([binary, *words.split(), "--storage.path=absent"], cwd=tmp_path, capture_output=True, text=True)
    assert result.returncode == 2 and hint in result.stderr.splitlines()[0], result.stderr


@pytest.mark.parametrize(("prober", "options", "is_variable"), [
    ("http", {"basic_auth": {"username": "u", "password": "${SHOP_PASSWORD}"}}, True), ("http", {"bearer_token": "$SHOP_TOKEN"}, True),
    ("http", {"headers": {"Authorization": "Bearer ${SHOP_TOKEN}"}}, True),
    ("http", {"bearer_token": "$ecret$", "fail_if_body_not_matches_regexp": ["ok$"]}, False),
    ("tcp", {"query_response": [{"expect": "PING (?P<id>.*)", "send": "PONG ${id}"}]}, False),
])
def test_a_variable_in_a_module_gets_advice_without_its_value(binary, tmp_path, prober, options, is_variable):
    files = {"m.yml": json.dumps({"modules": {"shop": {"prober": prober, prober: options}}})}
    shown = check_config(binary, tmp_path, files, "--strict", "--probe.config-file=m.yml")
    assert ("variables are not expanded" in shown) == is_variable and "SHOP_" not in shown and "ok: " in shown, shown


def test_a_running_node_names_what_has_no_effect(start_cluster, tmp_path):
    (address,) = free_addresses(1)
    labels = {"member": "db1", "team": "db", "module": "http_2xx", "quorum_slow_above": "10s", "quorum_public": "maybe"}
    (tmp_path / "t.json").write_text(json.dumps([{"targets": [address], "labels": labels}]))
    in_half_a_year = [{"months": [str((datetime.now(UTC).month + 5) % 12 + 1)], "days_of_month": ["1"]}]
    windows = [{"reason": team, "labels": {"team": team}, "time_intervals": in_half_a_year} for team in ["db", "bd"]]
    (tmp_path / "w.yml").write_text(json.dumps({"windows": windows}))
    cluster = start_cluster("--watch.file=t.json", "--maintenance.file=w.yml", names="a")
    about_list = ["quorum_public is ignored", "a probe fails after 5s"]

    def is_told():
        assert all(words in cluster.log() for words in [*about_list, "which is for targets with team=bd"])
        assert re.findall("warning: .*", cluster.succeed("maintenance", "list")) == ["warning: there are no targets with team=bd"]
    eventually(is_told, pause=0.2)
    applied = cluster.run("watch", "apply", "--dry-run", "t.json")
    assert all(words in applied.stderr for words in about_list), applied.stderr
    assert 'did you mean "db1"?' in cluster.run("watch", "show", "db0").stderr
    assert "db1" in cluster.succeed("watch", "list", "--label", 'team="db"')


@pytest.mark.parametrize(("word", "is_meant"), [("list", False), ("lst", False), ("tets", True)])
def test_only_a_typo_of_it_suggests_the_command_that_pages(binary, word, is_meant):
    result = subprocess.run([binary, "alerts", word], capture_output=True, text=True)
    assert result.returncode == 2 and ("did you mean 'quorum-exporter alerts test'" in result.stderr) == is_meant, result.stderr


@pytest.mark.parametrize("key, prefix, command", [
    ("probe.config-file", "", "serve"), ("probe.config-file", "", "check-config"), ("web.config.file", "", "serve"),
    ("maintenance.file", "", "serve"), ("watch.file", "icmp=", "check-config")])
def test_a_relative_path_in_the_configuration_says_where_it_has_led(binary, tmp_path, key, prefix, command):
    def run():
        words = [binary, command, "--config.file=etc/config.yml", "--storage.path=data", f"--web.listen-address={free_addresses(1)[0]}"]
        result = subprocess.run(words, cwd=tmp_path, capture_output=True, text=True, timeout=150)
        assert result.returncode == 2, result
        # The log escapes quotes.
        return result.stderr.replace('\\"', '"')

    (tmp_path / "etc").mkdir()
    (tmp_path / "etc/config.yml").write_text(f"{key}: {prefix}own.yml\n")
    tried = f'etc/config.yml:1:{len(key) + 3}: {key}: "{tmp_path}/own.yml" does not exist; a relative path begins at the working directory'
    assert tried in (output := run()) and "beside" not in output
    (tmp_path / "etc/own.yml").write_text("{}")
    assert f'{tried}. For the file beside this configuration, write "{prefix}{tmp_path}/etc/own.yml"' in run()


def test_a_second_value_of_an_option_does_not_replace_the_first(binary, tmp_path):
    command = [binary, "notice", "add", "Slow", "--target", "Orders", "--target", "Payments", "--storage.path=absent"]
    result = subprocess.run(command, cwd=tmp_path, capture_output=True, text=True)
    assert result.returncode == 2 and "'--target' is given twice" in result.stderr, result.stderr
