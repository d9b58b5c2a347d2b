"""Response times as people read them: the chart, the reports and `watch show`, with the demo's example data and with real probes."""

import csv
import json
import os
import re
import subprocess
from datetime import UTC, datetime, timedelta

import pytest

from browser import LAPTOP, Browser, each, text
from page_site import Site
from programs import eventually, fetch, start

NARROW = (390, 844)
EXAMPLE = "The response times include the demo's example data."
HOSTILE = "<img src=x onerror=alert(1)>"


@pytest.fixture(scope="module")
def demo(stack, tmp_path_factory, binary):
    """The URL of the demo's first node. No other test has a fixed port in this range on 127.0.0.1."""
    directory, port = tmp_path_factory.mktemp("demo"), 11_000 + os.getpid() % 300 * 30
    process = start(stack, directory, "demo", "env", f"TMPDIR={directory}", os.path.abspath(binary), "demo", f"--base-port={port}")
    stack.callback(process.wait, 60)
    stack.callback(process.terminate)
    url = f"http://127.0.0.1:{port}"

    def has_all_probers():
        probers = json.loads(fetch(f"{url}/api/v1/response-times?name=slow-search"))["probers"]
        assert [prober["name"] for prober in probers if "total" in prober] == ["a", "b", "c"]
        fetch(f"{url}/api/v1/uptime")
    eventually(has_all_probers)
    assert "example data" in (directory / "demo.log").read_text()
    return url


@pytest.fixture(scope="module")
def shared_site(stack, tmp_path_factory, binary):
    return Site(stack, tmp_path_factory.mktemp("site"), binary, {"db": {}, "broken": {}}, broken=["broken"])


@pytest.fixture
def site(shared_site):
    shared_site.changes.clear()
    return shared_site


@pytest.fixture(scope="module")
def browser(stack, tmp_path_factory):
    browser = Browser(stack, tmp_path_factory.mktemp("browser"))
    yield browser
    assert browser.errors == []


def watch(binary, url, *words):
    return subprocess.run([binary, "watch", *words, f"--url={url}"], capture_output=True, text=True, timeout=150)


def count(selector):
    return f"document.querySelectorAll({json.dumps(selector)}).length"


def test_the_demo_shows_a_deploy_after_which_a_site_is_slower(demo, browser):
    def curve(name):
        """The heights of the first prober's curve, from the top."""
        return browser.value(f"[...document.querySelector('#panels polyline.{name}').points].map(point => point.y)")

    for size, theme in [(LAPTOP, "light"), (NARROW, "dark")]:
        browser.open(f"{demo}/?target=slow-search", size, theme)
        browser.wait(text("#chart-note"), EXAMPLE)
        browser.wait(text("#chart-title"), re.compile(r"^Last 7 days, median of the probers: p50 [\d.]+ m?s, p95 timeout, \S+ % failed$"))
        assert browser.value(each("#panels b")) == ["a", "b", "c"]
        assert curve("p50")[0] > curve("p50")[-3] + 30 and curve("p95")[0] > 18 > curve("p95")[-3]
        # The prober b was off for some hours.
        assert browser.value(each("#panels .panel", "querySelectorAll('polyline.p50').length")) == [1, 2, 1]
        assert browser.value("document.documentElement.scrollWidth") == size[0]
        browser.picture(f"response-times-{size[0]}")

    for period, steps in [("24h", 24), ("30d", 30), ("90d", 90)]:
        browser.value(f"document.querySelector('#chart-periods [value=\"{period}\"]').focus()")
        browser.press("Enter")
        browser.wait("$('chart-step').max", str(steps - 1))
        assert browser.value(each("#chart-periods [aria-pressed=true]", "value")) == [period]
    browser.open(browser.value("location.href"))
    browser.wait(text("#chart-title"), re.compile("^Last 90 days"))

    browser.open(f"{demo}/?target=a")
    browser.wait("$('subject').hidden", False)
    assert browser.value("$('times').hidden")


