# Section, then Rust file, then one `label: value` per limit.
# In a value, <NAME> is a constant of the file, and <text with ? in it> is the expression that
# replaces the ? in the file's source. Append |bytes, |seconds or |micros to format it with a unit.
Tenants:
  storage/catalog/src/apply/limits.rs:
    Tenants per cluster: '<"tenants", max_count: ?,>'
    Users per tenant: '<"users", max_count: ?,>'
    Tokens per tenant: '<"tokens", max_count: ?,>'
    Pack versions per tenant: '<"packs", max_count: ?,>'
    Tables per tenant: '<"tables", max_count: ?,>'
    Runs per tenant, excluding archived runs: '<"runs", max_count: ?,>'
  storage/query/src/statements/access/change.rs:
    Groups, grants and row policies of a tenant: <MAX_RULES_BYTES|bytes>
  node/reports/src/workbook/mod.rs:
    Excel download: <MAX_SHEET_CELLS> cells and <MAX_SHEET_MIB> MiB
  node/admin/src/configuration/fleet/mod.rs:
    Tenants in a fleet file: <MAX_TENANTS>
    Configuration directory: <MAX_DIRECTORY_BYTES|bytes>
  node/admin/src/service/servers.rs:
    All directories of a fleet: <MAX_FLEET_BYTES|bytes>
  storage/catalog/src/apply/webhooks.rs:
    Webhooks per tenant: <MAX_WEBHOOKS>
  storage/catalog/src/apply/lineage.rs:
    Queued OpenLineage entries per tenant: <MAX_LINEAGE_EVENTS>
  storage/catalog/src/apply/search.rs:
    Sinks per tenant: <MAX_SINKS>
  proto/src/ids.rs:
    Tenant slug, or name of a connector, webhook or sink: <s.len() <= ?> characters
Iceberg catalogs:
  node/src/iceberg/credentials.rs:
    Lifetime of vended credentials: <LIFETIME_S|seconds>
  actors/publish/src/glue/names.rs:
    Glue database prefix: <MAX_PREFIX_BYTES> characters
Metric history:
  storage/catalog/src/records/history.rs:
    Closings per tenant: <MAX>
    Figures per closing: <MAX_FIGURES>
  node/admin/src/answers/compare.rs:
    Contributors in `metric compare`: <MAX_CONTRIBUTORS>
  node/admin/src/data/metrics/why.rs:
    Rows per part in `metric why`: <MAX_ROWS>
Retention:
  storage/catalog/src/records/lifecycle.rs:
    Legal holds per tenant: <MAX>
  node/admin/src/lake/lifecycle.rs:
    Longest finite retention period: <MAX_DAYS> days
  storage/catalog/src/apply/alerts.rs:
    Alerts per tenant: The latest <MAX_ALERTS>
    Gaps listed on a run: The latest <MAX_GAPS>
  storage/src/paths/system.rs:
    Access log entries: At least <ACCESS_LOG_DAYS> days
  storage/query/src/relations/activity/spool.rs:
    Access log entries that wait for the lake, per tenant and node: <MAX_SPOOL_BYTES|bytes>
  storage/query/src/relations/activity/mod.rs:
    Recorded logins with unknown credentials, per tenant and node: <MAX_ANONYMOUS> per minute
  storage/query/src/relations/activity/redact.rs:
    Text of a statement in the access log: <MAX_TEXT_BYTES|bytes>
  storage/catalog/src/apply/audit.rs:
    Audit entries per tenant: The latest <MAX_AUDIT_ENTRIES>, for <KEEP|micros>
  node/server/src/auth/denials.rs:
    Audited denials per user and node: <DENIALS_PER_HOUR> per hour
  storage/catalog/src/apply/quiet.rs:
    Empty runs per stream: The latest <KEPT>, and as many failed ones
  actors/src/maintenance/delete_dropped.rs:
    Replaced data files: <KEEP_US|micros>
  node/admin/src/idempotency.rs:
    Results for retries with the same `request_id`: <RESULT_RETENTION_US|micros>
  node/admin/src/retries.rs:
    Size of such a result: <MAX_RESPONSE_BYTES|bytes>
  node/admin/src/new_tokens.rs:
    New token secrets for such retries: <CAPACITY> per node, for <KEPT_FOR|seconds>
