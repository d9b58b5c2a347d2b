"""Runs the program under test in a temporary directory."""

import json
import os
import subprocess
from pathlib import Path

HANG_SECONDS = 90


class Program:
    def __init__(self, path: Path, directory: Path) -> None:
        self.path = path
        self.directory = directory
        self.environment = {name: value for name, value in os.environ.items() if not name.startswith("QUORUM_")}
        self.nodes: dict[str, subprocess.Popen[bytes]] = {}
        self.alertmanager: subprocess.Popen[bytes] | None = None

    def run(self, *arguments: str, **variables: str) -> subprocess.CompletedProcess[str]:
        return subprocess.run(
            [self.path, *arguments], cwd=self.directory, env=self.environment | variables, text=True,
            stdout=subprocess.PIPE, stderr=subprocess.STDOUT, timeout=HANG_SECONDS, check=False,
        )

    def start(self, name: str, *flags: str, **variables: str) -> None:
        with (self.directory / f"{name}.log").open("a") as log:
            self.nodes[name] = subprocess.Popen(
                [self.path, *flags], cwd=self.directory, env=self.environment | variables, stdout=log, stderr=log
            )

    def start_alertmanager(self, address: str, webhook: str) -> None:
        receiver = {"name": "pager", "webhook_configs": [{"url": webhook}]}
        # In one group with an alert that is still being retried, the test alert would not be tried before `alerts test` gives up.
        route = {"receiver": "pager", "group_by": ["alertname"], "group_wait": "1s"}
        (self.directory / "alertmanager.yml").write_text(json.dumps({"route": route, "receivers": [receiver]}))
        flags = ["--config.file=alertmanager.yml", "--storage.path=alerts", "--cluster.listen-address=", f"--web.listen-address={address}"]
        with (self.directory / "alertmanager.log").open("a") as log:
            self.alertmanager = subprocess.Popen(["prometheus-alertmanager", *flags], cwd=self.directory, stdout=log, stderr=log)

    def kill(self, name: str) -> None:
        node = self.nodes.pop(name)
        node.kill()
        node.wait()

    def kill_all(self) -> None:
        for name in list(self.nodes):
            self.kill(name)
        if self.alertmanager:
            self.alertmanager.kill()
            self.alertmanager.wait()

    def logs(self) -> str:
        return "\n".join(f"{path.name}:\n{path.read_text()[-1000:]}" for path in sorted(self.directory.glob("*.log")))
