//! Evaluates the `VALUES` of an `INSERT`. Each value is a cast to its column's type. Constants with
//! the same casts share one expression, so a long list plans as fast as one row.

use std::borrow::Cow;
use std::sync::Arc;

use arrow::compute::interleave;
use arrow_array::{ArrayRef, RecordBatch, StringArray};
use arrow_schema::DataType;
use datafusion::sql::sqlparser::ast::{CastKind, Expr, UnaryOperator, Value as Literal};
use lakewright_proto::Error;
use lakewright_sql::statement::{Fragment, Values};

use super::change::Overriding;
use super::edit::Edit;
use super::steps::{assigned, is_default, select};
use super::{plain, queries, sequences};
use crate::planning::client::pg_type_named;
use crate::planning::client::sequences::may_read_sequences;
use crate::relations::tables::SavedTable;
use crate::relations::tables::files::{batch_of, failed, strict_cast, widest};
use crate::relations::views::invalid;

/// The expressions in one query, which must stay within the limits of a statement.
pub(super) const EXPRESSIONS: usize = 50;

#[derive(Clone)]
pub(crate) struct Value {
    pub sql: Fragment,
    constant: Option<Constant>,
    /// Set if the column is a parameter that has these values, one for each row of the statement.
    bound: Option<ArrayRef>,
}

#[derive(Clone, Default)]
struct Constant {
    text: Option<String>,
    /// The types through which the text is cast, innermost first.
    casts: Vec<String>,
    /// Whether it is a number that `bigint` cannot read.
    is_fraction: bool,
}

impl Constant {
    fn of(expr: &Expr, values: &Values) -> Option<Self> {
        if let Some(value) = values.resolve(expr) {
            return Self::of(value, &Values::default());
        }
        let typed = |text: String, of: &str| Self {
            text: Some(text),
            casts: vec![of.to_owned()],
            is_fraction: false,
        };
        let number = |text: String| match text.parse::<i64>() {
            Ok(_) => typed(text, "bigint"),
            Err(_) => Self { text: Some(text), casts: Vec::new(), is_fraction: true },
        };
        match expr {
            Expr::Nested(inner) => Self::of(inner, values),
            Expr::Cast {
                kind: CastKind::Cast | CastKind::DoubleColon,
                expr,
                data_type,
                array: false,
                format: None,
            } => {
                let mut inner = Self::of(expr, values)?;
                inner.casts.push(data_type.to_string());
                Some(inner)
            }
            Expr::UnaryOp { op: UnaryOperator::Minus, expr } => {
                let Expr::Value(literal) = expr.as_ref() else { return None };
                let Literal::Number(digits, _) = &literal.value else { return None };
                Some(number(format!("-{digits}")))
            }
            Expr::Value(literal) => match &literal.value {
                Literal::Null => Some(Self::default()),
                Literal::Number(digits, _) => Some(number(digits.clone())),
                Literal::Boolean(is_true) => Some(typed(is_true.to_string(), "boolean")),
                Literal::HexStringLiteral(digits) => Some(typed(format!("\\x{digits}"), "bytea")),
                Literal::SingleQuotedString(text) => {
                    Some(Self { text: Some(text.clone()), ..Self::default() })
                }
                _ => None,
            },
            _ => None,
        }
    }
}

fn reads_fractions(of: &str) -> bool {
    ["numeric", "real", "float8"].map(pg_type_named).contains(&pg_type_named(of))
}

impl Value {
    pub fn new(sql: Fragment) -> Self {
        let constant = sql.as_expr().and_then(|expr| Constant::of(expr, &Values::default()));
        // The trees of a long list would take far more memory than its text.
        let sql = if constant.is_some() { sql.text().into() } else { sql };
        Self { sql, constant, bound: None }
    }

    /// Returns a value whose column gets all its rows from an array.
    pub fn of_array(values: ArrayRef) -> Self {
        Self { sql: Fragment::default(), constant: None, bound: Some(values) }
    }

    pub fn is_constant(&self) -> bool {
        self.constant.is_some() || is_default(&self.sql)
    }

    pub fn bind(&mut self, values: &Values) {
        if self.sql.parameter_count() > 0 {
            self.sql.bind(values);
            self.constant = self.sql.as_expr().and_then(|expr| Constant::of(expr, values));
        }
    }
}

/// The rows of `VALUES`, as written or completed.
type ValueRows<'a> = Cow<'a, [Vec<Value>]>;

