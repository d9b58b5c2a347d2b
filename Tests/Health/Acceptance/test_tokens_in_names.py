"""A token in a target's URL reaches its server, and nobody else."""

# Selecting a target by the full URL of a masked label:
# - An imported label with a password or a parameter such as `token` cannot be selected so. Select it by its masked value.

import json
import urllib.parse
from datetime import UTC, datetime, timedelta

from alertmanagers import Alertmanager, Webhook
from programs import HOST, eventually
from token_sites import TokenSite, published


def test_no_outlet_shows_the_token_and_the_full_url_finds_the_target(cleanup, tmp_path, start_cluster):
    site, webhook = TokenSite(cleanup, "hush1", "hush2", "hush3"), Webhook(cleanup)
    first, second, third = (site.url(f"hush{number}") for number in (1, 2, 3))
    groups = [{"targets": [first, second, third], "labels": {"module": "http_2xx", "link": first}},
              {"targets": [f"{HOST}:{site.port}"], "labels": {"member": "child", "quorum_depends_on": second}}]
    (tmp_path / "targets.json").write_text(json.dumps(groups))
    window = {"reason": "patching", "labels": {"member": third}, "time_intervals": [{"weekdays": ["sunday:saturday"]}]}
    (tmp_path / "windows.yml").write_text(json.dumps({"windows": [window]}))
    alertmanager = Alertmanager(cleanup, tmp_path / "am", webhook)
    cluster = start_cluster("--watch.file=targets.json", "--maintenance.file=windows.yml", "--watch.interval=300ms", "--alert.for=0s",
                            "--web.enable-probe", f"--alert.alertmanager={alertmanager.url}", names="a")

    def name(url):
        return json.loads(cluster.succeed("watch", "show", url, "--json"))["target"]["name"]
    states = {name(first): "up", name(second): "up", name(third): "maintenance", "child": "up"}
    assert len(states) == 4
    assert cluster.wait_for(states)["child"]["labels"]["quorum_depends_on"] == name(second)

    site.valid.remove("hush1")
    webhook.wait_for("firing", "QuorumServerDown", name(first))
    for url, success in (first, 0), (second, 1):
        assert f"\nprobe_success {success}\n" in cluster.get(f"/probe?target={urllib.parse.quote(url, safe='')}")
    start = (datetime.now(UTC) + timedelta(seconds=3)).strftime("%Y-%m-%dT%H:%M:%SZ")
    cluster.succeed("maintenance", "on", f"--label=member={second}", f"--at={start}", "--for=1h", "--reason=work")
    cluster.wait_for(states | {name(first): "down", name(second): "maintenance"})

    def has_told_all():
        assert "maintenance" in cluster.succeed("events")
    eventually(has_told_all)
    shown = published(cluster) | {"log": cluster.log(), "alerts": json.dumps(list(webhook.notifications))}
    assert [outlet for outlet, text in shown.items() if "hush" in text] == []


def test_a_search_tells_nothing_about_the_token(cleanup, tmp_path, start_cluster):
    site = TokenSite(cleanup, "hush")
    (tmp_path / "targets.json").write_text(json.dumps([{"targets": [site.url("hush")], "labels": {"member": "shop"}}]))
    cluster = start_cluster("--watch.file=targets.json", "--watch.interval=300ms", names="a")
    cluster.wait_for({"shop": "up"})

    def found(text):
        return json.loads(cluster.get(f"/api/v1/targets?search={urllib.parse.quote(text, safe='')}"))["total"]
    assert [found(text) for text in ["token=hu", "hush", "/health", site.url("hush"), site.url("wrong")]] == [0, 0, 1, 1, 1]
