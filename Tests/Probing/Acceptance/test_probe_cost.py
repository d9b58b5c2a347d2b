"""What probes cost a site and a node: compression, the interval of URLs, the counted traffic, and the memory for large bodies."""

import gzip
import json
import socketserver
import subprocess
import time
import zlib
from collections import Counter, defaultdict
from contextlib import suppress

import pytest
from programs import eventually, samples, serve

PAGE = json.dumps({"state": "closed for repairs", "rows": list(range(15_000))}).encode()
PACKED = gzip.compress(PAGE)


def response(body, coding=None, status=200):
    return f"HTTP/1.1 {status} X\r\nContent-Length: {len(body)}\r\nContent-Encoding: {coding or 'identity'}\r\n\r\n".encode() + body


# The responses to a request for gzip. Other requests get the plain page.
BROKEN = {"cut": response(PACKED[:-4], "gzip"), "corrupt": response(PAGE, "gzip"), "error": response(b"", status=500),
          "held-body": response(PACKED, "gzip")[:100], "held-head": b""}
ASKED = BROKEN | {"page": response(PACKED, "gzip"), "undeclared": response(PACKED),
                  "undeclared-inside": response(gzip.compress(PACKED), "gzip")}
# The responses to any request.
UNASKED = {"gzip": response(PACKED, "GZip"), "zlib": response(zlib.compress(PAGE), "deflate"), "mislabelled": response(PAGE, "gzip"),
           "deflate": response(zlib.compress(PAGE, wbits=-15), "deflate"), "trailing": response(PACKED + b"\n\n\n", "gzip"),
           "twice": response(gzip.compress(PACKED), "gzip, gzip"), "repeated": response(PACKED, "gzip, gzip")}
OTHERS = {"brotli": response(b"\x1b\x03", "br"), "bomb": response(gzip.compress(bytes(1 << 20)) * 100, "gzip"),
          "empty": b"HTTP/1.1 200 X\r\nContent-Encoding: gzip\r\nTransfer-Encoding: chunked\r\n\r\n0\r\n\r\n",
          "moved": b"HTTP/1.1 302 X\r\nContent-Length: 0\r\nLocation: /page\r\n\r\n"}


def handle(client, _, site):
    with suppress(OSError, IndexError):
        request = client.recv(65536)
        path, asks = request.split()[1].decode()[1:], b"\r\nAccept-Encoding: gzip\r\n" in request
        site.asked[path].append(asks)
        if path.startswith("large"):
            client.sendall(response(bytes(12 << 20) + b"!")[:-1])
            time.sleep(1.6)
            reply = b"!"
        elif path == "slow-link":
            reply = BROKEN["error"] if len(site.asked[path]) == 2 else ASKED["page"] if asks else response(PAGE)[:1000]
        else:
            reply = (UNASKED | OTHERS | (ASKED if asks else {})).get(path) if asks or path not in ASKED else response(PAGE)
        site.bytes.update(sent=len(request), received=len(reply))
        client.sendall(reply)
        client.recv(1)


@pytest.fixture
def site(cleanup):
    site = serve(cleanup, socketserver.ThreadingTCPServer(("127.0.0.1", 0), handle))
    site.asked, site.bytes, site.url = defaultdict(list), Counter(), "http://{}:{}/".format(*site.server_address)
    return site


@pytest.fixture
def watch(start_cluster, tmp_path, site):
    def watch(paths, *flags, names="a", **labels):
        groups = [{"targets": [site.url + path], "labels": labels | {"member": path}} for path in paths]
        (tmp_path / "t.json").write_text(json.dumps(groups))
        return start_cluster("--watch.file=t.json", *flags, names=names)
    return watch


@pytest.fixture
def probe(binary, tmp_path, site):
    """The module `own` would fail if its validator read the decoded body."""
    (tmp_path / "b.yml").write_text("modules: {plain: {prober: http}, own: {prober: http, http: {fail_if_body_matches_regexp: [repairs]}}}")

    def probe(path, label, module=None):
        flags = [f"--module={module}", "--probe.config-file=b.yml"] if module else []
        return subprocess.run([binary, "probe", site.url + path, f"--label={label}", "--timeout=60s", *flags], cwd=tmp_path,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, timeout=150)
    return probe


def detail(node, name):
    return json.loads(node.get(f"/api/v1/target?name={name}"))


def test_only_the_built_in_probe_asks_for_gzip(probe, site):
    assert [probe("page", "quorum_body=repairs", module).returncode for module in (None, "plain")] == [0, 0]
    assert site.asked["page"] == [True, False]


@pytest.mark.parametrize("module", [None, "plain"])
@pytest.mark.parametrize("path", UNASKED)
def test_labels_read_the_decoded_body(probe, path, module):
    assert f"the body of {len(PAGE)} bytes has the forbidden" in probe(path, "quorum_body_not=repairs", module).stdout
    assert probe(path, "quorum_json=body.rows[14999] == 14999", module).returncode == 0


