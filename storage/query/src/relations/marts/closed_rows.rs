//! `system.closed_rows` before the first closing creates it, when marts read it as empty.

use lakewright_catalog::records::Table;
use lakewright_proto::{Layer, TenantId};
use lakewright_storage::error::Result;
use lakewright_storage::table::schemas::{CLOSED_ROWS, closed_rows};
use lakewright_storage::table::stored_schema::query_schema;

use super::packs::unstored;
use crate::relations::relation::Relation;

pub(crate) fn is(layer: Layer, name: &str) -> bool {
    layer == Layer::System && name == CLOSED_ROWS
}

pub(crate) fn record(tenant: TenantId) -> Result<Table> {
    unstored(tenant, Layer::System, CLOSED_ROWS, &closed_rows())
}

pub(crate) fn empty() -> Relation {
    Relation::empty(Layer::System, CLOSED_ROWS, query_schema(&closed_rows()))
}
