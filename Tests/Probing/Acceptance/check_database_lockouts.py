"""No probe gets an address blocked by MySQL or MariaDB, or fills the server. Run it with -s to see what the servers have counted."""

# A TCP proxy:
# - A TCP proxy such as nginx can get its own address blocked by a MySQL that has been frozen for about an hour, or sooner with more than
#   three probers, or if the proxy closes idle connections within minutes. Raise `max_connect_errors` on a server behind such a proxy.
#
# When MaxScale has locked out a prober:
# - The prober logs in only every one to nine minutes, and notices a hang that much later.

import fcntl
import json
import signal
import struct
import subprocess
import time
from concurrent.futures import ThreadPoolExecutor
from multiprocessing import RawValue

import pytest
from database_servers import HAProxy, MariaDB, MySQL, Nginx, Site
from network import Host, ip
from programs import Cluster, eventually, samples
from sites import IFF_TUN_WITHOUT_HEADER, TUNSETIFF, Links, carry, fork

PROBES = 300
QUICK = {"__watch_interval__": "200ms", "__watch_timeout__": "20s"}
# Such a server never blocks an address, so nothing limits the connections that it holds.
HARDENED = [MySQL.CONNECTION_CONTROL, "--skip-name-resolve"]
FIREWALL = """table inet firewall {
    chain forward {
        type filter hook forward priority 0; policy drop
        ct state established accept
        ct state new tcp dport 3306 ip daddr != 10.9.1.99 tcp flags == syn accept
        ct state new tcp dport 3306 ip6 daddr fd09:1::/64 tcp flags == syn accept
    }
}
"""


@pytest.fixture
def site(cleanup):
    return Site(cleanup)


def write_list(directory, targets, **labels):
    """`targets` has an address and a module for each name."""
    groups = [{"targets": [address], "labels": {"member": name, "module": module, **labels}} for name, (address, module) in targets.items()]
    (directory / "targets.json").write_text(json.dumps(groups))
    return "--watch.file=targets.json"


def wait_for_probes(cluster, count):
    """Waits until each node has finished that many further probes."""
    def probes(name):
        return sum(value for series, value in cluster.metrics(name).items() if series.startswith("quorum_target_probes_total"))
    wanted = {name: eventually(lambda name=name: probes(name)) + count for name in cluster.running}

    def check():
        assert all(probes(name) >= goal for name, goal in wanted.items())
    eventually(check, seconds=900, pause=2)


def assert_probe_succeeds(cluster, name, module, server):
    """With `hostname`, the target is not on the list, so the node probes it instead of serving its verdict."""
    scrape = samples(eventually(lambda: cluster.get(f"/probe?module={module}&target={server.address}&hostname=unlisted", name)))
    assert (scrape["probe_success"], scrape["quorum_probe_from_verdict"]) == (1, 0)


def held_logins(server):
    """The user of each connection that the plugin holds."""
    return server.sql("SELECT USER FROM performance_schema.processlist WHERE STATE LIKE '%connection_control%'").splitlines()


def assert_unharmed(name, server):
    """A knock is a broken handshake if its prober stalls for 200 ms, which happens on a busy machine."""
    counters = server.counters()
    print(f"{name}: {counters}")
    assert server.attempt() == "1\n"
    assert counters["COUNT_HANDSHAKE_ERRORS"] <= PROBES // 30


@pytest.mark.parametrize("kind", [MariaDB, MySQL])
def test_no_way_to_probe_blocks_the_address(kind, site, cleanup, tmp_path, binary):
    server = kind(site, ip="10.9.1.3", tls=True).wait()
    if kind is MariaDB:
        # It asks an unknown user for the method of some other account.
        server.sql("INSTALL SONAME 'auth_ed25519';"
                   + "".join(f"CREATE USER app{n} IDENTIFIED VIA ed25519 USING PASSWORD('x');" for n in range(50)))
    modules = ["mysql_ping", "tcp_connect"]
    cluster = Cluster(cleanup, tmp_path, binary, write_list(tmp_path, {name: (server.address, name) for name in modules}, **QUICK),
                      "--web.enable-probe", "--watch.reset-connections=true")
    cluster.wait_for(dict.fromkeys(modules, "up"))

    def ask(name):
        for module in modules * PROBES:
            assert_probe_succeeds(cluster, name, module, server)
    with ThreadPoolExecutor() as pool:
        asked = pool.map(ask, cluster.running)
        wait_for_probes(cluster, PROBES * len(modules))
        list(asked)
    for module in modules * 110:
        subprocess.run([binary, "probe", server.address, f"--module={module}", "--timeout=20s"], check=True, capture_output=True,
                       timeout=150)
    assert_unharmed("without the account", server)


