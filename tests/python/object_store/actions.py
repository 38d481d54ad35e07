"""Steps that the request tests share."""

import json
from typing import Any

import boto3
import requests
from lake import Node
from stores import KEY, SECRET, Seaweed


def client(store: Seaweed) -> Any:
    endpoint = f"http://127.0.0.1:{store.port}"
    return boto3.Session(KEY, SECRET, region_name="us-east-1").client("s3", endpoint_url=endpoint)


def start_push_stream(node: Node, **config: object) -> None:
    node.cli(
        "connector", "create", "--name", "hook", "--kind", "push", "--config", json.dumps(config)
    )
    node.cli("run", "start", "hook", "--mode", "streaming")


def push(node: Node, tenant: str, record: object, **headers: str) -> None:
    url = f"http://{node.addresses()['admin']}/push/{tenant}/hook"
    headers["authorization"] = f"Bearer {node.token}"
    requests.post(url, json=record, headers=headers, timeout=60).raise_for_status()