SQL:
  storage/sql/src/rewrite/limits.rs:
    Statement length: <MAX_SQL|bytes>
    Operators per statement: <MAX_OPERATORS>
    Nesting of parentheses and types: <MAX_NESTING>; expressions and subqueries have a lower limit
    Table references per statement: <MAX_RELATIONS>
  storage/sql/src/functions/pivot.rs:
    Columns created by `PIVOT`: <MAX_COLUMNS>
  storage/sql/src/functions/to_char/numbers.rs:
    Number pattern in `to_char`: <MAX_PATTERN_BYTES|bytes>
  storage/sql/src/functions/to_char/times.rs:
    Timestamp pattern in `to_char`: <MAX_PATTERN_BYTES|bytes>
  storage/query/src/execution/memory/mod.rs:
    Output of a function for one batch of rows: <MAX_RESULT_BYTES|bytes>
    Character comparisons by `levenshtein` per batch: <PAIRS>
  storage/query/src/relations/client/settings.rs:
    Session setting value: <MAX_VALUE_BYTES|bytes>; longer values are truncated
Views:
  storage/query/src/statements/views/check.rs:
    Plain views per tenant: <MAX_VIEWS>
    Materialized views per tenant: <MAX_MATERIALIZED_VIEWS>
    Tables per tenant that SQL creates: <MAX_TABLES>
  storage/query/src/statements/tables/execute.rs:
    Relations that one transaction changes: <MAX_CHANGES>
  storage/query/src/statements/tables/commit/repeats.rs:
    Time for which a statement is repeated after a conflict: <REPEAT_FOR|seconds>
  storage/query/src/statements/views/statement.rs:
    Length of a view statement: <MAX_VIEW_SQL|bytes>
  storage/query/src/relations/views/saved.rs:
    All view definitions of a tenant: <MAX_PACK_BYTES|bytes>
  storage/query/src/planning/views.rs:
    Nesting of views: <MAX_VIEW_DEPTH>
    Plan nodes of an expanded view: <MAX_VIEW_NODES>
  storage/catalog/src/apply/packs.rs:
    Versions of a tenant's views: The latest <KEPT_VERSIONS>
PostgreSQL protocol:
  flight/postgres/src/transport.rs:
    A message with SQL or parameters: <MAX_SCRIPT_BYTES|bytes>
  storage/sql/src/statement/bind.rs:
    The values of a statement, counting each use of a parameter: <MAX_BOUND_BYTES|bytes>
  flight/postgres/src/statement/copy/input.rs:
    A row of `COPY FROM`: <MAX_ROW_BYTES|bytes>
  flight/postgres/src/server.rs:
    Concurrent logins per node: <MAX_LOGINS>; further clients wait
    Time to log in: <LOGIN_TIMEOUT|seconds>
  flight/postgres/src/connection/state.rs:
    Prepared statements per connection: <MAX_STATEMENTS>, with <MAX_STATEMENT_BYTES|bytes> in total
    Cursors and named portals per connection: <MAX_PORTALS>
  flight/src/session/control.rs:
    Distinct savepoints per transaction: <MAX_SAVEPOINTS>
  flight/src/session/options.rs:
    Names and values of a session's settings: <MAX_SETTING_BYTES|bytes>
Flight SQL:
  flight/src/sql/fresh.rs:
    Wait of a `fresh` query for its marts: <MAX_MART_WAIT|seconds>
  flight/src/execution/running.rs:
    Message size: "<message_bytes: ?,|bytes>"
  flight/src/execution/parameters.rs:
    Bound parameters: <MAX_BYTES|bytes>
    Bindings kept per node for clients that ignore the updated handle: <MAX_PENDING>, with <MAX_PENDING_BYTES|bytes> in total, for <PENDING_TTL|seconds>
  storage/query/src/planning/metrics/instants.rs:
    Instants in a `known_at` list: <MAX_INSTANTS>
  storage/query/src/planning/metrics/aggregate.rs:
    Grouping sets for a metric with `at`, `window` or `ago`: <MAX_TIMED_SETS>
  storage/query/src/planning/metrics/time/steps.rs:
    Different `at`, `window` and `ago` settings per aggregate: <TIMING_BITS>
    Pairs of a period and a step that it reads: <MAX_STEPS>
  storage/query/src/planning/planned.rs:
    Parameter rows per execution: <MAX_ROWS>
  flight/src/sql/repeated.rs:
    One `DoExchange` result: <MAX_RESULT_BYTES|bytes>
  flight/src/execution/ticket.rs:
    Ticket lifetime: <TICKET_LIFE|micros>
  flight/src/session/cache.rs:
    Sessions per tenant and node that a cookie cannot restore: <MAX_SESSIONS>; the least recently used is evicted
    Idle time of a cookie session: <IDLE|seconds>
  flight/src/sql/cookie.rs:
    Options that a cookie restores: <MAX_OPTION_BYTES|bytes>
  flight/src/session/connection.rs:
    Sessions per connection: <MAX_USERS>; further users get a new session on each call
  node/admin/src/ingest/staging.rs:
    Staged data per bulk ingestion: <MAX_BYTES|bytes>
