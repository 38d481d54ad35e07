//! Renders `payload` for the Bronze files that hold their records as columns.

use std::sync::Arc;

use arrow_array::RecordBatch;
use arrow_schema::{DataType, Field, Schema, SchemaRef};
use datafusion::common::tree_node::{Transformed, TreeNode as _};
use datafusion::error::Result;
use datafusion::logical_expr::{ColumnarValue, Volatility, create_udf};
use datafusion::physical_expr::expressions::Column;
use datafusion::physical_expr::{PhysicalExprRef, ScalarFunctionExpr};
use datafusion::physical_expr_adapter::{
    DefaultPhysicalExprAdapter, PhysicalExprAdapter, PhysicalExprAdapterFactory,
};
use lakewright_storage::records::{is_member, render_payloads};

const PAYLOAD: &str = "payload";

#[derive(Debug)]
pub(super) struct Factory;

impl PhysicalExprAdapterFactory for Factory {
    fn create(&self, query: SchemaRef, file: SchemaRef) -> Result<Arc<dyn PhysicalExprAdapter>> {
        let by_name = DefaultPhysicalExprAdapter::new(query, Arc::clone(&file));
        if !file.fields().iter().any(|field| is_member(field)) {
            return Ok(Arc::new(by_name));
        }
        Ok(Arc::new(Adapter { payload: rendered(&file)?, by_name }))
    }
}

#[derive(Debug)]
struct Adapter {
    payload: PhysicalExprRef,
    by_name: DefaultPhysicalExprAdapter,
}

impl PhysicalExprAdapter for Adapter {
    fn rewrite(&self, expr: PhysicalExprRef) -> Result<PhysicalExprRef> {
        let rewritten = expr.transform_up(|expr| match expr.downcast_ref::<Column>() {
            Some(column) if column.name() == PAYLOAD => {
                Ok(Transformed::yes(Arc::clone(&self.payload)))
            }
            Some(_) => self.by_name.rewrite(expr).map(Transformed::yes),
            None => Ok(Transformed::no(expr)),
        });
        Ok(rewritten?.data)
    }
}

/// Returns the expression for the payloads of a file with member columns.
fn rendered(file: &Schema) -> Result<PhysicalExprRef> {
    let is_input = |field: &Field| field.name() == PAYLOAD || is_member(field);
    let places = Vec::from_iter((0..file.fields().len()).filter(|at| is_input(file.field(*at))));
    let inputs = Arc::new(file.project(&places)?);
    let types = inputs.fields().iter().map(|field| field.data_type().clone()).collect();
    let column = |at: &usize| Arc::new(Column::new(file.field(*at).name(), *at)) as PhysicalExprRef;
    let arguments = places.iter().map(column).collect();
    let run = move |values: &[ColumnarValue]| {
        let columns = ColumnarValue::values_to_arrays(values)?;
        let rows = RecordBatch::try_new(Arc::clone(&inputs), columns)?;
        Ok(ColumnarValue::Array(render_payloads(&rows)?))
    };
    let function =
        create_udf(PAYLOAD, types, DataType::Binary, Volatility::Immutable, Arc::new(run));
    Ok(Arc::new(ScalarFunctionExpr::new(
        PAYLOAD,
        Arc::new(function),
        arguments,
        Arc::new(Field::new(PAYLOAD, DataType::Binary, false)),
        Arc::default(),
    )))
}
