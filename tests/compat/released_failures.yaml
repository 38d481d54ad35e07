# The tests of each release that must fail in `make test-released`. README.md defines the kinds.

- kind: corrected result
  reason: "Negative zero equals zero."
  tests:
    "ingest_test.py::test_a_float_keeps_all_its_digits_or_is_refused": [0.3]

- kind: corrected result
  reason: "An inferred pack widens a column instead of losing its values."
  tests:
    "taps_test.py::test_floats_and_a_key_that_a_tap_tells_only_as_it_reads": [0.2, 0.3]

- kind: corrected result
  reason: "A guessed key could overwrite rows."
  tests:
    "taps_test.py::test_a_key_that_is_a_guess_is_told": [0.2]

- kind: corrected result
  reason: "`load --replace` dropped absent columns and narrowed types."
  tests:
    "loading/load_transactions_test.py::test_a_replacement_infers_again_but_keeps_edits": [0.4]

- kind: corrected result
  reason: "The default retention deleted current rows."
  tests:
    "lifecycle/retention_test.py::test_each_layer_expires_after_its_period": [0.3]

- kind: corrected result
  reason: "A wrong clock expired data, so a jump must be confirmed."
  tests:
    "lifecycle/retention_test.py::test_holds_and_tenants_from_before_an_upgrade": [0.3]
    "lifecycle/retention_test.py::test_silver_outlives_its_bronze": [0.3]

- kind: accepted refusal
  reason: "An engineer can create a view on the PostgreSQL listener."
  tests:
    "postgres_wire/wire_protocol_test.py::test_sqlstates": [0.3]

- kind: accepted refusal
  reason: "A query beyond the limit waits."
  tests:
    "monitoring/scrape_test.py::test_running_and_refused_queries_are_counted": [0.3]
    "postgres_wire/wire_sessions_test.py::test_cursors_share_the_query_limit_with_flight": [0.3]

- kind: accepted refusal
  reason: "A table of a pinned pack can be deleted."
  tests:
    "tenants_test.py::test_a_token_and_a_table_that_no_pack_makes_are_deleted": [0.3]

- kind: accepted refusal
  reason: "`SUM` of these metrics stands for `MEASURE`."
  tests:
    "measures/measure_refusals_test.py::test_refusal_shows_a_working_query[SELECT SUM(buyers) FROM metrics.sales-a distinct count]": [0.3]
    "measures/measure_refusals_test.py::test_refusal_shows_a_working_query[SELECT SUM(padded) FROM metrics.sales-not additive]": [0.3]
    "measures/measure_refusals_test.py::test_refusal_shows_a_working_query[SELECT SUM(rolling) FROM metrics.sales-a window]": [0.3]
    "measures/measure_refusals_test.py::test_refusal_shows_a_working_query[SELECT year, SUM(closing) FROM metrics.sales GROUP BY ROLLUP (year)-a balance]": [0.3]

- kind: accepted refusal
  reason: "A materialized view can store an interval. The second test then finds that view."
  tests:
    "views/views_test.py::test_invalid_statements[CREATE MATERIALIZED VIEW v AS SELECT INTERVAL '1 day' i-cannot store the interval]": [0.3]
    "views/views_test.py::test_invalid_statements[DROP VIEW v-does not exist]": [0.3]

- kind: accepted refusal
  reason: "`load --append` accepts a repeated key."
  tests:
    "loading/load_transactions_test.py::test_a_declared_key_covers_appended_rows": [0.4]

- kind: accepted refusal
  reason: "Flight SQL clients can begin a transaction."
  tests:
    "jdbc_calls_test.py::test_what_cannot_be_done_is_refused_when_it_is_prepared": [0.1]

- kind: accepted refusal
  reason: "An analyst can read `system.dead_letters`."
  tests:
    "flight_sql_test.py::test_an_analyst_sees_no_more_in_sql_than_in_the_admin_api[dead_letters]": [0.1]

- kind: accepted refusal
  reason: "`--plan` also accepts the plans that an administrator defines."
  tests:
    "compat_test.py::test_nothing_that_was_offered_is_gone[46285a4]": [0.3]
    "compat_test.py::test_nothing_that_was_offered_is_gone[c4870f5]": [0.3]

