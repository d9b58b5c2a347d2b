"""Pages leave although the name server has died, or the leader has lost its way to Alertmanager."""

import http.server

from alertmanagers import HURRIED, Webhook
from broken_paths import leader_is_cut_off, name_server_dies
from programs import HOST, eventually, serve


def test_pages_and_imports_use_the_last_good_address(cleanup, tmp_path, binary):
    polls = []

    class Source(Webhook.Handler):
        def do_GET(self):
            polls.append(self.path)
            self.send_error(404)

    def flags():
        port = serve(cleanup, http.server.ThreadingHTTPServer((HOST, 0), Source)).server_address[1]
        return ["--watch.interval=1s", f"--watch.prometheus=http://services.test:{port}", "--watch.prometheus-interval=1s"]

    def is_polled(cluster=None):
        assert polls
    name_server_dies(cleanup, tmp_path, binary, HURRIED, ttl=1, flags=flags, before=lambda cluster: eventually(is_polled))
    polls.clear()
    eventually(is_polled)


def test_a_leader_that_reaches_no_alertmanager_hands_over(cleanup, tmp_path, binary):
    _, cluster, former = leader_is_cut_off(cleanup, tmp_path, binary, HURRIED)
    assert eventually(cluster.leader) != former
    assert "so it hands the leadership over" in cluster.log(former)