Packs and tables:
  actors/src/transaction/mod.rs:
    Queued loads and other operations per table and node: <MAX_QUEUED>
  node/cli/src/commands/pack.rs:
    Pack size: <MAX_BYTES|bytes>
  storage/src/pack/load/nesting.rs:
    Nesting in a YAML file: 128; <MAX_OPEN_BRACKETS> open brackets, counting those in strings and comments
  storage/src/paths/names.rs:
    Table or column name: <s.len() <= ? && s.starts_with> bytes
    Bronze source name (`kind.stream`): <s.len() <= ? && s.split_once> bytes
  storage/src/pack/lists.rs:
    Depth of child tables: <MAX_LIST_DEPTH>
  actors/src/pipeline/lists/documents.rs:
    Elements of one record for a child table: <MAX_EXPANDED_BYTES|bytes>, counting the parent's fields and <ELEMENT_BYTES> bytes in each
  actors/src/packs/infer/nested/survey.rs:
    Nested data that is inferred for a table: <MAX_CHILD_TABLES> child tables, <MAX_PATHS> paths and a depth of <MAX_DEPTH>; the rest stays JSON
  storage/src/pack/types.rs:
    Decimal precision: <..=?).contains(&precision)> digits
  storage/query/src/planning/marts/shape.rs:
    Marts in a chain: <MAX_CHAIN>
  storage/src/pack/marts.rs:
    SQL file of a mart: <MAX_SQL|bytes>
    "`debounce_seconds`": <..=?).contains(&seconds)>
  actors/marts/src/refresh/output.rs:
    Rows per mart build: <MAX_ROWS>
    Rows of a mart with a `by` key: <MAX_KEYED_ROWS>
  storage/query/src/statements/keyed/search.rs:
    Keys per incremental build: <MAX_KEYS>
  actors/marts/src/refresh/changes.rs:
    Changed rows per input of an incremental build: <MAX_CHANGED_BYTES|bytes>
  storage/catalog/src/apply/days.rs:
    "Days kept with `days: latest`, besides month ends": <DAYS_KEPT>
  storage/src/silver/lookups/mod.rs:
    Lookup matches per batch: <MAX_MATCHES>
  storage/src/silver/compact.rs:
    Rows per compaction step: <MAX_ROWS>
    Silver files that compaction combines: Those with fewer than <LARGE_ROWS> rows and under 64 MiB
    Deleted rows before a larger file is rewritten: <MAX_DELETED>%
  storage/src/object/parts.rs:
    Data file, such as one build of a mart: <MAX_PARTS> parts of <PART_BYTES|bytes>
  actors/src/packs/infer/types/mod.rs:
    Inferred columns: <COLUMNS>
  actors/src/packs/infer/names.rs:
    Inferred table or column name: <MAX_NAME_LENGTH> bytes
  actors/src/packs/infer/source.rs:
    Sample per stream for `pack infer --connector`: <RECORDS> records or <TIME|seconds>
  actors/marts/src/drift/fields.rs:
    Fields in `pack drift`: <MAX_TRACKED> tracked, <MAX_REPORTED> reported
  storage/catalog/src/records/profile.rs:
    Columns checked for null anomalies: <MAX_COLUMNS>
    Numeric columns checked for a changed scale: <MAX_AMOUNTS>
    Enum columns checked for new values: <MAX_ENUMS>, each with up to <MAX_VALUES> values totalling <MAX_VALUE_BYTES|bytes>
