"""Metrics of failing sources, of time passing, and of a cluster that loses its leader."""

import contextlib
import subprocess
from pathlib import Path

from cluster import Cluster
from lake import Node, clock, run_id, wait_until
from monitoring.prometheus import QUERIES, RULES, expand, scraping
from monitoring.scraped import Shop, expect, scrape
from partner_central_test import connect, standin


def test_a_failure_is_reported_until_its_own_stream_recovers(acme: Node) -> None:
    failed = 'run_failed_at{tenant="acme",connector="pc"}'
    runs = 'runs_total{{tenant="acme",connector="pc",status="{}"}}'.format
    with standin(generate=2) as source:
        connect(acme, source, streams=["opportunity", "solution"])
        fault = {"kind": "denied", "operation": "ListSolutions", "rate": 1}
        source.control("POST", "faults", {"seed": 1, "rules": [fault]})
        start = ["run", "start", "--tenant", "acme", "pc", "--follow", "--stream"]
        acme.cli(*start, "solution", check=False)
        acme.cli(*start, "opportunity")
        assert failed in expect(acme, {runs("failed"): 1, runs("succeeded"): 1})
        source.control("DELETE", "faults")
        acme.cli(*start, "solution")
        expect(acme, {failed: None, runs("failed"): 1, runs("succeeded"): 2})


def test_an_exhausted_quota_and_its_waiting_run_are_reported(acme: Node) -> None:
    waiting = 'run_waiting_seconds{tenant="acme",connector="pc"}'
    with standin(generate=200) as source:
        connect(acme, source, reads_per_day=100)
        run = acme.run(connector="pc")
        samples = wait_until("the run waits", lambda: waiting in (s := scrape(acme)) and s, 120)
        quota = {name.partition("{")[0]: value for name, value in samples.items()}
        assert 80 <= quota["source_quota_used"] <= quota["source_quota_limit"] == 100
        acme.cli("run", "cancel", "--tenant", "acme", run)
        expect(acme, {waiting: None})


def test_a_connector_is_reported_while_it_is_broken(node: Node) -> None:
    shop = Shop(node, "acme")
    shop.cli("run", "start", "items", "--mode", "streaming")
    (shop.source / "_delta_log").mkdir()  # a Delta table is a permanent error
    (shop.source / "part.ndjson").write_text("{}\n")
    expect(node, {shop.connector("connector_broken"): 1})
    (shop.source / "part.ndjson").unlink()
    shop.cli("connector", "clear-broken", "items")
    assert shop.connector("run_failed_at") in expect(node, {shop.connector("connector_broken"): 0})
    shop.cli("run", "start", "items", "--mode", "streaming")
    expect(node, {shop.connector("run_failed_at"): None})


def test_ages_and_missed_starts_after_three_hours(node: Node) -> None:
    shop = Shop(node, "acme")
    shop.load({"id": "a", "code": "x"})
    # The open run blocks the schedule.
    run = run_id(shop.cli("run", "start", "items", "--mode", "streaming"))
    shop.cli("schedule", "set", "items", "0 * * * *")
    node.kill()
    node.env = clock(3 * 3600)
    node.start()
    samples = expect(node, {shop.series("alerts_active", kind="freshness"): 1})
    assert 3 <= samples[shop.table("table_age_seconds")] / 3600 < 4
    assert 2 <= samples[shop.connector("schedule_overdue_seconds")] / 3600 < 4
    shop.cli("run", "cancel", run)
    cancelled = shop.connector("runs_total", status="cancelled")
    samples = expect(node, {cancelled: 1, shop.connector("schedule_overdue_seconds"): 0})
    assert samples[shop.connector("schedule_missed_total")] in (2, 3)


def test_the_dashboard_shows_certificate_expiry(tmp_path: Path) -> None:
    node = Node(
        tmp_path, [f"tls.cert={tmp_path}/ca/node-1.pem", f"tls.key={tmp_path}/ca/node-1.key"]
    )
    for args in (["init-ca", "ca"], ["issue", "ca", "--node", "1", "--address", "localhost"]):
        subprocess.run([node.binary, "cluster", *args], cwd=tmp_path, check=True)
    node.start()
    try:
        with scraping(tmp_path, node) as query:
            panel = expand(dict(QUERIES)["Certificate days left"])
            (days,) = wait_until("the panel has data", lambda: query(panel), 60)
            assert float(days["value"][1]) > 14
    finally:
        node.kill()


def test_one_node_reports_each_tenant_before_and_after_the_leader_fails(tmp_path: Path) -> None:
    with contextlib.closing(Cluster(tmp_path)) as cluster:
        leader, shops = cluster.start().leader(), []

        def reporters(shop: Shop) -> list[Node]:
            series = shop.table("open_dead_letters")
            return [
                node for node in cluster.nodes if node.alive() and scrape(node).get(series) == 1
            ]

        # Homes depend on random tenant IDs.
        while len(shops) < 2 or reporters(shops[-1]) != [leader]:
            shops.append(Shop(leader, f"shop{len(shops)}"))
            shops[-1].load({"id": "a", "code": "x"}, {"code": "y"})
            wait_until("one node reports the tenant", lambda: len(reporters(shops[-1])) == 1, 60)
        with scraping(tmp_path, *cluster.nodes) as query:
            panels = {title: expand(text) for title, text in QUERIES}
            wait_until("lag is shown", lambda: query(panels["Replication lag in entries"]), 60)
            leader.kill()
            wait_until("the tenants move", lambda: all(len(reporters(s)) == 1 for s in shops), 120)
            (home,) = reporters(shops[-1])
            assert scrape(home)[shops[-1].connector("runs_total", status="succeeded")] == 0
            expected = {"Nodes down": 1, "Dead nodes": 1, "Open dead letters": len(shops)}

            def shown() -> dict[str, float]:
                return {t: float(row["value"][1]) for t in expected for row in query(panels[t])}

            wait_until("the dashboard shows the failure", lambda: shown() == expected, 60)
            # Vector matching must also work with several instances.
            for expression in [*panels.values(), *(rule["expr"] for rule in RULES.values())]:
                query(expression)
            wait_until("the rule is met", lambda: query(RULES["LakewrightNodeDead"]["expr"]), 60)
