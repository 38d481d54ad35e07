"""Workbooks of two invoices over 1200.50, shown in euros. Only the first names its currency."""

import io
import struct
import zipfile
from collections.abc import Callable, Sequence
from pathlib import Path

import openpyxl

EUROS = "#,##0.00\\ [$€-407]"


def rows(extension: str) -> list[list[str | float]]:
    return [
        ["invoice_id", "customer_id", "invoice_date", "amount", "currency"],
        [f"{extension}-stated", "acme", "2026-01-31", 1200.5, "EUR"],
        [f"{extension}-unstated", "acme", "2026-01-31", 1200.5],
    ]


def archive(members: dict[str, bytes | str]) -> bytes:
    out = io.BytesIO()
    with zipfile.ZipFile(out, "w") as file:
        for name, content in members.items():
            file.writestr(name, content)
    return out.getvalue()


def xls() -> bytes:
    # xlwt wrote this file from the same rows.
    return Path(__file__).with_name("euros.xls").read_bytes()


def xlsx() -> bytes:
    book = openpyxl.Workbook()
    for row in rows("xlsx"):
        book.active.append(row)
    for cell in book.active["D"]:
        cell.number_format = EUROS
    book.save(out := io.BytesIO())
    return out.getvalue()


def xlsb() -> bytes:
    def record(kind: int, layout: str = "", *values: float, texts: Sequence[str] = ()) -> bytes:
        body = struct.pack(f"<{layout}", *values)
        body += b"".join(struct.pack("<I", len(t)) + t.encode("utf-16le") for t in texts)
        return bytes([*([kind] if kind < 128 else [kind & 127 | 128, kind >> 7]), len(body)]) + body

    def cell(column: int, value: str | float) -> bytes:
        if isinstance(value, str):
            return record(6, "II", column, 0, texts=[value])
        return record(5, "IId", column, 1, value)

    book = [record(0x9C, "II", 0, 1, texts=["rId1", "Sales"]), record(0x90), record(0x84)]
    styles = [record(0x267, "I", 1), record(0x2C, "H", 164, texts=[EUROS]), record(0x269, "I", 2)]
    styles += [record(0x2F, "HH12x", 0, number) for number in (0, 164)]
    sheet = [record(0x94, "4I", 0, 2, 0, 4), record(0x91)]
    for number, row in enumerate(rows("xlsb")):
        sheet += [record(0, "I13x", number), *(cell(at, value) for at, value in enumerate(row))]
    link = '<Relationships><Relationship Id="rId1" Target="worksheets/a.bin"/></Relationships>'
    return archive(
        {
            "xl/workbook.bin": b"".join(book),
            "xl/_rels/workbook.bin.rels": link,
            "xl/styles.bin": b"".join(styles),
            "xl/worksheets/a.bin": b"".join([*sheet, record(0x92), record(0x82)]),
        }
    )


def ods(number_type: str, shown: str, prefix: str) -> bytes:
    def cell(value: str | float) -> str:
        is_text = isinstance(value, str)
        kind = '"string"' if is_text else f'{number_type} office:value="{value}"'
        text = f"<text:p>{value if is_text else shown}</text:p>"
        return f"<table:table-cell office:value-type={kind}>{text}</table:table-cell>"

    lines = ("".join(map(cell, row)) for row in rows(prefix))
    table = "".join(f"<table:table-row>{line}</table:table-row>" for line in lines)
    return archive(
        {
            "mimetype": "application/vnd.oasis.opendocument.spreadsheet",
            "META-INF/manifest.xml": "<manifest:manifest/>",
            "content.xml": f'<table:table table:name="Sales">{table}</table:table>',
        }
    )


# The IDs of a file's invoices start with its name.
WORKBOOKS: dict[str, Callable[[], bytes]] = {
    "xls.xls": xls,
    "xlsx.xlsx": xlsx,
    "xlsb.xlsb": xlsb,
    "shown.ods": lambda: ods('"float"', "1.200,50 €", "shown"),
    "typed.ods": lambda: ods('"currency" office:currency="EUR"', "1200.50", "typed"),
}
