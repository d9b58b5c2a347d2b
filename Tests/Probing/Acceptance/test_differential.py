"""The `probe` command and `/probe` against Debian's blackbox_exporter, with the same modules and the same servers."""

# Rare differences from blackbox_exporter, which are deliberate:
# - The timeout of a scheduled probe starts only after the first DNS lookup. If the probing node itself delays the probe, the timeout is
#   extended by that delay.
# - Named ports, as in `db1:https`, come from a short built-in list, not `/etc/services`.
# - The parameter `target` of `/probe` or of an imported job is normally percent-decoded once. It is decoded a second time only if the first
#   result contains neither `:` nor `/`.
# - OpenSSL may accept a certificate chain that Go refuses. Unlike Go, OpenSSL also enforces name constraints of the types `directoryName`
#   and `otherName`.
# - Up to TLS 1.2, an ECDSA certificate whose key usage lacks `digitalSignature` fails even with `insecure_skip_verify`.
# - A certificate for `serverAuth` fails verification if its key usage has none of `digitalSignature`, `keyEncipherment` and `keyAgreement`.
#
# In the prober `http`:
# - The probe does not send credentials, tokens or `body` after a redirect to another host, subdomain or port, or from https to http. The
#   usual redirect from http to https does not count as a change of port. Whenever the probe withholds credentials in this way, it sends
#   only these headers of the module: `Accept*`, `Cache-Control`, `Connection`, `Content-Type`, `Origin`, `Pragma`, `Range`, `Upgrade` and
#   `User-Agent`. It also leaves the path out of `Referer`.
# - If a redirect turns a request into a `GET` without a body, the probe drops `Content-Type` and the other headers that describe the body.
# - Credentials in a `Location` header are ignored. Spaces and bytes outside ASCII in a query are percent-encoded.
# - The probe accepts some malformed URLs and responses that Go refuses.
# - If the probe does not follow a redirect, it matches the module's regular expressions against the body of the redirect itself. The option
#   `compression` applies to that body too.
# - `no_proxy` matches the target's name and its address. The certificate of an `https` proxy is verified against the proxy's host name.
# - If the `Host` header has a port, the TLS server name leaves that port out. `User-Agent` defaults to `quorum-exporter/VERSION`.
#
# In the probers `tcp`, `websocket`, `dns` and `grpc`:
# - `expect_bytes` also matches bytes that arrive in several packets, or in the same packet as an earlier line. The `labels` of all steps
#   are combined in one series `probe_expect_info`.
# - `websocket` obeys the timeout, and uses `oauth2`, proxies and `hostname`.
# - An invalid `query_name`, `valid_rcodes` or `transport_protocol` makes the probe end without a result. So does `dns_over_tls` without
#   TCP.
# - A response counts as malformed if it has fewer records than its header announces.
# - CERT, APL, HIP, IPSECKEY, AMTRELAY, NID, L64, NXT, NULL, TKEY and TSIG records are rendered only in the generic format of RFC 3597. So a
#   module is unsupported if it queries one of these types and validates the answers. An OPT record is rendered without its options.
# - The timeout of a gRPC probe covers the whole call, and the probe ignores proxy environment variables. Without `ip_protocol_fallback`,
#   the probe tries only the address of the preferred IP version. A gRPC module without a `grpc` section falls back to IPv4.

import re
import subprocess
from concurrent.futures import ThreadPoolExecutor
from urllib.parse import urlencode

import pytest
import target_servers as at
from option_cases import CASES, WEB, module_file, redirect, require
from programs import Cluster, eventually, request, samples

COMPARED = [case for case in CASES if case.is_compared]
NAMED_MODULES = """\
  http_2xx: {prober: http}
  tcp_connect: {prober: tcp}
  with_host: {prober: http, http: {headers: {Host: other.test}}}
  with_token: {prober: http, http: {bearer_token: hunter2}}
"""
# A busy machine can leave a probe with a short timeout without a result. It is then repeated.
OVERLOADED = "the prober is overloaded"
# What blackbox_exporter has added between 0.23 and 0.29.
NEWER_METRICS, NEWER_LABELS = ("probe_tls_cipher_info", "probe_failed_due_to_bytes", "probe_timeout_seconds"), r',serialnumber="\w*"'


@pytest.fixture(scope="module")
def servers(stack, network):
    return at.Servers(stack, network)


@pytest.fixture(scope="module")
def theirs(stack, servers):
    (servers.directory / "theirs.yml").write_text(module_file(COMPARED, servers.directory) + NAMED_MODULES)
    return at.start_blackbox_exporter(stack, servers.directory, servers.launcher, "theirs.yml")


@pytest.fixture(scope="module")
def ours(stack, servers, binary):
    (servers.directory / "ours.yml").write_text(module_file(CASES, servers.directory) + NAMED_MODULES)
    node = Cluster(stack, servers.directory, binary, "--probe.config-file=ours.yml", "--web.enable-probe", names="a",
                   launcher=lambda name: servers.launcher)
    eventually(lambda: node.get("/-/ready"), pause=0.1)
    return node.web["a"]


