"""Pruning frees space in a target directory, and Cargo then compiles nothing that is current."""

import fcntl
import os
import re
import shutil
import subprocess
from dataclasses import dataclass
from pathlib import Path

import pytest
from lake import ROOT

# The build script of `app` needs `leaf` without features, so two builds of it are current.
FILES = {
    "leaf-1.0.0/Cargo.toml": 'package = { name = "leaf", version = "1.0.0" }\n'
    "features = { fast = [], safe = [] }",
    "leaf-1.0.0/src/lib.rs": "pub const N: u8 = 1;",
    "engine/Cargo.toml": 'package = { name = "engine", version = "1.0.0" }\n'
    'dependencies.leaf.path = "../leaf-1.0.0"',
    "engine/build.rs": "fn main() {}",
    "engine/src/lib.rs": "pub fn n() -> u8 { leaf::N }",
    "app/Cargo.toml": 'package = { name = "app", version = "1.0.0", edition = "2024" }\n'
    'dependencies.engine.path = "../engine"\n'
    'dependencies.leaf = { path = "../leaf-1.0.0", features = ["fast"] }\n'
    'build-dependencies.engine.path = "../engine"\n[workspace]',
    "app/build.rs": "fn main() { engine::n(); }",
    "app/src/main.rs": 'fn main() { print!("{}", engine::n()) }',
}


@dataclass
class Project:
    root: Path
    target: Path

    def run(self, *command: str | Path, **variables: str) -> str:
        inherited = {k: v for k, v in os.environ.items() if not k.startswith("CARGO_BUILD")}
        cargo_variables = {"CARGO_TARGET_DIR": str(self.target), "CARGO_INCREMENTAL": "1"}
        environment = inherited | cargo_variables | variables
        done = subprocess.run(
            command,
            cwd=self.root / "app",
            env=environment,
            capture_output=True,
            text=True,
            check=False,
        )
        assert done.returncode == 0, done.stderr
        return done.stdout + done.stderr

    def compiled(self, *arguments: str, **variables: str) -> set[str]:
        """Runs Cargo, and returns the packages that it compiled."""
        output = self.run("cargo", *arguments, "--offline", "--color=never", **variables)
        return set(re.findall(r"(?:Compiling|Checking) (\S+)", output))

    def prune(self, *options: str, **variables: str) -> str:
        script = ROOT / "tests/tools/prune_target.py"
        return self.run(script, *options, **{"LAKEWRIGHT_TARGET_GB": "0"} | variables)

    def count(self, pattern: str) -> int:
        return len(list(self.target.glob(pattern)))

    def edit(self, name: str, old: str, new: str) -> None:
        (self.root / name).write_text((self.root / name).read_text().replace(old, new))


@pytest.fixture
def project(tmp_path: Path) -> Project:
    for name, text in FILES.items():
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).write_text(text)
    project = Project(tmp_path, tmp_path / "target")
    assert project.compiled("build") == {"app", "engine", "leaf"}
    return project


def test_every_profile_keeps_what_is_current(project: Project) -> None:
    lint = "check", "--target-dir", str(project.target / "lint")
    commands = [("build",), ("test", "--no-run"), ("build", "--release"), lint]
    project.edit("app/Cargo.toml", 'version = "1.0.0"', 'version = "2.0.0"')
    for command in commands[1:]:
        project.compiled(*command)
    project.edit("app/Cargo.toml", 'version = "2.0.0"', 'version = "3.0.0"')
    for command in commands:
        assert project.compiled(*command) == {"app"}
    before = project.count("**/build/app/*/out/app*.d")
    assert "superseded" in project.prune()
    assert (before, project.count("**/build/app/*/out/app*.d")) == (8, 4)
    assert project.count("**/incremental/*") == 0
    assert [project.compiled(*command) for command in commands] == [set()] * 4
    assert project.run(project.target / "debug/app") == "1"
    assert "deleted nothing" in project.prune()


def test_the_older_of_the_mirrors_and_the_checkouts_output_goes(project: Project) -> None:
    mirror = {"CARGO_BUILD_RUSTC_WORKSPACE_WRAPPER": str(shutil.which("env"))}
    assert project.compiled("build", **mirror) == {"app"}
    project.prune()
    assert project.compiled("build", **mirror) == set()
    assert project.compiled("build") == {"app"}


def test_dependencies_outlast_a_workspace_that_does_not_compile(project: Project) -> None:
    project.run("cargo", "clean", "-p", "app")
    project.prune()
    assert project.compiled("build") == {"app"}


def test_a_dependency_goes_with_its_features_or_its_compiler(project: Project) -> None:
    libraries = "debug/build/*/*/out/lib*.rlib"
    assert project.count(libraries) == 4
    project.edit("app/Cargo.toml", '"fast"', '"safe"')
    project.compiled("build")
    assert project.count(libraries) == 6
    assert "obsolete" in project.prune()
    assert (project.count(libraries), project.compiled("build")) == (4, set())

    newer = project.root / "rustc"
    newer.write_text('#!/bin/sh\n[ "$1" = -V ] && echo "rustc 9.0.0 (a b)" || exec rustc "$@"\n')
    newer.chmod(0o755)
    project.prune(RUSTC=str(newer))
    assert project.count(libraries) == 0


def test_a_dependency_goes_with_its_version(project: Project) -> None:
    (project.root / "leaf-1.0.0").rename(project.root / "leaf-1.0.1")
    for manifest in "app", "engine":
        project.edit(f"{manifest}/Cargo.toml", "leaf-1.0.0", "leaf-1.0.1")
    project.edit("leaf-1.0.1/Cargo.toml", "1.0.0", "1.0.1")
    project.compiled("build")
    assert project.count("debug/build/*/*/out/lib*.rlib") == 8
    project.prune()
    assert (project.count("debug/build/*/*/out/lib*.rlib"), project.compiled("build")) == (4, set())


def test_a_cache_loses_its_earlier_session_first(project: Project) -> None:
    sessions = "debug/incremental/app-*/s-*/"
    [earlier] = project.target.glob(sessions)
    project.edit("app/src/main.rs", "{}", "{}!")
    project.compiled("build")
    [latest] = set(project.target.glob(sessions)) - {earlier}
    size = int(project.run("du", "-sB1", project.target).split()[0])
    project.prune("--budget-gb", str((size - 1) / 1e9))
    assert list(project.target.glob(sessions)) == [latest]


def test_it_stops_at_the_budget_and_leaves_a_running_build_alone(project: Project) -> None:
    caches = project.target / "debug/incremental"
    for age, name in enumerate(("older", "oldest"), 1):
        (caches / name).mkdir()
        (caches / name / "data").write_bytes(os.urandom(2_000_000))
        os.utime(caches / name, (0, 1000 - age))
    before = set(project.target.rglob("*"))
    assert project.prune(LAKEWRIGHT_TARGET_GB="1") == ""
    assert "would delete" in project.prune("--dry-run")
    with (project.target / "debug/.cargo-lock").open() as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        assert "which Cargo is building" in project.prune()
    assert set(project.target.rglob("*")) == before

    size = int(project.run("du", "-sB1", project.target).split()[0])
    project.prune("--budget-gb", str((size - 1_000_000) / 1e9))
    assert before - set(project.target.rglob("*")) == {caches / "oldest", caches / "oldest/data"}
