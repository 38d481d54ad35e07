//! Treats a delivery as an operation, so that it can be undone by itself or released from a hold.
//!
//! The table's log has an entry for a delivery only once a person has decided about it.

use lakewright_catalog::keyspace::{Connectors, Deliveries, Shards};
use lakewright_catalog::records::{
    Delivery, Operation, OperationKind, OperationState as State, RecordSet, Table,
};
use lakewright_catalog::{Read as _, View};
use lakewright_connector::delivery::names::{file_name, uploaded_name, without_number};
use lakewright_proto::{Error, RecordAddress, RunId};

/// Returns a delivery to a table by its ID.
pub fn find(view: &View<'_>, table: &Table, id: RunId) -> Result<Option<Delivery>, Error> {
    let Some(key) = Delivery::key_of(id) else { return Ok(None) };
    let shard = view.get::<Shards>(&key.0)?;
    match shard
        .is_some_and(|of| of.tenant_id == table.tenant_id && table.streams.contains(&of.stream))
    {
        true => Ok(view.get::<Deliveries>(&key)?),
        false => Ok(None),
    }
}

/// Returns whether an export is still being read, or was abandoned.
pub(super) fn is_unfinished(of: &Delivery) -> bool {
    of.is_staged && of.question.is_none()
}

/// Returns a folder's files that were skipped, or undone without bringing other records back. A user
/// can still decide what each of them means.
pub fn left_out(view: &View<'_>, table: &Table) -> Result<Vec<Delivery>, Error> {
    let withdrawn = view.withdrawn_from(table)?;
    let mut files = Vec::new();
    for operation in view.operations(table.id) {
        let operation = operation?;
        if operation.state != State::Undone || !operation.boundary.is_empty() {
            continue;
        }
        let Some(delivery) = find(view, table, operation.id)? else { continue };
        let is_loaded = view.get::<Shards>(&delivery.shard)?.is_some_and(|shard| shard.is_loaded);
        let is_plain = !is_loaded && !delivery.is_pending() && delivery.file.export.is_none();
        if is_plain && delivery.records().without(&withdrawn).is_empty() {
            files.push(delivery);
        }
    }
    Ok(files)
}

/// Returns whether a later delivery of the same file is in effect.
pub(super) fn has_successor(view: &View<'_>, of: &Delivery) -> Result<bool, Error> {
    let from = (of.shard, of.number + 1);
    let withdrawn = view.withdrawn(of.shard)?;
    let later = view.between::<Deliveries>(&from, &(of.shard, u64::MAX), usize::MAX)?;
    Ok(later.iter().any(|(_, later)| {
        later.file.name == of.file.name && !later.offsets.without(&withdrawn).is_empty()
    }))
}

/// Returns the name of a file that an operation corrects, if a later correction at another location
/// is in effect. Redoing the operation would then count its records twice.
pub(super) fn corrected_again(
    view: &View<'_>,
    table: &Table,
    operation: &Operation,
) -> Result<Option<String>, Error> {
    let withdrawn = view.withdrawn_from(table)?;
    let mut locations = std::collections::HashMap::new();
    for of in view.deliveries_to(table)? {
        let is_loaded = view.get::<Shards>(&of.shard)?.is_some_and(|shard| shard.is_loaded);
        let name = if is_loaded {
            uploaded_name(&of.file.name)
        } else {
            without_number(&of.file.name).to_owned()
        };
        let name = file_name(&name).to_owned();
        let records = of.records();
        if records.without(&operation.records).is_empty() {
            locations.insert(name, of.file.name);
        } else if locations.get(&name).is_some_and(|location| *location != of.file.name)
            && !records.without(&withdrawn).is_empty()
        {
            return Ok(Some(name));
        }
    }
    Ok(None)
}

