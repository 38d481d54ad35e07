//! Replaces casts, and operations whose result depends on final types, with PostgreSQL's.
//!
//! ```text
//! Before: CAST(note AS date), string_agg(DISTINCT kind, ',')
//! After:  parse(note, <date>), string_agg(DISTINCT kind, ',' ORDER BY kind)
//! ```

use arrow_schema::DataType;
use datafusion::common::config::{ConfigExtension, ConfigOptions};
use datafusion::common::tree_node::Transformed;
use datafusion::common::utils::base_type;
use datafusion::common::{DFSchema, extensions_options};
use datafusion::error::Result as DfResult;
use datafusion::logical_expr::{Expr, ExprSchemable as _, LogicalPlan, Operator, lit};
use datafusion::optimizer::AnalyzerRule;

use super::expressions::rewrite_expressions;
use crate::functions::casts;
use crate::functions::time::zone::Zone;
use crate::functions::time::zones::ADD_IN_ZONE;
use crate::walk::{Rewrite as _, RewritePlan as _};

extensions_options! {
    /// The order of the fields in a written date, if the month is not first.
    struct DateOrder {
        /// Whether the year is first instead of the day.
        is_year_first: bool, default = false
    }
}

impl ConfigExtension for DateOrder {
    const PREFIX: &'static str = "date_order";
}

/// Makes a session read dates as with `DateStyle` set to `YMD`, or else `DMY`.
pub fn set_date_order(options: &mut ConfigOptions, is_year_first: bool) {
    options.extensions.insert(DateOrder { is_year_first });
}

/// Runs after the rules that add or inspect casts. It changes no types.
#[derive(Debug)]
pub(super) struct Conversions;

impl AnalyzerRule for Conversions {
    fn name(&self) -> &'static str {
        "conversions"
    }

    fn analyze(&self, plan: LogicalPlan, config: &ConfigOptions) -> DfResult<LogicalPlan> {
        let order = config.extensions.get::<DateOrder>();
        let node = |plan| {
            rewrite_expressions(plan, |expr, schema| {
                expr.rewrite_up(|e| {
                    Ok(replacement(&e, schema, order).map_or(Transformed::no(e), Transformed::yes))
                })
            })
        };
        Ok(plan.rewrite_all_up(node)?.data)
    }
}

fn replacement(expr: &Expr, schema: &DFSchema, order: Option<&DateOrder>) -> Option<Expr> {
    let swapped = |text: &Expr| {
        let is_year_first = order.is_some_and(|order| order.is_year_first);
        let function = if is_year_first { casts::EXPAND_YEAR } else { casts::SWAP_DAY };
        function.udf().call(vec![text.clone()])
    };
    match expr {
        Expr::Cast(cast) => {
            let from = cast.expr.get_type(schema).ok()?;
            let to = cast.field.data_type();
            let function = casts::function(&from, to)?;
            let is_date = matches!(base_type(to), DataType::Date32 | DataType::Timestamp(..));
            if order.is_none() || !is_date || !base_type(&from).is_string() {
                return casts::apply(function, &cast.expr, to);
            }
            let texts = match to {
                DataType::List(_) if from.is_string() => casts::apply(
                    casts::function(&from, to)?,
                    &cast.expr,
                    &DataType::new_list(DataType::Utf8, true),
                )?,
                _ => cast.expr.as_ref().clone(),
            };
            casts::apply(function, &swapped(&texts), to)
        }
        Expr::ScalarFunction(call) if order.is_some() && call.name() == casts::PARSE_LOCAL.name => {
            Some(call.func.call(vec![swapped(&call.args[0]), call.args[1].clone()]))
        }
        // Arrow fails if the sum is a local time that is skipped or repeated.
        Expr::BinaryExpr(e) if matches!(e.op, Operator::Plus | Operator::Minus) => {
            let (time, span) = match e.right.get_type(schema).ok()? {
                DataType::Timestamp(..) => (&*e.right, &*e.left),
                DataType::Interval(_) | DataType::Duration(_) => (&*e.left, &*e.right),
                _ => return None,
            };
            Zone::of(&time.get_type(schema).ok()?).ok()??;
            matches!(span.get_type(schema).ok()?, DataType::Interval(_) | DataType::Duration(_))
                .then(|| {
                    ADD_IN_ZONE.udf().call(vec![
                        time.clone(),
                        span.clone(),
                        lit(e.op == Operator::Minus),
                    ])
                })
        }
        // PostgreSQL finds distinct values by sorting, and queries rely on that order.
        Expr::AggregateFunction(call)
            if call.params.distinct
                && call.params.order_by.is_empty()
                && matches!(call.func.name(), "array_agg" | "string_agg") =>
        {
            let mut sorted = call.clone();
            sorted.params.order_by.push(call.params.args.first()?.clone().sort(true, false));
            Some(Expr::AggregateFunction(sorted))
        }
        _ => None,
    }
}
