"""What the person on call reads: real nodes and Alertmanager, with the bundled routes, template and chat example.

`-s` prints the messages.
"""

# How names and labels arrive:
# - Names and labels appear as plain text. A space disables their mentions, tags and masked links, as in `@ channel`.
#
# Teams, by Alertmanager's version:
# - Before 0.29, long lines do not wrap.

import contextlib
import http.server
import itertools
import json
import re
import ssl
import subprocess
import threading
from datetime import UTC, datetime, timedelta

import pytest
from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec

from alertmanagers import Alertmanager, Target
from programs import HOST, ROOT, bundled, eventually, serve

OWNER = {'# - {matchers: [team="db"], receiver: db-pager}': '- {matchers: [team="db"], receiver: db-pager}'}
TIME = r"\d{4}-\d\d-\d\d \d\d:\d\d:\d\d UTC"
RACK = ["r7-1", "r7-2", "r7-3", "r7-4"]
NAME = r"\b(?:api-\d|r7-\d|db-\d|Shop|Old)\b"


class Handler(http.server.BaseHTTPRequestHandler):
    def respond(self, status, body=b""):
        with contextlib.suppress(ConnectionError):
            self.send_response_only(status)
            self.end_headers()
            self.wfile.write(body)


class Chat(http.server.HTTPServer):
    """The receivers `pager` and `db-pager`. Each message is its receiver, and its title and text."""

    class Slack(Handler):
        def do_POST(self):
            body = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
            self.server.messages += [(self.path[1:], f"{one['title']}\n{one['text']}") for one in body["attachments"]]
            self.respond(200, b"ok")

    def __init__(self, stack):
        super().__init__((HOST, 0), self.Slack)
        self.messages, self.url = [], "http://{}:{}/".format(*self.server_address)
        serve(stack, self)

    def changes(self):
        """The example of `pager` without its comment signs, and a copy for the owner."""
        example = re.search(r"    # slack_configs:\n(    #  .*\n)+", bundled("rules/alertmanager.example.yml", {}))[0]
        filled = example.replace("    # ", "    ")
        pager, owner = (filled.replace("https://…", self.url + name) for name in ["pager", "db-pager"])
        return OWNER | {example: f"{pager}  - name: db-pager\n{owner}"}

    def expect(self, *lines, receiver="pager"):
        """Waits for a message whose lines, without the links, match these patterns."""
        def check():
            texts = ["\n".join(words(text)) for to, text in self.messages if to == receiver]
            assert any(re.fullmatch("\n".join(lines), text) for text in texts), "\n\n".join(texts)
        eventually(check, pause=0.1)


def words(message):
    return [line for line in message.splitlines() if line and not line.startswith(("Details: ", "All of them: ", "What to do: "))]


def any_order(patterns, separator):
    """The newest comes first, and targets that die together can be a second apart."""
    return "(" + "|".join(map(separator.join, itertools.permutations(patterns))) + ")"


class Website(http.server.ThreadingHTTPServer):
    """Responds with `status`, and not at all while `power` is cleared."""

    class Page(Handler):
        def do_GET(self):
            self.server.power.wait(10)
            self.respond(self.server.status)

    def __init__(self, stack):
        super().__init__((HOST, 0), self.Page)
        self.status, self.power, self.address = 200, threading.Event(), "{}:{}".format(*self.server_address)
        self.power.set()
        serve(stack, self)


def expired_site(stack, directory, age):
    key, name, now = ec.generate_private_key(ec.SECP256R1()), x509.Name.from_rfc4514_string("CN=old"), datetime.now(UTC)
    certificate = x509.CertificateBuilder(name, name, key.public_key(), 1, now - timedelta(days=90), now - age).sign(key, hashes.SHA256())
    pem = serialization.Encoding.PEM
    (directory / "old.pem").write_bytes(
        certificate.public_bytes(pem) + key.private_bytes(pem, serialization.PrivateFormat.PKCS8, serialization.NoEncryption()))
    context, server = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER), http.server.HTTPServer((HOST, 0), Handler)
    context.load_cert_chain(directory / "old.pem")
    server.socket = context.wrap_socket(server.socket, server_side=True)
    return "https://{}:{}/".format(*serve(stack, server).server_address)


