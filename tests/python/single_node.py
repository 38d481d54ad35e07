"""The tests that need a single node, and why. `pytest --cluster` skips and reports them."""

# A test needs a single node if it uses one of these members of `Node`.
MEMBERS = {
    "lake": "reads or changes the lake's files",
    "data": "reads or changes a data directory",
    "configured": "reads or changes a data directory",
    "process": "signals or measures a process",
    "is_up": "watches a process start",
    "crash_at": "kills a process at a crash point",
    "wrap": "runs a process under another program",
    "binary": "runs another binary",
    "metrics": "reads one node's metrics",
    "cluster": "forms its own cluster",
}

# The same for settings and environment variables whose names match one of these expressions.
SETTINGS = {
    r"node\.id|cluster\..*": "forms its own cluster",
    r".*\.listen|tls\..*|(console|postgres)\.enabled": "configures the listeners",
    r"storage\.(url|endpoint)": "chooses its own object store",
    r"FAKETIME": "sets the clock",
    r"LD_PRELOAD": "injects faults into a process",
}

# The remaining tests, as patterns of tiers.py. A pattern that matches no test is an error.
TESTS = {
    "fills a limit that each node has for itself": [
        "activity/plans::limits_apply_to_open_connections",
        "activity/query_queue",
        "console/passwords::failed_sign_ins_are_limited",
        "postgres_wire/wire_sessions::cursors_share_the_query_limit",
        "postgres_wire/wire_sessions::tenants_have_their_own_tables",
    ],
    "needs a direct connection, on which a session belongs to the connection": [
        "bi_clients/bi_catalog::flight_declares_milliseconds_to_java",
        "jdbc_calls::a_connection_with_a_catalog",
        "routing/proxy",
    ],
    "repeats CreateToken, whose secret only the node that made it can return": [
        "tenants::a_request_that_comes_again_gets_the_first_answer",
    ],
    "opens a Lance dataset by its local path": [
        "exports/lance",
    ],
    "reads or changes the lake's files": [
        "iceberg_catalogs/glue::stale_update_is_retried",
        "loading/typed_input::other_readers_decode_constant_columns",
        "mishaps::a_lake_that_goes_away",
    ],
    "starts a node on the data directory of another": [
        "iceberg_catalogs/rest_catalog::transaction_that_began_before",
    ],
    "expects one node's cache, member count or delay": [
        "analytics/column_cache::lookups_follow_updates",
        "console/management::a_backup_is_created_and_listed",
        "console/sign_in::rotating_a_token_ends_only_its_sessions",
        "scale/index_reclaim::a_deleted_backup_releases_its_runs",
        "scale/index_reclaim::only_the_runs_of_a_backup_are_kept",
    ],
    "starts the manual's own cluster": [
        "operations::the_commands_of_the_page_bring_back_what_was_lost",
    ],
    "counts logins, which each node records once an hour": [
        "activity/access_log::each_read_is_recorded_once",
    ],
}
