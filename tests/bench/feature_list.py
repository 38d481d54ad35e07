"""The features that features.py times, each with its ways through the interfaces and its check.

Every text is a template for `Lab.fill`. A peer's way is the nearest operation that it has.
"""

import io
import json
import re
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from functools import partial
from typing import Any

import openpyxl
import pyarrow as pa
import pyarrow.csv
import pyarrow.parquet
from feature_lab import COLUMNS, Lab
from interfaces import PEERS, Rows, analysis_pages, copy_from, fetch
from lakewright import lake

# isort: split
# Importing `interfaces` adds the directories of these modules to the path.
import report_blocks
from ingestion_pages import submit, upload

Step = Callable[[Lab], Any]
Reader = Callable[[Any], Rows]
WRITERS = ("CLI", "Flight", "pgwire")
# The console's editor changes views and policies, but no table.
EDITORS = (*WRITERS, "HTTP")
READERS = (*EDITORS, "MCP")
PUSH_ROWS = 10_000


@dataclass
class Way:
    """`act` is timed. `read` then turns its result into rows."""

    act: Step
    read: Reader = list


@dataclass
class Feature:
    name: str
    ways: dict[str, Way]
    # The oracle's query for the rows of each way or, if there is one, of the query `observed`.
    expected: str
    observed: str = ""
    before: Step | None = None
    after: Step | None = None
    # Whether its cost should be independent of the table's size.
    is_level: bool = False
    # Whether it is too slow to repeat.
    is_bulk: bool = False
    is_observed_by_viewer: bool = False


def cli(command: str, read: Reader = list) -> Way:
    return Way(lambda lab: lab.cli(command), read)


def grpc(call: str, read: Reader = list, /, **fields: Any) -> Way:
    return Way(lambda lab: lab.user.grpc(call, **lab.fill(fields)), read)


def mcp(tool: str, read: Reader, /, **arguments: Any) -> Way:
    return Way(lambda lab: lab.user.mcp(tool, **lab.fill(arguments)), read)


def page(path: str, read: Reader) -> Way:
    return Way(lambda lab: analysis_pages.ok(lab.user.console.get(lab.fill(path))), read)


def sql(statement: str, names: Sequence[str], *, as_viewer: bool = False) -> dict[str, Way]:
    def run(name: str, lab: Lab) -> Rows:
        systems = (lab.viewer if as_viewer else lab.user).sql | lab.peers
        return systems[name](lab.fill(statement))

    return {name: Way(partial(run, name)) for name in names}


def query(name: str, text: str, oracle: str = "", *, is_level: bool = False) -> Feature:
    return Feature(name, sql(text, (*READERS, *PEERS)), oracle or text, is_level=is_level)


def write(name: str, statement: str, observed: str, expected: str, **flags: bool) -> Feature:
    return Feature(name, sql(statement, (*WRITERS, *PEERS)), expected, observed, **flags)


def matches(pattern: str) -> Reader:
    return lambda answer: [[text] for text in set(re.findall(pattern, str(answer)))]


def regions(rows: Rows) -> Rows:
    """Omits headings, totals and the counts of missing values."""
    return [row[:2] for row in rows if row and str(row[0]).startswith("area")]


def json_regions(records: list[dict[str, object]]) -> Rows:
    return regions([*record.values()] for record in records)


def arrow_regions(answers: Sequence[Any]) -> Rows:
    tables = [pa.ipc.open_stream(answer.rows).read_all() for answer in answers if answer.rows]
    return json_regions([record for table in tables for record in table.to_pylist()])


def block_regions(report: Any) -> Rows:
    return regions(report["blocks"][-1]["rows"])


def sheet_regions(workbook: bytes) -> Rows:
    return regions(openpyxl.load_workbook(io.BytesIO(workbook))["Regions"].values)


def count_and_sum(table: pa.Table) -> Rows:
    return [[table.num_rows, sum(table["amount"].to_pylist())]]


def csv_totals(content: bytes) -> Rows:
    return count_and_sum(pyarrow.csv.read_csv(io.BytesIO(content)))


