"""The bundled rules as users edit and run them, by promtool's evaluation. A series is a function of the second."""

import json
import re
import subprocess

import pytest
import yaml
from programs import bundled

STEP, END = 15, 600
RULES = "rules/quorum.rules.yml"
OUTAGES = ["QuorumNodeDown", "QuorumServerDown"]
# Prometheus applies `metric_relabel_configs` to all series but `up`.
relabelling = pytest.mark.parametrize(("of_up", "of_others"), [({}, {"env": "prod"}), ({"env": "prod"}, {})], ids=["adds", "drops"])


def series(name, value=1, start=0, end=END, every=STEP, ends_stale=True, gap=(), **labels):
    """Of the node `a`, unless the labels say otherwise. The value `int` makes a clock."""
    def at(second):
        if second == end and ends_stale:
            return "stale"
        is_scraped = start <= second < end and second % every == 0 and second not in gap
        return str(value(second) if callable(value) else value) if is_scraped else "_"
    pairs = ",".join(f'{key}="{text}"' for key, text in ({"job": "quorum", "instance": "a"} | labels).items() if text)
    return {"series": f"{name}{{{pairs}}}", "values": " ".join(map(at, range(0, END, STEP)))}


def due(alert, **more):
    return series("quorum_alert_due", int, **{"alertname": alert, "member": "db", "severity": "critical"} | more)


def firing(count, matchers, start, end):
    """Checks that so many alerts fire at every evaluation between these seconds."""
    query = f'count(ALERTS{{alertstate="firing",{matchers}}}) or vector(0)'
    return [{"expr": query, "eval_time": f"{second}s", "exp_samples": [{"value": count}]} for second in range(start, end, STEP)]


def with_label(alert, label):
    """The rules with one more label in the list that this alert has."""
    pattern = rf"(?s)(- alert: {alert}\n(?:(?!- alert).)*?labels: (?:&\w+ )?\{{)"
    text, count = re.subn(pattern, rf"\1{label}, ", bundled(RULES, {}))
    assert count == 1, f"{alert} has no labels of its own"
    return text


def restarted(second):
    """The rules, which write no ALERTS of outages before this second. A test supplies those of the former process."""
    pattern = r"(?s)(- alert: Quorum(?:Node|Server)Down\n.*?)(\n        labels:)"
    return re.sub(pattern, rf"\1 and on () vector(time()) >= {second}\2", bundled(RULES, {}))


@pytest.fixture
def evaluate(tmp_path):
    def run(inputs, checks, rules=None):
        (tmp_path / "rules.yml").write_text(rules or bundled(RULES, {}))
        test = {"interval": f"{STEP}s", "input_series": inputs, "promql_expr_test": checks}
        (tmp_path / "test.yml").write_text(json.dumps({"rule_files": ["rules.yml"], "evaluation_interval": f"{STEP}s", "tests": [test]}))
        result = subprocess.run(["promtool", "test", "rules", "test.yml"], cwd=tmp_path, capture_output=True, text=True)
        assert result.returncode == 0, (result.stdout + result.stderr)[:1000]
    return run


@pytest.mark.parametrize("alert", [*OUTAGES, "QuorumProbersMissing", "QuorumServersUnwatched", "QuorumNoLeader", "QuorumNoView"])
def test_a_label_added_to_a_critical_alert_reaches_no_other(evaluate, alert):
    inputs = [due(name) for name in re.findall(r"- alert: (\w+)", bundled(RULES, {}))]
    inputs += [series("up"), series("quorum_raft_applied_index"), series("up", job="other"), series("quorum_raft_has_leader", job="other")]
    checks = firing(1, 'pager="x"', 240, 255) + firing(1, f'pager="x",alertname="{alert}"', 240, 255)
    evaluate(inputs, checks, with_label(alert, "pager: x"))


@pytest.mark.parametrize("alert", OUTAGES)
def test_an_alert_keeps_its_labels_through_a_restart_that_misses_a_slow_scrape(evaluate, alert):
    scrapes = {"every": 60, "gap": [180], "zone": "second"}
    before = series("ALERTS", end=150, ends_stale=False, alertname=alert, alertstate="firing", member="db", severity="critical",
                    instance="", zone="first")
    evaluate([before, due(alert, **scrapes), series("quorum_view_term", **scrapes)],
             firing(1, 'member="db"', 225, 600) + firing(1, 'zone="first"', 225, 600), restarted(225))


