"""Real nodes at sites with one-way, distant and lossy links."""

# What slow links change:
# - The default timeouts suit distant and lossy links (`make bench-sites`), because the election timeout grows with the round trip, to at
#   most three times `--raft.election-timeout`.
# - With round trips of 300 ms, the cluster's state is not updated for about 4 s after the leader loses power. With
#   `--health.down-after 5s`, the other nodes keep using their last copy of that state during the gap.
# - If your links can stall for longer than that gap, raise `--raft.election-timeout` too.
# - If the round trip to a target takes more than 600 ms, give the target a `__watch_timeout__` of 3 s.
# - While a new target list is being replicated over a link with little bandwidth, verdicts are delayed, and the leader can change. If
#   `watch apply` fails because of the election, repeat it on the new leader.

import http.server
import itertools
import json
import subprocess
import time

import pytest
from programs import eventually, serve
from sites import Sites


def drop(host, condition):
    rules = f"table ip test {{ chain input {{ type filter hook input priority 0; {condition} drop; }}; }}"
    subprocess.run([*host.launcher, "nft", "-f", "-"], input=rules, text=True, check=True)


def start_at(sites, start_cluster, *flags):
    return start_cluster(*flags, names="".join(sites.hosts), launcher=lambda name: sites.hosts[name].launcher,
                         hosts=[host.address for host in sites.hosts.values()])


def says(cluster, name, *parts):
    """The page shows the headline of the same document as `status`."""
    def check():
        text = cluster.run("status", name=name).stdout
        assert [part for part in parts if part not in text] == [], text
    eventually(check)


def test_every_node_names_a_member_behind_nat(start_cluster, cleanup, tmp_path):
    sites = Sites(cleanup, tmp_path, "abc")
    drop(sites.hosts["c"], "tcp dport 10311")
    cluster = start_at(sites, start_cluster)
    address = cluster.peers["c"]
    says(cluster, "c", f"a and b (reached, but it has not connected to this node at {address})")
    for name in "ab":
        says(cluster, name, f"{name} cannot reach c at {address} (no response).")

    subprocess.run([*sites.hosts["c"].launcher, "nft", "flush", "ruleset"], check=True)
    says(cluster, "c", "All 3 members are up. 1 of them may fail")
    cluster.kill("c")
    drop(sites.hosts["c"], "tcp dport 10311")
    cluster.start("c")
    says(cluster, "c", f"c has no leader: a and b cannot reach c at {address}.")


def test_every_node_names_the_members_that_reach_only_a_hub(start_cluster, cleanup, tmp_path):
    sites = Sites(cleanup, tmp_path, "abcde")
    spokes = "bcde"
    for name in spokes:
        drop(sites.hosts[name], "ip saddr { " + ", ".join(sites.hosts[other].address for other in spokes if other != name) + " }")
    cluster = start_at(sites, start_cluster)
    for name in "abcde":
        says(cluster, name, f"c, d and e cannot reach b at {cluster.peers['b']}.", f"b, c and d cannot reach e at {cluster.peers['e']}.",
             "It runs, but cannot reach c, d and e.")


def test_a_follower_uploads_a_list_only_when_the_leader_lacks_it(start_cluster, cleanup, tmp_path):
    def write(name, count):
        groups = [{"targets": [f"127.1.{at // 250}.{at % 250 + 1}:80"], "labels": {"note": f"{at:0250}"}} for at in range(count)]
        (tmp_path / "new.json").write_text(json.dumps(groups))
        (tmp_path / "new.json").replace(tmp_path / f"{name}.json")

    def has(name, count):
        assert len(cluster.targets(name)) == count and cluster.metrics(name)["quorum_target_list_differs"] == 0

    def sent():
        return cluster.metrics(follower)[f'quorum_transport_sent_bytes_total{{peer="{leader}"}}']

    def uploads_after_writing(name, count):
        """A list is one frame, so it shows as a jump between two readings. Heartbeats make none, however long the wait is."""
        def check():
            readings.append(sent())
            has(name, count)

        readings[:] = readings[-1:]
        write(name, count)
        eventually(check)
        readings.append(sent())
        return sum((after - before) // (900 * 290) for before, after in itertools.pairwise(readings))

    for name in "abc":
        write(name, 1)
    sites = Sites(cleanup, tmp_path, "abc")
    sites.listen("abc", [80])
    cluster = start_cluster("--raft.election-timeout=3s", "--health.down-after=7s",
                            hosts=[host.address for host in sites.hosts.values()],
                            launcher=lambda name: [*sites.hosts[name].launcher, f"QUORUM_WATCH_FILE={name}.json"])
    leader = eventually(cluster.leader)
    follower = "abc".replace(leader, "")[0]
    eventually(lambda: has(follower, 1))
    readings = [sent()]
    assert uploads_after_writing(leader, 900) == 0
    assert uploads_after_writing(follower, 900) == 0
    assert uploads_after_writing(follower, 901) == 1


def run_watching_stalls(command):
    """Returns the exit code, the output, and the longest time for which this process got no CPU meanwhile."""
    with subprocess.Popen(["timeout", "90", *command], stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True) as process:
        moments = [time.monotonic()]
        while process.poll() is None:
            time.sleep(0.005)
            moments.append(time.monotonic())
        moments.append(time.monotonic())
        return process.returncode, process.communicate()[0], max(after - before for before, after in itertools.pairwise(moments))


@pytest.mark.parametrize("target", ["{}:80", "http://{}/"])
def test_one_lost_syn_fails_no_probe_at_400_ms(binary, cleanup, tmp_path, target):
    sites = Sites(cleanup, tmp_path, "at", round_trip=0.4)
    server = sites.hosts["t"]
    with server.visit():
        serve(cleanup, http.server.ThreadingHTTPServer(("", 80), http.server.SimpleHTTPRequestHandler))

    # Like the packets' carrier, the probe goes before this process, which therefore sees any stall that delays them.
    command = ["nice", "-n", "-10", *sites.hosts["a"].launcher, binary, "probe", target.format(server.address)]
    successes = 0
    for _ in range(20):
        subprocess.run([*server.launcher, "nft", "flush", "ruleset"], check=True)
        drop(server, "tcp flags syn numgen inc mod 1000 == 0 counter")
        code, output, stall = run_watching_stalls(command)
        # The probe has 250 ms to spare. Only a measured stall excuses a failure, because the round trip was then not 400 ms.
        assert code == 0 or stall > 0.1, output
        assert "counter packets 1 " in subprocess.check_output([*server.launcher, "nft", "list", "ruleset"], text=True)
        successes += code == 0
        if successes == 3:
            return
    pytest.fail(f"only {successes} of 20 probes succeeded, on a machine that stalls: {output}")
