"""A model test for indexed lookups. The tables of model_test.py are too small to be indexed."""

import random
from pathlib import Path

from lake import wait_until
from tiers import SEED

from .server import Server

KEYS = range(4_000)


def test_lookups_equal_the_model_after_each_operation(tmp_path: Path) -> None:
    rng, versions, column = random.Random(SEED), [{}], "code"

    def load(*flags: str) -> None:
        rows = {key: f"C-{rng.choice(KEYS)}" for key in rng.sample(KEYS, 2_000)}
        file = node.source / "parts.csv"
        file.write_text("id,code\n" + "".join(f"{key},{code}\n" for key, code in rows.items()))
        node.cli("load", str(file), "--key", "id", *flags)
        versions.append(rows if flags else versions[-1] | rows)

    def check() -> None:
        # The first lookup scans, the second builds the index, and the third reuses it.
        for _ in range(3):
            keys = tuple(rng.sample(KEYS, 20))
            for at, (name, values) in enumerate([("id", keys), (column, [f"C-{k}" for k in keys])]):
                matching = node.sql(
                    f"SELECT id, {column} FROM parts WHERE {name} IN {tuple(values)}"
                )
                assert sorted(matching) == sorted(
                    r for r in versions[-1].items() if r[at] in values
                )
        # Statistics cannot exclude this value, so only an index avoids the scan.
        explain = f"EXPLAIN SELECT id FROM parts WHERE {column} = 'C-2x'"
        wait_until("every file is indexed", lambda: ".parquet" not in str(node.sql(explain)))

    def undo() -> None:
        load()
        check()
        node.cli("undo", "parts", "--yes")
        versions.pop()

    def compact() -> None:
        for _ in range(4):
            load()
        node.cli("table", "compact", "parts")

    with Server(tmp_path) as node:
        steps = [load, undo, compact, node.restore, lambda: load("--replace")]
        for step in [load, *rng.sample(steps, len(steps))]:
            step()
            check()
        column = "label"
        node.cli("table", "rename-column", "parts", "code", "label", "--yes")
        check()
