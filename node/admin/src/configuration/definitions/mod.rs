//! Exports, plans and commits the definitions of a tenant: its packs, which hold marts and metrics,
//! and its views, SQL tables, sequences and schemas.
//!
//! They are checked in the state that they will all have, and commit in one command, so a mart and
//! the views that read it can change together.

mod entered;
mod needs;
mod pack_files;
mod packs;
mod tables;
mod views;

use std::collections::BTreeSet;
use std::sync::Arc;

use lakewright_api::admin as pb;
use lakewright_catalog::Read as _;
use lakewright_catalog::command::Command;
use lakewright_catalog::keyspace::Tenants;
use lakewright_catalog::records::{AccessRules, SqlName, policy_title};
use lakewright_marts::{Proposal, check};
use lakewright_proto::{Error, boxed, invalid};
use lakewright_query::tables::{Draft, TableChanges, TableDeclarations};
use lakewright_query::views::{Declarations, ViewChange, Views};
use lakewright_query::{LoadedPack, QuerySession};
use lakewright_server::auth::Action;

pub(super) use self::pack_files::pack_place;
use self::packs::PackStep;
use super::change::{AccessChange, Change, Context};
use super::files::Files;
use crate::data::alter::saved_items;

const PACK: &str = "pack";

/// The checked changes to packs, views and tables.
pub(super) struct Planned {
    pub proposal: Proposal,
    /// Their commands without any rows, for a rehearsal.
    pub outline: Vec<Command>,
    packs: Vec<PackStep>,
    relations: Relations,
    vector_indexes: Vec<String>,
}

/// The checked changes to views, tables, sequences and schemas.
#[derive(Default)]
struct Relations {
    changes: Vec<Change>,
    /// The statements on tables and sequences.
    draft: Draft,
    /// Their result with the declared views.
    checked: Option<ViewChange>,
}

#[boxed]
pub(super) async fn export(cx: Context<'_>, files: &mut Files) -> Result<(), Error> {
    cx.permit(Action::ReadPacks)?;
    packs::export(cx, files)?;
    tables::export(cx, files)?;
    views::export(cx, files).await
}

/// Takes the files of packs, views and tables, and checks them. It changes nothing.
#[boxed]
pub(super) async fn plan(cx: Context<'_>, files: &mut Files) -> Result<Planned, Error> {
    let folders = pack_files::take(files)?;
    let views = views::take(files)?;
    let tables = tables::take(files)?;
    let declared = views.views.len() + views.schemas.len() + tables.tables.len();
    if cx.prunes || declared + tables.sequences.len() + folders.len() > 0 {
        cx.permit(Action::ReadPacks)?;
    }
    let old = cx.handler.base.views(cx.id())?;
    if cx.prunes {
        let is_declared =
            |key: &str| views.views.contains_key(key) || tables.tables.contains_key(key);
        needs::spare_inputs(cx, &old, is_declared)?;
    }
    let mut packs = packs::plan(cx, folders)?;
    let mut proposal = Proposal { tenant: cx.id(), packs: Vec::new(), views: None };
    for step in &packs {
        proposal.packs.extend(step.candidates(cx)?);
    }
    let relations = plan_relations(cx, &mut proposal, &old, views, tables).await?;
    let mut pinned = cx.handler.base.engine().packs(cx.id())?;
    if !packs.is_empty() {
        review(cx, &proposal, &mut packs).await?;
        pinned = proposal.session(cx.handler.base.engine())?.packs()?;
        packs::require_distinct_tables(&pinned, &packs)?;
        review_saved_items(cx, &pinned, &mut packs)?;
    }
    let indexes = pinned.iter().flat_map(|loaded| loaded.pack.search());
    let vector_indexes =
        indexes.filter(|index| index.model.is_some()).map(|index| index.name.clone()).collect();
    let mut outline = Vec::from_iter(packs.iter().flat_map(|step| step.commands(cx)));
    if let Some(change) = &relations.checked {
        outline.push(
            cx.handler.base.writes().outline_declared(cx.id(), &relations.draft, change).await?,
        );
    }
    Ok(Planned { proposal, outline, packs, relations, vector_indexes })
}

