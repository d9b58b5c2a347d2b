"""Each option of each prober, with targets that are up and down under it."""

import json
import re
from functools import partial
from typing import NamedTuple
from urllib.parse import urlencode

import target_servers as at


class Case(NamedTuple):
    module: str
    definition: str
    target: str
    is_up: bool
    is_compared: bool

    def __str__(self):
        return f"{self.module}-{self.target}"


CASES = []


def module(prober, options="", up=(), down=(), hangs=(), alone=False):
    """`hangs` are down by a timeout, so only they get a short one. `alone` is for options that blackbox_exporter 0.23 lacks."""
    for timeout, results in {"60s": dict.fromkeys(up, True) | dict.fromkeys(down, False), "500ms": dict.fromkeys(hangs, False)}.items():
        name, definition = f"{prober}{len(CASES)}", f"{{prober: {prober}, timeout: {timeout}, {prober}: {{{options}}}}}"
        CASES.extend(Case(name, definition, target, is_up, not alone) for target, is_up in results.items())


def module_file(cases, directory):
    """`<name.pem>` becomes the text of that file."""
    text = "modules:\n" + "".join(dict.fromkeys(f"  {case.module}: {case.definition}\n" for case in cases))
    return re.sub(r"<(\S+\.pem)>", lambda name: json.dumps((directory / name[1]).read_text()), text)


http, tcp, icmp, dns, grpc = (partial(module, prober) for prober in ("http", "tcp", "icmp", "dns", "grpc"))
WEB, SECURE = "http://web.test", "https://web.test"


def require(base=WEB, **facts):
    """A URL that responds with 403 unless the request has this method, body and headers."""
    return f"{base}/app/require?{urlencode(facts)}"


def redirect(to, status=302, base=WEB, cookie=None):
    return f"{base}/app/redirect/{status}?" + urlencode({"Location": to} | ({"Set-Cookie": cookie} if cookie else {}))


def raw(*names):
    return [f"http://{at.APPLICATION}/app/raw/{name}" for name in names]


# HTTP: responses

http(up=[WEB, SECURE, "web.test", "web.test:80/204", "http://[::1]", "https://[::1]", "alias.test", f"{SECURE}/300000",
         "http://[::ffff:127.0.0.1]", *raw("old", "chunked", "hints", "no-reason", "bare-newlines", "empty-length")],
     down=[f"{WEB}/304", f"{WEB}/401", f"{SECURE}/500", at.CLOSED, at.SSH, "missing.test", "web.test:443", "guarded.test",
           *raw("cut", "cut-chunks", "two-lengths", "empty-and-length", "nothing")],
     hangs=[at.BLACK_HOLE, at.SILENT, f"https://{at.SILENT}", f"{at.APPLICATION}/app/stall"])
