"""`check-config --strict` fails for what has no effect, and not for advice or for what only this machine lacks."""

import json
import subprocess
from collections.abc import Callable
from pathlib import Path

import pytest

MODULES = """modules:
  private: {prober: http, http: {bearer_token_file: /nonexistent/token}}
  quic: {prober: http, http: {enable_http3: true, enable_http2: false}}
"""
WINDOW = "windows: [{reason: patching, labels: {team: nobody}, time_intervals: [{weekdays: [monday], location: UTC}]}]"


def group(labels, target="http://shop.example/"):
    return f"- targets: ['{target}']\n  labels: {{{labels}}}\n"


@pytest.fixture
def check(binary, tmp_path):
    def run(targets, *flags):
        for name, text in {"targets.yml": targets, "modules.yml": MODULES, "windows.yml": WINDOW}.items():
            (tmp_path / name).write_text(text)
        command = [binary, "check-config", "--json", "--watch.file=targets.yml", *flags]
        result = subprocess.run(command, cwd=tmp_path, capture_output=True, text=True)
        return result.returncode, json.loads(result.stdout)
    return run


@pytest.mark.parametrize(("targets", "flags", "kind", "position"), [
    (group("member: api") + group("member: api", "http://other.example/"), [], "entry_ignored", "targets.yml:3:13"),
    (group("quorum_alert_for: 10"), [], "entry_ignored", "targets.yml:2:12"),
    (group("quorum_alert_for: 25h"), [], "entry_ignored", "targets.yml:2:12"),
    (group("quorum_depends_on: nobody"), [], "label_ignored", None),
    (group("module: privat"), ["--probe.config-file=modules.yml"], "targets_unknown", None),
    (group("module: quic"), ["--probe.config-file=modules.yml"], "targets_unknown", None),
    (group("team: db"), ["--maintenance.file=windows.yml"], "window_ignored", None),
])
def test_what_has_no_effect_fails_only_with_the_flag(check, targets, flags, kind, position):
    assert check(targets, *flags)[0] == 0
    status, output = check(targets, "--strict", *flags)
    assert (status, output["ok"]) == (2, False)
    assert [(one["kind"], one.get("position")) for one in output["findings"] if one["level"] != "advice"] == [(kind, position)]


@pytest.mark.parametrize(("targets", "words"), [
    (group("team: db"), "has no module"),
    (group("module: tcp_connect", "db.example"), "has no port, so the probe is a connection to port 80"),
    (group("quorum_status: 200-399, quorum_body_not: error"), "quorum_follow_redirects"),
    ("- targets: ['http://shop.example/']\n  labels:\n    quorum_body_not: >\n      error\n", "ends with a line feed"),
    (group("quorum_body_not: '*** ERROR ***'"), "no wildcard"),
    (group("quorum_body_not: '(?i)error|fatal'"), "no regular expression"),
    (group("rack: r1") + group("rack: r2"), "The first one counts"),
    (group("quorum_probers: 'a,b'"), "no initial voter"),
])
def test_advice_is_listed_and_passes(check, targets, words):
    status, output = check(targets, "--strict")
    assert status == 0 and [one for one in output["findings"] if one["kind"] == "advice" and words in one["text"]]


@pytest.mark.parametrize("user", ["window", "parent"])
@pytest.mark.parametrize(("name", "labels", "status"), [
    ("db:1", ["team: lab", "team: shop"], 2),
    ("db:1", ["team: lab", "team: shop, module: icmp"], 2),
    ("db:1", ["team: lab", "team: lab, module: icmp"], 0),
    ("lab", ["team: lab, member: lab", "team: shop, member: shop"], 0),
])
def test_a_name_that_several_owners_share_fails_only_with_the_flag(check, tmp_path, user, name, labels, status):
    targets, flags = "".join(group(one, "db:1") for one in labels), []
    if user == "parent":
        targets += group(f"quorum_depends_on: '{name}'")
    else:
        (tmp_path / "own.yml").write_text(WINDOW.replace("team: nobody", f"member: '{name}'"))
        flags = ["--maintenance.file=own.yml"]
    found, output = check(targets, "--strict", *flags)
    assert (check(targets, *flags)[0], found) == (0, status)
    assert ["its own label member" in error for error in output["errors"]] == ([True] if status else [])


