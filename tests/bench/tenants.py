"""Thousands of idle tenants on one node, each with a user, a token and a connector: what they cost while nothing happens.

  tenants.py [--tenants 10000] [--binary PATH]   fails above 20 KiB of memory a tenant or 1% of a core
  tenants.py --plan [--tenants 100]              times the plan of an unchanged fleet, and of one ten times as large;
                                                 fails above 10 s for each 100 tenants, or above 12 times as long
"""
import argparse, json, pathlib, shutil, sys, tempfile, time

from lakewright import BINARY, lake
from measure import cpu_seconds, memory_mib
from admin_api.client import Api
from fleet.shops import Shops, account, states

KIB, CORE = 20, 1.0
PLAN_SECONDS_PER_TENANT, PLAN_GROWTH = 0.1, 12


def calm(pid, seconds):
    """Share of a core that the process takes when it has come to rest: the least of some spans."""
    least = 100.0
    for _ in range(6):
        before = cpu_seconds(pid)
        time.sleep(seconds)  # a span of time is what is measured
        least = min(least, (cpu_seconds(pid) - before) / seconds * 100)
    return least


def time_plan(node: lake.Node, shops: Shops) -> tuple[float, float]:
    """Applies a fleet, and returns the least elapsed time and node CPU time of three plans."""
    shops.apply(check=True, timeout=7200)
    file, runs = shops.commit(), []
    for _ in range(3):
        begun, cpu = time.monotonic(), cpu_seconds(node.process.pid)
        done = node.cli("apply", file, "--dry-run", token=shops.deployer, timeout=3600)
        runs.append((time.monotonic() - begun, cpu_seconds(node.process.pid) - cpu))
        assert set(states(done)) == {"unchanged"}
    seconds, cpu = (min(values) for values in zip(*runs))
    print(f"  {len(shops.tenants):5,} unchanged tenants {seconds:6.2f} s, {cpu:6.2f} s of CPU", flush=True)
    return seconds, cpu


def plans(node: lake.Node, tenants: int) -> None:
    """Each tenant has a pack with a mart and a metric, a connector and a user."""
    shops = Shops(node, account(node, "system", "deployer"), *["1"] * (10 * tenants))
    everyone = {slug: {"variables": tenant["variables"]} for slug, tenant in shops.tenants.items()}
    shops.tenants = dict(list(everyone.items())[:tenants])
    seconds, cpu = time_plan(node, shops)
    shops.tenants = everyone
    larger_seconds, larger_cpu = time_plan(node, shops)
    growth = larger_seconds / seconds
    print(f"  {growth:.1f} times as long (limit {PLAN_GROWTH}), {larger_cpu / cpu:.1f} times the CPU")
    if seconds > PLAN_SECONDS_PER_TENANT * tenants or growth > PLAN_GROWTH:
        sys.exit("bench: over the limit")


def main():
    options = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    options.add_argument("--tenants", type=int)
    options.add_argument("--plan", action="store_true")
    options.add_argument("--binary", type=pathlib.Path, default=BINARY)
    options = options.parse_args()
    options.tenants = options.tenants or (100 if options.plan else 10_000)
    if not options.binary.exists():
        sys.exit(f"bench: {options.binary} is missing; build it: cargo build --release -p lakewright-node")
    directory = pathlib.Path(tempfile.mkdtemp(prefix="lakewright-tenants-"))
    node = lake.Node(directory, binary=options.binary)
    try:
        node.start()
        if options.plan:
            return plans(node, options.tenants)
        node.setup()
        pid, admin_token = node.process.pid, (node.data / "admin.token").read_text().strip()
        admin = Api(node, admin_token)
        config = json.dumps({"url": str(node.source), "stream": "opportunity"})

        def make(first, last):
            for i in range(first, last):
                slug = f"t{i}"
                admin.token = admin_token
                admin("CreateTenant", slug=slug)
                admin("CreateUser", tenant=slug, email=f"op@{slug}.example", roles=["ROLE_OPERATOR"])
                admin.token = admin("CreateToken", tenant=slug, user=f"op@{slug}.example", name="bench")["secret"]
                admin("CreateConnector", name="files", kind="CONNECTOR_KIND_FILES", config_json=config)
        # The first ones fill caches of a fixed size, which are no tenant's.
        warm = options.tenants // 10
        make(0, warm)
        calm(pid, 2)
        before, begun = memory_mib(pid, "VmRSS"), time.monotonic()
        make(warm, options.tenants)
        print(f"{options.tenants:,} tenants, each with a user, a token and a connector ({time.monotonic() - begun:.0f} s)")
        cpu, after = calm(pid, 10), memory_mib(pid, "VmRSS")
        each = (after - before) * 1024 / (options.tenants - warm)
        print(f"  memory of the node {after:7.0f} MiB, {each:.1f} KiB a tenant (limit {KIB})")
        print(f"  CPU at rest        {cpu:7.2f} % of a core (limit {CORE})")
        if each > KIB or cpu > CORE:
            sys.exit("bench: over the limit")
    finally:
        if node.process:
            node.kill()
        shutil.rmtree(directory, ignore_errors=True)


if __name__ == "__main__":
    main()
