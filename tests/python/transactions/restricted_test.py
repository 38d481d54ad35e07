"""After any operation that is not a grant, nobody reads a row or value that was hidden from them.

The variables of `model_test` apply. With LAKEWRIGHT_MODEL_STEPS, the steps also include restores,
retention and wrong clocks.
"""

import random
from pathlib import Path

import pytest

from .folder import Folder
from .model_test import FIRST, LAST, STEPS
from .restricted import Restricted
from .server import Server


@pytest.mark.parametrize("seed", range(FIRST, LAST + 1, 5))
def test_no_operation_widens_access(seed: int, tmp_path: Path) -> None:
    rng = random.Random(seed)
    with Server(tmp_path) as node:
        table = Restricted(node, rng)
        steps = [name for name in vars(Restricted) if name.startswith("step_")]
        events = ["step_restore", "step_retention", "step_wrong_clock", "step_sql_transaction"]
        for step in rng.choices(steps + events, k=STEPS) or rng.sample(steps, len(steps)):
            print(step)
            getattr(table, step)()
            table.check()


@pytest.mark.parametrize(
    ("first", "config"),
    [("id,firm,n 71,elm,1 93,fir,1", {"mode": "snapshot"}), ("id,firm,n 7,elm,1 7,elm,1", {})],
    ids=["export", "keyless"],
)
def test_a_folder_holds_a_file_that_lacks_a_column_of_a_block_list(
    node: Server, first: str, config: dict[str, str]
) -> None:
    items = Folder(node, first, **config)
    node.cli(
        "sql",
        """ALTER TABLE items ENABLE ROW LEVEL SECURITY;
        CREATE POLICY unblocked ON items USING (firm IS DISTINCT FROM 'elm')""",
    )
    before = items.text()
    items.read(**{"w2" if config else "w1": "id,n 71,2 95,2"})
    assert items.text() == before and len(items.held()) == 1
    assert "no column firm, without which policy unblocked" in str(node.json("quality", "alerts"))
    assert items.resolve("skip") == before
    items.read(w3="id,firm,n 71,elm,3 93,fir,3")
    assert "93,fir,3" in items.text() and not items.held()
