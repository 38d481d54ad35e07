"""The lake and the cluster key restore every acknowledged change, and `backup verify` checks it."""

import shutil
import subprocess
from pathlib import Path

import pytest
from cluster import Cluster
from lake import wait_until

from .server import Server


def load(node: Server, text: str, *options: str) -> None:
    (path := node.source / "deals.csv").write_text("id,amount\n" + text)
    node.cli("load", str(path), *options)


def segments(node: Server) -> list[Path]:
    return sorted((node.lake / "_lakewright/journal").iterdir())


def test_a_restore_needs_no_scheduled_backup(tmp_path: Path) -> None:
    def state() -> list[object]:
        lists = [node.json(kind, "list") for kind in ("hold", "user", "pack", "schedule")]
        # Listing tokens is itself a use.
        tokens = [{**token, "last_used_at": None} for token in node.json("token", "list")]
        return [*lists, tokens, node.json("sql", "SELECT * FROM large")]

    with Server(tmp_path, "catalog.backup_every=0s") as node:
        token = node.new_token()
        load(node, "1,10\n2,20\n")
        node.stop()
        node.start()
        load(node, "2,20.75\n")
        node.cli("table", "rename", "deals", "orders", "--yes")
        node.cli("sql", "CREATE VIEW large AS SELECT * FROM orders WHERE amount > 20")
        node.kill()
        node.start()
        node.cli("hold", "create", "lawsuit")
        node.cli("token", "revoke", token["id"])
        before = state()
        assert len(node.json("backup", "list", token=node.admin)) == 1 and before[-1]
        assert node.restore()["journal"]["gap"] is None
        assert state() == before
        node.error("sql", "SELECT 1", token=token["secret"])

        node.cli("sql", "DROP VIEW large")
        assert "skipped" in node.restore("--skip-journal")["journal"]["gap"]
        assert state() == before


def test_going_back_keeps_transactions_revocations_and_holds(tmp_path: Path) -> None:
    with Server(tmp_path, "catalog.backup_every=0s", "catalog.backups_kept=1") as node:
        token, file = node.new_token(), str(tmp_path / "early.backup")
        load(node, "1,10\n2,20\n")
        node.cli("backup", "create", "--to", file, token=node.admin)
        load(node, "3,30.5\n", "--replace")
        node.cli("token", "revoke", token["id"])
        # This deletes the journal so far, which leaves only the table's log.
        node.back_up()
        load(node, "4,40\n")
        node.cli("undo", "deals", "--yes")
        node.cli("table", "delete", "deals", "--yes")
        node.cli("hold", "create", "lawsuit", "--subject", "kim@example.com")

        assert not node.restore("--from", file)["gone"]
        node.settle("deals")
        assert node.sql("SELECT id, amount FROM deals") == [(3, 30.5)]
        assert [hold["name"] for hold in node.json("hold", "list")] == ["lawsuit"]
        node.error("sql", "SELECT 1", token=token["secret"])


def test_only_a_revocation_is_acknowledged_without_the_lake(tmp_path: Path) -> None:
    with Server(tmp_path) as node:
        token = node.new_token()
        written = segments(node)
        with node.outage():
            assert "was not made" in node.error("hold", "create", "lawsuit")
            node.cli("token", "revoke", token["id"])
            node.error("sql", "SELECT 1", token=token["secret"])
            assert "was not made" in node.error("hold", "create", "lawsuit")
            assert not node.json("hold", "list") and not node.objects()
        wait_until("the journal catches up", lambda: segments(node) != written)
        node.restore()
        node.error("sql", "SELECT 1", token=token["secret"])


def test_verify_finds_each_damaged_object(tmp_path: Path) -> None:
    with Server(tmp_path, "catalog.backup_every=0s", "publish.enabled=false") as node:
        objects = node.objects("_lakewright")
        assert not node.json("backup", "verify", token=node.admin)["differences"]
        assert node.objects("_lakewright") == objects and not list(node.data.glob("verify*"))
        node.error("backup", "verify")
        load(node, "1,10\n")
        for path, damage, cause in [
            (segments(node)[-1], None, "backup create"),
            (segments(node)[1], None, "is missing"),
            (segments(node)[1], b"noise", "is damaged"),
            (next(node.lake.rglob("*.part")), b"noise", "checksum"),
            (next(node.lake.glob("bronze/**/*.parquet")), None, "missing from the lake"),
        ]:
            saved = path.rename(tmp_path / "saved")
            if damage:
                path.write_bytes(damage)
            assert cause in node.error("backup", "verify", token=node.admin)
            saved.rename(path)
        node.cli("backup", "verify", token=node.admin)

        segments(node)[1].unlink()
        report = node.restore()
        assert "is missing" in report["journal"]["gap"] and "revoke them" in str(report["next"])


@pytest.mark.parametrize("witness", ["head", "data"])
def test_a_restore_notices_that_the_journal_ends_early(tmp_path: Path, witness: str) -> None:
    with Server(tmp_path, "catalog.backup_every=0s") as node:
        load(node, "1,10\n")
        kept = len(segments(node))
        if witness == "head":
            node.cli("hold", "create", "lawsuit")
            node.kill()
        else:
            load(node, "2,20\n", "--replace")
            node.kill()
            (node.lake / "_lakewright/journal.head").unlink()
        for path in segments(node)[kept:]:
            path.unlink()
        assert "end of the journal" in node.restore()["journal"]["gap"]


def test_a_scheduled_verification_alerts_and_renews_the_backup(tmp_path: Path) -> None:
    settings = ("catalog.backup_every=0s", "catalog.verify_every=1s", "catalog.backups_kept=1")
    with Server(tmp_path, *settings) as node:
        first, *others = segments(node)
        first.unlink()
        wait_until("a backup replaces the journal", lambda: not any(map(Path.exists, others)))
        assert "backup_differs" in node.cli("quality", "alerts", token=node.admin).stdout
        assert node.restore()["journal"]["gap"] is None
        assert node.sql("SELECT 1") == [(1,)]


def test_the_new_key_alone_restores_after_a_rotation(tmp_path: Path) -> None:
    with Server(tmp_path) as node:
        old, new = node.data / "cluster.key", tmp_path / "new.key"
        node.cli("cluster", "new-key", str(new))
        node.kill()
        node.settings += [f"keys.cluster_key_file={new}", f"keys.other_key_file={old}"]
        node.start()
        node.cli("cluster", "reseal", token=node.admin)
        node.settings.pop()
        old.unlink()
        node.restore()
        assert node.sql("SELECT 1") == [(1,)]


def test_changes_through_every_node_survive_the_loss_of_all(tmp_path: Path) -> None:
    cluster = Cluster(tmp_path)
    try:
        cluster.start()
        admin, first = cluster.admin(), cluster.nodes[0]
        for number, node in enumerate(cluster.nodes):
            node.cli("tenant", "create", f"early-{number}", token=admin)
            node.cli("backup", "verify", token=admin)
        first.stop()
        for number, node in enumerate(cluster.nodes[1:]):
            node.cli("tenant", "create", f"late-{number}", token=admin)
        tenants = node.json("tenant", "list", token=admin)
        for node in cluster.nodes:
            node.kill()
        for name in ("catalog", "raft"):
            shutil.rmtree(first.data / name)
        subprocess.run(
            [first.binary, "backup", "restore", "--yes", *first.configured()], check=True
        )
        first.start()
        assert first.json("tenant", "list", token=admin) == tenants
    finally:
        cluster.close()
