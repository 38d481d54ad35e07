"""A tenant with an administrator and an analyst, and what they do in the tests."""

import itertools
from concurrent.futures import ThreadPoolExecutor
from typing import Any

import psycopg
from lake import Node, wait_until

ENDLESS = "SELECT max(n % 7) AS endless FROM generate_series(1, 4000000000000) t(n)"
NUMBERS = itertools.count(1)


class Company:
    def __init__(self, node: Node) -> None:
        self.node, self.slug = node, f"company{next(NUMBERS)}"
        self.root = (node.data / "admin.token").read_text().strip()
        self.owner = node.tenant(self.slug, ("admin", "operator", "engineer", "analyst"))
        self.email = f"ann@{self.slug}.example"
        self.json("user", "create", "--email", self.email, "--role", "analyst")
        token = self.json("token", "create", "--user", self.email)
        self.ann, self.token_id = token["secret"], token["id"]

    def json(self, *args: str) -> Any:
        return self.node.json(*args, token=self.owner)

    def refusal(self, *args: str, token: str = "") -> str:
        done = self.node.cli(*args, token=token or self.owner, check=False)
        assert done.returncode, done.stdout
        return done.stderr

    def connect(self, token: str, **options: Any) -> psycopg.Connection:
        return psycopg.connect(**self.node.postgres(token, **options), autocommit=True)

    def rows(self, sql: str, token: str = "") -> list[tuple]:
        with self.connect(token or self.owner) as connection:
            return connection.execute(sql).fetchall()

    def file(self, text: str = "id,name\n1,Zebulon\n2,Ada\n") -> str:
        path = self.node.source / "people.csv"
        path.write_text(text)
        return str(path)

    def log(self, columns: str, where: str = "kind <> 'login'") -> list[tuple]:
        """Returns the analyst's entries."""
        chosen = f"principal = '{self.email}' AND {where}"
        return self.rows(f"SELECT {columns} FROM system.access_log WHERE {chosen} ORDER BY id")


def check_cancellation(company: Company, node: Node) -> None:
    """The analyst runs queries on `node`, which the owner cancels on the company's node."""
    stranger = Company(company.node)

    def sleep() -> None:
        with psycopg.connect(**node.postgres(company.ann), autocommit=True) as connection:
            connection.execute("SELECT pg_sleep(100) AS endless")

    def compute() -> None:
        node.sql(ENDLESS, company.ann, seconds=100)

    active = "SELECT pid FROM pg_stat_activity WHERE state = 'active' AND query LIKE '%endless%'"
    with ThreadPoolExecutor() as pool:
        for run, uses_sql in itertools.product((sleep, compute), (True, False)):
            running = pool.submit(run)
            [(pid,)] = wait_until("the query is listed", lambda: company.rows(active))
            [listed] = company.json("queries", "list")
            assert listed["principal"] == company.email and "00" not in listed["statement"]
            assert stranger.rows(active) == []
            if uses_sql:
                assert stranger.rows(f"SELECT pg_cancel_backend({pid})") == [(False,)]
                assert company.rows(f"SELECT pg_cancel_backend(pid) FROM ({active}) a") == [(True,)]
            else:
                assert "not running" in stranger.refusal("queries", "cancel", listed["id"])
                company.json("queries", "cancel", listed["id"])
            assert "cancel" in str(running.exception(60)).lower()
            wait_until("the query has gone", lambda: not company.rows(active))
            assert company.log("outcome", f"id = '{listed['id']}'") == [("cancelled",)]
