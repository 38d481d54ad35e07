"""Every update checks its etag, and the pages of every list add up to the whole."""

import json
from collections.abc import Iterator
from pathlib import Path

import pytest
from grpc import StatusCode
from lake import ROOT, Node
from mock_provider import mock_provider
from reports.mail_server import MailServer

from .client import ROLES, Api, Json, methods, root

OF_THE_SYSTEM = ("UpdateTenant", "SetPlan", "SetMemberState", "ListPlans", "ListBackups")


@pytest.fixture(scope="module")
def api(tmp_path_factory: pytest.TempPathFactory) -> Iterator[tuple[Node, Api, Api]]:
    with Node(tmp_path_factory.mktemp("node"), ["webhooks.allow_private=true"]) as node:
        node.token = node.tenant("acme", ROLES)
        node.cli("pack", "load", str(ROOT / "packs/aws-partner"), "--pin")
        with Api(node) as tenant_api, Api(node, root(node)) as system:
            yield node, tenant_api, system


def report(title: str, n: int) -> str:
    return json.dumps({"title": title, "blocks": [{"title": "b", "sql": f"SELECT {n}"}]})


def test_every_update_checks_its_etag(api: tuple[Node, Api, Api]) -> None:
    node, tenant_api, system = api
    config = {"url": str(node.source), "stream": "opportunity"}
    tenant_api(
        "CreateConnector", name="c", kind="CONNECTOR_KIND_FILES", config_json=json.dumps(config)
    )
    tenant_api(
        "CreateConnector", name="p", kind="CONNECTOR_KIND_PUSH", config_json='{"stream": "s"}'
    )
    user = tenant_api("CreateUser", email="u@acme.example", roles=["ROLE_ANALYST"])["id"]
    saved = tenant_api("SaveBookmark", name="w", address="/sql?q=SELECT+1")["id"]
    packs = [
        tenant_api(
            "ConfigurePack", pack="aws-partner", settings=[{"name": "grace_days", "value": days}]
        )
        for days in "567"
    ]
    mailed = tenant_api("SaveReport", definition=report("mailed", 1))["id"]
    with mock_provider() as provider, MailServer() as smtp:
        server = {"host": "127.0.0.1", "port": smtp.port, "security": "none"}
        tenant_api("CreateWebhook", name="h", url=provider.url, kinds=["watch"])

        def changes(n: int) -> dict[str, Json]:
            rate = {"currency": "EUR", "valid_from": "2020-01-01", "rate": f"1.{n}"}
            return {
                "UpdateTenant": {"tenant": tenant_api("GetTenant")["id"], "name": f"t{n}"},
                "UpdateUser": {"user": user, "display_name": f"u{n}"},
                "ChangeAccess": {"sql": f"CREATE GROUP g{n}"},
                "SetTokenLimit": {"seconds": n * 86_400},
                "SetIdentityProvider": {"provider": {"issuer": provider.url, "client_id": f"c{n}"}},
                "SaveBookmark": {"name": "b", "address": f"/sql?q={n}", "replace": True},
                "SaveReport": {"definition": report("r", n), "replace": True},
                "SetWatch": {"id": saved, "watch": {"webhook": "h", "above": f"{n}0"}},
                "UpdateConnector": {
                    "connector": "c",
                    "config_json": json.dumps({**config, "poll_ms": n * 1_000}),
                },
                "ChangeCredentials": {"connector": "p", "values": {"secret": str(n) * 40}},
                "SetSchedule": {"connector": "c", "cron": f"{n} 0 1 1 *"},
                "PinPack": {"pack": packs[n - 1]["pack"]},
                "ConfigurePack": {
                    "pack": "aws-partner",
                    "settings": [{"name": "grace_days", "value": str(n)}],
                },
                "ConfigureRates": {"set": [rate]},
                "ConfigureCalendar": {"fiscal_year_starts": n + 1},
                "UpdateLifecyclePolicy": {"change": {"gold_days": n * 100}},
                "SetPlan": {"plan": {"name": "p", "max_users": n}},
                "UpdateWebhook": {"name": "h", "url": f"{provider.url}/{n}"},
                "SetMailServer": {"server": server | {"sender": f"r{n}@acme.example"}},
                "SetMailing": {
                    "report": mailed,
                    "schedule": {"every": "month", "day": str(n)},
                    "recipients": ["u@acme.example"],
                },
            }

        tagged = {
            n for n, method in methods().items() if "etag" in method.input_type.fields_by_name
        }
        assert tagged == {*changes(1), "SetMemberState"}
        for name in changes(1):
            call = system if name in OF_THE_SYSTEM else tenant_api
            first = call(name, **changes(1)[name])["etag"]
            second = call(name, **changes(2)[name], etag=first)["etag"]
            error = call.refusal(name, **changes(3)[name], etag=first)
            assert error.code() == StatusCode.ABORTED, (name, error.details())
            call(name, **changes(3)[name], etag=second)
        tenant_api("DeleteWebhook", name="h")
    member = system("GetCluster")["members"][0]
    resume = {"node": member["id"], "state": "MEMBER_STATE_ACTIVE"}
    assert system.refusal("SetMemberState", **resume, etag="none").code() == StatusCode.ABORTED
    system("SetMemberState", **resume, etag=member["etag"])


def test_pages_add_up_to_the_list(api: tuple[Node, Api, Api], tmp_path: Path) -> None:
    node, tenant_api, system = api
    for n in range(3):
        tenant_api("ChangeAccess", sql=f"CREATE GROUP paged{n}")
        tenant_api("SaveBookmark", name=f"Paged {n}", address="/sql?q=1")
        tenant_api("SaveReport", definition=report(f"Paged report {n}", n))
        tenant_api("CloseMonth", month=f"2020-0{n + 1}")
        system("CreateBackup")
        for table in ("deals", f"gone{n}"):
            (tmp_path / f"{n}.csv").write_text(f"id,table\n{n},{table}\n")
            node.cli("load", str(tmp_path / f"{n}.csv"), "--name", table)
        tenant_api("Delete", table=f"gone{n}")
    keys = {
        "ListAccessRules": ({}, str),
        "ListBookmarks": ({}, str),
        "ListReports": ({}, lambda report: report["id"]),
        "ListClosings": ({}, lambda closing: closing["month"]),
        "ListBackups": ({}, str),
        "ListDeletedTables": ({}, str),
        "ListOperations": ({"table": "deals"}, lambda operation: operation["id"]),
        "ListMarts": ({}, lambda mart: mart["name"]),
        "ListMetrics": ({}, str),
    }
    for name, (fields, key) in keys.items():
        call = system if name in OF_THE_SYSTEM else tenant_api
        entries = methods()[name].output_type.fields_by_number[1].name
        whole = call(name, **fields, page_size=1_000)[entries]
        size, collected, token = len(whole) // 3, [], ""
        assert size, name
        while token or not collected:
            page = call(name, **fields, page_size=size, page_token=token)
            assert len(page[entries]) <= size, name
            collected, token = collected + page[entries], page.get("next_page_token", "")
        assert list(map(key, collected)) == list(map(key, whole)), name

    token = tenant_api("ListAccessRules", page_size=1)["next_page_token"]
    tenant_api("ChangeAccess", sql="DROP GROUP paged0")
    assert tenant_api.refusal("ListAccessRules", page_token=token).code() == StatusCode.ABORTED
