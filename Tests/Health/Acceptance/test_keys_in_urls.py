"""A key that only its shape gives away reaches its server, and nobody else. A harmless link stays whole."""

# What is masked in each place, with an example:
# - any URL: user and password, and parameters such as `token`, `password`, `api_key` and `authKey`; `?token=xxxxx`
# - a target's address: also the parameters `key` and `auth`, and each part of the path or fragment and each value that has a secret's
#   shape; `https://rpc.example/v3/xxxxx`; `watch list` and `watch show` on the admin socket show the whole address
# - a label: also a parameter such as `key` or `code`, if its value has a secret's shape; the path stays; `?key=OPS` stays
# - a label that repeats the target's address, and `quorum_depends_on`: the same as in an address; `instance`
# - the URL of a Prometheus or an Alertmanager: the same as in an address; `https://am.example/xxxxx#3f2a`
# - a reason or a notice: also each word that has a secret's shape, if one of them is a target's key; `moving https://rpc.example/v3/xxxxx`
# - a check: also each word that has a secret's shape; `watch show` on the admin socket shows the whole check; `quorum_body: xxxxx`
#
# What else has a secret's shape:
# - A run with both cases and a digit may include `-` and `_`, unless it mostly joins words and dates, as `Getting-Started-With-OAuth2`
#   does. A parameter's value may also be standard base64.

import json
import re
import subprocess
import urllib.parse

from alertmanagers import Alertmanager, Webhook
from programs import eventually, fetch, free_addresses, request
from token_sites import TargetSource, TokenSite, published

WIKI = "https://wiki.example/d/550e8400-e29b-41d4-a716-446655440000?key=OPS"


def key(number):
    return f"Hush{number:02}c3bc440fa88ea12eaa4456161"


def write(path, *groups):
    path.with_suffix(".new").write_text(json.dumps([{"targets": [url], "labels": labels} for url, labels in groups]))
    path.with_suffix(".new").replace(path)


def name_of(cluster, url):
    return json.loads(cluster.succeed("watch", "show", url, "--json"))["target"]["name"]


