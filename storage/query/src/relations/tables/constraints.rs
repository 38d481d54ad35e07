//! The constraints of tables: the columns that they use, and the tables that they link.
//!
//! A foreign key holds the ID of a unique constraint, and ends with that constraint. Renaming or
//! replacing a table therefore changes no other, so dbt's threads do not conflict.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use datafusion::sql::sqlparser::tokenizer::{Token, TokenWithSpan};
use lakewright_proto::quote;

use super::definition::{Constraint, ConstraintOptions, Index, NamedConstraint, TableDefinition};
use crate::relations::views::Views;
use crate::relations::views::tokens::{is_keyword, name_of, offset, tokenize};

/// Returns an expression's tokens, regardless of how its names are quoted.
pub(crate) fn canonical(sql: &str) -> Vec<String> {
    let text = |spanned: TokenWithSpan| {
        name_of(&spanned.token).unwrap_or_else(|| spanned.token.to_string())
    };
    tokenize(sql).unwrap_or_default().into_iter().map(text).collect()
}

/// Returns the column, if an expression is nothing else.
pub(crate) fn column_named(sql: &str) -> Option<String> {
    match tokenize(sql)?.as_slice() {
        [only] => name_of(&only.token),
        _ => None,
    }
}

/// Returns the names in an expression that can be columns, with their positions.
pub(crate) fn column_uses(sql: &str) -> Vec<(String, Range<usize>)> {
    let tokens = tokenize(sql).unwrap_or_default();
    let token = |at: Option<usize>| at.and_then(|at| tokens.get(at)).map(|spanned| &spanned.token);
    let column = |(at, spanned): (usize, &TokenWithSpan)| {
        // Functions and types can have the same name.
        let is_other = matches!(
            token(Some(at + 1)),
            Some(
                Token::LParen
                    | Token::SingleQuotedString(_)
                    | Token::EscapedStringLiteral(_)
                    | Token::DollarQuotedString(_)
            )
        ) || token(at.checked_sub(1))
            .is_some_and(|before| *before == Token::DoubleColon || is_keyword(before, "as"));
        let name = name_of(&spanned.token).filter(|_| !is_other)?;
        Some((name, offset(sql, spanned.span.start)..offset(sql, spanned.span.end)))
    };
    tokens.iter().enumerate().filter_map(column).collect()
}

/// Gives a column another name in some expressions. Returns whether one of them uses it.
fn rename<'a>(all: impl IntoIterator<Item = &'a mut String>, column: &str, new: &str) -> bool {
    let mut is_used = false;
    let new = quote::identifier(new);
    for sql in all {
        for (_, range) in column_uses(sql).into_iter().rev().filter(|(name, _)| name == column) {
            sql.replace_range(range, &new);
            is_used = true;
        }
    }
    is_used
}

/// Gives an entry another key, or removes it.
pub(crate) fn move_entry<T>(map: &mut BTreeMap<String, T>, old: &str, new: Option<&str>) {
    let value = map.remove(old);
    map.extend(new.map(str::to_owned).zip(value));
}

impl Constraint {
    /// `column` is in SQL.
    pub(crate) fn not_null(column: &str) -> Self {
        Self::Check(format!("{column} IS NOT NULL"))
    }

    /// Returns the column, if the constraint only forbids its nulls.
    pub(crate) fn required_column(&self) -> Option<String> {
        let Self::Check(sql) = self else { return None };
        column_named(sql.strip_suffix(" IS NOT NULL")?)
    }

    /// Limits the length of a `varchar(n)` column.
    pub(crate) fn length(column: &str, limit: &str) -> Self {
        Self::Check(format!("length({}) <= {limit}", quote::identifier(column)))
    }

    pub(crate) fn is_length_of(&self, column: &str) -> bool {
        let Self::Check(sql) = self else { return false };
        *self == Self::length(column, sql.rsplit(' ').next().unwrap_or_default())
    }

    /// Gives a column another name. Returns whether the constraint uses it.
    fn rename(&mut self, column: &str, new: &str) -> bool {
        match self {
            Self::Check(sql) => rename([sql], column, new),
            Self::Unique(key) | Self::Foreign { columns: key, .. } => rename(key, column, new),
        }
    }
}

impl Index {
    /// Gives a column another name. Returns whether the index uses it.
    fn rename(&mut self, column: &str, new: &str) -> bool {
        let parts = self.parts.iter_mut().map(|part| &mut part.sql);
        rename(parts.chain(&mut self.included).chain(&mut self.condition), column, new)
    }
}

impl TableDefinition {
    /// Returns whether a constraint or an index has this name.
    pub(crate) fn has_name(&self, name: &str) -> bool {
        self.named.contains_key(name) || self.indexes.contains_key(name)
    }

    /// Returns whether `DROP INDEX` applies to a name.
    pub(crate) fn has_index(&self, name: &str) -> bool {
        let is_unique = |named: &NamedConstraint| matches!(named.constraint, Constraint::Unique(_));
        self.indexes.contains_key(name)
            || self.named.get(name).is_some_and(|named| !named.is_primary && is_unique(named))
    }

