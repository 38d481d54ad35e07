"""CI's mirror reuses build output, but never that of other source code."""

import os
import shutil
from pathlib import Path

from first_steps import run
from lake import ROOT

SCRIPT = "tests/tools/mirror.py"


def test_the_mirror_runs_the_checkouts_code(tmp_path: Path) -> None:
    environment = {k: v for k, v in os.environ.items() if "WORKSPACE_WRAPPER" not in k}
    environment |= {"XDG_CACHE_HOME": str(tmp_path), "CARGO_TARGET_DIR": str(tmp_path / "target")}

    def checkout(name: str, word: str) -> Path:
        tree = tmp_path / name
        (tree / SCRIPT).parent.mkdir(parents=True)
        shutil.copy(ROOT / SCRIPT, tree / SCRIPT)
        shutil.copy(ROOT / "tests/tools/prune_target.py", (tree / SCRIPT).parent)
        manifest = 'package = { name = "word" }\nbin = [{ name = "word", path = "main.rs" }]'
        (tree / "Cargo.toml").write_text(manifest)
        (tree / "main.rs").write_text(f'fn main() {{ print!("{word}") }}')
        run("git", "init", tree)
        return tree

    def mirrored(tree: Path, command: str = "cargo run 2>&1") -> str:
        return run(tree / SCRIPT, "sh", "-c", command, env=environment)

    older, first = checkout("older", "old"), checkout("first", "new")
    (first / "folder").mkdir()
    (first / "folder" / "file").touch()
    assert "Compiling" in mirrored(first)
    assert run("cargo", "run", cwd=checkout("outside", "odd"), env=environment) == "odd"
    output = mirrored(checkout("clone", "new"))
    assert output.endswith("new") and "Compiling" not in output, output
    assert mirrored(older).endswith("old")
    assert "folder" not in mirrored(older, "ls")

    caches = tmp_path / "target/debug/incremental"
    assert any(caches.iterdir())
    environment["LAKEWRIGHT_TARGET_GB"] = "0"
    mirrored(older)
    assert not any(caches.iterdir())
