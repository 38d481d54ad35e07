"""The access log across nodes and years."""

import contextlib
import pathlib

from activity_tenant import Company, check_cancellation
from cluster import Cluster
from lake import Node, clock, wait_until


def test_queries_are_listed_cancelled_and_recorded_across_nodes(tmp_path: pathlib.Path) -> None:
    with contextlib.closing(Cluster(tmp_path)) as cluster:
        first, _, third = cluster.start().nodes
        company = Company(first)
        check_cancellation(company, third)
        assert set(company.log("node")) == {(3,)}
        third.kill()
        assert "node 3 did not respond" in first.cli("queries", "list", as_json=False).stderr
        assert set(company.log("node")) == {(3,)}


def test_entries_reach_the_lake_unasked_and_expire_unless_held(node: Node) -> None:
    free, on_hold = Company(node), Company(node)
    on_hold.json("hold", "create", "case")
    for company in free, on_hold:
        company.rows("SELECT 1", company.ann)
    wait_until("an upload", lambda: list(node.lake.glob("system/*/table=access_log/*/*")), 90)
    node.stop()
    node.env |= clock(402 * 86_400)
    node.start()
    node.accept_clock()
    assert [len(company.log("id")) for company in (free, on_hold)] == [1, 1]
    node.stop()
    node.start()
    assert [len(company.log("id")) for company in (free, on_hold)] == [0, 1]
