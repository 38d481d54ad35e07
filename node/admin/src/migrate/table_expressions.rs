//! Rewrites the defaults, checks and unique expressions of SQL tables.

use lakewright_catalog::records::Tenant;
use lakewright_proto::{Error, quote};
use lakewright_query::stored_text::Kind;
use lakewright_query::views::Views;

use super::text::{self, REVIEW_CALL, Upgraded, upgrade_expression};
use super::{MigrationHandler, Stored, alert, require_unmigrated, views};

/// Rewrites the table with the key `undeleted`, or else all tables of an unmigrated tenant.
pub(super) async fn rewrite(
    handler: &MigrationHandler,
    tenant: &Tenant,
    undeleted: Option<&str>,
) -> Result<(), Error> {
    let session = handler.base.view_session(tenant.id)?;
    let packs = session.packs()?;
    let before = session.views()?;
    if undeleted.is_none() {
        require_unmigrated(handler, tenant.id)?;
    }
    let plan = session.verbatim();
    let catalog = &handler.base.services().catalog;
    let mut after = Views::clone(&before);
    let keys: Vec<String> = before.tables().map(|(key, _)| key.clone()).collect();
    for key in keys.iter().filter(|key| undeleted.is_none_or(|only| only == key.as_str())) {
        let Some(table) = after.table_mut(key) else { continue };
        let rows = format!("gold.{}", quote::identifier(key));
        let stored = Stored {
            catalog,
            tenant,
            packs: &packs,
            kind: Kind::Table,
            plan: plan.as_ref(),
            rows: Some(&rows),
        };
        for expression in table.expressions_mut() {
            if expression.contains(REVIEW_CALL) {
                continue;
            }
            let sql = format!("SELECT {expression} FROM {rows}");
            match upgrade_expression(&stored, &sql, text::rules(&stored)).await? {
                Upgraded::Same => {}
                Upgraded::Rewritten(new) => *expression = new,
                Upgraded::Refused(advice) => {
                    let message = format!(
                        "writes to table {key} fail until you replace its default, constraint or \
                         index that calls {REVIEW_CALL}: {advice}"
                    );
                    alert(handler, tenant.id, &format!("table {key}"), &message).await?;
                    *expression = format!("{REVIEW_CALL}({expression})");
                }
            }
        }
    }
    views::replace(handler, tenant.id, &before, after).await
}
