"""`metric compare`, and metrics and views over files that are loaded again."""

import json
import random
from decimal import Decimal
from fractions import Fraction
from typing import Any

import pytest
from lake import Node

METRICS = """
models:
  - {name: sales, table: sale, time: sold_on, step: month, dimensions: [region, kind]}
metrics:
  - {name: total, expression: SUM(amount)}
  - {name: net, expression: "SUM(amount) WHERE kind = 'a' - SUM(amount) WHERE kind = 'b'"}
  - {name: balance, expression: SUM(amount), at: last}
  - {name: mean, expression: AVG(amount)}
  - {name: share, expression: "SUM(amount) WHERE kind = 'a' / SUM(amount)"}
  - {name: kinds, expression: COUNT(DISTINCT kind)}
  - {name: largest, expression: MAX(amount)}
"""
RANDOM = random.Random(5)
# Month, region, kind and amount. One region is null, one ends in March and one starts in April.
SALES = [
    (month, region, RANDOM.choice("ab"), Decimal(RANDOM.randrange(1, 90_000)).scaleb(-2))
    for month in range(1, 7)
    for region in (None, "east", "west", "north", "old" if month < 4 else "new")
    for _ in range(RANDOM.randrange(1, 5))
]


def load(node: Node, table: str, lines: list[str], *options: str) -> str:
    """Loads a file, and returns the error if that fails."""
    (file := node.source / f"{table}.csv").write_text("\n".join(lines) + "\n")
    done = node.cli("load", str(file), *options, check=False, as_json=False)
    return done.stdout + done.stderr if done.returncode else ""


def define(node: Node, metrics: str) -> str:
    (directory := node.source / "measures").mkdir(exist_ok=True)
    (directory / "metrics.yaml").write_text(metrics)
    return str(directory)


class TestComparison:
    @pytest.fixture(scope="class")
    @classmethod
    def node(cls, shared_node: Node) -> Node:
        node = shared_node
        node.token = node.tenant("compared")
        lines = [f"{i},2025-0{m}-01,{r or ''},{k},{a}" for i, (m, r, k, a) in enumerate(SALES)]
        assert not load(
            node, "sale", ["id,sold_on,region,kind,amount", *lines, "999,2023-01-01,east,a,"]
        )
        node.cli("pack", "load", define(node, METRICS), "--pin")
        return node

    def compare(self, node: Node, metric: str, *flags: str) -> dict[str, Any]:
        comparison = node.json("metric", "compare", metric, "--to", "2025-Q2", *flags)
        listed = [Decimal(group["contribution"]) for group in comparison["contributors"]]
        rest = Decimal(comparison["other"]) + Decimal(comparison["unattributed"])
        assert sum(listed) + rest == Decimal(comparison["change"])
        assert listed == sorted(listed, key=abs, reverse=True)
        return comparison

    @pytest.mark.parametrize("metric", ["total", "net", "balance", "mean", "share"])
    def test_contributions_match_the_rows(self, node: Node, metric: str) -> None:
        rows = []
        for month, region, kind, amount in SALES:
            top, bottom = {
                "total": (amount, 0),
                "net": (amount if kind == "a" else -amount, 0),
                "balance": (amount * (month % 3 == 0), 0),
                "mean": (amount, 1),
                "share": (amount * (kind == "a"), amount),
            }[metric]
            rows.append((month > 3, region, Fraction(top), Fraction(bottom)))
        tops, bottoms = ([sum(r[i] for r in rows if r[0] == q) for q in (0, 1)] for i in (2, 3))
        before, after = (top / (bottom or 1) for top, bottom in zip(tops, bottoms, strict=True))
        expected = dict.fromkeys((row[1] for row in rows), 0.0)
        for is_later, region, top, bottom in rows:
            expected[region] += (
                (1 if is_later else -1) * (top - before * bottom) / (bottoms[1] or 1)
            )

        comparison = self.compare(node, metric)
        got = {g["key"]["region"]: float(g["contribution"]) for g in comparison["contributors"]}
        assert got == pytest.approx(expected)
        assert float(comparison["change"]) == pytest.approx(float(after - before))
        assert float(comparison["other"]) == float(comparison["unattributed"]) == 0
        largest = self.compare(node, metric, "--from", "2025-01..2025-03", "--limit", "2")
        assert [g["key"]["region"] for g in largest["contributors"]] == list(got)[:2]
        assert (largest["other_groups"], largest["change"]) == (4, comparison["change"])

    def test_values_that_groups_share_are_unattributed(self, node: Node) -> None:
        comparison = self.compare(node, "kinds", "--from", "2024")
        pairs = {(region, kind) for month, region, kind, _ in SALES if month > 3}
        assert (comparison["change"], int(comparison["unattributed"])) == ("2", 2 - len(pairs))

    def test_an_unknown_amount_is_reported(self, node: Node) -> None:
        assert self.compare(node, "total")["notices"] == []
        notices = self.compare(node, "total", "--from", "2023")["notices"]
        assert notices[0].endswith("left out for year = '2023-01-01': 1")

    def test_filters_and_several_dimensions(self, node: Node) -> None:
        flags = ["--by", "kind,region", "--where", "region = 'new' OR region = 'none'"]
        comparison = self.compare(node, "total", *flags)
        assert Decimal(comparison["change"]) == sum(a for _, r, _, a in SALES if r == "new")
        flags = ["--from", "2025", "--to", "2999", "--limit", "1"]
        shown = node.cli("metric", "compare", "total", *flags, as_json=False)
        assert "(5 other)" in shown.stdout and "has not ended" in shown.stderr

    @pytest.mark.parametrize(
        ("arguments", "error"),
        [
            ("largest --to 2025-02", "cannot be divided among groups"),
            ("share --to 2025-01", "is null for month = '2024-12-01'"),
            ("total --to March", "invalid period"),
            ("total --to 2025-02-03", "day is not a dimension"),
            ("total --to 2025 --by month", "other than time"),
        ],
    )
    def test_refusals_give_the_reason(self, node: Node, arguments: str, error: str) -> None:
        done = node.cli("metric", "compare", *arguments.split(), check=False, as_json=False)
        assert done.returncode and error in done.stderr

    def test_pack_diff_shows_a_changed_definition(self, node: Node) -> None:
        node.cli("metric", "close", "2025-02", "--metric", "total")
        doubled = define(node, METRICS.replace("SUM(amount)}", "2 * SUM(amount)}", 1))
        changes = node.json("pack", "diff", doubled)["metrics"]
        ratios = [
            (m["metric"], m["month"], Decimal(m["after"]) / Decimal(m["before"])) for m in changes
        ]
        assert ratios == [("sales.total", None, 2), ("sales.total", "2025-02", 2)]


