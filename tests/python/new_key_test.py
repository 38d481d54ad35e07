"""A cluster gets another key while it works, as docs/operations/security.md says: nobody is shut out on the way, and the old key opens nothing."""
from cluster import Cluster
from lake import INGEST_PACK, wait_until


def restart(cluster, **keys):
    """One node after the other, with these settings of [keys] from now on."""
    for node in cluster.nodes:
        own = {name: value(node) for name, value in keys.items()}
        node.settings = [s for s in node.settings if not s.startswith(("keys.", "cluster.join"))] + [f"keys.{k}={v}" for k, v in own.items()]
        node.stop()
        node.start()
        cluster.ready(3)


def states(cluster, node):
    """Of all nodes, as one tells them; none while nobody leads."""
    try:
        return [m["state"] for m in cluster.status(node)]
    except AssertionError:
        return None


def test_a_cluster_gets_another_key(tmp_path):
    cluster = Cluster(tmp_path)
    new, old = tmp_path / "new.key", lambda node: node.data / "cluster.key"
    try:
        cluster.start()
        cluster.setup(pack=INGEST_PACK)
        one, two, _ = cluster.nodes
        one.cli("webhook", "create", "--tenant", "acme", "ops", "https://example.com/alerts")
        made = one.json("cluster", "new-key", str(new))
        assert new.stat().st_mode & 0o777 == 0o600
        assert two.cli("cluster", "new-key", str(new), check=False).returncode, "a key was overwritten"

        restart(cluster, other_key_file=lambda _: new)
        restart(cluster, cluster_key_file=lambda _: new, other_key_file=old)
        # The webhook's secret, and the key that signs tickets.
        done = two.json("cluster", "reseal", token=cluster.admin())
        assert done["resealed"] >= 2 and done["key_fingerprint"] == made["key_fingerprint"]
        assert two.json("cluster", "reseal", token=cluster.admin())["resealed"] == 0
        restart(cluster, cluster_key_file=lambda _: new)
        assert [node.sql("SELECT 1") for node in cluster.nodes] == [[(1,)]] * 3

        one.stop()
        one.settings = [s for s in one.settings if not s.startswith("keys.")]
        one.start(wait=False)
        wait_until("the old key is told", lambda: "give this node the cluster's own key" in one.tail())
        wait_until("it is refused", lambda: "the cluster rejected this node" in one.tail())
        wait_until("the others count without it", lambda: states(cluster, two) == ["dead", "active", "active"])
    finally:
        cluster.close()
