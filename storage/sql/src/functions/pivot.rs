//! `PIVOT` and `UNPIVOT`, as in Snowflake, Redshift and DuckDB.
//!
//! - A pivot is planned as one filtered aggregate per value, grouped by all columns that it does
//!   not reference.
//! - Each output column is named after its value or alias, followed by `_` and the aggregate's
//!   alias if there is one.
//!
//! ```text
//! Before: SELECT * FROM deal PIVOT (sum(amount) FOR stage IN ('won'))
//! After:  SELECT region, sum(amount) FILTER (WHERE stage = 'won') AS won FROM deal GROUP BY region
//! ```

use std::collections::HashSet;

use arrow_schema::DataType;
use datafusion::common::{Column, DFSchema, UnnestOptions, plan_err};
use datafusion::error::{DataFusionError, Result as DfResult};
use datafusion::functions::core::expr_fn::coalesce;
use datafusion::functions_nested::make_array::make_array_udf;
use datafusion::logical_expr::expr::AggregateFunction;
use datafusion::logical_expr::planner::{
    PlannedRelation, RelationPlanner, RelationPlannerContext, RelationPlanning,
};
use datafusion::logical_expr::type_coercion::binary::type_union_resolution;
use datafusion::logical_expr::{Expr, ExprSchemable as _, LogicalPlanBuilder, cast, ident, lit};
use datafusion::sql::sqlparser::ast::{
    Expr as SqlExpr, ExprWithAlias, NullInclusion, PivotValueSource, TableFactor, Value,
};
use lakewright_proto::{invalid, reasons};

use crate::rewrite::names::star::is_hidden;

/// Maximum number of pivot columns. Each needs a separate aggregate.
const MAX_COLUMNS: usize = 500;

/// Plans `PIVOT` and `UNPIVOT`.
#[derive(Debug)]
pub(super) struct Pivots;

impl RelationPlanner for Pivots {
    fn plan_relation(
        &self,
        relation: TableFactor,
        context: &mut dyn RelationPlannerContext,
    ) -> DfResult<RelationPlanning> {
        let (plan, alias) = match relation {
            TableFactor::Pivot {
                table,
                aggregate_functions,
                value_column,
                value_source,
                default_on_null,
                alias,
            } => (
                pivot(
                    *table,
                    aggregate_functions,
                    value_column,
                    value_source,
                    default_on_null,
                    context,
                )?,
                alias,
            ),
            TableFactor::Unpivot { table, value, name, columns, null_inclusion, alias } => {
                let keeps_nulls = matches!(null_inclusion, Some(NullInclusion::IncludeNulls));
                let names = (column_name(&value, context)?, context.normalize_ident(name));
                (unpivot(*table, names, columns, keeps_nulls, context)?, alias)
            }
            other => return Ok(RelationPlanning::Original(Box::new(other))),
        };
        Ok(RelationPlanning::Planned(Box::new(PlannedRelation::new(plan.build()?, alias))))
    }
}

fn column_name(value: &SqlExpr, context: &dyn RelationPlannerContext) -> DfResult<String> {
    match value {
        SqlExpr::Identifier(name) => Ok(context.normalize_ident(name.clone())),
        other => plan_err!("UNPIVOT requires a name for the value column, but got {other}"),
    }
}

/// Returns the columns of `SELECT *` that are not in `used`.
fn remaining_columns(schema: &DFSchema, used: &HashSet<&Column>) -> Vec<Expr> {
    let columns = schema
        .columns()
        .into_iter()
        .filter(|column| !used.contains(column) && !is_hidden(&column.name));
    columns.map(Expr::Column).collect()
}

