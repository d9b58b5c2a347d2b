"""Three nodes decide on targets with every usual shape of module."""

# The prober `tcp`:
# - The target is `host:port`. With `tls: true`, the probe starts with a TLS handshake. `query_response` is a list of steps with these keys:
# - `expect`: reads lines until one matches
# - `expect_bytes`: requires exactly these bytes
# - `labels`: `name` and `value` pairs for `probe_expect_info`
# - `send`: sends the text and a line feed. In `send` and `labels`, `${1}` stands for the first capture group of `expect`.
# - `starttls`: changes to TLS
# - Write raw bytes as base64 after YAML's tag `!!binary`, as in `expect_bytes: !!binary AP8=`. The tag works for any option, but only
#   `send`, `expect_bytes` and `body` can hold bytes that are not UTF-8.
# - With blackbox_exporter's STARTTLS example, PostgreSQL logs a fatal error for each probe, although the target is up.

import json
from pathlib import Path

import target_servers as at
from option_cases import SECURE, WEB, redirect, require

# For each module, a target that is up and one that is down.
TARGETS = {
    "http_2xx": (f"https://{at.PRIVATE_CA}", "http://six.test"),
    "bare": (redirect(SECURE), redirect("/500")),
    "login": (f"{WEB}/401", WEB),
    "api": (require(method="POST", body='{"ping": 1}', Host="other.test"), require(Authorization="")),
    "content": (f"{SECURE}/fine", f"{SECURE}/repairs"),
    "packed": (f"{WEB}/gzip", WEB),
    "mailbox": (at.MAILBOX, at.SSH),
    "chat": (at.CHAT, at.SSH),
    "starttls": (at.SMTP, at.PRIVATE_SMTP),
    "orders": (at.GRPC_TLS, at.PRIVATE_GRPC_TLS),
    "echo": ("web.test", "missing.test"),
    "address": ("web.test", at.NO_RECURSION),
    "zone": (at.AUTHORITATIVE, at.CLOSED),
}


def test_each_module_tells_up_from_down_beside_modules_that_cannot_run(stack, network, tmp_path, start_cluster):
    servers = at.Servers(stack, network)
    rows = [(module, target, state) for module, pair in TARGETS.items() for target, state in zip(pair, ("up", "down"), strict=True)]
    rows += [("quic", SECURE, "unknown"), ("undefined", SECURE, "unknown")]
    groups = [{"targets": [target], "labels": {"module": module, "member": f"{module}-{state}"}} for module, target, state in rows]
    (tmp_path / "targets.json").write_text(json.dumps(groups))
    cluster = start_cluster("--probe.config-file", Path(__file__).parent / "typical-modules.yml", "--watch.file=targets.json",
                            "--watch.interval=2s", launcher=lambda name: servers.launcher)
    for name in "abc":
        cluster.wait_for({f"{module}-{state}": state for module, _, state in rows}, name)
    for name in "abc":
        cluster.kill(name)
    assert [path for path in tmp_path.rglob("*") if path.is_file() and b"hunter2" in path.read_bytes()] == []
