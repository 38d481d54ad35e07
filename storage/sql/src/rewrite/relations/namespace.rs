//! The names that a FROM clause provides, and how USING and NATURAL joins merge them.

use std::collections::HashMap;

use datafusion::common::plan_err;
use datafusion::error::Result as DfResult;
use datafusion::sql::sqlparser::ast::{
    BinaryOperator, ExcludeSelectItem, Expr, Ident, JoinConstraint, ObjectName, SelectItem,
    SelectItemQualifiedWildcardKind, TableAlias, Value, WildcardAdditionalOptions,
};

use super::syntax::{Side, folded, last_name, quoted};
use super::widths::Width;
use crate::rewrite::names::star::is_extra;
use crate::rewrite::precedence::call;

/// The columns of a table or query.
#[derive(Clone, Debug, Default)]
pub(super) struct Columns {
    /// The columns of `*`. An unnamed expression has an empty name.
    pub(super) names: Vec<String>,
    /// The system columns that `*` omits.
    pub(super) hidden: Vec<String>,
    /// Whether there may be other columns, which only the planner knows.
    pub(super) is_partial: bool,
    /// The types of the numeric columns that come unchanged from a table.
    pub(super) widths: HashMap<String, Width>,
    /// The primary key of a stored table.
    pub(super) key: Vec<String>,
    /// Whether this is a function's only column, which then stands for the whole row.
    pub(super) is_scalar: bool,
    /// Whether this is a series whose alias is a second name of its column.
    pub(super) is_series: bool,
    /// Whether an outer join can supply a row of nulls.
    pub(super) is_optional: bool,
}

impl Columns {
    pub(super) fn unknown() -> Self {
        Self { is_partial: true, ..Self::default() }
    }

    pub(super) fn named(names: impl IntoIterator<Item = String>) -> Self {
        Self { names: names.into_iter().collect(), ..Self::default() }
    }

    /// Applies a column alias list, which skips `_extra` unless it covers all columns.
    pub(super) fn rename(&mut self, alias: &TableAlias) {
        if !alias.columns.is_empty() {
            self.key.clear();
        }
        let is_short = alias.columns.len() < self.names.len() + self.hidden.len();
        let mut new = alias.columns.iter().map(|column| folded(&column.name));
        let old = self.names.iter_mut().filter(|name| !(is_short && is_extra(name)));
        let mut widths = Vec::new();
        for (old, new) in old.zip(&mut new) {
            widths.extend(self.widths.remove(old).map(|width| (new.clone(), width)));
            *old = new;
        }
        self.widths.extend(widths);
        self.names.extend(new);
    }

    fn has(&self, name: &str) -> bool {
        self.names.iter().chain(&self.hidden).any(|column| column == name)
    }
}

/// A part of a namespace, in the order of `*`.
#[derive(Clone)]
enum Part {
    Table {
        qualifier: Vec<Ident>,
        columns: Columns,
        /// The columns that a [`Part::Key`] replaces.
        merged: Vec<String>,
    },
    Key {
        name: String,
        value: Box<Expr>,
        width: Option<Width>,
    },
}

/// The columns of one or more joined FROM items.
#[derive(Clone, Default)]
pub(super) struct Namespace(Vec<Part>);

fn column(qualifier: &[Ident], name: &str) -> Expr {
    Expr::CompoundIdentifier(qualifier.iter().cloned().chain([quoted(name)]).collect())
}

fn binary(left: Expr, op: BinaryOperator, right: Expr) -> Expr {
    Expr::BinaryOp { left: Box::new(left), op, right: Box::new(right) }
}

impl Namespace {
    pub(super) fn table(qualifier: Vec<Ident>, columns: Columns) -> Self {
        Self(vec![Part::Table { qualifier, columns, merged: Vec::new() }])
    }

    pub(super) fn extend(&mut self, other: Self) {
        self.0.extend(other.0);
    }

    pub(super) fn has_keys(&self) -> bool {
        self.0.iter().any(|part| matches!(part, Part::Key { .. }))
    }

    /// Returns the positions of the parts that provide an unqualified name or, failing that, might.
    fn providers(&self, wanted: &str) -> Vec<usize> {
        let find = |has: &dyn Fn(&Columns) -> bool| -> Vec<usize> {
            let provides = |at: &usize| match &self.0[*at] {
                Part::Key { name, .. } => name == wanted,
                Part::Table { columns, merged, .. } => {
                    has(columns) && !merged.iter().any(|name| name == wanted)
                }
            };
            (0..self.0.len()).filter(provides).collect()
        };
        let certain = find(&|columns| columns.has(wanted));
        if certain.is_empty() {
            return find(&|columns| columns.is_partial);
        }
        certain
    }

    pub(super) fn provides(&self, name: &str) -> bool {
        !self.providers(name).is_empty()
    }

    /// Returns whether a name is the alias of a series. Returns `None` unless it is that, a known
    /// column or, with `is_qualifier`, a table.
    pub(super) fn is_series(&self, name: &str, is_qualifier: bool) -> Option<bool> {
        let table = self.tables().find(|entry| entry.0 == name).map(|entry| entry.2.is_series);
        if is_qualifier || table == Some(true) {
            return table;
        }
        self.has_column(name).then_some(false)
    }