- kind: wording
  reason: "The reference pages describe more commands, settings, functions and tables."
  tests:
    "reference/reference_test.py::test_page_is_current[cli]": [0.3, 0.4, 1.0]
    "reference/reference_test.py::test_page_is_current[settings]": [0.3, 0.4, 1.0]
    "reference/reference_test.py::test_page_is_current[sql-functions]": [0.3, 0.4, 1.0]
    "reference/reference_test.py::test_page_is_current[system-tables]": [0.3, 0.4, 1.0]

- kind: wording
  reason: "The listing has additional jobs, schemas, table types or column attributes."
  tests:
    "flight_sql_test.py::test_objects[columns]": [0.1, 0.2]
    "flight_sql_test.py::test_objects[db_schemas]": [0.1, 0.2]
    "flight_sql_test.py::test_objects[tables]": [0.1, 0.2]
    "flight_sql_test.py::test_table_schema_and_types": [0.1, 0.2]
    "jdbc_calls_test.py::test_columns_come_with_what_drivers_ask_beside_the_type": [0.1, 0.2]
    "metrics_test.py::test_all_caches_share_one_budget_and_every_limit_has_its_use": [0.2, 0.3, 0.4, 1.0]

- kind: wording
  reason: "The run also has the alert `column_missing`."
  tests:
    "quality_test.py::test_an_unusual_run_says_so_at_its_end": [0.1, 0.2, 0.3]

- kind: wording
  reason: "The demo suggests more commands, and has a sample stream that fills two tables."
  tests:
    "distribution/demo_command_test.py::test_a_second_run_ingests_nothing": [0.3]
    "distribution/demo_command_test.py::test_the_suggested_commands_work": [0.3]

- kind: wording
  reason: "A chart labels its remaining values as Other."
  tests:
    "console/analysis/console_analysis_test.py::test_charts_have_the_exact_values": [0.3]

