"""What clients get from request IDs, etags, pages and error details."""

import json
import re
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor

import grpc
import pytest
from console_site import Site
from google.rpc.error_details_pb2 import ErrorInfo
from grpc import StatusCode
from grpc_status import rpc_status
from lake import ROOT, Node

from .client import ROLES, Api, Json, is_read, methods, new_id, remedies, root


@pytest.fixture(scope="module")
def api(shared_node: Node) -> Iterator[Api]:
    shared_node.token = shared_node.tenant("conventions", ROLES)
    with Api(shared_node) as client:
        yield client


def error_info(error: grpc.Call) -> ErrorInfo:
    info = ErrorInfo()
    assert rpc_status.from_call(error).details[0].Unpack(info)
    assert info.domain == "lakewright"
    return info


def groups(api: Api) -> str:
    return " ".join(api("ListAccessRules").get("statements", []))


def test_a_retry_gets_the_first_response_and_changes_nothing(api: Api) -> None:
    create = {"sql": "CREATE GROUP retried", "request_id": new_id()}
    with ThreadPoolExecutor(4) as pool:
        first, *others = pool.map(lambda _: api("ChangeAccess", **create), range(4))
    assert others == [first] * 3
    assert "retried" in groups(api)
    api("ChangeAccess", sql="DROP GROUP retried")
    assert api("ChangeAccess", **create) == first
    assert "retried" not in groups(api)


def test_an_error_has_its_remedy_in_the_details(api: Api) -> None:
    error = api.refusal("UndeleteTable", table="never")
    (remedy,) = remedies(error)
    assert (remedy.step, remedy.permission) == ("ListDeletedTables", "MaintainTables")
    assert remedy.command == "lakewright table list --deleted"


def test_a_request_that_failed_runs_again(api: Api) -> None:
    drop = {"sql": "DROP GROUP later", "request_id": new_id()}
    api.refusal("ChangeAccess", **drop)
    api("ChangeAccess", sql="CREATE GROUP later")
    api("ChangeAccess", **drop)
    assert "later" not in groups(api)


def test_only_the_same_token_gets_a_secret_again(api: Api, shared_node: Node) -> None:
    user = api("CreateUser", email="guest@conventions.example", roles=["ROLE_ANALYST"])
    invite = {"user": user["id"], "request_id": new_id()}
    invitation = api("InviteUser", **invite)
    assert api("InviteUser", **invite) == invitation
    with Api(shared_node, api("CreateToken")["secret"]) as other:
        error = other.refusal("InviteUser", **invite)
    assert error.code() == StatusCode.ALREADY_EXISTS
    assert error_info(error).metadata["cause"] == "request_completed"
    assert len(api("ListTokens", user=user["id"])["tokens"]) == 1


def test_every_call_looks_its_request_id_up(api: Api) -> None:
    """Calls that give the ID to their commands validate first. tenants_test.py repeats those."""
    used = new_id()
    api("ChangeAccess", sql="CREATE GROUP used", request_id=used)
    source = (ROOT / "node/admin/src/service.rs").read_text()
    marks = dict(re.findall(r"^ +\w+\.(\w+)\(\w+\) ->.*, (ReadOnly|OwnRetries);$", source, re.M))
    required = {"UploadFile": {"upload": "u"}, "LoadFiles": {"options": {}}}
    for name, method in methods().items():
        mark = marks.get(re.sub(r"(?<=.)([A-Z])", r"_\1", name).lower())
        if mark == "ReadOnly":
            assert is_read(method), name
        elif not mark and not is_read(method):
            error = api.refusal(name, request_id=used, **required.get(name, {}))
            assert error.code() == StatusCode.ABORTED, (name, error.details())


def test_one_of_several_updates_with_an_etag_wins(api: Api) -> None:
    user = api("CreateUser", email="race@conventions.example", roles=["ROLE_ANALYST"])

    def rename(name: str) -> Json | None:
        try:
            return api("UpdateUser", user=user["id"], display_name=name, etag=user["etag"])
        except grpc.RpcError as error:
            assert error_info(error).metadata["cause"] == "EtagOutdated"
            return None

    with ThreadPoolExecutor(8) as pool:
        won = [result for result in pool.map(rename, "abcdefgh") if result]
    assert won == [api("GetUser", user=user["id"])]