def copy_to(connection: Any) -> bytes:
    with connection.cursor().copy(f"COPY ({DOWNLOAD}) TO STDOUT (FORMAT csv, HEADER)") as copy:
        return b"".join(map(bytes, copy))


def fetch_arrow(lab: Lab) -> pa.Table:
    lab.user.flight.execute(DOWNLOAD)
    return lab.user.flight.fetch_arrow_table()


def await_rows(lab: Lab, statement: str) -> None:
    text = lab.fill(statement)
    lake.wait_until(text, lambda: fetch(lab.user.pgwire, text), 300)


def insert_until_counted(lab: Lab) -> None:
    lab.user.pgwire.execute(lab.fill(NEW_ENTRY))
    await_rows(lab, COUNTED_ENTRY)


def load(file: str, table: str, replace_file: str = "") -> dict[str, Way]:
    """The console's way includes its preview, which it always shows."""

    def by_console(lab: Lab) -> None:
        path = lab.path(file)
        form = upload(lab.user.console, {path.name: path.read_bytes()})
        for action in ("preview", "load"):
            form = submit(lab.user.console, form, action, name=lab.fill(table))

    options = {"name": table, "replace_file": replace_file}
    flags = f"--replace-file {replace_file}" if replace_file else ""
    return {
        "CLI": cli(f"load {{dir}}/{file} --name {table} {flags}"),
        "gRPC": Way(lambda lab: lab.user.grpc_load(lab.path(file), **lab.fill(options))),
    } | ({} if replace_file else {"HTTP": Way(by_console)})


def bulk(name: str, ways: dict[str, Way], where: str = "", before: Step | None = None) -> Feature:
    expected = f"{TOTALS} FROM input {where}"
    return Feature(name, ways, expected, TOTALS + " FROM t{n}", before, is_bulk=True)


def import_file(suffix: str) -> dict[str, Way]:
    peer = sql("CREATE TABLE t{n} AS FROM '{dir}/input." + suffix + "'", ["DuckLake"])
    return load(f"input.{suffix}", "t{n}") | peer


def copy_input(lab: Lab, connection: Any) -> None:
    connection.execute(lab.fill(f"CREATE TABLE t{{n}} ({COLUMNS})"))
    copy_from(connection, lab.fill("t{n}"), lab.path("input.csv"))


def start_stream(lab: Lab) -> None:
    table = lab.fill("t{n}")
    config = json.dumps({"stream": table})
    lab.user.cli("connector", "create", "--name", table, "--kind", "push", "--config", config)
    with lab.path("input.jsonl").open("rb") as lines:
        lab.user.push(table, lines.readlines(10_000))
    pack = lab.node.cli("pack", "infer", "--connector", table, as_json=False).stdout
    lab.path("t{n}.yaml").write_text(pack)
    lab.cli("pack load {dir}/t{n}.yaml --pin")
    lab.cli("run start t{n} --mode streaming")


def push_input(lab: Lab) -> None:
    lines = lab.path("input.jsonl").read_bytes().splitlines(keepends=True)
    for start in range(0, len(lines), PUSH_ROWS):
        lab.user.push(lab.fill("t{n}"), lines[start : start + PUSH_ROWS])
    await_rows(lab, "SELECT 1 FROM t{n} HAVING count(*) = {rows}")


def write_fixes(lab: Lab) -> None:
    fixed = "SELECT * REPLACE (-{k} AS amount) FROM orders WHERE {ten}"
    lab.write("fix_{n}.csv", fixed)
    lab.write("half_{n}.csv", fixed + " AND id * 2 < {rows}")


def load_fix(lab: Lab) -> None:
    write_fixes(lab)
    lab.cli("load {dir}/fix_{n}.csv --name orders")


def confirm(change: str) -> Way:
    """Previews a change of `orders` in the console, and confirms it."""

    def act(lab: Lab) -> None:
        post = partial(lab.user.console.post, "/tables/silver.orders/changes")
        [token] = re.findall('name="confirmed" value="(.*?)"', post({"do": change}).text)
        analysis_pages.ok(post({"do": change, "confirmed": token}))

    return Way(act)


