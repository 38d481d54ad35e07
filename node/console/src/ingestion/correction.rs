//! Turns a rejected record of an upload into a form, and the form into a file of one record.

use std::collections::BTreeMap;

use lakewright_api::admin as pb;
use lakewright_proto::upload;
use serde_json::Value;
use serde_json::value::RawValue;

use crate::web::{Context, Error, Result, optional};

/// The largest record that is offered for editing.
const MAX_BYTES: u64 = 64 << 10;

enum Format {
    Csv,
    /// An object, with the original JSON of each value.
    Json(Vec<String>),
    /// A line that is not a JSON object.
    Text,
}

/// An editable record.
pub(super) struct Correction {
    pub table: String,
    /// Names and values.
    pub fields: Vec<(String, String)>,
    format: Format,
}

impl Correction {
    /// Returns `None` unless the record is open and was uploaded. Others belong to their source.
    pub async fn of(cx: &Context, letter: &pb::DeadLetter) -> Result<Option<Self>> {
        if !letter.open || letter.payload_bytes > MAX_BYTES || !cx.can_load() {
            return Ok(None);
        }
        let request =
            pb::GetConnectorRequest { tenant: cx.tenant(), connector: letter.connector_id.clone() };
        let connector = optional(cx.admin().get_connector(request).await)?
            .filter(|connector| upload::name_in_config(&connector.config_json).is_some());
        let Some(connector) = connector else { return Ok(None) };
        // Only the connector of a load has the name of its table.
        let table = format!("silver.{}", connector.name);
        let request = pb::DescribeTableRequest { tenant: cx.tenant(), table };
        let described = optional(cx.admin().describe_table(request).await)?;
        Ok(described.map(|_| Self::new(connector.name, letter)))
    }

    fn new(table: String, letter: &pb::DeadLetter) -> Self {
        if !letter.csv_names.is_empty() {
            let fields = letter.csv_names.iter().cloned().zip(letter.csv_values.clone()).collect();
            return Self { table, fields, format: Format::Csv };
        }
        let text = String::from_utf8_lossy(&letter.payload);
        let Ok(object) = serde_json::from_str::<BTreeMap<String, &RawValue>>(&text) else {
            let fields = vec![("Record".to_owned(), text.to_string())];
            return Self { table, fields, format: Format::Text };
        };
        let shown = |json: &str| match serde_json::from_str::<Option<String>>(json) {
            Ok(text) => text.unwrap_or_default(),
            Err(_) => json.to_owned(),
        };
        let fields = object.iter().map(|(name, json)| (name.clone(), shown(json.get()))).collect();
        let format = Format::Json(object.values().map(|json| json.get().to_owned()).collect());
        Self { table, fields, format }
    }

    /// Returns the extension and contents of a file with the submitted values.
    pub fn file(&self, submitted: &[&str]) -> Result<(&'static str, String)> {
        if submitted.len() != self.fields.len() {
            return Err(Error::invalid("the form does not match the record; open it again"));
        }
        let mut values = Vec::new();
        for ((_, old), new) in self.fields.iter().zip(submitted) {
            // Browsers submit every line break as CRLF.
            let new = new.replace("\r\n", "\n");
            values.push(if old.replace("\r\n", "\n") == new { old.clone() } else { new });
        }
        Ok(match &self.format {
            Format::Csv => {
                let names: Vec<_> = self.fields.iter().map(|(name, _)| cell(name)).collect();
                let cells: Vec<_> = values.iter().map(String::as_str).map(cell).collect();
                ("csv", format!("{}\n{}\n", names.join(","), cells.join(",")))
            }
            Format::Json(originals) => {
                let mut members = Vec::new();
                for (((name, old), original), new) in self.fields.iter().zip(originals).zip(&values)
                {
                    let value = if new == old { original.clone() } else { json(new) };
                    members.push(format!("{}:{value}", Value::from(name.as_str())));
                }
                ("ndjson", format!("{{{}}}\n", members.join(",").replace('\n', " ")))
            }
            Format::Text => ("ndjson", values.concat() + "\n"),
        })
    }
}

/// Quotes only where necessary, because a quoted `N/A` is not null.
fn cell(text: &str) -> String {
    if text.contains([',', ';', '|', '\t', '"', '\r', '\n']) || text.trim() != text {
        format!("\"{}\"", text.replace('"', "\"\""))
    } else {
        text.to_owned()
    }
}

fn json(text: &str) -> String {
    match serde_json::from_str::<&RawValue>(text) {
        Ok(valid) => valid.get().to_owned(),
        Err(_) if text.is_empty() => "null".to_owned(),
        Err(_) => Value::from(text).to_string(),
    }
}

#[cfg(test)]
mod tests {
    //! Tests of the corrected file.

    use super::*;

    #[test]
    fn unchanged_json_values_keep_their_types_and_digits() {
        let payload = br#"{"a":"7","b":1.10,"c":"x","d":"y","e":null}"#.to_vec();
        let record =
            Correction::new(String::new(), &pb::DeadLetter { payload, ..Default::default() });
        let file = record.file(&["7", "1.10", "12", "", "007"]).ok().map(|(_, text)| text);
        let expected = r#"{"a":"7","b":1.10,"c":12,"d":null,"e":"007"}"#;
        assert_eq!(file.as_deref().map(str::trim), Some(expected));
    }
}
