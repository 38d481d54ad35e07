"""Compiles metric queries to DuckDB SQL with MetricFlow. Runs in .venv-metricflow.

Reads a JSON list of [metrics, dimensions] from standard input and writes a JSON list of statements.
"""

import json
import sys
from pathlib import Path
from types import SimpleNamespace

from metricflow.engine import metricflow_engine
from metricflow.protocols.sql_client import SqlEngine
from metricflow.sql.render.duckdb_renderer import DuckDbSqlPlanRenderer
from metricflow_semantic_interfaces.parsing import dir_to_model
from metricflow_semantic_interfaces.parsing.objects import YamlConfigFile
from metricflow_semantics.model.semantic_manifest_lookup import SemanticManifestLookup


def main() -> None:
    # The library has no telemetry setting; its only handler writes to the Python log.
    metricflow_engine._telemetry_reporter._handlers.clear()
    path = Path(__file__).with_name("metricflow.yaml")
    parsed = dir_to_model.parse_yaml_files_to_validation_ready_semantic_manifest(
        [YamlConfigFile(filepath=str(path), contents=path.read_text())]
    )
    engine = metricflow_engine.MetricFlowEngine(
        SemanticManifestLookup(parsed.semantic_manifest),
        SimpleNamespace(
            sql_engine_type=SqlEngine.DUCKDB, sql_plan_renderer=DuckDbSqlPlanRenderer()
        ),
    )
    requests = [
        metricflow_engine.MetricFlowQueryRequest.create(metric_names=metrics, group_by_names=by)
        for metrics, by in json.load(sys.stdin)
    ]
    json.dump([engine.explain(request).sql_statement.sql for request in requests], sys.stdout)


if __name__ == "__main__":
    main()