    /// Returns whether any table is known to have a column.
    pub(super) fn has_column(&self, name: &str) -> bool {
        self.0.iter().any(|part| matches!(part, Part::Table { columns, .. } if columns.has(name)))
    }

    /// Returns whether there is a table of this name that has a column, or may have it.
    pub(super) fn has_table_column(&self, table: &str, name: &str) -> bool {
        self.tables().any(|entry| entry.0 == table && (entry.2.is_partial || entry.2.has(name)))
    }

    /// Returns the value of a name that unambiguously refers to a join key.
    pub(super) fn key(&self, name: &str) -> Option<&Expr> {
        let [at] = self.providers(name)[..] else { return None };
        match &self.0[at] {
            Part::Key { value, .. } => Some(value),
            Part::Table { .. } => None,
        }
    }

    /// Returns the numeric type of a column, if it is known.
    pub(super) fn width(&self, table: Option<&str>, name: &str) -> Option<Width> {
        if let Some(table) = table {
            return self.tables().find(|entry| entry.0 == table)?.2.widths.get(name).copied();
        }
        let [at] = self.providers(name)[..] else { return None };
        match &self.0[at] {
            Part::Key { width, .. } => *width,
            Part::Table { columns, .. } => columns.widths.get(name).copied(),
        }
    }

    fn tables(&self) -> impl Iterator<Item = (String, &[Ident], &Columns)> {
        self.0.iter().filter_map(|part| match part {
            Part::Table { qualifier, columns, .. } => {
                Some((folded(qualifier.last()?), qualifier.as_slice(), columns))
            }
            Part::Key { .. } => None,
        })
    }

    pub(super) fn make_optional(&mut self) {
        for part in &mut self.0 {
            if let Part::Table { columns, .. } = part {
                columns.is_optional = true;
            }
        }
    }

    /// Returns a table's columns and their values, if all are known.
    pub(super) fn row(&self, table: &str) -> Option<(&Columns, Vec<Expr>)> {
        let (_, qualifier, columns) = self.tables().find(|entry| entry.0 == table)?;
        let values =
            columns.names.iter().map(|name| (!name.is_empty()).then(|| column(qualifier, name)));
        Some((columns, values.collect::<Option<_>>().filter(|_| !columns.is_partial)?))
    }

    /// Returns the `used` columns of the tables whose primary key is among `keys`.
    pub(super) fn determined(&self, keys: &[Reference], used: &[Reference]) -> Vec<Expr> {
        let mut missing_columns = Vec::new();
        for (table, qualifier, columns) in self.tables() {
            let is_among = |all: &[Reference], name: &str| {
                all.iter().any(|reference| reference.covers(&table, name))
            };
            if !columns.key.is_empty() && columns.key.iter().all(|name| is_among(keys, name)) {
                let missing = columns
                    .names
                    .iter()
                    .filter(|name| is_among(used, name) && !is_among(keys, name));
                missing_columns.extend(missing.map(|name| column(qualifier, name)));
            }
        }
        missing_columns
    }

    /// Removes a column that a join merges, and returns its value.
    fn take(&mut self, name: &str, side: &str) -> DfResult<Expr> {
        let at = match self.providers(name)[..] {
            [at] => at,
            [] => return plan_err!("join column {name:?} does not exist in the {side} table"),
            _ => return plan_err!("join column {name:?} is ambiguous in the {side} table; use ON"),
        };
        match &mut self.0[at] {
            Part::Table { qualifier, merged, .. } => {
                merged.push(name.to_owned());
                Ok(column(qualifier, name))
            }
            Part::Key { value, .. } => {
                let value = value.as_ref().clone();
                self.0.remove(at);
                Ok(value)
            }
        }
    }

    /// Joins another namespace, and replaces a USING or NATURAL constraint with ON.
    pub(super) fn join(
        &mut self,
        mut right: Self,
        constraint: &mut JoinConstraint,
        side: Side,
    ) -> DfResult<()> {
        let names = match &*constraint {
            JoinConstraint::Using(names) => Some(names.iter().map(last_name).collect()),
            JoinConstraint::Natural => self.common_names(&right),
            _ => None,
        };
        let Some(names) = names else {
            self.extend(right);
            return Ok(());
        };
        let mut keys = Vec::new();
        let mut conditions = Vec::new();
        for name in names {
            let widths = (self.width(None, &name), right.width(None, &name));
            let width = widths.0.zip(widths.1).map(|(a, b)| a.max(b));
            let widen = |value, value_width| match width {
                Some(wider) if value_width != width => wider.cast(value),
                _ => value,
            };
            let a = self.take(&name, "left")?;
            let b = right.take(&name, "right")?;
            conditions.push(binary(a.clone(), BinaryOperator::Eq, b.clone()));
            let value = Box::new(match side {
                Side::Left => widen(a, widths.0),
                Side::Right => widen(b, widths.1),
                Side::Either => call("coalesce", vec![a, b]),
            });
            keys.push(Part::Key { name, value, width });
        }
        self.0.splice(0..0, keys);
        self.extend(right);
        let all = conditions.into_iter().reduce(|a, b| binary(a, BinaryOperator::And, b));
        *constraint = JoinConstraint::On(all.unwrap_or_else(|| Expr::value(Value::Boolean(true))));
        Ok(())
    }

