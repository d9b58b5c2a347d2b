"""What probes of realistic sites cost, in a network namespace. Exits with 1 if a goal is missed.

The sites have names from dnsmasq, and nginx serves each a page of 100 kB over TLS 1.3. Their root is among the system's CAs.

gzip shrinks that page to 24 kB. One node and blackbox_exporter probe 300 sites at the same time. Decoding takes about a fifth of the node's
CPU time, and blackbox_exporter asks for no compression. The timed targets use plain HTTP or TCP.
"""

import argparse
import gzip
import http.client
import http.server
import json
import os
import random
import re
import socket
import statistics
import subprocess
import sys
import tempfile
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, closing, suppress
from pathlib import Path
from urllib.parse import parse_qs, urlsplit

from alertmanagers import Webhook
from generated import GeneratedAlertmanager, init
from network import Network
from programs import HOST, Cluster, eventually, fetch, free_addresses, serve, start

EC = "ec -pkeyopt ec_paramgen_curve:"
# The keys of root, intermediate and leaf.
CHAINS = {"ECDSA": [f"{EC}P-384", f"{EC}P-384", f"{EC}P-256"], "RSA": ["rsa:4096", "rsa:2048", "rsa:2048"]}
SITES, INTERVAL = 300, 5


def page():
    """Markup that gzip shrinks to about a quarter, as it does a typical page."""
    draw = random.Random(1)
    words = ["".join(draw.choices("etaoinshrdlcumwfgyp", k=draw.randint(2, 9))) for _ in range(2000)]
    texts = (draw.choices(words, [1 / rank for rank in range(1, 2001)], k=12) for _ in range(2000))
    return "".join(f'<li class="entry"><a href="/shop/{text[0]}">{" ".join(text)}</a></li>\n' for text in texts)[:100_000].encode()


def start_sites(stack, directory, network, chain):
    """Returns their URLs, and the words before a command that resolves and trusts them."""
    signer = ""
    for name, key in zip(["root", "middle", "leaf"], CHAINS[chain], strict=True):
        extension = "subjectAltName=DNS:*.sites.test" if name == "leaf" else "basicConstraints=critical,CA:true"
        command = f"openssl req -x509 -config {os.devnull} -newkey {key} -nodes -keyout {name}.key -out {name}.pem {signer}"
        subprocess.run([*command.split(), "-subj", f"/CN={name}", "-addext", extension], cwd=directory, check=True, capture_output=True)
        signer = f"-CA {name}.pem -CAkey {name}.key"
    for name, parts in {"chain": ["leaf.pem", "middle.pem"], "bundle": ["/etc/ssl/certs/ca-certificates.crt", "root.pem"]}.items():
        (directory / f"{name}.pem").write_text("".join((directory / part).read_text() for part in parts))
    (directory / "index.html").write_bytes(page())
    (directory / "index.html.gz").write_bytes(gzip.compress(page(), 6))
    paths = " ".join(f"{kind}_temp_path .;" for kind in ["client_body", "proxy", "fastcgi", "uwsgi", "scgi"])
    (directory / "nginx.conf").write_text(
        f"daemon off; master_process off; pid nginx.pid; events {{ worker_connections 4096; }} http {{ {paths}"
        "log_format sizes '$msec $host $body_bytes_sent';"
        "access_log access.log sizes; server { listen 443 ssl http2 backlog=4096; ssl_protocols TLSv1.3; ssl_certificate chain.pem;"
        "ssl_certificate_key leaf.key; root .; gzip_static on; } }")
    start(stack, directory, "nginx", "nginx", "-p", directory, "-c", "nginx.conf", "-e", "stderr")
    start(stack, directory, "dnsmasq", "dnsmasq", "--no-daemon", f"--conf-file={os.devnull}", "--no-resolv", "--local=/test/",
          "--address=/sites.test/127.0.0.1", "--local-ttl=300")
    eventually(lambda: [socket.create_connection(("127.0.0.1", port)).close() for port in (53, 443)], pause=0.05)
    return [f"https://s{number}.sites.test/" for number in range(SITES)], [*network.launcher, f"SSL_CERT_FILE={directory}/bundle.pem"]


def watching(stack, directory, options, targets, *flags, **settings):
    directory.mkdir()
    (directory / "t.json").write_text(json.dumps([{"targets": targets}]))
    cluster = Cluster(stack, directory, options.binary, "--watch.file=t.json", *flags, **settings)
    cluster.wait_for(dict.fromkeys(targets, "up"))
    return cluster


def new_setup(directory, options, *words):
    """The directory of a machine after `init`, and its settings for probes and alerts as flags."""
    machine = init(options.binary, directory, "a.example", "--output=setup", *words)
    configuration = (machine / "etc/quorum-exporter/config.yml").read_text()
    settings = re.findall(r'^(watch\.(?!file|protect)\S+|alert\.for): "?([^"\n]+)', configuration, re.MULTILINE)
    return machine, [f"--{key}={value}" for key, value in settings]


