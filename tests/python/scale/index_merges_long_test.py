"""Background index merges survive crashes, erasures and failures.

Each test copies a lake whose node was killed during a merge, so that the first commit starts that
merge again.
"""

import shutil
from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path
from subprocess import TimeoutExpired

import pytest
from lake import Node, wait_until

from scale.index_files import stored_runs, verifies

ROWS = 70_000
SUBJECT = "ana@example.com"
SETTINGS = ["catalog.backup_every=0s"]
TOTALS = "SELECT count(*), sum(units) FROM events"


def load_command(node: Node, ids: range, units: int, edition: int = 0) -> list[str]:
    file = node.dir / "events.csv"
    lines = (f"{i},{SUBJECT if i == 777 else '-'},{units},{edition}\n" for i in ids)
    file.write_text("event_id,email,units,edition\n" + "".join(lines))
    return ["load", str(file), "--key", "event_id"]


def first_input(node: Node) -> Path:
    """Returns the oldest large run. Their names ascend with time."""
    return min(run for run in stored_runs(node) if run.stat().st_size > 500_000)


@pytest.fixture(scope="module")
def old(tmp_path_factory: pytest.TempPathFactory) -> Node:
    node = Node(tmp_path_factory.mktemp("old"), [*SETTINGS, "ingest.silver_commit_interval=30s"])
    node.start(crash_at="index.files.written")
    try:
        node.token = node.tenant("acme")
        # Three layers with the same keys are merged to drop the superseded entries. The keys
        # descend, so that the first layer is sorted too.
        for edition in range(3):
            node.cli(*load_command(node, range(ROWS)[::-1], 0, edition), timeout=600)
        wait_until("the node dies", lambda: not node.alive(), 120)
    finally:
        node.kill()
    return node


@pytest.fixture
def resumed(old: Node, tmp_path: Path) -> Iterator[Node]:
    node = Node(
        tmp_path, [*SETTINGS, "log.filter=warn,lakewright_actors::supervision::merge=debug"]
    )
    shutil.copytree(old.data, node.data, ignore=shutil.ignore_patterns("*.sock"))
    node.token = old.token
    yield node
    node.kill()


def crash(node: Node, point: str) -> None:
    node.start(crash_at=point)
    with suppress(TimeoutExpired):
        node.cli(*load_command(node, range(1), 0), check=False, timeout=20)
    wait_until("the node dies", lambda: not node.alive(), 120)


def wait_for_merge(node: Node) -> None:
    wait_until("a merge", lambda: "index runs merged" in (node.dir / "node.log").read_text(), 120)


@pytest.mark.parametrize("point", ["index.files.written", "index.commit.after"])
def test_a_crash_loses_no_key(resumed: Node, point: str) -> None:
    replaced = first_input(resumed)
    crash(resumed, point)
    resumed.start()
    resumed.cli(*load_command(resumed, range(0, ROWS, 100), 1))
    if point == "index.files.written":
        wait_for_merge(resumed)
    replaced.unlink(missing_ok=True)
    resumed.cli(*load_command(resumed, range(1, ROWS, 100), 1))
    assert resumed.sql(TOTALS) == [(ROWS, ROWS // 50)]
    assert verifies(resumed)


def test_an_erasure_deletes_the_output_of_an_unfinished_merge(resumed: Node) -> None:
    crash(resumed, "index.files.written")
    before = stored_runs(resumed)
    resumed.start()
    resumed.cli("erase", "run", "--subject", SUBJECT, "--yes", timeout=600)
    assert not before & stored_runs(resumed)
    resumed.cli(*load_command(resumed, range(0, ROWS, 100), 1))
    assert resumed.sql(TOTALS) == [(ROWS - 1, ROWS // 100)]


def test_a_damaged_input_is_repaired_and_loses_no_key(resumed: Node) -> None:
    run = first_input(resumed)
    damaged = bytearray(run.read_bytes())
    damaged[len(damaged) // 2] ^= 1
    run.write_bytes(damaged)
    resumed.start()
    resumed.cli(*load_command(resumed, range(ROWS, ROWS + 1), 1))
    wait_until(
        "the repair", lambda: "object_repaired" in str(resumed.json("quality", "alerts")), 120
    )
    resumed.cli(*load_command(resumed, range(0, ROWS, 100), 1))
    assert resumed.sql(TOTALS) == [(ROWS + 1, ROWS // 100 + 1)]
    assert verifies(resumed)


def test_repeated_failures_raise_an_alert_and_the_merge_recovers(resumed: Node) -> None:
    # A link to itself cannot be read, but is neither missing nor damaged, so nothing repairs it.
    run = first_input(resumed)
    intact = run.rename(resumed.dir / "intact")
    run.symlink_to(run)
    resumed.start()
    resumed.cli(*load_command(resumed, range(1), 1))

    def subjects() -> list[str]:
        alerts = resumed.json("quality", "alerts")
        return [alert["subject"] for alert in alerts if alert["kind"] == "index_merge_failed"]

    wait_until("the alert", subjects, 120)
    intact.replace(run)
    wait_for_merge(resumed)
    assert subjects() == ["events"]
    assert resumed.sql(TOTALS) == [(ROWS, 1)]
