"""Nodes on storage paths that the real release 2.0.0 has left, with its lists, masked names, held files and open pages.

Each file in `release-2.0.0` is a tar archive, gzipped and in base64. A build of commit c6e35d3e ran as a `StoredCluster` with the flags and
the servers of the test, did what the test's docstring says, and got SIGTERM. The archive has each node's whole storage path, its target
file `NAME.yml`, and `facts.json`: when the nodes stopped, and what 2.0.0 had shown or posted.

The tests run in a network namespace, because the stores name their ports.
"""

import base64
import json
import subprocess
import time
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

import pytest
from preload import set_clocks, shifting_clocks
from programs import Cluster, eventually, serve
from target_files import FiledCluster, groups
from token_sites import TargetSource, TokenSite, published

DATA = Path(__file__).with_name("release-2.0.0")
HOST = "127.0.0.1"
SITE, PROMETHEUS, ALERTMANAGER = (HOST, 8020), (HOST, 9090), (HOST, 9093)
PAGING = ["--watch.interval=500ms", "--alert.for=0s", f"--alert.alertmanager=http://{HOST}:9093"]

URL = f"http://{HOST}:8015/health?token=frozen"
SHOP = f"http://{HOST}:8020"
# Version 2.0.0 masked a parameter such as `token`, but no key in a path.
KEYS = [f"Hush{number}c3bc440fa88ea12eaa4456161" for number in range(4)]
LISTED, IMPORTED, SHARED, LATER = (f"{SHOP}/{number}/{key}" for number, key in enumerate(KEYS))
QUERIED = f"{SHOP}/?token={KEYS[2]}"
KEYED = f"- {{targets: ['{LISTED}'], labels: {{module: http_2xx}}}}\n"


class StoredCluster(FiledCluster):
    """Its nodes have fixed addresses, and their target files exist already."""

    def __init__(self, stack, directory, binary, *flags, names="a", **options):
        hosts = [f"127.0.0.{number + 1}" for number in range(len(names))]
        Cluster.__init__(self, stack, directory, binary, *flags, names=names, hosts=hosts, **options)

    def wait_for_report(self, name="a"):
        """Unlike `wait_until_equal`, this does not rewrite the file, which would give a target a name."""
        def check():
            metrics = self.metrics(name)
            assert (metrics.get("quorum_target_list_differs"), metrics.get("quorum_target_list_held")) == (0, 0)
        eventually(check, pause=0.2)

    def wait_for_names(self, names):
        def check():
            assert set(self.targets()) == set(names)
        eventually(check, pause=0.2)

    def wait_for_published_secrets(self, count):
        def check():
            assert sum(one["count"] for one in json.loads(self.findings("secret_published", "a"))) == count
        eventually(check, pause=0.2)

    def outlets_with(self, secret):
        return [outlet for outlet, text in published(self).items() if secret in text]


class Listener:
    """Keeps the method and the body of each request. It also stands in for Alertmanager, whose clock cannot be put back with the nodes'."""

    def __init__(self, stack, address, status=200):
        self.requests = requests = []

        class Handler(BaseHTTPRequestHandler):
            def respond(self):
                requests.append((self.command, self.rfile.read(int(self.headers["Content-Length"] or 0))))
                self.send_response(status)
                self.end_headers()
                self.wfile.write(b"[]")
            do_GET = do_POST = do_PUT = respond  # noqa: N815

            def log_message(self, *_):
                pass
        serve(stack, ThreadingHTTPServer(address, Handler))


def pages(alertmanager, status):
    """The labels of each page that was posted with this status. Alertmanager takes other labels for another page."""
    alerts = [alert for method, body in list(alertmanager.requests) if method == "POST" for alert in json.loads(body)]
    return {json.dumps(alert["labels"], sort_keys=True) for alert in alerts
            if alert["labels"]["alertname"] == "QuorumServerDown" and ("outcome" in alert["annotations"]) == (status == "resolved")}


def show(cluster, target):
    return json.loads(cluster.succeed("watch", "show", target, "--json"))


def outage_starts(cluster, target):
    return [outage["start"] for outage in show(cluster, target)["history"]["outages"]]


def import_keys(stack):
    jobs = {"dead": (IMPORTED, {}), "lab": (QUERIED, {"team": "lab"}), "shop": (QUERIED, {"team": "shop"})}
    return TargetSource(stack, address=PROMETHEUS, **jobs).flags


