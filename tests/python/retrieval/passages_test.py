"""Documents as assistants, SQL clients, the console and LanceDB read them."""

import json
import re
from collections.abc import Iterator
from pathlib import Path

import docx
import psycopg
import pytest
from console_site import Client
from docx.oxml import parse_xml
from docx.oxml.ns import nsdecls
from lake import Node, generate
from mcp_http_test import ask
from retrieval_tenant import ROLES, current, dataset, execute, started

ANSWERS = ["The refund deadline is 45 days.", "For resellers, the deadline of a refund is 90 days."]


def filler(name: str) -> str:
    return " ".join(
        f"Step {n} of {name} describes how a refund request is filed." for n in range(45)
    )


@pytest.fixture(scope="module")
def node(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Node]:
    with started(tmp_path_factory.mktemp("passages")) as (node, _):
        node.token = node.tenant("acme", ROLES)
        (guides := node.source / "guides").mkdir()
        parts = [filler("one"), ANSWERS[0], filler("two"), filler("three"), ANSWERS[1]]
        (guides / "policy.md").write_text("# Policy\n\n" + "\n\n".join(parts))
        for page in range(3):
            (guides / f"{page}.md").write_text(f"# Guide {page}\n\n{filler('it')} Pay in cash.")
        node.cli("load", str(guides), "--model", "meanings")
        yield node


def search(node: Node, arguments: str) -> list[tuple[str, str]]:
    call = f"search('guides_text', 'refund deadline', {arguments})"
    return node.sql(f"SELECT path, passage FROM {call} ORDER BY rank")


@pytest.mark.parametrize("mode", ["words", "both", "vectors"])
def test_a_document_has_as_many_passages_as_requested(node: Node, mode: str) -> None:
    chunks = node.sql("SELECT text FROM platinum.guides_text WHERE _source_key LIKE '%policy.md'")
    assert len(chunks) > 2
    for passages, expected in [("", 1), (", passages => 2", 2), (", passages => 99", len(chunks))]:
        hits = search(node, f"50, mode => '{mode}'{passages}")
        policy_passages = [(passage,) for path, passage in hits if path == "policy.md"]
        assert len(set(policy_passages)) == len(policy_passages) == expected and set(
            policy_passages
        ) <= set(chunks)
        assert len(hits) == expected + 3


def test_an_excerpt_is_the_matching_part_and_is_not_repeated(node: Node) -> None:
    whole = search(node, "10, passages => 9")
    assert sum(ANSWERS[0] in passage for _, passage in whole) == 2, "two passages overlap"
    hits = search(node, "10, passages => 9, excerpt => 200")
    for answer in ANSWERS:
        assert [path for path, passage in hits if answer in passage] == ["policy.md"]
    texts = dict(node.sql("SELECT path, title || chr(10) || chr(10) || text FROM guides"))
    assert all(len(part) <= 200 and part.strip("…") in texts[path] for path, part in hits)
    assert search(node, "2, passages => 9, excerpt => 200") == hits[:2]
    with psycopg.connect(**node.postgres()) as connection:
        call = "search('guides_text', %s, 10, passages => %s, excerpt => %s)"
        query = f"SELECT path, passage FROM {call} ORDER BY rank"
        assert connection.execute(query, ("refund deadline", 9, 200)).fetchall() == hits
    for wrong, why in [("passages => 0", "from 1 to 200"), ("excerpt => 5", "from 40 to")]:
        with pytest.raises(Exception, match=why):
            search(node, f"5, {wrong}")


def test_an_assistant_receives_the_matching_sentences(node: Node) -> None:
    question = {"index": "guides_text", "query": "refund deadline"}
    default, limited, several = ask(
        node,
        ("search", question),
        ("search", question | {"limit": 1}),
        ("search", question | {"passages": 3}),
    )
    assert default["columns"] == limited["columns"]
    assert ANSWERS[0] in default["rows"][0][default["columns"].index("passage")]
    assert limited["rows"][0][limited["columns"].index("text")].count("Step ") == 135
    assert several["columns"] == [name for name in default["columns"] if name != "text"]
    assert not several["truncated"]
    assert all(answer in json.dumps(several["rows"]) for answer in ANSWERS)