def test_why_ignores_rows_that_only_moved_in_a_keyless_file(own_tenant: Node) -> None:
    node, lines = own_tenant, ["item,cost", *(f"part {n},{n}" for n in range(1, 31))]
    assert not load(node, "spend", lines)
    metrics = [
        {"name": "spent", "expression": "SUM(cost)"},
        {"name": "n", "expression": "COUNT(*)"},
    ]
    text = json.dumps({"models": [{"name": "costs", "table": "spend"}], "metrics": metrics})
    node.cli("pack", "load", define(node, text), "--pin")
    [(since,)] = node.sql("SELECT now()")
    lines[2] = "part 2,3"
    lines.insert(20, "added,100")
    del lines[7], lines[4]
    assert not load(node, "spend", lines, "--slice", "file")

    def changes(metric: str) -> set[tuple[str, str, str]]:
        [part] = node.json("metric", "why", metric, "--since", since.isoformat())["parts"]
        assert part["remaining_rows"] == 0
        return {
            (row["amount"], row["cause"], node.sql(row["records"][0]["bytes_sql"])[0][1].decode())
            for row in part["rows"]
        }

    # A slice is replaced by a rebuild, in which the changed row leaves and returns.
    amounts = {
        "added,100": "100",
        "part 7,7": "-7",
        "part 4,4": "-4",
        "part 2,2": "-2",
        "part 2,3": "3",
    }
    assert changes("spent") == {(amount, "rebuild", line) for line, amount in amounts.items()}
    assert {line for *_, line in changes("n")} <= amounts.keys()


def test_a_load_cannot_turn_a_number_that_a_view_needs_into_text(own_tenant: Node) -> None:
    node = own_tenant
    assert not load(node, "quote", ["id,price", "1,9", "2,10"])
    harmless = {
        "MATERIALIZED VIEW copied": "SELECT id, price FROM quote",
        "VIEW counted": "SELECT price, count(price) AS n FROM quote GROUP BY price",
        "VIEW guarded": "SELECT max(TRY_CAST(price AS bigint)) AS n FROM quote",
    }
    needy = {
        "MATERIALIZED VIEW top": "SELECT max(price) AS n FROM quote",
        "VIEW dear": "SELECT id FROM quote WHERE price > 9",
        "VIEW cheapest": "SELECT id FROM copied ORDER BY price LIMIT 1",
    }
    for view, query in (harmless | needy).items():
        node.cli("sql", f"CREATE {view} AS {query}")
    error = load(node, "quote", ["id,price", "3,pending"])
    assert node.sql("SELECT max(price), count(*) FROM quote") == [(10, 2)]
    for view in needy:
        assert f"view {view.split()[-1]}: it depends on the type of quote.price" in error
        node.cli("sql", f"DROP {view}")
    assert not load(node, "quote", ["id,price", "3,pending"])
    assert node.sql("SELECT n FROM guarded") == [(10,)]
