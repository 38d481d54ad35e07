#!/usr/bin/env python3
"""Runs lint and the Rust and Python tests of what has changed. This is `make check`.

It compares the working tree, including untracked files, with the commit at which it left the base.
check_map.toml assigns Python tests to the other files.
"""

import argparse
import os
import re
import shlex
import subprocess
import sys
import time
import tomllib
from collections.abc import Iterable
from dataclasses import dataclass, field
from itertools import zip_longest
from pathlib import Path
from typing import Any

ROOT = Path(__file__).resolve().parents[2]
# The mirror has no history of its own.
REPOSITORY = Path(os.environ.get("LAKEWRIGHT_CHECKOUT", ROOT))
SUITE = "tests/python"
# A file takes about 7 s of the short tier, which leaves half of five minutes for Rust.
MAX_RELATED_TESTS = 20
# These affect every crate.
BUILD_FILES = {"Cargo.toml", "Cargo.lock", ".cargo/config.toml", ".rustfmt.toml"}
# Folders that are compiled into other crates than the enclosing one, or read by their tests.
EMBEDDED = {
    "packaging/monitoring": ["node/cli"],
    "packs": ["node/server"],
    "proto/v1": ["proto/api"],
    "storage/tests/compat": ["storage", "storage/catalog"],
    "tests/fixtures": ["actors", "actors/sources"],
}
TESTS_CRATE = "lakewright-tests"
# Its tests need their own build of Tokio, so they run separately.
PAUSED_TIME = "lakewright-paused-time"
NO_TESTS_COLLECTED = 5


@dataclass
class Selection:
    """What a change needs. Test files are relative to tests/python."""

    crates: list[str] = field(default_factory=list)
    changes_build: bool = False
    python_files: list[str] = field(default_factory=list)
    python_tests: list[str] = field(default_factory=list)
    long_tests: list[str] = field(default_factory=list)
    tests_over_limit: list[str] = field(default_factory=list)
    unmapped_files: list[str] = field(default_factory=list)


def git(repository: Path, *arguments: str) -> str | None:
    done = subprocess.run(["git", *arguments], cwd=repository, capture_output=True, check=False)
    return None if done.returncode else os.fsdecode(done.stdout)


def base_commit(repository: Path, base: str | None) -> str:
    for candidate in [base] if base else ["@{upstream}", "origin/HEAD", "HEAD"]:
        if commit := git(repository, "merge-base", candidate, "HEAD"):
            return commit.strip()
    sys.exit(f"check: {base or 'HEAD'} is not a commit that shares history with this checkout")


def changed_files(repository: Path, commit: str) -> list[str]:
    """Lists deleted files too, and both names of a file that has moved."""
    tracked = git(repository, "diff", "--name-only", "--no-renames", "-z", commit, "--")
    untracked = git(repository, "ls-files", "-oz", "--exclude-standard")
    if tracked is None or untracked is None:
        sys.exit(f"check: Git cannot list the changes in {repository}")
    return sorted(set((tracked + untracked).split("\0")) - {""})


def read_toml(path: str) -> dict[str, Any]:
    return tomllib.loads((ROOT / path).read_text())


def crates() -> dict[str, str]:
    """Returns the package of each crate's folder."""
    folders = read_toml("Cargo.toml")["workspace"]["members"]
    return {folder: read_toml(f"{folder}/Cargo.toml")["package"]["name"] for folder in folders}


def read_map() -> dict[str, list[str]]:
    return read_toml("tests/tools/check_map.toml")


def innermost(path: str, keys: Iterable[str]) -> str | None:
    return max((key for key in keys if f"{path}/".startswith(f"{key}/")), key=len, default=None)


def short_tests(name: str) -> list[str]:
    """Returns the files that a name in the map stands for."""
    files = [*(ROOT / SUITE).glob(f"{name}_test.py"), *(ROOT / SUITE / name).rglob("*_test.py")]
    names = (str(file.relative_to(ROOT / SUITE)) for file in files)
    return sorted(name for name in names if not name.endswith("_long_test.py"))


def users_of_helper(path: str) -> list[str]:
    """Returns the tests that import a helper file, then those of its folder."""
    parts = Path(path).relative_to(SUITE).with_suffix("").parts
    beside = short_tests(parts[0]) if len(parts) > 1 else []
    imports = re.compile(rf"^\s*(from|import) [\w.]*\b{re.escape(parts[-1])}\b", re.M)
    modules = short_tests(".") if path.endswith(".py") else []
    importing = (n for n in modules if imports.search((ROOT / SUITE / n).read_text()))
    return [*importing, *beside]


def owning_crates(path: str, packages: dict[str, str]) -> list[str]:
    if embedded := innermost(path, EMBEDDED):
        return [packages[folder] for folder in EMBEDDED[embedded]]
    folder = innermost(path, packages)
    # The crate in `tests` shares its folder with everything else that tests the product.
    is_source = path.endswith((".rs", "Cargo.toml")) or folder != "tests"
    return [packages[folder]] if folder and is_source and not path.endswith("README.md") else []