def undelete_in_console(lab: Lab) -> None:
    listing = lab.user.console.get("/deleted-tables").text
    [table] = re.findall('name="id" value="(.*?)"', listing)
    analysis_pages.ok(lab.user.console.post("/deleted-tables", {"id": table}))


def erase_by_grpc(lab: Lab) -> None:
    number = lab.user.api("StartSubjectErasure", subjects=[lab.fill(PERSON)])["number"]
    status = partial(lab.user.api, "GetSubjectErasure", number=number)
    lake.wait_until("the erasure ends", lambda: status()["status"] == "done", 600)


def declare_view(lab: Lab) -> None:
    lab.cli("export {dir}/tenant{n}")
    lab.path("tenant{n}/sql/views/applied{n}.yaml").write_text(lab.fill("query: SELECT {k} AS k"))


def apply_by_grpc(lab: Lab, *, validate_only: bool) -> list[Any]:
    folder = lab.path("tenant{n}")
    paths = [path for path in folder.rglob("*") if path.is_file()]
    files = [{"path": str(p.relative_to(folder)), "content": p.read_text()} for p in paths]
    return lab.user.grpc("ApplyConfiguration", files=files, validate_only=validate_only)


def writing(command: str, pattern: str, read: Callable[[list[Any]], Rows]) -> Way:
    """A command whose result is the files that match a pattern."""

    def act(lab: Lab) -> list[Any]:
        lab.cli(command)
        return list(lab.folder.glob(lab.fill(pattern)))

    return Way(act, read)


def exported_totals(parts: Sequence[Any]) -> Rows:
    files: dict[str, list[bytes]] = {}
    for part in parts:
        if part.path == "silver/sales.parquet":
            files.setdefault(part.path, []).append(part.data)
    return parquet_totals([io.BytesIO(b"".join(chunks)) for chunks in files.values()])


def parquet_totals(files: Sequence[Any]) -> Rows:
    return count_and_sum(pa.concat_tables(map(pyarrow.parquet.read_table, files)))


TOTALS = "SELECT count(*), sum(id * account), sum(amount), max(sold_on), sum(length(note))"
DOWNLOAD = "SELECT id, region, amount, sold_on, note FROM sales"
DOWNLOADED = "SELECT count(*), sum(amount) FROM sales"
REVENUE = "SELECT region, sum(amount) FROM sales GROUP BY 1"
MEASURE = "SELECT region, MEASURE(revenue) FROM metrics.sales"
TAG = r"SELECT regexp_extract(note, 'tag\d+x') FROM sales WHERE id = {k}"
STOCKED = "SELECT amount FROM stock WHERE id = {k}"
NEW_ENTRY = "INSERT INTO ledger VALUES (-{k}, -{k}, 1)"
COUNTED_ENTRY = "SELECT entries FROM ledger_counts WHERE account = -{k}"
FIXED = "SELECT count(*), count(*) FILTER (WHERE amount = -{k}) FROM orders"
PERSON = "person{k}@orders.example"
tags = matches(r"tag\d+x")
orders = matches(r"\borders\b")

