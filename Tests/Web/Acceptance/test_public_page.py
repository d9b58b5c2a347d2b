"""The public status page of real nodes, in Chromium and behind nginx."""

import gzip
import json
import re
import socket
import subprocess
import time
import urllib.parse
import urllib.request
from datetime import UTC, datetime, timedelta
from xml.etree import ElementTree

import pytest

from alertmanagers import Target
from browser import LAPTOP, PHONE, Browser, each, text
from page_site import Handler, Server
from programs import HOST, WITHOUT_PROXY, Cluster, eventually, fetch, free_addresses, request, serve, start

MARKUP = "<img src=x onerror=alert(1)> & \uffff" + "w" * 80
STATES = each("article [data-state]", "textContent")
BANNER = "$('banner').dataset.state"
ANY_PORT = f"--web.public-listen-address={HOST}:0"
NOTICE = "Searches fail since <b>noon</b>. We have found the cause, and are rolling back."
LOGO = """<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 10 10" onload="top.hasRun = true"><script>top.hasRun = true</script>
<circle cx="5" cy="5" r="5" style="fill: teal"/></svg>"""


class Slow(Handler):
    def do_GET(self):
        time.sleep(0.05)
        self.respond(200)


def public_url(cluster, name):
    def find():
        found = re.findall(r"serves the public status page.* listen=\"?([\d.:]+)", cluster.log(name))
        assert found, cluster.log(name)
        return f"http://{found[-1]}"
    return eventually(find)


def status(url):
    return json.loads(fetch(f"{url}/status.json"))


def wait_for_notices(url, expected):
    def check():
        assert [(notice["text"], notice["active"]) for notice in status(url)["notices"]] == expected
    eventually(check)


def wait_for(url, states):
    def check():
        document = status(url)
        assert {target["title"]: target["state"] for target in document["targets"]} == states
        assert all(len(target["days"]) == 90 for target in document["targets"])
        return document
    return eventually(check)


def badge(url, kind, title=None, **query):
    code, headers, body = request(f"{url}/badge/{kind}.svg?{urllib.parse.urlencode({'title': title} | query if title else query)}")
    assert (code, headers["Content-Type"]) == (200, "image/svg+xml")
    assert headers.get_all("Cache-Control") == ["public, max-age=5, must-revalidate"]
    return [node.text for node in ElementTree.fromstring(body).iter("{http://www.w3.org/2000/svg}text")]


def write_targets(directory, targets):
    (directory / "targets.json").write_text(json.dumps([
        {"targets": [getattr(target, "address", target)], "labels": {"member": f"hush{at}", "hushlabel": "hushvalue"} | labels}
        for at, (target, labels) in enumerate(targets)]))
    return "--watch.file=tcp=targets.json", "--watch.interval=1s"


def published(title, group=None):
    return {"quorum_public": "true", "quorum_title": title} | ({"quorum_group": group} if group else {})


@pytest.fixture(scope="module")
def site(stack, tmp_path_factory, binary):
    """Everything that must stay inside has "hush" in it, or is an address."""
    directory, live, dead = tmp_path_factory.mktemp("public"), Target(stack), Target(stack)
    dead.kill()
    slow = "http://{}:{}/".format(*serve(stack, Server((HOST, 0), Slow)).server_address)
    (directory / "hushlogo").write_text(LOGO)
    flags = write_targets(directory, [
        (live, published("Shop", "Web")), (dead, published("Search", "Web")), (live, published("Mail", "Office")),
        (live, published(MARKUP)), (dead, {"quorum_title": "hushtitle", "quorum_group": "hushgroup"}),
        (dead, {"quorum_public": "true", "quorum_group": "hushgroup"}), (dead, {"quorum_public": "yes", "quorum_title": "hushtitle"}),
        (dead, {"quorum_public": "false", "quorum_title": "Shop", "quorum_key": "hushkey"}),
        (slow, published("Sign-in", "apps") | {
            "module": "http_2xx", "quorum_key": "login", "quorum_slow_above": "10ms", "__watch_interval__": "200ms"})])
    cluster = Cluster(
        stack, directory, binary, *flags, ANY_PORT, "--cluster.name=hushcluster", "--web.public-name=Acme <i>& Sons",
        "--web.public-link=https://acme.example/?from=status", "--web.public-logo=hushlogo", "--web.public-degraded", names=["hushnode"])
    url = public_url(cluster, "hushnode")
    wait_for(url, {"Shop": "up", "Search": "down", "Mail": "up", MARKUP: "up", "Sign-in": "up"})
    cluster.run("maintenance", "on", "hush2", "--for", "1h", "--reason", "hushreason", name="hushnode").check_returncode()
    wait_for(url, {"Shop": "up", "Search": "down", "Mail": "maintenance", MARKUP: "up", "Sign-in": "up"})
    added = cluster.succeed("notice", "add", "Orders were\ndelayed: /?token=hush", "--for", "1s", name="hushnode")
    assert "is masked" in added and "no such page" not in added
    assert "top of the public page" in cluster.succeed("notice", "add", NOTICE, "--target", "hush1", "--for", "2h", name="hushnode")
    wait_for_notices(url, [(NOTICE, True), ("Orders were delayed: /?token=xxxxx", False)])

    def is_degraded():
        assert [target["title"] for target in status(url)["targets"] if target["degraded"]] == ["Sign-in"]
    eventually(is_degraded)
    return cluster, url


