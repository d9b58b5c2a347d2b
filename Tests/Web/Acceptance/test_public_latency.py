"""Response times on the public port of real nodes. `PublicLatencyTests` has the variants of the badge."""

import json
import re
import time

from browser import Browser, each, text
from preload import set_clocks, shifting_clocks
from programs import eventually, free_addresses, request
from test_public_page import ANY_PORT, badge, public_url, published, status, write_targets
from timed_sites import start_timed_site

HOUR = 3600
NAMES = ["husha", "hushb", "hushc"]


def latencies(url, check):
    """Waits until `check` accepts the targets' response times, by title."""
    def attempt():
        found = {target["title"]: target.get("latency") for target in status(url)["targets"]}
        assert found and all(found.values()) and check(found), found
        return found
    return eventually(attempt)


def test_each_node_shows_the_median_and_no_prober(cleanup, tmp_path, start_cluster):
    site, web = start_timed_site(cleanup, hanging_share=0.3), {"module": "http_2xx", "__watch_interval__": "200ms"}
    targets = [(site + "/good", published("Shop") | web | {"quorum_key": "all"}),
               (site + "/slow", published("Search") | web | {"quorum_key": "all", "__watch_timeout__": "1s"}),
               (free_addresses(1)[0], published("Mail")), (site + "/private", web)]
    # The cluster begins early in an hour.
    shift = HOUR + 60 - time.time() % HOUR
    set_clocks(tmp_path, NAMES, shift)
    cluster = start_cluster(
        *write_targets(tmp_path, targets), ANY_PORT, "--web.public-latency", names=NAMES, launcher=shifting_clocks(tmp_path))
    urls = {name: public_url(cluster, name) for name in NAMES}

    def is_measured(found):
        return found["Search"].get("p95") == "timeout" and all(isinstance(found[title].get("p50"), float) for title in ["Shop", "Search"])
    for url in urls.values():
        found = latencies(url, is_measured)
        assert 0.045 < found["Shop"]["p50"] and found["Shop"]["hourly_p50"][:23] == [None] * 23 and found["Shop"]["hourly_p50"][23]
        assert set(found["Shop"]) == {"start", "p50", "p95", "hourly_p50", "hourly_p95"}
        assert found["Mail"] == {"start": found["Shop"]["start"], "hourly_p50": [None] * 24, "hourly_p95": [None] * 24}
    assert not any("hush" in request(url + path)[2] for path in ["/status.json", "/badge/latency.svg?key=all"])

    def has_badges():
        assert re.fullmatch(r"24h: p50 [\d.]+ m?s, p95 timed out", badge(url, "latency", key="all")[1])
        assert badge(url, "latency", "Mail") == ["Mail", "unknown"]
    eventually(has_badges)
    assert [request(f"{url}/badge/latency.svg?{query}")[0] for query in ["title=hush3", "key=all&for=7d", "key=all&for=24h"]] == [
        404, 400, 200]

    # Nobody probes for an hour. Then the leader is lost, and a target is renamed.
    set_clocks(tmp_path, NAMES, shift + 2 * HOUR)

    def has_a_gap(latency):
        return [bool(value) for value in latency["hourly_p50"][-4:]] == [False, True, False, True]
    latencies(url, lambda found: has_a_gap(found["Shop"]))
    cluster.kill(eventually(cluster.leader))
    write_targets(tmp_path, [(targets[0][0], published("Store") | web | {"member": "hushnew"})])
    for name in cluster.running:
        latencies(urls[name], lambda found: list(found) == ["Store"] and has_a_gap(found["Store"]))

    survivor, other = cluster.running
    cluster.kill(other)

    def shows_no_figures():
        assert "latency" not in status(urls[survivor])["targets"][0]
        assert badge(urls[survivor], "latency", "Store") == ["Store", "unknown"]
    eventually(shows_no_figures)


def test_the_chart(cleanup, tmp_path, start_cluster):
    targets = [(start_timed_site(cleanup), published("Shop") | {"module": "http_2xx"}), (free_addresses(1)[0], published("Mail"))]
    url = public_url(start_cluster(*write_targets(tmp_path, targets), ANY_PORT, "--web.public-latency", names="a"), "a")
    latencies(url, lambda found: "p50" in found["Shop"])
    browser = Browser(cleanup, tmp_path)
    browser.open(url, (390, 844))
    browser.wait(text(".latency"), re.compile(r"^No response times in.*\nResponse time in the last 24 hours: median [\d.]+ m?s, 95th"))
    assert browser.value(each(".hours", "children.length")) == [24] and "Example" not in browser.value(text("main"))
    assert "highest value: " in browser.value(text(".latency .axis"))

    # A day that no test can wait for. The page gets no further copy.
    day = {"p50": 0.05, "p95": "timeout", "example": True, "hourly_p50": [0.05] * 10 + [None] * 2 + [0.1] * 10 + [0.1, "timeout"],
           "hourly_p95": [0.08] * 10 + [None] * 2 + [0.2] * 10 + ["timeout"] * 2}
    browser.value(f"take = () => {{}}; latest.valid_seconds = 1e6; Object.assign(latest.targets[1].latency, {json.dumps(day)}); draw()")
    assert browser.value(text("figcaption")) == "Example data. Response time in the last 24 hours: median 50 ms, 95th percentile timed out."
    assert "highest value besides timeouts: 200 ms" in browser.value(text(".latency .axis"))
    columns = browser.value("[...document.querySelectorAll('.hours span')].map(hour => [...hour.children].map(one => one.style.height))")
    assert [columns[at] for at in [0, 10, 12, 22, 23]] == [["30%", "18.75%"], [], ["75%", "37.5%"], ["100%", "37.5%"], ["100%", "100%"]]
    assert browser.value(each(".hours span", "title"))[10].endswith("no response time") and "Stripes" in browser.value(text("footer"))
    assert browser.value("document.documentElement.scrollWidth") == 390 and browser.errors == []
    browser.picture("public-latency")
    browser.value("latest.valid_seconds = 0; draw()")
    assert browser.value(each(".latency, #latency-key")) == []
