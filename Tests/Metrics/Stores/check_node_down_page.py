"""Runs the blocks of docs/node-down.md. A machine is a directory with two loopback ports, and shell functions stand in for its tools."""

import json
import re
import shutil
import subprocess
from contextlib import ExitStack
from pathlib import Path

from programs import ROOT, Prometheus, bundled, eventually, fetch, free_addresses, start
from screen import Screen
from stores import RULES

TOOLS: str = """
scp() { local to=${*: -1}; to=${to#root@}; cp "${@:1:$#-1}" "${to%%.*}"; }
chown() { test -f "$2"; }
systemctl() {
    if [ "$1" = stop ]; then kill "$(cat pid)"; return; fi
    if [ "$1" != restart ] || [ -z "$web" ]; then return; fi
    echo $$ >pid
    exec quorum-exporter serve --config.file=config.yml --web.listen-address="$web"
}
"""


def test_the_page_leads_to_the_alert(cleanup: ExitStack, tmp_path: Path, binary: Path) -> None:
    addresses = {f"{name}.example:{port}": free_addresses(1)[0] for name in "abc" for port in (10310, 10311)}
    page = bundled("docs/node-down.md", addresses)
    certificates, node, job, stop = re.findall(r"```sh\n(.*?)```", page, re.DOTALL)

    def shell(script: str) -> list[str]:
        return ["bash", "-ec", f'PATH="{binary.parent}:$PATH"\n{TOOLS}{script}']

    for name in "abc":
        (tmp_path / name).mkdir()
        (tmp_path / name / "config.yml").write_text(bundled("packaging/config.yml", {"/var/lib/quorum-exporter": "data"}))
    subprocess.run(shell(2 * certificates), cwd=tmp_path, check=True)
    for name in "abc":
        script = node.replace("name=a", f"name={name}").replace("/etc/quorum-exporter", ".")
        script = script.replace(":10311", addresses[f"{name}.example:10311"])
        # The first run starts nothing, because it has no port.
        start(cleanup, tmp_path / name, "node", *shell(f"{script}web={addresses[f'{name}.example:10310']}\n{script}"))
    packaged = (Path(shutil.which("promtool")).parents[2] / "etc/prometheus/prometheus.yml").read_text()
    (tmp_path / "prometheus.yml").write_text(re.sub(r"localhost:\d+", free_addresses(1)[0], packaged))
    fetching = "scp root@a.example:/usr/share/quorum-exporter/"
    job = job.replace("/etc/prometheus", ".").replace(fetching, f"cp {ROOT}/")
    subprocess.run(shell(2 * job), cwd=tmp_path, check=True)
    # A user who has loaded the file under its other name gets the new rules, once.
    former = tmp_path / "former"
    former.mkdir()
    configuration = (tmp_path / "prometheus.yml").read_text().replace("quorum.rules.yml", "essential.yml")
    (former / "prometheus.yml").write_text(configuration)
    (former / "essential.yml").write_text("groups: []")
    subprocess.run(shell(2 * job), cwd=former, check=True)
    assert [(former / name).read_text() for name in ["prometheus.yml", "essential.yml"]] == [configuration, bundled(RULES, {})]
    prometheus = Prometheus(cleanup, tmp_path, (tmp_path / "prometheus.yml").read_text())

    def check(down: str, alerts: set[str]) -> str:
        screen = Screen(prometheus, seconds=300)
        assert screen["Members down"].value == down
        assert set(re.findall(r"^\| ([A-Z][\w ]+) \|", page, re.MULTILINE)) < screen.panels.keys()
        assert {one["metric"]["alertname"] for one in prometheus.ask("query", query='ALERTS{alertstate="firing"}')} == alerts
        assert screen["Leader"].colour == "blue"
        return screen["Leader"].value

    leader = eventually(lambda: check("none", {"QuorumWatchdog"}), pause=2)
    subprocess.run(shell(stop), cwd=tmp_path / leader, check=True)
    eventually(lambda: check(leader, {"QuorumWatchdog", "QuorumNodeDown"}), pause=2)
    subprocess.run(shell(stop), cwd=tmp_path / min(set("abc") - {leader}), check=True)

    def check_link() -> None:
        alerts = json.loads(fetch(f"{prometheus.url}/api/v1/alerts"))["data"]["alerts"]
        links = [one["annotations"]["runbook_url"] for one in alerts if one["labels"]["alertname"] == "QuorumNoLeader"]
        assert len(links) == 1 and links[0].endswith("/runbooks#quorumnoleader") and "QuorumNoLeader" in fetch(links[0])

    eventually(check_link, pause=2)
