//! Catalog record types. New fields need a serde default to keep older values readable.

pub(crate) mod archive;
mod audit_days;
mod bookmark;
mod clock;
mod cluster;
mod configuration;
mod control;
mod damage;
mod deleted_table;
mod delivery;
mod error_texts;
mod fleet;
mod gold;
mod grants;
mod history;
mod identity;
mod index;
mod ingest;
mod lifecycle;
mod lineage;
mod mail;
mod masks;
mod nodes;
mod operation;
mod profile;
mod publish;
mod quality;
mod quota;
mod schedule;
mod search;
mod sequence;
mod site;
mod sql_table;
mod streams;
mod subject;
mod succession;
mod suspect;
pub(crate) mod table_spec;
mod tables;
mod tuples;
mod usage;
mod webhook;

pub use audit_days::{AuditDay, AuditTally};
pub use bookmark::{Bookmark, BookmarkKey, NameMove, SqlName, Watch, WatchState};
pub use clock::{CLOCK_JUMPED, CLOCK_SETTLED, ClockJump};
pub(crate) use cluster::serde_bytes_vec as bytes;
pub use cluster::{
    Alert, Answer, AuditEntry, BACKUP_NEW, BACKUP_OLD, CLOCK_AGREES, CLOCK_DIFFERS, CONDITIONS,
    ClusterRecord, CreatedObject, KEY_EXPORTED, KEY_NOT_EXPORTED, LAKE, LAKE_AVAILABLE,
    LAKE_UNAVAILABLE, NODE_BACK, NODE_DEAD, RecentAnswer, RingKey, SOURCE_GAP, SealedSecret,
};
pub use configuration::{AppliedNames, ConfigurationLock};
pub use control::{
    Connector, ConnectorStatus, Erasure, Pack, PackFile, Release, Role, ScramKeys, Status, Tenant,
    Token, User,
};
pub use damage::*;
pub use deleted_table::{DeletedTable, SqlTable};
pub use delivery::*;
pub use error_texts::{ERASED, ErrorRecord, ErrorText, KeepsErrors};
pub use fleet::{AppliedConfiguration, FinalUsage, MonthUsage};
pub use gold::{Cost, GoldBuild, GoldInput, KeptFiles, Refresh};
pub use grants::*;
pub use history::{CheckedModel, CheckedMonth, Closing, ClosingCheck, Restatement, TableEvent};
pub use identity::*;
pub use index::{BackupPin, ReplacedRun};
pub use ingest::{
    Arrival, BronzeCommit, BronzeSource, EntityCounts, EntityLedger, LookupCommit, Run, RunStatus,
    RunWaits, Shard, ShardStatus, SilverCommit, StreamRead,
};
pub use lakewright_storage::table::{
    BACKFILL_SHARD, Effect, OffsetSet, RecordSet, RunMode, RunScope,
};
pub use lifecycle::*;
pub use lineage::*;
pub use mail::*;
pub use masks::*;
pub use nodes::{JoinToken, NodeRecord, NodeState};
pub use operation::*;
pub use profile::{
    Distinct, EntityProfile, History, KnownValues, MAX_AMOUNTS, MAX_COLUMNS, MAX_ENUMS,
    MAX_VALUE_BYTES, MAX_VALUES, Magnitude, Receipt,
};
pub use publish::*;
pub use quality::{Dismissal, QualitySummary, valid_counts};
pub use quota::{Quota, QuotaClass, QuotaGrant, QuotaLimit, QuotaRequest, QuotaSlot};
pub use schedule::{Fired, Schedule};
pub use search::{IndexProbe, Sink, SinkKind};
pub use sequence::{SequencePosition, SequenceRange, SequenceRule};
pub use site::*;
pub use sql_table::*;
pub use streams::*;
pub use subject::*;
pub use succession::*;
pub use suspect::{SET_ASIDE_AFTER, SourceInput, Suspect};
pub use tables::{
    Bucket, DeletionVectorEntry, DroppedFile, FileEntry, FileRange, IndexRunEntry, Manifest,
    PackedFile, Pause, RECORDS_CHANGED, RebuildRequest, Rebuilt, Table, TableLookups, TableName,
};
pub use tuples::{ArchiveReplacement, ExpiryTimes, GiveWay, LookupRange, SinkSync};
pub use usage::{AccessCount, AccessCounts, AccessPeriod, AccessTally, PlanLimits};
pub use webhook::*;