def test_the_reports_say_that_a_percentile_is_a_timeout(demo, browser, binary):
    def check():
        table = watch(binary, demo, "uptime", "--for=24h").stdout
        assert re.search(r"^TARGET .* P50 +P95 +FAILED$", table, re.M) and not re.search("^NODE .*P50", table, re.M)
        assert re.search(r"^slow-search .* [\d.]+ s +timeout +1\d(\.\d)?%$", table, re.M) and EXAMPLE in table
        assert re.search(r"^api .* [\d.]+ ms +[\d.]+ ms +\S+%$", table, re.M)

        result = watch(binary, demo, "uptime", "--for=24h", "--csv")
        assert result.stdout.split("\n")[0].endswith(",not_covered_seconds,p50_seconds,p95_seconds,failed_percent")
        rows = {row["name"]: list(row.values())[-3:] for row in csv.DictReader(result.stdout.splitlines())}
        p50, p95, failed = rows["slow-search"]
        assert 1 < float(p50) < 4 and p95 == "timeout" and 11 < float(failed) < 15 and rows["a"] == ["", "", ""]
        assert EXAMPLE in result.stderr and len(rows) == 9

        shown = watch(binary, demo, "show", "slow-search").stdout
        assert re.findall(r"^(\w) +[\d.]+ s +timeout +[\d.]+% +[\d,]+$", shown, re.M) == ["a", "b", "c"] and EXAMPLE in shown
    eventually(check)

    browser.open(f"{demo}/?group=rack", NARROW)
    browser.wait("$('ranking').hidden", False)
    browser.value("$('report').open = true")
    browser.wait(count("#report-rows tr"), 3)
    assert browser.value(each("#report-table th"))[-1] == "Not covered"
    browser.value("$('report-each').click()")
    browser.wait(text("#report-rows tr"), re.compile(r"^slow-search\t.*\t[\d.]+ ms\t(timeout|[\d.]+ s)\t[\d.]+ %$", re.M))
    assert browser.value(each("#report-table th"))[-3:] == ["p50", "p95", "Failed probes"]
    assert EXAMPLE in browser.value(text("#report-note")) and browser.value("document.documentElement.scrollWidth") == NARROW[0]


def seven_probers(chart):
    """A day with, in turn: a lone hour, an outage, a maintenance, and an hour of timeouts with another that has one failure."""
    usual = {"probes": 100_000, "failed_ratio": 0, "p50_seconds": 0.02, "p95_seconds": 0.05}
    hung = {"probes": 10, "failed_ratio": 1, "p50_timed_out": True, "p95_timed_out": True}
    figures = [usual, None, usual, usual, {"probes": 10, "failed_ratio": 1}, None, *[usual] * 16, hung, usual | {"failed_ratio": 1e-5}]
    steps = [{"start": f"{datetime(2026, 11, 3, tzinfo=UTC) + timedelta(hours=at):%FT%TZ}", "down_seconds": 90 * (at == 4),
              "maintenance_seconds": 3600 * (at == 5)} for at in range(24)]
    probers = [{"name": name, "total": usual, "steps": figures} for name in [HOSTILE, *"bcdef"]] + [{"name": "g", "steps": [None] * 24}]
    return chart | {"steps": steps, "probers": probers, "median": usual}


def test_the_chart_has_gaps_and_marks_and_keys_read_each_hour(site, browser):
    site.changes["response-times"] = seven_probers
    browser.open(site.url() + "?target=db&for=24h", NARROW)
    browser.wait(each("#panels b"), [HOSTILE, *"bcdefg"])
    assert browser.value(each("#panels p span"))[-2:] == ["p50 20 ms, p95 50 ms, 0 % failed", "no probes"]
    parts = {"circle": 2, "polyline.p50": 2, "rect.down": 1, "rect.maintenance": 1, "rect.failed": 3}
    assert {part: browser.value(count(f"#panels {part}")) / 6 for part in parts} == parts
    assert browser.value(each("#panels .sign", "textContent")) == ["‖", "✕"]
    assert browser.value("document.documentElement.scrollWidth") == NARROW[0]
    browser.picture("response-times-seven", 2400)

    browser.value("$('chart-periods').lastChild.focus()")
    for keys, title, figures in [
        (["Tab"], "23:00 to 00:00", "p50 20 ms, p95 50 ms, <0.1 % failed"),
        (["ArrowLeft"], "22:00 to 23:00", "p50 timeout, p95 timeout, 100 % failed"),
        (["Home", "ArrowRight"], "01:00 to 02:00", "no probes"),
        (["ArrowRight"] * 3, "04:00 to 05:00, 1 min 30 s down", "no response time, 100 % failed"),
        (["ArrowRight"], "05:00 to 06:00, 1 h maintenance", "no probes"),
    ]:
        browser.press(*keys)
        assert browser.value(text("#chart-title")).endswith(title) and browser.value(each("#panels p span"))[1] == figures
        [spoken] = browser.value(each("#chart-step", "ariaValueText"))
        assert title in spoken and f". b: {figures}. " in spoken
    browser.press("Tab")
    assert browser.value(text("#chart-title")).startswith("Last 24 hours")

    x, y = browser.value("$('panels').scrollIntoView(), (box => [box.right - 6, box.top + 60])($('panels').getBoundingClientRect())")
    browser.call("Input.dispatchMouseEvent", type="mouseMoved", x=x, y=y)
    browser.wait(text("#chart-title"), re.compile("23:00 to 00:00$"))
    browser.call("Input.dispatchMouseEvent", type="mouseMoved", x=0, y=0)
    browser.wait(text("#chart-title"), re.compile("^Last 24 hours"))