http("valid_status_codes: [401, 304]", up=[f"{WEB}/401", f"{WEB}/304"], down=[WEB])
http("valid_status_codes: []", up=[f"{WEB}/204"], down=[f"{WEB}/500"])
http("valid_http_versions: [HTTP/2.0]", up=[SECURE], down=[WEB, f"https://{at.ONLY_HTTP1}"])
http("valid_http_versions: [HTTP/1.1]", up=[WEB], down=[SECURE, *raw("old")])
http("enable_http2: false, valid_http_versions: [HTTP/1.1]", up=[SECURE], down=[f"https://{at.GRPC_TLS}"])
http("fail_if_ssl: true", up=[WEB, redirect(WEB, base=SECURE)], down=[SECURE, redirect(SECURE)])
http("fail_if_not_ssl: true", up=[SECURE, redirect(SECURE)], down=[WEB, redirect(WEB, base=SECURE)])
http("fail_if_body_matches_regexp: [never, '(?i)closed for']", up=[f"{WEB}/fine"], down=[f"{WEB}/repairs"])
http("fail_if_body_not_matches_regexp: [e, welcome]", up=[f"{SECURE}/300000", *raw("chunked", "binary")], down=[f"{WEB}/fine"])
http("fail_if_matches_regexp: [Closed], fail_if_not_matches_regexp: [fine]", up=[f"{WEB}/fine"], down=[f"{WEB}/repairs", WEB], alone=True)
http("fail_if_header_matches: [{header: x-tag, regexp: two, allow_missing: true}]", up=[WEB], down=[f"{WEB}/tagged"])
http("fail_if_header_matches: [{header: X-Tag, regexp: three}]", up=[f"{WEB}/tagged"], down=[WEB])
http("fail_if_header_not_matches: [{header: X-Tag, regexp: ^two$}]", up=[f"{WEB}/tagged", f"{SECURE}/tagged"], down=[WEB])
http("fail_if_header_not_matches: [{header: X-Tag, regexp: three, allow_missing: true}]", up=[WEB], down=[f"{WEB}/tagged"])
http("body_size_limit: 1KB", up=[f"{WEB}/1024"], down=[f"{WEB}/1025", f"{SECURE}/300000"])
WELCOME = "fail_if_body_not_matches_regexp: [^welcome]"
http(f"compression: gzip, headers: {{Accept-Encoding: gzip}}, {WELCOME}", up=[f"{WEB}/gzip", f"{SECURE}/gzip"], down=[WEB])
http(f"compression: deflate, {WELCOME}", up=raw("deflate"), down=[WEB])
http(f"compression: identity, {WELCOME}", up=[f"{WEB}/gzip"], down=raw("deflate"))
http("compression: gzip", up=raw("gzip-megabyte"), down=raw("gzip-cut"))
http("compression: gzip, body_size_limit: 100KB", down=raw("gzip-megabyte"))

# HTTP: requests

http("method: HEAD", up=[require(method="HEAD"), f"{WEB}/1024", f"{SECURE}/1024"], down=[require(method="GET")])
http("method: PUT, body: hello", up=[require(base, method="PUT", body="hello") for base in (WEB, SECURE)], down=[require(body="")])
http("method: POST, body_file: body.txt", up=[require(body="hello")], down=[require(body="")], alone=True)
http("headers: {Tag: one, user-agent: me}", up=[require(SECURE, Tag="one"), require(**{"User-Agent": "me"})], down=[require(Tag="")])
http("headers: {Host: other.test}", up=[require(Host="other.test"), f"https://{at.NEEDS_SNI}"], down=[require(Host="web.test")])
for source in ("values: [secret]", "secrets: [secret]", "files: [secret.txt]"):
    http(f"http_headers: {{Tag: {{{source}}}}}", up=[require(Tag="secret")], down=[require(Tag="")], alone=True)
for password in ("password: secret", "password_file: secret.txt"):
    http(f"basic_auth: {{username: user, {password}}}", up=[f"{WEB}/basic", redirect("/basic")])
    http(f"basic_auth: {{username: other, {password}}}", down=[f"{WEB}/basic"])
http("basic_auth: {username_file: user.txt, password: secret}", up=[f"{WEB}/basic"], alone=True)
http("basic_auth: {username_file: body.txt, password: secret}", down=[f"{WEB}/basic"], alone=True)
for token in ("bearer_token: secret", "bearer_token_file: secret.txt", "authorization: {credentials: secret}",
              "authorization: {credentials_file: secret.txt}"):
    http(token, up=[require(Authorization="Bearer secret")], down=[require(Authorization="")])
http("authorization: {type: Key, credentials: a}", up=[require(Authorization="Key a")], down=[require(Authorization="Bearer a")])

# HTTP: redirects

http(up=[redirect("/", 301), redirect("../../fine", 303), redirect("//other.test/"), redirect("https://other.test"), f"{WEB}/app/hops/10"],
     down=[redirect("/500"), redirect("http://missing.test"), redirect(f"https://{at.EXPIRED}"), f"{WEB}/app/hops/11"])