@pytest.mark.parametrize(("options", "status", "words"), [
    ("http: {valid_http_versions: [HTTP/2]}", 2, "no response matches"),
    ("tcp: {tls: true}", 2, "another prober"),
    ("http: {check_revoked: true}", 2, "is ignored"),
    ("http: {headers: {Accept-Encoding: gzip}, fail_if_body_matches_regexp: [error]}", 0, "never fails"),
    ("http: {headers: {Accept-Encoding: gzip}, compression: gzip, fail_if_body_matches_regexp: [error]}", 0, ""),
    ("http: {headers: {Accept-Encoding: 'gzip;q=0'}, fail_if_body_matches_regexp: [error]}", 0, ""),
])
def test_a_module_fails_only_for_an_entry_without_effect(check: Callable, tmp_path: Path, options: str, status: int, words: str) -> None:
    (tmp_path / "own: 1.yml").write_text(f"modules:\n  own: {{prober: http, {options}}}")
    arguments = [group("module: own, quorum_body: 'Home | Shop'"), "--probe.config-file=own: 1.yml"]
    found, output = check(*arguments, "--strict")
    assert (check(*arguments)[0], found) == (0, status)
    remarks = [(one["level"], one["position"].rsplit(":", 1)[0], words in one["text"]) for one in output["findings"]]
    assert remarks == ([("advice", "own: 1.yml:2", True)] if words else [])


@pytest.mark.parametrize(("module", "label", "words"), [
    ("http, http: {method: HEAD}", "quorum_body_not: error", "sees an empty body"),
    ("http, http: {method: HEAD, fail_if_body_matches_regexp: [error]}", "team: db", "see an empty one"),
    ("http, http: {method: HEAD}", "quorum_status: 200", ""),
    ("http", "quorum_fallback_warning: 'on'", "only built-in modules"),
    ("tcp, tcp: {tls_config: {server_name: db}}", "team: db", "no effect without tls"),
    ("tcp, tcp: {tls_config: {server_name: db}, query_response: [{starttls: true}]}", "team: db", ""),
    ("grpc, grpc: {tls_config: {server_name: db}}", "team: db", "no effect without tls"),
    ("dns, dns: {query_name: db, tls_config: {server_name: db}}", "team: db", "no effect without dns_over_tls"),
])
def test_what_cannot_work_with_its_module_gets_advice(check: Callable, tmp_path: Path, module: str, label: str, words: str) -> None:
    (tmp_path / "own.yml").write_text(f"modules:\n  own: {{prober: {module}}}")
    status, output = check(group(f"module: own, {label}", "db.example:53"), "--probe.config-file=own.yml", "--strict")
    assert status == 0 and [(one["level"], words in one["text"]) for one in output["findings"]] == ([("advice", True)] if words else [])


@pytest.mark.parametrize(("parent", "child", "usual", "warns"), [
    ("quorum_alert_for: 61s", "", "30s", True), ("quorum_alert_for: 60s", "", "30s", False), ("quorum_alert_for: 10m", "", "10m", False),
    ("quorum_alert_for: 1d", "quorum_alert_for: 24h", "30s", False), ("", "quorum_alert_for: 0s", "5m", True),
    ("", "quorum_alert_for: 0s", "30s", False),
])
def test_a_parent_that_would_page_after_its_targets_gets_advice(check: Callable, parent: str, child: str, usual: str, warns: bool) -> None:
    children = "".join(group(f"module: http_2xx, quorum_depends_on: gateway, {child}", f"http://shop.example/{n}") for n in range(50))
    status, output = check(group(f"module: http_2xx, member: gateway, {parent}") + children, f"--alert.for={usual}", "--strict")
    assert status == 0 and ["can page before its parent" in one["text"] for one in output["findings"]] == [True] * warns


