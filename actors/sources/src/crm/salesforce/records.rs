//! Converts REST and Bulk API records to the same JSON, with all fields in a fixed order and
//! numbers unchanged. Does no I/O.

use std::collections::HashMap;

use chrono::DateTime;
use lakewright_connector::{DeclaredColumn, DeclaredType};
use serde::Deserialize;
use serde_json::value::RawValue;

use crate::crm::{Cursor, Record};

/// Modification time fields, in order of preference.
const STAMPS: [&str; 3] = ["SystemModstamp", "LastModifiedDate", "CreatedDate"];

/// The response to a describe request.
#[derive(Deserialize)]
struct Description {
    name: String,
    fields: Vec<Field>,
}

#[derive(Deserialize)]
struct Field {
    name: String,
    #[serde(rename = "type")]
    kind: String,
    #[serde(default)]
    calculated: bool,
}

/// The schema of an object.
#[derive(Debug)]
pub struct Object {
    name: String,
    /// The name and type of each field.
    fields: Vec<(String, DeclaredType)>,
    /// The fields that Salesforce computes when they are read.
    pub formulas: Vec<String>,
    stamp: &'static str,
    has_deleted: bool,
}

impl Object {
    /// Parses a describe response.
    pub fn parse(description: &[u8]) -> Result<Self, String> {
        let described: Description =
            serde_json::from_slice(description).map_err(|e| e.to_string())?;
        // Skip file contents, and compound fields, whose parts are also separate fields.
        let is_wanted = |field: &Field| !matches!(&*field.kind, "address" | "location" | "base64");
        let formulas =
            described.fields.iter().filter(|f| f.calculated).map(|f| f.name.clone()).collect();
        let wanted = described.fields.into_iter().filter(is_wanted);
        let fields: Vec<_> = wanted.map(|f| (f.name, declared_type(&f.kind))).collect();
        let has = |name: &str| fields.iter().any(|(field, _)| field == name);
        let stamp = STAMPS.into_iter().find(|stamp| has(stamp));
        let stamp =
            stamp.ok_or_else(|| format!("{} has no modification time field", described.name))?;
        Ok(Self { name: described.name, stamp, has_deleted: has("IsDeleted"), formulas, fields })
    }

    /// Returns the fields with their types.
    pub fn columns(&self) -> Vec<DeclaredColumn> {
        self.fields
            .iter()
            .cloned()
            .map(|(name, declared)| DeclaredColumn::new(name, declared))
            .collect()
    }

    fn select(&self) -> String {
        let names: Vec<&str> = self.fields.iter().map(|(name, _)| name.as_str()).collect();
        format!("SELECT {} FROM {}", names.join(","), self.name)
    }

    /// Builds the query for all records.
    pub fn all(&self) -> String {
        self.select()
    }

    /// Builds the query for one page of changes.
    pub fn changed(&self, from: &Cursor, limit: usize) -> String {
        let select = self.select();
        let stamp = self.stamp;
        let at = DateTime::from_timestamp_micros(from.at).unwrap_or_default();
        let at = at.format("%Y-%m-%dT%H:%M:%S%.3fZ");
        let ids = match &from.id {
            Some(id) => format!(" AND ({stamp} > {at} OR Id > '{id}')"),
            None => String::new(),
        };
        format!("{select} WHERE {stamp} >= {at}{ids} ORDER BY {stamp}, Id LIMIT {limit}")
    }

    /// Converts a REST API record.
    pub fn parse_rest(&self, record: &RawValue) -> Result<Record, String> {
        let raw_values: HashMap<&str, &RawValue> =
            serde_json::from_str(record.get()).map_err(|e| e.to_string())?;
        let value = |name: &str| raw_values.get(name).map_or("null", |value| value.get());
        let mut json = String::with_capacity(record.get().len());
        for (name, _) in &self.fields {
            push(&mut json, name, value(name));
        }
        self.record(json, |name| serde_json::from_str(value(name)).ok())
    }

    /// Converts a Bulk API page, which may start with a header row.
    pub fn parse_bulk(&self, page: &[u8]) -> Result<Vec<Record>, String> {
        let mut rows = csv::ReaderBuilder::new().has_headers(false).from_reader(page);
        let mut records = Vec::new();
        let mut names: Vec<String> = self.fields.iter().map(|(name, _)| name.clone()).collect();
        for row in rows.records() {
            let row = row.map_err(|e| e.to_string())?;
            if row.iter().any(|cell| cell == "Id") && row.iter().any(|cell| cell == self.stamp) {
                names = row.iter().map(str::to_owned).collect();
                continue;
            }
            if row.len() != names.len() {
                return Err(format!("found {} columns, expected {}", row.len(), names.len()));
            }
            let cells: HashMap<&str, &str> =
                names.iter().map(String::as_str).zip(row.iter()).collect();
            let mut json = String::with_capacity(2 * row.as_slice().len());
            for (name, kind) in &self.fields {
                let is_text = matches!(
                    kind,
                    DeclaredType::Text | DeclaredType::Date | DeclaredType::Timestamp
                );
                // The Bulk API does not distinguish null from an empty string.
                let value = cells.get(name.as_str()).copied().filter(|value| !value.is_empty());
                let is_json = |value: &str| serde_json::from_str::<&RawValue>(value).is_ok();
                match value {
                    None => push(&mut json, name, "null"),
                    Some(value) if !is_text && is_json(value) => push(&mut json, name, value),
                    Some(value) => {
                        push(&mut json, name, &serde_json::Value::from(value).to_string())
                    }
                }
            }
            records.push(self.record(json, |name| cells.get(name).map(|v| (*v).to_owned()))?);
        }
        Ok(records)
    }

