"""The REST catalog with a store that enforces session policies, in a cluster, and over TLS."""

import base64
import json
from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path
from typing import Any

import boto3
import pytest
from botocore.exceptions import ClientError
from cluster import Cluster
from pyiceberg.catalog.rest import RestCatalog
from stores import KEY, SECRET, Seaweed

from .clients import FAST, VEND, Tenant, running, values

ROLE = "arn:aws:iam::111111111111:role/reader"
DEALS = "namespaces/silver/tables/deals"


def allow(**statement: Any) -> dict[str, Any]:
    return {"Version": "2012-10-17", "Statement": [{"Effect": "Allow", **statement}]}


class SeaweedWithSts(Seaweed):
    """The role may do anything, so only the session policy restricts vended credentials."""

    def arguments(self) -> list[str]:
        key = base64.b64encode(bytes(range(32))).decode()
        sts = {"issuer": "test", "signingKey": key, "tokenDuration": "1h", "maxSessionLength": "2h"}
        role = {"roleName": "reader", "roleArn": ROLE, "attachedPolicies": ["all"]}
        role["trustPolicy"] = allow(Principal="*", Action=["sts:AssumeRole"])
        policy = {"name": "all", "document": allow(Action=["s3:*"], Resource=["*"])}
        path = self.dir / "iam.json"
        path.write_text(json.dumps({"sts": sts, "roles": [role], "policies": [policy]}))
        return [*super().arguments(), f"-s3.iam.config={path}"]


@pytest.fixture(scope="module")
def store(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Seaweed]:
    server = SeaweedWithSts(tmp_path_factory.mktemp("seaweed"))
    try:
        yield server.start()
    finally:
        server.stop()


@pytest.fixture(scope="module")
def acme(store: Seaweed, tmp_path_factory: pytest.TempPathFactory) -> Iterator[Tenant]:
    directory = tmp_path_factory.mktemp("vended")
    with running(directory, *store.settings(), f"iceberg_rest.role_arn={ROLE}") as node:
        tenant = Tenant.create(node, "acme")
        tenant.load("deals", "id,n", "1,10", "2,20")
        yield tenant


def vended_client(tenant: Tenant, path: str = DEALS) -> tuple[Any, str]:
    """Returns an S3 client with a table's credentials, and the key of the table's metadata."""
    response = tenant.request(path, **VEND)
    assert response.ok and SECRET not in response.text, response.text
    config = response.json()["config"]
    renewed = tenant.request(config["client.refresh-credentials-endpoint"].removeprefix("v1/"))
    assert renewed.json()["storage-credentials"][0]["config"]["s3.session-token"]
    client = boto3.client(
        "s3",
        endpoint_url=config["s3.endpoint"],
        region_name=config["s3.region"],
        aws_access_key_id=config["s3.access-key-id"],
        aws_secret_access_key=config["s3.secret-access-key"],
        aws_session_token=config["s3.session-token"],
    )
    return client, response.json()["metadata-location"].removeprefix("s3://lake/")


def is_denied(call: Any, **arguments: str) -> bool:
    try:
        call(Bucket="lake", **arguments)
    except ClientError as e:
        assert e.response["Error"]["Code"] == "AccessDenied"
        return True
    return False


def test_clients_need_only_a_token(acme: Tenant, store: Seaweed) -> None:
    acme.load("заказы", "id,n", "1,10", "2,20")
    db = acme.attach(store.port)
    for table in ("silver.deals", "silver.заказы"):
        assert values(acme.catalog().load_table(table)) == [10, 20]
        assert db.execute(f"SELECT sum(n) FROM lake.{table}").fetchall() == [(30,)]


def test_credentials_only_read_one_layer_of_one_tenant(acme: Tenant) -> None:
    other = Tenant.create(acme.node, "other")
    other.load("deals", "id,n", "1,77")
    (s3, own_key), (_, foreign) = vended_client(acme), vended_client(other)
    assert not is_denied(s3.get_object, Key=own_key)
    assert is_denied(s3.put_object, Key=f"{own_key}.new") and is_denied(
        s3.delete_object, Key=own_key
    )
    assert is_denied(s3.list_objects_v2, Prefix="node/silver/")
    for key in (foreign, "node/_lakewright/cluster.json", own_key.replace("/silver/", "/system/")):
        assert is_denied(s3.get_object, Key=key)


