"""What a pack version would change, told before it is promoted, against what promoting it then really does."""

import pytest
from drift_test import PACK, TABLE, Notes, note, with_author
from lake import Node, wait_until

MARTS = """marts:
  - {name: sizes, description: notes by text, sql: sizes.sql, grain: [text], debounce_seconds: 0}
"""
SIZES = "SELECT text, count(*) AS notes, sum(size) AS total FROM silver.note GROUP BY text"
OTHER = PACK.replace("from: $.text", "from: $.author.name").replace(
    "required: [note_id]}", "required: [note_id, text]}\n      - {name: small, type: business, field: size, is: '< 20'}"
)


class Versions(Notes):
    """A tenant with notes, and directories with other versions of its pack."""

    def __init__(self, node):
        super().__init__(node)
        self.others = 0

    def version(self, text, **files):
        """A version that is not stored: its directory."""
        self.others += 1
        directory = self.node.source.parent / f"other-{self.others}"
        directory.mkdir()
        (directory / "entities.yaml").write_text(text)
        for name, content in files.items():
            (directory / name.replace("_", ".")).write_text(content)
        return str(directory)

    def diff(self, version, *more, **kw):
        return self.node.json("pack", "diff", version, *more, **kw)

    def pin(self, version):
        self.node.cli("pack", "load", version, "--pin")


def changes(node):
    """Changes of rebuilds, as the table tells them."""
    found = dict(node.sql(f"SELECT _change, COUNT(*) FROM {TABLE}__changes WHERE _change_cause = 'rebuild' GROUP BY 1"))
    return [found.get(kind, 0) for kind in ("insert", "delete", "update_after")]


def landed(node):
    """Sixty notes in two commits, some without an author, one changed, one deleted."""
    notes = Versions(node)
    records = [note(n) if n % 5 else {**note(n), "author": None} for n in range(60)]
    notes.land(*records[:40])
    notes.land(*records[40:], note(1, 2, text="newer"), {"id": "n2", "at": 2, "op": "gone"})
    return notes, records


@pytest.fixture
def node(own_tenant: Node) -> Node:
    return own_tenant


def test_the_diff_says_what_promoting_does(node):
    notes, records = landed(node)
    notes.pin(notes.version(PACK, marts_yaml=MARTS, sizes_sql=SIZES))
    wait_until("there is a mart", lambda: node.sql("SELECT COUNT(*) FROM system.tables WHERE name = 'sizes'") == [(1,)])
    wait_until("the mart is built", lambda: node.sql("SELECT SUM(notes) FROM gold.sizes") == [(59,)])
    before = node.sql(f"SELECT * FROM {TABLE} ORDER BY note_id")
    packs, told = node.json("pack", "list"), changes(node)
    other = notes.version(OTHER, marts_yaml=MARTS, sizes_sql=SIZES)
    found = notes.diff(other)
    (entity,), (mart,) = found["entities"], found["marts"]
    assert (entity["records"], entity["of"], entity["rows_before"], entity["rebuilt"]) == (62, 62, 59, True)
    # Nothing of it stays.
    assert node.json("pack", "list") == packs and changes(node) == told
    assert node.sql(f"SELECT * FROM {TABLE} ORDER BY note_id") == before
    assert not [f for f in node.data.rglob("*.parquet") if "scratch" in str(f.relative_to(node.data))]

    notes.pin(other)
    notes.rebuilt()
    assert [after - old for after, old in zip(changes(node), told)] == [entity["added"], entity["vanished"], entity["changed"]]
    assert (entity["added"], entity["vanished"], entity["changed"]) == (0, 12, 47)
    assert node.sql(f"SELECT COUNT(*) FROM {TABLE}") == [(entity["rows_after"],)]
    assert entity["columns"]["text"] == 47 and entity["compared"] == 47
    rows = dict(node.sql(f"SELECT note_id, text FROM {TABLE}"))
    for row in entity["rows"]:
        if row["kind"] == "vanished":
            assert row["key"] not in rows
        else:
            (text,) = [v for v in row["values"] if v["column"] == "text"]
            assert text["after"] == rows[row["key"]] and text["before"] in (f"text {row['key'][1:]}", "newer")
    # The mart of the new rows is what was told.
    (total,) = [c for c in mart["columns"] if c["column"] == "total"]
    assert (total["before"]["sum"], mart["rows_before"], mart["rows_after"]) == (str(sum(range(60)) - 2), 59, 3)
    gold = [(mart["rows_after"], int(total["after"]["sum"]))]
    wait_until("the mart follows", lambda: node.sql("SELECT COUNT(*), SUM(total) FROM gold.sizes") == gold)
    # The same records again are judged as was told.
    notes.land(*records, note(1, 2, text="newer"), {"id": "n2", "at": 2, "op": "gone"})
    run = node.json("run", "list")[0]
    rules = {(r["verdict"], r["rule"]): r["after"] for r in entity["rules"]}
    assert (run["rejected"], run["ledger"][0]["warned"]) == (rules["rejected", "has_text"], rules["warned", "small"]) == (12, 32)
    assert entity["rejected_after"] == 12
    notes.verified()


