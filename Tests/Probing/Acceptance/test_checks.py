"""Labels that say what a healthy response is, and built-in modules beside a module file."""

# Compressed bodies:
# - A module from your module file asks for compression only if you set the header `Accept-Encoding` in that module. The module's body
#   checks see the body as it was received, unless the module has the option `compression`. Check labels always see the decompressed body if
#   the server uses gzip or deflate. The probe cannot decompress Brotli or Zstandard. If a server sends one of those, and the target's only
#   body check is `quorum_body_not`, the target is `unknown`.

import json
import re
import subprocess

import pytest
from alertmanagers import Alertmanager, Webhook
from browser import Browser, text
from healthy_sites import Site, write_list
from programs import HOST, eventually, fetch, request, samples

HEALTH = "body.status == 'UP' && body.queue < 50"
PAGES = {
    "/auth": (401, "Who?"), "/up": (200, '{"status":"UP","queue":3}'), "/down": (200, '{"status":"DOWN","echo":"hush-hush"}'),
    "/moved": (302, "/dead"), "/dead": (502, ""), "/alive": (301, "/up"), "/loop": (302, "/loop"), "/html": (200, "<p>Grüße</p>"),
}
MODULES = """modules:
  plain: {prober: http}
  strict: {prober: http, http: {valid_status_codes: [401], fail_if_body_not_matches_regexp: [Who]}}
  login: {prober: http, http: {basic_auth: {username: me, password: hush-hush}}}
  required: {prober: http, http: {fail_if_body_json_not_matches_cel: "has(body.queue)", fail_if_body_matches_regexp: [Who]}}
  forbidden: {prober: http, http: {fail_if_body_json_matches_cel: "body.queue > 1"}}
  sums: {prober: http, http: {fail_if_body_json_matches_cel: "body.queue + 1 > 1"}}
"""
FOLLOW = "--watch.follow-redirects"
STAY = "--watch.follow-redirects=false"


@pytest.fixture(scope="module")
def site(stack):
    return Site(stack, PAGES)


def probe(binary, directory, target, *words):
    (directory / "modules.yml").write_text(MODULES)
    words = [f"--label={word}" if word.startswith("quorum_") else word for word in words]
    return subprocess.run([binary, "probe", target, "--timeout=60s", "--probe.config-file=modules.yml", *words], cwd=directory,
                          capture_output=True, text=True, timeout=150)


