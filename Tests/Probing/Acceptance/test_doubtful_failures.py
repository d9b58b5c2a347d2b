"""A failure that may concern only the probers is no result, unless the target has been up."""

# A stalled login:
# - A PostgreSQL that stalls in the login is down if it has been up before, and otherwise `unknown`.
#
# The command `probe`:
# - The command has no history. So it says "down" for an IPv6-only site without a route, or for a healthy PgBouncer that does not complete
#   its login. The cluster calls such a target `unknown`, unless it has been up before.

import json
import socket
import socketserver
from contextlib import suppress

from network import Network
from programs import Cluster, eventually, serve

ASKS_FOR_PASSWORD = b"R\0\0\0\x0c\0\0\0\x05salt"
WITHOUT_ROUTE = "2001:db8::1"


def error(code, message):
    body = f"SFATAL\0C{code}\0M{message}\0\0".encode()
    return b"E" + (4 + len(body)).to_bytes(4, "big") + body


NO_ROLE = error("08P01", 'role "quorum_probe" does not exist')
LOGIN_FAILS = error("08P01", "server login has been failing, try again later (server_login_retry)")


class Pooler(socketserver.ThreadingTCPServer):
    """It gives each client the next of its responses, and repeats the last one. An empty response lets the client wait."""

    class Handler(socketserver.StreamRequestHandler):
        def handle(self):
            with suppress(OSError):
                if self.rfile.read(8):
                    self.wfile.write(b"N")
                    self.rfile.read(max(0, int.from_bytes(self.rfile.read(4), "big") - 4))
                    responses = self.server.responses
                    self.wfile.write(responses.pop(0) if len(responses) > 1 else responses[0])
                    self.rfile.read()

    def __init__(self, stack, *responses):
        super().__init__(("127.0.0.1", 0), self.Handler)
        self.responses, self.port = list(responses), self.server_address[1]
        serve(stack, self)


def write_list(directory, targets):
    groups = [{"targets": [address], "labels": {"member": name, "module": module, "__watch_interval__": "1s", "__watch_timeout__": "6s"}}
              for name, (address, module) in targets.items()]
    (directory / "targets.json").write_text(json.dumps(groups))


def test_a_pooler_that_passes_on_each_refusal_stays_up(cleanup, tmp_path, binary):
    """PgBouncer does that if the probes are more than 15 s apart. It then refuses the second connection, or lets it wait."""
    seconds = {"refusing": LOGIN_FAILS, "waiting": b""}
    poolers = {name: Pooler(cleanup, ASKS_FOR_PASSWORD) for name in seconds}
    write_list(tmp_path, {name: (f"127.0.0.1:{pooler.port}", "postgres_ping") for name, pooler in poolers.items()})
    cluster = Cluster(cleanup, tmp_path, binary, "--watch.file=targets.json", names="a")
    cluster.wait_for(dict.fromkeys(poolers, "up"))
    for name, pooler in poolers.items():
        pooler.responses = [NO_ROLE, seconds[name]] * 200

    def has_probed():
        assert len(poolers["waiting"].responses) <= 392
    eventually(has_probed)
    for name in poolers:
        shown = json.loads(cluster.succeed("watch", "show", name, "--json"))
        assert (shown["target"]["state"], shown["history"]["outages"]) == ("up", [])
    poolers["refusing"].responses = [LOGIN_FAILS]
    cluster.wait_for({"refusing": "down", "waiting": "up"})


def test_only_a_target_that_has_been_up_goes_down(cleanup, tmp_path, binary):
    network = Network(cleanup, tmp_path)
    hosts = f"{WITHOUT_ROUTE} six.example both.example moved.example\n127.0.0.1 both.example\n"
    (tmp_path / "hosts").write_text(hosts + "127.0.0.1 moved.example\n")
    healthy, losing = Pooler(cleanup, ASKS_FOR_PASSWORD), Pooler(cleanup, ASKS_FOR_PASSWORD)

    def pooler(*responses):
        return f"127.0.0.1:{Pooler(cleanup, *responses).port}", "postgres_ping"
    unknown = {
        "six-http": ("http://six.example/", "http_2xx"), "six-mysql": ("six.example", "mysql_ping"), "six-ping": ("six.example", "icmp"),
        **{f"six-{number}": (f"[{WITHOUT_ROUTE}]:{number}", "tcp_connect") for number in range(1, 51)},
        "own-pool": pooler(LOGIN_FAILS), "passed-on": pooler(NO_ROLE, LOGIN_FAILS), "waiting": pooler(NO_ROLE, b"")}
    frozen = cleanup.enter_context(socket.create_server(("127.0.0.1", 0)))
    down = {"dead-six": ("[::1]:1", "tcp_connect"), "dead-both": ("both.example:1", "tcp_connect"),
            "frozen": (f"127.0.0.1:{frozen.getsockname()[1]}", "postgres_ping")}
    up = {"pgcat": pooler(error("58000", 'No pool configured for database: "postgres", user: "quorum_probe"')), "refusing": pooler(NO_ROLE)}
    failing = {"moved": (f"moved.example:{healthy.port}", "tcp_connect"), "losing": (f"127.0.0.1:{losing.port}", "postgres_ping")}
    states = dict.fromkeys(unknown, "unknown") | dict.fromkeys(down, "down") | dict.fromkeys(up, "up")
    write_list(tmp_path, unknown | down | up | failing)
    cluster = Cluster(cleanup, tmp_path, binary, "--watch.file=targets.json", launcher=lambda _: network.launcher)
    cluster.wait_for(states | dict.fromkeys(failing, "up"))

    # Both fail during a power cut of the probers, so only the store knows that they were up.
    for name in "abc":
        cluster.kill(name)
    (tmp_path / "hosts").write_text(hosts)
    losing.responses = [LOGIN_FAILS]
    for name in "abc":
        cluster.start(name)
    shown = cluster.wait_for(states | dict.fromkeys(failing, "down"))
    assert (shown["moved"]["reason"], shown["losing"]["reason"]) == ("unreachable", "pooler without a server")

    renamed = {f"new-{name}": target for name, target in failing.items()}
    write_list(tmp_path, unknown | down | up | renamed)
    cluster.wait_for(states | dict.fromkeys(renamed, "down"))

    def names_the_causes():
        status = " ".join(cluster.succeed("status").split())
        for text in ["53 targets stay unknown: the probers have no IPv6 route", "Give the nodes IPv6",
                     "3 targets stay unknown: PostgreSQL or its pooler does not complete the probes' login", "as in docs/databases.md"]:
            assert text in status
    eventually(names_the_causes)
    assert "this node has no IPv6 route" in cluster.wait_for(states | dict.fromkeys(renamed, "down"))["six-http"]["detail"]
