"""The generated parts of the manual. `make docs` writes them, and the tests compare them."""

import os
import re
from collections.abc import Iterable, Sequence

from programs import ROOT


def table(heads: Sequence[str], rows: Iterable[Sequence[str]]) -> str:
    return "".join("| " + " | ".join(cell.replace("|", r"\|") for cell in row) + " |\n" for row in [heads, ["---"] * len(heads), *rows])


def expect_generated(page: str, marker: str, expected: str) -> None:
    """Checks the text between `<!-- MARKER -->` and `<!-- /MARKER -->`. With QUORUM_WRITE_DOCS=1, writes that text instead."""
    before, found, after = re.split(rf"(?m)(?<=<!-- {marker} -->\n)((?s:.*))(?=^[ #]*<!-- /{marker} -->)", (ROOT / page).read_text())
    if os.environ.get("QUORUM_WRITE_DOCS") == "1":
        (ROOT / page).write_text(before + expected + after)
    else:
        assert found == expected, f"{page} is outdated. Run `make docs`."
