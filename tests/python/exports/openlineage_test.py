"""OpenLineage events for runs and marts."""

import copy
import json
from collections.abc import Iterator

import pytest
from jsonschema import ValidationError
from lake import Node, run_id, wait_until
from lineage_server import Event, LineageServer, validate

ENTITIES = """
pack: shop
entities:
  - name: Buyer
    table: buyer
    streams: [buyers]
    key: {path: $.id}
    fields:
      - {name: id, type: string, from: $.id}
      - {name: city, type: string, from: $.city}
  - name: Sale
    table: sale
    streams: [sales]
    key: {path: $.id}
    lookups:
      - {name: who, steps: [{table: buyer, on: {id: buyer}}]}
    fields:
      - {name: id, type: string, from: $.id}
      - {name: buyer, type: string, from: $.buyer}
      - {name: amount, type: int64, from: $.total}
      - {name: town, type: string, lookup: who.city}
    rules:
      - {name: has_buyer, type: schema, required: [buyer]}
      - {name: positive, type: business, field: amount, is: "> 0"}
      - {name: plausible, type: business, field: amount, is: "< 1000"}
"""
SALES = [
    {"id": "s1", "buyer": "b1", "total": 5},
    {"id": "s2", "buyer": "b1", "total": 0},
    {"id": "s3", "total": 7},
]
# The query of each mart, and the origins of its columns. `*` stands for the whole table.
MARTS = {
    "joined": (
        "SELECT b.city, sum(s.amount) AS total, 1 AS one FROM sale s "
        "JOIN buyer b ON b.id = s.buyer WHERE s.id <> 'x' GROUP BY b.city",
        {
            "city": "buyer.city:IDENTITY",
            "total": "sale.amount:AGGREGATION",
            "*": "buyer.city:GROUP_BY buyer.id:JOIN sale.buyer:JOIN sale.id:FILTER",
        },
    ),
    "chained": (
        "SELECT total * 2 AS twice FROM gold.joined",
        {"twice": "joined.total:TRANSFORMATION"},
    ),
    "united": (
        "WITH u AS (SELECT id AS a FROM sale UNION SELECT city FROM buyer) SELECT a AS b FROM u",
        {"b": "buyer.city:IDENTITY sale.id:IDENTITY"},
    ),
    "reduced": (
        "SELECT id FROM sale EXCEPT SELECT id FROM buyer",
        {"id": "sale.id:IDENTITY", "*": "buyer.id:JOIN sale.id:JOIN"},
    ),
    "ranked": (
        "SELECT max(amount) OVER (PARTITION BY buyer) AS top, "
        "CASE WHEN amount > 1 THEN id END AS large FROM sale",
        {
            "top": "sale.amount:AGGREGATION sale.buyer:WINDOW",
            "large": "sale.amount:CONDITIONAL sale.id:TRANSFORMATION",
        },
    ),
    "nested": (
        "SELECT (SELECT max(amount) FROM sale s WHERE s.buyer = b.id) AS top FROM buyer b",
        {"top": "buyer.id:FILTER sale.amount:AGGREGATION sale.buyer:FILTER"},
    ),
    "rolled": (
        "SELECT buyer, min(amount) AS low FROM sale GROUP BY ROLLUP (buyer)",
        {
            "buyer": "sale.buyer:IDENTITY",
            "low": "sale.amount:AGGREGATION",
            "*": "sale.buyer:GROUP_BY",
        },
    ),
    "swapped": (
        "WITH RECURSIVE r AS (SELECT id AS a, city AS b, 1 AS n FROM buyer "
        "UNION ALL SELECT b, a, n + 1 FROM r WHERE n < 2) SELECT a FROM r",
        {"a": "buyer.city:IDENTITY buyer.id:IDENTITY"},
    ),
    "split": (
        "SELECT id, unnest(string_to_array(city, ' ')) AS word FROM buyer",
        {"id": "buyer.id:IDENTITY", "word": "buyer.city:TRANSFORMATION"},
    ),
}
FAILING = "SELECT 10 / amount AS share FROM sale"
SETTINGS = [
    "webhooks.allow_private=true",
    "webhooks.lineage_progress_every=1s",
    "ingest.silver_commit_interval=200ms",
]


