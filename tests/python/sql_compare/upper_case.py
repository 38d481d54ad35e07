"""Writes queries in upper case, which must not change their results."""

import re

QUOTED = re.compile(r"""(\b[eE]'(?:\\.|[^'\\])*'|'[^']*'|"[^"]*"|\$\$.*?\$\$)""", re.S)


def in_upper_case(sql: str) -> str:
    """Converts everything outside string literals and quoted identifiers."""
    parts = QUOTED.split(sql)
    parts[::2] = [re.sub("[a-z]+", lambda word: word[0].upper(), part) for part in parts[::2]]
    return "".join(parts)
