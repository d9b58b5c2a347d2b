"""Signals to a real node."""

import signal

import pytest

from programs import eventually


@pytest.mark.parametrize("stop", [signal.SIGTERM, signal.SIGINT], ids=lambda stop: stop.name)
def test_a_hang_up_during_the_start_reloads_and_two_signals_stop_in_order(start_cluster, stop):
    node = start_cluster(names="a")

    def has_logged(text):
        assert text in node.log()

    # The first line comes before the store is opened.
    eventually(lambda: has_logged(" starts"), pause=0.001)
    process = node.running["a"]
    process.send_signal(signal.SIGHUP)
    eventually(lambda: process.poll() is not None or has_logged("was reloaded"), pause=0.05)
    process.send_signal(stop)
    process.send_signal(stop)
    assert process.wait(150) == 0, node.log()
    assert "msg=stopping" in node.log() and node.log().endswith("msg=stopped\n")
