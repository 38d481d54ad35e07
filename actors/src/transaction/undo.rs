//! Undoes and redoes the operations of a table.

mod columns;

use std::collections::BTreeMap;
use std::sync::Arc;

use lakewright_catalog::Read as _;
use lakewright_catalog::command::{Command, OperationStep as Step};
use lakewright_catalog::keyspace::Packs;
use lakewright_catalog::records::{
    self, Delivery, Disposition, Effect, Operation, OperationState as State, PackFile, RecordSet,
    Revision, Table,
};
use lakewright_proto::{Error, RecordAddress, boxed, invalid};
use lakewright_storage::pack::Pack;

use super::target::{self, Target, check_order, choose};
use super::{Transaction, Trial, conflict, corrections, deliveries, files, revision, rule, slices};
use crate::packs::alter::rename_table;
use crate::packs::tables::entity_of;
use crate::reprocess::repair::Retry;
use crate::services::Services;
use crate::services::rebuilds::{Correction, Successor};
use crate::supervision::shard::intake::whole_ledger;

/// A planned undo or redo.
pub struct Undo {
    tx: Transaction,
    table: Table,
    revision: Revision,
    /// The catalog version after which records are later than the operation.
    since: u64,
    /// How many of the first notes are about columns.
    column_notes: usize,
    /// The changes to the table's columns, and what else the user should know.
    pub notes: Vec<String>,
    /// Whether it only ends a hold, which changes no row.
    is_skip: bool,
}

/// Returns the log entry of an operation that the transaction `number` reverses.
fn logged(operation: Operation, number: u64) -> Operation {
    // The deliveries of one commit need different places in the log.
    let is_new = Delivery::key_of(operation.id).is_some() && operation.reversed == 0;
    Operation {
        number: if is_new { number } else { operation.number },
        reversed: number,
        ..operation
    }
}

impl Undo {
    /// Plans to undo an operation, by default the last in effect, or to redo one, by default the
    /// last that was undone.
    #[boxed]
    pub async fn plan(tx: Transaction, target: &Target, redo: bool) -> Result<Self, Error> {
        let table = tx.state()?.0;
        let mut operation = choose(&tx.services, &table, target, redo)?;
        let delivery = deliveries::find(&tx.services.catalog.view(), &table, operation.id)?;
        if let Some(file) = delivery.as_ref().filter(|_| redo) {
            rule::refuse_skipped(&tx.services, &table, file, &operation)?;
        }
        let mut outdated = RecordSet::default();
        if let Some(of) = delivery.filter(|_| redo)
            && let Some(slice) = Box::pin(slices::boundary(&tx.services, &table, &of, true)).await?
        {
            operation.boundary = slice.without(&operation.records);
            outdated = slice;
        }
        let mut undo = Box::pin(Self::reverse(tx, operation, redo)).await?;
        undo.revision.release = undo.revision.release.without(&outdated);
        if !redo {
            let view = undo.tx.services.catalog.view();
            undo.notes.extend(target::remainder_note(&view, &undo.table, target, &undo.revision)?);
        }
        Ok(undo)
    }

    /// Plans to apply or skip one held delivery, or to apply one that was left out.
    #[boxed]
    pub async fn resolve(tx: Transaction, target: &Target, answer: &str) -> Result<Self, Error> {
        let table = tx.state()?.0;
        match answer {
            records::Question::APPLY => {
                let file = target::unapplied(&tx.services.catalog.view(), &table, target)?;
                if file.is_pending() {
                    return Box::pin(Self::accept(tx, file)).await;
                }
                let replaced =
                    Box::pin(rule::replaced_by_skipped(&tx.services, &table, &file)).await?;
                Box::pin(Self::release(tx, file, replaced)).await
            }
            records::Question::SKIP => {
                let held_file = target::held(&tx.services.catalog.view(), &table, target)?;
                Box::pin(Self::skip(tx, held_file)).await
            }
            _ => Err(invalid("the choices for a held file are apply and skip")),
        }
    }

    /// Plans to apply a held or skipped file in the place of the `earlier` one with this name or ID.
    #[boxed]
    pub async fn replace(tx: Transaction, target: &Target, earlier: &str) -> Result<Self, Error> {
        let table = tx.state()?.0;
        let file = target::unapplied(&tx.services.catalog.view(), &table, target)?;
        if file.file.export.is_some() {
            return Err(invalid("an export replaces its slice, and no single file"));
        }
        let ledger = whole_ledger(&tx.services, &table).await?;
        let earlier = files::named(&tx.services.catalog.view(), &table, &ledger, earlier)?;
        let continued = file.question.as_ref().map(|asked| asked.continues.clone());
        let replaced = earlier.records.with(&continued.unwrap_or_default());
        let mut plan = Box::pin(Self::release(tx, file, replaced)).await?;
        plan.revision.operation.replaces_file = true;
        plan.notes.push(format!("it replaces the {} records of {}", earlier.count, earlier.name));
        Ok(plan)
    }

