"""Runs the guide's examples directly after the first `lakewright load`."""

import json
import os
import subprocess
from pathlib import Path
from typing import Any

import pytest
from lake import BINARY

from .clients import duck, examples


def test_examples_read_the_default_lake(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)
    env = {"PATH": os.environ["PATH"], "HOME": str(tmp_path)}
    Path("deals.csv").write_text("id,account\n1,Müller\n2,Acme\n")
    try:
        subprocess.run([BINARY, "load", "deals.csv"], env=env, check=True, timeout=120)
        address = json.loads(Path("lakewright-data/addresses.json").read_text())["admin"]
        (python,), (sql,) = (examples("iceberg-rest", kind, address) for kind in ("python", "sql"))
        variables: dict[str, Any] = {}
        exec(python, variables)
        for deals in (variables["deals"], duck().execute(sql).to_arrow_table()):
            assert sorted(deals["account"].to_pylist()) == ["Acme", "Müller"]
    finally:
        subprocess.run([BINARY, "stop"], env=env, check=True, timeout=120)
