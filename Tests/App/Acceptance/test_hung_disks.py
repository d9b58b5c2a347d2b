"""No request waits for a disk. check_findings.py follows the page about such a cluster."""

import json
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack
from pathlib import Path

from alertmanagers import Target, watch
from hung_disks import start_and_hang
from programs import eventually, request

ROUTES = ["/metrics", "/cluster/metrics", "/http_sd", "/-/ready", "/", "/runbooks", "/api/v1/status", "/api/v1/events",
          "/api/v1/view?proven=false", "/api/v1/targets", "/api/v1/target?name=db", "/api/v1/grid", "/api/v1/uptime", "/api/v1/timeline"]


def test_every_route_responds_while_all_files_hang(cleanup: ExitStack, tmp_path: Path, binary: Path) -> None:
    target = Target(cleanup)
    routes = [*ROUTES, f"/probe?target={target.address}&module=tcp_connect"]
    # A new node is ready before it has a view or targets, so the hang waits for all routes.
    cluster = start_and_hang(cleanup, tmp_path, binary, watch(tmp_path, {"db": target}), "--web.enable-probe", names="a", routes=routes)

    def is_stale() -> None:
        assert json.loads(cluster.get("/api/v1/view?proven=false"))["stale"]
    eventually(is_stale, pause=0.2)
    with ThreadPoolExecutor(8) as threads:
        statuses = threads.map(lambda route: request(f"http://{cluster.web['a']}{route}")[0], routes)
        assert {route: status for route, status in zip(routes, statuses, strict=True) if status != 200} == {"/cluster/metrics": 503}
    assert cluster.metrics()["quorum_storage_log_size_bytes"] > 0
    assert "Seen from a" in cluster.run("status").stdout
    (tmp_path / "hung").unlink()
    assert eventually(cluster.leader, pause=0.2) == "a"
