"""What the check and the health checks of machine.yaml refuse, and the steps that `init --docker` prints."""

import re

import pytest
from conftest import SITE
from docker_hosts import NODE, DockerHost, images_of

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
], ids=["flag", "ca_file", "key", "targets", "no address", "name", "loopback", "another machine"])
def test_the_check_fails_with_the_cause(host, edit, cause):
    host.sh(f"{THREE}; {edit}")
    assert cause in host.refuse(CHECK)


@pytest.mark.parametrize("edit", [
    with_alertmanager("{flags: [--enable-feature=classic-mode, --log.level=error]}"),
    "echo 'ADDRESS=[fd77:0::11]' >setup/a/.env",
    "printf 'ADDRESS=10.77.0.1\\nBEHIND_NAT=true\\n' >setup/a/.env",
], ids=["feature", "ipv6", "nat"])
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
    steps = host.sh(f"{INIT} a.example --docker --notify https://hooks.example/pager")
    host.sh(printed_commands(steps) + re.search(r"Send a test page: (.*)", steps)[1])
    lan.webhook.wait_for("firing", "QuorumTest")
    host.sh("echo '- {targets: [a.example:22]}' >setup/a/etc/quorum-exporter/targets.yml; " + re.search(r"copy it:\n(.*)", steps)[1])
    host.wait_for_targets({"a.example:22": "up"})

    # As in a fresh checkout, which lacks the list.
    host.sh("rm setup/a/etc/quorum-exporter/targets.yml; sed -i 's/^settings:/&\\n  web.listen-address: \":8080\"/' setup/setup.yml")
    update = re.search(r"and run: (.*)", steps)[1]
    host.sh(re.search(r"ssh .* watch export", host.refuse(update))[0] + " >setup/a/etc/quorum-exporter/targets.yml")
    host.sh(printed_commands(host.sh(update)))
    host.restart_docker()
    host.wait_for_targets({"a.example:22": "up"}, port=8080)
    assert sorted(host.sh("docker ps --format '{{.Names}}'").split()) == ["quorum-alertmanager", "quorum-dns", "quorum-node"]


def test_a_machine_gets_no_alertmanager_if_the_user_has_one(host):
    host.sh(printed_commands(host.sh(f"{INIT} a.example --docker --alertmanager http://lan.example:9093")))
    assert sorted(host.sh("docker ps --format '{{.Names}}'").split()) == ["quorum-dns", "quorum-node"]
    assert "http://lan.example:9093" in host.sh(f"{NODE} check-config")
