"""Debian's nginx, sshd, PostgreSQL and HAProxy on one host, each with a log that a test can read."""

import re
import shutil
import subprocess
import tempfile
from contextlib import ExitStack
from pathlib import Path

from network import Host
from preload import preloaded
from programs import ROOT, eventually, start

UNPACKED = ROOT / ".build-logging-servers"
HTTP, HTTPS, HTTP2, SSH, POSTGRES = 80, 443, 444, 22, 5432
# sshd needs its own user and directory.
FOR_SSHD = 'mount --bind "$0/passwd" /etc/passwd && mount -t tmpfs none /run && mkdir /run/sshd && exec "$@"'
AS_NOBODY = ["setpriv", "--reuid=65534", "--regid=65534", "--clear-groups"]


def libraries(unpacked: Path) -> str:
    """The variable with which the programs of unpacked packages find their libraries."""
    return "LD_LIBRARY_PATH=" + ":".join(str(path) for top in ["lib", "usr/lib"] for path in unpacked.glob(f"{top}/*-linux-gnu"))


def copy_postgres(directory: Path) -> Path:
    """Returns the directory of the programs. They are copied, because the clone may be closed to the user `nobody`."""
    for part in ["lib", "share"]:
        shutil.copytree(UNPACKED / f"usr/{part}/postgresql", directory / f"{part}/postgresql", ignore=shutil.ignore_patterns("bitcode"))
    [programs] = directory.glob("lib/postgresql/*/bin")
    return programs


class LoggingServers:
    """nginx logs at the level `info`, which is below its default. The others have their default levels."""

    def __init__(self, stack: ExitStack, host: Host, accept_late: bool) -> None:
        # PostgreSQL refuses to run as root, and pytest's directories are closed to other users.
        self.directory = directory = Path(stack.enter_context(tempfile.TemporaryDirectory()))
        shutil.chown(directory, 65534)
        late = preloaded(Path(__file__).with_name("late_accept.c"), directory) if accept_late else []
        self.launcher = launcher = [*host.launcher, "env", libraries(UNPACKED)]

        def run(*command):
            subprocess.run(command, cwd=directory, check=True, capture_output=True, timeout=150)

        run("openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-subj", "/CN=site",
            "-addext", f"subjectAltName=IP:{host.address}", "-keyout", "site.key", "-out", "site.pem")
        temporary = " ".join(f"{kind}_temp_path {kind};" for kind in ["client_body", "proxy", "fastcgi", "uwsgi", "scgi"])
        (directory / "nginx.conf").write_text(
            f"daemon off; master_process off; pid nginx.pid; error_log stderr info; events {{}} http {{ {temporary} "
            "log_format status 'access $server_port $status'; access_log /dev/stderr status; "
            f"server {{ listen {HTTP}; listen {HTTPS} ssl; listen {HTTP2} ssl http2; "
            "ssl_certificate site.pem; ssl_certificate_key site.key; return 200 ok; } }")
        start(stack, directory, "nginx", *launcher, *late, "nginx", "-p", directory, "-c", "nginx.conf", "-e", "stderr")

        (directory / "passwd").write_text("root:x:0:0::/:/bin/sh\nsshd:x:65534:65534::/run/sshd:/bin/false\n")
        start(stack, directory, "sshd", *launcher, "sh", "-c", FOR_SSHD, directory, *late, UNPACKED / "usr/sbin/sshd", "-De",
              "-f", "/dev/null", "-h", directory / "site.key", "-o", "PidFile=none")

        programs = copy_postgres(directory)
        run(*AS_NOBODY, programs / "initdb", "--no-sync", "--locale=C", "data")
        postgres = start(stack, directory, "postgres", *launcher, *late, *AS_NOBODY, programs / "postgres", "-D", "data", "-h", "0.0.0.0",
                         "-k", "", "-F")
        stack.callback(lambda: (postgres.terminate(), postgres.wait(60)))

        def are_ready():
            assert "ready to accept" in self.log("postgres") and "listening" in self.log("sshd") and (directory / "nginx.pid").exists()
        eventually(are_ready, pause=0.2)
        self.read = {}
        self.new_lines()

    def start_haproxy(self, stack: ExitStack) -> None:
        """It passes each port of nginx through in TCP mode, 1,000 higher, and logs how each connection has ended."""
        (self.directory / "haproxy.cfg").write_text(
            "global\n maxconn 100\n log stderr format raw local0\n"
            "defaults\n mode tcp\n log global\n log-format 'ended %fp %ts'\n"
            " timeout connect 60s\n timeout client 60s\n timeout server 60s\n"
            + "".join(f"listen p{port}\n bind :{port + 1000}\n server nginx 127.0.0.1:{port}\n" for port in (HTTP, HTTPS, HTTP2)))
        start(stack, self.directory, "haproxy", *self.launcher, UNPACKED / "usr/sbin/haproxy", "-db", "-f", "haproxy.cfg")

    def log(self, server: str) -> str:
        return (self.directory / f"{server}.log").read_text()

    def new_lines(self) -> list[str]:
        """What the servers have logged since the last call, without times, process IDs and the client's port."""
        lines = []
        for server in ["nginx", "sshd", "postgres"]:
            text = self.log(server)
            for line in text[self.read.get(server, 0):].splitlines():
                lines.append(f"{server}: " + re.sub(r"^[-/\d]+ [:.\d]+( UTC \[\d+\])? |\d+#\d+: (\*\d+ )?| port \d+", "", line))
            self.read[server] = len(text)
        return lines
