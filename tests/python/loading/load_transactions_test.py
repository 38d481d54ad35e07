"""Loads queue, roll back, predict their outcome and recognize files."""

import os
import pty
import subprocess
from concurrent.futures import ThreadPoolExecutor
from typing import Any

import openpyxl

from .loader import Loader

COUNTS = ("read", "inserted", "updated", "unchanged", "deleted", "rejected")


def types(summary: dict[str, Any]) -> dict[str, str]:
    return {column["column"]: column["type"] for column in summary["columns"]}


def test_concurrent_loads_each_add_their_rows_and_columns(loader: Loader) -> None:
    def load(n: int) -> int:
        return loader.load(f"{n}.csv", f"id,n,c{n} / k{n},{n},x", "--name", "race")["inserted"]

    with ThreadPoolExecutor(3) as pool:
        assert list(pool.map(load, range(3))) == [1, 1, 1]
    assert loader.values("race WHERE coalesce(c0, c1, c2) = 'x'") == [0, 1, 2]


def test_a_dry_run_has_the_outcome_of_the_load(loader: Loader) -> None:
    for lines, options, expected in [
        ("hall,n / a,1 / b,2 / c,3 / d,4,5", [], [4, 3, 0, 0, 0, 1]),
        ("hall,n / a,1 / b,2.5", ["--slice", "file"], [2, 2, 0, 0, 3, 0]),
        ("hall,n / a,7", ["--replace"], [1, 1, 0, 0, 2, 0]),
    ]:
        dry = loader.load("seats.csv", lines, "--dry-run", *options)
        real = loader.load("seats.csv", lines, *options)
        assert [dry[count] for count in COUNTS] == [real[count] for count in COUNTS] == expected
        for part in ("is_new", "columns", "reasons", "type_changes"):
            assert dry[part] == real[part]


def test_a_failed_load_keeps_the_rows_and_columns(loader: Loader) -> None:
    loader.load("pumps.csv", "id,n / a,1", "--key", "id")
    for options in ([], ["--replace"]):
        assert "all 2 records" in loader.refusal("pumps.csv", "id,n,m / ,x,1 / ,y,2", *options)
        assert loader.node.json("sql", "SELECT * FROM pumps") == [
            {"id": "a", "n": 1, "_extra": None}
        ]
    assert loader.load("pumps.csv", "id,n / b,2")["inserted"] == 1


def test_a_replacement_infers_again_but_keeps_edits(loader: Loader) -> None:
    loader.load(
        "lots.csv",
        "id,n,code,junk,updated_at / a,ask,1,x,2026-05-01 10:00:00 / b,1,1,x,2026-05-01 10:00:00",
    )
    pack = loader.node.cli("pack", "show", "lots", as_json=False).stdout
    loader.write("pack/entities.yaml", pack.replace("int64", "'decimal(30,2)'"))
    loader.node.cli("pack", "load", str(loader.directory / "pack"), "--pin")
    for n in (2, 3):
        summary = loader.load("lots.csv", f"id,n,code / b,{n},7", "--replace")
        assert types(summary) == {
            "id": "string",
            "n": "int64",
            "code": "decimal(30,2)",
            "junk": "string",
            "updated_at": "local_timestamp",
        }
    loader.node.cli("load", "--name", "lots", "--key", "none")
    assert loader.values("lots") == [3]


def test_rejected_placeholders_stay_out_of_a_rebuild(loader: Loader) -> None:
    loader.load("bids.csv", "id,n / a,1")
    later = "id,n / b,pending / c,2.5"
    change = {"column": "n", "from": "int64", "to": "string", "values": ["pending"]}
    for table in ("bids", "new_bids"):
        (reported,) = loader.load("bids.csv", later, "--dry-run", "--name", table)["type_changes"]
        assert reported == change | ({} if table == "bids" else {"from": "decimal(18,1)"})
    assert loader.load("bids.csv", later, "--reject-invalid")["rejected"] == 1
    loader.load("bids.csv", "id,n / d,3.25")
    assert loader.values("bids") == [1, 2.5, 3.25]


def test_a_prompt_can_be_abandoned_or_answered(loader: Loader) -> None:
    node, path = loader.node, loader.write("quotes.csv", "id,n / a,1 / b,open")
    server = "http://" + node.addresses()["admin"]
    command = [node.binary, "load", path, "--server", server, "--token", node.token]
    for answer in (b"", b"r\n"):
        keyboard, terminal = pty.openpty()
        with subprocess.Popen(command, stdin=terminal, stderr=subprocess.PIPE) as load:
            assert load.stderr and load.stderr.read(22) == b"Column n would be text"
            if answer:
                os.write(keyboard, answer)
            else:
                load.kill()
            load.communicate(timeout=60)
        os.close(keyboard)
        os.close(terminal)
    assert loader.values("quotes") == [1]


