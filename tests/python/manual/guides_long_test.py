"""Runs the examples of the guides and of the operations pages, with mock servers as sources."""

import itertools
import json
import shutil
from collections.abc import Iterator
from contextlib import closing
from pathlib import Path

import pytest
import servers
import yaml
from cluster import Cluster
from crm_test import Salesforce
from embeddings import Meanings
from exports.lineage_server import LineageServer
from lake import ROOT, Node, wait_until
from mock_provider import mock_provider
from page_examples import Terminal, blocks, path_of
from partner import Standin
from sinks_test import KEY, Pinecone
from sitemap_test import Site, html

TENANTS = itertools.count(1)
SETTINGS = ["ingest.silver_commit_interval=200ms"]


def sign_in(node: Node) -> Terminal:
    """Creates a tenant that stands for `acme`. Its slug is as long, so tables keep their layout."""
    slug = f"zz{next(TENANTS):02}"
    node.token = node.tenant(slug, ("admin", "operator", "engineer", "analyst"))
    (directory := node.source / slug).mkdir()
    terminal = Terminal.connected(node, node.token, directory)
    terminal.actual |= {f"{before}acme": before + slug for before in " @"}
    terminal.actual["/acme"] = f"/{slug}"
    return terminal


def as_administrator(node: Node, terminal: Terminal) -> Terminal:
    token = {"LAKEWRIGHT_TOKEN": (node.data / "admin.token").read_text().strip()}
    return Terminal(terminal.directory, terminal.env | token, terminal.actual)


def rows(terminal: Terminal, query: str) -> list[str]:
    return terminal.run(f'lakewright sql --output csv "{query}"').splitlines()[1:]


@pytest.fixture(scope="module")
def node(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Node]:
    service = Meanings()
    overrides = ["flight.node_query_memory_bytes=8GiB", "webhooks.allow_private=true"]
    node = Node(tmp_path_factory.mktemp("guides"), [*SETTINGS, *service.settings, *overrides])
    node.env["AWS_EC2_METADATA_DISABLED"] = "true"
    with node:
        yield node
    service.shutdown()


@pytest.fixture
def terminal(node: Node) -> Terminal:
    return sign_in(node)


@pytest.fixture(scope="module")
def sales(node: Node) -> Terminal:
    """A tenant with the example pack, for pages that do not change its rows."""
    terminal = sign_in(node)
    terminal.load_example_pack()
    return terminal


@pytest.mark.parametrize(
    "page",
    [
        "guides/clients/bi-tools",
        "guides/iceberg",
        "guides/lineage",
        "guides/sql-tables",
        "operations/access",
        "operations/erasure",
        "operations/health",
        "operations/monitoring",
        "operations/storage-tiers",
        "operations/troubleshooting",
    ],
)
def test_an_example_prints_what_its_page_shows(sales: Terminal, page: str) -> None:
    sales.check(page)


@pytest.mark.parametrize(
    "page", ["guides/dead-letters", "operations/s3-requests", "operations/sizing"]
)
def test_an_example_with_counters(sales: Terminal, page: str) -> None:
    sales.check(page, numbers_vary=True)


@pytest.mark.parametrize("page", ["checksums", "plans", "recovery"])
def test_an_example_for_administrators(node: Node, sales: Terminal, page: str) -> None:
    as_administrator(node, sales).check(f"operations/{page}", numbers_vary=True)


def test_a_view(sales: Terminal) -> None:
    sales.run(blocks("guides/views", "sh")[0])
    assert rows(sales, "SELECT * FROM open_deals") == ["Acme Inc,980.50"]


def test_invitations(terminal: Terminal) -> None:
    terminal.check("operations/sign-in", stderr=True)
    terminal.check("operations/presets", stderr=True)


def test_single_sign_on(terminal: Terminal) -> None:
    with mock_provider() as provider:
        terminal.actual["https://id.example.com"] = provider.url
        terminal.write("client.secret", "secret")
        terminal.check("operations/identity-providers")


def test_marts_and_metrics(node: Node, terminal: Terminal) -> None:
    terminal.load_example_pack()
    terminal.write("sales/marts.yaml", blocks("guides/marts", "yaml")[0])
    terminal.write("sales/marts/stage_mart.sql", blocks("guides/marts", "sql")[0])
    for page in ("marts", "metric-definitions", "metric-queries", "questions"):
        terminal.check(f"guides/{page}")
    terminal.run(blocks("guides/metric-history", "sh")[0])
    restated = "SELECT 1 FROM system.alerts WHERE kind = 'metric_restated'"
    wait_until("the month is restated", lambda: node.sql(restated), 120)
    terminal.check("guides/metric-history")