# fmt: off
READS = [
    query("look up a key", "SELECT email, amount FROM sales WHERE id = {k}", is_level=True),
    query("aggregate",
        "SELECT region, count(*), sum(amount) FROM sales WHERE id <> {k} GROUP BY 1"),
    query("join and rank", """SELECT s.id, s.amount - a.smallest FROM sales s
        JOIN (SELECT account, min(amount) AS smallest FROM sales GROUP BY 1) a USING (account)
        WHERE s.id <> {k} ORDER BY 2 DESC, 1 LIMIT 10"""),
    query("read a view", "SELECT max(total) FROM sums WHERE account <> {k}", """SELECT max(total)
        FROM (SELECT sum(amount) AS total FROM sales WHERE account <> {k} GROUP BY account)"""),
    Feature("read a materialized view",
        sql("SELECT sum(total) FROM stored_sums WHERE account <> {k}", (*READERS, "PostgreSQL")),
        "SELECT sum(amount) FROM sales WHERE account <> {k}", is_level=True),
    Feature("download all rows", {
        "CLI": Way(lambda lab: lab.node.cli("-o", "csv", "sql", DOWNLOAD, as_json=False).stdout,
            lambda text: csv_totals(text.encode())),
        "Flight": Way(fetch_arrow, count_and_sum),
        "pgwire": Way(lambda lab: copy_to(lab.user.pgwire), csv_totals),
        "HTTP": Way(lambda lab: lab.user.console.post("/sql/csv", {"q": DOWNLOAD}).body,
            csv_totals),
        "PostgreSQL": Way(lambda lab: copy_to(lab.postgres), csv_totals),
        "DuckLake": Way(lambda lab: lab.ducklake.execute(DOWNLOAD).to_arrow_table(), count_and_sum),
    }, DOWNLOADED, is_bulk=True),
    Feature("query a metric", sql(REVENUE, PEERS) | sql(MEASURE + " GROUP BY 1", EDITORS) | {
        "CLI": cli("metric query revenue --by region", json_regions),
        "gRPC": grpc("AnswerQuestion", arrow_regions, metrics=["revenue"], by=["region"]),
        "HTTP": page("/metrics?metric=revenue&by=region",
            lambda html: regions(analysis_pages.rows(html))),
        "MCP": mcp("query_metrics", lambda answer: regions(answer["rows"]),
            metrics=["revenue"], by=["region"]),
    }, REVENUE),
    Feature("time travel", sql(MEASURE + " WHERE known_at = '{then}' GROUP BY 1", READERS) | {
        "gRPC": grpc("AnswerQuestion", arrow_regions,
            metrics=["revenue"], by=["region"], known_at=["{then}"]),
    } | sql(REVENUE.replace("sales", "sales AT (VERSION => {snapshot})"), ["DuckLake"]),
        REVENUE.replace("sales", "input")),
    Feature("show a report", {
        "CLI": cli("report show overview", block_regions),
        "gRPC": grpc("AnswerReport", lambda parts: arrow_regions([parts[0].blocks[-1].answer]),
            id="overview"),
        "HTTP": page("/reports/overview",
            lambda html: regions(report_blocks.rows(report_blocks.blocks(html)["Regions"]))),
        "MCP": mcp("read_report", block_regions, report="overview"),
    }, REVENUE),
    Feature("export a report's workbook", {
        "CLI": writing("report export overview {dir}/report{n}.xlsx", "report{n}.xlsx",
            lambda files: sheet_regions(files[0].read_bytes())),
        "gRPC": grpc("ExportReport", lambda parts: sheet_regions(parts[0].content), id="overview"),
        "HTTP": Way(lambda lab: lab.user.console.get("/reports/overview/download").body,
            sheet_regions),
    }, REVENUE),
    Feature("query under a mask and a policy",
        sql("SELECT count(*), count(email), sum(amount) FROM sales WHERE id <> {k}", READERS,
            as_viewer=True),
        "SELECT count(*), 0, sum(amount) FROM sales WHERE id <> {k} AND region = 'area1'",
        before=cli("""sql "ALTER POLICY visible ON sales USING (region = 'area1')" """).act),
    Feature("search", {
        name: Way(way.act, tags)
        for name, way in sql("SELECT note FROM search('sales_text', 'ref{k}x')", EDITORS).items()
    } | {
        "HTTP": page("/search?q=ref{k}x", tags),
        "MCP": mcp("search", tags, query="ref{k}x"),
    }, TAG, is_level=True),
    Feature("explain a cell", {
        "CLI": cli("explain cell silver.sales note {k}", tags),
        "gRPC": grpc("Explain", tags, table="silver.sales", column="note", key=["{k}"]),
        "HTTP": page("/explain?table=silver.sales&column=note&key={k}", tags),
    }, TAG, is_level=True),
    Feature("list tables", {
        "CLI": cli("table list", orders),
        "gRPC": grpc("ListTables", orders),
        "HTTP": page("/tables", orders),
    } | sql("SELECT table_name FROM information_schema.tables WHERE table_name = 'orders'",
            ("Flight", "pgwire", "MCP")), "SELECT 'orders'", is_level=True),
    Feature("list runs", {
        "CLI": cli("run list", orders),
        "gRPC": grpc("ListRuns", orders),
        "HTTP": page("/runs", orders),
    }, "SELECT 'orders'", is_level=True),
]