def test_much_advice_hides_no_entry_without_effect(check: Callable) -> None:
    advice = "".join(group("module: private", f"http://shop.example/{number}?token=a") for number in range(30))
    flags = ["--strict", "--probe.config-file=modules.yml"]
    assert [check(advice + more, *flags)[0] for more in ["", group("module: private, __scheme__: https")]] == [0, 2]


@pytest.mark.parametrize(("targets", "flags", "position"), [
    ("- target: [a]\n", [], "1:3"), ("# Generated.\n", [], "1:1"), (group("quorum_jsn: body.ok"), [], "2:12"),
    (group("module: htp_2xx"), [], "2:12"), (group("module: billing"), [], "2:12"), (group("__param_target: other.example"), [], "2:12"),
    (group("quorum_status: 200", "db.example:5432"), [], "1:13"),
    (group("module: icmp, quorum_body: ok", "db.example"), ["--probe.config-file=modules.yml"], "1:13"),
])
def test_an_error_has_its_kind_and_position(check, targets, flags, position):
    status, output = check(targets, *flags)
    errors = [(one["kind"], one["position"]) for one in output["findings"] if one["level"] != "advice"]
    assert (status, errors) == (2, [("list_refused", f"targets.yml:{position}")])


def test_what_only_this_machine_lacks_is_ignored(check):
    node = ["--probe.config-file=modules.yml", "--storage.path=/proc/none", "--web.config.file=/nonexistent/web.yml",
            *(f"--cluster.tls-{part}=/nonexistent/{part}" for part in ["certificate", "key", "authority"])]
    targets = group("module: private") + group("module: icmp", "router.example")
    assert check(targets, *node)[0] == 2
    assert check(targets, "--strict", *node)[0] == 0
    for wrong in ["--watch.interval=soon", "--web.listen-address=nonsense"]:
        assert check(targets, "--strict", *node, wrong)[0] == 2
    assert check(targets + group("quorum_jsn: x", "http://api.example/"), "--strict", *node)[0] == 2


def test_the_host_name_of_this_machine_is_ignored(check, tmp_path):
    (tmp_path / "config.yml").write_text(
        "cluster: {initial-members: [one=one.example:10311, two=two.example:10311], listen-address: ':10311', allow-plaintext: true}")
    assert check(group("team: db"), "--config.file=config.yml")[0] == 2
    assert check(group("team: db"), "--strict", "--config.file=config.yml")[0] == 0
    assert check(group("team: db"), "--strict", "--config.file=config.yml", "--cluster.member=three")[0] == 2


def test_a_store_that_cannot_be_looked_at_is_not_ignored(check, tmp_path):
    """A loop of links stands for a missing permission, which root would not notice."""
    (tmp_path / "loop").symlink_to("loop")
    assert check(group("team: db"), "--strict", "--storage.path=loop")[0] == 2
    assert check(group("team: db"), "--strict", "--storage.path=modules.yml/store")[0] == 0


@pytest.mark.parametrize(("parent", "severity", "status", "words"), [
    ("Main gateway", "critical", 2, 'so write "gateway-7"'), ("'192.0.2.1:22'", "critical", 2, 'so write "gateway-7"'),
    ("192.0.2.1", "critical", 2, 'did you mean "gateway-7"?'), ("gatway-7", "critical", 2, 'did you mean "gateway-7"?'),
    ("[gateway-7, other]", "critical", 2, "only one parent"), ("'gateway-7,other'", "critical", 2, "only one parent"),
    ("gateway-7, other", "critical", 2, "only one parent"), ("gateway-7", "warning", 0, 'the parent "gateway-7" does not page'),
])
def test_a_parent_that_withholds_nothing_gets_its_cure(check, parent, severity, status, words):
    gateway = group(f"member: gateway-7, quorum_title: Main gateway, severity: {severity}", "192.0.2.1:22")
    found, output = check(gateway + group(f"quorum_depends_on: {parent}"), "--strict")
    assert found == status and json.dumps(words)[1:-1] in json.dumps(output), output