    fn record(
        &self,
        mut json: String,
        text: impl Fn(&str) -> Option<String>,
    ) -> Result<Record, String> {
        json.push('}');
        let id = text("Id").filter(|id| !id.contains(['\'', '\\']));
        let changed = text(self.stamp).as_deref().and_then(parse_timestamp);
        match (id, changed) {
            (Some(id), Some(changed)) => Ok(Record { id, changed, json }),
            _ => Err(format!("a record of {} has no Id or {}", self.name, self.stamp)),
        }
    }

    /// Returns whether the object has an `IsDeleted` field.
    pub fn has_deleted(&self) -> bool {
        self.has_deleted
    }
}

fn declared_type(kind: &str) -> DeclaredType {
    match kind {
        "boolean" => DeclaredType::Boolean,
        "int" | "long" => DeclaredType::Integer,
        // The API does not enforce a field's scale.
        "currency" => DeclaredType::Decimal(None),
        "double" | "percent" => DeclaredType::Number,
        "date" => DeclaredType::Date,
        "datetime" => DeclaredType::Timestamp,
        _ => DeclaredType::Text,
    }
}

fn push(json: &mut String, name: &str, value: &str) {
    json.push(if json.is_empty() { '{' } else { ',' });
    json.push('"');
    json.push_str(name);
    json.push_str("\":");
    json.push_str(value);
}

/// Parses `2026-03-05T17:15:00.000+0000`, or the `Z` form, into Unix microseconds.
fn parse_timestamp(text: &str) -> Option<i64> {
    let at = DateTime::parse_from_rfc3339(text);
    let at = at.or_else(|_| DateTime::parse_from_str(text, "%Y-%m-%dT%H:%M:%S%.f%z"));
    at.ok().map(|at| at.timestamp_micros())
}

#[cfg(test)]
mod tests {
    //! Tests record conversion and query generation.
    #![expect(clippy::unwrap_used, reason = "tests")]

    use super::*;

    fn account() -> Object {
        let fields = [
            ("Id", "id"),
            ("Name", "string"),
            ("AnnualRevenue", "currency"),
            ("BillingAddress", "address"),
            ("IsDeleted", "boolean"),
            ("SystemModstamp", "datetime"),
        ];
        let fields = fields.map(|(name, kind)| serde_json::json!({"name": name, "type": kind}));
        let text = serde_json::json!({"name": "Account", "fields": fields}).to_string();
        Object::parse(text.as_bytes()).unwrap()
    }

    #[test]
    fn rest_and_bulk_records_match() {
        let json = r#"{"attributes":{"type":"Account"},"SystemModstamp":"2026-03-05T17:15:00.000+0000","Id":"001A","Name":"Say \"hi\"\nMüller","AnnualRevenue":1200000000000000.25,"IsDeleted":false}"#;
        let rest = account().parse_rest(serde_json::from_str(json).unwrap()).unwrap();
        let row = "\"001A\",\"Say \"\"hi\"\"\nMüller\",\"1200000000000000.25\",\"false\",\"2026-03-05T17:15:00.000Z\"\n";
        let header = "\"Id\",\"Name\",\"AnnualRevenue\",\"IsDeleted\",\"SystemModstamp\"\n";
        for page in [row.to_owned(), format!("{header}{row}")] {
            let bulk = account().parse_bulk(page.as_bytes()).unwrap();
            assert_eq!(bulk.len(), 1);
            let bulk = &bulk[0];
            assert_eq!(bulk.json.replace("000Z", "000+0000"), rest.json);
            assert_eq!((&bulk.id, bulk.changed), (&rest.id, rest.changed));
        }
        assert!(rest.json.contains("\"AnnualRevenue\":1200000000000000.25,"), "{}", rest.json);
        assert!(account().parse_bulk(b"\"001A\",\"x\"\n").is_err());
    }

    #[test]
    fn change_query_resumes_after_the_cursor() {
        let from = Cursor { at: 1_772_730_900_123_000, id: Some("001A".into()) };
        let query = account().changed(&from, 5);
        let at = "2026-03-05T17:15:00.123Z";
        assert_eq!(
            query,
            format!(
                "SELECT Id,Name,AnnualRevenue,IsDeleted,SystemModstamp FROM Account WHERE SystemModstamp >= {at} AND (SystemModstamp > {at} OR Id > '001A') ORDER BY SystemModstamp, Id LIMIT 5"
            )
        );
    }
}
