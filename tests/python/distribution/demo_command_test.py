"""`lakewright demo` on a running node. packages_long_test.py lets it start its own."""

import re
import shlex
from collections.abc import Iterator
from pathlib import Path
from subprocess import CompletedProcess

import pytest
from first_steps import check_console
from lake import Node


@pytest.fixture(scope="module")
def node(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Node]:
    with Node(tmp_path_factory.mktemp("demo")) as node:
        node.token = node.tenant("acme")
        yield node


@pytest.fixture(scope="module")
def demo(node: Node) -> CompletedProcess[str]:
    return node.cli("demo", as_json=False, timeout=600)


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


@pytest.mark.usefixtures("demo")
def test_the_bridge_has_gains_and_losses_over_years(node: Node) -> None:
    [(months, unpriced, *movements)] = node.sql(
        "SELECT count(DISTINCT month), sum(unpriced), sum(new_usd), sum(expansion_usd), "
        "sum(contraction_usd), sum(churn_usd) FROM revenue_mart"
    )
    assert months >= 24 and unpriced == 0 and all(movements)


@pytest.mark.usefixtures("demo")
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


@pytest.mark.usefixtures("demo")
def test_a_second_run_ingests_nothing(node: Node) -> None:
    before = {run["id"] for run in node.json("run", "list")}
    runs = node.json("demo", timeout=600)["runs"]
    assert {run["id"] for run in runs} == before == {run["id"] for run in node.json("run", "list")}
    for run in runs:
        tables = 2 if run["stream"] == "marketplace_daily_usage" else 1
        assert 0 < run["accepted"] == (run["read"] - run["rejected"]) * tables
    assert sum(run["rejected"] for run in runs) == len(node.json("deadletter", "list")) == 7


@pytest.mark.usefixtures("demo")
def test_a_later_load_does_not_receive_sample_records(node: Node, tmp_path: Path) -> None:
    (file := tmp_path / "Opportunity.csv").write_text("Id,Amount\n1,100\n")
    refused = node.cli("load", str(file), check=False)
    assert refused.returncode and "would include the sample records" in refused.stderr


@pytest.mark.usefixtures("demo")
def test_mixed_results_are_marked_until_the_samples_are_removed(node: Node, tmp_path: Path) -> None:
    query = "SELECT sum(amount) FROM marketing_spend"

    def is_marked() -> bool:
        return "mixes sample records" in node.cli("sql", query, as_json=False).stderr

    assert not is_marked()
    (file := tmp_path / "spend.csv").write_text("day,channel,amount\n2020-01-01,Radio,70\n")
    node.cli("load", str(file), "--name", "marketing_spend")
    assert is_marked()
    # Deleting a connector keeps its rows.
    for name in ("demo-partner-central", "demo-marketplace", "demo-crm"):
        node.cli("connector", "delete", name, "--yes")
    assert is_marked()
    node.cli("demo", "--remove", timeout=600)
    assert node.sql(query) == [(70,)] and not is_marked()
    tables = [t for t in node.json("table", "list") if t["layer"] == "silver" and t["rows"]]
    assert [t["name"] for t in tables if "__" not in t["name"]] == ["marketing_spend"]
    assert node.json("deadletter", "list", "--open") == []
    assert "does not exist" in node.cli("demo", "--remove", check=False).stderr


@pytest.mark.parametrize(
    ("table", "conflict"),
    [("crm_deal", "silver.crm_deal"), ("solution", "silver.solution"), ("crm", "a pack named crm")],
    ids=["table", "stream", "pack"],
)
def test_it_leaves_the_tables_of_a_tenant_alone(
    node: Node, tmp_path: Path, table: str, conflict: str
) -> None:
    token = node.tenant(table.replace("_", "-"))
    (file := tmp_path / f"{table}.csv").write_text("id,amount\n1,100\n")
    node.cli("load", str(file), token=token)
    refused = node.cli("demo", token=token, check=False)
    assert refused.returncode == 1 and f"already has {conflict}" in refused.stderr
    assert [c["name"] for c in node.json("connector", "list", token=token)] == [table]


def test_it_needs_a_tenant_and_permission(node: Node) -> None:
    administrator = (node.data / "admin.token").read_text().strip()
    for token, cause in [(administrator, "system tenant"), (node.tenant("v", ["analyst"]), "role")]:
        refused = node.cli("demo", token=token, check=False)
        assert refused.returncode == 1 and cause in refused.stderr, refused.stderr
