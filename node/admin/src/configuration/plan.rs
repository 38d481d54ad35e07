//! Checks all files against the tenant, and then makes the changes in a safe order.
//!
//! To **rehearse** commands is to check that the catalog would accept them, without committing
//! them.
//!
//! The catalog's limits are checked by rehearsing the commands. Definitions and access rules
//! commit in one command, so a reader has both of the same version.

use lakewright_api::admin as pb;
use lakewright_catalog::command::{Command, Configure, Envelope, GrantCommand};
use lakewright_catalog::encode_command;
use lakewright_proto::{Error, ErrorCode, boxed};
use lakewright_raft::proposer::MAX_COMMAND_BYTES;
use lakewright_storage::crash;
use prost::Message as _;
use sha2::{Digest as _, Sha256};

use super::change::{Change, Context, Phase, Step, Steps};
use super::definitions;
use super::files::{Files, within};
use super::kinds::{
    access, connectors, mail, provider, questions, retention, schedules, settings, sinks, users,
    webhooks,
};

/// Returns the tenant's configuration.
#[boxed]
pub(super) async fn export(cx: Context<'_>) -> Result<Files, Error> {
    let mut files = Files::default();
    settings::export(cx, &mut files)?;
    users::export(cx, &mut files)?;
    provider::export(cx, &mut files)?;
    access::export(cx, &mut files)?;
    connectors::export(cx, &mut files)?;
    schedules::export(cx, &mut files)?;
    webhooks::export(cx, &mut files)?;
    mail::export(cx, &mut files)?;
    sinks::export(cx, &mut files)?;
    questions::export(cx, &mut files)?;
    retention::export(cx, &mut files)?;
    Box::pin(definitions::export(cx, &mut files)).await?;
    Ok(files)
}

/// Valid changes, none of which has been made.
pub(super) struct Plan<'a> {
    pub definitions: definitions::Planned,
    pub access: access::Planned,
    pub steps: Steps<'a>,
}

/// Validates the files, and finds the changes.
pub(super) async fn plan(cx: Context<'_>, mut files: Files) -> Result<Plan<'_>, Error> {
    let files = &mut files;
    let mut steps = Steps::default();
    settings::plan(cx, files, &mut steps)?;
    let users = users::plan(cx, files, &mut steps)?;
    let definitions = Box::pin(definitions::plan(cx, files)).await?;
    let access = Box::pin(access::plan(cx, files, &definitions, users.clone())).await?;
    Box::pin(definitions.check_policies(cx, &access.change)).await?;
    steps.warnings.extend(access.warnings.iter().cloned());
    Box::pin(provider::plan(cx, files, &mut steps)).await?;
    let connectors = Box::pin(connectors::plan(cx, files, &mut steps)).await?;
    schedules::plan(cx, files, &connectors, &mut steps)?;
    let destinations = webhooks::plan(cx, files, &mut steps)?;
    mail::plan(cx, files, &mut steps)?;
    Box::pin(sinks::plan(cx, files, &definitions.vector_indexes(), &mut steps)).await?;
    Box::pin(questions::plan(cx, files, &definitions, &destinations, &mut steps)).await?;
    Box::pin(retention::plan(cx, files, &mut steps)).await?;
    cx.ownership.declare_places(files.require_taken()?.iter().cloned());
    steps.all.sort_by_key(|step| step.phase);
    steps.warnings.extend(cx.ownership.warnings());
    rehearse(cx, &steps.all)?;
    if let Some(command) = switch(cx, definitions.outline.clone(), &access) {
        require_proposable(cx, command)?;
    }
    Ok(Plan { definitions, access, steps })
}

/// Fails if the catalog would reject one of the steps.
fn rehearse(cx: Context<'_>, steps: &[Step<'_>]) -> Result<(), Error> {
    let mut titled = Vec::new();
    for step in steps {
        for command in &step.commands {
            let title = step.change.as_ref().map_or_else(|| command.to_string(), Change::title);
            titled.push((title, command));
        }
    }
    let commands = Vec::from_iter(titled.iter().map(|(title, command)| (title.as_str(), *command)));
    if !commands.is_empty() {
        cx.handler.base.services().catalog.store().rehearse(&cx.caller.tenant, &commands)?;
    }
    Ok(())
}

