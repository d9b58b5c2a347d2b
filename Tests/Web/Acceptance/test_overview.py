"""The overview of 40 targets in Chromium: their last 24 hours, and one team's view. With SCREENSHOTS=DIRECTORY, they leave pictures."""

import re

import pytest

from browser import LAPTOP, PHONE, Browser, each, text
from page_site import Site

RACKS = {"r1": "web", "r2": "api", "r3": "db", "r7": "search"}
TARGETS = {
    f"{kind}{number}": {"rack": rack, "team": {"r3": "db", "r7": "search"}.get(rack, "shop")}
    for rack, kind in RACKS.items() for number in range(1, 11)
}
# A test cannot wait for a day, so these replace the start of the real strips.
PASTS = {
    "web2": "u" * 9 + "1", "web5": "u" * 20 + "23333332", "api4": "u" * 5 + "mmmm", "api8": "-" * 28 + "unnn", "db3": "u" * 30 + "1uuu2",
}


@pytest.fixture(scope="module")
def site(stack, tmp_path_factory, binary):
    site = Site(stack, tmp_path_factory.mktemp("site"), binary, TARGETS, ["db3", *(name for name in TARGETS if "search" in name)])
    site.maintain("web7", "new disk")
    site.cluster.succeed("maintenance", "on", "--label", "team=search", "--at", "03:00", "--for", "1h", "--reason", "new switch")
    return site


@pytest.fixture(scope="module")
def chromium(stack, tmp_path_factory):
    return Browser(stack, tmp_path_factory.mktemp("browser"))


@pytest.fixture
def browser(chromium, site):
    site.changes.clear()
    yield chromium
    assert chromium.errors == []


def with_a_past(document):
    days = [(target["name"], target["last_day"]) for target in document.get("targets", []) if "last_day" in target]
    for group in document.get("groups", []):
        days += zip(group.get("names", []), group.get("last_days", []), strict=False)
    for name, day in days:
        day["slots"] = PASTS.get(name, "").ljust(47, "u") + day["slots"][-1]
    return document


def test_each_named_target_has_a_strip_from_the_history(browser, site):
    browser.open(site.url())
    for selector, count in [(".cells a", 40), ("#ranked tr", 10), ("#targets > .target:not(.group)", 2)]:
        browser.wait(f"{each(f'{selector} .last-day')}.length", count)
    browser.wait(f"(document.querySelector('.group details').open = true) && {each('.inner .last-day')}.length", 10)
    browser.wait(each(".cells [aria-label^=db3] .last-day", "dataset.slots") + "[0]", re.compile("^-{47}[12]$"))
    assert "down" in browser.value(each(".cells [aria-label^=db3]", "ariaDescription"))[0]


@pytest.mark.parametrize("name, size, theme", [("last-day", LAPTOP, "light"), ("last-day-phone", PHONE, "dark")])
def test_marks_differ_without_colour_and_a_short_outage_is_visible(browser, site, name, size, theme):
    site.changes.update(targets=with_a_past, grid=with_a_past, uptime=with_a_past)
    browser.open(site.url(), size, theme)
    browser.wait(f"{each('.cells .last-day')}.length", 40)
    shapes = browser.value("""[..."-u123mn"].map(slot => {
        const mark = document.querySelector(`.cells [data-slot="${slot}"]`), look = getComputedStyle(mark);
        return [mark.offsetWidth, mark.offsetHeight, look.backgroundImage !== "none", look.boxShadow !== "none"];
    })""")
    assert len({tuple(shape[1:]) for shape in shapes}) == 7
    assert min(shape[0] for shape in shapes) >= 2 and shapes[1][1] < shapes[2][1] < shapes[3][1] < shapes[4][1]
    assert browser.value("document.documentElement.scrollWidth") == size[0]
    browser.picture(name, browser.value("$('slot-kinds').offsetTop + 25"))


def test_the_headline_counts_plans_and_timeline_follow_a_label(browser, site):
    browser.open(site.url() + "?label=team:db")
    browser.wait(text("#headline"), "1 of 10 targets with team=db is down: db3.")
    browser.wait(each("#states button"), ["1 down", "9 up", "team db ×"])
    browser.wait(text("#recent"), re.compile("What happened to targets with team=db.*db3", re.S))
    assert "search" not in browser.value(text("#events, #plans"))
    browser.value("document.querySelector('button[value=\"team:db\"]').click()")
    browser.wait("document.getElementById('headline')?.textContent ?? ''", re.compile("11 of 40 targets are down"))
    browser.wait(text("#plans"), re.compile("team=search"))


def test_a_label_that_no_target_has_does_not_look_well(browser, site):
    browser.open(site.url() + "?label=team:bd")
    browser.wait(text("#banner, #findings"), re.compile("No target has team=bd"))
    assert browser.value("document.body.dataset.level") != "ok"
    browser.wait(each("#states button"), ["team bd ×"])


def test_a_healthy_team_sees_that_a_node_is_down(browser, site):
    browser.open(site.url() + "?label=rack:r2")
    browser.wait(text("#banner, #findings"), re.compile("All 10 targets with rack=r2 are up"))
    site.cluster.kill("c")
    browser.wait(text("#headline"), "1 of 3 members is down: c.")


def test_single_probes_do_not_push_an_election_off_the_overview(browser, site):
    def with_a_flaky_target(document):
        election = next(event for event in document["events"] if event["kind"] == "leader")
        probe = election | {"kind": "probe_failed", "text": "web1: timed out"}
        return document | {"events": [election | {"kind": "down", "text": "b is down"}, election, *[probe] * 50], "older": election["at"]}
    site.changes.update(timeline=with_a_flaky_target)
    browser.open(site.url())
    browser.wait(text("#events"), re.compile("web1: timed out.*is the leader of term.*b is down", re.S))
    assert browser.value(each("#events [data-state=probe_failed]") + ".length") == 3
    browser.picture("flaky-target", 4000)
    browser.value("$('more-events').click()")
    browser.wait(each("#events [data-state=probe_failed]") + ".length >= 50")


def test_a_number_stays_on_one_line_with_its_unit(browser, site):
    browser.open(site.url(), (760, 900))
    browser.wait(text("body"), re.compile(r"memory \d+ % used.*\d (s|min) ago", re.S))
    assert not re.findall(r"\d (?:%|(?:s|min) ago)", browser.value("document.body.innerText"))
    browser.picture("narrow-cards", 4000)
