//! Precomputes sort and partition keys, such as `abs(qty - 3)`, as columns.
//!
//! DataFusion sorts by a computed key, but loses track of the ordering if it cannot derive the key's
//! range, and then rejects the query. Keys that use only string operations are not affected and are
//! left unchanged, because sorting them along with their inputs would double memory use.
//!
//! ```text
//! Before: Sort: abs(qty - 3)
//! After:  Sort: <key>
//!           Projection: *, abs(qty - 3) AS <key>
//! ```

use std::sync::Arc;

use datafusion::common::config::ConfigOptions;
use datafusion::common::tree_node::{Transformed, TreeNode as _};
use datafusion::common::{Column, DFSchema};
use datafusion::error::Result as DfResult;
use datafusion::logical_expr::{Expr, ExprSchemable as _, LogicalPlan, Projection, Sort, Window};
use datafusion::optimizer::AnalyzerRule;

use crate::walk::{Rewrite as _, RewritePlan as _};

/// Computes the keys in a projection below the sort or window.
#[derive(Debug)]
pub(super) struct SortKeys;

impl AnalyzerRule for SortKeys {
    fn name(&self) -> &'static str {
        "sort_keys"
    }

    fn analyze(&self, plan: LogicalPlan, _: &ConfigOptions) -> DfResult<LogicalPlan> {
        let node = |plan| match plan {
            LogicalPlan::Sort(node) => sort(node),
            LogicalPlan::Window(node) => window(node),
            other => Ok(Transformed::no(other)),
        };
        plan.rewrite_all_up(node).map(|plan| plan.data)
    }
}

fn sort(mut node: Sort) -> DfResult<Transformed<LogicalPlan>> {
    let mut keys = Keys { input: Arc::clone(&node.input), computed: Vec::new() };
    for key in &mut node.expr {
        keys.replace(&mut key.expr);
    }
    let Some(input) = keys.projection()? else {
        return Ok(Transformed::no(LogicalPlan::Sort(node)));
    };
    let schema = Arc::clone(node.input.schema());
    without_keys(LogicalPlan::Sort(Sort { input, ..node }), &schema)
}

fn window(node: Window) -> DfResult<Transformed<LogicalPlan>> {
    let mut keys = Keys { input: Arc::clone(&node.input), computed: Vec::new() };
    let mut calls = Vec::new();
    for call in &node.window_expr {
        let (table, name) = call.qualified_name();
        let changed = call.clone().rewrite_up(|part| match part {
            Expr::WindowFunction(mut call) => {
                let by = call.params.order_by.iter_mut().map(|by| &mut by.expr);
                call.params.partition_by.iter_mut().chain(by).for_each(|key| keys.replace(key));
                Ok(Transformed::yes(Expr::WindowFunction(call)))
            }
            other => Ok(Transformed::no(other)),
        })?;
        calls.push(changed.data.unalias().alias_qualified(table, name));
    }
    let Some(input) = keys.projection()? else {
        return Ok(Transformed::no(LogicalPlan::Window(node)));
    };
    without_keys(LogicalPlan::Window(Window::try_new(calls, input)?), &node.schema)
}

fn without_keys(plan: LogicalPlan, original: &DFSchema) -> DfResult<Transformed<LogicalPlan>> {
    let columns = original.iter().map(Expr::from).collect();
    Ok(Transformed::yes(LogicalPlan::Projection(Projection::try_new(columns, Arc::new(plan))?)))
}

struct Keys {
    input: Arc<LogicalPlan>,
    computed: Vec<Expr>,
}

impl Keys {
    /// Replaces an affected key with a column.
    fn replace(&mut self, key: &mut Expr) {
        let is_affected = |part: &Expr| {
            !matches!(part, Expr::Alias(_) | Expr::Column(_) | Expr::Literal(..))
                && !part.get_type(self.input.schema()).is_ok_and(|data_type| data_type.is_string())
        };
        if key.exists(|part| Ok(is_affected(part))).unwrap_or(true) {
            let position = self.computed.iter().position(|computed| computed == key);
            let column = Column::new_unqualified(name(position.unwrap_or(self.computed.len())));
            let value = std::mem::replace(key, Expr::Column(column));
            if position.is_none() {
                self.computed.push(value);
            }
        }
    }

    /// Returns the input with the replaced keys, if there are any.
    fn projection(self) -> DfResult<Option<Arc<LogicalPlan>>> {
        if self.computed.is_empty() {
            return Ok(None);
        }
        let keys =
            self.computed.into_iter().enumerate().map(|(at, key)| key.unalias().alias(name(at)));
        let columns = self.input.schema().iter().map(Expr::from).chain(keys).collect();
        Ok(Some(Arc::new(LogicalPlan::Projection(Projection::try_new(columns, self.input)?))))
    }
}

fn name(position: usize) -> String {
    format!("__sort_key_{position}")
}