def test_a_tcp_probe_of_another_port_blocks_nobody(site, cleanup, tmp_path, binary):
    direct = {"mariadb": MariaDB(site).wait(), "mysql": MySQL(site).wait(), "proxied": MariaDB(site).wait()}
    servers = direct | {"proxied": Nginx(site, server=direct["proxied"]).wait()}
    targets = {name: (server.address, "tcp_connect") for name, server in servers.items()}
    node = Cluster(cleanup, tmp_path, binary, write_list(tmp_path, targets, **QUICK), names="a")
    node.wait_for(dict.fromkeys(targets, "up"))
    wait_for_probes(node, 130 * len(targets))
    for name, server in direct.items():
        assert_unharmed(name, server)
    direct["mariadb"].stop()
    assert node.wait_for(dict.fromkeys(targets, "up") | {"mariadb": "down"})["mariadb"]["reason"] == "refused"


@pytest.mark.parametrize("is_dropped", [False, True], ids=["kept", "dropped"])
def test_a_freeze_behind_nginx_blocks_nobody(is_dropped, site, cleanup, tmp_path, binary):
    """The limit of errors is lower than usual, so that a shorter freeze is enough."""
    server = MariaDB(site, "--max-connect-errors=20").wait().create_account()
    proxy = Nginx(site, server=server).wait()
    cluster = Cluster(cleanup, tmp_path, binary, write_list(tmp_path, {"db": (proxy.address, "mysql_ping")}))
    cluster.wait_for({"db": "up"})
    server.process.send_signal(signal.SIGSTOP)
    assert cluster.wait_for({"db": "down"})["db"]["reason"] == "hangs after connecting"
    time.sleep(90)
    if is_dropped:
        waiting = site.run("ss", "-Htn", "state", "established", "dst", proxy.address).splitlines()
        ports = [line.split()[-2].split(":")[1] for line in waiting]
        assert ports
        site.run("nft", "add table ip lossy; add chain ip lossy input { type filter hook input priority 0; }; "
                        f"add rule ip lossy input tcp dport {{ {', '.join(ports)} }} drop")
    server.process.send_signal(signal.SIGCONT)
    cluster.wait_for({"db": "up"})
    counters = server.counters()
    print(counters)
    assert counters["COUNT_HOST_BLOCKED_ERRORS"] == 0


def test_a_long_freeze_blocks_nobody(site, cleanup, tmp_path, binary):
    """The probers seldom connect to a frozen server, so its limit of errors is lower than usual."""
    flags = ["--max-connections=500", "--max-connect-errors=10"]
    frozen = {"mariadb": MariaDB(site, *flags).wait().create_account(), "mysql": MySQL(site, *flags).wait().create_account(),
              "proxied": MariaDB(site, *flags).wait()}
    servers = frozen | {"proxied": HAProxy(site, server=frozen["proxied"]).wait()}
    targets = {name: (server.address, server.module) for name, server in servers.items()}
    cluster = Cluster(cleanup, tmp_path, binary, write_list(tmp_path, targets, __watch_interval__="200ms", __watch_timeout__="200ms"))
    cluster.wait_for(dict.fromkeys(targets, "up"))
    for server in frozen.values():
        server.process.send_signal(signal.SIGSTOP)
    cluster.wait_for(dict.fromkeys(targets, "down"))
    wait_for_probes(cluster, PROBES * len(targets))
    cluster.kill("b")
    cluster.start("b")
    for server in frozen.values():
        server.process.send_signal(signal.SIGCONT)
    cluster.wait_for(dict.fromkeys(targets, "up"))
    for name, server in frozen.items():
        assert_unharmed(name, server)


def test_fifty_targets_without_the_account_do_not_fill_a_hardened_server(site, cleanup, tmp_path, binary):
    server = MySQL(site, *HARDENED, "--max-connections=20").wait()
    targets = {f"db{number}": (server.address, "mysql_ping") for number in range(50)}
    cluster = Cluster(cleanup, tmp_path, binary, write_list(tmp_path, targets, __watch_interval__="1s"), "--web.enable-probe")
    held = []
    for _ in range(2):
        for _ in range(20):
            held.append(held_logins(server))
            for name in cluster.running:
                assert_probe_succeeds(cluster, name, "mysql_ping", server)
            time.sleep(1)
        cluster.wait_for(dict.fromkeys(targets, "up"))
        cluster.kill("b")
        cluster.start("b")
    print(f"At most, these connections were held: {max(held, key=len)}")
    # Each node holds one, and the killed process has left one behind.
    assert 1 <= max(users.count("quorum_probe") for users in held) <= 4
    assert_unharmed("hardened", server)


def test_offline_mode_blocks_nobody(site, cleanup, tmp_path, binary):
    server = MySQL(site).wait().create_account()
    cluster = Cluster(cleanup, tmp_path, binary, write_list(tmp_path, {"db": (server.address, "mysql_ping")}, **QUICK))
    server.sql("SET GLOBAL offline_mode = ON")
    assert cluster.wait_for({"db": "down"})["db"]["reason"] == "in offline mode"
    wait_for_probes(cluster, PROBES)
    server.sql("SET GLOBAL offline_mode = OFF")
    cluster.wait_for({"db": "up"})
    assert_unharmed("offline", server)


