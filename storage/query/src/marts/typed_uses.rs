//! Finds the uses of stored columns whose result would differ if the columns were text.

use arrow_schema::DataType;
use datafusion::common::tree_node::{Transformed, TreeNode as _};
use datafusion::logical_expr::{lit, Expr};
use lakewright_proto::{boxed, Error};

use super::columns::origins_of;
use super::ColumnLineage;
use crate::failure::query_error;
use crate::QuerySession;

impl QuerySession {
    /// Returns a query's lineage without the uses that work for any type, such as counting.
    #[boxed]
    pub async fn typed_uses(&self, sql: &str) -> Result<ColumnLineage, Error> {
        let planned = self.plan(sql).await?;
        self.run_on_query_pool(Box::pin(async move {
            let plan = planned.plan().clone().transform_up_with_subqueries(|node| {
                node.map_expressions(|expr| {
                    expr.transform_down(|expr| {
                        Ok(match is_untyped(&expr) {
                            true => Transformed::yes(lit(true)),
                            false => Transformed::no(expr),
                        })
                    })
                })
            });
            let (columns, rows) =
                plan.and_then(|plan| origins_of(&plan.data)).map_err(|e| query_error(&e))?;
            let names = planned.plan().schema().fields().iter().map(|field| field.name().clone());
            Ok(ColumnLineage { columns: names.zip(columns).collect(), rows })
        }))
        .await
    }
}

fn is_untyped(expr: &Expr) -> bool {
    let is_column = |expr: &Expr| matches!(expr, Expr::Column(_));
    match expr {
        Expr::IsNull(value) | Expr::IsNotNull(value) => is_column(value),
        Expr::TryCast(cast) => is_column(&cast.expr),
        Expr::Cast(cast) => {
            is_column(&cast.expr)
                && matches!(cast.field.data_type(), DataType::Utf8 | DataType::Utf8View)
        }
        Expr::AggregateFunction(call) => {
            call.func.name() == "count"
                && call.params.filter.is_none()
                && call.params.args.iter().all(is_column)
        }
        _ => false,
    }
}