def probe(exporter, timeout="100", **parameters):
    def ask():
        status, _, body = request(f"http://{exporter}/probe?{urlencode(parameters)}", {"X-Prometheus-Scrape-Timeout-Seconds": timeout})
        assert OVERLOADED not in body
        return status, body
    return eventually(ask)


def for_each(cases, work):
    """Several at once, because some wait for their timeout."""
    with ThreadPoolExecutor(6) as pool:
        return dict(zip(cases, pool.map(work, cases), strict=True))


@pytest.fixture(scope="module")
def their_responses(theirs):
    return for_each(COMPARED, lambda case: probe(theirs, module=case.module, target=case.target))


@pytest.fixture(scope="module")
def our_responses(ours):
    return for_each(CASES, lambda case: probe(ours, module=case.module, target=case.target))


@pytest.fixture(scope="module")
def commands(servers, binary):
    def run(case):
        done = subprocess.run(
            [*servers.launcher, binary, "probe", case.target, "--module", case.module, "--probe.config-file", f"{case.module}.yml"],
            cwd=servers.directory, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, timeout=150)
        assert OVERLOADED not in done.stdout
        return done.returncode, done.stdout

    for case in CASES:
        (servers.directory / f"{case.module}.yml").write_text(module_file([case], servers.directory))
    return for_each(CASES, lambda case: eventually(lambda: run(case)))


def comparable(scrape):
    """The `probe_*` series without what differs from one probe to the next."""
    return {
        re.sub(NEWER_LABELS, "", series): "a time" if re.search("(duration|time)_seconds", series) else value
        for series, value in samples(scrape).items() if series.startswith("probe_") and not series.startswith(NEWER_METRICS)}


@pytest.mark.parametrize("case", CASES, ids=str)
def test_the_command_has_the_same_result(case, their_responses, commands):
    if case.is_compared:
        assert samples(their_responses[case][1])["probe_success"] == case.is_up, f"blackbox_exporter: {case.definition}"
    status, output = commands[case]
    assert (status, "\ndown: " in output) == ((0, False) if case.is_up else (1, True)), f"{case.definition}\n{output}"


@pytest.mark.parametrize("case", CASES, ids=str)
def test_the_route_has_the_same_series(case, their_responses, our_responses):
    status, body = our_responses[case]
    assert (status, samples(body).get("probe_success")) == (200, case.is_up), f"{case.definition}\n{body}"
    # How far a probe gets within a short timeout depends on the machine's load.
    if case.is_compared and "timeout: 60s" in case.definition:
        expected, actual = comparable(their_responses[case][1]), comparable(body)
        # 0.28 leaves out this zero for gRPC without a certificate.
        if case.module.startswith("grpc"):
            actual.setdefault("probe_ssl_earliest_cert_expiry", 0)
        assert actual == expected, case.definition


@pytest.mark.parametrize("parameters, status, success", [
    ({"target": WEB}, 200, 1),
    ({"target": WEB, "module": "", "unknown": "1", "debug": "false"}, 200, 1),
    ({"target": WEB, "module": "missing"}, 400, None),
    ({}, 400, None),
    ({"target": ""}, 400, None),
    ({"target": "http://user:secret@web.test/basic"}, 200, 1),
    ({"target": "http://user:wrong@web.test/basic"}, 200, 0),
    ({"target": "web.test", "module": "tcp_connect"}, 200, 0),
    ({"target": "http://[broken"}, 200, 0),
    ({"target": WEB, "timeout": "soon"}, 500, None),
    ({"target": at.SILENT, "timeout": "0.6"}, 200, 0),
    ({"target": require(Host="other.test"), "hostname": "other.test"}, 200, 1),
    ({"target": f"https://{at.NEEDS_SNI}", "hostname": "other.test"}, 200, 1),
    ({"target": "https://web.test", "hostname": "stranger.test"}, 200, 0),
    ({"target": WEB, "module": "with_host", "hostname": "other.test"}, 200, 1),
    ({"target": WEB, "module": "with_host", "hostname": "web.test"}, 400, None),
], ids=str)
def test_the_route_takes_the_same_parameters(parameters, status, success, theirs, ours):
    for exporter in (theirs, ours):
        code, body = probe(exporter, **parameters)
        assert (code, samples(body).get("probe_success")) == (status, success), f"{exporter}: {body}"


def test_the_route_debugs_with_a_log_and_metrics_and_without_secrets(theirs, ours):
    for exporter in (theirs, ours):
        status, body = probe(exporter, target=f"{WEB}/500", module="with_token", debug="true")
        assert status == 200 and not body.startswith("#") and "\nprobe_http_status_code 500\n" in body and "hunter2" not in body


def test_the_route_differs_in_keeping_a_token_from_another_host(theirs, ours):
    target = redirect(require("http://other.test", Authorization=""))
    assert [samples(probe(exporter, target=target, module="with_token")[1])["probe_success"] for exporter in (theirs, ours)] == [0, 1]
