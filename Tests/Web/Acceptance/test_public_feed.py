"""The public port's feed on real nodes, as a feed reader's library sees it. `PublicFeedTests` has the variants, in virtual time."""

import re
import uuid
from datetime import UTC, datetime, timedelta
from xml.etree import ElementTree

import feedparser

from alertmanagers import Target
from browser import Browser, each
from programs import ROOT, eventually, free_addresses, request, start_nginx
from test_public_page import ANY_PORT, public_url, published, status, wait_for, write_targets

ATOM = "{http://www.w3.org/2005/Atom}"
NOTICE = "<b>Ünïcode</b> &amp; ]]> <script>alert(1)</script> \ufffe"


def read(url, **options):
    feed = feedparser.parse(f"{url}/feed.atom", **options)
    assert feed.get("status") == 200, feed
    if feed.bozo:
        raise feed.bozo_exception
    return feed


def entries(url, titles):
    """Waits until the entries' titles match these patterns, from the latest update to the earliest."""
    def check():
        found = read(url).entries
        assert len(found) == len(titles) and all(map(re.fullmatch, titles, [entry.title for entry in found])), found
        return found
    return eventually(check)


def wait_for_text(urls, expected):
    def check():
        assert [request(f"{url}/feed.atom")[2] for url in urls] == [expected] * len(urls)
    eventually(check)


def test_an_entry_is_the_same_everywhere_until_the_target_recovers(cleanup, tmp_path, start_cluster):
    shop, mail, private = Target(cleanup), Target(cleanup), Target(cleanup)
    private.kill()
    others = [(mail, published("Mail")), (private, {"quorum_title": "hushtitle"})]
    cluster = start_cluster(*write_targets(tmp_path, [(shop, published("Store")), *others]), ANY_PORT)
    urls = {name: public_url(cluster, name) for name in "abc"}
    wait_for(urls["a"], {"Store": "up", "Mail": "up"})
    entries(urls["a"], [])
    assert datetime.fromisoformat(read(urls["a"]).feed.updated) > datetime.now(UTC) - timedelta(days=2)
    begin = datetime.now(UTC).replace(microsecond=0) + timedelta(days=1)
    for name in ["hush1", "hush2"]:
        cluster.succeed("maintenance", "on", name, f"--at={begin.isoformat()}", "--for=2h", "--reason=hushreason")

    def has_dated_the_plan():
        dates = [plan.get("announced") for plan in status(urls["a"])["targets"][0]["planned_maintenance"]]
        assert dates and [entry.updated for entry in read(urls["a"]).entries] == dates
    eventually(has_dated_the_plan)
    cluster.succeed("notice", "add", "We look into it.", "--for=2h")
    shop.kill()
    planned = "Upcoming maintenance of Mail at .* UTC"
    outage, notice, plan = entries(urls["a"], ["Store is down", "We look into it.", planned])
    assert outage.published == outage.updated == status(urls["a"])["targets"][1]["outages"][0]["start"]
    assert begin - timedelta(days=1, minutes=1) < datetime.fromisoformat(plan.updated) < datetime.now(UTC)
    text = request(f"{urls['a']}/feed.atom")[2]
    assert not re.search(r"hush|127\.|refused", text)
    wait_for_text(urls.values(), text)

    leader = eventually(cluster.leader)
    cluster.kill(leader)
    wait_for_text([urls[name] for name in cluster.running], text)
    survivor, other = cluster.running
    cluster.kill(other)

    def is_unavailable():
        code, _, body = request(f"{urls[survivor]}/feed.atom")
        assert code == 503, body
    eventually(is_unavailable)
    for name in [leader, other]:
        (tmp_path / f"{name}.log").unlink()
        cluster.start(name)
        urls[name] = public_url(cluster, name)
    wait_for_text(urls.values(), text)

    # The target first gets another title and name, and then the address of a server that is up.
    renamed = published("Shop") | {"member": "hushnew"}
    write_targets(tmp_path, [(shop, renamed), *others])
    edited, _, _ = entries(urls[leader], ["Shop is down", "We look into it.", planned])
    assert (edited.id, edited.updated) == (outage.id, outage.updated)
    write_targets(tmp_path, [(Target(cleanup), renamed), *others])
    entries(urls[other], ["Shop is up again", "We look into it.", planned])
    cluster.succeed("notice", "end")
    after = entries(urls[survivor], ["Past notice: We look into it.", "Shop is up again", planned])
    assert [entry.id for entry in after] == [notice.id, outage.id, plan.id]
    assert after[0].updated_parsed > notice.updated_parsed and after[1].updated_parsed > outage.updated_parsed
    assert (after[1].published, after[2].updated) == (outage.published, plan.updated)


def test_a_reader_subscribes_behind_the_proxy_of_the_manual(cleanup, tmp_path, start_cluster):
    dead = Target(cleanup)
    dead.kill()
    flags = write_targets(tmp_path, [(dead, published("<i>A & B</i> \uffff"))])
    cluster = start_cluster(*flags, ANY_PORT, "--web.public-name=Acme <i>& Sons", names="a")
    url = public_url(cluster, "a")
    entries(url, [".* is down"])
    cluster.succeed("notice", "add", NOTICE)
    direct = entries(url, [".*", ".*"])
    [proxy] = free_addresses(1)
    [location] = re.findall(r"location /status/ .*", (ROOT / "docs/public-page.md").read_text())
    start_nginx(cleanup, tmp_path, [f"listen {proxy}; " + location.replace("http://127.0.0.1:10312", url)])
    page = f"http://{proxy}/status"
    feed = eventually(lambda: read(page, request_headers={"Host": "status.example"}))
    assert (feed.version, feed.headers["content-type"]) == ("atom10", "application/atom+xml; charset=utf-8")
    assert (feed.feed.title, feed.feed.author, feed.feed.updated) == ("Acme <i>& Sons: status", "Acme <i>& Sons", direct[0].updated)
    assert {link.rel: link.href for link in feed.feed.links} == {"self": f"{page}/feed.atom", "alternate": f"{page}/"}
    assert [(entry.id, entry.link) for entry in feed.entries] == [(entry.id, f"{page}/") for entry in direct]
    assert [entry.title for entry in feed.entries] == [NOTICE.replace("\ufffe", "?"), "<i>A & B</i> ? is down"]
    assert (feed.entries[0].content[0].type, feed.entries[0].content[0].value) == ("text/plain", feed.entries[0].title)
    root = ElementTree.fromstring(request(f"{page}/feed.atom")[2])
    for element in [root, *root.findall(f"{ATOM}entry")]:
        assert [len(element.findall(ATOM + tag)) for tag in ["id", "title", "updated"]] == [1, 1, 1]
        identity = element.findtext(f"{ATOM}id")
        assert (uuid.UUID(identity).urn, uuid.UUID(identity).version) == (identity, 8)

    browser = Browser(cleanup, tmp_path)
    browser.open(page)
    assert browser.value("document.querySelector('link[rel=alternate][type=\"application/atom+xml\"]').href") == f"{page}/feed.atom"
    assert browser.value(each("footer a", "href")) == [f"{page}/feed.atom"]
