"""A tenant whose customers are pushed to a streaming run."""

import json

import requests
from lake import wait_until
from rewrite_shop import CUSTOMERS, Record, Shop, others
from transactions.server import Server

ROWS = "SELECT email, spent, _version FROM customer ORDER BY 1"
REJECTED = {"id": "bad", "v": 1, "spent": "x"}


class Stream(Shop):
    def __init__(self, node: Server) -> None:
        super().__init__(node, CUSTOMERS)
        config = json.dumps({"stream": "customers", "poll_seconds": 0.1})
        node.cli("connector", "create", "--name", "hook", "--kind", "push", "--config", config)
        node.cli("run", "start", "hook", "--mode", "streaming")
        self.pushes = 0
        self.push(*others(0, 10))

    def push(self, *records: Record) -> None:
        """Pushes the records and a new row, and waits for that row."""
        self.pushes += 1
        url = f"http://{self.node.addresses()['admin']}/push/{self.tenant}/hook"
        headers = {"authorization": f"Bearer {self.token}"}
        body = [*records, *others(100 + self.pushes, 1)]
        requests.post(url, json=body, headers=headers, timeout=60).raise_for_status()
        query = f"SELECT 1 FROM customer WHERE spent = {100 + self.pushes}"
        wait_until("the rows arrive", lambda: self.node.sql(query))

    def objects(self) -> set[str]:
        tenant = self.node.sql("SELECT path FROM system.files")[0][0].split("/")[1]
        roots = ("bundles", "bronze", "silver", "system")
        keys = {key for root in roots for key in self.node.objects(f"{root}/{tenant}")}
        return {key for key in keys if "/_receipts/" not in key and "access_log" not in key}
