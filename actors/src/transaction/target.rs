//! Chooses the operation or delivery to undo or redo, and checks that nothing depends on it.

use lakewright_catalog::keyspace::Connectors;
use lakewright_catalog::records::{
    Delivery, Operation, OperationKind as Kind, OperationState as State, Revision, RunScope, Table,
};
use lakewright_catalog::{Read as _, View};
use lakewright_connector::delivery::names::{without_number, without_tag};
use lakewright_proto::{Error, ErrorCode, RecordAddress, RunId, Step};
use lakewright_storage::pack::Entity;

use super::files::intersects;
use super::history::{find, history};
use super::revision::withdrawn_after;
use super::slices::has_exports;
use super::{conflict, corrections, deliveries};
use crate::services::Services;
use crate::supervision::shard::intake::is_empty_export;

/// The recent operations among which the default is chosen.
const RECENT: usize = 100;

/// What to undo, redo or resolve.
#[derive(Clone, Debug)]
pub enum Target {
    /// The last operation in effect or undone, or the only held delivery.
    Default,
    /// An operation, one of its runs, or a delivery.
    Id(RunId),
    /// The last such delivery of a file.
    File(String),
}

/// Returns the deliveries that a target names, oldest first.
fn named(view: &View<'_>, table: &Table, target: &Target) -> Result<Vec<Delivery>, Error> {
    let mut all = view.deliveries_to(table)?;
    all.retain(|of| !deliveries::is_unfinished(of));
    match target {
        Target::Default => {}
        Target::Id(id) => all.retain(|of| of.id() == *id),
        Target::File(name) => {
            let listed = object_store::path::Path::from(name.as_str()).to_string();
            let ends = [format!("/{name}"), format!("/{listed}")];
            let mut uploads = Vec::new();
            for stream in &table.streams {
                let feeds = view.feeds(table.tenant_id, stream)?.into_iter();
                uploads
                    .extend(feeds.filter(|of| of.connector.reads_uploads()).map(|of| of.shard.id));
            }
            let is_exact = |of: &Delivery| {
                let full = of.file.name.as_str();
                let is_upload = uploads.contains(&of.shard);
                [full, if is_upload { without_tag(full) } else { without_number(full) }]
                    .iter()
                    .any(|listed_name| *listed_name == name.as_str() || *listed_name == listed)
            };
            all.retain(|of| is_exact(of) || ends.iter().any(|end| of.file.name.ends_with(end)));
            if all.iter().any(is_exact) {
                all.retain(is_exact);
            } else if let Some(other) = all.iter().find(|of| of.file.name != all[0].file.name) {
                let first = &all[0].file.name;
                let other = &other.file.name;
                return Err(conflict(format!(
                    "{name} may be {first} or {other}; give its full name"
                )));
            }
        }
    }
    Ok(all)
}

/// Returns the held delivery that a target names.
pub(super) fn held(view: &View<'_>, table: &Table, target: &Target) -> Result<Delivery, Error> {
    let mut all = named(view, table, target)?;
    all.retain(|of| of.question.is_some());
    let name = &table.name;
    let count = all.len();
    all.pop().filter(|_| count == 1).ok_or_else(|| match count {
        0 => Error::new(ErrorCode::NotFound, format!("table {name} has no such held delivery")),
        _ => conflict(format!("{count} deliveries are held")).advise(
            "; list them with `{}`, and select one with --delivery",
            [Step::Resolve.on(name)],
        ),
    })
}

/// Like [`held`], but a name or ID can also be that of a file that was left out.
pub(super) fn unapplied(
    view: &View<'_>,
    table: &Table,
    target: &Target,
) -> Result<Delivery, Error> {
    match held(view, table, target) {
        Err(e) if e.code == ErrorCode::NotFound && !matches!(target, Target::Default) => {
            let left_out = deliveries::left_out(view, table)?;
            named(view, table, target)?.into_iter().rfind(|of| left_out.contains(of)).ok_or(e)
        }
        outcome => outcome,
    }
}

/// Returns the export of a folder's run that has delivered nothing else, and so stands for it.
fn only_export(view: &View<'_>, table: &Table, run: RunId) -> Result<Option<Delivery>, Error> {
    let mut all = named(view, table, &Target::Default)?;
    all.retain(|of| of.run == run);
    let is_loaded = view.operation_run(table.tenant_id, run)?.is_some();
    Ok(all.pop().filter(|last| all.is_empty() && !is_loaded && last.file.export.is_some()))
}

