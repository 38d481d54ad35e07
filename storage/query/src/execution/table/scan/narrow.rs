//! Finds the positions of the rows that can pass a scan's filters, for a reader that must know the
//! position of each row. It uses the statistics and the indexes that other scans use.

use std::sync::Arc;

use arrow_schema::{DataType, Schema, SchemaRef};
use datafusion::catalog::Session;
use datafusion::datasource::physical_plan::ParquetSource;
use datafusion::datasource::table_schema::TableSchema;
use datafusion::error::Result as DfResult;
use datafusion::logical_expr::Expr;
use lakewright_catalog::SilverFile;
use lakewright_proto::TenantId;
use lakewright_storage::deletion_vector::DeletedRows;
use lakewright_storage::table::DataFile;
use lakewright_storage::table::adapt::ALTERED;
use lakewright_storage::table::schemas::FORMER_NAMES;
use lakewright_storage::table::stored_schema::query_schema;
use roaring::RoaringTreemap;

use super::{filtered_columns, footer};
use crate::execution::statistics::TableEstimate;
use crate::execution::table::columns::lookup::{Lookup, listed_values};
use crate::execution::table::columns::written::FEW_ROWS;
use crate::execution::table::prune::{Bounds, integer};
use crate::execution::table::source::LakeSource;

/// Files of one table.
pub(crate) struct Files<'a> {
    pub tenant: TenantId,
    /// The columns, with their IDs.
    pub stored: &'a SchemaRef,
    pub all: Vec<&'a DataFile>,
    pub deletes: &'a Arc<dyn DeletedRows>,
}

impl Files<'_> {
    /// Returns the positions in each file, including deleted ones, or `None` for all.
    pub async fn narrow(
        &self,
        state: &dyn Session,
        filters: &[Expr],
    ) -> DfResult<Vec<Option<RoaringTreemap>>> {
        let mut selections = vec![None; self.all.len()];
        // Statistics are stored by column name.
        let has_other_names =
            [ALTERED, FORMER_NAMES].iter().any(|key| self.stored.metadata().contains_key(*key));
        if filters.is_empty()
            || has_other_names
            || !state.config_options().execution.parquet.pruning
        {
            return Ok(selections);
        }
        let schema = query_schema(self.stored);
        let limits = limits(&schema, filters);
        let mut places = Vec::new();
        let mut files = Vec::new();
        for (at, file) in self.all.iter().enumerate() {
            let can_match = limits.iter().all(|Limit { name, of, bounds }| {
                let file_bounds = file.summary(name).and_then(|summary| summary.bounds_as(of));
                file_bounds.is_none_or(|file_bounds| bounds.meets(file_bounds))
            });
            if !can_match {
                selections[at] = Some(RoaringTreemap::new());
            } else if file.rows > FEW_ROWS {
                places.push(at);
                files.push(SilverFile { file: DataFile::clone(file), vector: None });
            }
        }
        if files.is_empty() {
            return Ok(selections);
        }
        let parquet = ParquetSource::new(TableSchema::from(Arc::clone(&schema)));
        let source = LakeSource::new(parquet, state, self.tenant, self.deletes)?;
        let lookup = self.lookup(&schema, &files, filters);
        let located = source.locate(lookup, &Vec::from_iter(&files)).await;
        let mut located = located.unwrap_or_default().into_iter();
        for (at, file) in places.into_iter().zip(&files) {
            selections[at] = match located.next().flatten() {
                Some(candidates) => Some(candidates.0.into_iter().collect()),
                None => row_groups(state, file, &limits).await?,
            };
        }
        Ok(selections)
    }

    fn lookup(&self, schema: &Schema, files: &[SilverFile], filters: &[Expr]) -> Option<Lookup> {
        let rows = files.iter().map(|part| part.file.rows as usize).sum();
        let TableEstimate(mut estimate) = TableEstimate::new(schema, files, rows);
        // Small files have no statistics.
        for column in &mut estimate.columns {
            column.distinct = column.distinct.or(Some(rows as f64));
        }
        let lookup =
            filters.iter().find_map(|filter| Lookup::of(filter, schema, self.stored, &estimate));
        // An index reads one column, whereas a change would read all.
        lookup.map(Lookup::eager)
    }
}

/// The values that the filters allow in a column.
struct Limit<'a> {
    name: &'a str,
    of: &'a DataType,
    bounds: Bounds,
}

fn limits<'a>(schema: &'a Schema, filters: &'a [Expr]) -> Vec<Limit<'a>> {
    let mut all = Vec::new();
    let mut add = |name: &'a str, bounds: Bounds| {
        let field = schema.field_with_name(name).ok().filter(|_| !bounds.is_open());
        all.extend(field.map(|field| Limit { name, of: field.data_type(), bounds }));
    };
    for name in filtered_columns(filters) {
        add(name, Bounds::of(name, filters));
    }
    for (name, values) in filters.iter().filter_map(listed_values) {
        let numbers: Vec<i64> =
            values.into_iter().map(integer).collect::<Option<_>>().unwrap_or_default();
        if let Some((low, high)) = numbers.iter().min().zip(numbers.iter().max()) {
            add(name, Bounds::new((*low, *high)));
        }
    }
    all
}

/// Returns the rows of the row groups that can match, or `None` if all can.
async fn row_groups(
    state: &dyn Session,
    file: &SilverFile,
    limits: &[Limit<'_>],
) -> DfResult<Option<RoaringTreemap>> {
    let limits = Vec::from_iter(limits.iter().filter(|limit| limit.of.is_signed_integer()));
    if limits.is_empty() {
        return Ok(None);
    }
    let mut rows = RoaringTreemap::new();
    let mut first = 0;
    for group in footer(state, file).await?.row_groups() {
        let end = first + group.num_rows().max(0) as u64;
        if limits.iter().all(|limit| limit.bounds.meets_group(group, limit.name)) {
            rows.insert_range(first..end);
        }
        first = end;
    }
    Ok((rows.len() < first).then_some(rows))
}
