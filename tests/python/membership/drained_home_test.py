"""A tenant's jobs run on one node, also while its home is drained."""

import http.server
import threading
import time
from contextlib import closing
from pathlib import Path

from lake import wait_until
from node_group import Group


def test_an_alert_arrives_once_while_a_node_is_drained(tmp_path: Path) -> None:
    deliveries: list[str] = []

    class SlowReceiver(http.server.BaseHTTPRequestHandler):
        def do_POST(self) -> None:
            deliveries.append(self.headers["webhook-id"])
            self.rfile.read(int(self.headers["content-length"]))
            # A second home would find the alert still undelivered.
            time.sleep(3)
            self.send_response(204)
            self.end_headers()

    receiver = http.server.ThreadingHTTPServer(("127.0.0.1", 0), SlowReceiver)
    threading.Thread(target=receiver.serve_forever, daemon=True).start()
    with receiver, closing(Group(tmp_path, "webhooks.allow_private=true")) as group:
        first, second = group.add(), group.add()
        token = first.tenant("acme")
        url = f"http://127.0.0.1:{receiver.server_port}/"
        first.cli("webhook", "create", "ops", url, token=token)
        # One of the two is the tenant's home.
        for number, drained in enumerate([first, second], 1):
            drained.cli("cluster", "drain", str(number))
            drained.cli("webhook", "test", "ops", token=token)
            wait_until(
                "the delivery",
                lambda n=number: first.json("webhook", "list", token=token)[0]["delivered"] >= n,
            )
            assert len(deliveries) == number
            drained.cli("cluster", "resume", str(number))
        receiver.shutdown()
