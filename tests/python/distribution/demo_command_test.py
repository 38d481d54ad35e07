"""`lakewright demo` beside a real tenant. packages_long_test.py lets it start its own node."""

import re
import shlex
from collections.abc import Iterator
from pathlib import Path
from subprocess import CompletedProcess

import pytest
from first_steps import check_console
from lake import Node

SPEND = "day,channel,amount,currency\n2020-01-01,Radio,70,USD\n"


@pytest.fixture(scope="module")
def cluster(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Node]:
    with Node(tmp_path_factory.mktemp("demo")) as node:
        yield node


def administrator(node: Node) -> str:
    return (node.data / "admin.token").read_text().strip()


@pytest.fixture(scope="module")
def real(cluster: Node) -> str:
    """The token of a tenant whose table has the name of a sample stream."""
    token = cluster.tenant("acme")
    (file := cluster.dir / "marketing_spend.csv").write_text(SPEND)
    cluster.cli("load", str(file), token=token)
    return token


@pytest.fixture(scope="module")
def demo(cluster: Node, real: str) -> CompletedProcess[str]:
    return cluster.cli("demo", token=administrator(cluster), as_json=False, timeout=600)


@pytest.fixture(scope="module")
def node(cluster: Node, demo: CompletedProcess[str]) -> Node:
    """Uses a token from the command that the demo suggests."""
    [command] = re.findall(r"lakewright (token create .*)", demo.stderr)
    cluster.token = cluster.json(*shlex.split(command), token=administrator(cluster))["secret"]
    return cluster


def test_it_ends_with_the_marts_a_search_and_a_link(demo: CompletedProcess[str]) -> None:
    expected = [
        "prospect",
        "qualified",
        "launched",
        "Largest customers",
        "AWS Referral",
        "listing_fees",
        "received",
        "failed",
        "webinar",
        "contact_email",
        "Fraud detection",
    ]
    assert re.search(".*".join(expected), demo.stdout, re.S), demo.stdout
    assert "Not available" not in demo.stdout
    assert len(set(re.findall(r"\d{4}-\d\d-01", demo.stdout))) == 12
    check_console(demo.stdout.splitlines()[-1])


def test_the_suggested_commands_work(node: Node, demo: CompletedProcess[str]) -> None:
    commands = re.findall(r"^  lakewright (.*)", demo.stderr, re.M)
    assert len(commands) == 5
    for command in commands:
        assert node.json(*shlex.split(command))


def test_the_bridge_has_gains_and_losses_over_years(node: Node) -> None:
    [(months, unpriced, *movements)] = node.sql(
        "SELECT count(DISTINCT month), sum(unpriced), sum(new_usd), sum(expansion_usd), "
        "sum(contraction_usd), sum(churn_usd) FROM revenue_mart"
    )
    assert months >= 24 and unpriced == 0 and all(movements)


def test_revenue_is_named_attributed_and_settled(node: Node) -> None:
    [(unnamed, *amounts)] = node.sql(
        "SELECT count(*) FILTER (WHERE customer_name !~ '^[A-Z]' OR aws_origin IS NULL), "
        "sum(usage_usd), sum(mrr_usd) FILTER (WHERE reseller IS NOT NULL), sum(billed_usd) "
        "FROM contract_mart"
    )
    assert unnamed == 0 and all(amounts)
    billed = node.sql("SELECT sum(total) FROM reconciliation WHERE line = 'billed'")
    assert billed == [(amounts[-1],)]
    assert node.sql("SELECT * FROM settlement_checks") == []


def test_a_second_run_ingests_nothing(node: Node) -> None:
    before = {run["id"] for run in node.json("run", "list")}
    runs = node.json("demo", token=administrator(node), timeout=600)["runs"]
    assert {run["id"] for run in runs} == before == {run["id"] for run in node.json("run", "list")}
    for run in runs:
        tables = 2 if run["stream"] == "marketplace_daily_usage" else 1
        assert 0 < run["accepted"] == (run["read"] - run["rejected"]) * tables
    assert sum(run["rejected"] for run in runs) == len(node.json("deadletter", "list")) == 7


def test_a_later_load_does_not_receive_sample_records(node: Node, tmp_path: Path) -> None:
    (file := tmp_path / "Opportunity.csv").write_text("Id,Amount\n1,100\n")
    refused = node.cli("load", str(file), check=False)
    assert refused.returncode and "would include the sample records" in refused.stderr


def test_a_real_source_is_not_connected_beside_the_samples(node: Node) -> None:
    refused = node.cli("connect", "hubspot", "--config", "{}", check=False)
    assert refused.returncode and "this tenant has sample data" in refused.stderr


def test_a_real_tenant_is_left_alone(node: Node, real: str) -> None:
    refused = node.cli("demo", "--tenant", "acme", token=administrator(node), check=False)
    assert refused.returncode == 1 and "was not created by the demo" in refused.stderr
    refused = node.cli("demo", token=real, check=False)
    assert refused.returncode == 1 and "creates its own tenant" in refused.stderr
    assert [c["name"] for c in node.json("connector", "list", token=real)] == ["marketing_spend"]
    assert node.sql("SELECT sum(amount) FROM marketing_spend", real) == [(70,)]


def test_sample_records_that_joined_real_ones_can_be_removed(node: Node, tmp_path: Path) -> None:
    """Before version 2.0, the demo ran in the user's own tenant."""
    (file := tmp_path / "spend.csv").write_text(SPEND)
    node.cli("load", str(file), "--name", "marketing_spend")
    # Deleting a connector keeps its rows.
    node.cli("connector", "delete", "demo-crm", "--yes")
    for name in ("demo-partner-central", "demo-marketplace", "demo-crm"):
        node.cli("connector", "delete", name, "--with-records", "--yes", timeout=600)
    assert node.sql("SELECT sum(amount) FROM marketing_spend") == [(70,)]
    tables = [t for t in node.json("table", "list") if t["layer"] == "silver" and t["rows"]]
    assert [t["name"] for t in tables if "__" not in t["name"]] == ["marketing_spend"]
    assert node.json("deadletter", "list", "--open") == []
    node.cli("mart", "rebuild", "compliance_mart", timeout=600)
    assert node.sql("SELECT count(*) FROM compliance_mart WHERE area = 'quality'") == [(0,)]
