"""Uploads behave as `lakewright load` does, with the user's rights."""

import io
import json
import zipfile
from pathlib import Path

import pytest
from console_site import Client, Reply, Site
from ingestion_pages import directory, links, rows, settled, submit, upload, words
from lake import wait_until


@pytest.fixture(scope="module")
def token(site: Site) -> str:
    return site.tenant("uploads")


@pytest.fixture(scope="module")
def client(site: Site, token: str) -> Client:
    return site.http(token)


def stored_files(site: Site, page: Reply) -> list[Path]:
    return list(site.node.lake.glob(f"uploads/*/console/*/{page.path.split('/')[-1]}/file-*"))


def test_preview_changes_nothing_and_load_matches_the_cli(
    site: Site, token: str, client: Client
) -> None:
    files = {
        "orders.csv": 'ID;Total;Day;Zip\n7;1.200,50;03/04/2026;01067\n9;;05/06/2026;"a\r\n--b"\n'
    }
    page = upload(client, files)
    assert "ambiguous date 03/04/2026" in words(page)
    # Changed options are previewed even if the user asks to load.
    page = submit(client, page, "load", dates="day-first")
    for part in ("silver.orders New table 2 records", "Key: id.", "total decimal(", "day date"):
        assert part in words(page)
    assert "orders" not in words(client.get("/packs")) + words(client.get("/connectors"))
    for _ in range(2):
        assert "Read 2 Inserted 2" in words(submit(client, page, "load", dates="day-first"))
    assert len(links(client.get("/runs?connector=orders"), "/runs/")) == 1
    assert not stored_files(site, page)
    site.cli(token, "load", directory(site, files), "--name=cli", "--dates=day-first")
    loaded, expected = (
        rows(site, token, f"SELECT * FROM {t} ORDER BY 1") for t in ("orders", "cli")
    )
    assert len(loaded) == 2 and loaded == expected


def test_rows_without_a_key_belong_to_their_file_name(site: Site, client: Client) -> None:
    def month(number: int) -> dict[str, str]:
        return {"Größe 1%.csv": "day,n\n" + f"2026-0{number}-01,5\n" * 2}

    page = submit(client, upload(client, month(1)), "load")
    assert "Inserted 2" in words(page)
    assert "Inserted 0 Updated 0 Unchanged 2" in words(
        submit(client, upload(client, month(1)), "load")
    )
    page = upload(client, month(2))
    assert "Größe 1%.csv has the name of" in words(page)
    assert str(site.node.data) not in page.text
    assert "Existing table" in words(submit(client, page, "preview", mode="append"))
    assert "Inserted 2 Updated 0" in words(submit(client, page, "load", mode="append"))


def test_a_list_beside_the_records_becomes_a_column(client: Client) -> None:
    document = {"rows": [{"id": 1, "n": 2}], "codes": ["a", "b"]}
    page = upload(client, {"report.json": json.dumps(document)})
    assert "document_codes" in words(page)
    assert "Inserted 1" in words(submit(client, page, "load"))


def test_the_preview_offers_a_table_and_to_reject_stray_values(client: Client) -> None:
    submit(client, upload(client, {"fares may.csv": "id,fare\na,1.50\n"}), "load")
    page = upload(client, {"fares june.csv": "id,fare\na,2.50\nb,open\n"})
    assert "Use silver.fares_may" in words(page)
    page = submit(client, page, "", into="fares_may")
    assert 'to string because of "open"' in words(page)
    outcome = "Inserted 0 Updated 1 Unchanged 0 Rejected 1 fares june.csv, line 3"
    assert outcome in words(submit(client, page, "reject", name="fares_may"))
    loaded = words(submit(client, page, "load", name="fares_may", invalid="reject"))
    assert outcome in loaded and "Undo this load" in loaded


@pytest.mark.parametrize(
    ("name", "text", "shown", "values"),
    [
        ("tips.csv", "who;n\n" + "a;1\n" * 9 + "b;2;3\n", 'value="2;3"', ["b, c", "23"]),
        (
            "taps.ndjson",
            '{"who":"a","n":1}\n' * 9 + '{"who":b\n',
            "Record<",
            ['{"who":"b, c","n":23}'],
        ),
    ],
    ids=["csv", "json"],
)
def test_malformed_record_without_a_key_is_corrected_once(
    site: Site, token: str, client: Client, name: str, text: str, shown: str, values: list[str]
) -> None:
    table = name.split(".")[0]
    submit(client, upload(client, {name: text}), "load")
    (link,) = links(client.get(f"/dead-letters/records?connector={table}"), "/dead-letters/record?")
    assert shown in client.get(link).text
    analyst = site.http(site.user("uploads", "analyst"))
    assert analyst.post(link, {"value": values}).status == 403
    assert analyst.post(f"/tables/silver.{table}/changes", {"do": "undo"}).status == 403
    page = settled(client, client.post(link, {"value": values}))
    header = "1" if name.endswith("csv") else ""
    submit(client, page, "load", name=table, mode="reload", header=header, invalid="reject")
    totals = f"SELECT who, sum(n) FROM {table} GROUP BY 1 ORDER BY 1"
    assert rows(site, token, totals) == [("a", 9), ("b, c", 23)]
    assert client.post(link, {"value": values}).status == 400


def test_a_notice_about_lost_data_is_a_warning(client: Client) -> None:
    archive = io.BytesIO()
    with zipfile.ZipFile(archive, "w") as members:
        members.writestr("../outside.csv", "n,m\n1,2\n")
        members.writestr("inside.csv", "n,m\n3,4\n")
    page = upload(client, {"partial.zip": archive.getvalue()})
    (notice,) = (part for part in page.text.split("<div class=") if "skipped the archive" in part)
    assert notice.startswith('"notice lines warn"') and "warning: " not in notice


def test_archives_encodings_and_unreadable_files_are_previewed(client: Client) -> None:
    archive = io.BytesIO()
    with zipfile.ZipFile(archive, "w") as members:
        members.writestr("cats.csv", "id,lives\n4,9\n")
        members.writestr("dogs.ndjson", '{"id": 4, "good": true}\n')
    cities = "id,city\n4,München und Köln\n".encode("utf-16")
    page = upload(client, {"pets.zip": archive.getvalue(), "cities.csv": cities, "none.csv": ""})
    for part in ("silver.cats", "silver.dogs", "München", "no records found in none.csv"):
        assert part in words(page)


@pytest.mark.parametrize("name", ["../x.csv", "/x.csv", "..", "x" * 300, ""], ids=range(5))
def test_invalid_file_names_are_refused(client: Client, name: str) -> None:
    reply = upload(client, {name: "id\n1\n"})
    assert reply.status == 400
    assert ("invalid file name" if name else "at least one file") in words(reply)


def test_an_upload_is_private_and_needs_the_roles_of_load(site: Site, client: Client) -> None:
    files = {"private.csv": "id,n\n4,5\n"}
    assert upload(site.http(site.user("uploads", "analyst")), files).status == 403
    operator = site.http(site.user("uploads", "operator"))
    page = upload(operator, files)
    assert "not allowed to load and pin packs" in words(submit(operator, page, "load"))
    assert client.get(page.path).status == submit(client, page, "load").status == 404
    assert links(operator.get("/load"), "/load/") == [page.path]
    (copy,) = stored_files(site, page)
    submit(operator, page, "discard")
    assert operator.get(page.path).status == 404
    wait_until("the copy is deleted", lambda: not copy.exists())
