"""Containers as targets on a real Docker, whose machine resolves through systemd-resolved. bench_names.py counts the queries."""

# Limits of the container `quorum-dns`:
# - `/etc/resolv.conf` must exist, though it may be empty. If that file was missing, or you have pointed its link at another file, run
#   `docker restart quorum-dns`.
# - If you set Compose's key `extra_hosts`, Docker ignores the machine's `/etc/hosts`.
#
# After the machine's directory was replaced:
# - After `rsync --delete`, also run the upgrade, or the services would miss the next change of the machine's name servers.

import time

import pytest

RESOLVED = """mkdir -p /run/systemd/resolved.conf.d
    printf '[Resolve]\\nDNS=10.77.0.1\\nLLMNR=no\\nMulticastDNS=no\\nDNSSEC=no\\nCache=no\\nFallbackDNS=\\n' \\
        >/run/systemd/resolved.conf.d/a.conf
    setsid /usr/lib/systemd/systemd-resolved </dev/null >/var/log/resolved.log 2>&1 &
    echo $! >/run/resolved.pid
    for _ in $(seq 300); do [ ! -e /run/systemd/resolve/stub-resolv.conf ] || break; sleep 0.1; done
    cat /run/systemd/resolve/stub-resolv.conf >/etc/resolv.conf"""


@pytest.fixture
def host(start_host, clone):
    """Its node probes the containers `shop` and `blog`, and the machine's own port 80 by a name that Docker forwards."""
    host = start_host("a")
    host.load_image()
    host.sh(RESOLVED)
    host.restart_docker()
    host.sh("""docker network create --subnet 172.30.0.0/24 site
        docker run --detach --name shop --network site --ip 172.30.0.10 box
        docker run --detach --name blog --network site --ip 172.30.0.11 box
        docker run --detach --publish 80:80 box
        mkdir -m 755 config; echo '[{targets: ["shop:80", "blog:80", "a.example:80"], labels: {module: tcp}}]' >config/targets.yml
        docker run --detach --name node --hostname node --network site --publish 10310:10310 --volume "$PWD/config:/config:ro" \\
            quorum-exporter serve --watch.file=/config/targets.yml""")
    host.wait_for_targets({"shop:80": "up", "blog:80": "up", "a.example:80": "up"})
    return host


def expect(host, shop, blog):
    """The wait is far shorter than Docker's TTL of ten minutes."""
    return host.wait_for_targets({"shop:80": shop, "blog:80": blog, "a.example:80": "up"})


def test_a_stopped_container_is_down_although_another_has_its_address(host):
    host.sh("docker stop shop; docker run --detach --name other --network site --ip 172.30.0.10 box")
    expect(host, "down", "up")
    time.sleep(20)
    assert expect(host, "down", "up")["shop:80"]["reason"] == "name not found"
    assert "down: name not found" in host.sh("docker exec node quorum-exporter probe shop:80 --timeout=20s || true")
    host.sh("docker restart node")
    time.sleep(20)
    expect(host, "down", "up")
    host.sh("docker rm --force other; docker start shop")
    expect(host, "up", "up")


def test_a_dead_container_is_down_after_two_have_swapped_addresses(host):
    host.sh("""docker pause node; docker rm --force shop blog
        docker run --detach --name shop --network site --ip 172.30.0.11 box sleep 1000
        docker run --detach --name blog --network site --ip 172.30.0.10 box; docker unpause node""")
    assert expect(host, "down", "up")["shop:80"]["reason"] == "refused"


def test_a_dead_upstream_server_takes_no_target_down(host, lan):
    lan.sh("kill -STOP $(cat /run/dnsmasq.pid)")
    try:
        time.sleep(40)
        targets = expect(host, "up", "up")
    finally:
        lan.sh("kill -CONT $(cat /run/dnsmasq.pid)")
    assert not [name for name, target in targets.items() for one in target["transitions"] if one["to"] == "down" and one["count"]]


def test_a_forwarded_name_that_looks_like_a_container_stays_up_while_the_upstream_server_is_dead(host):
    """As on a macvlan network, `nas` is on the node's own subnet, and has a TTL of 600 s."""
    host.sh("""dnsmasq --conf-file=/dev/null --no-resolv --no-hosts --local=/#/ --host-record=nas,172.30.0.1,600 \\
            --bind-interfaces --listen-address=172.30.0.1 --pid-file=/run/upstream.pid
        docker rm --force node; echo '[{targets: ["shop.site:80", "nas:80"], labels: {module: tcp}}]' >config/targets.yml
        docker run --detach --name node --hostname node --network site --publish 10310:10310 --volume "$PWD/config:/config:ro" \\
            --dns 172.30.0.1 quorum-exporter serve --watch.file=/config/targets.yml""")
    host.wait_for_targets({"shop.site:80": "up", "nas:80": "up"})
    host.sh("""kill $(cat /run/upstream.pid); sleep 10
        docker pause node; docker stop shop; docker run --detach --name other --network site --ip 172.30.0.10 box; docker unpause node""")
    targets = host.wait_for_targets({"shop.site:80": "down", "nas:80": "up"})
    assert not [one for one in targets["nas:80"]["transitions"] if one["to"] == "down" and one["count"]]


@pytest.mark.parametrize("signal", ["STOP", "KILL"])
def test_a_stopped_container_is_down_while_the_upstream_server_is_dead(signal, host):
    host.sh(f"""kill -{signal} $(cat /run/resolved.pid)
        docker pause node; docker stop shop; docker run --detach --name other --network site --ip 172.30.0.10 box; docker unpause node""")
    assert expect(host, "down", "up")["shop:80"]["reason"] == "name not found"
    host.sh("docker rm --force other; docker start shop")
    expect(host, "up", "up")
