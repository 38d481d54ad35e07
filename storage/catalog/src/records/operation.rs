//! Operations on a Silver table: the log that `undo` reads, and the transaction in progress.

use lakewright_proto::{CommitSeq, NodeId, RunId};
use lakewright_storage::table::IndexRun;
use serde::{Deserialize, Serialize};

use super::table_spec::TableSpec;
use super::{Effect, Export, RecordSet};

/// What an operation does.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum OperationKind {
    /// Adds the records of files.
    Load,
    /// Replaces the records of earlier loads.
    Replace,
    /// A connector's run, or one delivery. It is logged only if it changes the pack or is undone.
    Run,
    /// Changes columns or the key.
    Alter,
    /// Changes the state of another operation, and is not logged itself.
    Undo,
    /// Drops the table.
    Drop,
}

/// Whether an operation is in effect.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum OperationState {
    /// It has not ended.
    Open,
    /// It is in effect, unless a replacement followed.
    Committed,
    /// A user withdrew it.
    Undone,
    /// It was rolled back.
    Failed,
}

/// A file that a load has read.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct LoadedFile {
    /// Identifies its location on the client.
    pub path: String,
    /// Its name in the upload, which identifies rows without a key.
    pub name: String,
    /// A hash of its content.
    pub digest: String,
    /// The smallest hashes of its records, if they have no key. Written from level 15 to 26.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub sample: Vec<u64>,
    /// The hash by which loads and connectors recognize equal content. Written from level 18.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub content: Option<u64>,
    /// Its size in bytes, or 0 if only its name is known. Written from level 18.
    #[serde(default, skip_serializing_if = "is_zero")]
    pub size: u64,
    /// The export that it belongs to or stands for. Written from level 25.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub export: Option<Box<Export>>,
    /// The dates in its path, if it is the last file of a load. Written at level 26.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub dates: Vec<super::ExportDate>,
    /// The full path of a loaded file, or the name of an upload. Written from level 27.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub source: String,
    /// A sample of its records. Written from level 27.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub evidence: Option<Box<super::Evidence>>,
    /// Its modification time in microseconds, or 0. Written from level 27.
    #[serde(default, skip_serializing_if = "is_zero")]
    pub modified: i64,
}

impl LoadedFile {
    /// Removes what a node of release 1.1 would not store.
    pub fn downgrade(&mut self) {
        self.source.clear();
        self.evidence = None;
        self.modified = 0;
    }
}

pub(super) fn is_zero<T: Default + PartialEq>(number: &T) -> bool {
    *number == T::default()
}

/// An entry in a table's log.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Operation {
    /// Its ID, which for a connector's run is the run's.
    pub id: RunId,
    /// The catalog version that orders it in the log.
    pub number: u64,
    /// What it does.
    pub kind: OperationKind,
    /// Whether it is in effect.
    pub state: OperationState,
    /// Who started it.
    pub principal: String,
    /// A description for users.
    pub summary: String,
    /// Microseconds since 1970.
    pub started_at: i64,
    /// Its runs, in order.
    pub runs: Vec<RunId>,
    /// Its files, in order.
    pub files: Vec<LoadedFile>,
    /// Whether its last run identified rows by their position in a file.
    pub row_keys: Option<bool>,
    /// Whether each of its files replaced the earlier rows of that file.
    pub rewrites_files: bool,
    /// The records that it added to Bronze.
    pub records: RecordSet,
    /// For a replacement, all earlier records of its connector.
    pub boundary: RecordSet,
    /// Those of them that were in effect, which undoing it restores.
    pub replaced: RecordSet,
    /// The table's pack version before it, unless it created the table.
    pub pack_before: Option<String>,
    /// The table's pack version after it.
    pub pack_after: Option<String>,
    /// The catalog version of its last undo or redo, or 0.
    pub reversed: u64,
    /// Whether a user has put it in the place of the file in its boundary. Written from level 27.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub replaces_file: bool,
}

impl Operation {
    /// Creates an open operation that has changed nothing.
    pub fn new(id: RunId, kind: OperationKind, principal: &str, summary: String) -> Self {
        Self {
            id,
            number: 0,
            kind,
            state: OperationState::Open,
            principal: principal.to_owned(),
            summary,
            started_at: 0,
            runs: Vec::new(),
            files: Vec::new(),
            row_keys: None,
            rewrites_files: false,
            records: RecordSet::default(),
            boundary: RecordSet::default(),
            replaced: RecordSet::default(),
            pack_before: None,
            pack_after: None,
            reversed: 0,
            replaces_file: false,
        }
    }

