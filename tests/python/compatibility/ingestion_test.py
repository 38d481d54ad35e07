"""Repeated and rewritten deliveries keep their rows and types, and runs outlast outages."""

import http.server
import threading
from collections.abc import Iterator
from pathlib import Path

import pytest
from file_formats.file_ledger_test import KEYED, KEYLESS, SETTINGS, Folder
from lake import Node, run_id, wait_until
from loading.load_transactions_test import types
from loading.loader import Loader
from loading.typed_keys_test import PACK, alerts, connect, pin


@pytest.fixture(scope="module")
def shared_node(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Node]:
    limits = ["restart.max_restarts=1", "restart.backoff_max=200ms"]
    with Node(tmp_path_factory.mktemp("ingestion"), [*SETTINGS, *limits]) as node:
        yield node


@pytest.fixture
def loader(own_tenant: Node, tmp_path: Path) -> Loader:
    return Loader(own_tenant, tmp_path)


def test_a_replacement_narrows_no_type_and_drops_no_column(loader: Loader) -> None:
    head = "id,rate,gate,zone,seen"
    first = types(loader.load("toll.csv", f"{head},tip / a,2.75,B4,north,2026-05-13 10:00:00,1"))
    for line in ("b,3,,,2026-05-14", "b,3,8,9,2026-05-14", "b,3.5,7,9,2026-05-15"):
        assert types(loader.load("toll.csv", f"{head} / {line}", "--replace")) == first
    assert loader.node.sql("SELECT rate, gate, tip FROM toll") == [(3.5, "7", None)]
    loader.load("toll.csv", 'id,rate / c,"1.200,125"', "--replace")
    assert loader.values("toll", "rate") == [1200.125], "the format and the scale may change"
    loader.node.cli("table", "verify", "toll", "--from-bronze")


def test_a_replacement_takes_back_a_widening_to_text(loader: Loader) -> None:
    head = "id,later,first,blank"
    loader.load("bids.csv", f"{head} / a,1.25,open, / b,2.25,3.75,")
    loader.load("bids.csv", f"{head} / c,see Q3,1.25,")
    clean = ("bids.csv", f"{head} / a,4,5,6", "--replace")
    restored = ["string", "decimal(18,2)", "decimal(18,2)", "int64"]
    assert list(types(loader.load(*clean)).values()) == restored


@pytest.mark.parametrize("mode", ["changes", "snapshot"])
def test_a_file_with_a_random_suffix_returns_a_row_to_an_earlier_state(
    shared_node: Node, mode: str
) -> None:
    folder = Folder(shared_node, KEYED, mode=mode)
    for suffix, row in [("f3ab", "a1"), ("c0de", "a2"), ("beef", "a1"), ("07ad", "a2")]:
        folder.write(f"state-{suffix}.csv", row)
        assert folder.run() == row
    folder.write("state-f3ab (2).csv", "a1")
    assert folder.run() == "a2"


@pytest.mark.parametrize("shards", [1, 3])
def test_equal_daily_files_add_rows_but_their_copies_do_not(shared_node: Node, shards: int) -> None:
    folder = Folder(shared_node, KEYLESS, shards=shards)
    shared_node.cli("load", "--name=cell", "--mode=append")
    for days in ([1, 2, 3, 4], [5], [6]):
        for day in days:
            folder.write(f"meter_{day}.csv", "a1")
        assert folder.run().count("a1") == days[-1]
    for day in range(1, 7):
        folder.write(f"meter_{day}_copy.csv", "a1")
    assert folder.run().count("a1") == 6
    folder.move("meter_2.csv", "meter_20.csv")
    if shards == 1:
        folder.move("meter_3_copy.csv", "meter_30.csv")
    assert folder.run().count("a1") == 6
    (folder / "meter_6.csv").unlink()
    folder.write("meter_7.csv", "a1")
    assert folder.run().count("a1") == 7
    folder.verify()


