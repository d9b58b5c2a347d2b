"""The built-in module `dns_lookup` and its labels, against dnsmasq."""

import json
import socketserver
import subprocess

import pytest
from alertmanagers import Alertmanager, Webhook
from labelled_servers import ADDRESSES, MX, NameServer, write_groups
from programs import eventually, free_addresses, serve

KEY = "v=DKIM1; p=" + "Ab" * 400
RECORDS = [*ADDRESSES, MX, "--cname=www.shop.example,shop.example", "--txt-record=shop.example,v=spf1 -all", "--txt-record=notes.example,a",
           "--cname=alias.example,notes.example",
           f"--txt-record=key._domainkey.shop.example,{KEY[:250]},{KEY[250:500]},{KEY[500:750]},{KEY[750:]}",
           "--srv-host=_sip._tcp.shop.example,sip.shop.example,5060,1,2", "--caa-record=shop.example,0,issue,ca.example"]


@pytest.fixture(scope="module")
def server(stack, network, tmp_path_factory):
    return NameServer(stack, tmp_path_factory.mktemp("dns"), *RECORDS)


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
    ("shop.example", {"answer": "192.0.2.1\n192.0.2.11"}, 1, "A records: 192.0.2.1, 192.0.2.2; missing: 192.0.2.11"),
    ("shop.example", {"type": "MX", "answer": "10 shop.example"}, 1, "MX records: 10 mail.shop.example.; missing: 10 shop.example"),
    ("shop.example", {"type": "TXT", "answer": "v=spf1"}, 1, "down: record mismatch"),
    ("shop.example", {"type": "TXT", "answer": "V=SPF1 -ALL"}, 1, "down: record mismatch"),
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


@pytest.mark.parametrize(("for_name", "for_root", "words"), [
    (2, 0, "down: rcode SERVFAIL"), (None, 0, "down: silent"), (2, 2, "the DNS resolver fails for other names too"),
    (None, None, "the DNS resolver did not respond in time"),
], ids=["broken zone", "silent zone", "no upstream", "silent resolver"])
def test_a_broken_zone_is_told_from_a_broken_resolver(binary, network, cleanup, for_name, for_root, words):
    class Resolver(socketserver.BaseRequestHandler):
        def handle(self):
            query, connection = self.request
            code = for_root if query[12] == 0 else for_name
            if code is not None:
                connection.sendto(query[:2] + bytes([0x81, 0x80 | code]) + query[4:], self.client_address)
    serve(cleanup, socketserver.UDPServer(("127.0.0.3", 53), Resolver))
    (network.directory / "resolv.conf").write_text("nameserver 127.0.0.3\n")

    def check():
        output = probe(binary, network, "shop.example", timeout="2s")[1]
        assert words in output and ("down" in output) == ("down" in words), output
    eventually(check, seconds=30)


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
    states = dict.fromkeys(["shop.example", "shop.example#MX", named, *names], "up")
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
    write_groups(tmp_path / "targets.json", ("shop.example", own), mail, *rest)
    cluster.wait_for(states)
    assert start in [one["start"] for one in outages("shop.example#MX")]

    server.stop()

    def has_no_result():
        assert cluster.targets()[named]["state"] == "down"
        probers = json.loads(cluster.get(f"/api/v1/target?name={names[0]}"))["probers"]
        assert [one["result"] for one in probers] == ["no_result"] * 3
    eventually(has_no_result)
    assert [name for name, one in cluster.targets().items() if one["state"] == "down"] == [named]