def connector(node: Node, name: str, stream: str, records: list[Event]) -> None:
    (folder := node.source / name).mkdir()
    (folder / "1.ndjson").write_text("".join(json.dumps(record) + "\n" for record in records))
    config = json.dumps({"url": str(folder), "stream": stream})
    node.cli("connector", "create", "--name", name, "--kind", "files", "--config", config)


def load_pack(node: Node, queries: dict[str, str]) -> None:
    (pack := node.dir / "pack").mkdir()
    (pack / "entities.yaml").write_text(ENTITIES)
    marts = [
        {"name": name, "sql": f"{name}.sql", "description": name, "debounce_seconds": 0}
        for name in queries
    ]
    (pack / "marts.yaml").write_text(json.dumps({"marts": marts}))
    for name, sql in queries.items():
        (pack / f"{name}.sql").write_text(sql)
    node.cli("pack", "load", str(pack), "--pin")


@pytest.fixture(scope="module")
def server() -> Iterator[LineageServer]:
    server = LineageServer()
    yield server
    server.shutdown()


@pytest.fixture(scope="module", autouse=True)
def node(tmp_path_factory: pytest.TempPathFactory, server: LineageServer) -> Iterator[Node]:
    with Node(tmp_path_factory.mktemp("lineage"), settings=SETTINGS) as node:
        node.token = node.tenant("acme")
        (key := node.dir / "key").write_text("sesame\n")
        flags = ["--format", "openlineage", "--api-key-file", str(key)]
        assert "sesame" not in node.cli("webhook", "create", "graph", server.url, *flags).stdout
        load_pack(node, {name: sql for name, (sql, _) in MARTS.items()} | {"failing": FAILING})
        connector(node, "crm", "buyers", [{"id": "b1", "city": "New Town"}])
        connector(node, "till", "sales", SALES)
        for run in [node.run(connector="crm"), node.run(connector="till")]:
            node.settled(run)
        yield node


def names(datasets: list[Event]) -> list[str]:
    return [dataset["name"] for dataset in datasets]


def origins(event: Event) -> dict[str, str]:
    facet = event["outputs"][0]["facets"]["columnLineage"]
    columns = {name: field["inputFields"] for name, field in facet["fields"].items()}
    return {
        name: " ".join(
            f"{field['name'].split('.')[1]}.{field['field']}:{step['subtype']}"
            for field in fields
            for step in field["transformations"]
        )
        for name, fields in (columns | {"*": facet["dataset"]}).items()
        if fields
    }


def test_a_run_reports_its_source_and_bronze_table(node: Node, server: LineageServer) -> None:
    start, *_, end = server.of("ingest.till.sales")
    assert (start["eventType"], end["eventType"]) == ("START", "COMPLETE")
    assert node.get_run(end["run"]["runId"])["read"] == 3
    assert end["job"]["namespace"].startswith("lakewright://")
    assert end["job"]["namespace"].endswith("/acme")
    assert names(end["inputs"] + end["outputs"]) == ["source.till.sales", "bronze.files_sales"]
    assert end["outputs"][0]["outputFacets"]["outputStatistics"]["rowCount"] == 3
    assert set(end["outputs"][0]["facets"]) == {"schema", "storage", "catalog", "version"}
    assert server.authorization == "Bearer sesame"


def test_a_merge_reports_rules_and_columns(server: LineageServer) -> None:
    start, *_, end = server.of("merge.sale")
    parent = server.of("ingest.till.sales")[0]
    assert start["run"]["facets"]["parent"]["run"]["runId"] == parent["run"]["runId"]
    assert names(end["inputs"]) == ["bronze.files_sales", "silver.buyer"]
    read, output = end["inputs"][0]["inputFacets"], end["outputs"][0]
    passed = {a["assertion"]: a["success"] for a in read["dataQualityAssertions"]["assertions"]}
    assert passed == {
        "has_buyer": False,
        "positive": False,
        "plausible": True,
        "no_dead_letters": False,
    }
    assert read["dataQualityMetrics"]["rowCount"] == read["inputStatistics"]["rowCount"] == 3
    assert output["outputFacets"]["outputStatistics"]["rowCount"] == 2
    assert origins(end)["town"] == "files_sales.payload:JOIN buyer.city:IDENTITY buyer.id:JOIN"
    amount = output["facets"]["columnLineage"]["fields"]["amount"]
    assert (amount["transformationType"], amount["transformationDescription"]) == (
        "TRANSFORMATION",
        "$.total",
    )
    assert {f["name"]: f["type"] for f in output["facets"]["schema"]["fields"]}[
        "amount"
    ] == "bigint"


