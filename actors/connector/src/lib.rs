//! Source traits and shared helpers.
//!
//! Files, APIs, queues and streams share one model. A stream has shards, which may split. Each
//! shard has an opaque position and yields batches of raw records.
//!
//! A **notice** is a warning about the source that does not stop ingestion. A source's **reach** is
//! the directories, hosts and credentials that the node lets it use, and its **host** is its
//! interface to the node. An **inbox** keeps a connector's pushed requests until they are in
//! Bronze.

pub mod access;
pub mod aws;
pub mod bulk;
pub mod csv;
pub mod delivery;
mod error;
pub mod gap;
pub mod host;
pub mod http;
pub mod inbox;
pub mod kind;
pub mod names;
pub mod postgres;
pub mod python;
pub mod records_path;
pub mod schema;
pub mod settings;
pub mod suspects;
pub mod wording;

use std::collections::HashMap;
use std::sync::Arc;
use std::time::Duration;

use arrow_array::{Int64Array, StringArray, TimestampMicrosecondArray};
use async_trait::async_trait;
use lakewright_catalog::records::RunScope;
use lakewright_proto::{Error, Message, RecordOperation, SourcePosition, TenantId};
use lakewright_storage::records::Payloads;
use serde::{Deserialize, Serialize};

use self::access::SourceReach;
use self::csv::Dialect;

pub use error::{SourceError, config_error};
pub use host::{Known, Rows, Slicing, SourceHost};
pub use schema::{DeclaredColumn, DeclaredType};

/// The member of a record that holds its message attributes or request headers.
pub const METADATA_MEMBER: &str = "_lakewright";
/// Starts a final metadata member that lists the fields whose `null` is a JSON value instead of SQL
/// `NULL`. The list and two closing braces follow.
pub const JSON_NULLS: &str = r#","_lakewright":{"json_nulls":"#;

/// A stream that a source offers.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct StreamInfo {
    /// The name, such as `opportunity`. Limited to `[a-z0-9_.-]`.
    pub name: String,
    /// A description for users.
    pub description: String,
    /// Estimated records and bytes, if known.
    pub estimate: Option<(u64, u64)>,
}

/// The path to a key field within nested objects.
pub type KeyPath = Vec<String>;

/// A part of a stream with its own order and position.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SourceShard {
    /// The source's name for the shard, or `0` if there is only one.
    pub key: String,
    /// Shards that must be read to their end before this one starts (streams that split or merge).
    pub parents: Vec<String>,
}

impl SourceShard {
    /// Returns the shard of a single-shard stream.
    pub fn only() -> Self {
        Self { key: "0".to_owned(), parents: Vec::new() }
    }
}

/// The encoding of a payload.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum PayloadFormat {
    /// One JSON value per record, as received.
    Json,
    /// The raw CSV line; [`RawBatch::csv_header`] names its columns.
    Csv(Dialect),
    /// Canonical JSON of a Parquet row.
    ParquetJson,
    /// Canonical JSON of a spreadsheet row.
    SheetJson,
}

/// A record that exceeds the size limit. Only a prefix is kept, so rejecting it takes constant
/// memory.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct OversizeRecord {
    /// The index of the batch row that follows the record.
    pub before_row: usize,
    /// The first 64 KiB.
    pub head: Vec<u8>,
    /// The full length in bytes.
    pub length: u64,
    /// The SHA-256 of the full record.
    pub sha256: [u8; 32],
    /// The location in the source.
    pub location: String,
    /// The key, if the source supplies it separately from the payload.
    pub key: Option<String>,
}

/// A warning about the source that does not stop ingestion.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SourceNotice {
    /// A stable code, such as `file_skipped` or `bad_compression`.
    pub kind: &'static str,
    /// Describes the event, the affected object and the action taken.
    pub message: Message,
}

impl SourceNotice {
    /// Creates a notice.
    pub fn new(kind: &'static str, message: impl Into<Message>) -> Self {
        Self { kind, message: message.into() }
    }
}

/// Returns whether a kind of notice means that a file cannot be read in full.
pub fn is_damage(kind: &str) -> bool {
    kind.starts_with("bad_") || matches!(kind, "file_unreadable" | "file_limit_exceeded")
}