@pytest.mark.parametrize(("scraped", "back"), [(120, 180), (180, 180), (240, 195), (300, 255), (360, 360)])
def test_an_edit_of_the_team_moves_the_alert_through_a_restart(evaluate, scraped, back):
    """Prometheus stops just after its scrape at 120 s, which no rule has read. Its third evaluation writes ALERTS again."""
    alert, scrapes = "QuorumServerDown", {"every": 60, "gap": range(135, back), "ends_stale": False}
    before = series("ALERTS", end=120, ends_stale=False, alertname=alert, alertstate="firing", member="db", severity="critical",
                    instance="", team="old")
    inputs = [before, due(alert, team="old", end=scraped, **scrapes), due(alert, team="new", start=scraped, **scrapes),
              series("quorum_target_routing_checksum", lambda second: int(second >= scraped), member="db", **scrapes),
              series("quorum_view_term", **scrapes)]
    evaluate(inputs, firing(1, 'team="new"', max(scraped, back + 30), 600) + firing(0, 'team="old"', 420, 600), restarted(back + 30))


def test_an_edit_of_the_team_moves_the_alert_after_minutes_without_a_view(evaluate):
    inputs = []
    for checksum, (team, time) in enumerate({"old": {"end": 120}, "new": {"start": 360, "instance": "b"}}.items()):
        inputs += [due("QuorumServerDown", team=team, **time), series("quorum_view_term", **time),
                   series("quorum_target_routing_checksum", checksum, member="db", **time)]
    evaluate(inputs, firing(1, 'team="old"', 0, 360) + firing(1, 'team="new"', 360, 600) + firing(0, 'team="old"', 360, 600))


@pytest.mark.parametrize(("alert", "label"), [
    ("QuorumServerDown", "team"), ("QuorumServerDown", "env"), ("QuorumServerSlow", "team"), ("QuorumMostServersDown", "severity")])
def test_an_edit_of_a_label_of_the_job_leaves_the_alert_with_the_targets_own(evaluate, alert, label):
    """After the reload, Prometheus takes two scrape intervals to mark the former series as stale."""
    inputs = []
    for value, time in {"old": {"end": 240, "gap": range(210, 240)}, "new": {"start": 210}}.items():
        inputs += [due(alert, **{label: value, f"exported_{label}": "own"}, **time), series("quorum_view_term", **{label: value}, **time)]
    evaluate(inputs, firing(1, f'alertname="{alert}"', 120, 600) + firing(1, f'{label}="own"', 120, 600))


@pytest.mark.parametrize("label", ["id", "kind"])
def test_an_edit_of_the_jobs_id_or_kind_stops_no_rule(evaluate, label):
    inputs = []
    for value, time in {"old": {"end": 240, "gap": range(210, 240)}, "new": {"start": 210}}.items():
        job = {label: value, **time}
        inputs += [series("quorum_cluster_info", exported_id="c1", **job), series("quorum_view_term", **job),
                   due("QuorumFinding", finding="disk_low:a", exported_kind="disk_low", **job)]
    evaluate(inputs, firing(1, 'kind="disk_low"', 120, 600) + firing(0, 'alertname="QuorumMixedClusters"', 0, 600))


@pytest.mark.parametrize("labels", [{"url": "http://a/"}, {"url": "of-the-job", "exported_url": "http://a/"}], ids=["plain", "renamed"])
def test_each_link_that_asks_for_a_nodes_url_leads_to_the_node(tmp_path, labels):
    rules = [rule for group in yaml.safe_load(bundled(RULES, {}))["groups"] for rule in group["rules"]]
    links = {rule["alert"]: link for rule in rules if "query" in (link := rule.get("annotations", {}).get("runbook_url", ""))}
    assert len(links) > 10
    always = {"alert": "Always", "expr": "vector(1)", "annotations": links}
    (tmp_path / "rules.yml").write_text(json.dumps({"groups": [{"name": "links", "rules": [always]}]}))
    expected = [{"exp_annotations": {alert: f"http://a/runbooks#{alert.lower()}" for alert in links}}]
    test = {"interval": f"{STEP}s", "input_series": [series("quorum_web_info", **labels)],
            "alert_rule_test": [{"alertname": "Always", "eval_time": "1m", "exp_alerts": expected}]}
    (tmp_path / "test.yml").write_text(json.dumps({"rule_files": ["rules.yml"], "tests": [test]}))
    subprocess.run(["promtool", "test", "rules", "test.yml"], cwd=tmp_path, check=True)


