"""One machine of a night: a node and its Alertmanager in namespaces of their own."""
import http.client
import json
import os
import re
import shlex
import signal
import ssl
import subprocess
from collections.abc import Callable
from pathlib import Path
from typing import Any

from network import ip
from programs import eventually

from .plan import MACHINES

ALERTMANAGER: str = "prometheus-alertmanager"
HUB: str = "192.0.2.99"
WEB: int = 10310
PUBLIC: int = 10312


def run(*command: str | Path, text: str | None = None) -> None:
    done = subprocess.run(command, input=text, text=True, capture_output=True)
    if done.returncode:
        raise RuntimeError(f"{command}: {done.stdout}{done.stderr}")


def wait_for(what: str, condition: Callable[[], object], seconds: float = 240) -> None:
    def check() -> None:
        assert condition(), f"waited in vain for {what}"
    eventually(check, seconds)


def packet_filter(incoming: list[str], outgoing: list[str]) -> str:
    chains = (f"chain {hook} {{ type filter hook {hook} priority 0; {''.join(rule + '; ' for rule in rules)}}}\n"
              for hook, rules in (("input", incoming), ("output", outgoing)))
    return f"table ip night\ndelete table ip night\ntable ip night {{\n{''.join(chains)}}}\n"


class Machine:
    """A node and its Alertmanager. Each machine sees its own files at the same path, so that their configurations are equal."""

    def __init__(self, name: str, program: Path, scratch: Path, logs: Path) -> None:
        self.program = program
        self.name, self.ip, self.logs = name, f"192.0.2.{MACHINES.index(name) + 1}", logs
        self.files, self.root = scratch / name, scratch / "root"
        self.processes: dict[str, subprocess.Popen[bytes]] = {}
        self.trouble = ""
        holder = subprocess.Popen(["unshare", "--net", "--mount", "sleep", "infinity"])
        wait_for("a namespace", lambda: Path(f"/proc/{holder.pid}/comm").read_text() == "sleep\n")
        self.inside = ["nsenter", "--target", str(holder.pid), "--net", "--mount"]
        self.files.mkdir()
        self.root.mkdir(exist_ok=True)
        run(*self.inside, "mount", "--bind", self.files, self.root)
        ip(f"link add name to-{name} master hub up type veth peer name eth0 netns {holder.pid}")
        ip("link set lo up", f"addr add {self.ip}/24 dev eth0", "link set eth0 up", launcher=self.inside)
        ip(f"route add 198.51.100.0/24 via {HUB}", launcher=self.inside)  # All namespaces share the limit of the ARP table.

    def install(self, setup: Path) -> None:
        for source in (setup / self.name / "etc").rglob("*"):
            if source.is_file() and source.name != "targets.yml":
                text = source.read_text().replace("/etc/", f"{self.root}/etc/").replace("/var/lib/quorum-exporter", f"{self.root}/store")
                self.write(str(source.relative_to(setup / self.name)), text)

    def write(self, path: str, text: str) -> None:
        (self.files / path).parent.mkdir(parents=True, exist_ok=True)
        (self.files / "next").write_text(text)
        (self.files / "next").rename(self.files / path)

    def start(self) -> None:
        """Starts what does not run, with the flags that the installer would add."""
        defaults = (self.files / "etc/default/prometheus-alertmanager").read_text()
        flags = shlex.split(re.findall(r'^ARGS="(.*?)"', defaults, re.S | re.M)[0].replace("\\\n", ""))
        usage = subprocess.run([ALERTMANAGER, "--help"], capture_output=True, text=True)
        if "receiver-name-in-metrics" in usage.stdout + usage.stderr:
            flags.append("--enable-feature=receiver-name-in-metrics")
        commands = {
            "alertmanager": [ALERTMANAGER, f"--config.file={self.root}/etc/prometheus/alertmanager.yml", "--log.level=debug",
                             f"--storage.path={self.root}/alertmanager", f"--cluster.advertise-address={self.ip}:9094", *flags],
            "node": [self.program, "serve", "--config.file", f"{self.root}/etc/quorum-exporter/config.yml"],
        }
        for service in sorted(commands.keys() - self.processes.keys()):
            with open(self.logs / f"{self.name}-{service}.log", "ab") as log:
                self.processes[service] = subprocess.Popen(self.inside + commands[service], stdout=log, stderr=log,
                                                           env={"PATH": os.environ["PATH"]}, start_new_session=True)

    def send(self, number: signal.Signals) -> None:
        for process in self.processes.values():
            process.send_signal(number)

    def stop(self, number: signal.Signals, *services: str) -> None:
        stopping = [self.processes.pop(service) for service in services or list(self.processes)]
        for process in stopping:
            process.send_signal(number)
        for process in stopping:
            process.wait(90)

    def block(self, addresses: str = "") -> None:
        """The observer still reaches the web ports, as somebody at the machine would."""
        incoming = ["iif lo accept", f"tcp dport {WEB} accept", f"tcp dport {PUBLIC} accept", f"ip saddr {addresses} drop"]
        outgoing = ["oif lo accept", f"tcp sport {WEB} accept", f"tcp sport {PUBLIC} accept", f"ip daddr {addresses} drop"]
        run(*self.inside, "nft", "-f", "-", text=packet_filter(incoming, outgoing) if addresses else packet_filter([], []))

    def leave(self, how: str) -> None:
        self.trouble = how
        if how == "reboot":
            self.stop(signal.SIGTERM)
        if how != "kill":
            self.block("192.0.2.0/29" if how == "split" else "0.0.0.0/0")  # A split leaves it the targets and the receivers.
        if how in ("kill", "power"):
            self.stop(signal.SIGKILL)
        if how == "freeze":
            self.send(signal.SIGSTOP)

    def come_back(self) -> None:
        self.block()
        self.send(signal.SIGCONT)
        self.start()
        self.trouble = ""

    def get(self, path: str, port: int = WEB, tls: ssl.SSLContext | None = None) -> Any:
        """JSON or text; None without status 200."""
        link = (http.client.HTTPSConnection(self.ip, port, timeout=8, context=tls) if tls
                else http.client.HTTPConnection(self.ip, port, timeout=8))
        try:
            link.request("GET", path)
            response = link.getresponse()
            text = response.read().decode()
            return None if response.status != 200 else json.loads(text) if text[:1] in ("[", "{") else text
        except (OSError, http.client.HTTPException):
            return None
        finally:
            link.close()

    def alerts(self) -> Any:
        folder = self.files / "etc/quorum-exporter"
        tls = ssl.create_default_context(cafile=folder / "alertmanager-authority.pem")
        tls.load_cert_chain(folder / "alertmanager-client.pem", folder / "alertmanager-client.key")
        return self.get("/api/v2/alerts", 9093, tls)

    def may_stop(self) -> bool:
        return self.command("members", "can-stop", self.name, "--wait", "1m").returncode == 0

    def is_ready(self) -> bool:
        return self.get("/-/ready") is not None

    def command(self, *words: str) -> subprocess.CompletedProcess[str]:
        return subprocess.run([self.program, *words, "--storage.path", self.files / "store"], capture_output=True, text=True)
