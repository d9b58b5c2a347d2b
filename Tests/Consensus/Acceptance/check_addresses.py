"""Machines join with wrong addresses, are renamed or reinstalled, and the advice is followed. For `make test-repairs`."""

import json
import re
import shutil
import subprocess
from collections.abc import Callable
from contextlib import ExitStack
from pathlib import Path

import pytest
from alertmanagers import Alertmanager
from network import Host, Network, ip
from programs import Cluster, eventually, start

TARGET = "127.0.0.1:9"
WITH_AND_WITHOUT_TLS = pytest.mark.parametrize("has_tls", [True, False], ids=["tls", "plain"])


class Machines(Cluster):
    """Three machines with their own host names, which only a shared hosts file resolves. `a` runs, and has a target."""

    def __init__(self, stack: ExitStack, directory: Path, binary: Path, has_tls: bool, *flags: str) -> None:
        super().__init__(stack, directory, binary, "--web.listen-address=:10310", names="")
        network = Network(stack, directory)
        self.has_tls: bool = has_tls
        self.hosts: dict[str, Host] = {name: Host(stack, network, number) for number, name in enumerate("abc", 1)}
        self.host_names: dict[str, str] = {name: name for name in "abc"}
        self.listening: dict[str, str] = dict.fromkeys("abc", ":10311")
        self.web = {name: f"{host.address}:10310" for name, host in self.hosts.items()}
        (directory / "nsswitch.conf").write_text("hosts: files\n")
        for words in [["create-authority"], *(["issue", name] for name in "abc")]:
            subprocess.run([binary, "certificates", *words, "--folder=ca"], cwd=directory, check=True, capture_output=True)
        self.resolve("a", "b", "c")
        self.start("a", *flags)
        (directory / "list.json").write_text(json.dumps([{"targets": [TARGET], "labels": {"module": "tcp_connect"}}]))
        self.succeed("watch", "apply", "list.json")

    def resolve(self, *names: str) -> None:
        """Only these names exist, each for the machine of its first letter."""
        (self.directory / "hosts").write_text("".join(f"{self.hosts[name[0]].address} {name}\n" for name in names))

    def start(self, name: str, *flags: str) -> None:
        if name in self.running:
            self.kill(name)
        tls = [f"--cluster.tls-certificate=ca/{name}.pem", f"--cluster.tls-key=ca/{name}.key", "--cluster.tls-authority=ca/authority.pem"]
        script = 'hostname "$0" && mount --bind nsswitch.conf /etc/nsswitch.conf && exec "$@"'
        self.running[name] = start(
            self.stack, self.directory, name, *self.hosts[name].launcher, "unshare", "--uts", "sh", "-c", script, self.host_names[name],
            *self.command, f"--cluster.member={name}", f"--storage.path={name}", f"--admin.socket={name}.socket", *flags,
            f"--cluster.listen-address={self.listening[name]}", *(tls if self.has_tls else ["--cluster.allow-plaintext"]))

    def status(self, name: str = "a") -> dict:
        return json.loads(self.get("/api/v1/status", name))

    def stored(self, key: str, name: str = "a") -> dict[str, str]:
        return {member["member"]: member[key] for member in self.status(name)["members"]}

    def join(self, names: str) -> None:
        for name in names:
            self.start(name, "--cluster.join=a:10311")
            self.await_vote(name)

    def await_vote(self, name: str, asked: str = "a") -> None:
        if not self.has_tls:
            self.succeed("members", "promote", name, name=asked)
        until(lambda: self.stored("role", asked).get(name) == "voter")

    def says(self, name: str, words: str) -> str:
        def check() -> str:
            output = " ".join(self.run("status", name=name).stdout.split())
            assert words in output, output
            return output
        return eventually(check, seconds=60, pause=1)

    def stale(self) -> list[str]:
        return [finding["subject"] for finding in self.status().get("findings", []) if finding["kind"] == "address_stale"]

    def pass_rounds(self, count: int, name: str = "a") -> None:
        goal = self.status(name)["applied_index"] + count
        until(lambda: self.status(name)["applied_index"] >= goal)

    def expect_whole(self) -> None:
        def is_whole(name: str) -> bool:
            status = self.status(name)
            return status["ready"] and [peer["link_up"] for peer in status["peers"]] == [True] * 2 and list(self.targets(name)) == [TARGET]
        until(lambda: all(map(is_whole, "abc")) and self.status(self.leader())["failure_tolerance"] == 1)

    def discovered(self, name: str = "a") -> list[str]:
        return sorted(target for group in json.loads(self.get("/http_sd", name)) for target in group["targets"])

    def expect_links(self, *hosts: str) -> None:
        """Each node gives these hosts for `a`, `b` and `c`."""
        def check() -> None:
            for name, host in zip("abc", hosts, strict=True):
                assert self.discovered(name) == sorted(f"{one}:10310" for one in hosts)
                assert self.stored("web_url", name) == {member: f"http://{one}:10310" for member, one in zip("abc", hosts, strict=True)}
                assert self.status(name)["node"]["web_url"] == f"http://{host}:10310"
        # A URL leaves a stored name only after two minutes.
        eventually(check, seconds=240, pause=1)

    def rename_in_turn(self) -> None:
        """The old names outlast the restarts, as in a cache."""
        self.resolve("a", "b", "c", "a2", "b2", "c2")
        for name in "abc":
            self.host_names[name] = f"{name}2"
            self.start(name)
            self.expect_whole()
        self.resolve("a2", "b2", "c2")

    def restart_together(self) -> None:
        for name in "abc":
            self.kill(name)
        for name in "abc":
            self.start(name)

    def advertise_in_turn(self) -> None:
        for name in "bca":
            self.start(name, f"--cluster.advertise-address={name}2:10311")
            until(lambda name=name: self.stored("address", name)[name] == f"{name}2:10311")


