"""A node's web port, with its default limits, among clients that never finish their requests."""

import json
import socket
import threading
import time

from programs import HOST, WITHOUT_PROXY, Prometheus, eventually


class Crowd:
    """Each client sends another byte four times a second, and comes back when it is cut off."""

    def __init__(self, stack, address, count):
        host, port = address.split(":")
        self.address, self.times_cut_off, self.is_over = (host, int(port)), 0, threading.Event()
        thread = threading.Thread(target=self.drip, args=[count])
        thread.start()
        stack.callback(thread.join)
        stack.callback(self.is_over.set)

    def connect(self):
        # They count as another host than Prometheus. A client of their own host would lose its place when a busy machine delays it.
        client = socket.create_connection(self.address, timeout=60, source_address=(HOST, 0))
        client.sendall(b"GET /metrics HTTP/1.1\r\nX: ")
        return client

    def drip(self, count):
        clients = [self.connect() for _ in range(count)]
        while not self.is_over.wait(0.25):
            for position, client in enumerate(clients):
                try:
                    client.send(b"a")
                except OSError:
                    client.close()
                    self.times_cut_off += 1
                    clients[position] = self.connect()
        for client in clients:
            client.close()


def test_a_real_prometheus_misses_no_scrape_beside_400_slow_clients(cleanup, tmp_path, start_cluster):
    address = start_cluster(names="a").web["a"]
    job = {"job_name": "quorum", "scrape_interval": "4s", "scrape_timeout": "4s", "static_configs": [{"targets": [address]}]}
    prometheus = Prometheus(cleanup, tmp_path, json.dumps({"scrape_configs": [job]}))

    def scrapes(after, count):
        found = [value for one in prometheus.ask("query", query="up[10m]") for at, value in one["values"] if at > after]
        assert len(found) >= count
        return found

    def is_scraped():
        assert "1" in scrapes(0, 1)

    def is_crowded():
        assert crowd.times_cut_off > 100

    eventually(is_scraped, pause=0.1)
    crowd = Crowd(cleanup, address, 400)
    eventually(is_crowded, pause=0.1)
    began, cuts = time.time(), crowd.times_cut_off
    for _ in range(10):
        with WITHOUT_PROXY.open(f"http://{address}/-/healthy", timeout=5) as response:
            assert response.status == 200
    assert set(eventually(lambda: scrapes(began, 3), pause=0.2)) == {"1"}
    assert crowd.times_cut_off > cuts
