"""dbt projects give PostgreSQL's results as they change, fail and grow."""

import random
from pathlib import Path

import pytest
from lake import wait_until
from pyiceberg.table import StaticTable

from dbt_projects.project import ORDERS, Database, Project, Tenant

SOURCE = "{{ source('shop', 'orders') }}"
KINDS = ["view", "table", "materialized_view"]
# Each reads and returns the columns id, k, amount and day.
STEPS = [
    "select * from {a} where id % 17 <> {n} % 17",
    "select id, upper(k) as k, round(amount * 1.07, 2) as amount, day + {n} as day from {a}",
    "select a.id, a.k, coalesce(b.amount, a.amount) as amount, a.day from {a} a"
    " left join {b} b on b.id = a.id + 1",
    "with r as (select *, row_number() over (partition by k order by amount, id) as n from {a})"
    " select id, k, amount, day from r where n > 1",
    "select id, min(k) as k, round(avg(amount), 2) as amount, max(day) as day"
    " from (select * from {a} union all select * from {b}) u group by 1",
    "select id, case when amount < 0 then 'refund' else k end as k, amount::numeric(14, 2),"
    " date_trunc('month', day)::date as day from {a}",
]


def ref(name: str) -> str:
    return f"{{{{ ref('{name}') }}}}"


def run_on_both(project: Project, ours: Database, theirs: Database, *commands: str) -> int:
    project.run(ours, *commands)
    project.run(theirs, *commands)
    return project.compare(ours, theirs)


@pytest.mark.parametrize("schema", ["analytics", "public"])
def test_models_and_seeds_change(
    ours: Tenant, theirs: Database, tmp_path: Path, schema: str
) -> None:
    project = Project(tmp_path, schema)
    project.model("Spine", "table", "select generate_series(1, 3) as n, 1 as _loaded")
    project.model("orders__history", "table", f"select * from {SOURCE}")
    for turn, shift in enumerate((0, 1, 0)):
        for at in range(3):
            # Models change their kind in both directions, and their readers need the new column.
            project.model(f"a{at}", KINDS[(at + shift) % 3], f"select id c{turn} from {SOURCE}")
            # Even on PostgreSQL, dbt fails on a view whose input becomes a materialized view.
            kind = "table" if at == 2 and turn else KINDS[2 - at]
            project.model(f"b{at}", kind, f"select sum(c{turn}) from {ref(f'a{at}')}")
        project.write("seeds/rates.csv", f"Unit Name,rate\n a ,{turn}.5\n")
        run_on_both(project, ours, theirs, "build")
    project.write("seeds/rates.csv", "id,note\n" + f"1,{'x' * 120}\n" * 10_001)
    run_on_both(project, ours, theirs, "build --full-refresh")


def test_failures_and_partial_runs_keep_the_other_models(ours: Tenant, tmp_path: Path) -> None:
    project = Project(tmp_path)
    project.run(ours, "build")
    names = ["orders", "orders__by_status", "raw_payments", "gold_finance.best_customers"]
    before = [ours.content(name) for name in names]
    project.run(ours, "run --select customers orders")
    project.model("orders", "table", f"select 1 / (id - 2) as order_id from {SOURCE}")
    project.model("growing", "incremental", f"select * from {SOURCE}")
    project.model("aliased", "incremental", "{{ config(alias='other') }} select 1 as n")
    hook = "{{ config(post_hook='create table if not exists runs (n int)') }}"
    project.model("hooked", "table", f"{hook} select 1 as n")
    project.write("seeds/raw_payments.csv", f"id,order_id,method,amount\n1,1,{'x' * 13},1\n")
    config = "{{ config(unique_key='id', strategy='check', check_cols='all') }}"
    snapshot = f"{{% snapshot past %}}{config} select * from {SOURCE} {{% endsnapshot %}}"
    project.write("snapshots/past.sql", snapshot)
    project.run(ours, "build", succeeds=False)
    errors = project.errors()
    assert errors.keys() == {"orders", "raw_payments"}, errors
    assert "zero" in errors["orders"] and "<= 12" in errors["raw_payments"]
    assert [ours.content(name) for name in names] == before


