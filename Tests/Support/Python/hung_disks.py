"""A cluster whose disks can all hang at once."""

from collections.abc import Sequence
from contextlib import ExitStack
from pathlib import Path

from preload import preloaded
from programs import Cluster, eventually


def start_and_hang(
    stack: ExitStack, directory: Path, binary: Path, *flags: str, names: str = "abc", routes: Sequence[str] = ("/-/ready",)
) -> Cluster:
    """Waits until each node serves `routes`, and then hangs every use of a file. Removing the file `hung` in `directory` ends that."""
    launcher = preloaded(Path(__file__).with_suffix(".c"), directory)
    cluster = Cluster(stack, directory, binary, *flags, names=names, launcher=lambda name: launcher)
    for name in names:
        eventually(lambda name=name: [cluster.get(route, name) for route in routes], pause=0.1)
    (directory / "hung").touch()
    return cluster
