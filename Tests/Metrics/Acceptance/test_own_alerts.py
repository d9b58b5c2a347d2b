"""The rules and queries of docs/own-alerts.md, in a real Prometheus that scrapes five real nodes. Only the durations are shorter."""

import json
import re
import time

import pytest
from alertmanagers import Target, watch
from programs import Prometheus, bundled, eventually

PAGE = "docs/own-alerts.md"
SHORTER = {"interval: 10s": "interval: 1s", "keep_firing_for: 1m": "keep_firing_for: 20s", " for: 30s": " for: 15s",
           " for: 1m": " for: 15s", "[1d:1m]": "[1d:1s]"}


def rule_file(changes):
    return re.search(r"(?s)```yaml\n(.*?)```", bundled(PAGE, changes))[1]


class Reader:
    """A Prometheus with the page's rules, and the results of its queries."""

    def __init__(self, stack, directory, cluster):
        (directory / "own.yml").write_text(rule_file(SHORTER))
        job = {"job_name": "quorum", "scrape_interval": "2s", "static_configs": [{"targets": list(cluster.web.values())}]}
        self.prometheus = Prometheus(stack, directory, json.dumps({"rule_files": ["own.yml"], "scrape_configs": [job]}))

    def ask(self, query):
        """The values by the alert's name and the member, where a series has these."""
        found = self.prometheus.ask("query", query=query)
        values = {" ".join(filter(None, map(one["metric"].get, ["alertname", "member"]))): float(one["value"][1]) for one in found}
        assert len(values) == len(found), found
        return values

    def expect(self, query, values):
        def check():
            assert self.ask(query) == values, query
        eventually(check)


def test_the_rules_are_short_and_the_readme_has_the_first():
    rules = rule_file({})
    assert "ALERTS" not in rules and not re.search(r"expr: \|\n( {10}.*\n){3}", rules)
    (shown,) = re.findall(r"(?s)```yaml\n(- alert.*?)```", bundled("README.md", {}))
    assert " ".join(shown.split()) in " ".join(rules.split())


def test_grafana_can_import_the_rules():
    """Source: Grafana, `ValidateRuleGroupInterval` and `SchedulerBaseInterval`."""
    assert [int(seconds) % 10 for seconds in re.findall(r"interval: (\d+)s", rule_file({}))] == [0]


def test_the_rules_and_queries_are_right_through_three_dead_leaders(cleanup, tmp_path, start_cluster):
    leader, term, elections, lag, down, availability = re.findall(r"(?m)^\| .*\? \| `(.*)` \|$", bundled(PAGE, SHORTER))
    targets = {name: Target(cleanup) for name in ["db", "planned", "web1", "web2", "web3"]}
    cluster = start_cluster(watch(tmp_path, targets), "--alert.for=2s", "--watch.interval=1s", names="abcde")
    cluster.wait_for(dict.fromkeys(targets, "up"))
    reader = Reader(cleanup, tmp_path, cluster)
    reader.expect("count(quorum_raft_term)", {"": 5})
    reader.expect('max(quorum_member_up{member="db"})', {"": 1})

    first_term = reader.ask(term)[""]
    dead = max(set(cluster.running) - {eventually(cluster.leader)})
    cluster.succeed("maintenance", "on", "planned", "--for", "1h", "--reason", "test")
    cluster.kill(dead)
    died = time.time()
    for name in ["db", "planned"]:
        targets[name].kill()
    reader.expect('ALERTS{alertstate="firing",team="db",severity="critical"}', {"TargetDown db": 1})

    def check_present(former):
        name = cluster.leader()
        assert reader.ask(leader) == {name: 1}
        assert reader.ask(term) == {"": cluster.metrics(name)["quorum_raft_term"]}
        assert reader.ask(down) == {dead: 1, former: 1, "db": 1}
        assert reader.ask(f'ALERTS{{member="{former}"}}') == {f"NodeDown {former}": 1}
        lags = reader.ask(lag)
        assert lags.keys() >= {dead, former} and lags[dead] == pytest.approx(time.time() - died, abs=10)
        assert lags[dead] > lags[former] > max(lags.get(one, 0) for one in cluster.running)

    for _ in range(3):
        former = eventually(cluster.leader)
        cluster.kill(former)
        eventually(lambda former=former: check_present(former))
        cluster.start(former)
        reader.expect(down, {dead: 1, "db": 1})
        reader.expect("count(quorum_raft_has_leader == 1)", {"": 4})

    # A busy machine can add elections, and a split vote adds a term without a winner.
    assert 3 <= reader.ask(elections)[""] <= reader.ask(term)[""] - first_term
    shares = reader.ask(availability)
    assert shares["web1"] == 1 and 0 < shares["db"] < 1 and shares[dead] < shares[former] < 1
    # The value of this series is the time at which its alert started.
    reader.expect(f'changes(ALERTS_FOR_STATE{{member=~"db|planned|web.|{dead}"}}[1h])', {"TargetDown db": 0, f"NodeDown {dead}": 0})
    assert reader.ask('count_over_time(ALERTS{alertstate="firing",member=""}[1h])') == {}

    for name in list(cluster.running)[:2]:
        cluster.kill(name)
    reader.expect('ALERTS{alertstate="firing"}', {"NoLeader": 1, "NoView": 1})
    for name in list(cluster.running):
        cluster.kill(name)
    reader.expect('ALERTS{alertstate="firing"}', {"NoView": 1})


def test_a_missing_scrape_job_is_a_missing_view(cleanup, tmp_path):
    (tmp_path / "own.yml").write_text(rule_file(SHORTER))
    prometheus = Prometheus(cleanup, tmp_path, "rule_files: [own.yml]")

    def check():
        assert [one["metric"]["alertname"] for one in prometheus.ask("query", query="ALERTS")] == ["NoView"]
    eventually(check)


def test_an_outage_adds_as_many_samples_as_the_manual_says(cleanup, tmp_path, start_cluster):
    (added,) = re.findall(r"that is down adds (\d+) samples", bundled("docs/prometheus.md", {}))
    targets = {name: Target(cleanup) for name in ["db", "web"]}
    targets["db"].kill()
    cluster = start_cluster(watch(tmp_path, targets), "--alert.for=0s", "--watch.interval=1s")

    def check():
        scrape = cluster.metrics(cluster.leader())
        dead, healthy = (len([one for one in scrape if re.search(f'(member|to)="{name}"', one)]) for name in targets)
        assert dead - healthy == int(added) and any(one.startswith("quorum_alert_due") for one in scrape)
    eventually(check)