http(up=[redirect(require("", Cookie="a=1"), cookie="a=1; Path=/")],
     down=[redirect(require("", Cookie="a=1"), cookie="a=1; Path=/elsewhere"),
           redirect(require("http://other.test", Cookie="a=1"), cookie="a=1; Path=/")])
http("method: POST, body: hello", up=[redirect(require("", method="GET", body="")), redirect(require("", body="hello"), 307)])
for spelling in ("follow_redirects: false", "no_follow_redirects: true"):
    http(spelling, down=[redirect("/")])
    http(f"{spelling}, valid_status_codes: [302]", up=[redirect("/500")])

# HTTP: proxies. Only they reach guarded.test.

BEHIND_PROXY = ["http://guarded.test", "https://guarded.test"]
for scheme, address in {"http": at.PROXY, "socks5": at.SOCKS}.items():
    http(f"proxy_url: '{scheme}://user:secret@{address}'", up=BEHIND_PROXY, down=["hidden.test", f"https://{at.EXPIRED}"])
    http(f"proxy_url: '{scheme}://user:wrong@{address}'", down=[WEB, SECURE])
http(f"proxy_url: 'http://{at.CLOSED}'", down=[WEB])
PROXY = f"proxy_url: 'http://user:secret@{at.PROXY}'"
http(f"{PROXY}, skip_resolve_phase_with_proxy: true", up=["hidden.test"], down=["https://missing.test"])
http(f"{PROXY}, no_proxy: '10.9.0.0/24'", up=[WEB], down=[at.GUARDED], alone=True)
http(f"{PROXY}, no_proxy: guarded.test, skip_resolve_phase_with_proxy: true", up=[at.GUARDED], down=["guarded.test"], alone=True)
http("proxy_from_environment: true", up=["http://guarded.test"], down=["https://guarded.test"], alone=True)
http(f"proxy_url: 'http://{at.PROXY}', proxy_connect_header: {{Proxy-Authorization: [Basic dXNlcjpzZWNyZXQ=]}}",
     up=["https://guarded.test"], down=["http://guarded.test"])

# TCP

tcp(up=[at.SILENT, "[::1]:80"], down=[at.CLOSED, "missing.test:80"], hangs=[f"{at.BLACK_HOLE}:80"])
tcp(r"query_response: [{expect: '^SSH-2\.0-.*2$'}]", up=[at.SSH], down=[at.BINARY], hangs=[at.SILENT])
tcp("tls: true, query_response: [{expect: ^+READY}]", up=[at.MAILBOX], down=[at.SSH])
CHAT = "query_response: [{send: HELLO watcher}, {expect: 'TOKEN (?P<token>.+)', send: 'ECHO %s'}, {expect: ^WELCOME}]"
tcp(CHAT % "${1}", up=[at.CHAT])
tcp(CHAT % "$token", up=[at.CHAT])
tcp(CHAT % "${2}", down=[at.CHAT])
STARTTLS = (r'query_response: [{expect: ^220, send: "EHLO watcher.test\r"}, {expect: "^250 ", send: "STARTTLS\r"}, {expect: ^220}, '
            r'{starttls: true}, {send: "QUIT\r"}, {expect: ^221}]')
tcp(STARTTLS, up=[at.SMTP], down=[at.PRIVATE_SMTP])
tcp(STARTTLS + ", tls_config: {ca_file: private-ca.pem}", up=[at.PRIVATE_SMTP], down=[at.SMTP])
tcp(r'query_response: [{expect_bytes: "\0\x01S"}]', up=[at.BINARY], down=[at.SSH], alone=True)
tcp("query_response: [{expect: '^SSH-2.0-(.+)', labels: [{name: software, value: '${1}'}]}]", up=[at.SSH], down=[at.BINARY], alone=True)

# ICMP

