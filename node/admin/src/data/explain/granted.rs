//! Limits a viewer's trace to the tables on which they have `TRACE`.

use std::collections::BTreeSet;

use lakewright_api::admin as pb;
use lakewright_proto::Layer;
use lakewright_query::QuerySession;
use serde_json::Value;

/// Removes the rows and records of other tables, and names those tables in a notice.
pub(super) fn granted(
    reader: &QuerySession,
    mut explanation: pb::ExplainResponse,
) -> pb::ExplainResponse {
    if reader.rights().is_none() {
        return explanation;
    }
    let mut hidden = BTreeSet::new();
    let mut is_shown = |table: &str| {
        let (schema, name) = table.split_once('.').unwrap_or(("silver", table));
        let is_granted = schema == "silver" && reader.require_trace(Layer::Silver, name).is_ok();
        hidden.extend((!is_granted).then(|| format!("{schema}.{name}")));
        is_granted
    };
    explanation.sources.retain(|source| is_shown(&source.table));
    // A Silver row lists the steps of its lookup. A row that names no table is the subject's own.
    let field = if explanation.origin.is_some() { "table" } else { "_table" };
    explanation.contributing_json.retain(|row| {
        serde_json::from_str::<Value>(row)
            .is_ok_and(|row| row[field].as_str().is_none_or(&mut is_shown))
    });
    if !hidden.is_empty() {
        let tables = Vec::from_iter(hidden).join(", ");
        explanation
            .notices
            .insert(0, format!("the rows of these tables are hidden from you: {tables}"));
    }
    explanation
}