def import_header(stack):
    labels = {"quorum_method": "PUT", "quorum_headers": "X-Token: imported-secret"}
    return TargetSource(stack, address=PROMETHEUS, web=(f"{SHOP}/imported", labels)).flags


@pytest.fixture(scope="module")
def launcher(network, tmp_path_factory):
    shifted = shifting_clocks(tmp_path_factory.mktemp("clocks"))
    return lambda name: [*network.launcher, *shifted(name)]


@pytest.fixture
def unpack(tmp_path):
    """Returns the archive's facts. The nodes' wall clocks go on from ten seconds after the stop, because plans and histories expire."""
    def run(archive):
        packed = base64.b64decode((DATA / f"{archive}.tar.gz.txt").read_text())
        subprocess.run(["tar", "-xz"], input=packed, cwd=tmp_path, check=True, timeout=150)
        facts = json.loads((tmp_path / "facts.json").read_text())
        set_clocks(tmp_path, "ab", facts["stopped"] + 10 - time.time())
        return facts
    return run


@pytest.fixture
def resume(cleanup, tmp_path, binary, launcher):
    return lambda *flags, names="a": StoredCluster(cleanup, tmp_path, binary, *flags, names=names, launcher=launcher)


def test_an_edit_of_the_template_stays_held(unpack, resume):
    """The file had the list `abc`. The template of `init` replaced the file, and then got a line for `a`. 2.0.0 held both."""
    unpack("template")
    cluster = resume("--watch.interval=1h")
    cluster.wait_for_finding("list_held", "would remove 2 targets (tb and tc)")
    assert cluster.active() == "abc"


def test_an_edit_of_a_stale_file_stays_held(unpack, resume):
    """The file had the list `abc`, and `watch apply` made `abdex` active. 2.0.0 held the file's edit to `bde`."""
    unpack("stale")
    cluster = resume("--watch.interval=1h")
    cluster.wait_for_finding("list_held", "would remove 2 targets (ta and tx)")
    assert cluster.active() == "abdex"
    cluster.replace("a.yml", groups("bdef", HOST))
    cluster.wait_for_list("abdefx")


def test_an_unchanged_file_is_known_under_its_masked_names(unpack, resume):
    """The files of two nodes were the active list, which had `ta` and `KEYED`."""
    unpack("keyed")
    cluster = resume("--watch.interval=1h", names="ab")
    for name in "ab":
        cluster.wait_for_report(name)
    cluster.wait_for_names(["ta", LISTED])
    cluster.replace("a.yml", groups("a", HOST))
    cluster.wait_for_names(["ta"])
    # The stale file's edit adds only `tx`, although the removed target now has another name.
    cluster.replace("b.yml", groups("ax", HOST) + KEYED)
    cluster.wait_for_names(["ta", "tx"])


@pytest.mark.parametrize("change", ["edit", "apply", "member"])
def test_a_name_with_a_token_stays_until_the_list_changes(unpack, resume, cleanup, tmp_path, change):
    """2.0.0 ran `recover` on the frozen store of 1.5.0, whose list has `URL` as a name, and then ran without a target file.

    The target recovered, and got a plan for the next day. The file is the output of `watch export`.
    """
    facts = unpack("token")
    TokenSite(cleanup, "frozen", "fresh", address=(HOST, 8015))
    entries, others = json.loads((tmp_path / "a.yml").read_text()), set(facts["names"]) - {URL}
    [entry] = [one for one in entries if one["targets"] == [URL]]
    cluster = resume("--watch.interval=500ms")
    cluster.wait_for_report()
    cluster.wait_for_published_secrets(1)
    assert "token=xxxxx" in cluster.findings("secret_published", "a")
    assert set(cluster.targets()) == others | {URL}

    if change == "apply":
        cluster.succeed("watch", "apply", "a.yml")
    else:
        entry["labels"] = entry.get("labels", {}) | ({"member": "health"} if change == "member" else {"team": "web"})
        cluster.replace("a.yml", json.dumps(entries))
    cluster.wait_for_published_secrets(0)
    cluster.wait_for_report()
    [name] = set(cluster.targets()) - others
    assert cluster.outlets_with("token=frozen") == []

    if change == "member":
        entry["targets"] = [URL.replace("frozen", "fresh")]
    cluster.replace("a.yml", json.dumps([*entries, {"targets": [cluster.web["a"]], "labels": {"member": "more"}}]))
    cluster.wait_for_names(others | {name, "more"})
    assert len(facts["outages"][URL]) == 1 and outage_starts(cluster, name) == facts["outages"][URL]
    assert show(cluster, name)["planned"]["reason"] == "work"


