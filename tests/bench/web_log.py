"""A generated log of page views, and queries of the shapes that ClickBench has."""

from pathlib import Path

from tpc_suites import Suite, offline_duckdb

ROWS_PER_SCALE = 2_000_000
# `skewed` makes low numbers frequent, as a few sites, pages and users are.
MACROS = """
CREATE MACRO uniform(i, salt, n) AS (hash(hash(i) // 64 + salt) % n)::BIGINT;
CREATE MACRO skewed(i, salt, n) AS floor(n * pow(uniform(i, salt, 1000003) / 1000003, 3))::BIGINT;
CREATE MACRO sparse(n) AS (hash(n) >> 1)::BIGINT;
"""
HITS = """
SELECT sparse(i) AS hit_id,
    sparse(skewed(i, 1, $rows // 5)) AS user_id,
    skewed(i, 2, 3000) AS site_id,
    skewed(i, 3, 200) AS region_id,
    sparse(skewed(i, 4, $rows // 8)) % 4000000000 AS address,
    TIMESTAMP '2026-07-01' + to_seconds(i * 30 * 86400 // $rows) AS hit_at,
    hit_at::DATE AS hit_date,
    'https://site' || site_id || '.example/' || ['news', 'shop', 'maps'][uniform(i, 5, 3) + 1]
        || '/' || left(md5(skewed(i, 6, 100)::TEXT), 20) AS url,
    'Page ' || skewed(i, 7, 50000) || ' | ' || ['News', 'Shop'][uniform(i, 8, 2) + 1] AS title,
    if(uniform(i, 9, 3) = 0, 'https://www.from' || skewed(i, 10, 500) || '.example/'
        || md5(skewed(i, 11, 200)::TEXT), '') AS referrer,
    if(uniform(i, 12, 8) = 0, 'search for ' || skewed(i, 13, $rows // 20), '') AS phrase,
    if(phrase = '', 0, 1 + skewed(i, 14, 20)) AS engine_id,
    if(uniform(i, 15, 16) = 0, 'phone ' || skewed(i, 16, 100), '') AS phone,
    if(uniform(i, 17, 100) = 0, 1 + skewed(i, 18, 20), 0) AS advert_id,
    320 + 8 * uniform(i, 19, 250) AS width,
    (uniform(i, 20, 10) = 0)::INTEGER AS reloads
FROM range($rows) AS numbers(i)
"""
ONE_SITE = "site_id = 0 AND hit_date BETWEEN '2026-07-05' AND '2026-07-25' AND reloads = 0"
SEARCHES = "phrase <> ''"


def top(keys: str, value: str = "count(*)", where: str = "true", more: str = "") -> str:
    """Returns a query of the ten groups with the greatest value. The keys break ties."""
    columns = ", ".join(filter(None, [keys, f"{value} AS score", more]))
    groups = f"FROM hits WHERE {where} GROUP BY {keys}"
    return f"SELECT {columns} {groups} ORDER BY score DESC, {keys} LIMIT 10"


USERS = "count(DISTINCT user_id)"
TOTALS = "sum(reloads), avg(width)"
QUERIES = [
    "SELECT count(*) FROM hits WHERE advert_id <> 0",
    "SELECT sum(advert_id), count(*), avg(width) FROM hits",
    f"SELECT {USERS} FROM hits",
    "SELECT count(DISTINCT phrase) FROM hits",
    "SELECT min(hit_date), max(hit_date) FROM hits",
    top("advert_id", where="advert_id <> 0"),
    top("region_id", USERS),
    top("region_id", more=f"{TOTALS}, {USERS}"),
    top("phone", USERS, "phone <> ''"),
    top("phrase", where=SEARCHES),
    top("phrase", USERS, SEARCHES),
    top("engine_id, phrase", where=SEARCHES),
    top("user_id"),
    top("user_id, phrase"),
    top("user_id, extract(minute FROM hit_at), phrase"),
    "SELECT count(*) FROM hits WHERE user_id = 5000000000",
    "SELECT count(*) FROM hits WHERE url LIKE '%maps/c4%'",
    top("phrase", where=f"url LIKE '%maps%' AND {SEARCHES}", more="min(url)"),
    top(
        "phrase",
        where=f"title LIKE '%Shop%' AND url NOT LIKE '%/shop/%' AND {SEARCHES}",
        more=f"min(url), min(title), {USERS}",
    ),
    "SELECT hit_id, url, title, referrer, phrase FROM hits WHERE url LIKE '%maps/c4%'"
    " ORDER BY hit_at, hit_id LIMIT 10",
    f"SELECT phrase FROM hits WHERE {SEARCHES} ORDER BY hit_at, phrase LIMIT 10",
    f"SELECT phrase FROM hits WHERE {SEARCHES} ORDER BY phrase LIMIT 10",
    top("site_id", more="avg(length(url))"),
    top(
        r"regexp_replace(referrer, '^https?://(?:www\.)?([^/]+)/.*$', '\1')",
        where="referrer <> ''",
        more="avg(length(referrer)), min(referrer)",
    ),
    f"SELECT {', '.join(f'sum(width + {n})' for n in range(30))} FROM hits",
    top("engine_id, address", where=SEARCHES, more=TOTALS),
    top("hit_id, address", more=TOTALS),
    top("url"),
    top("address, address - 1, address - 2"),
    top("title", where=ONE_SITE),
    top("engine_id, CASE WHEN engine_id = 0 THEN referrer ELSE '' END, url", where=ONE_SITE),
    top("date_trunc('minute', hit_at)", where=ONE_SITE),
]


class WebLog(Suite):
    """One table, `hits`."""

    def __init__(self, scale: float, folder: Path) -> None:
        self.db = offline_duckdb()
        self.queries = dict(enumerate(QUERIES, 1))
        file = folder / "hits.parquet"
        self.files = {"hits": file}
        if not file.exists():
            self.db.execute(MACROS)
            hits = HITS.replace("$rows", str(round(scale * ROWS_PER_SCALE)))
            self.db.sql(hits).write_parquet(str(file))
        self.db.execute(f"CREATE VIEW hits AS FROM '{file}'")
