"""The storage path is a symbolic link."""

import os

import pytest

from programs import eventually


@pytest.mark.parametrize("name", [b"plain", "gr\u00fcn".encode(), "gr\u00fcn".encode("latin-1")])
def test_the_disk_has_its_figures_whatever_the_name_behind_the_link(start_cluster, tmp_path, name):
    directory = os.fsencode(tmp_path)
    os.mkdir(directory + b"/" + name)
    os.symlink(name, directory + b"/a")
    cluster = start_cluster(names="a")
    space = os.statvfs(tmp_path)

    def check():
        sizes = [value for series, value in cluster.metrics().items() if series.startswith("quorum_member_filesystem_size_bytes")]
        assert sizes == [space.f_blocks * space.f_frsize]
    eventually(check, seconds=30)
