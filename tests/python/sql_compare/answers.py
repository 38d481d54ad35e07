"""Whether two answers say the same: by value, NULL and type class, whatever the engines call their types."""
import datetime as dt
import decimal
import json
import math
import re

UTC = dt.timezone.utc
MIDNIGHT = dt.time()


class Json(str):
    """A value that PostgreSQL calls JSON; a node answers text."""


def plain(value):
    """A value as both sides tell it: days are their midnight, instants the clock of their zone, spans seconds."""
    if isinstance(value, dt.datetime):
        # With pandas at hand, times in nanoseconds come as a type of its own.
        return dt.datetime(*value.timetuple()[:6], value.microsecond)
    if isinstance(value, dt.date):
        return dt.datetime.combine(value, MIDNIGHT)
    if isinstance(value, dt.timedelta):
        return ("span", value.total_seconds())
    if hasattr(value, "months") and hasattr(value, "nanoseconds"):
        return ("span", (value.months * 30 + value.days) * 86400.0 + value.nanoseconds / 1e9)
    if isinstance(value, list):
        return [plain(v) for v in value]
    return value


def is_number(value):
    return isinstance(value, (int, float, decimal.Decimal)) and not isinstance(value, bool)


def same(got, want):
    """Whether two values are one. Fractions may differ in their last digits."""
    if isinstance(want, Json):
        return isinstance(got, str) and json.loads(got) == json.loads(want)
    if isinstance(want, (list, tuple)):
        return isinstance(got, (list, tuple)) and len(got) == len(want) and all(map(same, got, want))
    if is_number(got) and is_number(want):
        if isinstance(got, int) and isinstance(want, int):
            return got == want
        if isinstance(got, decimal.Decimal) and isinstance(want, decimal.Decimal):
            # A quotient of decimals ends somewhere, here sooner than there.
            last = max(got.as_tuple().exponent, want.as_tuple().exponent)
            return got == want or last <= -6 and abs(got - want) < decimal.Decimal(1).scaleb(last)
        return math.isclose(got, want, rel_tol=1e-9, abs_tol=1e-9) or math.isnan(got) and math.isnan(want)
    return type(got) is type(want) and got == want


def place(value):
    """Sorts rows whose fractions may differ in their last digits."""
    return f"{float(value):.6g}" if is_number(value) else repr(value)


def is_ordered(sql: str) -> bool:
    outer = re.sub(r"\([^()]*\)", "", sql)
    return "ORDER BY" in sql if outer == sql else is_ordered(outer)


def same_rows(got, want, is_ordered):
    """Whether two answers have the same rows, in the same order if there is one."""
    if len(got) != len(want) or any(len(g) != len(w) for g, w in zip(got, want)):
        return False
    if is_ordered:
        return all(map(same, got, want))
    got, want = (sorted(rows, key=lambda row: [place(v) for v in row]) for rows in (got, want))
    left = [(g, w) for g, w in zip(got, want) if not same(g, w)]
    # Neighbours may have changed places.
    rest = [g for g, _ in left]
    for _, w in left:
        found = next((i for i, g in enumerate(rest) if same(g, w)), None)
        if found is None:
            return False
        rest.pop(found)
    return True
