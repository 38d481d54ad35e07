"""One session serves Flight SQL and the PostgreSQL listener."""