icmp(up=["web.test", "::1", "::ffff:127.0.0.1"], down=["missing.test"], hangs=[at.BLACK_HOLE])
icmp("preferred_ip_protocol: ip4, ip_protocol_fallback: false, source_ip_address: '::ffff:127.0.0.1'", up=["::ffff:127.0.0.1"])
icmp("ttl: 5", up=[at.NEEDS_TTL_5])
icmp("ttl: 4", hangs=[at.NEEDS_TTL_5])
icmp("payload_size: 1000", up=[at.NEEDS_1000_BYTES])
icmp("payload_size: 2000", up=[at.BEHIND_MTU_1500], hangs=[at.NEEDS_1000_BYTES])
icmp("payload_size: 1472, dont_fragment: true", up=[at.BEHIND_MTU_1500])
icmp("payload_size: 1473, dont_fragment: true", down=[at.BEHIND_MTU_1500])

# DNS

QUERY, RESOLVER = "query_name: web.test, query_type: A", ["10.9.0.1"]
dns(QUERY, up=["web.test", "[::1]:53"], down=[at.CLOSED, "missing.test", at.NO_RECURSION], hangs=[at.BLACK_HOLE])
dns("query_name: web.test", up=RESOLVER)
dns("query_name: missing.test", down=RESOLVER)
dns("query_name: missing.test, valid_rcodes: [SERVFAIL, NXDOMAIN]", up=RESOLVER, down=[at.NO_RECURSION])
dns(f"{QUERY}, recursion_desired: false", up=[at.NO_RECURSION])
dns(f"{QUERY}, transport_protocol: tcp", up=RESOLVER, down=[at.NO_RECURSION, at.SSH], hangs=[at.SILENT])
OVER_TLS = f"{QUERY}, transport_protocol: tcp, dns_over_tls: true"
dns(OVER_TLS, up=["web.test"], down=[at.PRIVATE_DNS_TLS, "stranger.test"])
dns(OVER_TLS + ", tls_config: {ca_file: private-ca.pem}", up=[at.PRIVATE_DNS_TLS], down=[at.DNS_TLS])
VERSION = "query_name: version.bind, query_type: TXT, validate_answer_rrs: {fail_if_not_matches_regexp: [CH.TXT..dnsmasq]}"
dns(f"{VERSION}, query_class: CH", up=RESOLVER)
dns(f"{VERSION}, query_class: IN", down=RESOLVER)
for name, kind, data in [
    ("six.test", "AAAA", "::1"), ("alias.test", "CNAME", "web.test."), ("mail.test", "MX", "10 web.test."),
    ("_db._tcp.web.test", "SRV", "1 2 5432 web.test."), ("text.test", "TXT", '"v=spf1 -all" "second"'),
    ("web.test", "CAA", '0 issue "ca.test"'), ("4.0.9.10.in-addr.arpa", "PTR", "guarded.test."), ("shop.test", "NS", "ns.shop.test."),
    ("shop.test", "SOA", "ns.shop.test. admin.shop.test. 2024 1200 180 1209600 600"),
]:
    record = rf"^{name}\.\t\d+\tIN\t{kind}\t\Q{data}\E$"
    dns(f"query_name: {name}, query_type: {kind}, validate_answer_rrs: {{fail_if_none_matches_regexp: ['{record}']}}", up=RESOLVER)
# Whether each rule passes when its regexp matches all records, one of two, and none, and when there are no records.
# blackbox_exporter's fail_if_all_match_regexp does the opposite of its name.
RULES = {"matches": (0, 0, 1, 1), "all_match": (1, 0, 0, 1), "not_matches": (1, 0, 0, 0), "none_matches": (1, 1, 0, 0)}
for rule, results in RULES.items():
    every, some, none, empty = ("up" if result else "down" for result in results)
    for section, question, server, outcomes in [
        ("answer", "pair.test, query_type: A", RESOLVER, {"pair": every, "198.51": some, "never": none}),
        ("answer", "pair.test, query_type: MX", RESOLVER, {"pair": empty}),
        ("authority", "www.shop.test, query_type: A", [at.AUTHORITATIVE], {"NS.ns.shop": every, "www": none}),
        ("additional", "mail.test, query_type: MX", RESOLVER, {"10.9.0.1": every, "MX": none}),
    ]:
        for pattern, outcome in outcomes.items():
            dns(f"query_name: {question}, validate_{section}_rrs: {{fail_if_{rule}_regexp: ['{pattern}']}}", **{outcome: server})

