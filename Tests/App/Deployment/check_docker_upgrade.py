"""Three machines that the former version's page has set up: their upgrade, and then boots before their router.

Each test continues with the cluster of the one before.
"""

import json
import os
import threading
import time
from pathlib import Path

import pytest
from conftest import SITE
from docker_hosts import DEAD, NODE, TARGETS, UPGRADE, DockerHost, blocks, images_of, wait_until_whole
from programs import eventually, fetch, login

RESOLVED = """rm /etc/resolv.conf; mkdir -p /run/systemd/resolved.conf.d
    printf '[Resolve]\\nLLMNR=no\\nMulticastDNS=no\\nDNSSEC=no\\nFallbackDNS=\\n' >/run/systemd/resolved.conf.d/a.conf
    setsid /usr/lib/systemd/systemd-resolved </dev/null >/var/log/resolved.log 2>&1 &
    echo $! >/run/resolved.pid
    for _ in $(seq 300); do [ ! -e /run/systemd/resolve/stub-resolv.conf ] || break; sleep 0.1; done
    ln -sf /run/systemd/resolve/stub-resolv.conf /etc/resolv.conf"""
API = ("curl --silent --show-error --fail --cacert alertmanager-authority.pem --cert alertmanager-client.pem --key alertmanager-client.key "
       "https://localhost:9093/api/v2")
EDIT = "- {targets: [a.example:22]}"
STATES = {DEAD: "down", "a.example:22": "up"}
LEASE = "printf 'nameserver 10.77.0.1\\nsearch example\\n'"
# How each machine boots, and what its DHCP client does later: it rewrites resolv.conf, replaces it, or tells systemd-resolved.
BOOTS = {
    "a": (": >/etc/resolv.conf", f"{LEASE} >/etc/resolv.conf"),
    "b": (": >/etc/resolv.conf", f"{LEASE} >/etc/resolv.new; mv /etc/resolv.new /etc/resolv.conf"),
    "c": (RESOLVED, """printf 'DNS=10.77.0.1\\nDomains=example\\n' >>/run/systemd/resolved.conf.d/a.conf
        kill -HUP $(cat /run/resolved.pid)"""),
}


@pytest.fixture(scope="module")
def machines(stack, lan, clone):
    source = Path(os.environ["FORMER_SOURCE"])
    lan.build_image(os.environ["FORMER_BINARY"], "former", source)
    hosts = {name: DockerHost(stack, lan, name, images_of("machine.yaml")) for name in "abc"}
    hosts["a"].sh("mkdir clone")
    hosts["a"].load_image("former")
    for heading in ["Three machines", "Targets"]:
        hosts["a"].follow(heading, "clone", source / "docs/docker.md")
    lan.password = hosts["a"].sh("cat clone/setup/secrets/web.password").strip()
    hosts["a"].sh(f"echo '{EDIT}' >>{TARGETS}")
    hosts["a"].load_image()
    return hosts


@pytest.fixture
def hosts(machines, lan, request):
    request.node.stash[SITE] = lan
    return machines


def pages(lan, since):
    return sorted((alert["labels"]["alertname"], alert["labels"].get("member"), alert["status"])
                  for one in lan.webhook.notifications if one["at"] > since for alert in one["alerts"])


def has_all_peers(host):
    peers = json.loads(host.sh(f"cd {host.name}/etc/quorum-exporter; {API}/status"))["cluster"]["peers"]
    assert len({peer["address"] for peer in peers}) == 3


def test_a_typo_stops_the_upgrade_before_any_service_restarts(hosts):
    started = [host.start_times() for host in hosts.values()]
    hosts["a"].sh("echo 'alertmanager: {route: {repeat_interval: 12 hours}}' >>clone/setup/setup.yml")
    assert "12 hours" in hosts["a"].refuse("cd clone; " + blocks(UPGRADE)[0][1])
    assert [host.start_times() for host in hosts.values()] == started
    assert hosts["b"].sh("grep -rl '12 hours' b || true") == ""
    hosts["a"].sh("sed -i 's/12 hours/12h/' clone/setup/setup.yml")


