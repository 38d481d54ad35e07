//! The state that the scans of one tenant's tables share.

use std::collections::{BTreeMap, BTreeSet, HashMap, HashSet};
use std::sync::Arc;
use std::time::Duration;

use arrow::array::{Int64Array, RecordBatch, StringArray};
use lakewright_actors::pipeline::subject::{Generation, Generations, Identity, Place, Subject};
use lakewright_actors::services::Services;
use lakewright_catalog::View;
use lakewright_catalog::records::Table;
use lakewright_proto::{Error, ErrorCode, FileId, Layer, RecordAddress, ShardId, TenantId};
use lakewright_storage::error::Result;
use lakewright_storage::keyindex::Key;
use lakewright_storage::table::DataFile;
use roaring::RoaringTreemap;

use super::files::column;
use super::former::Former;

/// The longest wait for a merge or rebuild.
const MAX_WAIT: Duration = Duration::from_secs(600);

/// The subject's rows in one table.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Hits {
    /// Stored rows, including deleted and hidden rows and rows with looked-up values.
    pub rows: u64,
    /// Other rows, which only lose a reference to the subject.
    pub cleared: u64,
    /// The files that contain either.
    pub files: u64,
}

/// The key of a Silver row.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct RowKey {
    /// The table.
    pub table: String,
    /// The key scope.
    pub scope: String,
    /// The source key.
    pub key: String,
    /// The generation of the table in which the key was found.
    pub generation: Generation,
}

/// The result of a search.
#[derive(Clone, Debug, Default)]
pub struct Found {
    /// The tables that have hits.
    pub tables: BTreeMap<(Layer, String), Hits>,
    /// The subject's keys, each with the identities in its matching rows.
    pub keys: BTreeMap<RowKey, BTreeSet<Identity>>,
    /// The Silver tables in which the subject's records describe something else, such as a product.
    pub shared: BTreeSet<String>,
    /// The columns and Bronze tables with references whose names do not show that they are such.
    pub undecided: BTreeSet<String>,
    /// The tables whose rows are erased only because a reference is a part of their key.
    pub keyed: BTreeSet<String>,
    /// The tables and columns that do not allow a reference to be cleared.
    pub required: BTreeSet<String>,
    /// The subject's records in Bronze, of which some may have no key.
    pub(super) records: Addresses,
    /// Files read.
    pub files_scanned: u64,
    /// Rows read.
    pub rows_scanned: u64,
}

impl Found {
    /// Returns whether no table has a hit.
    pub fn is_empty(&self) -> bool {
        self.tables.is_empty()
    }

    /// Returns which rows of a Silver table came from the subject's records.
    pub fn produced(&self, rows: &RecordBatch) -> Result<Vec<bool>> {
        Ok(addresses(rows, "_address")?.into_iter().map(|at| self.records.contains(at)).collect())
    }

    /// Returns whether two subjects share a key or a record.
    pub fn overlaps(&self, other: &Self) -> bool {
        self.keys.keys().any(|key| other.keys.contains_key(key))
            || self.records.0.iter().any(|(shard, offsets)| {
                other
                    .records
                    .0
                    .get(shard)
                    .is_some_and(|other_offsets| !offsets.is_disjoint(other_offsets))
            })
    }
}

/// A record's shard and offset.
pub(super) type Address = (u64, u64);

/// A compressed set of addresses.
#[derive(Clone, Debug, Default)]
pub(super) struct Addresses(HashMap<u64, RoaringTreemap>);

impl Addresses {
    /// Returns whether the address is new.
    pub fn insert(&mut self, (shard, offset): Address) -> bool {
        self.0.entry(shard).or_default().insert(offset)
    }

    pub fn contains(&self, (shard, offset): Address) -> bool {
        self.0.get(&shard).is_some_and(|offsets| offsets.contains(offset))
    }

    fn intersects(&self, (shard, first): Address, last: u64) -> bool {
        self.0
            .get(&shard)
            .is_some_and(|set| set.contains(first) || set.rank(last) > set.rank(first))
    }
}

/// Reads the addresses from the columns `PREFIX_shard` and `PREFIX_offset`.
pub(super) fn addresses(rows: &RecordBatch, prefix: &str) -> Result<Vec<Address>> {
    let shards = column::<Int64Array>(rows, &format!("{prefix}_shard"))?.values();
    let offsets = column::<Int64Array>(rows, &format!("{prefix}_offset"))?.values();
    Ok(shards.iter().zip(offsets.iter()).map(|(s, o)| (*s as u64, *o as u64)).collect())
}

/// Returns the key scope and source key of a Silver or change row.
pub(crate) fn key_of(rows: &RecordBatch, row: usize) -> Result<(&str, &str)> {
    let scopes = column::<StringArray>(rows, "_key_scope")?;
    Ok((scopes.value(row), column::<StringArray>(rows, "_source_key")?.value(row)))
}

/// Keeps the columns whose names satisfy `keep`.
pub(super) fn project(rows: &RecordBatch, keep: impl Fn(&str) -> bool) -> Result<RecordBatch> {
    let fields = rows.schema_ref().fields().iter().enumerate();
    let kept: Vec<usize> = fields.filter(|(_, f)| keep(f.name())).map(|(at, _)| at).collect();
    Ok(rows.project(&kept)?)
}

