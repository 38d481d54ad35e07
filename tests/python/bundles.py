"""Reads bundles, independently of the node."""

import re
from pathlib import Path

PLACE = re.compile(r"\w+/(tenant_id=[^/]+)/.*\.([0-9a-f-]{36})-(\d+)-(\d+)\.\w+")


def place(key: str) -> tuple[str, slice] | None:
    """Returns the bundle of a part, and the part's bytes in it."""
    if not (found := PLACE.fullmatch(key)):
        return None
    return f"bundles/{found[1]}/{found[2]}.bundle", slice(int(found[3]), int(found[4]))


def is_stored(key: str, objects: set[str]) -> bool:
    found = place(key)
    return key in objects or (found is not None and found[0] in objects)


def parts(bundle: bytes) -> dict[str, bytes]:
    length = int.from_bytes(bundle[-8:-4], "little")
    keys = bundle[-8 - length : -8].decode().split("\n")
    return {key: bundle[found[1]] for key in keys if (found := place(key))}


def zero_parts(bundle: Path, word: str) -> None:
    """Overwrites the parts whose keys have a word."""
    content = bytearray(bundle.read_bytes())
    for key, part in parts(bytes(content)).items():
        if word in key and (found := place(key)):
            content[found[1]] = bytes(len(part))
    bundle.write_bytes(content)