def test_imports_are_masked_at_once_and_listed_names_at_the_next_edit(unpack, resume, cleanup, tmp_path):
    """The file had `LISTED` and `SHARED`, and the jobs `IMPORTED` and `QUERIED`. All four targets were down, and had paged.

    `SHARED` and `QUERIED` also have an entry for a second team, which 2.0.0 left out.
    """
    def name(target):
        return show(cluster, target)["target"]["name"]

    def wait_for_pages(status, count):
        def check():
            assert len(pages(alertmanager, status)) == count
        eventually(check, pause=0.2)
    facts = unpack("keys")
    open_pages = {json.dumps(labels, sort_keys=True) for labels in facts["pages"]}
    [queried] = set(facts["names"]) - {LISTED, SHARED, f"{IMPORTED}#http_2xx"}
    site, alertmanager = TokenSite(cleanup, address=SITE), Listener(cleanup, ALERTMANAGER)
    cluster = resume(*import_keys(cleanup), *PAGING)

    wait_for_pages("firing", 5)
    assert set(cluster.targets()) == {LISTED, SHARED, name(IMPORTED), queried, f"{queried}#shop"} and "Hush" not in name(IMPORTED)
    cluster.wait_for_published_secrets(2)

    cluster.replace("a.yml", json.dumps([*json.loads((tmp_path / "a.yml").read_text()), {"targets": [LATER]}]))
    wait_for_pages("firing", 7)
    cluster.wait_for_published_secrets(0)
    assert {url: outage_starts(cluster, url) for url in [LISTED, IMPORTED]} == facts["outages"]
    assert pages(alertmanager, "resolved") == set()

    site.valid.update(KEYS)
    wait_for_pages("resolved", 7)
    assert open_pages < pages(alertmanager, "firing") == pages(alertmanager, "resolved")
    new_pages = pages(alertmanager, "firing") - open_pages
    assert sorted(json.loads(labels)["member"] for labels in new_pages) == sorted([name(LATER), f"{queried}#shop", f"{name(SHARED)}#shop"])
    assert "Hush" not in str(new_pages) and cluster.outlets_with("Hush") == []


def test_a_renamed_import_stays_although_the_node_lacks_its_module(unpack, resume, cleanup, tmp_path):
    """It has the archive of the test before. A node adds no import whose module it lacks, so the node must know the former name."""
    unpack("keys")
    (tmp_path / "modules.yml").write_text("modules: {port: {prober: tcp}}")
    cluster = resume(*import_keys(cleanup), "--probe.config-file=modules.yml")

    def is_renamed():
        assert ["Hush" in name for name in cluster.targets() if name.startswith(f"{SHOP}/1/")] == [False]
    eventually(is_renamed, pause=0.2)


def test_an_imported_header_is_hidden_and_never_sent(unpack, resume, cleanup, tmp_path):
    """The file had `shop`, and a job had the labels of a request, which 2.0.0 published as ordinary ones. Both targets had paged."""
    unpack("header")
    shop = Listener(cleanup, SITE, status=401)
    Listener(cleanup, ALERTMANAGER)
    cluster = resume(*import_header(cleanup), *PAGING)
    [plain] = json.loads((tmp_path / "a.yml").read_text())
    posted = plain | {"labels": plain["labels"] | {"quorum_method": "POST", "quorum_headers": "X-Token: Hush-listed"}}
    cluster.replace("a.yml", json.dumps([plain, posted]))
    cluster.wait_for({"shop": "down", "shop#POST": "down", f"{SHOP}/imported#http_2xx": "unknown"})

    def hides_both():
        assert cluster.outlets_with("Hush") + cluster.outlets_with("imported-secret") == []
    eventually(hides_both, pause=0.2)
    assert {method for method, _ in list(shop.requests)} == {"GET", "POST"}
