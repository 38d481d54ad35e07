"""Reads bundles, independently of the node."""

import re
from pathlib import Path

PLACE = re.compile(r"\w+/(tenant_id=[^/]+)/.*\.([0-9a-f-]{36})-(\d+)-(\d+)\.\w+")


def place(key: str) -> tuple[str, slice] | None:
    """Returns the bundle of a part, and the part's bytes in it."""
    if not (match := PLACE.fullmatch(key)):
        return None
    return f"bundles/{match[1]}/{match[2]}.bundle", slice(int(match[3]), int(match[4]))


def is_stored(key: str, objects: set[str]) -> bool:
    location = place(key)
    return key in objects or (location is not None and location[0] in objects)


def parts(bundle: bytes) -> dict[str, bytes]:
    length = int.from_bytes(bundle[-8:-4], "little")
    keys = bundle[-8 - length : -8].decode().split("\n")
    return {key: bundle[location[1]] for key in keys if (location := place(key))}


def zero_parts(bundle: Path, word: str) -> None:
    """Overwrites the parts whose keys have a word."""
    content = bytearray(bundle.read_bytes())
    for key, part in parts(bytes(content)).items():
        if word in key and (location := place(key)):
            content[location[1]] = bytes(len(part))
    bundle.write_bytes(content)
