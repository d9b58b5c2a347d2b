"""The label `quorum_histogram` on real nodes, with the manual's queries in a real Prometheus."""

import json
import re
import subprocess

import pytest
from programs import Cluster, Prometheus, bundled, eventually, fetch, free_addresses
from timed_sites import start_timed_site

NAME = "quorum_target_response_seconds"
USUAL = ["0.005", "0.01", "0.025", "0.05", "0.1", "0.25", "0.5", "1", "2.5", "5", "10", "+Inf"]
TWENTY = ",".join(f"{number}ms" for number in range(100, 2100, 100))
OPEN_METRICS = {"Accept": "application/openmetrics-text;version=1.0.0"}


def buckets(text, target):
    return {bound: int(count) for bound, count in re.findall(rf'(?m)^{NAME}_bucket\{{member="{target}",.*?\ble="(.*?)"\}} (\d+)$', text)}


class Site:
    """Three nodes and a Prometheus with the manual's alert. The targets are kept by name."""

    def __init__(self, stack, directory, binary):
        self.directory, url = directory, start_timed_site(stack)
        self.targets = {
            "api": (f"{url}/slow", {"quorum_histogram": True, "__watch_timeout__": "1s"}),
            "shop": (f"{url}/shop?token=hunter2", {
                "quorum_histogram": "10ms, 20s", "le": "own", "job": "own", "link": "https://u:hunter2@a.example/",
                "quorum_status": "200"}),
            "gone": (f"http://{free_addresses(1)[0]}/", {"quorum_histogram": TWENTY}),
            "private": (f"{url}/private", {"quorum_histogram": "1s", "quorum_probers": "b"}),
            "off": (f"{url}/off", {"quorum_histogram": False}), "plain": (f"{url}/plain", {}),
        }
        self.write()
        self.cluster = Cluster(stack, directory, binary, "--watch.file=targets.json", "--watch.detail-metrics", "--alert.for=0s")
        page = bundled("docs/own-alerts.md", {}).partition("## Response times")[2]
        self.percentile = re.search(r"(?s)```promql\n(.*?)```", page)[1]
        (directory / "slow.yml").write_text(re.search(r"(?s)```yaml\n(.*?)```", page)[1].replace("interval: 1m", "interval: 1s"))
        job = {"job_name": "quorum", "scrape_interval": "1s", "static_configs": [{"targets": list(self.cluster.web.values())}]}
        self.prometheus = Prometheus(stack, directory, json.dumps({"rule_files": ["slow.yml"], "scrape_configs": [job]}))
        for node in "abc":
            self.wait_for(node, "shop", 5)

    def write(self):
        groups = [{"targets": [address], "labels": {"member": name, "__watch_interval__": "200ms", "__watch_timeout__": "20s", **labels}}
                  for name, (address, labels) in self.targets.items()]
        (self.directory / "new.json").write_text(json.dumps(groups))
        (self.directory / "new.json").replace(self.directory / "targets.json")

    def wait_for(self, node, target, least, bounds=None):
        def check():
            found = buckets(self.cluster.get("/metrics", node), target)
            assert found.get("+Inf", -1) >= least and bounds in (None, list(found))
            return found
        return eventually(check)

    def successes(self, node, target):
        return int(re.search(rf'results_total\{{member="{target}",.*result="success"\}} (\d+)', self.cluster.get("/metrics", node))[1])


@pytest.fixture(scope="module")
def site(stack, tmp_path_factory, binary):
    return Site(stack, tmp_path_factory.mktemp("histogram"), binary)


@pytest.mark.parametrize("node", "abc")
def test_each_prober_has_the_histograms_of_its_labelled_targets(site, node):
    text = site.cluster.get("/metrics", node)
    assert set(re.findall(rf'{NAME}_count\{{member="(\w+)"', text)) == {"api", "shop", "gone"} | ({"private"} if node == "b" else set())
    assert list(buckets(text, "api")) == USUAL
    assert list(buckets(text, "gone").values()) == [0] * 21
    labels = re.search(rf"{NAME}_count\{{(member=\"shop\".*)\}}", text)[1]
    assert f'quorum_target_results_total{{{labels},result="success"}}' in text and "hunter2" not in text
    assert re.findall(r'(\w+)="', labels) == ["member", "exported_le", "exported_job", "link"]
    checked = subprocess.run(["promtool", "check", "metrics"], input=text, text=True, capture_output=True)
    assert (checked.returncode, checked.stdout + checked.stderr) == (0, "")
    assert list(buckets(fetch(f"http://{site.cluster.web[node]}/metrics", headers=OPEN_METRICS), "shop")) == ["0.01", "20.0", "+Inf"]


def test_no_series_has_the_label(site):
    def check():
        (text,) = site.cluster.views().values() or [""]
        assert re.search(r'quorum_alert_due\{.*member="gone"', text) and 'quorum_member_down_info{member="gone"' in text
        return text
    assert "quorum_histogram=" not in eventually(check)


def test_a_timeout_is_only_in_the_last_bucket_and_adds_its_length(site):
    def check():
        text = site.cluster.get("/metrics")
        found = buckets(text, "api")
        assert found["+Inf"] - found["10"] >= 3
        return found, float(re.search(rf'{NAME}_sum\{{member="api"\}} (.*)', text)[1])
    found, total = eventually(check)
    assert found["0.025"] == 0 and total >= 0.99 * (found["+Inf"] - found["10"]) + 0.05 * found["10"]