/// Raw records in source order, and the position after them. Row i is one record.
#[derive(Clone, Debug)]
pub struct RawBatch {
    /// How to read the payloads.
    pub format: PayloadFormat,
    /// The columns of CSV payloads.
    pub csv_header: Option<Vec<String>>,
    /// The column types that the records' file declares, if any.
    pub columns: Vec<DeclaredColumn>,
    /// The records as received: views into the fetched buffers, or the columns of flat rows.
    pub payload: Payloads,
    /// Where each record came from (`file.ndjson:1234`), dense or absent.
    pub location: Option<StringArray>,
    /// Keys, if supplied separately from the payloads.
    pub key: Option<StringArray>,
    /// Versions, if supplied separately from the payloads.
    pub version: Option<Int64Array>,
    /// Event times in microseconds UTC, if the source supplies them.
    pub event_time: Option<TimestampMicrosecondArray>,
    /// Operations, if supplied separately from the payloads.
    pub operation: Option<Vec<RecordOperation>>,
    /// The source's ID for the request that returned each record.
    pub request_id: Option<StringArray>,
    /// For a source of files, the locations of those whose first record is in this batch.
    pub started_files: Option<Vec<String>>,
    /// For a source of files that has a ledger, those with records in this batch.
    pub arrivals: Vec<delivery::Arrival>,
    /// Records that were too large to keep.
    pub oversize: Vec<OversizeRecord>,
    /// Warnings for the user.
    pub notices: Vec<SourceNotice>,
    /// The position once these records are durable.
    pub position: SourcePosition,
}

impl RawBatch {
    /// Creates a batch without per-record metadata.
    pub fn new(
        format: PayloadFormat,
        payload: impl Into<Payloads>,
        position: SourcePosition,
    ) -> Self {
        Self {
            format,
            csv_header: None,
            columns: Vec::new(),
            payload: payload.into(),
            location: None,
            key: None,
            version: None,
            event_time: None,
            operation: None,
            request_id: None,
            started_files: None,
            arrivals: Vec::new(),
            oversize: Vec::new(),
            notices: Vec::new(),
            position,
        }
    }

    /// Returns the record count. Oversize records count, because they also get an offset.
    pub fn records(&self) -> u64 {
        (self.payload.len() + self.oversize.len()) as u64
    }

    /// Returns the memory that the records hold, in bytes.
    pub fn bytes(&self) -> usize {
        self.payload.memory() + self.oversize.iter().map(|o| o.head.len()).sum::<usize>()
    }
}

/// The result of polling a shard.
#[derive(Debug)]
#[expect(clippy::large_enum_variant, reason = "only one exists at a time, and it holds megabytes")]
pub enum Fetch {
    /// Records.
    Batch(RawBatch),
    /// The position moved and there are no records (an empty file was skipped).
    Progress(SourcePosition, Vec<SourceNotice>),
    /// No new records; poll again after this delay. Batch runs stop here.
    Idle(Duration),
    /// Reading must pause for this long, for example for a quota. Batch runs also wait.
    Wait(Duration, String),
    /// A reader of files needs something from its shard. A caller that only samples may ignore it.
    Files(delivery::FileEvent),
    /// No records were available after all; poll again immediately.
    Again,
    /// The shard is permanently closed and fully read.
    End,
}

/// Parameters for opening a shard.
#[derive(Clone, Debug)]
pub struct OpenShard {
    /// The stream.
    pub stream: String,
    /// The shard.
    pub shard: SourceShard,
    /// The last durable position, or `None` to start from the beginning.
    pub position: Option<SourcePosition>,
    /// The scope of the run.
    pub scope: RunScope,
    /// The run's increasing sequence number from the catalog, or 0 outside a run.
    pub scan: u64,
    /// The number of records read from the shard so far. A reset does not clear it.
    pub offset: u64,
    /// Whether a workbook's number gets the currency sign of its format, as in `€ 500`, because a
    /// rule of the stream's table checks it.
    pub shows_currencies: bool,
}

impl OpenShard {
    /// Returns whether this is a sampling read, which must not create anything at the source.
    pub fn is_sample(&self) -> bool {
        self.scan == 0
    }
}

