"""A year of tiering, and retention under crashes, restores, folding and random changes."""

import random
from collections import Counter
from itertools import product
from pathlib import Path

import pytest
from aging import DAY, DERIVED, ENTITIES, AgingNode, Shop, large, s3, sale
from cluster import Cluster
from lake import clock, wait_until
from stores import Moto

BRONZE = "bronze.files_sales"
MINIMUM_DAYS = {"STANDARD": 0, "STANDARD_IA": 30, "GLACIER_IR": 90}


def test_a_year_incurs_no_fee_and_moves_no_small_object(aging: AgingNode, moto: Moto) -> None:
    aging.settings[-1:] = moto.settings(prefix="year")
    aging.go_to(0)
    shop = Shop(aging, "shop", {name: DERIVED[name] for name in ["marts.yaml", "daily.sql"]})
    shop("retention", "set", "--bronze", "150d", "--silver", "250d", "--gold", "210d")
    shop.expire_current_rows()
    pages = s3(moto).get_paginator("list_objects_v2")
    entered: dict[str, tuple[str, int]] = {}
    left: Counter[tuple[str, str]] = Counter()
    for day in range(0, 369, 16):
        aging.go_to(day)
        if day % 64 == 0:
            shop.load(*large(f"d{day}-"))
            shop("mart", "rebuild", "daily")
        # Updates make tiered files sparse, and add small files to their partition.
        shop.load(*(sale(f"d0-{(day + n) % 40}", day, 2 + day) for n in range(1 + day // 100)))
        shop("retention", "run")
        shop("storage", "tier")
        listed = list(pages.paginate(Bucket="lake", Prefix="year/").search("Contents"))
        for entry in listed:
            if entry["StorageClass"] != "STANDARD":
                assert entry["Size"] >= 128 << 10 and entry["Key"].endswith(".parquet")
        live = {f"year/{path}" for (path,) in shop.sql("SELECT path FROM system.files")}
        classes = {o["Key"]: o["StorageClass"] for o in listed if o["Key"] in live}
        for key, (tier, since) in list(entered.items()):
            if classes.get(key) != tier:
                assert day - since >= MINIMUM_DAYS[tier], (key, tier, since, day)
                left[key.split("/")[1], tier] += 1
                del entered[key]
        entered = {key: (tier, day) for key, tier in classes.items()} | entered
    assert left["bronze", "STANDARD_IA"] and not left["bronze", "GLACIER_IR"]
    assert left["silver", "GLACIER_IR"] and left["gold", "GLACIER_IR"]
    shop.verify()


def test_kills_during_expiry_lose_no_retained_row(aging: AgingNode) -> None:
    aging.go_to(0)
    shop = Shop(aging, "shop", DERIVED)
    shop("retention", "set", "--current-rows", "expire", "--undecided", "expire", "--yes")
    shop.load(sale("old", 1), sale("resent", 2), {"amount": "no key"})
    shop.load(sale("older", 3))
    shop("mart", "rebuild", "daily")
    aging.go_to(3000)
    shop.load(sale("resent", 2), sale("new", 4))
    for kills in range(40):
        aging.go_to(3000, crash_at=f"retention.commit.{['before', 'after'][kills % 2]}")
        assert shop.amounts().items() >= {"resent": 2, "new": 4}.items()
        shop.verify()
        if aging.cli("retention", "run", token=shop.token, check=False).returncode == 0:
            break
    assert 10 < kills < 39
    assert (shop.amounts(), shop.count(BRONZE)) == ({"resent": 2, "new": 4}, 2)


@pytest.mark.parametrize(
    ("expires_first", "journal"), [(True, False), (False, False), (False, True)]
)
def test_restore_keeps_rows_without_bronze(
    aging: AgingNode, expires_first: bool, journal: bool
) -> None:
    aging.go_to(0)
    shop = Shop(aging, "shop", DERIVED)
    shop("retention", "set", "--gold", "1y")
    shop.load(sale("kept", 1), sale("changed", 2), sale("dropped", 3), sale("x", 0, 5, op="delete"))
    shop("mart", "rebuild", "daily")
    aging.go_to(740)
    shop.load(sale("new", 4), sale("x", 9, 4))
    shop("mart", "rebuild", "daily")
    if expires_first:
        shop("retention", "run")
    backup = aging.json("backup", "create")["id"]
    files = shop.sql("""SELECT path FROM system.files WHERE "table" = 'sale'""")
    shop("retention", "run")
    shop.load(sale("changed", 20, 2), sale("dropped", 0, 2, op="delete"), sale("late", 5))
    shop.rebuild()
    aging.sweep()
    wait_until("the backup's files go", lambda: not {f for (f,) in files} & aging.objects())

    aging.restore(backup, journal=journal)
    expected = {"kept": 1, "changed": 20, "new": 4, "late": 5}
    wait_until("all rows are back", lambda: shop.amounts() == expected)
    assert shop.count(f"{BRONZE} WHERE payload IS NOT NULL") == 5
    assert shop.count("gold.daily WHERE amount > 0") > 0
    shop.rebuild()
    assert shop.amounts() == expected


def test_restore_from_before_a_period_was_shortened(aging: AgingNode) -> None:
    aging.go_to(0)
    shop = Shop(aging, "shop")
    shop.load(sale("expired", 1))
    aging.go_to(60)
    shop.load(sale("carried", 2))
    bronze = aging.objects("bronze")
    aging.go_to(120)
    shop.load(sale("recent", 3))
    policy = shop("retention", "show")
    backup = aging.json("backup", "create")["id"]
    files = {f for (f,) in shop.sql("""SELECT path FROM system.files WHERE "table" = 'sale'""")}
    shop("retention", "set", "--bronze", "30d", "--silver", "100d", "--yes")
    shop.expire_current_rows()
    shop("retention", "run")
    shop.load(sale("late", 4))
    aging.sweep()
    wait_until("Bronze files are deleted", lambda: not bronze & aging.objects())
    wait_until("a Silver file is deleted", lambda: files - aging.objects())

    report = str(aging.restore(backup))
    expected = {"carried": 2, "recent": 3, "late": 4}
    wait_until("the retained rows are back", lambda: shop.amounts() == expected)
    assert shop.count(f"{BRONZE} WHERE payload IS NOT NULL") == 2
    shop.rebuild()
    assert shop.amounts() == expected
    assert shop("retention", "show") == policy
    assert bronze and all(path in report for path in bronze)


def test_a_damaged_table_does_not_stop_a_restore(aging: AgingNode) -> None:
    aging.go_to(0)
    damaged, intact = Shop(aging, "damaged"), Shop(aging, "intact")
    damaged.load(sale("a", 1))
    objects = aging.objects("silver")
    aging.go_to(740)
    intact.load(sale("b", 2))
    damaged("retention", "run")
    backup = aging.json("backup", "create")["id"]
    aging.kill()
    for path in objects:
        (aging.lake / path).unlink(missing_ok=True)
    assert "key index is missing" in str(aging.restore(backup))
    assert intact.amounts() == {"b": 2}


def test_recent_deliveries_stay(aging: AgingNode) -> None:
    aging.go_to(0)
    shop = Shop(aging, "shop")
    shop("retention", "set", "--bronze", "7d", "--silver", "100d", "--current-rows", "expire")
    shop.load(sale("resent", 1), sale("idle", 2))
    aging.go_to(70)
    shop.load(sale("resent", 1))
    for day in 90, 102:
        aging.go_to(day)
        shop("retention", "run")
    assert shop.amounts() == {"resent": 1}
    # A writer whose clock is behind does not shorten the period.
    aging.go_to(80)
    shop.load(sale("new", 3))
    aging.go_to(103)
    shop("retention", "run")
    assert shop.count(BRONZE) == 1


def test_random_changes_match_a_tenant_without_retention(aging: AgingNode) -> None:
    aging.go_to(0)
    rng, shop, control = random.Random(1), Shop(aging, "shop"), Shop(aging, "control")
    shop("retention", "set", "--bronze", "25d")
    for step in range(10):
        aging.go_to(step * 10)
        operations = ["put"] * 4 + ["delete", "absent"]
        sales = [
            sale(f"s{rng.randrange(90)}", rng.randrange(3), rng.randrange(1, 4 + step), op=op)
            for op in rng.choices(operations, k=50)
        ]
        buyers = f"id,{rng.choice(['city', 'phone'])}\n" + "".join(
            f"b{key},v{rng.randrange(2)}\n" for key in rng.sample(range(30), 12)
        )
        for tenant in shop, control:
            tenant.load(*sales)
            tenant.ingest("buyers", "csv", buyers)
        shop("retention", "run")
        for table, columns in [("sale", "amount, _version"), ("buyer", "city, phone")]:
            (shop.rebuild if step % 2 else shop.verify)(table)
            query = f"SELECT id, {columns} FROM {table} ORDER BY id"
            assert shop.sql(query) == control.sql(query)
    assert (shop.count(BRONZE), control.count(BRONZE)) == (150, 500)


def test_rebuild_is_exact_for_every_order_of_records(aging: AgingNode) -> None:
    kinds = list(product([1, 2, 3], ["put", "delete", "absent"]))
    histories = [
        [sale(str(key), at, version, op=op) for at, (version, op) in enumerate(history)]
        for key, history in enumerate(product(kinds, repeat=4))
    ]
    aging.go_to(0)
    shop = Shop(aging, "shop")
    shop.load(*(history[0] for history in histories))
    aging.go_to(740)
    shop.load(*(record for history in histories for record in history[1:]))
    expected = shop.amounts()
    assert shop.due("run")[BRONZE] == len(histories)
    shop.rebuild()
    assert shop.amounts() == expected


def test_replayed_rows_and_search_indexes(aging: AgingNode) -> None:
    aging.go_to(0)
    search = "search: [{name: notes, table: sale, text: [note]}]"
    shop = Shop(aging, "shop", {"platinum.yaml": search})
    shop("retention", "set", "--current-rows", "expire", "--undecided", "expire")
    run = shop.load(sale("a", 1, note="apples"), {"amount": 2, "at": "2001-01-01T00:00:00Z"})
    aging.go_to(700)
    shop("deadletter", "replay", "--run", run)
    shop.load(sale("b", 2, note="pears"))
    aging.go_to(740)
    shop("hold", "create", "letters", "--table", "system.dead_letters")
    shop("retention", "run")
    letter = shop("deadletter", "list")[0]
    assert "expired" in shop.error("deadletter", "replay", letter["address"])
    assert shop.count("system.lineage") > 0
    shop.rebuild()
    assert shop.amounts() == {"a": 1, "b": 2}

    def indexed(rows: int) -> bool:
        listed = shop("table", "list")
        return [t["rows"] for t in listed if t["name"].endswith("notes")] == [rows]

    wait_until("both rows are indexed", lambda: indexed(2), 60)
    aging.go_to(1900)
    shop("retention", "run")
    wait_until("the expired row leaves the index", lambda: indexed(1), 60)
    (shop.pack / "platinum.yaml").unlink()
    shop.pin({"entities.yaml": ENTITIES})
    aging.go_to(2300)
    shop("retention", "run")
    assert shop.count("system.files WHERE schema = 'platinum'") == 0


def test_the_job_announces_current_rows_before_it_expires_them(aging: AgingNode) -> None:
    aging.go_to(0)
    shop = Shop(aging, "shop")
    shop("retention", "set", "--silver", "10d", "--current-rows", "expire")
    shop.load(sale("idle", 1), sale("resent", 2))
    aging.go_to(11)
    aging.accept_clock()
    notice = "SELECT message FROM system.alerts WHERE subject = 'silver.sale'"
    assert "2 current rows" in wait_until("the alert", lambda: shop.sql(notice), 150)[0][0]
    assert shop.count("sale") == 2
    shop.load(sale("resent", 2))
    aging.go_to(12)
    wait_until("the idle row expires", lambda: shop.amounts() == {"resent": 2}, 150)


def test_the_job_expires_folded_files(aging: AgingNode) -> None:
    aging.go_to(0)
    shop = Shop(aging, "shop")
    # Fewer than 16 files per day are folded without being repacked.
    for day in range(19):
        aging.go_to(day * 2)
        for n in range(15):
            shop.load(sale(f"{day}-{n}", n))
    wait_until("files are folded", lambda: any("manifest" in f for f in aging.objects()), 150)
    backup = aging.json("backup", "create")["id"]
    aging.go_to(731 + 9)
    wait_until("five loads expire", lambda: shop.count(BRONZE) == 14 * 15, 150)
    assert f"expire data of {BRONZE}" in str(shop.sql("SELECT * FROM system.audit"))
    aging.sweep()
    wait_until("their files are deleted", lambda: len(aging.objects("bronze")) == 14 * 15)
    aging.restore(backup)
    shop.rebuild()
    assert (shop.count("sale"), shop.count(f"{BRONZE} WHERE _offset >= 0")) == (19 * 15, 14 * 15)


def test_any_node_of_a_cluster_expires_data(tmp_path: Path) -> None:
    cluster = Cluster(tmp_path)

    def go_to(day: int) -> None:
        for node in cluster.nodes:
            node.kill()
        for node in cluster.nodes:
            node.env = clock(day * DAY)
            node.start(wait=False)
        assert all(node.is_up() for node in cluster.nodes)
        cluster.ready(3)
        cluster.nodes[0].accept_clock()

    try:
        shop = Shop(cluster.start().nodes[0], "shop")
        shop.expire_current_rows()
        shop.load(sale("first", 0))
        for n, node in enumerate(cluster.nodes, 1):
            go_to(n * 1900)
            shop.node = node
            shop.load(sale(f"s{n}", n))
            shop("retention", "run")
            shop.load(sale(f"s{n}", -n, 2))
            assert (shop.amounts(), shop.count(BRONZE)) == ({f"s{n}": -n}, 2)
            shop.verify()
    finally:
        cluster.close()