@pytest.mark.parametrize("fails", [False, True])
def test_the_quick_refresh_does_not_ask_for_the_chart(site, browser, fails):
    asked = {"response-times": 0, "target": 0}

    def counter(route):
        def change(document):
            asked[route] += 1
            return None if fails and route == "response-times" else document
        return change
    browser.open("about:blank")
    site.changes.update({route: counter(route) for route in asked})
    browser.open(site.url() + "?target=db")
    # The page's clock runs on only by what this test adds, so that a slow machine lets nothing expire.
    browser.value("window.fixed = Date.now(); Date.now = () => fixed; subjectFeed.lifetime = 0")

    def has_refreshed():
        assert asked["target"] >= 4
    eventually(has_refreshed)
    assert asked["response-times"] == 1 and ("could not be loaded" in browser.value(text("#chart-note"))) == fails
    browser.value("chartFeed.at -= 61000")

    def has_asked_again():
        assert asked["response-times"] == 2
    eventually(has_asked_again)


def test_a_tiny_share_of_failures_is_not_zero(site, binary):
    def change(report):
        for row, ratio in zip(sorted(report["targets"], key=lambda row: row["name"]), [1 - 1e-7, 1e-7], strict=True):
            row["response_times"] = {"probes": 10_000_000, "failed_ratio": ratio, "p50_seconds": 0.000312, "p95_seconds": 1.25}
        return report
    site.changes["uptime"] = change
    table = watch(binary, site.url(), "uptime").stdout
    assert re.search(r"^db .* 0\.312 ms +1\.25 s +<0\.1%$", table, re.M) and re.search(r"^broken .* 99\.9%$", table, re.M)
    rows = csv.DictReader(watch(binary, site.url(), "uptime", "--csv").stdout.splitlines())
    assert {row["name"]: row["failed_percent"] for row in rows if row["kind"] == "target"} == {"db": "0.001", "broken": "99.999"}


def test_a_real_outage_is_marked_and_a_lost_prober_is_named(site, browser):
    missing = "The response times of c are missing, because it does not respond."
    site.cluster.kill("c")

    def check():
        assert missing in site.cluster.run("watch", "uptime").stdout
        shown = site.cluster.run("watch", "show", "broken").stdout
        assert missing in shown and re.findall(r"^(\w) +- +- +100% +\d+$", shown, re.M) == ["a", "b"] and "example" not in shown
        result = site.cluster.run("watch", "uptime", "--csv")
        assert missing in result.stderr and "missing" not in result.stdout
    eventually(check)
    browser.open(site.url() + "?target=broken")
    browser.wait(text("#chart-note"), missing)
    assert browser.value(each("#panels p > *")) == [part for name in "ab" for part in [name, "no response time, 100 % failed"]]
    assert browser.value(count("#panels rect.down")) == 2 and browser.value(count("#panels :is(circle, polyline)")) == 0
    browser.open(site.url())
    browser.wait("$('ranking').hidden", False)
    browser.value("$('report').open = true")
    browser.wait(text("#report-note"), re.compile(missing))
    site.cluster.start("c")
