//! `system.storage`, the tenant's object store usage, computed on demand.

use std::sync::Arc;

use datafusion::error::Result as DfResult;
use datafusion::physical_plan::ExecutionPlan;
use futures::StreamExt as _;
use lakewright_catalog::usage::{DroppedObjects, Usage, of_tenant};

use super::cells::Kind::{Number, Text};
use super::cells::{Kind, batch, number, text};
use super::pages::{ScanRequest, plan};
use crate::relations::scope::Scope;

pub(crate) const COLUMNS: &[(&str, Kind)] =
    &[("layer", Text), ("objects", Number), ("bytes", Number), ("replaced_bytes", Number)];

/// Returns the scan plan.
pub(crate) fn scan(scope: Scope, request: &ScanRequest<'_>) -> DfResult<Arc<dyn ExecutionPlan>> {
    plan(request, None, move || {
        let scope = scope.clone();
        let counted = async move {
            let dropped = DroppedObjects::read(&scope.catalog).await?;
            let store = scope.store.as_ref();
            let tenant = scope.tenant;
            let all = of_tenant(store, &scope.catalog, &dropped, tenant).await?;
            let row = |u: Usage| {
                vec![text(u.layer), number(u.objects), number(u.bytes), number(u.replaced_bytes)]
            };
            batch(COLUMNS, &all.into_iter().map(row).collect::<Vec<_>>())
        };
        futures::stream::once(counted).boxed()
    })
}
