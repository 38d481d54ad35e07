"""Checks that the generated reference pages are current and that omissions are detected."""

import difflib
import re

import pytest
from compat.wire import wire

from reference import manual, rust
from reference.pages import limits


@pytest.mark.parametrize("page", manual.PAGES)
def test_page_is_current(page: str) -> None:
    path = manual.path(page)
    stored = path.read_text() if path.exists() else ""
    old, new = (text.splitlines(keepends=True) for text in (stored, manual.render(page)))
    if diff := "".join(difflib.unified_diff(old, new, "stored", "generated", n=1)):
        pytest.fail(f"{path.name} is stale; run make reference\n{diff}", pytrace=False)


def test_admin_page_has_everything_that_a_protobuf_compiler_finds() -> None:
    api = wire()["lakewright.admin.v1"]
    calls, *parts = manual.render("admin-api").split("\n### ")
    sections = dict(part.split("\n", 1) for part in parts) | {"Admin": calls}
    # Map entries are the only nested messages.
    expected = {name: fields for name, fields in api["messages"].items() if "." not in name}
    for name, members in (expected | {"Admin": api["Admin"]}).items():
        labels = "".join(re.findall(r"^(?:- [^:\n]+|\| `\w+`)", sections[name], re.M))
        assert [member for member in members if f"`{member}`" not in labels] == []


@pytest.mark.parametrize(
    ("page", "old", "new", "error"),
    [
        ("alerts", '"slot_lost"', '"new_kind"', "new_kind has no description; slot_lost is not"),
        ("alerts", '"mart_failed"', '"oneword"', "oneword has no description"),
        ("pack-keys", " seed: u64", " salt: u64", "salt has no description; seed is not"),
        ("pack-keys", " trend: String", " slope: String", "slope has no description; trend is not"),
        ("limits", "const MAX_OPERATORS", "const RENAMED", "MAX_OPERATORS"),
    ],
)
def test_undescribed_changes_fail_generation(
    monkeypatch: pytest.MonkeyPatch, page: str, old: str, new: str, error: str
) -> None:
    source = rust.source
    monkeypatch.setattr(rust, "source", lambda path: source(path).replace(old, new))
    with pytest.raises(ValueError, match=error):
        manual.render(page)


def test_limits_are_evaluated_and_formatted(monkeypatch: pytest.MonkeyPatch) -> None:
    source = """const PART: usize = 3 << 20; const SIZE: usize = 2 * PART;
        const WAIT: Duration = Duration::from_secs(24 * 3_600); if n > 1_500 {}"""
    monkeypatch.setattr(rust, "source", lambda _: source)
    assert limits.expand("a.rs", "<SIZE|bytes>; <WAIT|seconds>; <n > ?>") == "6 MiB; 1 day; 1,500"
