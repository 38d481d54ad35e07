"""A pytest plugin that divides the tests between `make test` and `make test-long`.

A test is in the short tier unless LONG or SAMPLED matches it. For a given seed, every test is in
exactly one tier. Without `--tier`, pytest runs everything that it collects.

A pattern is `SUITE` or `SUITE::PREFIX`. SUITE is a file's path without `_test.py`. PREFIX is the
start of a test's name after `test_`, where `*` matches any text. A pattern that matches no test
is an error, unless `--some-files` says that only some files were given.
"""

import gc
import os
import random
import re
import subprocess
from collections.abc import Iterable

import pytest
from xdist.remote import Producer
from xdist.scheduler import LoadFileScheduling

SEED = int(os.environ.get("LAKEWRIGHT_TEST_SEED", "1"))

OLDER_RELEASES = ["0.1", "0.2", "0.3", "0.4", "1.0"]

LONG = [
    "repair/matrix::any_other_object",
    "*_long",
    # These need conda-forge, a large Python environment or root.
    "sinks::stores_follow_an_index",
    "sinks::a_sink_that_cannot_work",
    "sinks::a_table_without_a_vector_index",
    "taps::a_database_is_tables",
    "taps::a_tap_of_an_api",
    "taps::a_source_of_airbyte",
    "bad_input::a_full_disk",
    # Kill matrices. recovery/crash_sample_test.py is their sample in the short tier.
    "chaos",
    "crash",
    "cluster::nothing_is_lost_or_doubled",
    "conformance::no_record_is_lost_or_doubled",
    "partner_central::twenty_kills",
    "snapshot",
    "vectors::no_vector_outlives_its_row",
    # Larger or slower scenarios for features that the short tier also covers.
    "analytics/joins::many_narrow_rows",
    "analytics/tpc::*tpcds",
    "outbound/outbound::a_session_is_reused",
    "outbound/outbound::another_tenant*unlisted",
    "outbound/outbound::variables_apply",
    "backup::a_cluster_comes_back",
    "backup::a_cluster_goes_on_from_the_one_node",
    "backup::an_older_backup",
    "console/month_end",
    *(f"loading/forecast::a_late_surprise*[{name}]" for name in ("code", "places", "repeated_key")),
    # Each opening of this lake builds many marts. A restore also runs every migration.
    "upgrade/meanings::*[stopped",
    "upgrade/meanings::*[killed",
    *(f"upgrade/meanings::*[restored-{tenant}]" for tenant in ("postgres", "first")),
    "upgrade/folder_settings",
    "upgrade/rewrites::a_view_that_cannot_be_rewritten",
    "upgrade/rewrites::an_erasure_recomputes",
    *(f"distribution/demo_command::{test}" for test in ("a_", "revenue", "the_")),
    "file_formats/file_ledger::a_kill_during_a_rewrite",
    "inference/followed_files::a_snapshot_of_a_tap",
    "lookups::all_streams_of_the_connector",
    "lookups::an_invitation_before_after",
    "partner_central::a_wrong_clock",
    "partner_central_reconcile::changes_on_the_side_of_aws",
    "partner_central_quota::a_plan_says_what_the_runs",
    "s3::three_nodes_share_a_lake",
    "s3::a_store_that_loses_calls",
    "sql_compare::combinations",
    "sql_compare::generated_queries",
    # These check the generators of the mock servers, not the product.
    "standin_change::what_recorded_bodies_show",
    "standin_change::what_is_generated_has",
    "standin_history::the_same_seed",
    "standin_access::a_long_truth",
]

