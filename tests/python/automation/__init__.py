"""Tests of what pipelines rely on: syncs, fresh queries and the examples of the manual."""
