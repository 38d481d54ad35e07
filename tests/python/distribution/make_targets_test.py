"""The demos run a given binary without Rust, and every target that compiles also prunes."""

import os
import re
import subprocess
from pathlib import Path

from lake import ROOT


def make_without_rust(directory: Path, *arguments: str) -> subprocess.CompletedProcess[str]:
    folders = [f for f in os.get_exec_path() if not (Path(f) / "cargo").exists()]
    environment = {k: v for k, v in os.environ.items() if not k.startswith("MAKE")} | {
        "PATH": os.pathsep.join(folders),
        "CARGO_TARGET_DIR": str(directory / "target"),
        "LAKEWRIGHT_DEMO_DIR": str(directory / "demo"),
    }
    return subprocess.run(
        ["make", *arguments], cwd=ROOT, env=environment, capture_output=True, text=True, check=False
    )


def test_a_demo_starts_the_given_binary(tmp_path: Path) -> None:
    binary = tmp_path / "a build"
    binary.write_text(f'#!/bin/sh\necho "$1" > {tmp_path}/started\nexit 1\n')
    refused = make_without_rust(tmp_path, "demo", f"LAKEWRIGHT={binary}")
    assert refused.returncode and "is not an executable file" in refused.stderr
    binary.chmod(0o755)
    make_without_rust(tmp_path, "demo-cluster", f"LAKEWRIGHT={os.path.relpath(binary, ROOT)}")
    assert (tmp_path / "started").read_text() == "node\n"
    assert not (tmp_path / "target").exists()


def test_every_target_that_compiles_prunes(tmp_path: Path) -> None:
    targets = re.findall(r"^([a-z-]+):", (ROOT / "Makefile").read_text(), re.M)
    recipes = make_without_rust(tmp_path, "--dry-run", *targets).stdout.splitlines()
    compiling = [line for line in recipes if re.search(r"cargo (build|clippy|run)", line)]
    assert compiling and all("prune_target.py" in line for line in compiling)
    assert any(
        f'clippy --workspace --all-targets --target-dir "{tmp_path}/target/lint"' in line
        for line in compiling
    )
