"""Files as people, spreadsheets and programs save them: each gives the rows that a person sees."""

import dataclasses
import datetime
import io
import json
import zipfile

import openpyxl
import polars
import pyarrow
import pyarrow.parquet
import pytest
from lake import INGEST_PACK, Node

DEAL = "id: string, account: string, amount: decimal(20,2)"
ACME = ("D-1", "Acme", "1200.00")
BOLT = ("D-2", "Bolt, Ltd", "800.50")


@dataclasses.dataclass
class Case:
    """Files, and what is in the table once they are read."""

    name: str
    files: dict
    rows: list
    rejected: int = 0
    fields: str = DEAL
    config: dict = dataclasses.field(default_factory=dict)
    says: str = ""
    next: dict = dataclasses.field(default_factory=dict)

    @property
    def table(self):
        return self.name.replace("-", "_")

    def pack(self):
        """An entity whose columns have the names of the file's, but for those told by `<`."""
        fields = []
        for field in self.fields.split("; " if ";" in self.fields else ", "):
            name, kind = field.split(": ", 1)
            name, _, origin = name.partition("<")
            extra = ""
            if " as " in kind:
                kind, shape = kind.split(" as ")
                extra = f", format: '{shape}'"
            path = json.dumps(f"$[{json.dumps(origin or name)}]")
            fields.append(f"      - {{name: {name}, type: '{kind}', from: {path}{extra}}}\n")
        head = f"pack: {self.table}\nentities:\n  - name: {self.table}\n    table: {self.table}\n"
        middle = f"    streams: [{self.table}]\n    key: {{path: $.id}}\n    fields:\n"
        return head + middle + "".join(fields)


def workbook(**sheets):
    """A workbook with these rows."""
    book = openpyxl.Workbook()
    book.remove(book.active)
    for name, rows in sheets.items():
        sheet = book.create_sheet(name)
        for row in rows:
            sheet.append(row)
    out = io.BytesIO()
    book.save(out)
    return out.getvalue()


def archive(**members):
    out = io.BytesIO()
    with zipfile.ZipFile(out, "w", zipfile.ZIP_DEFLATED) as file:
        for name, content in members.items():
            file.writestr(name.replace("__", "."), content)
    return out.getvalue()


def parquet(columns):
    out = io.BytesIO()
    pyarrow.parquet.write_table(pyarrow.table(columns), out)
    return out.getvalue()


def avro(columns):
    out = io.BytesIO()
    polars.DataFrame(columns).write_avro(out)
    return out.getvalue()


CSV = 'id,account,amount\nD-1,Acme,1200.00\nD-2,"Bolt, Ltd",800.50\n'
REPORT = """"Deals of March"

"id","account","amount"
"D-1","Acme","1,200.00"
"D-2","Bolt, Ltd","800.50"
"Total","","2,000.50"


"Deals of March"
"Copyright (c) 2026 Example Inc. All rights reserved."
"""
QUOTED = 'id,account,amount\nD-1,"Acme,1200.00\nD-2,"Bolt, Ltd",800.50\n'
ESCAPED = 'id,account,amount\nD-1,"Acme \\"A\\", Inc",1200.00\nD-2,"Bolt, Ltd",800.50\n'
INDENTED = [json.dumps({"id": i, "account": a, "amount": m}, indent=2) for i, a, m in (ACME, BOLT)]
OBJECTS = [json.dumps({"id": i, "account": a, "amount": m}) for i, a, m in (ACME, BOLT)]
ODATA = f'{{"@odata.context":"x","value":[{",".join(OBJECTS)}]}}'
FLOATS = {"id": ["D-1"], "account": ["Acme"], "amount": [1200.0]}
BROKEN = '[\n{"id":"D-1","account":"Acme","amount":1200},\n{"id":"D-9","account":"No,"amount":1},\n'
BROKEN += '{"id":"D-2","account":"Bolt, Ltd","amount":800.5}\n]\n'
DATED = "id: string, closes: date, changed: timestamp"
DAY = (datetime.date(2026, 3, 5), datetime.datetime(2026, 3, 5, 17, 15))
SHOWN = ("D-1", "2026-03-05", "2026-03-05 17:15:00+00:00")

