"""The calendar, the settings of a pack and semantic search are set up in the browser."""

import json
from datetime import date
from pathlib import Path

import pytest
from analysis_pages import find, ok
from console_review import review
from console_setup import press
from console_site import Site, Visit
from ingestion_pages import submit, upload, words
from playwright.sync_api import expect

FILES = {
    "entities.yaml": """pack: notes
settings:
  # Days until a note
  # is old.
  old_days: 30
  is_strict: true
  kinds: [a, b]
entities:
  - name: Note
    table: note
    streams: [notes]
    key: {path: $.id}
    fields:
      - {name: title, type: string, from: $.title}
""",
    "setting-types.yaml": "old_days: {min: 1, max: 365}",
    "platinum.yaml": "search: [{name: note_text, table: note, text: [title]}]",
}


def load(site: Site, token: str, folder: Path, files: dict[str, str]) -> None:
    folder.mkdir()
    for name, text in files.items():
        (folder / name).write_text(text)
    site.cli(token, "pack", "load", folder, "--pin")


@pytest.fixture(scope="module")
def token(site: Site, tmp_path_factory: pytest.TempPathFactory) -> str:
    token = site.tenant("settings")
    load(site, token, tmp_path_factory.mktemp("settings") / "notes", FILES)
    return token


def settings(site: Site, token: str) -> dict[str, str]:
    return {s["name"]: s["value"] for s in site.node.json("pack", "set", "notes", token=token)}


def test_the_fiscal_year_groups_a_table(site: Site, token: str, visit: Visit) -> None:
    client, page = site.http(token), visit(token)
    submit(client, upload(client, {"costs.csv": "Day,Cost\n2025-01-20,1\n2025-02-20,2\n"}), "load")
    for month, number in ("March", 3), ("February", 2):
        page.goto("/settings")
        stale = find('name="etag" value="(.*?)"', ok(client.get("/settings")))[0]
        page.get_by_label("The fiscal year starts in").select_option(month)
        press(page, "Save calendar")
        sql = 'SELECT fiscal_year FROM metrics."silver:costs" GROUP BY 1 ORDER BY 1'
        assert site.node.sql(sql, token)[0] == (date(2024, number, 1),)
    review(page, "settings")
    assert client.post("/settings/calendar", {"month": "May", "etag": stale}).status == 409
    refused = client.post("/settings/calendar", {"month": "May", "zone": "Mars/Olympus"})
    assert refused.status == 400 and "unknown time zone" in words(refused)
    assert "yaml" not in words(refused)
    assert "fiscal_year_starts 3 -> 2" in words(client.get("/audit?q=fiscal"))
    assert site.node.sql(sql, token) == [(date(2024, 2, 1),), (date(2025, 2, 1),)]


def test_the_calendar_of_another_pack_is_not_overruled(site: Site, tmp_path: Path) -> None:
    files = {"entities.yaml": "pack: own", "metrics.yaml": "calendar: {fiscal_year_starts: 4}"}
    load(site, token := site.tenant("own-calendar"), tmp_path / "own", files)
    client = site.http(token)
    assert "a tenant has one calendar" in words(client.post("/settings/calendar", {"month": "May"}))
    assert "<option selected>April" in ok(client.get("/settings"))


def test_a_pack_setting_is_changed_and_restored(site: Site, token: str, visit: Visit) -> None:
    page, late = visit(token), visit(token)
    for tab, days in (late, "7"), (page, "45"):
        tab.goto("/settings")
        tab.get_by_text("Pack notes").click()
        tab.get_by_label("Old days").fill(days)
    expect(page.get_by_text("Days until a note is old.")).to_be_visible()
    page.get_by_label("Is strict").select_option(label="No")
    press(page, "Save notes")
    press(late, "Save notes")
    expect(late.locator("main")).to_contain_text("changed since you read it")
    expected = {"old_days": "45", "is_strict": "false", "kinds": "a,b"}
    assert settings(site, token).items() >= expected.items()
    late.get_by_label("Old days").fill("366")
    press(late, "Save notes")
    expect(late.get_by_role("alert")).to_contain_text("must be a whole number from 1 to 365")
    expect(late.get_by_label("Old days")).to_have_value("366")
    expect(late.get_by_label("Is strict")).to_have_value("false")
    review(late, "rejected setting")
    (entry,) = site.node.json("audit", "--search=old_days", token=token)
    assert 'is_strict "true" -> "false", old_days "30" -> "45"' in entry["changes"]
    client = site.http(token)
    assert "whole number" in words(
        client.post("/settings/pack", {"pack": "notes", "set.old_days": "x"})
    )
    ok(client.post("/settings/pack", {"pack": "notes", "set.old_days": ""}))
    assert settings(site, token).items() >= (expected | {"old_days": "30"}).items()


def test_a_model_is_uploaded_as_a_folder_and_chosen(
    site: Site, token: str, visit: Visit, tmp_path: Path
) -> None:
    """Nothing is indexed, so no node opens the files."""
    files = {
        "config.json": json.dumps({"model_type": "bert"}).encode(),
        "tokenizer.json": b"{}",
        "1_Pooling/config.json": b'{"pooling_mode_cls_token": true}',
        "model.safetensors": bytes(range(256)) * 12_000,
    }
    (tmp_path / "tiny/1_Pooling").mkdir(parents=True)
    (tmp_path / "tiny/modules.json").write_text("[]")
    page = visit(token)
    for name, content in files.items():
        if name == "model.safetensors":
            page.goto("/settings")
            page.get_by_label("Folder of a new model").set_input_files(tmp_path / "tiny")
            press(page, "Upload model")
            expect(page.locator("main")).to_contain_text("lacks model.safetensors")
            assert site.node.json("model", "list", token=token) == []
        (tmp_path / "tiny" / name).write_bytes(content)
    page.goto("/settings")
    page.get_by_label("Folder of a new model").set_input_files(tmp_path / "tiny")
    press(page, "Upload model")
    [model] = site.node.json("model", "list", token=token)
    assert (model["name"], model["bytes"]) == ("tiny", sum(map(len, files.values())))
    for label, value in ("tiny", "tiny"), ("None", ""):
        page.get_by_label("Model", exact=True).select_option(label=label)
        press(page, "Save model")
        assert settings(site, token)["embedding_model"] == value
    site.cli(token, "pack", "set", "notes", "embedding_model=newer")
    page.get_by_label("Model", exact=True).select_option(label="tiny")
    press(page, "Save model")
    expect(page.get_by_role("alert")).to_contain_text("Not saved")
    assert settings(site, token)["embedding_model"] == "newer"


def test_a_new_range_never_resets_a_setting_silently(site: Site, tmp_path: Path) -> None:
    token = site.tenant("ranges")
    load(site, token, tmp_path / "unlimited", {"entities.yaml": FILES["entities.yaml"]})
    site.cli(token, "pack", "set", "notes", "old_days=999")
    limited = tmp_path / "files/packs/notes"
    limited.mkdir(parents=True)
    for name in ("entities.yaml", "setting-types.yaml"):
        (limited / name).write_text(FILES[name])
    refused = site.node.cli("pack", "load", str(limited), "--pin", token=token, check=False)
    assert refused.returncode == 1
    assert "old_days must be a whole number from 1 to 365" in refused.stdout + refused.stderr
    assert settings(site, token)["old_days"] == "999"

    # Files that omit the setting declare its default.
    assert "999" in site.node.cli("apply", str(tmp_path / "files"), token=token).stdout
    assert settings(site, token)["old_days"] == "30"
