//! What a plan means: who gains or loses access, what is rebuilt, and which metrics move.

use lakewright_api::admin as pb;
use lakewright_proto::{Error, boxed};
use lakewright_query::access::AccessState;
use lakewright_server::auth::{Action, authorize};

use super::change::{AccessChange, Context};
use super::definitions::Planned;
use crate::data::packs::review::entry;

#[boxed]
pub(super) async fn of(
    cx: Context<'_>,
    planned: &Planned,
    access: &AccessChange,
) -> Result<pb::ConfigurationEffects, Error> {
    let mut effects = pb::ConfigurationEffects::default();
    let proposal = &planned.proposal;
    if authorize(&cx.caller.principal, Action::ManageAccess, proposal.tenant).is_ok() {
        effects.access = access_effects(cx, planned, access).await?;
    } else if !proposal.is_empty() {
        effects.notices.push("only an administrator sees the effects on access".to_owned());
    }
    if proposal.is_empty() {
        return Ok(effects);
    }
    let entities = proposal.packs.iter().flat_map(|candidate| &candidate.entities);
    effects.tables = entities.filter(|plan| !plan.is_unchanged()).map(entry).collect();
    effects.definitions = cx.handler.packs.definition_changes(proposal).await?;
    match cx.handler.packs.diff_quietly(proposal).await {
        Ok(report) => {
            effects.entities = report.entities.into_iter().map(without_examples).collect();
            effects.marts = report.marts;
            effects.metrics = report.metrics;
        }
        // The plan is valid without these figures.
        Err(mut e) => {
            cx.caller.withhold(&mut e.message);
            effects.notices.push(format!("rows and metrics were not compared: {}", e.message))
        }
    }
    Ok(effects)
}

async fn access_effects(
    cx: Context<'_>,
    planned: &Planned,
    access: &AccessChange,
) -> Result<Vec<String>, Error> {
    let before = cx.handler.base.view_session(planned.proposal.tenant)?;
    let after = (!planned.proposal.is_empty()).then(|| planned.session(cx)).transpose()?;
    let states = [
        AccessState { rules: &access.old, users: &access.old_users },
        AccessState { rules: &access.new, users: &access.new_users },
    ];
    before.configuration_effects(after.as_ref(), states).await
}

/// A plan is printed in the log of a CI job, where no record belongs.
fn without_examples(mut entity: pb::EntityDiff) -> pb::EntityDiff {
    entity.rows.clear();
    for rule in &mut entity.rules {
        rule.newly_keys.clear();
        rule.no_longer_keys.clear();
    }
    entity
}
