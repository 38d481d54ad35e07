"""The tables that generated queries read.

Values are few, so that joins, groups and set operations meet, and each column but the key has NULLs. Rows come in several files, some of
them change, and some are deleted in the end: so the stored tables have several files and deletion vectors.
The last column of each table is added after its first file.
"""
import datetime as dt
import random

from .dataset import Dataset

UTC = dt.timezone.utc
COLUMNS = {
    "customer": {
        "customer_id": "int", "name": "text", "region": "text", "parent_id": "int", "since": "time", "vip": "bool", "credit": "num(12,2)",
        "rating": "int",
    },
    "sale": {
        "sale_id": "int", "customer_id": "int", "amount": "num(20,2)", "qty": "int", "sold_at": "time", "shipped": "date", "due": "date",
        "status": "text", "paid": "bool", "tags": "list", "note": "json", "channel": "text",
    },
    "visit": {
        "visit_id": "int", "customer_id": "int", "region": "text", "day": "date", "score": "num(8,4)", "minutes": "int", "page": "text",
        "fee": "num(6,2)",
    },
}
SIZES = {"customer": 10, "sale": 40, "visit": 16}
FILES = 3  # of each table

NAMES = ["Ada & Co", "Bo 50% off", "Çelik", "dee", "a_b", "O'Neil", "x,y", "Ada", " pad ", "ÉCOLE 12"]
REGIONS = ["EU", "US", "APAC"]
STATUSES = ["won", "lost", "open", "Open"]
PAGES = ["/", "/a/b", "/a?x=1", "home"]
TAGS = ["vip", "eu", "new", "x y"]
# Month ends, a leap day, the days when clocks change, an end of a year.
DAYS = [dt.date(2024, 2, 29), dt.date(2025, 12, 31), dt.date(2026, 1, 1), dt.date(2026, 1, 31), dt.date(2026, 2, 28), dt.date(2026, 3, 29)]
TIMES = [dt.time(0), dt.time(0, 30), dt.time(12, 15, 30), dt.time(23, 59, 59, 250_000)]
INSTANTS = [dt.datetime.combine(day, time, UTC) for day in DAYS for time in TIMES]
MONEY = ["0.00", "0.05", "10.00", "33.33", "99.50", "250.50", "999.95", "-20.00"]
SCORES = ["0.0000", "0.1250", "0.5000", "2.5000", "2.6667", "-1.5000"]
NOTES = [
    {}, {"region": "EU", "n": 1}, {"region": "US", "n": 20, "deep": {"k": "v"}}, {"region": None, "n": 3}, {"list": ["a", "b"], "n": 2},
    {"deep": {"k": "w", "m": 1.5}, "list": []},
]
ADDED = {"rating": range(4), "channel": ["web", "EU", "won"], "fee": MONEY}


def rows(table):
    """The rows that a table has in the end."""
    r = random.Random(table)

    def some(values, null=0.15):
        return None if r.random() < null else r.choice(values)

    def row(i):
        if table == "customer":
            parent = None if i < 3 else some(range(1, i))
            return (i, NAMES[i - 1], some(REGIONS), parent, some(INSTANTS), some([True, False]), some(MONEY))
        if table == "sale":
            return (i, some([1, 1, 2, 3, 4, 5, 12]), some(MONEY), some(range(6)), some(INSTANTS), some(DAYS), some(DAYS), some(STATUSES),
                    some([True, False]), r.sample(TAGS, r.randrange(4)), some(NOTES))
        return (i, some([1, 2, 2, 6, 7, 13]), some(REGIONS), some(DAYS), some(SCORES), some([0, 1, 5, 30]), some(PAGES))

    original = [row(i) for i in range(1, SIZES[table] + 1)]
    added = ADDED[list(COLUMNS[table])[-1]]
    return [(*values, some(added) if i % FILES else None) for i, values in enumerate(original)]


def records(table):
    """What the source sends, file after file."""
    names = list(COLUMNS[table])
    final = rows(table)
    extra = range(SIZES[table] + 1, SIZES[table] + 1 + SIZES[table] // 3)

    def record(row, version):
        return {**dict(zip(names, row)), "version": version}

    gone = [record((i, *final[i % len(final)][1:]), 1) for i in extra]
    early = [record((row[0], *final[0][1:]), 1) for row in final[::4]]
    files = [[] for _ in range(FILES)]
    files[0] = gone + early
    for i, row in enumerate(final):
        files[i % FILES].append(record(row, 2))
    files[-1] += [{names[0]: i, "version": 3, "operation": "delete"} for i in extra]
    return files


TABLES = Dataset("generated", COLUMNS, {table: rows(table) for table in COLUMNS}, {table: records(table) for table in COLUMNS}, tuple(ADDED))
