"""Writes a frame with Polars and reads it back, with both of its engines: with_polars.py URL"""

import sys
from datetime import UTC, date, datetime
from decimal import Decimal

import polars
import sqlalchemy

URL = sys.argv[1]
frame = polars.DataFrame(
    {
        "id": [1, 2, 3],
        "name": ["Ann", "O'Neil", None],
        "share": [0.5, None, -1e-9],
        "price": [Decimal("1.50"), Decimal("-0.05"), None],
        "day": [date(2026, 1, 1), None, date(1969, 12, 31)],
        "at": [datetime(2026, 1, 1, 1, 2, 3, 4, UTC), None, None],
        "parts": [[4, 5], [], None],
        "labels": [["a", None], None, ["b,c"]],
    }
)
for mode in ("fail", "replace", "append"):
    print(frame.write_database("frame", URL, engine="adbc", if_table_exists=mode))
    frame.drop("parts", "labels").write_database("flat", URL, if_table_exists=mode)

for query in ("SELECT * FROM frame ORDER BY id", "SELECT * FROM purchase ORDER BY id"):
    print(*polars.read_database_uri(query, URL, engine="adbc").rows(), sep="\n")
engine = sqlalchemy.create_engine(URL)
print(polars.read_database("SELECT * FROM flat ORDER BY id", engine).rows())