def test_a_repeated_heading_is_not_an_overlap(node: Node, tmp_path: Path) -> None:
    terms = [f"{tool} is covered for {len(tool)} years." for tool in ("Awl", "Anvil", "Bucket")]
    (folder := tmp_path / "terms").mkdir()
    sections = [f"## Tool\n\n{filler(term[:3]) * 3}\n\n### Warranty\n\n{term}" for term in terms]
    (folder / "tools.md").write_text("\n\n".join(sections))
    node.cli("load", str(folder))
    (answer,) = ask(node, ("search", {"index": "terms_text", "query": "warranty", "passages": 9}))
    assert [json.dumps(answer["rows"]).count(term) for term in terms] == [1, 1, 1]


def test_a_document_beyond_the_size_limit_hides_no_hit(node: Node, tmp_path: Path) -> None:
    (folder := tmp_path / "zoo").mkdir()
    (folder / "long.md").write_text(filler("one") * 120 + "\n\nAn okapi meets an okapi.")
    (folder / "short.md").write_text(short := f"{filler('two')[:900]} An okapi.")
    node.cli("load", str(folder))
    question = {"index": "zoo_text", "query": "okapi"}
    default, limited = ask(node, ("search", question), ("search", question | {"limit": 5}))
    for answer in (default, limited):
        rows = [dict(zip(answer["columns"], row, strict=True)) for row in answer["rows"]]
        hits = {row["path"]: row for row in rows}
        assert "An okapi meets" in hits["long.md"]["passage"] and "short.md" in hits
        assert answer["truncated"] and "`passages`" in answer["notices"][0]
    assert hits["long.md"]["text"].endswith("…") and hits["short.md"]["text"] == short


def test_the_console_shows_several_passages(node: Node) -> None:
    browser = Client(f"http://{node.addresses()['console']}")
    browser.post("/login", {"token": node.token})
    for passages, expected in [("", [True, False]), ("&passages=3", [True, True])]:
        page = browser.get(f"/search?index=guides_text&q=refund+deadline{passages}").text
        assert "<mark>deadline</mark>" in page
        assert [answer in re.sub("</?mark>", "", page) for answer in ANSWERS] == expected


def test_lancedb_filters_documents_until_a_column_is_masked(node: Node) -> None:
    table = dataset(node, "guides_text")
    assert table.schema.names == ["_key_scope", "_source_key", "text", "vector", "title", "path"]
    hits = table.search([0, 0, 1, 0]).where("title = 'Guide 1'").to_list()
    assert [hit["path"] for hit in hits] == ["1.md"]
    execute(node, "ALTER TABLE silver.guides ALTER COLUMN path SET MASK")
    assert not node.json("lance", "list")[0]["is_current"]
    table = dataset(node, "guides_text")
    assert table.schema.names[4:] == ["title"] and len(table.list_versions()) == 1


def handbook(path: Path, deadline: int) -> None:
    document = docx.Document()
    document.add_heading("Travel & expenses", 0)
    document.add_heading("Claims", 2)
    paragraph = document.add_paragraph("File a ")
    paragraph.add_run("cla").bold = True
    paragraph.add_run(f"im\twithin <{deadline}> days")
    paragraph.add_run(" in secret").font.hidden = True
    for change in [
        "<w:del {}><w:r><w:delText> or never</w:delText><w:tab/></w:r></w:del>",
        "<w:ins {}><w:r><w:t>, in Köln.</w:t></w:r></w:ins>",
    ]:
        paragraph._p.append(parse_xml(change.format(nsdecls("w"))))
    document.add_paragraph("Keep receipts", style="List Bullet")
    table = document.add_table(2, 2)
    for cell, text in zip(table._cells, ["Meal", "Limit", "Dinner", "40\nEUR"], strict=True):
        cell.text = text
    document.save(str(path))


