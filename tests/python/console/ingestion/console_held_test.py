"""The console asks for a table's rule when an upload or a folder's file is held."""

import json

import pytest
from console_site import Site
from ingestion_pages import directory, links, rows, submit, upload, words


def spend(month: int, cost: int) -> str:
    lines = (f"2026-0{month}-{day},web,{cost}\n" for day in (13, 14))
    return "day,channel,cost\n" + "".join(lines)


@pytest.fixture(scope="module")
def token(site: Site) -> str:
    return site.tenant("held")


def test_a_corrected_upload_replaces_its_period(site: Site, token: str) -> None:
    client = site.http(token)
    for name, text in {"spend_jan.csv": spend(1, 1), "spend_feb.csv": spend(2, 2)}.items():
        page = submit(client, upload(client, {name: text}), "preview", name="spend")
        assert "Inserted 2" in words(submit(client, page, "load", name="spend"))
    page = upload(client, {"spend_feb_corrected.csv": spend(2, 5)})
    page = submit(client, page, "preview", name="spend")
    assert "Each export replaces the rows of its day values Likely About 4 rows" in words(page)
    assert "Each file adds its records About 6 rows" in words(page)
    assert 'id="confirm"' not in page.text
    assert "What do the files of spend mean?" in words(submit(client, page, "load", name="spend"))
    assert rows(site, token, "SELECT sum(cost) FROM spend") == [(6,)]
    assert "Existing table" in words(submit(client, page, "", name="spend", answer="column:day"))
    submit(client, page, "load", name="spend", slice="column:day")
    assert rows(site, token, "SELECT sum(cost) FROM spend") == [(12,)]


def test_a_held_file_of_a_folder_is_decided_on_its_tables_page(site: Site, token: str) -> None:
    client = site.http(token)
    folder = directory(site, {"today.csv": spend(1, 1)})
    config = json.dumps({"settle_ms": 0, "stream": "costs"})
    site.cli(token, "connect", "files", f"url={folder}", "--config", config, "--schedule=none")
    (folder / "today.csv").write_text(spend(2, 20))
    followed = site.node.cli("run", "start", "files", "--follow", token=token, check=False)
    assert followed.returncode and "lakewright resolve costs append" in followed.stderr
    changes = "/tables/silver.costs/changes"
    assert links(client.get("/"), changes)
    assert "lacks the records of 1 held file" in words(client.get("/tables/silver.costs"))
    assert "Each file adds its records Likely About 4 rows" in words(client.get(changes))
    answer = {"do": "rule", "answer": "append"}
    assert "Nothing has changed yet" in words(client.post(changes, answer))
    assert rows(site, token, "SELECT sum(cost) FROM costs") == [(2,)]
    assert "Held" not in words(client.post(changes, answer | {"confirmed": "costs"}))
    assert rows(site, token, "SELECT sum(cost) FROM costs") == [(42,)]
    assert not links(client.get("/"), changes)
