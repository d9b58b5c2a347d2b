"""Times notifications from the death of a TCP target to the webhook, with real nodes, Prometheus and Alertmanagers.

The times of rules and routes are the bundled ones. Exits with 1 if a goal is missed.

On an overloaded machine, the 10,000 targets can be several notifications, and come half a minute later.
"""

import argparse
import json
import os
import socket
import statistics
import sys
import tempfile
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack
from pathlib import Path
from types import SimpleNamespace

from alertmanagers import Alertmanager, Target, ThreeMachines, Webhook, start_prometheus, watch
from broken_paths import alertmanager_is_busy, leader_is_cut_off, name_server_dies
from programs import HOST, Cluster, eventually, free_addresses, start

LABELS = "--alert.label=job=quorum,cluster=demo"


def deaths(stack, directory, options, *flags, posts=True, scrapes=None, one_hangs=False, group_wait="7s"):
    """Seven targets die at different points of the probing interval. Each has its own group, and so its own time."""
    webhook, targets = Webhook(stack), {f"t{number}": Target(stack) for number in range(20)}
    changes = {"group_wait: 7s": f"group_wait: {group_wait}", "quorum_cluster_id, incident]": "quorum_cluster_id, member]"}
    alertmanager = Alertmanager(stack, directory / "alertmanager", webhook, changes, program=options.alertmanager)
    sending = [f"--alert.alertmanager={alertmanager.url}", LABELS] if posts else []
    if one_hangs:
        sending.insert(0, "--alert.alertmanager=http://{}:{}".format(*stack.enter_context(socket.create_server((HOST, 0))).getsockname()))
    cluster = Cluster(stack, directory, options.binary, watch(directory, targets), *sending, *flags)
    if scrapes:
        start_prometheus(stack, directory, cluster, [alertmanager], scrapes)
    cluster.wait_for(dict.fromkeys(targets, "up"))
    died = {}
    for name in list(targets)[:7]:
        time.sleep(10.7)
        targets[name].kill()
        died[name] = time.monotonic()
    seconds = [webhook.wait_for("firing", "QuorumServerDown", name) - at for name, at in died.items()]
    # The rules would have paged by now.
    time.sleep(45)
    pages = len(webhook.about("QuorumServerDown"))
    return statistics.median(seconds), pages == 7, f"median of 7, slowest {max(seconds):.1f} s; {pages} pages"


def machines(stack, directory, options):
    site = ThreeMachines(stack, directory, options.binary, changes={}, program=options.alertmanager)
    seconds = [site.lose_and_restore(name) for name in "abc"]
    stories = [site.webhook.statuses("QuorumServerDown", name) for name in site.targets]
    return max(seconds), stories == [["firing", "resolved"]] * 3, f"slowest of {[round(one, 1) for one in seconds]}; {stories}"


def kill_10000_targets(stack, directory, options):
    """Returns the webhook, the time of the death, and a function that counts the elections since."""
    webhook, target = Webhook(stack), SimpleNamespace(address=free_addresses(1)[0])
    paths = " ".join(f"{kind}_temp_path .;" for kind in ["client_body", "proxy", "fastcgi", "uwsgi", "scgi"])
    (directory / "nginx.conf").write_text("daemon off; master_process off; pid nginx.pid; events { worker_connections 4096; } "
                                          f"http {{ access_log off; {paths} server {{ listen {target.address} backlog=4096; }} }}")
    nginx = start(stack, directory, "nginx", "nginx", "-p", directory, "-c", "nginx.conf", "-e", "stderr")
    alertmanager = Alertmanager(stack, directory / "alertmanager", webhook, {}, program=options.alertmanager)
    cluster = Cluster(stack, directory, options.binary, watch(directory, {f"t{number}": target for number in range(10_000)}),
                      f"--alert.alertmanager={alertmanager.url}")

    def term_once_all_are_up():
        status = json.loads(cluster.get("/api/v1/status"))
        assert status.get("targets", {}).get("counts", {}).get("up") == 10_000
        return status["term"]
    term = eventually(term_once_all_are_up, pause=2)
    nginx.kill()
    return webhook, time.monotonic(), lambda: json.loads(cluster.get("/api/v1/status"))["term"] - term


def mass_failure(stack, directory, options):
    """They are one notification only if the machine posts them all within group_wait."""
    webhook, began, count_elections = kill_10000_targets(stack, directory, options)
    seconds = webhook.wait_for("firing", "QuorumMostServersDown") - began
    # An update would leave after group_interval.
    time.sleep(70)
    counts = [len(one["alerts"]) for one in webhook.notifications if one["receiver"] == "pager"]
    elections = count_elections()
    return seconds, counts == [10_001] and elections == 0, f"alerts in each notification: {counts}; {elections} elections"


def broken_path(stack, directory, options, scenario, **settings):
    result = scenario(stack, directory, options.binary, {"group_wait: 7s": "group_wait: 2s"}, options.alertmanager, **settings)
    return result[0] if isinstance(result, tuple) else result, True, "no hold, group_wait 2s; one death"


def measure(options, title, goal, case, *flags, **settings):
    with tempfile.TemporaryDirectory(ignore_cleanup_errors=True) as name, ExitStack() as stack:
        seconds, is_right, note = case(stack, Path(name), options, *flags, **settings)
    is_met = is_right and (goal is None or seconds <= goal)
    print(f"{title:50} {seconds:5.1f} s  {'ok' if is_met else 'MISSED'}  ({note})", flush=True)
    return is_met


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("binary", type=Path)
    parser.add_argument("--alertmanager", help="the program; by default Debian's")
    options = parser.parse_args()
    cases = [
        ("through Prometheus, scraped every 15 s", None, deaths, [], {"posts": False, "scrapes": "15s"}),
        ("defaults, scraped every 15 s", 45, deaths, [], {"scrapes": "15s"}),
        ("defaults, no Prometheus", 45, deaths, [], {}),
        ("no hold, group_wait 2s, scraped every 15 s", 10, deaths, ["--alert.for=0s"], {"scrapes": "15s", "group_wait": "2s"}),
        ("no hold, group_wait 2s, no Prometheus", 10, deaths, ["--alert.for=0s"], {"group_wait": "2s"}),
        ("the same, and a second Alertmanager hangs", 10, deaths, ["--alert.for=0s"], {"group_wait": "2s", "one_hangs": True}),
        ("the leader and its Alertmanager die too", 80, machines, [], {}),
    ]
    if os.geteuid() == 0:
        cases += [("one node, with Alertmanager by name", None, broken_path, [name_server_dies], {"dies": False}),
                  ("the same, and the name server dies with the target", 11, broken_path, [name_server_dies], {}),
                  ("the leader alone reaches no Alertmanager", 37, broken_path, [leader_is_cut_off], {})]
    with ThreadPoolExecutor(len(cases)) as pool:
        running = []
        for title, goal, case, flags, settings in cases:
            running.append(pool.submit(measure, options, title, goal, case, *flags, **settings))
            # A port that was found free is taken before the next case looks for one.
            time.sleep(3)
        results = [one.result() for one in running]
    results.append(measure(options, "10,000 targets at once", None, mass_failure))
    results.append(measure(options, "Alertmanager holds 4,000 warnings", 22, broken_path, alertmanager_is_busy))
    sys.exit(0 if all(results) else 1)


if __name__ == "__main__":
    main()