def test_no_group_has_more_rules_than_mimir_allows_by_default():
    assert max(len(group["rules"]) for group in yaml.safe_load(bundled(RULES, {}))["groups"]) <= 20


def test_no_key_overrides_a_merged_one():
    """A strict parser takes such a key for a duplicate."""
    def keys(mapping: yaml.MappingNode) -> list[str]:
        return [name for key, value in mapping.value for name in (keys(value) if key.value == "<<" else [key.value])]

    def duplicates(node: yaml.Node) -> list[str]:
        if isinstance(node, yaml.MappingNode):
            own = [f"{node.start_mark.line + 1}: {key}" for key in set(keys(node)) if keys(node).count(key) > 1]
            return own + [one for _, value in node.value for one in duplicates(value)]
        return [one for item in node.value for one in duplicates(item)] if isinstance(node, yaml.SequenceNode) else []
    assert duplicates(yaml.compose(bundled(RULES, {}))) == []


@pytest.mark.parametrize("every", [60, 90, 120])
@pytest.mark.parametrize("alert", [*OUTAGES, "QuorumProbersMissing", "QuorumServersUnwatched"])
def test_slow_scrapes_lose_no_page(evaluate, alert, every):
    evaluate([due(alert, every=every), series("quorum_view_term", every=every)], firing(1, f'alertname="{alert}"', 375, 390))


@pytest.mark.parametrize("alert", ["QuorumProbersMissing", "QuorumServersUnwatched"])
def test_two_short_gaps_in_the_probing_do_not_page_behind_federation(evaluate, alert):
    inputs = [due(alert, start=30, end=255, gap=range(45, 240), ends_stale=False), series("quorum_view_term")]
    evaluate(inputs, firing(0, f'alertname="{alert}"', 240, 330))


def test_an_alert_with_a_team_from_its_rule_stays_without_a_quorum(evaluate):
    evaluate([due("QuorumServerDown", end=120), series("quorum_view_term", end=120)], firing(1, 'team="ops"', 0, 600),
             with_label("QuorumServerDown", "team: ops"))


@pytest.mark.parametrize(("ends_stale", "seconds"), [(False, 180), (True, 60)], ids=["their agents die too", "they leave discovery"])
def test_the_loss_of_two_machines_pages_although_no_scrape_fails(evaluate, ends_stale, seconds):
    """The nodes differ only in `host`, as when each agent scrapes localhost."""
    inputs = [series("up"), series("quorum_raft_applied_index", lambda second: min(second, 120)),
              series("quorum_raft_has_leader", lambda second: int(second < 120))]
    values = {"up": 1, "quorum_raft_applied_index": int, "quorum_raft_has_leader": 1, "quorum_alerts_delivering": 1}
    inputs += [series(name, value, end=120, ends_stale=ends_stale, host=host) for host in "bc" for name, value in values.items()]
    evaluate(inputs, firing(0, 'alertname="QuorumNoLeader"', 0, 120) + firing(1, 'alertname="QuorumNoLeader"', 120 + seconds, 600))


@pytest.mark.parametrize("posts_itself", [False, True])
def test_nodes_that_die_while_prometheus_restarts_stay_dead_when_they_leave_discovery(evaluate, posts_itself):
    """The new Prometheus has never scraped their metrics, so it marks only their `up` as stale."""
    survivor = {"up": 1, "quorum_build_info": 1, "quorum_raft_applied_index": lambda second: min(second, 120),
                "quorum_raft_has_leader": lambda second: int(second < 120), "quorum_alerts_delivering": int(posts_itself)}
    inputs = [series("quorum_view_term", end=120), *(series(name, value) for name, value in survivor.items())]
    dead = {"quorum_raft_applied_index": int, "quorum_raft_has_leader": 1, "quorum_alerts_delivering": 1}
    for node in "bc":
        inputs.append(series("up", lambda second: int(second < 120), end=150, instance=node))
        inputs += [series(name, value, end=120, ends_stale=False, instance=node) for name, value in dead.items()]
    evaluate(inputs, firing(int(not posts_itself), 'alertname="QuorumNoLeader"', 165, 600) + firing(0, 'alertname="QuorumNoView"', 0, 600))


