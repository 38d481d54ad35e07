//! Reads lists. The tenant's quotas limit the length of those that are complete.

use lakewright_api::admin as pb;

use crate::analysis::catalog;
use crate::web::{Context, Result};

const LARGEST_PAGE: u32 = 1000;

pub(super) async fn connectors(cx: &Context, tenant: &str) -> Result<Vec<pb::Connector>> {
    if !cx.can("ReadConnectors") {
        return Ok(Vec::new());
    }
    let (mut all, mut page_token) = (Vec::new(), String::new());
    loop {
        let tenant = tenant.to_owned();
        let request = pb::ListConnectorsRequest {
            tenant,
            page_size: LARGEST_PAGE,
            page_token,
            recent_runs: 0,
        };
        let page = cx.admin().list_connectors(request).await?.into_inner();
        all.extend(page.connectors);
        page_token = page.next_page_token;
        if page_token.is_empty() {
            return Ok(all);
        }
    }
}

/// Returns the newest runs. An empty `connector` selects all connectors.
pub(super) async fn runs(
    cx: &Context,
    tenant: &str,
    connector: &str,
    status: pb::RunStatus,
    page_size: u32,
) -> Result<Vec<pb::IngestionRun>> {
    if !cx.can("ReadRuns") {
        return Ok(Vec::new());
    }
    let request = pb::ListRunsRequest {
        tenant: tenant.to_owned(),
        connector: connector.to_owned(),
        status: status.into(),
        page_size,
        page_token: String::new(),
    };
    Ok(cx.admin().list_runs(request).await?.into_inner().runs)
}

/// Returns no tables if the user may not view them.
pub(super) async fn tables(cx: &Context) -> Result<Vec<pb::Table>> {
    if !cx.can("ListTables") {
        return Ok(Vec::new());
    }
    catalog::tables(cx, pb::Layer::Unspecified).await
}

/// Returns the last word of a protobuf enum value, such as `silver` for `LAYER_SILVER`.
pub(super) fn word(name: &str) -> String {
    name.rsplit('_').next().unwrap_or_default().to_lowercase()
}
