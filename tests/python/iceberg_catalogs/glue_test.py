"""Glue registration against moto and ministack."""

import subprocess
from pathlib import Path

from lake import BINARY, wait_until
from stores import Moto

from .clients import VEND, values
from .glue_lake import GLUE_KEYS, SILVER, glue_lake


def test_tables_are_created_updated_and_dropped(moto: Moto, tmp_path: Path) -> None:
    role = "iceberg_rest.role_arn=arn:aws:iam::123456789012:role/reader"
    url = f"http://127.0.0.1:{moto.port}"
    with glue_lake(tmp_path, url, *moto.settings(prefix="glue"), role) as lake:
        tenant = lake.tenant
        lake.set("deals", 10)
        lake.set("deals", 11)
        tenant.load("deals", "id,n,Closed At,note", "1,12,2026-03-05T17:15:00Z,won")
        lake.expect("deals", [12])
        # The proxy records a call only after moto has applied it.
        wait_until("the call is recorded", lambda: "closed_at" in str(lake.proxy.updates("deals")))
        # moto ignores SkipArchive, so the requests show what Glue would archive.
        skipped = [sent["SkipArchive"] for sent, _ in lake.proxy.updates("deals")]
        assert skipped[0] and skipped.count(False) == 1
        table = lake.table("deals")
        types = {c["Name"]: c["Type"] for c in table["StorageDescriptor"]["Columns"]}
        assert [types[c] for c in ("n", "closed_at", "note")] == ["bigint", "timestamp", "string"]
        assert table["Parameters"]["previous_metadata_location"].startswith("s3://lake/glue/")
        assert lake.databases() >= {SILVER, "lakewright_acme__eu_bronze"}

        # The REST catalog serves the same table, and vends credentials only on request.
        path = "namespaces/silver/tables/deals"
        assert tenant.request(path).json()["config"] == {}
        first, second = (tenant.request(path, **VEND).json()["config"] for _ in range(2))
        assert first == second and first["s3.session-token"] and first["s3.endpoint"] == url
        assert values(tenant.catalog().load_table("silver.deals")) == [12]

        tenant.node.cli("tenant", "delete", tenant.slug, "--yes")
        wait_until("the databases are dropped", lambda: not lake.databases(), 60)


def test_stale_update_is_retried_and_optimizers_are_removed(ministack: str, tmp_path: Path) -> None:
    with glue_lake(tmp_path, ministack, *GLUE_KEYS) as lake:
        proxy = lake.proxy
        lake.set("deals", 10)
        keys = [(SILVER, "deals", t) for t in ("compaction", "retention", "orphan_file_deletion")]
        wait_until(
            "disabled optimizers", lambda: all(proxy.optimizers.get(k) is False for k in keys)
        )

        old = lake.table("deals")["Parameters"]["metadata_location"]
        foreign = tmp_path / "foreign.metadata.json"
        foreign.write_bytes(Path(old.removeprefix("file://")).read_bytes())
        changes = {"metadata_location": foreign.as_uri(), "team": "sales"}
        proxy.before_update["deals"] = lambda: lake.edit("deals", **changes)
        proxy.optimizers |= dict.fromkeys(keys, True)
        lake.set("deals", 11)
        assert "ConcurrentModificationException" in [error for _, error in proxy.updates("deals")]
        assert lake.table("deals")["Parameters"]["team"] == "sales"
        lake.expect_alert("glue_table_changed")
        assert "orphan_file_deletion" in lake.expect_alert("glue_optimizer_removed")
        assert not any(proxy.optimizers.values())


def test_invalid_settings_are_reported(tmp_path: Path) -> None:
    settings = {
        "glue.database_prefix": "My-Lake",
        "glue.endpoint": "localhost:4566",
        "glue.access_key_id": "without-secret",
        "glue.check_every": "0s",
        "iceberg_rest.role_arn": "arn:aws:iam::111111111111:role/without-s3",
    }
    command = [BINARY, "check-config", *(f"--set={key}={v}" for key, v in settings.items())]
    done = subprocess.run(command, cwd=tmp_path, capture_output=True, text=True)
    assert done.returncode and all(key in done.stdout + done.stderr for key in settings)
