#!/usr/bin/env python3
"""nDCG@10 of `search` on a test set in BEIR's layout, by words, by vectors and by both.

The folder has corpus.jsonl (_id, title, text), queries.jsonl (_id, text) and qrels/test.tsv. The
limits that are checked by default are those for SciFact, whose licence keeps it out of this
repository.
"""

import argparse
import pathlib
import sys
import tempfile

from lakewright import BINARY, lake
from measure import say, table

# isort: split
from beir import scores


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("folder", type=pathlib.Path)
    parser.add_argument("--model", default="sentence-transformers/all-MiniLM-L6-v2")
    parser.add_argument("--words", type=float, default=0.68, help="the least nDCG by words")
    parser.add_argument("--both", type=float, default=0.71, help="the least nDCG by both")
    parser.add_argument("--binary", type=pathlib.Path, default=BINARY)
    a = parser.parse_args()
    with tempfile.TemporaryDirectory() as directory:
        node = lake.Node(directory, binary=a.binary)
        node.start()
        try:
            node.cli("model", "add", a.model, "--name", "model", "--tenant", "system", timeout=600)
            by_mode = scores(node, a.folder, "model")
        finally:
            node.kill()
    limits = {"words": a.words, "both": a.both}
    say()
    table(
        ["", "nDCG@10", "limit"], [[m, f"{s:.3f}", limits.get(m, "")] for m, s in by_mode.items()]
    )
    if any(by_mode[mode] < least for mode, least in limits.items()):
        sys.exit("bench: a limit is missed")


if __name__ == "__main__":
    main()
