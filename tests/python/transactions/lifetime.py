"""Events in the life of a cluster, none of which may change a table's current rows."""

import json
import random

import psycopg
import pytest
from lake import wait_until
from pyiceberg.table import StaticTable
from repair.harm import HARMS, live_files

from .server import Server


class Lifetime:
    node: Server
    rng: random.Random
    name: str
    has_expired_bronze = False

    def step_change(self) -> None:
        """Changes the table and its model."""
        raise NotImplementedError

    def ingest(self) -> None:
        """Makes a change that a legal hold permits."""
        self.step_change()

    def check(self) -> None:
        """Compares the table with its model."""
        raise NotImplementedError

    def resume(self) -> None:
        """Waits for the work that a restart interrupted."""
        self.node.settle(self.name)

    def check_iceberg(self) -> None:
        name = f"silver.{self.name}"
        (path,) = (
            t["path"] for t in self.node.json("table", "publish", name) if t["table"] == name
        )
        published = StaticTable.from_metadata(path).scan().to_arrow()
        columns = [name for name in published.column_names if not name.startswith("_")]
        rows = self.node.sql(f"SELECT {', '.join(columns)} FROM {self.name}")
        assert sorted(
            tuple(row.values()) for row in published.select(columns).to_pylist()
        ) == sorted(rows)

    def check_view(self) -> None:
        count = f"SELECT count(*) AS n FROM {self.name}"
        self.node.cli("sql", f"CREATE MATERIALIZED VIEW IF NOT EXISTS size AS {count}")
        self.node.cli("sql", "REFRESH MATERIALIZED VIEW size")
        assert self.node.sql("SELECT n FROM size") == self.node.sql(count)

    def pass_days(self, days: int) -> None:
        self.node.day += days
        self.node.set_clock(self.node.day)

    def expire(self, *periods: str) -> None:
        self.node.cli("retention", "set", *periods, "--current-rows", "keep", "--yes")
        self.has_expired_bronze |= "--bronze" in periods
        self.pass_days(40)
        self.node.cli("cluster", "clock", "--accept", "--yes", token=self.node.admin)
        self.node.cli("backup", "release", token=self.node.admin)
        self.node.cli("retention", "run")

    def step_retention(self) -> None:
        self.expire("--silver", "30d")
        self.check_view()

    def step_wrong_clock(self) -> None:
        self.check_view()
        self.node.set_clock(self.rng.choice([-400, self.node.day + 200, self.node.day + 4000]))
        self.step_change()
        self.node.cli("retention", "run", check=False)
        self.node.cli("sql", "REFRESH MATERIALIZED VIEW size", check=False)
        self.node.cli("table", "publish", f"silver.{self.name}", check=False)
        self.check()
        self.pass_days(0)
        self.step_change()
        self.check_view()

    def step_quiet_days(self) -> None:
        """A view gets a row for each new day without a request, and keeps those of earlier days."""
        self.check_view()
        days = self.node.sql(query := "SELECT as_of_date, n FROM size__days ORDER BY 1")
        self.pass_days(1)
        today = "SELECT n FROM size WHERE as_of_date = current_date"
        assert wait_until("the day begins", lambda: self.node.sql(today), 60) == [days[-1][1:]]
        assert self.node.sql(query)[-2] == days[-1]

    def step_failed_statement(self) -> None:
        self.check_view()
        self.pass_days(self.rng.randint(1, 9))
        self.check_view()
        days = self.node.sql(query := "SELECT * FROM size__days ORDER BY as_of_date")
        failing = f"SELECT count(*) AS n, 1 / (count(*) - count(*)) AS x FROM {self.name}"
        assert "zero" in self.node.error(
            "sql", f"CREATE OR REPLACE MATERIALIZED VIEW size AS {failing}"
        )
        assert self.node.sql(query) == days and len(days) > 1

    def step_sql_transaction(self) -> None:
        """Stores a count and a row, then replaces both in a transaction that may not commit."""
        count = f"SELECT count(*) AS n FROM {self.name}"
        expected = self.node.sql(count), [(1,)]
        with psycopg.connect(**self.node.postgres()) as session:
            session.execute(f"CREATE TABLE tally AS {count}")
            session.execute("CREATE TABLE marks (n integer NOT NULL)")
            session.execute("INSERT INTO marks VALUES (1)")
        self.step_change()
        self.check()
        ending = self.rng.choice(["commit", "rollback", "failure"])
        with psycopg.connect(**self.node.postgres()) as session:
            session.execute(f"CREATE TABLE next_tally AS {count}")
            session.execute("DROP TABLE tally")
            session.execute("ALTER TABLE next_tally RENAME TO tally")
            session.execute("TRUNCATE marks")
            session.execute("INSERT INTO marks VALUES (2), (3)")
            if ending == "commit":
                expected = self.node.sql(count), [(2,), (3,)]
            elif ending == "rollback":
                session.rollback()
            else:
                failing = f"CREATE TABLE ratio AS SELECT 1 / (n - n) AS x FROM ({count}) c"
                with pytest.raises(psycopg.errors.DivisionByZero):
                    session.execute(failing)
                session.commit()
        if self.rng.random() < 0.5:
            self.step_restore()
        contents = (
            self.node.sql(f"SELECT n FROM {name} ORDER BY n") for name in ("tally", "marks")
        )
        assert tuple(contents) == expected, ending
        with psycopg.connect(**self.node.postgres()) as session:
            session.execute("DROP TABLE tally, marks")

    def step_hold(self) -> None:
        self.node.cli("sql", "DROP MATERIALIZED VIEW IF EXISTS size")
        self.node.cli("hold", "create", "audit")
        self.ingest()
        if self.rng.random() < 0.5:
            self.node.restore()
            self.resume()
        assert "hold" in self.node.error("table", "delete", self.name, "--yes")
        self.node.cli("hold", "release", "audit")

    def step_undelete(self) -> None:
        self.node.cli("sql", "DROP MATERIALIZED VIEW IF EXISTS size")
        self.node.cli("table", "delete", self.name, "--yes")
        if self.rng.random() < 0.5:
            self.node.restore()
        self.node.cli("table", "undelete", self.name)
        self.check()
        self.step_change()

    def step_damage(self) -> None:
        """Damages the table's rows, deletion vectors or index, for a change or a check to find."""
        self.ingest()
        self.check()
        roots = {file.parents[2] for file in live_files(self.node, self.name)}
        part = self.rng.choice(["year=*/*/*.parquet", "_deletes/*", "_index/*"])
        # Rows whose records have expired cannot be derived.
        if self.has_expired_bronze:
            part = "_deletes/*"
        harm = self.rng.choice(list(HARMS.values()))
        self.node.kill()
        for file in (file for root in roots for file in root.glob(part) if file.stat().st_size):
            harm(file)
        self.node.start()
        if self.rng.random() < 0.5:
            self.ingest()
        self.node.cli("table", "verify", self.name, "--repair")

    def step_outage(self) -> None:
        token = self.node.new_token()
        with self.node.outage():
            self.node.cli("token", "revoke", token["id"])
            self.node.error("sql", "SELECT 1", token=token["secret"])
            self.attempt_change()
        self.resume()
        self.rng.choice([self.step_change, self.step_restore])()
        self.node.error("sql", "SELECT 1", token=token["secret"])

    def attempt_change(self) -> None:
        """Starts a change while the lake is away."""
        raise NotImplementedError

    def step_restore(self) -> None:
        if self.rng.random() < 0.2:
            self.node.back_up()
        self.step_change()
        report = self.node.restore()
        losses = [report[name] for name in ("lost", "gone", "gold_refused", "rebuilt")]
        assert not any(losses) and not report["journal"]["gap"], json.dumps(report)
        self.resume()
