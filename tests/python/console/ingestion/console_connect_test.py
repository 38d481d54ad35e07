"""A source is connected from an empty tenant, in the browser or with one command, and repaired."""

import json
import re
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path

import pytest
import servers
from console_review import review
from console_setup import pin_builtin
from console_site import Site, Visit, axe
from ingestion_pages import words
from lake import ROOT, Node, free_ports
from outbound.company import Account, issue_certificates, running, server_tls
from partner import Standin
from playwright.sync_api import Page, expect
from stores import Moto

sys.path.insert(0, str(ROOT / "tests" / "standin"))
import hubspot
import marketplace

NODE_ROLE = "arn:aws:iam::222222222222:role/lakewright-node"
FEED = "seller/ProductFeed_V1/data.csv"


@pytest.fixture(scope="module")
def certs(tmp_path_factory: pytest.TempPathFactory) -> Path:
    return issue_certificates(tmp_path_factory.mktemp("ca") / "certs")


@pytest.fixture(scope="module")
def bucket(moto: Moto, certs: Path) -> Iterator[Account]:
    with running(Account(moto.port, server_tls(certs))) as server:
        yield server


@pytest.fixture(scope="module")
def shop() -> Iterator[marketplace.Marketplace]:
    with marketplace.shop() as server:
        server.credential = "ASIA"
        yield server


@pytest.fixture(scope="module")
def partner() -> Iterator[Standin]:
    with Standin(generate=8, reads_per_second=0, port=free_ports(1)[0]) as server:
        yield server


@pytest.fixture(scope="module")
def site(
    tmp_path_factory: pytest.TempPathFactory,
    certs: Path,
    bucket: Account,
    shop: marketplace.Marketplace,
    partner: Standin,
) -> Iterator[Site]:
    """A node whose default AWS endpoints are the mock servers."""
    settings = [
        "ingest.silver_commit_interval=200ms",
        f"network.ca={certs / 'ca.pem'}",
        f"sources.node_role_arn={NODE_ROLE}",
    ]
    node = Node(tmp_path_factory.mktemp("connect"), settings)
    node.env = {
        "AWS_EC2_METADATA_DISABLED": "true",
        "AWS_ACCESS_KEY_ID": partner.told["vendor"]["access_key_id"],
        "AWS_SECRET_ACCESS_KEY": partner.told["vendor"]["secret_access_key"],
        "AWS_ENDPOINT_URL": shop.address,
        "AWS_ENDPOINT_URL_S3": bucket.url,
        "AWS_ENDPOINT_URL_STS": partner.address,
        "AWS_ENDPOINT_URL_PARTNERCENTRAL_SELLING": partner.address,
    }
    with node:
        yield Site(node)


def press(page: Page, name: str) -> None:
    page.get_by_role("button", name=name).click(timeout=180_000)


def test_a_seller_connects_aws(
    site: Site,
    visit: Visit,
    partner: Standin,
    shop: marketplace.Marketplace,
    bucket: Account,
    sqs: str,
) -> None:
    feed = b"product_id,title,update_date\np1,Claims,2026-01-01T00:00:00Z\n"
    servers.client("s3", sqs).put_object(Bucket="lake", Key=FEED, Body=feed)
    token = site.tenant("seller")
    page = visit(token)
    page.goto(site.url + "/connectors")
    page.get_by_role("link", name="New connector").first.click()
    page.get_by_role("link", name="AWS seller account").click()
    page.get_by_label("Data feed bucket").fill("lake/seller")
    with page.expect_download() as download:
        press(page, "Download CloudFormation template")
    template = json.loads(download.value.path().read_text())
    role = template["Resources"]["Reader"]["Properties"]
    (trust,) = role["AssumeRolePolicyDocument"]["Statement"]
    external_id = trust["Condition"]["StringEquals"]["sts:ExternalId"]
    assert template["Parameters"]["NodeRoleArn"]["Default"] == NODE_ROLE
    expect(page.get_by_label("External ID")).to_have_value(external_id)
    press(page, "Show the policies")
    policy = json.loads(page.get_by_label("Permissions").input_value())
    assert policy == role["Policies"][0]["PolicyDocument"]
    review(page, "form")
    assert axe(page) == []

    # The seller creates the role, and at first something denies four of its permissions.
    partner.kill()
    partner.args += ["--external-id", external_id]
    partner.start()
    denials = [{"kind": "denied", "operation": op} for op in ("ListSolutions", "GetOpportunity")]
    partner.control("POST", "faults", {"rules": denials})
    shop.refused["SearchAgreements"] = "AccessDeniedException"
    bucket.denied_paths.add(f"/lake/{FEED}")
    page.get_by_label("Role ARN").fill(partner.told["accounts"][0]["role_arn"])
    press(page, "Test and connect")
    missing = [
        "partnercentral:GetOpportunity, partnercentral:ListSolutions",
        "SearchAgreements",
        "s3:GetObject",
    ]
    expect(page.locator(".notice.bad")).to_contain_text(missing)
    review(page, "denied")
    assert site.node.json("run", "list", token=token) == []

    partner.control("DELETE", "faults")
    shop.refused.clear()
    bucket.denied_paths.clear()
    press(page, "Test and connect")
    expect(page.get_by_role("heading", name="Your data is ready")).to_be_visible(timeout=240_000)
    review(page, "progress")
    tables = ("partner_central_opportunity", "subscription", "feed_product")
    counts = [site.node.sql(f"SELECT count(*) FROM {table}", token)[0][0] for table in tables]
    assert counts == [len(partner.truth("opportunity")), 2, 1]
    assert [s["cron"] for s in site.node.json("schedule", "list", token=token)] == ["0 * * * *"] * 3
    allowed = {action for statement in policy["Statement"] for action in statement["Action"]}
    called = {f"aws-marketplace:{operation}" for operation, _ in shop.calls}
    called |= {f"partnercentral:{operation}" for operation in partner.stats()["calls_by_operation"]}
    called -= {"partnercentral:AssumeRole", "partnercentral:GetCallerIdentity"}
    assert allowed == called | {"s3:ListBucket", "s3:GetObject", "kms:Decrypt"}
    press(page, "See your numbers")
    expect(page.get_by_text("open pipeline").first).to_be_visible()
    review(page, "home")