def test_an_upgrade_keeps_a_leader_the_data_the_list_and_the_open_alert(hosts, lan, binary):
    cluster, since = wait_until_whole(hosts), hosts["b"].wait_for_targets(STATES)[DEAD]["since"]
    began, fewest, is_done = time.monotonic(), [3], threading.Event()

    def count_nodes():
        def responds(host):
            try:
                return bool(fetch(f"http://{host.address}:10310/-/healthy", headers=login("quorum", lan.password)))
            except OSError:
                return False
        while not is_done.wait(0.1):
            fewest.append(sum(map(responds, hosts.values())))
    counter = threading.Thread(target=count_nodes)
    counter.start()
    try:
        hosts["a"].follow(UPGRADE, "clone")
    finally:
        is_done.set()
        counter.join()
    assert min(fewest) == 2
    assert wait_until_whole(hosts) == cluster
    version = hosts["a"].sh("docker run --rm quorum-exporter --version")
    image = hosts["a"].sh("docker inspect --format '{{.Id}}' quorum-exporter")
    for host in hosts.values():
        assert host.sh(f"{NODE} --version") == version and host.sh("docker inspect --format '{{.Image}}' quorum-node") == image
        assert host.wait_for_targets(STATES)[DEAD]["since"] == since
        assert host.sh("docker volume ls --quiet --filter name=quorum").split() == ["quorum-exporter_alertmanager", "quorum-exporter_data"]
    assert pages(lan, began) == [] and EDIT in hosts["a"].sh(f"cat {TARGETS}")


def test_rsync_leaves_the_upgraded_machines_working(hosts):
    hosts["a"].sh("cd clone; for name in a b c; do rsync -r setup/$name root@$name.example:; done")
    for name, host in hosts.items():
        host.sh(f"{NODE} check-config; cd {name}/etc/quorum-exporter; {API.removesuffix('/api/v2')}/-/reload --request POST")
    hosts["c"].wait_for_targets(STATES)


def test_machines_that_boot_before_their_router_form_their_cluster_and_page(hosts, lan):
    for name, host in hosts.items():
        # Otherwise the last name server would work at once.
        host.sh(f": >{name}/dns/resolv.conf")
        host.cut_power()
    for name, host in hosts.items():
        host.power_on(BOOTS[name][0])
    for host in hosts.values():
        assert not eventually(lambda host=host: host.get("/api/v1/status"))["ready"]
        host.refuse(f"{NODE} probe https://shop.example/")
    started = [host.start_times() for host in hosts.values()]

    for name, host in hosts.items():
        host.sh(BOOTS[name][1])
    wait_until_whole(hosts)
    for host in hosts.values():
        # The short name needs the search domain.
        eventually(lambda host=host: host.sh(f"{NODE} probe hooks:443"))
    for name, host in hosts.items():
        # Alertmanagers do not pass alerts on, so only this one can deliver it.
        alert = json.dumps([{"labels": {"alertname": f"Only_{name}", "severity": "critical"}}])
        host.sh(f"cd {name}/etc/quorum-exporter; {API}/alerts --json '{alert}'")
    for name, host in hosts.items():
        lan.webhook.wait_for("firing", f"Only_{name}")
        eventually(lambda host=host: has_all_peers(host))
    began = time.monotonic()
    hosts["c"].sh(f"{NODE} alerts test")
    lan.webhook.wait_for("firing", "QuorumTest", after=began)
    assert [host.start_times() for host in hosts.values()] == started


def test_a_name_server_that_fails_restarts_no_container(hosts, lan):
    def started():
        return [host.start_times() + host.sh("docker inspect --format '{{.State.StartedAt}}' quorum-dns") for host in hosts.values()]
    before = started()
    lan.sh("kill -STOP $(cat /run/dnsmasq.pid)")
    try:
        for host in hosts.values():
            host.refuse(f"{NODE} probe lan.example:53 --timeout 10s")
    finally:
        lan.sh("kill -CONT $(cat /run/dnsmasq.pid)")
    assert started() == before


@pytest.mark.parametrize("boot", [": >/etc/resolv.conf", "rm /etc/resolv.conf"])
def test_a_machine_that_boots_without_a_name_server_uses_its_last_one(hosts, boot):
    hosts["b"].cut_power()
    hosts["b"].power_on(boot)
    wait_until_whole(hosts)
    hosts["b"].sh(f"{NODE} probe https://shop.example/; test ! -d /etc/resolv.conf")
