"""The folders of a 0.3 tenant keep reading copies and keep the rows of rewritten files."""

import json
from pathlib import Path

from compat_test import COMPAT  # noqa: F401
from lake import wait_until

# isort: split
# The import of compat_test puts this package on the path.
from compat.meanings import opened

SLUG = "files-third"
COUNTS = "SELECT item, count(*) FROM rewritten GROUP BY 1"


def test_a_folder_waits_for_its_settings_and_loses_or_repeats_no_row(tmp_path: Path) -> None:
    node, tokens = opened(tmp_path, "stopped")
    node.token = tokens[SLUG]["engineer"]
    folder = node.source / SLUG / "rewritten"
    (folder / "today.csv").write_text("item,n\npad,7\nmug,4\n")
    (folder / "week (2).csv").write_text((folder / "week.csv").read_text())
    # Another node of the cluster may still run 1.1.
    node.env["LAKEWRIGHT_CATALOG_LEVEL"] = "26"
    with node:
        before = dict(node.sql(COUNTS))
        config = node.json("connector", "show", "rewritten")["config_json"] | {"url": str(folder)}
        node.cli("connector", "update", "rewritten", "--config", json.dumps(config))
        run = node.run(SLUG, "rewritten")
        wait_until("the run waits", lambda: "upgraded" in str(node.get_run(run, SLUG)))
        assert dict(node.sql(COUNTS)) == before
        node.stop()
        del node.env["LAKEWRIGHT_CATALOG_LEVEL"]
        node.start()
        assert node.settled(run, SLUG)["status"] == "succeeded"
        after = before | {"mug": 1, "cap": before["cap"] + 2}
        assert dict(node.sql(COUNTS)) == after
        node.cli("run", "start", "rewritten", "--full", "--follow")
        assert dict(node.sql(COUNTS)) == after
