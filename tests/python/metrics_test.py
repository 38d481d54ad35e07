"""The Prometheus endpoint: what a run took in is counted, by tenant and connector."""
import re, urllib.request

from lake import generate, wait_until
from notes import feed, installed


def scrape(node):
    with urllib.request.urlopen("http://" + node.addresses()["metrics"] + "/metrics", timeout=5) as answer:
        return answer.read().decode()


def test_a_run_is_counted(node):
    node.setup()
    generate(node.source / "opps.ndjson", 200)
    assert node.settled(node.run())["status"] == "succeeded"
    counted = re.compile(r"^lakewright_records_total\{tenant=.*connector=.*\} 200$", re.M)
    text = wait_until("the metrics count the records", lambda: t if counted.search(t := scrape(node)) else None)
    for word in ("bytes_total", "credit", "commit_seconds", "lag"):
        assert re.search(rf"^lakewright_\w*{word}\w*", text, re.M), f"no metric speaks of {word}"
    assert node.token not in text
    assert re.search(r"^lakewright_broken_total\{.*\} 0$", text, re.M), "increase() would miss the first"
    used, limit = (set(re.findall(rf'^lakewright_budget_{what}_bytes\{{budget="(\w+)"', text, re.M)) for what in ("used", "limit"))
    assert used == limit >= {"credit", "credit_remote", "query_memory", "query_spill", "cache_footers", "cache_key_index", "cache_search", "cache_models", "cache_catalog_log"}
    for counter in ("merge_read_again", "orphans_deleted", "catalog_snapshots_received", "exchange_parcels"):
        assert re.search(rf"^lakewright_{counter}_total\S* 0$", text, re.M), counter
    assert re.search(r"^lakewright_catalog_backup_failures_total 0$", text, re.M)
    node.sql("SELECT 1")
    assert re.search(r"^lakewright_query_failures_total\{.*\} 0$", scrape(node), re.M)


def test_a_tenant_without_an_index_takes_no_memory_for_search(node, tmp_path):
    installed(node, tmp_path / "pack", "search: []")
    feed(node, "1.ndjson", {"id": "a", "at": 1, "title": "apples"})
    assert node.sql("SELECT title FROM note") == [("apples",)]

    def after_the_query():
        used = dict(re.findall(r'^lakewright_budget_used_bytes\{budget="(\w+)"\} (\S+)', scrape(node), re.M))
        return float(used.get("cache_footers", 0)) > 0 and used
    used = wait_until("the budgets are told anew", after_the_query)
    # The node's empty cache has a size of its own.
    assert int(used["cache_search"]) < 1_024 and used["search_disk"] == used["cache_models"] == "0"
