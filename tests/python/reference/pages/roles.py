"""The permissions of each role, from the table that the server enforces."""

import re
from collections.abc import Iterator

from reference import rust
from reference.markdown import code, table

SOURCE = "node/server/src/auth/permission.rs"
ACTIONS = "proto/src/action.rs"
INTRO = """# Roles and permissions

A user has the permissions of all their [roles](../operations/tenants.md#roles) in their own tenant.
An `admin` of the `system` tenant has those of the last column in every tenant.
"""


def permissions() -> dict[str, set[str]]:
    arms = re.findall(r"Role::(\w+) =>[\s{]*matches!\((.*?)\)", rust.source(SOURCE), re.S)
    return {role.lower(): set(re.findall(r"A::(\w+)", arm)) for role, arm in arms}


def render() -> Iterator[str]:
    (across,) = rust.capture(SOURCE, r"fn allowed_across_tenants.*?matches!\((.*?)\)")
    columns = {code(role): granted for role, granted in permissions().items()}
    columns["System administrator"] = set(re.findall(r"A::(\w+)", across))
    actions = re.findall(r"^    /// (.*)\n    (\w+),$", (rust.ROOT / ACTIONS).read_text(), re.M)
    assert {name for _, name in actions} == set().union(*columns.values())
    yield INTRO
    yield table(
        ("Permission", "Allows", *columns),
        (
            (code(name), text, *("yes" if name in granted else "" for granted in columns.values()))
            for text, name in actions
        ),
    )