/// Returns the operation that a target names, with the records that an undo or redo changes.
pub(super) fn choose(
    services: &Services,
    table: &Table,
    target: &Target,
    redo: bool,
) -> Result<Operation, Error> {
    let (wanted, verb) = if redo { (State::Undone, "redo") } else { (State::Committed, "undo") };
    let recent = match target {
        Target::Default if !redo => history(services, table, RECENT, false)?,
        _ => Vec::new(),
    };
    let view = services.catalog.view();
    let log = deliveries::Log::read(&view, table)?;
    let (candidates, what) = match target {
        Target::Id(id) => {
            let operation = match deliveries::find(&view, table, *id)? {
                Some(delivery) if deliveries::is_unfinished(&delivery) => None,
                Some(delivery) => Some(log.describe(&delivery)),
                None => match only_export(&view, table, *id)? {
                    Some(export) => Some(log.describe(&export)),
                    None => find(&view, table, *id)?,
                },
            };
            (Vec::from_iter(operation), format!("no operation {id}"))
        }
        Target::File(name) => {
            let all = named(&view, table, target)?;
            let operations = all.iter().rev().map(|of| log.operation_of(of));
            (operations.collect(), format!("no recent delivery of {name}"))
        }
        Target::Default if redo => {
            let mut all = log.operations.clone();
            all.sort_by_key(|of| std::cmp::Reverse(of.reversed));
            (all, "nothing".to_owned())
        }
        Target::Default => (recent, "nothing".to_owned()),
    };
    for mut operation in candidates.into_iter().filter(|of| of.state == wanted) {
        if redo || log.narrow(&mut operation) || matches!(target, Target::Id(_)) {
            // Its columns went with a file that was undone, so a redo must not bring them back.
            if !redo && operation.kind == Kind::Run && operation.pack_before == table.pack {
                operation.pack_after.clone_from(&table.pack);
            }
            return Ok(operation);
        }
    }
    let name = &table.name;
    let error = Error::new(ErrorCode::NotFound, format!("table {name} has {what} to {verb}"));
    Err(error.advise("; see `{}`", [Step::ListOperations.on(name)]))
}

/// Returns a note if undoing a file leaves an earlier version of it, or a repeated load, in effect.
pub(super) fn remainder_note(
    view: &View<'_>,
    table: &Table,
    target: &Target,
    revision: &Revision,
) -> Result<Option<String>, Error> {
    let Target::File(name) = target else { return Ok(None) };
    let withdrawn = withdrawn_after(view, table, revision)?;
    let remains = |of: &Delivery| !of.records().without(&withdrawn).is_empty();
    Ok(named(view, table, target)?.iter().any(remains).then(|| {
        format!("an earlier delivery of {name} remains; repeat the command to undo that too")
    }))
}

