"""Databases and their proxies on a host of their own, because MySQL never blocks the loopback address. It needs root."""

import itertools
import re
import shutil
import signal
import subprocess
import tempfile
import time
from collections import Counter
from pathlib import Path

from logging_servers import AS_NOBODY, UNPACKED, copy_postgres, libraries
from network import Host, Network
from programs import ROOT, eventually, start

DEBIAN, MYSQL, POOLERS = ROOT / ".build-databases", ROOT / ".build-mysql", ROOT / ".build-poolers"
NGINX = ROOT / ".build-stream-proxy"
MANUAL = (ROOT / "docs/databases.md").read_text() + (ROOT / "docs/runbooks.md").read_text()
# Initialising MySQL takes longer than most tests, so they all copy one data directory.
TEMPLATES = tempfile.TemporaryDirectory()


def from_manual(pattern, site):
    return re.search(pattern, MANUAL)[0].replace("10.0.0.1", site.prober)


class Site:
    """The caller's namespace is the prober's."""

    def __init__(self, stack):
        # PostgreSQL refuses to run as root, and pytest's directories are closed to other users.
        self.stack, self.directory = stack, Path(stack.enter_context(tempfile.TemporaryDirectory()))
        shutil.chown(self.directory, 65534)
        self.network = Network(stack, self.directory)
        self.host = Host(stack, self.network, 1)
        self.prober, self.ports = self.host.router, itertools.count(4000)
        with open(self.directory / "hosts", "a") as hosts:
            hosts.write(f"{self.prober} prober\n{self.host.address} site\n")
        # The certificate is self-signed, has the wrong name, and expires soon.
        self.run(*AS_NOBODY, "openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-subj", "/CN=other", "-days", "1",
                 "-keyout", "site.key", "-out", "site.pem")
        self.key, self.certificate = self.directory / "site.key", self.directory / "site.pem"

    def run(self, *command):
        result = subprocess.run(command, cwd=self.directory, capture_output=True, text=True, timeout=600)
        assert result.returncode == 0, result.stdout + result.stderr
        return result.stdout


class Server:
    """A subclass has `module`, `prepare`, `command`, `is_ready`, `counters` and `client`.

    With `ip`, the server listens at that further address of the host, on MySQL's port.
    """

    def __init__(self, site, *flags, ip=None, **options):
        self.site, self.number, self.flags = site, next(site.ports), flags
        self.ip, self.port = (ip, 3306) if ip else (site.host.address, self.number)
        if ip:
            site.host.ip(f"address add {ip}/64 dev uplink nodad" if ":" in ip else f"address add {ip}/24 dev uplink")
        self.address = f"[{self.ip}]:{self.port}" if ":" in self.ip else f"{self.ip}:{self.port}"
        self.data, self.read = site.directory / str(self.number), 0
        self.prepare(**options)
        self.start()

    def start(self, *flags):
        self.process = start(self.site.stack, self.site.directory, str(self.number), *self.site.host.launcher, *self.command(),
                             *self.flags, *flags)
        # A killed PostgreSQL would leave its other processes behind.
        self.site.stack.callback(self.stop, self.process)

    def stop(self, process=None):
        process = process or self.process
        process.send_signal(signal.SIGCONT)
        process.send_signal(self.stop_signal)
        process.wait(300)

    def wait(self):
        eventually(self.is_ready, seconds=300)
        return self

    def occupy(self):
        """Keeps one connection of an ordinary user open, and returns the client's process."""
        client = self.site.stack.enter_context(
            subprocess.Popen(self.client(), stdin=subprocess.PIPE, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL))
        self.site.stack.callback(client.kill)
        return client

    def attempt(self):
        """What an ordinary client at the prober's address gets for a simple request."""
        result = subprocess.run([*self.client(), *self.request], capture_output=True, text=True, timeout=150)
        return result.stdout if result.returncode == 0 else result.stderr

    def fill(self):
        """An ordinary user connects until the server turns that user away. Returns the clients' processes."""
        clients = []

        def is_full():
            clients.append(self.occupy())
            # A probe in flight takes a connection for a moment, so one refusal does not show that the server stays full.
            for pause in 1, 0.3, 0.3:
                time.sleep(pause)
                assert re.search("(?i)too many|max number|are reserved", self.attempt())
        eventually(is_full, seconds=120, pause=0)
        return clients

    def new_lines(self):
        """Counts what the server has logged since the last call, without numbers."""
        text = (self.site.directory / f"{self.number}.log").read_text()
        lines, self.read = text[self.read:].splitlines(), len(text)
        return Counter(re.sub(r"\d+", "N", re.sub(r"^.*? (?=\[[A-Z]|[A-Z]{3,}:)", "", line)) for line in lines)