def test_pinning_a_changed_rule_rebuilds_the_table(node):
    notes, _ = landed(node)
    strict = notes.version(PACK.replace("required: [note_id]", "required: [note_id, size]"))
    assert notes.diff(strict)["entities"][0]["rules"] == []
    notes.land({"id": "n70", "at": 1, "text": "without a size"}, {"id": "n3", "at": 2, "text": "no more size"})
    (entity,) = notes.diff(strict)["entities"]
    (rule,) = entity["rules"]
    assert (rule["rule"], rule["verdict"], rule["newly"], sorted(rule["newly_keys"])) == ("has_text", "rejected", 2, ["n3", "n70"])
    # The older version of n3 is what is left of it.
    assert (entity["rebuilt"], entity["vanished"], entity["changed"], entity["rows_after"]) == (True, 1, 1, 59)
    notes.pin(strict)
    notes.rebuilt()
    assert node.sql(f"SELECT COUNT(*) FROM {TABLE}") == [(59,)]
    assert changes(node) == [entity["added"], entity["vanished"], entity["changed"]]


def test_the_newest_records_are_enough_where_there_are_many(node):
    notes, _ = landed(node)
    (entity,) = notes.diff(notes.version(with_author()), "--records", "10")["entities"]
    assert (entity["records"], entity["of"]) == (10, 62) and entity["rows_before"] == entity["rows_after"] == 9
    text = node.cli("pack", "diff", notes.version(with_author()), "--records", "10", as_json=False).stdout
    assert "the newest 10 of 62 records" in text and "author" in text


def test_a_plan_needs_no_stored_version_and_tells_what_it_costs(node):
    notes, _ = landed(node)
    packs = node.json("pack", "list")
    (plan,) = node.json("pack", "plan", notes.version(with_author()))
    assert (plan["action"], plan["columns"], plan["rows"], plan["records"]) == ("add_columns", ["author"], 59, 62) and plan["bytes"] > 0
    (rule,) = node.json("pack", "plan", notes.version(PACK.replace("has_text", "has_id")))
    assert (rule["action"], rule["rules"], rule["records"]) == ("rebuild", ["+has_id", "-has_text"], 62)
    assert node.json("pack", "list") == packs
    bad = node.cli("pack", "plan", notes.version(PACK.replace("type: int64}", "type: int65}")), check=False)
    assert bad.returncode and "entities.yaml:" in bad.stderr and "int65" in bad.stderr


def test_a_key_gains_another_way_to_be_found(node):
    notes = Versions(node)
    notes.land(*(note(n) for n in range(10)), *({"number": f"m{n}", "at": 1, "text": "by number"} for n in range(5)))
    assert node.sql(f"SELECT COUNT(*) FROM {TABLE}") == [(10,)]
    ids = node.sql(f"SELECT _source_key, _key_scope FROM {TABLE} ORDER BY 1")
    both = notes.version(PACK.replace("key: {path: $.id}", "key: {path: $.id | $.number}").replace("required: [note_id]", "required: [text]"))
    (entity,) = notes.diff(both)["entities"]
    assert (entity["added"], entity["vanished"], entity["changed"], entity["rebuilt"]) == (5, 0, 0, True)
    notes.pin(both)
    notes.rebuilt()
    assert node.sql(f"SELECT _source_key, _key_scope FROM {TABLE} WHERE _source_key LIKE 'n%' ORDER BY 1") == ids
    assert node.sql(f"SELECT COUNT(*) FROM {TABLE} WHERE text = 'by number'") == [(5,)]
    notes.verified()


def test_drift_tells_what_nobody_names_and_what_nobody_sends(node):
    notes = Versions(node)
    notes.land(*(note(n) for n in range(30)))
    notes.land(*({"id": f"n{n}", "at": 1, "text": "t", "weight": {"net": n}} for n in range(30, 60)))
    (drift,) = node.json("pack", "drift")
    assert (drift["entity"], drift["records"], drift["of"]) == ("Note", 60, 60)
    unnamed = {f["path"]: (f["records"], f["example"]) for f in drift["unnamed"]}
    assert unnamed == {"$.author.name": (30, "a2"), "$.weight.net": (30, "59")}
    assert all(f["first_seen"] for f in drift["unnamed"])
    (size,) = drift["missing"]
    assert (size["column"], size["path"], size["records_since"]) == ("size", "$.size", 30) and size["last_seen"]
    text = node.cli("pack", "drift", "--entity", "note", "--records", "10", as_json=False).stdout
    assert "10 of 60 records sampled" in text and "$.weight.net" in text and "$.author" not in text


def test_who_may_not_manage_packs_sees_none_of_it(node):
    notes, _ = landed(node)
    version = notes.version(with_author())
    node.cli("user", "create", "--tenant", node.slug, "--email", "reader@acme.example", "--role", "analyst", token=admin(node))
    reader = node.json("token", "create", "--tenant", node.slug, "--user", "reader@acme.example", token=admin(node))["secret"]
    other = node.tenant("other")
    for command in (["diff", version], ["plan", version], ["drift"]):
        refused = node.cli("pack", *command, "--tenant", node.slug, token=reader, check=False)
        assert refused.returncode and "load and pin packs" in refused.stderr, refused
        unknown = node.cli("pack", *command, "--tenant", node.slug, token=other, check=False)
        assert unknown.returncode and "does not exist" in unknown.stderr, unknown
    # Over its own lake the other tenant sees its own records: none.
    assert node.json("pack", "diff", version, "--tenant", "other", token=other)["entities"][0]["records"] == 0


def admin(node):
    return (node.data / "admin.token").read_text().strip()
