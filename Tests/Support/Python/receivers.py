"""Stand-ins for the services behind `--notify`. Each refuses what its service's documentation does not allow."""

import base64
import email
import email.policy
import http.server
import json
import re
import socketserver
import ssl
import time
import urllib.parse
from dataclasses import dataclass
from datetime import UTC, datetime, timedelta
from ipaddress import ip_address

from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec

from programs import HOST, serve

TOKEN, CHAT, KEY = "123456:s3cret-_A", -1001234567890, "s3cret" + "0" * 26
USER, PASSWORD = "pager@shop.example", "s3cret ü:/?#@%\"'\\{{"


@dataclass
class Message:
    """What a person sees, and the request as it came."""

    title: str
    text: str
    raw: object


def units(text):
    """The strictest count of characters."""
    return len(text.encode("utf-16-le")) // 2


def without_markdown(text):
    """Removes the escapes. Markup that would take effect is an error."""
    bare = re.sub(r"\\[^\w\s]|\\_|https?://[^\s<]+|(?<=[A-Za-z0-9])_(?=[A-Za-z0-9])", "x", text)
    assert not re.search(r"(?m)[*_`]|~~|\|\||^ *[#>-]|\]\(", bare), f"markup in {text!r}"
    return re.sub(r"(https?://[^\s<]+)|\\([^\w\s]|_)", r"\1\2", text)


def slack(request, body):
    (one,) = body["attachments"]
    assert len(one["text"]) <= 8_000 and not body.get("link_names") and not {"text", "fallback"} & {*one["mrkdwn_in"]}
    assert one["fallback"] == one["title"], "phones show the fallback"
    return Message(one["title"], one["text"], body), 200, b"ok"


def discord(request, body):
    (one,) = body["embeds"]
    assert not body["content"] and 0 < units(one["title"]) <= 256 and units(one["description"]) <= 4_096
    return Message(without_markdown(one["title"]), without_markdown(one["description"]), body), 204, b""


def telegram(request, body):
    assert request.path == f"/telegram/bot{TOKEN}/sendMessage" and int(body["chat_id"]) == CHAT
    assert not body.get("parse_mode") and 0 < units(body["text"]) <= 4_096
    result = {"ok": True, "result": {"message_id": 1, "chat": {"id": CHAT}}}
    return Message(*body["text"].split("\n", 1), body), 200, json.dumps(result).encode()


def pagerduty(request, body):
    payload = body["payload"]
    assert request.path == "/pagerduty/v2/enqueue" and body["routing_key"] == KEY and int(request.headers["Content-Length"]) <= 512_000
    assert body["event_action"] in ("trigger", "resolve") and 0 < len(body["dedup_key"]) <= 255
    assert 0 < len(payload["summary"]) <= 1_024 and payload["source"] and payload["severity"] in ("critical", "error", "warning", "info")
    return Message(payload["summary"], payload["custom_details"]["firing"].lstrip("\t"), body), 202, b'{"status":"success"}'


def ntfy(request, body):
    url = urllib.parse.urlsplit(request.path)
    query = dict(urllib.parse.parse_qsl(url.query))
    assert url.path == "/ntfy/pages" and query["tpl"] == "1" and int(request.headers["Content-Length"]) <= 32_768
    title, text = (body["embeds"][0][re.fullmatch(r"\{\{\(index \.embeds 0\)\.(\w+)\}\}", query[name])[1]] for name in "tm")
    assert len(text.encode()) <= 4_096
    return Message(title, text, query | {"authorization": request.headers["Authorization"]}), 200, b"{}"


def teams(request, body):
    (card,) = body["attachments"]
    assert body["type"] == "message" and card["contentType"] == "application/vnd.microsoft.card.adaptive"
    assert card["content"]["type"] == "AdaptiveCard" and int(request.headers["Content-Length"]) <= 28_000
    return Message(*(without_markdown(block["text"]) for block in card["content"]["body"]), body), 202, b""


def webhook(request, body):
    assert body["version"] == "4" and int(request.headers["Content-Length"]) <= 100_000
    return Message("", "", body), 200, b""


def switch(request, body):
    return Message("", "", body), 200, b"OK"


def fault(failing, name):
    """The status with which a service refuses now, or None. `failing` has a status, "once", "blip", "slow", or "hang" while it stays."""
    for _ in range(900):
        if failing.get(name) != "hang":
            break
        time.sleep(1)
    status = failing.get(name)
    if status == "slow":
        return time.sleep(3)
    if status in ("once", "blip"):
        return {"once": 429, "blip": 503}[status] if failing.pop(name, None) else None
    return status