@pytest.fixture(scope="module")
def browser(stack, tmp_path_factory):
    return Browser(stack, tmp_path_factory.mktemp("browser"))


def test_nothing_internal_appears(site):
    cluster, url = site
    for private in ["hush4", "hushtitle", "hush5", "hush7"]:
        result = cluster.run("notice", "add", "hushnotice", "--target", private, name="hushnode")
        assert result.returncode == 1 and "is not on the public page" in result.stderr
    assert "hushnotice" not in cluster.succeed("notice", "list", name="hushnode")
    inside = cluster.get("/api/v1/targets", "hushnode") + cluster.get("/api/v1/status", "hushnode")
    markers = ["hushlabel", "hushvalue", "hushtitle", "hushgroup", "hushreason", "hushnode", "hushcluster", "hush0", HOST, "refused"]
    assert [marker for marker in markers if marker not in inside] == []
    badges = [f"/badge/{kind}.svg?title={title}" for kind in ["state", "uptime"] for title in ["Shop", "Search", "Mail"]]
    served = ["/", "/public.js", "/public.css", "/status.json", "/feed.atom", "/logo", "/badge/state.svg?key=login", *badges]
    absent = ["/metrics", "/probe", "/api/v1/status", "/api/v1/targets", "/http_sd", "/runbooks", "/-/healthy", "/../metrics",
              "/badge/state.svg", "/badge/state.svg?title=hushtitle", "/badge/uptime.svg?title=hush0",
              "/badge/state.svg?key=hushkey", "/badge/state.svg?key=hush0", "/badge/state.svg?key=", "/api/v1/notices",
              "/badge/latency.svg?title=Shop"]
    for path in served + absent:
        code, headers, body = request(url + path)
        assert code == (200 if path in served else 404), path
        assert not re.search(f"hush|{re.escape(HOST)}|refused", f"{headers}{body}"), path
    targets = status(url)["targets"]
    assert {key for target in targets for key in target} == {
        "title", "group", "key", "state", "degraded", "maintenance_until", "planned_maintenance", "uptime", "days", "down_seconds",
        "outages"}
    assert [list(outage) for target in targets for outage in target["outages"]] == [["down_seconds", "start"]]
    assert "leaves out hush5: quorum_title is missing" in cluster.log("hushnode")
    assert "the label quorum_public is ignored" in cluster.log("hushnode")


def test_badges(site):
    _, url = site
    assert [badge(url, "state", title) for title in ["Shop", "Search", "Mail", "Sign-in"]] == [
        ["Shop", "up"], ["Search", "down"], ["Mail", "maintenance"], ["Sign-in", "up"]]
    # The test may run across midnight.
    assert badge(url, "uptime", "Shop")[1] in ["100.00% today", "100.00% in 2d"]
    assert badge(url, "uptime", "Search", **{"for": "24h"})[1] in ["0.00% today", "0.00% in 24h"]
    assert badge(url, "state", MARKUP)[0] == "<img src=x onerror=alert(1)> & ?wwwwwwww…"
    assert request(f"{url}/badge/uptime.svg?title=Shop&for=1y")[0] == 400
    with WITHOUT_PROXY.open(urllib.request.Request(f"{url}/status.json", headers={"Accept-Encoding": "gzip"})) as response:
        assert len(json.loads(gzip.decompress(response.read()))["targets"]) == 5


