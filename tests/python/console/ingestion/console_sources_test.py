"""Connectors, runs, dead letters and packs, without JavaScript."""

import json
import re

from console_site import PAYLOAD, Site
from ingestion_pages import (
    PACK,
    STRICT,
    connect,
    directory,
    links,
    rows,
    settled,
    store_pack,
    submit,
    words,
)


def test_a_connector_from_creation_to_deletion(site: Site) -> None:
    client = site.http(site.tenant("sources"))
    form = {"kind": "files", "name": "x", "url": "relative", "secret_access_key": "hunter2"}
    refused = client.post("/new-connector", form)
    assert refused.status == 400
    assert 'value="relative"' in refused.text and "hunter2" not in refused.text

    source = directory(site, {"a.csv": "id,n\n4,5\n"})
    page = connect(client, "shop", source, stream="orders")
    assert "The test passed" in words(submit(client, page, "test"))
    assert "Basis orders" in words(submit(client, page, "estimate"))
    pack = submit(client, page, "infer")
    assert "Create table" in words(pack)
    client.post(pack.path + "/pin")
    runs = [submit(client, page, "start") for _ in range(2)]
    assert "1 read = 1 accepted" in words(runs[0]) and "0 read" in words(runs[1])
    assert links(client.get("/connectors"), "/runs/") == [run.path for run in runs]
    assert links(client.get("/runs?status=succeeded"), "/runs/") == [runs[1].path, runs[0].path]
    assert "No matching runs" in words(client.get("/runs?connector=shop&status=failed"))

    assert "shop Paused" in words(submit(client, page, "pause"))
    assert submit(client, page, "start").status == 409
    assert "shop Active" in words(submit(client, page, "resume"))
    refused = submit(client, page, "schedule", cron="often")
    assert refused.status == 400 and "invalid cron expression" in words(refused)
    submit(client, page, "schedule", cron="0 0 29 2 *", zone="Europe/Berlin")
    assert "0 0 29 2 *" in words(client.get("/connectors"))
    assert "On demand" in words(submit(client, page, "unschedule"))
    submit(client, page, "reset")
    assert "1 read" in words(submit(client, page, "start"))

    config = json.dumps({"url": str(source / "missing")})
    etag = re.findall('name="etag" value="([^"]+)"', client.get(page.path).text)[-1]
    statuses = [submit(client, page, "configure", config=config, etag=etag).status for _ in "12"]
    assert statuses == [200, 409]
    tested = words(submit(client, page, "test"))
    assert "shop Failing" in tested and "The test failed" in tested

    analyst = site.http(site.user("sources", "analyst"))
    assert 'name="do"' not in analyst.get(page.path).text
    for action in ("test", "start", "pause", "schedule", "configure", "infer", "reset", "delete"):
        assert submit(analyst, page, action).status == 403, action
    assert analyst.post(pack.path + "/pin").status == 403
    assert "No connectors yet" in words(submit(client, page, "delete"))
    assert "shop Deleted" in words(client.get(links(runs[0], "/connectors/")[0]))


def test_dead_letters_are_grouped_and_replayed_by_cause(site: Site) -> None:
    token = site.tenant("letters")
    client = site.http(token)
    records = [{"id": f"d{n}", "amount": n} for n in range(60)]
    records += [
        {"id": PAYLOAD, "owner": "a", "amount": "<lots>"},
        {"id": "ok", "owner": "a", "fax": PAYLOAD},
    ]
    source = directory(site, {"a.ndjson": "\n".join(map(json.dumps, records)) + "\n{broken\n"})
    store_pack(site, token, STRICT, "--pin")
    run = submit(client, connect(client, "crm", source, stream="deals"), "start")
    assert "63 read = 1 accepted + 62 rejected + 0 unmapped" in words(run)

    groups = client.get(links(run, "/dead-letters?")[0])
    assert "62 open dead letters" in words(groups)
    lists = [client.get(url) for url in links(groups, "/dead-letters/records?") if "reason=" in url]
    assert [len(links(page, "/dead-letters/record?")) for page in lists] == [50, 1, 1]
    (following,) = (url for url in links(lists[0], "/dead-letters/records?") if "page=" in url)
    assert len(links(client.get(following), "/dead-letters/record?")) == 10
    record = client.get(links(lists[2], "/dead-letters/record?")[0])
    assert "<mark>&#34;&#60;lots&#62;&#34;</mark>" in record.text
    assert "{<mark>b</mark>roken" in client.get(links(lists[1], "/dead-letters/record?")[0]).text
    drift = client.get("/drift?entity=")
    assert "$.fax 1" in words(drift)
    for page in (lists[2], record, drift):
        assert "<script>alert" in words(page) and "<script>alert" not in page.text

    operator = site.http(site.user("letters", "operator"))
    for page in (groups, lists[0], record, drift):
        assert operator.get(page.url).status == 403
    assert operator.post("/dead-letters/replay").status == 403
    stranger = site.http(site.tenant("letters-other"))
    assert stranger.get(run.url).status == stranger.get(record.url).status == 404
    assert "No open dead letters" in words(stranger.get(groups.url))

    store_pack(site, token, PACK)
    version = links(client.get("/packs"), "/packs/")[0]
    assert "has_owner rejected 60 0" in words(client.post(version))
    assert "deals Pinned" in words(client.post(version + "/pin"))
    replay = links(lists[0], "/dead-letters/replay")[0]
    assert "60 read = 60 accepted" in words(settled(client, client.post(replay)))
    assert rows(site, token, "SELECT count(*) FROM deals") == [(61,)]
    assert "Replayed 0 records" in client.post(replay).text
    assert "Rejected again: 1" in client.post(links(record, "/dead-letters/replay")[0]).text
    assert " 2 open dead letters" in words(client.get(groups.url))

    dismiss = links(record, "/dead-letters/dismiss")[0]
    assert (operator.post(dismiss).status, stranger.post(dismiss).status) == (403, 404)
    assert "Dismissed 1 dead letter." in client.post(dismiss).text
    assert "Closed as dismissed" in words(client.get(record.url))
    assert "No open dead letters" in words(client.post(links(groups, "/dead-letters/dismiss")[0]))
