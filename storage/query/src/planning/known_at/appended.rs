//! Reads the rows that a range of catalog versions added to an append-only table.

use std::ops::RangeInclusive;
use std::sync::Arc;

use datafusion::datasource::provider_as_source;
use datafusion::error::Result as DfResult;
use datafusion::functions::core::expr_fn::coalesce;
use datafusion::logical_expr::{Expr, LogicalPlanBuilder, ident, lit};
use lakewright_catalog::keyspace::Manifests;
use lakewright_catalog::records::{FileEntry, Table};
use lakewright_catalog::{Read as _, SilverFile, TableSnapshot};
use lakewright_storage::error::Result;

use crate::execution::failure::external;
use crate::execution::table::scan::{FILE_VERSION, SnapshotTable};
use crate::relations::scope::Scope;
use crate::relations::system::pages::in_catalog;

/// The catalog version that added a row.
pub(super) const ADDED: &str = "_added_version";

/// The files of an append-only table at the session's version.
pub(crate) struct Appended {
    scope: Scope,
    table: Table,
    files: Vec<FileEntry>,
}

impl Appended {
    pub(crate) async fn open(scope: &Scope, table: Table) -> Result<Self> {
        let catalog = scope.catalog.clone();
        let record = table.clone();
        let wanted = scope.version;
        let (version, files, manifests) = in_catalog(move || {
            let view = catalog.view();
            let version = view.readable_version(&record, wanted)?;
            Ok((
                version,
                view.files_seen_at(record.id, version)?,
                view.scan::<Manifests>(&record.id)?,
            ))
        })
        .await?;
        let mut files: Vec<FileEntry> = files.into_iter().map(|(_, entry)| entry).collect();
        for (_, manifest) in manifests {
            if manifest.is_seen_at(version) {
                let folded = scope.manifests.load(scope.store.as_ref(), &manifest).await?;
                files.extend(folded.iter().filter(|entry| entry.is_live_at(version)).cloned());
            }
        }
        Ok(Self { scope: scope.clone(), table, files })
    }

    /// Returns an upper bound of the rows that `versions` added.
    pub(crate) fn rows(&self, versions: &RangeInclusive<u64>) -> u64 {
        self.files.iter().filter(|f| f.has_rows_of(versions)).map(|f| f.file.visible_rows()).sum()
    }

    /// Plans the rows that `versions` added, with the table's columns and [`ADDED`].
    pub(crate) fn scan(&self, versions: &RangeInclusive<u64>) -> DfResult<LogicalPlanBuilder> {
        let entries = self.files.iter().filter(|entry| entry.has_rows_of(versions));
        let file =
            |e: &FileEntry| SilverFile { vector: e.file.hidden_vector(), file: e.file.clone() };
        let snapshot = TableSnapshot {
            table: self.table.clone(),
            version: self.scope.version,
            files: entries.clone().map(file).collect(),
            manifests: Vec::new(),
        };
        let table = SnapshotTable::new(snapshot, self.scope.tenant, self.scope.deletes.clone())
            .map_err(external)?
            .with_versions(entries.map(|entry| (entry.file.id, entry.added)).collect());
        let scan = LogicalPlanBuilder::scan("appended", provider_as_source(Arc::new(table)), None)?;
        let names = scan.schema().fields().iter().map(|field| field.name().as_str());
        let mut columns: Vec<Expr> =
            names.filter(|name| ![ADDED, FILE_VERSION].contains(name)).map(ident).collect();
        // Only repacked files store a version with each row.
        let added = coalesce(vec![ident(ADDED), ident(FILE_VERSION)]);
        columns.push(added.clone().alias(ADDED));
        let first = lit(*versions.start() as i64);
        let last = lit(*versions.end() as i64);
        scan.filter(added.between(first, last))?.project(columns)?.alias("added")
    }
}
