//! Rewrites the conditions of row policies, and binds the policies that have no binding.
//!
//! A policy whose rows cannot be kept admits none, which the job that reviews policies reports.

use std::collections::BTreeSet;

use lakewright_catalog::command::{Command, GrantCommand};
use lakewright_catalog::records::{AccessRules, PolicyBinding, RowPolicy, Tenant, policy_title};
use lakewright_proto::{Error, TenantId, quote};
use lakewright_query::QuerySession;
use lakewright_query::stored_text::Kind;
use lakewright_query::views::{Views, base};

use super::text::{self, Upgraded, upgrade_expression};
use super::{MigrationHandler, Stored, require_unmigrated};

/// Rewrites the policies that have returned from `undeleted`, or else all of an unmigrated tenant.
pub(super) async fn rewrite(
    handler: &MigrationHandler,
    tenant: &Tenant,
    undeleted: Option<&AccessRules>,
) -> Result<(), Error> {
    let session = handler.base.view_session(tenant.id)?;
    let before = session.stored_rules()?;
    if undeleted.is_none() {
        require_unmigrated(handler, tenant.id)?;
    }
    if before.row_security.is_empty() {
        return Ok(());
    }
    let broken = session.review_policies().await?.broken;
    let packs = session.packs()?;
    let views = session.views()?;
    let disabled = disabled_marts(&session)?;
    let plan = session.verbatim();
    let catalog = &handler.base.services().catalog;
    let stored = Stored {
        catalog,
        tenant,
        packs: &packs,
        kind: Kind::Policy,
        plan: plan.as_ref(),
        rows: None,
    };
    let mut after = before.clone();
    for (table, security) in &mut after.row_security {
        for (name, policy) in &mut security.policies {
            let has_returned = |rules: &AccessRules| {
                let saved =
                    rules.row_security.get(table).and_then(|saved| saved.policies.get(name));
                saved.is_some_and(|saved| saved.condition == policy.condition)
            };
            if !undeleted.is_none_or(has_returned) {
                continue;
            }
            if let Some(mart) = first_read(policy, &views, &disabled) {
                let cause = format!("it reads {mart}, which is not built until it is replaced");
                policy.binding = Some(PolicyBinding::Failed(cause));
            }
            match upgrade_condition(&stored, table, &policy.condition).await? {
                Upgraded::Same => {}
                Upgraded::Rewritten(condition) => {
                    policy.condition = condition;
                    // Binding a broken policy again would make it admit rows.
                    let title = policy_title(table, name);
                    if policy.bound().is_some()
                        && broken.iter().all(|broken_policy| broken_policy.title != title)
                    {
                        policy.binding = None;
                    }
                }
                Upgraded::Refused(advice) => {
                    policy.binding = Some(PolicyBinding::Failed(advice.to_owned()));
                }
            }
        }
    }
    replace(handler, tenant.id, &before, after, "migrate row policies").await?;
    let session = handler.base.view_session(tenant.id)?;
    let before = session.stored_rules()?;
    let bound = session.review_policies().await?.rules;
    replace(handler, tenant.id, &before, bound, "bind row policies").await
}

/// Returns the marts whose rows become outdated while their queries await a review.
fn disabled_marts(session: &QuerySession) -> Result<BTreeSet<String>, Error> {
    let marts = session.marts()?.into_iter().map(|(_, mart)| mart);
    let disabled = marts.filter(|mart| text::review_advice(&mart.sql).is_some());
    Ok(disabled.map(|mart| format!("{}.{}", mart.layer, mart.name)).collect())
}

/// Returns one of some relations that a policy reads, directly or through views.
fn first_read(policy: &RowPolicy, views: &Views, among: &BTreeSet<String>) -> Option<String> {
    let mut reads = BTreeSet::new();
    for read in policy.bound()?.reads.keys() {
        reads.insert(base(read).to_owned());
        reads.extend(read.strip_prefix("gold.").into_iter().flat_map(|key| views.sources(key)));
    }
    reads.intersection(among).next().cloned()
}

async fn upgrade_condition(
    stored: &Stored<'_>,
    table: &str,
    condition: &str,
) -> Result<Upgraded<String>, Error> {
    let (schema, name) = table.split_once('.').unwrap_or_default();
    let schema = quote::identifier(schema);
    let name = quote::identifier(name);
    let sql = format!("SELECT 1 FROM {schema}.{name} AS {name} WHERE {condition}");
    upgrade_expression(stored, &sql, text::rules(stored)).await
}

/// Stores other rules, unless the stored ones have changed since they were read.
async fn replace(
    handler: &MigrationHandler,
    tenant: TenantId,
    before: &AccessRules,
    rules: AccessRules,
    action: &str,
) -> Result<(), Error> {
    if rules != *before {
        let change = GrantCommand::Replace { rules, action: action.to_owned() };
        handler.base.services().catalog.propose("node", Command::Grants(tenant, change)).await?;
    }
    Ok(())
}