def test_system_table_credentials_cover_only_that_table(acme: Tenant) -> None:
    s3, key = vended_client(acme, "namespaces/system/tables/data_quality_results")
    assert not is_denied(s3.get_object, Key=key)
    assert is_denied(s3.get_object, Key=key.replace("data_quality_results", "dead_letters"))


@pytest.mark.parametrize(("ttl", "minutes"), [("5m", 15), ("30m", 30), ("2h", 60)])
def test_session_length_follows_the_token(acme: Tenant, ttl: str, minutes: int) -> None:
    brief = replace(acme, token=acme.cli("token", "create", "--ttl", ttl)["secret"])
    s3, key = vended_client(brief)
    assert not is_denied(s3.get_object, Key=key)
    # SeaweedFS's session token is a JWT.
    session = brief.request(DEALS, **VEND).json()["config"]["s3.session-token"]
    claims = json.loads(base64.urlsafe_b64decode(session.split(".")[1] + "=="))
    assert claims["exp"] - claims["iat"] == pytest.approx(minutes * 60, abs=60)


def test_clients_use_their_own_keys_without_a_role(store: Seaweed, tmp_path: Path) -> None:
    with running(tmp_path, *store.settings(prefix="own")) as node:
        tenant = Tenant.create(node, "acme")
        tenant.load("deals", "id,n", "1,10")
        assert SECRET not in tenant.request("config").text + tenant.request(DEALS, **VEND).text
        catalog = tenant.catalog(**{"s3.access-key-id": KEY, "s3.secret-access-key": SECRET})
        assert catalog.properties["s3.endpoint"] == f"http://127.0.0.1:{store.port}"
        assert values(catalog.load_table("silver.deals")) == [10]
        db = tenant.attach(store.port)
        db.execute(
            f"CREATE SECRET (TYPE s3, KEY_ID '{KEY}', SECRET '{SECRET}', "
            f"ENDPOINT '127.0.0.1:{store.port}', URL_STYLE 'path', USE_SSL false)"
        )
        assert db.execute("SELECT n FROM lake.silver.deals").fetchall() == [(10,)]

        node.stop()
        node.settings.append(f"iceberg_rest.role_arn={ROLE}-missing")
        node.start()
        error = tenant.request(DEALS, **VEND).json()["error"]
        assert error["code"] == 503 and "iceberg_rest.role_arn" in error["message"]


def test_every_node_serves_the_catalog(tmp_path: Path) -> None:
    cluster = Cluster(tmp_path, settings=FAST)
    try:
        acme = Tenant.create(cluster.start().nodes[0], "acme")
        acme.load("deals", "id,n", "1,10")
        token = acme.cli("token", "create")
        users = [Tenant(node, "acme", token["secret"]) for node in cluster.nodes]
        assert [values(user.catalog().load_table("silver.deals")) for user in users] == [[10]] * 3
        acme.cli("token", "revoke", token["id"])
        assert [user.request(DEALS).status_code for user in users] == [401] * 3
    finally:
        cluster.close()


def test_catalog_uses_the_admin_certificate(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    with running(tmp_path) as node:
        acme, certs = Tenant.create(node, "acme"), str(tmp_path / "certs")
        acme.load("deals", "id,n", "1,10")
        node.cli("cluster", "init-ca", certs)
        node.cli("cluster", "issue", certs, "--node", "1", "--address", "127.0.0.1")
        node.stop()
        node.settings += [f"tls.cert={certs}/node-1.pem", f"tls.key={certs}/node-1.key"]
        node.start()
        monkeypatch.setenv("REQUESTS_CA_BUNDLE", f"{certs}/ca.pem")
        catalog = RestCatalog("lake", uri=acme.uri.replace("http", "https"), token=acme.token)
        assert values(catalog.load_table("silver.deals")) == [10]
        with pytest.raises(OSError):
            acme.request("config")