/// Returns whether a value or a default may read a sequence that another one advances.
fn is_ordered(table: &SavedTable, rows: &[Vec<Value>]) -> bool {
    let reads = |value: &Value| value.constant.is_none() && may_read_sequences(&value.sql.text());
    table.defaults_read_sequences() || rows.iter().flatten().any(reads)
}

/// Returns the columns and rows to evaluate. If their order matters, they include the defaults.
/// As in PostgreSQL, one row follows the table's columns, and several rows get their defaults last.
pub(super) fn arranged<'a>(
    table: &SavedTable,
    columns: Vec<String>,
    rows: &'a [Vec<Value>],
) -> Result<(Vec<String>, ValueRows<'a>), Error> {
    if rows.iter().any(|row| row.len() != columns.len()) {
        return Err(invalid("VALUES lists must all be the same length"));
    } else if !is_ordered(table, rows) {
        return Ok((columns, Cow::Borrowed(rows)));
    }
    let mut all = table.column_names();
    all.retain(|name| columns.contains(name) || table.default_of(name).is_some());
    if rows.len() > 1 {
        all.sort_by_key(|name| {
            columns.iter().position(|column| column == name).unwrap_or(usize::MAX)
        });
    }
    let complete = |row: &Vec<Value>| -> Vec<Value> {
        let value = |name: &String| match columns.iter().position(|column| column == name) {
            Some(at) => row[at].clone(),
            None => Value::new("DEFAULT".into()),
        };
        all.iter().map(value).collect()
    };
    let rows = rows.iter().map(complete).collect();
    Ok((all, Cow::Owned(rows)))
}

/// The constants of a column that have the same casts.
struct Group {
    column: usize,
    casts: Vec<String>,
    texts: Vec<Option<String>>,
    /// Replaces the texts for a parameter that has a value for each row.
    bound: Option<ArrayRef>,
    /// The row of each value.
    rows: Vec<usize>,
}

impl Group {
    /// Returns the values before any cast, followed by nulls up to `count`.
    fn input(&self, count: usize) -> ArrayRef {
        let texts = || (0..count).map(|row| self.texts.get(row)?.as_deref());
        self.bound.clone().unwrap_or_else(|| Arc::new(texts().collect::<StringArray>()))
    }
}

