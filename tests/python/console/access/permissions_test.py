"""Every call and page declares a permission in permissions.yaml, and enforces it."""

import re
import uuid
from pathlib import Path

import grpc
import pytest
import yaml
from console_site import Client, Site
from reference import rust
from reference.pages.roles import permissions

DECLARED = yaml.safe_load(Path(__file__).with_name("permissions.yaml").read_text())
CALLS = {call: need for need, calls in DECLARED["calls"].items() for call in calls.split()}
PAGES = {page: need for need, pages in DECLARED["pages"].items() for page in pages}
ROLES = permissions()


@pytest.fixture(scope="module")
def tokens(site: Site) -> dict[str, str]:
    site.cli(
        site.tenant("roles"),
        "connector",
        "create",
        "--name=c",
        "--kind=push",
        '--config={"stream": "s"}',
    )
    return {role: site.user("roles", role) for role in ROLES}


def services() -> dict[str, str]:
    """Returns the service of each call."""
    proto = (rust.ROOT / "proto/v1/admin.proto").read_text()
    blocks = re.findall(r"^service (\w+) \{(.*?)^\}", proto, re.M | re.S)
    return {call: name for name, body in blocks for call in re.findall(r"^ +rpc (\w+)", body, re.M)}


def permits(role: str, need: str) -> bool:
    return set(need.split()) <= ROLES[role] | {"user", "public"}


def test_every_call_and_page_is_declared() -> None:
    assert set(services()) == set(CALLS)
    source = "".join(map(rust.source, rust.files("node/console")))
    routes = re.findall(r'\.route\(\s*"([^"]+)",((?:\s*\.?\w+\([\w:]+\))+)', source)
    assert len(routes) == source.count(".route(")
    pages = {
        f"{verb.upper()} {path}" for path, rest in routes for verb in re.findall(r"(\w+)\(", rest)
    }
    assert pages == {page.partition("?")[0] for page in PAGES}


def test_calls_enforce_their_permissions(site: Site, tokens: dict[str, str]) -> None:
    address, wrong = site.node.addresses()["admin"], {}
    with grpc.insecure_channel(address, [("grpc.enable_http_proxy", 0)]) as channel:

        def status(path: str, token: str) -> str:
            request = bytes.fromhex(DECLARED["requests"].get(path.split("/")[-1], ""))
            try:
                list(
                    channel.unary_stream(path)(request, 120, [("authorization", f"Bearer {token}")])
                )
            except grpc.RpcError as error:
                return error.code().name
            return "OK"

        for call, service in services().items():
            path, need = f"/lakewright.admin.v1.{service}/{call}", CALLS[call]
            if need == "public":
                continue
            assert status(path, "none") == "UNAUTHENTICATED", call
            for role, token in tokens.items():
                if ((code := status(path, token)) == "PERMISSION_DENIED") == permits(role, need):
                    wrong[call, role] = code
    assert not wrong, str(wrong)


def test_pages_enforce_their_permissions(site: Site, tokens: dict[str, str]) -> None:
    clients, wrong = {role: site.http(token) for role, token in tokens.items()}, {}
    for page, need in PAGES.items():
        link = (
            page.replace("nodes/{id}", "nodes/1").replace("{slug}", "roles").replace("{name}", "c")
        )
        method, link = re.sub(r"\{\w+\}", str(uuid.uuid4()), link).split()
        headers = {"Content-Type": "multipart/form-data; boundary=x"} if link == "/load" else {}
        for role, client in {"": Client(site.url), **clients}.items():
            if need == "public" or role and method == "POST" and permits(role, need):
                continue
            reply = (
                client.get(link)
                if method == "GET"
                else client.post(link, link.partition("?")[2].encode(), headers)
            )
            if not role:
                assert reply.path == "/login", page
            elif (reply.status == 403) == permits(role, need):
                wrong[page, role] = reply.status
    assert not wrong, str(wrong)