def test_word_files_are_loaded_updated_and_deleted(node: Node, tmp_path: Path) -> None:
    (folder := tmp_path / "papers").mkdir()
    handbook(folder / "travel.docx", 30)
    (plain := docx.Document()).add_paragraph("Only a parking rule")
    plain.save(str(folder / "parking.DOCX"))
    (folder / "cut.docx").write_bytes((folder / "travel.docx").read_bytes()[:900])
    (folder / "~$travel.docx").write_bytes(b"\x05owner")
    (loaded,) = node.json("load", str(folder), "--word")
    assert [Path(document["location"]).name for document in loaded["skipped_documents"]] == [
        "cut.docx"
    ]
    text = (
        "# Travel & expenses\n\n## Claims\n\nFile a claim\twithin <30> days, in Köln.\n\n"
        "- Keep receipts\n\nMeal | Limit\n\nDinner | 40 EUR"
    )
    assert node.sql("SELECT path, title, text FROM papers ORDER BY 1") == [
        ("parking.DOCX", "parking", "Only a parking rule"),
        ("travel.docx", "Travel & expenses", text),
    ]
    handbook(folder / "travel.docx", 60)
    (folder / "parking.DOCX").unlink()
    node.cli("load", str(folder), "--word")
    for query, expected in [("60", [("travel.docx",)]), ("30", []), ("parking", [])]:
        assert node.sql(f"SELECT path FROM search('papers_text', '{query}')") == expected


def test_a_directory_has_word_files_only_on_request(node: Node, tmp_path: Path) -> None:
    (folder := tmp_path / "mixed").mkdir()
    (folder / "a.md").write_text("Plain")
    handbook(folder / "b.docx", 30)
    assert "pass --word" in node.cli("load", str(folder)).stderr
    assert node.sql("SELECT path FROM mixed") == [("a.md",)]
    node.cli("load", str(folder / "b.docx"))
    assert "kept 1 Word documents" in node.cli("load", str(folder)).stderr
    assert node.sql("SELECT path FROM mixed ORDER BY 1") == [("a.md",), ("b.docx",)]


def test_a_connector_reads_word_files_that_its_pattern_names(node: Node) -> None:
    (folder := node.source / "watched").mkdir()
    handbook(folder / "travel.docx", 14)
    node.cli("pack", "load", "documents", "--pin")
    config = {"url": str(folder), "format": "document", "stream": "documents", "pattern": "*.docx"}
    node.cli("connector", "create", "--name=word", "--kind=files", "--config", json.dumps(config))
    node.settled(node.run(connector="word"))
    current(node, "document_text")
    assert node.sql("SELECT title FROM search('document_text', '14')") == [("Travel & expenses",)]
    config["pattern"] = "**/*"
    node.cli("connector", "create", "--name=all", "--kind=files", "--config", json.dumps(config))
    (folder / "plain.md").write_text("Plain")
    assert node.settled(node.run(connector="all"))["accepted"] == 1


def test_the_dataset_of_a_built_in_pack_has_its_enums(node: Node) -> None:
    (folder := node.source / "deals").mkdir()
    generate(folder / "deals.ndjson", 12)
    node.cli("pack", "load", "aws-partner", "--pin")
    node.cli("pack", "set", "aws-partner", "embedding_model=meanings")
    config = json.dumps({"url": str(folder), "stream": "opportunity"})
    node.cli("connector", "create", "--name=deals", "--kind=files", "--config", config)
    node.settled(node.run(connector="deals"))
    rows = dataset(node, "opportunity_text").to_arrow().to_pylist()
    stages = node.sql("SELECT _source_key, lifecycle_stage FROM partner_central_opportunity")
    assert {(row["_source_key"], row["lifecycle_stage"]) for row in rows} == set(stages)