    /// Plans to leave out a held delivery.
    pub(super) async fn skip(tx: Transaction, held_file: Delivery) -> Result<Self, Error> {
        let (table, open) = tx.state()?;
        let log = deliveries::Log::read(&tx.services.catalog.view(), &table)?;
        let operation = log.describe(&held_file);
        let unchanged = revision::of(&tx.services, &table, open.operation, State::Undone)?;
        let pack = tx.services.packs.pack(&tx.services.catalog, &unchanged.pack)?;
        let since = operation.number;
        let revision = Revision { operation: logged(operation, open.number), ..unchanged };
        let mut skip =
            Self { tx, table, revision, since, column_notes: 0, notes: Vec::new(), is_skip: true };
        // Another held file may need the same columns.
        if log.deliveries.iter().filter(|of| of.question.is_some()).count() == 1 {
            Box::pin(skip.choose_pack(&pack, BTreeMap::new())).await?;
        }
        Ok(skip)
    }

    /// Plans to apply a held or staged delivery as it would have been without its fault.
    async fn accept(tx: Transaction, held_file: Delivery) -> Result<Self, Error> {
        let table = tx.state()?.0;
        let slice =
            slices::boundary(&tx.services, &table, &held_file, held_file.question.is_some());
        let replaced = match (Box::pin(slice).await?, &held_file.question) {
            (Some(records), _) => records,
            (None, Some(asked)) if asked.is_settled() => asked.corrects.clone(),
            // Release 1.1 held such a file in the mode `replacement`.
            (None, Some(asked)) if asked.choices == [Disposition::Replace] => {
                deliveries::earlier(&tx.services.catalog.view(), &table, &held_file)?
            }
            (None, Some(asked)) => asked.continues.clone(),
            (None, None) => RecordSet::default(),
        };
        Box::pin(Self::release(tx, held_file, replaced)).await
    }

    /// Plans to put a held, staged or skipped delivery in the place of the `replaced` records. Those of its
    /// own among them stay withdrawn.
    pub(super) async fn release(
        tx: Transaction,
        held_file: Delivery,
        replaced: RecordSet,
    ) -> Result<Self, Error> {
        let table = tx.state()?.0;
        let log = deliveries::Log::read(&tx.services.catalog.view(), &table)?;
        let mut operation = log.describe(&held_file);
        // The pack followed the file when it was read, and must still fit its records. A skip may
        // have taken that change back, which is then redone.
        if held_file.is_pending() {
            let offset = held_file.offsets.ranges().last().map_or(0, |last| last.end - 1);
            let last = RecordAddress { shard: held_file.shard, offset };
            operation.pack_after = tx.services.catalog.view().find_commit(last)?.map(|of| of.pack);
            operation.pack_before.clone_from(&operation.pack_after);
        }
        let earlier = replaced.without(&operation.records);
        operation.boundary = corrections::with_corrections(&log.operations, &earlier);
        operation.replaces_file = false;
        let mut release = Box::pin(Self::reverse(tx, operation, true)).await?;
        release.revision.release = release.revision.release.without(&replaced);
        if let Some(pack) = held_file.followed {
            let logged = &mut release.revision.operation;
            logged.pack_before = Some(pack.before);
            logged.pack_after = Some(pack.after);
        }
        Ok(release)
    }

    async fn reverse(tx: Transaction, operation: Operation, redo: bool) -> Result<Self, Error> {
        let services = &tx.services;
        let (table, open) = tx.state()?;
        let pack =
            services.packs.pack(&services.catalog, table.pack.as_deref().unwrap_or_default())?;
        if table.parent.is_some() && !operation.records.is_empty() {
            let name = &table.name;
            let parent = entity_of(&pack, &table)?.root().table();
            return Err(conflict(format!(
                "the rows of {name} follow those of {parent}; run the command on that table"
            )));
        }
        check_order(&services.catalog.view(), &table, entity_of(&pack, &table)?, &operation)?;
        let since = operation.number.max(operation.reversed);
        let state = if redo { State::Committed } else { State::Undone };
        let revision = revision::of(services, &table, logged(operation, open.number), state)?;
        Box::pin(corrections::check_versions(services, &table, &revision)).await?;
        let mut undo =
            Self { tx, table, revision, since, column_notes: 0, notes: Vec::new(), is_skip: false };
        Box::pin(undo.choose_pack(&pack, BTreeMap::new())).await?;
        for other in revision::readers(&undo.tx.services.catalog.view(), &undo.table)? {
            if other.id != undo.table.id && !undo.revision.operation.records.is_empty() {
                undo.notes
                    .push(format!("table {} reads the same stream and is rebuilt too", other.name));
            }
        }
        Ok(undo)
    }

