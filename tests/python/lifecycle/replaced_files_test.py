"""Replaced files stay readable, and are deleted on time, after their entries have been archived."""

from aging import AgingNode, Shop, sale
from archived import AT_ONCE, DROPPED, ENDED_VECTORS, await_archived
from flightwire import Raw
from lake import wait_until


def test_archived_entries_serve_old_snapshots_and_the_sweep(aging: AgingNode) -> None:
    aging.settings.append(AT_ONCE)
    aging.go_to(0)
    shop = Shop(aging, "shop")
    shop.load(*(sale(f"s{n}", 1) for n in range(100)))
    wire, tickets = Raw(aging.addresses()["flight"], shop.token), []
    for n in range(4):
        shop.load(sale(f"s{n}", 2, version=2))
        tickets.append(wire.info("CommandStatementQuery", f1="SELECT amount FROM sale"))
    await_archived(aging, 2, ENDED_VECTORS)
    for n, ticket in enumerate(tickets):
        assert sorted(wire.fetch(ticket)["amount"].to_pylist()) == [1] * (99 - n) + [2] * (n + 1)

    def vectors() -> int:
        return len(list(aging.lake.rglob("*.puffin")))

    # The records of dropped objects are archived when they are a few minutes old.
    aging.ahead += 600
    aging.go_to(0)
    aging.cli("tenant", "create", "later")
    aging.go_to(0)
    await_archived(aging, 2, DROPPED)
    assert vectors() == 4
    aging.sweep()
    wait_until("the replaced vectors are deleted", lambda: vectors() == 1)
    assert sum(shop.amounts().values()) == 104
