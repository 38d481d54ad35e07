"""While exchange rates begin later than the sales, each built-in metric is right or is marked."""

from collections import defaultdict
from typing import Any

import pytest
from synced_seller import Synced, World

# The value and the number of omitted rows, by metric and month. The month of a total is None.
Figures = dict[tuple[str, Any], tuple[Any, int]]
# They divide the fees into those that could be checked and the rest, which a rate changes.
OF_CHECKS = {"listing_fees.expected_fees", "listing_fees.unchecked_fees"}


def all_figures(seller: Synced) -> Figures:
    names = defaultdict(list)
    for metric in seller.json("metric", "list"):
        names[metric["model"], "month" in metric["dimensions"]].append(metric["name"])
    unbuilt = {f"gold.{m['name']}" for m in seller.json("mart", "list") if not m["built_at"]}
    figures: Figures = {}
    for (model, has_months), metrics in names.items():
        table = seller.json("metric", "show", f"{model}.{metrics[0]}")["table"]
        # The seller has no CRM, and the compliance mart counts the commands of this test.
        if table in unbuilt or model == "compliance":
            continue
        measures = ", ".join(f"MEASURE({name}), MEASURE({name}__missing)" for name in metrics)
        rows = [(None, *row) for row in seller.sql(f"SELECT {measures} FROM metrics.{model}")]
        if has_months:
            rows += seller.sql(f"SELECT month, {measures} FROM metrics.{model} GROUP BY 1")
        for month, *cells in rows:
            for name, value, omitted in zip(metrics, cells[::2], cells[1::2], strict=True):
                figures[f"{model}.{name}", month] = (value, omitted or 0)
    return figures


def test_no_metric_leaves_out_an_amount_without_a_rate(world: World) -> None:
    seller = world.tenant("late-rates")
    seller.add_rates(since=f"{world.business.today.year}-01-01")
    seller.connect(world.aws)
    seller.build()
    partial = all_figures(seller)
    seller.add_rates()
    seller.build()
    complete = all_figures(seller)

    wrong = {}
    for key, (expected, _) in complete.items():
        value, omitted = partial.get(key, (None, 0))
        is_unknown = value is None and omitted > 0
        if (
            not is_unknown
            and key[0] not in OF_CHECKS
            and (value or 0) != pytest.approx(expected or 0)
        ):
            wrong[key] = (value, omitted, expected)
    assert wrong == {}
    # The year before has no rates, although this month has.
    month = world.business.month(-1)
    for metric in "revenue.net_retention", "revenue.gross_retention":
        assert partial[metric, month][0] is None and complete[metric, month][0] > 0
    assert partial["revenue.mrr", month] == complete["revenue.mrr", month]
