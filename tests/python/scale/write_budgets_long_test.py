"""A snapshot whose comparison spills to disk and whose deletes span several commits."""

from pathlib import Path

from lake import Node, wait_until

from .metering import Metering

ROWS = 540_000


def test_a_crash_among_deletes_loses_none_and_leaves_no_spill_file(
    node: Node, tmp_path: Path
) -> None:
    meters = Metering(node)
    meters.export(ROWS)
    node.stop()
    # TMPDIR is often in memory, so the sort must not need it.
    node.env["TMPDIR"] = str(tmp_path / "missing")
    node.start(crash_at="bronze.commit.after:3")
    meters.write(ROWS, where="i % 1000 = 0", units="i % 7000")
    run = node.run(connector="meters")
    wait_until("the node crashes", lambda: not node.alive(), 600)
    assert not [path for path in (node.data / "spill").iterdir() if path.is_file()]
    node.start()
    meters.finish(run)
    meters.check()
    meters.verify()
