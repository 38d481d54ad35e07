"""A file that could double or delete rows is held, and every entrance asks the same question."""

import base64
import json
import os
import pty
import re
import shlex
import subprocess
import zipfile
from dataclasses import dataclass

import grpc
import pytest
from admin_api.client import Api, message
from lake import Node

from .loader import Loader


def days(first: int, last: int, extra: int = 0) -> str:
    lines = (f"2026-01-{day},north,{day + extra}" for day in range(first, last + 1))
    return " / ".join(["day,region,n", *lines])


@dataclass
class History:
    """Two states of a directory. The second is doubtful."""

    before: dict[str, str]
    after: dict[str, str]
    likely: str
    rows: int


FULL = {"all_2026-01-20.csv": days(11, 20)}
MONTHS = {"spend_2026-01-15.csv": days(11, 15), "spend_2026-01-20.csv": days(16, 20)}
YEARS = {"gdp_2025.csv": "year,n / 2022,1 / 2023,2 / 2024,3"}
OTHER_DAY = {"d=2/part-c.csv": "shop,n / a,1"}
STOCK = "shop,exported_at,n / a,{0}T06:00:00Z,4 / b,{0}T06:00:00Z,9 / c,{0}T06:00:00Z,{1}"
MONDAY = {"stock_2026-01-19.csv": STOCK.format("2026-01-19", 2)}
HISTORIES = {
    "stamped": History(
        MONDAY, MONDAY | {"stock_2026-01-20.csv": STOCK.format("2026-01-20", 3)}, "table", 3
    ),
    "full": History(FULL, FULL | {"all_2026-01-21.csv": days(11, 21)}, "table", 11),
    "period": History(MONTHS, MONTHS | {"spend_2026-01-25.csv": days(16, 20, 7)}, "column:day", 10),
    "years": History(
        YEARS, YEARS | {"gdp_2026.csv": "year,n / 2022,6 / 2023,7 / 2024,8"}, "column:year", 3
    ),
    "rewritten": History({"today.csv": days(11, 14)}, {"today.csv": days(11, 12, 7)}, "file", 2),
    "partition": History(
        OTHER_DAY | {"d=1/part-a.csv": "shop,n / a,10 / b,20"},
        OTHER_DAY | {"d=1/part-b.csv": "shop,n / a,11 / b,21"},
        "folder",
        3,
    ),
    "restarted": History(
        {"may.csv": "id,day / 1,2026-05-13 / 2,2026-05-14"},
        {
            "may.csv": "id,day / 1,2026-05-13 / 2,2026-05-14",
            "sep.csv": "id,day / 1,2026-09-13 / 2,2026-09-14",
        },
        "append",
        4,
    ),
}


def change(loader: Loader, before: dict[str, str], after: dict[str, str]) -> None:
    for name in before.keys() - after.keys():
        (loader.directory / name).unlink()
    for name, lines in after.items() - before.items():
        loader.write(name, lines)


def answers(text: str) -> list[tuple[str, int]]:
    """Returns the command and the estimated rows of each answer in a question."""
    matches = re.findall(r"`lakewright ([^`]+)`.*; about (\d+) rows", text)
    return [(command, int(rows)) for command, rows in matches]


def count(node: Node, table: str) -> int:
    return node.sql(f"SELECT count(*) FROM {table}")[0][0]


@pytest.mark.parametrize("name", HISTORIES)
def test_a_script_and_a_folder_get_the_same_question(node: Node, name: str) -> None:
    history = HISTORIES[name]
    loader = Loader(node, node.source / name)
    loaded = f"{name}_loaded"
    load = ("load", str(loader.directory), "--name", loaded)
    change(loader, {}, history.before)
    node.cli(*load)
    watch = ("--config", json.dumps({"settle_ms": 0, "stream": f"{name}_watched"}), "--name", name)
    node.cli("connect", "files", f"url={loader.directory}", *watch, "--schedule=none")
    rows = count(node, loaded)
    log = node.json("undo", loaded, "--list")
    change(loader, history.before, history.after)

    refusals = [node.cli(*of, check=False, as_json=False) for of in (load, ("sync", name))]
    assert all(refusal.returncode for refusal in refusals)
    assert (count(node, loaded), count(node, f"{name}_watched")) == (rows, rows)
    assert node.json("undo", loaded, "--list") == log
    of_load, of_folder = (answers(refusal.stderr) for refusal in refusals)
    assert [estimate for _, estimate in of_load] == [estimate for _, estimate in of_folder]
    assert of_load[0][0].endswith(history.likely) and of_load[0][1] == history.rows
    assert answers(node.cli("resolve", f"{name}_watched", as_json=False).stdout) == of_folder

    for command, _ in (of_load[0], of_folder[0]):
        node.cli(*shlex.split(command))
    node.cli(*load)
    node.cli("sync", name)
    expected = sorted(node.sql(f"SELECT * FROM {loaded}"))
    assert len(expected) == history.rows
    assert sorted(node.sql(f"SELECT * FROM {name}_watched")) == expected


def test_a_new_table_asks_about_files_that_repeat_each_other(loader: Loader) -> None:
    node = loader.node
    change(loader, {}, HISTORIES["full"].after)
    refusal = node.cli("load", str(loader.directory), "--name=doses", check=False, as_json=False)
    assert refusal.returncode and node.cli("table", "describe", "doses", check=False).returncode
    node.cli(*shlex.split(answers(refusal.stderr)[0][0]))
    assert count(node, "doses") == 11
    loader.write("all_2026-01-22.csv", days(13, 22))
    loader.load_directory("--name=doses")
    assert loader.values("doses") == list(range(13, 23))


