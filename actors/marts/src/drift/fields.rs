//! Collects field statistics from records in ingestion order.

use std::collections::{BTreeMap, BTreeSet};

use arrow_array::Array as _;
use arrow_array::cast::AsArray;
use arrow_array::types::TimestampMicrosecondType;
use lakewright_actors::pipeline::EntityBatch;
use lakewright_proto::RecordOperation;
use lakewright_storage::pack::{Entity, FieldSource, OF_RECORD, step};
use lakewright_storage::silver::rebuild::samples::shortened;
use serde_json::Value;

/// Maximum fields tracked. A source that uses IDs as field names has unboundedly many.
const MAX_TRACKED: usize = 1_000;
/// Maximum fields reported.
const MAX_REPORTED: usize = 100;
/// Maximum characters in an example.
const EXAMPLE: usize = 60;
/// A field is missing after this many expected occurrences, based on its earlier frequency.
const EXPECTED: u64 = 10;

/// A field that no pack maps.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct UnmappedField {
    /// The field's path, in pack syntax.
    pub path: String,
    /// The number of records with the field.
    pub records: u64,
    /// The ingestion time of the first such record, in Unix microseconds.
    pub first_seen: i64,
    /// The ingestion time of the last such record.
    pub last_seen: i64,
    /// The newest value, shortened.
    pub example: String,
}

/// A mapped field that is absent from recent records.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Missing {
    /// The column.
    pub column: String,
    /// The field's path in the source record.
    pub path: String,
    /// The ingestion time of the last record with the field, or `None` if there was none.
    pub last_seen: Option<i64>,
    /// The number of records checked since then.
    pub records_since: u64,
}

/// Statistics on the non-null values of a column.
#[derive(Clone, Debug, Default)]
struct Filled {
    records: u64,
    /// The 1-based index and ingestion time of the last record with a value.
    last: Option<(u64, i64)>,
}

/// Field statistics for one entity.
pub(super) struct Fields {
    /// The name, path and statistics of each column that is mapped from a path.
    columns: Vec<(String, String, Filled)>,
    unnamed: BTreeMap<String, UnmappedField>,
    overflows: bool,
    pub(super) records: u64,
    pub(super) since: Option<i64>,
}

impl Fields {
    pub(super) fn of(entity: &Entity) -> Self {
        let column = |f: &lakewright_storage::pack::FieldDef| match &f.source {
            FieldSource::Path(path, _) => {
                Some((f.name.clone(), path.to_string(), Filled::default()))
            }
            _ => None,
        };
        let columns = entity.fields().iter().filter_map(column).collect();
        Self { columns, unnamed: BTreeMap::new(), overflows: false, records: 0, since: None }
    }

    /// Adds accepted rows, ignoring deletes, which need only a key.
    pub(super) fn take(&mut self, batch: &EntityBatch) {
        let column = |name: &str| batch.rows.column_by_name(name);
        let Some(times) =
            column("_ingested_at").and_then(|c| c.as_primitive_opt::<TimestampMicrosecondType>())
        else {
            return;
        };
        let extras = column("_extra").and_then(|c| c.as_string_opt::<i32>());
        let columns: Vec<_> = self.columns.iter().map(|(name, ..)| column(name).cloned()).collect();
        for row in (0..batch.rows.num_rows())
            .filter(|row| batch.operations[*row] == RecordOperation::Upsert)
        {
            let at = times.value(row);
            self.records += 1;
            self.since = Some(self.since.map_or(at, |since| since.min(at)));
            for ((.., filled), values) in self.columns.iter_mut().zip(&columns) {
                if values.as_ref().is_some_and(|v| v.is_valid(row)) {
                    filled.records += 1;
                    filled.last = Some((self.records, at));
                }
            }
            let extra = extras
                .filter(|e| e.is_valid(row))
                .and_then(|e| serde_json::from_str::<Value>(e.value(row)).ok());
            if let Some(extra) = extra {
                self.unnamed_of(&extra, at);
            }
        }
    }

    fn unnamed_of(&mut self, extra: &Value, at: i64) {
        let mut seen = BTreeSet::new();
        each_field(extra, "$", false, &mut |path, value| {
            if !seen.insert(path.to_owned()) {
                return;
            }
            if !self.unnamed.contains_key(path) && self.unnamed.len() >= MAX_TRACKED {
                self.overflows = true;
                return;
            }
            let field = self
                .unnamed
                .entry(path.to_owned())
                .or_insert_with(|| UnmappedField { first_seen: at, ..UnmappedField::default() });
            field.records += 1;
            field.first_seen = field.first_seen.min(at);
            field.last_seen = field.last_seen.max(at);
            if !value.is_null() || field.example.is_empty() {
                let text = value.as_str().map_or_else(|| value.to_string(), str::to_owned);
                field.example = shortened(&text, EXAMPLE);
            }
        });
    }

    /// Returns the unmapped fields, most frequent first, and whether the list is truncated.
    pub(super) fn unnamed(&self) -> (Vec<UnmappedField>, bool) {
        let mut all: Vec<UnmappedField> = self
            .unnamed
            .iter()
            .map(|(path, f)| UnmappedField { path: path.clone(), ..f.clone() })
            .collect();
        all.sort_by(|a, b| b.records.cmp(&a.records).then_with(|| a.path.cmp(&b.path)));
        let is_cut = self.overflows || all.len() > MAX_REPORTED;
        all.truncate(MAX_REPORTED);
        (all, is_cut)
    }

