"""Uptime reports of a real node: the table, CSV, the API and the page."""

# Details of a report:
# - The report lists the ten longest outages with their whole length, even if a part lies outside the period.
# - A name that a spreadsheet would read as a formula gets a leading apostrophe.
#
# The columns of the CSV:
# - `kind`: `target`, `group` or `node`. With `--label` or `--search`, the nodes are left out.
# - `name`: The label `member`, or the value of the group's label.
# - `title`: What the status page calls the target.
# - `targets`: How many targets the row adds up.
# - `period`: The days, such as `2026-11-01/2026-11-30`, or the value of `--for`.
# - `uptime_percent`: The uptime, with three decimals. It is 100 only if there was no downtime at all. It is empty if the target was neither
#   up nor down in the period.
# - `outages`, `up_seconds`, `down_seconds`, `maintenance_seconds`, `no_data_seconds`, `not_covered_seconds`: See what counts.

import csv
import json
import re
import socketserver

import pytest

from browser import PHONE, Browser, each, text
from programs import Cluster, eventually, request, serve

TEAMS = ["=1+1", "+1", "-1", "@SUM(A1)", " =1", 'say "hi", <b>you</b>', "shop"]


@pytest.fixture(scope="module")
def cluster(stack, tmp_path_factory, binary):
    directory = tmp_path_factory.mktemp("reports")
    server = serve(stack, socketserver.ThreadingTCPServer(("127.0.0.1", 0), socketserver.BaseRequestHandler))
    live = "{}:{}".format(*server.server_address)
    groups = [{"targets": [live], "labels": {"member": f"t{at}", "team": TEAMS[at % len(TEAMS)]}} for at in range(105)]
    groups.append({"targets": ["127.0.3.3:9"], "labels": {"member": "dead", "team": "shop", "quorum_title": "=cmd|' /c x'!A1"}})
    (directory / "targets.json").write_text(json.dumps(groups))
    cluster = Cluster(stack, directory, binary, "--watch.file=targets.json", names="a")

    def has_history():
        rows = json.loads(cluster.get("/api/v1/uptime?limit=200"))["targets"]
        assert len(rows) == 106 and all("ratio" in row["uptime"] for row in rows)

    eventually(has_history)
    return cluster


def test_csv_has_all_rows_and_no_formula(cluster):
    result = cluster.run("watch", "uptime", "--from", "2020-01-01", "--csv")
    rows = list(csv.DictReader(result.stdout.splitlines()))
    assert [row["kind"] for row in rows] == ["target"] * 106 + ["node"]
    assert [rows[0][key] for key in ["name", "title", "uptime_percent", "outages"]] == ["dead", "'=cmd|' /c x'!A1", "0.000", "1"]
    assert rows[1]["uptime_percent"] == "100.000" and rows[1]["period"].startswith("2020-01-01/")
    for row, busy, idle in [(rows[0], "down", "up"), (rows[1], "up", "down")]:
        assert 0 < float(row[f"{busy}_seconds"]) < 3600 and float(row[f"{idle}_seconds"]) == float(row["maintenance_seconds"]) == 0
        assert float(row["not_covered_seconds"]) > 365 * 86400
    nothing = cluster.run("watch", "uptime", "--label", "team=nobody", "--csv")
    assert (len(nothing.stdout.splitlines()), nothing.stderr) == (1, "no targets found\n")
    assert "the history covers only" in result.stderr
    groups = csv.DictReader(cluster.run("watch", "uptime", "--group", "team", "--csv").stdout.splitlines())
    assert {row["name"] for row in groups if row["kind"] == "group"} == {"'" + team for team in TEAMS[:5]} | set(TEAMS[5:])


def test_a_month_before_the_history_is_not_perfect(cluster):
    shown = cluster.run("watch", "uptime", "--month", "2020-02").stdout
    assert shown.startswith("Uptime of 106 targets from 2020-02-01 to 2020-02-29 UTC (the history covers none of it): -\n")
    rows = re.findall(r"^\S.*  (\S+) +0 +- +- +- +(\S+)$", shown, re.M)
    assert "NOT COVERED" in shown and rows == [("-", "100%")] * 101 and shown.count("%") == 101


def test_a_group_has_figures_that_fit_the_period(cluster):
    shown = cluster.run("watch", "uptime", "--from", "2020-01-01", "--group", "team").stdout
    assert re.search(r"\nshop +16 +\S+% +0\.1 .* 99\.9%\n", shown) and not re.search(r"\d d\b", shown)
    assert re.search(r"\nSTART +LENGTH +TARGETS +CAUSE\n\S+Z .*, ongoing +=cmd.* refused\n", shown)


@pytest.mark.parametrize("query", ["month=11", "to=2026-01-01", "from=2026-01-02&to=2026-01-01", "month=2026-01&for=7d"])
def test_a_wrong_period_is_refused(cluster, query):
    assert request(f"http://{cluster.web['a']}/api/v1/uptime?{query}")[0] == 400
    assert cluster.run("watch", "uptime", *(f"--{part}" for part in query.split("&"))).returncode == 2


def test_the_page_has_the_table_by_group(cluster, stack, tmp_path):
    browser = Browser(stack, tmp_path)
    browser.open(f"http://{cluster.web['a']}/", PHONE, "dark")
    browser.wait("$('ranking').hidden", False)
    browser.value("$('report').open = true")
    browser.wait(each("#report-rows td:first-child", "textContent"), ["All", "shop", *sorted(TEAMS[:-1])])
    browser.wait(f"{each('#report-rows td:nth-child(2)')}.slice(0, 2)", ["106", "16"])
    browser.wait(text("#report-note"), re.compile("The history covers only"))
    assert browser.value(f"{each('#report-table th')}.slice(3, 5)") == ["Avg. outages", "Avg. down"]
    assert browser.value(f"{each('#report-rows td:last-child')}[0]") == "99.9 %"
    assert browser.value(f"{each('#report-rows td:nth-child(4)')}.slice(0, 3)") == ["<0.1", "0.1", "0"]
    browser.wait(text("#report-outages"), re.compile(r", ongoing\s+=cmd.*\sconnection refused$"))
    assert browser.value("document.documentElement.scrollWidth") == PHONE[0]
    browser.picture("report", 4000)
    browser.value("$('report-period').selectedIndex = 7; $('report-period').dispatchEvent(new Event('change'))")
    browser.wait(text("#report-note"), re.compile(r"From \d+-\d+-01 to .* covers none of this period"))
    browser.wait(f"{each('#report-rows td:nth-child(3)')}[0]", "no data")
    assert browser.value(text("#report-outages")) == ""
    assert browser.errors == []
