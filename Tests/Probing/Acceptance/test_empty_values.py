"""An empty value, as a template writes it, never turns a protection off unnoticed."""

import subprocess

import pytest
from programs import eventually

TLS = "tls_server_config:\n  cert_file: cert\n  key_file: key\n"
CLIENTS = TLS + "  client_auth_type: RequireAnyClientCert\n  client_allowed_sans:"


@pytest.fixture(autouse=True)
def certificate(tmp_path):
    subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-subj", "/CN=test",
                    "-keyout", "key", "-out", "cert"], cwd=tmp_path, check=True, capture_output=True)


@pytest.mark.parametrize(("flag", "text", "warning"), [
    ("--config.file", "web: {config: {file: ''}}", "neither TLS nor a password"),
    ("--config.file", "web.listen-address: []", "default address"),
    ("--config.file", "cluster.tls-certificate:", "members have no TLS"),
    ("--config.file", "watch.file: []", ""),
    ("--web.config.file", "basic_auth_users:", "no password"),
    ("--web.config.file", "tls_server_config: ''", "no TLS"),
    ("--web.config.file", "tls_server_config: {cert_file: '', key_file: ''}", "no TLS"),
    ("--web.config.file", "tls_server_config: {min_version: TLS13}", "no TLS"),
    ("--web.config.file", TLS + "  client_auth_type:", "need no certificate"),
    ("--web.config.file", CLIENTS, "any name"),
    ("--web.config.file", TLS + "  cert: ''", ""),
])
def test_check_config_warns(binary, tmp_path, flag, text, warning):
    (tmp_path / "file.yml").write_text(text)
    result = subprocess.run([binary, "check-config", flag, "file.yml"], cwd=tmp_path, capture_output=True, text=True)
    assert result.returncode == 0, result.stderr
    assert warning in result.stdout and result.stdout.count("warning: file.yml") == bool(warning)


def test_the_log_warns_and_a_reload_is_refused(start_cluster, tmp_path):
    (tmp_path / "web.yml").write_text(f"basic_auth_users:\n{CLIENTS} [a.test]")
    node = start_cluster("--web.config.file=web.yml", names="a")

    def is_logged(words):
        assert words in node.log()
    eventually(lambda: is_logged("is empty, so the web port has no password"), pause=0.1)
    (tmp_path / "web.yml").write_text(CLIENTS)
    eventually(lambda: is_logged("any name; if you mean that, remove the key"), pause=0.1)
