//! Context shared by the merges and compactions of a bucket.

use std::sync::Arc;

use arrow_schema::{Field, SchemaRef};
use lakewright_proto::{ClusterId, CommitSeq, FileId, ShardEpoch, TableId, TenantId};

use super::late::LateLookup;
use crate::error::Result;
use crate::keyindex::{BlockCache, Entry, IndexTarget};
use crate::object::Store;
use crate::parquet::{Footer, Owner, Profile, Span};
use crate::paths::{Key, Month, SilverPart};
use crate::silver::lookups::Lookups;
use crate::table::adapt::user_id;
use crate::table::schemas::PAYLOAD;

/// The usual [`SilverContext::min_range_rows`]. Fewer rows save little space, and a record for one
/// of them would have to read its row.
pub const MIN_RANGE_ROWS: u64 = 4_096;

/// Returns whether two pack versions hash the same fields of a table.
pub type HashesAlike = Arc<dyn Fn(&str, &str) -> Result<bool> + Send + Sync>;

/// A bucket's identity, schemas and storage.
#[derive(Clone)]
pub struct SilverContext {
    /// The object store.
    pub store: Store,
    /// The key index block cache.
    pub blocks: Arc<BlockCache>,
    /// The cluster, for footers.
    pub cluster: ClusterId,
    /// The cluster's incarnation.
    pub incarnation: u64,
    /// The tenant.
    pub tenant: TenantId,
    /// The entity's name, part of each key.
    pub entity: String,
    /// The Silver table.
    pub table: TableId,
    /// The table name, used in object paths.
    pub name: String,
    /// Its change table.
    pub changes: TableId,
    /// The bucket.
    pub bucket: u32,
    /// The owner's fencing token.
    pub epoch: ShardEpoch,
    /// The pack version of the table's schema.
    pub pack: Option<String>,
    /// The table's schema.
    pub schema: SchemaRef,
    /// The change table's schema.
    pub changes_schema: SchemaRef,
    /// Whether the source lacks versions. If so, the version is a scan number, and identical
    /// content in a later scan counts as unchanged.
    pub by_content: bool,
    /// Finds the records that are then not ordered by their arrival.
    pub late: Option<LateLookup>,
    /// The first commit under the rules of catalog level 9: position orders unversioned records,
    /// and `_flags` and `_extra` count as content. Earlier commits keep the rules that they were
    /// merged under, so that verification reproduces them.
    pub revised_from: CommitSeq,
    /// The last commit whose rows a column change has kept. Their content hashes cover other
    /// columns, so later records are compared with the rows themselves.
    pub kept_upto: Option<CommitSeq>,
    /// The data files that cannot be read. Change rows omit their rows.
    pub lost_files: Vec<lakewright_proto::FileId>,
    /// Whether the change table also receives versions that never become the current row. They are
    /// written to the data files as deleted rows, from where the change files take them.
    pub keeps_versions: bool,
    /// The fewest rows for which a range run is written, or `None` while a node cannot read one.
    pub min_range_rows: Option<u64>,
    /// Tells whether the hash that a range run omits could equal that of a record. `None` if all
    /// rows have one pack version.
    pub hashes_alike: Option<HashesAlike>,
    /// The table's lookups.
    pub lookups: Option<Arc<Lookups>>,
    /// The current time in microseconds since the Unix epoch.
    pub now_us: i64,
}

impl SilverContext {
    /// Returns the destination of new index runs.
    pub fn index_target(&self) -> IndexTarget {
        IndexTarget {
            store: self.store.clone(),
            cache: Arc::clone(&self.blocks),
            tenant: self.tenant,
            table: self.name.clone(),
        }
    }

    pub(crate) fn key(&self, part: SilverPart, file: FileId) -> Key {
        Key::Silver { tenant: self.tenant, entity: self.name.clone(), part, file }
    }

    pub(crate) fn rows_key(&self, partition_at: i64, file: FileId) -> Key {
        self.key(SilverPart::Rows(Month::of_micros(partition_at)), file)
    }

    pub(crate) fn footer(&self, table: TableId, file: FileId, span: Span) -> Footer {
        Footer {
            cluster: self.cluster,
            incarnation: self.incarnation,
            tenant: self.tenant,
            table,
            file,
            owner: Owner::Bucket(self.bucket),
            epoch: self.epoch,
            span,
            previous: None,
            next: None,
            run: None,
            pack: self.pack.clone(),
            origin: None,
        }
    }

    /// Returns whether a column change has kept the rows of a commit.
    pub(crate) fn is_kept(&self, commit: CommitSeq) -> bool {
        self.kept_upto.is_some_and(|last| commit <= last)
    }

    /// Returns whether this many rows are worth a range run.
    pub(crate) fn fills_range_run(&self, rows: u64) -> bool {
        self.min_range_rows.is_some_and(|least| rows >= least)
    }

    /// Returns whether a record of `commit` is compared with the row of `old`, whose content hash
    /// is missing or covers other columns.
    pub(crate) fn compares_row(&self, commit: CommitSeq, old: &Entry) -> bool {
        old.is_unhashed() || self.is_outdated(commit, old)
    }

    /// Returns whether a column change lies between an entry and a record of `commit`.
    pub(crate) fn is_outdated(&self, commit: CommitSeq, old: &Entry) -> bool {
        self.is_kept(old.commit) && !self.is_kept(commit)
    }

    /// Returns whether a column holds content, as opposed to the payload or origin of a record.
    pub(crate) fn is_content(&self, field: &Field) -> bool {
        matches!(field.name().as_str(), "_flags" | "_extra")
            || user_id(field).is_some() && self.changes_schema.fields().find(field.name()).is_some()
    }

    /// Returns the indexes of the raw payload columns.
    pub(crate) fn payloads(&self) -> impl Iterator<Item = usize> + '_ {
        self.schema
            .fields()
            .iter()
            .enumerate()
            .filter(|(_, f)| f.metadata().contains_key(PAYLOAD))
            .map(|(at, _)| at)
    }

    pub(crate) fn rows_profile(&self, compacted: bool) -> Profile {
        let raw = self.payloads().map(|at| self.schema.field(at).name().clone());
        Profile::Silver { time_column: "_partition_at".into(), raw: raw.collect(), compacted }
    }
}
