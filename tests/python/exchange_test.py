"""Queries over DoExchange: each batch of parameters gets one batch, of the tables as they are."""

import json

import pyarrow as pa
import pyarrow.flight as flight
import pytest
from exchange import Exchange
from lake import Node
from notes import feed, installed, soon

TITLE = "SELECT title FROM note WHERE id = ?"


@pytest.fixture(scope="module")
def node(tmp_path_factory):
    with Node(tmp_path_factory.mktemp("exchange")) as node:
        installed(node, node.dir / "pack")
        feed(node, "1.ndjson", *({"id": t[0], "at": 1, "title": t} for t in ("apples", "berries")))
        yield node


def rows(exchange, *values):
    return exchange.ask(pa.record_batch({"value": list(values)})).data[0].to_pylist()


def test_each_batch_has_one_answer_also_without_rows(node):
    with Exchange(node, TITLE) as exchange:
        assert rows(exchange, "nobody") == []
        assert rows(exchange, "b", "nobody", "a") == ["berries", "apples"]
        answer = exchange.ask(pa.record_batch({"value": ["a"]}))
        assert "note" in str(json.loads(answer.app_metadata.to_pybytes())["tables"])
    soon(node, "apples", ["a"])
    with Exchange(node, "SELECT id FROM search('note_text', ?, 1)") as exchange:
        assert [rows(exchange, words) for words in ("berry", "apple")] == [["b"], ["a"]]


def test_a_kept_plan_follows_commits_and_the_clock(node):
    with (
        Exchange(node, TITLE) as exchange,
        Exchange(node, "SELECT now() WHERE ? > 0") as clock,
        node.connect() as connection,
        connection.cursor() as prepared,
    ):
        for at, title in enumerate(["cherries", "currants", "citrons"]):
            feed(node, f"{title}.ndjson", {"id": "c", "at": at, "title": title})
            for _ in range(2):
                prepared.execute(TITLE, ["c"])
                assert (rows(exchange, "c"), prepared.fetchall()) == ([title], [(title,)])
        assert rows(clock, 1) < rows(clock, 1) < rows(clock, 1)


def test_an_open_exchange_ends_with_its_token(node):
    created = node.json("token", "create", "--name", "short")
    with Exchange(node, TITLE, created["secret"]) as exchange:
        assert rows(exchange, "a") == ["apples"]
        node.cli("token", "revoke", created["id"])
        with pytest.raises(flight.FlightUnauthenticatedError):
            rows(exchange, "a")


def test_a_kept_plan_shows_nothing_that_its_user_may_no_longer_see(node):
    admin, user = (node.data / "admin.token").read_text().strip(), "moved@acme.example"
    of = ["--tenant", "acme"]
    node.cli(
        "user", "create", *of, "--email", user, "--role", "admin", "--role", "analyst", token=admin
    )
    token = node.json("token", "create", *of, "--user", user, "--name", "own", token=admin)
    sql = "SELECT count(*) > 0 FROM system.audit WHERE action <> ?"
    with Exchange(node, sql, token["secret"]) as exchange:
        assert rows(exchange, "none") == [True]
        node.cli("user", "update", *of, user, "--role", "analyst", token=admin)
        with pytest.raises(pa.ArrowException, match="not found|does not exist"):
            rows(exchange, "none")


def test_an_open_exchange_does_not_hold_up_a_stop(node):
    with Exchange(node, TITLE) as exchange:
        assert rows(exchange, "a") == ["apples"]
        node.stop(seconds=10)
        node.start()
        with pytest.raises(flight.FlightUnavailableError, match="start a new exchange"):
            exchange.reader.read_chunk()


def test_another_tenant_finds_no_such_table(node):
    with Exchange(node, TITLE, node.tenant("other")) as exchange:
        with pytest.raises(pa.ArrowException, match="not found|does not exist"):
            rows(exchange, "a")


@pytest.mark.parametrize(
    ("sql", "told"),
    [
        ("DELETE FROM note WHERE id = ?", "DELETE"),
        ("SELECT ? || ?", "2 parameters, but 1 values"),
        ("SELECT repeat(?, 1000) FROM generate_series(1, 20000)", "limit of 16777216 bytes"),
    ],
)
def test_what_cannot_be_answered_says_why(node, sql, told):
    with Exchange(node, sql) as exchange, pytest.raises(pa.ArrowException, match=told):
        rows(exchange, "a")
