"""A query that is cancelled, or whose time is up, leaves the node quiet, whatever its plan does."""
import threading

import psutil
import pytest

from lake import Node, wait_until

SERIES = "(SELECT value % 1000 AS k, value AS v FROM generate_series(1, 2000000))"
PLANS = {
    "equal keys of thousands of rows": f"SELECT count(*) FROM {SERIES} a JOIN {SERIES} b ON a.k = b.k",
    "equal keys, and a condition that no pair meets": f"SELECT count(*) FROM {SERIES} a JOIN {SERIES} b ON a.k = b.k AND a.v + b.v < 0",
    "every pair is compared, and none is kept": f"SELECT count(*) FROM {SERIES} a JOIN {SERIES} b ON a.v + b.v < 0",
    "every pair is kept": f"SELECT sum(a.v - b.v) FROM {SERIES} a CROSS JOIN {SERIES} b",
    "a subquery asked for each row": f"SELECT count(*) FROM {SERIES} a WHERE (SELECT count(*) FROM {SERIES} b WHERE b.v > a.v) > 5",
}


@pytest.fixture(scope="module")
def node(tmp_path_factory):
    with Node(tmp_path_factory.mktemp("ends"), ["flight.query_timeout=60s"]) as node:
        node.token = node.tenant("acme")
        yield node


def used(process):
    times = process.cpu_times()
    return times.user + times.system


def quiet_after(process):
    """The processor's seconds that a process takes until it is idle."""
    begun = used(process)
    wait_until("the node is idle", lambda: process.cpu_percent(interval=0.25) < 20, 60)
    return used(process) - begun


@pytest.mark.parametrize("plan", PLANS)
def test_a_cancelled_query_ends_its_work(node, plan):
    process = psutil.Process(node.process.pid)
    told = []
    with node.connect() as connection, connection.cursor() as cursor:

        def ask():
            try:
                cursor.execute(PLANS[plan])
                told.append(cursor.fetchall())
            except Exception as e:
                told.append(e)

        asking = threading.Thread(target=ask)
        before = used(process)
        asking.start()
        wait_until("the query computes", lambda: told or used(process) - before > 2, 60)
        assert not told, told
        cursor.adbc_cancel()
        assert quiet_after(process) < 2 * psutil.cpu_count()
        asking.join(10)
    assert isinstance(told[0], Exception), told
    with node.connect() as connection, connection.cursor() as cursor:
        cursor.execute("SELECT 1")
        assert cursor.fetchone() == (1,)


def test_a_query_whose_time_is_up_ends_its_work(node):
    process = psutil.Process(node.process.pid)
    with node.connect() as connection, connection.cursor() as cursor:
        cursor.execute("SET statement_timeout = '2s'")
        cursor.fetchall()
        with pytest.raises(Exception, match="longer than 2 s"):
            cursor.execute(PLANS["every pair is compared, and none is kept"])
            cursor.fetchall()
        assert quiet_after(process) < 2 * psutil.cpu_count()
