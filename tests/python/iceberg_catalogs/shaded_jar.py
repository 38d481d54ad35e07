"""Adds back the shaded libraries that PyPI's copy of Iceberg's Spark runtime omits."""

import re
import struct
from collections.abc import Iterable
from pathlib import Path
from zipfile import ZipFile

PACKAGES = re.compile(rb"com([./])fasterxml|org([./])apache[./]hc(?=[./])")
# Tags and payload sizes of a class file's constants (JVM specification, section 4.4).
UTF8, LONG, DOUBLE = 1, 5, 6
SIZES = {LONG: 8, DOUBLE: 8, 7: 2, 8: 2, 15: 3, 16: 2, 19: 2, 20: 2}


def relocate(name: bytes) -> bytes:
    return PACKAGES.sub(
        lambda m: b"org.apache.iceberg.shaded.".replace(b".", m[1] or m[2]) + m[0], name
    )


def relocate_class(data: bytes) -> bytes:
    result, at = bytearray(data[:10]), 10
    remaining = int.from_bytes(data[8:10]) - 1
    while remaining:
        tag = data[at]
        if tag == UTF8:
            end = at + 3 + int.from_bytes(data[at + 1 : at + 3])
            text = relocate(data[at + 3 : end])
            result += struct.pack(">BH", tag, len(text)) + text
        else:
            end = at + 1 + SIZES.get(tag, 4)
            result += data[at:end]
        at = end
        remaining -= 2 if tag in (LONG, DOUBLE) else 1
    return bytes(result + data[at:])


def shade(jars: Iterable[Path], target: Path) -> Path:
    with ZipFile(target, "w") as output:
        for path in jars:
            with ZipFile(path) as jar:
                for name in jar.namelist():
                    if name.startswith(("com/", "org/")) and not name.endswith("/"):
                        data = jar.read(name)
                        data = relocate_class(data) if name.endswith(".class") else data
                        output.writestr(relocate(name.encode()).decode(), data)
    return target
