//! Resolves the type that a user names, and infers the format of a column's text.

use std::collections::BTreeMap;

use arrow_array::BinaryViewArray;
use lakewright_connector::csv::{Dialect, Quotes};
use lakewright_connector::{PayloadFormat, RawBatch};
use lakewright_proto::{Error, SourcePosition, Step};
use lakewright_storage::pack::{ARRAY_FORMAT, FORMAT_SEPARATOR, FieldType, ISO_FORMAT, field_type};
use lakewright_storage::table::literals;

use super::invalid;
use crate::packs::infer::{Ambiguity, FormatHints, Inference, Kind, Table};

/// A column's new type.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NewType {
    /// Its name in a pack.
    pub name: String,
    /// The type.
    pub kind: FieldType,
    /// The format of the source's values, if it has to be set.
    pub format: Option<String>,
    /// Whether later values that do not fit become null, instead of widening the type.
    pub is_fixed: bool,
    /// Whether values with more places are rounded.
    pub rounds: bool,
}

fn is_number(kind: FieldType) -> bool {
    matches!(kind, FieldType::Int | FieldType::Float | FieldType::Decimal { .. })
}

fn is_time(kind: FieldType) -> bool {
    matches!(kind, FieldType::Date | FieldType::Timestamp | FieldType::LocalTimestamp)
}

/// Removes the length from a name such as `varchar(20)`. Strings have no limit.
fn without_length(name: &str) -> &str {
    let sized = name.strip_suffix(')').and_then(|name| name.split_once('('));
    match sized.filter(|(_, length)| length.parse::<u32>().is_ok()) {
        Some(("varchar" | "charactervarying" | "char" | "character", _)) => "text",
        _ => name,
    }
}

/// Infers a table with one column from text.
pub(super) fn infer(values: &[&String]) -> Table {
    let lines = values.iter().map(|value| format!("\"{}\"", value.replace('"', "\"\"")));
    let format = PayloadFormat::Csv(Dialect { delimiter: b';', quotes: Quotes::Doubled });
    let batch = RawBatch::new(
        format,
        BinaryViewArray::from_iter_values(lines),
        SourcePosition(String::new()),
    );
    let mut inference = Inference::default();
    // Inference keeps the numbers of some column names as text, but not those of an amount.
    inference.take(&RawBatch { csv_header: Some(vec!["amount".to_owned()]), ..batch });
    inference.finish("sample", FormatHints::default())
}

impl NewType {
    /// Resolves a pack or SQL type name for a column of type `old` with these sample values.
    ///
    /// # Errors
    /// Fails if the name is unknown, or if there is no `format` and the values are ambiguous.
    pub fn resolve(
        name: &str,
        format: Option<&str>,
        old: FieldType,
        values: &[String],
    ) -> Result<Self, Error> {
        let plain = name.to_lowercase().replace(' ', "").replace("numeric", "decimal");
        let is_unsized = matches!(plain.as_str(), "decimal" | "number");
        let element = plain.strip_suffix("[]");
        let type_name = match without_length(element.unwrap_or(&plain)) {
            "text" | "varchar" | "charactervarying" => "string",
            "int" | "integer" | "smallint" | "bigint" | "int2" | "int4" | "int8" => "int64",
            "float" | "float8" | "double" | "doubleprecision" => "float64",
            "boolean" => "bool",
            "timestamptz" | "timestampwithtimezone" => "timestamp",
            "timestampwithouttimezone" => "local_timestamp",
            "timewithouttimezone" => "time",
            "json" => "jsonb",
            _ if is_unsized => "decimal(38,2)",
            other => other,
        };
        let type_name =
            if element.is_some() { format!("list<{type_name}>") } else { type_name.to_owned() };
        let kind = field_type(&type_name).ok_or_else(|| {
            invalid(format!(
                "unknown type {name:?}; use one of: string, int64, decimal, decimal(p,s), float64, \
                 bool, date, timestamp, local_timestamp, time, interval, jsonb, list<TYPE>"
            ))
        })?;
        let mut new = Self {
            name: type_name,
            kind,
            format: format.map(str::to_owned),
            is_fixed: false,
            rounds: false,
        };
        let is_array = |value: &String| literals::array(value).is_some();
        if kind.is_list() && old == FieldType::Text && values.iter().any(is_array) {
            new.format.get_or_insert_with(|| ARRAY_FORMAT.to_owned());
        }
        let Some(sample) = new.examine(values) else {
            if is_time(kind) && format.is_none() && Self::is_text(old) {
                new.format = new.several_formats(values)?;
            }
            return Ok(new);
        };
        let field = sample.fields.first();
        let scale = match field.map(|field| field.kind) {
            Some(Kind::Decimal(scale, _)) => scale,
            // Only numbers with three places are ambiguous.
            _ if !sample.ambiguities.is_empty() => 3,
            _ => 2,
        };
        if is_unsized {
            new.name = format!("decimal(38,{scale})");
            new.kind = FieldType::Decimal { precision: 38, scale: scale as i8 };
        }
        if format.is_some() || !Self::is_text(old) {
            return Ok(new);
        }
        Ok(Self { format: Self::format_of(&sample)?, ..new })
    }

