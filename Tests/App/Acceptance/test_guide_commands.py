"""The guides' commands that replace files, when one of them fails or all run twice. The shell goes on after a failure, as a user's does."""

import re
import shutil
import subprocess
import tarfile
from pathlib import Path

import pytest
from programs import ROOT, bundled

RULES = ROOT / "rules/quorum.rules.yml"
TOOLS = 'systemctl() { echo "systemctl $*"; }\n'
SCP = {"works": f'cp {RULES} "$2"', "fails": "return 1", "breaks off": f'head -c 1000 {RULES} >"${{2/#./quorum.rules.yml}}"; return 1'}
CONFIGURATION = "rule_files:\n{}scrape_configs:\n  - {{job_name: own}}\n"


def block(page: str, heading: str, number: int = 0) -> str:
    return re.findall(r"(?s)```sh\n(.*?)```", bundled(f"docs/{page}.md", {}).split(f"\n## {heading}\n")[1])[number]


def paste(directory: Path, commands: str) -> subprocess.CompletedProcess:
    return subprocess.run(["bash", "-c", TOOLS + commands], cwd=directory, capture_output=True, text=True, timeout=150)


def files(directory: Path) -> dict[str, str]:
    """A file that ends in .new is a draft, which no program reads."""
    return {path.name: path.read_text() for path in directory.iterdir() if path.suffix != ".new"}


def scrape_them(directory: Path, scp: str) -> subprocess.CompletedProcess:
    return paste(directory, f"scp() {{ {SCP[scp]}; }}\n" + block("node-down", "Scrape them").replace("/etc/prometheus", "."))


@pytest.mark.parametrize("loaded", [None, "essential.yml", "quorum.rules.yml"])
def test_a_failed_copy_of_the_rules_changes_nothing_and_a_second_run_neither(tmp_path, loaded):
    (tmp_path / "prometheus.yml").write_text(CONFIGURATION.format(f"  - {loaded}\n" if loaded else ""))
    if loaded:
        (tmp_path / loaded).write_text("groups: []")
    before = files(tmp_path)
    for scp in ["fails", "breaks off"]:
        result = scrape_them(tmp_path, scp)
        assert result.returncode != 0 and "systemctl" not in result.stdout and files(tmp_path) == before

    assert "systemctl reload" in scrape_them(tmp_path, "works").stdout
    after = files(tmp_path)
    assert after[loaded or "quorum.rules.yml"] == RULES.read_text()
    assert after["prometheus.yml"].count("job_name: quorum") == (0 if loaded else 1)
    assert "systemctl reload" in scrape_them(tmp_path, "works").stdout and files(tmp_path) == after
    assert scrape_them(tmp_path, "fails").returncode != 0 and files(tmp_path) == after


def test_a_configuration_that_the_edit_would_break_stays_as_it_is(tmp_path):
    text = "rule_files:\nscrape_configs:\n- job_name: own\n"
    (tmp_path / "prometheus.yml").write_text(text)
    assert scrape_them(tmp_path, "works").returncode != 0 and (tmp_path / "prometheus.yml").read_text() == text


def test_a_node_without_its_key_is_not_restarted(tmp_path):
    (tmp_path / "config.yml").write_text("storage.path: data\n")
    result = paste(tmp_path, block("node-down", "Start three nodes", 1).replace("/etc/quorum-exporter", "."))
    assert "systemctl" not in result.stdout and files(tmp_path) == {"config.yml": "storage.path: data\n"}


def test_a_failed_restore_starts_no_empty_cluster(tmp_path):
    tools = 'scp() { :; }; ssh() { echo "$*"; [[ $* != *recover* ]]; }\n'
    assert paste(tmp_path, tools + block("changing", "Restoring")).stdout.count("/install") == 1


def test_a_second_run_keeps_the_list_and_a_checkout_keeps_the_archive_of_the_secrets(tmp_path, binary):
    user = f"export HOME=$PWD PATH={binary.parent}:$PATH GIT_{{AUTHOR,COMMITTER}}_{{NAME,EMAIL}}=a\n"
    repository, secrets, archive = user + block("git", "The repository"), user + block("git", "The secrets"), tmp_path / "secrets.tar.gz"
    assert paste(tmp_path, repository).returncode == 0
    (tmp_path / "setup/targets.yml").write_text("- targets: [mine]")
    assert paste(tmp_path, repository).returncode != 0 and (tmp_path / "setup/targets.yml").read_text() == "- targets: [mine]"

    assert paste(tmp_path, secrets).returncode == 0
    with tarfile.open(archive) as packed:
        assert {"ca/cluster/authority.key", "secrets/heartbeat.url"} < set(packed.getnames())
    before = archive.read_bytes()
    shutil.rmtree(tmp_path / "setup/ca")
    assert paste(tmp_path, secrets).returncode != 0 and archive.read_bytes() == before
