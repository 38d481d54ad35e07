"""A tenant whose configuration is exported to a directory and applied from one."""

import itertools
import json
import os
import subprocess
import tempfile
from collections.abc import Mapping
from pathlib import Path
from typing import Any
from unittest import mock

import yaml
from lake import Node

ROLES = ("admin", "operator", "engineer", "analyst")
NUMBERS = itertools.count(1)
SIGNING_SECRET = "whsec_" + "c2lnbmluZy1zZWNyZXQt" * 2
SHOP = """pack: shop
entities:
  - name: Sale
    table: sale
    streams: [sales]
    key: {path: $.id}
    fields:
      - {name: id, type: string, from: $.id}
      - {name: region, type: string, from: $.region}
      - {name: email, type: string, from: $.email}
"""


def secret(name: str) -> dict[str, str]:
    return {"from_secret": name}


def titles(result: Mapping[str, Any]) -> list[str]:
    return [f"{c['action']} {c['kind']} {c['name']}".strip() for c in result["changes"]]


class Tenant:
    def __init__(self, node: Node, token: str | None = None) -> None:
        self.node = node
        self.slug = f"git{next(NUMBERS)}"
        self.token = token or node.tenant(self.slug, ROLES)
        self.email = f"user@{self.slug}.example"

    def run(self, *args: str, check: bool = True) -> subprocess.CompletedProcess[str]:
        done: subprocess.CompletedProcess[str] = self.node.cli(*args, token=self.token, check=check)
        return done

    def json(self, *args: str) -> Any:
        return json.loads(self.run(*args).stdout)

    def directory(self, files: Mapping[str, object]) -> Path:
        """Writes texts as they are, and other values as YAML."""
        root = Path(tempfile.mkdtemp(dir=self.node.dir))
        for name, value in files.items():
            (root / name).parent.mkdir(parents=True, exist_ok=True)
            (root / name).write_text(value if isinstance(value, str) else yaml.safe_dump(value))
        return root

    def export(self) -> dict[str, str]:
        root = self.directory({})
        self.run("export", str(root))
        paths = (file for file in root.rglob("*") if file.is_file())
        return {str(file.relative_to(root)): file.read_text() for file in paths}

    def attempt(
        self, files: Mapping[str, object], *flags: str, **secrets: str
    ) -> subprocess.CompletedProcess[str]:
        variables = {f"LAKEWRIGHT_SECRET_{name.upper()}": value for name, value in secrets.items()}
        with mock.patch.dict(os.environ, variables):
            return self.run("apply", str(self.directory(files)), *flags, check=False)

    def apply(self, files: Mapping[str, object], *flags: str, **secrets: str) -> list[str]:
        """Returns the titles of the changes."""
        done = self.attempt(files, *flags, **secrets)
        assert done.returncode == 0, done.stderr
        return titles(json.loads(done.stdout))

    def refused(self, files: Mapping[str, object], *flags: str, **secrets: str) -> str:
        done = self.attempt(files, *flags, **secrets)
        assert done.returncode == 1, done.stdout + done.stderr
        return done.stderr

    def history(self) -> list[Any]:
        """Returns the audit entries of the tenant's own users, which every change adds to."""
        return [
            entry for entry in self.json("audit", "--limit", "1000") if self.email in str(entry)
        ]

    def token_of(self, email: str) -> str:
        return str(self.json("token", "create", "--user", email)["secret"])

    def folder(self, *records: Mapping[str, object]) -> str:
        folder = Path(tempfile.mkdtemp(dir=self.node.source))
        (folder / "1.ndjson").write_text("".join(json.dumps(record) + "\n" for record in records))
        return str(folder)
