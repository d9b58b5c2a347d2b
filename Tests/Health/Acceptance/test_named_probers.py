"""Targets with the label quorum_probers: at three sites with private networks, and spread by Prometheus."""

# The series of a node that does not probe a target:
# - While such a node is the leader, the metric with the target's certificate expiry is missing too.

import json
import re
import subprocess
import sys
import textwrap

from alertmanagers import Alertmanager, Target, Webhook
from network import Host, Network, ip
from programs import ROOT, Cluster, Prometheus, eventually, free_addresses, request, samples, start

LISTENER = "import socket, sys\nserver = socket.create_server((sys.argv[1], 5432))\nwhile True: server.accept()[0].close()"
# The router sees a packet for a private network only if it comes from another site.
STRAY = "add table ip t; add chain ip t c { type filter hook prerouting priority 0; }; add rule ip t c ip daddr 172.16.0.0/16 counter drop"


class Sites:
    """Each has a node, `db-SITE` and `cache-SITE`, and all reach three public targets. `forgotten` is at `a`, and lacks the label."""

    def __init__(self, stack, directory, binary):
        network = Network(stack, directory)
        self.hosts = {site: Host(stack, network, number) for number, site in enumerate("abc", 1)}
        ip("address add 10.8.0.1/32 dev lo", "route add blackhole 172.17.0.0/16")
        subprocess.run(["nft", STRAY], check=True)
        private = {f"{kind}-{site}": (site, f"172.16.{number}.{last}") for number, site in enumerate("abc")
                   for kind, last in [("db", 7), ("cache", 8)]} | {"forgotten": ("a", "172.17.0.9")}
        self.servers, self.addresses, self.directory = {}, {}, directory
        for name, (site, address) in private.items():
            self.hosts[site].ip(f"address add {address}/32 dev lo")
            self.servers[name] = start(stack, directory, name, *self.hosts[site].launcher, sys.executable, "-S", "-c", LISTENER, address)
            self.addresses[name] = f"{address}:5432"
        self.addresses |= {f"www{number}": Target(stack, f"10.8.0.1:{8000 + number}").address for number in range(3)}
        self.probers = {name: site for name, (site, _) in private.items() if name != "forgotten"}
        self.write("targets.json")
        self.webhook = Webhook(stack, "10.8.0.1")
        self.alertmanager = Alertmanager(stack, directory / "alertmanager", self.webhook, address="10.8.0.1:9093")
        self.cluster = Cluster(stack, directory, binary, "--watch.file=tcp=targets.json", "--watch.interval=1s", "--web.enable-probe",
                               "--alert.for=0s", f"--alert.alertmanager={self.alertmanager.url}",
                               launcher=lambda site: self.hosts[site].launcher, hosts=[host.address for host in self.hosts.values()])

    def write(self, file):
        groups = [{"targets": [address], "labels": {"member": name, "quorum_probers": self.probers.get(name, "")}}
                  for name, address in self.addresses.items()]
        (self.directory / file).write_text(json.dumps(groups))

    def probe(self, target, site, module="tcp_connect"):
        status, _, body = request(f"http://{self.cluster.web[site]}/probe?module={module}&target={self.addresses[target]}")
        return samples(body) if status == 200 else status

    def headline(self):
        headline = json.loads(self.cluster.get("/api/v1/status"))["headline"]
        return " ".join(f"{one['title']} {one.get('detail', '')}" for one in [headline, *headline.get("others", [])])


