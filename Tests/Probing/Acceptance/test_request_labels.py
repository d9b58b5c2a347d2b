"""The labels `quorum_method`, `quorum_request_body` and `quorum_headers`, against nginx."""

import json
import os
import socket
import subprocess

import pytest
from labelled_servers import Shop, write_groups

BODY = '{"query":\r\n  "Grüße"}\n'
MODULES = {"modules": {
    "plain": {"prober": "http"},
    "own": {"prober": "http", "http": {"method": "PUT", "body": "own", "headers": {"X-Token": "old", "X-Kept": "1"},
                                       "http_headers": {"X-Team": {"values": ["old"]}}}},
    "checking": {"prober": "http", "http": {"fail_if_body_matches_regexp": ["error"]}},
    "packed": {"prober": "http", "http": {"fail_if_body_matches_regexp": ["error"], "compression": "gzip"}},
    "head": {"prober": "http", "http": {"method": "HEAD"}},
    "written": {"prober": "http", "http": {"method": "POST", "body": BODY, "headers": {"X-Token": "hush", "Content-Type": "text/x"}}},
}}
POST = {"method": "post", "request_body": BODY, "headers": "x-token:hush\r\n\nContent-Type: text/x\n"}


@pytest.fixture(scope="module")
def shop(stack, tmp_path_factory):
    return Shop(stack, tmp_path_factory.mktemp("shop"), "hush")


@pytest.fixture
def probe(binary, tmp_path, shop):
    def run(url, module="http_2xx", **labels):
        (tmp_path / "modules.yml").write_text(json.dumps(MODULES))
        words = [f"--label=quorum_{key}={value}" for key, value in labels.items()]
        return subprocess.run([binary, "probe", url, f"--module={module}", "--timeout=60s", "--probe.config-file=modules.yml", *words],
                              cwd=tmp_path, capture_output=True, text=True, timeout=150,
                              env=os.environ | {"SSL_CERT_FILE": str(shop.authority)})
    return run


@pytest.mark.parametrize(("path", "expected"), [
    ("/", ("POST", "hush", "text/x", BODY)), ("/307", ("POST", "hush", "text/x", BODY)), ("/302", ("GET", "hush", None, "")),
    ("/away", ("POST", None, "text/x", "")),
])
def test_the_labels_send_what_a_module_sends(probe, shop, path, expected):
    for module, labels in ("written", {}), ("plain", POST), ("http_2xx", POST):
        shop.requests.clear()
        result = probe(shop.url + path, module, **labels)
        assert {(method, headers["X-Token"], headers["Content-Type"], body) for method, headers, body in shop.requests} == {expected}
        assert result.returncode == (path == "/away"), result.stdout + result.stderr


def test_a_label_replaces_only_what_it_names(probe, shop):
    assert probe(shop.url, "own", headers="X-TOKEN: hush\nx-team: new").returncode == 0
    method, headers, body = shop.requests[-1]
    assert (method, body, headers["X-Kept"], headers.get_all("X-Team")) == ("PUT", "own", "1", ["new"])


@pytest.mark.parametrize("module", ["http_2xx", "plain"])
def test_host_is_also_the_name_for_tls(probe, shop, module):
    assert probe(shop.secure_url, module, headers="X-Token: hush").returncode == 1
    assert probe(shop.secure_url, module, headers="X-Token: hush\nHost: shop.example").returncode == 0
    assert shop.requests[-1][1].get_all("Host") == ["shop.example"]


@pytest.mark.parametrize(("module", "labels", "words"), [
    ("http", {"quorum_method": "HEAD", "quorum_body_not": "error"}, "sees an empty body"),
    ("checking", {"quorum_method": "HEAD"}, "sees an empty body"),
    ("checking", {"quorum_headers": "Accept-Encoding: gzip"}, "lets the server compress the body"),
    ("packed", {"quorum_headers": "Accept-Encoding: identity"}, "does not allow the module's compression"),
    ("plain", {"quorum_headers": "host: a.example", "__param_hostname": "b.example"}, "differs from the target's hostname"),
    ("plain", {"quorum_headers": "Host: a.example", "__param_hostname": "a.example"}, ""),
    ("plain", {"quorum_method": "HEAD", "quorum_headers": "Accept-Encoding: gzip"}, ""),
    ("plain", {"quorum_headers": "Accept-Encoding: gzip", "quorum_body_not": "error"}, ""),
    ("checking", {"quorum_method": "POST", "quorum_headers": "Accept-Encoding: identity"}, ""),
    ("packed", {"quorum_headers": "Accept-Encoding: gzip"}, ""),
    ("head", {"quorum_method": "GET", "quorum_body": "Shop"}, ""),
], ids=str)
def test_a_label_that_defeats_a_check_is_refused(binary, tmp_path, module, labels, words):
    (tmp_path / "modules.yml").write_text(json.dumps(MODULES))
    write_groups(tmp_path / "targets.json", ("http://shop.example", {"module": module} | labels))
    result = subprocess.run([binary, "check-config", "--watch.file=targets.json", "--probe.config-file=modules.yml"], cwd=tmp_path,
                            capture_output=True, text=True, timeout=150)
    output = result.stdout + result.stderr
    assert result.returncode == (2 if words else 0) and (words in output if words else "empty body" not in output), output


