"""Rates that follow the European Central Bank through a month's end, a failure and a new pack."""

import time
from datetime import datetime
from pathlib import Path

from exchange_office import Bank, Office
from lake import Node, clock, wait_until


def at(instant: str) -> dict[str, str]:
    return clock(int(datetime.fromisoformat(f"{instant}Z").timestamp() - time.time()))


def test_closing_rates_arrive_only_while_they_are_followed(tmp_path: Path) -> None:
    bank = Bank()
    bank.days = {
        "2025-12-31": {"USD": "1.1", "GBP": "0.6", "BGN": "1.9558"},
        "2026-01-29": {"USD": "9", "GBP": "9"},
        "2026-01-30": {"USD": "1.2", "GBP": "0.8", "BGN": "N/A"},
        "2026-02-26": {"USD": "9", "GBP": "9"},
    }
    node = Node(tmp_path, [bank.setting])

    def restart(instant: str) -> None:
        node.kill()
        node.env = at(instant)
        node.start()

    def alerts() -> str:
        return repr(node.sql("SELECT message FROM system.alerts WHERE kind = 'rates_outdated'"))

    def is_open() -> bool:
        return "Rates outdated" in office.console().get("/").text

    node.env = at("2026-02-27T12:00")
    with node:
        office = Office(node)
        assert not office.submit("", "EUR", "2026-01-20", "2")
        assert bank.requests == 0
        assert "no current rate for BGN" in office.submit("follow", "EUR, BGN")
        assert not office.submit("follow", "eur, GBP")
        assert office.rates("EUR") == {"2025-12-31": 1.1, "2026-01-20": 2}
        assert office.rates("GBP") == {"2025-12-31": 1.83333333, "2026-01-30": 1.5}
        assert office.totals() == {"USD": 10 + 110 + 400 + 1500}
        assert bank.requests == 1
        assert not office.submit("unfollow", "EUR")
        office.pin()

        bank.is_truncated = True
        restart("2026-02-27T13:00")
        wait_until("the alert", lambda: "incomplete" in alerts())
        assert is_open()

        bank.is_truncated, before = False, bank.requests
        restart("2026-02-27T23:59:35")
        wait_until("the download", lambda: bank.requests > before)
        assert len(office.rates("GBP")) == 2
        bank.days["2026-02-27"] = {"USD": "1.4", "GBP": "0.7"}
        wait_until("the closing rate", lambda: office.rates("GBP").get("2026-02-27") == 2, 90)
        assert len(office.rates("EUR")) == 2 and not is_open()
        assert len(node.sql("SELECT 1 FROM system.alerts WHERE kind = 'rates_restored'")) == 1

        bank.is_truncated = True
        restart("2026-02-28T01:00")
        wait_until("another alert", is_open)

        (rates_file := tmp_path / "own.yaml").write_text("GBP: [{from: 2026-01-01, rate: 3}]")
        office.pin("--rates", str(rates_file))
        assert "Stop following" not in office.console().get("/rates").text
        assert not is_open()
    bank.shutdown()