    /// Removes a constraint or an index, and returns whether it existed.
    pub(crate) fn drop_constraint(&mut self, name: &str) -> bool {
        self.remarks.remove(name);
        let was_index = self.indexes.remove(name).is_some();
        let Some(dropped) = self.named.remove(name) else { return was_index };
        if let Some(at) =
            self.constraints.iter().position(|constraint| *constraint == dropped.constraint)
        {
            self.constraints.remove(at);
        }
        true
    }

    pub(crate) fn rename_constraint(&mut self, old: &str, new: &str) {
        move_entry(&mut self.named, old, Some(new));
        move_entry(&mut self.indexes, old, Some(new));
        move_entry(&mut self.remarks, old, Some(new));
    }

    /// Adds constraints without a name, unless the table has them.
    pub(crate) fn imply(&mut self, implied: &[Constraint]) {
        for constraint in implied {
            if !self.unnamed().contains(&constraint) {
                self.constraints.push(constraint.clone());
            }
        }
    }

    /// Renames a column in the constraints and indexes, or removes those that use it.
    pub(crate) fn move_constraints(&mut self, old: &str, new: Option<&str>) {
        let name = new.unwrap_or(old);
        let mut ended = Vec::new();
        for (key, index) in &mut self.indexes {
            ended.extend((index.rename(old, name) && new.is_none()).then(|| key.clone()));
        }
        for key in ended {
            self.drop_constraint(&key);
        }
        self.constraints.retain_mut(|constraint| !constraint.rename(old, name) || new.is_some());
        self.named.retain(|_, named| !named.constraint.rename(old, name) || new.is_some());
        self.remarks
            .retain(|key, _| self.named.contains_key(key) || self.indexes.contains_key(key));
    }

    /// Returns the constraints without a name: `NOT NULL`, lengths, and those of early releases.
    pub(crate) fn unnamed(&self) -> Vec<&Constraint> {
        let mut all: Vec<_> = self.constraints.iter().collect();
        for named in self.named.values() {
            if let Some(at) = all.iter().position(|constraint| **constraint == named.constraint) {
                all.remove(at);
            }
        }
        all
    }

    /// Removes the constraints without a name that match.
    pub(crate) fn drop_unnamed(&mut self, matches: impl Fn(&Constraint) -> bool) {
        self.constraints.retain(|constraint| !matches(constraint));
        let named = self.named.values().map(|named| &named.constraint);
        self.constraints.extend(named.filter(|constraint| matches(constraint)).cloned());
    }
}

/// A foreign key that is in effect. Tables are given by their keys, and columns in SQL.
#[derive(Clone, Debug)]
pub(crate) struct Reference {
    pub name: String,
    pub id: String,
    pub child: String,
    pub columns: Vec<String>,
    pub parent: String,
    pub referenced: Vec<String>,
    pub options: ConstraintOptions,
}

/// A named constraint and where it is.
pub(crate) struct Located<'a> {
    /// The key of its table.
    pub table: &'a str,
    pub name: &'a str,
    pub constraint: &'a Constraint,
}

impl Views {
    /// Finds a constraint by its ID.
    pub(crate) fn constraint(&self, id: &str) -> Option<Located<'_>> {
        self.all.iter().find_map(|(table, view)| {
            let (name, named) =
                view.table_definition()?.named.iter().find(|(_, named)| named.id == id)?;
            Some(Located { table, name, constraint: &named.constraint })
        })
    }

    /// Returns all foreign keys that are in effect.
    pub(crate) fn references(&self) -> Vec<Reference> {
        let mut all = Vec::new();
        for (child, table) in self.tables() {
            for (name, named) in &table.definition.named {
                let Constraint::Foreign { columns, target } = &named.constraint else { continue };
                if let Some(Located { table, constraint: Constraint::Unique(key), .. }) =
                    self.constraint(target)
                {
                    all.push(Reference {
                        name: name.clone(),
                        id: named.id.clone(),
                        child: child.clone(),
                        columns: columns.clone(),
                        parent: table.to_owned(),
                        referenced: key.clone(),
                        options: named.options,
                    });
                }
            }
        }
        all
    }

    /// Adds the keys of the tables that share a foreign key with one of these.
    pub(crate) fn with_linked(&self, keys: BTreeSet<String>) -> BTreeSet<String> {
        let mut links = self.references();
        links.retain(|link| keys.contains(&link.child) || keys.contains(&link.parent));
        links.into_iter().flat_map(|link| [link.child, link.parent]).chain(keys).collect()
    }

    /// Returns whether a constraint is a foreign key whose unique constraint no longer exists.
    pub(crate) fn has_ended(&self, constraint: &Constraint) -> bool {
        matches!(constraint, Constraint::Foreign { target, .. } if self.constraint(target).is_none())
    }
}
