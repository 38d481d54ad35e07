"""`connector delete`: nothing reads for it any more, its name is free, and what it brought is queried, explained and replayed as before."""
import json

from lake import INGEST_PACK, generate, wait_until

TABLE = "silver.partner_central_opportunity"


def test_what_a_deleted_connector_brought_stays(node):
    node.setup(pack=INGEST_PACK)
    # Each record once: read again, every one of them is unchanged.
    truth = generate(node.source / "1.ndjson", 300, bad=0.05, dup=0, upd=0)["outcomes"]
    node.cli("schedule", "set", "opps", "0 3 * * *", "--tenant", "acme")
    live = json.loads(node.cli("run", "start", "--tenant", "acme", "opps", "--mode", "streaming").stdout)[0]["id"]
    count = lambda table: node.sql(f"SELECT COUNT(*) FROM {table}")[0][0]
    wait_until("the records are in Silver", lambda: count(TABLE) == truth["inserted"])

    analyst = {"email": "ann@acme.example", "token": (node.data / "admin.token").read_text().strip()}
    node.cli("user", "create", "--tenant", "acme", "--email", analyst["email"], "--role", "analyst", token=analyst["token"])
    reader = node.json("token", "create", "--tenant", "acme", "--user", analyst["email"], token=analyst["token"])["secret"]
    refused = node.cli("connector", "delete", "--tenant", "acme", "opps", "--yes", token=reader, check=False)
    assert refused.returncode and "operator" in refused.stderr
    unasked = node.cli("connector", "delete", "--tenant", "acme", "opps", check=False)
    assert unasked.returncode and "--yes" in unasked.stderr and "active runs (1)" in unasked.stderr, unasked.stderr
    assert node.json("connector", "show", "--tenant", "acme", "opps")["status"] == "active" and node.get_run(live)["status"] == "running"

    old = node.json("connector", "delete", "--tenant", "acme", "opps", "--yes")
    assert old["deleted"] and node.get_run(live)["status"] == "cancelled"
    assert node.json("connector", "list", "--tenant", "acme") == node.json("schedule", "list", "--tenant", "acme") == []
    for command in (["connector", "show"], ["connector", "resume"], ["connector", "delete", "--yes"], ["run", "start"]):
        gone = node.cli(*command, "--tenant", "acme", "opps", check=False)
        assert gone.returncode and "opps" in gone.stderr and "not" in gone.stderr, (command, gone.stderr)
    done = [entry["action"] for entry in node.json("audit", "--tenant", "acme", token=analyst["token"])]
    assert any(f"delete connector {old['id']}" in action for action in done), done

    # A new one of that name goes on with the same rows where it is told whose they are.
    generate(node.source / "2.ndjson", 50, start_id=10_000, dup=0, upd=0)
    config = {"url": str(node.source), "stream": "opportunity", "key_scope": old["id"]}
    node.cli("connector", "create", "--tenant", "acme", "--name", "opps", "--kind", "files", "--config", json.dumps(config))
    again = node.settled(node.run())
    assert (again["read"], again["ledger"][0]["unchanged"]) == (350, truth["inserted"]), again
    assert count(f"bronze.files_opportunity WHERE _connector_id = '{old['id']}'") == 300, "the deleted one read on"

    key = node.sql(f"SELECT pc_opportunity_id FROM {TABLE} WHERE _run_id = '{live}' LIMIT 1")[0][0]
    origin = node.json("explain", "row", TABLE, key, "--tenant", "acme")["origin"]
    assert origin["connector"] == "opps" and origin["run_id"] == live and origin["payload"]["Id"] == key, origin
    shown = node.json("connector", "show", "--tenant", "acme", old["id"])
    assert (shown["name"], shown["status"]) == ("opps", "deleted")
    assert [r["id"] for r in node.json("run", "list", "--tenant", "acme", "--connector", old["id"])] == [live]
    dead = node.json("deadletter", "list", "--tenant", "acme", "--connector", old["id"])
    assert len(dead) == truth["rejected"] > 0
    node.cli("deadletter", "replay", "--tenant", "acme", dead[0]["address"], "--follow")
    checked = node.json("table", "verify", TABLE, "--from-bronze", "--tenant", "acme")
    assert checked["fault_count"] == 0, checked
