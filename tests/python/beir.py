"""Scores `search` on a test set in BEIR's layout."""

import collections
import csv
import json
import math
import statistics

from notes import current, feed, installed

K = 10


def ndcg(found, gains):
    """As trec_eval has it: a judgment is the gain."""

    def dcg(values):
        return sum(gain / math.log2(rank + 2) for rank, gain in enumerate(values[:K]))

    return dcg([gains.get(key, 0) for key in found]) / dcg(sorted(gains.values(), reverse=True))


def lines(path):
    with path.open(encoding="utf-8-sig") as file:
        return [json.loads(line) for line in file if line.strip()]


def judgments(path):
    """By query, the gain of each document that has one."""
    gains = collections.defaultdict(dict)
    with path.open(encoding="utf-8-sig", newline="") as file:
        for row in csv.DictReader(file, delimiter="\t"):
            if int(row["score"]) > 0:
                gains[row["query-id"]][row["corpus-id"]] = int(row["score"])
    return gains


def scores(node, folder, model):
    """The mean nDCG of each mode, of a node that knows the model."""
    gains = judgments(folder / "qrels" / "test.tsv")
    queries = {str(query["_id"]): query["text"] for query in lines(folder / "queries.jsonl")}
    index = f"search: [{{name: note_text, table: note, text: [title, body], model: {model}}}]"
    installed(node, node.dir / "pack", index)
    notes = (
        {
            "id": str(document["_id"]),
            "at": 1,
            "title": document.get("title"),
            "body": document["text"],
        }
        for document in lines(folder / "corpus.jsonl")
    )
    feed(node, "corpus.ndjson", *notes)
    current(node, seconds=24 * 3_600)
    sql = f"SELECT _source_key FROM search('note_text', ?, {K + 1}, mode => ?) ORDER BY rank"
    with node.connect() as connection, connection.cursor() as cursor:

        def score(query, mode):
            cursor.execute(sql, (queries[query], mode))
            # As in BEIR, a query that is itself a document does not count as its own result.
            return ndcg([key for (key,) in cursor.fetchall() if key != query], gains[query])

        modes = ("words", "vectors", "both")
        return {mode: statistics.mean(score(query, mode) for query in gains) for mode in modes}
