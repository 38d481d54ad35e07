"""Workbook layouts, and the cost and limits of reading workbooks, Parquet, Avro and archives."""

import io
import json
import re
import struct
import zipfile
from collections.abc import Iterator, Sequence
from pathlib import Path
from typing import Any

import openpyxl
import polars
import pyarrow
import pyarrow.parquet
import pytest
from lake import INGEST_PACK, Node

Rows = list[tuple[Any, ...]]


@pytest.fixture(scope="module")
def node(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Node]:
    with Node(
        tmp_path_factory.mktemp("binary"), settings=["ingest.silver_commit_interval=100ms"]
    ) as node:
        node.setup(pack=INGEST_PACK)
        yield node


def load(node: Node, name: str, content: bytes, *flags: str, fails: bool = False) -> str:
    """Loads a file and returns the command's output."""
    (node.dir / name).write_bytes(content)
    command = ["load", "--tenant", "acme", str(node.dir / name), *flags]
    done = node.cli(*command, check=False, as_json=False)
    assert (done.returncode > 0) == fails and done.returncode >= 0, done.stderr
    return str(done.stdout + done.stderr)


def workbook(rows: Rows, merged: Sequence[str] = (), **cells: str) -> bytes:
    book, out = openpyxl.Workbook(), io.BytesIO()
    sheet = book.worksheets[0]
    for row in rows:
        sheet.append(row)
    for area in merged:
        sheet.merge_cells(area)
    for place, text in cells.items():
        sheet[place] = text
    book.save(out)
    return out.getvalue()


def archive(members: dict[str, bytes | str]) -> bytes:
    out = io.BytesIO()
    with zipfile.ZipFile(out, "w", zipfile.ZIP_DEFLATED) as file:
        for name, content in members.items():
            file.writestr(name, content)
    return out.getvalue()


def ods_cell(text: str, attributes: str = "") -> str:
    start = f'<table:table-cell office:value-type="string" {attributes}>'
    return f"{start}<text:p>{text}</text:p></table:table-cell>"


def ods(*rows: str, repeat: int = 1) -> bytes:
    start = f'<table:table-row table:number-rows-repeated="{repeat}">'
    table = "".join(f"{start}{row}</table:table-row>" for row in rows)
    return archive(
        {
            "mimetype": "application/vnd.oasis.opendocument.spreadsheet",
            "META-INF/manifest.xml": "<manifest:manifest/>",
            "content.xml": f'<table:table table:name="Stock">{table}</table:table>',
        }
    )


def parquet(table: pyarrow.Table, **options: Any) -> bytes:
    out = io.BytesIO()
    pyarrow.parquet.write_table(table, out, store_schema=False, **options)
    return out.getvalue()


def process_figure(node: Node, file: str, name: str) -> int:
    text = Path(f"/proc/{node.process.pid}/{file}").read_text()
    return int(re.findall(rf"{name}:\s+(\d+)", text)[0])


def test_a_report_yields_its_records_and_names_every_other_row(node: Node) -> None:
    rows: Rows = [
        ("Stock movements",),
        (),
        ("Depot", "Part", "In", None, "Out"),
        (None, None, "Boxes", "Kg", "Boxes", "Kg"),
        ("Oslo", "nut", 1, 10, 4, 7),
        (None, "pin", 2, 30, 1, 9),
        ("Oslo total", None, 3, 40, 5, 16),
        ("Bern", "rod", 5, 20, 2, 1),
        ("Total", None, 8, 60, 7, 17),
        ("Counted by hand",),
    ]
    merged = ["A1:F1", "A3:A4", "B3:B4", "C3:D3", "E3:F3", "A5:A6"]
    output = load(node, "stock.xlsx", workbook(rows, merged))
    stock = node.sql("SELECT depot, part, in_boxes, out_kg FROM stock ORDER BY part")
    assert stock == [("Oslo", "nut", 1, 7), ("Oslo", "pin", 2, 9), ("Bern", "rod", 5, 1)]
    for line in (1, 7, 9, 10):
        assert f'line {line} "{rows[line - 1][0]}' in output


def test_sparse_rows_and_rows_of_words_are_records(node: Node) -> None:
    rows: Rows = [("Part", 2019, 2020), ("nut", 7, 3), ("pin", "none", "none"), ("rod",)]
    load(node, "yearly.xlsx", workbook(rows))
    assert node.sql("SELECT part FROM yearly ORDER BY 1") == [("nut",), ("pin",), ("rod",)]


