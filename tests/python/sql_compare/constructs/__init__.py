"""Query templates for constructs that an optimizer or a dialect easily gets wrong.

Each SQL file holds statements that end with a semicolon. Their holes, such as `$int`, are filled
with expressions over `sale` (see `expressions`). Rows are compared in order if the outermost query
has ORDER BY or the statement starts with `/* ordered */`.
"""

import pathlib
import re

Form = tuple[str, bool, str]
PARENTHESES = re.compile(r"\([^()]*\)")


def is_ordered(sql: str) -> bool:
    while PARENTHESES.search(sql):
        sql = PARENTHESES.sub("", sql)
    return "ORDER BY" in sql or sql.startswith("/* ordered */")


def read(name: str) -> list[Form]:
    text = pathlib.Path(__file__).with_name(f"{name}.sql").read_text()
    statements = [" ".join(sql.split()) for sql in re.sub(r"--.*", "", text).split(";")]
    return [("sale", is_ordered(sql), sql) for sql in statements if sql]


CONSTRUCTS = {
    name: read(name) for name in ("joins", "subqueries", "optimizer", "dialect", "properties")
}
GROUPING = read("grouping")
# These read `event`, which only the large data set has.
STORAGE = read("storage")
SPILLING = read("spilling") + GROUPING
