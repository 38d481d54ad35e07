#!/usr/bin/env python3
"""A Singer tap and Airbyte source whose vendor is the JSON file named by its `vendor` setting."""

import json
import sys
import time
from pathlib import Path
from typing import Any

IS_AIRBYTE = not sys.argv[1].startswith("-")
SCHEMA = {"properties": {"id": {"type": "string"}, "due": {"type": "string", "format": "date"}}}


def emit(**message: Any) -> None:
    print(json.dumps(message), flush=True)


def argument(flag: str) -> Path:
    return Path(sys.argv[sys.argv.index(flag) + 1])


def log_in(config: dict[str, Any]) -> None:
    """Spends the token. A second use of one revokes the grant."""
    spent = Path(config["vendor"]).with_name(config["refresh_token"])
    if spent.exists():
        spent.with_name("revoked").touch()
        sys.exit("the token was already used")
    spent.touch()
    new = {"refresh_token": f"token-{time.time_ns()}"}
    if IS_AIRBYTE:
        emit(
            type="CONTROL", control={"type": "CONNECTOR_CONFIG", "connectorConfig": {"config": new}}
        )
    else:
        argument("--config").write_text(json.dumps(config | new))
    config |= new


def main() -> None:
    config = json.loads(argument("--config").read_text())
    vendor = json.loads(Path(config["vendor"]).read_text())
    if "refresh_token" in config:
        log_in(config)
    names = vendor.get("streams", "ab")
    if "--discover" in sys.argv:
        emit(streams=[{"stream": s, "schema": SCHEMA, "key_properties": ["id"]} for s in names])
    elif "discover" in sys.argv:
        about = {"json_schema": SCHEMA, "source_defined_primary_key": [["id"]]}
        emit(type="CATALOG", catalog={"streams": [{"name": s, **about} for s in names]})
    elif "--catalog" in sys.argv:
        stream = json.loads(argument("--catalog").read_text())["streams"][0]["stream"]
        default_rows = [("RECORD", {"id": stream["name"] if IS_AIRBYTE else stream})]
        for kind, row in default_rows if "streams" in vendor else vendor.get("rows", []):
            if IS_AIRBYTE:
                emit(type=kind, record={"stream": stream["name"], "data": row})
            else:
                emit(type=kind, stream=stream, record=row)
        if vendor.get("fails"):
            sys.exit(f"no access with {config['refresh_token']}")
        if vendor.get("hangs"):
            Path(vendor["hangs"]).symlink_to(argument("--config"))
            time.sleep(300)


if __name__ == "__main__" and "--help" not in sys.argv:
    main()