@pytest.mark.parametrize("name, size, theme", [("public", LAPTOP, "light"), ("public-phone", PHONE, "dark")])
def test_the_page(site, browser, name, size, theme):
    browser.open(site[1], size, theme)
    browser.wait(each("h1, main h2, main h3", "textContent"), [
        "Search is down. Sign-in is degraded.", MARKUP, "apps", "Sign-in", "Office", "Mail", "Web", "Search", "Shop"])
    assert browser.value(STATES) == ["up", "degraded", "maintenance", "down", "up"]
    assert browser.value("headline([{title: 'a', state: 'maintenance'}, {title: 'b', state: 'degraded'}])") == [
        "degraded", "b is degraded."]
    assert browser.value(each(".days", "children.length")) == [90] * 5
    browser.wait("[$('owner').innerText, $('owner').href, $('logo').naturalWidth > 0]",
                 ["Acme <i>& Sons", "https://acme.example/?from=status", True])
    assert re.fullmatch(rf"Search: {NOTICE}\s+.*\d:\d\d.*UTC", browser.value(text("#notices")))
    assert "until" not in browser.value(text("#notices small")), "readers take an end for a promise"
    browser.wait(text("#past"), re.compile("Search was down.*Orders were delayed.*for 1 s", re.S))
    browser.value("document.querySelector('summary').click()")
    browser.wait(text("main"), re.compile("Maintenance until.*0.00 % uptime.*not yet resolved.*100 % uptime", re.S))
    assert browser.value("document.documentElement.scrollWidth") == size[0] and browser.errors == []
    browser.picture(name)


def test_the_logo_runs_no_script(site, browser):
    _, headers, body = request(f"{site[1]}/logo")
    assert (body, headers["Content-Type"], headers["Content-Disposition"]) == (LOGO, "image/svg+xml", "attachment")
    assert re.fullmatch("default-src 'none';.* sandbox", headers["Content-Security-Policy"])
    browser.open(site[1])
    browser.wait("$('logo').naturalWidth > 0")
    assert browser.value("window.hasRun") is None


@pytest.mark.parametrize("words, code, message", [
    (["add", " "], 1, "allowed are 1 to 1000 bytes"), (["add", "a\x1b[2J"], 1, "control characters"), (["add", "é" * 501], 2, "1002 bytes"),
    (["add", "a", "--for", "soon"], 2, "no duration"), (["add", "a", "--target", "nobody"], 1, "no target is named"),
    (["end", "1"], 1, "no active notice has the ID 1")])
def test_a_wrong_notice_is_refused(site, words, code, message):
    result = site[0].run("notice", *words, name="hushnode")
    assert result.returncode == code and message in result.stderr


def test_maintenance_ends_with_the_plan_that_follows(site):
    cluster, url = site

    def plan():
        begin = datetime.now(UTC).replace(microsecond=0) + timedelta(seconds=3)
        result = cluster.run("maintenance", "on", "hush2", f"--at={begin.isoformat()}", "--for=2h", "--reason=hushreason", name="hushnode")
        assert result.returncode == 0, result.stderr
        return begin
    begin = eventually(plan)

    def check():
        [mail] = [target for target in status(url)["targets"] if target["title"] == "Mail"]
        assert datetime.fromisoformat(mail["maintenance_until"]) == begin + timedelta(hours=2) and mail["planned_maintenance"] == []
    eventually(check)


def test_a_reader_whose_clock_is_wrong_sees_the_status(site, browser):
    browser.call("Page.enable")
    script = browser.call("Page.addScriptToEvaluateOnNewDocument", source="{ const now = Date.now; Date.now = () => now() + 36e5; }")
    browser.open(site[1])
    browser.call("Page.removeScriptToEvaluateOnNewDocument", **script)
    browser.wait(BANNER, "down")


def test_old_copies_that_take_turns_stay_grey(site, browser):
    browser.open(site[1])
    browser.wait(BANNER, "down")
    assert browser.value("""(() => {
      const copies = [0, 2000].map(at => ({ ...latest, updated_at: new Date(Date.now() - 36e5 + at).toISOString() }));
      [latest, newest, advances] = [null, "", []];
      return Array.from({ length: 20 }, (_, at) => take(copies[at % 2]) || isCurrent()).filter(Boolean).length;
    })()""") == 0


def test_an_outage_that_runs_into_maintenance_has_one_length(site, browser, cleanup):
    """It ends the outage that the tests above look at."""
    cluster, url = site
    cluster.succeed("maintenance", "on", "hush1", "--for", "1h", "--reason", "hushreason", name="hushnode")
    time.sleep(2)
    Target(cleanup, cluster.targets("hushnode")["hush1"]["address"])

    def ended():
        [search] = [target for target in status(url)["targets"] if target["title"] == "Search"]
        assert "end" in search["outages"][0]
        return search["outages"][0], sum(search["down_seconds"])
    outage, down = eventually(ended)
    # Across midnight, each day is rounded up.
    assert down - outage["down_seconds"] in [0, 1]
    assert datetime.fromisoformat(outage["end"]) - datetime.fromisoformat(outage["start"]) > timedelta(seconds=outage["down_seconds"])
    browser.open(url)
    length = browser.value(f"span({outage['down_seconds']})")
    browser.wait("document.querySelector('details li')?.textContent ?? ''", re.compile(f", for {length}$"))


