"""Table transactions in a cluster, and together with retention and erasure."""

from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from cluster import Cluster
from lake import clock, wait_until
from loading.loader import Loader

from .server import Server


def test_loads_queue_across_nodes_and_a_dead_nodes_load_is_rolled_back(tmp_path: Path) -> None:
    cluster = Cluster(tmp_path, size=2, settings=["ingest.silver_commit_interval=100ms"])
    try:
        cluster.start()
        doomed = cluster.add(crash_at="load.commit.before:2")
        cluster.ready(3)
        token = cluster.nodes[0].tenant("acme")
        for node in cluster.nodes:
            node.token = token
        first, second, third = loaders = [Loader(node, node.dir) for node in cluster.nodes]
        first.load("t.csv", "id,n / 10,0 / 11,0", "--key", "id")
        with ThreadPoolExecutor() as pool:
            list(pool.map(lambda n: loaders[n].load("t.csv", f"id,n / 2{n},{n + 1}"), range(3)))
        third.refusal("t.csv", "id,n / 10,lost")
        wait_until("the node has crashed", lambda: not doomed.alive())
        second.load("t.csv", "id,n / 11,9")
        assert second.values("t") == [0, 1, 2, 3, 9]
        first.load("t.csv", "id,n / 50,5 / 60,6", "--replace")
        assert first.values("t") == [5, 6]
        second.node.cli("undo", "t", "--yes")
        assert second.values("t") == [0, 1, 2, 3, 9]
    finally:
        for node in filter(lambda node: node.alive(), cluster.nodes):
            node.kill()


def test_expired_records_limit_undo_but_not_replace(tmp_path: Path) -> None:
    with Server(tmp_path) as node:
        loader, admin = Loader(node, tmp_path), {"token": node.admin}
        loader.load("t.csv", "id,n / 71,1 / 84,2", "--key", "id")
        node.cli("retention", "set", "--bronze", "30d", "--tenant", "acme", **admin)
        node.stop()
        node.env = clock(70 * 86_400)
        node.start()
        node.accept_clock()
        node.cli("retention", "run", "--tenant", "acme", **admin)
        wait_until("Bronze expires", lambda: loader.values("bronze.files_t", "count(*)") == [0])
        loader.load("t.csv", "id,n / 95,TBD")
        node.cli("undo", "t", "--yes")
        assert loader.values("t") == [1, 2]
        loader.load("t.csv", "id,n / 71,3")
        assert "expired" in node.cli("undo", "t", "--yes", check=False).stderr
        assert loader.values("t") == [2, 3]
        packs = node.json("pack", "list")
        assert "expired" in node.error("load", "--name=t", "--key=n")
        assert node.json("pack", "list") == packs
        loader.load("t.csv", "id,n / 71,7 / 71,8", "--replace", "--key", "n")
        node.cli("table", "rebuild", "t")
        assert loader.values("t") == [7, 8]
        assert "expired" in node.cli("undo", "t", "--yes", check=False).stderr
        node.cli("table", "verify", "t", "--from-bronze")


def test_a_load_remembers_more_files_than_fit_in_a_command(loader: Loader, node: Server) -> None:
    loader.load("first.csv", "id,n / 0,1", "--name=many", "--key=id")
    for n in range(6_500):
        loader.write(f"many/{'x' * 220}_{n}.csv", f"id,n / {n},2")
    node.cli("load", str(loader.directory / "many"), "--name=many", timeout=1_500)
    loader.load("update.csv", "id,n / 1,3", "--name=many")
    for line in ["0,1", "1,2"]:
        loader.load("copy.csv", f"id,n / {line}", "--name=many")
    assert loader.values("many WHERE id < 2") == [2, 3]


def test_undo_does_not_restore_an_erased_person(loader: Loader, node: Server) -> None:
    loader.load("people.csv", "id,email / 71,ada@example.com / 84,bo@example.com", "--key", "id")
    loader.load("people.csv", "id,email / 95,cy@example.com / 99,di@example.com", "--replace")
    node.cli("erase", "run", "--subject", "ada@example.com", "--yes", timeout=300)
    node.cli("undo", "people", "--yes")
    assert loader.values("people", "email") == ["bo@example.com"]
    assert "ada@example.com" not in loader.values("people__history", "email")