def test_merged_cells_of_an_open_document_are_repeated(node: Node) -> None:
    content = ods(
        ods_cell("depot") + ods_cell("part"),
        ods_cell("Oslo", 'table:number-rows-spanned="2"') + ods_cell("nut"),
        "<table:covered-table-cell/>" + ods_cell("pin"),
    )
    load(node, "depots.ods", content)
    assert node.sql("SELECT depot FROM depots") == [("Oslo",), ("Oslo",)]


def test_a_distant_cell_takes_no_memory(node: Node) -> None:
    before = process_figure(node, "status", "VmHWM")
    output = load(node, "distant.xlsx", workbook([("part", "n"), ("nut", 7)], CA1000000="stray"))
    assert node.sql("SELECT part, n FROM distant") == [("nut", 7)]
    assert 'line 1000000 "stray"' in output
    assert process_figure(node, "status", "VmHWM") - before < 300_000


def test_parquet_pages_are_fetched_once(node: Node) -> None:
    content = parquet(pyarrow.table({"id": range(2_000), "n": range(2_000)}), row_group_size=2)
    before = process_figure(node, "io", "rchar")
    load(node, "pages.parquet", content)
    assert process_figure(node, "io", "rchar") - before < 20 * len(content)
    assert node.sql("SELECT sum(n) FROM pages") == [(sum(range(2_000)),)]


def test_long_whole_numbers_keep_every_digit(node: Node) -> None:
    rows: Rows = [(4_000_000_000_000_001, "nut"), (4_000_000_000_000_002, "pin")]
    load(node, "serials.xlsx", workbook([("id", "part"), *rows]))
    assert node.sql("SELECT id::bigint, part FROM serials ORDER BY 1") == rows


def test_infinite_numbers_are_kept(node: Node) -> None:
    load(node, "ratios.parquet", parquet(pyarrow.table({"ratio": [0.5, float("inf")]})))
    assert node.sql("SELECT ratio FROM ratios ORDER BY 1") == [(0.5,), (float("inf"),)]


def test_binary_columns_that_are_partly_text_are_reported(node: Node) -> None:
    table = pyarrow.table({"body": [b"a"] * 1_030 + [b"\xff"], "hash": [None] * 1_030 + [b"\xff"]})
    output = load(node, "blobs.parquet", parquet(table))
    assert re.findall(r'binary column "(\w+)"', output) == ["body"]
    assert node.sql("SELECT DISTINCT body FROM blobs ORDER BY 1") == [("a",), ("ff",)]


def test_binary_identifiers_are_hexadecimal_even_if_printable(node: Node) -> None:
    ids = [n.to_bytes(4, "big") for n in range(1_024)] + [b"abcd"]
    load(node, "hashes.parquet", parquet(pyarrow.table({"id": ids})))
    assert node.sql("SELECT id FROM hashes ORDER BY 1") == [
        (identifier.hex(),) for identifier in ids
    ]


def test_number_formats_keep_their_leading_zeros(node: Node) -> None:
    book = openpyxl.Workbook()
    sheet = book.worksheets[0]
    sheet.append(("id", "n"))
    for count, code in enumerate([420, 73_105], 2):
        sheet.append((code, 7))
        sheet.cell(count, 1).number_format = "00000"
        sheet.cell(count, 2).number_format = "#,##0"
        book.save(out := io.BytesIO())
        load(node, "bins.xlsx", out.getvalue())
    assert node.sql("SELECT id, n FROM bins ORDER BY 1") == [("00420", 7), ("73105", 7)]
    padded = ods_cell("007", 'office:value="7"').replace("string", "float")
    load(node, "racks.ods", ods(ods_cell("rack") + ods_cell("part"), padded + ods_cell("nut")))
    assert node.sql("SELECT rack FROM racks") == [("007",)]


def xlsb() -> bytes:
    """Returns a sheet with 420 in the format `00000` and 7 in the general format."""

    def record(kind: int, layout: str = "", *values: float, texts: Sequence[str] = ()) -> bytes:
        body = struct.pack(f"<{layout}", *values)
        body += b"".join(struct.pack("<I", len(t)) + t.encode("utf-16le") for t in texts)
        return bytes([*([kind] if kind < 128 else [kind & 127 | 128, kind >> 7]), len(body)]) + body

    book = [record(0x9C, "II", 0, 1, texts=["rId1", "Bins"]), record(0x90), record(0x84)]
    styles = [record(0x267, "I", 1), record(0x2C, "H", 164, texts=["00000"]), record(0x269, "I", 2)]
    styles += [record(0x2F, "HH12x", 0, number) for number in (0, 164)]
    sheet = [record(0x94, "4I", 0, 1, 0, 1), record(0x91), record(0, "I13x", 0)]
    sheet += [record(6, "II", at, 0, texts=[name]) for at, name in enumerate(["n", "bin"])]
    sheet += [record(0, "I13x", 1), record(5, "IId", 0, 0, 7), record(5, "IId", 1, 1, 420)]
    link = '<Relationships><Relationship Id="rId1" Target="worksheets/a.bin"/></Relationships>'
    return archive(
        {
            "xl/workbook.bin": b"".join(book),
            "xl/_rels/workbook.bin.rels": link,
            "xl/styles.bin": b"".join(styles),
            "xl/worksheets/a.bin": b"".join([*sheet, record(0x92), record(0x82)]),
        }
    )


