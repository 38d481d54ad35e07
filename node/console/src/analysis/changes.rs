//! Tells an open page which of its tables have changed. It runs no query.

use std::collections::BTreeMap;

use axum::http::header::CONTENT_TYPE;
use axum::response::IntoResponse as _;
use lakewright_api::admin as pb;

use super::catalog;
use crate::web::{Context, Error, Response, Result};

const LAYERS: [(&str, pb::Layer); 4] = [
    ("bronze.", pb::Layer::Bronze),
    ("silver.", pb::Layer::Silver),
    ("gold.", pb::Layer::Gold),
    ("platinum.", pb::Layer::Platinum),
];

/// Returns the tenant's latest version, and that of each `table` if any is later than `since`.
pub(super) async fn show(cx: Context) -> Result<Response> {
    let since: u64 = cx.param("since").parse().map_err(|_| Error::invalid("invalid version"))?;
    let latest = latest_version(&cx, pb::Layer::Unspecified).await?;
    let mut versions = BTreeMap::new();
    for (prefix, layer) in LAYERS {
        let mut names = cx.params().all("table");
        names.retain(|name| name.starts_with(prefix));
        if latest <= since || names.is_empty() {
            continue;
        }
        // A viewer can read a metric without seeing its table.
        let of_unlisted = latest_version(&cx, layer).await?;
        let listed = catalog::tables(&cx, layer).await?;
        for name in names {
            let table = listed.iter().find(|table| catalog::qualified(table) == name);
            versions.insert(name, table.map_or(of_unlisted, |table| table.version));
        }
    }
    let body = serde_json::json!({ "latest": latest, "versions": versions });
    Ok(([(CONTENT_TYPE, "application/json")], body.to_string()).into_response())
}

async fn latest_version(cx: &Context, layer: pb::Layer) -> Result<u64> {
    let tenant = cx.tenant();
    let layer = layer.into();
    let request = pb::ListTablesRequest { tenant, layer, page_size: 1, ..Default::default() };
    Ok(cx.admin().list_tables(request).await?.into_inner().latest_version)
}
