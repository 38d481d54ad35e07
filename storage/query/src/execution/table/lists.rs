//! Skips the pages in which all lists are empty, for a filter such as `tags <> []`. Minimums and
//! maximums do not describe lists, but Parquet counts the definition levels of each page.

use std::ops::Range;
use std::sync::Arc;

use arrow_array::{ListArray, RecordBatch, new_empty_array};
use arrow_buffer::{NullBuffer, OffsetBuffer};
use arrow_schema::{DataType, Schema};
use datafusion::common::DFSchema;
use datafusion::common::cast::as_boolean_array;
use datafusion::datasource::physical_plan::parquet::ParquetAccessPlan;
use datafusion::error::Result as DfResult;
use datafusion::logical_expr::Expr;
use datafusion::logical_expr::execution_props::ExecutionProps;
use datafusion::physical_expr::create_physical_expr;
use lakewright_storage::parquet::is_absent_run;
use parquet::arrow::arrow_reader::RowSelection;
use parquet::file::metadata::ParquetMetaData;
use parquet::file::page_index::column_index::ColumnIndexMetaData;
use parquet::schema::types::ColumnDescPtr;

/// A file extension that names a list which has an element in each row that matches a scan's filters.
#[derive(Clone)]
pub(super) struct FilledList(Arc<str>);

impl FilledList {
    /// Returns the list that a filter reads, if it reads nothing else and rejects null and `[]`.
    pub fn of(filter: &Expr, schema: &Schema, props: &ExecutionProps) -> Option<Self> {
        let columns = Vec::from_iter(filter.column_refs());
        let [column] = columns.as_slice() else { return None };
        let field = schema.field_with_name(column.name()).ok()?;
        let DataType::List(element) = field.data_type() else { return None };
        let accepts_vacant = || -> DfResult<bool> {
            let lists = ListArray::try_new(
                Arc::clone(element),
                OffsetBuffer::new_zeroed(2),
                new_empty_array(element.data_type()),
                Some(NullBuffer::from(vec![false, true])),
            )?;
            let alone = Arc::new(Schema::new(vec![field.clone().with_nullable(true)]));
            let rows = RecordBatch::try_new(Arc::clone(&alone), vec![Arc::new(lists)])?;
            let test = create_physical_expr(filter, &DFSchema::try_from(alone)?, props)?;
            let matches = test.evaluate(&rows)?.into_array(rows.num_rows())?;
            Ok(as_boolean_array(&matches)?.true_count() > 0)
        };
        let is_required = !filter.is_volatile() && matches!(accepts_vacant(), Ok(false));
        is_required.then(|| Self(column.name().into()))
    }

    /// Removes the pages without an element from a plan.
    pub fn narrow(&self, plan: &mut ParquetAccessPlan, footer: &ParquetMetaData) {
        let leaves = footer.file_metadata().schema_descr().columns();
        // A list of structs or lists has longer paths, and its levels have other meanings.
        let is_element = |leaf: &ColumnDescPtr| {
            leaf.max_rep_level() == 1
                && matches!(leaf.path().parts(), [list, _, _] if *list == *self.0)
        };
        let Some(leaf) = leaves.iter().position(is_element) else { return };
        for group in plan.row_group_indexes() {
            let Some(filled) = filled_rows(footer, group, leaf) else { continue };
            let rows = footer.row_group(group).num_rows() as usize;
            let selection = RowSelection::from_consecutive_ranges(filled.into_iter(), rows);
            if !selection.selects_any() {
                plan.skip(group);
            } else if selection.row_count() < rows {
                plan.scan_selection(group, selection);
            }
        }
    }
}