/// The estimated cost of a run.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct StreamPlan {
    /// The stream.
    pub stream: String,
    /// The number of records to read, if known.
    pub records: Option<u64>,
    /// Whether `records` is a lower bound.
    pub at_least: bool,
    /// The number of requests, or `None` if the source does not count them.
    pub requests: Option<u64>,
    /// The duration at the source's rate limits.
    pub takes: Option<Duration>,
    /// Describes the data to read and the basis of the estimate.
    pub detail: String,
    /// The error that prevented an estimate.
    pub error: Option<String>,
}

/// The estimated cost of runs that start together on several streams.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct RunPlan {
    /// One estimate per stream, in request order.
    pub streams: Vec<StreamPlan>,
    /// The total, or `None` if the source does not count requests.
    pub total: Option<StreamPlan>,
}

/// Ends the digest of a row's values, with which a source starts the key of a row that has none.
pub const DIGEST_END: char = '-';

/// A configured source that belongs to one tenant.
#[async_trait]
pub trait Connector: Send + Sync + 'static {
    /// Checks that the source is readable and returns a summary.
    async fn test(&self) -> Result<String, SourceError>;
    /// Lists the available streams.
    async fn discover(&self) -> Result<Vec<StreamInfo>, SourceError>;

    /// Returns a stream's estimate from [`Self::discover`]. Sources without estimates can override
    /// this to avoid the request.
    async fn estimate(&self, stream: &str) -> Option<(u64, u64)> {
        self.discover().await.ok()?.into_iter().find(|info| info.name == stream)?.estimate
    }
    /// Returns the columns that the source declares, in order, even if the stream is empty.
    async fn columns(&self, _: &str) -> Result<Vec<DeclaredColumn>, SourceError> {
        Ok(Vec::new())
    }
    /// Returns the fields of a stream's primary key, if the source declares one.
    async fn key(&self, _: &str) -> Result<Vec<KeyPath>, SourceError> {
        Ok(Vec::new())
    }
    /// Lists a stream's current shards for a run scope. May include shards that are already known.
    async fn shards(&self, stream: &str, scope: RunScope) -> Result<Vec<SourceShard>, SourceError>;
    /// Starts reading a shard.
    async fn open(&self, shard: OpenShard) -> Result<Box<dyn ShardReader>, SourceError>;
    /// Estimates the cost of reading each stream from its position, using few requests.
    async fn plan(
        &self,
        streams: &[(String, Option<SourcePosition>)],
        scope: RunScope,
    ) -> Result<RunPlan, SourceError>;
    /// Returns a digest of the names of the source's files, if it has any, for nodes to compare.
    async fn file_names_digest(&self) -> Result<Option<u64>, SourceError> {
        Ok(None)
    }
    /// Releases resources at the source when the connector is deleted.
    async fn release(&self) -> Result<(), SourceError> {
        Ok(())
    }
    /// Reads referenced secrets again, and returns whether they may have changed since an instant.
    async fn has_new_secrets(&self, _since: std::time::Instant) -> bool {
        false
    }
    /// Returns whether a sample reads a whole stream, and readers support [`ShardReader::recopy`].
    fn can_recopy(&self) -> bool {
        false
    }
    /// Checks, by other means than a reader uses, that the key identifies each of a stream's rows.
    async fn check_key(&self, _stream: &str) -> Result<(), SourceError> {
        Ok(())
    }
    /// Returns whether the source keys the records of every stream, so that no key may be guessed.
    fn keys_every_record(&self) -> bool {
        false
    }
    /// Returns whether delivery is at least once, so that equal records may be copies of one.
    fn redelivers(&self) -> bool {
        false
    }
    /// Returns whether a permanent failure of one stream fails the whole connector.
    fn streams_share_fate(&self) -> bool {
        true
    }

    /// Returns whether permanent errors are reported as [`SourceError::Fatal`]. If they cannot be
    /// recognized, a batch run fails at the restart limit instead of retrying indefinitely.
    fn classifies_errors(&self) -> bool {
        true
    }
}

