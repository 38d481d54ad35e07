"""Roles, secret references, KMS, the proxy, private CAs and each tenant's private addresses."""

import hmac
import json
import os
import ssl
import subprocess
import sys
import uuid
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
import requests
import servers
from embeddings import Meanings
from lake import BINARY, ROOT, Node, wait_until
from notes import by_model, installed
from stores import KEY, SECRET, Moto

from outbound.company import Account, Proxy, Rds, issue_certificates, running, server_tls

sys.path.insert(0, str(ROOT / "tests" / "standin"))
import hubspot

NODE_ROLE = "arn:aws:iam::123456789012:role/lake-reader"
TAP = """#!/usr/bin/env python3
import json, sys, urllib.request
if "--discover" in sys.argv:
    urllib.request.urlopen(json.load(open("config.json"))["url"])
    print(json.dumps({"streams": [{"tap_stream_id": "a", "stream": "a", "schema": {}}]}))
"""


def lakewright(*args: object, **env: str) -> subprocess.CompletedProcess[str]:
    command = [BINARY, *map(str, args)]
    return subprocess.run(
        command, env=os.environ | env, capture_output=True, text=True, check=False
    )


@pytest.fixture(scope="module", autouse=True)
def without_ambient_proxy() -> Iterator[None]:
    with pytest.MonkeyPatch.context() as patch:
        for name in [name for name in os.environ if name.lower().endswith("_proxy")]:
            patch.delenv(name)
        yield


@pytest.fixture(scope="module")
def certs(tmp_path_factory: pytest.TempPathFactory) -> Path:
    return issue_certificates(tmp_path_factory.mktemp("ca") / "certs")


@pytest.fixture(scope="module")
def tls(certs: Path) -> ssl.SSLContext:
    return server_tls(certs)


@pytest.fixture(scope="module")
def account(moto: Moto, tls: ssl.SSLContext) -> Iterator[Account]:
    with running(Account(moto.port, tls)) as server:
        yield server


@pytest.fixture(scope="module")
def proxy() -> Iterator[Proxy]:
    with running(Proxy()) as server:
        yield server


@pytest.fixture(scope="module")
def vault(sqs: str) -> Any:
    return servers.client("secretsmanager", sqs)


def company_node(folder: Path, account: Account, *settings: str, **env: str) -> Node:
    """Returns a node whose default AWS endpoints are those of the mock account."""
    node = Node(folder, ["ingest.silver_commit_interval=200ms", *settings])
    node.env = {
        "AWS_ACCESS_KEY_ID": "NODE",
        "AWS_SECRET_ACCESS_KEY": SECRET,
        "AWS_EC2_METADATA_DISABLED": "true",
        "AWS_ENDPOINT_URL": account.url,
        **env,
    }
    return node


def lake_settings(account: Account, prefix: str) -> list[str]:
    keys = [f"storage.access_key_id={KEY}", f"storage.secret_access_key={SECRET}"]
    return [f"storage.url=s3://lake/{prefix}", f"storage.endpoint={account.url}", *keys]


@pytest.fixture(scope="module")
def node(
    tmp_path_factory: pytest.TempPathFactory, account: Account, proxy: Proxy, certs: Path
) -> Iterator[Node]:
    folder, embeddings = tmp_path_factory.mktemp("company"), Meanings()
    (folder / "tap-web").write_text(TAP)
    (folder / "tap-web").chmod(0o755)
    settings = [
        *lake_settings(account, "company"),
        *embeddings.settings,
        "storage.kms_key_id=alias/lake",
        f"iceberg_rest.role_arn={NODE_ROLE}",
        f"network.proxy={proxy.url}",
        f"network.ca={certs / 'ca.pem'}",
        "network.private_addresses=acme=127.0.0.1,localhost,globex=127.0.1.0/24",
        "sources.private_endpoints=false",
        "sources.own_credentials=true",
        f"sources.taps={folder / 'tap-web'}",
    ]
    with company_node(folder, account, *settings) as node:
        installed(node, folder / "notes", by_model())
        yield node
    embeddings.shutdown()


def new_role(node: Node, account: Account) -> dict[str, str]:
    """Returns the settings of a new role that trusts the node on behalf of its current tenant."""
    arn = f"arn:aws:iam::123456789012:role/{uuid.uuid4()}"
    account.external_ids[arn] = f"lakewright-{node.json('tenant', 'show', 'acme')['id']}"
    return {"role_arn": arn, "external_id": account.external_ids[arn]}


@pytest.fixture
def role(node: Node, account: Account) -> dict[str, str]:
    return new_role(node, account)


def reference(name: str, role: dict[str, str], **more: str) -> dict[str, Any]:
    return {"secrets_manager": {"secret_id": name, "region": "us-east-1", **role, **more}}


