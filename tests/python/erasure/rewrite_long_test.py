"""Erasure across kills, beside ingestion on several nodes, and in repacked files."""

import pathlib
from concurrent.futures import ThreadPoolExecutor, wait

from cluster import Cluster
from lake import Node, clock, wait_until
from rewrite_shop import ACCOUNTS, CUSTOMERS, Shop, others

TICKETS = """
  - name: Ticket
    table: ticket
    streams: [tickets]
    key: {path: $.id}
    fields:
      - {name: account, type: string, from: $.account}
      - {name: contact, type: string, lookup: contact.name}
    lookups:
      - name: contact
        steps:
          - {table: account, on: {account: account}}
          - {table: customer, on: {account: account}}
        latest: spent
"""


def test_a_kill_at_every_commit_loses_no_other_row(tmp_path: pathlib.Path) -> None:
    node = Node(tmp_path)
    node.start(crash_at="rewrite.commit.before")
    try:
        shop = Shop(node)
        shop.fill()
        before = shop.rows()
        node.cli("erase", "run", "--subject", shop.email, "--yes", "--no-wait", check=False)
        node.process.wait(60)

        def is_over() -> bool:
            return not node.alive() or '"done"' in node.cli("erase", "list", check=False).stdout

        while not node.alive():
            assert node.starts < 40, "the erasure makes no progress"
            # Each start makes one commit.
            node.start(("rewrite.commit.after", "rewrite.commit.before:2")[node.starts % 2])
            wait_until("the next kill or the end", is_over, 120)
        assert node.starts > 12
        assert shop.rows() == before
        assert shop.contacts() == [("Colleague",), (None,), (None,)]
        shop.read("customers", others(0, 60, 3))
        shop.verify("customer", "account")
    finally:
        node.kill()


def test_a_cluster_keeps_ingesting_during_an_erasure(tmp_path: pathlib.Path) -> None:
    cluster = Cluster(tmp_path, settings=["ingest.silver_commit_interval=100ms"])
    try:
        node = cluster.start().nodes[1]
        shop = Shop(node)
        shop.fill()
        shop.read("customers", [*others(0, 1_100, 3), shop.person(6), *others(1_100, 1_100)])
        node.cli("table", "rebuild", "silver.customer", "--no-wait")
        version = 10
        with ThreadPoolExecutor() as pool:
            erasure = pool.submit(shop.erase)
            while not wait([erasure], timeout=1).done:
                version += 1
                shop.read("customers", [*others(1_090, 20, version), shop.person(version)])
            erasure.result()
        assert version > 11
        counts = f"SELECT count(*), count(*) FILTER (WHERE _version = {version}) FROM customer"
        assert node.sql(counts) == [(2_201, 20)]
        shop.verify("customer", "account")
    finally:
        cluster.close()


def test_repacked_files_are_rewritten(tmp_path: pathlib.Path) -> None:
    with Node(tmp_path) as node:
        shop = Shop(node, CUSTOMERS)
        for version in range(1, 17):
            shop.read("customers", [*others(0, 4, version), shop.person(version, email=shop.email)])
        # Bronze files are repacked after an hour. The next command advances the catalog's time.
        node.stop()
        node.env = clock(7_200)
        node.start()
        node.tenant("other")
        files = 'SELECT count(*) FROM system.files GROUP BY "table"'
        wait_until("repacking", lambda: max(node.sql(files)) < (12,), 150)
        before = shop.rows()
        shop.erase()
        assert shop.rows() == before
        shop.verify("customer")


def test_a_lookup_history_keeps_the_values_of_other_people(tmp_path: pathlib.Path) -> None:
    with Node(tmp_path) as node:
        shop = Shop(node, CUSTOMERS + ACCOUNTS + TICKETS)

        def become_contact(record: dict[str, object]) -> None:
            shop.read("customers", [{"v": 1, "account": "a1", **record}])
            expected = [(record["name"],)]
            wait_until("a refresh", lambda: node.sql("SELECT contact FROM ticket") == expected)

        shop.read("accounts", [{"id": "a1"}])
        shop.read("tickets", [{"id": "t1", "account": "a1"}])
        become_contact({"id": "1", "name": "First", "spent": 1})
        become_contact(shop.person(1, email=shop.email))
        become_contact({"id": "3", "name": "Last", "spent": 2000})
        shop.erase()
        shop.verify("customer", "account", "ticket")
        history = node.sql("SELECT contact FROM ticket__history ORDER BY known_from")
        assert history == [(None,), ("First",), ("Last",), ("Last",)]
