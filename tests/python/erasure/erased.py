"""Searches decompressed objects for a marker, independently of the node's own rescan."""

import contextlib
import io
import os
import pathlib
import tempfile
import zipfile

import fastavro
import pyarrow.parquet
from bundles import parts
from lance.file import LanceFileReader


def decoded(path: pathlib.Path, part: bytes | None = None) -> bytes:
    raw = path.read_bytes() if part is None else part
    if part is None and path.suffix == ".bundle":
        return raw + b"".join(decoded(path, content) for content in parts(raw).values())
    # A file that is still being written has no footer yet, so only its raw bytes are searched.
    if raw.startswith(b"PAR1") and raw.endswith(b"PAR1"):
        return raw + repr(pyarrow.parquet.ParquetFile(io.BytesIO(raw)).read().to_pydict()).encode()
    if raw.startswith(b"Obj\x01"):
        return raw + repr(list(fastavro.reader(io.BytesIO(raw)))).encode()
    if raw.startswith(b"PK\x03\x04") and zipfile.is_zipfile(io.BytesIO(raw)):
        with tempfile.TemporaryDirectory() as unpacked:
            zipfile.ZipFile(io.BytesIO(raw)).extractall(unpacked)
            return b"".join(decoded(p) for p in pathlib.Path(unpacked).rglob("*") if p.is_file())
    if path.suffix == ".lance" and path.parent.name == "data" and raw.endswith(b"LANC"):
        # Lance compresses strings. The copy cannot disappear while it is read.
        with tempfile.NamedTemporaryFile(buffering=0) as copy:
            copy.write(raw)
            return raw + repr(LanceFileReader(copy.name).read_all().to_table().to_pydict()).encode()
    return raw


def holders(directory: pathlib.Path, marker: str) -> list[str]:
    """Returns the files that contain the marker in any case."""
    matching = []
    # Unlike `rglob`, `os.walk` continues if the node removes the folder of an unpacked segment.
    paths = (pathlib.Path(top, name) for top, _, names in os.walk(directory) for name in names)
    for path in sorted(paths):
        with contextlib.suppress(FileNotFoundError):
            if path.is_file() and marker.lower().encode() in decoded(path).lower():
                matching.append(str(path.relative_to(directory)))
    return matching
