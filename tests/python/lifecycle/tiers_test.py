"""Storage classes and the cost report, on a server that checks signatures."""

from collections.abc import Iterator

import pytest
from aging import AgingNode, Shop, large, s3, sale
from stores import Seaweed


@pytest.fixture
def seaweed(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Seaweed]:
    server = Seaweed(tmp_path_factory.mktemp("weed"))
    yield server.start()
    server.stop()


def test_files_move_by_age(aging: AgingNode, seaweed: Seaweed) -> None:
    # The server rejects requests from another day, so the lake ages in a directory.
    aging.ahead = 0
    aging.go_to(-100)
    shop = Shop(aging, "shop")
    shop.load(*large("cold"))
    shop.load(sale("small", 1))
    aging.go_to(-40)
    shop.load(*large("cool"))
    aging.kill()
    client = s3(seaweed)
    for name in aging.objects():
        client.put_object(Bucket="lake", Key=f"node/{name}", Body=(aging.lake / name).read_bytes())
    aging.settings[-1:] = seaweed.settings()
    aging.go_to(0, crash_at="tiers.copied")
    shop.load(*large("warm"))
    rows = shop.sql("SELECT id, note FROM sale ORDER BY id")

    cost = shop("storage", "cost")
    stored = sum(line["bytes"] for line in cost["lines"])
    assert cost["monthly_usd"] == pytest.approx(stored / 2**30 * 0.023)
    savings = [
        shop("storage", "cost", *change.split())["monthly_saving_usd"]
        for change in ["--ia-after never --glacier-after never", "", "--bronze 10d"]
    ]
    assert 0 == savings[0] < savings[1] < savings[2]
    assert "three prices" in shop.error("storage", "cost", "--prices", "1,2")

    def head(path: str) -> tuple[str, object]:
        response = client.head_object(Bucket="lake", Key=f"node/{path}")
        return response.get("StorageClass", "STANDARD"), response["LastModified"]

    shop.error("storage", "tier")
    copied = {name: head(name) for name in seaweed.objects("node", "bronze")}
    aging.go_to(0)
    shop("storage", "tier")
    assert {name: head(name) for name in copied} == copied
    files = shop.sql("SELECT schema, path, tier FROM system.files ORDER BY written_at")
    assert all(head(path)[0] == tier for _, path, tier in files)
    tiers = [tier for layer, _, tier in files if layer == "bronze"]
    assert tiers == ["GLACIER_IR", "STANDARD", "STANDARD_IA", "STANDARD"]
    assert shop("storage", "tier")["files"] == 0
    assert shop("storage", "cost")["monthly_usd"] == pytest.approx(cost["projected_monthly_usd"])
    assert shop.sql("SELECT id, note FROM sale ORDER BY id") == rows
    shop.verify()

    logged = len((aging.dir / "node.log").read_text())
    client.put_bucket_versioning(Bucket="lake", VersioningConfiguration={"Status": "Enabled"})
    aging.go_to(0)
    assert "NoncurrentVersionExpiration" in (aging.dir / "node.log").read_text()[logged:]
