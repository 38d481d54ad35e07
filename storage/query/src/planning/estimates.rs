//! `EXPLAIN` in PostgreSQL's form: one row per operator, with its estimated cost, rows and width.

use datafusion::error::Result as DfResult;
use datafusion::logical_expr::logical_plan::ExplainFormat;
use datafusion::logical_expr::{LogicalPlan, LogicalPlanBuilder, col, lit};
use datafusion::physical_plan::ExecutionPlanProperties as _;
use datafusion::physical_plan::execution_plan::EmissionType;

use crate::execution::Plan;
use crate::execution::statistics::Estimator;
use crate::relations::scope::Scope;

/// The cost of producing a row, which is PostgreSQL's default `cpu_tuple_cost`.
const ROW_COST: f64 = 0.01;

/// Returns the query of an `EXPLAIN` that the session wants in this form.
pub(super) fn explained<'a>(scope: &Scope, plan: &'a LogicalPlan) -> Option<&'a LogicalPlan> {
    let LogicalPlan::Explain(explain) = plan else { return None };
    let setting = |name: &str| scope.session_settings.settings.get(name).map(String::as_str);
    let is_wanted = match setting("explain_estimates") {
        None | Some("auto") => setting("application_name") == Some("postgres_fdw"),
        Some(value) => value == "always",
    };
    (is_wanted && explain.explain_format == ExplainFormat::Indent).then_some(explain.plan.as_ref())
}

/// Returns a plan whose rows describe the operators of `plan`.
pub(super) fn report(plan: &Plan) -> DfResult<LogicalPlan> {
    let mut report = Report::default();
    report.add(plan, 0);
    let rows = report.lines.into_iter().map(|line| vec![lit(line)]).collect();
    LogicalPlanBuilder::values(rows)?.project([col("column1").alias("QUERY PLAN")])?.build()
}

#[derive(Default)]
struct Report {
    estimator: Estimator,
    lines: Vec<String>,
}

/// The work of an operator and its inputs.
#[derive(Default)]
struct Cost {
    first_row: f64,
    all_rows: f64,
}

impl Report {
    fn add(&mut self, plan: &Plan, depth: usize) -> Cost {
        let line = self.lines.len();
        let mut cost = Cost::default();
        self.lines.push(String::new());
        for input in plan.children() {
            let input = self.add(input, depth + 1);
            cost.first_row += input.first_row;
            cost.all_rows += input.all_rows;
        }
        if plan.pipeline_behavior() == EmissionType::Final {
            cost.first_row = cost.all_rows;
        }
        let estimate = self.estimator.estimate(plan);
        cost.all_rows += estimate.rows * ROW_COST;
        let indent = match depth {
            0 => String::new(),
            _ => format!("{}  ->  ", "      ".repeat(depth - 1)),
        };
        self.lines[line] = format!(
            "{indent}{}  (cost={:.2}..{:.2} rows={:.0} width={:.0})",
            plan.name(),
            cost.first_row,
            cost.all_rows,
            estimate.rows,
            estimate.width()
        );
        cost
    }
}
