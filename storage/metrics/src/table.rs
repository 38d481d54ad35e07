//! The model that every table has without a definition: its count, totals and averages by any column.
//!
//! It is written as a metrics file, so saving one of its metrics stores the same definition.

use std::collections::BTreeSet;

use lakewright_proto::{Error, invalid, quote};
use lakewright_storage::paths::is_name_letter;
use serde::Serialize;

use crate::calendar::Grain;
use crate::definitions::{KNOWN_AT, MISSING, ORDER};
use crate::parse::values;

/// The pack that holds the metrics saved from tables.
pub const SAVED_PACK: &str = "saved-metrics";
/// The metric that every table has.
pub const ROW_COUNT: &str = "count_of_rows";
/// Keeps the totals and averages within the limit of a pack.
const MAX_NUMBERS: usize = 499;
/// Leaves room in a name for a prefix and a number.
const STEM_BYTES: usize = 52;

/// The name of a table's model: `SCHEMA:TABLE`, or `SCHEMA:TABLE:TIME` to choose the time column.
/// No defined model can have such a name.
#[derive(Clone, Copy, Debug)]
pub struct TableModelName<'a> {
    /// The table's schema.
    pub schema: &'a str,
    /// The table.
    pub table: &'a str,
    /// The time column, by default the first date or timestamp.
    pub time: Option<&'a str>,
}

impl<'a> TableModelName<'a> {
    /// Returns `None` for the name of a defined model.
    pub fn parse(model: &'a str) -> Option<Self> {
        let mut parts = model.splitn(3, ':');
        Some(Self { schema: parts.next()?, table: parts.next()?, time: parts.next() })
    }
}

/// How a column can be used besides grouping.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ColumnKind {
    /// It can be added. Its totals are shown with these decimal places, if they are fixed.
    Number(Option<usize>),
    /// It can supply the periods.
    Time,
    /// Neither.
    Other,
}

#[derive(Clone, Debug, Default, Serialize)]
struct Entry {
    name: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    model: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    expression: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    label: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    format: Option<String>,
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    optional: bool,
}

#[derive(Clone, Debug, Serialize)]
struct ModelEntry {
    name: String,
    description: String,
    table: String,
    #[serde(rename = "where", skip_serializing_if = "Option::is_none")]
    filter: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    time: Option<String>,
    dimensions: Vec<Entry>,
}

/// The metrics file of a table.
#[derive(Clone, Debug, Serialize)]
pub struct TableFile {
    models: [ModelEntry; 1],
    metrics: Vec<Entry>,
    /// The names of the columns and dimensions.
    #[serde(skip)]
    taken: BTreeSet<String>,
}

impl TableFile {
    /// Defines the model of a table with these columns.
    pub fn new(of: TableModelName<'_>, columns: &[(String, ColumnKind)]) -> Result<Self, Error> {
        let table = format!("{}.{}", of.schema, of.table);
        let times = columns.iter().filter(|(_, kind)| *kind == ColumnKind::Time);
        let time =
            times.map(|(name, _)| name.clone()).find(|name| of.time.is_none_or(|t| t == name));
        if let (Some(wanted), None) = (of.time, &time) {
            return Err(invalid(format!("{table} has no date or timestamp column {wanted}")));
        }
        let mut taken: BTreeSet<String> = columns.iter().map(|(name, _)| name.clone()).collect();
        let dimensions = columns.iter().map(|(name, _)| dimension(name, &mut taken)).collect();
        let mut metrics = Vec::new();
        let mut names = taken.clone();
        names.remove(ROW_COUNT);
        let mut add = |name: String, label: String, expression: String, places: Option<usize>| {
            let pattern =
                |places| format!("#,##0.{}", "0".repeat(places)).trim_end_matches('.').to_owned();
            metrics.push(Entry {
                name: take_name(&name, &mut names),
                expression: Some(expression),
                label: Some(label),
                format: places.map(pattern),
                ..Entry::default()
            });
        };
        add(ROW_COUNT.to_owned(), "Number of rows".to_owned(), "COUNT(*)".to_owned(), Some(0));
        let numbers = columns.iter().filter_map(|(name, kind)| match kind {
            ColumnKind::Number(places) => Some((name, *places)),
            _ => None,
        });
        for (name, places) in numbers.take(MAX_NUMBERS) {
            let column = quote::identifier(name);
            let words = name.replace('_', " ");
            add(
                format!("sum_of_{name}"),
                format!("Total {words}"),
                format!("SUM({column})"),
                places,
            );
            let places = places.map(|places| places.max(2));
            add(
                format!("average_of_{name}"),
                format!("Average {words}"),
                format!("AVG({column})"),
                places,
            );
        }
        let description = format!("The rows of {table}");
        let model =
            ModelEntry { name: String::new(), description, table, filter: None, time, dimensions };
        Ok(Self { models: [model], metrics, taken })
    }