class Postgres(Server):
    module, stop_signal, request = "postgres_ping", signal.SIGINT, ["-c", "SELECT 1"]
    WITH_ROLE = r"host postgres .*\n.*reject"

    def prepare(self, rule=None, tls=False):
        site = self.site
        if not (site.directory / "postgres").exists():
            site.programs = ["env", libraries(UNPACKED), *AS_NOBODY, copy_postgres(site.directory)]
            site.run(*self.program("initdb"), "--no-sync", "--locale=C", "--username=postgres", "postgres")
            subprocess.run([*self.program("postgres"), "--single", "-D", "postgres", "postgres"], cwd=site.directory, check=True,
                           input=b"CREATE ROLE app LOGIN\n", capture_output=True)
        site.run("cp", "-a", "postgres", self.data)
        rule = from_manual(r"host postgres .*", site).replace("trust", "scram-sha-256") if rule is None else rule
        (self.data / "pg_hba.conf").write_text(f"{rule}\nhost all app,postgres all trust\n")
        if tls:
            self.flags += ("-l", f"--ssl_cert_file={site.certificate}", f"--ssl_key_file={site.key}")

    def program(self, name):
        return [*self.site.programs[:-1], self.site.programs[-1] / name]

    def command(self):
        return [*self.program("postgres"), "-D", self.data, "-h", "0.0.0.0", "-p", str(self.port), "-k", "", "-F", "--shared_buffers=1MB"]

    def client(self, user="app"):
        return ["env", libraries(UNPACKED), next(UNPACKED.glob("usr/lib/postgresql/*/bin/psql")), "-XAt", "-h",
                self.site.host.address, "-p", str(self.port), "-U", user, "postgres"]

    def sql(self, text):
        return self.site.run(*self.client("postgres"), "-c", text)

    def is_ready(self):
        self.sql("SELECT 1")

    def create_role(self):
        self.sql(from_manual(r"CREATE ROLE .*", self.site))
        return self

    def counters(self):
        return {"abandoned sessions": int(self.sql("SELECT sum(sessions_abandoned + sessions_fatal) FROM pg_stat_database"))}


class MariaDB(Server):
    module, stop_signal, request = "mysql_ping", signal.SIGTERM, ["-NBe", "SELECT 1"]
    base, launcher = DEBIAN / "usr", ["env", libraries(DEBIAN)]

    def initialise(self, template):
        self.site.run(*self.launcher, self.base / "bin/mariadb-install-db", "--no-defaults", f"--basedir={self.base}", "--skip-test-db",
                      f"--datadir={template}", "--innodb-log-file-size=4M")

    def server(self):
        return [self.base / "sbin/mariadbd", "--no-defaults", "--performance-schema", "--innodb-log-file-size=4M"]

    def prepare(self, tls=False):
        template = Path(TEMPLATES.name) / type(self).__name__
        if not template.exists():
            self.initialise(template)
        shutil.copytree(template, self.data)
        if tls:
            self.flags += (f"--ssl-cert={self.site.certificate}", f"--ssl-key={self.site.key}", "--require-secure-transport=ON")

    def command(self):
        return [*self.launcher, *self.server(), "--user=root", f"--basedir={self.base}", f"--datadir={self.data}", f"--port={self.port}",
                f"--socket={self.data}/socket", f"--bind-address={self.ip}", "--innodb-buffer-pool-size=8M"]

    def as_root(self, program, *words):
        return self.site.run(*self.launcher, self.base / "bin" / program, "--no-defaults", f"--socket={self.data}/socket", "-uroot", *words)

    def sql(self, text):
        return self.as_root("mysql", "-NBe", text)

    def client(self):
        return [*self.launcher, self.base / "bin/mysql", "--no-defaults", "-h", self.ip, "-P", str(self.port), "-uapp", "-psecret"]

    def is_ready(self):
        # Without an account for its address, the server would not even greet the prober.
        self.sql("CREATE USER IF NOT EXISTS app IDENTIFIED BY 'secret'")

    def create_account(self):
        self.sql(from_manual(r"CREATE USER .*", self.site))
        return self

    def lift_block(self):
        self.as_root(*from_manual(r"mysqladmin .*", self.site).split())

    def counters(self):
        rows = self.sql("SHOW GLOBAL STATUS WHERE Variable_name IN ('Aborted_clients', 'Aborted_connects')").splitlines()
        columns = ["SUM_CONNECT_ERRORS", "COUNT_HANDSHAKE_ERRORS", "COUNT_HOST_BLOCKED_ERRORS"]
        sums = self.sql(f"SELECT {', '.join(f'IFNULL(SUM({name}), 0)' for name in columns)} FROM performance_schema.host_cache").split()
        return {name: int(value) for name, value in [*map(str.split, rows), *zip(columns, sums, strict=True)]}


class MySQL(MariaDB):
    base, launcher = MYSQL, []
    CONNECTION_CONTROL = "--plugin-load-add=connection_control.so"

    def initialise(self, template):
        self.site.run(*self.server(), "--initialize-insecure", "--user=root", f"--datadir={template}")

    def server(self):
        # It makes itself a certificate, and so always offers TLS.
        return [self.base / "bin/mysqld", "--no-defaults", "--loose-mysqlx=OFF", "--skip-log-bin", "--innodb-redo-log-capacity=8M",
                "--log-error-verbosity=3"]