class Services(http.server.ThreadingHTTPServer):
    """Each at `/NAME`. One that has a status in `failing` responds with that, and redirects to a page that takes anything."""

    CHECKS = {check.__name__: check for check in [slack, discord, telegram, pagerduty, ntfy, teams, webhook, switch]}

    class Handler(http.server.BaseHTTPRequestHandler):
        def do_POST(self):
            name, data = re.match(r"/(\w+)", self.path)[1], self.rfile.read(int(self.headers["Content-Length"]))
            if status := fault(self.server.failing, name):
                return self.respond(status, json.dumps({"ok": False, "error_code": status}).encode())
            try:
                assert self.headers["Content-Type"] == "application/json"
                message, status, response = Services.CHECKS[name](self, json.loads(data))
            except Exception as error:
                self.server.refusals.append(f"{name}: {error!r} in {data[:6_000]}")
                return self.respond(400, b"")
            self.server.messages[name].append(message)
            self.respond(status, response)

        def do_GET(self):
            self.respond(200, b"ok" if "slack" in self.path else b'{"ok":true,"result":{"message_id":1,"chat":{"id":1}}}')

        def respond(self, status, body):
            self.send_response_only(status)
            self.send_header("Location", f"{self.path.partition('?')[0]}/moved")
            self.send_header("Content-Length", str(len(body)))
            self.end_headers()
            self.wfile.write(body)

    def __init__(self, stack):
        super().__init__((HOST, 0), self.Handler)
        self.messages, self.refusals, self.failing = {name: [] for name in self.CHECKS}, [], {}
        self.url = "http://{}:{}".format(*serve(stack, self).server_address)

    def notify(self, name):
        """The value of `--notify`."""
        rest = {"telegram": f"/bot{TOKEN}/sendMessage?chat_id={CHAT}", "pagerduty": f"/v2/enqueue?routing_key={KEY}",
                "ntfy": "/pages?priority=5"}
        url = self.url.replace("//", "//:tk_s3cret@") if name == "ntfy" else self.url
        return f"{name}+{url}/{name}{rest.get(name, '')}"


class MailServer(socketserver.ThreadingTCPServer):
    """Takes mail only with TLS and after a login, unless `mechanism` is None. On port 465 it begins with TLS. Trust `authority`."""

    allow_reuse_address = True

    class Session(socketserver.BaseRequestHandler):
        def handle(self):
            self.lines, self.is_secure, self.is_known = self.request.makefile("rb"), False, not self.server.mechanism
            self.recipients = []
            if fault(self.server.failing, "mail"):
                return self.say("421 not now")
            if self.server.server_address[1] == 465:
                self.secure()
            self.say("220 stand-in")
            for _ in range(100):
                command, _, rest = self.hear().partition(" ")
                if command in ("", "QUIT"):
                    break
                self.say(self.obey(command, rest))
            self.say("221 bye")
            self.request.close()

        def obey(self, command, rest):
            if command in ("EHLO", "HELO"):
                self.server.greetings.add(rest)
                if "." not in rest:
                    return "504 give a full name"
            if command == "RCPT" and "<gone@" in rest:
                return "550 no such user"
            if command == "EHLO" and self.server.mechanism:
                return "250-stand-in\r\n250 " + (f"AUTH {self.server.mechanism}" if self.is_secure else "STARTTLS")
            if command == "STARTTLS":
                self.say("220 go on")
                self.secure()
                return self.obey(*self.hear().split(" "))
            if command == "AUTH" and self.is_secure:
                self.is_known = self.login(rest) == [USER, PASSWORD]
                return "235 welcome" if self.is_known else "535 wrong password"
            if not self.is_known:
                return "530 log in first"
            if command == "RCPT":
                self.recipients.append(re.search("<(.*)>", rest)[1])
            return self.take_mail() if command == "DATA" else "250 ok"

        def login(self, words):
            if words.startswith("PLAIN "):
                return base64.b64decode(words[6:]).decode().split("\0")[1:]
            replies = []
            for question in [b"Username:", b"Password:"]:
                self.say("334 " + base64.b64encode(question).decode())
                replies.append(base64.b64decode(self.hear()).decode())
            return replies

        def take_mail(self):
            self.say("354 go on")
            lines = [line.removeprefix(b".") for line in iter(lambda: self.lines.readline() or b".\r\n", b".\r\n")]
            if any(len(line) > 1_000 or not line.isascii() for line in lines):
                self.server.refusals.append(f"mail: a line is too long, or not ASCII: {lines}")
                return "554 refused"
            mail = email.message_from_bytes(b"".join(lines), policy=email.policy.default)
            (part,) = mail.iter_parts()
            envelope = {"from": mail["From"], "to": self.recipients, "type": part.get_content_type()}
            self.server.messages.append(Message(str(mail["Subject"]), part.get_content().replace("\r\n", "\n"), envelope))
            return "250 queued"

        def secure(self):
            self.request, self.is_secure = self.server.context.wrap_socket(self.request, server_side=True), True
            self.lines = self.request.makefile("rb")

        def hear(self):
            return self.lines.readline().decode().rstrip("\r\n")

        def say(self, line):
            self.request.sendall(line.encode() + b"\r\n")

    def __init__(self, stack, directory, mechanism="PLAIN", port=0):
        super().__init__((HOST, port), self.Session)
        self.mechanism, self.messages, self.refusals, self.authority = mechanism, [], [], directory / "mail.pem"
        self.failing, self.greetings = {}, set()
        if not self.authority.exists():
            self.authority.write_bytes(self_signed(HOST))
        self.context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        self.context.load_cert_chain(self.authority)
        self.address = "{}:{}".format(*serve(stack, self).server_address)

    def notify(self, password=PASSWORD):
        return f"smtp://{USER}:{urllib.parse.quote(password, safe='')}@{self.address}?to=ann+pager@shop.example,bob@shop.example"


def self_signed(host):
    """A certificate and its key, in PEM."""
    key, name, now = ec.generate_private_key(ec.SECP256R1()), x509.Name.from_rfc4514_string("CN=mail"), datetime.now(UTC)
    builder = x509.CertificateBuilder(name, name, key.public_key(), 1, now - timedelta(days=1), now + timedelta(days=1))
    certificate = builder.add_extension(x509.SubjectAlternativeName([x509.IPAddress(ip_address(host))]), False).sign(key, hashes.SHA256())
    pem = serialization.Encoding.PEM
    return certificate.public_bytes(pem) + key.private_bytes(pem, serialization.PrivateFormat.PKCS8, serialization.NoEncryption())
