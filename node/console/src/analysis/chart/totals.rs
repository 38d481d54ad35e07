//! Finds the columns of a query whose values can be added up. A stored number can be a ratio, so
//! only the query's own sums and counts qualify, and the series that it generates.

use std::ops::ControlFlow;

use sqlparser::ast::{
    BinaryOperator, DuplicateTreatment, Expr, FunctionArguments, SelectItem, SetExpr, Statement,
    TableFactor, visit_expressions, visit_relations,
};
use sqlparser::dialect::PostgreSqlDialect;
use sqlparser::parser::Parser;

/// A longer query is not examined, because its syntax tree could exhaust the stack.
const MAX_BYTES: usize = 4_096;

/// Returns whether each column of the last statement can be added up. It can omit columns that cannot.
pub(super) fn additive_columns(sql: &str) -> Vec<bool> {
    let parsed =
        (sql.len() <= MAX_BYTES).then(|| Parser::parse_sql(&PostgreSqlDialect {}, sql).ok());
    let Some(Statement::Query(query)) = parsed.flatten().and_then(|mut all| all.pop()) else {
        return Vec::new();
    };
    let SetExpr::Select(select) = &*query.body else { return Vec::new() };
    // In a model, SUM also stands for a balance or a distinct count.
    let reads_model = visit_relations(&*query, |name| {
        stop_if(name.to_string().replace('"', "").to_lowercase().contains("metrics."))
    });
    let is_generated = select.from.iter().all(|from| {
        from.joins.is_empty() && matches!(&from.relation, TableFactor::Table { name, args: Some(_), .. } if name.to_string().eq_ignore_ascii_case("generate_series"))
    });
    let is_additive = |item: &SelectItem| match item {
        SelectItem::UnnamedExpr(expr) | SelectItem::ExprWithAlias { expr, .. } => {
            Some(reads_model.is_continue() && is_total(expr) || is_generated && is_plain(expr))
        }
        _ => None,
    };
    select.projection.iter().map_while(is_additive).collect()
}

fn stop_if(condition: bool) -> ControlFlow<()> {
    if condition { ControlFlow::Break(()) } else { ControlFlow::Continue(()) }
}

fn is_total(expr: &Expr) -> bool {
    match expr {
        Expr::Nested(expr) | Expr::Cast { expr, .. } => is_total(expr),
        Expr::BinaryOp { left, op: BinaryOperator::Plus | BinaryOperator::Minus, right } => {
            is_total(left) && is_total(right)
        }
        Expr::Function(call) => {
            let is_distinct = matches!(&call.args, FunctionArguments::List(list) if list.duplicate_treatment == Some(DuplicateTreatment::Distinct));
            matches!(call.name.to_string().to_lowercase().as_str(), "sum" | "count")
                && call.over.is_none()
                && !is_distinct
        }
        _ => false,
    }
}

fn is_plain(expr: &Expr) -> bool {
    let derives = |part: &Expr| {
        stop_if(matches!(
            part,
            Expr::Function(_)
                | Expr::Subquery(_)
                | Expr::BinaryOp { op: BinaryOperator::Divide, .. }
        ))
    };
    visit_expressions(expr, derives).is_continue()
}

#[cfg(test)]
mod tests {
    #[test]
    fn only_sums_and_counts_are_added() {
        for (sql, expected) in [
            ("SELECT sum(a) - sum(b), count(*)::float AS n FROM t", true),
            ("SELECT n * 2 FROM generate_series(1, 9) AS s(n)", true),
            ("SELECT n / 9.0 FROM generate_series(1, 9) AS s(n)", false),
            (
                "SELECT rate, avg(a), sum(a) / sum(b), count(DISTINCT a), sum(a) OVER () FROM t",
                false,
            ),
            ("SELECT MEASURE(share), sum(buyers) FROM metrics.sales", false),
        ] {
            let additive = super::additive_columns(sql);
            assert!(!additive.is_empty() && additive.iter().all(|is| *is == expected), "{sql}");
        }
    }
}