def until(condition: Callable[[], bool]) -> None:
    def check() -> None:
        assert condition()
    eventually(check)


@pytest.fixture
def machines(cleanup: ExitStack, tmp_path: Path, binary: Path) -> Callable[..., Machines]:
    return lambda has_tls, *flags: Machines(cleanup, tmp_path, binary, has_tls, *flags)


@WITH_AND_WITHOUT_TLS
def test_a_join_with_a_wrong_address(machines: Callable, has_tls: bool) -> None:
    site = machines(has_tls)
    site.join("b")
    site.succeed("transfer-leadership", "--to=a")
    site.start("c", "--cluster.join=b:10311", "--cluster.advertise-address=wrong:10311")
    for name in "ab":
        assert "cannot reach a" not in site.says(name, "The new member c at wrong:10311")
    advice = site.says("c", "cannot reach c at wrong:10311")
    corrected = ["--cluster.join=b:10311", "--cluster.advertise-address=c:10311"]
    site.start("c", *corrected)
    if has_tls:
        assert "--cluster.advertise-address, and restart c" in advice
    else:
        assert "Without a quorum" in site.says("c", "quorum-exporter members remove c")
        site.pass_rounds(4)
        assert site.stored("address")["c"] == "wrong:10311"
        site.succeed("members", "remove", "c")
        site.kill("c")
        shutil.rmtree(site.directory / "c")
        site.start("c", *corrected)
    site.await_vote("c")
    until(lambda: site.stored("address")["c"] == "c:10311")
    site.expect_whole()


@WITH_AND_WITHOUT_TLS
def test_renamed_machines_are_repaired_in_time(machines: Callable, has_tls: bool) -> None:
    site = machines(has_tls)
    site.join("bc")
    site.rename_in_turn()
    for name in "abc":
        advice = site.says("a", f"The stored address of {name} does not work: {name}:10311.")
    site.expect_links("a2", "b2", "c2")
    assert "Make the name resolve" in advice and "--cluster.advertise-address" in advice
    if has_tls:
        site.advertise_in_turn()
    else:
        site.resolve("a", "b", "c", "a2", "b2", "c2")
    site.expect_whole()
    until(lambda: not site.stale())
    site.restart_together()
    site.expect_whole()


def test_renamed_machines_restart_together(machines: Callable) -> None:
    site = machines(True)
    site.join("bc")
    site.rename_in_turn()
    site.restart_together()
    for name in "abc":
        assert "give one of them its old address again" in site.says(name, f"{name} has moved from {name}:10311 to {name}2:10311")
    site.resolve("a", "a2", "b2", "c2")
    site.says("a", "The stored address of b does not work")
    site.expect_whole()
    site.expect_links("a", "b2", "c2")
    site.advertise_in_turn()
    site.expect_whole()


