"""Reports that users save, share, watch and export."""

import yaml
from admin_api.client import Api, new_id
from console_inbox import receiving
from grpc import StatusCode

from .shop import REVENUE, Shop, single


def test_only_the_owner_lists_and_changes_a_report_until_it_is_shared(shop: Shop) -> None:
    report = single("Q&A + 100%", metrics=["silver:sale.sum_of_amount"], filters={"buyer": ["Bo"]})
    other, saved = shop.user("other", "analyst"), shop.save(report)
    assert shop.titles(other) == ["Shop"]
    assert shop.blocks(saved, token=other)["Only"]["rows"] == [["85.00"]]
    assert "already saved" in shop.run("report", "save", shop.file(report), check=False).stderr
    assert shop.save(report | {"shared": True, "position": 1}, "--replace") == saved
    assert shop.titles(other) == ["Q&A + 100%", "Shop"]
    with Api(shop.node, other) as api:
        assert [listed["id"] for listed in api("ListReports", menu=True)["reports"]] == ["shop"]
        for name, fields in {
            "DeleteReport": {},
            "SaveReport": {"definition": yaml.safe_dump(report)},
            "SetWatch": {"watch": {"webhook": "team", "weekly": True}},
        }.items():
            assert api.refusal(name, id=saved, **fields).code() == StatusCode.PERMISSION_DENIED
    with Api(shop.node, shop.token) as api:
        assert api("ListBookmarks") == {}
        assert api.refusal("DeleteReport", id="shop").code() == StatusCode.PERMISSION_DENIED
    shop.run("report", "delete", "Q&A + 100%")
    assert shop.titles(other) == ["Shop"]


def test_saving_checks_queries_etags_and_request_ids(shop: Shop) -> None:
    def definition(sql: str) -> str:
        return yaml.safe_dump(single("Checked", sql=sql))

    with Api(shop.node, shop.token) as api:
        create = {"definition": definition("SELECT 1 AS n"), "request_id": new_id()}
        first = api("SaveReport", **create)
        assert api("SaveReport", **create) == first
        change = {"id": first["id"], "etag": first["etag"]}
        for sql in (
            "SELECT nothing FROM sale",
            "WITH d AS (DELETE FROM sale RETURNING id) TABLE d",
        ):
            error = api.refusal("SaveReport", definition=definition(sql), **change)
            assert 'block "Only"' in error.details()
        api("SaveReport", definition=definition("SELECT 1 / (id - 1) FROM sale"), **change)
        stale = api.refusal("SaveReport", definition=definition("SELECT 3"), **change)
        assert stale.code() == StatusCode.ABORTED
        failed = shop.run("report", "show", "Checked", check=False)
        assert failed.returncode == 1 and "zero" in failed.stderr
        api("DeleteReport", id=first["id"])


def test_a_report_goes_with_its_owner_or_an_erased_person(shop: Shop) -> None:
    leaver = shop.user("leaver", "analyst")
    left = shop.file(single("Left", sql="SELECT 1") | {"shared": True})
    shop.node.cli("report", "save", left, token=leaver)
    person = "someone.else@example.com"
    shop.save(single("Theirs", metrics=["revenue"], filters={"buyer": [person]}))
    assert shop.titles() == ["Shop", "Left", "Theirs"]
    shop.run("user", "delete", f"leaver@{shop.slug}.example", "--yes")
    shop.run("erase", "run", "--subject", person, "--yes")
    assert shop.titles() == ["Shop"]


def test_watched_reports_send_their_figures_and_are_exported(shop: Shop) -> None:
    goal = {"title": "Goal", "show": "figure", "period": "none", "sql": "SELECT 'Q1' AS q, 42 AS n"}
    board = {"title": "Board", "period": "2025-01", "blocks": [REVENUE, goal]}
    with receiving() as inbox:
        shop.run("webhook", "create", "team", inbox.url, "--kind=watch")
        shop.save(board)
        shop.run("report", "watch", "Board", "--webhook=team")
        assert inbox.next() == [
            "Board",
            "Revenue (January 2025): $140.10",
            "  Revenue by Buyer, January 2025 compared with December 2024: "
            "+$133.10 (from $7.00 to $140.10)",
            "  Ada: +$100.10",
            "  Bo: +$40.00",
            "  O'Neil: -$7.00",
            "Goal: 42",
            "Note: Goal: As of today, not of the chosen period",
        ]
        shop.run("report", "watch", "shop", "--webhook=team")
        assert [line for line in inbox.next() if not line.startswith(" ")] == [
            "Shop",
            "Revenue (2025): $215.10",
            "Orders: 8",
            "Note: Orders: Not limited to the period",
            "Note: Revenue omits 2 rows without a price",
        ]
        shop.save(board | {"period": "2024"}, "--replace")
        files = shop.export()
        questions = yaml.safe_load(files["questions.yaml"])
        assert questions["Board"] == {
            "report": board | {"period": "2024"},
            "watch": {"webhook": "team", "weekly": True},
        }
        assert shop.apply(files, "--dry-run") == []

        shop.run("report", "watch", "shop", "--stop")
        shop.run("report", "delete", "Board")
        assert yaml.safe_load(shop.export()["questions.yaml"]) == {}
        assert shop.apply(files) == ["create question Board", "create question Shop report"]
        assert sorted(inbox.next()[0] for _ in range(2)) == ["Board", "Shop"]
        assert shop.blocks("Board")["Revenue"]["rows"] == [["7.00"]]
