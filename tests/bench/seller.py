#!/usr/bin/env python3
"""Measures what one agreement, a day's feeds, a late record, a restart and a new day cost in Gold.

The node has default settings. Each step runs from the end of ingestion until the node is idle, and
its CPU time is also given as a share of that of the first marts. The steps are repeated with four
times the history, with which the cost of a change should stay level. Last, each report is loaded.
"""

import argparse
import json
import re
import statistics
import sys
import tempfile
import time
import urllib.request
from collections.abc import Callable
from dataclasses import dataclass
from datetime import UTC, date, datetime, timedelta
from pathlib import Path

from lakewright import BINARY, lake
from measure import Target, at_most, check, cpu_seconds, hold_to, say, table
from seller_feeds import Feeds, add_months, agreement, offer, opportunity, write_records

sys.path.insert(0, str(lake.ROOT / "tests" / "python" / "console"))
from console_site import Site  # noqa: E402
from report_blocks import blocks  # noqa: E402

# The node is idle when it has used less than this share of a core for this many seconds.
IDLE_SHARE, IDLE_SECONDS = 0.1, 6
PATIENCE = 3600
FIRST, AGREEMENT, DAY = "first marts", "one agreement", "a day's feeds"
LATE, RESTART, NEXT_DAY = "late record", "restart", "next day"
REPORT = "slowest report"
LOADS = 6
# A page that lacks a block would be too fast.
UNANSWERED = "cannot be computed.*|is not shared|No data .*yet|masked for you|this needs .*"


@dataclass
class Cost:
    # Until the result of the step was visible.
    seconds: float
    cpu: float
    scanned: int
    written: int


def unanswered(page: str) -> list[str]:
    """Returns each sign of a missing answer, with the title of its block if it has one."""
    faults = []
    for title, block in blocks(page).items():
        faults += [f"{title}: {text}" for text in re.findall(UNANSWERED, block)]
        page = page.replace(block, "", 1)
    return faults + re.findall(UNANSWERED, page)


