"""Provokes the DataFusion errors that are recognized by their text, which an upgrade can change."""

import pytest
from adbc_driver_manager import ProgrammingError
from lake import Node

MISTAKES = {
    "SELECT sum(name) FROM t": "No function matches|does not exist",
    "SELECT regexp_replace(name, '(', '') FROM t": "regex|regular expression",
    "SELECT id FROM t WHERE name::int > 0": "one",
    "SELECT sum(sum(id)) FROM t": "not allowed in another aggregate",
    "SELECT id FROM tt": "not found; did you mean t",
    "SELECT array_length(id) FROM t": "array_length",
}


def test_mistakes_in_a_query_are_not_reported_as_faults(node: Node) -> None:
    node.token = node.tenant("acme")
    (node.dir / "t.csv").write_text("id,name\n1,one\n2,two\n")
    node.cli("load", str(node.dir / "t.csv"))
    for query, cause in MISTAKES.items():
        with pytest.raises(ProgrammingError, match=cause) as raised:
            node.sql(query)
        for noise in ("Internal error", "bug", "any signature"):
            assert noise not in str(raised.value), query
