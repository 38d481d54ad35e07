//! Types the tables that clients send as Arrow. As in a database, a mismatched column is an error.

use arrow_schema::Schema;
use lakewright_connector::schema::from_arrow;
use lakewright_storage::pack::{FieldDef, FieldType};

use super::columns::Columns;
use super::declared::guess_of;
use super::field::{Field, FormatHints};
use super::kind::{DIGITS, Kind};
use super::numeric_size::{Size, Sizes};
use crate::packs::infer::Table;

impl Table {
    /// Applies the schema's types and clears the inferred key, so rows are identified by position.
    #[must_use]
    pub fn typed(mut self, schema: &Schema, sizes: &Sizes) -> Self {
        let declared = from_arrow(schema);
        if self.fields.is_empty() {
            let mut columns = Columns::default();
            columns.declare(&declared);
            self.fields = columns.fields(FormatHints::default()).0;
        }
        for field in &mut self.fields {
            let Some(column) = declared.iter().find(|c| c.name == field.from) else { continue };
            let declared = guess_of(column.declared, &field.column);
            field.kind = declared.kind;
            field.size = sizes.of(&field.from).filter(|_| field.kind != Kind::Text);
            field.format = declared.format.map(str::to_owned);
            field.remark = None;
        }
        self.key = Vec::new();
        self.version = None;
        self.is_typed = true;
        self.ambiguities.clear();
        self
    }
}

/// Returns the wider type that a column needs for an Arrow column, if any.
pub fn wider(def: &FieldDef, new: &Field) -> Result<Option<Kind>, String> {
    if new.has_non_finite() && Size::of_type(def.kind).is_some() {
        return Err(format!("column {} has an exact type, without NaN or infinity", def.name));
    }
    if let (Some(has), Some(needs)) = (Size::of_type(def.kind), new.size) {
        if has.max(needs) == has || def.kind == FieldType::Int && new.kind == Kind::Int {
            return Ok(None);
        }
        return needs.widen(def.kind).map(Some).ok_or_else(|| {
            format!(
                "column {} has an exact type, and these values need more than {DIGITS} digits; \
                 round them",
                def.name
            )
        });
    }
    match (def.kind, new.kind) {
        (FieldType::Text, Kind::Json) => Ok(Some(Kind::Json)),
        (FieldType::Text | FieldType::Json | FieldType::TextList | FieldType::List(_), _)
        | (FieldType::LocalTimestamp, Kind::Date | Kind::LocalTimestamp)
        | (FieldType::Time | FieldType::Interval, Kind::Text)
        | (FieldType::Int, Kind::Int)
        | (FieldType::Float, Kind::Int | Kind::Decimal(..) | Kind::Float)
        | (FieldType::Bool, Kind::Bool)
        | (FieldType::Date | FieldType::Timestamp, Kind::Date)
        | (FieldType::Timestamp, Kind::Timestamp | Kind::LocalTimestamp) => Ok(None),
        (FieldType::Timestamp | FieldType::LocalTimestamp, Kind::Text) if new.has_nanoseconds() => {
            Ok(Some(Kind::Text))
        }
        (FieldType::Int, Kind::Text)
        | (FieldType::Date, Kind::Timestamp | Kind::LocalTimestamp) => Ok(Some(new.kind)),
        _ => Err(format!("column {} cannot store values of type {}", def.name, new.kind)),
    }
}