    /// Returns the keys of a natural join, or `None` if only the planner can find them.
    fn common_names(&self, right: &Self) -> Option<Vec<String>> {
        let mut left = self.columns(None);
        let right = right.columns(None);
        left.names.retain(|name| !name.is_empty() && !is_extra(name) && right.has(name));
        (!left.is_partial && !right.is_partial).then_some(left.names)
    }

    /// Returns the columns of `*` or `table.*`.
    pub(super) fn columns(&self, table: Option<&str>) -> Columns {
        let mut all = Columns::default();
        for part in &self.0 {
            match part {
                Part::Key { name, .. } if table.is_none() => all.names.push(name.clone()),
                Part::Key { .. } => {}
                Part::Table { qualifier, columns, merged } => {
                    let omitted: &[String] = match table {
                        None => merged,
                        _ if qualifier.last().map(folded).as_deref() == table => &[],
                        _ => continue,
                    };
                    all.names
                        .extend(columns.names.iter().filter(|n| !omitted.contains(n)).cloned());
                    all.is_partial |= columns.is_partial;
                }
            }
        }
        let width = |name: &String| Some((name.clone(), self.width(table, name)?));
        all.widths = all.names.iter().filter_map(width).collect();
        all
    }

    /// Expands `*` to the keys and one wildcard per table.
    pub(super) fn expand(&self, options: &WildcardAdditionalOptions) -> DfResult<Vec<SelectItem>> {
        let excluded = excluded(options);
        if let Some(name) = excluded.iter().find(|name| !self.provides(name)) {
            return plan_err!("excluded column {name:?} does not exist");
        }
        let mut items = Vec::new();
        for (at, part) in self.0.iter().enumerate() {
            match part {
                Part::Key { name, value, .. } if !excluded.contains(name) => {
                    let mut replaced = options.opt_replace.iter().flat_map(|list| &list.items);
                    let replaced = replaced.find(|item| folded(&item.column_name) == *name);
                    let expr = replaced.map_or(value.as_ref(), |item| &item.expr).clone();
                    items.push(SelectItem::ExprWithAlias { expr, alias: quoted(name) });
                }
                Part::Key { .. } => {}
                Part::Table { qualifier, merged, .. } => {
                    let is_own = |name: &&String| {
                        merged.contains(name) || self.providers(name).contains(&at)
                    };
                    let mut omitted: Vec<&String> = merged.iter().collect();
                    omitted.retain(|name| !excluded.contains(name));
                    omitted.extend(excluded.iter().filter(is_own));
                    items.push(wildcard(qualifier, &omitted, options));
                }
            }
        }
        Ok(items)
    }
}

fn wildcard(
    table: &[Ident],
    omitted: &[&String],
    options: &WildcardAdditionalOptions,
) -> SelectItem {
    let names = omitted.iter().map(|name| ObjectName::from(vec![quoted(name)]));
    let opt_exclude = (!omitted.is_empty()).then(|| ExcludeSelectItem::Multiple(names.collect()));
    SelectItem::QualifiedWildcard(
        SelectItemQualifiedWildcardKind::ObjectName(ObjectName::from(table.to_vec())),
        WildcardAdditionalOptions { opt_exclude, opt_except: None, ..options.clone() },
    )
}

/// Returns the names in a wildcard's EXCLUDE and EXCEPT lists.
pub(super) fn excluded(options: &WildcardAdditionalOptions) -> Vec<String> {
    let mut names = match &options.opt_exclude {
        Some(ExcludeSelectItem::Single(name)) => vec![last_name(name)],
        Some(ExcludeSelectItem::Multiple(names)) => names.iter().map(last_name).collect(),
        None => Vec::new(),
    };
    if let Some(except) = &options.opt_except {
        names.push(folded(&except.first_element));
        names.extend(except.additional_elements.iter().map(folded));
    }
    names
}

/// A column as written: an optional table, and a name unless it is a wildcard.
pub(super) struct Reference(pub Option<String>, pub Option<String>);

impl Reference {
    pub(super) fn of(expr: &Expr) -> Option<Self> {
        match expr {
            Expr::Nested(inner) => Self::of(inner),
            Expr::Identifier(name) => Some(Self(None, Some(folded(name)))),
            Expr::CompoundIdentifier(parts) => {
                Some(Self(parts.iter().nth_back(1).map(folded), parts.last().map(folded)))
            }
            _ => None,
        }
    }

    pub(super) fn covers(&self, table: &str, column: &str) -> bool {
        self.0.as_ref().is_none_or(|qualifier| qualifier == table)
            && self.1.as_ref().is_none_or(|name| name == column)
    }
}
