"""The package, the archive and the image in .build-package, for `make test-package`."""

import base64
import http.server
import json
import re
import socket
import ssl
from pathlib import Path

import pytest
from containers import run, wait_for_targets
from machines import PACKAGES, SCRIPTS, Machine, base_system
from programs import eventually, fetch, request, serve, start

METRICS = "http://127.0.0.1:10310/metrics"
LOGIN = {"Authorization": "Basic " + base64.b64encode(b"reader:secret").decode()}
TARGET = "https://localhost:8443/"
INSTALL = {
    "package": "dpkg --install /mnt/*.deb",
    "archive": "cd /tmp && tar -xf /mnt/*.tar.gz && quorum-exporter-*/install",
}


@pytest.fixture(scope="session")
def roots():
    """Of wider scope than `network`, so that it comes first and can download."""
    return {release: base_system(release) for release in ["bookworm", "trixie"]}


@pytest.fixture(scope="module")
def settings(stack, network, binary):
    """Serves the target, and returns files that make a node use SQLite, the resolver, TLS, RE2, libcrypt and time zones."""
    directory = network.directory
    run(binary, "certificates", "create-authority", "--cluster.name=test", cwd=directory)
    run(binary, "certificates", "issue", "localhost", cwd=directory)
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(directory / "localhost.pem", directory / "localhost.key")
    server = http.server.ThreadingHTTPServer(("127.0.0.1", 8443), lambda *a: http.server.SimpleHTTPRequestHandler(*a, directory=SCRIPTS))
    server.socket = context.wrap_socket(server.socket, server_side=True)
    serve(stack, server)
    etc = "/etc/quorum-exporter"
    page = {"preferred_ip_protocol": "ip4", "fail_if_body_not_matches_regexp": ["base.+tem"], "tls_config": {"ca_file": f"{etc}/ca.pem"}}
    return {
        "ca.pem": (directory / "authority.pem").read_text(),
        "modules.yml": json.dumps({"modules": {"page": {"prober": "http", "http": page}, "ping": {"prober": "icmp"}}}),
        "targets.yml": json.dumps([{"targets": [TARGET], "labels": {"module": "page"}},
                                   {"targets": ["127.0.0.1"], "labels": {"module": "ping"}}]),
        "windows.yml": json.dumps({"windows": [{"reason": "r", "labels": {"team": "none"}, "time_intervals": [
            {"days_of_month": ["1"], "months": ["january", "july"], "location": "Europe/Berlin"}]}]}),
        "web.yml": "basic_auth_users: {reader: '$2y$04$abcdefghijklmnopqrstuu2r9OfJnfCsdneAXAGHnS4UpFFP8WIrW'}",
        "config.yml": json.dumps({"storage.path": "/var/lib/quorum-exporter", "web.config.file": f"{etc}/web.yml", "watch.interval": "1s",
                                  "probe.config-file": f"{etc}/modules.yml", "watch.file": f"{etc}/targets.yml",
                                  "maintenance.file": f"{etc}/windows.yml"}),
    }


def check_probes_and_password():
    wait_for_targets("127.0.0.1", {TARGET: "up", "127.0.0.1": "up"}, LOGIN)
    assert request(METRICS, {"Authorization": "Basic " + base64.b64encode(b"reader:wrong").decode()})[0] == 401

    def has_the_zone():
        plans = json.loads(fetch("http://127.0.0.1:10310/api/v1/status", headers=LOGIN)).get("planned_maintenance", [])
        starts = {plan["start"][5:16] for plan in plans}
        assert starts and starts <= {"12-31T23:00", "06-30T22:00"}
    eventually(has_the_zone)


def check_notices(text, has_openssl=True):
    licenses = dict(re.findall(r"^======== ([\w+.-]+)(.*?)(?=^======== |\Z)", text, re.MULTILINE | re.DOTALL))
    inside = {"Swift", "nghttp2", "libyaml", "SQLite", "c-ares", "RE2", "libstdc++", "Boost.Beast", "ICU", "UUID"}
    assert set(licenses) == inside | ({"OpenSSL"} if has_openssl else set())
    assert all(len(words) > 500 for words in licenses.values())
    assert not has_openssl or licenses["OpenSSL"].startswith(" 3.")


