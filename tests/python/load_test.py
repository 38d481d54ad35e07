"""`lakewright load`: from a file to an answer, for somebody who has nothing yet."""

import json
import os
import socket
import subprocess
from datetime import timedelta

import openpyxl
import pytest
from lake import BINARY

DEALS = """Deal;Account;Amount;Stage;Close date;Changed at
D-1;Müller GmbH;12.500,00;Won;05.03.2026;2026-03-05 17:15:00
D-2;Acme Inc;980,50;Open;31.05.2026;2026-04-02 09:00:00
D-3;Acme Inc;1,50;Open;31.05.2026;2026-04-02 09:00:00
"""


@pytest.fixture
def here(tmp_path):
    """Runs the program in an empty directory; a node that it starts ends with the test."""
    clean = {k: v for k, v in os.environ.items() if not k.startswith("LAKEWRIGHT")}
    env = dict(clean, HOME=str(tmp_path), XDG_CONFIG_HOME=str(tmp_path))

    def run(*args, stdin=None, check=True):
        done = subprocess.run(
            [str(BINARY), *args],
            cwd=tmp_path,
            env=env,
            input=stdin,
            capture_output=True,
            text=True,
            timeout=120,
        )
        assert not check or done.returncode == 0, done.stderr
        return done

    run.at = tmp_path
    yield run
    run("stop")


def rows(here, query):
    return [tuple(row.values()) for row in json.loads(here("-o", "json", "sql", query).stdout)]


def test_one_command_makes_a_table_and_the_next_one_asks_it(here):
    (here.at / "deals.csv").write_text(DEALS)
    done = here("load", "deals.csv")
    assert "lakewright stop" in done.stderr and "3 records read" in done.stdout
    answer = "SELECT stage, sum(amount) AS total FROM deals GROUP BY 1 ORDER BY 1"
    assert rows(here, answer) == [("Open", 982.0), ("Won", 12500.0)]
    # Loading it again doubles nothing, a newer version replaces, a new column joins.
    changed = DEALS.replace("Changed at\n", "Changed at;Owner\n").replace("980,50", "990,50")
    (here.at / "deals.csv").write_text(changed.replace("09:00:00", "10:00:00;kim"))
    assert "new columns: owner" in here("load", "deals.csv").stderr
    asked = "SELECT deal, amount, close_date, owner FROM deals ORDER BY 1"
    assert rows(here, asked) == [
        ("D-1", 12500.0, "2026-03-05", None),
        ("D-2", 990.5, "2026-05-31", "kim"),
        ("D-3", 1.5, "2026-05-31", "kim"),
    ]
    pack = here("pack", "show", "deals").stdout
    assert "key: {path: '$.Deal'}" in pack and "format: '1.234,56'" in pack
    (here.at / "mine").mkdir()
    (here.at / "mine" / "entities.yaml").write_text(pack)
    here("pack", "load", "mine", "--pin")
    # The node and its tables outlive a stop.
    here("stop")
    assert "no node is running" in here("stop").stdout
    here("start")
    assert rows(here, "SELECT count(*) AS n FROM deals") == [(3,)]


def test_a_node_that_is_named_and_does_not_answer_is_not_replaced_by_the_own_one(here):
    (here.at / "deals.csv").write_text(DEALS)
    here("start")
    with socket.socket() as nobody:
        nobody.bind(("127.0.0.1", 0))
        named = ["--server", f"http://127.0.0.1:{nobody.getsockname()[1]}", "--token", "lw_none"]
        assert here(*named, "load", "deals.csv", check=False).returncode != 0
    assert here("sql", "SELECT count(*) FROM deals", check=False).returncode != 0


def test_files_without_a_key_keep_each_row(here):
    (here.at / "sales.csv").write_text("item,price\ntea,1.5\ntea,1.5\ncake,3\n")
    total = "SELECT count(*) AS n, sum(price) AS s FROM sales"
    for _ in range(2):
        done = here("load", "sales.csv")
        assert "position in the file" in done.stderr
        assert rows(here, total) == [(3, 6.0)]
    # Once each file replaces its own rows, what it no longer has goes, and another file adds to it.
    (here.at / "sales.csv").write_text("item,price\ntea,1.5\n")
    (here.at / "more").mkdir()
    (here.at / "more" / "sales.csv").write_text("item,price\ncake,3\n")
    assert (
        "`lakewright load sales.csv --slice file`" in here("load", "sales.csv", check=False).stderr
    )
    here("load", "sales.csv", "--slice", "file")
    here("load", "more/sales.csv")
    assert rows(here, total) == [(2, 4.5)]


