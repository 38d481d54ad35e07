//! Reads files whose columns have since been renamed, dropped or retyped.

use std::collections::HashMap;
use std::sync::Arc;

use arrow_schema::{Field, Schema, SchemaRef};
use datafusion::common::ScalarValue;
use datafusion::common::tree_node::{Transformed, TreeNode as _};
use datafusion::error::Result;
use datafusion::logical_expr::{ColumnarValue, Volatility, create_udf};
use datafusion::physical_expr::expressions::{Column, Literal};
use datafusion::physical_expr::{PhysicalExprRef, ScalarFunctionExpr};
use datafusion::physical_expr_adapter::{
    DefaultPhysicalExprAdapter, PhysicalExprAdapter, PhysicalExprAdapterFactory,
};
use lakewright_catalog::SilverFile;
use lakewright_storage::table::adapt::{ALTERED, FormerName, convert, source_of, user_id};
use lakewright_storage::table::schemas::{FORMER_NAMES, is_bronze};

use super::payloads;

/// Returns the adapter for a table's stored schema, if its files may need one.
pub(crate) fn adapter(stored: &SchemaRef) -> Option<Arc<dyn PhysicalExprAdapterFactory>> {
    if is_bronze(stored) {
        return Some(Arc::new(payloads::Factory));
    }
    let is_altered = [ALTERED, FORMER_NAMES].iter().any(|key| stored.metadata().contains_key(*key));
    is_altered.then(|| Arc::new(Factory(Arc::clone(stored))) as _)
}

/// Gives file statistics the current names of their columns. Those under a name that several
/// columns have had are removed.
pub(super) fn rename_statistics(files: &mut [SilverFile], table: &Schema, former: &[FormerName]) {
    let successor = |old: &FormerName| {
        let is_shared = former.iter().any(|other| other.name == old.name && other.id != old.id)
            || table.field_with_name(&old.name).is_ok_and(|now| user_id(now) != Some(old.id));
        let field = table.fields().iter().find(|field| user_id(field) == Some(old.id));
        (old.name.clone(), field.filter(|_| !is_shared).map(|field| field.name().clone()))
    };
    let successors: HashMap<String, Option<String>> = former.iter().map(successor).collect();
    for SilverFile { file, .. } in files {
        file.statistics.retain_mut(|summary| {
            let Some(successor) = successors.get(&summary.column) else { return true };
            summary.column = successor.clone().unwrap_or_default();
            successor.is_some()
        });
    }
}

#[derive(Debug)]
struct Factory(SchemaRef);

impl PhysicalExprAdapterFactory for Factory {
    fn create(&self, query: SchemaRef, file: SchemaRef) -> Result<Arc<dyn PhysicalExprAdapter>> {
        let by_name = DefaultPhysicalExprAdapter::new(Arc::clone(&query), Arc::clone(&file));
        Ok(Arc::new(Adapter { table: Arc::clone(&self.0), query, file, by_name }))
    }
}

#[derive(Debug)]
struct Adapter {
    /// The table's columns with their IDs, which `query` lacks.
    table: SchemaRef,
    query: SchemaRef,
    file: SchemaRef,
    by_name: DefaultPhysicalExprAdapter,
}

impl PhysicalExprAdapter for Adapter {
    fn rewrite(&self, expr: PhysicalExprRef) -> Result<PhysicalExprRef> {
        let rewritten = expr.transform_up(|expr| match expr.downcast_ref::<Column>() {
            Some(column) => self.read(column).map(Transformed::yes),
            None => Ok(Transformed::no(expr)),
        });
        Ok(rewritten?.data)
    }
}

impl Adapter {
    fn read(&self, column: &Column) -> Result<PhysicalExprRef> {
        let by_name = || self.by_name.rewrite(Arc::new(column.clone()));
        let Ok(field) = self.table.field_with_name(column.name()) else { return by_name() };
        let wanted = self.query.field_with_name(column.name())?;
        let Some(at) = source_of(&self.file, &self.table, field) else {
            return Ok(Arc::new(Literal::new(ScalarValue::try_new_null(wanted.data_type())?)));
        };
        let stored = self.file.field(at);
        if stored.name() == field.name() && stored.data_type() == field.data_type() {
            return by_name();
        }
        if stored.data_type() == wanted.data_type() {
            return Ok(Arc::new(Column::new(stored.name(), at)));
        }
        Ok(converted(Column::new(stored.name(), at), stored, wanted))
    }
}

/// Uses a function instead of a cast, which pruning would also apply to the file's statistics.
fn converted(column: Column, stored: &Field, wanted: &Field) -> PhysicalExprRef {
    let to = wanted.data_type().clone();
    let run = move |values: &[ColumnarValue]| {
        Ok(ColumnarValue::Array(convert(&ColumnarValue::values_to_arrays(values)?[0], &to)?))
    };
    let from = stored.data_type().clone();
    let to = wanted.data_type().clone();
    let function =
        Arc::new(create_udf("convert", vec![from], to, Volatility::Immutable, Arc::new(run)));
    let result = Arc::new(wanted.clone());
    Arc::new(ScalarFunctionExpr::new(
        "convert",
        function,
        vec![Arc::new(column)],
        result,
        Arc::default(),
    ))
}
