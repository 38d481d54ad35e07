"""Commands that a follower forwards together each have their own outcome."""

from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from balanced import BalancedCluster


def test_each_forwarded_command_has_its_own_outcome(tmp_path: Path) -> None:
    # The delay keeps calls in progress, so that later commands wait and share one.
    with BalancedCluster(tmp_path, lag_ms=300) as cluster:
        node, admin = cluster.lagging, cluster.admin()
        assert cluster.leader() is not node
        slugs = [f"shop-{n:02}" for n in range(20)]

        def create(slug: str) -> bool:
            done = node.cli("tenant", "create", slug, token=admin, check=False)
            assert slug in done.stdout + done.stderr
            return done.returncode == 0

        attempts = sorted(2 * slugs)
        with ThreadPoolExecutor(len(attempts)) as pool:
            outcomes = list(pool.map(create, attempts))
        assert [slug for slug, is_new in zip(attempts, outcomes, strict=True) if is_new] == slugs
        listed = {tenant["slug"] for tenant in node.json("tenant", "list", token=admin)}
        assert listed == {"system", *slugs}