def test_no_outlet_shows_a_key_from_any_place(cleanup, tmp_path, start_cluster):
    site, webhook = TokenSite(cleanup, *map(key, range(20))), Webhook(cleanup)
    forms = ["/v3/{}", "/bot123:{}/getMe", "/?code={}", "/?authKey={}", "/named/{}", "/imported/{}", "/planned/{}", "/checked/{}"]
    urls = [site.url(key(number), form) for number, form in enumerate(forms)]
    public = {"quorum_public": "true", "quorum_title": f"Shop https://a/?token={key(8)}", "quorum_key": "shop",
              "quorum_group": f"https://a/?key={key(9)}"}
    checks = {"body": {"quorum_body": f"welcome {key(10)}"}, "json": {"quorum_json": f"body.path == '{key(11)}'"},
              "forbidden": {"quorum_body_not": key(7)}}
    # These have no secret's shape. The site echoes both, and the checks quote the echo.
    sent = {"quorum_headers": "X-Tenant: Hush-header", "quorum_request_body": "user=me\nword=Hush-body"}
    checks |= {part: sent | {"quorum_json": f"body.{part} == 'other'"} for part in ["tenant", "sent"]}
    write(tmp_path / "targets.json", *((url, {"runbook": WIKI}) for url in urls[:4]), (urls[0], {"team": "shop"}), (urls[6], {}),
          (urls[4], {"member": "named", "instance": urls[4], "hook": f"https://a/?key={key(12)}"} | public),
          (site.url(key(13), "/child/{}").removeprefix("http://"), {"module": "http_2xx", "quorum_depends_on": urls[6]}),
          *((urls[7], {"member": name} | check) for name, check in checks.items()))
    source = TargetSource(cleanup, f"/{key(20)}", web=(urls[5], {"runbook": WIKI}),
                          typo=(site.url(key(14)), {"quorum_json": f"body.a = {key(15)}"}),
                          mistyped=(site.url(key(17)), {"quorum_boyd": key(18)}), posting=(site.url(key(19)), sent),
                          nearly=(site.url(key(19), "/nearly/{}"), {"quorum_header": sent["quorum_headers"]}))
    alertmanager = Alertmanager(cleanup, tmp_path / "am", webhook, flags=["--cluster.listen-address=", f"--web.route-prefix=/{key(21)}"])
    alertmanager.url += f"/{key(21)}"
    [public_address] = free_addresses(1)
    cluster = start_cluster("--watch.file=targets.json", "--watch.interval=300ms", "--alert.for=0s", "--web.enable-probe", *source.flags,
                            "--log.level=debug", f"--web.public-listen-address={public_address}", "--events.responses",
                            f"--alert.alertmanager={alertmanager.url}", names="a")

    def has_judged():
        targets = cluster.targets()
        assert sorted(one["state"] for one in targets.values()) == ["down"] * 5 + ["unknown"] * 4 + ["up"] * 9, targets
        return targets
    targets = eventually(has_judged)
    assert [targets[name_of(cluster, url)]["labels"]["runbook"] for url in (urls[0], urls[5])] == [WIKI, WIKI]
    cluster.succeed("maintenance", "on", urls[6], "--for=1h", f"--reason=repairing {urls[6]}")
    cluster.succeed("notice", "add", f"{urls[4]} is slow")
    site.valid -= {key(number) for number in range(6)}
    for name in [*(name_of(cluster, url) for url in urls[:6]), *checks]:
        webhook.wait_for("firing", "QuorumServerDown", name)
    cluster.succeed("alerts", "silence", urls[0], "--for=1h", f"--reason=see {urls[0]}")
    assert "Hush" not in cluster.run("alerts", "test").stdout
    assert WIKI in {alert["labels"].get("runbook") for alert in alertmanager.alerts("QuorumServerDown")}

    shown = published(cluster) | {"alerts": json.dumps(list(webhook.notifications))}
    shown |= {route: fetch(f"http://{public_address}{route}") for route in ["/", "/status.json", "/badge/state.svg?key=shop"]}
    shown["feed"] = eventually(lambda: fetch(f"http://{public_address}/feed.atom"))
    shown["silences"] = fetch(f"{alertmanager.url}/api/v2/silences")
    for url in [*urls, site.url(key(14)), site.url(key(16), "/unlisted/{}")]:
        quoted = urllib.parse.quote(url, safe="")
        for route in "/probe?debug=true&target=", "/api/v1/timeline?target=", "/api/v1/target?name=", "/api/v1/targets?search=":
            shown[route, url] = request(f"http://{cluster.web['a']}{route}{quoted}")[2]
    for label in "quorum_body", "quorum-body", "quorum_headers", "quorum-request-body":
        shown |= {(route, label): cluster.get(f"/api/v1/{route}?group={label}") for route in ["targets", "grid", "uptime"]}
    for query in "search=Hush-", "label=" + urllib.parse.quote(f"quorum_headers:{sent['quorum_headers']}"):
        assert json.loads(cluster.get(f"/api/v1/targets?{query}"))["targets"] == []
    assert 'body.tenant is "xxxxx"' in cluster.succeed("watch", "show", "tenant")
    commands = [["status"], ["events", "--all"], ["watch", "list"], ["watch", "uptime"], *(["watch", "show", name] for name in targets)]
    for words in [*([*words, f"--url=http://{cluster.web['a']}"] for words in commands), ["check-config", "--watch.file=targets.json"]]:
        result = subprocess.run([cluster.command[0], *words], cwd=tmp_path, capture_output=True, text=True, timeout=150)
        assert result.stdout and result.returncode != 2, result.stderr
        shown[" ".join(words)] = result.stdout + result.stderr
    shown["log"] = cluster.log()
    assert {outlet: text[max(0, text.index("Hush") - 150):][:200] for outlet, text in shown.items() if "Hush" in text} == {}
    assert key(10) in cluster.succeed("watch", "show", "body")
    assert re.search(r"\n +quorum_request_body: user=me\n +word=Hush-body\n", cluster.succeed("watch", "show", "sent"))


def leaks(cluster):
    shown = published(cluster) | {"log": cluster.log(), "status": cluster.run("status").stdout}
    return {outlet: text[max(0, text.index("Hush") - 150):][:200] for outlet, text in shown.items() if "Hush" in text}


def test_servers_that_differ_only_in_a_key_stay_apart_and_hide_it_while_they_fail(cleanup, tmp_path, start_cluster):
    site = TokenSite(cleanup)
    flags = [f"--{flag}={site.url(key(number), '/{}')}" for number, flag in enumerate(["watch.prometheus", "alert.alertmanager"] * 2)]
    cluster = start_cluster(*flags, "--watch.prometheus-interval=1s", names="a")

    def has_found_all():
        status = json.loads(cluster.get("/api/v1/status"))
        assert len({one["name"] for one in status.get("target_sources", []) if one["stale"]}) == 2
        assert len({one["url"] for one in status["alerting"]["alertmanagers"] if one.get("error")}) == 2
        assert {"source_stale", "alertmanager_failing"} <= {one["kind"] for one in status.get("findings", [])}
        return status["target_sources"][0]["name"]
    source = eventually(has_found_all)
    assert sum(series.startswith("quorum_target_source_stale") for series in cluster.metrics()) == 2
    assert "still polls" in cluster.run("watch", "drop-source", source).stderr
    assert leaks(cluster) == {}