def test_no_probe_counts_during_a_maintenance(site):
    def is_paused():
        before = site.wait_for("b", "private", 1)
        site.wait_for("b", "shop", site.wait_for("b", "shop", 0)["+Inf"] + 5)
        assert site.wait_for("b", "private", 1) == before
        return before["+Inf"]

    site.cluster.succeed("maintenance", "on", "private", "--for=10m", "--reason=upgrade")
    paused = eventually(is_paused)
    site.cluster.succeed("maintenance", "off", "private")
    site.wait_for("b", "private", paused + 1)


def test_no_count_falls_at_an_edit_unless_the_series_is_new(site):
    before, successes = site.wait_for("a", "shop", 50), site.successes("a", "plain")
    address, labels = site.targets["shop"]
    site.targets["shop"] = (address.replace("/shop", "/moved"), labels | {"quorum_histogram": "10ms,15s,20s,30s"})
    site.targets["plain"][1]["quorum_histogram"] = "true"
    del site.targets["gone"][1]["quorum_histogram"]
    site.write()
    after = site.wait_for("a", "shop", 0, ["0.01", "15", "20", "30", "+Inf"])
    assert all(after[bound] >= count for bound, count in before.items()) and list(after.values()) == sorted(after.values())
    assert site.wait_for("a", "plain", 0, USUAL) and site.successes("a", "plain") >= successes
    assert not buckets(site.cluster.get("/metrics"), "gone")

    site.targets["shop"][1]["team"] = "sales"
    site.write()

    def check():
        text = site.cluster.get("/metrics")
        assert re.search(rf'{NAME}_count\{{member="shop".*team="sales"', text)
        return buckets(text, "shop")
    # The bound 15 s began 50 responses behind the others, and a new series has none of that history.
    renewed = eventually(check)
    assert renewed["30"] - renewed["15"] < 25 < after["30"] - after["15"]


def test_the_manuals_queries_show_the_timeouts_through_the_death_of_the_leader(site):
    def check():
        percentiles = site.prometheus.ask("query", query=site.percentile)
        assert {one["metric"]["instance"]: one["value"][1] for one in percentiles} == dict.fromkeys(site.cluster.web.values(), "10")
        alerts = json.loads(fetch(f"{site.prometheus.url}/api/v1/alerts"))["data"]["alerts"]
        shares = {one["labels"]["member"]: float(one["value"]) for one in alerts}
        assert shares.get("api") == pytest.approx(0.13, abs=0.06)

    for node in "abc":
        site.wait_for(node, "api", 80)
    eventually(check)
    leader = eventually(site.cluster.leader)
    site.cluster.kill(leader)
    eventually(site.cluster.leader)
    eventually(check)
    site.cluster.start(leader)
    site.wait_for(leader, "api", 15)
    eventually(check)


@pytest.mark.parametrize(("value", "words"), [
    ("'1s,100ms'", "ascending"), ("'1s,1s'", "ascending"), ("0s", "from 1ms"), (f"'{TWENTY},3s'", "up to 20"), ("yes", "true, false"),
    ("100ms,300ms", 'write "100ms,300ms"'), ("[100ms, 300ms]", 'as in "100ms,300ms"')])
def test_a_wrong_value_is_an_error_with_its_line(site, binary, value, words):
    (site.directory / "bad.yml").write_text(f"- targets: ['127.0.0.1:1']\n  labels: {{module: tcp_connect, quorum_histogram: {value}}}\n")
    checked = subprocess.run([binary, "check-config", "--watch.file=bad.yml"], cwd=site.directory, capture_output=True, text=True)
    for result in [checked, site.cluster.run("watch", "apply", "bad.yml")]:
        assert result.returncode != 0
        assert re.search(rf"bad\.yml:2:\d+: .*quorum_histogram.*{re.escape(words)}", result.stdout + result.stderr)


def test_the_label_makes_no_further_target(cleanup, tmp_path, start_cluster):
    url = start_timed_site(cleanup)
    (tmp_path / "targets.json").write_text(json.dumps([{"targets": [url], "labels": {"quorum_histogram": one}} for one in ["1s", "2s"]]))
    node = start_cluster("--watch.file=targets.json", "--watch.interval=500ms", names="a")
    node.wait_for({url: "up"})
    assert list(buckets(node.get("/metrics"), url)) == ["1", "+Inf"]


def test_an_import_with_a_wrong_value_is_probed_without_a_histogram(cleanup, tmp_path, start_cluster):
    values = dict(zip(free_addresses(2), [TWENTY, "2s,1s"], strict=True))
    groups = [{"targets": [address], "labels": {"quorum_histogram": value}} for address, value in values.items()]
    prometheus = Prometheus(cleanup, tmp_path, json.dumps({"scrape_configs": [{"job_name": "node", "static_configs": groups}]}))
    node = start_cluster(f"--watch.prometheus={prometheus.url}", "--watch.prometheus-job=node", "--watch.prometheus-interval=5s",
                         "--watch.interval=500ms", names="a")
    node.wait_for(dict.fromkeys(values, "down"))
    assert [len(buckets(node.get("/metrics"), address)) for address in values] == [21, 0]
    assert "the label quorum_histogram is ignored" in node.log()
