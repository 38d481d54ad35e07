"""`connector verify` finds and repairs the differences between PostgreSQL and Silver."""

import json
from collections.abc import Callable

from cdc.replica import Replica, table

COUNTS = ("source_rows", "silver_rows", "missing", "changed", "surplus", "status")


def test_only_the_ranges_that_differ_are_copied(replicate: Callable[..., Replica]) -> None:
    db = replicate(table("item", 1000), "FOR TABLE item")
    db.hide(
        "item",
        """INSERT INTO item VALUES (0, 'new'); UPDATE item SET note = NULL WHERE id IN (5, 6);
        DELETE FROM item WHERE id > 997""",
    )
    db.execute("UPDATE item SET note = 'pending' WHERE id = 9")
    checked = db.node.cli("connector", "verify", "db", "--check", check=False)
    (report,) = json.loads(checked.stdout)
    assert checked.returncode and [report[name] for name in COUNTS] == [
        998,
        1000,
        1,
        2,
        3,
        "differs",
    ]
    assert db.records("item") == 1001
    (report,) = db.node.json("connector", "verify", "db")
    assert [report[name] for name in COUNTS] == [998, 1000, 1, 2, 3, "repaired"]
    db.check("item")
    assert db.records("item") < 1012
    unknown = db.node.cli("connector", "verify", "db", "--stream", "other", check=False)
    assert unknown.returncode and '"other"' in unknown.stderr
