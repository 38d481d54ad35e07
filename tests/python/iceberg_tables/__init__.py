"""Tables published as Iceberg."""
