//! Finds the policies that may admit more rows when a column becomes null.

use std::collections::{BTreeMap, BTreeSet};

use datafusion::sql::sqlparser::ast::{
    BinaryOperator as Op, Distinct, Expr, FunctionArg, FunctionArgExpr, FunctionArguments,
    JoinConstraint, JoinOperator, Query, SelectItem, Statement, TableFactor, UnaryOperator,
};
use futures::future::BoxFuture;
use lakewright_catalog::records::{BoundNames, policy_title};
use lakewright_proto::{Error, Layer, quote};
use lakewright_storage::pack::marks;

use super::names::{PREFIX, parse, select_of};
use super::{fault, sql_name};
use crate::planning::marts::columns::{self, ColumnLineage, Origin};
use crate::planning::planner::Planner;
use crate::relations::access::Address;
use crate::relations::access::masks::entity;
use crate::relations::marts::days;
use crate::relations::scope::Scope;

/// The operators to which a null operand gives no other result than null.
static STRICT_OPERATORS: [Op; 15] = [
    Op::And,
    Op::Or,
    Op::Eq,
    Op::NotEq,
    Op::Lt,
    Op::LtEq,
    Op::Gt,
    Op::GtEq,
    Op::Plus,
    Op::Minus,
    Op::Multiply,
    Op::Divide,
    Op::Modulo,
    Op::LongArrow,
    Op::PGRegexMatch,
];

/// Returns whether a null column can only make a condition admit fewer rows.
pub(crate) fn is_strict(condition: &str) -> bool {
    is_strict_query(&format!("{PREFIX}{condition})"))
}

fn is_strict_query(sql: &str) -> bool {
    matches!(parse(sql).as_deref(), Ok(Statement::Query(query)) if only_loses_rows(query))
}

/// Returns whether a null column leaves a value as it is or makes it null.
fn keeps_null(value: &Expr) -> bool {
    match value {
        Expr::Identifier(_)
        | Expr::CompoundIdentifier(_)
        | Expr::Value(_)
        | Expr::TypedString(_) => true,
        Expr::Interval(interval) => keeps_null(&interval.value),
        Expr::Nested(expr)
        | Expr::Cast { expr, .. }
        | Expr::UnaryOp { op: UnaryOperator::Not | UnaryOperator::Minus, expr } => keeps_null(expr),
        Expr::BinaryOp { left, op, right } => {
            STRICT_OPERATORS.contains(op) && keeps_null(left) && keeps_null(right)
        }
        Expr::Like { expr, pattern, .. } | Expr::ILike { expr, pattern, .. } => {
            keeps_null(expr) && keeps_null(pattern)
        }
        Expr::Between { expr, low, high, .. } => {
            keeps_null(expr) && keeps_null(low) && keeps_null(high)
        }
        Expr::InList { expr, list, .. } => keeps_null(expr) && list.iter().all(keeps_null),
        Expr::Subquery(query) => only_loses_rows(query),
        Expr::Function(call) => match &call.args {
            FunctionArguments::None => true,
            FunctionArguments::Subquery(_) => false,
            FunctionArguments::List(list) => {
                let name = call.name.to_string().to_lowercase();
                let is_kept = |arg: &FunctionArg| match arg {
                    FunctionArg::Unnamed(FunctionArgExpr::Expr(arg)) if name == "pg_has_role" => {
                        matches!(arg, Expr::Value(_))
                    }
                    FunctionArg::Unnamed(FunctionArgExpr::Expr(arg)) => keeps_null(arg),
                    _ => false,
                };
                ["lower", "now", "pg_has_role", "rust_pattern", "split_part", "upper"]
                    .contains(&name.as_str())
                    && list.args.iter().all(is_kept)
            }
        },
        _ => false,
    }
}

fn only_hides(condition: &Expr) -> bool {
    match condition {
        Expr::Nested(inner) | Expr::IsTrue(inner) => only_hides(inner),
        Expr::IsNotNull(value) | Expr::IsFalse(value) => keeps_null(value),
        Expr::BinaryOp { left, op: Op::And | Op::Or, right } => {
            only_hides(left) && only_hides(right)
        }
        Expr::Exists { subquery, negated: false } => only_loses_rows(subquery),
        Expr::InSubquery { expr, subquery, negated: false } => {
            keeps_null(expr) && only_loses_rows(subquery)
        }
        Expr::AnyOp { left, right, .. } => keeps_null(left) && keeps_null(right),
        other => keeps_null(other),
    }
}

