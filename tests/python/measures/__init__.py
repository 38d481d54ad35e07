"""Tests of metric queries."""