- kind: wording
  reason: "A message or help text was reworded. The tests of 0.3 check the new text."
  tests:
    "cluster_test.py::test_labels_say_who_works_and_a_node_that_slept_says_that_others_do_now": [0.1, 0.2]
    "compat_test.py::test_nothing_that_was_offered_is_gone[c4870f5]": [0.2]
    "connector_delete_test.py::test_what_a_deleted_connector_brought_stays": [0.1, 0.2]
    "crm_test.py::test_a_sales_organisation_is_tables_that_follow_it": [0.2]
    "drift_test.py::test_a_mart_that_cannot_be_built_of_a_pack_is_told_before_it_is_used": [0.1, 0.2]
    "drift_test.py::test_records_that_a_rebuild_rejects_are_in_the_dead_letters": [0.1, 0.2]
    "exchange_test.py::test_an_open_exchange_does_not_hold_up_a_stop": [0.2]
    "exchange_test.py::test_what_cannot_be_answered_says_why[SELECT ? || ?-2 parameters and 1 values]": [0.2]
    "exchange_test.py::test_what_cannot_be_answered_says_why[SELECT repeat(?, 1000) FROM generate_series(1, 20000)-at most 16777216 bytes]": [0.2]
    "flight_clients_test.py::test_days_follow_the_sessions_zone": [0.2]
    "flight_clients_test.py::test_what_cannot_be_written_is_refused_in_words_that_lead_on": [0.2]
    "flight_clients_test.py::test_what_drivers_send_when_they_connect_is_taken": [0.2]
    "flight_session_test.py::test_a_handle_is_its_users_alone_and_large_parameters_are_refused": [0.1, 0.2]
    "flight_session_test.py::test_a_mart_is_held_to_what_it_is_made_of": [0.1, 0.2]
    "flight_session_test.py::test_a_query_runs_for_each_row_of_parameters": [0.1, 0.2]
    "flight_session_test.py::test_parameters_find_rows_and_are_counted": [0.1, 0.2]
    "flight_session_test.py::test_poor_and_stale_answers_are_refused": [0.1, 0.2]
    "gold_test.py::test_rows_that_the_grain_does_not_tell_apart_are_not_published": [0.1, 0.2]
    "ingest_test.py::test_a_float_keeps_all_its_digits_or_is_refused": [0.2]
    "ingest_test.py::test_a_table_is_made_and_grows_and_is_replaced": [0.2]
    "ingest_test.py::test_pandas_replaces_a_table_in_one_step": [0.2]
    "jdbc_calls_test.py::test_a_connection_with_a_catalog_from_beginning_to_end": [0.1, 0.2]
    "jdbc_calls_test.py::test_prepared_statements_are_bound_run_again_and_closed": [0.1, 0.2]
    "jdbc_calls_test.py::test_what_cannot_be_done_is_refused_when_it_is_prepared": [0.2]
    "load_test.py::test_files_without_a_key_keep_each_row": [0.2]
    "load_test.py::test_later_files_may_need_wider_types": [0.2]
    "load_test.py::test_one_command_makes_a_table_and_the_next_one_asks_it": [0.2]
    "load_test.py::test_what_is_open_is_said_and_can_be_told": [0.2]
    "mishaps_test.py::test_a_catalog_that_differs_is_told_and_replaced": [0.2]
    "mishaps_test.py::test_a_cloned_machine_ends_and_the_first_one_stays": [0.2]
    "mishaps_test.py::test_a_join_says_whom_it_cannot_reach": [0.2]
    "mishaps_test.py::test_a_node_waits_for_a_lake_that_is_not_mounted_and_writes_nothing": [0.2]
    "mishaps_test.py::test_a_run_says_why_it_does_not_go_on": [0.2]
    "mishaps_test.py::test_an_old_disk_elects_nobody_and_catches_up": [0.2]
    "mishaps_test.py::test_an_old_disk_without_others_is_refused": [0.2]
    "mishaps_test.py::test_most_nodes_gone_is_told_within_seconds": [0.2]
    "new_key_test.py::test_a_cluster_gets_another_key": [0.1, 0.2]
    "ordinary_files_test.py::test_an_ordinary_file_gives_its_rows[ambiguous]": [0.2]
    "ordinary_files_test.py::test_an_ordinary_file_gives_its_rows[archive]": [0.2]
    "ordinary_files_test.py::test_an_ordinary_file_gives_its_rows[letters]": [0.2]
    "pack_diff_test.py::test_drift_tells_what_nobody_names_and_what_nobody_sends": [0.1, 0.2]
    "partner_central_quota_test.py::test_a_plan_that_cannot_look_at_all_says_so_in_every_column": [0.1, 0.2]
    "partner_central_test.py::test_a_run_says_why_it_does_not_go_on_until_it_does": [0.1, 0.2]
    "partner_central_test.py::test_the_quota_holds_over_connectors_and_a_day_that_is_used_up_is_waited_for": [0.1, 0.2]
    "partner_central_test.py::test_what_lets_nobody_in_is_said_once_and_at_once": [0.1, 0.2]
    "postgres_test.py::test_what_cannot_be_followed_is_told": [0.2]
    "prompt_test.py::test_completions[fish-complete -c lakewright]": [0.1, 0.2]
    "prompt_test.py::test_completions[zsh-#compdef lakewright]": [0.1, 0.2]
    "prompt_test.py::test_statements_commands_and_history": [0.1, 0.2]
    "push_test.py::test_what_is_sent_is_a_row_once": [0.2]
    "s3_test.py::test_the_lake_and_the_source_are_in_s3[moto]": [0.2]
    "s3_test.py::test_the_lake_and_the_source_are_in_s3[seaweed]": [0.2]
    "search_test.py::test_a_search_looks_at_the_rows_that_are_meant": [0.2]
    "search_test.py::test_wrong_searches_say_how_they_are_written": [0.2]
    "sitemap_test.py::test_a_site_is_documents_that_follow_it": [0.2]
    "sql_compare_test.py::test_case[decimal-overflow]": [0.2]
    "sql_compare_test.py::test_case[overflow-sum]": [0.2]
    "streams_test.py::test_events_of_a_queue_are_deleted_once_they_are_stored": [0.2]
    "taps_test.py::test_a_tap_is_held_to_its_limits[[print('working') for _ in iter(int, 1)]-limit1-ran longer than 2 s]": [0.2]
    "taps_test.py::test_a_tap_is_held_to_its_limits[[print('working') for _ in iter(int, 1)]-limit2-printed more than 1 MiB]": [0.2]
    "taps_test.py::test_a_tap_is_held_to_its_limits[signal.pause()-limit0-printed nothing for 2 s]": [0.2]
    "tenants_test.py::test_a_token_and_a_table_that_no_pack_makes_are_deleted": [0.2]
    "tenants_test.py::test_nothing_is_left_of_a_deleted_tenant": [0.2]
    "tenants_test.py::test_what_is_deleted_says_what_goes_with_it": [0.2]
    "vectors_test.py::test_a_search_takes_parameters_vectors_and_a_mode": [0.2]
    "walls_test.py::test_a_connector_reads_named_directories_alone_and_never_the_nodes": [0.1, 0.2]
    "walls_test.py::test_a_long_statement_is_refused_and_the_node_lives[ + 1]": [0.1, 0.2]
    "walls_test.py::test_a_long_statement_is_refused_and_the_node_lives[ OR 1 = 2]": [0.1, 0.2]
    "walls_test.py::test_a_long_statement_is_refused_and_the_node_lives[ UNION ALL SELECT 1]": [0.1, 0.2]
    "walls_test.py::test_a_long_statement_is_refused_and_the_node_lives[::int]": [0.1, 0.2]
    "walls_test.py::test_each_tenant_reads_its_own_directory_whatever_links_are_in_it": [0.2]
    "walls_test.py::test_queries_answer_for_the_tokens_tenant_and_say_so_where_another_is_named": [0.1, 0.2]
    "walls_test.py::test_what_no_machine_could_hold_is_refused_before_it_is_made": [0.1, 0.2]
    "webhook_test.py::test_alerts_arrive_signed_and_a_restart_forgets_none": [0.1, 0.2]
    "webhook_test.py::test_one_that_is_gone_gets_nothing_more_and_that_is_told": [0.2]
    "webhook_test.py::test_private_addresses_and_strangers_are_refused": [0.1]