def test_an_empty_column_gets_the_type_of_its_first_values(loader: Loader) -> None:
    loader.load("tanks.csv", "id,n,note / a,,x")
    for options in (["--dry-run"], []):
        summary = loader.load("tanks.csv", "id,n,note / b,10,1 / c,9,2", *options)
        assert [(c["column"], c["to"]) for c in summary["type_changes"]] == [("n", "int64")]
    assert loader.values("tanks") == [9, 10, None]


def test_a_copy_of_an_old_file_does_not_undo_updates(loader: Loader) -> None:
    for name, n, options, expected in [
        ("a/rates.csv", 1, [], 1),
        ("a/rates.csv", 2, [], 2),
        ("b/rates.csv", 1, [], 2),
        ("a/rates.csv", 1, [], 1),
        ("b/rates.csv", 2, ["--reload"], 2),
        ("rates_1.csv", 3, ["--name=rates"], 3),
        ("rates_2.csv", 1, ["--name=rates"], 1),
    ]:
        loader.load(name, f"id,n / a,{n}", *options)
        assert loader.values("rates") == [expected]


def test_a_file_without_a_key_owns_exactly_its_rows(loader: Loader) -> None:
    first = "room,n,note / a,1,x / b,2,y"
    loader.load("real/keys.csv", first)
    assert loader.load("copy/keys.csv", first)["unchanged"] == 2
    loader.load("copy/keys.csv", "room,n,note / c,3,z", "--slice", "file")
    loader.node.cli("connector", "delete", "keys", "--yes")
    (loader.directory / "link").symlink_to("real")
    loader.load("link/keys.csv", "room,n / d,4")
    assert loader.node.sql("SELECT n, note FROM keys ORDER BY n") == [(3, "z"), (4, None)]


def test_a_declared_key_covers_appended_rows(loader: Loader) -> None:
    loader.load("vans.csv", "id,n / a,1", "--key", "id")
    loader.load("vans.csv", "id,n / b,2", "--append")
    assert "repeat its key id" in loader.refusal("vans.csv", "id,n / b,9", "--append")
    assert loader.load("vans.csv", "id,n / b,3")["updated"] == 1
    loader.node.cli("load", "--name", "vans", "--key", "n")
    assert "repeat its key n" in loader.refusal("vans.csv", "id,n / c,3 / d,4", "--append")
    assert loader.values("vans") == [1, 2, 3]


def test_directories_become_columns(loader: Loader) -> None:
    for year in (2025, 2026):
        loader.write(f"year={year}/city=Le%20Mans/part.csv", "gate,n / a,1")
    loader.load_directory("--name", "laps")
    assert loader.values("laps WHERE city = 'Le Mans'", "year") == [2025, 2026]
    loader.write("_delta_log/0.json", "{}")
    assert "Delta" in loader.node.cli("load", str(loader.directory), check=False).stderr


def test_a_sheet_of_notes_does_not_hide_the_table(loader: Loader) -> None:
    book = openpyxl.Workbook()
    for line in ("Notes", "Figures are net", "Draft"):
        book.worksheets[0].append([line])
    sheet = book.create_sheet("Data")
    for row in (["id", "n"], ["a", 5]):
        sheet.append(row)
    book.save(loader.directory / "budget.xlsx")
    loader.load_directory()
    assert loader.values("budget") == [5]


def test_checks_apply_to_a_user_who_may_not_query(loader: Loader) -> None:
    node, user = loader.node, "operator@example.com"
    loader.load("tolls.csv", "road,day / a,2026-05-13 / b,2026-05-14")
    admin = ("--tenant", "acme", "--token", (node.data / "admin.token").read_text().strip())
    node.cli("user", "create", "--email", user, "--role", "operator", *admin)
    token = ("--token", node.json("token", "create", "--user", user, *admin)["secret"])
    refusal = loader.refusal("tolls.csv", "road,day / a,2026-06-13", *token)
    assert "has the name of" in refusal and "2026-05" not in refusal
    assert "role engineer" in loader.refusal("tolls.csv", "road,day / a,1", "--slice=file", *token)
    assert loader.load("june.csv", "road,day / a,2026-06-13", "--name=tolls", *token)["inserted"]


def test_a_url_is_subject_to_the_source_policy(loader: Loader) -> None:
    url = "file://" + loader.write("outside.csv", "id,n / a,1")
    refused = loader.node.cli("load", url, "--dry-run", check=False)
    assert refused.returncode and "outside the allowed directories" in refused.stderr


def test_a_replacement_reads_a_grown_file_from_its_start(loader: Loader) -> None:
    path = loader.node.source / "stops.csv"
    for table, source in (("stops", str(path)), ("remote_stops", path.as_uri())):
        for lines in ("a,1\n", "a,1\nb,2\n"):
            path.write_text("line,n\n" + lines)
            loader.node.cli("load", source, "--name", table, "--replace")
        assert loader.values(table) == [1, 2]
