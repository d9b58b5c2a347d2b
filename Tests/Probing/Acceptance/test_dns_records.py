"""The dns prober and blackbox_exporter see the same text for each type of record, and agree on odd responses."""

# The options of the prober `dns`, and when each rule fails:
# - `query_name`, `query_type` (`ANY`), `query_class` (`IN`), `recursion_desired` (`true`): the DNS query; `query_name` is required
# - `transport_protocol` (`udp`), `dns_over_tls`: `dns_over_tls` needs `transport_protocol: tcp`
# - `valid_rcodes` (`[NOERROR]`): accepted codes
# - `validate_answer_rrs`, `validate_authority_rrs`, `validate_additional_rrs`: rules for that section's records
# - Each rule is a list of regular expressions. They are matched against each record as a line of a zone file: name, TTL, class, type and
#   data, separated by tabs.
# - `fail_if_matches_regexp`: a record matches
# - `fail_if_not_matches_regexp`: a record does not match, or there is none
# - `fail_if_none_matches_regexp`: no record matches
# - `fail_if_all_match_regexp`: a record does not match. The name suggests otherwise, but blackbox_exporter behaves the same way.

import json
import re
import struct

import pytest
from programs import Cluster, eventually, fetch, samples, start
from scripted_dns import CNAME, QUESTION_NAME, A, record, start_name_server

NAME = b"\2ns\4test\0"
V4, V6 = bytes([192, 0, 2, 1]), bytes.fromhex("20010db8" + "00" * 11 + "01")
SERVICE = b"\0\0\0\2\0\1" b"\0\1\0\6\2h2\2h3" b"\0\2\0\0" b"\0\3\0\2\1\xbb" b"\0\4\0\x08" + V4 * 2 + b"\0\5\0\2ab\0\6\0\x10" + V6
RECORDS = {
    "A": (1, V4, "192.0.2.1"),
    "NS": (2, b"\2ns" + QUESTION_NAME, "ns.NS."),
    "CNAME": (5, NAME, "ns.test."),
    "SOA": (6, NAME + b"\3a.b\0" + struct.pack("!5I", 4026122501, 2, 3, 4, 5), r"ns.test. a\.b. 4026122501 2 3 4 5"),
    "PTR": (12, b"\x08A '$@(\0\xff\0", r"A\ \'$\@\(\000\255."),
    "HINFO": (13, b"\7RFC8482\0", '"RFC8482" ""'),
    "MX": (15, b"\0\x0a\0", "10 ."),
    "TXT": (16, b'\7a "b"\\;\0\3\t\xc3\xa9', r'"a \"b\"\\;" "" "\009\195\169"'),
    "RP": (17, NAME * 2, "ns.test. ns.test."),
    "AFSDB": (18, b"\0\1" + NAME, "1 ns.test."),
    "AAAA": (28, V6, "2001:db8::1"),
    "LOC": (29, b"\0\x11\x16\x13" + struct.pack("!3I", 2**31 + 188543000, 2**31 - 17612050, 9999750),
            "52 22 23.000 N 04 53 32.050 W -2.50m 0.10m 10000m 10m"),
    "SRV": (33, b"\0\1\0\2\1\xbb" + NAME, "1 2 443 ns.test."),
    "NAPTR": (35, b"\0\1\0\2\1u\3sip\6!a!\\1!\0", r'1 2 "u" "sip" "!a!\\1!" .'),
    "DNAME": (39, NAME, "ns.test."),
    "DS": (43, b"\1\0\x0d\2\xab\x0c", "256 13 2 AB0C"),
    "SSHFP": (44, b"\4\2\xab\x0c", "4 2 AB0C"),
    "RRSIG": (46, struct.pack("!HBBIIIH", 1, 13, 2, 60, 1800000000, 1700000000, 7) + NAME + b"a",
              "A 13 2 60 20270115080000 20231114221320 7 ns.test. YQ=="),
    "NSEC": (47, NAME + b"\0\2\x62\1\1\1\x40\xff\1\x80", "ns.test. A NS SOA MX CAA TYPE65280"),
    "DNSKEY": (48, b"\1\1\3\x0dabc", "257 3 13 YWJj"),
    "NSEC3": (50, b"\1\0\0\5\1\xab\6foobar", "1 0 5 AB CPNMUOJ1E8"),
    "NSEC3PARAM": (51, b"\1\0\0\0\0", "1 0 0 -"),
    "TLSA": (52, b"\3\1\1\xab\x0c", "3 1 1 ab0c"),
    "OPENPGPKEY": (61, b"ab", "YWI="),
    "CSYNC": (62, b"\0\0\0\1\0\3\0\1\x40", "1 3 A"),
    "ZONEMD": (63, b"\0\0\0\1\1\1\xab", "1 1 1 ab"),
    "SVCB": (64, b"\0\0" + NAME, "0 ns.test."),
    "HTTPS": (65, b"\0\1\0" + SERVICE + b"\1\0\0\3a b",
              '1 . mandatory="alpn" alpn="h2,h3" no-default-alpn="" port="443" ipv4hint="192.0.2.1,192.0.2.1" ech="YWI=" '
              r'ipv6hint="2001:db8::1" key256="a\ b"'),
    "SPF": (99, b"\6v=spf1", '"v=spf1"'),
    "EUI48": (108, b"\0\0\x5e\0\x53\x2a", "00-00-5e-00-53-2a"),
    "URI": (256, b"\0\1\0\2ftp://a.test/", '1 2 "ftp://a.test/"'),
    "CAA": (257, b"\0\5issueca.test; a=b", '0 issue "ca.test; a=b"'),
}
TCP = {"transport_protocol": "tcp"}