def refusal(
    node: Node, name: str, kind: str, config: dict[str, Any], token: str | None = None
) -> str:
    """Creates and tests a connector. Returns the error, or an empty string."""
    create = ["create", "--name", name, "--kind", kind, "--config", json.dumps(config)]
    for command in (create, ["test", name]):
        done = node.cli("connector", *command, check=False, token=token)
        if done.returncode:
            return done.stdout + done.stderr
    return ""


def ingest(node: Node, connector: str) -> None:
    pack = node.dir / connector
    pack.mkdir()
    inferred = node.cli("pack", "infer", "--connector", connector, as_json=False)
    (pack / "entities.yaml").write_text(inferred.stdout)
    node.cli("pack", "load", str(pack), "--pin")
    node.cli("run", "start", connector, "--follow")


def create_sink(node: Node, name: str, kind: str, url: str, secret: dict[str, Any]) -> None:
    (file := node.dir / "secret.json").write_text(json.dumps(secret))
    target = ["--index", "note_text", "--target", name, "--kind", kind, "--url", url]
    node.cli("sink", "create", name, *target, "--secret-file", str(file))


def published(database: servers.Database, table: str) -> tuple[str, Any]:
    url, connection = database.create()
    connection.execute(f"CREATE TABLE {table} (id int PRIMARY KEY); INSERT INTO {table} VALUES (1)")
    connection.execute(f"CREATE PUBLICATION lakewright FOR TABLE {table}")
    return url, connection


def test_a_bucket_is_read_as_the_role(
    node: Node, account: Account, role: dict[str, str], sqs: str
) -> None:
    servers.client("s3", sqs).put_object(
        Bucket="lake", Key="by-role/a.csv", Body=b"id,n\n1,5\n2,7\n"
    )
    config = {"url": "s3://lake/by-role", "stream": "feed", **role}
    assert not refusal(node, "feed", "files", config)
    ingest(node, "feed")
    assert node.sql("SELECT sum(n) FROM feed") == [(12,)]
    assert account.callers("s3", "by-role") == {role["role_arn"]}
    assert "external_id: must be" in refusal(node, "a", "files", config | {"external_id": "other"})
    assert "needs an s3://" in refusal(node, "a", "files", config | {"url": str(node.source)})
    del account.external_ids[role["role_arn"]]
    assert "cannot assume role" in refusal(node, "untrusted", "files", config)
    assert account.callers("s3", "by-role") == {role["role_arn"]}


def test_a_session_is_reused_until_it_nears_its_end(
    node: Node, account: Account, role: dict[str, str]
) -> None:
    def is_reused() -> bool:
        count = len(account.calls)

        def tokens() -> list[str]:
            calls = [call for call in account.calls[count:] if "polled" in call.path]
            return [call.headers["x-amz-security-token"] for call in calls]

        wait_until("the bucket is polled", lambda: len(tokens()) >= 5, 60)
        return len(set(tokens()[-2:])) == 1

    account.session_seconds = 60
    config = {"url": "s3://lake/polled", "stream": "notes", "poll_ms": 100, **role}
    assert not refusal(node, "polled", "files", config)
    node.cli("run", "start", "polled", "--mode", "streaming")
    assert not is_reused()
    account.session_seconds = 3600
    assert is_reused()
    node.cli("connector", "pause", "polled")


def test_rds_and_opensearch_accept_the_role(
    node: Node,
    account: Account,
    role: dict[str, str],
    tls: ssl.SSLContext,
    database: servers.Database,
) -> None:
    url, connection = published(database, "by_iam")
    with connection, running(Rds(account, tls, database.port)) as rds:
        url = url.replace(f"127.0.0.1:{database.port}", rds.address) + "?sslmode=verify-full"
        identity = {"region": "eu-west-1", **role}
        assert not refusal(node, "rds", "postgres", {"url": url, **identity})
        ingest(node, "rds")
        assert node.sql("SELECT id FROM by_iam") == [(1,)]
        assert rds.roles == {role["role_arn"]}
        rds.roles.clear()
        create_sink(node, "rds", "pgvector", url, identity)
        assert rds.roles == {role["role_arn"]}
    create_sink(node, "domain", "opensearch", account.url, identity)
    assert account.callers("es") == {role["role_arn"]}


