//! The rows of a table as a transaction sees them: the committed ones that it keeps, and its own.

use std::collections::HashMap;
use std::fmt;
use std::sync::Arc;

use arrow::compute::filter_record_batch;
use arrow::row::{RowConverter, SortField};
use arrow_array::{ArrayRef, BooleanArray, RecordBatch};
use arrow_schema::{DataType, Field, Schema};
use datafusion::common::ScalarValue;
use datafusion::logical_expr::{Expr, ident, lit};
use futures::TryStreamExt as _;
use lakewright_catalog::keyspace::ErasureCounters;
use lakewright_catalog::reads::lake::days::is_build_day;
use lakewright_catalog::records::{ErasureStep, GoldBuild, Table};
use lakewright_catalog::{Read as _, SilverFile};
use lakewright_proto::sql_type::SqlType;
use lakewright_proto::time::DAY_US;
use lakewright_proto::{Error, ErrorCode, Layer, TableId};
use lakewright_storage::clock::cluster_us;
use lakewright_storage::silver::rows_at;
use lakewright_storage::table::stored_schema::decode_schema;
use roaring::RoaringTreemap;
use xxhash_rust::xxh3::xxh3_128;

use super::cached::CachedFiles;
use super::constraints::column_named;
use super::files::{Layout, StagedFile, conform, failed, strict_cast};
use super::host::WriteHost;
use super::numbering::{self, Counted};
use super::origins::Lineage;
use super::{SavedTable, conflict};
use crate::execution::failure::query_error;
use crate::relations::marts::{Part, last_build};
use crate::relations::scope::Scope;

/// The address of a row is the number of its part, followed by this many bits for its position.
pub(super) const POSITION_BITS: u32 = 40;
/// The address of a buffered row is this bit and the number in its `ctid`.
pub(super) const IN_MEMORY: u64 = 1 << 62;
/// The keys of up to this many new rows are looked up. For more, the table is scanned.
pub(crate) const MAX_LOOKUPS: usize = 1_024;

#[derive(Clone)]
pub(crate) struct Rows {
    pub(crate) host: Arc<dyn WriteHost>,
    pub(crate) cache: CachedFiles,
    pub(crate) layout: Layout,
    /// Whether the layout has an ID that no table has had.
    pub(crate) is_new: bool,
    pub(crate) base: Option<Base>,
    /// The transaction's files, with the rows that it has deleted again.
    pub(crate) files: Vec<(Arc<StagedFile>, RoaringTreemap)>,
    /// New rows that are too few for a file.
    pub(crate) buffer: Vec<RecordBatch>,
    pub(crate) counted: Counted,
    /// The origin of the transaction's changes.
    pub(crate) lineage: Lineage,
    /// The tenant's last erasure before the first of these rows was read.
    floor: u64,
    /// The files to which the addresses of the running statement refer.
    pub(crate) addressed: Option<Vec<Part>>,
    /// A scan may skip the rows that fail a filter of each of these lists.
    pub(super) only_keys: Option<Vec<Vec<Expr>>>,
}

/// The committed table whose rows a transaction keeps.
#[derive(Clone)]
pub(crate) struct Base {
    pub key: String,
    /// The catalog versions that the first and the last statement read.
    pub first_version: u64,
    pub last_version: u64,
    /// The rows that this transaction has deleted.
    pub deleted: Vec<Part>,
    /// Whether it may have deleted or changed a unique key, which other tables can reference.
    pub loses_keys: bool,
}

impl PartialEq for Rows {
    fn eq(&self, other: &Self) -> bool {
        std::ptr::eq(self, other)
    }
}

impl fmt::Debug for Rows {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "uncommitted rows of {}", self.layout.key)
    }
}

/// Returns a digest of each row.
pub(crate) fn digests(columns: &[ArrayRef]) -> Result<Vec<u128>, Error> {
    let fields = columns.iter().map(|values| SortField::new(values.data_type().clone()));
    let rows = RowConverter::new(fields.collect())
        .and_then(|converter| converter.convert_columns(columns));
    Ok(rows.map_err(failed)?.iter().map(|row| xxh3_128(row.as_ref())).collect())
}

