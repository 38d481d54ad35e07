//! Applies by a table's rule the files that were held for lack of one.

use std::sync::Arc;

use lakewright_catalog::Read as _;
use lakewright_catalog::command::OperationStep;
use lakewright_catalog::records::{
    Delivery, Operation, OperationKind, Question, RecordSet, Rule, Slice, Table,
};
use lakewright_connector::delivery::exports::held_exports;
use lakewright_connector::delivery::names::without_number;
use lakewright_connector::delivery::{Delivered, Ledger, Policy, unordered_held};
use lakewright_proto::{Error, RunId, Step, TenantId, boxed};

use super::{Transaction, Undo, conflict, deliveries, slices};
use crate::services::Services;
use crate::supervision::shard::intake::{policy_of, whole_ledger};

/// Applies a table's held files by its confirmed rule, in order. Each takes one transaction, so a
/// later call continues after an interruption.
#[boxed]
pub async fn settle(
    services: &Arc<Services>,
    principal: &str,
    tenant: TenantId,
    table: &str,
) -> Result<(), Error> {
    let mut last = None;
    loop {
        let kind = OperationKind::Undo;
        let tx =
            Transaction::begin(services, principal, tenant, table, kind, String::new()).await?;
        let record = tx.state()?.0;
        if last.is_none() {
            Box::pin(hold_unordered(services, principal, &record)).await?;
        }
        let Some((held_file, replaced)) = Box::pin(next_held(services, &record)).await? else {
            return tx.finish().await;
        };
        if last.replace(held_file.id()) == Some(held_file.id()) {
            return Err(conflict(format!(
                "{} is still being read; try again",
                held_file.file.name
            )));
        }
        let planned = match replaced {
            Some(records) => Box::pin(Undo::release(tx, held_file, records)).await?,
            None => Box::pin(Undo::skip(tx, held_file)).await?,
        };
        planned.apply().await?;
    }
}

/// Asks about each held file whose place in the order is unknown, which the rule does not answer.
async fn hold_unordered(services: &Services, principal: &str, table: &Table) -> Result<(), Error> {
    let Some(policy) = policy_of(services, table)?.filter(|policy| policy.is_confirmed) else {
        return Ok(());
    };
    let ledger = whole_ledger(services, table).await?;
    for (file, question) in unordered_held(&policy, &ledger) {
        let held_file = delivery(services, table, file)?;
        let question = Question { file: held_file.file.name.clone(), ..question };
        let target = (table.tenant_id, table.name.as_str(), held_file.id());
        services.propose_step(principal, target, OperationStep::Hold(Some(question))).await?;
    }
    Ok(())
}

fn union<'a>(files: impl Iterator<Item = &'a Delivered>) -> RecordSet {
    files.fold(RecordSet::default(), |all, file| all.with(&file.records))
}

fn run_of(file: &Delivered) -> Option<RunId> {
    file.ids.map(|(_, run)| run)
}

fn delivery(services: &Services, table: &Table, file: &Delivered) -> Result<Delivery, Error> {
    let stored = file.ids.map(|(id, _)| deliveries::find(&services.catalog.view(), table, id));
    stored.transpose()?.flatten().ok_or_else(|| conflict(format!("{} is unknown", file.name)))
}

/// Returns the first held delivery that the rule decides, with the records that it replaces. It has
/// none if it is outdated.
async fn next_held(
    services: &Services,
    table: &Table,
) -> Result<Option<(Delivery, Option<RecordSet>)>, Error> {
    let Some(Policy { rule, is_confirmed, .. }) = policy_of(services, table)? else {
        return Ok(None);
    };
    let ledger = whole_ledger(services, table).await?;
    let is_due = |file: &&Delivered| {
        is_confirmed && file.awaits_rule()
            || file.question.as_ref().is_some_and(Question::is_settled)
    };
    let Some(file) = ledger.all().iter().find(is_due) else { return Ok(None) };
    let held_file = delivery(services, table, file)?;
    let replaced = match (rule, &file.question) {
        _ if file.is_replaced => None,
        (_, Some(asked)) if asked.is_settled() => Some(asked.corrects.clone()),
        (Rule::Append | Rule::Merge | Rule::Replace(Slice::Manifest), _) => {
            Some(RecordSet::default())
        }
        (Rule::Replace(slice), _) => {
            Box::pin(slice_of(services, table, &ledger, slice, file)).await?
        }
    };
    Ok(Some((held_file, replaced)))
}

