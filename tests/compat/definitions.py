"""Stores views, marts, metrics and policies whose meaning in 1.1 depended on a setting."""

import psycopg
from compat.fill import wait_for_marts
from lake import Node

# The options of `tenant update` in version 1.1, by tenant.
SETTINGS = {
    "default": [],
    "postgres": ["--postgres-compatibility", "on"],
    "third": ["--compatibility", "0.3"],
    "first": ["--compatibility", "0.1"],
}

SALES = """\
id,rep,stage,won,amount,cost,seats,closed,note
1,a,won,true,100.00,0.40,3,2026-03-31T23:30:00Z,won X
2,a,open,false,50.00,0.00,0,2026-03-05T17:15:00Z,wonder X
3,a,won,true,30.00,60.00,2,2025-12-31T22:45:00Z,lost
4,b,open,false,20.00,5.00,4,2026-01-15T08:00:00Z,won
"""
REPS = "rep,quota\na,100\nb,500\n"

QUERIES = {
    "plain": "SELECT stage, sum(amount) AS total FROM sale GROUP BY stage",
    "zero_divisor": "SELECT id FROM sale WHERE amount / cost > 1",
    "zero_divisor_or": "SELECT id FROM sale WHERE amount / cost > 1 OR stage = 'open'",
    "zero_divisor_filter": "SELECT sum(amount / cost) FILTER (WHERE seats > 0) AS total FROM sale",
    "small_quotient": "SELECT id, cost / 1000000 AS millions FROM sale",
    "zone_offset": "SELECT id, closed AT TIME ZONE '+02:00' AS local FROM sale",
    "dollar_group": "SELECT id, regexp_replace(note, '(X)', '<$1>') AS marked FROM sale",
    "word_boundary": r"SELECT id FROM sale WHERE note ~ '\bwon\b'",
    "series": "SELECT generate_series(1, 3) AS numbers",
    "last_element": "SELECT id, (ARRAY[id, seats])[-1] AS last FROM sale",
    "short_text": "SELECT id, note::char(3) AS short FROM sale",
    "join_order": "SELECT id, rep, quota FROM sale JOIN rep USING (rep)",
    "win_share": "SELECT sum(won::int) / count(*) AS share FROM sale",
    "decade": "SELECT id, extract(year FROM closed) / 10 AS decade FROM sale",
    "flag_text": "SELECT id, concat('won: ', won) AS label FROM sale",
    "half": "SELECT id, round(seats::float8 + 0.5) AS rounded FROM sale",
    "list_text": "SELECT id, ARRAY[id, seats]::text AS pair FROM sale",
    "time_text": "SELECT id, closed::text AS closed FROM sale",
    "unnamed": "SELECT sum(won::int) / count(*), max(closed AT TIME ZONE '+02:00') FROM sale",
    "nested": "SELECT count(*) AS n, max(share) AS share FROM v_zero_divisor, v_win_share",
}
# These are also stored as a materialized view and as the mart of a pack.
STORED = ["plain", "zero_divisor", "small_quotient", "zone_offset", "win_share", "decade"]

# Each condition restricts its own copy of the sales.
POLICIES = {
    "plain": "stage = 'won'",
    "zero_divisor": "NOT (amount / cost > 1)",
    "zone_offset": "(closed AT TIME ZONE '+02:00') < timestamp '2026-01-01 00:00'",
    "word_boundary": r"note !~ '\bwon\b'",
    "dollar_group": "regexp_replace(note, '(X)', '$1') <> note",
    "through_view": "id NOT IN (SELECT id FROM v_word_boundary)",
}

ENTITIES = """\
pack: sales
entities:
  - name: Sale
    table: sale
    streams: [sale]
    key: {path: $.id}
    fields:
      - {name: id, type: int64, from: $.id}
      - {name: rep, type: string, from: $.rep}
      - {name: stage, type: string, from: $.stage}
      - {name: won, type: bool, from: $.won}
      - {name: amount, type: "decimal(12,2)", from: $.amount}
      - {name: cost, type: "decimal(12,2)", from: $.cost}
      - {name: seats, type: int64, from: $.seats}
      - {name: closed, type: timestamp, from: $.closed}
      - {name: note, type: string, from: $.note}
  - name: Rep
    table: rep
    streams: [rep]
    key: {path: $.rep}
    fields:
      - {name: rep, type: string, from: $.rep}
      - {name: quota, type: int64, from: $.quota}
"""
# The further keys and the query of each mart that concerns days.
DAILY_MARTS = {
    "unset_days": ("", QUERIES["plain"]),
    "all_days": (", days: all", QUERIES["plain"]),
    "latest_day": (", days: latest", QUERIES["plain"]),
    "sum_of_unset": (", days: latest", "SELECT sum(total) AS total FROM unset_days"),
    "sum_of_all": (", days: latest", "SELECT sum(total) AS total FROM all_days"),
    "trend": (
        ", days: latest",
        "SELECT as_of_date AS day, sum(total) AS total FROM all_days GROUP BY 1",
    ),
}
DAILY_VIEWS = {
    "v_trend": "SELECT as_of_date, sum(total) AS total FROM unset_days GROUP BY 1",
    "v_every_day": "SELECT sum(total) AS total FROM all_days",
    "v_one_day": "SELECT sum(total) AS total FROM latest_day",
}
METRICS = """\
models:
  - name: sales
    table: sale
    dimensions: [rep]
    joins: [{table: rep, on: {rep: rep}, take: {quota: quota}}]
metrics:
  - {name: sold, expression: SUM(amount)}
  - {name: mean_quota, expression: AVG(quota)}
"""