def test_a_stream_follows_a_rotated_password(
    node: Node, account: Account, role: dict[str, str], vault: Any, database: servers.Database
) -> None:
    url, connection = published(database, "rotated")
    url = url.replace("postgres@", "guarded@")
    vault.create_secret(Name="shop", SecretString='{"password": "sesame-open"}')
    password = reference("shop", role, key="password")
    assert not refusal(node, "shop", "postgres", {"url": url, "password": password})
    create_sink(node, "shop", "pgvector", url, password)
    node.cli(
        "connector", "update", "shop", "--config", json.dumps({"url": url, "poll_seconds": 0.2})
    )
    ingest(node, "shop")
    node.cli("run", "start", "shop", "--mode", "streaming")
    sessions = "FROM pg_stat_activity WHERE usename = 'guarded' AND datname = current_database()"

    def replicate(key: int) -> None:
        connection.execute("INSERT INTO rotated VALUES (%s)", [key])
        wait_until(
            "the row arrives", lambda: node.sql("SELECT count(*) FROM rotated") == [(key,)], 90
        )

    def reads() -> int:
        return sum(call.service == "secretsmanager" for call in account.calls)

    replicate(2)
    try:
        account.outages.add("secretsmanager")
        before = reads()
        vault.put_secret_value(SecretId="shop", SecretString='{"password": "sesame-new"}')
        connection.execute("ALTER USER guarded PASSWORD 'sesame-new'")
        connection.execute(f"SELECT pg_terminate_backend(pid) {sessions}")
        wait_until("the node tries to read the secret", lambda: reads() > before + 1, 60)
        account.outages.clear()
        replicate(3)
    finally:
        account.outages.clear()
        connection.execute("ALTER USER guarded PASSWORD 'sesame-open'")
    node.cli("connector", "pause", "shop")
    assert "sesame-" not in node.logged() + node.cli("connector", "show", "shop").stdout


def test_references_never_use_the_nodes_rights(
    node: Node, account: Account, role: dict[str, str], vault: Any
) -> None:
    vault.create_secret(Name="guarded", SecretString='{"a": "sesame-open"}')
    account.external_ids[NODE_ROLE] = role["external_id"]
    other = node.tenant("initech")
    assert not refusal(node, "own", "push", {"secret": reference("guarded", role)})
    for secret, token, expected in [
        (reference("guarded", {}), None, "never read with the node's own credentials"),
        (reference("guarded", role | {"role_arn": NODE_ROLE}), None, "belongs to the node"),
        (reference("guarded", role), other, "external_id: must be"),
        (reference("guarded", role, key="b"), None, "has no key"),
        (reference("guarded", role, stage="x"), None, "stage: unknown setting"),
        (reference("missing", role), None, "ResourceNotFoundException"),
    ]:
        error = refusal(node, "refused", "push", {"secret": secret}, token)
        assert expected in error and "sesame" not in error
    assert not account.callers("secretsmanager") & {"NODE", KEY, NODE_ROLE}


def test_a_push_is_signed_with_the_referenced_value(
    node: Node, role: dict[str, str], vault: Any
) -> None:
    def status(key: str) -> int:
        headers = {"x-signature": hmac.new(key.encode(), b"{}", "sha256").hexdigest()}
        url = f"http://{node.addresses()['admin']}/push/acme/hook"
        return requests.post(url, b"{}", headers=headers, timeout=60).status_code

    vault.create_secret(Name="hook", SecretString="the-first-secret")
    text = json.dumps(reference("hook", role))
    assert not refusal(node, "hook", "push", {"secret": text, "signature_header": "x-signature"})
    assert (status("the-first-secret"), status(text)) == (200, 401)
    vault.put_secret_value(SecretId="hook", SecretString="the-second-secret")
    wait_until("the new secret is accepted", lambda: status("the-second-secret") == 200, 60)
    assert status("the-first-secret") == 401


def test_every_client_uses_the_proxy_and_the_ca(
    node: Node, account: Account, proxy: Proxy, role: dict[str, str], vault: Any, sqs: str
) -> None:
    named = account.url.replace("127.0.0.1", "localhost")
    servers.client("sqs", sqs).create_queue(QueueName="proxied")
    vault.create_secret(Name="tap", SecretString=json.dumps({"url": f"{named}/tap"}))
    for kind, config in {
        "sqs": {"queue_url": f"{named}/123456789012/proxied", "sts_endpoint_url": named, **role},
        "files": {"url": "s3://lake/named", "endpoint": named, **role},
        "sitemap": {"url": f"{account.url}/sitemap.xml"},
        "singer": {"tap": "tap-web", "config": reference("tap", role, endpoint_url=named)},
    }.items():
        assert not refusal(node, kind, kind, config)
    plain = f"http://localhost:{account.server_port}/plain"
    for name, url in (("secure", f"{named}/alerts"), ("plain", plain)):
        node.cli("webhook", "create", name, url)
        node.cli("webhook", "test", name)
    wait_until(
        "both alerts arrive", lambda: account.callers("", "/alerts") and plain in proxy.targets, 60
    )
    assert account.callers("", "/tap") and account.callers("sqs") == {role["role_arn"]}
    assert [c.path for c in account.calls if not c.is_proxied] == []
    hosts = {call.headers["host"] for call in account.calls if call.service == "sqs"}
    assert hosts == {named.removeprefix("https://")}
    assert "pass%40word" not in node.logged()


