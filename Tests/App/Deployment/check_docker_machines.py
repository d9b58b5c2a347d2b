"""The three machines of docs/docker.md, from the first start to a restore. Each test continues with the cluster of the one before."""

import json
import os
import threading
import time
import urllib.parse

import pytest
from conftest import SITE
from docker_hosts import PAGE_SECONDS, DockerHost, blocks, id_of_whole, images_of
from programs import eventually, fetch, samples

DEAD = "http://a.example:9/"
NODE = "docker exec quorum-node quorum-exporter"
UPGRADE = "Upgrading and changing the set-up"


@pytest.fixture(scope="module")
def machines(stack, lan, clone):
    """They begin with the former version. `a` also has the clone."""
    lan.build_image(os.environ["FORMER_BINARY"], "former")
    hosts = {name: DockerHost(stack, lan, name, images_of("machine.yaml")) for name in "abc"}
    hosts["a"].sh("mkdir clone; cp -r /share/clone/packaging clone/")
    hosts["a"].load_image("former")
    # As Debian's installer does.
    hosts["b"].sh("echo 127.0.1.1 b.example >>/etc/hosts")
    return hosts


@pytest.fixture
def hosts(machines, lan, request):
    request.node.stash[SITE] = lan
    return machines


def wait_until_whole(hosts):
    """Returns the cluster's ID."""
    def check():
        statuses = [host.get("/api/v1/status") for host in hosts.values()]
        cluster = id_of_whole(statuses)
        for status in statuses:
            # These tests stop each machine so often that it can rightly count as flapping.
            assert {finding["kind"] for finding in status.get("findings", [])} <= {"member_flapping"}
            assert [one.get("error") for one in status["alerting"]["alertmanagers"]] == [None] * 3
        return cluster
    return eventually(check, seconds=240, pause=2)


def pages(lan, since):
    return sorted((alert["labels"]["alertname"], alert["labels"].get("member"), alert["status"])
                  for one in lan.webhook.notifications if one["at"] > since for alert in one["alerts"])


def test_the_cluster_starts_and_pages_about_a_dead_url(hosts):
    hosts["a"].follow("Three machines", "clone")
    wait_until_whole(hosts)
    hosts["a"].follow("Targets", "clone")


def test_an_upgrade_keeps_a_leader_the_data_and_the_open_alert(hosts, lan, binary):
    cluster, since = wait_until_whole(hosts), hosts["b"].wait_for_targets({DEAD: "down"})[DEAD]["since"]
    began, fewest, is_done = time.monotonic(), [3], threading.Event()

    def count_nodes():
        def responds(host):
            try:
                return bool(fetch(f"http://{host.address}:10310/-/healthy"))
            except OSError:
                return False
        while not is_done.wait(0.1):
            fewest.append(sum(map(responds, hosts.values())))
    counter = threading.Thread(target=count_nodes)
    counter.start()
    try:
        hosts["a"].load_image()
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
        assert host.wait_for_targets({DEAD: "down"})[DEAD]["since"] == since
    assert pages(lan, began) == []


def test_each_container_reads_only_its_own_keys(hosts):
    hosts["b"].sh(f"{NODE} check-config")
    said = hosts["b"].sh(f"! {NODE} certificates show /etc/prometheus/alertmanager-tls/api.key 2>&1")
    assert "Permission denied for uid 65532" in said
    assert hosts["b"].sh("grep -rlE 'PRIVATE KEY|hooks.example' b | xargs -I FILE find FILE -perm /o=rwx") == ""


def test_prometheus_scrapes_all_nodes(hosts, lan):
    hosts["a"].sh("cp -r clone/setup/prometheus /share/")
    lan.sh("cd /share/prometheus; prometheus --config.file=prometheus.yml --storage.tsdb.path=/run/data >log 2>&1 & echo $! >/run/pid")

    def values(query):
        result = json.loads(fetch("http://10.77.0.1:9090/api/v1/query?" + urllib.parse.urlencode({"query": query})))["data"]["result"]
        return [one["value"][1] for one in result]

    def check():
        assert values('up{job="quorum"}') == ["1"] * 3 and values(f'quorum_member_up{{member="{DEAD}"}}') == ["0"]
    try:
        eventually(check)
    finally:
        lan.sh("kill $(cat /run/pid)")


