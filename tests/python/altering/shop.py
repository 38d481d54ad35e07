"""A tenant whose tables are altered."""

import json
import uuid
from pathlib import Path
from typing import Any

from lake import Node, run_id
from loading.loader import Loader

SETTINGS = [
    "ingest.commit_interval=100ms",
    "ingest.silver_commit_interval=100ms",
    "publish.interval=1h",
    "webhooks.allow_private=true",
]


class Shop(Loader):
    def __init__(self, node: Node) -> None:
        self.slug = f"t{uuid.uuid4().hex[:8]}"
        super().__init__(node, node.source / self.slug)
        node.token = node.tenant(self.slug, ("admin", "operator", "engineer", "analyst"))

    def alter(self, *args: str) -> dict[str, Any]:
        return self.node.json("table", *args, "--yes")

    def refused(self, *args: str) -> str:
        done = self.node.cli("table", *args, "--yes", check=False, as_json=False)
        assert done.returncode, done.stdout
        return done.stderr

    def columns(self, table: str) -> list[str]:
        described = self.node.json("table", "describe", table)["columns"]
        return [column["name"] for column in described if not column["name"].startswith("_")]

    def verify(self, table: str) -> None:
        self.node.cli("table", "verify", table)
        self.node.cli("table", "verify", table, "--from-bronze")

    def pin(self, name: str, files: dict[str, str]) -> None:
        for path, text in files.items():
            self.write(f"{name}/{path}", text)
        self.node.cli("pack", "load", str(self.directory / name), "--pin")

    def feed(self, stream: str, lines: str) -> None:
        """Adds a file to the stream's folder and runs its connector."""
        is_new = not (self.directory / stream).exists()
        folder = Path(self.write(f"{stream}/{uuid.uuid4().hex}.csv", lines)).parent
        if is_new:
            config = json.dumps({"url": str(folder), "stream": stream, "settle_ms": 0})
            self.node.cli(
                "connector",
                "create",
                "--name",
                f"from_{stream}",
                "--kind",
                "files",
                "--config",
                config,
            )
        run = run_id(self.node.cli("run", "start", f"from_{stream}").stdout)
        assert self.node.settled(run, self.slug)["status"] == "succeeded"