def test_the_administrator_of_a_full_hardened_server_mostly_gets_in(site, cleanup, tmp_path, binary):
    server = MySQL(site, *HARDENED, "--max-connections=10").wait().create_account()
    flag = write_list(tmp_path, {"db": (server.address, "mysql_ping")}, __watch_interval__="300ms")
    hosts = {name: Host(cleanup, site.network, number) for number, name in enumerate("abc", 2)}
    for host in hosts.values():
        server.sql(f"CREATE USER quorum_probe@'{host.address}'")
    clients = server.fill()
    cluster = Cluster(cleanup, tmp_path, binary, flag, launcher=lambda name: hosts[name].launcher,
                      hosts=[host.address for host in hosts.values()])
    assert cluster.wait_for({"db": "down"})["db"]["reason"] == "too many connections"

    def is_refused():
        time.sleep(1)
        try:
            server.sql("SELECT 1")
        except AssertionError as error:
            assert "1040" in str(error)
            return True
        return False
    refusals = [sum(is_refused() for _ in range(60)) for _ in range(2)]
    print(f"Of 60 logins of the administrator, {refusals[0]} were refused at first, and then {refusals[1]}.")
    assert sum(refusals) <= 40
    for client in clients:
        client.kill()
    began = time.monotonic()
    eventually(lambda: cluster.wait_for({"db": "up"}), seconds=240)
    print(f"The server was up again after {time.monotonic() - began:.0f} s.")
    assert len(json.loads(cluster.succeed("watch", "show", "db", "--json"))["history"]["outages"]) == 1
    assert_unharmed("full", server)


def add_far_link(stack, server_host, prober_host):
    devices, links = {}, RawValue(Links)
    links.round_trip, links.jitter = 0.3, 0.1
    for number, (host, other) in enumerate([(server_host, 2), (prober_host, 1)], 1):
        with host.visit():
            devices[number] = stack.enter_context(open("/dev/net/tun", "r+b", buffering=0)).fileno()
            fcntl.ioctl(devices[number], TUNSETIFF, struct.pack("16sH", b"wan", IFF_TUN_WITHOUT_HEADER))
        host.ip("link set wan up", f"route add 10.9.{other}.0/24 dev wan src {host.address}")
    fork(stack, carry, devices, links)


@pytest.mark.parametrize("path", ["firewall", "far link"])
def test_a_knock_leaves_no_trace_and_sees_a_dead_port(path, site, cleanup, tmp_path, binary):
    prober = Host(cleanup, site.network, 2)
    with open(site.directory / "hosts", "a") as hosts:
        hosts.write(f"{prober.address} remote\nfd09:2::2 remote6\n")
    servers = {"ip4": MariaDB(site, ip="10.9.1.3").wait()}
    servers["proxy"] = HAProxy(site, ip="10.9.1.4", server=MariaDB(site).wait()).wait()
    dead = {"closed": (site.host.address, "refused"), "dropped": ("10.9.1.99", "silent")}
    if path == "firewall":
        for number, host in enumerate([site.host, prober], 1):
            ip(f"address add fd09:{number}::1/64 dev host{number} nodad")
            host.ip(f"address add fd09:{number}::2/64 dev uplink nodad", f"route add fd09::/16 via fd09:{number}::1")
        with open("/proc/sys/net/ipv6/conf/all/forwarding", "w") as forwarding:
            forwarding.write("1")
        servers["ip6"] = MariaDB(site, ip="fd09:1::3").wait()
        subprocess.run(["nft", "-f", "-"], input=FIREWALL, text=True, check=True)
    else:
        add_far_link(cleanup, site.host, prober)
    for server in servers.values():
        server.new_lines()
    targets = {name: (server.address, "tcp_connect") for name, server in servers.items()}
    targets |= {name: (f"{address}:3306", "tcp_connect") for name, (address, _) in dead.items()}
    targets["module"] = (servers["ip4"].address, "plain")
    (tmp_path / "modules.yml").write_text("modules: {plain: {prober: tcp}}")
    node = Cluster(cleanup, tmp_path, binary, write_list(tmp_path, targets, __watch_interval__="200ms", __watch_timeout__="2s"),
                   "--probe.config-file=modules.yml", names="a", launcher=lambda _: prober.launcher, hosts=[prober.address])
    states = dict.fromkeys(targets, "up") | dict.fromkeys(dead, "down")
    shown = node.wait_for(states)
    assert {name: shown[name]["reason"] for name in dead} == {name: reason for name, (_, reason) in dead.items()}
    wait_for_probes(node, 120 * len(targets))
    for name, server in servers.items():
        counters, lines = server.counters(), server.new_lines()
        print(f"{name}: {counters} {dict(lines)}")
        # A knock leaves a trace if its prober stalls for 200 ms.
        assert counters["Aborted_connects"] <= 3 and all(count <= 3 for count in lines.values())
    servers["proxy"].stop()
    assert node.wait_for(states | {"proxy": "down"})["proxy"]["reason"] == "refused"
