"""What 300 probes of a database module leave on a healthy server, beside `tcp_connect` on its twin. Run it with -s to see that."""

import json
from collections import Counter

import pytest
from database_servers import HAProxy, MariaDB, MySQL, Postgres, Redis, Site, from_manual
from programs import Cluster, eventually

PROBES = 300


def behind_haproxy(server):
    """HAProxy runs beside the server, so the server sees that host's address."""
    if isinstance(server, MariaDB):
        server.wait().sql(f"CREATE USER quorum_probe@'{server.site.host.address}'")
    return HAProxy(server.site, server=server)


TRUST, WITH_TLS = "host all all all trust", "hostssl all quorum_probe all scram-sha-256"
# The server neither logs nor counts anything about their probes.
QUIET = {
    "PostgreSQL with a password": lambda site: Postgres(site),
    "PostgreSQL with TLS": lambda site: Postgres(site, tls=True, rule=WITH_TLS),
    "PostgreSQL that trusts the role": lambda site: Postgres(
        site, tls=True, rule=from_manual(Postgres.WITH_ROLE, site)).wait().create_role(),
    "PostgreSQL with TLS behind HAProxy": lambda site: behind_haproxy(Postgres(site, tls=True, rule=WITH_TLS)),
    "MariaDB": lambda site: MariaDB(site).wait().create_account(),
    "MariaDB that requires TLS": lambda site: MariaDB(site, tls=True).wait().create_account(),
    "MariaDB behind HAProxy": lambda site: behind_haproxy(MariaDB(site)),
    "MySQL with TLS and connection_control": lambda site: MySQL(site, MySQL.CONNECTION_CONTROL, tls=True).wait().create_account(),
    "MySQL behind HAProxy": lambda site: behind_haproxy(MySQL(site)),
    "Redis": lambda site: Redis(site),
    "Redis with a password": lambda site: Redis(site, "--requirepass", "secret"),
    "Redis in protected mode": lambda site: Redis(site, protected="yes"),
    "Redis behind HAProxy": lambda site: behind_haproxy(Redis(site)),
}
WITHOUT_ACCOUNT = {
    "MariaDB without the account": lambda site: MariaDB(site),
    "MySQL without the account, with connection_control": lambda site: MySQL(site, MySQL.CONNECTION_CONTROL),
}
WITHOUT_ENTRY = {
    "PostgreSQL without an entry": lambda site: Postgres(site, rule=""),
    "PostgreSQL without the role": lambda site: Postgres(site, rule=TRUST),
}
# The tests share their servers, so one worker runs them.
pytestmark = pytest.mark.xdist_group("traces")


class Trace:
    def __init__(self, server):
        self.server, self.before = server.wait(), server.counters()
        server.new_lines()

    def end(self):
        self.lines = self.server.new_lines()
        self.counted = +Counter({name: value - self.before[name] for name, value in self.server.counters().items()})


@pytest.fixture(scope="module")
def traces(stack, tmp_path_factory, binary):
    """By set-up, the traces of the database module and of `tcp_connect`."""
    site, directory = Site(stack), tmp_path_factory.mktemp("node")
    servers = {name: [make(site), make(site)] for name, make in (QUIET | WITHOUT_ACCOUNT | WITHOUT_ENTRY).items()}
    found = {name: [Trace(server) for server in pair] for name, pair in servers.items()}
    # The timeout keeps a busy machine from failing a probe.
    groups = [{"targets": [server.address], "labels": {"module": module, "__watch_interval__": "200ms", "__watch_timeout__": "20s"}}
              for pair in servers.values() for server, module in zip(pair, [pair[0].module, "tcp_connect"], strict=True)]
    (directory / "targets.json").write_text(json.dumps(groups))
    node = Cluster(stack, directory, binary, "--watch.file=targets.json", names="a")

    def have_probed():
        assert node.metrics().get('quorum_target_probes_total{result="up"}', 0) >= PROBES * len(groups)
    eventually(have_probed, seconds=600, pause=1)
    assert node.metrics().get('quorum_target_probes_total{result="down"}', 0) == 0
    assert not [series for series in node.metrics() if "certificate_expiry" in series and site.host.address in series]
    assert not [target for target in node.targets().values() if target.get("warnings")]
    # An exit could break off a login, so the list is emptied first.
    (directory / "targets.json").write_text("[]")
    node.wait_for({})
    for name, pair in found.items():
        for trace, module in zip(pair, ["its module", "tcp_connect"], strict=True):
            trace.end()
            print(f"{name}, {module}: {dict(trace.counted)} {dict(trace.lines)}")
    return found


@pytest.mark.parametrize("name", QUIET)
def test_the_server_logs_and_counts_nothing(traces, name):
    own, _ = traces[name]
    assert (own.lines, own.counted) == ({}, {})


@pytest.mark.parametrize("name", WITHOUT_ACCOUNT)
def test_a_refused_login_does_not_count_towards_a_block(traces, name):
    own, _ = traces[name]
    # While logins pause, a knock is a broken handshake if the prober stalls for 200 ms.
    assert own.counted["SUM_CONNECT_ERRORS"] <= PROBES // 30 and not own.counted["COUNT_HOST_BLOCKED_ERRORS"]
    assert own.server.attempt() == "1\n"
    assert own.server.sql("SHOW GLOBAL STATUS LIKE 'Connection_errors_max_connections'").split()[1] == "0"


@pytest.mark.parametrize("name, line", [("PostgreSQL without an entry", "no pg_hba.conf entry"),
                                        ("PostgreSQL without the role", 'role "quorum_probe" does not exist')])
def test_postgres_logs_only_what_it_lacks(traces, name, line):
    [logged] = traces[name][0].lines
    assert line in logged
