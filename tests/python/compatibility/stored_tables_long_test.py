"""Statements change the tables that a release has stored."""

import sys
from pathlib import Path

from dbt_projects.project import Database
from lake import ROOT

sys.path.insert(0, str(ROOT / "tests"))

from compat.record import ARCHIVE, opened  # noqa: E402


def test_a_released_seed_and_model_can_be_changed(tmp_path: Path) -> None:
    node, manifest = opened(ROOT / "tests/compat/0.4" / ARCHIVE, tmp_path, "stopped")
    with node:
        seeds = "SELECT tablename FROM pg_tables WHERE tablename LIKE 'seed_stag%' ORDER BY 1"
        tenants = {token: Database(node.postgres(token)) for token in manifest["tokens"].values()}
        token, seed = next(
            (key, row[0]) for key, database in tenants.items() for row in database.sql(seeds)
        )
        tenants[token].sql(
            "INSERT INTO staging.shifts VALUES (2, '09:00', '1 day', '2026-04-01')",
            "UPDATE staging.shifts SET length = length * 2 WHERE id = 1",
            "ALTER TABLE first_shifts ADD note text",
            "MERGE INTO first_shifts f USING staging.shifts s ON f.id = s.id"
            " WHEN MATCHED THEN UPDATE SET note = length"
            " WHEN NOT MATCHED THEN INSERT VALUES (s.id, s.added, starts)",
        )
    with node:
        assert node.sql("SELECT id, added::text, note FROM first_shifts ORDER BY 1", token) == [
            (1, "2026-03-29 02:30:00", "16:00:00"),
            (2, "2026-04-01 00:00:00", "09:00:00"),
        ]
        assert (
            "staging__shifts"
            in node.cli("lineage", "walk", "gold.first_shifts", token=token).stdout
        )
        assert node.sql(f"SELECT count(*) FROM silver.{seed}", token) == [(1,)]
