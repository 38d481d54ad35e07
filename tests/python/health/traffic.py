"""Clients that call a cluster continually, while a test restarts or upgrades its nodes."""

import itertools
import json
import threading
import time
import urllib.request
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import AbstractContextManager, contextmanager

import psycopg
from lake import Node, wait_until

# Makes call n through a node.
Client = Callable[[Node, int], None]


class Traffic:
    """Writers, a reader and an administrator, to which a subclass adds its own.

    Each call uses a new connection, and call n of a writer stores n.
    """

    pause_seconds = 0.2
    transaction_seconds = 0

    def __init__(self, choose_node: Callable[[], AbstractContextManager[Node]]) -> None:
        self.choose_node = choose_node
        # Each writes the table of its name.
        self.writers: list[Client] = [self.inserted, self.committed]
        self.others: list[Client] = [self.push, self.query, self.administer]
        self.calls: dict[str, int] = {}
        self.failures: list[str] = []
        with choose_node() as node:
            with psycopg.connect(**node.postgres(), autocommit=True) as connection:
                for table in ("inserted", "committed"):
                    connection.execute(f"CREATE TABLE {table} (id bigint)")
            config = json.dumps({"stream": "events"})
            node.cli("connector", "create", "--name", "hook", "--kind", "push", "--config", config)
            node.cli("run", "start", "hook", "--mode", "streaming")

    @contextmanager
    def running(self) -> Iterator[None]:
        """Runs the clients during the block, and fails if any call failed."""
        clients, stop = [*self.writers, *self.others], threading.Event()
        self.calls = {client.__name__: 0 for client in clients}
        with ThreadPoolExecutor(len(clients)) as pool:
            threads = [pool.submit(self.repeat, client, stop) for client in clients]
            try:
                yield
            finally:
                stop.set()
                print(self.calls, *self.failures, sep="\n")
        for thread in threads:
            thread.result()
        assert not self.failures, "\n".join(self.failures)

    def repeat(self, client: Client, stop: threading.Event) -> None:
        for n in itertools.count(1):
            if stop.wait(self.pause_seconds):
                return
            with self.choose_node() as node:
                try:
                    client(node, n)
                except Exception as error:
                    call = f"{time.strftime('%X')} {client.__name__} on {node.dir.name}"
                    self.failures.append(f"{call}: {error!s:.400}")
            self.calls[client.__name__] = n

    def await_calls(self, count: int = 1) -> None:
        goals = {name: calls + count for name, calls in self.calls.items()}
        wait_until("every client calls", lambda: all(self.calls[c] >= goals[c] for c in goals), 300)

    def verify(self, node: Node) -> None:
        """Checks that the tables have exactly the acknowledged rows."""
        for table in (writer.__name__ for writer in self.writers):
            expected = [(n + 1,) for n in range(self.calls[table])]
            assert node.sql(f"SELECT id FROM {table} ORDER BY id") == expected, table
        pushed = "SELECT count(*) FROM bronze.push_events"
        wait_until("pushes arrive", lambda: node.sql(pushed) == [(self.calls["push"],)], 60)

    def inserted(self, node: Node, n: int) -> None:
        with psycopg.connect(**node.postgres(), autocommit=True) as connection:
            connection.execute("INSERT INTO inserted VALUES (%s)", [n])

    def committed(self, node: Node, n: int) -> None:
        with psycopg.connect(**node.postgres()) as connection:
            connection.execute("INSERT INTO committed VALUES (0)")
            time.sleep(self.transaction_seconds)
            connection.execute("UPDATE committed SET id = %s WHERE id = 0", [n])

    def push(self, node: Node, n: int) -> None:
        url = f"http://{node.addresses()['admin']}/push/acme/hook"
        headers = {"Authorization": f"Bearer {node.token}"}
        request = urllib.request.Request(url, json.dumps({"id": n}).encode(), headers)
        urllib.request.urlopen(request, timeout=120).close()

    def query(self, node: Node, _: int) -> None:
        with node.connect() as connection, connection.cursor() as cursor:
            cursor.execute("SELECT count(*), count(DISTINCT id) FROM inserted")
            rows, distinct = cursor.fetchone()
            assert rows == distinct

    def administer(self, node: Node, _: int) -> None:
        node.cli("token", "revoke", node.json("token", "create")["id"])