def test_a_deploy_a_rack_and_a_failing_website_overlap(cleanup, tmp_path, start_cluster):
    chat, shop, rack = Chat(cleanup), Website(cleanup), Website(cleanup)
    services = {f"api-{number}": Target(cleanup) for number in range(1, 10)} | {f"www-{number}": Target(cleanup) for number in range(1, 10)}
    old = expired_site(cleanup, tmp_path, timedelta(minutes=5))
    tcp = [(one.address, {"member": name} | ({"switch": "sw1"} if "api" in name else {})) for name, one in services.items()]
    web = [(f"http://{shop.address}/", {"member": "shop", "quorum_title": "Shop"}), (old, {"member": "Old", "team": "db"})]
    web += [(f"http://{rack.address}/{name}", {"member": name, "rack": "r7"}) for name in RACK]
    web += [(f"http://{rack.address}/db-1", {"member": "db-1", "rack": "r7", "team": "db"})]
    for kind, targets in [("tcp", tcp), ("http", web)]:
        (tmp_path / f"{kind}.json").write_text(json.dumps([{"targets": [address], "labels": labels} for address, labels in targets]))
    hurried = {"group_wait: 7s": "group_wait: 1s", "group_interval: 1m": "group_interval: 2s"}
    alertmanager = Alertmanager(cleanup, tmp_path / "alertmanager", None, hurried | chat.changes())
    cluster = start_cluster("--alert.for=2s", "--watch.interval=1s", "--watch.timeout=2s", "--watch.file=tcp=tcp.json",
                            "--watch.file=http=http.json", f"--alert.alertmanager={alertmanager.url}")
    cluster.wait_for({labels["member"]: "up" for _, labels in tcp + web} | {"Old": "down"})

    def refused(name):
        return f"{name} at {services[name].address} is down: connection refused"

    # The deploy has stopped three of the switch's nine targets.
    for name in ["api-1", "api-2", "api-3"]:
        services[name].kill()
    names = ["api-1", "api-2", "api-3"]
    chat.expect("3 targets are down: " + any_order(names, ", "), any_order([f"{refused(name)}, since {TIME}" for name in names], "\n"),
                "Start the service.", "Shared labels: switch sw1")

    shop.status = 503
    rack.power.clear()
    chat.expect(f"Shop at http://{shop.address}/ is down: it responds with status 503", f"Down since {TIME}",
                "The log of the service says why.")
    for name in ["api-1", "api-2"]:
        services[name].start()
    timed_out = "Check the machine and the network, including a shared uplink of the probers."
    of_rack = [any_order(RACK, ", "), "Cause: the probe timed out",
               f"(Down since|The first is down since {TIME}, the last since) {TIME}",
               timed_out, "All 5 targets in rack r7 are down."]
    chat.expect("5 targets are down, 4 of them in rack r7", *of_rack[:-1], f"{refused('api-3')}, since {TIME}", "Start the service.",
                of_rack[-1] + r"(\napi-\d recovered .*)*")
    chat.expect(f"db-1 at http://{rack.address}/db-1 is down: the probe timed out", f"Down since {TIME}", timed_out,
                of_rack[-1], "Labels: rack r7, team db", receiver="db-pager")

    services["api-3"].start()
    shop.status = 200
    chat.expect("4 targets are down: rack r7", *of_rack, "Shared labels: rack r7",
                rf"(api-[12] recovered .*\n)*api-3 recovered after [^,]+, at {TIME}")
    chat.expect(r"Shop recovered after [^,]+", f"Went down at {TIME}: it responds with status 503", f"Came back at {TIME}")

    cluster.succeed("maintenance", "on", "db-1", "--for", "1h", "--reason", "power supply")
    chat.expect("db-1 is in maintenance, but still down", f"Went down at {TIME}: the probe timed out", receiver="db-pager")
    rack.power.set()

    def recovered():
        lines = [line for _, message in chat.messages for line in set(words(message)) if re.search(r"\b[Rr]ecovered after", line)]
        assert sorted(re.findall(NAME, " ".join(lines))) == sorted(["api-1", "api-2", "api-3", "Shop", *RACK])
    eventually(recovered, pause=0.1)
    chat.expect(rf"Old at {old} is down: its certificate expired \d+ minutes ago", f"Down since {TIME}",
                "Renew it.", "Labels: team db", receiver="db-pager")

    # The updates between those depend on timing. None mixes owners or kinds of failure, or blames the switch.
    shares = [{"Shop"}, {"Old"}, {"db-1"}, {"api-1", "api-2", "api-3", *RACK}]
    for receiver, message in chat.messages:
        print(f"\n[{receiver}] {message}")
        title, *text = words(message)
        starts = re.findall(rf", since ({TIME})", message.partition("\n\n")[0])
        assert starts == sorted(starts, reverse=True), message
        named = set(re.findall(NAME, "\n".join([title, *text])))
        assert named and any(named <= share for share in shares) and (receiver == "db-pager") == (named <= {"Old", "db-1"}), message
        assert "sw1" not in title and "Resolved" not in message, message