pub(crate) fn today() -> u32 {
    u32::try_from(cluster_us() / DAY_US).unwrap_or_default()
}

impl Scope {
    /// Returns the record and the newest build of a table that a transaction depends on.
    pub(crate) fn committed(&self, key: &str) -> Result<(Table, GoldBuild), Error> {
        let view = self.catalog.view();
        let table =
            view.table_by_name(self.tenant, Layer::Gold, key)?.ok_or_else(|| conflict(key))?;
        let build = last_build(&view, table.id)?.ok_or_else(|| conflict(key))?;
        Ok((table, build))
    }

    /// Returns the files with the current rows of a table at a catalog version.
    pub(crate) fn files_at(&self, table: &Table, version: u64) -> Result<Vec<SilverFile>, Error> {
        let mut snapshot = self.catalog.view().table_snapshot(table, Some(version))?;
        if snapshot.files.is_empty() && table.version > version {
            return Err(conflict(&table.name));
        }
        snapshot.keep_newest_day();
        Ok(snapshot.files)
    }

    /// Returns the version of the last erasure. Fails while Gold may still have the person's rows,
    /// because the erasure would skip their copies.
    fn settled_floor(&self, key: &str) -> Result<u64, Error> {
        let erasures =
            self.catalog.view().get::<ErasureCounters>(&self.tenant)?.unwrap_or_default();
        if erasures.open.values().any(|step| *step == ErasureStep::Rebuild)
            || erasures.floor > self.version
        {
            let message = format!("cannot write {key} while an erasure rewrites Gold; try again");
            return Err(Error::new(ErrorCode::Conflict, message));
        }
        Ok(erasures.floor)
    }
}

impl Rows {
    /// Returns no rows with these columns.
    pub(crate) fn empty(
        scope: &Scope,
        host: &Arc<dyn WriteHost>,
        key: &str,
        columns: &[Field],
    ) -> Result<Self, Error> {
        let existing = scope.find(Layer::Gold, key)?;
        let table = existing.as_ref().map_or_else(TableId::generate, |table| table.id);
        let schema = Arc::new(Schema::empty());
        let mut layout = Layout { key: key.to_owned(), table, date: today(), schema };
        let build = last_build(&scope.catalog.view(), table)?.filter(GoldBuild::is_frozen);
        if let Some((existing, build)) = existing.as_ref().zip(build) {
            // The files can then continue the table that has the key.
            let mut day = decode_schema(key, &existing.schema_ipc)?.fields().to_vec();
            day.retain(|field| is_build_day(field));
            layout.schema = Arc::new(Schema::new(day));
            layout.date = build.date;
        }
        layout.define(columns);
        Ok(Self {
            host: Arc::clone(host),
            cache: CachedFiles::of(scope),
            layout,
            is_new: existing.is_none(),
            base: None,
            files: Vec::new(),
            buffer: Vec::new(),
            counted: Counted::default(),
            lineage: Lineage::default(),
            floor: scope.settled_floor(key)?,
            addressed: None,
            only_keys: None,
        })
    }

    /// Returns the rows of a table, for a statement that changes them.
    pub(crate) fn of(
        scope: &Scope,
        host: &Arc<dyn WriteHost>,
        key: &str,
        view: &SavedTable,
    ) -> Result<Self, Error> {
        if let Some(rows) = view.rows() {
            let mut rows = Self::clone(rows);
            if let Some(base) = &mut rows.base {
                base.last_version = base.last_version.max(scope.version);
            }
            return Ok(rows);
        }
        let (table, _) = scope.committed(key)?;
        let mut rows = Self::empty(scope, host, key, &[])?;
        rows.layout.schema = decode_schema(key, &table.schema_ipc)?;
        let fields = rows.fields(view)?;
        rows.layout.define(&fields);
        let first_version = scope.version;
        let last_version = scope.version;
        rows.base = Some(Base {
            key: key.to_owned(),
            first_version,
            last_version,
            deleted: Vec::new(),
            loses_keys: false,
        });
        Ok(rows)
    }

