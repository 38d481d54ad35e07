"""Which files share a table, and what `load` reports about it."""

import gzip
import zipfile

import openpyxl

from .loader import Loader


def test_unrelated_files_get_their_own_tables(loader: Loader) -> None:
    loader.write("erp.buyers.csv", "id,n / 1,1")
    loader.write("erp.sellers.2026-05.csv", "id,n / 1,2")
    loader.write("cars/dump.csv", "id,n,seats / 1,3,4")
    loader.write("boats/dump.csv", "id,n,masts / 1,4,2")
    with zipfile.ZipFile(loader.directory / "backup.zip", "w") as archive:
        archive.writestr("db/rooms.csv", "id,n,beds\n1,5,2\n")
        archive.writestr("db/guests.csv", "id,n,age\n1,6,30\n")
    tables = ["erp_buyers", "erp_sellers", "cars_dump", "boats_dump", "rooms", "guests"]
    contents = {table: loader.values(table) for table in loader.load_directory()}
    assert contents == {table: [n] for n, table in enumerate(tables, 1)}


def test_dotted_names_stay_apart_across_loads(loader: Loader) -> None:
    files = ["hr.staff.csv", "hr.office.csv", "hr.staff.v2.csv"]
    tables = [loader.load(file, "id,n / a,1")["table"] for file in files]
    assert tables == ["hr", "hr_office", "hr"]


def test_regional_files_share_one_table_in_every_load(loader: Loader) -> None:
    loader.write("shops.apac.csv", "id,n / a,1")
    loader.write("shops.emea.csv", "id,n / b,2")
    loader.write("orders_france.csv", "id,m / a,1")
    loader.write("orders_netherlands.csv", "id,m / b,2")
    for _ in range(2):
        assert sorted(loader.load_directory()) == ["orders_france", "shops"]


def test_an_unrelated_file_of_the_same_name_is_refused(loader: Loader) -> None:
    loader.load("a/extract.csv", "id,n,seats / 1,1,4")
    assert "--name" in loader.refusal("b/extract.csv", "id,n,masts / 1,2,2")


def test_sheets_of_the_same_name_stay_apart(loader: Loader) -> None:
    for n, name in enumerate(("east", "west")):
        book = openpyxl.Workbook()
        for sheet in (book.active, book.create_sheet("Costs")):
            sheet.append(["id", "n"])
            sheet.append(["a", n])
        book.save(loader.directory / f"{name}.xlsx")
    loader.load_directory()
    assert (loader.values("east_costs"), loader.values("west_costs")) == ([0], [1])


def test_the_last_of_several_exports_wins(loader: Loader) -> None:
    loader.write("parts_8.csv", "id,Unit Cost / a,1 / b,2")
    loader.write("parts_9.csv", "id,unit_cost / a,1 / b,3")
    loader.write("parts_10.csv", "id,unit_cost,note / a,1, / b,4,x")
    assert list(loader.load_directory("--name", "parts")) == ["parts"]
    assert loader.values("parts", "unit_cost") == [1, 4]


def test_files_that_each_number_their_rows_are_all_kept(loader: Loader) -> None:
    loader.write("north.csv", "id,n / 1,1 / 2,2")
    loader.write("south.csv", "id,n / 1,3 / 2,4")
    loader.load_directory("--name", "receipts")
    assert loader.values("receipts") == [1, 2, 3, 4]


def test_unrelated_rows_with_the_same_numbers_do_not_merge(loader: Loader) -> None:
    def lines(names: str, day: int) -> str:
        rows = (f"{i},{name},2026-05-0{day} 10:00:00" for i, name in enumerate(names, 1))
        return " / ".join(["id,name,updated_at", *rows])

    loader.load("clients.csv", lines("abc", 1))
    assert loader.load("clients.csv", lines("abd", 2))["updated"] == 3
    assert "--mode append" in loader.refusal("west.csv", lines("pqr", 3), "--name", "clients")
    loader.load_directory("--name", "patrons")
    assert loader.values("patrons", "name") == list("abdpqr")


