"""What the API and the page say when most targets are down, for several reasons."""

# The parameter `fold` of /api/v1/targets:
# - If a parent is in the response, the targets whose pages wait for that parent are left out. `fold` is ignored if you give `group`.

import json
import re

from browser import Browser, text
from page_site import Handler, Server
from programs import HOST, eventually, free_addresses, serve


def test_the_event_counts_its_causes_and_the_headline_links_to_the_common_runbook(cleanup, tmp_path, start_cluster):
    class Failing(Handler):
        def do_GET(self):
            self.respond(503)

    failing, [closed] = "{}:{}".format(*serve(cleanup, Server((HOST, 0), Failing)).server_address), free_addresses(1)
    addresses = [f"http://{failing}/{name}" for name in "ab"] + [f"http://{closed}/{name}" for name in "cde"]
    (tmp_path / "targets.json").write_text(json.dumps([{"targets": addresses}]))
    node = start_cluster("--watch.file=http=targets.json", "--watch.interval=1s", names="a")

    def check():
        events = [one for one in json.loads(node.get("/api/v1/events")).get("targets", []) if one["event"] == "down"]
        assert [one.get("causes") for one in events] == [[{"reason": "refused", "count": 3}, {"reason": "status 503", "count": 2}]]
    eventually(check)
    status = json.loads(node.get("/api/v1/status"))
    assert (status["targets"]["most_down"], status["headline"]["runbook"]) == (True, "QuorumMostServersDown")
    browser = Browser(cleanup, tmp_path)
    browser.open(f"http://{node.web['a']}/")
    browser.wait(text("#events"), re.compile("is down"))
    browser.value("$('more-events').click()")
    for address, cause in zip(addresses, ["status 503"] * 2 + ["connection refused"] * 3, strict=True):
        browser.wait(text("#events"), re.compile(f"{address} is down: {cause}"))