def exactly(text):
    return {"validate_answer_rrs": {"fail_if_not_matches_regexp": [f"^{re.escape(text)}$"]}}


def with_other_id(message):
    return bytes([message[0] ^ 1]) + message[1:]


def only_for_type(kind, data):
    return lambda query: [query.response(record(kind, data)) if query.kind == kind else query.response()]


# By query name: probe_success, options, responses.
CASES = {
    **{name: (1, {"query_type": name, **exactly(f"{name}.\t60\tIN\t{name}\t{text}")}, only_for_type(kind, data))
       for name, (kind, data, text) in RECORDS.items()},
    "private": (1, exactly("private.\t60\tCLASS1\tTYPE65280\t\\# 2 ab0c"), lambda query: [query.response(record(65280, b"\xab\x0c"))]),
    "mismatch": (0, exactly("other"), lambda query: [query.response(record(A, V4))]),
    "no-serial": (1, {"query_type": "SOA"}, lambda query: [query.response()]),
    "no-codes": (0, {"valid_rcodes": []}, lambda query: [query.response()]),
    "bare-header": (1, {"valid_rcodes": ["REFUSED"]}, lambda query: [query.response(code=5)[:12]]),
    "trailing": (1, {}, lambda query: [query.response(record(A, V4)) + b"junk"]),
    "truncated": (1, {}, lambda query: [query.response(truncated=True)]),
    "cut": (0, {}, lambda query: [query.response(record(A, V4))[:-1]]),
    "long-address": (0, {}, lambda query: [query.response(record(A, V6))]),
    "name-loop": (0, {}, lambda query: [query.response(record(CNAME, bytes([0xC0, len(query.message) + 12])))]),
    "stray": (1, {}, lambda query: [with_other_id(query.response(code=2)), query.response()]),
    "other-id": (0, TCP, lambda query: [with_other_id(query.response())]),
    "empty": (0, TCP, lambda query: [b""]),
    "huge": (1, TCP | exactly("huge.\t60\tIN\tA\t192.0.2.1"), lambda query: [query.response(*[record(A, V4)] * 4000)]),
}


@pytest.fixture(scope="module")
def exporters(stack, network, binary):
    start_name_server(stack, lambda query: CASES[query.name][2](query) if query.name in CASES else [query.response(code=3)])
    modules = {name: {"prober": "dns", "timeout": "60s", "dns": {"query_name": name, **case[1]}} for name, case in CASES.items()}
    (network.directory / "modules.yml").write_text(json.dumps({"modules": modules}))
    node = Cluster(stack, network.directory, binary, "--probe.config-file=modules.yml", "--web.enable-probe", names="a")
    addresses = ["127.0.0.1:9115", node.web["a"]]
    start(stack, network.directory, "blackbox", "prometheus-blackbox-exporter", "--config.file=modules.yml",
          f"--web.listen-address={addresses[0]}")
    eventually(lambda: [probe(address, "A") for address in addresses], pause=0.1)
    return addresses


def probe(exporter, module):
    values = samples(fetch(f"http://{exporter}/probe?target=127.0.0.1&module={module}"))
    return {name: None if "_seconds" in name else value for name, value in values.items() if name.startswith(("probe_dns", "probe_succ"))}


@pytest.mark.parametrize("name", CASES)
def test_both_exporters_agree(exporters, name):
    theirs, ours = (probe(exporter, name) for exporter in exporters)
    assert theirs["probe_success"] == CASES[name][0]
    # blackbox_exporter 0.23 lacks this metric.
    theirs.setdefault("probe_dns_query_succeeded", name not in ("cut", "long-address", "name-loop", "other-id", "empty"))
    assert ours == theirs
