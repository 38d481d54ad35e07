"""A snapshot has the same payloads through COPY as through SELECT."""

import json
from collections.abc import Callable

import pytest
from servers import Database

from cdc.proxy import proxy
from cdc.replica import Replica

# The keys need escapes too, because a replacing copy resumes after the last decoded key.
SETUP = r"""CREATE TABLE odd (id text PRIMARY KEY, note text, data bytea, tags text[]);
    INSERT INTO odd SELECT concat(E'k\t\\''\n', n, '-', i), note, data, ARRAY[note, NULL]
    FROM generate_series(1, 10) n,
        unnest(
            ARRAY[E'a\tb', E'a\r\nb\n', '\', '\N', NULL, '', '\.', '\t', E'\b\f\013\001', 'é語'],
            ARRAY['\x00090a5cff', '']::bytea[]
        ) WITH ORDINALITY v(note, data, i)"""


def expected_payloads(db: Replica) -> list[str]:
    rows = db.execute("SELECT id, note, data::text, tags::text FROM odd")
    records = (dict(zip(("id", "note", "data", "tags"), row, strict=True)) for row in rows)
    return sorted(json.dumps(r, ensure_ascii=False, separators=(",", ":")) for r in records)


@pytest.mark.parametrize("rejects_copy", [False, True])
def test_a_snapshot_keeps_every_byte(
    replicate: Callable[..., Replica], database: Database, rejects_copy: bool
) -> None:
    pages: list[str] = []

    def note_page(body: bytes) -> bytes:
        if b" LIMIT " in body and b'"tags"' in body and b"LIMIT 0" not in body:
            pages.append("COPY" if b"COPY (" in body else "SELECT")
        return body.replace(b"COPY (", b"DENY (") if rejects_copy else body

    with proxy(database.port, note_page) as port:
        db = replicate(SETUP, port=port, copy=False)
        db.infer()
        pages.clear()
        db.run()
        stored = db.node.sql("SELECT CAST(payload AS VARCHAR) FROM bronze.postgres_odd")
        assert sorted(payload for (payload,) in stored) == expected_payloads(db)
        # The rejection may date from the inference.
        assert set(pages[1:]) == {"SELECT" if rejects_copy else "COPY"}

        db.execute(r"DELETE FROM odd WHERE note = '\N'")
        db.execute(r"UPDATE odd SET note = '\N' WHERE note IS NULL")
        db.run()
        assert db.records("odd") == 120, "the second run reads only the changes"
        db.check("odd", columns="id")
        assert db.node.sql("SELECT note FROM odd WHERE id LIKE '%-5'") == [(r"\N",)] * 10
        db.run("--full")
        assert db.records("odd") == 120 + 90
        db.check("odd", columns="id")
        db.close()
