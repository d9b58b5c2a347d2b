"""Real databases that hang, start, stop or are full, followed to a receiver."""

import json
import signal
import socket
import socketserver
import subprocess
import threading
import time
from contextlib import suppress

import pytest
from alertmanagers import Alertmanager, Webhook
from database_servers import HAProxy, MariaDB, MySQL, PgBouncer, Pgpool, Postgres, Redis, Site, from_manual
from programs import Cluster, eventually, fetch, serve

PAGE = "QuorumServerDown"
MYSQLS = pytest.mark.parametrize("kind", [MariaDB, MySQL])


@pytest.fixture
def site(cleanup):
    return Site(cleanup)


def write_list(directory, servers, **labels):
    groups = [{"targets": [one.address], "labels": {"member": name, "module": one.module, **labels}} for name, one in servers.items()]
    (directory / "targets.json").write_text(json.dumps(groups))
    return "--watch.file=targets.json"


class Watched:
    """Three nodes with the default times of probes, and a receiver."""

    def __init__(self, stack, directory, binary, servers, hold="2s"):
        self.webhook = Webhook(stack)
        alertmanager = Alertmanager(stack, directory / "alertmanager", self.webhook)
        self.cluster = Cluster(stack, directory, binary, write_list(directory, servers), f"--alert.for={hold}",
                               f"--alert.alertmanager={alertmanager.url}")
        self.cluster.wait_for(dict.fromkeys(servers, "up"))

    def wait_for_page(self, name, cause):
        def check():
            summaries = [alert["annotations"]["summary"] for one in list(self.webhook.notifications) for alert in one["alerts"]
                         if alert["labels"]["alertname"] == PAGE and alert["labels"]["member"] == name and alert["status"] == "firing"]
            assert [summary for summary in summaries if cause in summary], summaries
        eventually(check)


def test_a_frozen_server_pages(site, cleanup, tmp_path, binary):
    frozen = {"postgres": Postgres(site, tls=True).wait(), "mariadb": MariaDB(site).wait().create_account(),
              "mysql": MySQL(site).wait().create_account(), "redis": Redis(site, "--requirepass", "secret").wait()}
    servers = frozen | {"proxied": HAProxy(site, server=frozen["redis"]).wait()}
    watched = Watched(cleanup, tmp_path, binary, servers)
    began = time.monotonic()
    for server in frozen.values():
        server.process.send_signal(signal.SIGSTOP)
    watched.cluster.wait_for(dict.fromkeys(servers, "down"))
    print(f"All are down after {time.monotonic() - began:.1f} s.")
    for name in servers:
        watched.wait_for_page(name, "is down: hangs after connecting")
    for server in frozen.values():
        server.process.send_signal(signal.SIGCONT)
    for name in servers:
        watched.webhook.wait_for("resolved", PAGE, name)


def test_a_freeze_of_ten_seconds_does_not_page(site, cleanup, tmp_path, binary):
    servers = {"mariadb": MariaDB(site, tls=True).wait().create_account(), "no-account": MariaDB(site).wait(),
               "mysql": MySQL(site, MySQL.CONNECTION_CONTROL).wait().create_account()}
    watched = Watched(cleanup, tmp_path, binary, servers, hold="30s")
    for server in servers.values():
        server.process.send_signal(signal.SIGSTOP)
    time.sleep(10)
    for server in servers.values():
        server.process.send_signal(signal.SIGCONT)
    time.sleep(45)
    watched.cluster.wait_for(dict.fromkeys(servers, "up"))
    assert watched.webhook.about(PAGE) == []