fn only_loses_rows(query: &Query) -> bool {
    let Some(select) = select_of(query) else { return false };
    let is_table = |factor: &TableFactor| matches!(factor, TableFactor::Table { args: None, .. });
    let is_inner = |operator: &JoinOperator| match operator {
        JoinOperator::Join(JoinConstraint::On(on))
        | JoinOperator::Inner(JoinConstraint::On(on)) => only_hides(on),
        other => matches!(other, JoinOperator::Join(_) | JoinOperator::Inner(_)),
    };
    let is_kept = |item: &SelectItem| match item {
        SelectItem::UnnamedExpr(expr) | SelectItem::ExprWithAlias { expr, .. } => keeps_null(expr),
        other => matches!(other, SelectItem::Wildcard(_) | SelectItem::QualifiedWildcard(..)),
    };
    query.with.is_none()
        && query.limit_clause.is_none()
        && query.fetch.is_none()
        && select.having.is_none()
        && select.qualify.is_none()
        && !matches!(select.distinct, Some(Distinct::On(_)))
        && select.projection.iter().all(is_kept)
        && select.selection.iter().all(only_hides)
        && select.from.iter().all(|from| {
            is_table(&from.relation)
                && from
                    .joins
                    .iter()
                    .all(|join| is_table(&join.relation) && is_inner(&join.join_operator))
        })
}

/// A stored table and one of its columns.
type Column = ((Layer, String), String);

/// Returns whether a null can only take rows from the relations that a policy reads.
fn reads_strictly(scope: &Scope, names: &BoundNames) -> Result<bool, Error> {
    let views = scope.saved_views()?;
    for read in names.reads.keys().filter(|read| !read.starts_with("silver.")) {
        let (schema, name) = read.split_once('.').unwrap_or_default();
        let Some((key, _)) = scope.view_named(Some(schema), name)? else {
            return Ok(false);
        };
        let mut all = views.sources(&key);
        all.insert(format!("gold.{key}"));
        for source in all.iter().filter(|source| !source.starts_with("silver.")) {
            let view = source.strip_prefix("gold.").and_then(|key| views.view(key));
            if !view.is_some_and(|view| is_strict_query(&view.sql)) {
                return Ok(false);
            }
        }
    }
    Ok(true)
}

/// A query that no longer plans has no lineage.
async fn lineage_of(planner: &Planner, sql: &str) -> Result<ColumnLineage, Error> {
    match fault(planner.plan(sql).await)? {
        Ok(planned) => {
            Ok(fault(columns::column_lineage(planner, &planned).await)?.unwrap_or_default())
        }
        Err(_) => Ok(ColumnLineage::default()),
    }
}

/// Returns the lineage of a mart, or of the query that last built a SQL table.
async fn lineage_of_mart(
    planner: &Planner,
    layer: Layer,
    name: &str,
) -> Result<ColumnLineage, Error> {
    let name = days::base(layer, name);
    let mut pack = planner.scope.definition(layer, name)?.map(|(pack, _)| pack);
    if let (None, Some(hash)) =
        (&pack, planner.scope.find(layer, name)?.and_then(|table| table.pack))
    {
        pack = planner.scope.resources.pack(&hash)?;
    }
    if pack.is_none()
        && layer == Layer::Gold
        && let Some(build) = planner.scope.newest_build(name)?
    {
        pack = planner.scope.resources.definitions_of(&build)?;
    }
    let Some((pack, mart)) =
        pack.as_ref().and_then(|loaded| Some((loaded, loaded.mart(layer, name)?)))
    else {
        return Ok(ColumnLineage::default());
    };
    let planner = planner.with_pinned(pack)?.with_empty_marts()?.for_mart(pack, mart)?;
    lineage_of(&planner, &mart.sql).await
}