def test_parts_that_share_their_first_column_are_one_export(loader: Loader) -> None:
    loader.write("north.csv", days(11, 13))
    loader.write("south.csv", days(11, 13, 10).replace("north", "south"))
    loader.load_directory("--name=regions", "--slice=table")
    assert loader.values("regions") == [11, 12, 13, 21, 22, 23]


def test_the_held_parts_of_an_export_do_not_replace_each_other(node: Node) -> None:
    loader = Loader(node, node.source / "parts")
    loader.write("north_2026-01-20.csv", days(11, 13))
    settings = (f"url={loader.directory}", "--config", '{"settle_ms": 0}')
    node.cli("connect", "files", *settings, "--name=parts", "--schedule=none")
    loader.write("north_2026-01-21.csv", days(11, 13, 10))
    loader.write("south_2026-01-21.csv", days(11, 13, 20).replace("north", "south"))
    assert node.cli("sync", "parts", check=False).returncode
    node.cli("resolve", "parts", "replace", "--slice=column:day")
    assert loader.values("parts") == [21, 22, 23, 31, 32, 33]


def test_the_members_of_an_archive_are_compared(loader: Loader) -> None:
    path = loader.directory / "exports.zip"
    with zipfile.ZipFile(path, "w") as archive:
        for name, lines in HISTORIES["full"].after.items():
            archive.writestr(name, lines.replace(" / ", "\n"))
    load = ("load", str(path), "--name=zipped")
    assert "extract its files" in loader.node.cli(*load, "--slice=column:day", check=False).stderr
    refusal = loader.node.cli(*load, check=False, as_json=False)
    loader.node.cli(*shlex.split(answers(refusal.stderr)[0][0]))
    assert loader.values("zipped") == list(range(11, 22))


def test_ordinary_next_files_need_no_question(loader: Loader) -> None:
    loader.load("visits_1.csv", days(11, 12), "--name=visits")
    loader.load("visits_2.csv", days(13, 14), "--name=visits")
    grown = loader.load("visits_2.csv", days(13, 15), "--name=visits")
    assert (grown["inserted"], grown["unchanged"]) == (1, 2)
    assert loader.load("visits_1 (1).csv", days(11, 12), "--name=visits")["inserted"] == 0
    assert loader.values("visits") == [11, 12, 13, 14, 15]


@pytest.mark.parametrize("rule", ["--mode=append", "--slice=column:month"])
def test_a_confirmed_rule_ignores_a_guessed_key(loader: Loader, rule: str) -> None:
    table = re.sub(r"\W", "", rule)
    loader.load("1.csv", "id,month,n / a,2026-05,1 / b,2026-05,2", "--name", table)
    loader.load("2.csv", "id,month,n / a,2026-06,3 / a,2026-06,4", "--name", table, rule)
    loader.load("3.csv", "id,month,n / a,2026-07,5 / a,2026-07,6", "--name", table)
    assert loader.values(table) == [1, 2, 3, 4, 5, 6]


def test_a_terminal_asks_once(loader: Loader) -> None:
    node = loader.node
    server = "http://" + node.addresses()["admin"]

    def load(last: int, answer: bytes) -> str:
        path = loader.write(f"shots_2026-01-{last}.csv", days(11, last))
        command = [node.binary, "load", path, "--name=shots", "--server", server]
        keyboard, terminal = pty.openpty()
        os.write(keyboard, answer)
        done = subprocess.run(
            [*command, "--token", node.token], stdin=terminal, capture_output=True, timeout=60
        )
        os.close(keyboard)
        os.close(terminal)
        return done.stderr.decode()

    load(20, b"")
    assert "1 (likely): each export replaces all rows; about 11 rows" in load(21, b"q\n")
    assert count(node, "shots") == 10
    load(21, b"1\n")
    assert "likely" not in load(22, b"")
    assert count(node, "shots") == 12


def test_the_api_sends_the_question_before_its_error(node: Node) -> None:
    def load(api: Api, last: int, **options: str) -> grpc.Call:
        name = f"calls_2026-01-{last}.csv"
        data = base64.b64encode(days(11, last).replace(" / ", "\n").encode()).decode()
        file = {"name": name, "path": name}
        request = message(
            "LoadFiles", options={"name": "calls", **options}, file=file, data=data, end=True
        )
        return api.start("LoadFiles", iter([request]))

    with Api(node) as api:
        list(load(api, 20))
        events = load(api, 21)
        question = next(event.held for event in events if event.HasField("held"))
        with pytest.raises(grpc.RpcError, match="nothing was loaded"):
            next(events)
        likely = question.answers[0]
        assert (question.rows, likely.slice, likely.rows) == (10, "table", 11)
        list(load(api, 21, mode=likely.mode, slice=likely.slice))
    assert count(node, "calls") == 11


def test_an_empty_part_belongs_to_its_partition(loader: Loader) -> None:
    loader.write("d=1/part-0.csv", "shop,n")
    loader.write("d=1/part-1.csv", "shop,n / a,1")
    loader.load_directory("--name=tasks", "--slice=folder")
    assert loader.values("tasks") == [1]
