"""Rates in configuration files, to which following a currency adds."""

from pathlib import Path

from configuration.definitions_test import rows, shop
from configuration.tenant import Tenant
from exchange_office import Bank
from followed_rates_long_test import at
from lake import Node, wait_until


def test_published_rates_are_not_drift(tmp_path: Path) -> None:
    bank = Bank()
    bank.days = {"2026-01-30": {"USD": "1.2"}, "2026-02-26": {"USD": "1.3"}}
    node = Node(tmp_path, [bank.setting])
    node.env = at("2026-02-27T12:00")
    with node:
        tenant = Tenant(node)
        entered = "EUR: [{from: 2025-06-01, rate: 2}]\n"
        files = shop({"rates.yaml": entered, "rates.followed.yaml": "- EUR\n"})
        tenant.apply(files)
        count = "SELECT count(*) FROM system.rates WHERE currency = 'EUR'"
        wait_until("a published rate arrives", lambda: rows(tenant, count) == [(2,)])
        assert tenant.apply(files, "--prune") == []