- kind: wording
  reason: "The menu has an entry named Saved, which the test takes for a notice."
  tests:
    "console/management_test.py::test_changes_to_a_user_apply_to_their_open_session": [0.3]

- kind: wording
  reason: "The error for a decimal that overflows was reworded."
  tests:
    "sql_compare_test.py::test_case[decimal-overflow]": [0.3]

- kind: wording
  reason: "EXPLAIN shows no partial aggregate, because a small query runs on one core."
  tests:
    "analytics/joins_test.py::test_join_keys_filter_the_scan_below_an_aggregate[id]": [0.3]
    "analytics/joins_test.py::test_join_keys_filter_the_scan_below_an_aggregate[label]": [0.3]

- kind: wording
  reason: "`explain` also shows whether a column was inferred or declared."
  tests:
    "manual/tutorial_test.py::test_the_tutorial_shows_the_real_output": [0.3, 0.4]

- kind: accepted refusal
  reason: "A table with the rows of both a query and `VALUES` is masked instead of refused."
  tests:
    "console/access/planted_test.py::test_no_copy_shows_the_value[SELECT * FROM appended]": [0.4]

- kind: accepted refusal
  reason: "`1.0` is the name of a release."
  tests:
    "compatibility/setting_test.py::test_administrators_choose_the_release": [1.0]

- kind: accepted refusal
  reason: "Bulk ingestion into the schema `gold` writes a SQL table."
  tests:
    "ingest_test.py::test_a_table_is_made_and_grows_and_is_replaced": [0.2, 0.3, 0.4, 1.0]
    "ingest_test.py::test_plain_flight_puts_rows_at_a_path": [0.2, 0.3, 0.4, 1.0]

- kind: corrected result
  reason: "Bulk ingestion converted times and durations to text without an alert."
  tests:
    "loading/warnings_long_test.py::test_bulk_ingestion_reports_nan_and_nanoseconds[flat]": [1.0]
    "loading/warnings_long_test.py::test_bulk_ingestion_reports_nan_and_nanoseconds[nested]": [1.0]

- kind: accepted refusal
  reason: "`DELETE` accepts `RETURNING`, and a foreign key `ON DELETE CASCADE`."
  tests:
    "dbt_projects/writes_long_test.py::test_a_refused_statement_changes_nothing": [1.0]