/// Returns the rows of the pages that have an element, or `None` if the file does not tell.
fn filled_rows(footer: &ParquetMetaData, group: usize, leaf: usize) -> Option<Vec<Range<usize>>> {
    if is_absent_run(footer.row_group(group).column(leaf)) {
        return Some(Vec::new());
    }
    let column = footer.file_metadata().schema_descr().column(leaf);
    // An element that is null has the level before the last.
    let first_level = column.max_def_level() - i16::from(column.self_type().is_optional());
    let first_level = usize::try_from(first_level).ok()?;
    let index = footer.column_index()?.get(group)?.get(leaf)?;
    let pages = footer.offset_index()?.get(group)?.get(leaf)?.page_locations();
    if matches!(index, ColumnIndexMetaData::NONE) || index.num_pages() != pages.len() as u64 {
        return None;
    }
    let rows = footer.row_group(group).num_rows();
    let mut filled = Vec::new();
    for (at, page) in pages.iter().enumerate() {
        let levels = index.definition_level_histogram(at)?;
        if levels.len() <= first_level {
            return None;
        }
        if levels[first_level..].iter().any(|count| *count > 0) {
            let end = pages.get(at + 1).map_or(rows, |next| next.first_row_index);
            filled.push(page.first_row_index as usize..end as usize);
        }
    }
    Some(filled)
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]

    use arrow_array::types::Int64Type;
    use bytes::Bytes;
    use datafusion::common::ScalarValue;
    use datafusion::datasource::physical_plan::parquet::RowGroupAccess;
    use datafusion::prelude::{col, lit};
    use parquet::arrow::ArrowWriter;
    use parquet::file::metadata::{PageIndexPolicy, ParquetMetaDataReader};
    use parquet::file::properties::{EnabledStatistics, WriterProperties};

    use super::*;

    type Tags = Option<Vec<Option<i64>>>;

    fn lists(rows: Vec<Tags>) -> ListArray {
        ListArray::from_iter_primitive::<Int64Type, _, _>(rows)
    }

    fn batch(rows: Vec<Tags>) -> RecordBatch {
        let tags: arrow_array::ArrayRef = Arc::new(lists(rows));
        RecordBatch::try_from_iter_with_nullable([("tags", tags, true)]).unwrap()
    }

    /// Writes each row as a page, and returns what is then read of the only row group.
    fn narrowed(rows: &[Tags], statistics: EnabledStatistics) -> RowGroupAccess {
        let properties = WriterProperties::builder()
            .set_statistics_enabled(statistics)
            .set_data_page_row_count_limit(1)
            .build();
        let schema = batch(Vec::new()).schema();
        let mut writer = ArrowWriter::try_new(Vec::new(), schema, Some(properties)).unwrap();
        for row in rows {
            writer.write(&batch(vec![row.clone()])).unwrap();
        }
        let file = Bytes::from(writer.into_inner().unwrap());
        let reader = ParquetMetaDataReader::new().with_page_index_policy(PageIndexPolicy::Optional);
        let mut plan = ParquetAccessPlan::new_all(1);
        FilledList("tags".into()).narrow(&mut plan, &reader.parse_and_finish(&file).unwrap());
        plan.inner()[0].clone()
    }

    #[test]
    fn only_pages_with_an_element_are_read() {
        let rows = [None, Some(vec![Some(7)]), Some(vec![]), Some(vec![None]), None];
        let filled = RowSelection::from_consecutive_ranges([1..2, 3..4].into_iter(), 5);
        assert_eq!(narrowed(&rows, EnabledStatistics::Page), RowGroupAccess::Selection(filled));
        let vacant = [None, Some(vec![])];
        assert_eq!(narrowed(&vacant, EnabledStatistics::Page), RowGroupAccess::Skip);
        assert_eq!(narrowed(&vacant, EnabledStatistics::None), RowGroupAccess::Scan);
    }

    #[test]
    fn a_filter_must_reject_null_and_empty_lists() {
        let schema = batch(Vec::new()).schema();
        let list = |values| lit(ScalarValue::List(Arc::new(lists(vec![Some(values)]))));
        let is_filled =
            |filter: Expr| FilledList::of(&filter, &schema, &ExecutionProps::new()).is_some();
        assert!(is_filled(col("tags").not_eq(list(vec![]))));
        assert!(is_filled(col("tags").eq(list(vec![Some(7)]))));
        assert!(!is_filled(col("tags").not_eq(list(vec![Some(7)]))));
        assert!(!is_filled(col("tags").is_null()));
        assert!(!is_filled(col("tags").is_not_null()));
    }
}