/// Returns the records in a delivery's key scope that were committed before it.
pub(super) fn earlier(view: &View<'_>, table: &Table, of: &Delivery) -> Result<RecordSet, Error> {
    let mut records = RecordSet::default();
    let Some(shard) = view.get::<Shards>(&of.shard)? else { return Ok(records) };
    let connector = view.get::<Connectors>(&(shard.tenant_id, shard.connector_id))?;
    let Some((connector, first)) = connector.zip(of.offsets.ranges().next()) else {
        return Ok(records);
    };
    let delivery_seq = view.commit_of(RecordAddress { shard: of.shard, offset: first.start })?.seq;
    records.insert(of.shard, &(0..first.start).into());
    for (shard, offsets) in view.scope_records(table, &connector)?.shards() {
        let end = offsets.ranges().last().map_or(0, |all| all.end);
        let mut low = view.first_retained(*shard)?;
        let mut high = end;
        while low < high {
            let offset = u64::midpoint(low, high);
            match view.commit_of(RecordAddress { shard: *shard, offset })?.seq < delivery_seq {
                true => low = offset + 1,
                false => high = offset,
            }
        }
        records.insert(*shard, &(0..low).into());
    }
    Ok(records)
}

/// What has been decided about a table's deliveries.
pub(super) struct Log {
    /// The table's log, newest first.
    pub operations: Vec<Operation>,
    /// The ledger, oldest first.
    pub deliveries: Vec<Delivery>,
    withdrawn: RecordSet,
}

impl Log {
    pub fn read(view: &View<'_>, table: &Table) -> Result<Self, Error> {
        Ok(Self {
            operations: view.operations(table.id).collect::<Result<_, _>>()?,
            deliveries: view.deliveries_to(table)?,
            withdrawn: view.withdrawn_from(table)?,
        })
    }

    /// Describes a delivery as an operation. A held one is like one that was undone.
    pub fn describe(&self, delivery: &Delivery) -> Operation {
        let id = delivery.id();
        let followed = delivery.followed.as_ref();
        let logged = self.operations.iter().find(|of| of.id == id).cloned();
        let mut operation = logged.unwrap_or_else(|| Operation {
            // The other files of its first commit count as later ones.
            number: delivery.version.saturating_sub(1),
            state: State::Committed,
            started_at: delivery.at,
            runs: vec![delivery.run],
            pack_before: followed.map(|pack| pack.before.clone()),
            pack_after: followed.map(|pack| pack.after.clone()),
            ..Operation::new(id, OperationKind::Run, "", delivery.file.name.clone())
        });
        // A load fits the pack to all of its files at once.
        let is_load =
            |of: &&Operation| of.kind == OperationKind::Load && of.runs.contains(&delivery.run);
        if let Some(load) = self.operations.iter().find(is_load).filter(|_| operation.reversed == 0)
        {
            operation.number = load.number - 1;
            operation.pack_before.clone_from(&load.pack_before);
            operation.pack_after.clone_from(&load.pack_after);
        }
        operation.records = delivery.records();
        if delivery.is_pending() {
            operation.state = State::Undone;
        } else if self.is_in_effect(&operation) {
            // The file may have grown since an undo.
            operation.state = State::Committed;
        }
        operation
    }

    /// Like [`Self::describe`], but the only file of a load stands for the load and its columns.
    pub fn operation_of(&self, delivery: &Delivery) -> Operation {
        let operation = self.describe(delivery);
        let records = delivery.records();
        let load = self.operations.iter().find(|of| {
            of.kind != OperationKind::Run
                && of.records == records
                && operation.state == State::Committed
        });
        load.cloned().unwrap_or(operation)
    }

    pub fn is_in_effect(&self, operation: &Operation) -> bool {
        !operation.records.without(&self.withdrawn).is_empty()
    }

    /// Leaves out of a run or load the deliveries that are held or were undone by themselves.
    /// Returns whether anything remains to be undone.
    pub fn narrow(&self, whole: &mut Operation) -> bool {
        if Delivery::key_of(whole.id).is_some() {
            return self.is_in_effect(whole);
        }
        let mut records = whole.records.clone();
        let had_records = !whole.records.is_empty();
        for part in self.operations.iter().filter(|of| Delivery::key_of(of.id).is_some()) {
            if part.state != State::Committed {
                records = records.without(&part.records);
            } else if part.runs.iter().any(|run| whole.runs.contains(run)) {
                records = records.with(&part.records);
            }
        }
        let held_deliveries = self.deliveries.iter().filter(|of| of.is_pending());
        whole.records = held_deliveries.fold(records, |rest, of| rest.without(&of.records()));
        !had_records || !whole.records.is_empty() || !whole.replaced.is_empty()
    }
}
