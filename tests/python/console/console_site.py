"""A node's console, reached with plain HTTP or with Chromium."""

import contextlib
import dataclasses
import email.message
import http.cookiejar
import importlib.resources
import os
import shutil
import ssl
import urllib.error
import urllib.parse
import urllib.request
from collections.abc import Callable, Iterator, Mapping
from typing import Any

from lake import ROOT, Node
from playwright.sync_api import Browser, ConsoleMessage, Dialog, Page, Route, sync_playwright

PAYLOAD = "\"'><script>alert(1)</script><img src=x onerror=alert(1)>"
ROLES = ("admin", "operator", "engineer", "analyst")
Visit = Callable[..., Page]


@dataclasses.dataclass
class Reply:
    status: int
    body: bytes
    url: str
    headers: email.message.Message

    @property
    def text(self) -> str:
        return self.body.decode(errors="replace")

    @property
    def path(self) -> str:
        return urllib.parse.urlsplit(self.url).path


class Client:
    """Keeps cookies and follows redirects."""

    def __init__(self, url: str, tls: ssl.SSLContext | None = None) -> None:
        self.url = url
        self.cookies = http.cookiejar.CookieJar()
        self.opener = urllib.request.build_opener(
            urllib.request.ProxyHandler({}),
            urllib.request.HTTPSHandler(context=tls),
            urllib.request.HTTPCookieProcessor(self.cookies),
        )

    def get(self, path: str, headers: Mapping[str, str] | None = None) -> Reply:
        return self._send(path, None, dict(headers or {}))

    def post(
        self,
        path: str,
        fields: Mapping[str, Any] | bytes = b"",
        headers: Mapping[str, str] | None = None,
    ) -> Reply:
        if not isinstance(fields, bytes):
            fields = urllib.parse.urlencode(fields, doseq=True).encode()
        return self._send(path, fields, {"Origin": self.url, **(headers or {})})

    def session(self) -> http.cookiejar.Cookie:
        (cookie,) = (c for c in self.cookies if "session" in c.name)
        return cookie

    def _send(self, path: str, body: bytes | None, headers: dict[str, str]) -> Reply:
        request = urllib.request.Request(self.url + path.removeprefix(self.url), body, headers)
        try:
            response = self.opener.open(request, timeout=120)
        except urllib.error.HTTPError as error:
            response = error
        with response:
            return Reply(response.status, response.read(), response.url, response.headers)


class Site:
    def __init__(self, node: Node) -> None:
        self.node = node
        self.url = "http://" + node.addresses()["console"]
        self.admin = (node.data / "admin.token").read_text().strip()

    def tenant(self, slug: str) -> str:
        """Creates a tenant and returns the token of a user with every role."""
        return self.node.tenant(slug, ROLES)

    def user(self, slug: str, *roles: str) -> str:
        """Returns a new token of the tenant's user with exactly these roles."""
        address = f"{'-'.join(roles)}@{slug}.example"
        flags = ["--tenant", slug, "--email", address, *(f"--role={role}" for role in roles)]
        self.node.cli("user", "create", *flags, token=self.admin, check=False)
        flags = ["--tenant", slug, "--user", address]
        return self.node.json("token", "create", *flags, token=self.admin)["secret"]

    def cli(self, token: str, *args: object) -> str:
        return self.node.cli(*map(str, args), token=token, timeout=600).stdout

    def http(self, token: str) -> Client:
        client = Client(self.url)
        reply = client.post("/login", {"token": token, "next": "/find"})
        assert (reply.status, reply.path) == (200, "/find"), reply.text
        return client


@contextlib.contextmanager
def chromium() -> Iterator[Browser]:
    program = shutil.which("chromium")
    assert program, "chromium is missing: run tests/tools/setup.sh test"
    flags = [
        "--disable-gpu",
        "--disable-quic",
        "--disable-background-networking",
        "--disable-component-update",
        "--disable-sync",
        "--no-proxy-server",
        "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1, EXCLUDE 127.0.0.2",
    ]
    with sync_playwright() as playwright:
        browser = playwright.chromium.launch(executable_path=program, args=flags)
        with contextlib.closing(browser):
            yield browser


@contextlib.contextmanager
def open_page(
    browser: Browser,
    site: Site,
    token: str | None,
    javascript: bool = True,
    provider: str | None = None,
    **options: Any,
) -> Iterator[Page]:
    """Opens a blank, signed-in tab. Fails on errors, alerts and requests to other hosts."""
    context = browser.new_context(base_url=site.url, java_script_enabled=javascript, **options)
    context.set_default_timeout(60_000)
    if token:
        cookie = site.http(token).session()
        context.add_cookies([{"name": cookie.name, "value": cookie.value, "url": site.url}])
    if os.environ.get("CONSOLE_ASSETS"):
        context.route("**/assets/*", _serve_from_tree)
    faults: list[str] = []
    requested: list[str] = []

    def on_message(message: ConsoleMessage) -> None:
        # Chromium also logs the status of pages that report a user's mistake.
        is_rejection = "responded with a status of 4" in message.text
        if not is_rejection or "/assets/" in message.location["url"]:
            if message.type in ("error", "warning"):
                faults.append(f"{message.location['url']}: {message.text}")

    def on_dialog(dialog: Dialog) -> None:
        if dialog.type != "confirm":
            faults.append(f"{dialog.type}: {dialog.message}")
        dialog.accept()

    context.on("console", on_message)
    context.on("dialog", on_dialog)
    context.on("weberror", lambda error: faults.append(str(error.error)))
    context.on("request", lambda request: requested.append(request.url))
    with contextlib.closing(context):
        yield context.new_page()
    allowed = (f"{site.url}/", f"{provider or site.url}/")
    faults += [url for url in requested if not url.startswith(allowed)]
    assert not faults, faults


def _serve_from_tree(route: Route) -> None:
    name = urllib.parse.urlsplit(route.request.url).path.rsplit("/", 1)[1]
    route.fulfill(path=ROOT / "node/console/assets" / name)


def axe(page: Page, *rules: str) -> list[str]:
    """Returns the serious and critical accessibility findings, of all rules by default."""
    if not page.evaluate("'axe' in window"):
        source = importlib.resources.files("axe_playwright_python") / "axe.min.js"
        page.evaluate(source.read_text() + ";0")
    options = {"resultTypes": ["violations"], "preload": False}
    if rules:
        options["runOnly"] = list(rules)
    violations = page.evaluate("async o => (await axe.run(o)).violations", options)
    return [
        f"{violation['id']}: {violation['nodes'][0]['html'][:200]}"
        for violation in violations
        if violation["impact"] in ("serious", "critical")
    ]