@pytest.mark.parametrize("shards", [1, 3])
@pytest.mark.parametrize("is_confirmed", [False, True])
def test_a_copy_that_arrives_with_its_original_adds_no_rows(
    shared_node: Node, shards: int, is_confirmed: bool
) -> None:
    folder = Folder(shared_node, KEYLESS, shards=shards)
    if is_confirmed:
        shared_node.cli("load", "--name=cell", "--mode=append")
    # So many files of one size put some copies in other shards than their originals.
    numbers = range(10, 40)
    for n in numbers:
        for name in (f"live_{n} (1).csv", f"live_{n}.csv", f"live_{n}_copy.csv"):
            folder.write(name, f"a{n}")
    rows = " ".join(f"a{n}" for n in numbers)
    assert folder.run() == rows
    assert (folder.run(), folder.records()) == (rows, len(numbers))
    for n in numbers:
        folder.write(f"live_{n}.csv", f"a{n} b{n}")
    assert folder.run().split() == [f"{k}{n}" for k in "ab" for n in numbers]
    folder.verify()


def test_load_adds_equal_daily_files(loader: Loader) -> None:
    def added(name: str) -> int:
        return loader.load(name, "site,n / a,1", "--name=meter", "--mode=append")["inserted"]

    assert [added(f"meter_{end}.csv") for end in ("1", "2", "2 (1)", "1")] == [1, 1, 0, 0]


def test_an_overwritten_file_can_repeat_an_earlier_delivery(shared_node: Node) -> None:
    folder = Folder(shared_node, KEYLESS)
    shared_node.cli("load", "--name=cell", "--mode=append")
    for word in ("a1", "a2", "a1", "a2"):
        folder.write("drop.csv", word)
        folder.run()
    assert folder.run() == "a1 a1 a2 a2"


def test_append_refuses_records_that_repeat_a_declared_key(loader: Loader) -> None:
    loader.load("vans.csv", "id,n / a,1", "--key", "id")
    for flags in (["--dry-run"], []):
        assert "repeat its key id" in loader.refusal(
            "vans.csv", "id,n / a,2 / b,3", "--append", *flags
        )
    assert loader.load("vans.csv", "id,n / b,3", "--append")["inserted"] == 1
    assert loader.values("vans") == [1, 3]


def test_a_column_that_a_view_sorts_by_can_become_text(loader: Loader) -> None:
    node = loader.node
    loader.load("asks.csv", "id,n,m / a,1,1")
    node.cli("sql", "CREATE VIEW sorted AS SELECT id, n FROM asks ORDER BY n")
    node.cli("sql", "CREATE VIEW lowest AS SELECT id FROM asks ORDER BY m LIMIT 1")
    loader.load("asks.csv", "id,n,m / b,TBD,2")
    assert loader.values("sorted") == ["1", "TBD"]
    assert "view lowest" in loader.refusal("asks.csv", "id,n,m / c,3,TBD")


def test_renaming_casts_no_doubt_on_a_guessed_key(loader: Loader) -> None:
    loader.load("tickets.csv", "ticket_id,n / 31,1 / 47,2")
    loader.node.cli("table", "rename", "tickets", "support", "--yes")
    loader.node.cli("table", "rename-column", "support", "ticket_id", "serial", "--yes")
    for lines in ("ticket_id,n / 31,3", "serial,n / 47,4"):
        assert loader.load("support.csv", lines)["updated"] == 1
    assert loader.load("support.csv", "serial,n / 47,5", "--replace")["key"] == ["serial"]


class Unavailable(http.server.BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        self.send_error(503)


def test_a_run_waits_through_an_outage(loader: Loader, request: pytest.FixtureRequest) -> None:
    node, server = loader.node, http.server.HTTPServer(("127.0.0.1", 0), Unavailable)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    request.addfinalizer(server.shutdown)
    pin(loader, PACK.replace("NAME", "pages"))
    connect(node, "site", "sitemap", url=f"http://127.0.0.1:{server.server_port}/sitemap.xml")
    run = run_id(node.cli("run", "start", "site").stdout)
    wait_until("the restart limit", lambda: alerts(node, "source_unavailable"))
    assert node.json("run", "show", run)["status"] == "running"
    node.cli("run", "cancel", run)
