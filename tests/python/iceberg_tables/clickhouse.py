"""Runs ClickHouse in its own process, because it reads only below its working directory."""

import json
import subprocess
import sys
from pathlib import Path

PROGRAM = """
import chdb, sys
for query in sys.argv[1:]:
    print(sorted(map(int, str(chdb.query(query)).split())))
"""


def clickhouse(directory: Path, *queries: str) -> list[list[int]]:
    """Returns the sorted integers that each query selects."""
    output = subprocess.check_output(
        [sys.executable, "-c", PROGRAM, *queries],
        cwd=directory,
        env={"AWS_EC2_METADATA_DISABLED": "true"},
    )
    return [json.loads(line) for line in output.splitlines()]