@pytest.mark.parametrize(("scraped", "alert", "second"), [
    ("quorum_raft_has_leader", "QuorumNoView", 240), ("quorum_view_term", "QuorumLeaderTooOld", 180)])
def test_a_leader_that_dies_while_prometheus_restarts_has_no_view_when_it_leaves_discovery(evaluate, scraped, alert, second):
    """Its successor is not scraped, or is too old."""
    inputs = [series("up"), series(scraped), series("up", lambda now: int(now < 120), end=150, instance="b")]
    inputs += [series(name, end=120, ends_stale=False, instance="b") for name in ["quorum_view_term", "quorum_view_cluster_time_seconds"]]
    evaluate(inputs, firing(0, f'alertname="{alert}"', 0, second) + firing(1, f'alertname="{alert}"', second, 600))


@pytest.mark.parametrize("posts_itself", [False, True])
@pytest.mark.parametrize("delay", [0, 30, 59])
def test_a_lost_quorum_pages_once_behind_slow_federation(evaluate, delay, posts_itself):
    """Both scrape once a minute, and a sample arrives `delay` after its time. promtool has no late samples, so the windows shrink."""
    rules = re.sub(r"\bup\[(\d+)s\]", lambda window: f"up[{int(window[1]) - delay}s]", bundled(RULES, {}))
    values = {"up": 1, "quorum_raft_applied_index": lambda second: min(second, 120), "quorum_alerts_delivering": int(posts_itself),
              "quorum_raft_has_leader": lambda second: int(second <= 120)}
    inputs = [series(name, value, every=60) for name, value in values.items()]
    inputs += [series("up", lambda second: int(second <= 120), every=60, instance=name) for name in "bc"]
    alert = 'alertname="QuorumNoLeader"'
    evaluate(inputs, firing(0, alert, 0, 180) + firing(int(not posts_itself), alert, 210, 600), rules)


def test_two_leaders_are_found_with_type_and_unit_labels(evaluate):
    """Only Prometheus 3 drops these labels in a function such as `min_over_time`, so `make test-stores` repeats this with it."""
    inputs = [series(name, instance=node, __type__="gauge") for name in ["quorum_cluster_info", "quorum_raft_is_leader"] for node in "ab"]
    evaluate(inputs, firing(1, 'alertname="QuorumTwoLeaders"', 300, 600))


def test_type_and_unit_labels_change_no_alert(evaluate):
    """With the feature `type-and-unit-labels`, Prometheus 3 adds them to all scraped series, but not to `up`."""
    gauge = {"__type__": "gauge"}
    inputs = [series("up"), series("quorum_build_info", **gauge), series("quorum_view_term", end=300, **gauge),
              series("quorum_view_cluster_time_seconds", int, end=300, __unit__="seconds", **gauge),
              series("quorum_raft_applied_index", lambda second: min(second, 300), **gauge),
              series("quorum_raft_has_leader", lambda second: int(not 300 <= second < 420), **gauge)]
    evaluate(inputs, firing(0, 'severity="critical"', 0, 300) + firing(1, 'alertname="QuorumNoLeader"', 360, 420)
             + firing(0, 'alertname="QuorumNoLeader"', 420, 600) + firing(1, 'alertname="QuorumViewStale"', 570, 600))


