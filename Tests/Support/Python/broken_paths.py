"""A target dies while the way to Alertmanager is broken. Each scenario returns the seconds until its page, and needs root."""

import json
import signal
import time

from alertmanagers import Alertmanager, Target, Webhook, watch
from network import Host, Network
from programs import HOST, Cluster, eventually, fetch, start

QUICK = ["--alert.for=0s"]


def time_page(webhook, target):
    began = time.monotonic()
    target.kill()
    return webhook.wait_for("firing", "QuorumServerDown", "db") - began


def start_name_server(stack, directory, ttl):
    """It knows `services.test`."""
    return start(stack, directory, "dnsmasq", "dnsmasq", "--no-daemon", "--conf-file=/dev/null", "--no-resolv", "--no-hosts",
                 "--local=/test/", f"--host-record=services.test,{HOST},{ttl}", "--listen-address=127.0.0.1", "--bind-interfaces")


def name_server_dies(stack, directory, binary, changes, program=None, ttl=3600, flags=list, before=lambda cluster: None, dies=True):
    """`flags` gives further flags once the namespace exists. `before` runs while the name server still responds."""
    network = Network(stack, directory)
    name_server = start_name_server(stack, directory, ttl)
    webhook, target = Webhook(stack), Target(stack)
    alertmanager = Alertmanager(stack, directory / "alertmanager", webhook, changes, program=program)
    cluster = Cluster(stack, directory, binary, *QUICK, watch(directory, {"db": target}), *flags(),
                      f"--alert.alertmanager={alertmanager.url.replace(HOST, 'services.test')}", names="a",
                      launcher=lambda name: network.launcher)
    cluster.wait_for({"db": "up"})
    webhook.wait_for("firing", "QuorumLeaderAlive")
    before(cluster)
    if dies:
        name_server.send_signal(signal.SIGSTOP)
    return time_page(webhook, target)


def leader_is_cut_off(stack, directory, binary, changes, program=None):
    network = Network(stack, directory)
    hosts = {name: Host(stack, network, number) for number, name in enumerate("abc", 1)}
    near, far = Host(stack, network, 4).router, Host(stack, network, 5).router
    webhook, target = Webhook(stack, far), Target(stack, f"{near}:5432")
    alertmanager = Alertmanager(stack, directory / "alertmanager", webhook, changes, address=f"{far}:9093", program=program)
    cluster = Cluster(stack, directory, binary, *QUICK, watch(directory, {"db": target}), f"--alert.alertmanager={alertmanager.url}",
                      launcher=lambda name: hosts[name].launcher, hosts=[host.address for host in hosts.values()])
    cluster.wait_for({"db": "up"})
    webhook.wait_for("firing", "QuorumLeaderAlive")
    leader = eventually(cluster.leader)
    # Its packets vanish, so that each request has to time out.
    hosts[leader].ip(f"neighbour add {far} lladdr 02:00:00:00:00:01 dev uplink", f"route add {far} dev uplink")
    return time_page(webhook, target), cluster, leader


def alertmanager_is_busy(stack, directory, binary, changes, program=None):
    """It holds 4,000 alerts that the bundled inhibit rules compare with each other at each read."""
    webhook, target = Webhook(stack), Target(stack)
    alertmanager = Alertmanager(stack, directory / "alertmanager", webhook, changes, program=program)
    cluster = Cluster(stack, directory, binary, *QUICK, watch(directory, {"db": target}), f"--alert.alertmanager={alertmanager.url}")
    cluster.wait_for({"db": "up"})
    webhook.wait_for("firing", "QuorumLeaderAlive")
    alerts = [{"labels": {"alertname": "QuorumServerDown", "member": f"t{number}", "severity": "warning"}} for number in range(4_000)]
    fetch(f"{alertmanager.url}/api/v2/alerts", json.dumps(alerts).encode(), {"Content-Type": "application/json"})
    time.sleep(20)
    return time_page(webhook, target)