/// Adds the views and tables to a proposal that has its packs.
#[boxed]
async fn plan_relations(
    cx: Context<'_>,
    proposal: &mut Proposal,
    old: &Views,
    mut views: Declarations,
    tables: TableDeclarations,
) -> Result<Relations, Error> {
    let mut schemas = views.schemas.clone();
    schemas.extend(views.views.values().filter_map(|view| view.schema.clone()));
    schemas.extend(tables.tables.values().filter_map(|table| table.schema.clone()));
    cx.declare(views::SCHEMA, Action::ManagePacks, &schemas);
    let table_keys = Vec::from_iter(tables.tables.keys().cloned());
    let TableChanges { draft, statements } = tables::plan(cx, old, tables).await?;
    views::prune(cx, old, &schemas, &mut views);
    let has_new_packs = !proposal.packs.is_empty();
    views.has_new_inputs = has_new_packs || !draft.is_empty();

    let named = views.views.len() + views.schemas.len();
    let is_needed = named + views.dropped.len() + views.dropped_schemas.len() > 0
        || !draft.is_empty()
        || has_new_packs && !old.all.is_empty();
    let mut relations = Relations { draft, ..Relations::default() };
    if is_needed {
        let draft = &relations.draft;
        let with_tables = if draft.is_empty() { old.clone() } else { draft.apply(old)? };
        relations.checked = views::plan(cx, proposal, (old, with_tables), &views).await?;
    }
    if let Some(change) = &mut relations.checked {
        relations.changes = tables::changes([old, &change.views], &statements)?;
        relations.changes.extend(views::changes(old, &change.views)?);
        // The builds could not read the new packs, nor tables that are still rebuilding.
        if has_new_packs {
            change.later_builds = std::mem::take(&mut change.builds);
        }
    }
    let new = relations.checked.as_ref().map_or(old, |change| &change.views);
    let owned = |key: &String| (key.clone(), new.all.get(key).map(|relation| relation.owner));
    cx.declare_owned(views::VIEW, Action::ManagePacks, views.views.keys().map(owned).collect());
    cx.declare_owned(tables::TABLE, Action::ManagePacks, table_keys.iter().map(owned).collect());
    if relations.changes.is_empty() && !has_new_packs {
        proposal.views = None;
        return Ok(Relations::default());
    }
    Ok(relations)
}

/// Fails unless the changed packs work with everything else.
#[boxed]
async fn review(cx: Context<'_>, proposal: &Proposal, packs: &mut [PackStep]) -> Result<(), Error> {
    let mut refused = Vec::new();
    for PackStep { candidate, change, .. } in packs.iter_mut() {
        let pb::PlanPackResponse { plan, mut notices, .. } =
            cx.handler.packs.review(proposal, candidate).await?;
        let name = candidate.pack.pack.name();
        let refusals = plan.iter().filter(|entry| entry.action() == pb::PackPlanAction::Refused);
        refused.extend(
            refusals.map(|entry| format!("pack {name}: {}: {}", entry.entity, entry.reason)),
        );
        // The files can also change masks, so the access rules report those that stay.
        let of_masks =
            cx.handler.base.engine().session(cx.id(), None)?.kept_masks(&candidate.pack.pack)?;
        notices.retain(|notice| !of_masks.contains(notice));
        change.notes.extend(notices);
    }
    let unstorable = check::unstorable_marts(cx.handler.base.engine(), proposal).await?;
    refused.extend(unstorable.into_iter().map(|(_, e)| e.message));
    require_none(refused)?;
    for step in packs.iter() {
        step.require_fit(cx).await?;
    }
    Ok(())
}

/// Fails if a report of the packs that will be `pinned` keeps a name that is given up. The items of
/// users are only counted: no files may declare them, and a plan is printed in the log of a CI job.
fn review_saved_items(
    cx: Context<'_>,
    pinned: &[Arc<LoadedPack>],
    packs: &mut [PackStep],
) -> Result<(), Error> {
    let view = cx.handler.base.services().catalog.view();
    let mut refused = Vec::new();
    for PackStep { candidate, change, .. } in packs {
        for rename in candidate.entities.iter().filter_map(|plan| plan.rename.as_ref()) {
            let old = SqlName::table("silver", &view.table(rename.table)?.name);
            let new = SqlName::table("silver", &rename.name);
            let columns = |table: &SqlName| {
                Vec::from_iter(rename.columns.iter().map(|(column, _)| table.column(column)))
            };
            let former = if old == new { columns(&old) } else { vec![old] };
            // A report may have the new name of the table, and still the old one of a column.
            let mixed = columns(&new).into_iter().filter(|name| !former.contains(name));
            for name in former.iter().cloned().chain(mixed) {
                let reports = saved_items::in_packs(pinned, &name);
                refused.extend(reports.iter().map(|title| format!("{title}: {name} is renamed")));
            }
            for name in &former {
                let count = saved_items::of_users(&view, cx.caller, name)?.len();
                change.notes.extend((count > 0).then(|| {
                    format!("saved items that name {name} fail until they are changed: {count}")
                }));
            }
        }
    }
    require_none(refused)
}

fn require_none(refused: Vec<String>) -> Result<(), Error> {
    match refused.is_empty() {
        true => Ok(()),
        false => {
            Err(invalid(format!("the definitions cannot be used:\n- {}", refused.join("\n- "))))
        }
    }
}

impl Planned {
    pub fn changes(&self) -> Vec<Change> {
        self.packs.iter().map(|step| &step.change).chain(&self.relations.changes).cloned().collect()
    }

    /// Opens an unrestricted session of the tenant as it will be, without rows.
    pub fn session(&self, cx: Context<'_>) -> Result<QuerySession, Error> {
        match self.proposal.is_empty() {
            true => cx.handler.base.view_session(self.proposal.tenant),
            false => self.proposal.session(cx.handler.base.engine())?.without_restrictions(),
        }
    }

