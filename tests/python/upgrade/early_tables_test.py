"""The SQL tables of release 1.0 are converted, and keep their rows, counters, days and origins."""

import json
from collections.abc import Iterator
from dataclasses import dataclass

import pytest
from compat_test import COMPAT
from dbt_projects.project import Database
from lake import Node
from upgrade.meanings_test import restore

# isort: split
# The import of compat_test puts this package on the path.
from compat.record import opened

MAIL = "ana@x.example"


@dataclass
class Lake:
    node: Node
    owner: Database
    viewer: Database


@pytest.fixture(scope="module", params=["stopped", "restored"])
def lake(
    request: pytest.FixtureRequest, tmp_path_factory: pytest.TempPathFactory
) -> Iterator[Lake]:
    archive = COMPAT / "1.1" / "early_tables.tar.xz"
    node, manifest = opened(archive, tmp_path_factory.mktemp("early"), "stopped")
    if request.param == "restored":
        restore(node)
    with node:
        node.token = manifest["tokens"]["owner"]
        viewer = Database(node.postgres(manifest["tokens"]["viewer"]))
        yield Lake(node, Database(node.postgres()), viewer)


def test_tables_leave_the_pack_of_views(lake: Lake) -> None:
    files = {file["path"]: file["content"] for file in lake.node.json("pack", "show", "views")}
    assert set(json.loads(files["views.json"])) == {"keyed", "total"}
    assert lake.owner.sql("TABLE total") == [(2,)]


def test_serial_columns_continue(lake: Lake) -> None:
    assert lake.owner.sql("SELECT nextval('desk.wide_id_seq')") == [(3,)]
    lake.node.cli("table", "undelete", "gold.gone")
    for table, key in ("keyed", 3), ("desk.wide", 4), ("gone", 3), ("unused", 1):
        assert lake.owner.sql(f"INSERT INTO {table} DEFAULT VALUES RETURNING id") == [(key,)]
    assert lake.owner.error("INSERT INTO keyed VALUES (1, 1)").startswith("23505")
    assert lake.owner.error("SELECT setval('gone_id_seq', 40000)")
    assert lake.owner.sql("REFRESH MATERIALIZED VIEW total", "TABLE total") == [(3,)]


def test_earlier_days_stay_and_an_insert_adds_none(lake: Lake) -> None:
    days = (
        "SELECT array_agg(id ORDER BY id) FROM daily__days GROUP BY as_of_date ORDER BY as_of_date"
    )
    assert lake.owner.sql(days) == [([1],), ([1, 2],)]
    lake.owner.sql("INSERT INTO daily SELECT 3, NULL")
    assert lake.owner.sql(days) == [([1],), ([1, 2, 3],)]


def test_a_mask_covers_the_copies_of_that_release(lake: Lake) -> None:
    def first_values() -> list[str | None]:
        return [lake.viewer.sql(f"SELECT max(mail) FROM {name}")[0][0] for name in copies]

    copies = ["of_lead", "of_seed", "of_other"]
    assert first_values() == [MAIL] * 3
    lake.owner.sql(*(f"ALTER TABLE {name} ALTER mail SET MASK" for name in ("prospect", "sown")))
    for _ in range(2):
        assert first_values() == [None, None, MAIL]
        assert lake.viewer.sql("TABLE sown") == [(1, None)]
        # A write records the origins anew.
        lake.owner.sql(*(f"INSERT INTO {name} VALUES (NULL)" for name in copies))
    lake.owner.sql("GRANT UNMASK ON of_lead TO PUBLIC")
    assert first_values()[0] == MAIL


def seed_of(lake: Lake) -> str | None:
    return lake.owner.sql("SELECT min(tablename) FROM pg_tables WHERE tablename ~ '^seed_'")[0][0]


def test_a_seed_shows_no_more_than_its_table(lake: Lake) -> None:
    names = [f"silver.{seed_of(lake)}{suffix}" for suffix in ("", "__history")]
    lake.owner.sql("ALTER TABLE sown ALTER mail SET MASK", "INSERT INTO sown VALUES (2, 'b')")
    assert lake.owner.sql("SELECT id FROM sown ORDER BY id") == [(1,), (2,)]
    for name in names:
        assert lake.owner.sql(f"SELECT mail FROM {name}") == [(MAIL,)]
        assert lake.viewer.sql(f"SELECT mail FROM {name}") == [(None,)]
    lake.owner.sql("ALTER TABLE sown ENABLE ROW LEVEL SECURITY")
    assert all("denied" in lake.viewer.error(f"SELECT id FROM {name}") for name in names)
    lake.owner.sql("ALTER TABLE sown DISABLE ROW LEVEL SECURITY")


def test_a_seed_ends_with_its_rows_and_leaves_its_masks(lake: Lake) -> None:
    lake.owner.sql(f"ALTER TABLE silver.{seed_of(lake)} ALTER id SET MASK")
    lake.owner.sql("TRUNCATE sown; INSERT INTO sown VALUES (3, NULL)")
    assert seed_of(lake) is None
    assert lake.owner.sql("SELECT id FROM sown") == [(3,)]
    assert lake.viewer.sql("SELECT id FROM sown") == [(None,)]


def test_replaced_rows_add_no_day_and_an_erasure_reaches_the_earlier_one(lake: Lake) -> None:
    days = "SELECT id FROM daily__days ORDER BY as_of_date, id"
    lake.owner.sql("TRUNCATE daily; INSERT INTO daily VALUES (9, NULL)")
    assert lake.owner.sql(days) == [(1,), (9,)]
    lake.node.cli("erase", "run", "--subject", MAIL, "--yes", timeout=600)
    assert lake.owner.sql(days) == [(9,)]