def test_an_incremental_mart(node: Node, terminal: Terminal) -> None:
    page, query = "guides/incremental-marts", "SELECT customer_id, count(*) n FROM sales GROUP BY 1"
    terminal.write("sales.csv", "id,customer_id\n" + "".join(f"{n},{n}\n" for n in range(20)))
    terminal.write("totals/entities.yaml", "pack: totals")
    terminal.write("totals/marts.yaml", blocks(page, "yaml")[0])
    terminal.write("totals/marts/customer_totals.sql", query)
    terminal.run("lakewright load sales.csv; lakewright pack load totals --pin")
    node.cli("mart", "rebuild", "customer_totals")
    terminal.run("echo 20,1 >> sales.csv; lakewright load sales.csv")
    wait_until("it is refreshed", lambda: node.sql("SELECT 1 FROM customer_totals WHERE n = 2"), 90)
    terminal.check(page)


def test_repairs_and_changes(node: Node, terminal: Terminal) -> None:
    terminal.load_example_pack()
    (file,) = (node.lake / node.json("table", "describe", "deal")["root"]).glob("year=*/*/*")
    file.unlink()
    for page in ("operations/repair", "guides/pack-changes", "concepts/runs"):
        terminal.check(page)


def test_dbt(node: Node, terminal: Terminal) -> None:
    terminal.load_example_pack()
    profile = yaml.safe_load(blocks("guides/dbt", "yaml")[0])
    profile["shop"]["outputs"]["prod"] |= node.postgres(dbname=terminal.directory.name)
    source = "sources: [{name: crm, schema: silver, tables: [{name: deal}]}]"
    terminal.write("profiles.yml", json.dumps(profile))
    terminal.write("dbt_project.yml", "{name: shop, profile: shop}")
    terminal.write("models/sources.yml", source)
    terminal.write("models/won.sql", blocks("guides/dbt", "sql")[0])
    terminal.env |= {"DBT_SEND_ANONYMOUS_USAGE_STATS": "false", "DBT_USE_COLORS": "false"}
    terminal.actual["dbt run"] = f"{ROOT}/.venv-dbt/bin/dbt run"
    terminal.check("guides/dbt")


def test_openlineage(terminal: Terminal) -> None:
    with LineageServer() as server:
        terminal.actual["https://lineage.acme.example/api/v1/lineage"] = server.url
        terminal.run(blocks("guides/openlineage", "sh")[0])
        terminal.load_example_pack()
        events = [server.of(job)[-1] for job in ("ingest.crm-export.crm_deals", "merge.deal")]
        server.shutdown()
    for event in events:
        names = (
            f"`{part['name']}`" for part in (event["job"], *event["inputs"], *event["outputs"])
        )
        assert " | ".join(names) in path_of("guides/openlineage").read_text()


def test_search_and_its_exports(node: Node, terminal: Terminal) -> None:
    terminal.check("guides/search")
    terminal.run("lakewright load tickets.csv --search subject,body --model meanings")
    with Pinecone(dimension=4) as store:
        terminal.actual["https://tickets.svc.pinecone.io"] = store.address
        terminal.write("key.txt", KEY)
        terminal.run(blocks("guides/sinks", "sh")[0])
        wait_until("it is exported", lambda: node.json("sink", "list")[0]["rows"] == 2, 90)
        terminal.check("guides/sinks")
        store.shutdown()
    terminal.env["LANCE_URI"] = node.json("lance", "publish")[0]["uri"]
    terminal.check("guides/lance")


def connected(terminal: Terminal, source: str, query: str) -> list[str]:
    """Runs the first command of a source's page, and returns the rows of the query."""
    terminal.run(blocks(f"guides/sources/{source}", "sh")[0])
    return rows(terminal, query)


def use_mock(terminal: Terminal, address: str) -> None:
    config = {**servers.KEYS, "endpoint_url": address, "sts_endpoint_url": address}
    terminal.actual["role_arn=ROLE_ARN"] = f"--config '{json.dumps(config)}'"


def test_kinesis(terminal: Terminal, kinesis: str) -> None:
    client = servers.client("kinesis", kinesis)
    client.create_stream(StreamName="clicks", ShardCount=1)
    client.get_waiter("stream_exists").wait(StreamName="clicks", WaiterConfig={"Delay": 1})
    for record in ({"id": 1, "page": "/"}, {"id": 2, "page": "/pricing"}):
        client.put_record(StreamName="clicks", Data=json.dumps(record), PartitionKey="a")
    use_mock(terminal, kinesis)
    assert connected(terminal, "kinesis", "SELECT id, page FROM clicks ORDER BY id") == [
        "1,/",
        "2,/pricing",
    ]


