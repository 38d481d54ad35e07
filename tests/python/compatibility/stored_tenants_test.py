"""An upgrade gives each tenant the behaviour of the release that created it."""

import re
import sys
from pathlib import Path

import requests
from lake import ROOT, Node, wait_until

sys.path.insert(0, str(ROOT / "tests"))

from compat.record import ARCHIVE, opened  # noqa: E402

RATE = "SELECT sum(n::int) / count(*) FROM (VALUES (0), (1)) AS t (n)"


def releases(node: Node) -> dict[str, str]:
    return {tenant["slug"]: tenant["compatibility"] for tenant in node.json("tenant", "list")}


def cache_bytes(node: Node) -> float:
    metrics = requests.get(f"http://{node.addresses()['metrics']}/metrics").text
    limits = dict(re.findall(r'budget_limit_bytes\{budget="cache_(\w+)"\} (\S+)', metrics))
    return sum(map(float, limits.values())) if "columns" in limits else 0


def test_a_lake_that_two_releases_have_used(tmp_path: Path) -> None:
    node, made = opened(ROOT / "tests/compat/0.3" / ARCHIVE, tmp_path, "killed")
    expected = dict.fromkeys(["system", *made["tokens"]], "d1d3a82") | {"later": "70f37cf"}
    change = "tenant", "update", "globex", "--compatibility", "70f37cf"
    node.env = {"LAKEWRIGHT_CATALOG_LEVEL": "16"}
    with node:
        later = node.tenant("later")
        assert releases(node) == expected
        assert "newer lakewright" in node.cli(*change, check=False).stderr
        assert wait_until("the budgets are reported", lambda: cache_bytes(node)) <= 2 << 30
    node.env = {"LAKEWRIGHT__NODE__DEFAULT_COMPATIBILITY": "d1d3a82"}
    with node:
        node.cli("tenant", "create", "scripted")
        assert releases(node) == expected | {"scripted": "d1d3a82"}
        assert node.sql(RATE, made["tokens"]["globex"]) == [(0.5,)]
        assert node.sql(RATE, later) == [(0,)]
        node.cli(*change)
    node.env = {}
    with node:
        assert releases(node) == expected | {"scripted": "d1d3a82", "globex": "70f37cf"}


def test_tenants_of_the_later_release_keep_it(tmp_path: Path) -> None:
    node, _ = opened(ROOT / "tests/compat/0.4" / ARCHIVE, tmp_path, "stopped")
    with node:
        assert set(releases(node).values()) == {"70f37cf"}
