"""Applies random operations to a table, and compares it with a plain model after each one.

LAKEWRIGHT_MODEL_SEEDS=FIRST-LAST selects the seeds, and each seed selects a kind of table.
LAKEWRIGHT_MODEL_STEPS sets the number of steps. By default, every operation runs once.
"""

import os
import random
from pathlib import Path

import pytest
from tiers import SEED

from .connected import Replicated, Watched
from .loaded import Loaded
from .server import Server

KINDS = ["keyed", "keyless", "keyed-folder", "keyless-folder", "postgres"]
FIRST, LAST = map(int, os.environ.get("LAKEWRIGHT_MODEL_SEEDS", f"{SEED}-{SEED + 4}").split("-"))
STEPS = int(os.environ.get("LAKEWRIGHT_MODEL_STEPS", "0"))


@pytest.mark.parametrize(
    ("kind", "seed"), [(KINDS[n % len(KINDS)], n) for n in range(FIRST, LAST + 1)]
)
def test_a_table_equals_its_model(
    kind: str, seed: int, tmp_path: Path, request: pytest.FixtureRequest
) -> None:
    rng = random.Random(seed)
    with Server(tmp_path) as node:
        if kind == "postgres":
            table = Replicated(node, rng, request.getfixturevalue("database").port)
        else:
            table = (Watched if "folder" in kind else Loaded)(node, rng, kind.startswith("keyed"))
        steps = [name for name in dir(table) if name.startswith("step_")]
        steps += [name for name in steps if name in ("step_load", "step_undo_or_redo")] * 2
        for step in rng.choices(steps, k=STEPS) or rng.sample(steps, len(steps)):
            print(step)
            getattr(table, step)()
            table.check()
        node.cli("table", "verify", table.name, "--from-bronze")
        if isinstance(table, Replicated):
            table.db.close()
