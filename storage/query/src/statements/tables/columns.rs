//! The types and defaults of a table's columns, as SQL.

use arrow_schema::DataType;
use lakewright_proto::sql_type::SqlType;
use lakewright_proto::{Error, quote, reasons};

use crate::planning::client::sequences::may_read_sequences;
use crate::planning::client::{pg_type, pg_type_name, pg_type_named};
use crate::relations::tables::SavedTable;
use crate::relations::tables::definition::Constraint;
use crate::relations::views::invalid;

pub(super) fn is_default(value: &str) -> bool {
    value.eq_ignore_ascii_case("default")
}

/// Returns the name of a column of a [`select_list`].
pub(super) fn output(at: usize) -> String {
    format!("lakewright_value_{at}")
}

pub(super) fn select_list(values: &[String]) -> String {
    let items = values.iter().enumerate().map(|(at, value)| format!("{value} AS {}", output(at)));
    items.collect::<Vec<_>>().join(", ")
}

/// Returns the names `c0`, `c1` and so on.
pub(super) fn numbered(count: usize) -> Vec<String> {
    (0..count).map(|at| format!("c{at}")).collect()
}

pub(super) fn no_column(table: &str, column: &str) -> Error {
    invalid(format!("column {column} of {table} does not exist"))
}

impl SavedTable {
    /// Returns the columns that receive the values of a statement.
    pub(super) fn targets(&self, listed: &[String], values: usize) -> Result<Vec<String>, Error> {
        let mut targets = listed.to_vec();
        if listed.is_empty() {
            targets.extend(self.column_names().into_iter().take(values));
        }
        for (at, column) in targets.iter().enumerate() {
            if self.position(column).is_none() {
                return Err(no_column(self.address("").1, column));
            } else if targets[..at].contains(column) {
                return Err(invalid(format!("column {column} is specified more than once")));
            }
        }
        match targets.len() {
            count if count == values => Ok(targets),
            count => Err(invalid(format!("INSERT has {values} values for {count} columns"))
                .because(reasons::SYNTAX, &[])),
        }
    }

    /// Returns the type to which a column's values are cast, if PostgreSQL has a name for it.
    pub(super) fn cast_type(&self, column: &str) -> Option<String> {
        let at = self.position(column)?;
        let written = self.definition.types.get(at).filter(|of| !of.is_empty()).cloned();
        let stored: DataType = self.columns[at].1.parse().ok()?;
        let named = self.type_names.get(column).map(|name| {
            let name = SqlType::parse(name).map_or(name.as_str(), |of| of.pg_name());
            format!(
                "{}{}",
                name.trim_start_matches('_'),
                if stored.is_nested() { "[]" } else { "" }
            )
        });
        let implied = || Some(pg_type_name(pg_type(&stored).0)).filter(|name| name != "json");
        let exact = || super::arrow_types::nanosecond_type(&stored);
        let of = written.or(named).or_else(exact).or_else(implied)?;
        // A cast would cut off a value that is too long.
        let unlimited = [("varchar", "text"), ("varchar[]", "text[]"), ("bpchar[]", "text[]")];
        let entry = unlimited.iter().find(|(name, _)| pg_type_named(name) == pg_type_named(&of));
        Some(entry.map_or(of, |(_, name)| (*name).to_owned()))
    }

    /// Applies the scales and lengths that the table's query has declared to later values.
    pub(super) fn declare_modifiers(&mut self) {
        let Self { heading, definition: table, .. } = self;
        for (at, (name, of)) in heading.columns.iter().enumerate() {
            if let (Ok(DataType::Decimal128(digits, scale)), None) =
                (of.parse(), heading.type_names.get(name))
            {
                table.types.resize(heading.columns.len(), String::new());
                table.types[at] = format!("numeric({digits}, {scale})");
            }
            let named =
                heading.type_names.get(name).and_then(|of| of.strip_suffix(')')?.split_once('('));
            if let Some(("varchar" | "char", length)) = named {
                table.constraints.push(Constraint::length(name, length));
            }
        }
    }

    pub(super) fn default_of(&self, column: &str) -> Option<&str> {
        self.definition.defaults.get(column).map(String::as_str)
    }

    /// Returns the expression that assigns a value or `DEFAULT` to a column.
    pub(super) fn assigned(&self, column: &str, value: &str) -> String {
        let value =
            if is_default(value) { self.default_of(column).unwrap_or("NULL") } else { value };
        match self.cast_type(column) {
            // Comparisons expect stored values to have no padding.
            Some(of) if of == "bpchar" => format!("CAST(rtrim(CAST({value} AS text)) AS bpchar)"),
            Some(of) => format!("CAST({value} AS {of})"),
            None => format!("({value})"),
        }
    }

    /// Returns the expression that copies a column's stored `value`. The query of a statement would
    /// return an unsigned 64-bit integer, which only bulk ingestion stores, as a `bigint`.
    pub(super) fn copied(&self, column: &str, value: String) -> String {
        let stored = self.position(column).map(|at| self.columns[at].1.as_str());
        match stored {
            Some("UInt64" | "List(UInt64)") => self.assigned(column, &value),
            _ => value,
        }
    }

    /// Returns whether a default may call `currval` or `lastval`.
    pub(super) fn defaults_read_sequences(&self) -> bool {
        self.definition.defaults.values().any(|sql| may_read_sequences(sql))
    }

    /// Returns the columns that are not `assigned` and whose defaults a query must compute.
    /// The values of sequences are taken afterwards, unless the statement `reads_sequences` or a
    /// default does.
    pub(super) fn defaulted(&self, assigned: &[String], reads_sequences: bool) -> Vec<String> {
        let mut names = self.column_names();
        names.retain(|name| self.default_of(name).is_some() && !assigned.contains(name));
        if !reads_sequences && !self.defaults_read_sequences() {
            names.retain(|name| !self.is_generated(name));
        }
        names
    }

    /// Returns a query with the table's columns. `source` maps them to those of `from`.
    pub(super) fn select(&self, source: impl Fn(&str) -> Option<String>, from: &str) -> String {
        let items = self.columns.iter().map(|(name, _)| {
            let value = source(name).map_or_else(
                || "NULL".to_owned(),
                |source_column| quote::identifier(&source_column),
            );
            format!("{} AS {}", self.assigned(name, &value), quote::identifier(name))
        });
        format!("SELECT {} {from}", items.collect::<Vec<_>>().join(", "))
    }
}
