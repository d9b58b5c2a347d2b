"""The guide on machines with systemd. For `make test-package`; `-s` prints the commands and their output."""

import json
import shlex
import time

from containers import wait_for_targets
from programs import ROOT, eventually, fetch, request
from guided_site import PAGE_SECONDS, TARGETS, blocks, expect_refusal

GUIDE = "docs/getting-started.md"


def silent_panels(prometheus):
    """The dashboard's panels in which no query has a result."""
    def ask(query):
        command = "curl --silent --fail http://127.0.0.1:9090/api/v1/query --data-urlencode " + shlex.quote("query=" + query)
        return json.loads(prometheus.sh(command))["data"]["result"]

    nodes = ask("quorum_build_info")
    assert nodes
    labels = nodes[0]["metric"]
    text = (ROOT / "grafana/quorum-cluster.json").read_text()
    variables = {
        "$__rate_interval": "2m", "$__interval": "15s", "$__range": "10m", "$label_name": "rack",
        "$cluster": labels.get("cluster", ""), "$job": labels["job"],
    }
    for variable, value in variables.items():
        text = text.replace(variable, value)
    panels = json.loads(text)["panels"]
    panels += [inner for panel in panels for inner in panel.get("panels", [])]
    return [panel["title"] for panel in panels if "targets" in panel and not any(ask(one["expr"]) for one in panel["targets"])]


def test_the_guide_has_at_most_six_commands():
    for heading in ["One machine", "Three machines"]:
        assert sum(len(commands.splitlines()) for _, _, commands in blocks(GUIDE, heading)) <= 6


def test_three_machines(start_site):
    site = start_site("a", "b", "c", "monitor")
    site.follow(GUIDE, "Three machines")
    a, c, monitor = (site.machines[name] for name in ["a", "c", "monitor"])
    site.check_secrets("a", "b", "c")
    peers = a.sh("amtool cluster show --output=json")
    assert sorted(peer["address"] for peer in json.loads(peers)["peers"]) == [f"{site.hosts[name].address}:9094" for name in "abc"]
    a.sh("quorum-exporter alerts test")
    site.webhook.wait_for("firing", "QuorumTest")

    for host in map(site.hosts.get, "abc"):
        assert "\nquorum_target_list_differs 1" not in fetch(f"http://{host.address}:10310/metrics", headers=site.login("a"))
        assert request(f"http://{host.address}:10310/metrics")[0] == 401

    # The ping needs the installer's permission. A machine with a new disk installs the same directory.
    a.sh(f"""echo '- {{targets: [hooks.example], labels: {{module: icmp}}}}' >{TARGETS}""")
    wait_for_targets(site.hosts["a"].address, {"hooks.example": "up"}, site.login("a"))
    c.sh("systemctl stop quorum-exporter; rm -r /var/lib/quorum-exporter")
    eventually(lambda: a.sh("quorum-exporter members remove c"))
    c.sh("~/c/install")
    a.expect("quorum-exporter members list", "(?s)(voter.*){3}")
    wait_for_targets(site.hosts["c"].address, {"hooks.example": "up"}, site.login("a"))
    assert site.webhook.statuses("QuorumServerDown").count("firing") == 1

    site.follow(GUIDE, "Adding Prometheus")

    def has_the_dashboard_and_the_rules():
        assert silent_panels(monitor) == []
        assert "QuorumWatchdog" in c.sh("amtool alert query")
    eventually(has_the_dashboard_and_the_rules, pause=2)

    began = time.monotonic()
    site.hosts["c"].ip("link set uplink down")
    site.webhook.wait_for("firing", "QuorumNodeDown", "c", after=began, seconds=PAGE_SECONDS)


def test_one_machine(start_site):
    site = start_site("a")
    site.follow(GUIDE, "One machine")
    site.check_secrets("a")
    assert "quorum_build_info" in fetch(f"http://{site.hosts['a'].address}:10310/metrics", headers=site.login("a"))
    site.machines["a"].sh("systemctl is-enabled quorum-exporter prometheus-alertmanager")
    assert "a is up to date" in site.machines["a"].sh("~/setup/a/install")
    # A lost target file comes back from the node, and is no edit that removes all targets.
    listed = site.machines["a"].sh("quorum-exporter watch export")
    assert "targets:" in listed and site.machines["a"].sh(f"rm {TARGETS}; ~/setup/a/install >&2; cat {TARGETS}") == listed
    site.machines["a"].sh("cd; quorum-exporter init a.example --output other")
    expect_refusal(site.machines["a"], "other/a/install", "already has a store.*Fetch the former ca.*delete that directory")
