#!/usr/bin/env python3
"""Runs a command in a copy of this checkout that keeps its build output between clones.

Usage: tests/tools/mirror.py COMMAND...

Cargo compares modification times, so it recompiles a new clone, and it can mistake the output of
another checkout for current. The mirror has a fixed path and one user at a time. A file in it is
rewritten, and so gets the current time, exactly when its contents differ from the checkout's.
After the command, prune_target.py keeps the target directory within its budget.
"""

import fcntl
import os
import shutil
import signal
import subprocess
import sys
from pathlib import Path

CHECKOUT = Path(__file__).resolve().parents[2]
CACHE = Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache") / "lakewright"
MIRROR = CACHE / "mirror"
WRAPPER = CACHE / "mirror-rustc"


def files(tree: Path) -> set[str]:
    """Lists the files that Git does not ignore, including uncommitted ones."""
    names = subprocess.check_output(["git", "ls-files", "-coz", "--exclude-standard"], cwd=tree)
    return {name for name in os.fsdecode(names).split("\0") if (tree / name).is_file()}


def synchronize() -> None:
    subprocess.run(["git", "init", "--quiet", "--initial-branch=main", MIRROR], check=True)
    wanted = files(CHECKOUT)
    for name in files(MIRROR) - wanted:
        (MIRROR / name).unlink()
        folder = (MIRROR / name).parent
        while not any(folder.iterdir()):
            folder.rmdir()
            folder = folder.parent
    for name in wanted:
        source, copy = CHECKOUT / name, MIRROR / name
        contents = source.read_bytes()
        if not copy.is_file() or copy.read_bytes() != contents:
            copy.parent.mkdir(parents=True, exist_ok=True)
            copy.write_bytes(contents)
        shutil.copymode(source, copy)
    # Some tests list the repository's files with Git.
    subprocess.run(["git", "add", "--all", "--intent-to-add"], cwd=MIRROR, check=True)


def main(command: list[str]) -> int:
    CACHE.mkdir(parents=True, exist_ok=True)
    with (CACHE / "mirror.lock").open("w") as lock:
        try:
            fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            print(f"mirror: waiting for another command in {MIRROR}", file=sys.stderr)
            fcntl.flock(lock, fcntl.LOCK_EX)
        synchronize()
        if not WRAPPER.exists():
            WRAPPER.write_text('#!/bin/sh\nexec "$@"\n')
        WRAPPER.chmod(0o755)
        environment = {
            "CARGO_TARGET_DIR": str(
                Path(os.environ.get("CARGO_TARGET_DIR", CACHE / "target")).absolute()
            ),
            # Cargo hashes this path into the names of the workspace's output. Another checkout with
            # the same target directory therefore shares only the dependencies.
            "CARGO_BUILD_RUSTC_WORKSPACE_WRAPPER": str(WRAPPER),
            # Clippy replaces the wrapper, but reruns if its last run had another value here.
            "CLIPPY_CONF_DIR": str(MIRROR),
            # If `CI` is set, Cargo's default changes, and with it the names of the output.
            "CARGO_INCREMENTAL": "1",
            # `make check` reads the history, which the mirror lacks.
            "LAKEWRIGHT_CHECKOUT": str(CHECKOUT),
            "PWD": str(MIRROR),
        }
        os.environ.pop("RUSTC_WORKSPACE_WRAPPER", None)
        child = subprocess.Popen(command, cwd=MIRROR, env=os.environ | environment)
        # The lock must outlast the command.
        for number in (signal.SIGINT, signal.SIGTERM):
            signal.signal(number, lambda received, _: child.send_signal(received))
        status = child.wait()
        prune = MIRROR / "tests/tools/prune_target.py"
        subprocess.run([prune], cwd=MIRROR, env=os.environ | environment, check=False)
        return status


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]) if sys.argv[1:] else __doc__)
