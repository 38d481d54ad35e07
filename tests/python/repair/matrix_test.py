"""Deletes, truncates and corrupts one object of every kind."""

from collections.abc import Iterator
from pathlib import Path

import lance
import pytest
from checksums.objects import faults, key
from embeddings import Meanings
from lake import wait_until
from transactions.server import Server

from .harm import HARMS, alerts, await_repairs, damaged
from .kinds import KINDS, Outcome
from .stocked import ROWS, SETTINGS, Stocked

CASES = [(kind, harm) for kind in KINDS for harm in HARMS]
DERIVED = [case for case in CASES if KINDS[case[0]].outcome is Outcome.REPAIRED]
# The files of a manifest slow down every later scrub.
OTHERS = sorted((case for case in CASES if case not in DERIVED), key=lambda of: of[0] == "manifest")


@pytest.fixture(scope="module")
def lake(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Stocked]:
    service = Meanings()
    with Server(tmp_path_factory.mktemp("matrix"), *SETTINGS, *service.settings) as node:
        yield Stocked(node)
    service.shutdown()


def newest(lake: Stocked, kind: str) -> Path:
    def matches() -> list[Path]:
        files = [file for file in lake.node.lake.glob(KINDS[kind].pattern) if file.is_file()]
        if kind == "manifest" and files:
            # Those of other tables list only removed files, so the scrub ignores them.
            (table,) = (t for t in lake.node.json("table", "list") if t["name"] == "files_buyers")
            return [file for file in files if file.parent.name == f"table={table['id']}"]
        return files

    lake.stock(kind)
    return max(wait_until(f"a {kind} exists", matches, 150), key=lambda of: of.stat().st_mtime_ns)


@pytest.mark.parametrize(("kind", "harm"), DERIVED)
def test_a_derived_object_is_replaced(lake: Stocked, kind: str, harm: str) -> None:
    node, file = lake.node, newest(lake, kind)
    HARMS[harm](file)
    # A background job may have read it before the scrub.
    assert key(node, file) in faults(node) or file.name in alerts(node, "object_damaged")
    await_repairs(node)
    lake.check()
    if kind.startswith("iceberg"):
        lake.check_iceberg()
    if kind == "lance":
        (listed,) = wait_until("the export", lambda: node.json("lance", "list"))
        assert lance.dataset(listed["uri"]).to_table().num_rows == ROWS
    assert not faults(node)


@pytest.mark.parametrize(("kind", "harm"), OTHERS)
def test_any_other_object_blocks_nothing(lake: Stocked, kind: str, harm: str) -> None:
    node, file, outcome = lake.node, newest(lake, kind), KINDS[kind].outcome
    path, content = key(node, file), file.read_bytes()
    if not content:
        file.write_text("An empty object has no byte to damage.")
    HARMS[harm](file)
    try:
        if outcome is Outcome.FENCED:
            node.error("storage", "scrub", token=node.admin)
            assert not damaged(node)
            return
        reported = faults(node)
        if outcome is Outcome.LOST or (outcome is Outcome.UNLISTED and harm != "delete"):
            assert path in reported and path in repr(
                node.json("status", token=node.admin)["problems"]
            )
            assert path in repr(node.json("quality", "alerts", token=node.admin)) + alerts(
                node, "object_lost"
            )
        assert path in reported or outcome is not Outcome.SCRUBBED
        # Caches would hide the damage.
        node.kill()
        node.start()
        lake.load_and_undo()
    finally:
        if outcome is not Outcome.HARMLESS or kind in (
            "idempotency_key",
            "receipt",
            "restore_claim",
        ):
            file.parent.mkdir(parents=True, exist_ok=True)
            file.write_bytes(content)
        wait_until("it is back", lambda: not node.json("status", token=node.admin)["problems"], 90)
