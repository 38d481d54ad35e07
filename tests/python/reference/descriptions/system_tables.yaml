# Descriptions of the `system` schema. One entry can cover several comma-separated columns.
access_days:
  about: The number of queries, exports and logins by day.
  note: Updated hourly. Names no user and needs no `admin` role.
  columns:
    day: The UTC date.
    kind: "`query`, `export` or `login`."
    accesses: Number of entries in the access log, including refused ones.
    refused: Number of refused ones.
removed_samples:
  about: The shards whose sample records were removed.
  note: Their quality results and dead letters remain, and the compliance mart omits them.
  columns:
    address_shard: The shard.
access_log:
  about: Every query, export and login.
  note: Requires the `admin` role in addition to a role that can query. See [Access log](../operations/access-log.md).
  columns:
    at: When it ended.
    principal: The user's e-mail address, if known.
    kind: "`query`, `export` or `login`."
    outcome: "`ok`, `refused`, `cancelled` or `failed`."
    statement: The SQL without literals, the name of the API call, or the login method.
    tables: The tables and views that it read, also through history, indexes and metrics.
    rows, took_ms: Rows produced and elapsed milliseconds, for SQL.
    error: The name of the error, or why a login was refused.
    protocol: "`admin`, `console`, `flight_sql`, `iceberg`, `mail`, `postgres` or `push`."
    address: The IP address of the client, or of its proxy if that is not [trusted](../operations/network.md#trusted-proxies).
    token_id: The token that was used.
    node: The node that served it.
    id: Unique ID.
alerts:
  about: Recent alerts.
  columns:
    at: When the alert was raised.
    kind: The [alert kind](alerts.md).
    subject: The affected object, such as a table, stream or node.
    message: Description of the event.
    connector_id, run_id: The related connector and run, if any.
audit:
  about: The audit log of administrative actions.
  note: Requires the `admin` role in addition to a role that can query.
  columns:
    at: Time of the action.
    principal: The caller.
    action: The requested action.
    done: Whether the action succeeded.
    refused: The error, if the action was rejected.
    command_id: ID of the catalog command.
    changes: The objects that changed, with old and new values.
audit_days:
  about: The number of audited actions of users, by day and kind.
  note: Names no user, needs no `admin` role and is kept after audit entries expire.
  columns:
    day: The UTC date.
    kind: The action, such as `create_user` or `pin_pack`. A denied call has the name of the call.
    actions: Number of actions, including refused ones.
    refused: Number of refused or denied actions.
connectors:
  about: Connectors and their status.
  columns:
    connector_id, name: Connector ID and name.
    kind: Source type, such as `files`.
    status: Status, such as `active`, `paused` or `broken`.
    broken_reason: The error that disabled the connector.
    broken_since: When the connector was disabled.
    config: Configuration as JSON, without secrets.
    version: A number that increases when the connector is updated.
    created_at: Creation time.
data_quality_results:
  about: Rule results for each record and entity.
  columns:
    tenant_id, connector_id, ingestion_run_id: The record's tenant, connector and run.
    entity: The entity whose rules were applied.
    address_shard, address_offset: The record's address in Bronze.
    source_key: The record's key, if known.
    is_valid: Whether the record failed no rule.
    failed_rules: Names of the failed rules.
    warnings: Warnings, such as violated business rules.
    checked_at: Validation time.
dead_letters:
  about: Rejected records with their original bytes.
  note: See [Dead letters](../guides/dead-letters.md) to replay these records.
  columns:
    tenant_id, connector_id, ingestion_run_id: The record's tenant, connector and run.
    entity: The entity that rejected the record, if any.
    address_shard, address_offset: The record's address in Bronze.
    source_key: The record's key, if known.
    reason: One of `schema`, `parse`, `invalid_utf8`, `oversize`, `out_of_range`, `too_deep` and `internal`.
    detail: Error message.
    rule: The failed rule, if any.
    location: The record's location in the source, if known.
    payload: The record as received. An oversized record is truncated.
    payload_bytes: Size of the complete record.
    payload_sha256: Hash of the complete record, if it was truncated.
    pack: The pack version that rejected the record.
    rejected_at: Rejection time.
files:
  about: The data files of each table.
  columns:
    schema, table: The table that contains the file.
    file_id: File ID.
    bucket: The table bucket that contains the file.
    path: Path in the lake.
    partition: The file's partition.
    bytes: File size.
    rows, deleted_rows: Rows in the file, and how many of them are hidden from queries.
    first_time, last_time: Range of the rows' partition or ingestion timestamps.
    added_version: Catalog version that added the file.
    written_at: Creation time.
    tier: The [storage class](../operations/storage-tiers.md).
indexes:
  about: Size, age and recall of [search indexes](../guides/search.md#freshness-and-recall).
  columns:
    name, table: The index and its table, which is written as `gold.NAME` if it is not in Silver.
    segments, chunks, vectors: Numbers of segments, text chunks and embeddings.
    bytes: Stored size, including vectors.
    built_at: When the index last changed.
    stale: Whether the keyword index is behind its table or its pinned pack.
    age_seconds: Time since `built_at`.
    vectors_stale: Whether the vectors are behind the table or the pinned pack. Null without a model.
    recall: Fraction of the true nearest neighbours that the latest probe found.
    probed_at: Time of the latest probe.
    text_columns: The indexed columns, separated by commas.
lineage:
  about: Edges of the [lineage graph](../guides/lineage.md).
  note: To page through the edges, use `WHERE commit_seq < N ORDER BY commit_seq DESC LIMIT …`.
  columns:
    from_kind, from_id: The input, of kind `source`, `bronze` or `silver`.
    to_kind, to_id: The output, of kind `bronze`, `silver` or `gold`.
    run_id, connector_id, stream: Origin of the Bronze commit.
    shard: Shard of the Bronze commit.
    from_position, to_position: Source positions before and after the commit, for edges from a source.
    commit_seq: Bronze commit number. Null for edges into marts.
    table: The output table, as `schema.name`. Null for edges into Bronze.
    bucket, watermark: The key range of the Silver table, and the last Bronze commit in its merge.
    job: The job that wrote the output.
damaged_objects:
  about: The missing and damaged objects that have not been [repaired](../operations/repair.md).
  columns:
    path, kind: The object's key in the lake, and its kind.
    layer, table_name: Its table, if it has one.
    fault: What is wrong with it.
    status: "`repairing`, `lost` or `accepted`."
    loss: What a lost object held, or why it cannot be derived.
    failures: The repairs that have failed.
    found_at: When the damage was found.
delivered_files:
  about: The [deliveries](../guides/undo.md#find-the-file-of-a-row) in the file history, with a row for each range of their Bronze records.
  columns:
    delivery_id: The ID that `undo --run` takes.
    stream: The stream that received it.
    file: Its file. For a folder's export, this is the first one.
    status: "`applied`, `held`, or `withdrawn` if it is undone, replaced or incomplete."
    delivered_at, run_id: When it arrived, and in which run.
    shard, first_offset, last_offset: The range of its records.
iceberg_tables:
  about: The state of each table's [Iceberg metadata](../guides/iceberg.md).
  columns:
    layer, table_name: The table.
    status: "`current`, `pending`, `failing` or `unpublished`."
    path: A stable URL for readers without a catalog.
    metadata_location: The URL of the current metadata file.
    version: The catalog version of the current snapshot, which is also its ID.
    published_at: When the table was read for publishing.
    error: Why publishing fails.
mart_builds:
  about: The last build of each retained day of each mart.
  columns:
    mart, as_of_date: The mart and the UTC day.
    built_at: Time of the commit.
    snapshot: The catalog version that the build read.
    rows, files: Size of the result.
    took_ms: Duration in milliseconds.
    refresh: "`full` or `incremental`."
    full_reason: Why the build was full.
    changed_keys: Keys that an incremental build recomputed.
metrics:
  about: The metrics of the schema `metrics`.
  columns:
    model, name: The table and the column.
    label, format, description: The presentation, as defined.
    sort_order: "`asc` or `desc`, if groups are ranked by the metric."
    expression: The expression as written.
    timing: The `at`, `window` or `ago` setting.
    aggregate: The aggregate that a query builder can use in place of `MEASURE`.
    dimensions: The columns by which the metric can be grouped and filtered.
metric_dimensions:
  about: The dimensions of the schema `metrics`.
  columns:
    model, name: The table and the column.
    label, format, description: The presentation, as defined.
    sort_order: "`asc`, `desc` or `listed`."
    expression: The SQL of a computed dimension.
    sort_values: The values that come first, if the order is `listed`.
nodes:
  about: The node that runs the query.
  note: To list all nodes, use `lakewright cluster status`.
  columns:
    node: Node ID.
    version: Lakewright version.
    flight_address: Flight SQL address.
    catalog_version: Latest catalog version on this node.
passport:
  about: Freshness and quality of the tables in the session's last query.
  note: See [Passport](passport.md) for the full definitions.
  columns:
    at: When the passport was created.
    snapshot: Catalog version that the query read.
    schema, table: A table that the query read.
    version: Catalog version of the table's latest commit.
    rows: Number of live rows.
    fresh_as_of: Time up to which the table is current.
    age_seconds: Time from `fresh_as_of` to `at`.
    quality_score: Fraction of valid records in `quality_run`.
    quality_run: The latest run with records.
    open_dead_letters: Rejected records that no replay, rebuild or later record has resolved.
    built_at: For a mart, the time of its latest build.
    stale: For a mart, whether a rebuild is due.
    notices: The query's notices, one per line.
rates:
  about: Exchange rates of the pinned packs.
  note: A mart sees only the rates of its own pack.
  columns:
    pack, currency: Pack name and currency code.
    valid_from, valid_to: The period of the rate. The end is exclusive, and 9999-12-31 for the latest rate.
    rate: US dollars per unit.
    rate_e8: The rate multiplied by 100,000,000, for integer arithmetic.
running_queries:
  about: The running statements of all nodes.
  note: Without the `admin` role, users see only their own.
  columns:
    id: The ID for `lakewright queries cancel`, and of its later entry in `access_log`.
    pid: The argument for `pg_cancel_backend`.
    principal: The user's e-mail address.
    started_at: When it started.
    statement: The SQL without literals.
    rows: Rows produced so far.
    protocol, address, node: The listener, the client's IP address and its node.
    state: "`running`, `queued` or `idle`. See [query concurrency](../operations/sizing.md#concurrent-queries)."
runs:
  about: Ingestion runs and their [ledgers](../concepts/runs.md#the-ledger).
  columns:
    run_id: Run ID.
    connector_id, connector: Connector ID and name.
    entity: Stream name.
    mode: Run mode, such as `batch` or `streaming`.
    status: The [run status](../concepts/runs.md#status).
    trigger: Cause of the run, such as `manual`, `schedule` or `replay`.
    replay_of: For a replay, the original run.
    started_at, ended_at: Start and end times.
    commits: Number of Bronze commits.
    read: Records read.
    accepted, rejected, unmapped: Records by validation result.
    flagged, warned: Accepted records with flags or warnings.
    bytes: Payload bytes read.
    inserted, updated, deleted, unchanged, stale: Merge outcomes, summed over all entities.
    exact: Whether the ledger balances. Null unless the run succeeded.
    error: The error, if the run failed.
    waits_for: The reason, if the run is waiting.
    waits_since: Start of the wait.
shards:
  about: Source shards and their checkpoints.
  columns:
    shard: Shard number.
    connector_id, stream: The shard's connector and stream.
    key: The source's name for the shard.
    status: Either `open`, or `ended` once the source has closed it and it is fully read.
    owner: ID of the node that reads the shard.
    epoch: Ownership epoch, which increases with each assignment.
    position: The last checkpoint, in a source-specific format.
    position_no: A number that increases with each checkpoint.
    next_offset: Bronze offset of the next record.
storage:
  about: Object store usage by layer, measured when queried.
  columns:
    layer: Storage layer.
    objects, bytes: Number and total size of the objects.
    replaced_bytes: Size of the replaced files that await deletion.
tables:
  about: Stored tables and their sizes.
  columns:
    table_id, schema, name: Table ID, schema and name.
    subject: The entity for Silver and change tables, or the source for Bronze.
    files, rows, bytes, buckets: Table size.
    pack: The table's pack version, if any.
    version: Catalog version of the latest commit.
    created_at, updated_at: Times of creation and of the latest commit.
tenants:
  about: The current tenant.
  columns:
    tenant_id, slug, name: Tenant ID, short name and display name.
    plan, status: The tenant's plan and status.
    created_at: Creation time.
users:
  about: Users and their roles.
  note: Requires the `admin` role in addition to a role that can query.
  columns:
    user_id, email, display_name: User ID, email address and name.
    roles: Comma-separated roles.
    status: Account status.
    created_at: Creation time.
