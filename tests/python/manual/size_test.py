"""Checks that the written part of the manual stays short, and has one page for each subject."""

from collections import Counter
from pathlib import Path

from lake import ROOT
from reference import manual

MAX_WORDS = 65_000
MAX_DELIVERY_WORDS = 900
MAX_DELIVERY_OUTCOMES = 10


def written_pages() -> list[Path]:
    generated = {manual.path(page) for page in manual.PAGES}
    return [page for page in (ROOT / "docs").rglob("*.md") if page not in generated]


def test_the_written_pages_stay_below_the_word_limit() -> None:
    words = Counter({page: len(page.read_text().split()) for page in written_pages()})
    longest = ", ".join(f"{page.name} ({count})" for page, count in words.most_common(5))
    assert 0 < words.total() < MAX_WORDS, f"the longest pages are {longest}"


def test_the_rules_for_deliveries_stay_short() -> None:
    text = (ROOT / "docs" / "guides" / "deliveries.md").read_text()
    assert len(text.split()) <= MAX_DELIVERY_WORDS
    assert 0 < text.count("▶") <= MAX_DELIVERY_OUTCOMES


def test_no_two_pages_have_the_same_name() -> None:
    names = Counter(page.name for page in (ROOT / "docs").rglob("*.md"))
    assert [name for name, count in names.items() if count > 1] == []
