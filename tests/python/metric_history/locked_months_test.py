"""A closed month's lines never change, and what differs is posted in the first open month."""

from concurrent.futures import ThreadPoolExecutor

import pytest
from lake import Node
from locked_books import Books

JAN, FEB, MAR = "2024-01", "2024-02", "2024-03"


@pytest.fixture
def books(shared_node: Node) -> Books:
    books = Books(shared_node)
    books.load(("a", f"{JAN}-10", 100, "ada@example.com"), ("b", f"{FEB}-10", 20, "bo@example.com"))
    return books


def test_changes_are_corrections_until_the_month_is_reopened(books: Books) -> None:
    closing = books.json("metric", "close", JAN)
    assert [figure["metric"] for figure in closing["figures"]] == ["sales.sold", "totals.revenue"]
    assert closing["locked_rows"] == 2
    january = books.lines(JAN)
    # One sale arrives late, and the other moves to a later month and another contract.
    books.load(("late", f"{JAN}-20", 7, ""), ("a", f"{MAR}-01", 100, "cy@example.com"))
    assert books.revenue() == {(JAN, JAN): 100, (FEB, JAN): -93, (FEB, FEB): 20, (MAR, MAR): 100}
    assert books.lines(JAN) == january
    earlier = (
        f"SELECT MEASURE(revenue) FROM metrics.totals WHERE known_at = '{closing['known_at']}'"
    )
    assert books.sql(earlier) == [(120,)]

    # The month that holds the corrections locks them too.
    assert books.json("metric", "close", JAN, "--again")["locked_rows"] == 0
    books.json("metric", "close", FEB)
    february = books.lines(FEB)
    books.load(("late", f"{JAN}-20", 9, ""))
    books.renumber("4000", "4100")
    posted = {(FEB, JAN): -93, (FEB, FEB): 20, (MAR, JAN): 2, (MAR, MAR): 100}
    assert books.revenue() == {(JAN, JAN): 100} | posted
    assert books.lines(FEB) == february

    notice = books.node.cli("metric", "reopen", JAN, token=books.token).stderr
    assert f"stay locked while {FEB} is closed" in notice
    assert books.lines(FEB) == february
    books.json("metric", "reopen", FEB)
    assert books.revenue() == {(JAN, JAN): 9, (FEB, FEB): 20, (MAR, MAR): 100}


def test_a_closing_stores_only_what_was_reviewed(books: Books) -> None:
    reviewed = books.json("metric", "close", FEB, "--dry-run")
    assert books.json("metric", "closed") == []
    # This changes a line of an earlier month, and no figure of this one.
    books.load(("a", f"{JAN}-10", 101, "ada@example.com"), ("open", f"{JAN}-11", "", ""))
    assert "has no amount_usd" in books.error("metric", "close", FEB)
    books.load(("open", f"{JAN}-11", 0, ""))
    assert "have changed" in books.error("metric", "close", FEB, "--expect", reviewed["digest"])
    reviewed = books.json("metric", "close", FEB, "--dry-run")
    assert books.json("metric", "close", FEB, "--expect", reviewed["digest"])["locked_rows"] == 6

    # Closing an earlier month keeps its lines locked when the later one is reopened.
    assert books.json("metric", "close", JAN)["locked_rows"] == 0
    books.json("metric", "reopen", FEB)
    books.load(("a", f"{JAN}-10", 111, "ada@example.com"), ("b", f"{FEB}-10", 25, "bo@example.com"))
    assert books.revenue() == {(JAN, JAN): 101, (FEB, JAN): 10, (FEB, FEB): 25}


def test_closing_again_at_a_terminal_stores_what_was_confirmed(books: Books) -> None:
    def load_and_confirm() -> str:
        books.load(("later", f"{JAN}-21", 1, ""))
        return "yes"

    def closed() -> list[str]:
        figures = books.json("metric", "closed", JAN)["figures"]
        return [figure["value"] for figure in figures]

    again = ["metric", "close", JAN, "--metric", "sold", "--again"]
    books.json(*again)
    books.load(("late", f"{JAN}-20", 7, ""))
    status, output = books.converse(*again, answer=lambda: "no")
    assert status and "sales.sold was closed as 100.00, and is now 107.00" in output
    status, output = books.converse(*again, answer=load_and_confirm)
    assert status and "have changed since you reviewed them" in output
    assert closed() == ["100.00"]
    assert books.converse(*again, answer=lambda: "yes")[0] == 0
    assert closed() == ["108.00"]
    assert books.converse(*again, "--yes", answer=lambda: "no")[0] == 0


