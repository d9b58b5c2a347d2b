"""The README's commands as a user pastes them. Only the addresses differ."""

import os
import re
import signal
import subprocess
from contextlib import ExitStack
from pathlib import Path

from programs import bundled, eventually, free_addresses, samples


def test_three_nodes_start_and_the_leader_serves_its_view_with_gzip(cleanup: ExitStack, tmp_path: Path, binary: Path) -> None:
    addresses = {f"127.0.0.1:103{node}{port}": free_addresses(1)[0] for node in "123" for port in "01"}
    web = dict(zip("abc", list(addresses.values())[::2], strict=True))
    readme = bundled("README.md", addresses)
    (nodes,) = re.findall(r"(?s)```sh\n(.*?)```", readme)
    ((scrape, shown),) = re.findall(r"(?s)```console\n\$ (.*?)\n(.*?)```", readme)
    (status,) = re.findall(r"`(quorum-exporter status .*?)`", readme)

    (tmp_path / "quorum-exporter").symlink_to(binary)
    (tmp_path / ".curlrc").write_text("dump-header = headers\n")
    environment = {"PATH": f"{tmp_path}:{os.environ['PATH']}", "CURL_HOME": str(tmp_path)}
    shell = cleanup.enter_context(subprocess.Popen(["bash", "-c", f"{nodes}wait"], cwd=tmp_path, env=environment, start_new_session=True))
    cleanup.callback(os.killpg, shell.pid, signal.SIGKILL)

    def run(command: str) -> str:
        result = subprocess.run(["bash", "-c", command], cwd=tmp_path, env=environment, capture_output=True, text=True, timeout=60)
        assert result.returncode == 0, result
        return result.stdout

    def scrape_the_leader() -> dict[str, float]:
        leader = re.search(r"(?m)^Leader: (\w+)", run(status))
        assert leader
        found = samples(run(scrape.replace(web["a"], web[leader[1]])))
        assert [found.get(f'quorum_member_up{{member="{name}"}}') for name in web] == [1, 1, 1]
        # The README shows the series of a follower.
        follower = min(set(web) - {leader[1]})
        assert samples(shown.replace('"b"', f'"{follower}"')).keys() <= found.keys()
        return found

    assert eventually(scrape_the_leader)["quorum_raft_elections_won_total"] >= 1
    assert "content-encoding: gzip" in (tmp_path / "headers").read_text().lower()


def test_the_readme_warns_of_the_watchdog_before_it_loads_rules_and_names_no_receiver() -> None:
    """The bundled rules have an alert that always fires, and an example target would page."""
    found = re.findall(r"route-the-watchdog|rule_files|--notify|--alertmanager|--alert\.alertmanager", bundled("README.md", {}))
    assert found == ["route-the-watchdog", "rule_files"]


def test_the_docker_command_is_the_one_of_the_guide() -> None:
    (command,) = re.findall(r"(?m)^    docker .*", bundled("README.md", {}))
    assert command in bundled("docs/docker.md", {}).splitlines()
