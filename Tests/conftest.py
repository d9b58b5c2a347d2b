"""Fixtures for all Python tests. Their helpers are in Support/Python."""

import os
from contextlib import ExitStack
from pathlib import Path

import pytest

pytest.register_assert_rewrite("programs", "alertmanagers", "fake_cluster", "manual", "monitoring", "receivers", "restores")
# With this variable, pytest makes a full diff for each failed attempt of `eventually`, which takes minutes for a long list.
os.environ.pop("CI", None)

from network import Network  # noqa: E402
from programs import ROOT, Cluster  # noqa: E402

# As in make/settings.mk, for a run without it.
os.environ["PATH"] += f":/usr/sbin:{ROOT}/.build-servers/bin"


def pytest_addoption(parser):
    parser.addoption("--binary", default=ROOT / ".build-quick/debug/quorum-exporter", help="the quorum-exporter that runs the real nodes")


@pytest.fixture(scope="session")
def binary(pytestconfig):
    return Path(pytestconfig.getoption("binary")).resolve()


@pytest.fixture(scope="module")
def stack():
    """Closes after the last test of the file."""
    with ExitStack() as stack:
        yield stack


@pytest.fixture
def cleanup():
    """Closes after the test."""
    with ExitStack() as stack:
        yield stack


@pytest.fixture
def start_cluster(cleanup, tmp_path, binary):
    """Starts a `Cluster` in `tmp_path`, with the given flags. `names="a"` makes it a single node."""
    return lambda *flags, **options: Cluster(cleanup, tmp_path, binary, *flags, **options)


@pytest.fixture(scope="module")
def network(stack, tmp_path_factory):
    """Moves the remaining tests of the file into a network namespace."""
    return Network(stack, tmp_path_factory.mktemp("network"))
