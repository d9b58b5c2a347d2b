"""Real nodes whose stores go back, as after a restored backup or a power cut."""

import json
import os
import shutil
import signal
import subprocess

from programs import Cluster, eventually, free_addresses


class Restorable(Cluster):
    """`a` leads at first, and `apply` commits three targets. A longer `interval` keeps a copy near its floor for longer."""

    def __init__(self, stack, directory, binary, *flags, interval="200ms", **options):
        super().__init__(stack, directory, binary, f"--health.interval={interval}", *flags, **options)
        self.listed = sorted(free_addresses(3))
        self.succeed("transfer-leadership", "--to=a")
        self.pass_rounds()

    def status(self, name):
        return json.loads(self.get("/api/v1/status", name))

    def pass_rounds(self, count=5):
        """Waits until each running node has applied so many more entries."""
        goal = max(eventually(lambda name=name: self.status(name), pause=0.1)["last_log_index"] for name in self.running) + count

        def check():
            assert all(self.status(name)["applied_index"] >= goal for name in self.running)
        eventually(check, pause=0.1)

    def apply(self):
        (self.directory / "list.json").write_text(json.dumps([{"targets": self.listed}]))
        self.succeed("watch", "apply", "list.json")
        self.pass_rounds()

    def back_up(self, names):
        """Copies the stores of these nodes as a VM snapshot does: they are paused together, too briefly for an election."""
        for name in names:
            self.running[name].send_signal(signal.SIGSTOP)
            os.waitid(os.P_PID, self.running[name].pid, os.WSTOPPED)
        for name in names:
            shutil.rmtree(self.directory / f"{name}.copy", ignore_errors=True)
            shutil.copytree(self.directory / name, self.directory / f"{name}.copy")
        for name in names:
            self.running[name].send_signal(signal.SIGCONT)
        self.pass_rounds()

    def age_copies(self):
        """Makes the copies too old to heal beside a leader."""
        self.pass_rounds(35)

    def restore(self, names, stopping=None):
        for name in set(stopping or self.web) & set(self.running):
            self.kill(name)
        for name in names:
            shutil.rmtree(self.directory / name)
            shutil.copytree(self.directory / f"{name}.copy", self.directory / name)

    def start_in_turn(self, names):
        """Each node meets the running ones before the next one starts."""
        def has_met(name):
            assert {peer["member"] for peer in self.status(name)["peers"] if peer["link_up"]} == set(self.running) - {name}
        for name in names:
            self.start(name)
            eventually(lambda name=name: has_met(name), seconds=60, pause=0.1)

    def says(self, name, words):
        def check():
            output = self.run("status", name=name).stdout
            assert words in " ".join(output.split()), output
        eventually(check, seconds=60, pause=0.2)

    def expect_whole(self, targets=None):
        """All voters are up and keep up, and each has these targets. By default, those of `apply`."""
        def check():
            assert self.status(self.leader())["failure_tolerance"] == len(set(self.web.values())) // 2
            for name in self.web:
                assert self.status(name)["ready"] and sorted(self.targets(name)) == (self.listed if targets is None else targets), name
                assert all(peer["link_up"] for peer in self.status(name)["peers"]), name
        eventually(check, seconds=60, pause=0.2)

    def expect_healing(self, name, count=1):
        """The store has healed for this time, and its node still runs."""
        def check():
            assert self.running[name].poll() is not None or self.log(name).count("has healed") == count
        eventually(check, seconds=60, pause=0.2)
        assert self.running[name].poll() is None, self.log(name)[-2000:]

    def join_empty(self, name, through="a"):
        shutil.rmtree(self.directory / name)
        self.start(name, f"--cluster.join={self.peers[through]}")
        self.succeed("members", "promote", name, name=through)

    def recover(self, survivor):
        """The steps of docs/recovery.md."""
        for name in list(self.running):
            self.kill(name)
        subprocess.run([self.command[0], "recover", "--yes", f"--storage.path={survivor}"], cwd=self.directory, check=True, timeout=150)
        self.start(survivor)
        for name in "abc".replace(survivor, ""):
            self.join_empty(name, through=survivor)
