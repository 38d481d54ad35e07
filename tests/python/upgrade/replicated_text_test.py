"""Text that the catalog's `apply` stores must stay the same in every release.

Nodes compare checksums of their state, so a reworded message would stop a node during a rolling
upgrade. replicated_text.txt lists the released strings, with each argument written as `{}`.
"""

import re
from pathlib import Path

from lake import ROOT

SOURCES = ["apply/*.rs", "anomaly/*.rs", "command/describe.rs", "command/delete.rs"]
COMMENT_OR_STRING = re.compile(r'//[^\n]*|"((?:[^"\\]|\\.)*)"', re.DOTALL)


def stored_strings(root: Path) -> set[str]:
    texts: set[str] = set()
    for pattern in SOURCES:
        for path in (root / "storage/catalog/src").glob(pattern):
            code = path.read_text().partition("#[cfg(test)]\nmod tests {")[0]
            for literal in COMMENT_OR_STRING.findall(code):
                joined = re.sub(r"\\\n\s*", "", literal)
                texts.add(re.sub(r"\{\w+", "{", joined).strip())
    return texts


def test_released_text_is_unchanged() -> None:
    released = set(Path(__file__).with_name("replicated_text.txt").read_text().splitlines())
    assert len(released) > 200
    changed = sorted(released - stored_strings(ROOT))
    assert not changed, "restore these strings, and reword them in storage/catalog/src/wording"