    /// Keeps one metric under a new label, over the rows that satisfy all conditions. Returns its
    /// name, which is none of `others`.
    pub fn keep(
        &mut self,
        metric: &str,
        label: &str,
        conditions: &[String],
        others: BTreeSet<String>,
    ) -> Result<String, Error> {
        self.metrics.retain(|entry| entry.name == metric);
        let kept = self
            .metrics
            .first_mut()
            .ok_or_else(|| invalid(format!("the table has no metric {metric}")))?;
        self.taken.extend(others);
        kept.name = take_name(label, &mut self.taken);
        kept.label = Some(label.to_owned());
        // Only the columns that determine its value must stay in the table.
        for dimension in &mut self.models[0].dimensions {
            dimension.optional = true;
        }
        if !conditions.is_empty() {
            self.models[0].filter = Some(conditions.join(" AND "));
        }
        Ok(kept.name.clone())
    }

    /// Returns the file, in which the model has this name.
    pub fn text(&self, model: &str) -> Result<String, Error> {
        let mut file = self.clone();
        file.models[0].name = model.to_owned();
        for metric in &mut file.metrics {
            metric.model = Some(model.to_owned());
        }
        serde_yaml_ng::to_string(&file)
            .map_err(|e| invalid(format!("cannot define the model: {e}")))
    }
}

/// A column with the name of a derived one, such as `year`, becomes `year_column`.
fn dimension(column: &str, taken: &mut BTreeSet<String>) -> Entry {
    let is_reserved = Grain::by_name(column).is_some()
        || [KNOWN_AT, ROW_COUNT].contains(&column)
        || column.ends_with(MISSING)
        || column.ends_with(ORDER);
    if !is_reserved {
        return Entry { name: column.to_owned(), ..Entry::default() };
    }
    let name = take_name(&format!("{column}_column"), taken);
    Entry { name, expression: Some(quote::identifier(column)), ..Entry::default() }
}

/// Derives a valid name from any text, and numbers it if it is taken.
fn take_name(text: &str, taken: &mut BTreeSet<String>) -> String {
    let text = text.to_lowercase();
    let words = text.split(|c: char| !is_name_letter(c) && !c.is_ascii_digit());
    let mut stem = Vec::from_iter(words.filter(|word| !word.is_empty())).join("_");
    if !stem.starts_with(is_name_letter) {
        stem.insert_str(0, "metric_");
    }
    let stem = stem[..stem.floor_char_boundary(STEM_BYTES)].trim_end_matches('_');
    let mut name = stem.to_owned();
    let mut number = 1;
    while values::name(&name).is_err() || !taken.insert(name.clone()) {
        number += 1;
        name = format!("{stem}_{number}");
    }
    name
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn any_label_gives_a_valid_and_unused_name() {
        let mut taken = BTreeSet::from(["amount".to_owned()]);
        let names = ["Größe (EU)", "Amount", "amount", "Month", "2025 sales", "€"]
            .map(|label| take_name(label, &mut taken));
        assert_eq!(
            names,
            ["größe_eu", "amount_2", "amount_3", "month_2", "metric_2025_sales", "metric"]
        );
    }
}