@pytest.mark.parametrize(("path", "words", "ending"), [
    ("/auth", ["quorum_status=200-299, 401"], "up"),
    ("/up", ["quorum_status=401"], "down: status 200\nstatus 200; expected: 401"),
    ("/html", ["quorum_body=Grüße", "quorum_body_not=.*"], "up"),
    ("/html", ["quorum_body=Shop"], 'down: body mismatch\nthe body of 14 bytes lacks the expected "Shop"'),
    ("/html", ["quorum_body_not=<p>"], 'has the forbidden "<p>"'),
    ("/up", [f"quorum_json={HEALTH}"], "up"),
    ("/down", [f"quorum_json={HEALTH}"], f'down: JSON mismatch\nbody.status is "DOWN"; expected: {HEALTH}'),
    ("/html", ["quorum_json=true"], "down: invalid JSON\nthe body of 14 bytes is no JSON (at byte 1); expected: true"),
    ("/moved", [], "after 1 redirect; expected: 2xx"),
    ("/moved", [STAY], "up\nthe redirect was not followed"),
    ("/moved", [FOLLOW], "after 1 redirect; expected: 2xx"),
    ("/moved", [STAY, "quorum_follow_redirects=True"], "after 1 redirect; expected: 2xx"),
    ("/moved", ["quorum_follow_redirects=false"], "up\nthe redirect was not followed"),
    ("/moved", ["quorum_status=200-399"], "up\nthe redirect was not followed"),
    ("/alive", ["quorum_status=200,304"], "up"),
    ("/moved", [STAY, "quorum_status=401"], "status 302; expected: 401; the redirect was not followed"),
    ("/loop", [], "after 10 redirects; expected: 2xx"),
    ("/alive", [f"quorum_json={HEALTH}"], "up"),
    ("/alive", ["--module=plain", "quorum_status=301"], "after 1 redirect; expected: 301"),
    ("/alive", ["--module=plain", "quorum_follow_redirects=false", FOLLOW], "expected: 2xx; the redirect was not followed"),
    ("/auth", ["--module=strict", "quorum_body=?"], "up"),
    ("/up", ["--module=strict", "quorum_status=200", "quorum_body=UP"], "does not match fail_if_body_not_matches_regexp[0]"),
    ("/down", ["--module=login", "quorum_json=body.echo == ''"], "body.echo is \"xxxxx\"; expected: body.echo == ''"),
    ("/up", ["--module=required"], "up"),
    ("/down", ["--module=required", "quorum_json=true"], "body.queue is missing; expected: fail_if_body_json_not_matches_cel is true"),
    ("/up", ["--module=forbidden"], "body.queue is 3; expected: fail_if_body_json_matches_cel is false"),
    ("/down", ["--module=forbidden"], "body.queue is missing; expected: fail_if_body_json_matches_cel is false"),
    ("/up", ["--module=sums"], "at character 12, arithmetic is not supported"),
    ("/up", ["--module=http_2xx"], "up"),
    ("/up", ["--module=builtin:http_2xx"], "up"),
    ("/up", ["--module=http_2xx", "--hostname=a.test"], "is not in the module file"),
])
def test_a_label_changes_only_what_it_names(binary, tmp_path, site, path, words, ending):
    result = probe(binary, tmp_path, site.url + path, *words)
    assert result.stdout.endswith(ending + "\n") and result.returncode == (not ending.startswith("up")), result.stdout + result.stderr


def test_the_flag_of_the_command_overrides_the_variable(binary, tmp_path, site, monkeypatch):
    monkeypatch.setenv("QUORUM_WATCH_FOLLOW_REDIRECTS", "false")
    assert [probe(binary, tmp_path, f"{site.url}/moved", *flags).returncode for flags in ([], [FOLLOW])] == [0, 1]


@pytest.mark.parametrize(("flags", "state"), [([], "down"), ([STAY], "up")], ids=["default", "off"])
def test_a_node_follows_redirects_unless_it_is_told_not_to(cleanup, tmp_path, start_cluster, flags, state):
    broken = [f"broken{number}" for number in range(50)]
    pages = {f"/{name}": (302, "/dead" if number % 2 else "/gone") for number, name in enumerate([*broken, "ranged", "staying", "other"])}
    site = Site(cleanup, PAGES | pages | {"/gone": (404, "")})
    write_list(tmp_path / "targets.yml", site, **{name: {} for name in broken}, alive={}, ranged={"quorum_status": "200-399"},
               staying={"quorum_follow_redirects": False})
    node = start_cluster("--watch.file=targets.yml", "--watch.interval=2s", "--web.enable-probe", *flags, names="a")
    node.wait_for(dict.fromkeys(broken, state) | dict.fromkeys(["alive", "ranged", "staying"], "up"))
    for path, is_up in ("broken0", state == "up"), ("other", state == "up"), ("alive", True):
        assert samples(node.get(f"/probe?module=http_2xx&target={site.url}/{path}"))["probe_success"] == is_up
    assert node.run("probe", "--target=broken0").returncode == (state == "down")


def test_tls_checks_can_be_turned_off(binary, tmp_path, cleanup):
    site = Site(cleanup, PAGES, certificate_in=tmp_path)
    for target, module in [(f"{site.url}/up", "http_2xx"), (f"{site.url}/up", "login"), (site.address, "tls_connect")]:
        assert "down: certificate" in probe(binary, tmp_path, target, f"--module={module}", "quorum_insecure_tls=false").stdout
        assert probe(binary, tmp_path, target, f"--module={module}", "quorum_insecure_tls=true").returncode == 0


