"""The overview and a target's page in Chromium. With SCREENSHOTS=DIRECTORY, the tests leave pictures."""

import re
from datetime import UTC, datetime, timedelta

import pytest

from browser import LAPTOP, PHONE, Browser, each, text
from page_site import Site

RACKS = {"r1": "web", "r2": "api", "r3": "db", "r4": "cache", "r5": "queue", "r6": "mail", "r7": "search", "r10": "build"}
TARGETS = {
    f"{kind}{number}": {"rack": rack, "team": "storage" if kind in ["db", "cache"] else "shop"}
    for rack, kind in RACKS.items() for number in range(1, 11)
}
MARKUP = "<img src=x onerror=alert(1)>" + "w" * 80
FOCUS = "document.activeElement.ariaLabel"
FITS = f"document.documentElement.scrollWidth <= {PHONE[0]}"
TITLES, CELLS = each("#grid h3"), each(".cells a", "ariaLabel")


@pytest.fixture(scope="module")
def site(stack, tmp_path_factory, binary):
    site = Site(stack, tmp_path_factory.mktemp("site"), binary, TARGETS, ["db3", *(name for name in TARGETS if "search" in name)])
    site.maintain("web7", "new disk")
    return site


@pytest.fixture(scope="module")
def chromium(stack, tmp_path_factory):
    return Browser(stack, tmp_path_factory.mktemp("browser"))


@pytest.fixture
def browser(chromium, site):
    chromium.open("about:blank")
    chromium.errors.clear()
    site.changes.clear()
    yield chromium
    assert chromium.errors == []


def days_ago(days):
    return (datetime.now(UTC) - timedelta(days=days)).isoformat()


def totals(days, down=0, maintenance=0, no_data=0, outages=0):
    up = 86400 * days - down - maintenance - no_data
    times = {"up_seconds": up, "down_seconds": down, "maintenance_seconds": maintenance, "no_data_seconds": no_data, "outages": outages}
    return times | ({"ratio": up / (up + down)} if up + down else {})


def with_a_past(document):
    history = document["history"]
    special = {0: totals(0), 30: totals(1, no_data=86400), 50: totals(1, maintenance=7200), 70: totals(1, 840), 89: totals(1, 1)}
    for at, day in enumerate(history["days"]):
        day["uptime"] = special.get(at, totals(1))
    periods = [totals(1, 1, outages=1), totals(7, 1, outages=1), totals(30, 841, outages=2), totals(89, 841, 7200, 86400, 2)]
    for window, uptime in zip(history["windows"], periods, strict=True):
        window["uptime"] = uptime
    history["outages"].append({"start": days_ago(19), "end": days_ago(18.99), "down_seconds": 840, "reason": "silent"})
    return document | {"certificate_expires": days_ago(-12.5)}


@pytest.mark.parametrize("name, size, theme", [("overview", LAPTOP, "light"), ("overview-phone", PHONE, "dark")])
def test_problems_come_first_then_the_grid_then_one_row_of_nodes(browser, site, name, size, theme):
    browser.open(site.url(), size, theme)
    browser.wait(each("#targets .name"), ["rack r7", "db3", "web7"])
    browser.wait(text("#targets"), re.compile(r"Status 503; expected.*connect\s[\d.]+\sms.*new disk", re.S))
    browser.wait(TITLES, ["r3", "r7", "r1", "r2", "r4", "r5", "r6", "r10"])
    # A node in trouble moves up and gets a wider card, and a test machine may have a full disk.
    site.changes["status"] = lambda status: status | {"headline": status["headline"] | {"concerns": []}}
    browser.wait(f"new Set({each('.member', 'offsetTop')}).size", 1)
    browser.wait(each("#problems, #grid, #nodes", "id"), ["problems", "grid", "nodes"])
    assert browser.value("document.documentElement.scrollWidth") == size[0]
    assert (int(browser.value(r"getComputedStyle(document.body).backgroundColor.match(/\d+/)[0]")) < 128) == (theme == "dark")
    browser.picture(name, browser.value("$('recent').offsetTop"))
    browser.wait(f"(document.querySelector('.group details').open = true) && {each('.inner a')}.length", 10)


