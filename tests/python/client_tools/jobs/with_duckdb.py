"""Reads and changes tables through DuckDB's postgres extension: with_duckdb.py URL"""

import sys
from pathlib import Path

import duckdb
import duckdb_extension_postgres_scanner as scanner

STATEMENTS = [
    "SELECT id, email, tags, profile::text, joined FROM customer ORDER BY id",
    "SELECT count(*) FROM purchase",
    "SELECT email, largest FROM spending JOIN customer ON id = customer_id ORDER BY 1",
    "CREATE TABLE score AS SELECT n, n / 4 AS share, [n, 1] AS list FROM range(5000) r (n)",
    "INSERT INTO score VALUES (-1, NULL, [])",
    "UPDATE score SET share = 0 WHERE n % 1000 = 7",
    "DELETE FROM score WHERE n BETWEEN 10 AND 4995",
    "ALTER TABLE score ADD COLUMN note text",
    "SELECT * FROM score ORDER BY n",
    "BEGIN",
    "UPDATE purchase SET paid = true FROM customer c WHERE c.id = customer_id AND tier = 'gold'",
    "DELETE FROM purchase WHERE amount IS NULL",
    "COMMIT",
    "BEGIN",
    "DELETE FROM purchase",
    "ROLLBACK",
    "SELECT * FROM purchase ORDER BY id",
    "DROP TABLE score",
]

[extension] = Path(scanner.__path__[0]).rglob("*.duckdb_extension")
database = duckdb.connect(config={"autoinstall_known_extensions": False})
database.load_extension(str(extension))
database.execute(f"ATTACH '{sys.argv[1]}' AS shop (TYPE postgres); USE shop.gold")
for statement in STATEMENTS:
    print(statement, database.execute(statement).fetchall())
