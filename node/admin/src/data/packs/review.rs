//! Reviews a proposal: what it does to tables and definitions, and what prevents it. Plans, diffs,
//! pins and the application of a configuration all start here.

use std::sync::Arc;

use lakewright_actors::packs::tables::EntityPlan;
use lakewright_api::admin as pb;
use lakewright_catalog::command::TableSpec;
use lakewright_marts::diff::{DefinitionChange, Outcome, definitions};
use lakewright_marts::{Candidate, Proposal, check};
use lakewright_proto::{Error, TenantId, boxed};
use lakewright_query::LoadedPack;
use lakewright_server::auth::Action;
use lakewright_storage::pack::SETTINGS;
use tonic::Request;

use super::PackHandler;

/// A version that a caller asks about.
pub(super) struct Requested {
    /// Its hash, as it is or would be stored.
    pub hash: String,
    /// What pinning it would pin, with the tenant's rates and settings.
    pub pack: Arc<LoadedPack>,
    /// The settings that keep a value which its files lack.
    pub notices: Vec<String>,
}

impl PackHandler {
    pub(crate) async fn plan_pack(
        &self,
        request: Request<pb::PlanPackRequest>,
    ) -> Result<pb::PlanPackResponse, Error> {
        let caller = self.base.caller(&request, &request.get_ref().tenant, Action::ManagePacks)?;
        let r = request.into_inner();
        let tenant = caller.tenant.id;
        let Requested { pack, notices, .. } = self.requested(tenant, &r.pack, r.files)?;
        if Box::pin(self.restored_views(tenant, &pack)).await?.is_some() {
            let notice = "Pinning this version replaces all views of the tenant.".to_owned();
            return Ok(pb::PlanPackResponse { notices: vec![notice], ..Default::default() });
        }
        let candidate = Candidate::new(self.base.services(), tenant, &pack)?;
        let proposal = Proposal::of(tenant, &candidate);
        let mut planned = self.review(&proposal, &candidate).await?;
        planned.plan.extend(self.policy_conflicts(&proposal).await?);
        planned.plan.extend(self.type_conflicts(&proposal).await?);
        planned.notices.extend(notices);
        planned.definitions = self.definition_changes(&proposal).await?;
        let pinned = self.pinned_version(tenant, pack.pack.name())?;
        planned.pinned = pinned.map(|old| old.pack.hash().to_owned()).unwrap_or_default();
        Ok(planned)
    }

    pub(crate) fn pinned_version(
        &self,
        tenant: TenantId,
        name: &str,
    ) -> Result<Option<Arc<LoadedPack>>, Error> {
        Ok(self
            .base
            .engine()
            .packs(tenant)?
            .iter()
            .find(|loaded| loaded.pack.name() == name)
            .cloned())
    }

    /// Resolves the supplied files, or the named version if there are none, as a pin would.
    pub(super) fn requested(
        &self,
        tenant: TenantId,
        name: &str,
        mut files: Vec<pb::PackFile>,
    ) -> Result<Requested, Error> {
        let stored = files.is_empty().then(|| self.pack(tenant, name)).transpose()?;
        for file in stored.iter().flat_map(|record| &record.files) {
            files.push(pb::PackFile { path: file.path.clone(), content: file.content.clone() });
        }
        let has_settings = files.iter().any(|file| file.path == SETTINGS);
        let pack = self.pack_or_files(tenant, name, files)?;
        let mut notices = Vec::new();
        for [name, value, default] in pack.pack.settings().list() {
            if !has_settings && value != default {
                notices.push(format!(
                    "setting {name} was set to {value:?} by hand, and keeps that value instead of \
                     the pack's {default:?}"
                ));
            }
        }
        let hash = stored.map_or_else(|| pack.pack.hash().to_owned(), |record| record.hash);
        Ok(Requested { hash, pack, notices })
    }

    /// Returns the table specifications and the migration plan of a pack that changes alone.
    #[boxed]
    pub(super) async fn plan(
        &self,
        tenant: TenantId,
        pack: &Arc<LoadedPack>,
    ) -> Result<(Vec<TableSpec>, pb::PlanPackResponse), Error> {
        let candidate = Candidate::new(self.base.services(), tenant, pack)?;
        let proposal = Proposal::of(tenant, &candidate);
        let mut planned = self.review(&proposal, &candidate).await?;
        planned.plan.extend(self.policy_conflicts(&proposal).await?);
        planned.plan.extend(self.type_conflicts(&proposal).await?);
        Ok((candidate.tables.clone(), planned))
    }