def test_a_folded_row_has_the_count_and_reasons_of_the_targets_that_it_stands_for(browser, site):
    part = {"together": 9, "reasons": ["one cause", "another"]}
    site.changes["targets"] = lambda found: found | {"groups": [group | part for group in found.get("groups", [])]}
    browser.open(site.url())
    browser.wait(text("#targets"), re.compile(r"9 of 10 down.*One cause, another", re.S))


def test_the_only_setting_to_group_by_is_the_group(browser, cleanup, tmp_path, binary):
    groups = {name: {"quorum_group": group, "quorum_title": name.title()} for name, group in [("shop", "Sales"), ("mail", "Office")]}
    browser.open(Site(cleanup, tmp_path, binary, groups).url())
    browser.wait("[...$('group').options].map(option => option.value)", ["", "quorum_group"])
    browser.value("$('group').focus()")
    browser.press("ArrowDown")
    browser.wait(TITLES, ["Office", "Sales"])
    # The site ends before the browser does.
    browser.open("about:blank")


def test_filters_are_in_the_url_and_back_undoes_them(browser, site):
    browser.open(site.url() + "?label=team:storage")
    browser.wait(TITLES, ["r3", "r4"])
    browser.picture("filtered")
    browser.value("$('group').focus()")
    browser.press("ArrowDown")
    browser.wait(TITLES, ["storage"])
    browser.wait("document.querySelector('button[value=down]').click()", None)
    browser.wait(CELLS, ["db3: down"])
    assert browser.value("location.search") == "?label=team%3Astorage&state=down&group=team"
    browser.value("history.back()")
    browser.wait(f"{CELLS}.length", 20)
    browser.value("$('search').focus()")
    browser.call("Input.insertText", text="cache10 r4")
    browser.wait(CELLS, ["cache10: up"])
    for url in [browser.value("location.href"), site.url() + "?state=constructor&label=x#search=cache10+r4"]:
        browser.open(url)
        browser.wait(CELLS, ["cache10: up"])
        browser.wait(text("#matches"), "1 target matches.")


def test_the_keyboard_reaches_a_target_and_keeps_its_place_through_a_change(browser, site):
    def show(states):
        groups = [{"value": "r3", "names": ["db1", "db2", "db3", "db4", "db5"], "states": states}]
        site.changes["grid"] = lambda grid: grid | {"groups": groups}
        site.changes["status"] = lambda status: status | {"targets": status["targets"] | {"revision": states}}

    show("uuuuu")
    browser.open(site.url())
    browser.wait(f"{CELLS}.length", 5)
    browser.value("$('group').focus()")
    browser.press("Tab", "Tab", "ArrowRight")
    assert browser.value(FOCUS) == "db2: up"
    show("udnfm")
    browser.wait(FOCUS, "db2: down")
    signs = browser.value("[...document.querySelectorAll('.cells a')].map(cell => getComputedStyle(cell, '::before').content)")
    assert len(set(signs)) == 5, "each state has its own sign"
    browser.press("End", "Enter")
    browser.wait(text("#headline"), "db1 is up.")


@pytest.mark.parametrize("groups, cards", [(1, 1), (50, 50), (10_000, 60)])
def test_of_10000_targets_few_are_drawn_and_the_one_that_is_down_is_first(browser, site, groups, cards):
    parts = [range(start, 10_000, groups) for start in range(groups)]
    made_up = [
        {"value": f"r{part[0]}", "names": [f"t{at}" for at in part], "states": "".join("ud"[at == 9999] for at in part)} for part in parts
    ]
    site.changes["grid"] = lambda grid: grid | {"total": 10_000, "groups": made_up}
    browser.open(site.url())
    browser.wait(f"{CELLS}[0]", "t9999: down")
    assert len(browser.value(TITLES)) == cards
    assert (drawn := len(browser.value(CELLS))) <= 1000
    browser.picture(f"groups-{groups}")
    browser.value("document.querySelector('#all .more:not([hidden])').click()")
    browser.wait(f"{CELLS}.length > {drawn}")