- kind: accepted refusal
  reason: "A view can be temporary."
  tests:
    "views/views_test.py::test_invalid_statements[CREATE TEMP VIEW v AS SELECT 1-not supported]": [0.3, 0.4, 1.0]

- kind: accepted refusal
  reason: "Flight SQL prepares and runs table statements, and has savepoints."
  tests:
    "flight_clients_test.py::test_what_cannot_be_written_is_refused_in_words_that_lead_on": [0.3, 0.4, 1.0]
    "flight_session_test.py::test_updates_are_refused_prepared_or_not[INSERT INTO partner_central_opportunity VALUES (?)]": [0.1, 0.2, 0.3, 0.4, 1.0]
    "flight_session_test.py::test_updates_are_refused_prepared_or_not[DELETE FROM partner_central_opportunity]": [0.1, 0.2, 0.3, 0.4, 1.0]
    "flight_session_test.py::test_updates_are_refused_prepared_or_not[UPDATE partner_central_opportunity SET id = ?]": [0.1, 0.2, 0.3, 0.4, 1.0]
    "flight_session_test.py::test_updates_are_refused_prepared_or_not[INSERT INTO nowhere VALUES (1)]": [0.1, 0.2, 0.3, 0.4, 1.0]
    "jdbc_calls_test.py::test_what_cannot_be_done_is_refused_when_it_is_prepared": [0.3, 0.4, 1.0]

- kind: corrected result
  reason: "`pg_class` omitted the indexes of SQL tables."
  tests:
    "dbt_projects/dbt_test.py::test_a_project_is_built_twice_and_documented": [0.4, 1.0]

- kind: security fix
  reason: "The console kept uploaded files in the node's data directory, where no erasure found them."
  tests:
    "console/ingestion/console_upload_test.py::test_an_upload_is_private_and_needs_the_roles_of_load": [0.3, 0.4, 1.0]

- kind: wording
  reason: "`mart list` shows no full build at midnight for a mart that does not use the date."
  tests:
    "refresh/refresh_long_test.py::test_days_are_verified_and_expire": [0.3, 0.4, 1.0]

- kind: accepted refusal
  reason: "`by` is a hint, so it no longer restricts a mart's query."
  tests:
    "refresh/refresh_test.py::test_unsafe_queries_are_refused_with_the_cause": [0.3, 0.4, 1.0]
    "mart_inputs/mart_chains_test.py::test_invalid_marts_are_refused[marts8-mart a]": [0.3, 0.4, 1.0]

- kind: wording
  reason: "The reasons for a full build follow from derived keys and measured costs."
  tests:
    "refresh/refresh_test.py::test_status_reports_how_each_mart_was_built": [0.3, 0.4, 1.0]

- kind: corrected result
  reason: "The forecast expected payouts on days without one, and from a customer that had stopped paying."
  tests:
    "first_sync/outlook_test.py::test_the_forecast_keeps_contracted_and_estimated_amounts_apart": [1.0]

- kind: wording
  reason: "The explorer shows a dash for an empty figure, and a pivot without the list of the same figures."
  tests:
    "console/analysis/explore_test.py::test_an_analyst_explores_without_sql": [0.4, 1.0]
    "console/one_question_test.py::test_generated_questions": [1.0]

- kind: wording
  reason: "Home shows the headlines of reports, and no longer a fixed card for a mart named `pipeline_mart`."
  tests:
    "console/fix_failure_test.py::test_fixed_causes_leave_home_and_a_missing_chart_says_why": [0.4, 1.0]

- kind: accepted refusal
  reason: "A PostgreSQL table without a key is replicated."
  tests:
    "cdc/fidelity_test.py::test_inference_reads_money_and_omits_a_keyless_table": [1.0]
    "postgres_test.py::test_what_cannot_be_followed_is_told": [0.3, 0.4, 1.0]

- kind: placement
  reason: "A table merges beside its reader on one-core nodes too, because splits use the other nodes."
  tests:
    "scale/key_buckets_test.py::test_only_a_reader_with_one_core_leaves_the_merge_to_another_node[1]": [0.4, 1.0]
