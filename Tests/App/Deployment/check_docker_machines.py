"""docs/docker.md as a new user follows it, from one container to a restore. Each test continues with the cluster of the one before."""

import json
import re
import time
import urllib.parse

import pytest
from conftest import SITE
from containers import run
from docker_hosts import DEAD, NODE, PAGE_SECONDS, TARGETS, UPGRADE, DockerHost, blocks, images_of, section, wait_until_whole
from programs import ROOT, eventually, fetch, samples

STORE = "$(docker volume inspect --format '{{.Mountpoint}}' quorum-exporter_data)/quorum.sqlite"


@pytest.fixture(scope="module")
def machines(stack, lan, clone):
    """The user works on `a`, in the directory `clone`."""
    hosts = {name: DockerHost(stack, lan, name, images_of("machine.yaml")) for name in "abc"}
    hosts["a"].sh("mkdir clone")
    hosts["a"].load_image()
    # As Debian's installer does.
    hosts["b"].sh("echo 127.0.1.1 b.example >>/etc/hosts")
    return hosts


@pytest.fixture
def hosts(machines, lan, request):
    request.node.stash[SITE] = lan
    return machines


def test_a_forgotten_first_container_stops_the_loop_with_its_cause(hosts):
    (_, start), (_, remove) = blocks("One container")
    (_, init), (_, loop), _ = blocks("Three machines")
    hosts["a"].sh(f"cd clone; {start}{init}")
    hosts["a"].lan.password = hosts["a"].sh("cat clone/setup/secrets/web.password").strip()
    assert re.search(r"quorum-node .*10310.* in use", hosts["a"].refuse(f"cd clone; {loop}"))
    assert hosts["b"].sh("ls") == ""
    hosts["a"].sh(remove)


def test_the_loop_fails_if_the_machines_form_no_cluster(hosts):
    for host in hosts.values():
        host.sh("iptables --insert INPUT --protocol tcp --dport 10311 --jump DROP")
    said = hosts["a"].refuse("cd clone; " + blocks("Three machines")[1][1].replace("--wait 2m", "--wait 5s"))
    assert said.count("All checks have passed") == 3
    for host in hosts.values():
        host.start_times()
        host.sh("iptables --delete INPUT 1")


def test_the_cluster_starts_and_pages_about_a_dead_url(hosts, lan):
    _, (_, loop), (_, test_page) = blocks("Three machines")
    hosts["a"].sh(f"cd clone; {loop}{test_page}")
    lan.webhook.wait_for("firing", "QuorumTest")
    wait_until_whole(hosts)
    hosts["a"].follow("Targets", "clone")
    assert lan.webhook.heartbeat.wait(PAGE_SECONDS)


def test_a_name_in_the_machines_hosts_file_is_found_after_a_restart(hosts):
    hosts["b"].sh("echo 10.77.0.11 added.example >>/etc/hosts")
    assert "name not found" in hosts["b"].refuse(f"{NODE} probe added.example:22")
    hosts["b"].sh(re.search(r"`/etc/hosts`, run `(.*?)`", section("Name servers"))[1])
    hosts["b"].sh(f"{NODE} probe added.example:22")
    wait_until_whole(hosts)


def test_each_container_reads_only_its_own_keys(hosts):
    hosts["b"].sh(f"{NODE} check-config; {NODE} certificates show /etc/prometheus/alertmanager-tls/api.pem")
    seen = "cd /proc/$(docker inspect --format '{{.State.Pid}}' quorum-%s)/root; grep -rlE 'PRIVATE KEY|hooks.example' etc | xargs dirname"
    assert set(hosts["b"].sh(seen % "node").split()) == {"etc/quorum-exporter"}
    assert set(hosts["b"].sh(seen % "alertmanager").split()) == {"etc/prometheus", "etc/prometheus/alertmanager-tls"}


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
    (advice,) = {line for one in lan.webhook.notifications if one["at"] == paged for alert in one["alerts"]
                 for line in alert["annotations"]["description"].splitlines() if "says why the process exited" in line}
    hosts[name].power_on()
    hosts[name].sh(re.search("`(.*?)`", advice)[1])
    lan.webhook.wait_for("resolved", "QuorumNodeDown", name, after=paged, seconds=PAGE_SECONDS)