def test_an_error_that_every_client_gets_pages(site, cleanup, tmp_path, binary):
    backend = Postgres(site, rule="host all all all trust").wait().create_role()
    servers = {"mysql": MySQL(site).wait().create_account(), "redis": Redis(site, "--save", "3600 1").wait(),
               "pgbouncer": PgBouncer(site, server=backend).wait(), "pgpool": Pgpool(site, server=backend).wait()}
    watched = Watched(cleanup, tmp_path, binary, servers)
    servers["mysql"].sql("SET GLOBAL offline_mode = ON")
    (obstacle := servers["redis"].data / "dump.rdb").mkdir()
    servers["redis"].ask("BGSAVE")
    backend.stop()
    causes = {"mysql": "in offline mode", "redis": "cannot write to disk", "pgbouncer": "pooler without a server",
              "pgpool": "pooler without a server"}
    for name, cause in causes.items():
        watched.wait_for_page(name, f"is down: {cause}")
    servers["mysql"].sql("SET GLOBAL offline_mode = OFF")
    obstacle.rmdir()
    servers["redis"].ask("BGSAVE")
    backend.start()
    # Pgpool does not take a server back by itself.
    servers["pgpool"].stop()
    backend.wait()
    servers["pgpool"].start("--discard-status")
    for name in servers:
        watched.webhook.wait_for("resolved", PAGE, name)


def test_a_healthy_pgbouncer_is_never_down(site, cleanup, tmp_path, binary):
    closed = Postgres(site, rule="host postgres lookup all reject").wait()
    prepared = Postgres(site, rule=from_manual(Postgres.WITH_ROLE, site).replace(site.prober, site.host.address)).wait().create_role()
    doubtful = {"auth-user": PgBouncer(site, server=closed, users=["lookup"], settings="auth_user = lookup").wait(),
                "trust": PgBouncer(site, server=closed, users=["quorum_probe"], settings="").wait()}
    up = {"unlisted": PgBouncer(site, server=closed, settings="").wait(),
          "recipe": PgBouncer(site, server=prepared, users=["quorum_probe"], settings="").wait(),
          "losing": PgBouncer(site, server=prepared).wait()}
    node = Cluster(cleanup, tmp_path, binary, write_list(tmp_path, doubtful | up), names="a")

    def says_what_to_do():
        assert "2 targets stay unknown: PostgreSQL or its pooler" in " ".join(node.succeed("status").split())
    eventually(says_what_to_do)
    states = dict.fromkeys(doubtful, "unknown") | dict.fromkeys(up, "up")
    node.wait_for(states)
    for name in states:
        assert json.loads(node.succeed("watch", "show", name, "--json"))["history"]["outages"] == []
    assert "refuses" not in detail(node, "recipe")

    node.kill("a")
    prepared.stop()
    node.start("a")

    def is_down():
        assert node.targets()["losing"]["state"] == "down"
    eventually(is_down)


def test_a_full_server_pages(site, cleanup, tmp_path, binary):
    full = {"postgres": Postgres(site, "--max_connections=4", "--superuser_reserved_connections=0", rule="host all all all trust").wait(),
            "mariadb": MariaDB(site, "--max-connections=10").wait().create_account(),
            "mysql": MySQL(site, "--max-connections=4").wait().create_account(), "redis": Redis(site, "--maxclients", "4").wait()}
    limits = ["--max_connections=8", "--superuser_reserved_connections=3"]
    reserved = Postgres(site, *limits).wait()
    full["with-role"] = Postgres(site, *limits, rule=from_manual(Postgres.WITH_ROLE, site)).wait().create_role()
    watched = Watched(cleanup, tmp_path, binary, full | {"reserved": reserved})
    reserved.fill()
    clients = [client for server in full.values() for client in server.fill()]
    for name in full:
        watched.wait_for_page(name, "is down: too many connections")
    for client in clients:
        client.kill()
    for name in full:
        watched.webhook.wait_for("resolved", PAGE, name)
    assert watched.webhook.about(PAGE, "reserved") == []