def cpu_seconds(process):
    return sum(map(int, Path(f"/proc/{process.pid}/stat").read_text().rpartition(")")[2].split()[11:13])) / os.sysconf("SC_CLK_TCK")


def cpu(stack, directory, options, network, chain, goal):
    """One node and blackbox_exporter probe at the same time, so that both meet the same machine."""
    urls, launcher = start_sites(stack, directory, network, chain)
    (directory / "b.yml").write_text("modules: {http_2xx: {prober: http, http: {preferred_ip_protocol: ip4}}}")
    [address] = free_addresses(1)
    theirs = start(stack, directory, "blackbox", *launcher, "prometheus-blackbox-exporter", "--config.file=b.yml",
                   f"--web.listen-address={address}", "--log.level=error")
    node = watching(stack, directory / "node", options, urls, names="a", launcher=lambda _: launcher)
    eventually(lambda: fetch(f"http://{address}/probe?target={urls[0]}"))

    def reading():
        return cpu_seconds(node.running["a"]), node.metrics()['quorum_target_probes_total{result="up"}'], cpu_seconds(theirs)

    def scrape(client):
        with closing(http.client.HTTPConnection(address, timeout=30)) as line:
            for number in range(client, count, 10):
                time.sleep(max(0, began + number * INTERVAL / SITES - time.monotonic()))
                line.request("GET", f"/probe?target={urls[number % SITES]}")
                assert b"probe_success 1" in line.getresponse().read()
    before, began, count = reading(), time.monotonic(), options.seconds * SITES // INTERVAL
    with ThreadPoolExecutor(10) as pool:
        list(pool.map(scrape, range(10)))
    own, probes, other = (after - first for after, first in zip(reading(), before, strict=True))
    own, other = 1e3 * own / probes, 1e3 * other / count
    yield f"CPU per probe, {chain} chain: {own:.2f} ms, blackbox_exporter {other:.2f} ms, {other / own:.1f} times less", other / own >= goal


def traffic(stack, directory, options, network):
    urls, launcher = start_sites(stack, directory, network, "ECDSA")
    cases = [("with the defaults", [], urls[:5], 1.3), ("after init", new_setup(directory, options)[1], urls[5:10], 0.45)]
    clusters = [watching(stack, directory / title, options, own, *flags, launcher=lambda _: launcher) for title, flags, own, _ in cases]
    # The first probes come early. Then the window is a multiple of both intervals.
    began = time.time() + 25
    time.sleep(56)
    lines = [line.split() for line in (directory / "access.log").read_text().splitlines()]
    for (title, _, own, goal), cluster in zip(cases, clusters, strict=True):
        sizes = [int(size) for at, host, size in lines if began <= float(at) < began + 30 and f"https://{host}/" in own]
        scale, shown = 86_400 / 30 / len(own), json.loads(cluster.get(f"/api/v1/target?name={own[0]}")).get("traffic", {}).get("summary")
        volume = sum(sizes) * scale / 1e9
        yield f"a day {title}: {len(sizes) * scale:,.0f} bodies of {sizes[0]:,} bytes, {volume:.2f} GB; shown: {shown}", volume <= goal


class Site(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        if self.server.hangs:
            self.rfile.read()
            return
        body = self.server.body(self.path)
        self.send_response(200)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, *words):
        pass


def start_site(stack, body=lambda path: b""):
    running = stack.enter_context(ExitStack())
    site = serve(running, http.server.ThreadingHTTPServer((HOST, 0), Site))
    site.hangs, site.body, site.kill, site.address = False, body, running.close, f"{HOST}:{site.server_port}"
    return site


def paging(stack, directory, options, targets, group="incident"):
    webhook = Webhook(stack)
    machine, flags = new_setup(directory, options, f"--notify={webhook.url}")
    routes = machine / "etc/prometheus/alertmanager.yml"
    routes.write_text(re.sub(r"(group_by: .*)incident", rf"\1{group}", routes.read_text()))
    alertmanager = GeneratedAlertmanager(stack, machine, is_hurried=False)
    watching(stack, directory / "nodes", options, targets, *flags, f"--alert.alertmanager={alertmanager.url}")
    time.sleep(20)
    return webhook


def deaths(stack, directory, options, _, form, hangs, goal):
    """Seven targets die at points that are spread over their interval. Each has its own group, and so its own time."""
    sites, died = {form.format(site.address): site for site in [start_site(stack) for _ in range(21)]}, {}
    webhook = paging(stack, directory, options, sorted(sites), group="member")
    for name in sorted(sites)[:7]:
        time.sleep(15 * 19 / 21)
        sites[name].hangs = hangs
        if not hangs:
            sites[name].kill()
        died[name] = time.monotonic()
    seconds = [webhook.wait_for("firing", "QuorumServerDown", name) - at for name, at in died.items()]
    title, median = f"{form.format('HOST:PORT')} {'hangs' if hangs else 'refuses'}", statistics.median(seconds)
    yield f"after init, {title}: a page after {median:.1f} s median, {max(seconds):.1f} s worst", goal is None or median <= goal


