"""Applies random operations to a table, and compares it with a plain model after each one.

LAKEWRIGHT_MODEL_SEEDS=FIRST-LAST selects the seeds, and each seed selects a kind of table.
LAKEWRIGHT_MODEL_STEPS sets the number of steps. By default, every operation runs.
"""

import os
import random
from pathlib import Path

import pytest
from tiers import SEED

from .connected import Replicated, Watched
from .lifetime import Lifetime
from .loaded import Loaded
from .nested import Nested
from .reported import Reported
from .restated import Restated
from .server import Server

KINDS = ["keyed", "keyless", "keyed-folder", "keyless-folder", "postgres"]
EVERY_KIND = ("step_change", "step_restore")
FIRST, LAST = map(int, os.environ.get("LAKEWRIGHT_MODEL_SEEDS", f"{SEED}-{SEED + 4}").split("-"))
STEPS = int(os.environ.get("LAKEWRIGHT_MODEL_STEPS", "0"))


@pytest.mark.parametrize(
    ("kind", "seed"), [(KINDS[n % len(KINDS)], n) for n in range(FIRST, LAST + 1)]
)
def test_a_table_equals_its_model(
    kind: str, seed: int, tmp_path: Path, request: pytest.FixtureRequest
) -> None:
    run_model(kind, seed, tmp_path, request)


def run_model(kind: str, seed: int, tmp_path: Path, request: pytest.FixtureRequest) -> None:
    rng = random.Random(seed)
    # Most seeds archive runs and commits at once.
    settings = [f"catalog.keep_records={1 if seed % 3 else 500}"]
    if seed % 2:
        # Every batch of a file or a copy is then a split.
        settings += ["ingest.batch_rows=1", "ingest.splits_per_node=4"]
    with Server(tmp_path, *settings) as node:
        if kind == "postgres":
            table = Replicated(node, rng, request.getfixturevalue("database").port)
        elif kind.startswith("report"):
            table = Reported(node, rng, is_watched="folder" in kind)
        elif kind == "restated":
            table = Restated(node, rng)
        elif kind.endswith("nested"):
            table = Nested(node, rng, kind.startswith("keyed"))
        else:
            table = (Watched if "folder" in kind else Loaded)(node, rng, kind.startswith("keyed"))
        node.set_clock(0)
        steps = [name for name in dir(table) if name.startswith("step_")]
        steps += [name for name in steps if name in ("step_load", "step_undo_or_redo")]
        if not STEPS:
            # The kinds of tables take turns, so that each of these steps runs twice.
            shared = [name for name in dir(Lifetime) if name in steps and name not in EVERY_KIND]
            steps = [s for s in steps if s not in shared or (shared.index(s) + seed) % 5 < 2]
        for step in rng.choices(steps, k=STEPS) or rng.sample(steps, len(steps)):
            print(step)
            getattr(table, step)()
            table.check()
            table.check_iceberg()
        node.cli("backup", "verify", token=node.admin)
        node.cli("table", "verify", table.name, "--from-bronze")
        if isinstance(table, Nested):
            table.verify_children()
        if isinstance(table, Replicated):
            table.db.close()