    /// Returns the operation, in the state that it will have.
    pub fn operation(&self) -> &Operation {
        &self.revision.operation
    }

    /// Returns the pack version that will be pinned, if it changes.
    pub fn pack(&self) -> Option<&str> {
        (self.revision.pack != self.revision.from_pack).then_some(&self.revision.pack)
    }

    /// Returns the effect without changing anything.
    #[boxed]
    pub async fn preview(self) -> Result<Effect, Error> {
        if self.is_skip && self.pack().is_none() {
            let effect = Effect { unchanged: self.table.rows, ..Effect::default() };
            return self.tx.finish().await.map(|()| effect);
        }
        let mut retry = Retry::new(&self.tx.services);
        let effect = loop {
            let tried =
                Box::pin(Trial::effect_of(&self.tx.services, self.table.id, &self.revision)).await;
            if tried.is_ok() || !retry.is_due(self.table.tenant_id).await {
                break tried?;
            }
        };
        self.tx.finish().await.map(|()| effect)
    }

    /// Changes the table atomically.
    #[boxed]
    pub async fn apply(self) -> Result<Effect, Error> {
        if self.is_skip && self.pack().is_none() {
            self.tx.step(Step::Skip(Box::new(self.revision.operation))).await?;
            self.tx.release().await?;
            return Ok(Effect { unchanged: self.table.rows, ..Effect::default() });
        }
        Box::pin(self.tx.revise(self.revision)).await
    }
}

/// Applies what a shard has read in the place of earlier records.
#[boxed]
pub(super) async fn correct(services: &Arc<Services>, request: &Correction) -> Result<(), Error> {
    let tenant = request.tenant;
    let name = &request.table;
    let kind = records::OperationKind::Undo;
    let begin = || Transaction::begin(services, "node", tenant, name, kind, String::new());
    let delivery = match &request.successor {
        Successor::Delivery(id) => *id,
        Successor::Held => return rule::settle(services, "node", tenant, name).await,
        Successor::Empty(file, earlier) => {
            let kind = records::OperationKind::Load;
            let summary = file.name.clone();
            let tx = Transaction::begin(services, "node", tenant, name, kind, summary).await?;
            return tx.commit_empty_export(file.clone(), earlier).await.map(drop);
        }
    };
    let tx = begin().await?;
    let table = tx.state()?.0;
    let stored_delivery = deliveries::find(&services.catalog.view(), &table, delivery)?;
    let Some(export) = stored_delivery.filter(|of| of.is_staged) else { return tx.finish().await };
    Box::pin(Undo::accept(tx, export.clone())).await?.apply().await?;
    let all = services.catalog.view().deliveries_to(&table)?;
    for held_file in all {
        if held_file.question.is_some() && slices::settles(&table, &export, &held_file) {
            let skip = Undo::skip(begin().await?, held_file);
            Box::pin(skip).await?.apply().await?;
        }
    }
    Ok(())
}

/// Stores a pack version with the name that its table has now.
pub(super) async fn store_for(
    services: &Services,
    table: &Table,
    record: records::Pack,
) -> Result<Arc<Pack>, Error> {
    let files: Vec<_> = record.files.into_iter().map(|file| (file.path, file.content)).collect();
    let files = rename_table(&files, &table.subject, &table.name)?;
    let pack = Pack::parse(&files).map_err(|e| conflict(format!("pack {}: {e}", record.hash)))?;
    let hash = pack.hash().to_owned();
    let name = pack.name().to_owned();
    let stored_pack = services.catalog.view().get::<Packs>(&hash)?;
    let owners = [table.tenant_id, services.cluster.system_tenant];
    if stored_pack
        .is_none_or(|stored_pack| owners.iter().all(|owner| !stored_pack.tenants.contains(owner)))
    {
        let files = files.into_iter().map(|(path, content)| PackFile { path, content }).collect();
        let record = records::Pack {
            hash,
            name,
            files,
            created_at: 0,
            tenants: [table.tenant_id].into(),
            is_derived: true,
        };
        services.catalog.propose("node", Command::PutPack(record)).await?;
    }
    Ok(Arc::new(pack))
}