# The short tier runs this many tests of each pool, chosen by SEED. The long tier runs the others.
SAMPLED: list[tuple[int, list[str]]] = [
    # Each conformance scenario runs for one source. Airbyte has no other test in the short tier.
    (1, ["conformance::each_run_goes_on*[Airbyte]"]),
    (1, ["conformance::each_run_goes_on"]),
    (1, ["conformance::a_streaming_run_passes_poison"]),
    (1, ["conformance::a_source_that_refuses"]),
    (1, ["conformance::wrong_credentials"]),
    (1, ["conformance::a_clock_that_is_an_hour_wrong"]),
    # Repeated kills during one operation.
    (
        1,
        [
            "crm::a_node_that_dies",
            "drift::queries_and_records_go_on",
            "gold::queries_see_one_build",
            "lookups::a_kill_while_rows",
            "marketplace::a_first_pass_goes_on",
            "postgres::a_copy_goes_on",
        ],
    ),
    # Faults and operator errors in a three-node cluster.
    (
        2,
        [
            "backup::a_node_that_still_runs",
            "backup::nodes_of_before_a_restore",
            "cluster::a_node_that_moved",
            "mishaps::a_node_waits_for_a_lake",
            "mishaps::an_old_disk_elects_nobody",
            "mishaps::a_cloned_machine",
            "mishaps::a_member_without_its_disk",
            "mishaps::a_run_says_why",
            "mishaps::most_nodes_gone",
        ],
    ),
    # Faults of the Partner Central API.
    (
        2,
        [
            "partner_central::a_bad_day",
            "partner_central::a_record_that_always_fails",
            "partner_central::a_run_says_why",
            "partner_central::records_that_change_while",
            "partner_central::refused_records",
        ],
    ),
    # Older releases. The latest is always tested.
    (1, [f"compat::a_stored_lake*[{release}" for release in OLDER_RELEASES]),
    (2, ["transactions/model"]),
    # Slow variations of features that other short tests cover: sources.
    (
        4,
        [
            "crm::more_changes_at_one_instant",
            "cdc/shared_slot::tables_need_only_one_slot",
            "partner_central::a_backfill_goes_on",
            "partner_central_quota::a_plan_that_cannot_look",
            "partner_central_reconcile::two_catalogs",
            "partner_events::events_bring_leads",
            "partner_events::an_event_brings_a_change_before",
            "postgres::a_table_is_copied_again",
            "s3::a_bucket_whose_names_ascend",
            "s3::an_upload_that_ends_behind",
            "s3::what_may_not_be_read_now",
            "streams::messages_stay_hidden",
            "taps::an_inferred_pack_has_the_key",
            "taps::floats_and_a_key",
        ],
    ),
    # The same for loads and table maintenance.
    (
        3,
        [
            "iceberg_tables/published_rows::unchanged_marts",
            "loading/load_tables::a_table_of_another_pack",
            "loading/typed_keys::only_the_same_credentials",
            "mishaps::what_a_tenant_takes",
            "quality::an_unusual_run",
            "scale/key_buckets::queries_see_whole_merges",
            "scale/key_buckets::three_nodes_merge",
            "scale/write_budgets::a_snapshot_deletes",
        ],
    ),
    # The same for queries, marts and search.
    (
        3,
        [
            "analytics/joins::a_range_join_that_exceeds",
            "analytics/joins::a_spilled_join_is_sorted",
            "funnel/funnel_marts::marketing_from_connectors",
            "gold::rows_that_the_grain",
            "refresh/refresh::status_reports",
            "retrieval/load_documents::a_reload_deletes",
            "search::segments_of_many_commits",
            "vectors::vectors_of_many_commits",
        ],
    ),
    # Jobs that wait for the built-in marts.
    (
        1,
        [
            "console/analysis/explore::an_analyst",
            "console/analysis/why_mrr_fell",
            "distribution/demo_command::it_ends",
        ],
    ),
    # One check repeated over many inputs.
    (1, ["analytics/joins::a_join_that_exceeds"]),
    (1, ["bad_input::a_corrupted_sled"]),
    (1, ["scale/splits::a_divided_load_equals"]),
    (2, ["repair/matrix::a_derived_object"]),
    (2, ["repair/silver::a_command_that_finds"]),
    (1, ["lookups::a_lead_is_what"]),
    (1, ["s3::the_lake_and_the_source"]),
    (1, ["generator::its_truth_is"]),
    (2, ["query_end::a_cancelled_query"]),
    (4, ["partner_fixtures::a_recorded_body"]),
    (2, ["partner_fixtures::what_is_no_record"]),
]

# These miss their deadlines on a busy machine. They get the `serial` marker and run one at a time.
SERIAL = [
    "chaos",
    "cluster",
    "crash",
    "standin_history::records_change_by_themselves",
    "gold::queries_see_one_build",
    "taps::a_source_of_airbyte",
    "console/analysis/console_marts_long::every_mart",
    "metric_history/metric_history_long::mrr",
]

# Workers take one file at a time. The slowest files start first, so that workers finish together.
SLOWEST = [
    "snapshot",
    "first_sync/first_sync",
    "distribution/demo_command",
    "recovery/crash_sample",
    "transactions/model",
    "transactions/undo",
    "sql_compare",
    "streams",
    "tenants",
    "two_tenants",
    "views/views",
    "partner_central",
    "search",
    "mishaps",
    "taps",
    "walls",
    "vectors",
]