def fail_to_restart(machine, flags, state, message):
    machine.sh(f"systemctl reset-failed; echo 'ARGS={flags}' >/etc/default/quorum-exporter; ! systemctl restart quorum-exporter")
    machine.expect("systemctl show --value --property=SubState quorum-exporter", state)
    machine.expect("journalctl --identifier=quorum-exporter", message)


def test_checksums_and_symbol_versions(tmp_path):
    run("sha256sum", "--check", "sha256sums.txt", cwd=PACKAGES)
    run("tar", "--strip-components=1", "-xf", *PACKAGES.glob("*.tar.gz"), cwd=tmp_path)
    run(SCRIPTS / "symbols", tmp_path / "quorum-exporter")
    run(SCRIPTS / "symbols", PACKAGES / "container/root/usr/bin/quorum-exporter")
    (package,) = PACKAGES.glob("*.deb")
    run("dpkg-deb", "--extract", package, tmp_path / "package")
    run(SCRIPTS / "symbols", tmp_path / "package/usr/bin/quorum-exporter", "--system-openssl")
    assert "libssl3" in run("dpkg-deb", "--field", package, "Depends")


def test_lintian_finds_no_error_and_no_needless_override():
    report = run("lintian", "--allow-root", "--fail-on=error", "--display-info", *PACKAGES.glob("*.deb"))
    assert re.findall(r".*(?:unused|mismatched)-override.*", report) == []


def test_the_manual_and_the_completions_know_commands_and_options(tmp_path):
    run("tar", "--strip-components=1", "-xf", *PACKAGES.glob("*.tar.gz"), cwd=tmp_path)
    for name in ["quorum-exporter.8", *(f"completions/quorum-exporter.{shell}" for shell in ["bash", "zsh", "fish"])]:
        text = (tmp_path / name).read_text().replace("\\-", "-")
        assert all(word in text for word in ["create-authority", "notify-format", "dry-run", "health.down-after"]), name


@pytest.mark.parametrize("kind", INSTALL)
@pytest.mark.parametrize("release", ["bookworm", "trixie"])
def test_the_service_runs_under_systemd(roots, settings, cleanup, tmp_path, release, kind):
    machine = Machine(cleanup, tmp_path, roots[release])
    machine.sh(INSTALL[kind])
    check_notices(machine.sh("cat /usr/share/doc/quorum-exporter/THIRD-PARTY-NOTICES"), has_openssl=kind == "archive")
    machine.sh("cd /usr/share/quorum-exporter && ls rules/quorum.rules.yml grafana/*.json ../doc/quorum-exporter/docs/operating.md")
    assert machine.sh("systemd-analyze verify --man=no quorum-exporter.service 2>&1") == ""
    machine.expect("systemd-analyze security quorum-exporter", r"exposure level for quorum-exporter.service: [01]\.")
    machine.expect("quorum-exporter check-config --config.file /etc/quorum-exporter/config.yml", "^ok: member machine-a of default")

    machine.sh("systemctl enable --now quorum-exporter")
    assert "quorum_build_info" in fetch(METRICS)

    def shows_its_machine():
        scrape = fetch(METRICS)
        assert all(f'quorum_member_{name}{{member="machine-a"}}' in scrape for name in ["up", "load1", "memory_total_bytes"])
    eventually(shows_its_machine)
    machine.expect("ps -o user:20= -C quorum-exporter", "^quorum-exporter")
    machine.expect("quorum-exporter members list", "machine-a")

    for name, text in settings.items():
        machine.sh(f"cat >/etc/quorum-exporter/{name}", input=text)
    # An upgrade keeps the configuration.
    machine.sh(INSTALL[kind])
    machine.sh("systemctl restart quorum-exporter; systemctl reload quorum-exporter")
    check_probes_and_password()
    mapped = machine.sh("cat /proc/$(systemctl show --value --property=MainPID quorum-exporter)/maps")
    assert ("/libssl.so.3" in mapped) == (kind == "package")
    machine.expect("systemctl stop quorum-exporter; systemctl show --value --property=Result quorum-exporter", "success")

    fail_to_restart(machine, "--log.level=loud", "^failed$", "log.level.*loud")
    fail_to_restart(machine, "--probe.config-file=/missing.yml", "^failed$", "/missing.yml")
    # These two can pass by themselves, so systemd tries again.
    with socket.create_server(("127.0.0.1", 10399)):
        fail_to_restart(machine, "--web.listen-address=127.0.0.1:10399", "auto-restart", "127.0.0.1:10399")
        machine.sh("systemctl stop quorum-exporter")
    fail_to_restart(machine, "--web.listen-address=192.0.2.1:10310", "auto-restart", "192.0.2.1")

    if kind == "package":
        machine.sh("dpkg --remove quorum-exporter")
        machine.sh("ls /var/lib/quorum-exporter/quorum.sqlite /etc/quorum-exporter/config.yml")
        machine.sh(f"cd /etc/quorum-exporter; rm {' '.join(set(settings) - {'config.yml'})}; cd /; dpkg --purge quorum-exporter")
        assert machine.sh("find /etc /usr /var/lib -name '*quorum*'") == ""
        machine.sh(INSTALL[kind])
        assert machine.sh("systemctl is-enabled quorum-exporter || true") == "disabled\n"


