//! Rewrites the queries of views and materialized views.

use std::collections::BTreeSet;

use lakewright_catalog::records::Tenant;
use lakewright_proto::{Error, TenantId};
use lakewright_query::stored_text::Kind;
use lakewright_query::views::{ViewChange, Views};

use super::text::{Upgraded, for_review, review_advice, upgrade_text};
use super::{MigrationHandler, Stored, alert, require_unmigrated};

pub(super) async fn run(handler: &MigrationHandler, tenant: &Tenant) -> Result<(), Error> {
    let session = handler.base.view_session(tenant.id)?;
    let packs = session.packs()?;
    let before = session.views()?;
    require_unmigrated(handler, tenant.id)?;
    let plan = session.verbatim();
    let catalog = &handler.base.services().catalog;
    let mut after = Views::clone(&before);
    for (key, view) in before.views() {
        let kind = Kind::View(key, view);
        let stored =
            Stored { catalog, tenant, packs: &packs, kind, plan: plan.as_ref(), rows: None };
        let sql = match upgrade_text(&stored, &view.sql).await? {
            Upgraded::Same => continue,
            Upgraded::Rewritten(sql) => sql,
            Upgraded::Refused(advice) => for_review(&view.sql, advice),
        };
        let mut rewritten = view.clone();
        rewritten.sql = sql;
        after.put(key, rewritten);
    }
    // The types of a materialized view are those of its stored days.
    let plain = after.views().filter(|(_, view)| !view.materialized);
    let plain: BTreeSet<String> = plain.map(|(key, _)| key.clone()).collect();
    let broken = session.recheck_views(&mut after, plain).await;
    for (key, view) in after.views() {
        let failure = broken.iter().find(|(name, _)| name == key).map(|(_, e)| e.message.as_str());
        if let Some(why) = review_advice(&view.sql).or(failure) {
            let message = format!("view {key} fails until it is replaced: {why}");
            alert(handler, tenant.id, &format!("view {key}"), &message).await?;
        }
    }
    replace(handler, tenant.id, &before, after).await
}

/// Stores other queries for views, without checking them and without dropping a table.
pub(super) async fn replace(
    handler: &MigrationHandler,
    tenant: TenantId,
    before: &Views,
    after: Views,
) -> Result<(), Error> {
    if after.all == before.all {
        return Ok(());
    }
    let change = ViewChange::in_place(before, after);
    let action = "migrate views".to_owned();
    handler.packs.pin_views(&"node".into(), tenant, &change, action).await
}