def test_concurrent_closings_lock_each_line_once(books: Books) -> None:
    def close(month: str) -> bool:
        done = books.node.cli("metric", "close", month, token=books.token, check=False)
        assert done.returncode == 0 or "at the same time" in done.stderr, done.stderr
        return done.returncode == 0

    with ThreadPoolExecutor() as pool:
        assert any(list(pool.map(close, [JAN, FEB, MAR])))
    assert books.revenue() == {(JAN, JAN): 100, (FEB, FEB): 20}


def test_locked_lines_keep_their_masks_and_lose_an_erased_person(books: Books) -> None:
    books.json("metric", "close", JAN)
    reader = books.viewer(
        "GRANT USAGE ON SCHEMA gold TO reader; GRANT SELECT ON journal, closed_lines TO reader"
    )
    query = "SELECT DISTINCT contract_id, abs(amount_usd) FROM {} WHERE month = '2024-01-01'"
    assert books.node.sql(query.format("journal"), reader) == [(None, 100)]
    assert books.node.sql(query.format("closed_lines"), reader) == [(None, None)]
    assert books.node.sql("SELECT DISTINCT is_correction FROM journal", reader) == [(False,)]
    # Neither a copy nor another input in the same expression lifts the mask.
    for name, value in {"copied": "contract_id", "joined": "contract_id || id"}.items():
        copy = f"CREATE TABLE {name} AS SELECT {value} AS contract FROM closed_lines, sale"
        books.node.cli("sql", f"{copy}; GRANT SELECT ON {name} TO PUBLIC", token=books.token)
        assert books.node.sql(f"SELECT DISTINCT contract FROM {name}", reader) == [(None,)]
        books.node.cli("sql", f"DROP TABLE {name}", token=books.token)
    assert "RAW" in books.error("sql", "SELECT * FROM system.closed_rows", token=reader)

    books.node.cli(
        "erase", "run", "--subject", "ada@example.com", "--yes", token=books.token, timeout=300
    )
    assert books.revenue() == {(JAN, JAN): 100, (FEB, JAN): -100, (FEB, FEB): 20}
    [(contract, _)] = books.sql(query.format("journal"))
    assert contract.startswith("erased-")
    certificate = books.json("erase", "certificate", "1")["certificate"]
    assert "mentions" not in [exception["kind"] for exception in certificate["exceptions"]]


def test_a_mart_that_mixes_locked_lines_keeps_their_mask(books: Books) -> None:
    mixed = """SELECT j.line_id, c.contract_id || j.invoice_id AS mixed, j.invoice_id AS plain
               FROM journal j JOIN closed_lines c ON c.line_id = j.line_id"""
    (books.pack / "mixed.sql").write_text(mixed)
    with (books.pack / "marts.yaml").open("a") as marts:
        marts.write("  - {name: mixed, description: Mixed, sql: mixed.sql}\n")
        # Nor does a lock on other rows lift it.
        marts.write("  - {name: own, description: Locked, sql: mixed.sql, lock: {by: line_id}}\n")
    books.json("pack", "load", str(books.pack), "--pin")
    books.json("metric", "close", JAN)
    reader = books.viewer(
        "GRANT USAGE ON SCHEMA gold TO reader; GRANT SELECT ON mixed, own TO reader"
    )
    for mart in ("mixed", "own"):
        books.json("mart", "rebuild", mart)
        query = f"SELECT DISTINCT mixed, plain FROM {mart}"
        assert books.sql(query) == [("ada@example.coma", "a")]
        assert books.node.sql(query, reader) == [(None, "a")]


def test_the_privilege_load_adds_signed_files_to_one_table(books: Books) -> None:
    grants = "GRANT SELECT, UNMASK, BYPASSRLS, LOAD ON silver.sale TO reader"
    clerk = books.viewer(f"{grants}; GRANT SELECT, UNMASK, BYPASSRLS ON silver.note TO reader")
    file = books.file("id,day,amount\nc,2024-02-11,5\n")
    books.node.cli("load", file, "--name", "sale", token=clerk)
    email = books.node.sql("SELECT current_user", clerk)[0][0]
    assert books.sql("SELECT author FROM sale WHERE id = 'c'") == [(email,)]
    # A closed line keeps its author.
    books.json("metric", "close", FEB)
    closed = books.lines(FEB)
    books.load(("c", f"{FEB}-11", 5, ""))
    assert books.lines(FEB) == closed and email in str(closed)
    assert "operator" in books.error("load", file, "--name", "note", token=clerk)
    assert "operator" in books.error("load", file, "--name", "sale", "--replace", token=clerk)
    forged = books.file("id,day,amount,_Loaded_By\nd,2024-02-11,5,boss@example.com\n")
    assert "remove the column" in books.error("load", forged, "--name", "sale", token=clerk)
    assert "only to Silver" in books.error("sql", f'GRANT LOAD ON journal TO "{email}"')
