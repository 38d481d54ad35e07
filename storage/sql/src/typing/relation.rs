//! A typed plan, and the columns that it offers to expressions.

use std::sync::Arc;

use datafusion::common::{Column, DFSchema, DFSchemaRef};
use datafusion::error::Result as DfResult;
use datafusion::logical_expr::{Expr, LogicalPlan, Projection};

use super::types::Type;
use super::values::Value;

/// The columns that an expression can read.
#[derive(Clone)]
pub(super) struct Scope {
    pub(super) schema: DFSchemaRef,
    pub(super) types: Arc<[Type]>,
}

impl Scope {
    pub(super) fn find(&self, column: &Column) -> Option<Type> {
        self.types.get(self.schema.maybe_index_of_column(column)?).cloned()
    }
}

/// A typed plan.
#[derive(Clone, Default)]
pub(super) struct Relation {
    pub(super) plan: LogicalPlan,
    pub(super) types: Vec<Type>,
}

impl Relation {
    pub(super) fn scope(&self) -> Scope {
        Scope { schema: Arc::clone(self.plan.schema()), types: self.types.as_slice().into() }
    }

    pub(super) fn columns(&self) -> Vec<Value> {
        let columns = self.plan.schema().iter().zip(&self.types);
        columns.map(|(name, of)| Value { expr: Expr::from(name), of: of.clone() }).collect()
    }

    /// Replaces the [`Self::columns`] with values that are computed from them.
    pub(super) fn with_columns(self, columns: Vec<Value>) -> DfResult<Self> {
        let (exprs, types): (Vec<_>, Vec<_>) = columns.into_iter().map(|v| (v.expr, v.of)).unzip();
        let names = Arc::clone(self.plan.schema());
        let plan = match exprs.iter().all(|expr| matches!(expr, Expr::Column(_))) {
            true => self.plan,
            false => project(self.plan, exprs, &names)?,
        };
        Ok(Self { plan, types })
    }
}

pub(super) fn project(
    input: LogicalPlan,
    exprs: Vec<Expr>,
    names: &DFSchema,
) -> DfResult<LogicalPlan> {
    let named = exprs.into_iter().zip(names.columns()).map(|(expr, name)| match &expr {
        Expr::Column(column) if *column == name => expr,
        _ => expr.alias_qualified(name.relation, name.name),
    });
    Projection::try_new(named.collect(), Arc::new(input)).map(LogicalPlan::Projection)
}