    /// Returns the columns that never had a value or have been absent for unexpectedly long.
    pub(super) fn missing(&self) -> Vec<Missing> {
        let missing = |(column, path, filled): &(String, String, Filled)| {
            let column = column.strip_prefix(OF_RECORD).unwrap_or(column).to_owned();
            let path = path.clone();
            let Some((last, at)) = filled.last else {
                return (self.records > 0).then_some(Missing {
                    column,
                    path,
                    last_seen: None,
                    records_since: self.records,
                });
            };
            let since = self.records - last;
            let is_gone = since.saturating_mul(filled.records) >= EXPECTED.saturating_mul(last);
            is_gone.then_some(Missing { column, path, last_seen: Some(at), records_since: since })
        };
        self.columns.iter().filter_map(missing).collect()
    }
}

/// Visits each scalar and its path. Nested arrays are visited as single values.
fn each_field(value: &Value, path: &str, in_list: bool, with: &mut impl FnMut(&str, &Value)) {
    match value {
        Value::Object(fields) if !fields.is_empty() => {
            for (name, value) in fields {
                each_field(value, &format!("{path}{}", step(name)), in_list, with);
            }
        }
        Value::Array(entries) if !entries.is_empty() && !in_list => {
            entries.iter().for_each(|entry| each_field(entry, &format!("{path}[*]"), true, with));
        }
        other => with(path, other),
    }
}

#[cfg(test)]
mod tests {
    //! Tests the detection of new and missing fields.
    #![expect(clippy::unwrap_used, reason = "tests")]

    use crate::testing::pipeline::{SHOP, order, pipeline_of, run};

    use super::*;

    fn seen(records: &[String]) -> Fields {
        let pack = lakewright_storage::pack::Pack::parse(&[(
            "entities.yaml".to_owned(),
            SHOP.as_bytes().to_vec(),
        )])
        .unwrap();
        let mut fields = Fields::of(&pack.entities()[0]);
        for part in records.chunks(7) {
            run(&pipeline_of(SHOP, "orders"), part).entities.iter().for_each(|b| fields.take(b));
        }
        fields
    }

    #[test]
    fn unnamed_fields_have_a_path_a_count_and_an_example() {
        let long = format!(r#"{{"customer":{{"name":"Ann","fax":"{}"}}}}"#, "9".repeat(100));
        let records = [
            order(r#"{"lines":[{"sku":"a","n":[1,2]},{"sku":"b"}],"a.b":null}"#),
            order(r#"{"lines":[],"customer":{"name":"Ann","fax":"1"}}"#),
            order(&long),
            order(r#"{"op":"delete","gone":1}"#),
        ];
        let fields = seen(&records);
        assert_eq!(fields.records, 3, "deletes are ignored");
        let describe = |f: &UnmappedField| format!("{} {} {}", f.path, f.records, f.example);
        let (unnamed, is_cut) = fields.unnamed();
        let fax = format!("$.customer.fax 2 {}...", "9".repeat(60));
        let wanted = [
            &fax,
            "$.lines 1 []",
            "$.lines[*].n 1 [1,2]",
            "$.lines[*].sku 1 a",
            r#"$["a.b"] 1 null"#,
        ];
        assert_eq!(
            (unnamed.iter().map(describe).collect::<Vec<_>>(), is_cut),
            (wanted.map(str::to_owned).to_vec(), false)
        );
    }

    #[test]
    fn reported_fields_are_limited() {
        let records: Vec<String> = (0..40)
            .map(|r| {
                let ids: Vec<String> = (0..50).map(|i| format!("\"id{}\":1", r * 50 + i)).collect();
                order(&format!("{{\"by\":{{{}}}}}", ids.join(",")))
            })
            .collect();
        let (unnamed, is_cut) = seen(&records).unnamed();
        assert_eq!((unnamed.len(), is_cut), (MAX_REPORTED, true));
    }

    #[test]
    fn field_is_missing_only_after_a_significant_absence() {
        let with = |n: usize, change: &str| vec![order(change); n];
        let missing = |records: Vec<String>| -> Vec<(String, bool, u64)> {
            let missing = seen(&records).missing();
            missing
                .into_iter()
                .map(|m| (m.column, m.last_seen.is_some(), m.records_since))
                .collect()
        };
        let never: Vec<_> = ["fee", "paid", "day", "at", "tags", "notes"]
            .map(|c| (c.to_owned(), false, 30))
            .to_vec();
        assert_eq!(
            missing([with(20, "{}"), with(10, r#"{"count":null}"#)].concat())
                .into_iter()
                .filter(|m| m.1)
                .collect::<Vec<_>>(),
            [("count".to_owned(), true, 10)]
        );
        // Nine absent values may be chance, and a rare field needs a longer absence.
        assert_eq!(missing([with(21, "{}"), with(9, r#"{"count":null}"#)].concat()), never);
        let rare =
            [with(9, r#"{"count":null}"#), with(1, "{}"), with(20, r#"{"count":null}"#)].concat();
        assert_eq!(missing(rare), never);
        assert_eq!(missing(Vec::new()), []);
    }
}
