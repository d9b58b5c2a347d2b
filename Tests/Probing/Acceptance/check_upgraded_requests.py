"""`dns_lookup` and the labels of a request through a rolling upgrade from the program in FORMER_BINARY. For `make test-upgrade`."""

import os
import subprocess

from labelled_servers import ADDRESSES, MX, NameServer, Shop, write_groups
from programs import Cluster, eventually
from token_sites import TargetSource, published


def test_the_labels_wait_for_the_last_member_and_end_the_way_back(cleanup, tmp_path, binary):
    former = os.path.abspath(os.environ["FORMER_BINARY"])
    server, shop = NameServer(cleanup, tmp_path, MX, *ADDRESSES), Shop(cleanup, tmp_path, "Hush-listed")
    plain = (shop.url, {"module": "http", "member": "shop"})
    posted = (shop.url, {"module": "http", "member": "shop", "quorum_method": "POST", "quorum_headers": "X-Token: Hush-listed"})
    for name in "old", "new":
        write_groups(tmp_path / f"{name}.json", plain)
    source = TargetSource(cleanup, web=(f"{shop.url}/imported", {"quorum_method": "PUT", "quorum_headers": "X-Token: imported-secret"}))
    cluster = Cluster(cleanup, tmp_path, former, "--watch.interval=500ms", "--alert.for=0s", *source.flags)
    imported = f"{shop.url}/imported#http_2xx"
    cluster.succeed("watch", "apply", "old.json")
    cluster.wait_for({"shop": "down", imported: "down"})

    def upgrade(node):
        cluster.kill(node)
        cluster.start(node, "--watch.file=new.json")

    def wait_for_refusal():
        def check():
            assert "member c is too old" in cluster.run("watch", "apply", "new.json").stderr
        eventually(check)

    def lead(node):
        def check():
            cluster.run("transfer-leadership", "--to", node)
            assert cluster.leader() == node
        eventually(check)

    def expect_shop(node):
        assert "shop" in cluster.targets(node)
    cluster.command[0] = binary
    for node in "ab":
        upgrade(node)
        eventually(lambda node=node: expect_shop(node))
    write_groups(tmp_path / "new.json", plain, posted, ("shop.example", server.labels()), ("shop.example", server.labels(type="MX")))
    for leader in "ca":
        lead(leader)
        wait_for_refusal()
        assert set(cluster.targets("c")) == {"shop", imported}
        assert not [outlet for outlet, text in published(cluster).items() if "Hush" in text]
    cluster.kill("c")
    wait_for_refusal()
    assert not any(b"Hush" in path.read_bytes() for path in (tmp_path / "c").iterdir() if path.is_file())

    cluster.start("c", "--watch.file=new.json")
    states = {"shop": "down", "shop#POST": "up", imported: "unknown"}
    states |= {f"shop.example#{kind}#{server.address}": "up" for kind in ["A", "MX"]}
    for node in "abc":
        cluster.wait_for(states, name=node)

    def hides_both():
        assert not [outlet for outlet, text in published(cluster).items() if "Hush" in text or "imported-secret" in text]
    eventually(hides_both)
    assert {method for method, _, _ in list(shop.requests)} == {"GET", "POST"}

    cluster.kill("c")
    result = subprocess.run([former, "recover", "--storage.path=c", "--yes"], cwd=tmp_path, capture_output=True, text=True, timeout=150)
    assert result.returncode != 0 and "made by a later version" in result.stderr
