//! Gives result columns the names and types that PostgreSQL's clients expect. They are read from
//! the statement as written and applied to the finished plan, so name resolution is unaffected.

use std::sync::Arc;

use arrow_schema::{DataType, Field};
use datafusion::common::utils::base_type;
use datafusion::error::Result as DfResult;
use datafusion::execution::{FunctionRegistry as _, SessionState};
use datafusion::logical_expr::{self, LogicalPlan, Projection, cast};
use datafusion::sql::sqlparser::ast::{
    self, AccessExpr, Expr, Query, SelectItem, SetExpr, Statement,
};
use lakewright_sql::declared::OID;
use lakewright_sql::functions::numeric::notes::noted;
use lakewright_sql::rewrite::names::duplicates::shown_name;

use super::catalog_types::CatalogTypes;
use super::{OID_TYPES, as_call, last};
use crate::planning::client::types;
use crate::relations::names::normalized;

/// Functions whose result is unsigned in DataFusion, and would be sent as `numeric`.
const COUNTS: [&str; 8] = [
    "array_length",
    "array_position",
    "array_upper",
    "cardinality",
    "dense_rank",
    "ntile",
    "rank",
    "row_number",
];

/// The select list of a statement, with `None` for each wildcard.
#[derive(Default)]
pub(crate) struct ResultColumns(Vec<Option<Column>>);

struct Column {
    name: String,
    /// The type or function that produces the value.
    source: Option<String>,
}

impl ResultColumns {
    pub(crate) fn of(statement: &Statement) -> Self {
        let Statement::Query(query) = statement else { return Self::default() };
        let types = CatalogTypes::of(statement);
        let column = |item: &SelectItem| {
            let (SelectItem::UnnamedExpr(expr) | SelectItem::ExprWithAlias { expr, .. }) = item
            else {
                return None;
            };
            let source = type_name(expr)
                .or_else(|| Some(as_call(expr)?.0))
                .or_else(|| types.vector(expr).map(str::to_owned));
            Some(Column { name: item_name(item)?, source })
        };
        Self(select_list(query).iter().map(column).collect())
    }

    /// Returns the item for one of `width` result columns. Wildcards have an unknown width, so only
    /// the items before the first and after the last can be placed.
    fn at(&self, position: usize, width: usize) -> Option<&Column> {
        let leading = self.0.iter().map_while(Option::as_ref).nth(position);
        leading.or_else(|| self.0.iter().rev().map_while(Option::as_ref).nth(width - 1 - position))
    }

    /// Returns PostgreSQL's name for one of `width` result columns.
    pub(crate) fn name_at(&self, position: usize, width: usize) -> Option<&str> {
        self.at(position, width).map(|column| column.name.as_str())
    }

    pub(crate) fn apply(&self, plan: LogicalPlan, state: &SessionState) -> DfResult<LogicalPlan> {
        let schema = Arc::clone(plan.schema());
        let mut exprs = Vec::new();
        let width = schema.fields().len();
        // Unnesting a struct also yields several columns.
        if self.0.len() != width && self.0.iter().all(Option::is_some) {
            return Ok(plan);
        }
        for (position, (input, field)) in
            schema.columns().into_iter().zip(schema.fields()).enumerate()
        {
            let mut value = logical_expr::Expr::Column(input);
            if let Some(column) = self.at(position, width) {
                value = column.convert(value, field.data_type(), state)?;
                if value.try_as_col().is_none() || shown_name(field.name()) != column.name {
                    value = value.alias(format!("{}__duplicate:result{position}", column.name));
                }
            }
            exprs.push(value);
        }
        if exprs.iter().all(|value| value.try_as_col().is_some()) {
            return Ok(plan);
        }
        Projection::try_new(exprs, Arc::new(plan)).map(LogicalPlan::Projection)
    }
}

