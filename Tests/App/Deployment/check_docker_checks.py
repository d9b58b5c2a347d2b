"""What the check and the health checks of machine.yaml refuse, and the steps that `init --docker` prints."""

# A machine's `.env`:
# - `init --update` keeps your edits, and looks `ADDRESS` up again only if it is empty or the machine's host has changed in `setup.yml`.
#
# What the health check probes without `HEALTH_CHECK`:
# - The check connects to the web port. If that port has neither a password nor TLS, it requests `/-/healthy`.

import re

import pytest
from conftest import SITE
from docker_hosts import NODE, DockerHost, images_of
from programs import eventually

INIT = "docker run --rm --user 0:0 --volume $PWD:/mnt --workdir /mnt quorum-exporter init"
THREE = f"{INIT} a.example b.example c.example --docker --notify https://hooks.example/pager"
CHECK = "cd setup/a && docker compose up --attach-dependencies check"


@pytest.fixture(scope="module")
def machine(stack, lan, clone):
    host = DockerHost(stack, lan, "a", images_of("machine.yaml"))
    host.load_image()
    return host


@pytest.fixture
def host(machine, lan, request):
    request.node.stash[SITE] = lan
    yield machine
    machine.sh("(cd setup/a; docker compose --profile check down --volumes --timeout 0); rm -rf setup a")


def with_alertmanager(additions):
    return f"echo 'alertmanager: {additions}' >>setup/setup.yml; {INIT} --update"


def with_override(services):
    return f"printf 'services:\\n{services}\\n' >setup/a/compose.override.yaml"


def with_webhook(settings):
    return with_alertmanager(f"{{receivers: [{{name: pager, webhook_configs: [{settings}]}}]}}")


def printed_commands(steps):
    return re.search(r"stops at a failure:\n((?:     .*\n)+)", steps)[1]


@pytest.mark.parametrize(("edit", "cause"), [
    (with_alertmanager("{flags: [--log.levle=debug]}"), "unknown long flag '--log.levle'"),
    (with_alertmanager("{global: {http_config: {tls_config: {ca_file: /missing.pem}}}, "
                       "receivers: [{name: pager, webhook_configs: [{url: \"https://hooks.example/\"}]}]}"), "/missing.pem"),
    (": >setup/a/etc/prometheus/alertmanager-tls/api.key", "failed to load X509KeyPair"),
    ("echo '- {targets: [' >setup/a/etc/quorum-exporter/targets.yml", "/etc/quorum-exporter/targets.yml:"),
    ("echo ADDRESS= >setup/a/.env", "is not an IP address"),
    ("echo ADDRESS=a.example >setup/a/.env", "is not an IP address"),
    ("echo ADDRESS=127.0.1.1 >setup/a/.env", "cannot be reached by the other machines"),
    ("cp setup/b/.env setup/a/", "ADDRESS=10.77.0.12 in .env is not an address of this machine"),
    (with_webhook("{url_file: /run/pager url}"), "cannot read /run/pager url."),
], ids=["flag", "ca_file", "key", "targets", "no address", "name", "loopback", "another machine", "url_file"])
def test_the_check_fails_with_the_cause(host, edit, cause):
    host.sh(f"{THREE}; {edit}")
    assert cause in host.refuse(CHECK)


@pytest.mark.parametrize("edit", [
    with_alertmanager("{flags: [--enable-feature=classic-mode, --log.level=error]}"),
    "echo 'ADDRESS=[fd77:0::11]' >setup/a/.env",
    "printf 'ADDRESS=10.77.0.1\\nBEHIND_NAT=true\\n' >setup/a/.env",
    "echo https://hooks.example/ >setup/pager.url; " + with_webhook("{url_file: /etc/prometheus/pager.url}"),
    with_override("  node:\n    cpus: 1\n  dns:\n    dns: [10.77.0.1]"),
], ids=["feature", "ipv6", "nat", "url_file", "dns key"])
def test_the_check_accepts(host, edit):
    assert "All checks have passed" in host.sh(f"{THREE}; {edit}; {CHECK}")


@pytest.mark.parametrize("port", [9093, 9094])
def test_a_busy_port_of_alertmanager_stops_the_printed_steps_with_its_cause(host, port):
    host.sh(f"docker run --detach --name busy --network host box httpd -f -p {port}")
    try:
        said = host.refuse(printed_commands(host.sh(THREE)))
    finally:
        host.sh("docker rm --force busy")
    assert f"{port}: bind: address already in use" in said and "ssh:" not in said


def test_the_printed_steps_start_and_change_a_single_machine(host, lan):
    steps = host.sh(f"{INIT} a.example --docker --no-password --notify https://hooks.example/pager")
    host.sh(printed_commands(steps) + re.search(r"Send a test page: (.*)", steps)[1])
    lan.webhook.wait_for("firing", "QuorumTest")
    host.sh("echo '- {targets: [a.example:22]}' >>" + re.search(r"Add your targets to (\S+) on a.example", steps)[1])
    host.wait_for_targets({"a.example:22": "up"})

    host.sh("sed -i 's/^settings:/&\\n  web.listen-address: \":8080\"/' setup/setup.yml")
    update = re.search(r"and run: (.*)", steps)[1]
    host.sh(printed_commands(host.sh(update)))
    host.restart_docker()
    host.wait_for_targets({"a.example:22": "up"}, port=8080)
    assert sorted(host.sh("docker ps --format '{{.Names}}'").split()) == ["quorum-alertmanager", "quorum-dns", "quorum-node"]


def test_a_restart_of_the_node_follows_a_link_that_points_at_another_resolv_conf(host, cleanup):
    cleanup.callback(host.sh, "mv /etc/resolv.first /etc/resolv.conf")
    host.sh("mv /etc/resolv.conf /etc/resolv.first; ln -s resolv.first /etc/resolv.conf")
    host.sh(printed_commands(host.sh(f"{INIT} a.example --docker --notify https://hooks.example/pager")))
    # Otherwise the restart of quorum-dns after its first run could read the new file.
    eventually(lambda: host.sh("test -s a/dns/seen"), pause=1)
    host.sh("docker restart quorum-dns")
    eventually(lambda: host.sh("docker top quorum-dns -o pid,comm | grep sleep"), pause=1)
    host.sh("printf 'nameserver 10.77.0.1\\nsearch example\\n' >/etc/resolv.second; ln -sf resolv.second /etc/resolv.conf")
    host.sh("docker restart quorum-node")
    eventually(lambda: host.sh(f"{NODE} probe hooks:443"), pause=1)


def test_a_changed_dns_key_takes_effect_on_a_machine_without_a_name_server(host, cleanup):
    cleanup.callback(host.sh, "echo nameserver 10.77.0.1 >/etc/resolv.conf")
    host.sh(f"{INIT} a.example --docker --notify https://hooks.example/pager; : >/etc/resolv.conf")
    for server in ["10.77.0.11", "10.77.0.1"]:
        host.sh(with_override(f"  dns: {{dns: [{server}]}}") + "; cd setup/a; docker compose up --detach --wait node")
    eventually(lambda: host.sh(f"{NODE} probe hooks.example:443"), pause=1)


def test_a_machine_gets_no_alertmanager_if_the_user_has_one(host):
    host.sh(printed_commands(host.sh(f"{INIT} a.example --docker --alertmanager http://lan.example:9093")))
    assert sorted(host.sh("docker ps --format '{{.Names}}'").split()) == ["quorum-dns", "quorum-node"]
    assert "http://lan.example:9093" in host.sh(f"{NODE} check-config")
