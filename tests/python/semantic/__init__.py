"""Metric definitions, the `metric` command, and comparisons with DuckDB and MetricFlow."""