def test_a_stale_update_does_not_restore_a_role(api: Api, shared_node: Node) -> None:
    email = "stale@conventions.example"
    user = api("CreateUser", email=email, roles=["ROLE_ADMIN", "ROLE_ANALYST"])
    browser, path = Site(shared_node).http(api.token), f"/users/{user['id']}"
    shown = re.search(r'name="etag" value="(\w+)"', browser.get(path).text)
    assert shown and shown[1] == shared_node.json("user", "show", email)["etag"]

    remove = {"user": email, "roles": ["ROLE_ANALYST"], "etag": shown[1], "request_id": new_id()}
    assert api("UpdateUser", **remove) == api("UpdateUser", **remove)
    restore = ("user", "update", email, "--role=admin", f"--etag={shown[1]}")
    assert "changed since" in shared_node.cli(*restore, check=False).stderr
    form = {"email": email, "name": "stale", "role": "admin", "etag": shown[1]}
    assert "changed since" in browser.post(path, form).text
    assert api("GetUser", user=email)["roles"] == ["ROLE_ANALYST"]


def test_every_list_refuses_a_token_that_it_did_not_issue(api: Api, shared_node: Node) -> None:
    with Api(shared_node, root(shared_node)) as system:
        for name in (name for name in methods() if name.startswith("List")):
            caller = system if name in ("ListPlans", "ListBackups") else api
            # It needs a table: see resources_long_test.py.
            if name != "ListOperations":
                error = caller.refusal(name, page_token="next")
                assert "page token" in error.details(), (name, error.details())
    assert "page token" in api.refusal("ListUsers", page_token="1").details()


def test_no_other_list_accepts_a_token_of_the_audit_log(api: Api) -> None:
    token = api("ListAudit", page_size=1)["next_page_token"]
    assert api("ListAudit", page_size=1, page_token=token)["entries"]
    for name in ("ListAudit", "ListSubjectErasures", "ListAlerts", "ListRuns"):
        for foreign in {"1", "k31", token} - {token if name == "ListAudit" else ""}:
            assert "page token" in api.refusal(name, page_token=foreign).details(), name


def test_a_missing_resource_is_named_as_the_cause(api: Api) -> None:
    errors = {
        "unknown_user": api.refusal("GetUser", user="nobody@example.com"),
        "unknown_tenant": api.refusal("ListUsers", tenant="absent"),
        "unknown_connector": api.refusal("GetConnector", connector="absent"),
    }
    for cause, error in errors.items():
        assert error_info(error).metadata["cause"] == cause


def test_a_list_has_pages_by_default_and_the_cli_reads_them_all(shared_node: Node) -> None:
    token = shared_node.tenant("paged", ROLES)
    with Api(shared_node, token) as api:
        api("ChangeAccess", sql="; ".join(f"CREATE GROUP many{n}" for n in range(1_001)))
        first = api("ListAccessRules")
        assert len(first["statements"]) == 100 and first["next_page_token"]
    listed = shared_node.json("access", "list", token=token)["statements"]
    assert sum("many" in statement for statement in set(listed)) == 1_001


def test_a_deletion_between_pages_skips_nothing(api: Api) -> None:
    names = [api("CreateHold", name=f"hold{n}")["name"] for n in range(5)]
    whole = api("ListHolds")
    token = api("ListHolds", page_size=2)["next_page_token"]
    assert "page token" in api.refusal("ListUsers", page_token=token).details()
    api("ReleaseHold", name=names[1])
    assert api("ListHolds", page_size=2, page_token=token)["holds"] == whole["holds"][2:4]


def test_errors_have_details(api: Api, shared_node: Node) -> None:
    assert error_info(api.refusal("GetUser", user="nobody")).reason == "NOT_FOUND"
    assert error_info(api.refusal("FollowRun", id=new_id())).reason == "NOT_FOUND"
    assert error_info(api.refusal("ListBackups")).reason == "PERMISSION_DENIED"
    with Api(shared_node, "wrong") as stranger:
        assert error_info(stranger.refusal("GetNode")).reason == "UNAUTHENTICATED"
    # With details, these would exceed the client's limit on trailers.
    for length in (3_000, 7_000):
        error = api.refusal("GetUser", user="x" * length)
        assert (error.code(), len(error.details()) > length) == (StatusCode.NOT_FOUND, True)


@pytest.mark.parametrize(
    ("arguments", "status", "code"),
    [(["user", "show", "nobody"], 1, "NOT_FOUND"), (["user", "shw"], 2, "INVALID_ARGUMENT")],
)
def test_the_cli_prints_errors_as_json(
    api: Api, shared_node: Node, arguments: list[str], status: int, code: str
) -> None:
    text = shared_node.cli(*arguments, check=False)
    done = shared_node.cli(*arguments, "--errors", "json", check=False)
    assert (text.returncode, done.returncode, done.stdout) == (status, status, "")
    error = json.loads(done.stderr)["error"]
    assert error["code"] == code
    assert text.stderr.splitlines()[0] == "error: " + error["message"].splitlines()[0]
