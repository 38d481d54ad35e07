"""A node that tests crash and restore."""

import json
import shutil
import subprocess
from pathlib import Path
from typing import Self

from lake import Node, wait_until


class Server(Node):
    def __init__(self, directory: Path) -> None:
        settings = [
            "ingest.commit_interval=100ms",
            "ingest.silver_commit_interval=100ms",
            "node.pause_busy_tenants=false",
        ]
        (directory / "lake").mkdir()
        super().__init__(directory, settings, lake=directory / "lake")

    def __enter__(self) -> Self:
        self.start()
        self.admin = (self.data / "admin.token").read_text().strip()
        self.token = self.tenant("acme")
        return self

    def __exit__(self, *_: object) -> None:
        self.kill()

    def crash(self, point: str, *command: str) -> None:
        """Runs a command on a node that kills itself at `point`, and restarts the node."""
        self.kill()
        self.start(crash_at=point)
        self.cli(*command, check=False)
        wait_until(f"the node passes {point}", lambda: not self.alive(), 60)
        self.start()

    def back_up(self) -> str:
        return self.json("backup", "create", token=self.admin)["id"]

    def restore(self, backup: str) -> str:
        """Replaces the data directory with a backup, and returns a backup of the result."""
        self.kill()
        for name in ("catalog", "raft"):
            shutil.rmtree(self.data / name)
        command = ["--output", "json", "backup", "restore", "--yes", "--from", backup]
        done = subprocess.run(
            [self.binary, *command, *self.configured()], capture_output=True, text=True
        )
        assert done.returncode == 0, done.stdout + done.stderr
        self.start()
        return json.loads(done.stdout)["next_backup"]

    def settle(self, table: str) -> None:
        """Waits for a table's recovery, by queueing a transaction that finds nothing to do."""
        done = self.cli("undo", table, "--run", "00000000-0000-7000-8000-000000000000", check=False)
        assert "has no operation" in done.stderr, done.stderr
