#!/usr/bin/env python3
"""What a model of the lake costs, and how soon a change is found.

First the node embeds texts of about 240 tokens with all-MiniLM-L6-v2: tokens are counted by the
model's tokenizer, and divided by all of the node's processor time meanwhile. Then five texts
change each second. Each has a mark of its own, and is looked for from when Silver has it until its
mark finds it, and until its vector does.
"""

import argparse
import json
import pathlib
import random
import shutil
import sys
import time

from lakewright import BINARY, ROOT, lake
from measure import cpu_seconds, hold_to
from tokenizers import Tokenizer

# isort: split
from notes import current, feed, installed

MODEL = "all-MiniLM-L6-v2"
PLATINUM = f"search: [{{name: note_text, table: note, text: [title], model: {MODEL}}}]"
WORDS = (ROOT / "ARCHITECTURE.md").read_text().split()
TOKENS, WORDS_SECONDS, VECTORS_SECONDS, CHANGES = 1_700, 3, 10, 5
MARKS = {
    "silver": "SELECT title FROM note WHERE title LIKE 'mark%'",
    "vectors": """SELECT text FROM platinum.note_text JOIN platinum.note_text__vectors
        USING (text_id) WHERE text LIKE 'mark%'""",
}


def text(words):
    return " ".join(random.choices([word for word in WORDS if word.isalpha()], k=words))


def embedding(node, count):
    """Tokens a second of processor time."""
    feed(node, "first.ndjson", {"id": "first", "at": 1, "title": "The model is read for this."})
    current(node, 120)
    texts = [text(220) for _ in range(count)]
    tokenizer = Tokenizer.from_file(str(next(node.lake.rglob("tokenizer.json"))))
    tokenizer.no_truncation()
    tokenizer.no_padding()
    tokens = sum(len(encoding.ids) for encoding in tokenizer.encode_batch(texts))
    before = cpu_seconds(node.process.pid)
    feed(node, "0.ndjson", *({"id": str(n), "at": 1, "title": t} for n, t in enumerate(texts)))
    state = "SELECT stale, vectors_stale FROM system.indexes"
    # Seldom, as answers are the node's work too.
    while node.sql(state) != [(False, False)]:
        time.sleep(1)
    return tokens / (cpu_seconds(node.process.pid) - before)


def freshness(node, seconds):
    """Seconds from Silver to the words, and to the vectors, of each change."""
    node.cli("run", "start", "notes", "--mode", "streaming")
    seen = {"silver": {}, "words": {}, "vectors": {}}
    begun, written = time.monotonic(), 0
    with node.connect() as connection, connection.cursor() as cursor:
        while len(seen["vectors"]) < seconds * CHANGES or len(seen["words"]) < seconds * CHANGES:
            if time.monotonic() - begun > seconds + 120:
                sys.exit("bench: changes are not found after two minutes")
            if written < min(seconds, time.monotonic() - begun):
                rows = range(written * CHANGES, (written + 1) * CHANGES)
                lines = (
                    json.dumps({"id": str(n), "at": 2, "title": f"mark{n} {text(60)}"})
                    for n in rows
                )
                (node.source / ".next").write_text("\n".join(lines) + "\n")
                (node.source / ".next").rename(node.source / f"change{written}.ndjson")
                written += 1
            asked = dict(MARKS)
            if marks := " ".join(list(seen["silver"].keys() - seen["words"].keys())[:200]):
                asked["words"] = (
                    f"SELECT passage FROM search('note_text', '{marks}', 200, mode => 'words')"
                )
            for what, sql in asked.items():
                cursor.execute(sql)
                for (passage,) in cursor.fetchall():
                    seen[what].setdefault(passage.split()[0], time.monotonic())
            time.sleep(0.1)
    silver = seen.pop("silver")
    return [sorted(at[mark] - silver.get(mark, at[mark]) for mark in at) for at in seen.values()]


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--texts", type=int, default=300)
    parser.add_argument("--seconds", type=int, default=40)
    parser.add_argument("--binary", type=pathlib.Path, default=BINARY)
    parser.add_argument("--dir", type=pathlib.Path, default=ROOT / "bench-data")
    a = parser.parse_args()
    random.seed(1)
    folder = a.dir.resolve() / "search-model"
    shutil.rmtree(folder, ignore_errors=True)
    node = lake.Node(folder, binary=a.binary)
    node.start()
    try:
        node.cli(
            "model", "add", f"sentence-transformers/{MODEL}", "--tenant", "system", timeout=600
        )
        installed(node, folder / "pack", PLATINUM)
        tokens = embedding(node, a.texts)
        words, vectors = (took[len(took) * 95 // 100] for took in freshness(node, a.seconds))
    finally:
        node.kill()
    shutil.rmtree(folder)
    limits = [
        ("tokens a second of CPU", f"{tokens:,.0f}", TOKENS, tokens >= TOKENS),
        ("from Silver to words, p95, s", f"{words:.1f}", WORDS_SECONDS, words <= WORDS_SECONDS),
        ("to vectors, p95, s", f"{vectors:.1f}", VECTORS_SECONDS, vectors <= VECTORS_SECONDS),
    ]
    hold_to(limits)


if __name__ == "__main__":
    main()
