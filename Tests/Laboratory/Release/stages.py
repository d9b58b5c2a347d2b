"""Runs make targets in fixed stages, and ends with a table of their results. For `make check-release` and `make check-platforms`.

A stage is written as 'NAME MINUTES: TARGET TARGET | TARGET'. Its lanes, between the bars, run side by side, and a lane's targets run in
turn. MINUTES is the time limit of each target. A stage that ends with & runs at idle priority, and only the last stage waits for it.

A failure stops only the targets that have the failed one as a prerequisite. Exits with 1 unless all have passed.
"""

import argparse
import os
import re
import signal
import sys
import time
from dataclasses import dataclass
from pathlib import Path

from jobs import Job, Result, prerequisites

PROGRESS_SECONDS: float = 60


@dataclass
class Lane:
    waiting: list[str]
    job: Job | None = None


class Stage:
    def __init__(self, text: str) -> None:
        match = re.fullmatch(r"(\S+) ([\d.]+): (.+?)( &)?", text)
        if not match:
            raise ValueError(text)
        self.name: str = match[1]
        self.limit_seconds: float = 60 * float(match[2])
        self.lanes: list[Lane] = [Lane(words.split()) for words in match[3].split("|")]
        self.is_idle: bool = bool(match[4])
        self.targets: list[str] = [target for lane in self.lanes for target in lane.waiting]
        self.began: float = 0
        self.seconds: float = 0
        self.highest_load: float = 0


class Check:
    def __init__(self, stages: list[Stage], directory: Path, stagger_seconds: float) -> None:
        self.stages: list[Stage] = stages
        self.directory: Path = directory
        self.stagger_seconds: float = stagger_seconds
        self.prerequisites: dict[str, list[str]] = prerequisites()
        self.results: dict[str, Result] = {target: Result() for stage in stages for target in stage.targets}
        self.running: list[Stage] = []
        self.is_stopped: bool = False
        self.unhandled_stops: int = 0
        self.progress_at: float = time.monotonic() + PROGRESS_SECONDS

    def stop(self, *_: object) -> None:
        self.is_stopped = True
        self.unhandled_stops += 1

    def run(self) -> None:
        for stage in self.stages:
            self.wait(includes_idle=stage is self.stages[-1])
            if self.is_stopped:
                break
            print(f"== {stage.name}", flush=True)
            stage.began = time.monotonic()
            self.running.append(stage)
        self.wait(includes_idle=True)

    def wait(self, includes_idle: bool) -> None:
        """Each job has a time limit, so this returns."""
        while any(includes_idle or not stage.is_idle for stage in self.running):
            jobs = [lane.job for stage in self.running for lane in stage.lanes if lane.job]
            if self.unhandled_stops:
                self.unhandled_stops -= 1
                for job in jobs:
                    job.stop("stopped")
            if time.monotonic() >= self.progress_at:
                self.progress_at = time.monotonic() + PROGRESS_SECONDS
                print("Running:", *(job.target for job in jobs), f"(load {os.getloadavg()[0]:.0f})", flush=True)
            for stage in list(self.running):
                self.advance(stage)
            time.sleep(0.1)

    def advance(self, stage: Stage) -> None:
        stage.seconds = time.monotonic() - stage.began
        stage.highest_load = max(stage.highest_load, os.getloadavg()[0])
        for number, lane in enumerate(stage.lanes):
            if lane.job and (result := lane.job.poll()):
                self.finish(lane.job, result)
                lane.job = None
            if self.is_stopped:
                lane.waiting.clear()
            if lane.waiting and not lane.job and stage.seconds >= number * self.stagger_seconds:
                lane.job = self.start(lane.waiting.pop(0), stage)
        if not any(lane.job or lane.waiting for lane in stage.lanes):
            self.running.remove(stage)
            print(f"== {stage.name}: {self.outcome(stage.targets)} after {stage.seconds / 60:.1f} min", flush=True)

    def start(self, target: str, stage: Stage) -> Job | None:
        needed = [one for one in self.prerequisites.get(target, []) if one in self.results]
        if missing := [one for one in needed if self.results[one].outcome != "passed"]:
            print(f"{target} cannot run without", *missing, flush=True)
            return None
        return Job(target, (one for one in self.results if one != target), self.directory, stage.limit_seconds, stage.is_idle)

    def finish(self, job: Job, result: Result) -> None:
        self.results[job.target] = result
        if result.outcome not in ("passed", "stopped"):
            print(*job.output().splitlines()[-60:], f"The whole log is {job.log}.", sep="\n")
        print(f"{job.target}: {result.outcome} after {result.seconds / 60:.1f} min", flush=True)

    def outcome(self, targets: list[str]) -> str:
        return "passed" if all(self.results[target].outcome == "passed" for target in targets) else "FAILED"

    def report(self) -> None:
        width = max(map(len, [*self.results, "stage and target"])) + 2
        print(f"\n{'stage and target':<{width}}  result      minutes  CPU minutes  highest load")
        for stage in self.stages:
            print(f"{stage.name:<{width}}  {self.outcome(stage.targets):<10} {stage.seconds / 60:8.1f} {stage.highest_load:26.0f}")
            for target in stage.targets:
                result = self.results[target]
                print(f"  {target:<{width}}{result.outcome:<10} {result.seconds / 60:8.1f} {result.cpu_seconds / 60:12.1f}")


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--stagger", type=float, default=120, help="seconds between the lanes' starts, because each starts many nodes")
    parser.add_argument("directory", type=Path, help="for the logs")
    parser.add_argument("stages", type=Stage, nargs="+")
    arguments = parser.parse_args()
    arguments.directory.mkdir(exist_ok=True)
    for log in arguments.directory.glob("*.log"):
        log.unlink()
    began = time.monotonic()
    check = Check(arguments.stages, arguments.directory, arguments.stagger)
    for number in signal.SIGINT, signal.SIGTERM, signal.SIGHUP:
        signal.signal(number, check.stop)
    check.run()
    check.report()
    outcome = check.outcome(list(check.results))
    print(f"The check has {outcome} after {(time.monotonic() - began) / 60:.1f} min. The logs are in {arguments.directory}.")
    return 0 if outcome == "passed" else 1


if __name__ == "__main__":
    sys.exit(main())
