"""Tests of large tables and long loads."""
