"""Pages stay fast and exact with 10,000 runs, and Home reports the runs that need attention."""

import json
import statistics
import time
from concurrent.futures import ThreadPoolExecutor

import pytest
from console_site import Client, Site
from ingestion_pages import PACK, connect, directory, links, store_pack, submit, words
from lake import wait_until

# The catalog keeps this many empty runs per stream.
KEPT = 100


def start(client: Client, connector: str) -> bool:
    reply = client.post(f"/connectors/{connector}", {"do": "start"})
    assert reply.status in (200, 409), reply.text
    return reply.status == 200


def poll(client: Client, connector: str, times: int) -> None:
    """Creates a push connector, whose empty runs are the cheapest, and runs it."""
    client.post("/new-connector", {"kind": "push", "name": connector, "stream": "deals"})
    for _ in range(times):
        wait_until("the previous run ends", lambda: start(client, connector))


def wait_for_runs(client: Client) -> None:
    urls = ["/runs?status=running", "/runs?status=settling"]
    wait_until("the runs end", lambda: not any(links(client.get(u), "/runs/") for u in urls))


def fill(site: Site, token: str) -> None:
    """The first page of connectors gets the oldest runs."""
    client = site.http(token)
    store_pack(site, token, PACK, "--pin")
    data = directory(site, {"a.csv": "id,owner,amount\na,x,1\nb,x,many\n"})
    submit(client, connect(client, "first", data, stream="deals"), "start")
    names = ["busy", *(f"poll-{n:02}" for n in range(99))]
    with ThreadPoolExecutor(8) as pool:
        list(pool.map(lambda name: poll(client, name, KEPT), names))
    wait_for_runs(client)


def median_seconds(client: Client, path: str) -> float:
    times = []
    for _ in range(7):
        began = time.perf_counter()
        assert client.get(path).status == 200, path
        times.append(time.perf_counter() - began)
    return round(statistics.median(times), 3)


def check(site: Site, token: str, expected_runs: int) -> None:
    client = site.http(token)

    def listed(*flags: str) -> list[dict[str, str]]:
        return json.loads(site.cli(token, "run", "list", "--limit=20000", *flags))

    runs = listed()
    assert len(runs) >= expected_runs
    oldest = runs[-1]["id"]
    paths = [
        "/",
        "/connectors",
        "/connectors/first",
        "/connectors/busy",
        "/runs",
        f"/runs/{oldest}",
        f"/runs?page=Run-{runs[-100]['id']}",
        "/runs?status=failed",
        "/runs?connector=first",
        "/dead-letters",
        f"/dead-letters?run={oldest}",
        "/packs",
        "/load",
        "/tables",
        "/tables/silver.deals",
        "/lineage?table=silver.deals",
        "/find?q=first",
        "/cluster",
        "/tenants",
        "/audit",
    ]
    seconds = {
        path: median_seconds(
            site.http(site.admin) if path in ("/cluster", "/tenants") else client, path
        )
        for path in paths
    }
    print(seconds)

    # One more run prunes the oldest. Only filtered lists use the index.
    assert start(client, "busy")
    wait_for_runs(client)
    runs = listed()
    assert listed("--connector=busy") == [run for run in runs if run["connector"] == "busy"]
    assert listed("--status=succeeded") == runs
    assert len(links(client.get("/connectors"), "/runs/")) == 24 * 14 + 1
    assert {path: took for path, took in seconds.items() if took > 0.2} == {}


@pytest.mark.serial
def test_pages_respond_within_200_ms(site: Site) -> None:
    token = site.tenant("history")
    fill(site, token)
    check(site, token, 10_000)


def test_home_lists_failed_and_waiting_runs(site: Site) -> None:
    token = site.tenant("attention")
    client = site.http(token)
    store_pack(site, token, PACK, "--pin")
    form = {"kind": "sitemap", "name": "web", "url": f"{site.url}/assets/logo.svg"}
    page = client.post("/new-connector", form)
    assert page.status == 200, words(page)
    site.cli(token, "pack", "load", "documents", "--pin")
    for _ in range(2):
        assert "Failed" in words(submit(client, page, "start"))
        assert "Connector web is broken" in words(client.get("/"))
        submit(client, page, "clear-broken")
        assert words(client.get("/")).count("from web failed") == 1
    page = connect(client, "crm", directory(site, {}), stream="deals")
    client.post(page.path, {"do": "start", "kind": "streaming"})
    submit(client, page, "pause")
    assert words(client.get("/")).count("from crm is waiting") == 1
