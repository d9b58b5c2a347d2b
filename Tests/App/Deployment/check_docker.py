"""One container of docs/docker.md, in Docker and in rootless Podman."""

import json
import re

import pytest
from docker_hosts import blocks, section
from programs import ROOT, eventually, fetch

SHOP = "https://shop.example/"
START = blocks("One container")[0][1]
PING = "quorum-exporter probe --module icmp shop.example"


@pytest.fixture
def host(start_host, clone):
    host = start_host("a")
    host.load_image()
    return host


def save(host, path, *targets):
    """As an editor that renames."""
    host.sh(f"echo '{json.dumps([{'targets': targets}])}' >new; mv new {path}")


def test_one_container_probes_a_url_and_survives_an_edit_a_power_cut_and_its_replacement(host):
    host.sh(START)
    host.wait_for_targets({SHOP: "up"})
    assert re.search(rf'(?m)^quorum_member_up{{.*"{SHOP}".*}} 1$', fetch(f"http://{host.address}:10310/metrics"))
    host.sh(re.search(r"`(docker exec .*?)`", section("One container"))[1])
    host.sh("docker exec quorum " + re.search(r"`(quorum-exporter probe .*?)`", section("What a container changes"))[1])
    cluster = host.get("/api/v1/status")["cluster"]["id"]

    save(host, "config/targets.yml", SHOP, "lan.example:9")
    host.wait_for_targets({SHOP: "up", "lan.example:9": "down"})
    host.cut_power()
    host.power_on()
    host.wait_for_targets({SHOP: "up", "lan.example:9": "down"})

    host.sh("docker rm --force quorum; rm -r config")
    host.sh(START)
    host.wait_for_targets({SHOP: "up"})
    assert host.get("/api/v1/status")["cluster"]["id"] == cluster


def test_the_loaded_file_has_its_version_as_a_tag_and_runs_as_the_containerfile_says(host):
    version = host.sh("docker run --rm quorum-exporter --version").strip().split("+")[0]
    assert sorted(host.sh("docker images --format '{{.Tag}}' quorum-exporter").split()) == [version, "latest"]
    line = re.search(r"docker run .*", (ROOT / "packaging/Containerfile").read_text())[0]
    host.sh(f"{line} >/dev/null 2>&1 &")
    host.wait_for_targets({})


def test_a_file_that_is_mounted_alone_is_a_finding_once_it_is_replaced(host):
    save(host, "targets.yml", SHOP)
    host.sh("docker run --detach --name quorum --hostname quorum --publish 10310:10310 --volume $PWD/targets.yml:/targets.yml:ro "
            "quorum-exporter serve --watch.file /targets.yml")
    host.wait_for_targets({SHOP: "up"})
    save(host, "targets.yml", "lan.example:9")

    def is_reported():
        assert "/targets.yml is mounted alone" in " ".join(host.sh("docker exec quorum quorum-exporter status").split())
    eventually(is_reported)
    # The runbook says that a restart reads the new file.
    host.sh("docker restart quorum")
    host.wait_for_targets({"lan.example:9": "down"})


def test_a_site_with_only_ipv6_is_unknown_with_a_hint_and_up_on_the_network_of_the_host(host):
    site = "http://six.example:8080/"
    host.lan.sh("busybox httpd -p 8080 -h /usr/share/doc; echo ok >/usr/share/doc/index.html")
    host.sh("mkdir config")
    save(host, "config/targets.yml", site)
    node = "docker run --detach --name quorum {} --volume $PWD/config:/config quorum-exporter serve --watch.file /config/targets.yml"
    host.sh(node.format("--publish 10310:10310"))

    def names_the_cause():
        assert "this node has no IPv6 route" in (host.wait_for_targets({site: "unknown"})[site].get("detail") or "")
    eventually(names_the_cause)
    host.sh("docker rm --force quorum; " + node.format("--network host"))
    host.wait_for_targets({site: "up"})


def test_a_directory_of_root_is_refused_with_the_uid(host):
    said = host.sh("mkdir data; ! docker run --rm --volume $PWD/data:/var/lib/quorum-exporter quorum-exporter 2>&1")
    assert "Permission denied for uid 65532" in said


def test_pings_work_on_a_bridge_and_on_the_network_of_the_host_once_that_permits_them(host):
    host.sh(f"docker run --rm {PING}")
    assert "on the host" in host.sh(f"! docker run --rm --network host --cap-add NET_RAW {PING} 2>&1")
    host.follow("Pings")
    host.sh(f"docker run --rm --network host {PING}")


def test_rootless_podman_runs_the_container_and_pings_once_the_host_and_the_container_permit_it(host):
    host.sh("cd /share/clone; " + blocks("Building the image")[0][1].replace("docker", "podman"), user="pat")
    host.sh(START.replace("docker", "podman"), user="pat")
    host.wait_for_targets({SHOP: "up"})

    ((_, permitted),) = blocks("Rootless Podman")
    advised = re.search(r"--sysctl \S+ \d+'", host.sh(f"! podman run --rm {PING} 2>&1", user="pat"))[0]
    assert advised in permitted
    assert "down" in host.sh(f"! {permitted}", user="pat")
    host.follow("Pings")
    host.sh(permitted, user="pat")
