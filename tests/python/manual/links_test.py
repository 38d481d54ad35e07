"""Checks that links, anchors and repository paths in the documentation resolve."""

import re
import subprocess
from collections import Counter
from collections.abc import Iterator
from functools import cache
from pathlib import Path

from lake import ROOT

FENCE = re.compile(r"^ *```.*?^ *```", re.M | re.S)
FOLDERS = r"\.cargo|\.config|actors|docs|flight|node|packaging|packs|proto|storage|tests"
REPOSITORY_PATH = re.compile(rf"(?<![\w./-])(?:{FOLDERS})/[\w./*-]*")
MANUAL_PATH = re.compile(r"(?<![\w./-])(?:\.\./)*(docs/[\w/-]+(?:\.png|\.md(?:#[\w-]+)?)?)")


def git_files(*arguments: str) -> list[Path]:
    names = subprocess.check_output(["git", *arguments], cwd=ROOT, text=True).splitlines()
    assert names
    return [ROOT / name for name in names if (ROOT / name).exists()]


def pages() -> list[Path]:
    return git_files("ls-files", "*.md")


def prose(page: Path) -> str:
    return FENCE.sub("", page.read_text())


@cache
def anchors(page: Path) -> set[str]:
    """Returns the anchors that GitHub generates for the page's headings."""
    headings = re.findall(r"^#+ (.+)$", prose(page), re.M)
    slugs = Counter(re.sub(r"[^\w -]", "", text.lower()).replace(" ", "-") for text in headings)
    return {f"{slug}-{n}" if n else slug for slug, count in slugs.items() for n in range(count)}


def relative_links(page: Path) -> Iterator[str]:
    for link in re.findall(r"\]\(([^)\s]+)\)", re.sub(r"`[^`\n]*`", "", prose(page))):
        if not re.match(r"[a-z]+:", link):
            yield page.name + link if link.startswith("#") else link


def resolves(base: Path, link: str) -> bool:
    path, _, anchor = link.partition("#")
    return (base / path).exists() and (not anchor or anchor in anchors(base / path))


def assert_none(broken: list[tuple[Path, str]]) -> None:
    assert not broken, "\n".join(f"{file.relative_to(ROOT)}: {target}" for file, target in broken)


def test_relative_links_and_anchors_resolve() -> None:
    links = [(page, link) for page in pages() for link in relative_links(page)]
    assert links
    assert_none([(page, link) for page, link in links if not resolves(page.parent, link)])


def test_repository_paths_in_code_spans_and_blocks_exist() -> None:
    paths = [
        (page, path.rstrip("./"))
        for page in pages()
        for code in FENCE.findall(page.read_text()) + re.findall(r"`[^`]+`", prose(page))
        for path in REPOSITORY_PATH.findall(code)
    ]
    assert paths
    assert_none([(page, path) for page, path in paths if not any(ROOT.glob(path))])


def test_manual_pages_named_in_source_files_exist() -> None:
    # Recorded releases and fixtures are immutable, so their references cannot be updated.
    files = git_files("grep", "-Il", "docs/", "--", ":!tests/compat/*/*", ":!tests/fixtures")
    paths = [(file, path) for file in files for path in MANUAL_PATH.findall(file.read_text())]
    assert paths
    assert_none([(file, path) for file, path in paths if not resolves(ROOT, path)])


def test_the_index_lists_every_page() -> None:
    index = ROOT / "docs" / "SUMMARY.md"
    listed = {index.parent / link.partition("#")[0] for link in relative_links(index)}
    assert set(index.parent.rglob("*.md")) - listed == {index}


def test_the_index_has_the_title_of_each_page() -> None:
    _, *entries = re.findall(r"\[(.*)\]\((.*)\)", (ROOT / "docs" / "SUMMARY.md").read_text())
    for title, page in entries:
        assert f"# {title}" in (ROOT / "docs" / page).read_text().splitlines(), page


def test_no_link_leaves_the_manual() -> None:
    """The site contains nothing else of the repository."""
    manual = ROOT.resolve() / "docs"
    assert_none(
        [
            (page, link)
            for page in git_files("ls-files", "docs/*.md")
            for link in relative_links(page)
            if not (page.parent / link).resolve().is_relative_to(manual)
        ]
    )