STATEMENTS = [
    write("INSERT one row", "INSERT INTO stock VALUES (-{k}, 1, {n})",
        "SELECT amount FROM stock WHERE id = -{k}", "SELECT {n}", is_level=True),
    write("UPDATE one row", "UPDATE stock SET amount = -{n} WHERE id = {k}",
        STOCKED, "SELECT -{n}", is_level=True),
    write("DELETE one row", "DELETE FROM stock WHERE id = {k}",
        "SELECT count(*) FROM stock WHERE id = {k}", "SELECT 0", is_level=True),
    write("MERGE two rows", """MERGE INTO stock USING (VALUES ({k}), (-{k})) AS v(id)
        ON stock.id = v.id WHEN MATCHED THEN UPDATE SET amount = -{n}
        WHEN NOT MATCHED THEN INSERT VALUES (v.id, 1, -{n})""",
        "SELECT id FROM stock WHERE amount = -{n}", "VALUES ({k}), (-{k})", is_level=True),
    write("UPDATE all rows", "UPDATE stock SET account = {n}",
        "SELECT min(account), max(account) FROM stock", "SELECT {n}, {n}", is_bulk=True),
    Feature("create a materialized view",
        sql("CREATE MATERIALIZED VIEW m{n} AS SELECT region, sum(amount) AS total FROM sales "
            "GROUP BY 1", (*EDITORS, "PostgreSQL")),
        REVENUE, "SELECT region, total FROM m{n}", is_bulk=True),
    Feature("one row into a materialized view", {"pgwire": Way(insert_until_counted)}
        | sql(NEW_ENTRY + "; REFRESH MATERIALIZED VIEW ledger_counts", ["PostgreSQL"]),
        "SELECT 1", COUNTED_ENTRY, is_level=True),
    Feature("change a policy", sql("ALTER POLICY visible ON sales USING (id = {k})", EDITORS) | {
        "gRPC": grpc("ChangeAccess", sql="ALTER POLICY visible ON sales USING (id = {k})"),
    }, "SELECT {k}", "SELECT id FROM sales", is_level=True, is_observed_by_viewer=True),
]

ADMINISTRATION = [
    Feature("export the configuration", {
        "CLI": writing("export {dir}/tenant{n}", "tenant{n}/packs/*", orders),
        "gRPC": grpc("ExportConfiguration", orders),
    }, "SELECT 'orders'", is_level=True),
    Feature("plan a new view", {
        "CLI": cli("apply {dir}/tenant{n} --dry-run", matches(r"SELECT (\d+) AS k")),
        "gRPC": Way(partial(apply_by_grpc, validate_only=True), matches(r"SELECT (\d+) AS k")),
    }, "SELECT {k}", before=declare_view, is_level=True),
    Feature("apply a new view", {
        "CLI": cli("apply {dir}/tenant{n}"),
        "gRPC": Way(partial(apply_by_grpc, validate_only=False)),
    }, "SELECT {k}", "SELECT k FROM applied{n}", declare_view, is_level=True),
    Feature("export the Silver tables", {
        "CLI": writing("tenant export-data bench {dir}/data{n} --schema silver",
            "data{n}/silver/sales.parquet", parquet_totals),
        "gRPC": grpc("ExportTenantData", exported_totals, schemas=["silver"]),
    }, DOWNLOADED, is_bulk=True),
    Feature("back up the catalog", {
        "CLI": Way(lambda lab: lab.cli("backup create", lab.operator),
            lambda backup: [[len(backup["sha256"])]]),
        "gRPC": Way(lambda lab: lab.operator.api("CreateBackup"),
            lambda backup: [[len(backup["sha256"])]]),
    }, "SELECT 64", is_level=True),
]

