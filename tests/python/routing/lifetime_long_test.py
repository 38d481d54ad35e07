"""A session outlasts its node and the node's cache, and ends when it is closed."""

import threading
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from pathlib import Path

import adbc_driver_flightsql.dbapi as flight
import pyarrow as pa
import pytest
from balanced import BalancedCluster
from cluster import Cluster
from flightwire import Cookies
from lake import Node, wait_until
from listeners.clients import COMMIT, Calls
from scale.query_cluster import three_nodes

from routing.clients import DAY, TOKYO, adbc, update, value, with_cookies


def test_calls_are_forwarded_over_tls_until_their_node_stops(tmp_path: Path) -> None:
    with three_nodes(tmp_path) as cluster, ThreadPoolExecutor(2) as pool:
        first, second, home = cluster.nodes
        token, options, temporary = first.tenant("acme"), Cookies(), Cookies()
        with_cookies(home, token, options).update(TOKYO)
        temporary.kept["lakewright_session"] = "new"
        with_cookies(home, token, temporary).update("CREATE TEMP TABLE scratch AS SELECT 7 AS n")
        assert with_cookies(first, token, temporary).query("TABLE scratch") == [7]
        elsewhere = Calls(second, token)
        elsewhere.update("CREATE TABLE log (id int)")
        transaction = Calls(home, token).begin()
        elsewhere.update("INSERT INTO log VALUES (1)", transaction)

        is_over = threading.Event()

        def keep_reading() -> list[int]:
            calls, days = with_cookies(first, token, options), []
            while not is_over.wait(0.02):
                days += calls.query(DAY)
            return days + calls.query(DAY)

        reading, stopping = pool.submit(keep_reading), pool.submit(home.stop, 120)
        try:
            wait_until("the node waits", lambda: '"transaction": 1' in home.logged(), 60)
            elsewhere.update("INSERT INTO log VALUES (2)", transaction)
            elsewhere.end(transaction, COMMIT)
            stopping.result()
        finally:
            is_over.set()
        assert set(reading.result()) == {1}
        assert elsewhere.query("SELECT id FROM log ORDER BY 1") == [1, 2]
        with pytest.raises(pa.ArrowException, match="the session has expired"):
            with_cookies(first, token, temporary).query("TABLE scratch")


def test_no_limit_applies_to_sessions_that_have_only_options(tmp_path: Path) -> None:
    with Node(tmp_path) as node:
        token, jar = node.tenant("acme"), Cookies()
        calls, jars = with_cookies(node, token, jar), []
        # A node caches 1,000.
        for _ in range(1_050):
            jars.append({"lakewright_session": "new"})
            jar.kept = jars[-1]
            calls.update(TOKYO)
        jar.kept = jars[0]
        assert calls.query(DAY) == [1]


def test_a_change_that_its_node_cannot_record_is_reported(tmp_path: Path) -> None:
    with closing(Cluster(tmp_path, 2, faulty=True)) as cluster:
        leader, node = cluster.start().nodes
        with adbc(node, leader.tenant("acme")) as connection:
            value(connection, "SET timezone = 'Europe/Lisbon'")
            node.cli("cluster", "serve-without-leader", "--data-dir", str(node.data))
            cluster.proxy.tell("cut *")
            with pytest.raises(flight.Error, match="run a query to save it"):
                update(connection, TOKYO)
            assert value(connection, DAY) == 1


def test_the_command_line_explains_a_balancer_without_nodes(tmp_path: Path) -> None:
    with BalancedCluster(tmp_path) as cluster:
        for node in cluster.nodes:
            node.kill()
        cluster.balancer.wait_for(0)
        assert "no node that is ready" in cluster.front.cli("tenant", "list", check=False).stderr