@pytest.mark.parametrize(("module", "labels", "status", "words"), [
    ("http", {"quorum_method": "PSOT"}, 2, "did you mean POST?"), ("http", {"quorum_method": "option"}, 2, "did you mean OPTIONS?"),
    *(("http", {"quorum_method": method}, 0, "") for method in ["PUT", "PROPFIND", "PURGE", "LIST", "QUERY"]),
    ("http", {"quorum_request_body": "a"}, 0, "did you mean to set quorum_method?"),
    ("plain", {"quorum_request_body": "a"}, 0, "did you mean to set quorum_method?"),
    ("http", {"quorum_request_body": "a", "quorum_method": "GET"}, 0, ""), ("own", {"quorum_request_body": "a"}, 0, ""),
], ids=str)
def test_a_mistyped_or_forgotten_method_is_named(binary, tmp_path, shop, module, labels, status, words):
    (tmp_path / "modules.yml").write_text(json.dumps(MODULES))
    write_groups(tmp_path / "targets.json", (shop.url, {"module": module} | labels))
    result = subprocess.run([binary, "check-config", "--watch.file=targets.json", "--probe.config-file=modules.yml"], cwd=tmp_path,
                            capture_output=True, text=True, timeout=150)
    output = result.stdout + result.stderr
    assert result.returncode == status and (words in output if words else "did you mean" not in output), output


def test_a_target_is_unknown_while_an_edited_module_conflicts_with_its_labels(tmp_path, start_cluster, shop):
    def use(module):
        (tmp_path / "next.yml").write_text(json.dumps({"modules": {"own": MODULES["modules"][module]}}))
        (tmp_path / "next.yml").rename(tmp_path / "modules.yml")
    use("plain")
    labels = {"module": "own", "quorum_headers": "X-Token: hush"}
    write_groups(tmp_path / "targets.json", *((shop.url, labels | {"member": one, "quorum_method": one}) for one in ("HEAD", "POST")))
    cluster = start_cluster("--watch.file=targets.json", "--probe.config-file=modules.yml", "--watch.interval=500ms", names="a")
    cluster.wait_for({"HEAD": "up", "POST": "up"})
    use("checking")
    assert "sees an empty body" in cluster.wait_for({"HEAD": "unknown", "POST": "up"})["HEAD"]["detail"]
    use("plain")
    cluster.wait_for({"HEAD": "up", "POST": "up"})


@pytest.mark.parametrize("module", ["http_2xx", "plain"])
def test_only_the_targets_echo_is_masked(probe, shop, module):
    def output(path, **labels):
        return probe(shop.url + path, module, method="POST", **labels).stdout
    body = '{"query":"{ status body.body }"}'
    refused = output("/", request_body=body, headers="X-Token: expected-by-nobody")
    assert "status 401; expected: 2xx" in refused and "query" not in refused and "nobody" not in refused
    echoed = output("/", request_body=body, headers="X-Token: hush", json="body.body == 'other'")
    assert 'body.body is "' in echoed and "expected: body.body == 'other'" in echoed and "query" not in echoed
    with socket.socket(socket.AF_INET6 if socket.has_dualstack_ipv6() else socket.AF_INET) as refusing:
        refusing.bind(("", 0))
        redirected = output(f"/echo?port={refusing.getsockname()[1]}", headers="X-Token: planted", follow_redirects="true")
    assert "xxxxx.localhost" in redirected and "planted" not in redirected


@pytest.mark.parametrize(("name", "value", "status", "hint"), [
    ("headers", "Authorization: Bearer hush", 2, "quorum_headers"), ("dns_type", "MX", 0, "quorum_dns_type"), ("header", "blue", 0, None),
])
def test_a_label_without_its_prefix_is_named_and_publishes_no_header(binary, tmp_path, shop, name, value, status, hint):
    write_groups(tmp_path / "targets.json", (shop.url, {"module": "http", name: value}))
    result = subprocess.run([binary, "check-config", "--watch.file=targets.json"], cwd=tmp_path, capture_output=True, text=True,
                            timeout=150)
    output = result.stdout + result.stderr
    assert result.returncode == status and "hush" not in output
    assert f"did you mean {hint}?" in output if hint else "did you mean" not in output


def test_a_new_token_keeps_the_name_and_the_history(cleanup, tmp_path, start_cluster):
    shop, file, body = Shop(cleanup, tmp_path, "second"), tmp_path / "targets.json", "line\n" * 1_638 + "\r\n"

    def write(token):
        labels = {"module": "http", "quorum_headers": f"X-Token: {token}"}
        write_groups(file, (shop.url, labels), (shop.url, labels | {"quorum_method": "POST", "quorum_request_body": body}))

    def starts(node):
        return [[one["start"] for one in json.loads(cluster.succeed("watch", "show", name, "--json", name=node))["history"]["outages"]]
                for name in names]
    write("first")
    cluster, names = start_cluster("--watch.file=targets.json", "--watch.interval=500ms"), [shop.url, f"{shop.url}#POST"]
    cluster.wait_for(dict.fromkeys(names, "down"))
    history = starts("a")
    write("second")
    cluster.kill("c")
    cluster.start("c")
    for node in "abc":
        cluster.wait_for(dict.fromkeys(names, "up"), name=node)
        assert all(history) and starts(node) == history
    assert len(body) == 8_192 and {one[2] for one in list(shop.requests) if one[0] == "POST"} == {body}

    cluster.succeed("watch", "export", "--output=exported.yml")
    assert "changes nothing" in cluster.succeed("watch", "apply", "exported.yml")
    cluster.succeed("backup", "backup.bin")
    assert (tmp_path / "backup.bin").read_bytes().split(b"\n")[1] == b"13", "the required level"
