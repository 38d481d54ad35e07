"""A cluster loses its disks and comes back from its object store: the catalog from a backup, what came after it from the
files themselves. The lake is then compared with the oracle of the crash suite: nothing lost, nothing doubled."""
import json, shutil, subprocess

import pytest

from cluster import Cluster
from crash_test import compare, settle_all
from lake import Node, cut, generate, wait_until

SHARES = {"dup": 0.05, "upd": 0.20, "bad": 0.01, "late": 0.02, "delete": 0.03, "reinsert": 0.015}


class Lost(Node):
    """A node whose lake and cluster key are elsewhere than its data directory."""

    def __init__(self, tmp_path, *settings, **named):
        quick = ["ingest.silver_commit_interval=200ms", "ingest.commit_interval=100ms", f"keys.cluster_key_file={tmp_path / 'cluster.key'}"]
        super().__init__(tmp_path, settings=[*quick, *settings], lake=tmp_path / "lake", **named)

    def take_in(self, *pieces, crash_at=None):
        """Has these files read; with a crash point the node dies on the way and reads no further."""
        for piece in pieces:
            piece.rename(self.source / piece.name)
        if crash_at:
            self.kill()
            self.start(crash_at=crash_at)
            self.run(check=False)
            wait_until("the armed node dies", lambda: not self.alive(), 60)
            return
        settle_all(self)
        run = self.run(check=False)
        if run:
            self.settled(run)
        settle_all(self)

    def restore(self, *args, check=True):
        done = subprocess.run([self.binary, "--output", "json", "backup", "restore", *self.configured(), *args], capture_output=True, text=True, timeout=300)
        if check:
            assert done.returncode == 0, done.stderr
            return json.loads(done.stdout)
        return done

    def admin(self):
        return (self.data / "admin.token").read_text().strip()


@pytest.fixture
def records(tmp_path):
    """Files of records, and the oracle."""
    def make(n, pieces, seed=5):
        whole, truth_file = tmp_path / "all.ndjson", tmp_path / "truth.ndjson"
        truth = generate(whole, n, seed=seed, truth=truth_file, **SHARES)
        return cut(whole, tmp_path, pieces), truth, truth_file
    return make


def test_a_cluster_comes_back_from_its_object_store(tmp_path, records):
    pieces, truth, truth_file = records(6_000, 8)
    node = Lost(tmp_path, "ingest.batch_bytes=64KiB", "catalog.backup_every=0s")
    node.start()
    node.setup()
    admin = node.admin()
    node.take_in(*pieces[:2])
    backup = node.json("backup", "create", token=admin)
    assert [b["id"] for b in node.json("backup", "list", token=admin)][:-1] == [backup["id"]]
    assert node.cli("backup", "create", check=False).returncode != 0, "a tenant's user backs up nothing"

    # After the backup: more records, and writers that die between a file and its commit.
    node.take_in(pieces[2])
    node.take_in(pieces[3], crash_at="bronze.file.written:3")
    node.start()
    node.take_in(pieces[4])
    node.take_in(pieces[5], crash_at="bronze.commit.before:4")
    shutil.move(node.data, tmp_path / "old-disk")

    refused = node.restore(check=False)
    assert refused.returncode != 0 and "--yes" in refused.stderr, "nobody was asked"
    report = node.restore("--yes", "--skip-journal")
    assert report["backup"]["id"] == backup["id"] and report["incarnation"] == 2
    assert report["adopted"]["records"] > 0 and report["adopted"]["in_doubt"] > 0 and not report["lost"], report
    node.start()
    node.take_in(pieces[6])
    compare_parts(node, pieces[:7])

    # A second disaster, before anything else was backed up: it begins at the backup that the restore has written.
    node.kill()
    shutil.rmtree(node.data)
    again = node.restore("--yes")
    assert again["backup"]["id"] == report["next_backup"] and again["incarnation"] == 3
    node.start()
    node.take_in(pieces[7])
    compare(node, truth, truth_file)
    assert node.json("backup", "release", token=admin)["released"]
    assert not node.json("backup", "release", token=admin)["released"]
    node.kill()

    # The disk of before: its catalog is of another incarnation, and nobody may write by it.
    shutil.move(node.data, tmp_path / "new-disk")
    shutil.move(tmp_path / "old-disk", node.data)
    with pytest.raises(AssertionError, match="restored elsewhere"):
        node.start()