class Redis(Server):
    module, stop_signal, request = "redis_ping", signal.SIGTERM, ["PING"]

    def prepare(self, protected="no"):
        self.data.mkdir()
        self.flags += ("--protected-mode", protected)

    def command(self):
        return ["env", libraries(DEBIAN), DEBIAN / "usr/bin/redis-server", "--port", str(self.port), "--dir", self.data, "--save", "",
                "--unixsocket", f"{self.data}/socket"]

    def client(self):
        return ["env", libraries(DEBIAN), DEBIAN / "usr/bin/redis-cli", "-h", self.site.host.address, "-p", str(self.port)]

    def ask(self, *words):
        return self.site.run(*self.client()[:3], "-s", self.data / "socket", "-a", "secret", *words)

    def is_ready(self):
        assert "redis_version" in self.ask("INFO")

    def counters(self):
        return {"refused commands and logins": len(self.ask("ACL", "LOG").split())}


class Pooler(Server):
    """A subclass has `configuration`."""

    module, stop_signal = "postgres_ping", signal.SIGINT

    def prepare(self, server):
        self.server = server
        self.data.mkdir()
        shutil.chown(self.data, 65534)
        (self.data / "configuration").write_text(self.configuration())
        # The clone may be closed to the user `nobody`.
        if not (copy := self.site.directory / "poolers").exists():
            shutil.copytree(POOLERS, copy, symlinks=True)
        self.launcher, self.programs = ["env", libraries(copy), *AS_NOBODY], copy / "usr/sbin"

    def is_ready(self):
        self.site.run(*[str(self.port) if word == str(self.server.port) else word for word in self.server.client()], "-c", "SELECT 1")


class PgBouncer(Pooler):
    """By default, it asks the server for each user's password."""

    def prepare(self, server, users=(), settings="auth_user = postgres"):
        self.users, self.settings = ["postgres", "app", *users], settings
        super().prepare(server)

    def configuration(self):
        (self.data / "users").write_text("".join(f'"{user}" ""\n' for user in self.users))
        return (f"[databases]\n* = host={self.server.ip} port={self.server.port}\n[pgbouncer]\nlisten_addr = {self.ip}\n"
                f"listen_port = {self.port}\nunix_socket_dir =\nauth_type = trust\nauth_file = {self.data}/users\n{self.settings}\n")

    def command(self):
        return [*self.launcher, self.programs / "pgbouncer", self.data / "configuration"]


class Pgpool(Pooler):
    def configuration(self):
        paths = "".join(f"{name} = '{self.data}'\n" for name in ["socket_dir", "pcp_socket_dir", "logdir"])
        return (f"backend_clustering_mode = 'raw'\nlisten_addresses = '{self.ip}'\nport = {self.port}\npcp_listen_addresses = ''\n{paths}"
                f"pid_file_name = '{self.data}/pid'\nbackend_hostname0 = '{self.server.ip}'\nbackend_port0 = {self.server.port}\n"
                "num_init_children = 8\npool_passwd = ''\n")

    def command(self):
        return [*self.launcher, self.programs / "pgpool", "-n", "-f", self.data / "configuration", "-F", "/dev/null"]


class HAProxy(Server):
    """It passes a server through in TCP mode, and logs how each connection has ended, unless it has ended normally."""

    stop_signal = signal.SIGTERM

    def prepare(self, server):
        self.server, self.module = server, server.module
        self.data.write_text(
            "global\n maxconn 200\n log stderr format raw local0\n"
            "defaults\n mode tcp\n log global\n log-format 'ENDED: %ts'\n option dontlog-normal\n"
            " timeout connect 60s\n timeout client 60s\n timeout server 60s\n"
            f"listen database\n bind {self.address}\n server one {server.address}\n")

    def command(self):
        return ["env", libraries(UNPACKED), UNPACKED / "usr/sbin/haproxy", "-db", "-f", self.data]

    def is_ready(self):
        self.server.is_ready()
        assert f":{self.port:04X} " in Path(f"/proc/{self.process.pid}/net/tcp").read_text()

    def new_lines(self):
        return super().new_lines() + self.server.new_lines()

    def counters(self):
        return self.server.counters()


class Nginx(HAProxy):
    """Unlike HAProxy, it closes its connection to the server in order when the client resets."""

    def prepare(self, server):
        self.server, self.module = server, server.module
        self.data.write_text(
            f"load_module {NGINX}/usr/lib/nginx/modules/ngx_stream_module.so; daemon off; master_process off; pid {self.data}.pid; "
            f"events {{}} stream {{ server {{ listen {self.address}; proxy_pass {server.address}; }} }}")

    def command(self):
        return [NGINX / "usr/sbin/nginx", "-c", self.data, "-e", "stderr"]