@pytest.mark.parametrize("name", MARTS)
def test_a_build_reports_column_lineage(server: LineageServer, name: str) -> None:
    start, end = server.of(f"mart.gold.{name}")
    assert start["eventType"] == "START" and start["eventTime"] < end["eventTime"]
    assert (end["job"]["facets"]["sql"]["query"], origins(end)) == MARTS[name]
    tables = {origin.split(".")[0] for origin in " ".join(MARTS[name][1].values()).split()}
    assert {table.split(".")[1] for table in names(end["inputs"])} == tables
    assert end["outputs"][0]["facets"]["lifecycleStateChange"]["lifecycleStateChange"] == "CREATE"


def test_a_failed_build_reports_only_the_code_of_its_error(server: LineageServer) -> None:
    _, end = server.of("mart.gold.failing", "FAIL")
    message = end["run"]["facets"]["errorMessage"]["message"]
    assert message.startswith("InvalidArgument") and "zero" not in message
    assert names(end["inputs"]) == ["silver.sale"]


def test_a_stream_reports_sums_until_it_is_cancelled(node: Node, server: LineageServer) -> None:
    connector(node, "feed", "buyers", [{"id": "b2"}, {"id": "b3"}])
    run = run_id(node.cli("run", "start", "feed", "--mode", "streaming").stdout)

    def read() -> int:
        last = server.of("ingest.feed.buyers", "RUNNING")[-1]
        return last["inputs"][0]["inputFacets"]["inputStatistics"]["rowCount"]

    wait_until("the progress is reported", lambda: read() == 2)
    node.cli("run", "cancel", run)
    end = server.of("ingest.feed.buyers", "ABORT", run)[-1]
    assert end["eventType"] == "ABORT"
    assert end["job"]["facets"]["jobType"]["processingType"] == "STREAMING"


def test_a_rejected_event_does_not_block_later_ones(node: Node, server: LineageServer) -> None:
    token, globex_server = node.tenant("globex"), LineageServer()
    globex_server.status = 422
    node.cli(
        "webhook", "create", "graph", globex_server.url, "--format", "openlineage", token=token
    )
    node.cli("webhook", "test", "graph", token=token)
    wait_until("it is dropped", lambda: node.json("webhook", "list", token=token)[0]["given_up"])
    wait_until(
        "the alert", lambda: "lineage_dropped" in str(node.json("quality", "alerts", token=token))
    )
    globex_server.status = 201
    node.cli("webhook", "test", "graph", token=token)
    assert globex_server.of("test") == globex_server.events and globex_server.authorization is None
    assert "globex" not in json.dumps(server.events)
    globex_server.shutdown()


def test_a_test_event_reaches_only_its_server(node: Node) -> None:
    token, servers = node.tenant("initech"), {"first": LineageServer(), "second": LineageServer()}
    for name, server in servers.items():
        node.cli("webhook", "create", name, server.url, "--format", "openlineage", token=token)
    for name, server in servers.items():
        node.cli("webhook", "test", name, token=token)
        server.of("test")
    tested = [{event["run"]["runId"] for event in server.events} for server in servers.values()]
    assert list(map(len, tested)) == [1, 1] and tested[0] != tested[1]
    for server in servers.values():
        server.shutdown()


def test_options_of_the_other_format_are_refused(node: Node, server: LineageServer) -> None:
    for flags in (
        ["--format", "openlineage", "--kind", "x"],
        ["--api-key-file", str(node.dir / "key")],
    ):
        done = node.cli("webhook", "create", "other", server.url, *flags, check=False)
        assert "the format openlineage" in done.stderr


@pytest.mark.parametrize(("facet", "key"), [("columnLineage", "fields"), ("catalog", "name")])
def test_validation_notices_a_missing_property(server: LineageServer, facet: str, key: str) -> None:
    event = copy.deepcopy(server.of("merge.sale")[-1])
    del event["outputs"][0]["facets"][facet][key]
    with pytest.raises((ValidationError, TypeError)):
        validate(event)