def test_a_server_that_stops_or_starts_pages(site, cleanup, tmp_path, binary):
    servers = {"stopping": Postgres(site).wait(), "starting": Postgres(site, tls=True).wait(), "loading": Redis(site).wait(),
               "replica": Redis(site).wait(), "mariadb": MariaDB(site).wait().create_account(),
               "mysql": MySQL(site).wait().create_account()}
    servers["proxied"] = HAProxy(site, server=servers["mariadb"]).wait()
    servers["loading"].ask("EVAL", "for i = 1, 5000 do redis.call('SET', i, string.rep('x', 10) .. i) end", "0")
    servers["loading"].ask("SAVE")
    watched = Watched(cleanup, tmp_path, binary, servers)

    # PostgreSQL waits for its sessions to end.
    session = servers["stopping"].occupy()
    eventually(lambda: servers["stopping"].sql("SELECT 1 / count(*) FROM pg_stat_activity WHERE usename = 'app'"))
    servers["stopping"].process.terminate()
    for name in ["starting", "loading", "mariadb", "mysql"]:
        servers[name].stop()
    (servers["starting"].data / "recovery.signal").touch()
    servers["starting"].start(f"--restore_command=timeout 600 sh -c 'until [ -e {site.directory}/restored ]; do sleep 1; done'; false")
    cleanup.callback((site.directory / "restored").touch)
    servers["loading"].start("--key-load-delay", "8000", "--loading-process-events-interval-bytes", "1024")
    servers["replica"].ask("CONFIG", "SET", "replica-serve-stale-data", "no")
    servers["replica"].ask("REPLICAOF", "127.0.0.1", "1")
    causes = {"stopping": "shutting down", "starting": "starting up", "loading": "starting up", "replica": "replica without its master",
              "mariadb": "connection refused", "mysql": "connection refused", "proxied": "connection closed"}
    for name, cause in causes.items():
        watched.wait_for_page(name, f"is down: {cause}")

    session.kill()
    servers["stopping"].stop()
    for name in ["stopping", "mariadb", "mysql"]:
        servers[name].start()
    (site.directory / "restored").touch()
    servers["replica"].ask("REPLICAOF", "NO", "ONE")
    for name in servers:
        watched.webhook.wait_for("resolved", PAGE, name)
    assert servers["mysql"].counters()["SUM_CONNECT_ERRORS"] == 0


class SlowLink(socketserver.ThreadingTCPServer):
    """Passes a server through, and delays all that the client sends."""

    class Handler(socketserver.BaseRequestHandler):
        def handle(self):
            def carry(source, sink, delay):
                with suppress(OSError):
                    while data := source.recv(65536):
                        time.sleep(delay)
                        sink.sendall(data)
                    sink.shutdown(socket.SHUT_WR)
            with socket.create_connection(self.server.upstream, timeout=60) as upstream:
                back = threading.Thread(target=carry, args=[upstream, self.request, 0])
                back.start()
                carry(self.request, upstream, self.server.delay)
                back.join()

    def __init__(self, stack, server):
        super().__init__(("127.0.0.1", 0), self.Handler)
        self.upstream, self.module, self.delay = (server.site.host.address, server.port), server.module, 0
        self.address = "{}:{}".format(*self.server_address)
        serve(stack, self)


def detail(node, name="db"):
    return node.succeed("watch", "show", name)


def wait_for_detail(node, text):
    def check():
        assert text in detail(node)
    eventually(check, seconds=300)


def wait_for_probes(node, count):
    def probes():
        return sum(value for series, value in node.metrics().items() if series.startswith("quorum_target_probes_total"))
    wanted = eventually(probes) + count

    def check():
        assert probes() >= wanted
    eventually(check, seconds=300)


