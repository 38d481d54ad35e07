"""A cluster that is older than the previous release serves nothing until all nodes are upgraded."""

from contextlib import closing
from pathlib import Path

from cluster import Cluster
from lake import Node, wait_until

LEVEL = "LAKEWRIGHT_CATALOG_LEVEL"


def serves(node: Node) -> bool:
    return (node.data / "addresses.json").exists()


def test_upgraded_nodes_wait_for_the_last_older_one(tmp_path: Path) -> None:
    with closing(Cluster(tmp_path)) as cluster:
        for node in cluster.nodes:
            node.env = {LEVEL: "20"}
        cluster.start()
        token = cluster.nodes[0].tenant("acme")
        for node in cluster.nodes:
            node.kill()
            node.env = {}

        *upgraded, last = cluster.nodes
        for node in upgraded:
            node.start(wait=False)
        remedy = "only from version 1.1; stop node 3 ("
        wait_until(
            "both name the last node", lambda: all(remedy in n.logged() for n in upgraded), 90
        )
        assert not any(map(serves, upgraded))

        last.start()
        for node in cluster.nodes:
            assert node.is_up()
            assert node.sql("SELECT 1", token) == [(1,)]