impl Edit<'_> {
    /// Returns the values with the names and types of `columns`. `with` is the statement's clause.
    pub(super) async fn evaluate(
        &mut self,
        columns: &[String],
        rows: &[Vec<Value>],
        overriding: Overriding,
        with: &Fragment,
    ) -> Result<RecordBatch, Error> {
        let is_ordered = is_ordered(&self.table, rows);
        let mut groups = Vec::<Group>::new();
        let mut others = Vec::new();
        for (column, name) in columns.iter().enumerate() {
            let takes_fractions = self.table.cast_type(name).is_some_and(|of| reads_fractions(&of));
            let first = groups.len();
            let is_typed = self.table.cast_type(name).is_some();
            let values = rows.iter().map(|row| &row[column]);
            let is_discarded = overriding.discards(&self.table, name);
            let takes_default =
                |value: &Value| is_discarded || value.constant.is_none() && is_default(&value.sql);
            let defaults = values.clone().filter(|value| takes_default(value)).count();
            if defaults < rows.len() {
                overriding.admit(&self.table, name)?;
            }
            let bound = rows.first().and_then(|row| row[column].bound.clone());
            if bound.is_some() && !is_discarded {
                let rows = (0..rows.len()).collect();
                groups.push(Group { column, casts: Vec::new(), texts: Vec::new(), bound, rows });
                continue;
            }
            let mut generated = Vec::new().into_iter();
            if defaults > 0 && is_typed && !is_ordered && self.table.is_generated(name) {
                let next = sequences::take(&self.planner.scope, &self.table, name, defaults);
                generated = next.await?.values().to_vec().into_iter();
            }
            for (row, value) in values.enumerate() {
                let mut constant = value.constant.clone().filter(|constant| {
                    let fits =
                        || constant.casts.first().map_or(takes_fractions, |of| reads_fractions(of));
                    is_typed && !is_discarded && (!constant.is_fraction || fits())
                });
                if takes_default(value) && is_typed {
                    let text = generated.next().map(|next| next.to_string());
                    if text.is_some() || self.table.default_of(name).is_none() {
                        constant = Some(Constant { text, ..Constant::default() });
                    }
                }
                let Some(Constant { text, casts, .. }) = constant else {
                    let sql =
                        if takes_default(value) { "DEFAULT".into() } else { value.sql.clone() };
                    others.push((column, row, assigned(&self.table, name, &sql)));
                    continue;
                };
                match groups[first..].iter_mut().find(|group| group.casts == casts) {
                    Some(group) => {
                        group.texts.push(text);
                        group.rows.push(row);
                    }
                    None => groups.push(Group {
                        column,
                        casts,
                        texts: vec![text],
                        bound: None,
                        rows: vec![row],
                    }),
                }
            }
        }

        // For each column, the computed arrays and the place of each row in them.
        let mut arrays: Vec<Vec<ArrayRef>> = vec![Vec::new(); columns.len()];
        let mut places = vec![vec![(0, 0); rows.len()]; columns.len()];
        for groups in groups.chunks(EXPRESSIONS) {
            let typed = self.cast_constants(columns, groups).await?;
            for (group, values) in groups.iter().zip(&typed) {
                for (at, row) in group.rows.iter().enumerate() {
                    places[group.column][*row] = (arrays[group.column].len(), at);
                }
                arrays[group.column].push(Arc::clone(values));
            }
        }
        // A sequence function must see the effect of those before it.
        others.sort_by_key(|(column, row, _)| (*row, *column));
        for others in others.chunks(EXPRESSIONS) {
            let names: Vec<_> =
                others.iter().map(|(column, ..)| columns[*column].clone()).collect();
            let values: Vec<_> = others.iter().map(|(.., sql)| sql.clone()).collect();
            let query = self.plan(select(with, &values), &names).await?;
            let typed = queries::one_batch(&query.planner, query.planned, 1).await?;
            for ((column, row, _), value) in others.iter().zip(typed.columns()) {
                places[*column][*row] = (arrays[*column].len(), 0);
                arrays[*column].push(Arc::clone(value));
            }
        }
        let mut all = Vec::new();
        for (mut parts, places) in arrays.into_iter().zip(places) {
            if parts.iter().any(|part| part.data_type() != parts[0].data_type()) {
                let typed = parts.iter().map(|part| part.data_type()).find(|of| !of.is_null());
                let common = widest(typed.unwrap_or(parts[0].data_type()));
                parts = parts
                    .iter()
                    .map(|part| strict_cast(part, &common))
                    .collect::<Result<_, _>>()?;
            }
            let parts: Vec<_> = parts.iter().map(|part| part.as_ref()).collect();
            all.push(interleave(&parts, &places).map_err(failed)?);
        }
        batch_of(columns, all, rows.len())
    }

    /// Returns the values of each group in the type of its column.
    async fn cast_constants(
        &mut self,
        columns: &[String],
        groups: &[Group],
    ) -> Result<Vec<ArrayRef>, Error> {
        let count = groups.iter().map(|group| group.rows.len()).max().unwrap_or(0);
        let mut arrays = Vec::new();
        // The groups that need a query: their positions, inputs and expressions.
        let mut positions = Vec::new();
        let mut inputs = Vec::new();
        let mut values = Vec::new();
        for (at, group) in groups.iter().enumerate() {
            let name = &columns[group.column];
            let input = group.input(count);
            let stored = self.rows.layout.schema.field_with_name(name).map_err(failed)?.data_type();
            let declared = self.table.cast_type(name).unwrap_or_default();
            if let Some(converted) = plain::convert(&input, &group.casts, &declared, stored) {
                arrays.push(converted);
                continue;
            }
            match input.data_type().is_decimal() || input.data_type().is_floating() {
                true => self.require_places(name, &strict_cast(&input, &DataType::Utf8)?)?,
                false => self.require_places(name, &input)?,
            }
            let cast = |inner: String, of: &String| format!("CAST({inner} AS {of})");
            let value = group.casts.iter().fold(format!("c{}", inputs.len()), cast);
            values.push(self.table.assigned(name, &value));
            positions.push(at);
            inputs.push(Arc::clone(&input));
            arrays.push(input);
        }
        if !values.is_empty() {
            let computed = queries::compute(&self.planner.scope, &values, inputs, count).await?;
            for (at, values) in positions.into_iter().zip(computed.columns()) {
                arrays[at] = Arc::clone(values);
            }
        }
        Ok(arrays)
    }
}