/// A search for one subject.
pub(super) struct Search {
    pub services: Arc<Services>,
    pub tenant: TenantId,
    pub subject: Arc<Subject>,
    /// The erasure request, or `None` if the search changes nothing.
    pub request: Option<u32>,
    pub matches: Found,
    pub former: Former,
    generations: Generations,
    /// The subject's records in Bronze and all stubs. Stubs let an interrupted erasure continue.
    pub records: Addresses,
    /// The records that evidently refer to the subject.
    pub referring: Addresses,
    /// The stubs that mark a positional key as absent. They have quality results of their own.
    pub markers: Addresses,
    /// The subject's records that are in Silver but no longer in Bronze.
    pub expired: Addresses,
    /// The entity and source key of each of the subject's keys.
    pub entity_keys: HashSet<(String, String)>,
    /// The first address and last offset of each Bronze file.
    pub stored: BTreeMap<Address, u64>,
    /// The IDs of the keys of the subject's rejected records.
    pub rejected: HashMap<Key, BTreeSet<Generation>>,
    /// The subject's rows in the tables that lookups read.
    pub origins: BTreeMap<String, Vec<RecordBatch>>,
    /// Bronze files without hits.
    pub clean_bronze: HashSet<FileId>,
    /// Other files without hits, as long as `records` gains no hit.
    pub clean: HashSet<FileId>,
    /// Whether no pass has completed since Bronze last had a hit.
    pub is_first_pass: bool,
}

impl Search {
    pub fn new(
        services: &Arc<Services>,
        tenant: TenantId,
        subject: &Arc<Subject>,
        request: Option<u32>,
    ) -> Self {
        Self {
            services: Arc::clone(services),
            tenant,
            subject: Arc::clone(subject),
            request,
            matches: Found::default(),
            former: Former::default(),
            generations: Generations::new(&services.catalog, tenant),
            records: Addresses::default(),
            referring: Addresses::default(),
            markers: Addresses::default(),
            expired: Addresses::default(),
            entity_keys: HashSet::new(),
            stored: BTreeMap::new(),
            rejected: HashMap::new(),
            origins: BTreeMap::new(),
            clean_bronze: HashSet::new(),
            clean: HashSet::new(),
            is_first_pass: true,
        }
    }

    /// Counts a scanned file and its hits.
    pub fn count(&mut self, table: &Table, file: &DataFile, rows: u64, cleared: u64) {
        self.matches.files_scanned += 1;
        self.matches.rows_scanned += file.rows;
        if rows + cleared > 0 {
            let hits = self.matches.tables.entry((table.layer, table.name.clone())).or_default();
            hits.rows += rows;
            hits.cleared += cleared;
            hits.files += 1;
        }
    }

    /// Returns a record's generation. If it has none, its key identifies nobody.
    pub fn generation(&self, table: &str, (shard, offset): Address) -> Result<Option<Generation>> {
        self.generations.of(table, Place::Stored(RecordAddress { shard: ShardId(shard), offset }))
    }

    pub fn add_key(
        &mut self,
        table: &str,
        (rows, row): (&RecordBatch, usize),
        generation: Generation,
        is_match: bool,
    ) -> Result<()> {
        let (scope, key) = key_of(rows, row)?;
        let key = RowKey { table: table.into(), scope: scope.into(), key: key.into(), generation };
        let identities = self.matches.keys.entry(key).or_default();
        if is_match {
            identities.insert(Identity::of(rows, row, &|column, value| {
                self.subject.cell(table, column, value)
            })?);
        }
        Ok(())
    }

    /// Returns whether one row matches in the columns that satisfy `keep`.
    pub fn matches(
        &self,
        table: &str,
        (rows, row): (&RecordBatch, usize),
        keep: impl Fn(&str) -> bool,
    ) -> Result<bool> {
        Ok(self.subject.rows(table, &project(&rows.slice(row, 1), keep)?)?.contains(&true))
    }

    /// Returns whether every version of a row's key in its generation belongs to the subject.
    pub fn owns_key(&self, table: &str, rows: &RecordBatch, row: usize) -> Result<bool> {
        self.matches(table, (rows, row), |name| {
            matches!(name, "_key_scope" | "_source_key" | "_address_shard" | "_address_offset")
        })
    }

    /// Returns the bounds of the Bronze file that holds a record, unless the record has expired.
    pub fn bronze_file(&self, address: Address) -> Option<(Address, u64)> {
        let (first, last) = self.stored.range(..=address).next_back()?;
        (first.0 == address.0 && address.1 <= *last).then_some((*first, *last))
    }

    /// Returns whether a record may have been in the same batch as one of the subject's.
    pub fn is_near(&self, address: Address) -> bool {
        self.bronze_file(address).is_none_or(|(first, last)| self.records.intersects(first, last))
    }

    /// Waits until no table of the tenant is busy with `work`.
    pub async fn wait(
        &self,
        work: &str,
        is_busy: impl Fn(&View<'_>, &Table) -> Result<bool>,
    ) -> Result<()> {
        let deadline = tokio::time::Instant::now() + MAX_WAIT;
        let tables = self.services.catalog.view().tables(self.tenant)?;
        for table in tables {
            while is_busy(&self.services.catalog.view(), &table)? {
                if tokio::time::Instant::now() > deadline {
                    let why = format!("waiting for the {work} of silver.{}", table.name);
                    return Err(Error::new(ErrorCode::Unavailable, why).into());
                }
                tokio::time::sleep(Duration::from_millis(100)).await;
            }
        }
        Ok(())
    }
}
