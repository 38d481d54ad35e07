"""A table records where JSON documents have its records."""

import json
from pathlib import Path
from typing import Any

from lake import Node


def page(*accounts: str, **more: Any) -> str:
    records = [{"account": account, "units": 5} for account in accounts]
    return json.dumps({**more, "data": records, "has_more": False})


def load(node: Node, path: Path, content: str, *flags: str) -> list[dict[str, Any]]:
    path.write_text(content)
    return list(node.json("load", str(path), *flags))


def accounts(node: Node) -> str:
    return "".join(account for (account,) in node.sql("SELECT account FROM usage ORDER BY 1"))


def recorded(node: Node, table: str) -> str | None:
    return dict(node.json("table", "describe", table)).get("records_path")


def test_later_pages_are_read_at_the_first_path(own_tenant: Node, tmp_path: Path) -> None:
    node, name = own_tenant, "--name=usage"
    (first,) = load(node, tmp_path / "usage_1.json", page("a", "b"), name)
    assert first["records_path"] == recorded(node, "usage") == "data"
    warnings = [{"code": "slow", "text": "x" * 300_000}]
    assert load(node, tmp_path / "usage_2.json", page(), name) == []
    assert load(node, tmp_path / "usage_3.json", page(warnings=warnings), name) == []
    for flags in (["--dry-run"], []):
        (later,) = load(node, tmp_path / "usage_4.json", page("c", warnings=warnings), name, *flags)
        assert later["inserted"] == 1 and '["warnings"]' in str(later["notices"])
    # A file of another form is read as before.
    load(node, tmp_path / "usage_5.json", '[{"account": "d", "units": 1}]', name)
    assert accounts(node) == "abcd"
    assert set(node.json("sql", "SELECT * FROM usage")[0]) == {
        "account",
        "units",
        "document_has_more",
        "_extra",
    }

    node.cli("load", name, "--records-path", "result.rows")
    moved = {"result": {"rows": [{"account": "e"}], "errors": [{"account": "?"}]}}
    load(node, tmp_path / "usage_6.json", json.dumps(moved), name)
    assert (accounts(node), recorded(node, "usage")) == ("abcde", "result.rows")


def test_the_pages_of_one_load_share_a_table(own_tenant: Node, tmp_path: Path) -> None:
    (tmp_path / "usage_1.json").write_text(page("a"))
    (tmp_path / "usage_2.json").write_text(page("b", warnings=[{"code": "slow"}]))
    assert len(own_tenant.json("load", str(tmp_path), "--name=usage")) == 1
    assert accounts(own_tenant) == "ab"


def test_a_folder_records_its_path(own_tenant: Node) -> None:
    node = own_tenant
    (node.source / "usage_1.json").write_text(page("a", "b"))
    config = json.dumps({"stream": "usage", "settle_ms": 0})
    node.cli("connect", "files", f"url={node.source}", "--config", config, "--name=src")
    node.cli("sync", "src")
    assert recorded(node, "usage") == "data"
    (node.source / "usage_2.json").write_text(page("c", warnings=[{"code": "slow"}]))
    (node.source / "usage_3.json").write_text(page(warnings=[{"code": "late"}]))
    node.cli("sync", "src")
    assert accounts(node) == "abc"


def test_each_list_can_have_a_table(own_tenant: Node, tmp_path: Path) -> None:
    node, file = own_tenant, tmp_path / "ranges.json"

    def ranges(count: int) -> str:
        v4 = [{"cidr": f"10.0.{n}.0/24", "note": "x" * 1500} for n in range(200)]
        v6 = [{"cidr": f"fd00:{n}::/48", "note": "y"} for n in range(count)]
        return json.dumps({"created": "today", "v4": v4, "more": {"v6": v6}}, indent=1)

    loaded = load(node, file, ranges(30), "--records-path", "*")
    assert [(report["table"], report["inserted"]) for report in loaded] == [
        ("ranges_v4", 200),
        ("ranges_more_v6", 30),
    ]
    assert "warning" not in str(loaded) and node.json("quality", "alerts") == []
    # The choice lasts.
    assert len(load(node, file, ranges(31), "--slice=file")) == 2
    assert node.sql("SELECT count(*) FROM ranges_more_v6") == [(31,)]
    assert recorded(node, "ranges_more_v6") == "more.v6"


def test_a_document_can_stay_one_record(own_tenant: Node, tmp_path: Path) -> None:
    node, name = own_tenant, "--name=pages"
    load(node, tmp_path / "a.json", page("a", "b"), name, "--records-path", "$")
    load(node, tmp_path / "b.json", page("c", "d", "e"), name)
    assert node.sql("SELECT jsonb_array_length(data) FROM pages ORDER BY 1") == [(2,), (3,)]
    failed = node.cli("load", str(tmp_path / "a.json"), name, "--records-path=rows", check=False)
    assert 'no array of records found at "rows"' in failed.stderr
    assert recorded(node, "pages") == "$"