def test_the_lake_is_written_with_the_kms_key(node: Node, account: Account) -> None:
    puts = [c for c in account.calls if c.method == "PUT" and c.path.startswith("/lake/company/")]
    assert {c.headers["x-amz-server-side-encryption-aws-kms-key-id"] for c in puts} == {
        "alias/lake"
    }


@pytest.mark.parametrize("tenant", ["globex", "unlisted"])
def test_another_tenant_cannot_use_the_listed_hosts(
    node: Node, account: Account, database: servers.Database, tenant: str
) -> None:
    token, keys = node.tenant(tenant), {"access_key_id": "OTHER", "secret_access_key": SECRET}
    for number, host in enumerate(("127.0.0.1", "localhost")):
        url = f"https://{host}:{account.server_port}"
        for kind, config in {
            "sitemap": {"url": f"{url}/forbidden"},
            "sqs": {"queue_url": f"{url}/1/forbidden", **keys},
            "files": {"url": "s3://lake/forbidden", "endpoint": url, **keys},
            "push": {"secret": reference("forbidden", keys, endpoint_url=url)},
            "postgres": {"url": f"postgresql://postgres@{host}:{database.port}/postgres"},
        }.items():
            assert "private address" in refusal(node, f"{kind}{number}", kind, config, token), kind
    assert node.cli("webhook", "create", "a", account.url, token=token, check=False).returncode
    node.cli("webhook", "create", "named", f"{url}/forbidden", token=token)
    node.cli("webhook", "test", "named", token=token, check=False)
    wait_until(
        "the delivery is refused",
        lambda: "private address" in node.cli("webhook", "list", token=token).stdout,
        60,
    )
    assert not [c for c in account.calls if c.caller == "OTHER" or "forbidden" in c.path]


def test_variables_apply_to_the_lake_and_to_references(
    tmp_path: Path, moto: Moto, tls: ssl.SSLContext, certs: Path, proxy: Proxy, vault: Any
) -> None:
    vault.create_secret(Name="hubspot", SecretString=hubspot.TOKEN)
    env = {
        "SSL_CERT_FILE": str(certs / "ca.pem"),
        "ALL_PROXY": proxy.url,
        "NO_PROXY": "127.0.0.0/8",
        "AWS_SERVER_SIDE_ENCRYPTION": "aws:kms",
    }
    with (
        hubspot.HubSpot() as crm,
        running(Account(moto.port, tls)) as account,
        company_node(tmp_path, account, *lake_settings(account, "variables"), **env) as node,
    ):
        node.token = node.tenant("acme")
        role = new_role(node, account)
        configs = {
            "files": {"url": "s3://lake/feed", **role},
            "hubspot": {
                "url": crm.address,
                "access_token": reference("hubspot", role),
                "objects": ["companies"],
            },
        }
        for kind, config in configs.items():
            assert not refusal(node, kind, kind, config)
        assert not any(call.is_proxied for call in account.calls)
        puts = [call for call in account.calls if call.method == "PUT"]
        assert {call.headers["x-amz-server-side-encryption"] for call in puts} == {"aws:kms"}


def test_the_cli_uses_the_system_roots_and_the_proxy(tmp_path: Path, certs: Path) -> None:
    settings = [f"tls.cert={certs / 'node-1.pem'}", f"tls.key={certs / 'node-1.key'}"]
    with Node(tmp_path, settings) as node, running(Proxy()) as proxy:
        local = node.addresses()["admin"]
        remote = local.replace("127.0.0.1", "node.invalid")
        command = ["tenant", "list", "--data-dir", node.data, "--server"]
        assert "--ca" in lakewright(*command, f"https://{local}").stderr
        env = {"SSL_CERT_FILE": str(certs / "ca.pem"), "HTTPS_PROXY": proxy.url}
        for address in (f"https://{local}", f"https://{remote}", remote):
            done = lakewright(*command, address, **env)
            assert done.returncode == 0, done.stderr
        assert set(proxy.targets) == {remote}


def test_invalid_settings_are_named(certs: Path) -> None:
    for setting in (
        "network.proxy=socks5://user:sesame@localhost:1",
        "network.no_proxy=localhost:80",
        f"network.ca={certs / 'node-1.key'}",
        "network.private_addresses=127.0.0.1",
        "network.private_addresses=acme=127.0.0.1:5432",
        "storage.kms_key_id=alias/lake",
    ):
        done = lakewright("check-config", "--set", setting)
        output = done.stdout + done.stderr
        assert done.returncode and setting.split("=")[0] in output and "sesame" not in output