class Seller:
    def __init__(self, node: lake.Node, today: date) -> None:
        self.node, self.today = node, today

    def cpu(self) -> float:
        return cpu_seconds(self.node.process.pid)

    def scanned(self) -> int:
        url = f"http://{self.node.addresses()['metrics']}/metrics"
        with urllib.request.urlopen(url, timeout=30) as answer:
            lines = answer.read().decode()
        counts = re.findall(r"^lakewright_mart_rows_scanned_total\S* (\S+)$", lines, re.M)
        return sum(int(float(count)) for count in counts)

    def gold(self) -> dict[Path, int]:
        files = (path for path in self.node.lake.rglob("*") if "gold" in path.parts)
        return {path: path.stat().st_size for path in files if path.is_file()}

    def wait(self, what: str, is_done: Callable[[], object], every: float = 0.2) -> None:
        deadline = time.monotonic() + PATIENCE
        while not is_done():
            if time.monotonic() > deadline:
                raise SystemExit(f"bench: {what} did not happen in {PATIENCE} s")
            time.sleep(every)

    def is_idle(self) -> bool:
        before = self.cpu()
        time.sleep(IDLE_SECONDS)
        return self.cpu() - before < IDLE_SHARE * IDLE_SECONDS

    def is_current(self) -> bool:
        marts = self.node.json("mart", "list")
        check("failed marts", [mart["error"] for mart in marts if mart.get("error")], [])
        return not any(mart["stale"] for mart in marts)

    def measure(self, change: Callable[[], object], is_visible: Callable[[], object]) -> Cost:
        """The CPU time of ingestion is left out, and so is that of a build which overlaps it."""
        files, process, scanned = self.gold(), self.node.process, self.scanned()
        change()
        cpu, begun = self.cpu(), time.monotonic()
        if self.node.process is not process:
            cpu, scanned = 0, 0
        self.wait("the result", is_visible)
        seconds = time.monotonic() - begun
        self.wait("an idle node", lambda: self.is_idle() and self.is_current())
        written = sum(size for path, size in self.gold().items() if path not in files)
        return Cost(seconds, self.cpu() - cpu, self.scanned() - scanned, written)

    def run(self, connector: str) -> None:
        self.node.cli("run", "start", connector, "--follow", timeout=PATIENCE)

    def connect(self, name: str, **config: str) -> None:
        config["url"] = str(self.node.source / name)
        flags = ["--name", name, "--kind", "files", "--config", json.dumps(config)]
        self.node.cli("connector", "create", *flags)
        self.run(name)

    def figure(self, metric: str, month: date | None = None) -> object:
        model, name = metric.split(".")
        where = f"WHERE month = '{month:%Y-%m}-01'" if month else ""
        return self.node.sql(f"SELECT MEASURE({name}) FROM metrics.{model} {where}")[0][0]

    def load(self, feeds: Feeds, customers: int) -> None:
        for pack in "aws-partner", "aws-usage", "aws-feeds":
            self.node.cli("pack", "load", pack, "--pin")
        write_records(self.node.source / "agreements", feeds.agreements)
        deals = [opportunity(customer + 1, self.today) for customer in range(customers)]
        write_records(self.node.source / "deals", deals)
        self.connect("feeds", stream_by="directory")
        self.connect("agreements", stream="marketplace_agreement")
        self.connect("deals", stream="opportunity")

    def check_totals(self, feeds: Feeds) -> None:
        check("usage", self.figure("revenue.usage_revenue"), feeds.used)
        check("invoices", self.figure("settlement.invoiced"), feeds.invoiced)
        check("violations", self.node.sql("SELECT rule FROM settlement_checks LIMIT 3"), [])

    def sign(self, customer: int, start: date) -> None:
        record = agreement(f"agmt-added-{customer}", customer, start, 100, self.today)
        write_records(self.node.source / "agreements", [record])
        self.run("agreements")

    def viewer(self) -> str:
        """Returns the token of a user with the preset finance."""
        admin, email = Site(self.node).user("bench", "admin"), "finance@bench.example"
        self.node.cli("user", "invite", email, "--preset", "finance", token=admin)
        return str(self.node.json("token", "create", "--user", email, token=admin)["secret"])

    def add_offers(self, feeds: Feeds, customers: int) -> None:
        """Adds the offer of each agreement, and one for each customer that is open or lost."""
        offers = [
            offer(f"offer-{n}", n, self.today - timedelta(n % 90), 5000)
            for n in range(1, customers + 1)
        ]
        for listed in feeds.agreements:
            name, buyer = listed["proposalSummary"]["offerId"], int(listed["acceptor"]["accountId"])
            released = date.fromisoformat(listed["startTime"][:10]) - timedelta(7)
            offers.append(
                offer(name, buyer, released, int(listed["estimatedCharges"]["agreementValue"]))
            )
        write_records(self.node.source / "offers", offers)
        self.connect("offers", stream="marketplace_offer")

    def time_reports(self, feeds: Feeds, customers: int, faults: list[str]) -> float:
        """Returns the median seconds for the slowest of a viewer's Home and menu of reports.

        Adds the blocks without an answer to `faults`.

        A page is sent once all of its blocks are drawn. A viewer's first load also traces the
        columns of the marts, which the node then keeps.
        """
        self.add_offers(feeds, customers)
        self.node.cli("pack", "load", "aws-outlook", "--pin", timeout=PATIENCE)
        web = Site(self.node).http(self.viewer())
        self.wait("an idle node", lambda: self.is_idle() and self.is_current())
        menu = re.findall(r'class="report" href="(.*?)"', web.get("/help").text)
        check("the first report", menu[:1], ["/reports/revenue"])
        seconds, rows = {}, []
        for path in [*menu, "/"]:
            times, cpu = [], self.cpu()
            for _ in range(LOADS):
                begun, reply = time.monotonic(), web.get(path)
                times.append(time.monotonic() - begun)
                check(path, reply.status, 200)
            faults += [f"{path}: {fault}" for fault in unanswered(reply.text)]
            seconds[path], cpu = statistics.median(times[1:]), (self.cpu() - cpu) / LOADS
            figures = [f"{figure:.2f}" for figure in (times[0], seconds[path], cpu)]
            rows.append([path, str(len(blocks(reply.text))), *figures])
        table(["page", "blocks", "first load", "later loads", "CPU seconds"], rows)
        return max(seconds.values())

    def one_agreement(self, customer: int) -> Cost:
        before = self.figure("revenue.mrr", self.today)
        return self.measure(
            lambda: self.sign(customer, self.today.replace(day=1)),
            lambda: self.figure("revenue.mrr", self.today) != before,
        )

    def one_day(self, feeds: Feeds) -> Cost:
        feeds.deliver_yesterday()
        return self.measure(
            lambda: self.run("feeds"), lambda: self.figure("revenue.usage_revenue") == feeds.used
        )

    def late_record(self, customer: int) -> Cost:
        closed = add_months(self.today, -1)
        self.node.cli("metric", "close", f"{closed:%Y-%m}", timeout=PATIENCE)
        self.wait("an idle node", self.is_idle)
        return self.measure(
            lambda: self.sign(customer, add_months(closed, -1)),
            lambda: self.node.sql("SELECT 1 FROM system.alerts WHERE kind = 'metric_restated'"),
        )

    def restart(self, ahead: int) -> Cost:
        def start_again() -> None:
            self.node.stop(60)
            self.node.env |= lake.clock(ahead)
            self.node.start()

        return self.measure(start_again, self.is_current)


