"""An upload waits in the lake, where every node and every erasure finds it."""

import gzip
import http.client
import re
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, closing
from pathlib import Path

import pytest
from balanced import BalancedCluster
from console_site import Client, Site
from ingestion_pages import links, settled, submit, upload, words
from lake import Node, clock, wait_until
from transactions.server import Server

DEALS = {"deals.csv": "id,amount\n1,10\n2,20\n"}
FORM = {"Content-Type": "multipart/form-data; boundary=edge"}


@pytest.fixture
def node(tmp_path: Path) -> Iterator[Server]:
    with Server(tmp_path) as node:
        yield node


def browser(node: Node, token: str | None = None) -> Client:
    return Site(node).http(token or node.token)


def stored(node: Node, pattern: str = "*") -> list[Path]:
    return list(node.lake.glob(f"uploads/*/console/*/*/{pattern}"))


def test_each_step_works_through_any_node(tmp_path: Path) -> None:
    with BalancedCluster(tmp_path) as cluster:
        token = cluster.front.tenant("acme", ("admin", "operator", "engineer", "analyst"))
        front = Client("http://" + cluster.front.addresses()["console"])
        assert front.post("/login", {"token": token, "next": "/load"}).path == "/load"
        # This file is stored in several parts.
        notes = "".join(f"{n},{'x' * 999}\n" for n in range(20_000))
        page = upload(front, {**DEALS, "notes.csv": "id,note\n" + notes})
        assert "silver.notes New table 20,000 records" in words(page)
        browsers = [browser(node, token) for node in cluster.nodes]
        assert [links(session.get("/load"), "/load/") for session in browsers] == [[page.path]] * 3

        with ThreadPoolExecutor(3) as pool:
            results = list(pool.map(lambda session: submit(session, page, "load"), browsers))
        assert all("Read 2 Inserted 2" in words(reply) for reply in results)
        assert len(links(front.get("/runs?connector=deals"), "/runs/")) == 1
        totals = "SELECT count(*), sum(length(note)) FROM notes"
        assert cluster.front.sql(totals, token) == [(20_000, 20_000 * 999)]

        page = upload(browsers[0], {"other.csv": "id\n1\n"})
        submit(browsers[1], page, "discard")
        assert [session.get(page.path).status for session in browsers] == [404] * 3


def test_an_upload_outlasts_a_restart_until_it_expires(node: Server) -> None:
    first, second = (upload(browser(node), files) for files in (DEALS, {"late.csv": "id\n1\n"}))
    node.kill()
    node.start()
    assert "Inserted 2" in words(submit(browser(node), first, "load"))
    assert len(stored(node, "file-*")) == 1
    assert browser(node).get(second.path).status == 200
    node.kill()
    # The files keep their true times.
    node.env = clock(31 * 60) | {"NO_FAKE_STAT": "1"}
    node.start()
    assert browser(node).get(second.path).status == 404
    node.kill()
    node.start()
    wait_until("the sweep has deleted both", lambda: not stored(node))


def test_an_interrupted_preview_can_be_repeated(node: Server) -> None:
    rows = "id,n\n" + "".join(f"{n},{n}\n" for n in range(1_000_000))
    head = '--edge\r\nContent-Disposition: form-data; name="files"; filename="big.csv"\r\n\r\n'
    page = browser(node).post("/load", f"{head}{rows}\r\n--edge--\r\n".encode(), FORM)
    if not re.search('id="upload" data-refresh', page.text):
        pytest.fail("the preview ended before it could be interrupted")
    node.kill()
    node.start()
    client = browser(node)
    page = settled(client, client.get(page.path))
    assert "the node stopped during the preview" in words(page)
    assert "1,000,000 records" in words(submit(client, page, "preview"))


def test_files_that_are_being_received_count_until_the_browser_leaves(node: Server) -> None:
    client = browser(node)
    cookie = client.session()
    with ExitStack() as sending:
        for _ in range(2):
            connection = http.client.HTTPConnection(node.addresses()["console"])
            headers = {"Cookie": f"{cookie.name}={cookie.value}", "Origin": client.url, **FORM}
            sending.enter_context(closing(connection)).request(
                "POST", "/load", b"--edge\r\n", {**headers, "Content-Length": str(1 << 30)}
            )
        wait_until("both are admitted and renewed", lambda: len(stored(node, "state-1")) == 2)
        assert "too many uploads" in words(upload(client, DEALS))
        other = browser(node, node.tenant("other", ("operator", "engineer")))
        assert "2 records" in words(upload(other, DEALS))
    wait_until("the space is released", lambda: len(stored(node, "reserved-*")) == 1)
    assert "2 records" in words(upload(client, DEALS))


def test_an_erasure_discards_the_uploads_that_show_the_person(node: Server) -> None:
    client, address = browser(node), "zq4fe81@example.com"
    people = f"id,email\n1,{address}\n2,kai@x.io\n"
    loaded = submit(client, upload(client, {"staff.csv": people}), "load")
    # Only the preview of this file has the address as text.
    packed = upload(client, {"packed.csv.gz": gzip.compress(people.encode() * 9)})
    others = "".join(f"{n},m{n}@x.io\n" for n in range(500))
    late = upload(client, {"late.csv": f"id,email\n{others}999,{address}\n"})
    assert address in packed.text and address not in late.text
    unrelated = upload(client, DEALS)

    node.cli("erase", "run", "--yes", "--subject", address)
    assert [client.get(entry.path).status for entry in (loaded, packed, late)] == [404] * 3
    assert not [path for path in stored(node) if address.encode() in path.read_bytes()]
    certificate = node.json("erase", "certificate", "1")["certificate"]
    exceptions = {entry["kind"]: entry for entry in certificate["exceptions"]}
    assert exceptions["uploads"]["files"] == 1 and "mentions" not in exceptions
    assert "uploads" in [entry["place"] for entry in certificate["not_checked"]]
    assert "Inserted 2" in words(submit(client, unrelated, "load"))