def built_version():
    return run(PACKAGES / "container/root/usr/bin/quorum-exporter", "--version").strip().split("+")[0]


def test_a_release_collects_package_archive_and_image(tmp_path):
    run(SCRIPTS.parent / "release", "collect", f"v{built_version()}", PACKAGES, tmp_path)
    assert sorted(file.suffix for file in tmp_path.iterdir()) == [".deb", ".gz", ".sha256", ".tar"]
    run("sha256sum", "--check", *tmp_path.glob("*.sha256"), cwd=tmp_path)


def test_the_image_probes_https(settings, network, cleanup, tmp_path):
    buildah = [*network.launcher, "BUILDAH_ISOLATION=chroot", "unshare", "--pid", "--fork", "--kill-child", "--mount-proc",
               "buildah", "--storage-driver=vfs", f"--root={tmp_path}/images", f"--runroot={tmp_path}/run"]
    (image,) = PACKAGES.glob("*.image.tar")
    run(*buildah, "pull", f"docker-archive:{image}")
    container = run(*buildah, "from", "--pull-never", f"docker.io/library/quorum-exporter:{built_version()}").strip()
    root = Path(run(*buildah, "mount", container).strip())
    check_notices((root / "usr/share/doc/quorum-exporter/THIRD-PARTY-NOTICES").read_text())
    bundle = root / "etc/ssl/certs/ca-certificates.crt"
    assert "ISRG Root X1" in str(ssl.create_default_context(cafile=bundle).get_ca_certs())

    # `buildah run` ignores the image's entry point, but not its user, variables and directories.
    program = [*buildah, "run", container, "--", "/usr/bin/quorum-exporter"]
    with pytest.raises(AssertionError, match="(?s)down.*certificate"):
        run(*program, "probe", TARGET)
    bundle.write_text(bundle.read_text() + settings["ca.pem"])
    run(*program, "probe", TARGET)

    (root / "etc/quorum-exporter").mkdir()
    for name, text in settings.items():
        (root / "etc/quorum-exporter" / name).write_text(text)
    start(cleanup, tmp_path, "node", *program, "serve", "--config.file=/etc/quorum-exporter/config.yml")
    check_probes_and_password()


def test_sizes(tmp_path):
    """Last, so that a miss hides no other check."""
    (package,) = PACKAGES.glob("*.deb")
    assert package.stat().st_size <= 15e6
    run("tar", "--strip-components=1", "-xf", *PACKAGES.glob("*.tar.gz"), cwd=tmp_path)
    assert (tmp_path / "quorum-exporter").stat().st_size <= 55e6
