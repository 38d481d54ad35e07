"""`make demo` in small: it ends well, and what it shows is there."""
import os, re, subprocess

from lake import BINARY, ROOT


def test_the_demo_shows_streams_that_land_and_a_mart_that_moves(tmp_path):
    env = dict(os.environ, CARGO_TARGET_DIR=str(BINARY.parents[1]), LAKEWRIGHT_DEMO_DIR=str(tmp_path / "demo"), LAKEWRIGHT_DEMO_RECORDS="300")
    done = subprocess.run([ROOT / "tests" / "tools" / "demo.sh", "--exit"], env=env, capture_output=True, text=True, timeout=600)
    assert done.returncode == 0, done.stdout[-4000:] + done.stderr[-4000:]
    for table in ("opportunity", "solution", "engagement", "invitation", "association"):
        assert re.search(rf"silver.partner_central_{table}\b", done.stdout), (table, done.stdout)
    assert re.search(r"leads │\n.*\n│ \w+ +┆ +\d+", done.stdout), done.stdout
    # Deals of the CRM beside AWS's side of them, and what is sold in Marketplace.
    assert re.search(r"Closed Won +┆ launched", done.stdout) and "Backup for lakes" in done.stdout, done.stdout
    before, after = re.search(r"7/8(.*)\.\.\. and \d+ seconds after 200 changes(.*)8/8", done.stdout, re.S).groups()
    stages = "prospect|qualified|validation|committed|launched|closed_lost"
    figures = lambda text: sorted(line for line in text.splitlines() if re.search(stages, line))
    assert figures(before) and figures(before) != figures(after), done.stdout
    gold = done.stdout.partition("8/8")[2]
    for row in (r"\d{4}-\d\d-01 +┆ +\d+\.\d\d ┆", r"events +┆ +[1-9]", r"audit +┆ +[1-9]", r"-01-01 +┆ +0\.\d", r"metric why mrr.*subscription"):
        assert re.search(row, gold, re.S), (row, gold)
    assert re.search(r"http://127\.0\.0\.1:\d+/\S+$", done.stdout), done.stdout[-500:]
