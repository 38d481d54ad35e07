"""The metrics of a running node, and the dashboard's queries over them."""

import contextlib
import re
import resource
import shutil
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import adbc_driver_flightsql.dbapi as flight
import pytest
from lake import Node, wait_until
from monitoring.prometheus import DASHBOARD, QUERIES, RULES, expand, scraping
from monitoring.scraped import Shop, administer, expect, scrape
from partner_central_test import connect, standin

# scrape_long_test.py covers these panels.
NEED_TLS_OR_A_CLUSTER = {"Certificate days left", "Replication lag in entries"}


@pytest.fixture(scope="module")
def node(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Node]:
    limits = ["flight.max_queries=2", "flight.max_queued_queries=0", "flight.max_idle_cursors=0"]
    settings = ["ingest.silver_commit_interval=200ms", *limits]
    with Node(tmp_path_factory.mktemp("scrape"), settings) as node:
        yield node


def test_process_metrics_agree_with_the_operating_system(node: Node) -> None:
    samples = scrape(node)
    assert (
        samples["process_max_fds"] == resource.prlimit(node.process.pid, resource.RLIMIT_NOFILE)[0]
    )
    assert 3 < samples["process_open_fds"] < samples["process_max_fds"]
    assert 0 < samples["process_resident_memory_bytes"] < samples["memory_limit_bytes"]
    assert 0 < samples["disk_free_bytes"] < samples["disk_size_bytes"]
    assert samples["disk_size_bytes"] == shutil.disk_usage(node.data).total
    assert samples[f'build_info{{version="{node.json("status")["version"]}"}}'] == 1


def test_gauges_survive_a_restart_and_end_with_their_objects(node: Node) -> None:
    shop, other = Shop(node, "shop"), Shop(node, "other")
    succeeded = shop.connector("runs_total", status="succeeded")
    last_success = shop.connector("run_succeeded_at")
    expect(node, {succeeded: 0, last_success: None, shop.table("table_age_seconds"): None})

    # The repeated code violates the mart's grain.
    shop.load({"id": "a", "code": "x"}, {"id": "b", "code": "x"}, {"code": "y"}, {"code": "z"}, 7)
    gauges = {
        shop.table("open_dead_letters"): 3,
        shop.table("quality_score"): 0.4,
        shop.table("table_max_age_seconds"): 3600,
        shop.mart("mart_failed"): 1,
        other.connector("connector_broken"): 0,
        other.table("open_dead_letters"): None,
        "metrics_incomplete_tenants": 0,
    }
    counters = {
        succeeded: 1,
        shop.connector("rejected_records_total", reason="schema"): 2,
        shop.connector("rejected_records_total", reason="parse"): 1,
        shop.connector("rejected_records_total", reason="oversize"): 0,
        shop.series("alerts_total", kind="mart_failed"): 1,
    }
    before = expect(node, gauges | counters)

    node.kill()
    node.start()
    expect(node, gauges | {succeeded: 0, last_success: before[last_success]})
    shop.load({"id": "b", "code": "y"})
    shop.cli("mart", "rebuild", "codes")
    expect(node, {succeeded: 1, shop.mart("mart_failed"): 0, shop.mart("mart_stale"): 0})
    shop.cli("run", "start", "items", "--follow")
    after = expect(node, {succeeded: 2, shop.table("quality_score"): 1})
    assert after[last_success] > before[last_success]

    other.cli("connector", "delete", "items", "--yes")
    administer(node, "tenant", "suspend", "shop")
    expect(node, {succeeded: None, other.connector("connector_broken"): None})
    administer(node, "tenant", "delete", "shop", "--yes")
    assert not [series for series in scrape(node) if 'tenant="shop"' in series]


def test_idle_and_refused_queries_are_counted(node: Node) -> None:
    token = node.tenant("busy")
    running, refused = 'queries_running{tenant="busy"}', 'queries_refused_total{tenant="busy"}'
    idle = 'queries_idle{tenant="busy"}'
    with contextlib.ExitStack() as stack:
        for _ in range(2):
            cursor = stack.enter_context(stack.enter_context(node.connect(token)).cursor())
            cursor.execute("SELECT * FROM generate_series(1, 1000000000000)")
        expect(node, {running: 0, idle: 2, refused: 0, "queries_limit": 2})
        with pytest.raises(flight.Error, match="concurrent queries"):
            node.sql("SELECT 1", token)
    expect(node, {running: 0, idle: 0, refused: 1})


def test_every_dashboard_query_has_data(node: Node, tmp_path: Path) -> None:
    with scraping(tmp_path, node) as query, standin(generate=2) as source:
        shop = Shop(node, "acme")
        shop.load({"id": "a", "code": "x"})
        # A load of only rejected records raises an alert.
        shop.load({"code": "y"})
        shop.cli("schedule", "set", "items", "0 0 29 2 *")
        connect(node, source)
        shop.cli("run", "start", "pc", "--follow")
        node.sql("SELECT * FROM item")
        administer(node, "backup", "create")
        administer(node, "tenant", "storage", "acme")

        # A scrape that times out hides the node's series until the next one succeeds.
        def series(expression: str) -> list[dict[str, Any]]:
            return wait_until(f"{expression} has data", lambda: query(expression), 60)

        for title, text in QUERIES:
            check = query if title in NEED_TLS_OR_A_CLUSTER else series
            check(expand(text, "acme"))
        for variable in DASHBOARD["templating"]["list"][1:]:
            selector, label = re.findall(r"label_values\((.*), (\w+)\)", variable["query"])[0]
            assert label in series(expand(selector))[0]["metric"]
        expected = {"DeadLettersGrowing", "QualityLow", "TenantAlert"}

        def met() -> set[str]:
            names = {
                name.removeprefix("Lakewright") for name in RULES if query(RULES[name]["expr"])
            }
            # These depend on the machine.
            return names - {"DiskLow", "CatalogSlow", "NodeDown"}

        wait_until(f"only the conditions of {expected} are met", lambda: met() == expected, 60)
