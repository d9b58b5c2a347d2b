"""Probes stop resetting a server that has begun to greet, although none of them has failed. It needs root, and five minutes."""

# A standby behind a proxy:
# - If a proxy switches from a frozen MySQL to a standby and keeps its old connections, the target is up again up to 80 s late. After half
#   an hour, that delay is five minutes. The last probe before a page opens a new connection, so the delay causes no page.

import json

from check_connection_table import RoomyServer, handle
from programs import Cluster, eventually, serve
from sites import Sites


def test_fifty_servers_that_begin_to_greet_between_two_probes_can_soon_write_their_greeting(cleanup, tmp_path, binary):
    prober, site = Sites(cleanup, tmp_path, "ab").hosts.values()
    with site.visit():
        server = serve(cleanup, RoomyServer(("", 8000), handle))
    server.name, server.endings = "tcp", []
    groups = [{"targets": [f"{site.address}:8000"], "labels": {"member": f"t{number}"}} for number in range(50)]
    (tmp_path / "targets.json").write_text(json.dumps(groups))
    Cluster(cleanup, tmp_path, binary, "--watch.file=tcp=targets.json", "--watch.reset-connections", names="a",
            launcher=lambda _: prober.launcher, hosts=[prober.address])

    def last_ones_end_with(ending):
        assert server.endings[-100:] == [ending] * 100
    eventually(lambda: last_ones_end_with(b""), 60)
    server.name = "greets"

    def is_reset():
        assert "reset" in server.endings
    eventually(is_reset, 60)
    eventually(lambda: last_ones_end_with(len(b"hello\n")), 400)