/// Reads one shard, in order.
#[async_trait]
pub trait ShardReader: Send {
    /// Waits until [`next`](Self::next) has records and returns `None`, or returns another outcome.
    /// The caller holds no credit during the wait, so slow sources with small batches return their
    /// records here.
    async fn ready(&mut self) -> Result<Option<Fetch>, SourceError>;
    /// Returns up to about `max_bytes` of records without waiting.
    async fn next(&mut self, max_bytes: usize) -> Result<Fetch, SourceError>;
    /// Completes when an idle reader learns that it may have records, which ends the delay of
    /// [`Fetch::Idle`]. It is only a hint, and must be cancellation-safe.
    async fn arrival(&mut self) {
        std::future::pending::<()>().await;
    }
    /// Returns the columns that the source declared for the stream when the last batch was read.
    fn columns(&self) -> Vec<schema::SourceColumn> {
        Vec::new()
    }
    /// Returns whether those columns differ from the ones at the position where reading began.
    fn was_altered(&self) -> bool {
        false
    }
    /// Makes an idle reader deliver a snapshot, and then continue from its current position.
    fn recopy(&mut self) {}
    /// Returns whether its keys start with a [digest](DIGEST_END), and differ in every copy.
    fn has_digest_keys(&self) -> bool {
        false
    }
    /// Returns whether it is in a copy that a new reader would have to begin again.
    fn is_scanning(&self) -> bool {
        false
    }
    /// Returns whether it reads a file or a table's copy, whose records are all available at once.
    fn is_bulk(&self) -> bool {
        false
    }
    /// Returns how many stored keys the reader needs with each [digest](DIGEST_END), if any.
    fn take_wanted_keys(&mut self) -> Option<HashMap<String, usize>> {
        None
    }
    /// Gives the reader those keys.
    fn use_keys(&mut self, _: HashMap<String, Vec<String>>) {}
    /// Returns whether the source delivers full snapshots.
    fn follows_exports(&self) -> bool {
        false
    }
    /// Returns whether a snapshot replaces the table no matter how many rows that deletes.
    fn replaces(&self) -> bool {
        false
    }
    /// Returns whether the source confirms that a snapshot is complete, even an empty one.
    fn confirms_snapshot(&self) -> bool {
        false
    }
    /// Finishes a snapshot when nothing is left to read, and returns the position after it. Its
    /// batches carry the position before it. Rows missing from the snapshot are deleted.
    fn end_export(&mut self) -> Option<SourcePosition> {
        None
    }
    /// Returns whether reading cannot continue until the fetched records are acknowledged. They
    /// are then committed immediately.
    fn awaits_commit(&self) -> bool {
        false
    }

    /// Returns whether the last [`Fetch::Wait`] was caused by a failure rather than a quota.
    fn is_retrying(&self) -> bool {
        false
    }
    /// Signals that all records up to `position` are durable, so a queue can delete its messages.
    async fn acknowledge(&mut self, position: &SourcePosition) -> Result<(), SourceError>;
}

/// Validates configurations and builds connectors of one kind.
#[async_trait]
pub trait ConnectorKind: Send + Sync + 'static {
    /// Returns the name stored in `Connector.kind`.
    fn name(&self) -> &'static str;
    /// Returns whether stream names are prefixed with the kind, so that packs can distinguish them.
    fn prefixes_streams(&self) -> bool {
        false
    }
    /// Returns all errors in a configuration. Each message names the setting.
    fn check(&self, config: &serde_json::Value) -> Vec<String>;
    /// Returns the access policy violations of a validated configuration with decrypted secrets.
    fn check_access(
        &self,
        config: &serde_json::Value,
        tenant: TenantId,
        reach: &SourceReach,
    ) -> Vec<String>;
    /// Returns the settings that are secrets and are stored encrypted.
    fn secret_keys(&self) -> &'static [&'static str];
    /// Fills in and verifies settings against the source before the configuration is stored.
    async fn complete(
        &self,
        config: serde_json::Value,
        _: &SourceReach,
    ) -> Result<serde_json::Value, Error> {
        Ok(config)
    }
    /// Builds a connector from a validated configuration with decrypted secrets.
    fn build(
        &self,
        config: &serde_json::Value,
        host: Arc<dyn SourceHost>,
    ) -> Result<Box<dyn Connector>, Error>;
}
