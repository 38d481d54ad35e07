"""Lineage events across outages and failover, and for the marts of a built-in pack."""

from pathlib import Path

from bundles import zero_parts
from cluster import Cluster
from lake import Node, generate, run_id, wait_until
from lineage_server import LineageServer, validate
from openlineage_test import SALES, SETTINGS, connector, load_pack
from stores import KEY, SECRET, Moto


def test_queued_events_survive_the_loss_of_the_sending_node(tmp_path: Path) -> None:
    server = LineageServer()
    cluster = Cluster(tmp_path, settings=["webhooks.allow_private=true"])
    try:
        cluster.start()
        cluster.setup()
        node, server.status = cluster.any(), 503
        node.cli("webhook", "create", "graph", server.url, "--format", "openlineage")
        generate(node.source / "1.ndjson", 5)
        run = node.settled(node.run())["id"]
        wait_until("an attempt fails", lambda: node.json("webhook", "list")[0]["attempts"])
        (sender,) = [
            n
            for n in cluster.nodes
            if "webhook delivery failed" in (n.dir / "node.log").read_text()
        ]
        sender.kill()
        server.status = 201
        events = server.of("ingest.opps.opportunity", run=run)
        assert list(dict.fromkeys(e["eventType"] for e in events)) == ["START", "COMPLETE"]
    finally:
        cluster.close()
        server.shutdown()


def test_built_in_marts_refer_to_existing_columns(tmp_path: Path) -> None:
    server, node = LineageServer(), Node(tmp_path, settings=SETTINGS)
    node.start()
    try:
        node.setup()
        node.cli("webhook", "create", "graph", server.url, "--format", "openlineage")
        generate(node.source / "1.ndjson", 20)
        node.settled(node.run())
        for mart in node.json("mart", "list"):
            node.cli("mart", "rebuild", mart["name"])
        node.cli("webhook", "test", "graph")
        server.of("test")
        builds = {e["job"]["name"]: e for e in server.events if "sql" in e["job"]["facets"]}
        assert len(builds) >= len(node.json("mart", "list")) > 0
        for name, event in builds.items():
            validate(event)
            facets = event["outputs"][0]["facets"]
            fields = facets["columnLineage"]["fields"]
            assert fields and set(fields) <= {f["name"] for f in facets["schema"]["fields"]}, name
            read = {origin["name"] for field in fields.values() for origin in field["inputFields"]}
            assert read <= {table["name"] for table in event["inputs"]}, name
    finally:
        node.kill()
        server.shutdown()


def test_glue_names_replays_views_and_failed_runs(tmp_path: Path, moto: Moto) -> None:
    glue = [
        "glue.enabled=true",
        f"glue.endpoint=http://127.0.0.1:{moto.port}",
        "glue.catalog_id=123456789012",
        f"glue.access_key_id={KEY}",
        f"glue.secret_access_key={SECRET}",
    ]
    server, node = (
        LineageServer(),
        Node(tmp_path, settings=[*SETTINGS, *glue, "restart.max_restarts=1"]),
    )
    node.start()
    try:
        node.token = node.tenant("acme")
        node.cli("webhook", "create", "graph", server.url, "--format", "openlineage")
        load_pack(node, {})
        connector(node, "till", "sales", SALES)
        run = node.settled(node.run(connector="till"))["id"]
        (link,) = server.of("merge.sale")[-1]["outputs"][0]["facets"]["symlinks"]["identifiers"]
        assert link["namespace"] == "arn:aws:glue:us-east-1:123456789012"
        assert link["name"] == "table/lakewright_acme_silver/sale"

        node.cli("sql", "CREATE VIEW amounts AS SELECT amount AS a FROM sale")
        node.cli("sql", "CREATE MATERIALIZED VIEW stored AS SELECT a AS b FROM amounts")
        fields = server.of("mart.gold.stored")[-1]["outputs"][0]["facets"]["columnLineage"][
            "fields"
        ]
        assert [f["field"] for f in fields["b"]["inputFields"]] == ["amount"]

        node.cli("deadletter", "replay", "--run", run)
        assert server.of("replay.till.sales")[-1]["outputs"] == []

        # Unreadable quality results neither block the queue nor count as passed rules.
        earlier = set(node.lake.rglob("*.bundle"))
        connector(node, "feed", "sales", [{"id": "s4", "buyer": "b1", "total": 0}])
        run = run_id(node.cli("run", "start", "feed", "--mode", "streaming").stdout)
        wait_until("it is merged", lambda: node.sql("SELECT 1 FROM sale WHERE id = 's4'"))
        for file in set(node.lake.rglob("*.bundle")) - earlier:
            zero_parts(file, "data_quality_results")
        node.cli("run", "cancel", run)
        read = server.of("merge.sale", "ABORT")[-1]["inputs"][0]["inputFacets"]
        (assertion,) = read["dataQualityAssertions"]["assertions"]
        assert assertion["assertion"] == "no_dead_letters"

        connector(node, "gone", "clicks", SALES)
        node.cli("run", "start", "gone", "--mode", "streaming")
        server.of("ingest.gone.clicks", "RUNNING")
        node.kill()
        node.settings.append(f"sources.directories={node.source / 'till'}")
        node.start()
        assert server.of("ingest.gone.clicks", "FAIL")[-1]["run"]["facets"]["errorMessage"][
            "message"
        ]
    finally:
        node.kill()
        server.shutdown()
