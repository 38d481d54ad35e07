"""Rates of currencies that a tenant gives beside a pack."""

from lake import INGEST_PACK, wait_until
from gold_test import feed, opportunity

PACK = str(INGEST_PACK)
VALUES = "SELECT pc_opportunity_id, expected_revenue_usd FROM silver.partner_central_opportunity"


def in_euro(key, close):
    record = opportunity(key, "Prospect", "2026-01-01T00:00:00Z", close=close)
    record["Project"]["ExpectedCustomerSpend"][0]["CurrencyCode"] = "EUR"
    return record


def test_a_tenant_gives_its_own_rates_and_keeps_them(node, tmp_path):
    node.setup(pack=INGEST_PACK)
    deals = [in_euro("O1", "2026-02-01"), in_euro("O2", "2026-05-15"), in_euro("O3", "2025-12-31"), opportunity("O4", "Prospect", "2026-01-01T00:00:00Z")]
    feed(node, "1.ndjson", deals)

    def values():
        return {key: None if value is None else str(value) for key, value in node.sql(VALUES)}

    # Without a rate there is no value, and no 0: the record says why.
    without = {"O1": None, "O2": None, "O3": None, "O4": "100.00"}
    assert values() == without
    warned = node.sql("SELECT source_key FROM system.data_quality_results WHERE array_has(warnings, 'not_converted:expected_revenue_usd') ORDER BY 1")
    assert [key for key, in warned] == ["O1", "O2", "O3"]

    plain = node.json("pack", "list", "--tenant", "acme")[0]["hash"]
    rates = tmp_path / "ours.yaml"

    def load(*more, check=True):
        return node.cli("pack", "load", PACK, "--pin", "--tenant", "acme", *more, check=check)

    rates.write_text("EUR:\n  - {from: 2026-01-01, rate: 1.0825}\n  - {from: 2026-04-01, rate: none}\n")
    refused = load("--rates", str(rates), check=False)
    assert refused.returncode and "ours.yaml:3" in refused.stderr and '"none"' in refused.stderr, refused.stderr
    rates.write_text("EUR:\n  - {from: 2026-01-01, rate: 1.0825}\n  - {from: 2026-04-01, rate: 1.1}\n")
    load("--rates", str(rates))
    # The rate is of the day on which the deal is to close; what came before is made again from Bronze.
    converted = {"O1": "108.25", "O2": "110.00", "O3": None, "O4": "100.00"}
    wait_until("deals in EUR have a value in USD", lambda: values() == converted)
    # The pack is loaded again, as for its next version: the rates stay.
    assert {p["action"] for p in node.json("pack", "plan", PACK, "--tenant", "acme")} == {"nothing"}
    load()
    feed(node, "2.ndjson", [in_euro("O5", "2026-05-15")])
    assert values() == converted | {"O5": "110.00"}
    # Going back to a version does not take them away either.
    node.cli("pack", "pin", plain, "--tenant", "acme")
    feed(node, "3.ndjson", [in_euro("O6", "2026-05-15")])
    assert values() == converted | {"O5": "110.00", "O6": "110.00"}
    rates.write_text("{}\n")
    load("--rates", str(rates))
    wait_until("no rate, no value", lambda: values() == without | {"O5": None, "O6": None})
