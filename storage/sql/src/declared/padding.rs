//! Gives `char(n)` columns PostgreSQL's semantics. They are stored without padding, which is what
//! comparisons and most functions need.
//!
//! ```text
//! Before: code = 'ab  ' AND code LIKE 'ab__'
//! After:  code = 'ab' AND rpad(code, 4) LIKE 'ab__'
//! ```

use datafusion::common::config::ConfigOptions;
use datafusion::common::tree_node::Transformed;
use datafusion::error::Result as DfResult;
use datafusion::functions::expr_fn::{character_length, rpad, rtrim};
use datafusion::logical_expr::{lit, Case, Expr, LogicalPlan, Operator};
use datafusion::optimizer::utils::NamePreserver;
use datafusion::optimizer::AnalyzerRule;
use lakewright_proto::sql_type::SqlType;

use super::{of_scan, of_value};
use crate::walk::{Rewrite as _, RewritePlan as _};

/// Functions that take the value as it is, without a cast to text.
const PADDED_ARGUMENTS: [&str; 8] = [
    "concat",
    "concat_ws",
    "format",
    "octet_length",
    "to_json",
    "to_jsonb",
    "json_build_object",
    "jsonb_build_object",
];

/// Pads a string to `length` characters. Unlike `rpad`, it never truncates.
pub fn padded(value: Expr, length: u32) -> Expr {
    let is_short = character_length(value.clone()).lt(lit(length as i32));
    let filled = rpad(vec![value.clone(), lit(i64::from(length))]);
    Expr::Case(Case::new(None, vec![(Box::new(is_short), Box::new(filled))], Some(Box::new(value))))
}

/// Adds or removes padding where it matters. Runs before type coercion.
#[derive(Debug)]
pub(crate) struct Padding;

impl AnalyzerRule for Padding {
    fn name(&self) -> &'static str {
        "padding"
    }

    fn analyze(&self, plan: LogicalPlan, _: &ConfigOptions) -> DfResult<LogicalPlan> {
        let mut has_char = false;
        let rewritten = plan.rewrite_all_up(|plan| {
            if let LogicalPlan::TableScan(scan) = &plan {
                let mut fields = scan.projected_schema.fields().iter();
                has_char |=
                    fields.any(|f| matches!(of_scan(scan, f.name()), Some(SqlType::Char(_))));
            }
            if !has_char {
                return Ok(Transformed::no(plan));
            }
            let (inputs, names) = (plan.inputs(), NamePreserver::new(&plan));
            plan.clone().map_expressions(|expr| {
                let name = names.save(&expr);
                let changed = expr.rewrite_up(|mut expr| {
                    let is_changed = adjust(&mut expr, &inputs);
                    Ok(Transformed::new_transformed(expr, is_changed))
                })?;
                Ok(changed.update_data(|expr| name.restore(expr)))
            })
        });
        Ok(rewritten?.data)
    }
}

fn adjust(expr: &mut Expr, inputs: &[&LogicalPlan]) -> bool {
    use Operator::{Eq, Gt, GtEq, IsDistinctFrom, IsNotDistinctFrom, Lt, LtEq, NotEq};
    use Operator::{RegexIMatch, RegexMatch, RegexNotIMatch, RegexNotMatch};
    let pad = |value: &mut Expr| {
        let Some(SqlType::Char(length)) = of_value(value, inputs) else { return false };
        *value = padded(std::mem::take(value), length);
        true
    };
    let compared: Vec<&mut Expr> = match expr {
        Expr::Like(like) | Expr::SimilarTo(like) => return pad(&mut like.expr),
        Expr::ScalarFunction(call) => match call.func.name() {
            "nullif" => call.args.iter_mut().collect(),
            name if PADDED_ARGUMENTS.contains(&name) => {
                return call.args.iter_mut().map(pad).fold(false, |a, b| a | b);
            }
            _ => return false,
        },
        Expr::BinaryExpr(both) => match both.op {
            RegexMatch | RegexIMatch | RegexNotMatch | RegexNotIMatch => return pad(&mut both.left),
            Eq | NotEq | Lt | LtEq | Gt | GtEq | IsDistinctFrom | IsNotDistinctFrom => {
                vec![&mut *both.left, &mut *both.right]
            }
            _ => return false,
        },
        Expr::Between(range) => vec![&mut *range.expr, &mut *range.low, &mut *range.high],
        Expr::InList(among) => among.list.iter_mut().chain([&mut *among.expr]).collect(),
        Expr::Case(Case { expr: Some(value), when_then_expr, .. }) => {
            when_then_expr.iter_mut().map(|(when, _)| &mut **when).chain([&mut **value]).collect()
        }
        _ => return false,
    };
    if !compared.iter().any(|value| matches!(of_value(value, inputs), Some(SqlType::Char(_)))) {
        return false;
    }
    // A literal or a `varchar` becomes `char`, whereas a `text` column keeps its spaces.
    for value in compared {
        let is_padded = |text: &str| text.ends_with(' ');
        if value.as_literal().and_then(|text| text.try_as_str()?).is_some_and(is_padded)
            || of_value(value, inputs) == Some(SqlType::Varchar)
        {
            *value = rtrim(vec![std::mem::take(value)]);
        }
    }
    true
}