    fn format_of(sample: &Table) -> Result<Option<String>, Error> {
        let (value, examples) = match sample.ambiguities.first() {
            None => return Ok(sample.fields.first().and_then(|field| field.format.clone())),
            Some(Ambiguity::DayPosition(_, value)) => (value, "%d/%m/%Y or %m/%d/%Y"),
            Some(Ambiguity::DecimalSeparator(_, value)) => (value, "1,234.56 or 1.234,56"),
        };
        Err(invalid(format!("{value:?} is ambiguous; specify its format, such as {examples}"))
            .advise(", with {}", [Step::ChooseFormat]))
    }

    /// Infers a format for each way in which the dates are punctuated.
    fn several_formats(&self, values: &[String]) -> Result<Option<String>, Error> {
        let mut groups: BTreeMap<(bool, String), Vec<String>> = BTreeMap::new();
        for value in values {
            let starts_with_year = value.bytes().take_while(u8::is_ascii_digit).count() == 4;
            let marks = value.replace(char::is_alphanumeric, "");
            groups.entry((starts_with_year, marks)).or_default().push(value.clone());
        }
        let mut formats = Vec::new();
        for sample in groups.values().filter_map(|group| self.examine(group)) {
            formats.push(Self::format_of(&sample)?.unwrap_or_else(|| ISO_FORMAT.to_owned()));
        }
        formats.dedup();
        Ok((formats.len() > 1).then(|| formats.join(FORMAT_SEPARATOR)))
    }

    /// Infers a column from the values that could have this type, if the type has formats.
    fn examine(&self, values: &[String]) -> Option<Table> {
        let fits = |sample: &Table| match (sample.ambiguities.first(), sample.fields.first()) {
            (Some(Ambiguity::DayPosition(..)), _) => is_time(self.kind),
            (Some(Ambiguity::DecimalSeparator(..)), _) => is_number(self.kind),
            (None, field) => field
                .and_then(|field| field_type(&field.kind.to_string()))
                .is_some_and(|kind| self.shares_format(kind)),
        };
        if !is_number(self.kind) && !is_time(self.kind) {
            return None;
        }
        let mut values: Vec<&String> = values.iter().collect();
        values.retain(|value| value.contains(|c: char| c.is_ascii_digit()));
        if !fits(&infer(&values)) {
            values.retain(|value| fits(&infer(&[*value])));
        }
        Some(infer(&values)).filter(fits)
    }

    /// Returns whether a type stores values without parsing them.
    pub(super) fn is_text(kind: FieldType) -> bool {
        matches!(kind, FieldType::Text | FieldType::Json | FieldType::TextList)
    }

    /// Returns whether the formats of another type also apply to this one.
    pub(super) fn shares_format(&self, other: FieldType) -> bool {
        is_number(self.kind) && is_number(other)
            || is_time(self.kind) && is_time(other)
            || self.kind.is_list() && other.is_list()
    }
}
