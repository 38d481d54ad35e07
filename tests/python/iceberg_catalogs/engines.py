"""Trino and Spark on loopback, configured as in the guide. `setup.sh test-long` installs them."""

import contextlib
import os
import pickle
import subprocess
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

import requests
import servers
import trino.dbapi
from lake import ROOT, free_ports, wait_until

from .clients import examples
from .shaded_jar import shade

PREFIX = Path("/opt/lakewright-trino")
JAVA_OPTIONS = ["-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"]
ENV = {
    "PATH": os.defpath,
    "JAVA_HOME": str(PREFIX / "lib" / "jvm"),
    "LANG": "C.UTF-8",
    "TZ": "UTC",
    "AWS_EC2_METADATA_DISABLED": "true",
}

Query = Callable[[str], list[dict[str, Any]]]


def documented(marker: str, address: str, token: str) -> str:
    (block,) = (b for b in examples("iceberg-rest", "properties", address) if marker in b)
    return block.replace("TOKEN", token)


@contextlib.contextmanager
def trino_server(directory: Path, address: str, token: str, glue_url: str) -> Iterator[Query]:
    """Provides the catalogs `lake` (REST) and `glue`."""
    home, (port,) = PREFIX / "opt" / "trino-server", free_ports(1)
    files = {
        "config": f"""
            node.environment=test
            node.bind-ip=127.0.0.1
            node.internal-address=127.0.0.1
            http-server.http.port={port}
            discovery.uri=http://127.0.0.1:{port}""",
        "catalog/lake": documented("connector.name", address, token),
        "catalog/glue": f"""
            connector.name=iceberg
            iceberg.catalog.type=glue
            hive.metastore.glue.endpoint-url={glue_url}
            hive.metastore.glue.region=us-east-1
            hive.metastore.glue.aws-access-key=test
            hive.metastore.glue.aws-secret-key=test""",
    }
    for folder in ("etc/catalog", "plugin"):
        (directory / folder).mkdir(parents=True)
    for name, text in files.items():
        (directory / "etc" / f"{name}.properties").write_text(text)
    (directory / "plugin" / "iceberg").symlink_to(home / "plugin" / "iceberg")
    java = [PREFIX / "bin" / "java", *JAVA_OPTIONS, "-Xmx2g", "-cp", home / "lib" / "*"]
    command = [*java, "-Dconfig=etc/config.properties", "io.trino.server.TrinoServer"]
    with (
        servers.served(command, port, cwd=directory, env=ENV) as url,
        trino.dbapi.connect("127.0.0.1", port, user="test", timezone="UTC") as connection,
    ):

        def query(sql: str) -> list[dict[str, Any]]:
            cursor = connection.cursor()
            rows = cursor.execute(sql).fetchall()
            names = [column.name for column in cursor.description]
            return [dict(zip(names, row, strict=True)) for row in rows]

        wait_until(
            "Trino starts", lambda: not requests.get(f"{url}/v1/info").json()["starting"], 240
        )
        yield query


@contextlib.contextmanager
def spark_session(directory: Path, address: str, token: str) -> Iterator[Query]:
    """Provides the catalog `lake` (REST)."""
    venv = ROOT / ".venv-spark"
    (packages,) = venv.glob("lib/*/site-packages")
    parts = ("annotations", "core", "databind")
    jackson = [next(packages.glob(f"pyspark/jars/jackson-{part}-2*")) for part in parts]
    # Trino's HTTP client is too old for this Iceberg version.
    http = servers.STORES.glob("libexec/opensearch/modules/reindex/httpc*5-*.jar")
    (runtime,) = packages.glob("*/jars/iceberg-spark-runtime-3.5_2.12-*.jar")
    shaded = shade([*jackson, *http], directory / "shaded.jar")
    settings = [
        "spark.master=local[1]",
        "spark.ui.enabled=false",
        "spark.ui.showConsoleProgress=false",
        "spark.driver.host=127.0.0.1",
        f"spark.driver.extraClassPath={runtime}:{shaded}",
        f"spark.driver.extraJavaOptions={' '.join(JAVA_OPTIONS)}",
        *documented("SparkCatalog", address, token).split(),
    ]
    python = venv / "bin" / "python"
    command = [python, Path(__file__).with_name("spark_shell.py"), *settings]
    env = {**ENV, "SPARK_LOCAL_IP": "127.0.0.1", "SPARK_HOME": str(packages / "pyspark")}
    pipes = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE, "text": True}
    with subprocess.Popen(command, cwd=directory, env=env, **pipes) as shell:

        def query(sql: str) -> list[dict[str, Any]]:
            print(sql, file=shell.stdin, flush=True)
            result = pickle.loads(bytes.fromhex(shell.stdout.readline()))
            assert isinstance(result, list), result
            return result

        yield query
