"""A client that makes any admin call from its descriptor."""

import uuid
from collections.abc import Iterator
from functools import cache
from typing import Any, Self

import grpc
import pytest
from google.protobuf import descriptor_pool, duration_pb2, json_format, timestamp_pb2
from google.protobuf.descriptor import MethodDescriptor
from google.protobuf.descriptor_pb2 import MethodOptions
from google.protobuf.message import Message
from google.protobuf.message_factory import GetMessageClass
from grpc_status import rpc_status
from lake import Node
from two_tenants_test import SERVICE, files

Json = dict[str, Any]
ROLES = ("admin", "operator", "engineer", "analyst")


@cache
def methods() -> dict[str, MethodDescriptor]:
    pool = descriptor_pool.DescriptorPool()
    for module in (duration_pb2, timestamp_pb2):
        pool.AddSerializedFile(module.DESCRIPTOR.serialized_pb)
    for file in files():
        pool.Add(file)
    return {method.name: method for method in pool.FindServiceByName(SERVICE).methods}


def is_read(method: MethodDescriptor) -> bool:
    return method.GetOptions().idempotency_level == MethodOptions.NO_SIDE_EFFECTS


def new_id() -> str:
    return str(uuid.uuid4())


def message(name: str, /, **fields: Any) -> Message:
    return json_format.ParseDict(fields, GetMessageClass(methods()[name].input_type)())


def remedies(error: grpc.Call) -> list[Any]:
    """Returns the remedies of the clause with which an error ends."""
    alert = methods()["ListAlerts"].output_type.fields_by_name["alerts"].message_type
    advice = GetMessageClass(alert.fields_by_name["advice"].message_type)()
    assert rpc_status.from_call(error).details[-1].Unpack(advice)
    assert error.details().endswith(advice.clause)
    return list(advice.remedies)


class Api:
    def __init__(self, node: Node, token: str | None = None) -> None:
        self.channel = grpc.insecure_channel(node.addresses()["admin"])
        self.token = token or node.token

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.channel.close()

    def start(self, name: str, requests: Iterator[Message]) -> Any:
        """On the wire, every call is a stream in both directions."""
        response = GetMessageClass(methods()[name].output_type)
        call = self.channel.stream_stream(
            f"/{SERVICE}/{name}", lambda request: request.SerializeToString(), response.FromString
        )
        return call(requests, timeout=120, metadata=[("authorization", f"Bearer {self.token}")])

    def __call__(self, name: str, /, **fields: Any) -> Json:
        """Returns the last response."""
        *_, last = self.start(name, iter([message(name, **fields)]))
        return json_format.MessageToDict(last, preserving_proto_field_name=True)

    def refusal(self, name: str, /, **fields: Any) -> Any:
        with pytest.raises(grpc.RpcError) as error:
            self(name, **fields)
        return error.value


def root(node: Node) -> str:
    return (node.data / "admin.token").read_text().strip()
