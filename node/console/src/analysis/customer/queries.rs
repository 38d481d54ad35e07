//! What the queries of the customer pages share.

use std::collections::BTreeSet;

use lakewright_api::admin as pb;
use lakewright_proto::quote::literal;

use crate::analysis::catalog::{self, qualified};
use crate::web::{Context, Result};

/// Returns the qualified names of the stored tables that the user may read.
pub(super) async fn readable(cx: &Context) -> Result<BTreeSet<String>> {
    let gold = catalog::tables(cx, pb::Layer::Gold).await?;
    let silver = catalog::tables(cx, pb::Layer::Silver).await?;
    Ok(gold.iter().chain(&silver).map(qualified).collect())
}

/// Returns the SQL condition that a column has one of some values.
pub(super) fn any_of<'a>(column: &str, values: impl IntoIterator<Item = &'a str>) -> String {
    format!("{column} IN ({})", Vec::from_iter(values.into_iter().map(literal)).join(", "))
}
