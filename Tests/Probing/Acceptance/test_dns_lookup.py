"""The built-in module `dns_lookup` and its labels, against dnsmasq."""

import json
import subprocess
import time

import pytest
from alertmanagers import Alertmanager, Webhook
from labelled_servers import ADDRESSES, MX, NameServer, write_groups
from programs import eventually, free_addresses
from scripted_dns import NS, NXDOMAIN, SERVFAIL, A, record, start_name_server

KEY = "v=DKIM1; p=" + "Ab" * 400
SPF = "v=spf1 " + "include:spf.mail.example " * 8
RECORDS = [*ADDRESSES, MX, "--cname=www.shop.example,shop.example", "--txt-record=shop.example,v=spf1 -all", "--txt-record=notes.example,a",
           "--cname=alias.example,notes.example", "--mx-host=books.example,mail.xn--bcher-kva.example,10", "--mx-host=none.example,.,0",
           *(f"--txt-record=busy.example,site-{number}={'ab ' * 20}" for number in range(8)), f"--txt-record=busy.example,{SPF}~all",
           f"--txt-record=key._domainkey.shop.example,{KEY[:250]},{KEY[250:500]},{KEY[500:750]},{KEY[750:]}",
           "--srv-host=_sip._tcp.shop.example,sip.shop.example,5060,1,2", "--caa-record=shop.example,0,issue,ca.example"]


@pytest.fixture(scope="module")
def server(stack, network, tmp_path_factory):
    return NameServer(stack, tmp_path_factory.mktemp("dns"), *RECORDS)


@pytest.fixture(scope="module")
def servers_without_udp(stack, network):
    def works(query):
        return [query.response(record(A, bytes([192, 0, 2, 1]))) if query.name == "shop.example" else query.response(code=NXDOMAIN)]

    def slow(query):
        time.sleep(2)
        return works(query)

    def closing(_):
        time.sleep(1.5)
        raise ConnectionError

    def confused(query):
        response = works(query)[0]
        return [bytes([response[0] ^ 1]) + response[1:]]
    scripts = {"works": works, "silent": lambda _: [], "failing": lambda query: [query.response(code=SERVFAIL)], "slow": slow,
               "closing": closing, "confused": confused}
    addresses = {name: f"127.0.0.{number}" for number, name in enumerate([*scripts, "dead"], 5)}
    for name, respond in scripts.items():
        start_name_server(stack, lambda query, respond=respond: respond(query) if query.over_tcp else [], addresses[name])
    return addresses


def probe(binary, network, name, timeout="60s", **labels):
    words = [f"--label=quorum_dns_{key}={value}" for key, value in labels.items()]
    result = subprocess.run([*network.launcher, binary, "probe", name, "--module=dns_lookup", f"--timeout={timeout}", *words],
                            capture_output=True, text=True, timeout=150)
    return result.returncode, result.stdout + result.stderr


