"""Neither an empty value, as a template writes it, nor a misspelt variable turns a protection off."""

import os
import subprocess

import pytest
from programs import HOST, eventually, request

TLS = "tls_server_config:\n  cert_file: cert\n  key_file: key\n"
CLIENTS = TLS + "  client_auth_type: RequireAnyClientCert\n  client_allowed_sans:"
USERS = "basic_auth_users: {a: '$2y$04$abcdefghijklmnopqrstuu2r9OfJnfCsdneAXAGHnS4UpFFP8WIrW'}\n"
LOCAL = f"--web.listen-address={HOST}:0"


@pytest.fixture(autouse=True)
def certificate(tmp_path):
    subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-subj", "/CN=test",
                    "-keyout", "key", "-out", "cert"], cwd=tmp_path, check=True, capture_output=True)


def run(binary, directory, *words, **variables):
    result = subprocess.run([binary, *words], cwd=directory, env=os.environ | variables, capture_output=True, text=True, timeout=150)
    return result.returncode, result.stdout + result.stderr


def expect_refusal(binary, directory, error, *flags, **variables):
    """`check-config` comes first, because `serve` would not end if it accepted the settings."""
    for command in "check-config", "serve":
        status, text = run(binary, directory, command, *flags, **variables)
        assert status == 2 and error in text, text
    assert not (directory / "data").exists()


@pytest.mark.parametrize(("flag", "text", "error"), [
    ("--config.file", "web: {config: {file: ''}}", "neither TLS nor a password"),
    ("--config.file", "web.listen-address: []", "default address"),
    ("--config.file", "cluster.tls-certificate:", "members have no TLS"),
    ("--web.config.file", "basic_auth_users:", "file.yml:1:1: basic_auth_users: is empty, so the web port has no password"),
    ("--web.config.file", "basic_auth_users: {}", "no password"),
    ("--web.config.file", "basic_auth_users: []", "no password"),
    ("--web.config.file", TLS + "basic_auth_users:\n#  a: b", "no password"),
    ("--web.config.file", USERS + "tls_server_config: ''", "no TLS"),
    ("--web.config.file", "tls_server_config: {cert_file: '', key_file: ''}", "no TLS"),
    ("--web.config.file", "tls_server_config: {min_version: TLS13}", "no TLS"),
    ("--web.config.file", TLS + "  client_auth_type:", "need no certificate"),
    ("--web.config.file", CLIENTS, "any name"),
    ("--web.config.file", CLIENTS + " []", "any name"),
])
def test_an_empty_protection_stops_the_start(binary, tmp_path, flag, text, error):
    (tmp_path / "file.yml").write_text(text)
    expect_refusal(binary, tmp_path, error, flag, "file.yml")


@pytest.mark.parametrize(("flags", "text"), [
    (["--config.file"], "watch.file: []"),
    ([LOCAL, "--config.file"], "web.listen-address: []"),
    (["--web.config.file"], ""),
    (["--web.config.file"], USERS + "http_server_config:"),
    (["--web.config.file"], TLS + "  cert: ''\n  client_allowed_sans: []"),
])
def test_other_empty_values_count_as_unset(binary, tmp_path, flags, text):
    (tmp_path / "file.yml").write_text(text)
    status, said = run(binary, tmp_path, "check-config", *flags, "file.yml")
    assert status == 0 and "warning: file.yml" not in said, said


@pytest.mark.parametrize(("variable", "value", "error"), [
    ("QUORUM_WEB_CONFIGFILE", "web.yml", "so the web port has neither TLS nor a password; did you mean QUORUM_WEB_CONFIG_FILE?"),
    ("QUORUM_WEB_CONFIG", "web.yml", "did you mean QUORUM_WEB_CONFIG_FILE?"),
    ("quorum_web.config.file", "web.yml", "did you mean QUORUM_WEB_CONFIG_FILE?"),
    ("QUORUM_WEB_LISTEN_ADRESS", "127.0.0.1:1", "did you mean QUORUM_WEB_LISTEN_ADDRESS?"),
    ("QUORUM_CLUSTER_TLS_CERTIFCATE", "cert", "did you mean QUORUM_CLUSTER_TLS_CERTIFICATE?"),
    ("QUORUM_WEB_CONFIG_FILE", "", "the variable QUORUM_WEB_CONFIG_FILE is empty"),
])
def test_a_misspelt_or_empty_variable_of_a_protection_stops_the_start(binary, tmp_path, variable, value, error):
    expect_refusal(binary, tmp_path, error, **{variable: value})
    assert run(binary, tmp_path, "check-config", "--strict", "--log.level=info", **{variable: value})[0] == 2


@pytest.mark.parametrize("source", ["flag", "variable", "file"])
def test_a_misspelt_variable_is_a_warning_if_its_protection_is_set(binary, tmp_path, source):
    (tmp_path / "web.yml").write_text(USERS)
    (tmp_path / "node.yml").write_text("web.config.file: web.yml")
    flags = {"flag": ["--web.config.file=web.yml"], "file": ["--config.file=node.yml"]}.get(source, [])
    status, text = run(binary, tmp_path, "check-config", *flags, QUORUM_WEB_CONFIGFILE="web.yml",
                       QUORUM_WEB_CONFIG_FILE="web.yml" if source == "variable" else "")
    assert status == 0 and "warning: the variable QUORUM_WEB_CONFIGFILE is not an option" in text, text


def test_other_variables_stay_warnings(binary, tmp_path):
    names = ["QUORUM_CLUSTER", "QUORUM_WEB", "QUORUM_CLUSTER_LISTEN_ADRESS", *(f"QUORUM_WEB_OTHER_{number}" for number in range(50))]
    status, text = run(binary, tmp_path, "check-config", **dict.fromkeys(names, "x"))
    assert status == 0 and text.count("warning: the variable") == len(names), text


@pytest.mark.parametrize(("good", "emptied", "error"), [
    (USERS, "basic_auth_users:", "no password; give it a value, or remove the key"),
    (CLIENTS + " [a.test]", CLIENTS, "any name; give it a value, or remove the key"),
], ids=["passwords", "names"])
def test_a_running_node_refuses_an_emptied_protection(start_cluster, tmp_path, good, emptied, error):
    (tmp_path / "web.yml").write_text(good)
    node = start_cluster("--web.config.file=web.yml", names="a")
    node.succeed("members", "list")
    (tmp_path / "web.yml").write_text(emptied)

    def is_logged():
        assert error in node.log()
    eventually(is_logged, pause=0.1)
    if good == USERS:
        assert request(f"http://{node.web['a']}/metrics")[0] == 401
