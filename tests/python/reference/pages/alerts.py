"""Alert kinds, from the string literals in the files that raise alerts and source notices."""

import re
from collections.abc import Iterator

from reference import descriptions, rust
from reference.markdown import code, table

FILE = "alerts.yaml"
# The kinds that a webhook can select.
SELECTABLE = "node/admin/src/tenancy/alert_kinds.rs"
INTRO = """# Alert kinds

These kinds appear in `lakewright quality alerts`, `system.alerts` and webhook deliveries. See
[Receive alerts](../guides/webhooks.md) to set up a webhook.
"""
# Kinds are plain strings that often reach the constructor through a variable, so the search covers
# the entire file. A kind without an underscore is found only where it is passed directly.
RAISES = (
    r"Alert::new\(|SourceNotice::new\(|(?:SourceNotice|Finding) \{|::Bad\(|\.not(?:e|ice)\("
    r"|report::lines|const CONDITIONS|Option<Finding>"
)
CLI_NOTICE = r"ctx\.out\s*\.not(?:e|ice)\("
SNAKE_CASE = r'"([a-z]+(?:_[a-z]+)+)"'
CONSTANT = r'/// (?:Alert kind:|The notice kind) .*\npub const \w+: &str = "(\w+)"'
DIRECT = (
    r"(?:Alert::new\([^,]+,|\{\s+kind:|(?:::Bad|Notice::new|\bnote|\bnotice|= &\[\s*)\()"
    r'\s*"([a-z]+)"'
)


def kinds(source: str) -> set[str]:
    if not re.search(RAISES, re.sub(CLI_NOTICE, "", source)):
        return set()
    return {*re.findall(SNAKE_CASE, source), *re.findall(DIRECT, source)}


def render() -> Iterator[str]:
    described = descriptions.load(FILE)
    paths = rust.files("actors", "flight/src", "node", "storage")
    raised = {kind for path in paths for kind in kinds(rust.source(path))}
    raised |= {
        kind for path in paths for kind in re.findall(CONSTANT, (rust.ROOT / path).read_text())
    }
    listed = [kind for section in described["sections"].values() for kind in section]
    descriptions.require_match(FILE, raised - set(described["not_kinds"]), listed)
    (selectable,) = rust.capture(SELECTABLE, r'const KINDS: &str = "([^"]+)"')
    descriptions.require_match(SELECTABLE, set(listed), re.findall(r"\w+", selectable))
    yield INTRO
    for title, section in described["sections"].items():
        yield f"## {title}"
        yield table(("Kind", "Raised when"), ((code(kind), text) for kind, text in section.items()))