/// Refuses to redo a skipped file if that would add its records to those that they may repeat.
pub(super) fn refuse_skipped(
    services: &Services,
    table: &Table,
    file: &Delivery,
    logged: &Operation,
) -> Result<(), Error> {
    let Some(policy) = policy_of(services, table)? else { return Ok(()) };
    let may_double =
        matches!(policy.rule, Rule::Replace(_)) || !policy.is_keyed && !policy.is_confirmed;
    // The log does not distinguish a skip from the first undo of another file in the same run.
    let is_first_decision = logged.number == logged.reversed;
    if !may_double || !is_first_decision {
        return Ok(());
    }
    let view = services.catalog.view();
    let may_have_held = view.run(table.tenant_id, file.run)?.is_none_or(|run| run.has_held);
    if !may_have_held || !deliveries::left_out(&view, table)?.contains(file) {
        return Ok(());
    }
    let name = without_number(&file.file.name);
    let error = conflict(format!("{name} was left out, and a redo could count its rows twice"));
    Err(error
        .advise("; decide what it means with `{} apply --file`", [Step::Resolve.on(&table.name)]))
}

/// Returns the records that a skipped file replaces by the table's current rule.
pub(super) async fn replaced_by_skipped(
    services: &Services,
    table: &Table,
    skipped: &Delivery,
) -> Result<RecordSet, Error> {
    let slice = match table.rule() {
        Some(Rule::Replace(slice)) if slice != Slice::Manifest => slice,
        _ => return Ok(RecordSet::default()),
    };
    let name = without_number(&skipped.file.name);
    let ledger = whole_ledger(services, table).await?;
    let file = ledger.all().iter().find(|file| file.ids == Some((skipped.id(), skipped.run)));
    let file = file.ok_or_else(|| conflict(format!("the table no longer remembers {name}")))?;
    let replaced = match file.is_replaced {
        true => None,
        false => Box::pin(slice_of(services, table, &ledger, slice, file)).await?,
    };
    // The rule would have let a later version replace it.
    let mut later = ledger.files().filter(|other| other.arrived > file.arrived);
    let is_outdated = later.any(|other| slice == Slice::Table || other.has_path(&file.path));
    replaced
        .filter(|_| !is_outdated)
        .ok_or_else(|| conflict(format!("a later file has taken the place of {name}")))
}

/// Returns the records that a held file replaces together with the other parts of its export.
async fn slice_of(
    services: &Services,
    table: &Table,
    ledger: &Ledger,
    slice: Slice,
    file: &Delivered,
) -> Result<Option<RecordSet>, Error> {
    let arrived = ledger.all().iter().filter(|old| run_of(old) == run_of(file));
    let arrived = Vec::from_iter(arrived.filter(|old| !old.is_withdrawn || old.awaits_rule()));
    let is_file = |old: &&Delivered| old.ids == file.ids;
    let parts = held_exports(slice, &arrived).into_iter().find(|parts| parts.iter().any(is_file));
    let parts = parts.unwrap_or_else(|| vec![file]);
    let export_records = union(parts.iter().copied());
    let first = delivery(services, table, parts[0])?;
    let before = deliveries::earlier(&services.catalog.view(), table, &first)?;
    let earlier = ledger.all().iter().take_while(|old| !is_file(old));
    let versions = union(earlier.filter(|old| old.has_path(&file.path)));
    let questions = || parts.iter().filter_map(|part| part.question.as_ref());
    let replaced = match slice {
        Slice::Table => {
            let is_later =
                |old: &&Delivered| export_records.without(&old.records) == export_records;
            let mut later = ledger.later(&file.path).into_iter().filter(is_later);
            let mut next = ledger.all().iter().skip_while(|old| !is_file(old)).filter(is_later);
            let is_outdated = later.any(|old| !old.is_withdrawn && old.arrived < file.arrived)
                || next.any(|old| old.awaits_rule() && ledger.later(&old.path).is_empty());
            return Ok((!is_outdated).then(|| before.without(&export_records)));
        }
        Slice::Column(_) => {
            // The parts that are already applied have the same values.
            let applied = union(parts.iter().copied().filter(|part| !part.is_withdrawn));
            let all =
                slices::replaced_by_held(services, table, slice, file, export_records).await?;
            return Ok(Some(all.without(&applied)));
        }
        // Only Bronze has the records of the files that have left the ledger.
        Slice::Folder
            if questions().all(|asked| asked.corrects.is_empty() && asked.likely == "folder") =>
        {
            let all =
                slices::replaced_by_held(services, table, slice, file, export_records.clone())
                    .await?;
            all.without(&all.without(&before))
        }
        Slice::Folder => questions().fold(versions, |all, asked| all.with(&asked.corrects)),
        Slice::File | Slice::Manifest => versions,
    };
    Ok(Some(replaced.without(&export_records)))
}
