"""A small pack that converts currencies, and a mock of the European Central Bank."""

import html
import threading
from decimal import Decimal
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

from console.console_site import Client, Reply, Site
from lake import Node

PACK = {
    "entities.yaml": "pack: office\nrates: {USD: [{from: '2000-01-01', rate: 1}]}",
    "marts.yaml": "marts: [{name: sales, description: Sales, sql: sales.sql, days: latest,"
    " debounce_seconds: 0.1}]",
    "sales.sql": """SELECT shop, day, s.currency, amount, rate::decimal(18, 8) AS rate FROM sale s
        LEFT JOIN system.rates r
        ON r.currency = s.currency AND day >= valid_from AND day < valid_to""",
    "metrics.yaml": """
models:
  - name: sold
    table: sales
    time: day
    dimensions: [shop]
    unconverted:
      currency: currency
      amounts: {amount*rate: CASE WHEN rate IS NULL THEN amount END}
metrics:
  - {name: total, expression: SUM(amount * rate) WHERE amount > 0}
  - {name: latest, expression: SUM(amount * rate), at: last}
""",
}
SALES = """id,shop,day,currency,amount
1,a,2026-01-10,USD,10
2,a,2026-01-10,EUR,100
3,b,2026-02-10,EUR,200
4,b,2026-02-10,GBP,1000
5,b,2026-02-11,GBP,-5
"""


class Bank(ThreadingHTTPServer):
    def __init__(self) -> None:
        # Units per euro, by day and currency.
        self.days: dict[str, dict[str, str]] = {}
        self.requests, self.is_truncated = 0, False
        super().__init__(("127.0.0.1", 0), History)
        self.setting = f"network.ecb_url=http://127.0.0.1:{self.server_port}/eurofxref-hist.xml"
        threading.Thread(target=self.serve_forever, daemon=True).start()


class History(BaseHTTPRequestHandler):
    server: Bank

    def do_GET(self) -> None:
        self.server.requests += 1
        xml = '<?xml version="1.0"?><gesmes:Envelope xmlns:gesmes="urn:gesmes"><Cube>'
        for day, quotes in sorted(self.server.days.items(), reverse=True):
            cubes = "".join(f'<Cube currency="{c}" rate="{rate}"/>' for c, rate in quotes.items())
            xml += f"<Cube time='{day}'>{cubes}</Cube>\n"
        xml += "" if self.server.is_truncated else "</Cube></gesmes:Envelope>"
        self.send_response(200)
        self.end_headers()
        self.wfile.write(xml.encode())


def refusal(reply: Reply) -> str:
    return html.unescape(reply.text) if reply.status != 200 else ""


class Office:
    def __init__(self, node: Node) -> None:
        self.node, self.pack = node, node.dir / "office"
        node.token = Site(node).tenant("acme")
        (node.source / "sale.csv").write_text(SALES)
        node.cli("load", str(node.source / "sale.csv"), "--key", "id")
        self.pack.mkdir()
        for name, text in PACK.items():
            (self.pack / name).write_text(text)
        self.pin()

    def pin(self, *flags: str) -> None:
        self.node.cli("pack", "load", str(self.pack), "--pin", *flags)

    def console(self) -> Client:
        return Site(self.node).http(self.node.token)

    def submit(self, action: str, currency: str, start: str = "", rate: str = "") -> str:
        """Returns the page of an error, if there is one."""
        fields = {"action": action, "currency": currency, "from": start, "rate": rate}
        return refusal(self.console().post("/rates", fields))

    def upload(self, text: str) -> str:
        part = 'Content-Disposition: form-data; name="file"; filename="r.csv"'
        body = f"--x\r\n{part}\r\n\r\n{text}\r\n--x--".encode()
        headers = {"Content-Type": "multipart/form-data; boundary=x"}
        return refusal(self.console().post("/rates/upload", body, headers))

    def rates(self, currency: str) -> dict[str, float]:
        query = f"SELECT valid_from, rate FROM system.rates WHERE currency = '{currency}'"
        return {str(day): float(rate) for day, rate in self.node.sql(query)}

    def totals(self, where: str = "true") -> dict[str, Decimal]:
        """Returns the total in USD or, if that is unknown, its parts by currency."""
        self.node.cli("mart", "rebuild", "sales")
        [(total,)] = self.node.sql(f"SELECT MEASURE(total) FROM metrics.sold WHERE {where}")
        rows = self.node.sql(
            "SELECT currency, MEASURE(total), MEASURE(total__converted) "
            f"FROM metrics.sold__unconverted WHERE {where} GROUP BY 1"
        )
        converted = sum(amount or 0 for _, _, amount in rows)
        unconverted = {currency: amount for currency, amount, _ in rows if amount}
        assert total == (None if unconverted else converted)
        return {"USD": converted} | unconverted
