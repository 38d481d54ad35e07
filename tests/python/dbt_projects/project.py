"""Runs dbt projects, and compares what they build."""

import json
import os
import shutil
import subprocess
import uuid
from collections import Counter
from pathlib import Path
from typing import Any

import psycopg
import pytest
from lake import ROOT, Node

ORDERS = "id,customer_id,status\n1,1,open\n2,2,shipped\n3,2,open\n4,3,shipped\n"
# One process runs several commands, because dbt takes seconds to start.
RUNNER = """
import sys
from dbt.cli.main import dbtRunner
sys.exit(not all(dbtRunner().invoke(command.split()).success for command in sys.argv[1:]))
"""


class Database:
    def __init__(self, login: dict[str, Any]) -> None:
        self.login = login

    def connect(self) -> psycopg.Connection:
        return psycopg.connect(**self.login, autocommit=True)

    def sql(self, *statements: str) -> list[tuple[Any, ...]]:
        """Runs statements on one connection, and returns the rows of the last."""
        with self.connect() as connection:
            last = [connection.execute(statement) for statement in statements][-1]
            return last.fetchall() if last.description else []

    def error(self, *statements: str) -> str:
        with pytest.raises(psycopg.Error) as raised:
            self.sql(*statements)
        return f"{raised.value.sqlstate} {raised.value}"

    def content(self, relation: str) -> tuple[list[str], Counter[tuple[Any, ...]]]:
        with self.connect() as connection:
            cursor = connection.execute(f"SELECT * FROM {relation}")
            return [column.name for column in cursor.description], Counter(cursor.fetchall())


class Tenant(Database):
    """A new tenant with `silver.orders`. SQL runs as a user who is only an engineer."""

    def __init__(self, node: Node) -> None:
        self.node, self.slug = node, f"t{uuid.uuid4().hex[:8]}"
        node.token = node.tenant(self.slug, ("admin", "operator", "engineer", "analyst"))
        self.token = self.user("engineer")
        self.load("orders", ORDERS)

    @property
    def login(self) -> dict[str, Any]:
        return self.node.postgres(self.token, dbname=self.slug)

    def user(self, role: str) -> str:
        email = f"{role}@shop.example"
        self.node.cli("user", "create", "--email", email, "--role", role)
        return self.node.json("token", "create", "--user", email)["secret"]

    def load(self, table: str, rows: str) -> None:
        path = self.node.dir / f"{table}.csv"
        path.write_text(rows)
        self.node.cli("load", str(path), "--key", "id")


class Project:
    """A copy of the project `shop`."""

    def __init__(self, directory: Path, schema: str = "gold") -> None:
        self.directory, self.schema = directory / "shop", schema
        shutil.copytree(Path(__file__).with_name("shop"), self.directory)

    def write(self, path: str, text: str) -> None:
        (self.directory / path).parent.mkdir(exist_ok=True)
        (self.directory / path).write_text(text)

    def model(self, name: str, kind: str, sql: str) -> None:
        self.write(f"models/{name}.sql", f"{{{{ config(materialized='{kind}') }}}}\n{sql}")

    def run(self, on: Database, *commands: str, succeeds: bool = True) -> None:
        output = {"type": "postgres", "schema": self.schema, "threads": 4, **on.login}
        profile = {"lakewright": {"target": "test", "outputs": {"test": output}}}
        self.write("profiles.yml", json.dumps(profile))
        offline = {"DBT_SEND_ANONYMOUS_USAGE_STATS": "false", "DBT_VERSION_CHECK": "false"}
        done = subprocess.run(
            [ROOT / ".venv-dbt/bin/python", "-c", RUNNER, *commands],
            cwd=self.directory,
            env=os.environ | offline | {"DBT_USE_COLORS": "false"},
            capture_output=True,
            text=True,
        )
        assert (done.returncode == 0) == succeeds, done.stdout[-6000:] + done.stderr

    def artifact(self, name: str) -> dict[str, Any]:
        return json.loads((self.directory / f"target/{name}.json").read_text())

    def errors(self) -> dict[str, str]:
        failed = (r for r in self.artifact("run_results")["results"] if r["status"] == "error")
        return {result["unique_id"].split(".")[2]: result["message"] for result in failed}

    def compare(self, ours: Database, theirs: Database) -> int:
        """Compares all models, seeds and stored test results, and returns their number."""
        nodes = [n for n in self.artifact("manifest")["nodes"].values() if n["relation_name"]]
        for name in (node["relation_name"].split(".", 1)[1] for node in nodes):
            assert ours.content(name) == theirs.content(name), name
        return len(nodes)
