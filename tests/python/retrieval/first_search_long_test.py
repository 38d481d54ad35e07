"""From a directory to a semantic search with a downloaded model."""

from pathlib import Path

from lake import Node


def test_load_adds_a_model_from_the_hub(node: Node, tmp_path: Path) -> None:
    node.token = node.tenant("acme")
    docs = tmp_path / "docs"
    docs.mkdir()
    (docs / "leave.md").write_text("# Leave\n\nEmployees have 25 days of paid holiday.")
    (docs / "login.md").write_text("# Login\n\nThe help desk resets forgotten passwords.")
    missing = node.cli("load", str(docs), "--model", "absent", check=False)
    assert missing.returncode and "model absent is not installed" in missing.stderr
    again = node.cli("load", str(docs), check=False, as_json=False, timeout=60)
    assert "model absent is not installed" in again.stderr
    node.cli("load", str(docs), "--model", "sentence-transformers/all-MiniLM-L6-v2", timeout=300)
    for query, title in [("vacation allowance", "Leave"), ("locked account", "Login")]:
        assert node.sql(f"SELECT title FROM search('docs_text', '{query}', 1)") == [(title,)]