/// Returns the stored columns on which a condition depends, through views, marts and lookups.
async fn inputs_of(
    planner: &Planner,
    table: &Address,
    condition: &str,
) -> Result<BTreeSet<Column>, Error> {
    let column = |origin: &Origin| (origin.table.clone(), origin.column.clone());
    let from = sql_name(table);
    let alias = quote::identifier(&table.1);
    let sql = format!("SELECT 1 FROM {from} AS {alias} WHERE ({condition})");
    let direct = lineage_of(planner, &sql).await?;
    let mut pending: Vec<Column> = direct.rows.iter().map(column).collect();
    let mut visited = BTreeSet::new();
    let mut marts = BTreeMap::new();
    while let Some(next) = pending.pop() {
        if !visited.insert(next.clone()) {
            continue;
        }
        let ((layer, name), wanted) = next;
        let address = planner.scope.address(layer, &name)?;
        if layer == Layer::Silver {
            let pack = planner.scope.marking_pack(&address.1)?;
            let Some(definition) = pack.as_ref().and_then(|pack| entity(pack, &address.1)) else {
                continue;
            };
            let Some(field) = definition.fields().iter().find(|f| f.name == wanted) else {
                continue;
            };
            for (of, input) in marks::inputs(definition, field) {
                pending.push(((layer, of.to_owned()), input.to_owned()));
            }
            // A change table has the columns of its table.
            pending.push(((layer, address.1), wanted));
        } else if matches!(layer, Layer::Gold | Layer::Platinum) {
            if !marts.contains_key(&address) {
                let lineage = Box::pin(lineage_of_mart(planner, layer, &name)).await?;
                // The policy also applies to any rows that its own table gains.
                pending.extend(lineage.rows.iter().filter(|_| address != *table).map(column));
                marts.insert(address.clone(), lineage.columns);
            }
            let mart_columns = marts[&address].iter().filter(|(name, _)| *name == wanted);
            pending.extend(mart_columns.flat_map(|(_, origins)| origins).map(column));
        }
    }
    Ok(visited)
}

/// Returns the columns of a Silver table in which a null may make a policy admit more rows,
/// each with the title of such a policy.
pub(crate) fn policy_inputs<'a>(
    planner: &'a Planner,
    table: &'a str,
) -> BoxFuture<'a, Result<BTreeMap<String, String>, Error>> {
    Box::pin(async move {
        let rules = planner.scope.stored_rules()?;
        let mut all = BTreeMap::new();
        for (of, security) in &rules.row_security {
            let (schema, name) = of.split_once('.').unwrap_or_default();
            let address = (schema.to_owned(), name.to_owned());
            for (title, policy) in &security.policies {
                let Some(names) = policy.bound().filter(|_| security.is_enabled) else { continue };
                if names.is_strict && reads_strictly(&planner.scope, names)? {
                    continue;
                }
                let planner = super::for_policies(&planner.scope)?;
                for ((layer, name), column) in
                    inputs_of(&planner, &address, &policy.condition).await?
                {
                    if layer == Layer::Silver && name == table {
                        all.insert(column, policy_title(of, title));
                    }
                }
            }
        }
        Ok(all)
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_conditions_that_no_null_satisfies_are_strict() {
        for (condition, expected) in [
            ("region <> 'x' AND NOT secret OR pg_has_role('a', 'member')", true),
            ("a IN (SELECT a FROM t WHERE lower(email) = current_user)", true),
            ("EXISTS (SELECT * FROM t JOIN u USING (id) WHERE t.a = d.a)", true),
            ("a NOT IN (SELECT a FROM t WHERE email = current_user)", false),
            ("NOT EXISTS (SELECT 1 FROM t WHERE t.a = d.a)", false),
            ("NOT (a IN (SELECT a FROM t WHERE b))", false),
            ("(SELECT count(*) FROM t WHERE t.a = d.a) = 0", false),
            ("a = (SELECT a FROM t ORDER BY b LIMIT 1)", false),
            ("secret IS NOT TRUE", false),
            ("coalesce(region, '') <> 'x'", false),
        ] {
            assert_eq!(is_strict(condition), expected, "{condition}");
        }
    }
}
