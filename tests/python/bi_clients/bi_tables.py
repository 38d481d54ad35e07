"""A tenant and a PostgreSQL database that have the same SQL tables."""

import contextlib
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

import psycopg
import servers
from bi_drivers import Login, output, url
from bi_shop import USER
from lake import Node

TABLES = Path(__file__).with_name("tables.sql")


def run_script(login: Login, script: Path) -> None:
    output("psql", "-X", "--set=ON_ERROR_STOP=1", f"--file={script}", url(login))


@dataclass
class Twins:
    node: Node
    lake: Login
    postgres: Login

    def new_database(self, name: str) -> Login:
        """Creates an empty database in PostgreSQL."""
        admin = {**self.postgres, "user": "postgres", "dbname": "postgres"}
        with psycopg.connect(**admin, autocommit=True) as connection:
            connection.execute(f'CREATE DATABASE {name} OWNER "{USER}"')
        return {**self.postgres, "dbname": name}


@contextlib.contextmanager
def open_twins(directory: Path) -> Iterator[Twins]:
    with Node(directory) as node, servers.listening(timezone="UTC") as server:
        node.token = node.tenant("acme", ("admin", "operator", "engineer", "analyst"))
        with psycopg.connect(server.url("postgres"), autocommit=True) as admin:
            admin.execute(f'CREATE USER "{USER}"')
        lake = node.postgres(user=USER, dbname="acme")
        twins = Twins(node, lake, {**lake, "port": server.port, "password": "unused"})
        for login in (lake, twins.new_database("acme")):
            run_script(login, TABLES)
        yield twins