def test_sqs(terminal: Terminal, sqs: str) -> None:
    client = servers.client("sqs", sqs)
    url = client.create_queue(QueueName="manual")["QueueUrl"]
    client.send_message(QueueUrl=url, MessageBody='{"id": "e-1", "type": "signup"}')
    use_mock(terminal, sqs)
    terminal.actual["https://sqs.us-east-1.amazonaws.com/111111111111/events"] = url
    assert connected(terminal, "sqs", "SELECT id, type FROM events") == ["e-1,signup"]


def test_postgres(terminal: Terminal, database: servers.Database) -> None:
    url, connection = database.create()
    with connection:
        connection.execute(
            "CREATE SCHEMA sales; CREATE TABLE customer (id int PRIMARY KEY);"
            "CREATE TABLE sales.orders (id int PRIMARY KEY, total numeric(8, 2));"
            "INSERT INTO sales.orders VALUES (1, 19.90), (2, 240)"
        )
        # Other suites share the server and its users.
        connection.execute(blocks("guides/sources/postgres", "sql")[0].replace("reader", "manual"))
    shown = "postgresql://reader@db.acme.example/shop?sslmode=verify-full"
    terminal.actual[shown] = url.replace("postgres@", "manual@")
    assert connected(terminal, "postgres", "SELECT id, total FROM sales_orders ORDER BY id") == [
        "1,19.90",
        "2,240.00",
    ]
    terminal.run("lakewright connector delete shop --yes")


def test_push(terminal: Terminal) -> None:
    terminal.check("guides/sources/push")


def test_a_website(terminal: Terminal) -> None:
    with Site() as site:
        site.pages = {f"/{title}.html": html(title, "Text") for title in ("Billing", "Refunds")}
        site.pages["/sitemap.xml"] = site.map_of(*site.pages)
        terminal.actual["https://help.acme.example"] = site.address
        assert connected(terminal, "sitemap", "SELECT title FROM document ORDER BY title") == [
            "Billing",
            "Refunds",
        ]
        site.shutdown()


def test_salesforce(terminal: Terminal) -> None:
    with Salesforce() as org:
        org.put("Opportunity", "0061", 30, Name="Globex pilot", Amount=4800, StageName="Qualify")
        login = {"https://acme.my.salesforce.com": org.address, "CLIENT_ID": "app"}
        terminal.actual = login | {"SECRET": "a secret"}
        assert connected(terminal, "crm", "SELECT name, stage, amount FROM crm_deal") == [
            "Globex pilot,Qualify,4800.00"
        ]


def test_an_aws_role(node: Node, terminal: Terminal) -> None:
    with Standin() as aws:
        account, vendor = aws.told["accounts"][0], aws.told["vendor"]
        config = {
            **{key: vendor[key] for key in ("access_key_id", "secret_access_key")},
            **{key: account[key] for key in ("role_arn", "external_id")},
            **dict.fromkeys(["endpoint_url", "sts_endpoint_url"], aws.address),
        }
        options = ["--name=pc", "--kind=partner-central", "--config", json.dumps(config)]
        node.cli("connector", "create", *options)
        terminal.check("guides/sources/aws-credentials")


def test_a_new_node_and_its_copy(tmp_path: Path) -> None:
    with Node(tmp_path / "original") as node, LineageServer() as receiver:
        token = (node.data / "admin.token").read_text().strip()
        terminal = Terminal.connected(node, token, node.source)
        terminal.actual["lakewright-data"] = str(node.data)
        terminal.actual["http://127.0.0.1:9093/alerts"] = receiver.url
        terminal.check("operations/security", stderr=True, status=1)
        terminal.check("operations/network", stderr=True, status=1)
        terminal.check("operations/deployment")
        terminal.check("operations/tenants")
        node.stop()
        node.settings.append("webhooks.allow_private=true")
        node.start()
        node.cli("webhook", "create", "ops", receiver.url, token=node.tenant("shop"))
        node.stop()
        receiver.shutdown()
    shutil.copytree(node.dir, tmp_path / "copy", ignore=shutil.ignore_patterns("*.sock"))
    with Node(tmp_path / "copy") as copy:
        terminal = Terminal.connected(copy, token, copy.source)
        terminal.actual |= {"/srv/lake": str(node.lake), "/srv/copy": str(copy.lake)}
        terminal.check("operations/copies")


def test_a_cluster(tmp_path: Path) -> None:
    with closing(Cluster(tmp_path, settings=SETTINGS)) as cluster:
        for node, zone in zip(cluster.nodes, "abc", strict=True):
            node.settings.append(f"node.zone={zone}")
        first = cluster.start().nodes[0]
        terminal = sign_in(first)
        administrator = as_administrator(first, terminal)
        wait_until("all report", lambda: None not in [node["behind"] for node in cluster.status()])
        administrator.check("operations/cluster", numbers_vary=True)
        terminal.load_example_pack()
        terminal.check("operations/parallelism")
        administrator.check("operations/upgrades")
