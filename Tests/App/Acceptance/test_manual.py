"""Whatever points into the manual finds its page and heading."""

import re
import subprocess
from functools import cache
from pathlib import Path

from programs import ROOT

RUNBOOKS: Path = ROOT / "docs/runbooks.md"
# The pages and headings to which released messages and runbooks send their readers. Never remove one.
RELEASED: dict[str, list[str]] = {
    "changing": ["A lost CA", "Replacing a machine"],
    "checks": [],
    "limits": ["The rules"],
    "operating": ["Adding a machine", "Certificates", "When a disk fails"],
    "probes": [],
    "recovery": [],
    "security": [],
    "target-lists": ["Local ports"],
    "watching": ["CA certificates", "Permission to ping"],
}


def prose(page: Path) -> str:
    return re.sub(r"(?s)```.*?```", "", page.read_text())


def anchor(heading: str) -> str:
    """As GitHub makes it."""
    return re.sub(r"[^\w -]", "", " ".join(heading.split())).lower().replace(" ", "-")


@cache
def anchors(page: Path) -> set[str]:
    return set(map(anchor, re.findall(r"(?m)^#+ (.*)", prose(page))))


def exists(path: Path, fragment: str) -> bool:
    return path.exists() and (not fragment or fragment in anchors(path))


def links(page: Path) -> list[tuple[Path, str]]:
    """Each relative link's file and fragment."""
    found = re.findall(r"\]\(([^:#)]*)(?:#([^)]*))?\)", re.sub(r"`[^`\n]*`", "", prose(page)))
    return [((page.parent / name).resolve() if name else page, fragment) for name, fragment in found]


def files_with(text: str) -> list[Path]:
    return [ROOT / name for name in subprocess.check_output(["git", "grep", "-IlF", text], cwd=ROOT, text=True).splitlines()]


def test_links_between_pages_lead_somewhere() -> None:
    pages = [path for path in files_with("](") if path.suffix == ".md"]
    assert [(page, link) for page in pages for link in links(page) if not exists(*link)] == []


def test_the_readme_leads_to_the_index_and_the_index_to_every_page() -> None:
    index = ROOT / "docs/README.md"
    assert (index, "") in links(ROOT / "README.md")
    assert set(ROOT.glob("docs/*.md")) - {path for path, _ in links(index)} == {index}


def test_pages_and_headings_that_any_file_names_exist() -> None:
    mention = re.compile(r'(?:"([^"\\]{1,80})\\?"\s+in\s+`?)?\b(docs/[\w-]+\.md)(?:#([\w-]+))?')
    found = [(path, ROOT / page, fragment or anchor(heading))
             for path in files_with("docs/") for heading, page, fragment in mention.findall(re.sub(r"https://\S+", "", path.read_text()))]
    assert (RUNBOOKS, ROOT / "docs/recovery.md", "a-lost-disk") in found
    assert [(path, *link) for path, *link in found if not exists(*link)] == []


def test_pages_and_headings_that_a_release_names_exist() -> None:
    for page, headings in RELEASED.items():
        assert set(map(anchor, headings)) <= anchors(ROOT / f"docs/{page}.md")


def test_released_alerts_keep_their_runbooks() -> None:
    alerts = re.findall(r"(?m)^alert (\w+)", (ROOT / "Tests/App/EndToEndTests/Compatibility/released.txt").read_text())
    assert alerts and set(map(anchor, alerts)) - anchors(RUNBOOKS) == set()


def test_the_runbooks_have_no_markdown_links() -> None:
    """A node serves the runbooks without the other pages, and would show such a link as its source text."""
    assert links(RUNBOOKS) == []


def test_bold_text_in_the_runbooks_is_on_one_line_and_has_no_code() -> None:
    """Otherwise the node's page would show the words after it in bold."""
    assert [part for part in re.split(r"[`\n]", RUNBOOKS.read_text()) if part.count("**") % 2] == []


def test_the_page_of_concepts_is_short_and_defines_the_words_of_the_manual() -> None:
    page = (ROOT / "docs/concepts.md").read_text()
    assert len(page.split()) < 700
    assert set("member voter target prober view verdict hold finding store".split()) <= set(re.findall(r"\*\*(\w+)\*\*", page))


def test_the_link_of_a_dead_node_lands_on_its_steps() -> None:
    assert RUNBOOKS.read_text().split("\n## QuorumNodeDown\n")[1].split("\n#")[0].strip()