Search and sinks:
  storage/query/src/planning/search/mod.rs:
    Searches per statement: <MAX_SEARCHES>
  storage/query/src/planning/search/call.rs:
    Results per search (`k`): <MAX_RESULTS>
    Query text: <MAX_QUERY_BYTES|bytes>
    Length of an `excerpt`: <MIN_EXCERPT> to <MAX_EXCERPT> characters
  storage/search/src/row_values.rs:
    Values of the `columns` of a Lance dataset: <MAX_BYTES|bytes>
  storage/query/src/planning/search/searcher.rs:
    Rows matched by `filter`: <MAX_FILTER_ROWS>
    Text that `similar` uses as keywords: <SIMILAR_QUERY_CHARS> characters
  storage/src/pack/platinum/mod.rs:
    Chunk length (`max_tokens`): <(?..=> to <..=?).contains(&chunking.max_tokens)>
  storage/search/src/analysis/keywords.rs:
    Phrases and codes per query that rank first: <MAX_LITERALS>
  storage/search/src/index.rs:
    Matches of a phrase that rank first: <EXACT_CHUNKS> chunks per segment
  storage/search/src/embed/refusals.rs:
    Texts per index that the embedding service may refuse: <MAX_REFUSED>
  storage/search/src/models.rs:
    Embedding model size: <MAX_MODEL_BYTES|bytes>
    Model name: <..=?).contains(&name.len())> characters
    Models in memory per node: <MAX_CACHED>
  storage/search/src/service.rs:
    Embedding service response time: <QUERY_TIMEOUT|seconds> for queries, <REQUEST_TIMEOUT|seconds> for indexing
  storage/search/src/segments.rs:
    Disk cache for indexes per node: <DISK|bytes>
  storage/src/pack/platinum/clusters.rs:
    Clusters per table (`count`): <(?..=> to <..=?).contains(&self.count)>
  actors/marts/src/clusters/mod.rs:
    Members per cluster table: <MAX_MEMBERS>, with names totalling <MAX_NAME_BYTES|bytes>
  actors/sinks/src/follower.rs:
    Rows per sink: <MAX_ROWS>
  node/admin/src/data/sinks.rs:
    Sink URL or secret: <MAX_TEXT|bytes>
  actors/sinks/src/lib.rs:
    Sink target name: <target.len() > ?> characters
  actors/sinks/src/pgvector.rs:
    Dimensions for a pgvector HNSW index: <INDEXED_WIDTH>; larger vectors are stored without an index
  actors/sinks/src/pinecone.rs:
    Pinecone metadata per record: <METADATA_BYTES|bytes>; above this, the text is omitted
Ingestion:
  node/load/src/decode/json_lists.rs:
    Tables from one JSON document: <MAX_LISTS>
  node/load/src/session.rs:
    Running and queued loads per tenant and node: <MAX_ADMITTED>
  actors/src/pipeline/scan/mod.rs:
    JSON nesting depth: <MAX_DEPTH>
  actors/sources/src/common/batch.rs:
    Part of an oversized record that is kept: <HEAD_BYTES|bytes>
  actors/src/supervision/shard/export.rs:
    Rows deleted by an empty snapshot that is a stream's first read: <MAX_ATOMIC_DELETES>; the next full run deletes any number
    Rows deleted by a snapshot that may be incomplete: <DELETE_THRESHOLD> or <PERCENT>%, whichever is greater
  actors/src/reprocess/replay.rs:
    Dead letters per replay: <MAX_ADDRESSES>
  node/admin/src/ingestion/schedules.rs:
    Schedule jitter: <MAX_JITTER_SECONDS|seconds>