CASES = [
    Case("report", {"report.csv": REPORT}, [ACME, BOLT]),
    Case("open-quote", {"a.csv": QUOTED}, [BOLT], rejected=1),
    Case("backslashes", {"a.csv": ESCAPED}, [("D-1", 'Acme "A", Inc', "1200.00"), BOLT]),
    Case("utf16", {"a.csv": CSV.encode("utf-16")}, [ACME, BOLT]),
    Case("two-returns", {"a.csv": REPORT.replace("\n", "\r\r\n")}, [ACME, BOLT]),
    Case("old-mac", {"a.csv": CSV.replace("\n", "\r")}, [ACME, BOLT]),
    Case(
        "complete-exports",
        {"a.csv": CSV},
        [("D-2", "Bolt, Ltd", "7.00"), ("D-3", "New", "8.00")],
        next={"b.csv": 'id,account,amount\nD-2,"Bolt, Ltd",7\nD-3,New,8\n'},
        config={"mode": "snapshot"},
    ),
    Case("capitals", {"a.csv": CSV.replace("id,account", " ID ,\ufeffAccount")}, [ACME, BOLT]),
    Case("padded", {"a.txt": "id|account|amount\nD-1 |Acme   | 1200\nD-1|Acme|1200.0\n"}, [ACME]),
    Case("pandas-index", {"a.csv": ",id,account,amount\n0,D-1,Acme,1200.00\n"}, [ACME]),
    Case(
        "german",
        {"a.csv": "id;account;amount\nD-1;Acme;1.200,00 €\nD-2;Bolt, Ltd;800,50\n"},
        [ACME, BOLT],
    ),
    Case(
        "ambiguous",
        {"a.csv": "id,account,amount\nD-1,Acme,1200.00\nD-2,Bolt,12.500\n"},
        [ACME],
        rejected=1,
        says="ambiguous thousands or decimal separator",
    ),
    Case("indented", {"a.json": "\n".join(INDENTED)}, [ACME, BOLT]),
    Case("glued", {"events": "".join(OBJECTS)}, [ACME, BOLT]),
    Case("odata", {"a.json": ODATA}, [ACME, BOLT]),
    Case("broken-entry", {"a.json": BROKEN}, [ACME, BOLT], rejected=1),
    Case(
        "no-number",
        {"a.json": '[{"id":"D-1","account":"Acme","amount":NaN},' + OBJECTS[1] + "]"},
        [BOLT],
        rejected=1,
    ),
    Case(
        "workbook",
        {
            "a.xlsx": workbook(
                Deals=[
                    ["Deals of March"],
                    [],
                    ["id", "closes", "changed", None],
                    ["D-1", *DAY],
                    ["Total", None, None],
                ],
                Notes=[["note"], ["x"]],
            )
        },
        [SHOWN],
        fields=DATED,
        says="Notes",
    ),
    Case(
        "sums-in-a-sheet",
        {"a.xlsx": workbook(Deals=[["id", "account", "amount"], ["D-1", "Acme", 1200.1 - 0.1]])},
        [ACME],
    ),
    Case(
        "archive",
        {
            "a.zip": archive(
                a__csv="id,account,amount\nD-1,Acme,1200.00\n",
                b__json=OBJECTS[1],
                readme__txt="How to read it.\n",
            )
        },
        [ACME, BOLT],
        says="skipped a.zip/readme.txt: the content appears to be plain text without columns",
    ),
    Case("avro", {"a.avro": avro(FLOATS)}, [ACME]),
    Case(
        "instants",
        {"a.csv": "id,closes,changed\nD-1,2026-03-05T00:00:00.000Z,2026-03-05 18:15 +01\n"},
        [SHOWN],
        fields=DATED,
    ),
    Case(
        "nothing",
        {"a.csv": "id,closes,changed\nD-1,n/a,-\nD-2,NULL,0000-00-00 00:00:00\n"},
        [("D-1", "None", "None"), ("D-2", "None", "None")],
        fields=DATED,
    ),
    Case("letters", {"a.csv": CSV, "b.pdf": "%PDF-1.7"}, [ACME, BOLT], says="skipped b.pdf"),
    Case(
        "fewer-columns",
        {"a.csv": CSV},
        [("D-1", "Acme", "5.00"), BOLT, ("D-3", "None", "7.00")],
        next={"b.csv": "id,amount\nD-1,5\nD-3,7\n"},
        says="b.csv has no column account",
    ),
]


@pytest.fixture(scope="module")
def read(tmp_path_factory):
    """What became of each case: its run, its rows, and all that was told of it."""
    node = Node(tmp_path_factory.mktemp("files"), settings=["ingest.silver_commit_interval=200ms"])
    node.start()
    node.setup(pack=INGEST_PACK)
    for case in CASES:
        place = node.dir / "source" / case.name
        place.mkdir()
        pack = node.dir / "packs" / case.name
        pack.mkdir(parents=True)
        (pack / "entities.yaml").write_text(case.pack())
        node.cli("pack", "load", str(pack), "--pin", "--tenant", "acme")
        put(place, case.files)
        config = {"url": str(place), "stream": case.table, "settle_ms": 50, "poll_ms": 50}
        create = ["connector", "create", "--tenant", "acme", "--name", case.name, "--kind", "files"]
        node.cli(*create, "--config", json.dumps({**config, **case.config}))
    runs = {case.name: node.run(connector=case.name) for case in CASES}
    runs = {name: node.settled(run) for name, run in runs.items()}
    for case in CASES:
        if case.next:
            put(node.dir / "source" / case.name, case.next)
            runs[case.name] = node.settled(node.run(connector=case.name))

    def answer(case):
        columns = ", ".join(field.split(":")[0].split("<")[0] for field in case.fields.split(", "))
        rows = node.sql(f"SELECT {columns} FROM {case.table} ORDER BY id")
        run = runs[case.name]
        alerts = node.cli("quality", "alerts", "--tenant", "acme", "--run", run["id"])
        letters = f"SELECT detail FROM system.dead_letters WHERE ingestion_run_id = '{run['id']}'"
        messages = alerts.stdout + "\n".join(detail for (detail,) in node.sql(letters))
        return run, [tuple(str(cell) for cell in row) for row in rows], messages

    answer.node = node
    yield answer
    node.kill()


def put(place, files):
    for name, content in files.items():
        (place / name).write_bytes(content if isinstance(content, bytes) else content.encode())


@pytest.mark.parametrize("case", CASES, ids=lambda case: case.name)
def test_an_ordinary_file_gives_its_rows(read, case):
    run, rows, messages = read(case)
    assert rows == case.rows, messages
    assert run["rejected"] == case.rejected, messages
    assert case.says in messages


@pytest.mark.parametrize("name", ["fewer_columns", "complete_exports", "capitals", "no_number"])
def test_bronze_makes_the_same_rows_again(read, name):
    report = read.node.json("table", "verify", "--tenant", "acme", f"silver.{name}")
    assert report["faults"] == [], report
