"""The conventions of the admin API: request IDs, etags, pages and error details."""
