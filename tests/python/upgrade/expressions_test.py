"""SQL of 1.1 whose meaning depends on data, settings or earlier builds keeps its results."""

import sys
from collections.abc import Iterator
from decimal import Decimal
from pathlib import Path
from typing import Any, NamedTuple

import pytest
import yaml
from adbc_driver_manager import Error as FlightError
from lake import ROOT, Node, wait_until

sys.path.insert(0, str(ROOT / "tests"))

from compat.expressions import ARCHIVE, POLICIES, SPEND, TENANTS, insertions, results
from compat.record import opened


class Lake(NamedTuple):
    node: Node
    tokens: dict[str, str]
    # What 1.1 returned.
    results: dict[str, list[str]]

    def sql(self, query: str, slug: str = "acme") -> list[tuple[Any, ...]]:
        return self.node.sql(query, self.tokens[slug])

    def advice(self, subject: str) -> str:
        kind = "kind = 'upgrade_incomplete'"
        return str(
            self.sql(f"SELECT message FROM system.alerts WHERE {kind} AND subject ~ '{subject}'")
        )


@pytest.fixture(scope="module")
def lake(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Lake]:
    node, manifest = opened(ARCHIVE, tmp_path_factory.mktemp("expressions"), "stopped")
    with node:
        line = "migrated the data of an earlier release"
        wait_until(
            "all tenants are migrated", lambda: node.logged().count(line) > len(TENANTS), 300
        )
        yield Lake(node, manifest["tokens"], manifest["results"])


@pytest.mark.parametrize("slug", TENANTS)
def test_views_marts_metrics_and_reports_keep_their_results(lake: Lake, slug: str) -> None:
    assert results(lake.node, lake.tokens[slug]) == lake.results[slug]


@pytest.mark.parametrize("viewer", POLICIES)
def test_a_policy_admits_the_same_rows(lake: Lake, viewer: str) -> None:
    assert [str(lake.sql("SELECT id FROM deal ORDER BY 1", viewer))] == lake.results[viewer]


def test_a_table_keeps_its_defaults_and_constraints(lake: Lake) -> None:
    assert insertions(lake.node, lake.tokens["acme"]) == lake.results["insertions"]


def test_a_table_that_1_1_deleted_returns_with_its_meaning(lake: Lake) -> None:
    token = lake.tokens["acme"]
    lake.node.cli("table", "undelete", "gold.gone", token=token)
    lake.node.cli("sql", "GRANT SELECT ON gone TO PUBLIC", token=token)
    assert lake.sql("SELECT note FROM gone", "viewer") == [("wonder",)]
    insert = r"INSERT INTO gone (note, banned) VALUES ('we won', '\bwon\b')"
    assert "violates CHECK" in lake.node.cli("sql", insert, token=token, check=False).stderr


def test_a_view_whose_join_key_has_another_type_says_what_to_change(lake: Lake) -> None:
    with pytest.raises(FlightError, match="write TABLE.COLUMN"):
        lake.sql("TABLE halves")


def test_saved_queries_are_rewritten_or_disabled(lake: Lake, tmp_path: Path) -> None:
    lake.node.cli("export", str(tmp_path), token=lake.tokens["acme"])
    saved = yaml.safe_load((tmp_path / "questions.yaml").read_text())
    assert lake.sql(saved["Query"]["parameters"][0]["q"]) == [(1,)]
    assert {"where": r"note ~ '\ywon\y'"} in saved["Question"]["parameters"]
    with pytest.raises(FlightError, match="array_length"):
        lake.sql(saved["Sizes"]["parameters"][0]["q"])
    assert "array_length" in lake.advice("saved items")
    assert lake.sql("SELECT '/* NEEDS REVIEW: ' = ''") == [(False,)]


@pytest.mark.parametrize("name", ["shares", "stored_shares"])
def test_a_stored_quotient_gains_places(lake: Lake, name: str) -> None:
    lake.node.cli("mart", "rebuild", name, token=lake.tokens["acme"])
    assert lake.sql(f"SELECT share FROM {name} WHERE id = 1") == [(Decimal("0.0000004"),)]
    days = lake.sql(f"SELECT share FROM {name}__days WHERE id = 3")
    assert days == [(Decimal("0.000003"),)] * 2


def test_current_rows_expire_only_after_a_new_choice(lake: Lake) -> None:
    policy = lake.node.json("retention", "show", token=lake.tokens["acme"])
    assert policy["current_rows"] == "keep"
    assert "--current-rows expire" in lake.advice("retention")


def test_a_total_of_an_edited_builtin_pack_omits_no_amount(lake: Lake, tmp_path: Path) -> None:
    query = "SELECT MEASURE(spend), MEASURE(spend__lacks_rate) FROM metrics.marketing"
    assert lake.sql(query, "edited") == [(None, "EUR")]
    (spend := tmp_path / "spend.csv").write_text(SPEND.replace("EUR", "USD"))
    load = ("load", str(spend), "--name", "marketing_spend", "--replace")
    lake.node.cli(*load, token=lake.tokens["edited"])
    wait_until("the total is known", lambda: lake.sql(query, "edited") == [(190, None)], 120)
