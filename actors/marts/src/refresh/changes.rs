//! Finds the keys that changed between two builds. Silver tables list their changes, and those of
//! a mart are the rows that were added to or deleted from its files.

use std::collections::BTreeSet;

use arrow_array::RecordBatch;
use arrow_schema::SchemaRef;
use futures::stream::BoxStream;
use futures::TryStreamExt as _;
use lakewright_catalog::appended::read::{added_files, added_rows};
use lakewright_catalog::records::{GoldBuild, GoldInput, Table};
use lakewright_proto::{Layer, TableId};
use lakewright_query::keyed::{KeySet, KeyedQuery};
use lakewright_storage::error::StorageError;
use lakewright_storage::silver::rows_at;
use lakewright_storage::table::stored_schema::decode_schema;

use super::job::{Fallback, Job};
use super::stored::{conform, projection, Part};

/// Maximum memory for the key columns of one input's changed rows.
const MAX_CHANGED_BYTES: usize = 64 << 20;

/// The key columns of one input's changed rows.
struct Changed<'a> {
    job: &'a Job<'a>,
    table: Table,
    /// `None` if the input has no key.
    schema: Option<SchemaRef>,
    rows: Vec<RecordBatch>,
    bytes: usize,
}

/// Adds the old and new keys of all rows that changed since `last`.
pub(super) async fn find(
    job: &Job<'_>,
    query: &KeyedQuery,
    last: &GoldBuild,
    keys: &mut KeySet,
) -> Result<(), Fallback> {
    let tables: BTreeSet<TableId> = last.inputs.iter().chain(job.inputs).map(|i| i.table).collect();
    for id in tables {
        let before = last.inputs.iter().find(|input| input.table == id);
        let after = job.inputs.iter().find(|input| input.table == id);
        if before == after {
            continue;
        }
        let Some(after) = after.filter(|input| input.is_table()) else {
            return Err(Fallback("an input without the key changed".to_owned()));
        };
        let table = job.services.catalog.view().table(id)?;
        let name = (table.layer, table.name.clone());
        let mut changed =
            Changed { job, schema: query.key_columns(&name), table, rows: Vec::new(), bytes: 0 };
        match (changed.table.changes, before) {
            _ if before.and_then(|input| input.rebuilt_at) != after.rebuilt_at => {
                return Err(changed.fallback("was rebuilt"))
            }
            (Some(changes), _) => changed.read_silver(changes, last.snapshot).await?,
            (None, Some(before)) if name.0 == Layer::Gold => {
                changed.read_mart(before, after).await?
            }
            (None, _) => return Err(changed.fallback("changed and does not list its changes")),
        }
        if !changed.rows.is_empty() {
            query.add_changed_keys(&name, &changed.rows, keys).await?;
        }
    }
    Ok(())
}

impl Changed<'_> {
    fn fallback(&self, what: &str) -> Fallback {
        Fallback(format!("{}.{} {what}", self.table.layer, self.table.name))
    }

    fn schema(&self) -> Result<&SchemaRef, Fallback> {
        self.schema.as_ref().ok_or_else(|| self.fallback("changed and is not joined on the key"))
    }

    fn columns(&self) -> Result<Vec<String>, Fallback> {
        Ok(self.schema()?.fields().iter().map(|field| field.name().clone()).collect())
    }

    async fn take(
        &mut self,
        mut rows: BoxStream<'static, Result<RecordBatch, StorageError>>,
    ) -> Result<(), Fallback> {
        while let Some(batch) = rows.try_next().await? {
            let batch = conform(&batch, self.schema()?)?;
            self.bytes += batch.get_array_memory_size();
            if self.bytes > MAX_CHANGED_BYTES {
                return Err(self.fallback("has too many changed rows"));
            }
            self.rows.push(batch);
        }
        Ok(())
    }

    /// Selects changes by catalog version, because lookups change rows without a new commit number.
    async fn read_silver(&mut self, changes: TableId, since: u64) -> Result<(), Fallback> {
        let (services, versions) = (self.job.services, since + 1..=self.job.snapshot);
        let files = added_files(&services.catalog, &services.store, changes, &versions).await?;
        if files.is_empty() {
            return Ok(());
        }
        let (changes, columns) = (services.catalog.view().table(changes)?, self.columns()?);
        let listed = decode_schema(&changes.name, &changes.schema_ipc)?;
        let is_listed = columns.iter().all(|name| listed.index_of(name).is_ok());
        let Some(columns) = projection(&columns).filter(|_| is_listed) else {
            return Err(self.fallback("does not list the key in its changes"));
        };
        for entry in &files {
            let all = 0..entry.file.rows;
            let rows = added_rows(&services.store, entry, all, versions.clone(), &columns).await?;
            self.take(rows).await?;
        }
        Ok(())
    }

    async fn read_mart(&mut self, before: &GoldInput, after: &GoldInput) -> Result<(), Fallback> {
        let services = self.job.services;
        let (old, new) = {
            let view = services.catalog.view();
            if view.cluster()?.is_some_and(|c| before.looked_up < c.oldest_readable) {
                return Err(self.fallback("no longer has its previous version"));
            }
            let at = |input: &GoldInput| view.table_snapshot(&self.table, Some(input.looked_up));
            (at(before)?.files, at(after)?.files)
        };
        let latest = new.iter().map(|f| &f.file.partition).max();
        let shares_files = old
            .iter()
            .any(|o| Some(&o.file.partition) == latest && new.iter().any(|n| n.file == o.file));
        if !shares_files && old != new {
            return Err(self.fallback("was rewritten in full"));
        }
        let store = &services.store;
        for (own, other, is_new) in [(&old, &new, false), (&new, &old, true)] {
            for file in own {
                let twin = other.iter().find(|f| f.file.id == file.file.id);
                if twin.is_some_and(|twin| is_new || twin == file) {
                    continue;
                }
                let (columns, part) = (self.columns()?, Part::open(store, file).await?);
                let rows = match twin {
                    None => part.read(store, Some(&columns)).await?,
                    Some(twin) => {
                        let deleted = Part::open(store, twin).await?.deleted ^ &part.deleted;
                        rows_at(store, &part.file, &deleted, projection(&columns).as_deref())
                            .await?
                    }
                };
                self.take(rows).await?;
            }
        }
        Ok(())
    }
}
