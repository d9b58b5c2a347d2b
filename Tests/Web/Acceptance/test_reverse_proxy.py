"""The status page and the public page in Chromium, behind nginx and in frames."""

# In /http_sd:
# - If several nodes share a host and port, each gets a label `instance` that includes its path.

import json
import re
from contextlib import ExitStack
from pathlib import Path

import pytest
from browser import LAPTOP, PHONE, Browser, each, text
from programs import Cluster, eventually, fetch, free_addresses, request, start_nginx

HEADLINE: str = text("#headline")


class Site:
    """nginx strips /a, /b, /c and /public, and passes /kept on. A file `session-STATUS` ends the session with that status."""

    def __init__(self, stack: ExitStack, directory: Path, binary: Path) -> None:
        proxy, login, public, closed = free_addresses(4)
        self.directory, self.url = directory, f"http://{proxy}"
        (directory / "web.yml").write_text("{}")
        (directory / "targets.json").write_text(json.dumps(
            [{"targets": [closed], "labels": {"member": "db", "quorum_public": "true", "quorum_title": "Shop"}}]))
        self.cluster = Cluster(
            stack, directory, binary, "--watch.file=tcp=targets.json", "--watch.interval=1s", "--web.config.file=web.yml",
            launcher=lambda name: ["env", f"QUORUM_WEB_EXTERNAL_URL={self.url}/{name}/",
                                   f"QUORUM_WEB_PUBLIC_LISTEN_ADDRESS={public if name == 'a' else ''}"])
        endings = {"302": f"302 http://{login}/", "303": "303 /login", "401": "401", "502": "502"}
        session = " ".join(f"if (-f {directory}/session-{name}) {{ return {ending}; }}" for name, ending in endings.items())
        stripped = " ".join(f"location ~ ^/{name}(/|$) {{ {session} rewrite ^/{name}/?(.*) /$1 break; proxy_pass http://{address}; }}"
                            for name, address in (self.cluster.web | {"public": public}).items())
        page = "default_type text/html; return 200"
        start_nginx(stack, directory, [
            f"listen {proxy}; {stripped} location /kept {{ proxy_pass http://{self.cluster.web['a']}; }} "
            f"location = /login {{ {page} 'Log in'; }} location = /frame {{ {page} '<iframe src=/a/></iframe>'; }}",
            f"listen {login}; {page} 'Log in';"])
        self.cluster.wait_for({"db": "down"})
        eventually(lambda: fetch(f"{self.url}/login"))


@pytest.fixture(scope="module")
def site(stack, tmp_path_factory, binary):
    return Site(stack, tmp_path_factory.mktemp("site"), binary)


@pytest.fixture(scope="module")
def browser(stack, tmp_path_factory):
    return Browser(stack, tmp_path_factory.mktemp("browser"))


@pytest.mark.parametrize("slash", ["", "/"])
def test_both_pages_work_below_a_prefix(browser, site, slash):
    browser.open("about:blank")
    browser.errors.clear()
    browser.open(f"{site.url}/a{slash}?state=down#raft")
    browser.wait(each("#targets .name"), ["Shop"])
    assert browser.value("location.href") == f"{site.url}/a/?state=down#raft"
    browser.wait(each(".member .name a", "href") + ".sort()", [f"{site.url}/{name}/" for name in "abc"])
    assert f"{site.url}/a/runbooks" in browser.value(each("footer a", "href"))
    assert site.cluster.metrics()[f'quorum_web_info{{url="{site.url}/a"}}'] == 1

    browser.open(f"{site.url}/public{slash}")
    browser.wait(HEADLINE, "Shop is down.")
    assert browser.value("getComputedStyle(document.getElementById('banner')).color") == "rgb(255, 255, 255)"
    assert browser.errors == []


@pytest.mark.parametrize("path", ["/kept", "/kept/", "/kept/metrics"])
def test_a_prefix_that_the_proxy_passes_on_is_explained_and_not_served(site, path):
    status, _, body = request(site.url + path)
    assert status == 404 and "the proxy must remove that prefix" in body


def test_an_ended_session_is_no_dead_node(browser, site):
    browser.open(f"{site.url}/a/")
    browser.wait(HEADLINE, re.compile("Shop"))
    # Each differs from the one before, so that no step passes on the former headline.
    for status in ["302", "502", "401", "502", "303"]:
        (site.directory / f"session-{status}").touch()
        try:
            browser.wait(HEADLINE, "a does not respond." if status == "502" else "Log in again.")
            assert browser.value("document.body.dataset.level") == "unknown"
            if status == "303":
                browser.picture("login")
                browser.value("document.querySelector('#consequence a').click()")
                browser.wait("location.pathname", "/login")
        finally:
            (site.directory / f"session-{status}").unlink()


@pytest.mark.parametrize("headers, ancestors", [
    ({"X-Frame-Options": "SAMEORIGIN"}, "'self'"), ({"X-Frame-Options": "deny"}, "'none'"),
    ({"Content-Security-Policy": "default-src 'self'; frame-ancestors 'self' https://wiki.example"}, "'self' https://wiki.example"),
    ({}, "'none'")])
def test_the_web_file_decides_who_may_frame_the_status_page(browser, site, headers, ancestors):
    (site.directory / "web.yml").write_text(json.dumps({"http_server_config": {"headers": headers}}))

    def is_served():
        found = request(f"{site.url}/a/")[1]
        assert re.fullmatch(f"default-src 'none';.*; frame-ancestors {ancestors}", found["Content-Security-Policy"])
    eventually(is_served, 30, pause=0.1)
    browser.open(f"{site.url}/frame")
    framed = "document.querySelector('iframe').contentDocument"
    if ancestors == "'none'":
        assert browser.value(framed) is None
    else:
        browser.wait(f"{framed}.getElementById('headline').innerText", re.compile("Shop"))


def test_a_dead_node_is_readable_beside_a_dead_target(browser, site):
    """It comes last, because it kills a node."""
    site.cluster.kill("c")
    for name, size in [("dead-node", LAPTOP), ("dead-node-phone", PHONE)]:
        browser.open(f"{site.url}/a/", size)
        browser.wait(text("#findings summary"), re.compile(r"1 of 3 members is down: c\. No failure tolerance left"))
        browser.picture(name)
        assert browser.value(each(".member[data-level=critical] .note", "offsetWidth"))[0] > 300
        assert browser.value("document.documentElement.scrollWidth") == size[0]
