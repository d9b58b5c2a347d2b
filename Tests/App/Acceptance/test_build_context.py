"""`.dockerignore` names each directory of the sources. `make test-docker` tries it in the real builders."""

import os

from programs import ROOT

MARK = "# `make docs` generates the rest.\n"


def test_each_directory_of_the_sources_is_named():
    # Of the laboratory's targets, SwiftPM only needs to find some source.
    patterns = ["Sources/**/*", "Tests/Laboratory/*/*", "Tests/Laboratory/*/include/*"]
    files = sorted(path.relative_to(ROOT) for pattern in patterns for path in ROOT.glob(pattern))
    suffixes = {path.parent: path.suffix for path in files if path.suffix in {".swift", ".c", ".cpp", ".h", ".proto", ".js", ".css"}}
    # A line also leads the builders through the directories above its own.
    leaves = set(suffixes) - {parent for directory in suffixes for parent in directory.parents}
    expected = "".join(f"!{directory}/*{suffixes[directory]}\n" for directory in sorted(leaves))
    file = ROOT / ".dockerignore"
    if os.environ.get("QUORUM_WRITE_DOCS"):
        file.write_text(file.read_text().split(MARK)[0] + MARK + expected)
    assert file.read_text().split(MARK)[1] == expected, "run `make docs`"
