"""Documents are parsed in a child process, whose faults and limits cost only the document."""

import os
import resource
import signal
import zlib
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest
from console_site import chromium
from lake import Node, wait_until

DEEP = 200_000
TEXT = b"BT /F1 12 Tf 72 720 Td (Readable) Tj ET"
SLOW_PAGE = b"<div>" * 400_000


def stream(data: bytes, entries: bytes = b"") -> bytes:
    return b"<< /Length %d %s >>\nstream\n%s\nendstream" % (len(data), entries, data)


def pdf(*, catalog: bytes = b"", second_page: bytes = b"", form: bytes = stream(b"")) -> bytes:
    """Returns two pages that each show a word and draw a form."""
    resources = b"/Resources << /Font << /F1 6 0 R >> /XObject << /X 7 0 R >> >>"
    page = (
        b"<< /Type /Page /Parent 2 0 R /MediaBox [0 0 612 792] /Contents 5 0 R %s %%s >>"
        % resources
    )
    objects = [
        b"<< /Type /Catalog /Pages 2 0 R %s >>" % catalog,
        b"<< /Type /Pages /Kids [3 0 R 4 0 R] /Count 2 >>",
        page % b"",
        page % second_page,
        stream(TEXT + b" /X Do"),
        b"<< /Type /Font /Subtype /Type1 /BaseFont /Helvetica >>",
        form,
    ]
    body, offsets = b"%PDF-1.4\n", b""
    for number, content in enumerate(objects, 1):
        offsets += b"%010d 00000 n \n" % len(body)
        body += b"%d 0 obj\n%s\nendobj\n" % (number, content)
    table = b"xref\n0 8\n0000000000 65535 f \n" + offsets
    return (
        body + table + b"trailer\n<< /Size 8 /Root 1 0 R >>\nstartxref\n%d\n%%%%EOF\n" % len(body)
    )


def write(folder: Path, files: dict[str, bytes]) -> Path:
    folder.mkdir(exist_ok=True)
    for name, content in files.items():
        (folder / name).write_bytes(content)
    return folder


def load(node: Node, folder: Path) -> dict[str, str]:
    """Loads a folder, and returns the reason for each document that was skipped."""
    [table] = node.json("load", str(folder))
    return {Path(s["location"]).name: s["detail"] for s in table.get("skipped_documents", [])}


def parsers(node: Node) -> list[int]:
    tasks = Path(f"/proc/{node.process.pid}/task")
    pids = []
    for children in tasks.glob("*/children"):
        try:
            pids += children.read_text().split()
        except OSError:
            continue  # The thread has ended.
    return [int(pid) for pid in pids]


def busy_parser(node: Node) -> int | None:
    """Returns the parser that is working on `SLOW_PAGE`, which has a higher limit than others."""
    for pid in parsers(node):
        try:
            if 40 < resource.prlimit(pid, resource.RLIMIT_CPU)[0] < 100:
                return pid
        except ProcessLookupError:
            continue
    return None


@pytest.fixture
def lake(node: Node) -> Node:
    node.token = node.tenant("acme")
    return node


NESTED = {
    "arrays.pdf": pdf(catalog=b"/X " + b"[" * DEEP + b"]" * DEEP),
    "dictionaries.pdf": pdf(catalog=b"/X " + b"<< /X " * DEEP + b"1" + b">>" * DEEP),
    "one_page.pdf": pdf(second_page=b"/X " + b"[" * 500 + b"]" * 500),
    "draws_itself.pdf": pdf(form=stream(b"/X Do")),
}


def test_nested_documents_are_skipped_and_the_others_are_loaded(lake: Node, tmp_path: Path) -> None:
    readable = {
        "plain.pdf": pdf(),
        "quotes.md": b">" * DEEP + b" Readable",
        "spans.html": b"<span>" * 5_000 + b"Readable",
    }
    skipped = load(lake, write(tmp_path / "papers", NESTED | readable))
    assert skipped.keys() == NESTED.keys()
    assert all("nested too deeply" in why for why in skipped.values()), skipped
    rows = lake.sql("SELECT path FROM papers WHERE text LIKE '%Readable%' ORDER BY path")
    assert [path for (path,) in rows] == sorted(readable)


def test_a_folder_reports_a_document_that_overflows_the_stack(lake: Node) -> None:
    write(lake.source, {"a.pdf": NESTED["draws_itself.pdf"], "b.pdf": pdf()})
    config = f'{{"url": "{lake.source}", "format": "document", "stream": "documents"}}'
    lake.cli("connector", "create", "--name", "papers", "--kind", "files", "--config", config)
    lake.cli("pack", "load", "documents", "--pin")
    run = lake.settled(lake.run(connector="papers"))
    assert run["status"] == "succeeded"
    [(text,)] = lake.sql("SELECT text FROM document")
    assert text.split() == ["Readable", "Readable"], "the words of two pages stay apart"
    [alert] = [a for a in lake.json("quality", "alerts") if a["kind"] == "bad_document"]
    assert "a.pdf" in alert["message"] and "nested too deeply" in alert["message"]


def test_a_parser_has_limits_and_none_of_the_secrets(tmp_path: Path) -> None:
    node = Node(tmp_path)
    node.env["SOME_SECRET"] = "sesame"
    folder = write(tmp_path / "papers", {"a.html": SLOW_PAGE, "b.md": b"Readable"})
    with node, ThreadPoolExecutor() as threads:
        node.token = node.tenant("acme")
        loading = threads.submit(load, node, folder)
        killed = wait_until("a parser is busy", lambda: busy_parser(node))
        assert b"sesame" not in Path(f"/proc/{killed}/environ").read_bytes()
        assert resource.prlimit(killed, resource.RLIMIT_DATA)[0] == 2 << 30

        # One kill says nothing about the document, so it is parsed again.
        os.kill(killed, signal.SIGKILL)
        second = wait_until("a retry", lambda: (pid := busy_parser(node)) != killed and pid)
        resource.prlimit(second, resource.RLIMIT_CPU, (1, resource.RLIM_INFINITY))
        assert "s of CPU time" in loading.result()["a.html"]
        assert node.sql("SELECT text FROM papers") == [("Readable",)]


def test_a_document_that_exhausts_the_memory_is_skipped(lake: Node, tmp_path: Path) -> None:
    # Every level of the form holds its own decompressed copy.
    content = zlib.compress(b"/X Do )" + b"\0" * (256 << 20), 1)
    files = {"large.pdf": pdf(form=stream(content, b"/Filter /FlateDecode")), "plain.pdf": pdf()}
    skipped = load(lake, write(tmp_path / "papers", files))
    assert list(skipped) == ["large.pdf"] and "2 GiB of memory" in skipped["large.pdf"]


def test_the_words_of_a_printed_page_stay_whole(lake: Node, tmp_path: Path) -> None:
    """Chromium's PDF writer also produces the exports of Google Docs."""
    words = "Refunds of 1234567890 euros are approved by the regional manager"
    folder = write(tmp_path / "papers", {})
    with chromium() as browser:
        page = browser.new_page()
        for font in "serif", "sans-serif", "monospace":
            page.set_content(f'<p style="font: 15px {font}">{words}</p>')
            page.pdf(path=folder / f"{font}.pdf")
    assert load(lake, folder) == {}
    assert [" ".join(text.split()) for (text,) in lake.sql("SELECT text FROM papers")] == [
        words
    ] * 3
