//! Table definitions for tests.

use arrow_schema::{DataType, Schema};
use lakewright_proto::*;
use lakewright_storage::table::schemas::column;
use lakewright_storage::table::stored_schema::encode_schema;

use super::world::{id, root};
use crate::command::*;

/// Two kilobytes of columns.
fn columns() -> Vec<u8> {
    let fields: Vec<_> = (1_001..=1_018)
        .map(|id| column(id, &format!("column_{id}"), DataType::Utf8, true))
        .collect();
    encode_schema(&Schema::new(fields)).unwrap()
}

pub fn spec(n: u128, layer: Layer, name: &str, changes: Option<&str>) -> TableSpec {
    TableSpec {
        id: TableId(id(n)),
        layer,
        name: name.into(),
        subject: name.into(),
        root: root(n & 0xff),
        schema_ipc: columns(),
        streams: vec!["s".into()],
        changes: changes.map(str::to_owned),
        lookups: None,
        rebuild: None,
        key_types: None,
        parent: None,
    }
}
