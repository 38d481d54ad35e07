"""Connectors whose path is another directory on each node, as on separate machines."""

import json
from pathlib import Path

from cluster import Cluster
from lake import Node

PACK = """
pack: shop
entities:
  - name: Sale
    table: sale
    streams: [sale]
    key: {path: $.id}
    fields: [{name: id, type: int64, from: $.id}]
"""


def sign_in(cluster: Cluster, slug: str) -> None:
    """Creates a tenant with the pack, whose token all nodes then use."""
    first = cluster.nodes[0]
    token = first.tenant(slug, ("admin", "operator", "engineer", "analyst"))
    for node in cluster.nodes:
        node.token = token
    pack = cluster.dir / f"pack-{slug}"
    pack.mkdir()
    (pack / "entities.yaml").write_text(PACK)
    first.cli("pack", "load", str(pack), "--pin")


def create(node: Node, name: str, url: Path | None = None) -> None:
    """Creates a connector, by default on the folder `name` in each node's working directory."""
    url = url or Path("/proc/self/cwd") / name
    config = json.dumps({"url": str(url), "stream": "sale", "settle_ms": 0, "poll_ms": 100})
    node.cli("connector", "create", "--name", name, "--kind", "files", "--config", config)


def deliver(folder: Path, *ids: int) -> None:
    folder.mkdir(exist_ok=True)
    for number in ids:
        (folder / f"{number}.ndjson").write_text(f'{{"id": {number}}}\n')


def readers(node: Node, name: str) -> list[int] | None:
    return node.json("connector", "show", name)["config_json"].get("nodes")


def sales(node: Node) -> list[int]:
    return [row[0] for row in node.sql("SELECT id FROM silver.sale ORDER BY id")]


def alerts(node: Node, kind: str) -> list[str]:
    return [a["message"] for a in node.json("quality", "alerts") if a["kind"] == kind]
