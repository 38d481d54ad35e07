"""Inspects the key index runs in a local lake."""

from pathlib import Path

from lake import Node


def stored_runs(node: Node, table: str = "events") -> set[Path]:
    return set(node.lake.glob(f"silver/*/*={table}/_index/*.run"))


def verifies(node: Node, table: str = "events") -> bool:
    return node.cli("table", "verify", f"silver.{table}", check=False).returncode == 0
