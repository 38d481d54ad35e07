"""Prints what a library reads with its default settings: read_sales.py LIBRARY URL..."""

import asyncio
import sys
from pathlib import Path


def with_asyncpg(url: str) -> object:
    import asyncpg

    query = "SELECT *, ARRAY[amount] FROM sale WHERE line = ANY($1::bigint[]) ORDER BY 1, 2"

    async def read() -> object:
        async with asyncpg.create_pool(url, min_size=1, max_size=1) as pool:
            # `set_type_codec` makes this check for a type that it does not know.
            json_type = await pool.fetchrow(
                asyncpg.introspection.TYPE_BY_NAME, "json", "pg_catalog"
            )
            assert asyncpg.introspection.is_scalar_type(json_type)
            await pool.execute("SET TIME ZONE 'Asia/Tokyo'")
            # The pool resets the connection between calls.
            return await pool.fetch(query, [1, 3]), await pool.fetchval("SHOW timezone")

    return asyncio.run(read())


def with_duckdb(url: str) -> object:
    import duckdb
    import duckdb_extension_postgres_scanner as scanner

    [extension] = Path(scanner.__path__[0]).rglob("*.duckdb_extension")
    database = duckdb.connect(config={"autoinstall_known_extensions": False})
    database.load_extension(str(extension))
    database.execute(f"ATTACH '{url}' AS shop (TYPE postgres)")
    queries = [
        "DESCRIBE shop.silver.sale",
        "SELECT count(*) FROM shop.silver.sale",
        """FROM shop.silver.sale JOIN shop.gold.totals ON email = "order"
           WHERE sale_no <> 's2' AND sold_at > '2026-01-01' ORDER BY ALL""",
    ]
    return [database.execute(query).fetchall() for query in queries]


def with_ibis(url: str) -> object:
    import ibis

    # Ibis does not decode the user name of a URL.
    sale = ibis.connect(url.replace("%40", "@")).table("sale", database="silver")
    totals = sale.group_by("email").agg(total=sale.amount.sum()).order_by("email")
    rows = sale.head().execute().sort_values(["sale_no", "line"]).to_dict("records")
    return dict(sale.schema()), rows, totals.to_pyarrow().to_pylist()


if __name__ == "__main__":
    libraries = {"asyncpg": with_asyncpg, "duckdb": with_duckdb, "ibis": with_ibis}
    for argument in sys.argv[2:]:
        print(libraries[sys.argv[1]](argument))
