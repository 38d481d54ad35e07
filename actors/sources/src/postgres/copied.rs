//! Collects the rows of a copy as columns, so that they need not be written as JSON.

use std::sync::Arc;

use arrow_array::builder::StringBuilder;
use arrow_array::{ArrayRef, BooleanArray, Int64Array, StringArray};
use arrow_schema::Field;
use lakewright_storage::records::{MEMBER_OVERHEAD, RecordColumns, Texts};
use tokio_postgres::types::Type;

use super::table::Column;

const INTEGERS: [Type; 4] = [Type::INT2, Type::INT4, Type::INT8, Type::OID];
const FRACTIONS: [Type; 3] = [Type::FLOAT4, Type::FLOAT8, Type::NUMERIC];
const DOCUMENTS: [Type; 2] = [Type::JSON, Type::JSONB];

/// How a column's values appear in a record.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Form {
    Boolean,
    Integer,
    /// A number, or a word such as `NaN`.
    Fraction,
    Document,
    Text,
}

impl Form {
    pub fn of(column: &Column) -> Self {
        let is_among =
            |types: &[Type]| types.iter().any(|listed_type| listed_type.oid() == column.encoding());
        match () {
            () if is_among(&[Type::BOOL]) => Self::Boolean,
            () if is_among(&INTEGERS) => Self::Integer,
            () if is_among(&FRACTIONS) => Self::Fraction,
            () if is_among(&DOCUMENTS) => Self::Document,
            () => Self::Text,
        }
    }
}

struct Member {
    name: String,
    form: Form,
    texts: StringBuilder,
}

impl Member {
    fn finish(mut self) -> (Field, ArrayRef) {
        let texts = self.texts.finish();
        let typed: Option<ArrayRef> = match self.form {
            Form::Integer => integers(&texts).map(|all| Arc::new(all) as _),
            Form::Boolean => {
                let values = texts.iter().map(|text| Some(text? == "t"));
                Some(Arc::new(values.collect::<BooleanArray>()))
            }
            _ => None,
        };
        match (typed, self.form) {
            (Some(typed), _) => (Field::new(self.name, typed.data_type().clone(), true), typed),
            (None, Form::Text) => (Texts::Strings.field(&self.name), Arc::new(texts)),
            (None, _) => (Texts::Numbers.field(&self.name), Arc::new(texts)),
        }
    }
}

fn integers(texts: &StringArray) -> Option<Int64Array> {
    let parse = |text: Option<&str>| text.map_or(Some(0), |text| text.parse().ok());
    let values: Vec<i64> = texts.iter().map(parse).collect::<Option<_>>()?;
    Some(Int64Array::new(values.into(), arrow_array::Array::nulls(texts).cloned()))
}

/// Rows that all have the columns of their table.
pub(super) struct Copied {
    members: Vec<Member>,
    /// The approximate size of the records as JSON.
    pub bytes: usize,
}

impl Copied {
    /// Returns `None` if the rows are not flat.
    pub fn new(columns: &[Column]) -> Option<Self> {
        let member = |column: &Column| {
            let form = Form::of(column);
            let texts = StringBuilder::new();
            (form != Form::Document).then(|| Member { name: column.name.clone(), form, texts })
        };
        let members = columns.iter().map(member).collect::<Option<Vec<_>>>()?;
        (!members.is_empty()).then_some(Self { members, bytes: 0 })
    }

    /// Adds a row.
    pub fn push<'a>(&mut self, values: impl Iterator<Item = Option<&'a str>>) {
        for (member, value) in self.members.iter_mut().zip(values) {
            self.bytes += value.map_or(0, str::len) + member.name.len() + MEMBER_OVERHEAD;
            member.texts.append_option(value);
        }
    }

    /// Returns `None` if some row lacked a column.
    pub fn finish(self) -> Option<RecordColumns> {
        RecordColumns::new(self.members.into_iter().map(Member::finish))
    }
}