def test_a_lost_volume_is_replaced(hosts):
    cluster = wait_until_whole(hosts)
    hosts["c"].sh("cd c; docker compose down; docker volume rm quorum-exporter_data; docker compose up --detach --wait")
    hosts["a"].follow("A lost volume", "clone")
    assert wait_until_whole(hosts) == cluster
    hosts["c"].wait_for_targets({DEAD: "down"})


def test_a_new_first_machine_keeps_the_clusters_list_and_gets_it_as_its_file(hosts):
    cluster = wait_until_whole(hosts)
    hosts["a"].sh("(cd a; docker compose down --volumes); rm -r a")
    hosts["b"].sh(f"{NODE} members remove a")
    hosts["a"].sh("cd clone; " + blocks("Three machines")[1][1].replace("in a b c", "in a"))
    hosts["a"].wait_for_targets({DEAD: "down"})
    hosts["a"].follow("A lost target file", "clone")
    assert DEAD in hosts["a"].sh(f"cat {TARGETS}") and wait_until_whole(hosts) == cluster


def test_a_restore_deletes_no_store_that_it_cannot_save(hosts):
    cluster = wait_until_whole(hosts)
    hosts["a"].follow("Backup", "clone")
    hosts["c"].sh(f"docker stop quorum-node; chown 0:0 {STORE}")
    assert "Permission denied" in hosts["a"].refuse("cd clone; " + blocks("Restoring a backup")[0][1])
    hosts["c"].sh(f"chown 65532:65532 {STORE}")
    for name, host in hosts.items():
        host.sh(f"cd {name}; docker compose up --detach --wait")
    assert wait_until_whole(hosts) == cluster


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
    admin.sh("cd a; docker compose down --volumes")
    hosts["b"].sh(f"docker stop quorum-node; head --bytes 65536 /dev/urandom >{STORE}")
    hosts["c"].sh("docker restart quorum-node")
    saving = "exec 2>&1; cd clone; " + blocks("Saving a survivor's data")[0][1]
    assert "2, 1 in maintenance" in eventually(lambda: admin.sh(saving), pause=1)
    admin.follow("Restoring a backup", "clone")
    assert wait_until_whole(hosts) != cluster
    assert later in admin.sh("docker run --rm -i quorum-exporter watch export --backup - <$(ls -t clone/stores.*/c.backup | head -1)")
    hosts["c"].wait_for_targets({DEAD: "maintenance", later: "down"})
    assert "from-the-backup" in hosts["c"].sh(f"{NODE} maintenance list")


def test_git_ignores_the_backups_in_the_clone(hosts):
    files = hosts["a"].sh("cd clone; find . -type f ! -path './setup/*' ! -path './config/*'").split()
    assert "./survivor.backup" in files and run("git", "check-ignore", *files, cwd=ROOT).split() == files


def test_a_further_user_reaches_all_machines_and_they_stay_healthy(hosts):
    # The bcrypt hash of "secret".
    hosts["a"].sh("""cd clone/setup
        echo 'basic_auth_users: {admin: "$2b$04$l9Ez1YcSV7xgWGbAl1KakOP3IzPrFdIA4MzLI4aWT2P2qLEqemNOC"}' >web.yml
        sed -i 's/^settings:/&\\n  web.config.file: web.yml/' setup.yml""")
    hosts["a"].follow(UPGRADE, "clone")
    for host in hosts.values():
        assert host.sh("docker inspect --format '{{.State.Health.Status}}' quorum-node") == "healthy\n"
        with pytest.raises(OSError, match="401"):
            fetch(f"http://{host.address}:10310/metrics")
        assert samples(host.sh("curl --silent --fail --user admin:secret http://127.0.0.1:10310/metrics"))
        assert host.get("/api/v1/status")