@pytest.mark.parametrize("name, size, theme", [("target", LAPTOP, "dark"), ("target-phone", PHONE, "light")])
def test_a_target_has_its_uptime_days_outages_and_certificate(browser, site, name, size, theme):
    site.changes["target"] = with_a_past
    browser.open(site.url() + "?target=db3", size, theme)
    browser.wait(each("#windows .figure"), ["99.99 %", "99.99 %", "99.96 %", "99.98 %"])
    days = browser.value(each("#days span", "dataset.day"))
    assert {at: day for at, day in enumerate(days) if day != "up"} == {0: "none", 30: "gap", 50: "maintenance", 70: "down", 89: "down"}
    browser.wait(text("#outages, #facts"), re.compile("Status 503.*ongoing.*Timed out.*14 min.*Expires in 12 d", re.S))
    assert browser.value("document.documentElement.scrollWidth") == size[0]
    browser.picture(name)
    browser.value("$('days').lastChild.focus()")
    browser.press(*["ArrowLeft"] * 19)
    browser.wait(text("#day"), re.compile("99.02 % up, 14 min down"))


@pytest.mark.parametrize("name, expected", [
    ("web7", r"web7 is in maintenance.\s+Until .*: new disk.\sUp since"), ("b", r"b is \w+\.\s+Since"), ("gone", "No target is named gone"),
])
def test_the_page_of_maintenance_of_a_node_and_of_an_unknown_name(browser, site, name, expected):
    browser.open(f"{site.url()}?target={name}")
    browser.wait(text("#banner"), re.compile(expected))


@pytest.mark.parametrize("change", [lambda document: None, lambda document: document | {"stale": True}], ids=["error", "stale"])
def test_missing_data_does_not_stay_green(browser, site, change):
    browser.open(site.url() + "?target=db1")
    browser.wait("document.body.dataset.level", "ok")
    site.changes.update(target=change, grid=change)
    browser.wait("[document.body.dataset.level, $('subject').className]", ["unknown", "old"])
    browser.open(site.url())
    browser.wait("$('grid').className", "old")


def test_text_from_lists_and_responses_stays_text(browser, site):
    target = {"name": MARKUP, "address": MARKUP, "state": "down", "reason": f"{MARKUP}r", "detail": f"got {MARKUP}",
              "labels": {"rack": f"{MARKUP}l"}}
    prober = {"name": MARKUP, "result": "failure", "detail": f"got {MARKUP}", "phases": [{"name": MARKUP, "seconds": 1}]}
    site.changes.update(
        targets=lambda document: document | {"targets": [target]},
        grid=lambda document: document | {"total": 1, "groups": [{"value": MARKUP, "names": [MARKUP], "states": "d"}]},
        target=lambda document: {"stale": False, "target": target, "probers": [prober], "module": MARKUP})
    for query, selector, expected in [("label=rack:", "#grid a", [MARKUP] * 2), ("target=", "#probers h3", [MARKUP])]:
        browser.open(f"{site.url()}?{query}{MARKUP}", PHONE)
        browser.wait(each(selector), expected)
        browser.wait(text("main"), re.compile(re.escape(f"got {MARKUP}")))
        assert browser.value("document.images.length") == 1
        assert browser.value(FITS)


def test_a_hidden_tab_asks_less_often_and_still_tells_a_live_node_from_a_lost_one(browser, site):
    browser.open(site.url())
    browser.wait("document.title", re.compile("down"))
    # From the second round on, responses come from memory, so a busy machine cannot make the node late.
    titles = browser.value("""new Promise(done => {
        const [real, kept, titles] = [fetch, {}, []];
        window.fetch = async url => new Response(await (kept[url] ??= real(url).then(response => response.text())));
        Object.defineProperty(document, "hidden", {value: true});
        new MutationObserver(() => {
            titles.push(document.title);
            if (titles.filter(title => title.includes("down")).length >= 3) done(titles);
        }).observe(document.querySelector("title"), {childList: true});
    })""")
    assert ["down" in title for title in titles[-2:]] == [True, True]
    browser.value("window.fetch = () => new Promise(() => {}); 0")
    browser.wait("document.title", re.compile("does not respond"))


def test_a_tab_that_was_frozen_during_a_round_soon_asks_again(browser, site):
    browser.open(site.url())
    browser.wait("document.title", re.compile("down"))
    waits = browser.value("""new Promise(done => {
        const [real, now] = [fetch, performance.now.bind(performance)];
        window.fetch = (url, options) => {
            if (url.pathname.endsWith("/status")) {
                performance.now = () => now() + 600000;
                window.setTimeout = (work, pause) => work === poll && done([pause, patience - silence()]);
            }
            return real(url, options);
        };
    })""")
    assert max(waits) < 20_000
