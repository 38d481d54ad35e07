//! Finds the types in a *fragment*: an expression or condition of a metric, a report or a table.
//!
//! A fragment can name words and metrics, which are not SQL, so each operand is planned on its own.

use std::ops::ControlFlow;

use datafusion::sql::sqlparser::ast::{BinaryOperator, Expr, Query, SelectItem};
use lakewright_metrics::Model;
use lakewright_proto::{Error, quote};
use lakewright_sql::walk::visit_expressions_mut;

use super::Stored;
use super::operands::{self, Rules};
use super::stored::plan;
use super::syntax::call;
use super::types::{Labels, Types, has_real};

/// The functions that a formula applies to aggregates and metrics.
const OUTER_FUNCTIONS: [&str; 6] = ["abs", "coalesce", "greatest", "least", "nullif", "round"];

/// Stands for the rows of a model that is unknown.
pub(super) const NO_ROWS: &str = "(SELECT 1) AS model";

/// Returns a relation with the columns that the fragments of a model can read.
pub(super) fn rows_of(model: &Model) -> String {
    let relation = |schema: &Option<String>, table: &str| {
        let parts = schema.as_deref().into_iter().chain([table]);
        Vec::from_iter(parts.map(quote::identifier)).join(".")
    };
    let mut columns = vec!["t.*".to_owned()];
    let mut tables = vec![format!("{} AS t", relation(&model.schema, &model.table))];
    for (at, join) in model.joins.iter().enumerate() {
        tables.push(format!("{} AS j{at}", relation(&join.schema, &join.table)));
        for (name, column) in &join.take {
            columns.push(format!(
                "j{at}.{} AS {}",
                quote::identifier(column),
                quote::identifier(name)
            ));
        }
    }
    let mut all = vec!["*".to_owned()];
    all.extend(
        model.computed.iter().map(|(name, sql)| format!("{sql} AS {}", quote::identifier(name))),
    );
    let joined = format!("SELECT {} FROM {}", columns.join(", "), tables.join(", "));
    format!("(SELECT {} FROM ({joined}) AS joined) AS model", all.join(", "))
}

/// Applies the rewrites that depend on types to a query that holds a fragment over `rows`. Without
/// `FROM`, its column is a formula.
pub(super) async fn keep_types(
    stored: &Stored<'_>,
    rows: &str,
    query: &mut Query,
    mut rules: Rules,
) -> Result<Result<(), &'static str>, Error> {
    rules.has_real = !rules.is_model
        && plan(stored, format!("SELECT * FROM {rows}")).await?.as_ref().is_some_and(has_real);
    let mut values = Vec::new();
    let mut divisions = Vec::new();
    for mut sql in sql_in(query) {
        let _: ControlFlow<()> = visit_expressions_mut(&mut sql, |expr| {
            if rules.is_before_0_4 && operands::is_division(expr) {
                divisions.push(expr.clone());
            }
            values
                .extend(operands::of_interest(expr, rules).into_iter().map(|value| value.clone()));
            ControlFlow::Continue(())
        });
    }
    let types = types_of(stored, rows, values).await?;
    let quotients = types_of(stored, rows, divisions).await?;
    Ok(operands::rewrite(query, rules, &types, &quotients))
}

async fn types_of(stored: &Stored<'_>, rows: &str, values: Vec<Expr>) -> Result<Types, Error> {
    let mut types = Types::default();
    for value in values {
        let (sql, labels) = Labels::on_value(value, rows);
        if let Some(planned) = plan(stored, sql).await? {
            types.read(&labels, &planned, false);
        }
    }
    Ok(types)
}

/// Returns the parts of a fragment that read the columns of a row.
fn sql_in(query: &Query) -> Vec<Expr> {
    let Some(select) = query.body.as_select() else { return Vec::new() };
    let mut parts = Vec::from_iter(select.selection.clone());
    for item in &select.projection {
        let SelectItem::UnnamedExpr(expr) = item else { continue };
        match select.from.is_empty() {
            true => add_parts(&mut expr.clone(), &mut parts),
            false => parts.push(expr.clone()),
        }
    }
    parts
}

/// Adds the arguments and conditions of a formula's aggregates. A condition follows `OR`.
fn add_parts(formula: &mut Expr, parts: &mut Vec<Expr>) {
    match formula {
        Expr::Nested(inner) | Expr::UnaryOp { expr: inner, .. } => add_parts(inner, parts),
        Expr::BinaryOp { left, op: BinaryOperator::Or, right } => {
            add_parts(left, parts);
            parts.push(right.as_ref().clone());
        }
        Expr::BinaryOp { left, right, .. } => {
            add_parts(left, parts);
            add_parts(right, parts);
        }
        _ => {
            let Some((name, args)) = call(formula) else { return };
            for argument in args {
                match OUTER_FUNCTIONS.contains(&name.as_str()) {
                    true => add_parts(argument, parts),
                    false => parts.push(argument.clone()),
                }
            }
        }
    }
}