# These use a node's default ports, so one worker runs them in turn.
DEFAULT_PORTS = [
    "load",
    "iceberg_catalogs/embedded_lake",
    "operations",
    "distribution/packages_long",
    "distribution/deployment_long",
    "distribution/kubernetes_long",
]


class Scheduler(LoadFileScheduling):
    """Assigns whole files to workers, because the tests of a file may share a node."""

    def _split_scope(self, nodeid: str) -> str:
        suite = nodeid.partition("_test.py::")[0]
        # Each seed has its own node.
        if suite == "transactions/model":
            return nodeid
        # These suites share one node and one browser.
        if suite.startswith("console/"):
            return "console"
        if suite.startswith("first_sync/"):
            return "first_sync"
        return DEFAULT_PORTS[0] if suite in DEFAULT_PORTS else suite


def matching(patterns: Iterable[str], tests: set[str], is_complete: bool) -> set[str]:
    """Returns the test IDs that match any of the patterns. `is_complete` describes `tests`."""
    selected: set[str] = set()
    for pattern in patterns:
        suite, _, prefix = pattern.partition("::")
        start = re.escape(f"{suite}_test.py::test_{prefix}").replace(r"\*", ".*")
        matches = {test for test in tests if re.match(start, test)}
        if is_complete and not matches:
            raise pytest.UsageError(
                f"the pattern {pattern!r} of tiers.py or single_node.py matches no test; "
                "update it, or add --some-files to run only some files"
            )
        selected |= matches
    return selected


def long_tier(tests: set[str], is_complete: bool) -> set[str]:
    """Returns the test IDs of the long tier. The first rule that matches a test decides."""
    long = matching(LONG, tests, is_complete)
    undecided = tests - long
    for size, patterns in SAMPLED:
        pool = matching(patterns, undecided, is_complete)
        undecided -= pool
        # Each test draws its own rank, so adding a test does not reshuffle the pool.
        long.update(sorted(pool, key=lambda test: random.Random(f"{SEED} {test}").random())[size:])
    return long


def pytest_addoption(parser: pytest.Parser) -> None:
    parser.addoption("--tier", choices=["short", "long"], help="run one tier of tests/python")
    parser.addoption(
        "--some-files", action="store_true", help="draw the tier's samples from the given files"
    )


def pytest_configure(config: pytest.Config) -> None:
    # Linux divides CPU time among sessions before it applies nice values. In a shared session, a
    # node's low-priority threads get a thirtieth of the time of another test's, and miss deadlines.
    if config.getoption("tier") and hasattr(config, "workerinput"):
        os.setsid()
        # Ctrl-C does not reach this session, so its servers are killed when the worker exits and
        # thereby closes the pipe.
        subprocess.Popen(["sh", "-c", "read _; kill -KILL 0"], stdin=os.pipe()[0])


def pytest_collection_finish() -> None:
    # The garbage collector need not scan the imported libraries again.
    gc.freeze()


def pytest_xdist_make_scheduler(config: pytest.Config, log: Producer) -> Scheduler:
    return Scheduler(config, log)


# This hook must add the marker before pytest evaluates `-m`.
@pytest.hookimpl(tryfirst=True)
def pytest_collection_modifyitems(
    session: pytest.Session, config: pytest.Config, items: list[pytest.Item]
) -> None:
    tier = config.getoption("tier")
    # After an import error, patterns would look stale and hide the real cause.
    if tier is None or session.testsfailed:
        return
    tests = {item.nodeid for item in items}
    is_complete = not config.getoption("some_files")
    long, serial = long_tier(tests, is_complete), matching(SERIAL, tests, is_complete)
    selected = long if tier == "long" else tests - long
    order = [*DEFAULT_PORTS, *SLOWEST]
    rank = {
        test: n for n, suite in enumerate(order) for test in matching([suite], tests, is_complete)
    }
    config.hook.pytest_deselected(items=[item for item in items if item.nodeid not in selected])
    items[:] = [item for item in items if item.nodeid in selected]
    items.sort(key=lambda item: rank.get(item.nodeid, len(order)))
    for item in items:
        if item.nodeid in serial:
            item.add_marker("serial")


def pytest_terminal_summary(
    terminalreporter: pytest.TerminalReporter, config: pytest.Config
) -> None:
    if tier := config.getoption("tier"):
        other = "make test-long" if tier == "short" else "make test"
        terminalreporter.write_line(
            f"{tier} tier with LAKEWRIGHT_TEST_SEED={SEED}; `{other}` runs the other tier"
        )
