"""What a lake must hold: nothing lost, nothing doubled, ledgers exact, lineage closed, no named file missing; by the generator's truth row by row."""
import json, pathlib

from bundles import is_stored
from lake import wait_until


def rows(answer, name):
    return answer if isinstance(answer, list) else answer.get(name, [])


def whole(truths):
    """The truth of several files whose records have nothing to do with each other."""
    return {"lines": sum(t["lines"] for t in truths), "live": sum(t["live"] for t in truths),
            "outcomes": {name: sum(t["outcomes"][name] for t in truths) for name in truths[0]["outcomes"]}}


def sound(node, ended=("succeeded",), tenant="acme"):
    """What holds in any lake after its runs have ended like this, whatever the source had; answers each Silver table's verification."""
    runs = rows(node.json("run", "list", "--tenant", tenant, "--limit", "1000"), "runs")
    assert runs and all(r["status"] in ended for r in runs), [r for r in runs if r["status"] not in ended]
    runs = wait_until("Silver has consumed what the runs brought, and every ledger is exact", lambda: exact(node, tenant))
    ledgers = [entity for r in runs for entity in r["ledger"]]
    rejected, accepted = (sum(entity[what] for entity in ledgers) for what in ("rejected", "accepted"))
    assert node.sql("SELECT COUNT(*) FROM system.runs WHERE NOT exact")[0][0] == 0
    assert node.sql("SELECT COUNT(*) FROM system.dead_letters")[0][0] == rejected
    assert node.sql("SELECT COUNT(*) FROM system.data_quality_results")[0][0] == accepted + rejected
    dense_offsets(node, sum(r["read"] for r in runs if not r["replay_of"]))
    silver = [name for (name,) in node.sql("SELECT name FROM system.tables WHERE schema = 'silver' AND buckets > 0 ORDER BY 1")]
    made = {name: silver_of_bronze(node, name, tenant) for name in silver}
    assert not node.objects("_lakewright/scratch"), "the scratch table was left behind"
    for name in silver:
        closed_lineage(node, f"silver.{name}", tenant)
    named, stored = node.sql("SELECT path FROM system.files"), node.objects()
    missing = {p for (p,) in named if not is_stored(p, stored)}
    assert not missing, missing
    return made


def exact(node, tenant):
    """The runs, if every record that they read has one outcome for each entity: in cancelled ones too, which nobody seals."""
    runs = rows(node.json("run", "list", "--tenant", tenant, "--limit", "1000"), "runs")
    outcomes = ["inserted", "updated", "deleted", "unchanged", "stale"]
    merged = all(entity["accepted"] == sum(entity[o] for o in outcomes) for r in runs for entity in r["ledger"])
    checked = all(r["read"] == r["accepted"] + r["rejected"] + r["unmapped"] for r in runs if len(r["ledger"]) <= 1)
    return runs if merged and checked else None


def dense_offsets(node, read):
    """Nothing lost, nothing doubled in Bronze: each record that was read once, offsets of each shard dense."""
    found = 0
    for (name,) in node.sql("SELECT name FROM system.tables WHERE schema = 'bronze'"):
        shards = node.sql(f"SELECT _shard, COUNT(*), COUNT(DISTINCT _offset), MAX(_offset) + 1 FROM bronze.{name} GROUP BY 1")
        assert all(count == distinct == end for _, count, distinct, end in shards), (name, shards)
        found += sum(count for _, count, _, _ in shards)
    assert found == read


def silver_of_bronze(node, name, tenant):
    """A table has one live row for each key whose changes leave one, its index agrees with its files, and it is what Bronze makes of it."""
    wrong = node.sql(f"""
        SELECT * FROM (SELECT _key_scope, _source_key, COUNT(*) AS live FROM silver.{name} GROUP BY 1, 2) s
        FULL JOIN (SELECT _key_scope, _source_key, SUM(CASE _change WHEN 'insert' THEN 1 WHEN 'delete' THEN -1 ELSE 0 END) AS net
                   FROM silver.{name}__changes GROUP BY 1, 2) c USING (_key_scope, _source_key)
        WHERE COALESCE(live, 0) <> COALESCE(net, 0) OR live > 1""")
    assert not wrong, (name, wrong[:20])
    verified = node.json("table", "verify", f"silver.{name}", "--tenant", tenant)
    assert not verified.get("faults"), verified
    # Made again from every commit, and compared row by row.
    again = node.json("table", "verify", f"silver.{name}", "--from-bronze", "--tenant", tenant)
    assert again["fault_count"] == 0, again
    return again


def closed_lineage(node, table, tenant):
    """Every edge joins nodes that are there, and whatever is no source has its inputs."""
    walk = node.json("lineage", "walk", table, "--tenant", tenant, "--limit", "100000")
    assert not walk["truncated"]
    ids = {n["id"] for n in walk["nodes"]}
    assert all(e["from"] in ids and e["to"] in ids for e in walk["edges"])
    fed = {e["to"] for e in walk["edges"]}
    assert all(n["id"] in fed for n in walk["nodes"] if not n["id"].startswith("source/")), "a node without its inputs"


def no_orphans(node, index, table):
    """An index that has caught up has one vector for each text of its chunks, and no chunk without a live row; answers how many vectors."""
    state = f"SELECT stale, vectors_stale FROM system.indexes WHERE name = '{index}'"
    wait_until("the index is current", lambda: node.sql(state) == [(False, False)], 300)
    keys = "SELECT DISTINCT _key_scope, _source_key FROM "
    assert not node.sql(f"{keys}platinum.{index} EXCEPT {keys}silver.{table}")
    vectors = sorted(node.sql(f"SELECT text_id FROM platinum.{index}__vectors"))
    assert vectors == sorted(node.sql(f"SELECT DISTINCT text_id FROM platinum.{index}"))
    return len(vectors)


def compare(node, truth, *truth_files, ended=("succeeded",)):
    """All that a lake holds after its runs have ended like this, against the generator's truth."""
    expected = truth["outcomes"]
    made = sound(node, ended)["partner_central_opportunity"]
    assert (made["rows"], made["records"]) == (truth["live"], truth["lines"] - expected["rejected"]), made

    # Every line was read once, every record has one outcome, and their sums are the oracle's.
    columns = ["read", "rejected", "inserted", "updated", "deleted", "unchanged", "stale", "flagged"]
    sums = dict(zip(columns, node.sql("SELECT " + ", ".join(f"SUM({c})" for c in columns) + " FROM system.runs")[0]))
    assert sums["read"] == truth["lines"]
    for name, n in expected.items():
        assert sums[name] == n, (name, sums, expected)

    # Silver is the oracle's, row by row.
    live = {}
    for line in (line for file in truth_files for line in pathlib.Path(file).read_text().splitlines()):
        row = json.loads(line)
        live[row["Id"]] = (row["LastModifiedDate"], row["Stage"].lower().replace(" ", "_"), row["Amount"])
    found = node.sql("SELECT pc_opportunity_id, last_modified_at, lifecycle_stage, CAST(aws_monthly_revenue AS VARCHAR) FROM partner_central_opportunity")
    assert len(found) == len(live) == truth["live"]
    for key, modified, stage, amount in found:
        want = live.pop(key)
        got = modified.strftime("%Y-%m-%dT%H:%M:%S.") + "%03dZ" % (modified.microsecond // 1000)
        assert (got, stage, amount) == want, key
    assert not live