def test_models_have_lineage_metrics_and_iceberg(ours: Tenant, tmp_path: Path) -> None:
    project, node = Project(tmp_path), ours.node
    project.run(ours, "build")
    project.write("pack/entities.yaml", "pack: figures\nentities: []")
    project.write(
        "pack/metrics.yaml",
        "models: [{name: sales, table: gold.orders},"
        " {name: people, table: gold.stg_shop__customers},"
        " {name: best, table: gold_finance.best_customers}]"
        "\nmetrics: [{name: sold, model: sales, expression: COUNT(order_id)},"
        " {name: known, model: people, expression: COUNT(id)},"
        " {name: spent, model: best, expression: SUM(amount)}]",
    )
    node.cli("pack", "load", str(project.directory / "pack"), "--pin")

    def published() -> StaticTable:
        tables = node.json("table", "publish", "gold.orders")
        (path,) = (table["path"] for table in tables if table["table"] == "gold.orders")
        return StaticTable.from_metadata(path)

    first = published()
    ours.load("orders", ORDERS + "5,1,open\n")
    wait_until("the refresh", lambda: ours.sql("SELECT * FROM order_count") == [(5,)], 120)
    assert ours.sql("SELECT MEASURE(sold) FROM metrics.sales") == [(4,)]
    project.run(ours, "run --select orders customers")
    assert ours.sql("SELECT MEASURE(sold) FROM metrics.sales") == [(5,)]
    assert ours.sql("SELECT MEASURE(spent) FROM metrics.best") == [(107,)]
    total = "SELECT sum(orders) FROM orders__by_status"
    wait_until("the refresh", lambda: ours.sql(total) == [(5,)], 120)
    assert published().metadata.table_uuid == first.metadata.table_uuid
    assert published().scan().to_arrow().num_rows == 5
    lineage = node.cli("lineage", "walk", "gold.customers").stdout
    assert "silver.orders" in lineage and "raw_payments" in lineage, lineage
    sources = node.json("explain", "row", "gold.customers", "id=2")["sources"]
    assert [(source["table"], source["key"]) for source in sources] == [
        ("silver.orders", "2"),
        ("silver.orders", "3"),
    ]
    project.run(ours, "build --full-refresh --select +stg_shop__customers")
    assert ours.sql("SELECT MEASURE(known) FROM metrics.people") == [(3,)]
    assert "pack figures" in ours.error("DROP TABLE raw_customers CASCADE")
    assert "pack figures" in ours.error("DROP TABLE gold.orders CASCADE")


def test_snapshots_and_microbatches(ours: Tenant, theirs: Database, tmp_path: Path) -> None:
    project, compared = Project(tmp_path, "analytics"), []
    for name, options in {
        "timed": "strategy='timestamp', updated_at='at', hard_deletes='invalidate'",
        "checked": "strategy='check', check_cols='all', hard_deletes='new_record'",
    }.items():
        body = f"{{{{ config(unique_key='id', {options}) }}}} select * from {ref('prices')}"
        project.write(f"snapshots/{name}.sql", f"{{% snapshot {name} %}}{body}{{% endsnapshot %}}")
        compared.append(f"(SELECT id, price, at, dbt_valid_to IS NULL n FROM analytics.{name}) s")
    batches = "incremental_strategy='microbatch', batch_size='day', begin='2025-01-01'"
    config = f"{{{{ config(unique_key='id', event_time='at', {batches}) }}}}"
    project.model("daily", "incremental", f"{config} select * from {ref('prices')}")
    project.model("latest", "view", f"select max(price) from {ref('daily')}")
    compared += ["analytics.daily", "analytics.latest"]
    for added, rows in (
        ("", "(1, 10.5, 0), (2, 20, 0), (3, NULL, 1)"),
        (", 'x' as note", "(1, 1000.125, 1), (3, NULL, 1), (4, 0, 1)"),
        (", 'x' as note", "(1, 1000.125, 1), (2, 21, 1)"),
    ):
        columns = f"id, price, timestamp '2025-01-01' + n * interval '1 day' as at{added}"
        sql = f"select {columns} from (values {rows}) v (id, price, n)"
        project.model("prices", "table", f"{{{{ config(event_time='at') }}}} {sql}")
        period = "--event-time-start 2025-01-01 --event-time-end 2025-01-03"
        for database in (ours, theirs):
            project.run(database, f"build --select prices+ {period}")
        for relation in compared:
            assert ours.content(relation) == theirs.content(relation), relation


def test_200_models(ours: Tenant, theirs: Database, tmp_path: Path) -> None:
    project, rng = Project(tmp_path, "analytics"), random.Random(1)
    rows = (
        f"{n},{rng.choice('abcd')},{rng.randint(-999, 99_999)},2025-{n % 12 + 1:02}-15\n"
        for n in range(500)
    )
    project.write("seeds/events.csv", "id,k,cents,day\n" + "".join(rows))
    project.model("m", "view", f"select id, k, cents * 0.01 as amount, day from {ref('events')}")
    earlier = ["m"]
    for layer in range(8):
        names = [f"m{layer}__{n}" for n in range(25)]
        for n, name in enumerate(names):
            a, b = map(ref, rng.choices(earlier, k=2))
            kind = rng.choices(KINDS, (3, 4, 1))[0]
            project.model(name, kind, rng.choice(STEPS).format(a=a, b=b, n=n))
        earlier = names
    assert run_on_both(project, ours, theirs, *["build", "docs generate"] * 2) > 200
    assert all(ours.sql(f"SELECT 1 FROM analytics.{name} LIMIT 1") for name in earlier)