def compare_parts(node, pieces):
    """Every line that was given is in Bronze once."""
    lines = sum(len((node.source / p.name).read_bytes().splitlines()) for p in pieces)
    assert node.sql("SELECT COUNT(*), COUNT(DISTINCT _offset), MAX(_offset) + 1 FROM bronze.files_opportunity")[0] == (lines, lines, lines)


def test_a_node_that_still_runs_ends_when_its_cluster_is_restored_elsewhere(tmp_path, records):
    pieces, truth, truth_file = records(2_000, 3, seed=6)
    old = Lost(tmp_path)
    old.start()
    old.setup()
    old.take_in(pieces[0])
    file = tmp_path / "catalog.backup"
    made = old.json("backup", "create", "--to", str(file), token=old.admin())
    assert file.stat().st_size == made["size"] and file.stat().st_mode & 0o077 == 0
    old.take_in(pieces[1])
    # Also a connector of after the backup: what it brought is told, file by file.
    old.cli("connector", "create", "--tenant", "acme", "--name", "late", "--kind", "files",
            "--config", json.dumps({"url": str(old.source), "stream": "opportunity"}))
    old.settled(old.run(connector="late"))

    new = Lost(tmp_path)
    new.data = tmp_path / "elsewhere"
    new.token = old.token
    report = new.restore("--from", str(file), "--yes")
    assert report["lost"] and all("is not in the backup" in lost["why"] for lost in report["lost"]), report["lost"]
    wait_until("the old node ends", lambda: not old.alive(), 60)
    assert "restored elsewhere" in old.tail(200)
    new.start()
    new.take_in(pieces[2])
    compare(new, truth, truth_file)
    new.kill()


def test_nodes_of_before_a_restore_are_refused_and_end(tmp_path):
    """They have the same key, and know the restored node's address as that of a member."""
    old = Cluster(tmp_path)
    try:
        old.start()
        one, two, _ = old.nodes
        one.cli("backup", "create", token=old.admin())
        for node in old.nodes:
            node.kill()
        shutil.move(one.data, tmp_path / "lost")
        one.data.mkdir()
        shutil.copy(tmp_path / "lost" / "cluster.key", one.data)
        restored = subprocess.run([one.binary, "backup", "restore", *one.configured(), "--yes"], capture_output=True, text=True, timeout=60)
        assert restored.returncode == 0, restored.stderr
        one.start()
        two.start(wait=False)
        wait_until("the node of before ends", lambda: not two.alive(), 20)
        assert "the cluster was restored from a backup (incarnation 2; this node has 1)" in two.tail()
        assert one.alive()
    finally:
        old.close()