@pytest.mark.parametrize("path", ["undeclared", "undeclared-inside"])
def test_a_forbidden_text_is_found_in_gzip_that_the_server_does_not_declare(probe, path):
    assert f"the body of {len(PAGE)} bytes has the forbidden" in probe(path, "quorum_body_not=repairs").stdout
    assert probe(path, "quorum_body_not=absent").returncode == 0


def test_the_command_repeats_a_failed_request_without_gzip_and_reports_the_first_of_two_failures(probe, site):
    assert probe("error", "quorum_body=repairs").returncode == 0 and site.asked["error"] == [True, False]
    result = probe("error", "quorum_body=absent")
    assert result.returncode == 1 and "status 500" in result.stdout


@pytest.mark.parametrize("label", ["quorum_status=200", "quorum_body_not=repairs"])
def test_an_empty_body_that_is_labelled_gzip_passes_at_once(probe, site, label):
    assert probe("empty", label).returncode == 0 and site.asked["empty"] == [True]


def test_a_modules_validator_reads_the_body_as_it_came(probe):
    assert probe("gzip", "quorum_body=repairs", "own").returncode == 0


@pytest.mark.parametrize("path, words", [("brotli", "cannot be searched"), ("bomb", "more than 67108864 bytes")])
def test_a_body_that_cannot_be_read_does_not_pass(probe, path, words):
    result = probe(path, "quorum_body_not=repairs")
    assert result.returncode == 1 and words in result.stdout, result.stdout


def test_compression_takes_no_target_down(watch, site):
    node = watch([*BROKEN, *UNASKED], "--watch.interval=500ms", __watch_timeout__="2s")
    node.wait_for(dict.fromkeys([*BROKEN, *UNASKED], "up"))

    def is_probed_again():
        assert all(site.asked[path][-3:] == [False] * 3 for path in BROKEN)
    eventually(is_probed_again, pause=0.1)
    assert all(site.asked[path][0] for path in BROKEN)
    assert not [name for name, target in node.targets().items() for one in target["transitions"] if one["to"] == "down" and one["count"]]


def test_a_page_that_arrives_only_with_gzip_returns_after_an_error(watch, site):
    node = watch(["slow-link"], "--watch.interval=500ms", __watch_timeout__="1s")

    def has_returned_to_gzip():
        assert False in site.asked["slow-link"] and site.asked["slow-link"][-2:] == [True, True]
    eventually(has_returned_to_gzip, 60, pause=0.1)
    node.wait_for({"slow-link": "up"})


def test_the_bytes_are_counted_and_the_uncompressed_length_stays_true(watch, site):
    node = watch(["page"], "--web.enable-probe", "--watch.interval=1s")
    node.wait_for({"page": "up"})

    def check():
        found = samples(node.get(f"/probe?module=http_2xx&target={site.url}page"))
        assert (found["probe_http_uncompressed_body_length"], found["probe_http_content_length"]) == (len(PAGE), len(PACKED))
        metrics = node.metrics()
        assert {way: metrics[f'quorum_target_probe_bytes_total{{direction="{way}"}}'] for way in ("sent", "received")} == site.bytes
    eventually(check, 30, pause=0.1)


def test_the_estimate_adds_all_probers_at_the_targets_own_interval(start_cluster, tmp_path, site):
    groups = {"url": (site.url + "page", {}), "port": (site.url[7:-1], {}), "own": (site.url + "gzip", {"__watch_interval__": "1m"}),
              "module": (site.url + "moved", {"module": "plain"})}
    (tmp_path / "b.yml").write_text("modules: {plain: {prober: http}}")
    (tmp_path / "t.json").write_text(json.dumps([{"targets": [at], "labels": own | {"member": key}} for key, (at, own) in groups.items()]))
    cluster = start_cluster("--watch.file=t.json", "--probe.config-file=b.yml", "--watch.url-interval=15s")

    def check():
        found = {name: detail(cluster, name).get("traffic", {}) for name in groups}
        assert [one.get("requests_per_day") for one in found.values()] == [17_280, 51_840, 4_320, 2 * 17_280]
        assert len(PACKED) < found["url"]["bytes_per_day"] / 17_280 < len(PACKED) + 300
        shown = subprocess.run([cluster.command[0], "watch", "show", "url", f"--url=http://{cluster.web['b']}"],
                               capture_output=True, text=True)
        assert f"about 17,280 requests and {found['url']['bytes_per_day'] / 1e6:.0f} MB a day, from 3 probers" in shown.stdout
    eventually(check, 60, pause=0.2)
    cluster.kill("c")
    assert "of 3 probers" in detail(cluster, "url")["traffic"]["summary"]


def test_large_bodies_take_turns(watch):
    paths = [f"large{number}" for number in range(4)]
    node = watch(paths, "--watch.interval=2s", quorum_body="!", __watch_timeout__="20s")

    def check():
        for path in paths:
            assert [one["result"] for one in detail(node, path)["probers"][0].get("recent", [])][-1:] == ["success"]
    eventually(check, 60)
