"""Memory use, expiry, shutdown and clusters."""

import re
from pathlib import Path

import psycopg
from cluster import Cluster
from lake import Node, wait_until

from postgres_wire.client import client, query


def test_large_result_streams_in_constant_memory(node: Node, ours: psycopg.Connection) -> None:
    def peak_mib_after(rows: int) -> int:
        sql = f"SELECT repeat((n % 10)::text, 1024) FROM generate_series(1, {rows}) AS t(n)"
        with ours.cursor().copy(f"COPY ({sql}) TO STDOUT BINARY") as copy:
            assert sum(map(len, copy)) == rows * 1030 + 21
        return (
            int(
                re.findall(r"VmHWM:\s*(\d+)", Path(f"/proc/{node.process.pid}/status").read_text())[
                    0
                ]
            )
            >> 10
        )

    small = peak_mib_after(50_000)
    assert peak_mib_after(400_000) < small + 150


def test_abandoned_queries_expire_and_shutdown_is_reported(tmp_path: Path) -> None:
    limits = ["flight.max_queries=1", "flight.max_queued_queries=0", "flight.max_idle_cursors=0"]
    node = Node(tmp_path, ["flight.query_timeout=5s", *limits])
    endless = "SELECT repeat('x', 500), n FROM generate_series(1, 1000000000000) AS t(n)"
    node.start()
    try:
        node.token = node.tenant("acme")
        with client(node.postgres()) as idle, client(node.postgres()) as other:
            assert not idle.errors(query(f"DECLARE c CURSOR WITH HOLD FOR {endless}; FETCH c"))
            wait_until("the cursor expires", lambda: not other.errors(query("SELECT 1")))
            assert idle.errors(query("FETCH c")) == ["57014"]
            idle.send(query(endless), until="D")
            wait_until("the stalled query ends", lambda: not other.errors(query("SELECT 1")))
            node.stop()
            assert other.send(b"") == [("E", "57P01")]
    finally:
        node.kill()


def test_new_token_works_on_every_node(tmp_path: Path) -> None:
    cluster = Cluster(tmp_path)
    try:
        token = cluster.start().nodes[0].tenant("acme")
        for node in reversed(cluster.nodes):
            with psycopg.connect(**node.postgres(token, options="-c fresh=on")) as c:
                assert c.execute("SELECT current_database()").fetchone() == ("acme",)
    finally:
        cluster.close()


def test_search_takes_parameters(node: Node, ours: psycopg.Connection) -> None:
    (node.dir / "docs").mkdir()
    (node.dir / "docs" / "refunds.md").write_text("# Refunds\n\nA refund takes three days.\n")
    node.cli("load", str(node.dir / "docs"))
    sql = "SELECT title FROM search('docs_text', %s::text, %s)"
    assert ours.execute(sql, ["refund", 5]).fetchall() == [("Refunds",)]
    ours.execute("PREPARE p AS SELECT title FROM search('docs_text', $1, $2)")
    assert ours.execute("EXECUTE p('refund', 5)").fetchall() == [("Refunds",)]
