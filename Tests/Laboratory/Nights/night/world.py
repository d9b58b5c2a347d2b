"""Three machines as `init` sets them up, their targets and receivers. It acts and records, and judges nothing.

It must run in network, mount and process namespaces of its own, which `nights.py` makes. No route leaves them.
"""
import gzip
import http.server
import json
import os
import re
import signal
import socketserver
import subprocess
import threading
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, suppress
from functools import partial
from pathlib import Path
from typing import Any

from network import ip
from programs import serve

from .machine import HUB, PUBLIC, Machine, packet_filter, run, wait_for
from .plan import MACHINES, TARGETS, Step

HOOK: str = f"http://{HUB}:8080/"
MODULES: str = "modules: {http_2xx: {prober: http, timeout: 5s}, tcp_connect: {prober: tcp, timeout: 2s}}\n"


def in_background(work: Callable[..., object], *arguments: object) -> None:
    threading.Thread(target=work, args=arguments, daemon=True).start()


class World:
    def __init__(self, stack: ExitStack, program: Path, folder: Path, scratch: Path, has_gateways: bool, minutely: list[str],
                 holds: dict[str, int]) -> None:
        self.program, self.has_gateways = program, has_gateways
        self.minutely = minutely
        self.holds = holds
        self.recording = gzip.open(folder / "recording.jsonl.gz", "wt", compresslevel=1)
        self.writing, self.changing, self.operating = threading.Lock(), threading.Lock(), threading.Lock()
        self.is_over = threading.Event()
        self.modes = dict.fromkeys(TARGETS, "up")
        self.edits: dict[str, set[str]] = {key: set() for key in TARGETS}
        self.refusals: dict[str, int] = {}
        # In memory, so that a busy disk is no part of the night, and no key outlasts it.
        run("mount", "-t", "tmpfs", "night", scratch)
        addresses = [f"addr add {address}/24 dev hub" for address in [HUB] + [target.ip for target in TARGETS.values()]]
        ip("link set lo up", "link add name hub type bridge", *addresses, "link set hub up")
        self.machines = [Machine(name, program, scratch, folder) for name in MACHINES]
        self.setup = scratch / "setup"
        self.start_servers(stack)
        run(program, "init", *(f"{m.name}={m.ip}" for m in self.machines), "--notify", HOOK + "pager", "--heartbeat", HOOK + "heartbeat",
            "--no-password", "--output", self.setup)
        self.update(f'web.public-listen-address: ":{PUBLIC}"', warnings=[HOOK + "warnings"],
                    owners=[{"name": team, "matchers": [f"team={team}"], "notify": [HOOK + team]} for team in ("db", "web")])
        self.write_list()
        for machine in self.machines:
            machine.install(self.setup)
            machine.start()
        wait_for("all targets up", lambda: (self.machines[0].get("/api/v1/targets?state=up") or {}).get("total") == len(TARGETS), 90)

    def record(self, kind: str, **fields: object) -> None:
        with self.writing:
            if not self.recording.closed:
                print(json.dumps({"t": time.time(), "kind": kind, **fields}), file=self.recording, flush=True)

    def did(self, verb: str, who: str = "", how: str = "") -> None:
        self.record("did", verb=verb, who=who, how=how)

    def update(self, setting: str, **keys: object) -> None:
        file = self.setup / "setup.yml"
        text = file.read_text().replace("\nsettings:\n", f"\nsettings:\n  {setting}\n")
        file.write_text(text + "".join(f"\n{key}: {json.dumps(value)}\n" for key, value in keys.items()))
        run(self.program, "init", "--update", "--output", self.setup)

    def name(self, key: str) -> str:
        return key + "-new" * ("rename" in self.edits.get(key, ()))

    def write_list(self) -> None:
        groups = []
        for key, target in TARGETS.items():
            edits = self.edits[key]
            labels = {"member": self.name(key), "team": target.owner, "rack": target.rack, "quorum_public": "true",
                      "quorum_title": self.name(key),
                      "module": "http_2xx" if target.is_http else "ssh_banner" if "module" in edits else "tcp_connect"}
            labels |= {"quorum_depends_on": self.name(target.parent)} if self.has_gateways and target.parent else {}
            labels |= {"quorum_alert_for": f"{self.holds[key]}s"} if key in self.holds else {}
            labels |= {"ticket": "4711"} if "label" in edits else {}
            labels |= {"__watch_interval__": "1m"} if key in self.minutely else {}
            labels |= {"__watch_interval__": "10s"} if "interval" in edits else {}
            address = f"http://{target.ip}/{'health' * ('address' in edits)}" if target.is_http else f"{target.ip}:22"
            groups.append({"targets": [address], "labels": labels})
        self.machines[0].write("etc/quorum-exporter/targets.yml", json.dumps(groups))

    def start_servers(self, stack: ExitStack) -> None:
        world, keys = self, {target.ip: key for key, target in TARGETS.items()}

        class Mock(socketserver.BaseRequestHandler):
            def handle(self) -> None:
                address, port = self.request.getsockname()
                with suppress(OSError):
                    self.request.settimeout(20)
                    if port == 22:
                        self.request.sendall(b"SSH-2.0-night\r\n")
                    if self.request.recv(4096) and port == 80:
                        mode = world.modes[keys[address]]
                        status = mode[-3:] if mode.startswith("status") else "200"
                        self.request.sendall(f"HTTP/1.1 {status} Mock\r\nContent-Length: 0\r\nConnection: close\r\n\r\n".encode())

        class Receiver(http.server.BaseHTTPRequestHandler):
            def do_POST(self) -> None:
                body, status = json.loads(self.rfile.read(int(self.headers["Content-Length"]))), world.refusals.get(self.path[1:], 200)
                world.record("hook", receiver=self.path[1:], node=MACHINES[int(self.client_address[0][-1]) - 1], status=status, body=body)
                self.send_response_only(status)
                self.send_header("Content-Length", "0")
                self.end_headers()

        for port, handler in (22, Mock), (80, Mock), (8080, Receiver):
            serve(stack, socketserver.ThreadingTCPServer(("", port), handler))

    # The verbs of a schedule. Each runs on a thread of its own.

    def target(self, step: Step) -> None:
        actions = {"refused": "ip protocol tcp reject with tcp reset", "silent": "drop"}
        with self.changing:
            for key in step.who.split():
                self.modes[key] = step.how
                self.did("target", key, step.how)
            rules = [f"ip daddr {TARGETS[key].ip} {actions[mode]}" for key, mode in self.modes.items() if mode in actions]
            run("nft", "-f", "-", text=packet_filter(rules, []))

    def until_verdict(self, step: Step) -> None:
        """Fails one target, and repairs it `seconds` after its verdict. A fixed time would miss the hold of a long interval."""
        def is_down() -> bool:
            found = self.machines[0].get("/api/v1/targets?state=down") or {}
            return any(target["name"] == self.name(step.who) for target in found.get("targets", []))

        self.target(step)
        wait_for(f"the verdict on {step.who}", is_down)
        time.sleep(step.seconds)
        self.target(step._replace(how="up"))

    def edit(self, step: Step) -> None:
        wait_for("the machine with the list", lambda: not self.machines[0].trouble and self.machines[0].is_ready())
        with self.changing:
            for key in step.who.split():
                self.edits[key].add(step.how)
                self.did("edit", key, step.how)
            self.write_list()

    def machine(self, step: Step) -> None:
        with self.operating:
            ranked = sorted(self.machines, key=lambda m: (m.get("/api/v1/status") or {}).get("role") != "leader")
            roles = {"leader": ranked[:1], "follower": ranked[2:], "two": ranked[:2], "all": ranked}
            chosen = roles.get(step.who) or [m for m in self.machines if m.name in step.who]
            for machine in chosen:
                self.did("machine", machine.name, step.how)
            with ThreadPoolExecutor() as pool:
                list(pool.map(lambda m: m.leave(step.how), chosen))
            time.sleep(step.seconds)
            for machine in chosen:
                self.did("machine", machine.name, "up")
                machine.come_back()

    def rolling(self, step: Step, *services: str) -> None:
        with self.operating:
            for machine in self.machines:
                wait_for("can-stop", machine.may_stop)
                machine.trouble = "restart"
                self.did("machine", machine.name, "restart")
                machine.stop(signal.SIGTERM, *services)
                machine.install(self.setup)
                self.did("start", machine.name)
                machine.come_back()
                wait_for("a ready node", machine.is_ready)
                self.did("machine", machine.name, "up")
                time.sleep(5)

    def module_file(self, step: Step) -> None:
        (self.setup / "modules.yml").write_text(MODULES)
        self.update("probe.config-file: modules.yml")
        for key in TARGETS:
            self.did("edit", key, "module_file")
        self.rolling(step, "node")

    def receiver(self, step: Step) -> None:
        for name in step.who.split():
            self.refusals[name] = int(step.how)
            self.did("receiver", name, step.how)
        time.sleep(step.seconds)
        for name in step.who.split():
            del self.refusals[name]
            self.did("receiver", name, "up")

    def maintenance(self, step: Step) -> None:
        self.for_a_while(step, ("maintenance", "on"), ("maintenance", "off"))

    def silence(self, step: Step) -> None:
        self.for_a_while(step, ("alerts", "silence"), ("alerts", "unsilence"))

    def for_a_while(self, step: Step, begin: tuple[str, str], end: tuple[str, str]) -> None:
        length = step.seconds + 90 * (step.how == "off")
        if not self.operate(*begin, self.name(step.who), "--for", f"{length:.0f}s", "--reason", "night"):
            return
        expiry = time.time() + length
        self.did(step.verb, step.who, step.how)
        time.sleep(step.seconds)
        while time.time() < expiry and not self.operate(*end, self.name(step.who)):
            time.sleep(5)
        self.did(step.verb, step.who, "up")

    def operate(self, *words: str) -> bool:
        """Whether a command took effect. A silence does so too when one Alertmanager fails."""
        machine = next((m for m in reversed(self.machines) if not m.trouble), None)
        if not machine:
            return False
        started, done = time.time(), machine.command(*words)
        self.record("command", node=machine.name, started=started, words=words, code=done.returncode, out=done.stdout, error=done.stderr)
        return done.returncode == 0 or words[0] == "alerts" and bool(re.search("silenced until|ended the silence", done.stdout))

    # Observations

    def look(self, machine: Machine, outlet: str, ask: Callable[[], Any], kind: str = "live", **fields: object) -> None:
        started, body = time.time(), ask()
        if body or kind == "final":
            self.record(kind, node=machine.name, outlet=outlet, started=started, body=body, **fields)

    def observe(self, machine: Machine) -> None:
        turn = MACHINES.index(machine.name)
        while not self.is_over.wait(5):
            turn += 1
            for service, process in list(machine.processes.items()):
                if process.poll() is not None and not machine.trouble:
                    self.record("exit", node=machine.name, service=service, code=process.returncode)
            if machine.trouble in ("", "cut", "split"):
                self.look_at_states(machine, "live", with_command=turn % 6 == 0)

    def look_at_states(self, machine: Machine, kind: str, with_command: bool) -> None:
        wanted = r"^quorum_(?:member_(?:up|state|transitions|down_info)|finding|view_index|unwatched).*"
        self.look(machine, "api-targets", lambda: machine.get("/api/v1/targets"), kind)
        self.look(machine, "api-status", lambda: machine.get("/api/v1/status"), kind)
        self.look(machine, "public", lambda: machine.get("/status.json", PUBLIC), kind)
        self.look(machine, "metrics", lambda: re.findall(wanted, machine.get("/metrics") or "", re.M), kind)
        if with_command:
            self.look(machine, "status", lambda: machine.command("status").stdout, kind)

    def watch_load(self) -> None:
        while not self.is_over.is_set():
            before = time.time()
            time.sleep(2)
            self.record("load", load=os.getloadavg()[0], stall=time.time() - before - 2)

    def morning(self, machine: Machine) -> None:
        """Reads all that a node tells about the night. Each node is asked for a third of the timelines, which merge all records."""
        def timeline(name: str) -> Any:
            for _ in range(10):
                found = json.loads(machine.command("events", "--target", name, "--json").stdout or "null")
                if found and not found.get("missing"):
                    return found
                time.sleep(2)

        self.look_at_states(machine, "final", with_command=True)
        self.look(machine, "alerts", machine.alerts, "final")
        self.look(machine, "api-events", lambda: machine.get("/api/v1/events"), "final")
        self.look(machine, "api-uptime", lambda: machine.get("/api/v1/uptime?for=24h&outages=true"), "final")
        self.look(machine, "watch-uptime", lambda: json.loads(machine.command("watch", "uptime", "--json").stdout), "final")
        for number, key in enumerate([*TARGETS, *MACHINES]):
            path = f"/api/v1/target?name={self.name(key)}&probers=false"
            self.look(machine, "api-target", partial(machine.get, path), "final", who=key)
            if MACHINES[number % 3] == machine.name:
                self.look(machine, "events", partial(timeline, self.name(key)), "final", who=key)
        self.look(machine, "events-text", lambda: machine.command("events").stdout, "final")

    def play(self, steps: list[Step], calm_seconds: float) -> None:
        settings = (self.machines[0].files / "etc/quorum-exporter/config.yml").read_text()
        self.record("begin", steps=steps, version=subprocess.check_output([self.program, "--version"], text=True),
                    stopped_for="".join(re.findall(r"(?m)^alert.stopped-for: (.*)", settings)), has_gateways=self.has_gateways,
                    minutely=self.minutely, holds=self.holds)
        begin = time.time()
        in_background(self.watch_load)
        for machine in self.machines:
            in_background(self.observe, machine)
        with ThreadPoolExecutor(len(steps) + 1) as pool:
            running = []
            for step in sorted(steps):
                time.sleep(max(0, begin + step.at - time.time()))
                running.append(pool.submit(getattr(self, step.verb), step))
            for one in running:
                one.result()
        time.sleep(calm_seconds)
        self.is_over.set()
        with ThreadPoolExecutor() as pool:
            list(pool.map(self.morning, self.machines))
        self.record("end")
        with self.writing:
            self.recording.close()
