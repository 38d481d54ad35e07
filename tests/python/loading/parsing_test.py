"""Text files load with the rows and values that were written."""

import csv
import io
import json
import random
from decimal import Decimal
from typing import Any

import pytest

from .loader import Loader

PIECES = ["tea", "é", "7", ",", ";", "|", "\t", '"', '""', "\\", '\\"', "\n", "\r\n", " ", "Total"]


def written(rows: list[list[str]], **dialect: Any) -> str:
    out = io.StringIO()
    csv.writer(out, **dialect).writerows(rows)
    return out.getvalue()


def cell(rng: random.Random, delimiter: str) -> str:
    if rng.random() < 0.2:
        lines = [delimiter.join([str(n), "nut", "pin"]) for n in range(rng.choice([2, 3, 12]))]
        return "\n".join(["parts", *lines])
    # Unquoted cells are trimmed.
    return "".join(rng.choices(PIECES, k=rng.randint(1, 6))).strip() or "x"


def test_files_of_the_python_writer_keep_every_cell(loader: Loader) -> None:
    expected = []
    for seed in range(48):
        rng = random.Random(seed)
        delimiter = rng.choice(",;|\t")
        # One file extends beyond the sample and the first block.
        ids = range(seed * 10**5, seed * 10**5 + (rng.randint(1, 6) if seed else 6_000))
        rows = [[str(n), cell(rng, delimiter), cell(rng, delimiter)] for n in ids]
        text = written(
            [["id", "a", "b"], *rows],
            delimiter=delimiter,
            quoting=rng.choice([csv.QUOTE_MINIMAL, csv.QUOTE_ALL]),
            lineterminator=rng.choice(["\n", "\r\n"]),
        )
        text = text if seed % 5 else text.rstrip("\r\n")
        (loader.directory / f"cells-{seed}.csv").write_bytes(text.encode())
        expected += [(int(n), a, b) for n, a, b in rows]
    loader.load_directory("--name", "cells", "--key", "id")
    assert loader.node.sql("SELECT id, a, b FROM cells ORDER BY id") == expected
    loader.node.cli("table", "verify", "silver.cells", "--from-bronze")


def test_a_malformed_line_does_not_make_the_total_a_record(loader: Loader) -> None:
    lines = "part,maker,bin,n / nut,Ko,900,1 / pin,Li, Ltd,800,2 / rod,Mo,700,4 / Total,,,7"
    loader.node.cli("load", loader.write("stock.csv", lines), check=False)
    assert loader.values("stock") == [1, 4]


def test_a_header_may_contain_control_characters(loader: Loader) -> None:
    marks = "\x01\x1b\x7f\x85\x92\u2028\uffff"
    header = ",".join(f"a{mark}{n}" for n, mark in enumerate(marks))
    loader.load("marks.csv", f"{header} / 3,1,4,1,5,9,2")
    columns = ", ".join(f"a_{n}" for n in range(len(marks)))
    assert loader.node.sql(f"SELECT {columns} FROM marks") == [(3, 1, 4, 1, 5, 9, 2)]


@pytest.mark.parametrize(("table", "rest"), [("tagged", ',"n":1'), ("nested", "")])
def test_a_leading_list_is_not_flagged(loader: Loader, table: str, rest: str) -> None:
    loader.load(f"{table}.ndjson", f'{{"tags":["a"]{rest}}} / {{"tags":["b"]{rest}}}')
    assert [flags or None for flags in loader.values(table, "_flags")] == [None, None]


def test_floating_point_noise_fits_two_decimal_places(loader: Loader) -> None:
    loader.load("prices.csv", "id,n / 31,5.25 / 47,7.10")
    loader.load("prices.csv", "id,n / 58,19.989999999999998")
    assert loader.node.sql("SELECT max(n) FROM prices") == [(Decimal("19.99"),)]


def test_a_double_printed_in_full_fits_a_written_decimal(loader: Loader) -> None:
    node = loader.node
    loader.write(
        "pack/entities.yaml",
        "pack: shop / entities: / - {name: Fare, table: fares, streams: [fares], key: {path: $.id},"
        " fields: [{name: n, type: 'decimal(10,2)', from: $.n}]}",
    )
    node.cli("pack", "load", str(loader.directory / "pack"), "--pin")
    (node.source / "a.csv").write_text("id,n\n1,19.989999999999998\n2,19.9899\n")
    (node.source / "b.ndjson").write_text('{"id": 3, "n": 0.30000000000000004}\n')
    config = json.dumps({"url": str(node.source), "stream": "fares", "settle_ms": 0})
    node.cli("connector", "create", "--name=src", "--kind=files", "--config", config)
    node.cli("sync", "src", check=False)
    assert node.sql("SELECT n FROM fares ORDER BY 1") == [(Decimal("0.30"),), (Decimal("19.99"),)]


def test_the_time_of_one_attribute_is_not_the_version(loader: Loader) -> None:
    header = "id,n,price_updated_at,source_changed_at,offer_modified_at,updated_at"
    early, late = "2026-04-01 08:00:00", "2026-05-01 08:00:00"
    loader.load("offers.csv", f"{header} / 31,1,{early},{early},{early},{late}")
    loader.load("offers.csv", f"{header} / 31,2,{late},{late},{late},{early}")
    assert loader.values("offers") == [1]
    loader.load("rooms.csv", f"id,n,owner_updated_at / 31,1,{late}")
    loader.load("rooms.csv", f"id,n,owner_updated_at / 31,2,{early}")
    assert loader.values("rooms") == [2]


def test_headers_match_by_the_name_of_their_column(loader: Loader) -> None:
    loader.load("report_1.csv", "Country/Region,Fee ($),n / Norway,5,1", "--name=report")
    loader.load("report_2.csv", "Country_Region,Fee (€),n / Italy,6,2", "--name=report")
    rows = loader.node.sql("SELECT country_region, fee, fee_2 FROM report ORDER BY n")
    assert rows == [("Norway", 5, None), ("Italy", None, 6)]


def test_one_value_with_a_comma_is_not_a_fraction(loader: Loader) -> None:
    loader.load("gates.csv", "id,n / 31,2 / 47,3")
    loader.load("gates.csv", 'id,n / 58,"2,2"')
    assert loader.values("gates") == ["2", "2,2", "3"]
    loader.load("doors.csv", 'id,n / 31,2 / 58,"2,2"')
    assert loader.values("doors") == ["2", "2,2"]
    for name, lines, *options in [
        ("semicolons", "id;n / 31;2 / 58;2,5"),
        ("several", 'id,n / 31,"1,5" / 58,"2,5"'),
        ("declared", 'id,n / 31,2 / 58,"2,5"', "--decimals=comma"),
    ]:
        loader.load(f"{name}.csv", lines, *options)
        assert loader.node.sql(f"SELECT max(n) FROM {name}") == [(Decimal("2.5"),)]