def test_a_private_target_pages_once_and_a_dead_site_makes_only_its_own_unknown(cleanup, tmp_path, binary):
    sites = Sites(cleanup, tmp_path, binary)
    cluster, webhook, states = sites.cluster, sites.webhook, dict.fromkeys(sites.addresses, "up")
    cluster.wait_for(states | {"forgotten": "down"}, name="b")

    def shows_its_probers():
        assert " and 3 more targets can become unknown if a, b or c fails" in sites.headline()
        assert 'give it the label quorum_probers: "a"' in cluster.succeed("watch", "show", "forgotten", name="b")
        assert [prober["name"] for prober in json.loads(cluster.get("/api/v1/target?name=db-a", "b"))["probers"]] == ["a"]
        assert sites.probe("db-a", "b") == {"probe_success": 1, "quorum_probe_from_verdict": 1}
        own = sites.probe("db-a", "a")
        assert own != 503 and own.get("quorum_probe_local_success") == 1
        assert sites.probe("db-a", "b", module="ssh_banner") == 503
        measured = re.findall(r'^quorum_target_latency_seconds\{member="([\w-]+)"', cluster.get("/metrics", "b"), re.MULTILINE)
        assert sorted(measured) == ["cache-b", "db-b", "www0", "www1", "www2"]
    eventually(shows_its_probers)

    sites.servers["db-c"].kill()
    webhook.wait_for("firing", "QuorumServerDown", "db-c")
    sites.probers |= {"forgotten": "a", "db-c": "c,c"}
    sites.write("edited.json")
    cluster.succeed("watch", "apply", "tcp=edited.json")
    before = cluster.wait_for(states | {"db-c": "down"})

    ip("link set host3 down")
    cluster.kill("c")
    webhook.wait_for("firing", "QuorumProbersMissing")
    after = cluster.wait_for(states | {"db-c": "unknown", "cache-c": "unknown"})
    assert [name for name in states if after[name]["transitions"] != before[name]["transitions"]] == []
    [missing] = sites.alertmanager.alerts("QuorumProbersMissing")
    assert missing["annotations"]["summary"] == "No data on cache-c, db-c: prober c is down"
    assert missing["annotations"]["summary"] in sites.headline()
    assert sites.probe("db-c", "a") == 503
    assert webhook.statuses("QuorumProbersMissing") == ["firing"]
    assert "resolved" not in webhook.statuses("QuorumServerDown", "db-c")
    [down] = sites.alertmanager.alerts("QuorumServerDown")
    told = [alert for one in webhook.notifications for alert in one["alerts"] if alert["labels"].get("member") == "db-c"]
    assert {alert["fingerprint"] for alert in told} == {down["fingerprint"]}
    assert (down["labels"]["member"], down["labels"]["quorum_probers"]) == ("db-c", "c")

    cluster.kill("a")
    cluster.kill("b")
    cluster.start("b")
    assert eventually(lambda: sites.probe("db-a", "b"), pause=0.1) == 503, "also before it has a leader"
    assert "counter packets 0 " in subprocess.check_output(["nft", "list", "ruleset"], text=True)


def test_the_manual_spreads_both_kinds_of_imported_job(cleanup, tmp_path, start_cluster):
    rules = re.findall(r"```yaml\n(.*?)```", (ROOT / "docs/private-networks.md").read_text(), re.DOTALL)[-1]
    exporter, private, *addresses = free_addresses(122)
    prometheus = Prometheus(cleanup, tmp_path, f"""
global: {{scrape_interval: 1h}}
scrape_configs:
- job_name: node
  static_configs: [{{targets: {json.dumps(addresses[:60])}}}, {{targets: ["{private}"], labels: {{quorum_probers: a}}}}]
  relabel_configs:
{textwrap.indent(rules, "  ")}
- job_name: blackbox
  metrics_path: /probe
  params: {{module: [tcp_connect]}}
  static_configs: [{{targets: {json.dumps(addresses[60:])}}}]
  relabel_configs:
{textwrap.indent(rules, "  ")}
  - {{source_labels: [__address__], target_label: __param_target}}
  - {{source_labels: [__address__], target_label: instance}}
  - {{target_label: __address__, replacement: "{exporter}"}}
""")
    node = start_cluster(f"--watch.prometheus={prometheus.url}", "--watch.prometheus-job=.*", "--watch.prometheus-interval=1s", names="a")

    def imported():
        assert len(targets := node.targets()) == 121
        assert r'names \"e\", which is no voter' in node.log()
        return targets
    targets = eventually(imported, pause=0.2)
    assert targets.pop(private)["labels"]["quorum_probers"] == "a"
    for job in ["node", "blackbox"]:
        sets = {target["labels"]["quorum_probers"] for target in targets.values() if target["labels"]["job"] == job}
        assert sets == {"a,b,c", "b,c,d", "c,d,e", "a,d,e", "a,b,e"}


def test_check_config_warns_of_a_name_that_is_no_voter(tmp_path, binary):
    (tmp_path / "targets.yml").write_text('[{targets: ["127.0.0.1:1", "127.0.0.1:2"], labels: {quorum_probers: "a, x"}},'
                                          ' {targets: ["127.0.0.1:3"], labels: {quorum_probers: ","}}]')
    output = subprocess.check_output([binary, "check-config", "--cluster.member=a", "--storage.path=a", "--watch.file=tcp=targets.yml"],
                                     cwd=tmp_path, text=True)
    assert 'of 2 targets names "x", which is no initial voter' in output
    assert 'the label quorum_probers is ignored, because it is ","' in output
