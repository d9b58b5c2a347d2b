"""An operator can tell tenants apart whose URLs differ only in an ID, and a command never takes one for another."""

import json
import urllib.parse

from programs import eventually, request
from token_sites import TokenSite, published


def tenant(number):
    return f"550e8400-e29b-41d4-a716-44665544{number:04}"


def start(cleanup, directory, start_cluster, plain, named, dead=()):
    """Lists the tenants `plain` by their URLs, and those in `named` with the label `member`. Returns the node, and a function for URLs."""
    site = TokenSite(cleanup, *(tenant(number) for number in [*plain, *named] if number not in dead))

    def url(number):
        return site.url(tenant(number), "/tenants/{}/health")
    groups = [{"targets": [url(number) for number in plain]}]
    groups += [{"targets": [url(number)], "labels": {"member": name}} for number, name in named.items()]
    (directory / "targets.json").write_text(json.dumps(groups))
    cluster = start_cluster("--watch.file=http_2xx=targets.json", "--watch.interval=5s", names="a")

    def has_list():
        assert len(cluster.targets()) == len(plain) + len(named)
    eventually(has_list, pause=0.2)
    return cluster, url


def ask(cluster, route, text):
    return request(f"http://{cluster.web['a']}/api/v1/{route}={urllib.parse.quote(text, safe='')}")


def test_an_unlisted_url_is_an_error_and_a_listed_one_selects_its_target(cleanup, tmp_path, start_cluster):
    cluster, url = start(cleanup, tmp_path, start_cluster, [1], {})
    cluster.succeed("maintenance", "on", url(1), "--for=1h", "--reason=work")
    for words in [["maintenance", "on", url(2), "--for=1h", "--reason=other"], ["maintenance", "off", url(2)], ["watch", "show", url(2)],
                  ["probe", f"--target={url(2)}"], ["notice", "add", "slow", f"--target={url(2)}"]]:
        result = cluster.run(*words)
        assert result.returncode != 0 and "no target" in result.stderr, words
    assert "No target or node is called" in cluster.succeed("events", f"--target={url(2)}", "--json")
    assert [one["maintenance"]["reason"] for one in cluster.targets().values()] == ["work"]


def test_only_the_admin_socket_knows_the_url_of_a_named_target(cleanup, tmp_path, start_cluster):
    cluster, url = start(cleanup, tmp_path, start_cluster, [1], {2: "shop", 3: "lab"})
    assert "shop is in maintenance" in cluster.succeed("maintenance", "on", url(2), "--for=1h", "--reason=work")
    assert cluster.run("maintenance", "on", url(4), "--for=1h", "--reason=work").returncode != 0
    assert [name for name, one in cluster.targets().items() if one["state"] == "maintenance"] == ["shop"]
    for route in "target?name", "response-times?name", "timeline?target":
        right, wrong = (ask(cluster, route, url(number)) for number in (2, 4))
        assert (right[0], right[2]) == (wrong[0], wrong[2]), route


def test_the_dead_one_of_fifty_tenants_can_be_found(cleanup, tmp_path, start_cluster):
    cluster, url = start(cleanup, tmp_path, start_cluster, range(50), {}, dead=[17])

    def down():
        titles = [one["title"] for one in cluster.targets().values() if one["state"] == "down"]
        assert len(titles) == 1
        return titles[0]
    title = eventually(down)
    assert title.endswith("/tenants/xxxxx0017/health") and len({one["title"] for one in cluster.targets().values()}) == 50
    assert url(17) in cluster.succeed("watch", "show", title)
    found = json.loads(cluster.succeed("watch", "list", f"--search={tenant(17)}", "--json"))["targets"]
    assert [one["address"] for one in found] == [url(17)]
    assert [json.loads(ask(cluster, "targets?search", text)[2])["total"] for text in [tenant(17), title]] == [0, 1]

    status = cluster.run("status").stdout
    assert title in status
    shown = published(cluster) | {"log": cluster.log(), "status": status}
    assert [outlet for outlet, text in shown.items() if "550e8400" in text] == []