def test_replace_keeps_the_rows_of_a_damaged_file(loader: Loader) -> None:
    loader.write("a.txt", "id,n / a,1 / b,2")
    loader.load_directory("--name", "meters")
    packed = gzip.compress(b"id,n\n" + b"".join(b"k%d,%d\n" % (i, i) for i in range(99)))
    binary = bytes(range(256))
    for name, content in (("b.csv.gz", packed[:-30]), ("b.txt", binary), ("part-01", binary)):
        damaged = loader.directory / name
        damaged.write_bytes(content)
        options = (str(damaged), "--name", "meters", "--replace")
        assert name in loader.refusal("a.csv", "id,n / a,3 / c,4", *options)
    assert loader.values("meters") == [1, 2]


def test_a_line_that_names_the_tables_columns_is_the_header(loader: Loader) -> None:
    loader.load("sizes.csv", "shoe,36,38,41 / a,1,5,3", "--header", "1")
    loader.load("sizes.csv", "shoe,36,38,41 / a,1,5,3 / b,4,2,6")
    assert loader.values("sizes", "shoe") == ["a", "b"]


def test_respelled_columns_continue_the_table(loader: Loader) -> None:
    key = ["--key", "Bin No,shelf_no"]
    loader.load("bins.csv", "Bin No,Shelf No,On Hand / 1,1,5 / 1,2,6", *key)
    later = loader.load("bins.csv", "bin_no,ShelfNo,on-hand / 1,2,many")
    assert (later["updated"], len(later["columns"])) == (1, 3)
    assert loader.values("bins", "on_hand") == ["5", "many"]


def test_the_summary_describes_the_table_and_the_users_file(loader: Loader) -> None:
    loader.load("tasks.csv", "id,n,m / a,1.25,x / b,2,x")
    summary = loader.load("tasks.csv", "id,n,m / a,3,x / b,2,x / ,4,x / c,5,x")
    counts = ("read", "inserted", "updated", "unchanged", "rejected")
    assert [summary[count] for count in counts] == [4, 1, 1, 1, 1]
    assert summary["columns"][1]["type"] == "decimal(18,2)"
    assert summary["reasons"][0]["location"] == f"{loader.directory}/tasks.csv, line 4"
    assert "all 2 records" in loader.refusal("tasks.csv", "id,n,m / ,6,x / ,7,y")


def test_the_header_option_reports_dropped_lines(loader: Loader) -> None:
    summary = loader.load("stock.csv", "Depot,Leeds / item,n / nut,1", "--header", "2")
    assert any(n.startswith(f"{loader.directory}/stock.csv") for n in summary["notices"])
    assert loader.values("stock") == [1]
    loader.load("pairs.csv", "a,b / c,d", "--header", "none")
    assert loader.values("pairs", "column_1") == ["a", "c"]


def test_a_table_of_another_pack_accepts_files_that_fit_it(loader: Loader) -> None:
    loader.node.cli("pack", "load", "crm", "--pin")
    file, name = "marketing_spend.csv", ("--name", "marketing_spend")
    lines = "day,channel,campaign,{} / 2026-05-01,web,a,{} / 2026-05-02,web,a,2"
    loader.load(file, lines.format("amount", 1), *name)
    # Until it has records, the built-in table would give way to a new one.
    assert " ".join(name) in loader.refusal(file, lines.format("amount", 3))
    loader.load(file, lines.format("amount", 3), *name)
    assert 'no column for "fee"' in loader.refusal(file, lines.format("fee", 4), *name)
    assert "pack crm" in loader.refusal(file, lines.format("amount", 5), *name, "--append")
    assert loader.values("marketing_spend", "amount::int") == [2, 3]
    repeated = lines.format("amount", 6) + " / 2026-05-02,ads,a,7 / 2026-05-02,web,a,8"
    assert "1 records repeat the key day,channel,campaign" in loader.refusal(file, repeated, *name)
    assert loader.values("marketing_spend", "amount::int") == [2, 3]
    refused = "SELECT sum(refused) FROM system.audit_days WHERE kind = 'create_connector'"
    assert loader.node.sql(refused) == [(0,)]


def test_replace_is_refused_for_a_scoped_key(loader: Loader) -> None:
    entity = "name: Till, table: tills, streams: [tills], key: {path: $.id, scope: $.shop}"
    fields = ", ".join(f"{{name: {name}, type: string, from: $.{name}}}" for name in ("id", "shop"))
    loader.write("entities.yaml", f"pack: tills / entities: [{{{entity}, fields: [{fields}]}}]")
    loader.node.cli("pack", "load", str(loader.directory), "--pin")
    assert "`scope`" in loader.refusal("tills.csv", "id,shop / a,x / b,x", "--replace")
