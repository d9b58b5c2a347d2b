"""Runs make targets side by side, and ends with a table of their results. For `make check-release`.

Their prerequisites come first, each once and alone, so that no suite builds or installs what another one uses.
A suite that has passed on the same sources and settings is not run again, so a stopped run resumes. Exits with 1 unless all have passed.
"""

import argparse
import os
import signal
import sys
import time

from jobs import Job, Target, phony_targets
from results import FOLDER, Files, Result, current, duration, files, fingerprint, latest, record, report
from suites import ALONE, IDLE, SUITES, suite

# The rest is for peaks, because real nodes fail without CPU time.
USABLE_SHARE: float = 0.75
PROGRESS_SECONDS: float = 60


def expected_cores(name: str) -> float:
    estimate, last = suite(name).cores, latest(name)
    is_measured = last.outcome == "passed" and last.cpu_seconds > 0
    return max(estimate, last.cpu_seconds / last.seconds) if is_measured and estimate not in (ALONE, IDLE) else estimate


class Check:
    def __init__(self, names: list[str], targets: dict[str, Target], settings: str, cores: float) -> None:
        self.targets: dict[str, Target] = targets
        self.settings: str = settings
        self.budget: float = USABLE_SHARE * cores
        self.waiting: list[str] = [name for name in names if current(name, settings).outcome != "passed"]
        # From before the builds, because a suite tests what they have made.
        self.sources: dict[str, Files] = {name: files(name) for name in self.waiting}
        self.cores: dict[str, float] = {name: expected_cores(name) for name in self.waiting}
        self.prepared: list[str] = []
        self.running: list[Job] = []
        self.unhandled_stops: int = 0
        self.highest_load: float = 0
        self.progress_at: float = time.monotonic() + PROGRESS_SECONDS

    def stop(self, *_: object) -> None:
        self.unhandled_stops += 1

    def prepare(self) -> None:
        for target in dict.fromkeys(one for name in self.waiting for one in self.targets[name].prerequisites):
            if not self.waiting_for(target):
                continue
            self.start(target)
            if self.next_result()[1].outcome == "passed":
                self.prepared.append(target)
                continue
            for name in self.waiting_for(target):
                print(f"{name} cannot run without {target}.")
                self.waiting.remove(name)
                self.finish(name, Result("FAILED"))

    def run(self) -> None:
        while self.waiting or self.running:
            for name in list(self.waiting):
                if self.has_room(name):
                    self.waiting.remove(name)
                    self.start(name)
            self.finish(*self.next_result())

    def waiting_for(self, target: str) -> list[str]:
        return [name for name in self.waiting if target in self.targets[name].prerequisites]

    def has_room(self, name: str) -> bool:
        busy = [self.cores[job.target] for job in self.running if self.cores[job.target] != IDLE]
        if ALONE in [self.cores[name], *busy]:
            return not self.running
        if self.cores[name] == IDLE:
            # Each one can use all cores, so a second one would only raise the load.
            return len(busy) == len(self.running)
        return not busy or sum(busy) + self.cores[name] <= self.budget

    def start(self, target: str) -> None:
        print(f"== make {target}", flush=True)
        others = [one for one in self.prepared if one != target]
        self.running.append(Job(target, others, is_idle=self.cores.get(target) == IDLE))

    def next_result(self) -> tuple[str, Result]:
        """Each job has a time limit, so this returns."""
        while True:
            if self.unhandled_stops:
                self.unhandled_stops -= 1
                self.waiting.clear()
                for job in self.running:
                    job.stop("stopped")
            for job in self.running:
                if result := job.poll():
                    self.running.remove(job)
                    if result.outcome not in ("passed", "stopped"):
                        print(*job.output().splitlines()[-60:], f"The whole log is {job.log}.", sep="\n")
                    print(f"{job.target}: {result.outcome} after {duration(result.seconds)}", flush=True)
                    return job.target, result
            load = os.getloadavg()[0]
            self.highest_load = max(self.highest_load, load)
            if time.monotonic() >= self.progress_at:
                self.progress_at = time.monotonic() + PROGRESS_SECONDS
                print("Running:", *(job.target for job in self.running), f"({len(self.waiting)} waiting, load {load:.0f})", flush=True)
            time.sleep(0.1)

    def finish(self, name: str, result: Result) -> None:
        if changed := sorted({path for path, _, _ in self.sources[name] ^ files(name)}):
            print(f"These files changed before the end of {name}, so its result does not count:", *changed)
            result = result._replace(outcome="outdated")
        record(name, result._replace(sources=fingerprint(self.settings, self.sources[name])))


def expand(names: list[str], targets: dict[str, Target]) -> list[str]:
    """A target without a recipe stands for its prerequisites."""
    return list(dict.fromkeys(one for name in names for one in ([name] if targets[name].has_recipe else targets[name].prerequisites)))


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--settings", default="", help="whatever changes the suites besides the sources")
    parser.add_argument("--cores", type=float, default=len(os.sched_getaffinity(0)), help="by default all of this machine")
    parser.add_argument("suites", nargs="*", default=list(SUITES))
    arguments, targets = parser.parse_args(), phony_targets()
    if unknown := sorted(set(arguments.suites) - set(targets)):
        parser.exit(2, f"No such suite: {' '.join(unknown)}. Tests/Laboratory/Release/suites.py lists the suites.\n")
    FOLDER.mkdir(exist_ok=True)
    names, began = expand(arguments.suites, targets), time.monotonic()
    check = Check(names, targets, arguments.settings, arguments.cores)
    for number in signal.SIGINT, signal.SIGTERM, signal.SIGHUP:
        signal.signal(number, check.stop)
    check.prepare()
    preparation = time.monotonic() - began
    check.run()
    have_passed = report(names, arguments.settings)
    print(f"This run took {duration(time.monotonic() - began)}, with {duration(preparation)} for installing and building.",
          f"The load reached {check.highest_load:.0f}.")
    return 0 if have_passed else 1


if __name__ == "__main__":
    sys.exit(main())