/// Fails if later operations depend on whether this one is in effect.
pub(super) fn check_order(
    view: &View<'_>,
    table: &Table,
    entity: &Entity,
    operation: &Operation,
) -> Result<(), Error> {
    let id = operation.id;
    let summary = &operation.summary;
    let operation_records = &operation.records;
    let withdrawn = view.withdrawn_from(table)?;
    for later in view.operations(table.id) {
        let later = later?;
        let covers = operation.kind == Kind::Replace
            || operation_records.without(&later.boundary) != *operation_records;
        if later.is_boundary() && later.number > operation.number && covers {
            return Err(conflict(format!(
                "{} has replaced the rows of {summary}; undo that first",
                later.summary
            )));
        }
        // No records of its own show whether a later export belongs to the same slice.
        let may_follow =
            later.is_boundary() || has_exports(&later) || Delivery::key_of(later.id).is_some();
        let is_later = later.state == State::Committed && later.number > operation.number;
        if is_empty_export(operation) && is_later && may_follow {
            return Err(conflict(format!(
                "{} may have replaced the slice that {summary} emptied; undo that first",
                later.summary
            )));
        }
        let is_sliced = later.state == State::Committed && has_exports(&later);
        if is_sliced
            && later.id != id
            && operation_records.without(&later.boundary) != *operation_records
        {
            return Err(conflict(format!(
                "load {} has replaced the rows of {summary}; undo that first",
                later.summary
            )));
        }
        let is_part = later.id != id && later.runs.iter().any(|run| operation.runs.contains(run));
        if is_part && later.kind == Kind::Load && has_exports(&later) {
            let load = &later.summary;
            let why = format!("load {load} has exports, so it can only be undone as a whole");
            return Err(conflict(why));
        }
        if is_part && later.kind == Kind::Load && !later.replaced.is_empty() {
            return Err(conflict(format!(
                "load {} has withdrawn earlier records, so it can only be undone as a whole",
                later.summary
            )));
        }
        let is_replacing = later.kind == Kind::Run
            && later.state == State::Committed
            && !later.boundary.is_empty();
        if is_replacing
            && later.id != id
            && operation_records.without(&later.boundary.with(&later.records)) != *operation_records
        {
            return Err(conflict(format!(
                "delivery {} has replaced the earlier rows; undo that first",
                later.summary
            )));
        }
    }
    corrections::check_order(view, table, operation)?;
    let delivery = deliveries::find(view, table, id)?;
    let is_export = has_exports(operation) || delivery.iter().any(|of| of.file.export.is_some());
    let corrects = operation.kind != Kind::Replace
        && !is_export
        && !operation.boundary.is_empty()
        && corrections::corrected_by(operation).is_none();
    let is_held = delivery.iter().any(|of| of.question.is_some() && !of.deletes);
    if corrects
        && !is_held
        && operation.state == State::Undone
        && let Some(name) = deliveries::corrected_again(view, table, operation)?
    {
        return Err(conflict(format!("a later version of {name} is in effect; undo that first")));
    }
    let is_redo = operation.state == State::Undone;
    if corrects && (is_redo || operation.replaces_file) {
        for other in view.operations(table.id) {
            let other = other?;
            // An undo would restore the file beside a later version, which has its records too.
            let taken = if is_redo { &other.replaced } else { &other.boundary };
            let is_later = is_redo || other.number.max(other.reversed) > operation.number;
            let is_in_effect = other.state == State::Committed && other.id != id;
            if is_later && is_in_effect && intersects(taken, &operation.replaced) {
                return Err(conflict(format!(
                    "{} has since replaced the same file; undo that first",
                    other.summary
                )));
            }
        }
    }
    if operation.state == State::Committed && delivery.is_some() {
        if operation_records.without(&withdrawn).is_empty() {
            return Err(conflict(format!("the records of {summary} are already withdrawn")));
        }
    } else if operation.state == State::Committed
        && operation_records.without(&withdrawn) != *operation_records
    {
        return Err(conflict(format!(
            "the records of {summary} were already withdrawn through another table"
        )));
    }
    let Some(run) = view.run(table.tenant_id, delivery.as_ref().map_or(id, |of| of.run))? else {
        return Ok(());
    };
    if let Some(of) = &delivery {
        let is_loaded = view.operation_run(table.tenant_id, of.run)?.is_some();
        // Without a key, only a later version of the same file can depend on a delivery.
        let is_separate = of.question.is_some() || entity.is_per_record();
        if is_loaded || is_export || is_held || is_separate && !deliveries::has_successor(view, of)?
        {
            return Ok(());
        }
    } else if !run.is_over() {
        let error = conflict("the run is still reading; wait for it");
        return Err(error.advise(", or run `{}`", [Step::CancelRun.on(id)]));
    }
    let connector =
        view.get::<Connectors>(&(table.tenant_id, run.connector_id))?.filter(|c| c.kind == "files");
    let config =
        connector.and_then(|c| serde_json::from_str::<serde_json::Value>(&c.config_json).ok());
    // A complete listing deletes only the rows that the table had at the time.
    let lists = run.scope == RunScope::Full
        || config.is_some_and(|c| {
            entity.is_per_record()
                || c["row_keys"] == true
                || c["mode"].as_str().is_some_and(|mode| mode != "changes")
        });
    let has_deleted =
        run.ledger.is_empty() || run.ledger.values().any(|of| of.outcomes.deleted > 0);
    let has_deleted = delivery.as_ref().map_or(has_deleted, |of| of.deletes);
    for shard in view.shards(table.tenant_id, run.connector_id, &run.entity)? {
        let Some(range) =
            operation_records.shards().get(&shard.id).and_then(|offsets| offsets.ranges().last())
        else {
            continue;
        };
        if !lists || range.end == shard.next_offset {
            continue;
        }
        let last =
            view.commit_of(RecordAddress { shard: shard.id, offset: shard.next_offset - 1 })?;
        let has_later =
            !withdrawn.exclude(shard.id, &[(range.end, shard.next_offset - range.end)]).is_empty();
        if operation.state == State::Committed && has_deleted && has_later {
            return Err(conflict(format!(
                "later runs rely on the rows that {summary} deleted; undo those first"
            )));
        }
        if operation.state == State::Undone && last.version > Some(operation.reversed) {
            let error = conflict("the source was read again after the run was undone");
            return Err(error.advise("; use `{}` instead", [Step::StartFullRun]));
        }
    }
    Ok(())
}
