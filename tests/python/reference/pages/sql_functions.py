"""SQL functions, from a running node's registry and from the rewrites that add more names."""

import re
from collections import defaultdict
from collections.abc import Iterator

from reference import binary, descriptions, rust
from reference.markdown import code, table

FILE = "sql_functions.yaml"
INTRO = """# SQL functions

This page lists the functions that Lakewright adds or changes, followed by
[those of DataFusion](#datafusion-functions), its query engine. Square brackets mark optional
arguments. See also [SQL differences from PostgreSQL](sql.md).
"""
MANUAL = "https://datafusion.apache.org/user-guide/sql"
MATCH_ARM = r'\((?:"\w+"(?: \| )?)+, [\d.]+\)(?= =>| if)|"\w+" =>|name == "\w+"'
# Format specifiers and date words that are matched in the same files.
NOT_FUNCTIONS = {"I", "L", "tomorrow", "yesterday"}
# Rewritten calls and table functions are not in the registry. These patterns find their names.
UNREGISTERED = {
    "storage/sql/src/functions/forms.rs": MATCH_ARM,
    "storage/sql/src/functions/postgres/forms.rs": MATCH_ARM,
    "storage/sql/src/functions/extras/forms.rs": MATCH_ARM,
    "storage/sql/src/functions/syntax.rs": MATCH_ARM,
    "storage/sql/src/functions/mod.rs": r'register_udtf\(\s*"\w+"',
    "storage/query/src/planning/client/rewrite.rs": r'\(name\) == "\w+"',
    "storage/query/src/planning/client/rewrite/sets.rs": r'"generate_subscripts"',
    "storage/query/src/planning/search/call.rs": r'"(?:search|similar)"',
    "storage/query/src/relations/system/mod.rs": r'"passport"',
}


def unregistered() -> Iterator[str]:
    for path, pattern in UNREGISTERED.items():
        names = re.findall(r'"(\w+)"', " ".join(re.findall(pattern, rust.source(path))))
        yield from set(names) - NOT_FUNCTIONS


def json_names() -> Iterator[str]:
    """Yields the set-returning and JSON functions. Rewrites match `jsonb` names as `json`."""
    for path in ("sets.rs", "json/forms.rs"):
        source = rust.source(f"storage/sql/src/functions/{path}")
        arms = re.findall(r'^ +\(?((?:"\w+"(?: \| )?)+).* =>', source, re.M)
        for name in re.findall(r"\w+", " ".join(arms)):
            yield name
            if not name.endswith("_to_json"):
                yield name.replace("json", "jsonb")


def registered() -> list[tuple[str, str, str | None]]:
    with binary.sql_cursor() as cursor:
        cursor.execute(
            "SELECT DISTINCT routine_name, lower(function_type), syntax_example "
            "FROM information_schema.routines ORDER BY 1, 2, 3"
        )
        return cursor.fetchall()


def function_name(call: str) -> str:
    return call.partition("(")[0].removeprefix("system.")


def datafusion_row(syntax: str, names: list[str]) -> tuple[str, str]:
    # Indented lines are usage examples, not call forms.
    calls = [line for line in syntax.splitlines() if not line.startswith(" ")]
    return code(*calls), code(*(name for name in names if name != function_name(syntax)))


def render() -> Iterator[str]:
    described, functions = descriptions.load(FILE), registered()
    sections = described["sections"]
    listed = {
        function_name(c) for rows in sections.values() for row in rows for c in row.split("; ")
    }
    overrides = {
        name: f"{names.split(', ')[0]}({arguments})"
        for names, arguments in described["overrides"].items()
        for name in names.split(", ")
    }
    documented = {name for name, _, syntax in functions if syntax}
    descriptions.require_match(
        FILE,
        [*(name for name, _, _ in functions), *unregistered(), *json_names()],
        [*listed, *overrides, *documented, *described["internal"]],
    )

    yield INTRO
    for title, rows in sections.items():
        yield f"## {title}"
        yield table(("Function", "Description"), ((code(*k.split("; ")), rows[k]) for k in rows))

    by_kind: dict[str, dict[str, list[str]]] = defaultdict(lambda: defaultdict(list))
    for name, kind, syntax in functions:
        if call := overrides.get(name, syntax):
            by_kind[kind][call].append(name)
    yield "## DataFusion functions"
    for kind, calls in by_kind.items():
        yield f"### {kind.capitalize()} functions"
        yield f"For descriptions, see the [DataFusion manual]({MANUAL}/{kind}_functions.html)."
        yield table(("Function", "Aliases"), sorted(datafusion_row(*c) for c in calls.items()))