Sources:
  storage/src/object/bucket/listings.rs:
    Page of an S3 listing: <MAX_BYTES|bytes> and <MAX_ATTRIBUTES> XML attributes
  node/admin/src/ingestion/uploads.rs:
    Uploaded file: <MAX_BYTES|bytes>
  actors/sources/src/files/config/mod.rs:
    Record in a file: "<max_record_bytes: ?,|bytes> by default (`max_record_bytes`)"
  actors/sources/src/files/decode/open/archive.rs:
    Files per archive: <MAX_MEMBERS>
  actors/sources/src/files/decode/open/content.rs:
    Decompressed size of a file that needs random access, such as zipped Parquet: <UNPACKED|bytes>
  actors/sources/src/files/decode/records/sheet/book.rs:
    Workbook: <MAX_BYTES|bytes>, or <MAX_UNPACKED|bytes> decompressed
  actors/sources/src/files/decode/records/sheet/grid.rs:
    Filled cells in a worksheet: <MAX_CELLS>; XLS and ODS count all sheets, with the empty cells in between
    Text in a worksheet: <MAX_TEXT|bytes>
  actors/sources/src/files/find/source.rs:
    Columns in a file: <MAX_COLUMNS>
    Decompressed size of a file or archive: <FREE_EXPANSION|bytes> or <MAX_RATIO> times its size, whichever is greater
  actors/sources/src/files/decode/records/parquet_footer.rs:
    Parquet nesting depth: <MAX_DEPTH>; a list or map counts twice
  actors/sources/src/files/decode/records/avro_schema.rs:
    Avro nesting depth: <MAX_DEPTH>; recursive types are refused
    Types in an Avro schema: <MAX_TYPES>, counting each use of a named type
  actors/sources/src/files/decode/records/framer/document.rs:
    Values beside the list of a JSON document that become columns: <MAX_VALUE_BYTES|bytes> each, and <MAX_SHARED_BYTES|bytes> in all
  actors/sources/src/files/decode/layout/head.rs:
    Rows searched for a header: <HEAD_ROWS>
  actors/sources/src/files/config/header.rs:
    Last line that the `header` setting can name: <LAST_HEADER_LINE>
  actors/sources/src/files/connector.rs:
    Workbooks opened to discover streams: <WORKBOOKS>
  actors/sources/src/files/decode/records/form.rs:
    Lists examined in a JSON document: <MAX_LISTS>
  actors/sources/src/files/decode/records/totals.rs:
    Subtotals in a CSV file: <MAX_SUBTOTALS>
    CSV footer: <FOOTER|bytes>; a longer one is read as records
  actors/sources/src/common/document/mod.rs:
    Document: <MAX_BYTES|bytes>
  actors/sources/src/common/document/word.rs:
    XML in one part of a Word file: <MAX_PART_BYTES|bytes>
  actors/sources/src/common/document/child.rs:
    Memory for parsing a document: <MEMORY_BYTES|bytes>
    CPU time for parsing a document: <BASE_TIME|seconds>, plus <TIME_PER_MIB|seconds> per MiB
  actors/sources/src/postgres/wal/window.rs:
    Decoded PostgreSQL transaction: <MAX_SPILL_BYTES|bytes>, buffered on disk beyond <MEMORY_BYTES|bytes>
  actors/sources/src/common/messages/mod.rs:
    Batch of messages after unpacking: <MAX_EXPANDED_BYTES|bytes>
  actors/sources/src/push/body.rs:
    HTTP push request, before and after decompression: <MAX_BODY_BYTES|bytes>
    List elements in a push request for a stream with child tables: <MAX_ELEMENTS>
  actors/sources/src/sitemap/map.rs:
    Uncompressed sitemap: <MAX_BYTES|bytes>
  actors/sources/src/sitemap/site.rs:
    Sitemaps per site: <MAX_SITEMAPS>
    Pages per site: <MAX_PAGES>
    Page URL: <MAX_URL_BYTES|bytes>
  actors/connector/src/http.rs:
    CRM API response: <MAX_RESPONSE_BYTES|bytes> within <REQUEST_TIMEOUT|seconds>
  actors/connector/src/aws/secrets.rs:
    Reuse of a value from Secrets Manager: <MAX_AGE|seconds>
  storage/src/network/mod.rs:
    Consecutive HTTP redirects: <MAX_REDIRECTS>
  actors/sources/src/crm/connector.rs:
    CRM `poll_seconds`: <"poll_seconds", 60.0, ?,> to <"poll_seconds", 60.0, 0.1, ?)>
    CRM `reconcile_hours`: <"reconcile_hours", 168.0, 0.0, ?)>
  actors/sources/src/partner_central/config.rs:
    Partner Central `overlap_seconds`: <overlap_seconds > ?>
  actors/sources/src/taps/process/mod.rs:
    Tap catalog: <CATALOG|bytes>
  actors/sources/src/taps/process/rewrites.rs:
    Configuration rewritten by a tap: <MAX_CONFIG_BYTES|bytes>
  actors/sources/src/taps/tap.rs:
    Tap discovery time: <DISCOVERY_TIMEOUT|seconds>
