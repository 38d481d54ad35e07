"""Tests of the PostgreSQL listener."""
