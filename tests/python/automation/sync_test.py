"""After a sync, or with `fresh`, the next task reads current marts. Webhooks can be updated."""

import json

import psycopg
from lake import Node, wait_until

from .receiver import receiver
from .shop import MARTS, Shop, states


def test_a_sync_reads_again_after_a_run_that_began_before_it(shop: Shop) -> None:
    earlier = shop.hold()
    shop.order(10, 20)
    with shop.launch("sync", "erp") as sync:
        shop.release()
        result = json.loads(sync.communicate(timeout=120)[0])
    assert (sync.returncode, result["state"]) == (0, "succeeded"), result
    (runs,) = (stream["runs"] for stream in result["streams"] if stream["stream"] == "orders")
    assert [run["id"] == earlier for run in runs] == [True, False]
    assert states(result["marts"]) == {f"gold.{name}": "succeeded" for name in MARTS}
    assert shop.node.sql("SELECT region, total FROM by_region") == [("north", 30)]
    assert shop.node.sql("SELECT total FROM overall") == [(30,)]


def test_a_sync_names_what_failed(shop: Shop) -> None:
    shop.order(10, "ten")
    result = shop.failed_sync("--max-rejected", "0")
    assert result["rejected"] == 1 and set(states(result["marts"]).values()) == {"succeeded"}
    shop.order(10, 0)
    marts = {mart["name"]: mart["error"] for mart in shop.failed_sync()["marts"]}
    assert (marts["gold.by_region"], marts["gold.overall"]) == (None, None)
    assert "zero" in marts["gold.shares"] and "reads gold.shares" in marts["gold.doubled"]
    stale = shop.node.cli("sql", "--set", "fresh=true", "SELECT total FROM doubled", check=False)
    assert stale.returncode and "gold.doubled" in stale.stderr and "zero" not in stale.stderr


def test_a_fresh_query_waits_for_its_marts_on_both_listeners(shop: Shop) -> None:
    with shop.node.connect() as flight, flight.cursor() as cursor:
        cursor.execute("SET fresh = true")
        shop.read(10)
        # The mart has never been built.
        cursor.execute("SELECT total FROM overall")
        assert cursor.fetchall() == [(10,)]
    shop.read(10, 20)
    assert shop.node.sql("SELECT total FROM overall") == [(10,)]
    with psycopg.connect(**shop.node.postgres(options="-c fresh=on")) as postgres:
        query = "SELECT MEASURE(revenue) FROM metrics.regions"
        assert postgres.execute(query).fetchall() == [(30,)]


def test_a_webhook_is_updated_to_post_cards_to_teams(node: Node) -> None:
    node.token = node.tenant("hooks")
    with receiver() as (url, received):
        create = ["webhook", "create", "ops", f"{url}/gone", "--kind"]
        misspelled = node.cli(*create, "run_faild", check=False)
        assert 'unknown alert kind "run_faild"; did you mean run_failed' in misspelled.stderr
        assert misspelled.returncode and node.json("webhook", "list") == []
        node.cli(*create, "run_failed")
        refused = node.cli("webhook", "update", "ops", "--kind", "mart_faild", check=False)
        assert refused.returncode and "mart_failed" in refused.stderr
        node.cli("webhook", "update", "ops", "--kind", "run_failed", "--kind", "webhook_test")
        node.cli("webhook", "test", "ops")
        wait_until("it is disabled", lambda: node.json("webhook", "list")[0]["last_error"])
        shown = node.cli("webhook", "update", "ops", "--format=teams", f"--url={url}/?sig=hush")
        assert "hush" not in shown.stdout + node.cli("webhook", "list").stdout
        # The alert that the first receiver refused is still pending.
        wait_until("the card arrives", lambda: received)
    path, message = received[0].path, json.loads(received[0].body)
    (attachment,) = message["attachments"]
    assert (path, message["type"], attachment["contentUrl"]) == ("/?sig=hush", "message", None)
    assert attachment["contentType"] == "application/vnd.microsoft.card.adaptive"
    assert attachment["content"]["type"] == "AdaptiveCard"
    assert attachment["content"]["body"][0]["inlines"][0]["text"] == "webhook test: ops"