@WITH_AND_WITHOUT_TLS
def test_two_machines_move_together_and_one_of_them_leads(machines: Callable, has_tls: bool) -> None:
    site = machines(has_tls)
    site.join("bc")
    site.expect_whole()
    # The log of a falls behind, so a cannot win the next election.
    site.kill("a")
    site.pass_rounds(4, "b")
    for name in "bc":
        site.kill(name)
    site.resolve("a", "b2", "c2")
    for name in "bc":
        site.start(name, f"--cluster.advertise-address={name}2:10311")
    site.start("a")
    if has_tls:
        site.expect_whole()
        until(lambda: site.stored("address") == {"a": "a:10311", "b": "b2:10311", "c": "c2:10311"})
    else:
        until(lambda: site.status()["ready"])
        site.pass_rounds(8)
        assert site.stored("address") == {name: f"{name}:10311" for name in "abc"}
        assert [peer["link_up"] for peer in site.status("b")["peers"]] == [True, False]


def test_two_members_swap_their_addresses_by_way_of_a_spare_port(machines: Callable) -> None:
    site = machines(True)
    site.join("bc")
    site.expect_whole()
    site.hosts["b"], site.hosts["c"] = site.hosts["c"], site.hosts["b"]
    site.web["b"], site.web["c"] = site.web["c"], site.web["b"]

    def move(port: int, name: str, host: str) -> None:
        site.listening[name] = f":{port}"
        site.start(name, f"--cluster.advertise-address={host}:{port}")
    site.kill("c")
    move(10311, "b", "c")
    move(10311, "c", "b")
    site.says("a", "no leader")
    move(10312, "b", "c")
    until(lambda: site.stored("address") == {"a": "a:10311", "b": "c:10312", "c": "b:10311"})
    site.expect_whole()
    move(10311, "b", "c")
    until(lambda: site.stored("address")["b"] == "c:10311")
    site.expect_whole()


def test_a_listen_address_whose_name_is_a_loopback_address(machines: Callable) -> None:
    site = machines(True)
    site.join("bc")
    site.expect_whole()
    with open(site.directory / "hosts", "a") as hosts:
        hosts.write("127.0.1.1 a.example\n")
    # Only a node without a quorum gives these hints.
    site.kill("c")
    site.listening["a"] = "a.example:10311"
    site.start("a", "--cluster.advertise-address=a:10311")
    assert "may resolve to 127.0.1.1 on its own machine" in site.says("b", "a runs, but refuses connections at a:10311")
    site.listening["a"] = re.search(r"an IP address, such as (\S+:\d+)", site.says("a", "a listens only on 127.0.1.1"))[1]
    site.start("a", "--cluster.advertise-address=a:10311")
    site.start("c")
    site.expect_whole()


def test_listen_addresses_of_ipv4_on_machines_with_names_of_ipv6(machines: Callable) -> None:
    site = machines(True)
    site.join("bc")
    site.expect_whole()
    Path("/proc/sys/net/ipv6/conf/all/forwarding").write_text("1")
    for number, (name, host) in enumerate(site.hosts.items(), 1):
        ip(f"address add fd00:{name}::1/64 dev host{number} nodad")
        host.ip(f"address add fd00:{name}::2/64 dev uplink nodad", f"route add ::/0 via fd00:{name}::1")
    (site.directory / "hosts").write_text("".join(f"fd00:{name}::2 {name}\n" for name in "abc"))
    site.restart_together()
    site.listening["a"] = re.search('Set --cluster.listen-address to "(.*?)" on each node', site.says("a", "a listens only on IPv4"))[1]
    site.start("a")
    advised = re.search('For IPv6, that option must be "(.*?)"', site.says("a", "runs, but refuses connections"))[1]
    for name in "bc":
        site.listening[name] = advised
        site.start(name)
    site.expect_whole()


def replace_c(site: Machines, *flags: str, name: str = "c.example", host: str = "c.example") -> None:
    """The new machine advertises nothing. Only `name` resolves to it, and it is added as `host`."""
    site.join("bc")
    site.kill("c")
    shutil.rmtree(site.directory / "c")
    site.resolve("a", "b", name)
    site.start("c", "--cluster.join=a:10311", *flags)
    site.succeed("members", "replace", "c", f"{host}:10311")
    site.await_vote("c")


