#!/usr/bin/env python3
"""Writes the hashes of the built-in packs of all releases to the list that the product embeds."""

import hashlib
from pathlib import PurePosixPath

from released import RELEASES, ROOT, git

LIST = ROOT / "storage/query/src/relations/marts/released_packs.txt"


def pack_hash(files: dict[str, bytes]) -> str:
    """Returns the hash that `pack load` prints for these files."""
    digest = hashlib.sha256()
    for path in sorted(files):
        for part in path.encode(), files[path]:
            digest.update(len(part).to_bytes(8) + part)
    return digest.hexdigest()


def packs_of(commit: str) -> dict[str, dict[str, bytes]]:
    packs: dict[str, dict[str, bytes]] = {}
    for path in git("ls-tree", "-r", "--name-only", commit, "packs/").decode().splitlines():
        if PurePosixPath(path).suffix in (".yaml", ".yml", ".sql"):
            _, pack, name = path.split("/", 2)
            packs.setdefault(pack, {})[name] = git("show", f"{commit}:{path}")
    return packs


def main() -> None:
    lines = [
        f"{pack_hash(files)} {pack} {release}\n"
        for release, commit in RELEASES.items()
        for pack, files in packs_of(commit).items()
    ]
    LIST.write_text("".join(lines))


if __name__ == "__main__":
    main()