def rack(stack, directory, options, _):
    """Its targets alternate with healthy ones, so that their probes are spread over the whole interval. It dies by dropping packets."""
    addresses = sorted(start_site(stack).address for _ in range(30))
    webhook = paging(stack, directory, options, [*addresses, *(f"http://{address}/" for address in addresses)])
    ports = ",".join(address.split(":")[1] for address in addresses[::3])
    subprocess.run(["nft", f"table ip rack {{ chain input {{ type filter hook input priority 0; tcp dport {{ {ports} }} drop; }}; }}"],
                   check=True)
    began = time.monotonic()
    seconds = webhook.wait_for("firing", "QuorumServerDown") - began
    count = len(webhook.about("QuorumServerDown"))
    yield f"after init, a rack of 10 ports and 10 URLs dies: the first page has {count} of them, after {seconds:.1f} s", count == 20


def mebibytes(node, field):
    return round(int(re.search(rf"{field}:\s*(\d+)", Path(f"/proc/{node.running['a'].pid}/status").read_text())[1]) / 1024)


def shard(stack, directory, options, network):
    """A stand-in lists 100,000 TCP targets in six pools, with Prometheus's fields."""
    def entry(number):
        target, pool = f"host-{number:06}.sites.test:443", f"blackbox-{number % 6}"
        labels, url = {"job": pool, "rack": f"r{number % 2400}"}, f"http://127.0.0.1:9115/probe?module=tcp_connect&target={target}"
        discovered = {"__address__": target, "__meta_filepath": "/etc/prometheus/sites.json", "__metrics_path__": "/probe",
                      "__param_module": "tcp_connect", "__scheme__": "http", "__scrape_interval__": "30s", "__scrape_timeout__": "10s"}
        return {"discoveredLabels": discovered | labels, "labels": labels | {"instance": target}, "scrapePool": pool, "scrapeUrl": url,
                "globalUrl": url, "lastError": "", "lastScrape": "2026-01-01T00:00:00.123456789Z", "lastScrapeDuration": 0.001234567,
                "health": "up", "scrapeInterval": "30s", "scrapeTimeout": "10s"}

    def body(path):
        data, pool = {"yaml": "scrape_configs: [{job_name: blackbox-0}]"}, parse_qs(urlsplit(path).query).get("scrapePool")
        if "targets" in path:
            polls.append(path)
            data = {"activeTargets": list(map(entry, range(int(pool[0][-1]), 100_000, 6) if pool else range(100_000)))}
        return json.dumps({"status": "success", "data": data}, separators=",:").encode()

    def up():
        return json.loads(node.get("/api/v1/status")).get("targets", {}).get("counts", {}).get("up", 0)

    def has_settled():
        assert up() == 16_667 and len(polls) >= 5
    polls, (_, launcher) = [], start_sites(stack, directory, network, "ECDSA")
    node = Cluster(stack, directory, options.binary, f"--watch.prometheus=http://{start_site(stack, body).address}",
                   "--watch.prometheus-pool=blackbox-0", "--watch.prometheus-interval=10s", names="a", launcher=lambda _: launcher)
    with suppress(AssertionError):
        eventually(has_settled, seconds=100, pause=2)
    count = up()
    yield f"{count:,} of 16,667 targets are up after {len(polls)} polls", count == 16_667
    unscraped = mebibytes(node, "VmHWM")
    with closing(http.client.HTTPConnection(node.web["a"], timeout=150)) as line:
        line.request("GET", "/metrics", headers={"Accept-Encoding": "gzip"})
        assert b"quorum_member_up" in gzip.decompress(line.getresponse().read())
    peak, parts = mebibytes(node, "VmHWM"), f"{unscraped} before a scrape; {mebibytes(node, 'RssFile')} are the program's files"
    yield f"peak memory with a sixth of 100,000 imported targets: {peak} MiB ({parts})", peak <= 130


PARTS = {"ecdsa": (cpu, "ECDSA", 4), "rsa": (cpu, "RSA", 2), "shard": (shard,), "traffic": (traffic,),
         "refusing": (deaths, "http://{}/", False, 65), "hanging": (deaths, "http://{}/", True, None), "port": (deaths, "{}", False, None),
         "rack": (rack,)}


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("binary", type=lambda path: Path(path).resolve())
    parser.add_argument("--only", nargs="+", choices=PARTS, default=list(PARTS))
    parser.add_argument("--seconds", type=int, default=20, help="the length of each measurement of CPU time")
    options, results = parser.parse_args(), []
    for part, *settings in map(PARTS.get, options.only):
        with tempfile.TemporaryDirectory(ignore_cleanup_errors=True) as name, ExitStack() as stack:
            for line, is_met in part(stack, Path(name), options, Network(stack, Path(name)), *settings):
                print(f"{'ok' if is_met else 'MISSED':7}{line}", flush=True)
                results.append(is_met)
    sys.exit(0 if all(results) else 1)


if __name__ == "__main__":
    main()