/// Returns the one command that changes the definitions and the access rules, if either change.
fn switch(cx: Context<'_>, steps: Vec<Command>, access: &access::Planned) -> Option<Command> {
    let action = access.stored.as_ref().map(|change| change.action.clone()).unwrap_or_default();
    let rules = access.stored.as_ref().map(|change| change.rules.clone());
    if steps.is_empty() {
        // Unlike `Configure`, this withdraws access even while the lake is unavailable.
        return Some(Command::Grants(cx.id(), GrantCommand::Replace { rules: rules?, action }));
    }
    Some(Command::Configure(Box::new(Configure { tenant: cx.id(), steps, rules, action })))
}

fn require_proposable(cx: Context<'_>, command: Command) -> Result<(), Error> {
    cx.handler.base.services().catalog.require(command.feature())?;
    if encode_command(&Envelope::new("", command))?.len() > MAX_COMMAND_BYTES {
        let message = format!(
            "the changed packs, views and access rules exceed {MAX_COMMAND_BYTES} bytes; apply some \
             of the files first"
        );
        return Err(Error::new(ErrorCode::ResourceExhausted, message));
    }
    Ok(())
}

/// Identifies the changes to one tenant.
pub(super) fn fingerprint(cx: Context<'_>, changes: &[pb::ConfigurationChange]) -> String {
    let mut digest = Sha256::new_with_prefix(cx.id().as_bytes());
    changes.iter().for_each(|change| digest.update(change.encode_length_delimited_to_vec()));
    hex::encode(&digest.finalize()[..16])
}

async fn run(steps: Vec<Step<'_>>, done: &mut Vec<Change>) -> Result<(), Error> {
    for Step { change, run, .. } in steps {
        run.await.map_err(|e| match &change {
            Some(change) => within(&change.title(), e),
            None => e,
        })?;
        done.extend(change);
    }
    Ok(())
}

impl Plan<'_> {
    fn first_steps(&self) -> usize {
        self.steps.all.partition_point(|step| step.phase == Phase::Before)
    }

    /// Returns the changes in the order in which they are made.
    pub(super) fn changes(&self) -> Vec<pb::ConfigurationChange> {
        let (before, after) = self.steps.all.split_at(self.first_steps());
        let of = |steps: &[Step<'_>]| Vec::from_iter(steps.iter().filter_map(|s| s.change.clone()));
        let all = [of(before), self.definitions.changes(), self.access.changes.clone(), of(after)];
        all.iter().flatten().map(Change::message).collect()
    }

    /// Makes the changes, and adds each to `done`. After a failure, a new plan of the same files has
    /// the remaining ones.
    pub(super) async fn apply(self, cx: Context<'_>, done: &mut Vec<Change>) -> Result<(), Error> {
        let first = self.first_steps();
        let Self { definitions, access, steps: Steps { all: mut before, .. } } = self;
        let after = before.split_off(first);
        // Builds can fail on the rows, so they come before any change.
        let commands = definitions.prepare(cx).await?;
        cx.ownership.record(&cx.handler.base, cx.id(), false).await?;
        run(before, done).await?;
        if let Some(command) = switch(cx, commands, &access) {
            if let Some(change) = &access.stored {
                cx.handler.grants.revoke_on_deleted(cx.caller, change).await?;
            }
            crash::point("configuration.switch.before");
            definitions.commit(cx, command).await?;
            crash::point("configuration.switch.after");
            done.extend(definitions.changes().into_iter().chain(access.changes));
            definitions.finish(cx).await;
        }
        run(after, done).await?;
        if cx.prunes {
            cx.ownership.record(&cx.handler.base, cx.id(), true).await?;
        }
        Ok(())
    }
}
