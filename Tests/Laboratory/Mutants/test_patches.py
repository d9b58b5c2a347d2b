"""`run --dry-run`, on a patch of its own. Whether the real patches apply is for `make test-mutants`."""

import shutil
import subprocess
from pathlib import Path

import pytest

PATCH: str = "A bug.\n\n--- a/source\n+++ b/source\n@@ -1,3 +1,3 @@\n before\n-right\n+wrong\n after\n"


@pytest.mark.parametrize(("first_line", "status", "words"), [("before", 0, "All 1 patches apply"), ("edited", 1, "01-bug.patch does not")])
def test_a_dry_run_fails_when_a_line_beside_the_bug_has_changed(tmp_path: Path, first_line: str, status: int, words: str) -> None:
    directory, source = tmp_path / "Tests/Laboratory/Mutants", f"{first_line}\nright\nafter\n"
    directory.mkdir(parents=True)
    (directory / "01-bug.patch").write_text(PATCH)
    (tmp_path / "source").write_text(source)
    runner = shutil.copy(Path(__file__).with_name("run"), directory)
    result = subprocess.run([runner, "--dry-run"], capture_output=True, text=True, timeout=150)
    assert result.returncode == status and words in result.stdout, result
    assert (tmp_path / "source").read_text() == source
