"""query_response keeps its order and its groups when costly lines are searched in later turns or on another thread."""

import json
import socket
import subprocess

import pytest

STEPS = [{"expect": r"token (\w{3,40})$", "send": "echo ${1}"}, {"expect": "done$"}]
LONG = b"." * 60_000


@pytest.mark.parametrize("lines, reply, words", [
    ([LONG, b"short", LONG + b"token abc", b"token xyz", LONG + b"done"], b"echo abc\n", "\nup\n"),
    ([LONG[:500]] * 300 + [b"token abc", b"done"], b"echo abc\n", "\nup\n"),
    ([LONG + b"done", LONG + b"token abc", LONG], b"echo abc\n", "step 2: no line matched"),
    ([LONG], b"", "step 1: no line matched"),
], ids=["long lines", "many lines", "wrong order", "no match"])
def test_costly_lines_are_matched_in_order(binary, cleanup, tmp_path, lines, reply, words):
    module = {"prober": "tcp", "timeout": "60s", "tcp": {"query_response": STEPS}}
    (tmp_path / "modules.yml").write_text(json.dumps({"modules": {"talk": module}}))
    server = cleanup.enter_context(socket.create_server(("127.0.0.1", 0)))
    server.settimeout(60)
    command = [binary, "probe", f"127.0.0.1:{server.getsockname()[1]}", "--module=talk", f"--probe.config-file={tmp_path}/modules.yml"]
    running = cleanup.enter_context(subprocess.Popen(command, stdout=subprocess.PIPE, text=True))
    with server.accept()[0] as connection:
        connection.sendall(b"\n".join(lines))
        connection.shutdown(socket.SHUT_WR)
        assert connection.recv(100) == reply
        assert words in running.communicate()[0]