def test_the_link_to_a_target_works_without_its_token(cleanup, tmp_path, start_cluster) -> None:
    chat, site = Chat(cleanup), Website(cleanup)
    site.status, name = 503, f"http://{site.address}/?token=s3cret&full=1"
    (tmp_path / "http.json").write_text(json.dumps([{"targets": [name], "labels": {"quorum_title": "Shop"}}]))
    alertmanager = Alertmanager(cleanup, tmp_path / "alertmanager", None, {"group_wait: 7s": "group_wait: 0s"} | chat.changes())
    node = start_cluster("--alert.for=0s", "--watch.interval=200ms", "--watch.file=http=http.json",
                         f"--alert.alertmanager={alertmanager.url}", names="a")
    chat.expect("Shop at .* is down: .*", r"[\s\S]*")
    message = next(text for _, text in chat.messages if text.startswith("Shop"))
    asked = re.search(r"Details: \S+\?target=(\S+)", message)[1]
    assert "s3cret" not in message and json.loads(node.get(f"/api/v1/target?name={asked}"))["target"]["title"] == "Shop"


@pytest.mark.parametrize("part", ["quorum.link", "quorum.text"])
def test_the_template_masks_a_token_in_the_link_of_a_rule(tmp_path, part: str) -> None:
    link = "http://a/?target=http%3A%2F%2Fshop%2F%3Fapi_key%3D{}%26full%3D1"
    alert = {"status": "firing", "labels": {"alertname": "QuorumServerDown", "member": "shop"},
             "annotations": {"summary": "shop is down", "page_url": link.format("s3%2Fcret")}}
    (tmp_path / "data.json").write_text(json.dumps({"alerts": [alert]}))
    command = ["amtool", "template", "render", f"--template.glob={ROOT}/rules/alertmanager.tmpl", f"--template.data={tmp_path}/data.json",
               f'--template.text={{{{ template "{part}" . }}}}']
    assert link.format("xxxxx") in subprocess.check_output(command, text=True)


@pytest.mark.parametrize("reason", ["silent", "unreachable", "refused", "closed", "status 503", "certificate", "name not found"])
def test_both_routes_of_targets_have_the_owners_routes(tmp_path, reason):
    routes = bundled("rules/alertmanager.example.yml", OWNER | {"  - name: nobody\n": "  - name: nobody\n  - name: db-pager\n"})
    (tmp_path / "routes.yml").write_text(routes)
    for labels, receiver in [(["severity=critical"], "pager"), (["severity=warning", "team=db"], "tickets"), (["team=db"], "db-pager")]:
        command = ["amtool", "config", "routes", "test", "--config.file=routes.yml", "--tree", f"--verify.receivers={receiver}",
                   "alertname=QuorumServerDown", f'reason="{reason}"', *labels]
        tree = subprocess.run(command, cwd=tmp_path, check=True, capture_output=True, text=True).stdout
        assert ("QuorumMostServersDown" in tree) == (reason in ["silent", "unreachable", "refused", "closed"])