fn pivot(
    table: TableFactor,
    aggregates: Vec<ExprWithAlias>,
    by: Vec<SqlExpr>,
    values: PivotValueSource,
    default: Option<SqlExpr>,
    context: &mut dyn RelationPlannerContext,
) -> DfResult<LogicalPlanBuilder> {
    let PivotValueSource::List(values) = values else {
        return plan_err!(
            "PIVOT requires an explicit list of values, such as FOR status IN ('won', 'lost')"
        );
    };
    let count = values.len() * aggregates.len();
    if count > MAX_COLUMNS {
        let error =
            invalid(format!("PIVOT would create {count} columns; the limit is {MAX_COLUMNS}"));
        return Err(DataFusionError::External(error.because(reasons::STATEMENT_LIMIT, &[]).into()));
    }
    let input = context.plan(table)?;
    let schema = input.schema().clone();
    let by: Vec<Expr> = by
        .into_iter()
        .map(|column| context.sql_to_expr(column, &schema))
        .collect::<DfResult<_>>()?;
    let is_one = aggregates.len() == 1;
    let mut calls = Vec::new();
    for ExprWithAlias { expr, alias } in aggregates {
        let name = alias
            .map(|alias| context.normalize_ident(alias))
            .or_else(|| (!is_one).then(|| expr.to_string().to_lowercase()));
        match context.sql_to_expr(expr, &schema)?.unalias_nested().data {
            Expr::AggregateFunction(call) => calls.push((call, name)),
            other => {
                return plan_err!(
                    "PIVOT requires an aggregate such as sum(amount), but got {other}"
                );
            }
        }
    }
    let used = by.iter().chain(
        calls
            .iter()
            .flat_map(|(call, _)| call.params.args.iter().chain(call.params.filter.as_deref())),
    );
    let groups = remaining_columns(&schema, &used.flat_map(Expr::column_refs).collect());
    let mut columns = Vec::new();
    for ExprWithAlias { expr, alias } in values {
        let named =
            alias.map(|alias| context.normalize_ident(alias)).unwrap_or_else(|| value_name(&expr));
        let searched = match expr {
            SqlExpr::Tuple(values) => values,
            single => vec![single],
        };
        if searched.len() != by.len() {
            return plan_err!(
                "PIVOT has {} FOR columns, but an entry of its IN list has {} values",
                by.len(),
                searched.len()
            );
        }
        let mut condition: Option<Expr> = None;
        for (column, value) in by.iter().zip(searched) {
            let is_null = matches!(&value, SqlExpr::Value(v) if v.value == Value::Null);
            let value = context.sql_to_expr(value, &schema)?;
            let equals = if is_null { column.clone().is_null() } else { column.clone().eq(value) };
            condition = Some(condition.map_or(equals.clone(), |earlier| earlier.and(equals)));
        }
        for (call, name) in &calls {
            let AggregateFunction { func, mut params } = call.clone();
            params.filter = params
                .filter
                .map(|filter| *filter)
                .into_iter()
                .chain(condition.clone())
                .reduce(Expr::and)
                .map(Box::new);
            let name =
                name.as_ref().map_or_else(|| named.clone(), |name| format!("{named}_{name}"));
            columns.push((Expr::AggregateFunction(AggregateFunction { func, params }), name));
        }
    }
    let names: Vec<String> = columns.iter().map(|(_, name)| name.clone()).collect();
    let plan = LogicalPlanBuilder::from(input)
        .aggregate(groups.clone(), columns.into_iter().map(|(call, name)| call.alias(name)))?;
    let Some(default) = default else { return Ok(plan) };
    let default = context.sql_to_expr(default, &schema)?;
    let filled =
        names.into_iter().map(|name| coalesce(vec![ident(&name), default.clone()]).alias(name));
    plan.project(groups.into_iter().chain(filled).collect::<Vec<_>>())
}

/// Returns the column name for a pivot value.
fn value_name(value: &SqlExpr) -> String {
    match value {
        SqlExpr::Value(value) => match &value.value {
            Value::SingleQuotedString(text) => text.clone(),
            other => other.to_string().to_lowercase(),
        },
        SqlExpr::Tuple(values) => values.iter().map(value_name).collect::<Vec<_>>().join("_"),
        // A typed literal, such as `DATE '2026-01-01'`.
        SqlExpr::TypedString(typed) => typed.value.to_string().trim_matches('\'').to_owned(),
        other => other.to_string(),
    }
}

fn unpivot(
    table: TableFactor,
    (value, name): (String, String),
    columns: Vec<ExprWithAlias>,
    keeps_nulls: bool,
    context: &mut dyn RelationPlannerContext,
) -> DfResult<LogicalPlanBuilder> {
    let input = context.plan(table)?;
    let schema = input.schema().clone();
    let mut values = Vec::new();
    let mut names = Vec::new();
    for ExprWithAlias { expr, alias } in columns {
        let column = context.sql_to_expr(expr, &schema)?;
        let Expr::Column(source) = &column else {
            return plan_err!("UNPIVOT requires column names, but got {column}");
        };
        names.push(lit(alias.map_or_else(|| source.name.clone(), |alias| alias.value)));
        values.push(column);
    }
    let types: Vec<DataType> =
        values.iter().map(|column| column.get_type(&schema)).collect::<DfResult<_>>()?;
    let Some(common) = type_union_resolution(&types) else {
        return plan_err!("the UNPIVOT columns have no common type; cast them in a subquery");
    };
    let kept = remaining_columns(&schema, &values.iter().flat_map(Expr::column_refs).collect());
    let list = |values: Vec<Expr>| make_array_udf().call(values);
    let cast_all = values.into_iter().zip(&types).map(|(column, column_type)| {
        if *column_type == common { column } else { cast(column, common.clone()) }
    });
    let lists = [list(names).alias(&name), list(cast_all.collect()).alias(&value)];
    let plan = LogicalPlanBuilder::from(input)
        .project(kept.into_iter().chain(lists).collect::<Vec<_>>())?;
    let both = vec![Column::new_unqualified(&name), Column::new_unqualified(&value)];
    let plan = plan.unnest_columns_with_options(both, UnnestOptions::default())?;
    if keeps_nulls {
        return Ok(plan);
    }
    plan.filter(ident(&value).is_not_null())
}
