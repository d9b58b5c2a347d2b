"""A pytest plugin for `Tests/run`. It starts the longest files first, and records each file's wall time and CPU time.

A long file that started last would end alone, while the other workers had nothing to do.
"""

import gc
import os
import time
from pathlib import Path

import pytest

LONGEST = [line for line in Path(__file__).with_name("longest_files.txt").read_text().splitlines() if not line.startswith("#")]


def pytest_addoption(parser):
    parser.addoption("--file-costs", help="the file that gets a line for each test file: seconds, CPU seconds and path")


def pytest_configure(config):
    if costs := config.getoption("file_costs"):
        config.pluginmanager.register(Recorder(Path(costs)))


def pytest_collection_modifyitems(items):
    ranks = {path: rank for rank, path in enumerate(LONGEST)}
    items.sort(key=lambda item: ranks.get(file_of(item), len(ranks)))
    # Otherwise each full collection of garbage would go through all collected tests.
    gc.freeze()


def file_of(item):
    return item.nodeid.partition("::")[0]


def cpu_seconds():
    """Of this process, and of the children that it has waited for."""
    return sum(os.times()[:4])


class Recorder:
    def __init__(self, costs):
        self.costs = costs
        self.began = None

    @pytest.hookimpl(wrapper=True)
    def pytest_runtest_protocol(self, item, nextitem):
        self.began = self.began or (time.monotonic(), cpu_seconds())
        result = yield
        # The file's fixtures have ended with its last test, and so have their processes.
        if nextitem is None or file_of(nextitem) != file_of(item):
            wall, cpu = self.began
            self.began = None
            with self.costs.open("a") as costs:
                costs.write(f"{time.monotonic() - wall:.0f} {cpu_seconds() - cpu:.0f} {file_of(item)}\n")
        return result