@pytest.mark.parametrize(("name", "labels", "status", "words"), [
    ("shop.example", {}, 0, "up"),
    ("WWW.shop.example.", {"answer": "192.0.2.2\r\n\n 192.0.2.1\n"}, 0, "up"),
    ("shop.example", {"type": "aaaa", "answer": "2001:DB8:0::0001"}, 0, "up"),
    ("shop.example", {"type": "MX", "answer": "10  Mail.Shop.example"}, 0, "up"),
    ("www.shop.example", {"type": "CNAME", "answer": "shop.example."}, 0, "up"),
    ("shop.example", {"type": "TXT", "answer": 'v=spf1 -all\n"v=spf1" " -all"'}, 0, "up"),
    ("key._domainkey.shop.example", {"type": "TXT", "answer": KEY}, 0, "up"),
    ("_sip._tcp.shop.example", {"type": "SRV", "answer": "1 2 5060 sip.shop.example"}, 0, "up"),
    ("shop.example", {"type": "CAA", "answer": "0 issue ca.example"}, 0, "up"),
    ("shop.example", {"answer": "192.0.2.1\n192.0.2.11"}, 1, "missing: 192.0.2.11; A records: 192.0.2.1, 192.0.2.2"),
    ("shop.example", {"type": "MX", "answer": "10 shop.example"}, 1, "missing: 10 shop.example; MX records: 10 mail.shop.example."),
    ("shop.example", {"answer": "10.0.0.2\n10.0.0.3"}, 1, "missing: 10.0.0.2 and 1 more; A records: 192.0.2.2, 192.0.2.1"),
    ("busy.example", {"type": "TXT", "answer": SPF + "-all"}, 1,
     "missing: v=spf1 include:spf.m…de:spf.mail.example -all; TXT records: v=spf1 include:spf.m…de:spf.mail.example ~all, "),
    ("busy.example", {"type": "TXT", "answer": SPF + "~all"}, 0, "up"),
    ("books.example", {"type": "MX", "answer": "10 mail.BÜCHER.example\n10 mail.xn--bcher-kva.example."}, 0, "up"),
    ("books.example", {"type": "MX", "answer": "10 mail.bächer.example"}, 1, "down: record mismatch"),
    ("none.example", {"type": "MX", "answer": "0 ."}, 0, "up"),
    ("shop.example", {"type": "TXT", "answer": "a,b"}, 1, "down: record mismatch"),
    *(("shop.example", {"type": "NS", "answer": f"a.example\n{name}"}, 2, "its line 2 is no NS record")
      for name in ["a.example,b.example", "b.example,", "b.example;", "https://b.example", "b..example", "☃.example"]),
    ("shop.example", {"type": "TXT", "answer": "v=spf1"}, 1, "down: record mismatch"),
    ("shop.example", {"type": "TXT", "answer": "V=SPF1 -ALL"}, 1, "down: record mismatch"),
    ("shop.example", {"type": "PTR", "answer": "a,b:c._ipp._tcp.example"}, 1, "down: no record"),
    ("notes.example", {}, 1, "notes.example has no A record"),
    ("alias.example", {"type": "MX"}, 1, "down: no record"),
    ("gone.example", {}, 1, "down: rcode NXDOMAIN"),
    ("other.test", {}, 1, "down: rcode REFUSED"),
    ("shop.example", {"type": "ANY"}, 2, "a record type such as A"),
    ("shop.example", {"type": "MX", "answer": "10 a.example\nmail.shop.example"}, 2, "its line 2 is no MX record"),
    ("192.0.2.1", {}, 2, "is no domain name"),
    ("shop.example:53", {}, 2, "is no domain name"),
], ids=lambda value: str(value)[:40])
def test_records_are_compared_whole_and_as_dns_compares_them(binary, network, server, name, labels, status, words):
    found, output = probe(binary, network, name, server=server.address, **labels)
    assert found == status and words in output, output


def test_a_dead_server_is_down_unless_it_is_the_nodes_own(binary, network, cleanup, tmp_path):
    assert "down: refused" in probe(binary, network, "shop.example", server=free_addresses(1)[0])[1]
    (network.directory / "resolv.conf").write_text("nameserver 127.0.0.1\nnameserver ::1\nnameserver 127.0.0.2\n")
    assert "the DNS resolver cannot be reached" in probe(binary, network, "shop.example")[1]
    NameServer(cleanup, tmp_path, *RECORDS, address="127.0.0.2:53")
    assert probe(binary, network, "shop.example", type="MX")[0] == 0
    assert "down: rcode NXDOMAIN" in probe(binary, network, "gone.example")[1]
    assert "down" not in probe(binary, network, "other.test")[1]


@pytest.mark.parametrize(("code", "words", "verdict"), [
    (SERVFAIL, "the DNS resolver responded with SERVFAIL", "down: rcode SERVFAIL"),
    (None, "the DNS resolver did not respond in time", "down: silent"),
])
def test_a_resolver_with_only_its_cache_is_down_only_if_it_is_named(binary, network, cleanup, code, words, verdict):
    """check_broken_zones.py has the broken zones, which take minutes."""
    def respond(query):
        if query.name in ("", "com", "example"):
            return [query.response(record(NS, b"\2ns\7example\0"))]
        return [] if code is None else [query.response(code=code)]
    start_name_server(cleanup, respond, "127.0.0.3")
    (network.directory / "resolv.conf").write_text("nameserver 127.0.0.3\n")

    def check():
        output = probe(binary, network, "shop.example", timeout="2s")[1]
        assert words in output and "down" not in output, output
        assert verdict in probe(binary, network, "shop.example", timeout="2s", server="127.0.0.3")[1]
    eventually(check, seconds=30)