# gRPC

grpc(up=[at.GRPC], down=[at.CLOSED, at.GRPC_TLS, "web.test:80", "missing.test:1"])
grpc(hangs=[at.SILENT], alone=True)  # blackbox_exporter 0.23 ignores the timeout, and fails after 20 s.
grpc("service: orders", up=[at.GRPC])
for service in ("billing", "starting", "missing", "private"):
    grpc(f"service: {service}", down=[at.GRPC])
grpc("service: private, metadata: {token: [secret]}", up=[at.GRPC], alone=True)
grpc("service: private, metadata: {token: [wrong]}", down=[at.GRPC], alone=True)
grpc("tls: true", up=[at.GRPC_TLS], down=[at.GRPC, at.PRIVATE_GRPC_TLS, "web.test:443"])
grpc("tls: true, tls_config: {ca_file: private-ca.pem}", up=[at.PRIVATE_GRPC_TLS], down=[at.GRPC_TLS])

# Options that the probers share

for options, up, down in [
    ("", ["10.9.0.1:443", at.INTERMEDIATE, at.TLS12, at.TLS13],
     [at.PRIVATE_CA, at.EXPIRED, at.NEEDS_SNI, at.TLS10, "stranger.test:443", "127.0.0.1:443", "web.test:80"]),
    ("insecure_skip_verify: true", [at.PRIVATE_CA, at.EXPIRED, "stranger.test:443"], [at.TLS10]),
    ("ca_file: private-ca.pem", [at.PRIVATE_CA], ["web.test:443"]),
    ("server_name: other.test", [at.NEEDS_SNI, "127.0.0.1:443"], []),
    ("server_name: stranger.test", [], ["web.test:443"]),
    ("min_version: TLS10", [at.TLS10], []),
    ("min_version: TLS13", [at.TLS13], [at.TLS12]),
    ("max_version: TLS12", [at.TLS12], [at.TLS13]),
]:
    tcp(f"tls: true, tls_config: {{{options}}}", up, down)
    http(f"tls_config: {{{options}}}", [f"https://{target}" for target in up], [f"https://{target}" for target in down])
http("tls_config: {cert_file: private.pem, key_file: key.pem}", up=[f"https://{at.NEEDS_CERTIFICATE}"])
http("tls_config: {cert_file: good.pem, key_file: key.pem}", down=[f"https://{at.NEEDS_CERTIFICATE}"])
http("tls_config: {ca: <ca.pem>, cert: <private.pem>, key: <key.pem>}", up=[f"https://{at.NEEDS_CERTIFICATE}"], alone=True)
http("tls_config: {ca: <private-ca.pem>}", up=[f"https://{at.PRIVATE_CA}"], down=[SECURE], alone=True)

for prober in (http, tcp):
    prober(up=[at.ONLY_IPV6], down=[at.ONLY_IPV4])
    prober("preferred_ip_protocol: ip4", up=[at.ONLY_IPV4], down=[at.ONLY_IPV6])
for prober, options, port in [(http, "", ""), (tcp, "", ":80"), (icmp, "", ""), (dns, f"{QUERY}, ", ""), (grpc, "", ":50051")]:
    four, six = [f"web.test{port}"], [f"six.test{port}"]
    prober(f"{options}preferred_ip_protocol: ip4", up=six)
    prober(f"{options}preferred_ip_protocol: ip4, ip_protocol_fallback: false", up=four, down=six)
    prober(f"{options}preferred_ip_protocol: ip6, ip_protocol_fallback: false", up=six, down=four)
    if prober in (tcp, icmp, dns):
        prober(f"{options}source_ip_address: {at.ALLOWED_SOURCE}", up=[at.GUARDED + port])
        prober(f"{options}source_ip_address: 10.9.0.1", hangs=[at.GUARDED + port])