def test_words_about_a_target_hide_its_key_after_it_is_removed(cleanup, tmp_path, start_cluster):
    site, file = TokenSite(cleanup, key(1), key(2)), tmp_path / "targets.json"
    url, other = site.url(key(1), "/v3/{}"), site.url(key(2), "/v4/{}")
    write(file, (url, {}), (other, {"team": "lab"}))
    always = [{"times": [{"start_time": "00:00", "end_time": "24:00"}], "location": "UTC"}]
    windows = [{"reason": reason, "labels": {"team": "lab"}, "time_intervals": always} for reason in (f"moving {url}", f"see {WIKI[:-8]}")]
    (tmp_path / "windows.yml").write_text(json.dumps({"windows": windows}))
    cluster = start_cluster("--watch.file=targets.json", "--watch.interval=300ms", "--maintenance.file=windows.yml", names="a")

    def is_listed():
        return {name_of(cluster, url): "up", name_of(cluster, other): "maintenance"}
    cluster.wait_for(eventually(is_listed))
    cluster.succeed("maintenance", "on", url, "--for=1h", f"--reason=repairing {url}")
    cluster.succeed("notice", "add", f"{url} is slow")
    write(file, (other, {"team": "lab"}))
    cluster.wait_for({name_of(cluster, other): "maintenance"})

    def has_recorded():
        timeline = cluster.get("/api/v1/timeline")
        assert "repairing" in timeline and "is slow" in timeline and "removed" in timeline
    eventually(has_recorded)
    planned = cluster.succeed("maintenance", "list")
    assert "moving" in planned and "Hush" not in planned and WIKI[:-8] in planned
    assert leaks(cluster) == {}


def test_a_team_that_looks_like_a_key_is_found_by_its_url(cleanup, tmp_path, start_cluster):
    url, team = TokenSite(cleanup, key(1)).url(key(1), "/v3/{}"), "PlatformEngineering2024"
    write(tmp_path / "targets.json", (url, {"team": "lab"}), (url, {"team": team}), (url, {"team": team, "severity": "info"}))
    cluster = start_cluster("--watch.file=targets.json", "--watch.interval=300ms", names="a")
    first = eventually(lambda: name_of(cluster, url))
    for suffix in f"#{team}", f"#{team}#info":
        assert name_of(cluster, url + suffix) == name_of(cluster, first + suffix) == first + suffix
    cluster.succeed("maintenance", "on", f"{url}#{team}", "--for=1h", "--reason=work")
    cluster.wait_for({first: "up", f"{first}#{team}": "maintenance", f"{first}#{team}#info": "up"})


def test_a_new_key_keeps_the_history_and_the_maintenance(cleanup, tmp_path, start_cluster):
    site, file = TokenSite(cleanup, key(3), key(4)), tmp_path / "targets.json"
    listed, imported = ([site.url(key(number), form) for number in pair] for form, pair in [("/a/{}", (1, 3)), ("/b/{}", (2, 4))])
    write(file, (listed[0], {}))
    source = TargetSource(cleanup, web=(imported[0], {}))
    cluster = start_cluster("--watch.file=targets.json", "--watch.interval=300ms", *source.flags)

    def outage_starts(url, node):
        return [one["start"] for one in json.loads(cluster.succeed("watch", "show", url, "--json", name=node))["history"]["outages"]]
    cluster.wait_for({name_of(cluster, urls[0]): "down" for urls in (listed, imported)})
    starts = [outage_starts(urls[0], "a") for urls in (listed, imported)]
    for urls in listed, imported:
        cluster.succeed("maintenance", "on", urls[0], "--for=1h", "--reason=work")

    write(file, (listed[1], {}))
    source.jobs["web"] = (imported[1], {})

    def has_replaced_both():
        assert [one.get("up") for one in cluster.targets().values()] == [True, True]
    eventually(has_replaced_both)
    for node in "abc":
        cluster.wait_for({name_of(cluster, urls[1]): "maintenance" for urls in (listed, imported)}, name=node)
        assert all(starts) and [outage_starts(urls[1], node) for urls in (listed, imported)] == starts


def test_member_keeps_a_harmless_name_and_an_export_keeps_the_files_secrets(cleanup, tmp_path, start_cluster):
    site, file = TokenSite(cleanup, key(1), key(2)), tmp_path / "targets.json"
    harmless, secret = site.url(key(1), "/page/{}"), site.url(key(2), "/v3/{}")
    labels = {"runbook": WIKI, "hook": f"https://a/?token={key(3)}"}
    write(file, (harmless, {"member": harmless}), (secret, labels))
    cluster = start_cluster("--watch.interval=300ms", names="a")
    cluster.succeed("watch", "apply", file)
    states = {harmless: "up", name_of(cluster, secret): "up"}
    assert "Hush" not in json.dumps(cluster.wait_for(states)[name_of(cluster, secret)])

    cluster.succeed("watch", "export", f"--output={file}")
    [group] = [one for one in json.loads(file.read_text()) if one["targets"] == [secret]]
    assert labels.items() <= group["labels"].items() and "xxxxx" not in file.read_text()
    cluster.succeed("watch", "apply", file)
    cluster.wait_for(states)

    file.write_text(edited := file.read_text().replace(key(3), key(4)))
    refused = cluster.run("watch", "export", f"--output={file}")
    assert refused.returncode == 1 and "would lose a secret" in refused.stderr and file.read_text() == edited
