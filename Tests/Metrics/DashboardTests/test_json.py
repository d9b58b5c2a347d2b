"""The committed JSON: current, importable anywhere, and reading only metrics that exist."""

import json
import re
import statistics
import subprocess
import sys
from pathlib import Path

import pytest

from programs import ROOT
from screen import DASHBOARD, TARGETS, any_of, load, panels_of

FILES = sorted((ROOT / "grafana").glob("*.json"))


@pytest.fixture(params=FILES, ids=lambda path: path.name)
def dashboard(request):
    return json.loads(request.param.read_text())


def objects(value):
    if isinstance(value, dict):
        return [value, *objects(list(value.values()))]
    return [one for item in value for one in objects(item)] if isinstance(value, list) else []


def queries_of(value: object) -> list[str]:
    """Those of panels, annotations and variables."""
    return [one[key] for one in objects(value) for key in ["expr", "query"] if isinstance(one.get(key), str)]


def test_the_committed_files_are_current(tmp_path):
    subprocess.run([sys.executable, "-B", ROOT / "grafana/source/generate.py", tmp_path], check=True)
    is_current = {path.name: path.read_bytes() for path in tmp_path.iterdir()} == {path.name: path.read_bytes() for path in FILES}
    assert is_current, "run `make dashboard`"


@pytest.mark.parametrize("path, uid, variables, ids", [
    (DASHBOARD, "quorum-exporter", [], {*range(2, 30), 31, 33, 34, 35, 40, 61, 62}),
    (TARGETS, "quorum-targets", ["value", "search", "target"], set(range(1, 15))),
])
def test_links_to_the_released_dashboard_keep_working(path, uid, variables, ids):
    dashboard = load(path)
    assert dashboard["uid"] == uid
    in_url = {variable["name"] for variable in dashboard["templating"]["list"] if not variable["skipUrlSync"]}
    assert in_url == {"datasource", "cluster", "job", "label", *variables}
    assert {panel["id"] for panel in panels_of(dashboard)} >= ids


def test_links_keep_the_brackets_of_an_ipv6_address(dashboard):
    urls = [one["url"] for one in objects(dashboard) if "title" in one and one.get("url")]
    assert urls and [url for url in urls if not re.match(r"/|\$\{[\w.]+:raw\}", url)] == []


def test_the_tile_of_targets_links_to_their_dashboard():
    (tile,) = (panel for panel in panels_of(load(DASHBOARD)) if panel["title"] == "Targets down")
    assert [one["url"].split("?")[0] for one in objects(tile) if "url" in one] == [f"/d/{load(TARGETS)['uid']}"]


def test_an_import_takes_the_default_data_source(dashboard):
    assert dashboard["templating"]["list"][0]["current"] == {"selected": True, "text": "default", "value": "default"}


def test_the_provisioned_data_source_displaces_no_other():
    text = (ROOT / "grafana/provisioning/datasources/prometheus.yml").read_text()
    assert "isDefault" not in text and "quorum-exporter" in re.search(r"- name: (.*)", text)[1]


@pytest.mark.parametrize("path, titles", [
    (DASHBOARD, {"Members down", "Members", "Leader", "Failure tolerance", "Alerts", "Targets down",
                 "Term", "Elections", "Replication lag", "Clusters"}),
    (TARGETS, {"Down", "Unknown", "Down now", "Warnings"}),
])
def test_the_first_screen_says_what_is_down(path, titles):
    # A grid row takes 38 pixels, so 20 fit on a laptop.
    assert {panel["title"] for panel in load(path)["panels"] if panel["gridPos"]["y"] + panel["gridPos"]["h"] <= 20} >= titles


def test_grafana_9_can_provision_it(dashboard):
    assert (dashboard["schemaVersion"], dashboard["id"], dashboard["editable"]) == (36, None, True)
    assert dashboard["uid"] and "__inputs" not in dashboard and "DS_" not in json.dumps(dashboard)
    for one in objects(dashboard):
        if "expr" in one or "datasource" in one or one.get("type") == "query":
            assert one["datasource"] == {"type": "prometheus", "uid": "${datasource}"}


def test_panels_are_built_in_kinds_with_a_description_and_an_identity(dashboard):
    panels = panels_of(dashboard)
    assert len({panel["id"] for panel in panels}) == len({panel["title"] for panel in panels}) == len(panels)
    assert {panel["type"] for panel in panels} <= {"row", "stat", "timeseries", "state-timeline", "table"}
    assert all(panel["title"] and panel["description"] for panel in panels if panel["type"] != "row")


