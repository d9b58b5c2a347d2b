#!/usr/bin/env python3
"""Plays outages, edits and restarts on three real nodes and Alertmanagers, and judges what they tell. For `make test-nights`.

    nights.py play PROGRAM NAME...   plays and judges nights; a NAME is a seed, or a case of night/cases.py
    nights.py judge FOLDER...        judges recordings again
    nights.py story FOLDER           prints what was done, and each notification

A seed takes 14 minutes, and from 9000 on its racks have gateways. Playing needs root, and no packet leaves its namespaces.
It exits with 1 for a violation or an unnoticed forgery, and with 2 if a night has proved nothing.
"""
import os
import shutil
import subprocess
import sys
import tempfile
import time
from collections import Counter
from contextlib import ExitStack, suppress
from itertools import chain
from pathlib import Path

from abilities import need_networks
from night import pages, plan, truth, waits
from night.cases import CASES
from night.forgeries import FORGERIES, unnoticed
from night.machine import ALERTMANAGER
from night.oracle import violations
from night.world import World
from programs import ROOT

RECORDINGS: Path = ROOT / ".build-nights"
LIMIT_SECONDS: float = 1500  # A night that hangs is ended then.
AT_ONCE: int = 4  # More would overload two cores.
CALM_SECONDS: float = 215  # at the end of a seed, until its last resolve is due


def figures(night: truth.Night) -> Counter[str]:
    outages, firing = list(chain(*night.outages.values())), [mention for mention in pages.mentions(night) if mention.fires]
    return Counter({
        "target outages": sum(outage.who in plan.TARGETS for outage in outages),
        "machine outages": len(night.absences),
        "had to page": sum(pages.must_page(night, outage) for outage in outages),
        "paged": len({mention.outage for mention in firing if mention.outage}),
        "warned of waiting": len({mention.who for mention in firing if mention.name == waits.WAITING}),
        "notifications": len(pages.notifications(night)),
        "responses": len(night.all("live") + night.all("final")),
    })


def judge(folder: Path) -> int:
    name, records = folder.name.split(".")[0], truth.read(folder)
    if not records or records[-1]["kind"] != "end":
        print(f"UNFINISHED {folder}: it could not be played to its end")
        return 2
    night, case = truth.Night(records), CASES.get(name)
    found = {one: limit for one, limit in violations(night).items() if not case or case.is_about(one.rule)}
    lacking = case.lacking(night) if case else [] if figures(night)["paged"] else ["a page"]
    missed = unnoticed(records, FORGERIES[name]) if name in FORGERIES else []
    result = 1 if missed or not all(found.values()) else 2 if lacking else 0
    load, stall = (max((record[key] for record in night.all("load")), default=0) for key in ("load", "stall"))
    print(f"{('ok', 'FAIL', 'UNFINISHED')[result]} {folder}: {night.end:.0f} s, load up to {load:.0f}, stall up to {stall:.1f} s")
    print("  " + ", ".join(f"{what} {number}" for what, number in figures(night).items()))
    for what in lacking:
        print(f"  the night needs {what}, which did not happen")
    for one, limit in found.items():
        verdict = f"limit {limit}" if limit else "VIOLATION"
        print(f"  {verdict}: {one.rule} {one.who} at {one.time:.0f}: {one.text} [{night.context(one.who, one.time)}]")
    if name in FORGERIES:
        print(f"  {len(FORGERIES[name]) - len(missed)} of {len(FORGERIES[name])} forgeries noticed", *(f"MISSED {rule}" for rule in missed))
    return result


def story(folder: Path) -> int:
    for record in truth.Night(truth.read(folder)).records:
        if record["kind"] == "did":
            print(f"{record['t']:6.1f} {record['verb']} {record['who']} {record['how']}")
        elif record["kind"] == "command":
            print(f"{record['t']:6.1f} $ {' '.join(record['words'])}: exit {record['code']}, {record['out'] + record['error']!r}")
        elif record["kind"] == "hook" and record["receiver"] != "heartbeat":
            alerts = record["body"]["alerts"]
            texts = (a["annotations"].get("resolution") or f"{a['status']}: {a['annotations']['summary']}" for a in alerts)
            print(f"{record['t']:6.1f}     {record['node']} to {record['receiver']} ({record['status']}): {' | '.join(texts)}")
    return 0


def play_together(program: Path, names: list[str]) -> int:
    """Each night is the first process of its own namespaces, so all that it starts ends with it."""
    folders = [Path(tempfile.mkdtemp(prefix=name + ".", dir=RECORDINGS)) for name in names]
    print("Recording in", *folders, flush=True)
    apart = ["unshare", "--net", "--pid", "--mount-proc", "--kill-child", sys.executable, "-B", __file__, "inside", program]
    end = time.monotonic() + LIMIT_SECONDS
    with ExitStack() as stack:
        # Not below the recordings, because the path of a socket must be short.
        scratch = stack.enter_context(tempfile.TemporaryDirectory())
        nights = []
        for name, folder in zip(names, folders, strict=True):
            nights.append(stack.enter_context(subprocess.Popen([*apart, name, folder, scratch])))
            stack.callback(nights[-1].kill)
        with suppress(subprocess.TimeoutExpired):
            for night in nights:
                night.wait(end - time.monotonic())
    return max(map(judge, folders))


def play(program: Path, names: list[str]) -> int:
    need_networks()
    if missing := [tool for tool in (str(program), ALERTMANAGER, "nsenter", "nft") if not shutil.which(tool)]:
        print("Not installed:", *missing, file=sys.stderr)
        return 2
    RECORDINGS.mkdir(exist_ok=True)
    return max(play_together(program, names[first:first + AT_ONCE]) for first in range(0, len(names), AT_ONCE))


def play_inside(program: Path, name: str, folder: Path, scratch: Path) -> int:
    """It changes the network and the mounts, so it insists on new namespaces."""
    assert os.getpid() == 1 and not subprocess.check_output(["ip", "-oneline", "address"]), "use `play`"
    os.setsid()  # This gives each night its own share of the CPU.
    case = CASES.get(name)
    has_gateways = case.has_gateways if case else int(name) >= plan.FIRST_SEED_WITH_GATEWAYS
    minutely = case.minutely if case else plan.MINUTELY
    holds = dict(case.holds) if case else plan.holds(int(name))
    with ExitStack() as stack:
        world = World(stack, program, folder, scratch, has_gateways, minutely.split(), holds)
        world.play(case.steps if case else plan.schedule(int(name)), case.calm_seconds if case else CALM_SECONDS)
    return 0


def main() -> int:
    match sys.argv[1:]:
        case ["play", program, *names] if names and all(name.isdecimal() or name in CASES for name in names):
            return play(Path(program).resolve(), names)
        case ["judge", *folders] if folders:
            return max(judge(Path(folder)) for folder in folders)
        case ["story", folder]:
            return story(Path(folder))
        case ["inside", program, name, folder, scratch]:
            return play_inside(Path(program), name, Path(folder), Path(scratch))
    print(__doc__, "The cases:", *CASES, file=sys.stderr)
    return 2


if __name__ == "__main__":
    sys.exit(main())
