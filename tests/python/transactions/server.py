"""A node that tests crash and restore."""

import json
import shutil
import subprocess
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any, Self

from console.console_site import Reply, Site
from lake import Node, clock, until_noon, wait_until


class Server(Node):
    def __init__(self, directory: Path, *more: str) -> None:
        settings = [
            "ingest.commit_interval=100ms",
            "ingest.silver_commit_interval=100ms",
            "node.pause_busy_tenants=false",
            *more,
        ]
        (directory / "lake").mkdir()
        super().__init__(directory, settings, lake=directory / "lake")
        self.day, self.noon = 0, until_noon()

    def __enter__(self) -> Self:
        self.start()
        self.admin = (self.data / "admin.token").read_text().strip()
        self.token = self.tenant("acme", ("admin", "operator", "engineer", "analyst"))
        return self

    def crash(self, point: str, *command: str) -> None:
        """Runs a command on a node that kills itself at `point`, and restarts the node."""
        self.kill()
        self.start(crash_at=point)
        self.cli(*command, check=False)
        wait_until(f"the node passes {point}", lambda: not self.alive(), 60)
        self.start()

    def back_up(self) -> str:
        return self.json("backup", "create", token=self.admin)["id"]

    def restore(self, *flags: str) -> dict[str, Any]:
        """Loses the catalog, restores it from the lake, and returns the report."""
        self.kill()
        for name in ("catalog", "raft"):
            shutil.rmtree(self.data / name)
        command = [self.binary, "--output", "json", "backup", "restore", "--yes", *flags]
        done = subprocess.run(
            [*command, *self.configured()], env=self.env, capture_output=True, text=True
        )
        assert done.returncode == 0, done.stdout + done.stderr
        self.start()
        return json.loads(done.stdout)

    def set_clock(self, day: int) -> None:
        """Restarts the node with its clock this many days ahead."""
        self.kill()
        self.env = clock(self.noon + day * 86_400)
        self.start()

    @contextmanager
    def outage(self) -> Iterator[None]:
        """Replaces the lake with an empty mount point."""
        away = self.lake.rename(self.dir / "unmounted")
        self.lake.mkdir(exist_ok=True)
        yield
        shutil.rmtree(self.lake)
        away.rename(self.lake)

    def new_token(self) -> dict[str, str]:
        return self.json("token", "create")

    def error(self, *command: str, token: str | None = None) -> str:
        done = self.cli(*command, token=token, check=False)
        assert done.returncode, done.stdout
        return done.stdout + done.stderr

    def correct(self, table: str, address: str, values: list[str]) -> str:
        """Corrects a rejected CSV record in the console, and returns the last page."""
        client = Site(self).http(self.token)

        def finish(page: Reply) -> Reply:
            def is_done() -> bool:
                return 'id="upload" data-refresh' not in client.get(page.path).text

            wait_until("the upload is processed", is_done, 120)
            return client.get(page.path)

        page = client.post(f"/dead-letters/record?address={address}", {"value": values})
        assert page.status == 200, page.text
        page = finish(page)
        form = {"do": "load", "name": table, "mode": "reload", "header": "1", "invalid": "reject"}
        return (finish(client.post(page.path, form)) if 'id="confirm"' in page.text else page).text

    def settle(self, table: str) -> None:
        """Waits for a table's recovery, by queueing a transaction that finds nothing to do."""
        done = self.cli("undo", table, "--run", "00000000-0000-7000-8000-000000000000", check=False)
        assert "has no operation" in done.stderr, done.stderr
