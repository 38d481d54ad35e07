//! The analyzer rule for the types that are stored as text but do not compare as text.

use datafusion::common::config::ConfigOptions;
use datafusion::common::tree_node::{Transformed, TreeNode as _, TreeNodeRecursion};
use datafusion::error::Result as DfResult;
use datafusion::logical_expr::{Expr, LogicalPlan};
use datafusion::optimizer::AnalyzerRule;
use datafusion::optimizer::utils::NamePreserver;
use lakewright_proto::sql_type::SqlType;

use super::{enums, of_scan, padding};
use crate::walk::{Rewrite as _, RewritePlan as _};

/// Gives `char(n)`, `uuid` and enums PostgreSQL's semantics. Runs before type coercion.
#[derive(Debug)]
pub(crate) struct DeclaredTypes;

/// Returns whether a node introduces a value of such a type.
fn introduces(plan: &LogicalPlan) -> DfResult<bool> {
    if let LogicalPlan::TableScan(scan) = plan {
        let mut types =
            scan.projected_schema.fields().iter().filter_map(|f| of_scan(scan, f.name()));
        return Ok(
            types.any(|of| matches!(of, SqlType::Char(_) | SqlType::Enum(_) | SqlType::Uuid))
        );
    }
    let mut has_bpchar = false;
    plan.apply_expressions(|expr| {
        has_bpchar |=
            expr.exists(|e| Ok(matches!(e, Expr::ScalarFunction(f) if f.name() == "bpchar")))?;
        Ok(TreeNodeRecursion::Continue)
    })?;
    Ok(has_bpchar)
}

impl AnalyzerRule for DeclaredTypes {
    fn name(&self) -> &'static str {
        "declared_types"
    }

    fn analyze(&self, plan: LogicalPlan, _: &ConfigOptions) -> DfResult<LogicalPlan> {
        let mut applies = false;
        let rewritten = plan.rewrite_all_up(|plan| {
            applies = applies || introduces(&plan)?;
            if !applies {
                return Ok(Transformed::no(plan));
            }
            let inputs = plan.inputs();
            let names = NamePreserver::new(&plan);
            let mut adjusted = plan.clone().map_expressions(|expr| {
                let name = names.save(&expr);
                let changed = expr.rewrite_up(|mut expr| {
                    padding::adjust(&mut expr, &inputs);
                    enums::adjust(&mut expr, &inputs)?;
                    Ok(Transformed::yes(expr))
                })?;
                Ok(changed.update_data(|expr| name.restore(expr)))
            })?;
            enums::adjust_node(&mut adjusted.data, &inputs);
            Ok(adjusted)
        });
        Ok(rewritten?.data)
    }
}