@WITH_AND_WITHOUT_TLS
def test_an_operators_address_stays_and_gives_the_url(machines: Callable, has_tls: bool) -> None:
    site = machines(has_tls)
    alertmanager = Alertmanager(site.stack, site.directory / "alertmanager", None, address="10.9.3.1:9093")
    replace_c(site, f"--alert.alertmanager={alertmanager.url}")
    for leader in "abc":
        site.succeed("transfer-leadership", f"--to={leader}")
        site.pass_rounds(8)
        assert site.stored("address")["c"] == "c.example:10311" and not site.stale()
        assert '"c.example:10310"' in site.get("/http_sd")
    assert "//c:10310" not in site.get("/metrics", "c")
    until(lambda: "http://c.example:10310" in json.dumps(alertmanager.alerts("QuorumLeaderAlive")))
    site.kill("a")
    site.kill("b")
    assert "has moved" not in site.says("c", "There is no leader")


@WITH_AND_WITHOUT_TLS
def test_a_machine_that_was_added_by_ip_address_gets_a_new_lease(machines: Callable, has_tls: bool) -> None:
    site = machines(has_tls)
    machine = site.hosts["c"]
    first = machine.address
    replace_c(site, name="c", host=first)
    site.expect_links("a", "b", first)

    def lease(address: str) -> None:
        machine.ip("address flush dev uplink", f"address add {address}/24 dev uplink", f"route add default via {machine.router}")
        machine.address, site.web["c"] = address, f"{address}:10310"
        site.resolve("a", "b", "c")
    lease("10.9.3.7")
    site.expect_links("a", "b", "c")
    site.expect_whole()
    site.says("a", f"The stored address of c does not work: {first}:10311.")
    # The label `instance` stays through a restart, and while c leads.
    site.start("c")
    for leader in "abc":
        site.succeed("transfer-leadership", f"--to={leader}")
        for _ in range(4):
            site.pass_rounds(1)
            assert "c:10310" in site.discovered()
    lease(first)
    site.expect_links("a", "b", first)
    until(lambda: not site.stale())


@pytest.mark.parametrize("flag, url", [("--web.external-url=http://c:10310", "http://c:10310"),
                                       ("--web.config.file=web.yml", "https://c:10310")], ids=["given", "certified"])
def test_a_url_that_may_be_meant_stays(machines: Callable, flag: str, url: str) -> None:
    site = machines(True)
    (site.directory / "web.yml").write_text("tls_server_config: {cert_file: ca/c.pem, key_file: ca/c.key}")
    replace_c(site, flag)
    site.pass_rounds(4)
    assert site.stored("web_url")["c"] == url


@WITH_AND_WITHOUT_TLS
def test_the_only_initial_member_is_reinstalled(machines: Callable, has_tls: bool) -> None:
    flags = ["--cluster.initial-members=a=a:10311", "--cluster.join=a:10311,b:10311,c:10311"]
    site = machines(has_tls, flags[0])
    site.join("bc")
    site.succeed("transfer-leadership", "--to=b")
    site.kill("a")
    shutil.rmtree(site.directory / "a")
    site.start("a", *flags)
    until(lambda: site.status()["members"] or "asking to be added" in site.log("a"))
    assert not site.status()["members"]
    site.says("a", "quorum-exporter members remove a")
    site.succeed("members", "remove", "a", name="b")
    site.await_vote("a", asked="b")
    site.expect_whole()


def test_a_first_start_beside_empty_nodes_bootstraps(machines: Callable) -> None:
    site = machines(True)
    site.kill("a")
    shutil.rmtree(site.directory / "a")
    for name in "bca":
        site.start(name, "--cluster.initial-members=a=a:10311", "--cluster.join=a:10311,b:10311,c:10311")
        eventually(lambda name=name: site.status(name))
    site.succeed("watch", "apply", "list.json")
    site.expect_whole()


def test_restarted_nodes_say_that_a_dead_member_refuses(machines: Callable) -> None:
    site = machines(False)
    site.join("bc")
    site.expect_whole()
    for name in "abc":
        site.kill(name)
    site.start("a")
    site.start("b")

    def reasons() -> list[str]:
        members = json.loads(site.get("/api/v1/view", site.leader()))["members"]
        return [member["reason"] for member in members if (member["member"], member["state"]) == ("c", "down")]
    until(reasons)
    assert eventually(reasons) == ["refused"]