def test_a_bad_or_useless_label_is_named(binary, tmp_path, site):
    for label, words in [("quorum_status=2xx", "200-299,401"), ("quorum_title=A", "one of quorum_status"), ("quorum_json=1", "compare")]:
        result = probe(binary, tmp_path, site.url, label)
        assert result.returncode == 2 and words in result.stderr
    assert "quorum_body has no effect on this tcp probe" in probe(binary, tmp_path, site.address, "quorum_body=a").stderr


def test_an_outage_by_a_check_pages_once_and_survives_an_edit(cleanup, tmp_path, start_cluster):
    site, webhook = Site(cleanup, {**PAGES, "/shop": PAGES["/up"]}), Webhook(cleanup)
    alertmanager = Alertmanager(cleanup, tmp_path / "alertmanager", webhook)

    def write(condition):
        write_list(tmp_path / "targets.yml", site, auth={"quorum_status": 401}, moved={}, alive={"quorum_follow_redirects": False},
                   shop={"quorum_json": condition, "quorum_public": True})

    def detail():
        return json.loads(cluster.get("/api/v1/target?name=shop"))
    write(HEALTH)
    cluster = start_cluster("--watch.file=targets.yml", "--watch.interval=500ms", "--web.enable-probe", "--alert.for=0s",
                            f"--alert.alertmanager={alertmanager.url}", f"--web.public-listen-address={HOST}:0")
    states = {"auth": "up", "moved": "down", "alive": "up", "shop": "up"}
    assert cluster.wait_for(states)["moved"]["reason"] == "status 502"
    assert samples(cluster.get(f"/probe?target={site.url}/auth"))["probe_success"] == 0, "the module alone accepts no 401"
    site.pages["/shop"] = (200, '{"status":"<i>SICK</i>"}')
    webhook.wait_for("firing", "QuorumServerDown", "shop")
    cluster.wait_for(states | {"shop": "down"})
    (outage,) = detail()["history"]["outages"]

    browser = Browser(cleanup, tmp_path)
    browser.open(f"http://{cluster.web['b']}/?target=shop")
    browser.wait(text("#probers .cause"), re.compile(re.escape(f'body.status is "<i>SICK</i>"; expected: {HEALTH}')))
    browser.wait(text("#facts"), re.compile(re.escape(f"quorum_json: {HEALTH}")))
    browser.wait(text("#facts"), re.compile(r"About [\d,]+ requests and [\d.]+ MB a day, from 3 probers"))
    browser.open(f"http://{cluster.web['b']}/?target=alive")
    browser.wait(text("#probers .cause"), re.compile("the redirect was not followed"))

    write("body.status == 'OK'")

    def is_edited():
        (alert,) = [one for one in alertmanager.alerts("QuorumServerDown") if one["labels"]["member"] == "shop"]
        assert "quorum_json: body.status == 'OK'" in alert["annotations"]["description"] and "quorum_json" not in alert["labels"]
    eventually(is_edited, pause=0.2)
    scrape = eventually(lambda: cluster.get("/metrics", cluster.leader()))
    assert 'reason="JSON mismatch"' in scrape and not re.search("quorum_json|quorum_status=|quorum_follow_redirects", scrape)
    public = "http://" + re.search(r"serves the public status page.* listen=\"?([\d.:]+)", cluster.log())[1]
    places = [scrape, json.dumps(webhook.notifications), fetch(public + "/status.json")]
    assert not any("SICK" in str(place) for place in [*places, (tmp_path / "a/quorum.sqlite").read_bytes()])
    (tmp_path / "exported.yml").write_text(cluster.succeed("watch", "export"))
    assert cluster.succeed("watch", "apply", "exported.yml") == "changes nothing\n"

    site.pages["/shop"] = (200, '{"status":"OK"}')
    webhook.wait_for("resolved", "QuorumServerDown", "shop")
    assert [one["start"] for one in detail()["history"]["outages"]] == [outage["start"]]
    alerts = [one for sent in webhook.notifications for one in sent["alerts"] if one["labels"].get("member") == "shop"]
    assert len({one["fingerprint"] for one in alerts}) == 1


