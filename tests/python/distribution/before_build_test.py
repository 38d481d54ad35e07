"""`make demo` announces its first build, and refuses a machine that is too small for it."""

import os
import subprocess
from pathlib import Path

from lake import ROOT


def on_full_disk(directory: Path, **variables: str) -> subprocess.CompletedProcess[str]:
    df = directory / "df"
    df.write_text("#!/bin/sh\necho heading; echo disk 9000000 6000000 3000000 67% /\n")
    df.chmod(0o755)
    variables |= {"PATH": f"{directory}:{os.environ['PATH']}", "CARGO_TARGET_DIR": str(directory)}
    script = ROOT / "tests/tools/before_build.sh"
    return subprocess.run([script], env=variables, capture_output=True, text=True, check=False)


def test_a_full_disk_is_refused_unless_the_check_is_skipped(tmp_path: Path) -> None:
    refused = on_full_disk(tmp_path)
    assert refused.returncode == 1
    assert f"disk space in {tmp_path}, but 2 GiB are available" in refused.stderr
    forced = on_full_disk(tmp_path, LAKEWRIGHT_SKIP_CHECKS="1")
    assert forced.returncode == 0
    assert "minutes on two cores" in forced.stdout


def test_a_later_build_is_not_announced(tmp_path: Path) -> None:
    (tmp_path / "debug").mkdir()
    (tmp_path / "debug/lakewright").touch(0o755)
    done = on_full_disk(tmp_path)
    assert (done.returncode, done.stdout, done.stderr) == (0, "", "")
