"""Sessions, transactions and cancel requests through any node."""