def select(changed: list[str]) -> Selection:
    selection, packages, mapped = Selection(), crates(), read_map()
    related: dict[str, list[str]] = {}
    for path in changed:
        exists = (ROOT / path).exists()
        owners, key = owning_crates(path, packages), innermost(path, mapped)
        selection.crates += [crate for crate in owners if crate not in selection.crates]
        selection.changes_build |= path in BUILD_FILES or path.endswith("/Cargo.toml")
        if exists and path.endswith(".py"):
            selection.python_files.append(path)

        if path.startswith(f"{SUITE}/") and path.endswith("_test.py"):
            is_long = path.endswith("_long_test.py")
            tests = selection.long_tests if is_long else selection.python_tests
            tests += [path.removeprefix(f"{SUITE}/")] if exists else []
            continue
        if path.endswith("/README.md") and not path.startswith("docs/"):
            key = "ARCHITECTURE.md"
        if path.startswith(f"{SUITE}/") and key != path:
            key, users = path, users_of_helper(path)
        else:
            users = [test for name in mapped.get(key or "", []) for test in short_tests(name)]
        if users:
            related[key or path] = users
        elif not owners:
            selection.unmapped_files.append(path)

    # Each changed area gets its most relevant tests before any area gets more.
    in_turns = dict.fromkeys(test for turn in zip_longest(*related.values()) for test in turn)
    others = [test for test in in_turns if test and test not in selection.python_tests]
    selection.python_tests += others[:MAX_RELATED_TESTS]
    selection.tests_over_limit = others[MAX_RELATED_TESTS:]
    return selection


def commands(selection: Selection, target: str, jobs: str) -> list[list[str]]:
    """Returns the steps, the quickest first."""

    def each(names: Iterable[str]) -> list[str]:
        return [f"--package={name}" for name in names]

    steps = []
    python, linted = ".venv/bin/python", each(selection.crates)
    if files := selection.python_files:
        steps.append([".venv/bin/ruff", "check", "--quiet", "--force-exclude", *files])
        steps.append([".venv/bin/ruff", "format", "--quiet", "--check", "--force-exclude", *files])
    if any(file.startswith(("packaging/", "tests/tools/")) for file in files):
        steps.append(["make", "--no-print-directory", "lint-types"])
    if selection.changes_build:
        steps.append([python, "tests/tools/check_features.py"])
    if linted or selection.changes_build:
        steps.append(
            ["cargo", "fmt", "--check", *(["--all"] if selection.changes_build else linted)]
        )
        linted = ["--workspace"] if selection.changes_build else linted
        options = ["--all-targets", f"--target-dir={target}/lint", "--", "-D", "warnings"]
        steps.append(["cargo", "clippy", *linted, *options])
    if tested := each(name for name in selection.crates if name != PAUSED_TIME):
        steps.append(["cargo", "test", "--no-fail-fast", *tested])
    if PAUSED_TIME in selection.crates:
        steps.append(["cargo", "test", *each([PAUSED_TIME]), "--features=paused", "--tests"])
    if TESTS_CRATE not in selection.crates:
        steps.append(["cargo", "test", *each([TESTS_CRATE]), "--test=tidy"])
    if selection.python_tests:
        steps.append(["tests/tools/setup.sh", "test"])
        steps.append(["cargo", "build", "--workspace", "--bins"])
        pytest = [python, "-m", "pytest", "-q", "-ra", "--tier=short", "--some-files"]
        pytest += [f"{SUITE}/{test}" for test in selection.python_tests]
        steps.append([*pytest, "-m", "serial"])
        workers = min(int(jobs), len(selection.python_tests))
        steps.append([*pytest, "-m", "not serial", f"-n{workers}", "--no-loadscope-reorder"])
    return steps


def describe(selection: Selection) -> str:
    has_rust = bool(selection.crates) or selection.changes_build
    selected = {
        "Clippy": ["all crates"] if selection.changes_build else selection.crates,
        "Rust tests": [*selection.crates, "the repository rules"],
        "ruff": selection.python_files,
        "Python tests, short tier": selection.python_tests,
    }
    left_out = {
        "Rust tests": ["unchanged crates, even if they depend on a changed one"] * has_rust,
        f"Related Python tests beyond {MAX_RELATED_TESTS} files": selection.tests_over_limit,
        "Changed tests of the long tier": selection.long_tests,
        "Changed files without tests of their own": selection.unmapped_files,
        "Python tests": ["all others; `make test` and `make test-long` run them"],
    }
    lines = []
    for heading, parts in ("Selected", selected), ("Left out", left_out):
        lines.append(f"{heading}:")
        lines += [f"  {name}: {', '.join(items)}" for name, items in parts.items() if items]
    return "\n".join(lines)


def run(steps: list[list[str]]) -> bool:
    """Runs the steps until one fails."""
    # Without cached bytecode, every worker and mock server would compile its modules again.
    environment = {k: v for k, v in os.environ.items() if k != "PYTHONDONTWRITEBYTECODE"}
    for step in steps:
        print(f"== {shlex.join(step)}", flush=True)
        status = subprocess.call(step, cwd=ROOT, env=environment)
        # The files may have no serial test, or no other.
        if status and not ("pytest" in step and status == NO_TESTS_COLLECTED):
            return False
    return True


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--base", help="default: the upstream branch, origin/HEAD or HEAD")
    parser.add_argument("--jobs", default="4", help="the number of pytest workers")
    parser.add_argument("--dry-run", action="store_true", help="print the steps, but run none")
    options = parser.parse_args()
    commit = base_commit(REPOSITORY, options.base)
    changed = changed_files(REPOSITORY, commit)
    if not changed:
        print(f"check: nothing differs from {commit[:9]}; BASE=COMMIT selects another base")
        return 0
    selection = select(changed)
    print(f"check: changed files since {commit[:9]}: {len(changed)}\n{describe(selection)}")
    steps = commands(selection, os.environ.get("CARGO_TARGET_DIR", "target"), options.jobs)
    if options.dry_run:
        print(*(f"== {shlex.join(step)}" for step in steps), sep="\n")
        return 0
    started = time.monotonic()
    has_passed = run(steps)
    print(f"check: {'passed' if has_passed else 'failed'} in {time.monotonic() - started:.0f} s")
    return 0 if has_passed else 1


if __name__ == "__main__":
    sys.exit(main())
