//! Describes the columns that Silver stores under another name or type than a client has sent.

use arrow_schema::{DataType, Fields, TimeUnit};
use lakewright_catalog::records::Alert;
use lakewright_load::LoadedColumn;
use lakewright_proto::TenantId;
use lakewright_storage::pack::FieldType;

/// One difference between the rows that were sent and the table.
struct Conversion {
    text: String,
    /// Whether queries give the same results all the same, as for a wider integer.
    is_harmless: bool,
}

pub(super) struct Conversions(Vec<Conversion>);

impl Conversions {
    pub fn of(sent: &Fields, loaded: &[LoadedColumn]) -> Self {
        let mut all = Vec::new();
        let mut add = |text: String, is_harmless| all.push(Conversion { text, is_harmless });
        for field in sent {
            let (own, of) = (field.name(), decoded(field.data_type()));
            if loaded.iter().all(|column| column.sent != *own) {
                add(format!("{own} has no column"), false);
            }
            for LoadedColumn { name, kind, earlier, .. } in loaded.iter().filter(|c| c.sent == *own)
            {
                if name != own {
                    add(format!("{own} is named {name}"), false);
                }
                if matches!((of, kind), (DataType::Timestamp(_, None), FieldType::Timestamp)) {
                    add(format!("{name} had no time zone and is read as UTC"), false);
                } else if !is_same(of, *kind) {
                    add(format!("{name} is {kind} instead of {of}"), is_alike(of, *kind));
                }
                if let Some(earlier) = earlier.filter(|earlier| earlier != kind) {
                    let is_harmless = earlier.arrow(0).is_numeric() && kind.arrow(0).is_numeric();
                    add(
                        format!("the earlier values of {name} changed from {earlier} to {kind}"),
                        is_harmless,
                    );
                }
            }
        }
        Self(all)
    }

    /// Lists all of them.
    pub fn notice(&self, table: &str) -> Option<String> {
        describe(table, self.0.iter())
    }

    /// Lists those that can change the result of a query.
    pub fn alert(&self, tenant: TenantId, table: &str) -> Option<Alert> {
        let text = describe(table, self.0.iter().filter(|own| !own.is_harmless))?;
        Some(Alert::new(tenant, "columns_converted", table, text))
    }
}

fn describe<'a>(table: &str, all: impl Iterator<Item = &'a Conversion>) -> Option<String> {
    let list = all.map(|own| own.text.as_str()).collect::<Vec<_>>().join(", ");
    (!list.is_empty()).then(|| {
        format!(
            "a bulk ingestion converted columns of silver.{table}: {list}; to keep names and \
             types, write a SQL table with ingest_target = sql"
        )
    })
}

fn decoded(of: &DataType) -> &DataType {
    match of {
        DataType::Dictionary(_, values) => values,
        DataType::RunEndEncoded(_, values) => values.data_type(),
        plain => plain,
    }
}

fn is_same(sent: &DataType, kind: FieldType) -> bool {
    match kind {
        _ if sent.is_null() => true,
        FieldType::Text => sent.is_string(),
        FieldType::Json => false,
        FieldType::Timestamp => matches!(sent, DataType::Timestamp(TimeUnit::Microsecond, Some(_))),
        _ => sent.equals_datatype(&kind.arrow(0)),
    }
}

/// Returns whether only the size or the unit differs.
fn is_alike(sent: &DataType, kind: FieldType) -> bool {
    match kind {
        FieldType::Int => sent.is_integer(),
        FieldType::Decimal { .. } => sent.is_integer() || sent.is_decimal(),
        FieldType::Float => sent.is_floating(),
        FieldType::Date => *sent == DataType::Date64,
        FieldType::Timestamp => matches!(sent, DataType::Timestamp(_, Some(_))),
        FieldType::LocalTimestamp => matches!(sent, DataType::Timestamp(_, None)),
        FieldType::Time => matches!(sent, DataType::Time32(_) | DataType::Time64(_)),
        FieldType::Interval => matches!(sent, DataType::Interval(_) | DataType::Duration(_)),
        _ => false,
    }
}