def print_costs(costs: dict[str, Cost]) -> None:
    rows = [
        [step, f"{c.seconds:.1f}", f"{c.cpu:.2f}", f"{c.cpu / costs[FIRST].cpu:.2f}"]
        + [f"{c.scanned:,}", f"{c.written / 2**20:.2f}"]
        for step, c in costs.items()
    ]
    table(["", "seconds", "CPU seconds", "share", "rows scanned", "MiB written"], rows)


def steps(work: Path, args: argparse.Namespace, years: int, faults: list[str]) -> dict[str, Cost]:
    # The node starts at noon, so that midnight passes only in the last step.
    ahead = lake.until_noon()
    today = datetime.fromtimestamp(time.time() + ahead, UTC).date()
    node = lake.Node(work / f"{years}-years", binary=args.binary.resolve())
    node.env = lake.clock(ahead) | {"LAKEWRIGHT_VERIFY_PLANS": "0"}
    feeds = Feeds(node.source / "feeds", args.customers, years, today)
    say(f"{args.customers:,} customers, {years} years, {feeds.rows:,} rows in the feeds")
    with node:
        node.token, seller = node.tenant("bench"), Seller(node, today)
        costs = {
            FIRST: seller.measure(lambda: seller.load(feeds, args.customers), seller.is_current)
        }
        seller.check_totals(feeds)
        if args.reports:
            return {REPORT: Cost(seller.time_reports(feeds, args.customers, faults), 0, 0, 0)}
        signed = [seller.one_agreement(customer + 1) for customer in range(args.agreements)]
        typical = statistics.median_high(cost.seconds for cost in signed)
        costs[AGREEMENT] = next(cost for cost in signed if cost.seconds == typical)
        costs[DAY] = seller.one_day(feeds)
        seller.check_totals(feeds)
        costs[LATE] = seller.late_record(args.agreements + 1)
        costs[RESTART] = seller.restart(ahead)
        costs[NEXT_DAY] = seller.restart(ahead + 86_400)
        seller.check_totals(feeds)
        print_costs(costs)
        costs[REPORT] = Cost(seller.time_reports(feeds, args.customers, faults), 0, 0, 0)
    return costs


def targets(costs: dict[str, Cost]) -> list[Target]:
    shares = {AGREEMENT: 0.05, DAY: 0.15, NEXT_DAY: 0.2, RESTART: 0.05}
    return [
        at_most("seconds from Silver to MRR", costs[AGREEMENT].seconds, 1),
        at_most("seconds from a late record to its alert", costs[LATE].seconds, 5),
        *(
            at_most(f"CPU share of {step}", costs[step].cpu / costs[FIRST].cpu, limit)
            for step, limit in shares.items()
        ),
    ]


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--customers", type=int, default=1000)
    parser.add_argument("--years", type=int, default=3)
    parser.add_argument("--agreements", type=int, default=3, help="report the median of so many")
    parser.add_argument("--once", action="store_true", help="omit the longer history")
    parser.add_argument("--reports", action="store_true", help="only load the reports")
    parser.add_argument("--binary", type=Path, default=BINARY)
    args = parser.parse_args()
    faults: list[str] = []
    with tempfile.TemporaryDirectory(prefix="bench-seller-") as work:
        costs = steps(Path(work), args, args.years, faults)
        limits = [at_most("seconds for the slowest report", costs[REPORT].seconds, 1)]
        limits += [] if args.reports else targets(costs)
        if not (args.once or args.reports):
            longer = steps(Path(work), args, 4 * args.years, faults)
            for step in AGREEMENT, DAY:
                growth = longer[step].cpu / costs[step].cpu
                limits.append(at_most(f"CPU of {step}, with four times the history", growth, 1.5))
    for fault in faults:
        say(f"no answer in {fault}")
    hold_to([*limits, ("blocks without an answer", str(len(faults)), "0", not faults)])


if __name__ == "__main__":
    main()
