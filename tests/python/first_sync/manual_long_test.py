"""The manual shows the figures of the first sync. LAKEWRIGHT_UPDATE_TUTORIAL=1 records them."""

import os
import re

import pytest
from demo_screen import screen
from lake import ROOT
from synced_seller import Synced

EXAMPLE = re.compile(r"```sql\n(?P<query>[^`]*)```\n\n```text\n(?P<output>[^`]*)```")
DEMO = re.compile(r"```text\n(?P<output>[^`]*)```")
PAGES = ["marts/reconciliation", "marts/renewals"]


def check(path: str, example: re.Match[str], output: str) -> None:
    if os.environ.get("LAKEWRIGHT_UPDATE_TUTORIAL"):
        start, end = example.span("output")
        (ROOT / path).write_text(example.string[:start] + output + example.string[end:])
    else:
        assert example["output"] == output


def test_the_readme_shows_the_demo(synced: Synced) -> None:
    output = screen(synced) + "\n"
    check("README.md", DEMO.search((ROOT / "README.md").read_text()), output)


@pytest.mark.parametrize("path", [f"docs/{page}.md" for page in PAGES])
def test_the_first_example_shows_its_output(synced: Synced, path: str) -> None:
    example = EXAMPLE.search((ROOT / path).read_text())
    check(path, example, synced.cli("sql", example["query"], as_json=False).stdout)
