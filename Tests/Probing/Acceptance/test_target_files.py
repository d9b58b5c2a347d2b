"""`watch apply` and `check-config` read target files as a node does."""

import subprocess

import pytest
from programs import eventually, free_addresses


@pytest.mark.parametrize("flags", [[], ["--probe.config-file", "modules.yml"]])
def test_applying_the_nodes_own_file_changes_nothing(start_cluster, tmp_path, binary, flags):
    (address,) = free_addresses(1)
    (tmp_path / "modules.yml").write_text("modules: {http_2xx: {prober: http}, ssh_banner: {prober: tcp}}")
    hostname = "__param_hostname: a.test" if flags else ""
    groups = f"""
        - {{targets: ["{address}"], labels: {{__watch_interval__: 2s, __watch_timeout__: 1s, {hostname}}}}}
        - {{targets: ["{address}"], labels: {{module: ssh_banner}}}}
    """
    (tmp_path / "targets.yml").write_text(groups)
    flags = [*flags, "--watch.file", "http_2xx=targets.yml"]
    checked = subprocess.run([binary, "check-config", *flags], cwd=tmp_path, capture_output=True, text=True)
    assert "probes 2 targets: 1 http_2xx, 1 ssh_banner" in checked.stdout, checked.stderr
    cluster = start_cluster(*flags, names="a")

    def is_listed():
        assert set(cluster.targets()) == {address, f"{address}#ssh_banner"}
    eventually(is_listed, pause=0.1)
    (tmp_path / "slower.yml").write_text(groups.replace("2s", "3s"))
    for file, words in [("targets.yml", "changes nothing"), ("slower.yml", "changes 1")]:
        applied = cluster.run("watch", "apply", "--timeout", "60", f"http_2xx={file}")
        assert applied.stdout.startswith(words), applied.stderr


@pytest.mark.parametrize("ending", ["\n", "\r\n"])
@pytest.mark.parametrize("flag", ["--watch.file", "--probe.config-file", "--config.file", "--web.config.file", "--maintenance.file"])
def test_a_control_character_is_reported_where_it_is(tmp_path, binary, flag, ending):
    (tmp_path / "odd.yml").write_text(ending.join(["# one", "# two", "ä: b\x1b", ""]))
    checked = subprocess.run([binary, "check-config", f"{flag}=odd.yml"], cwd=tmp_path, capture_output=True, text=True)
    assert checked.returncode != 0 and "odd.yml:3:5" in checked.stderr, checked.stderr
