"""The binary must start with glibc 2.34, which Amazon Linux 2023 and RHEL 9 have."""

import subprocess
import sys
from pathlib import Path

from first_steps import run
from lake import BINARY, ROOT


def test_the_binary_defines_its_own_hypot() -> None:
    imports = run("nm", "--dynamic", "--undefined-only", BINARY)
    assert "@GLIBC_" in imports and " hypot" not in imports


def test_a_binary_that_needs_a_newer_glibc_is_not_packaged(tmp_path: Path) -> None:
    source = "#include <math.h>\nint main(int n, char **words) { return hypot(n, 3); }"
    run("cc", "-xc", "-", "-lm", "-o", tmp_path / "program", input=source)
    command = [sys.executable, ROOT / "packaging/dist.py", "program", "--output", "dist"]
    done = subprocess.run(command, cwd=tmp_path, capture_output=True, text=True)
    assert done.returncode == 1 and "newer than 2.34 for hypot;" in done.stderr, done.stderr