@pytest.mark.parametrize(("servers", "name", "words"), [
    (["works"], "shop.example", "\nup"), (["dead", "silent", "failing", "works"], "shop.example", "\nup"),
    (["works"], "gone.example", "down: rcode NXDOMAIN"), (["dead"], "shop.example", "the DNS resolver cannot be reached over TCP"),
    (["failing", "dead"], "shop.example", "the DNS resolver responded with SERVFAIL"),
    (["closing", "slow"], "shop.example", "\nup"), (["slow", "dead"], "shop.example", "\nup"),
    (["confused", "works"], "shop.example", "\nup"), (["confused", "closing"], "shop.example", "cannot be reached over TCP"),
], ids=str)
def test_the_nodes_resolver_is_asked_over_tcp_if_its_options_say_so(binary, network, servers_without_udp, servers, name, words):
    lines = [f"nameserver {servers_without_udp[server]}\n" for server in servers]
    (network.directory / "resolv.conf").write_text("".join(lines) + "options use-vc\n")
    output = probe(binary, network, name, timeout="20s")[1]
    assert words in output and ("down" in output) == ("down" in words), output


def test_a_broken_large_response_is_down_only_if_its_server_is_named(binary, network, cleanup):
    def respond(query):
        response = query.response(record(A, bytes([192, 0, 2, 1])))
        return [response[:-2] if query.over_tcp else response[:2] + bytes([response[2] | 2]) + response[3:]]
    start_name_server(cleanup, respond, "127.0.0.30")
    (network.directory / "resolv.conf").write_text("nameserver 127.0.0.30\n")
    output = probe(binary, network, "shop.example")[1]
    assert "the DNS resolver" in output and "down" not in output, output
    assert "the response is not valid DNS" in probe(binary, network, "shop.example", server="127.0.0.30")[1]


def test_a_deleted_mx_record_pages(network, cleanup, tmp_path, start_cluster):
    names = [f"host{number}.example" for number in range(50)]
    others = [*ADDRESSES, *(f"--host-record={name},192.0.2.9" for name in names)]
    server, webhook = NameServer(cleanup, tmp_path, MX, *others, address="127.0.0.4:53"), Webhook(cleanup)
    (network.directory / "resolv.conf").write_text("nameserver 127.0.0.4\n")
    alertmanager = Alertmanager(cleanup, tmp_path / "alertmanager", webhook)
    own = {"module": "dns_lookup"}
    mail = ("shop.example", own | {"quorum_dns_type": "MX", "quorum_dns_answer": "10 mail.shop.example"})
    rest = [("shop.example", server.labels()), *((name, own) for name in names)]
    write_groups(tmp_path / "targets.json", ("shop.example", own), mail, *rest)
    cluster = start_cluster("--watch.file=targets.json", "--watch.interval=1s", "--alert.for=0s",
                            f"--alert.alertmanager={alertmanager.url}", launcher=lambda name: network.launcher)
    named = "shop.example#A#127.0.0.4:53"
    states = dict.fromkeys(["shop.example#A", "shop.example#MX", named, *(f"{name}#A" for name in names)], "up")
    cluster.wait_for(states)

    def outages(name):
        return json.loads(cluster.succeed("watch", "show", name, "--json"))["history"]["outages"]

    server.restart(*others)
    webhook.wait_for("firing", "QuorumServerDown", "shop.example#MX")
    cluster.wait_for(states | {"shop.example#MX": "down"})
    server.restart("--mx-host=shop.example,old.example,20", *others)

    def shows_the_records():
        assert "20 old.example." in cluster.get("/api/v1/target?name=shop.example%23MX", "b")
        assert "20 old.example." in cluster.succeed("watch", "show", "shop.example#MX")
    eventually(shows_the_records)

    start = outages("shop.example#MX")[0]["start"]
    mail[1]["quorum_dns_answer"] = "20 old.example"
    write_groups(tmp_path / "targets.json", mail, ("shop.example", own), *rest)
    cluster.wait_for(states)
    assert start in [one["start"] for one in outages("shop.example#MX")]
    assert start not in [one["start"] for one in outages("shop.example#A")]

    server.stop()

    def has_no_result():
        assert cluster.targets()[named]["state"] == "down"
        probers = json.loads(cluster.get(f"/api/v1/target?name={names[0]}%23A"))["probers"]
        assert [one["result"] for one in probers] == ["no_result"] * 3
    eventually(has_no_result)
    assert [name for name, one in cluster.targets().items() if one["state"] == "down"] == [named]
