"""`status` and the cluster's own warnings name the machine that differs, and what expires. No Prometheus runs."""

import json
import re
import subprocess

import pytest

from alertmanagers import HURRIED, Alertmanager, Webhook
from preload import shifted_clock
from programs import Cluster, eventually, fetch

PASSWORD = "basic_auth_users: {alice: '$2y$04$abcdefghijklmnopqrstuu2r9OfJnfCsdneAXAGHnS4UpFFP8WIrW'}"


def run_last_year(directory, *command):
    """A certificate that is new and expires soon would count as short-lived."""
    subprocess.run([*shifted_clock(directory, -365 * 86400), *command], cwd=directory, check=True, capture_output=True)


def issue(directory, name, days):
    command = f"openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout key.pem -out new.pem -days {365 + days}"
    run_last_year(directory, *command.split(), "-subj", "/CN=test")
    (directory / "new.pem").rename(directory / name)


def wait_for(cluster, expected, name="b"):
    """Waits until a node's `setup` has these parts, and returns its `status`."""
    def check():
        setup = json.loads(cluster.succeed("status", "--json", name=name)).get("setup", {})
        for certificate in setup.get("expiring_certificates", []):
            del certificate["expires"]
        assert {key: setup.get(key) for key in expected} == expected
    eventually(check, pause=0.3)
    return cluster.succeed("status", name=name)


@pytest.fixture(scope="module")
def webhook(stack):
    return Webhook(stack)


@pytest.fixture(scope="module")
def alertmanagers(stack, tmp_path_factory, webhook):
    """The last one sends its pages elsewhere."""
    directory, changes = tmp_path_factory.mktemp("alertmanagers"), HURRIED | {"group_wait: 1m": "group_wait: 1s"}
    hooks = [webhook, webhook, Webhook(stack)]
    return [Alertmanager(stack, directory / name, hook, changes, receivers=["tickets"]) for name, hook in zip("abc", hooks, strict=True)]


@pytest.fixture(scope="module")
def cluster(stack, tmp_path_factory, binary, alertmanagers):
    """Machine c is a replacement from an old directory: it has outdated files, and no password."""
    directory = tmp_path_factory.mktemp("drift")
    (directory / "web.yml").write_text(PASSWORD)
    version = re.match(r"[\d.]+", subprocess.check_output([binary, "--version"], text=True))[0]
    for name, days in zip("abc", [29, 31, 31], strict=True):
        authority = [] if name != "a" else [["create-authority"]]
        for words in [*authority, ["issue", name, "--days", str(365 + days)]]:
            run_last_year(directory, binary, "certificates", *words)
        issue(directory, f"api-{name}.pem", 31)
        (directory / f"{name}.yml").write_text(
            f"cluster: {{tls-certificate: {name}.pem, tls-key: {name}.key, tls-authority: authority.pem}}\n"
            f"setup.certificate: [api-{name}.pem]\n"
            + ("setup.version: '0.3'\n" if name == "c" else f"setup.version: {version}\nweb.config.file: web.yml\n"))
    flags = ["--alert.warnings", "--alert.for=0s", *(f"--alert.alertmanager={one.url}" for one in alertmanagers)]
    return Cluster(stack, directory, binary, *flags, launcher=lambda name: ["env", f"QUORUM_CONFIG_FILE={name}.yml"])


def test_status_names_the_machine_that_differs(cluster):
    shown = wait_for(cluster, {"outdated_files": [{"member": "c", "version": "0.3"}], "without_password": ["c"]})
    assert "The generated files of c are outdated." in shown and "The web port of c has no password." in shown


def test_status_names_the_alertmanager_that_differs_and_the_cluster_warns_of_its_death(cluster, alertmanagers, webhook):
    last = alertmanagers[2]
    assert f"configuration of {last.url} differs" in wait_for(cluster, {"differing_alertmanagers": [last.url]})
    digits = re.search(r"(?m)^alertmanager_config_hash \d\.(\d{8})", fetch(f"{last.url}/metrics"))[1]
    assert digits not in cluster.log("c") + cluster.get("/metrics", "c") + cluster.get("/api/v1/status", "c")
    last.stop()
    webhook.wait_for("firing", "QuorumAlertmanagerFailing")
    assert [alert["labels"]["alertmanager"] for alert in alertmanagers[0].alerts("QuorumAlertmanagerFailing")] == [last.url]
    wait_for(cluster, {"differing_alertmanagers": None})
    last.start()

    def is_resolved():
        assert alertmanagers[0].alerts("QuorumAlertmanagerFailing") == []
    eventually(is_resolved, pause=0.3)


def test_the_cluster_warns_of_a_certificate_and_a_held_list(cluster, webhook):
    webhook.wait_for("firing", "QuorumCertificateEnds", "a")
    (cluster.directory / "active.yml").write_text("- {targets: ['127.0.0.1:1'], labels: {module: tcp_connect}}")
    (cluster.directory / "stale.yml").write_text("[]")
    cluster.succeed("watch", "apply", "active.yml")
    cluster.kill("b")
    cluster.start("b", "--watch.file=stale.yml", "--watch.protect")
    webhook.wait_for("firing", "QuorumWatchListHeld", "b")
    assert not webhook.about("QuorumCertificateEnds", "b")


def test_status_names_a_certificate_30_days_ahead_until_it_is_renewed(cluster):
    member = {"member": "a", "certificate": "the member certificate", "expired": False}
    issue(cluster.directory, "api-c.pem", 2)
    shown = wait_for(cluster, {"expiring_certificates": [member, member | {"member": "c", "certificate": "the certificate api-c.pem"}]})
    assert "A certificate of a and c expires soon. On a, the member certificate expires on 2" in shown
    issue(cluster.directory, "api-c.pem", 31)
    wait_for(cluster, {"expiring_certificates": [member]})


def test_a_certificate_that_cannot_be_watched_is_a_warning(binary, tmp_path):
    (tmp_path / "empty.pem").write_text("")
    command = [binary, "check-config", "--setup.certificate=empty.pem,gone.pem"]
    result = subprocess.run(command, cwd=tmp_path, capture_output=True, text=True)
    assert result.returncode == 0 and "empty.pem has no certificate" in result.stdout and "gone.pem cannot be read" in result.stdout
