"""Built-in and inferred packs, pruning, and definitions that depend on each other or on time."""

from pathlib import Path

from lake import Node, clock, wait_until

from .definitions import BOOKS, ENTITIES, NOTE, mart
from .definitions_test import TOTALS, planned, rows, shop, stocked, view
from .tenant import Tenant


def definitions(tenant: Tenant) -> dict[str, str]:
    files = tenant.export().items()
    return {path: text for path, text in files if path.startswith(("packs/", "sql/"))}


def test_a_built_in_pack_is_a_name_and_a_version(lake: Node, tenant: Tenant) -> None:
    rates = tenant.directory({"r.yaml": "EUR: [{from: 2026-01-01, rate: 1.1}]\n"}) / "r.yaml"
    tenant.run("pack", "load", "crm", "--pin", "--rates", str(rates))
    files = definitions(tenant)
    assert set(files) == {"packs/crm/builtin.yaml", "packs/crm/rates.yaml"}
    copy = Tenant(lake)
    assert copy.apply(files) == ["create pack crm"] and definitions(copy) == files
    assert copy.json("pack", "show", "crm") == tenant.json("pack", "show", "crm")
    latest = {"packs/crm/builtin.yaml": ""}
    assert copy.apply(latest) == []
    assert copy.apply(latest, "--prune") == ["update pack crm"]
    assert set(definitions(copy)) == {"packs/crm/builtin.yaml"}


def test_an_inferred_pack_is_configuration_and_rows_are_not(lake: Node, tenant: Tenant) -> None:
    file = str(tenant.directory({"deals.csv": "id,amount\n1,10\n2,20\n"}) / "deals.csv")
    tenant.run("load", file)
    tenant.run("sql", "CREATE SCHEMA s; CREATE TABLE s.t (n int); INSERT INTO s.t VALUES (1)")
    files = definitions(tenant)
    assert set(files) == {"packs/deals/entities.yaml", "sql/schemas.yaml", "sql/tables/s__t.yaml"}
    del files["sql/schemas.yaml"], files["sql/tables/s__t.yaml"]
    assert tenant.apply(files, "--prune") == [] and rows(tenant, "SELECT n FROM s.t") == [(1,)]
    assert "a table has this name" in tenant.refused(view("t", "SELECT 1 AS n", schema="s"))
    copy = Tenant(lake)
    copy.apply(files)
    assert copy.apply(files) == []
    copy.run("load", file)
    assert rows(copy, "SELECT id, amount FROM deals") == [(1, 10), (2, 20)]


def test_a_pruned_pack_keeps_its_tables_and_can_return(lake: Node) -> None:
    tenant = stocked(lake)
    books = mart("ledger", "SELECT sum(amount) AS n FROM sale")
    more = {f"packs/books/{path}": text for path, text in books.items()}
    kept = tenant.export()
    tenant.apply(more | view("last", "SELECT n FROM ledger"))
    tenant.run("mart", "rebuild", "ledger")
    assert "last" in tenant.refused(kept | view("last", "SELECT n FROM ledger"), "--prune")
    assert tenant.apply(kept, "--prune") == ["delete pack books", "delete view last"]
    assert tenant.apply(kept, "--prune") == [] and tenant.export() == kept
    assert rows(tenant, "SELECT n FROM ledger") == [(15,)]
    assert tenant.apply(more) == ["create pack books"]


def test_a_view_reads_a_new_metric_that_reads_a_new_view(lake: Node) -> None:
    tenant = stocked(lake)
    files: dict[str, object] = {"packs/books/metrics.yaml": BOOKS}
    files |= view("net", "SELECT amount - 1 AS net FROM silver.sale", schema="finance")
    files |= view("a_last", "SELECT MEASURE(earned) AS n FROM metrics.books", materialized=True)
    assert [metric["after"] for metric in planned(tenant, files)["effects"]["metrics"]] == ["13"]
    tenant.apply(files)
    assert tenant.apply(files) == []
    wait_until("the view is built", lambda: rows(tenant, "SELECT n FROM a_last") == [(13,)])

    lower = view("net", "SELECT amount - 2 AS net FROM silver.sale", schema="finance")
    assert [metric["after"] for metric in planned(tenant, lower)["effects"]["metrics"]] == ["11"]


def test_a_star_grows_only_if_its_file_lets_it(lake: Node, tenant: Tenant) -> None:
    tenant.apply(shop() | view("wide", "SELECT * FROM sale"))
    tenant.run("sql", "CREATE VIEW narrow AS SELECT * FROM sale")
    noted = shop({"entities.yaml": ENTITIES.format(pii="false", more=NOTE)})
    files = noted | view("wide", "SELECT * FROM sale")
    assert tenant.apply(files) == ["update pack shop", "update view wide"]
    assert tenant.apply(files) == [] and tenant.apply(tenant.export(), "--prune") == []
    copy = Tenant(lake)
    copy.apply(definitions(tenant))
    having = "SELECT table_name FROM information_schema.columns WHERE column_name = 'note'"
    assert rows(copy, f"{having} AND table_schema = 'gold'") == [("wide",)]


def test_a_policy_blocks_a_pack_unless_it_changes_too(lake: Node) -> None:
    tenant = stocked(lake)

    def policy(column: str) -> dict[str, object]:
        rule = {"to": ["staff"], "using": f"{column} > 5"}
        return {
            "access/policies.yaml": {"gold.regions": {"enabled": True, "policies": {"p": rule}}}
        }

    tenant.apply({"access/groups.yaml": {"staff": {}}} | policy("total"))
    renamed = shop({"regions.sql": TOTALS.replace("total", "n")})
    assert "policy p" in tenant.refused(renamed)
    tenant.apply(renamed | policy("n"))
    assert tenant.apply(renamed | policy("n")) == []


def test_the_earlier_days_of_a_view_are_never_deleted(tmp_path: Path) -> None:
    with Node(tmp_path) as node:
        tenant = stocked(node)
        kept = tenant.export()
        tenant.apply(view("daily", "SELECT count(*) AS n FROM sale", materialized=True))
        node.kill()
        node.env = clock(86_400)
        node.start()
        days = "SELECT count(DISTINCT as_of_date) FROM daily__days"
        wait_until("the view has two days", lambda: rows(tenant, days) >= [(2,)])
        renamed = view("daily", "SELECT count(*) AS m FROM sale", materialized=True)
        assert "earlier days" in tenant.refused(renamed)
        assert "earlier days" in tenant.refused(kept, "--prune")
        tenant.apply(view("daily", "SELECT count(id) AS n, 1 AS m FROM sale", materialized=True))
        assert rows(tenant, days) >= [(2,)]


def test_a_built_in_pack_gives_way_to_a_table_of_the_same_apply(tenant: Tenant) -> None:
    entities = ENTITIES.format(pii="false", more="").replace("table: sale", "table: subscription")
    files = {"packs/shop/entities.yaml": entities, "packs/aws-partner/builtin.yaml": ""}
    assert tenant.apply(files) == ["create pack shop", "create pack aws-partner"]
    assert tenant.apply(files) == [] and rows(tenant, "SELECT email FROM subscription") == []
    clash = {
        "packs/other/entities.yaml": entities.replace("shop", "other").replace("Sale", "Other")
    }
    assert "belongs to entity Sale" in tenant.refused(clash)
