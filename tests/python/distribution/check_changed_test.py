"""What `make check` selects for a change. Nothing here compiles."""

import subprocess
import sys
from pathlib import Path

import pytest
from first_steps import run
from lake import ROOT

sys.path.insert(0, str(ROOT / "tests/tools"))
import check_changed as check


def steps(*changed: str) -> list[str]:
    return [" ".join(step) for step in check.commands(check.select([*changed]), "out", "4")]


def test_every_crate_has_an_entry_and_every_entry_names_something() -> None:
    mapped = check.read_map()
    assert not check.crates().keys() - mapped.keys()
    paths = [*mapped, *check.BUILD_FILES, *check.EMBEDDED]
    assert not [path for path in paths if not (ROOT / path).exists()]
    assert not [name for names in mapped.values() for name in names if not check.short_tests(name)]


@pytest.mark.parametrize(
    ("path", "crates", "test"),
    [
        ("storage/sql/src/lib.rs", ["lakewright-sql"], "sql_answers/language_test.py"),
        ("storage/sql/src/deleted.rs", ["lakewright-sql"], "sql_compare_test.py"),
        ("actors/sources/src/sitemap/mod.rs", ["lakewright-sources"], "sitemap_test.py"),
        ("proto/v1/admin.proto", ["lakewright-api"], "admin_test.py"),
        ("packs/aws-partner/marts.yaml", ["lakewright-server"], "funnel/funnel_marts_test.py"),
        (
            "storage/tests/compat/a.hex",
            ["lakewright-storage", "lakewright-catalog"],
            "compat_test.py",
        ),
        ("tests/faultproxy/main.rs", ["lakewright-tests"], "faultproxy_test.py"),
        ("storage/sql/README.md", [], "manual/links_test.py"),
        ("tests/python/stop_test.py", [], "stop_test.py"),
        ("tests/python/sql_compare/sides.py", [], "sql_answers/language_test.py"),
        ("tests/python/sql_answers/language/json.sql", [], "sql_answers/language_test.py"),
    ],
)
def test_a_file_selects_its_crate_and_its_tests(path: str, crates: list[str], test: str) -> None:
    selection = check.select([path])
    assert selection.crates == crates
    assert test in selection.python_tests and len(selection.python_tests) < 10


def test_only_the_needed_tools_run() -> None:
    rules = "cargo test --package=lakewright-tests --test=tidy"
    assert steps("LICENSE") == steps("tests/python/deleted_test.py") == [rules]
    assert steps("proto/macros/src/lib.rs") == [
        "cargo fmt --check --package=lakewright-macros",
        "cargo clippy --package=lakewright-macros --all-targets --target-dir=out/lint"
        " -- -D warnings",
        "cargo test --no-fail-fast --package=lakewright-macros",
        rules,
    ]
    assert any("clippy --workspace" in step for step in steps("Cargo.lock"))
    assert any("--features=paused" in step for step in steps("tests/paused_time/Cargo.toml"))
    assert steps("tests/python/stop_test.py")[0].endswith(
        "--force-exclude tests/python/stop_test.py"
    )


def test_it_says_what_it_leaves_out() -> None:
    long = "first_sync/demo_long_test.py"
    changed = "node/console/src/lib.rs", "tests/python/walls_test.py", "storage/sql/src/lib.rs"
    selection = check.select([*changed, f"tests/python/{long}", "LICENSE"])
    assert len(selection.python_tests) == check.MAX_RELATED_TESTS + 1
    assert {"walls_test.py", "sql_compare_test.py"} < set(selection.python_tests)
    left_out = check.describe(selection).partition("Left out:")[2]
    assert all(name in left_out for name in (long, "LICENSE", selection.tests_over_limit[0]))


def test_changes_count_from_the_merge_base(tmp_path: Path) -> None:
    def git(*arguments: str) -> None:
        run("git", "-c", "user.name=T", "-c", "user.email=t@example.com", *arguments, cwd=tmp_path)

    def commit(*names: str) -> None:
        for name in names:
            (tmp_path / name).write_text(name)
        git("add", "--all")
        git("commit", "--message=M")

    def changed(base: str | None = None) -> list[str]:
        return check.changed_files(tmp_path, check.base_commit(tmp_path, base))

    git("init", "--initial-branch=main")
    commit("edited", "moved", "same")
    git("branch", "topic")
    commit("only on main")
    git("switch", "topic")
    commit("committed")
    assert changed() == []
    git("mv", "moved", "renamed")
    (tmp_path / "edited").write_text("again")
    (tmp_path / "untracked").touch()
    uncommitted = ["edited", "moved", "renamed", "untracked"]
    assert changed() == uncommitted
    assert changed("main") == ["committed", *uncommitted]
    git("branch", "--set-upstream-to=main")
    assert changed() == ["committed", *uncommitted]
    with pytest.raises(SystemExit, match="absent is not a commit"):
        changed("absent")


def test_a_failing_step_ends_the_check(tmp_path: Path) -> None:
    assert check.run([["true"], ["sh", "-c", "exit 5", "pytest"]])
    assert not check.run([["sh", "-c", "exit 5"], ["touch", str(tmp_path / "later")]])
    assert not (tmp_path / "later").exists()


def test_some_files_keep_to_the_short_tier() -> None:
    pytest_step = check.commands(check.Selection(python_tests=["sql_compare_test.py"]), "", "1")[-1]
    command = [sys.executable, *pytest_step[1:], "--collect-only"]
    collected = subprocess.check_output(command, cwd=ROOT, text=True)
    assert "::test_each_expression" in collected and "::test_generated_queries" not in collected
