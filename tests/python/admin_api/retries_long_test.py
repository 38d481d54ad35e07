"""Retries through another node, after a lost connection and after a crash."""

import threading
from collections.abc import Iterator
from contextlib import closing
from pathlib import Path

import grpc
import pytest
from cluster import Cluster
from google.protobuf.message import Message
from google.rpc.error_details_pb2 import RetryInfo
from grpc_status import rpc_status
from lake import Node, wait_until

from .client import ROLES, Api, Json, message, new_id


def test_another_node_answers_a_retry_after_a_restart(tmp_path: Path) -> None:
    with closing(Cluster(tmp_path, 2)) as cluster:
        first, two = cluster.start().nodes
        first.token = two.token = first.tenant("acme", ROLES)
        (tmp_path / "deals.csv").write_text("id,note,owner\n1,a,b\n")
        first.cli("load", str(tmp_path / "deals.csv"))
        done: list[tuple[str, Json, Json]] = []
        with Api(first) as api:

            def call(name: str, /, **fields: object) -> Json:
                request = {**fields, "request_id": new_id()}
                done.append((name, request, api(name, **request)))
                return done[-1][2]

            guest = api("CreateUser", email="guest@acme.example", roles=["ROLE_ANALYST"])["id"]
            secrets = [call(name, user=guest)["secret"] for name in ("InviteUser", "StartPreview")]
            call("DeleteBookmark", id=call("SaveBookmark", name="q", address="/sql?q=1")["id"])
            call("UpdateLifecyclePolicy", change={"gold_days": 10})
            api("UpdateLifecyclePolicy", change={"gold_days": 20})
            call("AlterTable", table="deals", drop_column="note")
            call("UploadFile", upload="u", file="f", data="YWJj")
            call("ChangeAccess", sql="CREATE GROUP sales")
            audit = [e for e in api("ListAudit")["entries"] if "@" in e["principal"]]
        for node in (two, first):
            node.kill()
        for node in (first, two):
            node.start()
        with Api(two) as api:
            for name, request, response in done:
                assert api(name, **request) == response, name
            assert api("GetLifecyclePolicy")["gold_days"] == 20
            assert [e for e in api("ListAudit")["entries"] if "@" in e["principal"]] == audit
        stored = [path for path in first.data.rglob("*") if path.is_file()]
        first.kill()
        for path in filter(Path.exists, stored):
            assert not any(secret.encode() in path.read_bytes() for secret in secrets), path


def test_a_load_is_not_repeated(node: Node) -> None:
    node.token = node.tenant("acme", ROLES)
    options = {"name": "sales", "append": True, "reload": True}
    parts = [
        message("LoadFiles", options=options, request_id=new_id()),
        message("LoadFiles", file={"name": "sales.csv"}, data="YSxiCjEsMgo="),
        message("LoadFiles", end=True),
    ]
    with Api(node) as api:
        list(api.start("LoadFiles", iter(parts)))
        with pytest.raises(grpc.RpcError, match="has already"):
            list(api.start("LoadFiles", iter(parts)))
    assert node.sql("SELECT count(*) FROM sales") == [(1,)]


@pytest.mark.parametrize("is_crash", [False, True])
def test_an_interrupted_attempt(node: Node, is_crash: bool) -> None:
    node.token = node.tenant("acme", ROLES)
    request = {"upload": "u", "file": "f", "data": "YWJj", "clear": True, "request_id": new_id()}
    ended = threading.Event()

    def unfinished() -> Iterator[Message]:
        yield message("UploadFile", **request)
        ended.wait(60)

    with Api(node) as api:
        api("UploadFile", upload="u", file="old")
        call = api.start("UploadFile", unfinished())
        wait_until("the call runs", lambda: not any(o.endswith("/old") for o in node.objects()))
        if is_crash:
            node.kill()
            node.start()
        call.cancel()
    with Api(node) as api:
        if is_crash:
            error = api.refusal("UploadFile", **request)
            assert error.code() == grpc.StatusCode.UNKNOWN
            assert rpc_status.from_call(error).details[1].Is(RetryInfo.DESCRIPTOR)
        else:
            assert api("UploadFile", **request) == {"bytes": "3"}
    ended.set()
