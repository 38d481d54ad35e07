# One section per deserialized type in storage/src/pack. `nested` gives the type of a key that is
# deserialized in a second step, and so cannot be read from the declaration.
RawPack:
  title: entities.yaml
  nested: {entities: Vec<RawEntity>, rates: "BTreeMap<String, Vec<RawRate>>", settings: "BTreeMap<String, String>"}
  keys:
    pack: Pack name.
    rates: Exchange rates by currency code, for `first_of` columns.
    entities: One entity per Silver table.
    reads: Built-in packs whose tables the marts read. The tables are empty until that pack is pinned.
    settings: The default of each [setting](../guides/marts.md#settings), which can also be a whole number, a boolean or a list of strings.
RawEntity:
  title: Entity
  nested: {fields: Vec<RawField>, rules: Vec<RawRule>, lookups: Vec<RawLookup>, missing: String, versions: String}
  keys:
    name: Entity name, shown in ledgers and quality results.
    table: Silver table name.
    parent: Makes this a [child table](../guides/packs.md#child-tables) of an earlier entity, from which it takes `streams`, `key`, `version`, `partition`, `operation`, `only` and `missing`.
    each: The list whose elements are the rows of a child table, such as `$.lines[*]`.
    streams: The connector streams to map.
    key: Identifies the row to upsert.
    origin: Who chose the key, and whether the entity follows its source.
    version: Orders the records of a key. By default, a later read wins.
    versions: "`all` keeps [every version](../concepts/layers.md#source-versions) in history."
    partition: Path of the timestamp that partitions the table. Defaults to the ingestion time.
    operation: Identifies records that delete a row.
    only: Maps only the matching records. Deletes always pass.
    missing: If a file lacks a column, `keep` (default) retains the existing values and `null` clears them.
    loose_names: Lets a path such as `$.due_date` also read the fields `Due Date`, `due-date` and `dueDate`.
    fields: The table's columns.
    rules: Data quality rules.
    known: Paths of source fields that are deliberately unmapped. They are omitted from `_extra`. A [schema change](../guides/schema-changes.md) never adds or widens a listed field, or stops the stream for it.
    lookups: Joins to other Silver tables of the pack.
RawKey:
  title: Key
  keys:
    path: Path of the key. Required unless `per_record` is set.
    per_record: Makes each record a row, unless the source supplies a key. A record that is read again from the same location is not duplicated.
    rekey: Allows the key to change, which rebuilds the table from Bronze. Keys supplied by the source are ignored, so deletes that carry only such a key no longer apply.
    unique: Makes a key that [repeats within a file](../concepts/keys.md#unique-keys) an error instead of an update.
    and: Further paths of a composite key.
    scope: Path of a value, such as an account ID, within which keys are unique. Defaults to the connector's key scope, or its ID.
RawOrigin:
  title: Origin
  nested: {follows: String, nested: String}
  keys:
    guessed_key: The paths that inference chose. While the key has them, it is [checked](../concepts/keys.md#guessed-keys) in each file.
    declared_key: States that you or the source chose the key.
    positional: States that the guessed key is a placeholder for the connector's `row_keys`.
    follows: Whether the entity [follows its source](../guides/schema-changes.md). Use a boolean, or the checksum with which it follows until its mapping is edited.
    nested: What inference adds for [objects and lists](../guides/load.md#nested-data), which is `json` (nothing), `columns` or `tables`.
RawVersion:
  title: Version
  keys:
    path: Path of the version. The highest version wins.
    type: One of `timestamp`, `nanoseconds` (a timestamp until the year 2262) and `int64`.
    optional: Lets a record without a version replace its row and take that row's version, instead of being rejected.
    older: Path of a timestamp that orders records without a version. They sort before all versioned records.
    then: Path of a timestamp that orders records whose versions are in the same second. It is compared to the minute, from 31 days before the version to 663 days after it.
RawOperation:
  title: Operation
  keys:
    path: Path of the operation field.
    delete: Values that delete the row. Only a newer version restores it.
    absent: Values that delete the row because a listing lacked its key. Any later record restores it.
RawOnly:
  title: Filter
  keys:
    path: Path to test.
    is: Accepted values.
RawField:
  title: Field
  nested: {origin: String}
  note: A field needs `from`, `first_of` or `lookup`.
  keys:
    name: Column name. Use lower-case letters of any script, digits and `_`, starting with a letter.
    type: The [column type](../guides/packs.md#types).
    origin: "[Who chose the type](inference.md#origin): `written`, `inferred`, `declared` or `fixed`."
    aliases: The fields in `from` that the column reads only because it was [renamed](../guides/table-changes.md#change-a-column).
    unit: The currency or percent sign of the numbers. Values with another unit widen the column to `string`.
    dates: States that midnight UTC in a `timestamp` stands for a date, which queries [keep on that day](sessions.md#dates-in-a-timestamp-column) in any time zone. It is true by default for a column that was widened from `date`.
    sql_type: The PostgreSQL type that queries assume. Use `smallint` or `integer` for `int64`, `numeric` for a decimal, `real` for `float64`, `char(n)`, `bpchar`, `varchar`, `uuid` or `enum('low', 'high')` for `string`, and `json` or `jsonb` for `jsonb`. It has no effect on another `type`. For a list, it describes the elements. `char(n)` is stored without trailing spaces, a `uuid` must be in lower case, and JSON keeps its whitespace.
    from: A path, `$id` (a UUID derived from the key), `$tenant_id` or `$payload` (the entire record). A child table also has `$position`, `$position(PATH)` and `$parent_key`. `load --name` fills the path `$._loaded_by` with the address of its user.
    first_of: Computes a decimal from the first non-null amount. A failed currency conversion gives null and a warning.
    lookup: Copies `LOOKUP.COLUMN` from another table. A value read by `from` takes precedence.
    currency: For `first_of`, the column with the currency code. Without one, amounts are not converted.
    rates_at: For `first_of`, the date column that selects the rate. Without a date, the latest rate applies.
    format: A sample number such as `'1.234,56'`, or a strftime pattern for dates and timestamps, which can have [several](../guides/packs.md#types). `boolean` reads true and false as 1 and 0 in a number, `timestamp` reads the UTC day into a date, and `month` reads `2026-03` or `Mar 2026` as its first day. `'{a,b}'` reads a PostgreSQL array into a list, and `nanoseconds` pads the timestamps in a string to nine places.
    zone: Time zone for timestamps without an offset. Defaults to UTC.
    map: Replaces source values before they are parsed.
    otherwise: Default for missing values and for those dropped by `only_mapped`.
    flag_unknown: Flags records whose value is not in `map`.
    only_mapped: Drops values that are not in `map`.
    on_error: Action for an invalid value, one of `reject` (default), `null_and_flag` and `round_and_flag`. The last rounds a number with too many places, with ties away from zero, and is otherwise like `null_and_flag`.
    pii: Marks the column as PII.
    personal: Marks the column as identifying the person that the row is about. An erasure removes the rows that match here, and only clears other columns. Implies `pii`.
    payload: Marks the column as a raw payload, which change detection and change tables omit.
    description: Column description, shown to clients.
    references: A foreign key, as `TABLE.COLUMN`. It is reported to clients but not enforced.
RawChoice:
  title: Amount
  keys:
    field: A decimal column with the same scale as the result.
    times: An `int64` column to multiply by.
    times_default: Multiplier if that column is null. Defaults to 1.
    currency: Overrides the field's `currency` for this amount.
RawRule:
  title: Rule
  keys:
    name: Rule name, shown in quality results.
    type: One of `schema`, `format`, `business` and `freshness`. See [Rules](../guides/packs.md#rules).
    required: For `schema`, the columns that must have a value.
    path: For `format`, or `schema` with `is`, the path to test.
    matches: For `format`, a regular expression that must match the entire value.
    field: For `business`, the column to test. For `in_currency`, the column with the currency code, which is otherwise USD.
    is: For `business`, one of `> n`, `>= n`, `< n`, `<= n`, `!= n` and `not null`. For `schema`, `absent`, or `in_currency`, which rejects an amount such as `€500` unless that is its currency, and `1.200` in a CSV column of cents.
    max_age: For `freshness`, a duration such as `30m`, `24h` or `7d`.
    says: "The rejection message. Required for `schema` with `is`."
RawLookup:
  title: Lookup
  keys:
    name: The name used in a field's `lookup`.
    steps: The joins from this entity to the target table.
    latest: A timestamp, date or `int64` column of the target that selects the newest match. Defaults to arrival order.
RawStep:
  title: Step
  keys:
    table: The Silver table to join.
    on: Maps this table's string columns to those of the previous step, or of the entity in the first step.
RawRate:
  title: Rate
  note: An optional `rates.yaml` has the same structure as `rates` and overrides the currencies that it lists.
  keys:
    from: First date on which the rate applies, as `YYYY-MM-DD`.
    rate: Value of one unit in the target currency, with up to eight decimal places. Quotes are optional.
RawMarts:
  title: marts.yaml
  keys:
    marts: Gold tables. See [Build marts](../guides/marts.md).
RawMart:
  title: Mart
  nested: {by: Vec<String>, days: String, requires: Vec<String>, checks: Vec<String>}
  keys:
    by: The column or columns to prefer as the key of an [incremental refresh](../guides/incremental-marts.md).
    days: "The [days](../guides/marts.md#days) that `MART__days` keeps: `all`, the default, or `latest`."
    checks: The marts whose violations this mart lists, which makes it a [check](../guides/marts.md#checks).
    requires: The mart is not built until one of these tables has had rows.
    name: Table name.
    description: Table description.
    sql: The query's file, relative to the pack directory.
    explain: File with a query that selects a row's Silver inputs. Its parameters are the `grain` values.
    grain: The columns that uniquely identify a row.
    columns: Descriptions by column name.
    debounce_seconds: Time to wait for more changes before a build. Defaults to 5.
    notice: For a check, the text that readers of the checked marts get while it has rows.
    alert: Whether a check raises an alert. By default, only one without a `notice` does.
    freshness_seconds: How long the mart can be out of date without a [notice](../guides/marts.md#notices).
    lock: Makes closings [store its rows](../guides/month-end.md#lock-your-own-mart).
Lock:
  title: Lock
  keys:
    by: The date column that assigns a row to its month.
    not_null: The columns in which a null prevents the closing.
RawPlatinum:
  title: platinum.yaml
  keys:
    chunking: Default chunking for all indexes.
    search: Search indexes. See [Search text](../guides/search.md).
    tables: SQL tables that keep only current rows.
    clusters: Groups of members with similar text. See [Clusters](../guides/platinum.md#clusters).
    features: Point-in-time tables. See [Features](../guides/platinum.md#features).
RawIndex:
  title: Index
  keys:
    name: Index name.
    description: Index description.
    table: A Silver table of the pack, or any Gold table as `gold.NAME`.
    key: The columns that identify a row of a Gold table. Defaults to the `grain` of a mart in the same pack.
    text: The string or `list<string>` columns to index.
    columns: The columns by which its [Lance dataset](../guides/lance.md) can be filtered.
    chunking: Overrides the file's `chunking`.
    model: Enables semantic search.
    pii: Allows PII columns.
Chunking:
  title: Chunking
  keys:
    max_tokens: Maximum words and punctuation marks per chunk. Defaults to 800.
    overlap_tokens: Overlap with the previous chunk, at most half of `max_tokens`. Defaults to 120.
    separators: Split points in order of preference. Defaults to Markdown headings, paragraphs and sentences.
RawModel:
  title: Model
  note: "`model: NAME` is short for `model: {name: NAME}`."
  keys:
    name: Name of a model in the lake or in the embedding service.
    query: Prefix added to queries.
    passage: Prefix added to indexed text.
RawClusters:
  title: Clustering
  keys:
    name: Table name.
    description: Table description.
    index: The search index that supplies the text or vectors.
    by: The column whose values, ignoring case, identify the members.
    count: Maximum number of clusters.
    seed: Random seed. Defaults to 0.
    debounce_seconds: Time to wait for more changes before a build. Defaults to 60.
    pii: Allows PII in members and labels.
RawFeatures:
  title: Feature table
  keys:
    name: Table name.
    description: Table description.
    table: The Silver table whose history is read.
    columns: The columns to include.
    debounce_seconds: Time to wait for more changes before a build. Defaults to 60.
    pii: Allows PII columns.
SettingType:
  title: setting-types.yaml
  note: Each key of the file is the name of a [setting](../guides/marts.md#settings), and has these keys.
  nested: {format: String}
  keys:
    min: The least whole number that is accepted.
    max: The greatest whole number that is accepted.
    format: Accepts a `date` or a `currency` code of ISO 4217.
    choices: Further values that are accepted.