@MYSQLS
@pytest.mark.parametrize("trouble", ["slow", "full"])
def test_a_server_with_the_account_blocks_nobody_after_a_bad_minute(kind, trouble, site, cleanup, tmp_path, binary):
    server = kind(site, "--max-connections=10", *[MySQL.CONNECTION_CONTROL] * (kind is MySQL and trouble == "full")).wait().create_account()
    link = SlowLink(cleanup, server)
    flag = write_list(tmp_path, {"db": link}, __watch_interval__="1s", __watch_timeout__="2s")
    node = Cluster(cleanup, tmp_path, binary, flag, names="a")
    node.wait_for({"db": "up"})
    if trouble == "slow":
        link.delay, clients = 3, []
        wait_for_detail(node, "login")
    else:
        clients = server.fill()
        node.wait_for({"db": "down"})
    time.sleep(60)
    link.delay = 0
    for client in clients:
        client.kill()
    # More probes than the server's limit of errors.
    write_list(tmp_path, {"db": link}, __watch_interval__="200ms", __watch_timeout__="2s")
    wait_for_probes(node, 150)

    def is_clean():
        counters = server.counters()
        assert (counters["SUM_CONNECT_ERRORS"], counters["COUNT_HOST_BLOCKED_ERRORS"]) == (0, 0)
    eventually(is_clean, seconds=60)
    assert site.run(*server.client(), *server.request) == "1\n"
    history = json.loads(node.succeed("watch", "show", "db", "--json"))["history"]
    assert len(history["outages"]) == (1 if trouble == "full" else 0)


def block(server):
    """Another program at the prober's address connects without logging in."""
    def is_blocked():
        for _ in range(20):
            with socket.create_connection((server.ip, server.port), timeout=60) as connection:
                connection.recv(1024)
        assert server.counters()["SUM_CONNECT_ERRORS"] >= 100
    eventually(is_blocked, pause=0)
    assert "is blocked" in server.attempt()


def wait_for_findings(alertmanager, *kinds):
    """Returns the texts of the alerts."""
    def check():
        alerts = [alert for alert in alertmanager.alerts("QuorumFinding") if alert["labels"]["kind"].startswith("mysql")]
        assert [alert["labels"]["kind"] for alert in alerts] == list(kinds)
        return " ".join(alert["annotations"][part] for alert in alerts for part in ["summary", "description"])
    return eventually(check)


@MYSQLS
def test_the_findings_lead_from_a_block_to_an_account_without_a_restart(kind, site, cleanup, tmp_path, binary):
    server, alertmanager = kind(site).wait(), Alertmanager(cleanup, tmp_path / "alertmanager", None)

    def probe():
        return subprocess.check_output([binary, "probe", server.address, "--module=mysql_ping"], text=True, timeout=150)
    block(server)
    assert "\nup\nthe server has blocked this address" in probe() and "'mysqladmin flush-hosts'" in probe()
    node = Cluster(cleanup, tmp_path, binary, write_list(tmp_path, {"db": server}, __watch_interval__="1s", __watch_timeout__="20s"),
                   "--alert.warnings", "--alert.for=1s", f"--alert.alertmanager={alertmanager.url}", names="a")
    text = wait_for_findings(alertmanager, "mysql_blocked")
    assert "blocked by MySQL on db" in text and "'mysqladmin flush-hosts'" in text
    node.wait_for({"db": "up"})

    server.lift_block()
    text = wait_for_findings(alertmanager, "mysql_account_missing")
    assert "refused on db" in text and "\nup\nthe account quorum_probe is missing" in probe()
    assert "'quorum_probe'@'prober'" in detail(node)
    server.sql(text[text.index("CREATE USER"):].replace("ADDRESS", site.prober))
    wait_for_findings(alertmanager)
    assert "quorum_probe" not in detail(node) and probe().endswith("\nup\n")
    assert server.sql(f"SHOW GRANTS FOR quorum_probe@'{site.prober}'").startswith("GRANT USAGE ON")
    assert json.loads(node.succeed("watch", "show", "db", "--json"))["history"]["outages"] == []


def test_the_probe_route_causes_no_error(site, cleanup, tmp_path, binary):
    server = MariaDB(site).wait().create_account()
    node = Cluster(cleanup, tmp_path, binary, "--web.enable-probe", names="a")
    server.new_lines()
    for _ in range(120):
        assert "\nprobe_success 1\n" in eventually(lambda: fetch(f"http://{node.web['a']}/probe?module=mysql_ping&target={server.address}"))
    assert not any(server.counters().values()) and not server.new_lines()
