"""A tenant whose tables are registered in a Glue emulator."""

import contextlib
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import servers
from lake import wait_until
from pyiceberg.catalog.glue import GlueCatalog
from stores import KEY, SECRET

from .clients import Tenant, running, values
from .glue_proxy import GlueProxy, Json

SILVER = "lakewright_acme__eu_silver"
GLUE_KEYS = [f"glue.access_key_id={KEY}", f"glue.secret_access_key={SECRET}"]


class GlueLake:
    def __init__(self, tenant: Tenant, proxy: GlueProxy) -> None:
        self.tenant, self.proxy = tenant, proxy
        self.glue = servers.client("glue", proxy.upstream)

    def table(self, name: str, database: str = SILVER) -> Json | None:
        try:
            return self.glue.get_table(DatabaseName=database, Name=name)["Table"]
        except self.glue.exceptions.EntityNotFoundException:
            return None

    def databases(self) -> set[str]:
        names = (database["Name"] for database in self.glue.get_databases()["DatabaseList"])
        return {name for name in names if name.startswith("lakewright_acme__eu_")}

    def edit(self, name: str, **parameters: str) -> None:
        """Changes a table's parameters as another writer."""
        table = self.table(name)
        table["Parameters"] |= parameters
        kept = ("Name", "TableType", "StorageDescriptor", "Parameters")
        self.glue.update_table(DatabaseName=SILVER, TableInput={key: table[key] for key in kept})

    def expect(self, name: str, expected: list[Any]) -> None:
        """Waits until pyiceberg reads these values of column `n` through Glue."""
        s3 = {"s3.endpoint": self.proxy.upstream, "s3.region": "us-east-1"}
        keys = {"s3.access-key-id": KEY, "s3.secret-access-key": SECRET}
        catalog = GlueCatalog("glue", client=self.glue, **s3, **keys)
        wait_until(f"{name} is registered", lambda: self.table(name), 60)
        wait_until(
            f"{name} has {expected}",
            lambda: values(catalog.load_table((SILVER, name))) == expected,
            60,
        )

    def set(self, name: str, n: int) -> None:
        """Replaces a table's only row and waits for it to appear in Glue."""
        self.tenant.load(name, "id,n", f"1,{n}")
        self.expect(name, [n])

    def expect_alert(self, kind: str) -> str:
        query = f"SELECT message FROM system.alerts WHERE kind = '{kind}'"
        return wait_until(kind, lambda: self.tenant.sql(query), 60)[0][0]

    def expect_error(self, text: str) -> None:
        query = f"SELECT 1 FROM system.iceberg_tables WHERE error LIKE '%{text}%'"
        wait_until(text, lambda: self.tenant.sql(query), 60)


@contextlib.contextmanager
def glue_lake(directory: Path, upstream: str, *settings: str) -> Iterator[GlueLake]:
    with (
        GlueProxy(upstream) as proxy,
        running(directory, "glue.enabled=true", f"glue.endpoint={proxy.url}", *settings) as node,
    ):
        lake = GlueLake(Tenant.create(node, "acme-eu"), proxy)
        try:
            yield lake
            assert proxy.invalid == []
        finally:
            proxy.shutdown()
            for name in lake.databases():
                lake.glue.delete_database(Name=name)