    /// Returns the table's own columns.
    pub(crate) fn fields(&self, view: &SavedTable) -> Result<Vec<Field>, Error> {
        let field =
            |(name, _): &(String, String)| self.layout.schema.field_with_name(name).cloned();
        view.columns
            .iter()
            .map(|column| field(column).map_err(|_| conflict(&self.layout.key)))
            .collect()
    }

    /// Returns whether the rows continue those that are committed under this key.
    pub(crate) fn continues(&self, key: &str) -> bool {
        self.base.as_ref().is_some_and(|base| base.key == key)
    }

    /// Makes the transaction read the committed rows at its snapshot again, after a change of the
    /// definition has read later ones. A table that is newer than the snapshot has only those.
    pub(crate) fn return_to(&mut self, scope: &Scope, snapshot: u64) -> Result<(), Error> {
        let Some(base) = &mut self.base else { return Ok(()) };
        match scope.files_at(&scope.committed(&base.key)?.0, snapshot) {
            Ok(_) => {
                base.first_version = base.first_version.min(snapshot);
                base.last_version = base.last_version.min(snapshot);
            }
            Err(e) if e.code == ErrorCode::Conflict => {}
            Err(e) => return Err(e),
        }
        Ok(())
    }

    /// Adds the buffered changes of another transaction to the same committed table. Fails, and
    /// changes nothing, if both have deleted one row.
    pub(crate) fn absorb(&mut self, other: &Self) -> Result<(), Error> {
        let lost = || conflict(&other.layout.key);
        let (base, changes) = self.base.as_mut().zip(other.base.as_ref()).ok_or_else(lost)?;
        let overlaps =
            |a: &Part, b: &Part| a.file.id == b.file.id && !a.deleted.is_disjoint(&b.deleted);
        if changes.deleted.iter().any(|new| base.deleted.iter().any(|old| overlaps(old, new))) {
            return Err(lost());
        }
        for new in &changes.deleted {
            match base.deleted.iter_mut().find(|old| old.file.id == new.file.id) {
                Some(old) => old.deleted |= &new.deleted,
                None => base.deleted.push(new.clone()),
            }
        }
        // No statement has compared its keys with those of the other transaction.
        base.first_version = 0;
        base.last_version = base.last_version.max(changes.last_version);
        base.loses_keys |= changes.loses_keys;
        self.floor = self.floor.min(other.floor);
        self.lineage.add(other.lineage.clone());
        self.hold(&other.buffer);
        Ok(())
    }

    /// Returns whether the transaction has added rows.
    pub(crate) fn has_added(&self) -> bool {
        self.files.len() + self.buffer.len() > 0
    }

    /// Returns only the rows that the transaction has added.
    pub(crate) fn added(&self) -> Self {
        Self { base: None, addressed: None, ..self.clone() }
    }

    /// Returns no rows with the same columns.
    pub(crate) fn emptied(&self) -> Self {
        let (files, buffer, counted, lineage) = Default::default();
        Self { files, buffer, counted, lineage, ..self.added() }
    }

    /// Adds rows to the buffer.
    pub(crate) fn hold(&mut self, rows: &[RecordBatch]) {
        self.buffer.extend_from_slice(rows);
        self.counted.extend_to(self.buffer.iter().map(|rows| rows.num_rows() as u64).sum());
    }

    /// Returns the rows for a query that needs only those that share a key with a row of `new`.
    pub(crate) fn sharing_keys(&self, new: &Self, keys: &[Vec<String>]) -> Result<Self, Error> {
        self.referenced_by(new, &Vec::from_iter(keys.iter().map(|key| (key, key))))
    }

