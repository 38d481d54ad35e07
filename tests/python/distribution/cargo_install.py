"""`make test-install`. It compiles the workspace again, so neither tier collects this file."""

import os
import shlex
import subprocess

from first_steps import check_first_steps, scratch
from lake import ROOT


def test_cargo_installs_the_last_commit() -> None:
    with scratch() as root:
        command = ["cargo", "install", "--locked", "--git", ROOT.as_uri(), "lakewright-node"]
        command += ["--root", str(root), *shlex.split(os.getenv("LAKEWRIGHT_INSTALL_ARGS", ""))]
        # `cargo install --git` ignores .cargo/config.toml, so users must install protoc. The
        # checkout's value keeps the dependencies in CARGO_TARGET_DIR valid.
        environment = {"PROTOC": str(ROOT / ".cargo" / "protoc"), **os.environ}
        # Cargo would also reuse the workspace's crates, whichever commit they were built from. A
        # wrapper with a new path makes it compile them.
        (root / "env").symlink_to("/usr/bin/env")
        environment["RUSTC_WORKSPACE_WRAPPER"] = str(root / "env")
        subprocess.run(command, cwd=root, env=environment, check=True)
        assert os.listdir(root / "bin") == ["lakewright"]
        check_first_steps(root / "bin" / "lakewright")