TABLE_CHANGES = [
    Feature("load ten changed rows", load("fix_{n}.csv", "orders"),
        "SELECT count(*), count(*) FILTER (WHERE {ten}) FROM orders", FIXED, write_fixes,
        is_level=True),
    Feature("undo that load", {
        "CLI": cli("undo orders --yes"),
        "gRPC": grpc("UndoOperation", table="orders"),
        "HTTP": confirm("undo"),
    }, "SELECT {rows}, 0", FIXED, load_fix, is_level=True),
    Feature("replace that file", load("half_{n}.csv", "orders", "fix_{n}.csv"),
        "SELECT count(*), count(*) FILTER (WHERE {ten} AND id * 2 < {rows}) FROM orders", FIXED,
        load_fix, is_level=True),
    Feature("rename a column", sql("ALTER TABLE orders RENAME note TO c{n}", WRITERS) | {
        "CLI": cli("table rename-column orders note c{n} --yes"),
        "gRPC": grpc("AlterTable", table="orders",
            rename_column={"column": "note", "name": "c{n}"}),
    }, "SELECT note FROM orders WHERE id = {k}", "SELECT c{n} FROM orders WHERE id = {k}",
        after=cli("table rename-column orders c{n} note --yes").act, is_level=True),
    Feature("rename a table", sql("ALTER TABLE orders RENAME TO r{n}", WRITERS) | {
        "CLI": cli("table rename orders r{n} --yes"),
        "gRPC": grpc("AlterTable", table="orders", rename="r{n}"),
    }, "SELECT {rows}", "SELECT count(*) FROM r{n}",
        after=cli("table rename r{n} orders --yes").act, is_level=True),
    Feature("delete a table", sql("DROP TABLE silver.orders", WRITERS) | {
        "CLI": cli("table delete silver.orders --yes"),
        "gRPC": grpc("Delete", table="silver.orders"),
        "HTTP": confirm("delete"),
    }, "SELECT 0", "SELECT count(*) FROM information_schema.tables WHERE table_name = 'orders'",
        after=cli("table undelete orders").act, is_level=True),
    Feature("undelete a table", {
        "CLI": cli("table undelete orders"),
        "gRPC": grpc("UndeleteTable", table="orders"),
        "HTTP": Way(undelete_in_console),
    }, "SELECT {rows}", "SELECT count(*) FROM orders",
        cli("table delete silver.orders --yes").act, is_level=True),
    Feature("plan an erasure", {
        "CLI": cli(f"erase plan --subject {PERSON}", orders),
        "gRPC": grpc("PlanSubjectErasure", orders, subjects=[PERSON]),
    }, "SELECT 'orders'", is_bulk=True),
    Feature("erase a person", {
        "CLI": cli(f"erase run --subject {PERSON} --yes"),
        "gRPC": Way(erase_by_grpc),
    }, "SELECT 0", "SELECT id FROM orders WHERE id IN (0, {k})", is_bulk=True),
]

# These come last, because an erasure and an export would read all of their tables.
LOADS = [
    bulk("load CSV", import_file("csv")),
    bulk("load Parquet", import_file("parquet")),
    bulk("load JSON", import_file("jsonl")),
    bulk("load XLSX, a tenth of the rows", load("input.xlsx", "t{n}"),
        "WHERE id < {workbook_rows}"),
    bulk("COPY", {
        "pgwire": Way(lambda lab: copy_input(lab, lab.user.pgwire)),
        "PostgreSQL": Way(lambda lab: copy_input(lab, lab.postgres)),
    }),
    bulk("ADBC ingestion", {
        "Flight": Way(lambda lab: lab.user.flight.adbc_ingest(lab.fill("t{n}"), lab.arrow)),
        "DuckLake": Way(lambda lab: lab.ducklake.from_arrow(lab.arrow).create(lab.fill("t{n}"))),
    }),
    bulk("push, until visible", {"HTTP": Way(push_input)}, before=start_stream),
]
# fmt: on

FEATURES = [*READS, *STATEMENTS, *ADMINISTRATION, *TABLE_CHANGES, *LOADS]
