"""Runs the examples of the ingestion guides. LAKEWRIGHT_UPDATE_TUTORIAL=1 rewrites their output."""

import fnmatch
import re
from pathlib import Path

from lake import ROOT, Node
from page_examples import Terminal

PAGES = [
    "guides/load",
    "guides/deliveries",
    "guides/undo",
    "guides/table-changes",
    "guides/sources/files",
    "operations/access-log",
    "operations/data-retention",
]


def test_the_guides_show_the_real_output(tmp_path: Path) -> None:
    node = Node(tmp_path)
    node.data = node.source / "lakewright-data"
    with node:
        (node.data / "node.pid").write_text(str(node.process.pid))
        for page in PAGES:
            Terminal(node.source).check(page)


def test_the_node_may_assume_every_role_of_the_examples() -> None:
    manual = "".join(page.read_text() for page in (ROOT / "docs").rglob("*.md"))
    (allowed,) = set(re.findall(r"arn:aws:iam::\*:role/[\w/*]+", manual))
    roles = re.findall(r'"role_arn": "(arn:.*?)"', manual)
    assert roles and fnmatch.filter(roles, allowed) == roles