@pytest.mark.parametrize("name", "abc")
def test_the_loss_of_the_leading_machine_pages_and_it_returns_by_itself(hosts, lan, name):
    wait_until_whole(hosts)
    hosts[name].sh(f"{NODE} transfer-leadership --to {name}")
    began = time.monotonic()
    hosts[name].cut_power()
    paged = lan.webhook.wait_for("firing", "QuorumNodeDown", name, after=began, seconds=PAGE_SECONDS)
    print(f"== A page about {name}, {paged - began:.0f} s after its power was cut")
    hosts[name].power_on()
    lan.webhook.wait_for("resolved", "QuorumNodeDown", name, after=paged, seconds=PAGE_SECONDS)


def test_a_lost_volume_is_replaced(hosts):
    cluster = wait_until_whole(hosts)
    hosts["c"].sh("cd c; docker compose down; docker volume rm quorum-exporter_data; docker compose up --detach --wait")
    hosts["a"].follow("A lost volume", "clone")
    assert wait_until_whole(hosts) == cluster
    hosts["c"].wait_for_targets({DEAD: "down"})


def test_a_damaged_backup_deletes_nothing_and_a_good_one_restores_the_cluster(hosts, lan):
    admin, cluster = hosts["a"], wait_until_whole(hosts)
    admin.sh(f"{NODE} maintenance on {DEAD} --for 2h --reason from-the-backup")
    admin.follow("Backup", "clone")
    admin.sh("cd clone; mv quorum.backup good.backup; head -c -20 good.backup >quorum.backup")
    with pytest.raises(AssertionError, match="damaged"):
        admin.follow("Restoring a backup", "clone")
    for name, host in hosts.items():
        host.sh(f"cd {name}; docker compose up --detach --wait")
    assert wait_until_whole(hosts) == cluster

    later = "http://b.example:9/"
    admin.sh("cd clone; mv good.backup quorum.backup; " + blocks("Targets")[0][1].replace(DEAD, later))
    hosts["c"].wait_for_targets({DEAD: "maintenance", later: "down"})
    for name in "ab":
        hosts[name].sh(f"cd {name}; docker compose down --volumes")
    hosts["c"].sh("docker restart quorum-node")
    saving = "exec 2>&1; cd clone; " + blocks("Saving a survivor's data")[0][1]
    assert "2, 1 in maintenance" in eventually(lambda: admin.sh(saving), pause=1)
    admin.follow("Restoring a backup", "clone")
    assert wait_until_whole(hosts) != cluster
    hosts["c"].wait_for_targets({DEAD: "maintenance", later: "down"})
    assert "from-the-backup" in hosts["c"].sh(f"{NODE} maintenance list")


def test_a_password_reaches_all_machines_and_they_stay_healthy(hosts):
    # The bcrypt hash of "secret".
    hosts["a"].sh("""cd clone/setup
        echo 'basic_auth_users: {admin: "$2b$04$l9Ez1YcSV7xgWGbAl1KakOP3IzPrFdIA4MzLI4aWT2P2qLEqemNOC"}' >web.yml
        sed -i 's/^settings:/&\\n  web.config.file: web.yml/' setup.yml
        for name in a b c; do echo HEALTH_CHECK=127.0.0.1:10310 >>$name/.env; done""")
    hosts["a"].follow(UPGRADE, "clone")
    for host in hosts.values():
        assert host.sh("docker inspect --format '{{.State.Health.Status}}' quorum-node") == "healthy\n"
        with pytest.raises(OSError, match="401"):
            fetch(f"http://{host.address}:10310/metrics")
        assert samples(host.sh("curl --silent --fail --user admin:secret http://127.0.0.1:10310/metrics"))