    /// Returns whether it is a replacement that is in effect.
    pub fn is_boundary(&self) -> bool {
        self.kind == OperationKind::Replace && self.state == OperationState::Committed
    }
}

/// A change of a table's pack and records, which takes effect when its rebuild is swapped in.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Revision {
    /// The log entry to store.
    pub operation: Operation,
    /// The pack version that the table must still have.
    pub from_pack: String,
    /// The new pack version.
    pub pack: String,
    /// Its tables. Empty if the version does not change.
    pub tables: Vec<TableSpec>,
    /// The records to withdraw.
    pub withdraw: RecordSet,
    /// The withdrawn records to put into effect.
    pub release: RecordSet,
    /// The last commit that the rebuild must include.
    pub upto: CommitSeq,
}

impl Revision {
    /// Returns whether it takes back a load that did not commit.
    pub fn is_rollback(&self) -> bool {
        self.operation.kind == OperationKind::Load && self.operation.state == OperationState::Failed
    }
}

/// The transaction that holds a table's name.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct OpenOperation {
    /// The fencing token of its commands.
    pub id: RunId,
    /// The catalog version at which it began.
    pub number: u64,
    /// The node that runs it.
    pub node: NodeId,
    /// What it has done. Once that is no longer open, only the release remains.
    pub operation: Operation,
    /// The configuration of its last run, as JSON.
    pub config: Option<String>,
    /// The revision that is being built.
    pub revision: Option<Revision>,
    /// Why it is being rolled back.
    pub failure: Option<String>,
    /// The result of its revision.
    pub effect: Option<Effect>,
    /// Whether a load's records stay withdrawn until its revision. Written from level 25.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub withholds: bool,
}

impl OpenOperation {
    /// Returns whether its records are hidden until it commits.
    pub fn is_staged(&self) -> bool {
        self.withholds || self.operation.kind == OperationKind::Replace
    }
}

/// A Silver table that has, or may get, rows of a load that has not committed. Queries read it as it
/// was before `from`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct LoadingTable {
    /// The first catalog version that is hidden.
    pub from: u64,
    /// Its time in microseconds since 1970.
    pub began_at: i64,
    /// The open loads that feed it.
    pub loads: Vec<RunId>,
    /// Whether it has rows of a failed load until its pending rebuild ends.
    pub awaits_rebuild: bool,
    /// Whether anything but one load may have changed its rows since `from`.
    pub has_other_changes: bool,
    /// Its watermark before `from`.
    pub watermark: CommitSeq,
    /// Its key index before `from`, which is kept for a rollback.
    pub index: Vec<IndexRun>,
    /// Its live rows before `from`.
    pub rows: u64,
    /// Its pack version before `from`.
    pub pack: Option<String>,
    /// The time of its last rebuild before `from`.
    pub rebuilt_at: Option<i64>,
    /// The time of its last commit before `from`.
    pub updated_at: i64,
    /// The rows of its change table before `from`.
    #[serde(default, skip_serializing_if = "is_zero")]
    pub change_rows: u64,
    /// Its earlier columns, if a load has pinned another pack version.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub columns: Option<EarlierColumns>,
    /// The validation summary before the load, whose score returns if the load stores nothing.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub quality: Option<super::QualitySummary>,
}

/// The columns that queries see while a table has the pack version of an unfinished load.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct EarlierColumns {
    /// That pack version.
    pub pinned: String,
    /// The table's schema, as an IPC message.
    #[serde(with = "super::bytes")]
    pub rows: Vec<u8>,
    /// That of its change table.
    #[serde(with = "super::bytes")]
    pub changes: Vec<u8>,
}

impl LoadingTable {
    /// Returns the catalog version at which queries read the table.
    pub fn last_visible(&self) -> u64 {
        self.from - 1
    }
}

/// The end of a period in which a table was loading. Snapshots from that period still read the
/// table as it was before.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct LoadSpan {
    /// The first catalog version after the period.
    pub until: u64,
    /// Its time in microseconds since 1970.
    pub ended_at: i64,
    /// The columns of the period, if a load pinned another pack version.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub columns: Option<EarlierColumns>,
}

/// A run that belongs to a load.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct OperationRun {
    /// The table's name at the time.
    pub table: String,
    /// The load.
    pub operation: RunId,
    /// Whether rows are identified by their position in a file.
    pub row_keys: bool,
}