@relabelling
@pytest.mark.parametrize("posts_itself", [False, True])
@pytest.mark.parametrize(("ends_stale", "seconds"), [(True, 45), (False, 345)], ids=["scraped directly", "behind federation"])
def test_a_lost_quorum_pages_behind_a_job_that_relabels(evaluate, of_up, of_others, posts_itself, ends_stale, seconds):
    survivor = {"quorum_raft_applied_index": lambda second: min(second, 120), "quorum_raft_has_leader": lambda second: int(second < 120),
                "quorum_alerts_delivering": int(posts_itself)}
    inputs = [series("up", **of_up), *(series(name, value, **of_others) for name, value in survivor.items())]
    for node in "bc":
        inputs.append(series("up", lambda second: int(second < 120), instance=node, **of_up))
        inputs += [series(name, value, end=120, ends_stale=ends_stale, instance=node, **of_others)
                   for name, value in (survivor | {"quorum_alerts_delivering": 1}).items()]
    alert = 'alertname="QuorumNoLeader"'
    evaluate(inputs, firing(0, alert, 0, 120) + firing(int(not posts_itself), alert, 120 + seconds, 600))


@relabelling
@pytest.mark.parametrize(("missing", "alert"), [
    ("quorum_view_term", "QuorumNoView"), ("quorum_view_cluster_time_seconds", "QuorumLeaderTooOld")])
def test_a_useless_view_pages_behind_a_job_that_relabels(evaluate, of_up, of_others, missing, alert):
    names = ["quorum_build_info", "quorum_raft_has_leader", "quorum_view_term", "quorum_view_cluster_time_seconds"]
    inputs = [series("up", **of_up), *(series(name, end=300 if name == missing else END, **of_others) for name in names)]
    evaluate(inputs, firing(0, 'severity="critical"', 0, 300) + firing(1, f'alertname="{alert}"', 450, 600))


@pytest.mark.parametrize("alert", OUTAGES)
def test_the_manuals_remedy_drops_a_label_that_a_ruler_adds(evaluate, alert):
    (remedy,) = re.findall(r"`(ruler_cluster: .*?)`", bundled("docs/prometheus.md", {}))
    selectors = r"timestamp\(ALERTS.*?\)|(?<=and )ALERTS\{.*?\}"
    rules = re.sub(selectors, r'label_replace(\g<0>, "ruler_cluster", "x", "", "")', with_label(alert, remedy))
    evaluate([due(alert), series("quorum_view_term")], firing(1, 'member="db",ruler_cluster=""', 0, 120), rules)


@pytest.mark.parametrize(("job", "alert"), [("quorum", "QuorumNoLeader"), ("misspelt", "QuorumAllTargetsGone")])
def test_the_manuals_command_narrows_up_to_one_job_and_a_wrong_name_pages(evaluate, tmp_path, job, alert):
    (command,) = re.findall(r"(?s)```sh\n(.*?)```", bundled("docs/prometheus.md", {'job="quorum"': f'job="{job}"'}))
    (tmp_path / "quorum.rules.yml").write_text(bundled(RULES, {}))
    subprocess.run(["sh", "-ec", 2 * command], cwd=tmp_path, check=True)
    rules = (tmp_path / "quorum.rules.yml").read_text()
    assert not re.search(r"\bup\b(?!\{job)", re.sub(r"(?m)^ *#.*", "", rules))
    inputs = [series("up"), series("quorum_build_info"), series("quorum_cluster_info"),
              series("quorum_raft_applied_index", lambda second: min(second, 120)),
              series("quorum_raft_has_leader", lambda second: int(second < 120))]
    evaluate(inputs, firing(1, 'severity="critical"', 300, 600) + firing(1, f'alertname="{alert}"', 165, 600), rules)


@pytest.mark.parametrize("words", ["`sample_limit`", "distinct `instance`"])
def test_a_missing_view_names_the_errors_of_a_scrape_job(words):
    assert words in re.search(r"(?s)- alert: QuorumNoView\n.*?description:(.*?)runbook_url", bundled(RULES, {}))[1]


def test_the_guide_routes_the_watchdog_before_prometheus_loads_it(tmp_path):
    (routes,) = re.findall(r"(?s)```yaml\n(.*?)```", bundled("docs/node-down.md", {}).partition("systemctl reload prometheus")[0])
    (tmp_path / "routes.yml").write_text(routes.replace("route:\n", "route:\n  receiver: own\n") + "  - name: own\n")
    for alert, receiver in {"QuorumWatchdog": "nobody", "QuorumNodeDown": "own"}.items():
        subprocess.run(["amtool", "config", "routes", "test", "--config.file=routes.yml", f"--verify.receivers={receiver}",
                        f"alertname={alert}"], cwd=tmp_path, check=True)