    /// Returns a refusal for each mart whose table could not take its new column types.
    async fn type_conflicts(&self, proposal: &Proposal) -> Result<Vec<pb::PackPlanEntry>, Error> {
        let marts = check::unstorable_marts(self.base.engine(), proposal).await?.into_iter();
        Ok(marts.map(|(name, e)| refusal(format!("mart {name}"), e.message)).collect())
    }

    /// Plans one pack of a proposal. The plan lists a mart, metric or view only if it would fail.
    #[boxed]
    pub(crate) async fn review(
        &self,
        proposal: &Proposal,
        candidate: &Candidate,
    ) -> Result<pb::PlanPackResponse, Error> {
        let tenant = proposal.tenant;
        let pack = &candidate.pack;
        let mut plan: Vec<_> = candidate.entities.iter().map(entry).collect();
        let checked = check::check(self.base.engine(), proposal, pack).await?;
        plan.extend(checked.refused.into_iter().map(|(what, why)| refusal(what, why.message)));
        plan.extend(self.view_conflicts(proposal, pack).await?);
        let masks = self.base.engine().session(tenant, None)?.kept_masks(&pack.pack)?;
        let of_tables = candidate.entities.iter().flat_map(|plan| plan.notices.clone()).collect();
        let text_keys = self.text_key_warnings(tenant, &pack.pack)?;
        let notices = [of_tables, checked.notices, masks, text_keys].concat();
        Ok(pb::PlanPackResponse { plan, notices, ..Default::default() })
    }

    /// Returns the definitions that a proposal changes, and the marts that are then rebuilt.
    #[boxed]
    pub(crate) async fn definition_changes(
        &self,
        proposal: &Proposal,
    ) -> Result<Vec<pb::DefinitionChange>, Error> {
        Ok(definitions(self.base.engine(), proposal).await?.into_iter().map(definition).collect())
    }
}

fn definition(change: DefinitionChange) -> pb::DefinitionChange {
    let action = match change.outcome {
        Outcome::Create => "create",
        Outcome::Change => "change",
        Outcome::Rebuild | Outcome::Follow => "rebuild",
        Outcome::Remove => "remove",
    };
    pb::DefinitionChange {
        kind: change.kind.to_owned(),
        name: change.name,
        action: action.to_owned(),
        reason: change.reason,
        indirect: change.outcome == Outcome::Follow,
    }
}

pub(super) fn refusal(entity: String, reason: String) -> pb::PackPlanEntry {
    let action = pb::PackPlanAction::Refused.into();
    pb::PackPlanEntry { entity, action, reason, ..Default::default() }
}

pub(crate) fn entry(plan: &EntityPlan) -> pb::PackPlanEntry {
    let refused = plan.refused();
    let change = plan.change.clone().unwrap_or_default();
    let mut entry = pb::PackPlanEntry {
        entity: plan.entity.clone(),
        rules: change.rules.clone(),
        rows: plan.rows,
        ..Default::default()
    };
    if plan.rebuild.is_some() && refused.is_empty() {
        entry.records = plan.history.records;
        entry.bytes = plan.history.bytes;
    }
    let Some(evolution) = plan.evolution.clone() else {
        entry.action = pb::PackPlanAction::Create as i32;
        entry.reason =
            plan.rebuild.as_ref().map(|_| "filled from Bronze".to_owned()).unwrap_or_default();
        return entry;
    };
    entry.left = evolution.left;
    entry.action = match (refused.is_empty(), &plan.rebuild, evolution.added.is_empty()) {
        (false, ..) => pb::PackPlanAction::Refused,
        // New columns are backfilled for existing rows.
        (true, Some(_), _)
            if !change.added.is_empty()
                && change.changed.is_empty()
                && change.other.is_empty()
                && change.rules.is_empty()
                && evolution.widened.is_empty() =>
        {
            pb::PackPlanAction::AddColumns
        }
        (true, Some(_), _) => pb::PackPlanAction::Rebuild,
        (true, None, false) => pb::PackPlanAction::AddColumns,
        (true, None, true) if plan.lookups_changed => pb::PackPlanAction::LookUp,
        // Columns removed from the pack remain in the table.
        (true, None, true) => pb::PackPlanAction::Nothing,
    } as i32;
    entry.reason = if refused.is_empty() {
        plan.rebuild.clone().unwrap_or_else(|| plan.notices.join("; "))
    } else {
        refused.join("; ")
    };
    entry.columns = evolution.added;
    entry
}