def test_a_denied_source_is_one_problem_until_a_retry_succeeds(
    site: Site, visit: Visit, partner: Standin
) -> None:
    page = visit(site.tenant("denied"))
    pin_builtin(page, "aws-partner")
    page.goto("/new-connector?kind=partner_central")
    page.get_by_label("Connector name").fill("aws")
    page.get_by_text("Use access keys", exact=True).click()
    for key in ("access_key_id", "secret_access_key"):
        page.fill(f"[name={key}]", partner.told["accounts"][0][key])
    press(page, "Create connector only")
    page.wait_for_url("**/connectors/aws*")
    partner.control("POST", "faults", {"rules": [{"kind": "denied", "operation": "*", "rate": 1}]})
    with page.expect_navigation():
        press(page, "Start run")
    page.goto("/")
    latest, problems = page.locator("#latest .badge"), page.locator("#attention li")
    expect(latest.first).to_be_visible()
    expect(latest.filter(has_not_text="Failed")).to_have_count(0)
    page.goto("/connectors")
    expect(page.locator("main .badge.bad")).to_have_count(1)
    page.goto("/")
    expect(problems).to_have_count(1)
    expect(problems).to_contain_text("not authorized")
    review(page, "failure")

    partner.control("DELETE", "faults")
    with page.expect_navigation():
        press(page, "Retry")
    expect(latest.filter(has_text=re.compile("Running|Settling"))).to_have_count(0)
    expect(latest.first).to_have_text("Succeeded")
    expect(problems).to_contain_text("Nothing needs attention")


def test_postgresql_tables_are_picked(site: Site, visit: Visit, database: servers.Database) -> None:
    url, connection = database.create()
    with connection:
        connection.execute("""CREATE TABLE orders (id int PRIMARY KEY);
            CREATE TABLE salaries (n int);
            INSERT INTO orders VALUES (7); CREATE PUBLICATION lakewright FOR ALL TABLES""")
    token = site.tenant("picker")
    page = visit(token)
    page.goto(site.url + "/new-connector?kind=postgres")
    page.get_by_label("URL", exact=True).fill(url.replace("postgres@", "guarded@"))
    page.get_by_label("Keep up to date").select_option("none")
    for password, outcome in (("wrong", "failed the test"), ("sesame-open", "reads nothing until")):
        assert site.node.json("connector", "list", token=token) == []
        page.get_by_label("Password").fill(password)
        page.keyboard.press("Enter")
        expect(page.get_by_text(outcome)).to_be_visible()
    page.get_by_role("checkbox", name="salaries").uncheck()
    review(page, "tables")
    assert "sesame" not in page.content()
    press(page, "Read these tables")
    expect(page.get_by_role("heading", name="Your data is ready")).to_be_visible()
    assert site.node.sql("SELECT id FROM orders", token) == [(7,)]
    assert [run["entity"] for run in site.node.json("run", "list", token=token)] == ["orders"]


def test_one_command_connects_and_can_be_repeated(site: Site) -> None:
    token = site.tenant("command")
    client = site.http(token)
    assert "Create table" in words(client.post("/packs", {"name": "documents"}))
    with hubspot.HubSpot() as crm:
        crm.put("companies", "1", name="Ash")
        command = ["connect", "hubspot", f"url={crm.address}"]
        login = f"access_token={hubspot.TOKEN}"
        wrong = site.node.cli(*command, "access_token=wrong", token=token, check=False)
        assert wrong.returncode and "401" in wrong.stderr
        site.cli(token, *command, login, "objects=companies", "--schedule", "0 0 29 2 *")
        site.cli(token, *command)
        other = site.node.cli(*command, "objects=deals", token=token, check=False)
        assert "has run with another objects" in other.stderr
    assert site.node.sql("SELECT name FROM crm_account", token) == [("Ash",)]
    assert [s["cron"] for s in site.node.json("schedule", "list", token=token)] == ["0 0 29 2 *"]


def test_templates_pass_cfn_lint(site: Site, tmp_path: Path) -> None:
    token = site.tenant("templates")
    for source, *settings in (
        ("aws", "feeds_url=s3://feeds", "product_codes=a", '--config={"invoices": true}'),
        ("files", "url=s3://exports/crm"),
        ("sqs", "queue_url=https://sqs.eu-west-1.amazonaws.com/111111111111/orders"),
        ("kinesis", "kinesis_stream=clicks"),
    ):
        template = site.cli(token, "connect", source, *settings, "--print", "template")
        (tmp_path / f"{source}.json").write_text(template)
    command = [ROOT / ".venv-cfn-lint/bin/cfn-lint", *tmp_path.glob("*.json")]
    linted = subprocess.run(command, capture_output=True, text=True, check=False)
    assert linted.returncode == 0, linted.stdout + linted.stderr
