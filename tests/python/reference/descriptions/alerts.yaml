# Every snake_case string in a file that raises alerts counts as a kind, except these.
not_kinds: [access_log, source_recovery, access_key_id, access_token, address_offset, checked_at, data_quality_results,
  dead_letters, endpoint_url, failed_rules, json_nulls, key_scope, kinesis_stream,
  no_value, on_error, poll_ms, queue_url, rejected_at, role_arn, row_keys,
  serde_bytes_vec, settle_ms, source_key, stream_by, type_mismatch, account_id, account_ids, api_key,
  binary_hex, credentials_json, customer_id, index_merge, instance_url, org_id, organization_id,
  private_key, project_id, realm_id, spreadsheet_id, sql_type, tenant_id, exchange_rates, is_valid,
  made_by, needs_review, other_groups, bulk_ingest, records_path, skip_lists, copies_skipped, applies_all, yields_to, total_row, table_encoding, further_sheets,
  slice_replaced, max_record_bytes, damaged_file, is_false, forecast_missed, bad_manifest]

sections:
  Data quality:
    freshness: A table's last accepted record is older than a rule's `max_age`. Tables that never had a record are not checked.
    freshness_restored: The table receives records again, or its freshness rule is removed.
    anomaly_volume: A run's record count is [anomalous](anomalies.md).
    anomaly_missing: A regular delivery is overdue.
    anomaly_scale: The typical value of a numeric column has changed by a large factor.
    anomaly_nulls: A column's null rate in a run is anomalous.
    anomaly_rejects: A run rejects more records than usual, or one of a connector's first runs rejects all records.
    anomaly_values: An `enum` column has a value that no recent run had.
    ledger_residue: The totals in a run's ledger do not balance.
  Iceberg tables:
    publish_stalled: An [Iceberg table](../guides/iceberg.md#monitor-publishing) has been out of date for an hour.
    publish_withdrawn: An Iceberg table was removed after 7 days without a new snapshot.
  Access:
    policy_broken: A [row policy](../operations/access.md#schema-changes) names a table, column or group that is missing or has changed.
    policy_restored: That policy has been repaired or dropped.
  Upgrades:
    upgrade_incomplete: A view, mart, metric or built-in pack needs your change after an [upgrade](../operations/upgrades.md). The message says which.
  Closed months:
    metric_restated: A figure of a [closed month](../guides/metric-history.md#restatements) changes. The message gives the amount and the causes.
    metric_restored: All figures of a closed month equal their closed values again.
    metric_check_failed: The current figures of a closed month cannot be computed.
  Connectors and runs:
    connector_broken: A connector is disabled by a permanent error. The message gives the cause and the recovery steps.
    source_unavailable: A source [keeps failing](../operations/health.md#source-outages). The run waits and retries.
    source_restored: The run that waited for its source has resumed or ended.
    run_failed: One stream cannot be read. The connector's other streams continue.
    schedule_failed: A schedule cannot start a run.
    source_refused: A node is not allowed to read a source. Another node takes over if it has access.
    folder_differs: A [local directory](../guides/sources/files.md#in-a-cluster) has files on a node that does not read it, or is empty and could not be checked on every node.
    stream_unknown: No pack maps a stream, so it has no Silver table, or a tap emits a stream that is not in its catalog.
    absence_refused: Deletes are skipped because a listing or export lacks too many records or cannot be compared with the table.
    record_refused: Partner Central refuses to return a record.
    source_gap: A source could not deliver some of its data. See [Gaps](../concepts/runs.md#gaps).
    day_unfinished: A day of a [data subscription](../guides/sources/data-subscriptions.md#order-of-days) is overdue, or later days wait for it.
    wal_retained: PostgreSQL [retains WAL](../guides/sources/postgres.md#load-on-the-server) for a stream that is not running.
    slot_lost: PostgreSQL no longer has a table's changes, so a new [snapshot](../guides/sources/postgres.md) is taken.
    key_scope_changed: A connector is [created again](../concepts/connectors.md#replacing-a-connector) and may read another account.
    delivery_held: A file is ambiguous, and is [held](../guides/deliveries.md#held-deliveries) until a person decides.
    names_missing: A HubSpot token cannot read the [names of owners or stages](../guides/sources/crm.md#names-and-currency). The records are read without them.
    page_skipped: A sitemap lists pages on another host.
  Source schemas:
    schema_changed: An inferred pack [followed its source](../guides/schema-changes.md), or a source column was replaced by another of the same name.
    schema_mismatch: A stream waits because its pack no longer fits the source. The message gives the change to make.
    column_missing: A source or a file lacks a column that the pack reads.
    midnight_ambiguous: A column that was widened from dates received an instant at midnight UTC, so it [cannot be read west of UTC](sessions.md#dates-in-a-timestamp-column).
    midnight_read_as_date: A column that was widened from dates received a time at midnight UTC, which it [reads as a date](sessions.md#dates-in-a-timestamp-column).
    values_unreadable: Values that do not fit a column's type are stored as null.
  Glue:
    glue_table_changed: Another writer committed to a [Glue table](../guides/glue.md#what-is-registered), and its commit was overwritten.
    glue_optimizer_removed: An enabled [table optimizer](../guides/glue.md#table-optimizers) was found and deleted.
    glue_optimizer_unchecked: A table's optimizers cannot be read or deleted.
  Files:
    file_skipped: A file is skipped, for example because its format is unsupported or its upload exceeded `upload_hours`.
    file_unreadable: A file cannot be opened, for example because access is denied.
    file_outdated: A late or corrected file did not overwrite the rows of [later files](../guides/deliveries.md#order), or an earlier version of an export was skipped.
    file_ledger_full: The [file history](../guides/sources/files.md#file-history) has forgotten its oldest files.
    file_ledger_lost: The file history is missing or damaged, and is rebuilt from the current files.
    file_vanished: A file is deleted before it is fully read.
    files_read_again: Too many recent objects were deleted to determine which were already read, so some are read again.
    encoding_changed: A file's character encoding changes. It is read again from the start.
    bad_encoding: A file is not valid text in its [encoding](file-formats.md#encodings).
    line_completed: A last line that was ingested without a newline has grown and is ingested again.
    key_repeated: Records repeat a [unique key](../concepts/keys.md#unique-keys).
    key_duplicated: A table that compares its key as text has rows with [equal keys](../concepts/keys.md#check-and-repair).
    title_passed: Lines above a table are skipped.
    header_guessed: A table has no header, a header of several rows, or values as column names.
    footer_passed: Totals or footer lines of a table are skipped.
    bad_total: A last row is labelled as a total but is not the sum. Set `total_row`.
    mixed_binary: A binary column of a Parquet or Avro file has text values, and values that are or resemble hexadecimal.
    quoted_lines: A valid CSV record is read as one row, although the lines of a quoted cell resemble records.
    file_limit_exceeded: A file exceeds a limit on cells, columns, nesting or decompressed size.
    content_skipped: A JSON document has [data outside its list of records](file-formats.md#lists-in-a-json-document), or an archive has members that are hidden or replaced.
    lists_nested: A JSON document with several lists of objects is read as one record.
    bad_json: A JSON file is cut off, or further documents or malformed JSON follow its list of records.
    no_records: A JSON file has no array at `records_path`.
    bad_archive: An archive cannot be read.
    bad_avro: An Avro file cannot be read.
    bad_compression: A file or message cannot be decompressed.
    records_misrouted: Aggregated Kinesis records outside their shard's hash key range were skipped.
    bad_document: Text cannot be extracted from a document or web page.
    file_set_aside: A file is skipped because [a node crashed twice](../operations/health.md#inputs-that-crash-a-node) while reading it.
    records_set_aside: A stream stops because [a node crashed twice](../operations/health.md#inputs-that-crash-a-node) while reading its next records.
    bad_header: A CSV header is invalid.
    bad_binary: Two values of a binary column would become the same string. Set `binary_hex` and start a full run.
    bad_parquet: A Parquet file cannot be read.
    bad_workbook: A workbook is unreadable or too large, or has a formula without a result.
  Tables, search and sinks:
    rebuild_rejected: A rebuild rejects records that the table previously contained.
    rollback_failed: Part of a failed load stays in its table, because the rows that it overwrote have expired from Bronze and their files were deleted meanwhile. Load the files again.
    restore_incomplete: A restore cannot repeat a replacement or column change that is newer than its backup.
    rebuild_failed: A rebuild fails. It is retried every minute.
    rebuild_incomplete: A rebuild keeps some rows as they are, because files of their records are lost.
    object_damaged: An object is missing or damaged, and is being [repaired](../operations/repair.md).
    object_lost: A missing or damaged object cannot be derived.
    rates_outdated: The followed [exchange rates](../guides/exchange-rates.md) cannot be updated, so the last ones still apply.
    rates_restored: The followed exchange rates are up to date again.
    object_unreadable: The [scrub](../operations/checksums.md) cannot read an object, although the store is available. Correct its permissions, or delete it to start its repair.
    object_repaired: A missing or damaged object is replaced, intact again or no longer in use.
    deletions_forgotten: A lost key index is [rebuilt](../operations/repair.md) without the deletions that Bronze no longer has.
    index_merge_failed: The background merge of a table's key index fails three times in a row. It is retried at least every five minutes.
    mart_differs: The [daily verification](../guides/incremental-marts.md#daily-verification) finds that a mart differs from a full build.
    mart_check_failed: A [check](../guides/marts.md#checks) has found more violations than before.
    mart_failed: A mart, a search index or its vectors cannot be built.
    embedding_refused: The [embedding service](../guides/search.md#embedding-models) refuses some texts.
    index_late: A [search index](../guides/search.md#freshness-and-recall) falls behind its table.
    index_caught_up: The index is current again.
    index_recall: Vector search finds too few of the true nearest neighbours.
    index_recall_restored: Recall has recovered.
    lance_failed: A [Lance dataset](../guides/lance.md) could not be published three times in a row. Publishing is retried.
    sink_failed: A [sink](../guides/sinks.md) cannot write to its vector store. It keeps retrying.
    sink_restored: The sink is current again.
    sink_unindexed: A sink's pgvector table has no vector index, so searches scan every row.
  Storage:
    lake_away: The lake is full or unavailable. Runs wait until it is writable.
    lake_back: The lake is writable again.
    rows_expiring: A user has applied retention to current rows, or some rows of a table are about to expire.
  Webhooks:
    lineage_dropped: An OpenLineage event is rejected, cannot be delivered for a day, or leaves a full queue.
    webhook_gone: A webhook returns HTTP 410. It receives no further alerts.
    watch: A [watched question](../guides/console-sharing.md#watch-it) has a message. It goes only to the chosen webhook, and is not stored.
    alerts_dismissed: An operator [dismisses](../guides/console.md#what-needs-attention) the open alerts of one kind.
    webhook_test: A user runs `lakewright webhook test`.
  E-mail:
    mail_failed: A user's [scheduled report](../guides/reports.md#send-it-by-e-mail) has not reached a recipient.
    mail_restored: None of that user's scheduled reports fails any longer.
  Cluster (`system` tenant only):
    clock_differs: A node's clock differs from the leader's by more than 3 seconds.
    clock_jumped: The clock has jumped ahead by more than 14 days, or is more than 15 minutes behind the catalog.
    lake_copied: The lake was opened in a new place, and its integrations are paused.
    lake_declared: The lake has been declared moved or cloned.
    clock_settled: The clock has been corrected or confirmed.
    key_not_exported: The cluster key may exist only on [disposable disks](../operations/cluster.md#keep-a-copy-of-the-key).
    node_dead: A node has not responded for 30 seconds.
    node_back: That node responds again, or was removed.
    key_exported: A copy of the cluster key has been verified, or the nodes read it from elsewhere.
    clock_agrees: The clocks agree again.
    backup_old: Catalog backups are failing, and the latest is older than twice `catalog.backup_every`.
    backup_differs: "`backup verify` found that a restore would differ from the live cluster."
    archive_failed: Old runs and commit records repeatedly could not be moved to the lake, so the catalog grows.
    backup_new: A backup succeeds again.
    catalog_differs: A node's catalog has diverged from the other copies.