def test_binary_workbooks_keep_their_leading_zeros(node: Node) -> None:
    # xlwt wrote this file. Its table is on the second sheet.
    load(node, "shelves.xls", Path(__file__).with_name("padded.xls").read_bytes())
    assert node.sql("SELECT n, bin, serial FROM shelves") == [(7, "00420", "012345678901")]
    load(node, "crates.xlsb", xlsb())
    assert node.sql("SELECT n, bin FROM crates") == [(7, "00420")]


def test_different_bytes_do_not_become_one_key(node: Node) -> None:
    load(node, "near.parquet", parquet(pyarrow.table({"id": [b"ff", b"\xff"]})), "--key=id")
    assert node.sql("SELECT id FROM near ORDER BY 1") == [("6666",), ("ff",)]
    assert "--binary-hex" in load(node, "lone.parquet", parquet(pyarrow.table({"id": [b"ff"]})))
    ids = [b"ff", *(b"k%d" % n for n in range(1_030)), b"\xff"]
    content = parquet(pyarrow.table({"id": ids}))
    load(node, "far.parquet", parquet(pyarrow.table({"id": ids[-1:]})), "--key=id")
    assert "--binary-hex" in load(node, "far.parquet", content, "--key=id", fails=True)
    load(node, "far.parquet", content, "--key=id", "--binary-hex")
    load(node, "far.parquet", parquet(pyarrow.table({"id": ids[:3]})))
    assert node.sql("SELECT id FROM far ORDER BY 1") == sorted(
        (identifier.hex(),) for identifier in ids
    )


def test_quotes_can_be_ordinary_characters(node: Node) -> None:
    content = b'id,size\n1,"wide\n2,narrow\n3,12"\n'
    assert "--no-quotes" in load(node, "pipes.csv", content, "--key=id")
    load(node, "pipes.csv", content, "--no-quotes")
    assert node.sql("SELECT size FROM pipes ORDER BY id") == [('"wide',), ("narrow",), ('12"',)]


def test_files_beyond_a_limit_are_refused(node: Node) -> None:
    nested = pyarrow.array([1])
    for _ in range(70):
        nested = pyarrow.StructArray.from_arrays([nested], ["inner"])
    repeated = ods(ods_cell("x", 'table:number-columns-repeated="90"'), repeat=1_000_000)
    for name, content, reason in [
        ("deep.parquet", parquet(pyarrow.table({"outer": nested})), "limit of 64 levels"),
        ("repeated.ods", repeated, "limit of 20000000 cells"),
        ("zeros.zip", archive({"a.csv": bytes(257 << 20)}), "limit of 500 times"),
        ("outer.zip", archive({"inner.zip": archive({"a.csv": "a,b\n1,2\n"})}), "nested archives"),
    ]:
        assert reason in load(node, name, content, fails=True)


@pytest.mark.parametrize("damage", ["overwritten", "truncated"])
def test_a_damaged_avro_file_is_reported_as_avro(node: Node, damage: str) -> None:
    out = io.BytesIO()
    polars.DataFrame({"id": range(1_000)}).write_avro(out, compression="deflate")
    whole = out.getvalue()
    rest = b"\xff" * 484 + whole[-16:] if damage == "overwritten" else b""
    (node.dir / "source" / f"{damage}.avro").write_bytes(whole[:-500] + rest)
    config = json.dumps({"url": str(node.dir / "source" / f"{damage}.avro")})
    create = ["connector", "create", "--tenant", "acme", "--name", damage, "--kind", "files"]
    node.cli(*create, "--config", config)
    run = node.settled(node.run(connector=damage))
    alerts = node.cli("quality", "alerts", "--tenant", "acme", "--run", run["id"]).stdout
    assert "bad_avro" in alerts