def test_a_cluster_goes_on_from_the_one_node_that_is_left(tmp_path, records):
    """Two of three are lost for good: nobody leads any more, and the newest backup in the object store is from before everything."""
    pieces, truth, truth_file = records(3_000, 4, seed=9)
    cluster = Cluster(tmp_path, settings=["ingest.silver_commit_interval=200ms", "ingest.commit_interval=100ms"])
    one, two, three = cluster.nodes

    def take_in(node, piece):
        piece.rename(cluster.source / piece.name)
        node.settled(node.run())
        settle_all(node)

    def offline(command, *args):
        done = subprocess.run([three.binary, "--output", "json", "backup", command, *three.configured(), *args], capture_output=True, text=True, timeout=120)
        return done.returncode, done.stdout, done.stderr

    try:
        cluster.start()
        one.cli("backup", "create", token=cluster.admin())
        cluster.setup()
        take_in(one, pieces[0])
        three.kill()
        take_in(one, pieces[1])
        three.start()
        take_in(two, pieces[2])
        one.cli("tenant", "update", "acme", "--name", "the last word", token=cluster.admin())
        file = tmp_path / "left.backup"
        code, _, why = offline("create", "--offline", "--to", str(file))
        assert code and "another lakewright process is using the data directory" in why, why
        for node in cluster.nodes:
            node.kill()
        for node in (one, two):
            shutil.rmtree(node.data)

        # It starts, waits for the others, and says what to do where they do not come back.
        three.start(wait=False)
        wait_until("it tells", lambda: "backup create --offline" in three.tail(), 60)
        three.stop()
        code, made, why = offline("create", "--offline", "--to", str(file))
        assert not code, why
        assert json.loads(made)["left_out"] <= 2 and file.stat().st_mode & 0o077 == 0
        code, _, why = offline("restore", "--from", str(file), "--yes")
        assert code and "already contains a catalog" in why, why
        kept = tmp_path / "kept"
        shutil.move(three.data, kept)
        three.data.mkdir()
        shutil.copy(kept / "cluster.key", three.data)
        one.data.mkdir()
        shutil.copy(kept / "admin.token", one.data)
        code, report, why = offline("restore", "--from", str(file), "--yes")
        assert not code and "newer backup" not in why, why
        assert not json.loads(report)["lost"], report

        # The others join it anew, under their old numbers.
        three.settings = [s for s in three.settings if not s.startswith("cluster.join")]
        three.start()
        for node in (one, two):
            node.settings = [s for s in node.settings if not s.startswith("cluster.join")]
            cluster.join(node)
        cluster.ready(3)
        assert two.json("tenant", "show", "acme", token=cluster.admin())["name"] == "the last word"
        take_in(two, pieces[3])
        compare(one, truth, truth_file)
    finally:
        cluster.close()


def test_an_older_backup_names_files_that_are_deleted_since(tmp_path, records):
    """Small files are re-packed, Silver is merged on, and what was replaced is swept: Bronze, changes, quality results and dead
    letters are taken from the re-packed files, Silver is made again from Bronze."""
    pieces, truth, truth_file = records(9_000, 3, seed=7)
    node = Lost(tmp_path, "ingest.batch_bytes=64KiB", "catalog.backup_every=0s")
    node.start()
    node.setup()
    node.take_in(pieces[0])
    node.json("mart", "rebuild", "pipeline_mart", "--tenant", "acme")
    node.json("mart", "rebuild", "compliance_mart", "--tenant", "acme")
    node.cli("backup", "create", token=node.admin())
    node.take_in(pieces[1])
    node.json("mart", "rebuild", "pipeline_mart", "--tenant", "acme")
    named = "SELECT path FROM system.files"
    commits = len(list((node.lake / "bronze").rglob("*.parquet")))
    assert commits > 128, "so few files are not re-packed at once"
    def packed():
        paths = [p for (p,) in node.sql(named)]
        return all(sum(p.startswith(f"{root}/") for p in paths) < most for root, most in (("bronze", 16), ("system", 48)))
    wait_until("small files are re-packed", packed, 150)
    current = {p for (p,) in node.sql(named)}
    node.kill()
    shutil.rmtree(node.data)
    # What the sweeps of the next days would delete.
    for path in [*(node.lake / "bronze").rglob("*.parquet"), *(node.lake / "silver").rglob("*.*"), *(node.lake / "system").rglob("*.parquet")]:
        if str(path.relative_to(node.lake)) not in current:
            path.unlink()

    report = node.restore("--yes", "--skip-journal")
    assert report["rewritten_bronze_files"] > 0 and report["rebuilt"] and not report["lost"] and not report["gone"], report
    assert report["rewritten_other_files"] > 0, report
    assert report["gold_days"] > 0 and not report["gold_refused"], report
    node.start()
    node.take_in(pieces[2])
    compare(node, truth, truth_file)
    node.kill()


def test_the_leader_backs_up_by_itself_and_keeps_the_newest(tmp_path):
    node = Lost(tmp_path, "catalog.backup_every=1s", "catalog.backups_kept=2")
    node.start()

    def listed():
        return [b["id"] for b in node.json("backup", "list", token=node.admin())]

    first = wait_until("a backup is written", listed, 60)[0]
    wait_until("it gave way to newer ones", lambda: listed() and first not in listed(), 60)
    assert len(listed()) <= 3, "two, and one that is being written"
    node.kill()
