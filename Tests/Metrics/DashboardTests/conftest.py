from contextlib import ExitStack

import pytest

from programs import ROOT


def pytest_addoption(parser):
    parser.addoption("--binary", default=ROOT / ".build-quick/debug/quorum-exporter", help="the quorum-exporter that runs the real nodes")


@pytest.fixture(scope="module")
def stack():
    with ExitStack() as stack:
        yield stack