    /// Returns the search indexes that will have a model.
    pub fn vector_indexes(&self) -> Vec<String> {
        self.vector_indexes.clone()
    }

    /// Fails if the changes would break a policy that stays as it is.
    #[boxed]
    pub async fn check_policies(
        &self,
        cx: Context<'_>,
        access: &AccessChange,
    ) -> Result<(), Error> {
        if self.proposal.is_empty() {
            return Ok(());
        }
        let mut kept = Vec::new();
        for (table, security) in &access.new.row_security {
            for (name, policy) in &security.policies {
                let old = access
                    .old
                    .row_security
                    .get(table)
                    .and_then(|security| security.policies.get(name));
                if old.is_some_and(|old| old.condition == policy.condition) {
                    kept.push(policy_title(table, name));
                }
            }
        }
        let mut broken = cx.handler.packs.policy_conflicts(&self.proposal).await?;
        broken.retain(|entry| kept.contains(&entry.entity));
        let mut refused = Vec::from_iter(
            broken.iter().map(|conflict| format!("{}: {}", conflict.entity, conflict.reason)),
        );
        refused.extend(self.broken_by_renames(cx, &access.new).await?);
        require_none(refused)
    }

    /// Describes the policies that follow a renamed table, and do not work on it.
    #[boxed]
    async fn broken_by_renames(
        &self,
        cx: Context<'_>,
        rules: &AccessRules,
    ) -> Result<Vec<String>, Error> {
        let plans = self.proposal.packs.iter().flat_map(|candidate| &candidate.entities);
        let renames = plans.filter_map(|plan| plan.rename.as_ref());
        let renamed = Vec::from_iter(renames.map(|rename| format!("silver.{}", rename.name)));
        let mut rules = rules.clone();
        rules.row_security.retain(|table, _| renamed.contains(table));
        if rules.row_security.is_empty() {
            return Ok(Vec::new());
        }
        let session = self.session(cx)?.with_stored_rules(rules);
        let broken = session.review_policies().await?.broken;
        Ok(broken.iter().map(|policy| format!("{}: {}", policy.title, policy.cause)).collect())
    }

    /// Rehearses the commands, and returns the access rules as they follow the new definitions.
    pub fn followed_rules(&self, cx: Context<'_>) -> Result<AccessRules, Error> {
        let commands = self.outline.iter().map(|command| ("the definitions", command));
        cx.handler
            .base
            .services()
            .catalog
            .store()
            .rehearse(&cx.caller.tenant, &Vec::from_iter(commands))
    }

    /// Writes the rows of tables and views, and returns the commands that make all the changes.
    #[boxed]
    pub async fn prepare(&self, cx: Context<'_>) -> Result<Vec<Command>, Error> {
        let mut commands = Vec::from_iter(self.packs.iter().flat_map(|step| step.commands(cx)));
        let Relations { changes, draft, checked: Some(change) } = &self.relations else {
            return Ok(commands);
        };
        let names = BTreeSet::from_iter(changes.iter().map(|change| change.name.clone()));
        let action = match names.is_empty() {
            true => "update views".to_owned(),
            false => format!("apply configuration to {}", Views::list(&names)),
        };
        let prepared =
            cx.handler.base.writes().prepare_declared(cx.id(), draft, change, action).await;
        commands.push(prepared.map_err(|mut e| {
            // The error of a build can have the values of rows in any form.
            if !cx.caller.can(Action::QueryData) {
                cx.caller.withhold(&mut e.message);
                e.message = format!("the changed views and tables cannot be built: {}", e.message);
            }
            e
        })?);
        Ok(commands)
    }

    /// Fails if the rows prevent the build of a materialized view that commits with its definition.
    #[boxed]
    pub async fn try_builds(&self, cx: Context<'_>) -> Result<(), Error> {
        // A tenant that a fleet has yet to create has no rows.
        let exists = cx.handler.base.services().catalog.view().get::<Tenants>(&cx.id())?.is_some();
        if exists && self.relations.checked.as_ref().is_some_and(|views| !views.builds.is_empty()) {
            self.prepare(cx).await?;
        }
        Ok(())
    }

    /// Proposes the command that has those of [`Self::prepare`].
    #[boxed]
    pub async fn commit(&self, cx: Context<'_>, command: Command) -> Result<(), Error> {
        cx.handler.base.propose(&cx.caller.principal, "", command).await.map(drop)
    }

    /// Updates what depends on the committed definitions. Background jobs repeat what fails.
    #[boxed]
    pub async fn finish(&self, cx: Context<'_>) {
        for step in &self.packs {
            cx.handler.packs.after_pin(cx.id(), &step.candidate.pack).await;
        }
        if let Some(change) = &self.relations.checked {
            cx.handler.base.writes().build_declared(cx.id(), change).await;
        }
    }
}