impl Column {
    fn convert(
        &self,
        value: logical_expr::Expr,
        from: &DataType,
        state: &SessionState,
    ) -> DfResult<logical_expr::Expr> {
        let source = self.source.as_deref().unwrap_or_default().trim_start_matches("to_");
        let vector = |element| DataType::List(Arc::new(Field::new(source, element, true)));
        Ok(match from {
            DataType::List(_) if source == "int2vector" => cast(value, vector(DataType::Int16)),
            DataType::List(_) if source == "oidvector" => cast(value, vector(DataType::Int64)),
            DataType::UInt64 if COUNTS.contains(&source) => cast(value, DataType::Int64),
            _ if base_type(from) == DataType::Int64 && OID_TYPES.contains(&source) => {
                state.udf(source)?.call(vec![value])
            }
            DataType::Int64 if source == OID => noted(value, DataType::Int64, source),
            DataType::Utf8 if matches!(source, "uuid" | "varchar") => {
                noted(value, DataType::Utf8, source)
            }
            _ => value,
        })
    }
}

fn select_list(query: &Query) -> &[SelectItem] {
    let mut body = query.body.as_ref();
    loop {
        body = match body {
            SetExpr::Select(select) => return &select.projection,
            SetExpr::Query(inner) => inner.body.as_ref(),
            SetExpr::SetOperation { left, .. } => left.as_ref(),
            _ => return &[],
        };
    }
}

fn item_name(item: &SelectItem) -> Option<String> {
    match item {
        SelectItem::ExprWithAlias { alias, .. } => Some(normalized(alias)),
        SelectItem::UnnamedExpr(expr) => {
            let fallback = if matches!(expr, Expr::Case { .. }) { "case" } else { "?column?" };
            Some(name(expr).or_else(|| type_name(expr)).unwrap_or_else(|| fallback.to_owned()))
        }
        _ => None,
    }
}

/// Returns the name of the column or function that an expression reads.
fn name(expr: &Expr) -> Option<String> {
    let keyword = match expr {
        Expr::Identifier(column) => return Some(normalized(column)),
        Expr::CompoundIdentifier(parts) => return parts.last().map(normalized),
        Expr::Function(call) => return Some(last(&call.name)),
        Expr::Subquery(query) => return item_name(select_list(query).first()?),
        Expr::Nested(inner)
        | Expr::Cast { expr: inner, .. }
        | Expr::Collate { expr: inner, .. }
        | Expr::Case { else_result: Some(inner), .. } => return name(inner),
        Expr::CompoundFieldAccess { root, access_chain } => {
            let field = access_chain.iter().rev().find_map(|access| match access {
                AccessExpr::Dot(field) => Some(field),
                AccessExpr::Subscript(_) => None,
            });
            return name(field.unwrap_or(root));
        }
        Expr::Array(_) => "array",
        Expr::AtTimeZone { .. } => "timezone",
        Expr::Ceil { .. } => "ceil",
        Expr::Exists { negated: false, .. } => "exists",
        Expr::Extract { .. } => "extract",
        Expr::Floor { .. } => "floor",
        Expr::Position { .. } => "position",
        Expr::Substring { shorthand: true, .. } => "substr",
        Expr::Substring { .. } => "substring",
        Expr::Trim { .. } => "btrim",
        _ => return None,
    };
    Some(keyword.to_owned())
}

/// Returns the short name of the type that a cast or literal states.
fn type_name(expr: &Expr) -> Option<String> {
    let written = match expr {
        Expr::Cast { data_type: ast::DataType::Custom(name, _), .. } => last(name),
        Expr::Cast { data_type, .. } => data_type.to_string().to_lowercase(),
        Expr::TypedString(literal) => literal.data_type.to_string().to_lowercase(),
        Expr::Interval(_) => "interval".to_owned(),
        Expr::Nested(inner) => return type_name(inner),
        _ => return None,
    };
    types::by_name(written.trim_end_matches("[]")).and_then(types::name).or(Some(written))
}