def test_later_files_may_need_wider_types(here):
    (here.at / "stock.csv").write_text("id,code,amount,due\nA1,7,12.50,2026-03-05\n")
    here("load", "stock.csv")
    later = "id,code,amount,due\nA1,7b,9999.999,2026-03-05 17:15:00\n"
    (here.at / "stock.csv").write_text(later)
    here("load", "stock.csv")
    asked = "SELECT code, CAST(amount AS text) AS a, CAST(due AS text) AS d FROM stock"
    assert rows(here, asked) == [("7b", "9999.999", "2026-03-05 17:15:00")]
    (here.at / "stock.csv").write_text("id;code;amount;due\nA1;7b;12.500;2026-03-05\n")
    refused = here("load", "stock.csv", "--decimals", "comma", check=False)
    assert refused.returncode and "different format for column amount" in refused.stderr
    (here.at / "stock.csv").write_text("id,code,amount,due\nA2,7,1e-30,2026-03-05\n")
    assert "widened amount to string" in here("load", "stock.csv").stderr
    assert rows(here, "SELECT amount FROM stock ORDER BY id") == [("9999.999",), ("1e-30",)]
    (here.at / "other").mkdir()
    (here.at / "other" / "stock.csv").write_text("id,sku,colour\n1,x,red\n")
    assert "choose another table with --name" in here("load", "other/stock.csv", check=False).stderr


def test_standard_input_workbooks_and_several_files(here):
    here("load", "-", "--name", "events", stdin='{"id":1,"kind":"a"}\n{"id":2,"kind":"b"}\n')
    book = openpyxl.Workbook()
    for row in (["Deals of March"], [], ["Id", "Total"], ["D-1", 12.5], ["D-2", 7]):
        book.active.append(row)
    book.active.title = "March"
    for row in (["Code", "Rate"], ["EUR", 1.08], ["USD", 1]):
        (book["Rates"] if "Rates" in book.sheetnames else book.create_sheet("Rates")).append(row)
    book.save(here.at / "march.xlsx")
    (here.at / "parts").mkdir()
    for part in (1, 2):
        (here.at / "parts" / f"users-{part}.csv").write_text(f"email,age\nu{part}@x.org,4{part}\n")
    (here.at / "parts" / "teams.csv").write_text("team,size\nred,4\nblue,5\n")
    here("load", "march.xlsx", "parts")
    assert rows(here, "SELECT id, kind FROM events ORDER BY 1") == [(1, "a"), (2, "b")]
    assert rows(here, "SELECT sum(total) AS t FROM march") == [(19.5,)]
    assert rows(here, "SELECT rate FROM march_rates ORDER BY code") == [(1.08,), (1.0,)]
    assert rows(here, "SELECT team FROM teams ORDER BY size") == [("red",), ("blue",)]
    assert rows(here, "SELECT age FROM users_1 ORDER BY 1") == [(41,), (42,)]


def test_what_is_open_is_said_and_can_be_told(here):
    (here.at / "a.csv").write_text("id,due,amount\nA1,03/04/2026,12.500\nA2,05/04/2026,1.250\n")
    done = here("pack", "infer", "a.csv")
    assert "--dates day-first" in done.stderr and "--decimals comma" in done.stderr
    assert "from: '$.due', type: string" in done.stdout
    flags = ["--dates", "month-first", "--decimals", "comma"]
    assert "format: '%m/%d/%Y'" in here("pack", "infer", "a.csv", *flags).stdout
    refused = here("load", "a.csv", check=False)
    assert refused.returncode != 0 and "--decimals point" in refused.stderr
    here("load", "a.csv", *flags)
    assert rows(here, "SELECT amount FROM a ORDER BY id") == [(12500,), (1250,)]
    latin = "id;name\n0017;J\xfcrgen\n0018;Zo\xeb\n".encode("latin-1")
    (here.at / "names.csv").write_bytes(latin)
    assert "line 2 is not valid UTF-8" in here("load", "names.csv", check=False).stderr
    here("load", "names.csv", "--encoding", "windows-1252")
    assert rows(here, "SELECT id, name FROM names ORDER BY 1") == [
        ("0017", "Jürgen"),
        ("0018", "Zoë"),
    ]
    (here.at / "notes.txt").write_text("Only words here.\n")
    refused = here("load", "notes.txt", check=False)
    assert refused.returncode != 0 and "plain text without columns" in refused.stderr
    assert "cannot read" in here("load", "nothing.csv", check=False).stderr


def test_the_programs_own_packs_need_no_directory(here):
    (here.at / "a.csv").write_text("id,n\n1,2\n")
    here("load", "a.csv")
    assert "aws-partner" in here("pack", "load", "aws-partner", "--check").stdout


def test_workbook_durations_keep_their_days_and_sign(here):
    durations = {
        "37:05:00": timedelta(hours=37, minutes=5),
        "24:00:00": timedelta(days=1),
        "08:30:00": timedelta(hours=8, minutes=30),
        "-01:30:00": timedelta(minutes=-90),
        "00:00:01.250": timedelta(seconds=1.25),
    }
    book = openpyxl.Workbook()
    for row in [("id", "worked"), *enumerate(durations.values(), 1)]:
        book.active.append(row)
    book.save(here.at / "hours.xlsx")
    here("load", "hours.xlsx")
    assert rows(here, "SELECT worked FROM hours ORDER BY id") == [(text,) for text in durations]


def test_a_wrong_token_is_not_replaced_by_the_owners(here):
    (here.at / "deals.csv").write_text(DEALS)
    here("start")
    while_running = here("--token", "wrong", "load", "deals.csv", check=False)
    here("stop")
    while_stopped = here("--token", "wrong", "load", "deals.csv", check=False)
    for result in (while_running, while_stopped):
        assert result.returncode and "token recover" in result.stderr, result.stderr
    assert rows(here, "SELECT 1 FROM information_schema.tables WHERE table_name = 'deals'") == []
