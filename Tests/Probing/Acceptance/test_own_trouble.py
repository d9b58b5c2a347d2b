"""Trouble at a prober, or caused by one, takes no target down."""

import http.server
import json
import socket

from network import Host
from programs import HOST, eventually, fetch, free_addresses, request, serve, start


def transitions_to_down(cluster):
    metrics = cluster.metrics(cluster.leader())
    return [value for series, value in metrics.items()
            if series.startswith("quorum_member_transitions_total{") and 'role="target"' in series
            and 'to="down"' in series]


def test_a_target_that_takes_one_probe_per_interval_is_up_after_an_outage(start_cluster, cleanup, tmp_path):
    [address] = free_addresses(1)
    paths = " ".join(f"{kind}_temp_path .;" for kind in ["client_body", "proxy", "fastcgi", "uwsgi", "scgi"])
    (tmp_path / "nginx.conf").write_text(f"""daemon off; master_process off; pid nginx.pid; events {{}}
        http {{ access_log off; {paths} limit_req_zone $request_uri zone=one:1m rate=32r/m; limit_req_status 429;
        server {{ listen {address}; location / {{ limit_req zone=one; empty_gif; }} }} }}
    """)
    targets = [f"http://{address}/{number}" for number in range(12)]
    (tmp_path / "targets.json").write_text(json.dumps([{"targets": targets}]))
    cluster = start_cluster("--watch.file=targets.json", "--watch.interval=2s", names="a")
    cluster.wait_for(dict.fromkeys(targets, "down"))
    start(cleanup, tmp_path, "nginx", "nginx", "-p", ".", "-c", "nginx.conf", "-e", "stderr")
    cluster.wait_for(dict.fromkeys(targets, "up"))
    assert "limiting requests" in (tmp_path / "nginx.log").read_text()
    assert transitions_to_down(cluster) == [1] * 12


def test_a_probe_ends_when_its_client_hangs_up(start_cluster, cleanup):
    silent = cleanup.enter_context(socket.create_server((HOST, 0)))
    silent.settimeout(90)
    cluster = start_cluster("--web.enable-probe", names="a")
    eventually(cluster.leader)
    host, port = cluster.web["a"].split(":")
    with socket.create_connection((host, int(port))) as client:
        path = "/probe?module=http_2xx&target=http://{}:{}".format(*silent.getsockname())
        client.sendall(f"GET {path} HTTP/1.1\r\nHost: a\r\nX-Prometheus-Scrape-Timeout-Seconds: 3600\r\n\r\n".encode())
        probe = cleanup.enter_context(silent.accept()[0])
        probe.settimeout(90)
        assert probe.recv(65536).startswith(b"GET / ")
    assert probe.recv(65536) == b""


class Proxy(http.server.BaseHTTPRequestHandler):
    """Responds for the target while its machine has an uplink, and with 502 after that."""

    def do_GET(self):
        self.send_response(200 if self.client_address[0] not in self.server.cut_off else 502)
        self.send_header("Content-Length", "0")
        self.end_headers()

    def log_message(self, *arguments):
        pass


def test_probers_without_an_uplink_are_not_fooled_by_their_proxies(network, start_cluster, cleanup, tmp_path):
    hosts = {name: Host(cleanup, network, number) for number, name in enumerate("abc", 1)}
    far = Host(cleanup, network, 4)
    cleanup.enter_context(socket.create_server((far.router, 80), backlog=65535))
    proxy = serve(cleanup, http.server.ThreadingHTTPServer((hosts["a"].router, 3128), Proxy))
    proxy.cut_off = []
    (tmp_path / "modules.yml").write_text(json.dumps({"modules": {"tcp": {"prober": "tcp", "timeout": "1s"}, "proxied": {
        "prober": "http", "http": {"proxy_url": f"http://{hosts['a'].router}:3128"}}}}))
    groups = [{"targets": [f"{far.router}:80"], "labels": {"member": f"direct{n}", "__param_module": "tcp"}} for n in range(20)]
    groups += [{"targets": [f"http://{far.router}/{n}"], "labels": {"member": f"proxied{n}", "__param_module": "proxied"}}
               for n in range(4)]
    (tmp_path / "targets.json").write_text(json.dumps(groups))
    cluster = start_cluster("--watch.file=targets.json", "--probe.config-file=modules.yml", "--watch.interval=1s", "--web.enable-probe",
                            launcher=lambda name: hosts[name].launcher, hosts=[host.address for host in hosts.values()])
    names = [group["labels"]["member"] for group in groups]
    cluster.wait_for(dict.fromkeys(names, "up"))

    proxy.cut_off = [hosts[name].address for name in "bc"]
    for name in "bc":
        hosts[name].ip(f"route add unreachable {far.router}")
    cluster.wait_for(dict.fromkeys(names, "unknown"))
    assert eventually(lambda: transitions_to_down(cluster)) == [0] * 24

    path = f"/probe?module=tcp&target={far.router}:80"
    cluster.wait_for(dict.fromkeys(names, "unknown"), "c")
    status, _, text = request(f"http://{cluster.web['c']}{path}")
    assert status == 503 and "reaches almost none of its targets" in text
    assert "\nprobe_success 1" in fetch(f"http://{cluster.web['a']}{path}")
