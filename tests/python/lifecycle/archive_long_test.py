"""Commands that change or remove archived runs and commit records."""

from aging import AgingNode, Shop, sale
from archived import AT_ONCE, BRONZE_COMMITS, OPERATIONS, RUNS, archived, await_archived
from lake import wait_until


def start(aging: AgingNode, *settings: str) -> Shop:
    aging.settings += [AT_ONCE, *settings]
    aging.go_to(0)
    return Shop(aging, "shop")


def test_replay_undo_erasure_and_restore(aging: AgingNode) -> None:
    shop = start(aging)
    first = shop.load(sale("ann", 1, note="ann@example.com"), sale("late", "many"))
    for n in range(4):
        shop.load(sale(f"s{n}", 10))
        (aging.dir / "stock.csv").write_text(f"id,n\n{n},{n}\n")
        shop("load", str(aging.dir / "stock.csv"), "--key", "id")
    await_archived(aging, 3, RUNS, BRONZE_COMMITS, OPERATIONS)

    shop("undo", "stock", "--run", shop("undo", "stock", "--list")[2]["id"], "--yes")
    assert shop.sql("SELECT id FROM stock ORDER BY id") == [(0,), (2,), (3,)]
    aging.cli("deadletter", "replay", "--run", first, "--follow", token=shop.token, check=False)
    replay = shop("run", "list")[0]
    assert (replay["replay_of"], replay["status"]) == (first, "succeeded")
    aging.cli(
        "erase",
        "run",
        "--other-rows=erase",
        "--subject",
        "ann@example.com",
        "--yes",
        token=shop.token,
    )
    assert not aging.stores("ann@example.com")

    backup = aging.json("backup", "create")["id"]
    for n in range(4, 7):
        shop.load(sale(f"s{n}", 10))
    shop("run", "delete", first, "--yes")
    before = shop("run", "list"), shop.amounts(), shop("undo", "stock", "--list")
    aging.restore(backup, journal=True)
    assert (shop("run", "list"), shop.amounts(), shop("undo", "stock", "--list")) == before
    shop.rebuild()
    shop.rebuild("stock")


def test_retention_and_tenant_deletion_empty_the_archive(aging: AgingNode) -> None:
    shop = start(aging, "catalog.backups_kept=1")
    for n in range(5):
        shop.load(sale(f"s{n}", 10))
    await_archived(aging, 3, RUNS, BRONZE_COMMITS)
    shop("retention", "set", "--bronze", "2d", "--yes")
    aging.go_to(5)
    shop.load(sale("new", 1))
    shop("retention", "run")
    assert shop.count("bronze.files_sales") == 1
    assert shop.count("system.lineage WHERE from_kind = 'source'") == 1
    shop.rebuild()

    aging.cli("tenant", "delete", "shop", "--yes")

    def is_empty() -> bool:
        wait_until("the tenant is erased", lambda: not list(aging.lake.glob("silver/**/*.parquet")))
        aging.cli("backup", "create")
        if archived(aging, RUNS) + archived(aging, BRONZE_COMMITS) == 0:
            return True
        # A replaced file is kept for at least an hour.
        aging.go_to(aging.day + 1)
        return False

    wait_until("the archive is empty", is_empty, 120)


def test_a_lost_file_is_reported_and_does_not_stop_ingestion(aging: AgingNode) -> None:
    shop = start(aging)
    for n in range(3):
        shop.load(sale(f"s{n}", 1))
    await_archived(aging, 1, RUNS, BRONZE_COMMITS)
    for file in (aging.lake / "_lakewright/archive").glob("*.parquet"):
        file.unlink()
    for n in range(3, 6):
        shop.load(sale(f"s{n}", 1))
    assert shop.count("sale") == 6
    wait_until("an alert", lambda: "archive_failed" in aging.cli("quality", "alerts").stdout, 90)
    verified = aging.cli("backup", "verify", check=False)
    assert verified.returncode and "_lakewright/archive" in verified.stdout + verified.stderr
