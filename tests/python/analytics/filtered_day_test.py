"""A condition on a timestamp's day leaves its order and groups intact."""

from lake import Node


def test_the_rows_of_one_day_are_sorted_and_grouped(own_tenant: Node) -> None:
    # Several batches, each of which repeats all hours of two days.
    lines = (f"{n},2026-03-0{n % 48 // 24 + 1}T{n * 7 % 24:02}:00:00Z" for n in range(24_000))
    file = own_tenant.source / "readings.csv"
    file.write_text("\n".join(["id,at", *lines]))
    own_tenant.cli("load", str(file))
    day = "FROM readings WHERE at::date = '2026-03-01'"
    [(latest,)] = own_tenant.sql(f"SELECT at {day} ORDER BY at DESC LIMIT 1")
    assert latest.hour == 23
    assert own_tenant.sql(f"SELECT count(DISTINCT at) {day}") == [(24,)]
