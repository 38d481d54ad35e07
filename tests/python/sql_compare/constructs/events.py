"""A table that is large enough for several row groups, pages and batches."""

import base64
import datetime as dt
import random
from typing import Any

from ..dataset import Dataset
from ..tables import TABLES

COLUMNS = {
    "event_id": "int",
    "customer_id": "int",
    "kind": "text",
    "day": "date",
    "price": "num(10,2)",
    "padding": "text",
    "weight": "int",
}
COUNT, IN_FIRST_FILE = 20_000, 16_000
# Row groups end at a size in bytes, so the first file's rows need incompressible padding.
PADDING_BYTES = 1_500


def event(number: int, r: random.Random) -> dict[str, Any]:
    is_early = number <= IN_FIRST_FILE
    return {
        "event_id": number,
        "customer_id": r.choice([1, 2, 3, 5, 8, 14, None]),
        "kind": None if number % 11 == 0 else "abcde"[number // 5_000],
        "day": dt.date(2026, 1, 1) + dt.timedelta(days=number // 400),
        "price": f"{r.randrange(10_000) / 100:.2f}",
        "padding": base64.b64encode(r.randbytes(PADDING_BYTES * is_early)).decode(),
        "weight": None if is_early else r.choice([0, 1, 4, 9, None]),
        "version": 2,
    }


def with_events(parts: int = 1) -> Dataset:
    """Returns the generator's tables and `event`, whose padded rows arrive in `parts` files."""
    r = random.Random("event")
    rows, files = [], [[], [], []]
    for number in range(1, COUNT + 1):
        record = event(number, r)
        is_deleted = number % 17 == 1 or number == COUNT
        is_replaced = is_deleted or number % 101 == 0
        first = {**record, "price": "-1.00", "version": 1} if is_replaced else record
        files[0 if number <= IN_FIRST_FILE else 1].append(first)
        if is_replaced:
            files[2].append({**record, "operation": "delete"} if is_deleted else record)
        if not is_deleted:
            rows.append(tuple(record[name] for name in COLUMNS))
    return Dataset(
        "large",
        {**TABLES.columns, "event": COLUMNS},
        {**TABLES.rows, "event": rows},
        {**TABLES.files, "event": [*(files[0][at::parts] for at in range(parts)), *files[1:]]},
        (*TABLES.added, "weight"),
        {"event": [tuple(record[name] for name in COLUMNS) for record in files[0] + files[1]]},
    )
