"""What a rename does to the objects that name a table or column, and to later files."""

from urllib.parse import urlencode

import psycopg
import pytest
import yaml
from admin_api.client import Api

from .shop import Shop

REPORT = {
    "title": "Stock",
    "shared": True,
    "blocks": [{"title": "Parts", "show": "list", "table": "silver.parts", "order": ["bin"]}],
}


def test_saved_items_prevent_a_rename_that_would_break_them(shop: Shop) -> None:
    shop.load("parts.csv", "id,n,bin,kg,spare / 11,1,a,5,x / 25,2,b,6,y")
    shop.load("tools.csv", "id,spare / 31,z")
    address = f"analyst@{shop.slug}.example"
    shop.node.cli("user", "create", "--email", address, "--role", "analyst")
    colleague = shop.node.json("token", "create", "--user", address)["secret"]
    join = "SET TIME ZONE 'UTC'; SELECT p.n, t.spare FROM Parts p, tools t"
    with Api(shop.node) as mine, Api(shop.node, colleague) as colleague_api:
        query = mine("SaveBookmark", name="Counts", address="/sql?" + urlencode({"q": join}))
        report = colleague_api("SaveReport", definition=yaml.safe_dump(REPORT))
        total = "/metrics?" + urlencode({"metric": "silver:parts.sum_of_kg"})
        question = mine("SaveBookmark", name="Weight", address=total)
        # Private items neither prevent a rename nor show in its refusal.
        spare = "/sql?" + urlencode({"q": "SELECT spare FROM parts"})
        colleague_api("SaveBookmark", name="Secret", address=spare)
        colleague_api(
            "SaveReport", definition=yaml.safe_dump(REPORT | {"title": "Own", "shared": False})
        )

        refusal = shop.refused("rename", "parts", "stock")
        assert all(item in refusal for item in ('"Counts"', 'report "Stock"', '"Weight"')), refusal
        assert refusal.count("\n- ") == 3, refusal
        for column, item in (("n", '"Counts"'), ("bin", '"Stock"'), ("kg", '"Weight"')):
            refusal = shop.refused("rename-column", "parts", column, "other")
            assert item in refusal and refusal.count("\n- ") == 1, refusal
        # "Counts" names only the other table's column of this name.
        shop.alter("rename-column", "parts", "spare", "extra")

        mine("DeleteBookmark", id=query["id"])
        mine("DeleteBookmark", id=question["id"])
        colleague_api("DeleteReport", id=report["id"])
    shop.alter("rename", "parts", "stock")
    assert shop.columns("stock") == ["id", "n", "bin", "kg", "extra"]


@pytest.mark.parametrize("listener", ["flight", "postgres"])
def test_sql_renames_without_writing_rows(shop: Shop, listener: str) -> None:
    def execute(statement: str) -> None:
        if listener == "flight":
            shop.node.cli("sql", statement)
        else:
            with psycopg.connect(**shop.node.postgres()) as connection:
                connection.execute(statement)

    def data_files() -> set[str]:
        return {
            path for path in shop.node.objects() if path.endswith(".parquet") and "silver" in path
        }

    shop.load(f"{listener}_jan.csv", "id,Amt / 11,1 / 25,2")
    before = data_files()
    assert before
    execute(f"ALTER TABLE {listener}_jan RENAME TO spend")
    execute("ALTER TABLE spend RENAME COLUMN amt TO n")
    assert data_files() == before
    shop.load("feb.csv", "id,Amt / 31,3", "--name=spend")
    assert shop.values("spend") == [1, 2, 3]
    shop.node.cli("undo", "spend", "--yes")
    shop.node.cli("undo", "spend", "--yes")
    assert shop.values("spend", "amt") == [1, 2]
    shop.verify("spend")
