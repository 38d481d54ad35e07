"""The steps of signing in without a token."""

import dataclasses
import html
import os
import re
import subprocess
import urllib.parse
from pathlib import Path
from typing import Any

from console_site import Client, Reply, Site
from mock_provider import MockProvider

PASSWORD = "twelve or more: ü&+"


@dataclasses.dataclass
class Laptop:
    """The CLI of a user who has no token."""

    site: Site
    home: Path

    def start(self, *args: str) -> subprocess.Popen[str]:
        server = "http://" + self.site.node.addresses()["admin"]
        env = {"PATH": os.environ["PATH"], "HOME": str(self.home), "LAKEWRIGHT_SERVER": server}
        pipes = dict.fromkeys(("stdin", "stdout", "stderr"), subprocess.PIPE)
        return subprocess.Popen(
            [self.site.node.binary, *args], env=env, cwd=self.home, text=True, **pipes
        )

    def run(self, *args: str, typed: str = "", succeeds: bool = True) -> str:
        process = self.start(*args)
        output, errors = process.communicate(typed, timeout=120)
        assert (process.returncode == 0) == succeeds, errors
        return output if succeeds else errors


def invite(site: Site, token: str, email: str, *flags: str) -> str:
    return site.node.json("user", "invite", email, *flags, token=token)["url"].split("=")[1]


def accept(client: Client, code: str, password: str = PASSWORD) -> Reply:
    fields = {"invitation": code, "new_password": password, "repeated": password}
    return client.post("/login", {**fields, "next": "/find"})


def with_password(client: Client, email: str, password: str = PASSWORD, **fields: str) -> Reply:
    form = {"method": "password", "email": email, "password": password, "next": "/find"}
    return client.post("/login", form | fields)


def begin(client: Client, tenant: str, provider: MockProvider, **claims: Any) -> str:
    """Starts the code flow, and returns the address to which the provider would redirect."""
    reply = client.post("/login/sso", {"method": "sso", "tenant": tenant})
    assert reply.status == 200, reply.text
    url = html.unescape(re.findall(r'url=([^"]+)', reply.text)[0])
    query = dict(urllib.parse.parse_qsl(urllib.parse.urlsplit(url).query))
    provider.issue(**{"nonce": query["nonce"], **claims})
    return f"{query['redirect_uri']}?code=c&state={query['state']}"


def is_signed_in(client: Client) -> bool:
    return client.get("/find").path == "/find"