    /// Does the same for pairs of a key and the expressions that it has in `new`.
    pub(crate) fn referenced_by(
        &self,
        new: &Self,
        keys: &[(&Vec<String>, &Vec<String>)],
    ) -> Result<Self, Error> {
        let count: usize = new.buffer.iter().map(RecordBatch::num_rows).sum();
        if count > MAX_LOOKUPS || !new.files.is_empty() {
            return Ok(self.clone());
        }
        let mut all = Vec::new();
        'keys: for (key, values) in keys {
            let mut filters = Vec::new();
            for (key_part, other) in key.iter().zip(*values) {
                let Some((name, other)) = column_named(key_part).zip(column_named(other)) else {
                    continue;
                };
                match self.as_values_of(&name, new, &other)? {
                    // A key with a null is never shared.
                    Some(values) if values.is_empty() => continue 'keys,
                    Some(values) => filters.push(ident(name).in_list(values, false)),
                    None => {}
                }
            }
            all.push(filters);
        }
        Ok(Self { only_keys: Some(all), ..self.clone() })
    }

    /// Returns the buffered values of `other` in `new`, without nulls, as the column `name` would
    /// store them. Returns `None` if it can store an equal value in another way.
    fn as_values_of(
        &self,
        name: &str,
        new: &Self,
        other: &str,
    ) -> Result<Option<Vec<Expr>>, Error> {
        let [stored_type, new_type] = [(self, name), (new, other)].map(|(rows, name)| {
            let field = rows.layout.schema.field_with_name(name).ok()?;
            let is_loose = matches!(
                SqlType::of(field.metadata()),
                Some(SqlType::Char(_) | SqlType::Json | SqlType::Jsonb)
            );
            (!is_loose && !field.data_type().is_nested()).then(|| field.data_type().clone())
        });
        let is_alike = |(a, b): &(DataType, DataType)| a == b || a.is_integer() && b.is_integer();
        let Some((of, _)) = stored_type.zip(new_type).filter(is_alike) else { return Ok(None) };
        let mut all = Vec::new();
        for rows in &new.buffer {
            let values = rows.column_by_name(other).map(|values| strict_cast(values, &of));
            let Some(Ok(values)) = values else { return Ok(None) };
            for row in 0..values.len() {
                let value =
                    ScalarValue::try_from_array(&values, row).map_err(|e| query_error(&e))?;
                all.extend((!value.is_null()).then(|| lit(value)));
            }
        }
        Ok(Some(all))
    }

    /// Fails if the rows may include those of a person who has been erased since.
    pub(crate) fn require_no_erasure(&self, scope: &Scope) -> Result<u64, Error> {
        if scope.catalog.view().erasure_floor(&scope.tenant)? == self.floor {
            return Ok(self.floor);
        }
        let message =
            format!("a person was erased after {} was written; write it again", self.layout.key);
        Err(Error::new(ErrorCode::Conflict, message))
    }

    /// Returns the committed files, followed by the transaction's own.
    pub(crate) async fn parts(&self, scope: &Scope) -> Result<Vec<Part>, Error> {
        self.require_no_erasure(scope)?;
        if let Some(parts) = &self.addressed {
            return Ok(parts.clone());
        }
        let mut files = Vec::new();
        if let Some(base) = &self.base {
            let version = scope.version.max(base.last_version);
            files = scope.files_at(&scope.committed(&base.key)?.0, version)?;
        }
        self.parts_over(&files).await
    }

    /// Applies the changes to a table's files. Fails if another transaction changed the same row.
    pub(crate) async fn parts_over(&self, files: &[SilverFile]) -> Result<Vec<Part>, Error> {
        let mut parts = Vec::new();
        let mut moved = Vec::new();
        for file in files {
            parts.push(self.cache.part(file).await?);
        }
        for deletion in self.base.iter().flat_map(|base| &base.deleted) {
            match parts.iter_mut().find(|part| part.file.id == deletion.file.id) {
                Some(part) if part.deleted.is_disjoint(&deletion.deleted) => {
                    part.deleted |= &deletion.deleted
                }
                Some(_) => return Err(conflict(&self.layout.key)),
                None => moved.push(deletion),
            }
        }
        if !moved.is_empty() {
            self.delete_moved(moved, &mut parts).await?;
        }
        for (staged, deleted) in &self.files {
            parts.push(Part { file: staged.file.clone(), deleted: deleted.clone() });
        }
        Ok(parts)
    }

    /// Finds deleted rows whose files were compacted. An update changes a row's build columns, so
    /// only an unchanged row is found.
    async fn delete_moved(&self, moved: Vec<&Part>, parts: &mut [Part]) -> Result<(), Error> {
        let store = self.host.store();
        let mut wanted = HashMap::<u128, u64>::new();
        let identify =
            |rows: RecordBatch| digests(conform(&rows, &self.layout.schema, |_| None)?.columns());
        let mut missing = 0;
        for part in moved {
            missing += part.deleted.len();
            let mut batches = rows_at(store, &part.file, &part.deleted, None).await?;
            while let Some(rows) = batches.try_next().await? {
                for row in identify(rows)? {
                    *wanted.entry(row).or_default() += 1;
                }
            }
        }
        for part in parts.iter_mut().rev() {
            let mut batches = Part::whole(&part.file).read(store, None).await?;
            let mut position = 0;
            while let Some(rows) = batches.try_next().await? {
                for row in identify(rows)? {
                    let count = wanted.get_mut(&row).filter(|count| **count > 0);
                    if let Some(count) = count.filter(|_| part.deleted.insert(position)) {
                        *count -= 1;
                        missing -= 1;
                    }
                    position += 1;
                }
                if missing == 0 {
                    return Ok(());
                }
                tokio::task::yield_now().await;
            }
        }
        Err(conflict(&self.layout.key))
    }

    /// Deletes rows by their addresses.
    pub(crate) fn delete(&mut self, addresses: &RoaringTreemap) -> Result<(), Error> {
        let Some(parts) = self.addressed.take() else { return Ok(()) };
        let mut positions = vec![RoaringTreemap::new(); parts.len()];
        let mut numbers = Vec::new();
        for address in addresses {
            if address & IN_MEMORY != 0 {
                numbers.push(address ^ IN_MEMORY);
                continue;
            }
            let part = positions.get_mut((address >> POSITION_BITS) as usize);
            part.ok_or_else(|| conflict(&self.layout.key))?.insert(address % (1 << POSITION_BITS));
        }
        if !numbers.is_empty() {
            self.delete_counted(&numbers.into_iter().collect())?;
        }
        for (Part { file, .. }, deleted) in parts.into_iter().zip(positions) {
            if let Some((_, deleted_rows)) =
                self.files.iter_mut().find(|(staged, _)| staged.file.id == file.id)
            {
                *deleted_rows |= deleted;
            } else if let Some(base) = self.base.as_mut().filter(|_| !deleted.is_empty()) {
                match base.deleted.iter_mut().find(|part| part.file.id == file.id) {
                    Some(part) => part.deleted |= deleted,
                    None => base.deleted.push(Part { file, deleted }),
                }
            }
        }
        Ok(())
    }

    /// Deletes rows that were buffered when the statement began.
    fn delete_counted(&mut self, gone: &RoaringTreemap) -> Result<(), Error> {
        let mut numbers = self.counted.buffered.iter();
        for rows in &mut self.buffer {
            let batch_numbers = numbers.by_ref().take(rows.num_rows());
            let kept: Vec<_> = batch_numbers.map(|number| !gone.contains(number)).collect();
            *rows = filter_record_batch(rows, &BooleanArray::from(kept)).map_err(failed)?;
        }
        self.buffer.retain(|rows| rows.num_rows() > 0);
        let flushed = gone - &self.counted.buffered;
        self.counted.buffered -= gone;
        for (staged, deleted) in &mut self.files {
            let Some(numbers) = self.counted.of_flushed(staged.file.id) else { continue };
            deleted
                .extend(flushed.iter().filter_map(|number| numbering::position(numbers, number)));
        }
        Ok(())
    }
}