Administration:
  node/src/monitoring/collector.rs:
    Prometheus series read from the catalog: <MAX_TENANT_SERIES> per tenant, <MAX_SERIES> per node
  node/admin/src/pages.rs:
    Items per page of a list call: <n.min(?)>
  node/src/process/serve.rs:
    Time until an admin call starts to respond: <CALL_WITHIN|seconds>
  node/admin/src/data/explain/mod.rs:
    Rows returned by `explain`: <MAX_LIMIT>
    Payload returned by `explain`: <MAX_PAYLOAD|bytes>
  node/admin/src/data/undo.rs:
    Operations listed by `undo --list`: <MAX_LISTED>
  node/admin/src/data/lineage.rs:
    Nodes per lineage walk: <MAX_NODES>
  node/admin/src/ingestion/alerts.rs:
    Alerts shown when a run ends: <MAX_RUN_ALERTS>
  node/admin/src/ingestion/sync/mod.rs:
    Timeout of a sync: <MAX_SYNC_TIMEOUT|seconds>
  node/admin/src/tenancy/webhooks.rs:
    Alert kinds per webhook filter: <MAX_KINDS>
    Webhook URL: <MAX_TEXT|bytes>
  storage/catalog/src/records/mail.rs:
    Reports sent by e-mail per tenant: <MAX_PER_TENANT>
    Reports sent on request, or within a day of a change of their schedule, per user in 24 hours: <MAX_PER_DAY>
  node/admin/src/tenancy/watches/mail/context.rs:
    Recipients per report: <MAX_RECIPIENTS>
  actors/src/alerts/webhooks/send.rs:
    Webhook response time: <TIMEOUT|seconds>
  storage/src/retry.rs:
    Webhook `Retry-After`: <MAX_RETRY_AFTER|seconds>
  actors/marts/src/watch/mod.rs:
    Tenants building marts concurrently per node: <MAX_TENANTS>
  node/admin/src/service.rs:
    Concurrent table verifications and pack diffs per node: <MAX_VERIFICATIONS>
  node/admin/src/cluster/mod.rs:
    Join token lifetime: <LONGEST_TTL_S|seconds>
Reports:
  storage/metrics/src/report/check.rs:
    File size: <MAX_BYTES|bytes>
  storage/metrics/src/report/mod.rs:
    Blocks per report: <MAX_BLOCKS>
    "`limit` of a block": <MAX_LIMIT>
  storage/metrics/src/report/packs.rs:
    Reports per pack: <MAX_REPORTS>
  node/reports/src/runner/mod.rs:
    Time for all queries of a console page: <PAGE_TIME|seconds>
    Time for all queries of a downloaded report: <DOWNLOAD_TIME|seconds>
  storage/catalog/src/records/bookmark.rs:
    Saved questions and reports per user: <MAX_PER_USER>
  node/admin/src/tenancy/bookmarks.rs:
    Saved question or report, URL-encoded: <MAX_ADDRESS_BYTES|bytes>
Metric definitions:
  storage/metrics/src/parse/yaml.rs:
    File size: <MAX_FILE_BYTES|bytes>
  storage/metrics/src/parse/mod.rs:
    Models per pack: <MAX_MODELS>
    Metrics per pack: <MAX_METRICS>
    Joins per model: <MAX_JOINS>
    Values in a dimension's order: <MAX_ORDERED_VALUES>
  proto/src/format.rs:
    Format: <MAX_FORMAT_BYTES|bytes>
  storage/metrics/src/parse/sql.rs:
    Expression or condition: <MAX_EXPRESSION_BYTES|bytes>
  storage/metrics/src/parse/expression.rs:
    Operands of a metric and the metrics that it uses: <MAX_OPERANDS>
  storage/metrics/src/merge/metric.rs:
    SQL of a metric and the metrics that it uses: <MAX_METRIC_BYTES|bytes>
  storage/metrics/src/merge/place.rs:
    Depth of metric references: <MAX_DEPTH>
  storage/metrics/src/parse/values.rs:
    Length of a window or offset: <MAX_SPAN_YEARS> years
Erasure:
  storage/catalog/src/apply/subject.rs:
    Erasures per tenant: <MAX_ERASURES>
    Unfinished erasures per tenant: <MAX_OPEN_ERASURES>
  actors/erasure/src/request/identifiers.rs:
    Identifiers per erasure: <MAX_IDENTIFIERS>
    Identifier or reference: <MAX_BYTES|bytes>
  actors/erasure/src/request/keys.rs:
    Keys per erasure: <MAX_KEYS>
  actors/erasure/src/derived/traces.rs:
    Values searched for in past days of marts: <MAX_TRACES>
  actors/erasure/src/derived/recompute.rs:
    Rows of a past day that is recomputed: <MAX_LABELS>
Console uploads:
  node/console/src/ingestion/uploads.rs:
    Size of an upload: <MAX_UPLOAD_BYTES|bytes>
    Files per upload: <MAX_FILES>
    Waiting uploads per tenant: <MAX_TENANT_BYTES|bytes>
    Waiting uploads per node: <MAX_NODE_BYTES|bytes>
Console server:
  node/console/src/server/mod.rs:
    Browser connections per node: <MAX_CONNECTIONS>
  node/console/src/web/params.rs:
    Size of a form: <MAX_FORM_BYTES|bytes>