@pytest.mark.parametrize("title", ["Term", "Elections", "Replication lag"])
def test_the_graphs_of_the_first_screen_have_their_legend_below(title: str) -> None:
    (panel,) = (panel for panel in panels_of(load(DASHBOARD)) if panel["title"] == title)
    assert panel["options"]["legend"]["placement"] == "bottom"


def test_the_cluster_dashboard_offers_one_cluster_at_a_time() -> None:
    choices = [one for one in load(DASHBOARD)["templating"]["list"] if one["name"] in ["cluster", "job"]]
    assert [(bool(one.get("multi")), bool(one.get("includeAll"))) for one in choices] == 2 * [(False, False)]


@pytest.mark.parametrize("path", ["grafana/provisioning/datasources/prometheus.yml", "packaging/compose/datasource.yml"])
def test_a_data_source_posts_its_queries(path: str) -> None:
    assert re.search(r"^ {6}httpMethod: POST$", (ROOT / path).read_text(), re.MULTILINE)


def test_the_provider_shares_no_path_with_grafanas_sample() -> None:
    path = Path(re.search(r"path: (\S+)", (ROOT / "grafana/provisioning/dashboards/quorum.yml").read_text())[1])
    sample = Path("/var/lib/grafana/dashboards")
    assert not path.is_relative_to(sample) and not sample.is_relative_to(path)
    assert f"grafana:{path}:ro" in (ROOT / "packaging/compose/compose.yaml").read_text()


def test_panels_fit_the_grid_without_overlap(dashboard):
    taken = set()
    for panel in panels_of(dashboard):
        x, y, width, height = (panel["gridPos"][key] for key in "xywh")
        cells = {(column, row) for column in range(x, x + width) for row in range(y, y + height)}
        assert cells and y >= 0 and 0 <= x <= 24 - width and not cells & taken, panel["title"]
        taken |= cells


def test_queries_read_documented_metrics_and_no_recording_rule(dashboard):
    known = {"up": [], "scrape_duration_seconds": [], "ALERTS": ["alertname", "alertstate", "severity"]}
    # MetricDocumentationTests keeps this table equal to the catalogue.
    for name, kind, labels in re.findall(r"^\| `(\w+)` \| (\w+) \|(.*?)\|", (ROOT / "docs/metrics.md").read_text(), re.M):
        for suffix in ["_bucket", "_sum", "_count", ""] if kind == "histogram" else [""]:
            known[name + suffix] = re.findall(r"\w+", labels)
    queries = re.sub(r'"[^"]*"', "", " ".join(one["expr"] for one in objects(dashboard) if "expr" in one))
    labels = {"quorum_posted"}
    assert set() < set(re.findall(r"[\w:]*(?:quorum|process)[\w:]+", queries)) - labels <= known.keys()
    # The label that the reader chooses.
    queries = re.sub(r"exported_|\$label_name", "", queries)
    for name, matchers in re.findall(r"([\w:]+)\{(.*?)\}", queries):
        assert set(re.findall(r"\w+", matchers)) <= {"cluster", "job", "instance", "le", *known[name]}, name


def test_queries_fit_the_limit_of_victoriametrics_with_forty_urls(dashboard) -> None:
    urls = any_of([f"https://shop{number}.eu.example.com/api/v1.2/health.json?id=".ljust(60, "0") for number in range(40)])

    def filled(query: str) -> str:
        return re.sub(r"\$([a-z_]+)", lambda match: urls if match[1] == "target" else 20 * "x", query)

    # The default of -search.maxQueryLen.
    assert max(len(filled(query).encode()) for query in queries_of(dashboard)) < 16_384


def test_the_queries_stay_short() -> None:
    lengths = [len(re.sub(r"\n *", "", query)) for path in FILES for query in queries_of(load(path)) if "(" in query]
    assert max(lengths) <= 1200
    assert statistics.median(lengths) < 300 and sum(lengths) <= 30_800


def test_a_panels_query_has_lines_that_fit_the_editor(dashboard) -> None:
    assert max(len(line) for query in queries_of(dashboard["panels"]) for line in query.splitlines()) <= 170


def test_only_a_url_and_a_labels_name_are_hidden(dashboard) -> None:
    assert [one["name"] for one in dashboard["templating"]["list"] if one.get("hide")] == ["page", "label_name"]