def test_any_node_serves_it_and_a_stale_copy_is_grey(cleanup, tmp_path, start_cluster, browser):
    shop = Target(cleanup)
    cluster = start_cluster(*write_targets(tmp_path, [(shop, published("Store") | {"quorum_key": "shop"})]), ANY_PORT)
    urls = {name: public_url(cluster, name) for name in "abc"}
    assert "degraded" not in wait_for(urls["a"], {"Store": "up"})["targets"][0]
    assert badge(urls["a"], "state", key="shop") == ["Store", "up"]
    follower = "b" if eventually(cluster.leader) == "a" else "a"
    cluster.succeed("notice", "add", "first", name=follower)

    def end():
        cluster.run("notice", "end", name=follower)
        assert re.search(r"\n1 +ended ", cluster.succeed("notice", "list", name=follower))
    eventually(end)
    cluster.succeed("notice", "add", "second", "--for", "2h", "--target", "Store", name=follower)
    write_targets(tmp_path, [(shop, published("Shop") | {"quorum_key": "shop"})])
    for url in urls.values():
        assert wait_for(url, {"Shop": "up"})["notices"][0]["title"] == "Store"
        wait_for_notices(url, [("second", True), ("first", False)])
    assert badge(urls["a"], "state", key="shop") == ["Shop", "up"] and badge(urls["a"], "uptime", key="shop")[0] == "Shop"
    listed = cluster.succeed("notice", "list")
    assert re.search(r"\n2 +active +\S+Z +\S+Z +Store +second\n1 +ended ", listed)
    cluster.succeed("backup", "backup")
    # This cache ignores our headers, and serves its copy for ever.
    [proxy] = free_addresses(1)
    (tmp_path / "nginx.conf").write_text(f"""daemon off; master_process off; pid nginx.pid; events {{}}
        http {{ access_log off; client_body_temp_path .; proxy_temp_path .; fastcgi_temp_path .; uwsgi_temp_path .; scgi_temp_path .;
        proxy_cache_path cache keys_zone=pages:1m;
        server {{ listen {proxy}; location /status/ {{ proxy_pass {urls["a"]}/; proxy_cache pages; proxy_cache_valid 1s;
        proxy_ignore_headers Cache-Control; proxy_cache_use_stale error; }} }} }}""")
    start(cleanup, tmp_path, "nginx", "nginx", "-p", ".", "-c", "nginx.conf", "-e", "stderr")
    eventually(lambda: fetch(f"http://{proxy}/status/"), pause=0.1)
    browser.open(f"http://{proxy}/status/")
    browser.wait(BANNER, "up")
    cluster.kill("a")
    cluster.kill("b")
    assert wait_for(urls["c"], {"Shop": "unknown"})["stale"]
    assert [badge(urls["c"], kind, "Shop")[1] for kind in ["state", "uptime"]] == ["unknown", "unknown"]
    browser.wait(f"[{BANNER}, {STATES}]", ["unknown", ["unknown"]])
    browser.open(f"http://{proxy}/status/")
    browser.wait(f"[{BANNER}, {STATES}, latest?.targets[0].state]", ["unknown", ["unknown"], "up"])
    cluster.running["c"].terminate()
    assert cluster.running["c"].wait(150) == 0 and "level=error" not in cluster.log("c")
    # The notices return from a store, and from a backup.
    for name, source in [("c", []), ("b", ["--from=backup"])]:
        subprocess.run([cluster.command[0], "recover", "--storage.path", name, "--yes", *source], cwd=tmp_path, check=True, timeout=150)
        cluster.start(name)
        assert cluster.succeed("notice", "list", name=name) == listed
        cluster.kill(name)


def test_an_address_that_is_taken_is_an_error(binary, tmp_path, cleanup):
    def run(command, *flags):
        return subprocess.run([binary, command, "--storage.path=data", *flags], cwd=tmp_path, capture_output=True, text=True, timeout=150)

    taken = "{}:{}".format(*cleanup.enter_context(socket.create_server((HOST, 0))).getsockname())
    result = run("check-config", f"--web.listen-address={taken}", f"--web.public-listen-address={taken}")
    assert result.returncode == 2 and "has the port of the web address" in result.stderr
    result = run("serve", f"--web.listen-address={HOST}:0", f"--web.public-listen-address={taken}")
    assert result.returncode != 0 and taken in result.stderr
