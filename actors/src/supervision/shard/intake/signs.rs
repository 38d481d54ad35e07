//! Passes a folder's file, and the rows that it would overwrite, to the check for unrelated files.

use arrow::util::display::array_value_to_string;
use arrow_array::cast::AsArray as _;
use lakewright_catalog::records::Disposition;
use lakewright_connector::delivery::{Arrival, Policy};
use lakewright_storage::pack::marks::source_path;
use lakewright_storage::pack::{Entity, FieldType};

use super::unrelated::Check;
use crate::packs::infer::keys::naming::{is_period, names_identifier};
use crate::packs::infer::keys::{FirstRows, Period};
use crate::pipeline::{EntityBatch, PipelineOutput};

/// The values of a row as text, in which null is empty.
pub type Row = Vec<String>;

#[derive(Clone)]
struct Column {
    name: String,
    is_text: bool,
}

/// What to compare in a table.
#[derive(Clone)]
pub struct Signs {
    columns: Vec<Column>,
    /// The columns that name a period, if the key is a guess.
    periods: Vec<usize>,
    /// The guessed key, if it is an integer.
    number: Option<usize>,
    is_positional: bool,
}

impl Signs {
    pub fn of(entity: &Entity, policy: Policy) -> Self {
        let is_guess = policy.disposition == Disposition::Merge && !policy.is_declared;
        let fields = entity.fields();
        let has_periods = is_guess && !policy.has_version;
        let number = fields.iter().position(|def| {
            def.kind == FieldType::Int
                && source_path(def).is_some_and(|own| own.0 == entity.key().0)
        });
        Self {
            columns: fields
                .iter()
                .map(|def| Column { name: def.name.clone(), is_text: def.kind == FieldType::Text })
                .collect(),
            periods: (0..fields.len())
                .filter(|at| has_periods && is_period(&fields[*at].name))
                .collect(),
            number: number.filter(|_| is_guess),
            is_positional: policy.takes_corrections && !entity.is_per_record(),
        }
    }

    /// Returns whether a file needs a comparison.
    pub fn apply_to(&self, file: &Arrival) -> bool {
        file.is_new
            && (!self.periods.is_empty()
                || self.number.is_some()
                || self.is_positional && file.is_rewritten)
    }

    /// Returns false if a batch's own records rule out every sign, which saves reading the table.
    pub fn may_show_in(&self, output: &PipelineOutput) -> bool {
        let mut keys =
            output.entities.iter().flat_map(|own| own.rows["_source_key"].as_string::<i32>());
        self.is_positional || !self.periods.is_empty() || keys.any(|key| key == Some("1"))
    }

    fn value(&self, rows: &EntityBatch, row: usize, column: usize) -> String {
        let values = rows.rows.column_by_name(&self.columns[column].name);
        values.and_then(|values| array_value_to_string(values, row).ok()).unwrap_or_default()
    }

    pub fn row(&self, rows: &EntityBatch, row: usize) -> Row {
        (0..self.columns.len()).map(|column| self.value(rows, row, column)).collect()
    }

    /// Describes how the `file` among `rows` differs from what it would overwrite, if that is
    /// unrelated. `pairs` has a sample of the old rows, each with its new one.
    pub fn difference(
        &self,
        rows: &EntityBatch,
        file: &[usize],
        pairs: &[(Row, Row)],
    ) -> Option<String> {
        if pairs.is_empty() {
            return None;
        }
        let new = |column: usize| file.iter().map(move |row| self.value(rows, *row, column));
        let old = |column: usize| Vec::from_iter(pairs.iter().map(|(old, _)| old[column].as_str()));
        let is_numbered = file.len() as u64 >= FirstRows::MIN_RECORDS
            && self.number.is_some_and(|key| new(key).eq((1..=file.len()).map(|n| n.to_string())));
        let (mut check, columns) = (Check::default(), || self.columns.iter().enumerate());
        for (at, column) in columns().filter(|_| is_numbered || self.is_positional) {
            let period = Period::of_values(&column.name, &old(at));
            if let Some(period) = period.filter(|_| new(at).any(|text| !text.is_empty())) {
                check.expect_period(at, &column.name, period, None);
            }
        }
        let identifier = columns().find(|(_, column)| names_identifier(&column.name));
        if let Some((at, column)) = identifier.filter(|_| self.is_positional) {
            check.expect_identifiers(at, &column.name, &old(at));
        }
        if is_numbered {
            let (before, after) = first_rows(pairs);
            let others = columns().filter(|(at, _)| Some(*at) != self.number);
            check.compare_first_rows(&before, &after, others.map(|(at, own)| (at, own.is_text)));
        }
        let has_period = |row: &Row| self.periods.iter().any(|at| !row[*at].is_empty());
        let dated = || pairs.iter().filter(|(old, new)| has_period(old) && has_period(new));
        let same = dated().filter(|(old, new)| self.periods.iter().all(|at| old[*at] == new[*at]));
        check.compare_periods("key", (dated().count() as u64, same.count() as u64));
        for at in check.columns() {
            if new(at).any(|text| check.take(at, &text)) {
                break;
            }
        }
        check.finish()
    }
}

fn first_rows(pairs: &[(Row, Row)]) -> (FirstRows, FirstRows) {
    let (mut before, mut after) = (FirstRows::default(), FirstRows::default());
    for (number, (old, new)) in (1..).zip(pairs) {
        for (column, (old, new)) in old.iter().zip(new).enumerate() {
            before.take(number, column, old);
            after.take(number, column, new);
        }
    }
    (before, after)
}