def store(node: Node, slug: str, admin: str) -> dict[str, str]:
    """Creates a tenant with every definition. Returns the tokens of its engineer and its viewer."""
    node.token = node.tenant(slug)
    if SETTINGS[slug]:
        node.cli("tenant", "update", slug, *SETTINGS[slug], token=admin)
    node.cli("retention", "disable", "--tenant", slug, token=admin)
    pin_pack(node, slug)
    for table, rows in {"sale": SALES, "rep": REPS}.items():
        load(node, table, rows)
    wait_for_marts(node)

    statements = [f"CREATE VIEW v_{name} AS {query}" for name, query in QUERIES.items()]
    statements += [f"CREATE VIEW {name} AS {query}" for name, query in DAILY_VIEWS.items()]
    statements += [f"CREATE MATERIALIZED VIEW m_{name} AS {QUERIES[name]}" for name in STORED]
    if slug == "postgres":
        # This tenant's listener would fail to build it.
        lenient = f"CREATE MATERIALIZED VIEW m_zero_divisor AS {QUERIES['zero_divisor']}"
        statements.remove(lenient)
        node.cli("sql", lenient)
        with psycopg.connect(**node.postgres(), autocommit=True) as connection:
            for statement in statements:
                connection.execute(statement.encode())
    else:
        for statement in statements:
            node.cli("sql", statement)
    return {"engineer": node.token, "viewer": restrict(node, slug, admin)}


def load(node: Node, table: str, rows: str) -> None:
    file = node.dir / f"{table}.csv"
    file.write_text(rows)
    node.cli("load", str(file), "--name", table)


def pin_pack(node: Node, slug: str) -> None:
    pack = node.dir / f"pack-{slug}"
    pack.mkdir()
    marts = DAILY_MARTS | {f"p_{name}": (", days: latest", QUERIES[name]) for name in STORED}
    listing = "marts:\n"
    for name, (keys, query) in marts.items():
        listing += f"  - {{name: {name}, description: Sales, sql: {name}.sql{keys}}}\n"
        (pack / f"{name}.sql").write_text(query)
    (pack / "marts.yaml").write_text(listing)
    (pack / "entities.yaml").write_text(ENTITIES)
    (pack / "metrics.yaml").write_text(METRICS)
    node.cli("pack", "load", str(pack), "--pin")


def restrict(node: Node, slug: str, admin: str) -> str:
    """Stores the policies, and returns the token of the viewer whom they restrict."""
    viewer = f"viewer@{slug}.example"
    node.cli("user", "create", "--tenant", slug, "--email", viewer, "--role", "viewer", token=admin)
    rules = [f'GRANT USAGE ON SCHEMA silver TO "{viewer}"']
    for name, condition in POLICIES.items():
        table = f"guarded_{name}"
        load(node, table, SALES)
        rules += [
            f'GRANT SELECT ON {table} TO "{viewer}"',
            f"ALTER TABLE {table} ENABLE ROW LEVEL SECURITY",
            f"CREATE POLICY admits ON {table} USING ({condition})",
        ]
    node.cli("sql", "--tenant", slug, "; ".join(rules), token=admin)
    created = node.json("token", "create", "--tenant", slug, "--user", viewer, token=admin)
    return str(created["secret"])


def questions() -> dict[str, list[str]]:
    """Returns the queries whose results are recorded, by the user who runs them."""
    relations = [f"v_{name}" for name in QUERIES] + list(DAILY_VIEWS)
    queries = [f"SELECT * FROM {name}" for name in relations]
    stored = [f"{kind}_{name}" for kind in "mp" for name in STORED] + list(DAILY_MARTS)
    queries += [f"SELECT * FROM {name}__days" for name in stored]
    queries += [f"SELECT MEASURE({metric}) FROM metrics.sales" for metric in ("sold", "mean_quota")]
    return {"engineer": queries, "viewer": [f"SELECT id FROM guarded_{name}" for name in POLICIES]}
