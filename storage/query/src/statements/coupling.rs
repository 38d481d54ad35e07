//! Determines whether removing one input row can change result rows that do not come from it.

use std::any::Any;
use std::collections::HashSet;

use datafusion::common::tree_node::TreeNodeRecursion;
use datafusion::datasource::source_as_provider;
use datafusion::error::Result;
use datafusion::logical_expr::{Distinct, JoinType, LogicalPlan};
use lakewright_proto::Error;

use crate::execution::failure::query_error;
use crate::planning::computed::Computed;
use crate::planning::planned::Planned;
use crate::planning::planner::Planner;

/// How the rows of a query's result depend on its input.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Coupling {
    /// Whether a row can depend on unrelated ones, through a window, a limit, a subquery or a join
    /// with an aggregate.
    pub is_entangled: bool,
    /// Whether a row can outlast one of its input rows, as a group or in an outer join.
    pub combines_rows: bool,
    /// Whether it calls a function such as `random`.
    pub is_volatile: bool,
}

#[derive(Default)]
struct Walk {
    coupling: Coupling,
    /// The addresses of the marts that were visited, each below a join or not.
    marts: HashSet<(usize, bool)>,
}

impl Walk {
    fn plan(&mut self, plan: &LogicalPlan, is_joined: bool) -> Result<()> {
        let coupling = &mut self.coupling;
        coupling.is_volatile |= plan.expressions().iter().any(|expr| expr.is_volatile());
        plan.apply_subqueries(|_| {
            coupling.is_entangled = true;
            Ok(TreeNodeRecursion::Stop)
        })?;
        match plan {
            LogicalPlan::Window(_)
            | LogicalPlan::Limit(_)
            | LogicalPlan::Distinct(Distinct::On(_))
            | LogicalPlan::RecursiveQuery(_) => coupling.is_entangled = true,
            LogicalPlan::Aggregate(_) => {
                coupling.combines_rows = true;
                coupling.is_entangled |= is_joined;
            }
            LogicalPlan::Join(join) => coupling.combines_rows |= join.join_type != JoinType::Inner,
            LogicalPlan::TableScan(scan) => {
                let provider = source_as_provider(&scan.source).ok();
                let provider = provider.as_ref().map(|p| p.as_ref() as &dyn Any);
                if let Some(mart) = provider.and_then(|p| p.downcast_ref::<Computed>()) {
                    if self.marts.insert((std::ptr::from_ref(mart).addr(), is_joined)) {
                        self.plan(mart.planned.plan(), is_joined)?;
                    }
                } else if let Some(view) = scan.source.get_logical_plan() {
                    self.plan(&view, is_joined)?;
                }
            }
            _ => {}
        }
        let is_joined = is_joined || matches!(plan, LogicalPlan::Join(_));
        plan.inputs().into_iter().try_for_each(|input| self.plan(input, is_joined))
    }
}

/// Examines a query, including the marts and views that it computes.
pub(crate) async fn coupling(planner: &Planner, planned: &Planned) -> Result<Coupling, Error> {
    let planned = planned.clone();
    planner
        .run_on_query_pool(Box::pin(async move {
            let mut walk = Walk::default();
            walk.plan(planned.plan(), false).map_err(|e| query_error(&e))?;
            Ok(walk.coupling)
        }))
        .await
}