def test_an_import_with_a_bad_check_is_unknown_and_gets_no_credentials(cleanup, tmp_path, start_cluster):
    site, secure = Site(cleanup, PAGES), Site(cleanup, PAGES, certificate_in=tmp_path)
    insecure = {"quorum_insecure_tls": "true"}
    site.imported = [(f"{site.url}/auth", "plain", {"quorum_status": "401"}), (f"{site.url}/up", "plain", {"quorum_json": "up"}),
                     (f"{secure.url}/up", "plain", insecure), (f"{secure.url}/html", "login", insecure), (site.address, "tcp_connect", {})]
    (tmp_path / "modules.yml").write_text(MODULES)
    cluster = start_cluster(f"--watch.prometheus={site.url}", "--probe.config-file=modules.yml", "--web.enable-probe", names="a")
    names = [f"{url}#{module}" for url, module, _ in site.imported]
    targets = cluster.wait_for(dict(zip(names[:4], ["up", "unknown", "up", "unknown"], strict=True)))

    def is_explained():
        targets = cluster.targets()
        assert "the name up is unknown" in targets[names[1]].get("detail", "") and "credentials" in targets[names[3]].get("detail", "")
    eventually(is_explained, pause=0.2)
    assert request(f"http://{cluster.web['a']}/probe?module=plain&target={site.url}/up")[0] == 503, "it is up without its check"
    assert len(targets) == 4 and {authorization for _, authorization in secure.requests} == {None}


def test_an_import_with_a_mistyped_check_is_unknown_until_it_is_corrected(cleanup, start_cluster):
    site = Site(cleanup, PAGES)
    others = [(f"{site.url}/up", "http_2xx", {"quorum_node": "a", "quorum_titel": "A"})]
    site.imported = [(f"{site.url}/down", "http_2xx", {"quorum_jsn": HEALTH}), *others]
    cluster = start_cluster(f"--watch.prometheus={site.url}", "--watch.prometheus-interval=1s", "--web.enable-probe", names="a")
    sick, well = (f"{url}#{module}" for url, module, _ in site.imported)

    def is_explained():
        assert '"quorum_jsn" is mistyped' in cluster.wait_for({sick: "unknown", well: "up"})[sick].get("detail", "")
    eventually(is_explained, pause=0.2)
    assert request(f"http://{cluster.web['a']}/probe?module=http_2xx&target={site.url}/down")[0] == 503
    site.imported = [(f"{site.url}/down", "http_2xx", {"quorum_json": HEALTH}), *others]
    cluster.wait_for({sick: "down", well: "up"})


def test_built_in_modules_stay_and_a_new_reading_undoes_no_newer_list(tmp_path, site, start_cluster):
    def wait_for_log(words, count):
        def check():
            assert cluster.log().count(words) >= count
        eventually(check, pause=0.1)
    write_list(tmp_path / "targets.yml", site, auth={})
    write_list(tmp_path / "newer.yml", site, up={})
    modules = tmp_path / "modules.yml"
    modules.write_text(MODULES)
    cluster = start_cluster("--watch.file=targets.yml", "--watch.interval=200ms", names="a")
    cluster.wait_for({"auth": "down"})
    cluster.kill("a")
    cluster.start("a", "--probe.config-file=modules.yml")
    wait_for_log("read a list of", 2)
    assert cluster.succeed("watch", "apply", "targets.yml") == "changes nothing\n"
    cluster.wait_for({"auth": "down"})

    modules.write_text(MODULES.replace("strict", "http_2xx"))
    cluster.wait_for({"auth": "up"})

    cluster.succeed("watch", "apply", "newer.yml")
    cluster.command.append("--watch.protect=false")
    cluster.kill("a")
    modules.write_text(MODULES)
    cluster.start("a", "--probe.config-file=modules.yml")
    wait_for_log("the newer list stays active", 1)
    assert list(cluster.targets()) == ["up"]
    write_list(tmp_path / "targets.yml", site, html={})
    cluster.wait_for({"html": "up"})
