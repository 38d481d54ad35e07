//! Repeats the transactions that followed a backup, for a restore that returns to it. Bronze alone
//! does not show which records were replaced or undone, so they are read from later catalogs.

use std::collections::BTreeMap;

use lakewright_catalog::command::{Command, OperationStep as Step};
use lakewright_catalog::keyspace::{
    Deliveries, DroppedTables, OpenOperations, Operations, Packs, Shards, TableIds, Tables,
};
use lakewright_catalog::records::{
    Alert, Delivery, Operation, OperationKind, OperationState, Pack, RecordSet, Rule, Table,
};
use lakewright_catalog::{Read as _, View};
use lakewright_proto::{Error, ErrorCode, Layer, RunId, TableId, TenantId, boxed};

use super::revision;
use super::undo::store_for;
use crate::reprocess::commits::Commits;
use crate::services::Services;
use crate::supervision::merge::from_bronze::offsets_of;

/// An operation, and the state in which it left its table.
struct Entry {
    table: TableId,
    operation: Operation,
    withdrawn: RecordSet,
    pack: Option<Pack>,
}

impl Entry {
    fn of(view: &View<'_>, table: &Table, operation: Operation) -> Result<Self, Error> {
        let is_open = operation.state == OperationState::Open;
        let hash = if is_open { &operation.pack_before } else { &table.pack };
        let pack = hash.as_ref().map(|hash| view.get::<Packs>(hash)).transpose()?.flatten();
        let pack = pack.map(|pack| Pack { tenants: [table.tenant_id].into(), ..pack });
        Ok(Self { table: table.id, operation, withdrawn: view.withdrawn_from(table)?, pack })
    }
}

/// What later catalogs know about the tables.
#[derive(Default)]
pub struct Transactions {
    /// By tenant and number.
    entries: BTreeMap<(TenantId, u64), Entry>,
    /// The latest ledger.
    deliveries: Vec<Delivery>,
    /// The tables whose older operations are lost, with the cause.
    incomplete: BTreeMap<TableId, String>,
    modes: Modes,
}

/// The latest mode, path of records and encoding of each table.
type Modes = BTreeMap<TableId, (Option<Rule>, Option<String>, Option<String>)>;

impl Transactions {
    /// Adds those that hold a table. Call this after each entry of the catalog's journal.
    pub fn observe(&mut self, view: &View<'_>) -> Result<(), Error> {
        for ((tenant, name), open) in view.all::<OpenOperations>()? {
            let of = open.operation;
            let has_changes = of.state != OperationState::Open || !of.runs.is_empty();
            let table = view.table_by_name(tenant, Layer::Silver, &name)?;
            if let Some(table) = table.filter(|_| has_changes) {
                self.entries.insert((tenant, open.number), Entry::of(view, &table, of)?);
            }
        }
        Ok(())
    }

    /// Takes the ledger and the modes from the latest catalog that was reached.
    pub fn set_deliveries(&mut self, view: &View<'_>) -> Result<(), Error> {
        let live = view.all::<Tables>()?.into_iter().map(|(_, table)| (table.id, table));
        let tables = live.chain(view.all::<DroppedTables>()?);
        self.modes.extend(
            tables.map(|(id, table)| (id, (table.rule(), table.records_path, table.encoding))),
        );
        self.deliveries =
            view.all::<Deliveries>()?.into_iter().map(|(_, delivery)| delivery).collect();
        Ok(())
    }

    /// Adds those in the tables' logs from version `first` on, where the journal has a gap.
    pub fn catch_up(&mut self, view: &View<'_>, first: u64) -> Result<(), Error> {
        for (_, table) in view.all::<Tables>()?.into_iter().filter(|(_, table)| table.buckets > 0) {
            let mut replaced_later = RecordSet::default();
            for operation in view.operations(table.id) {
                let of = match operation {
                    Err(e) if e.is_lost() => {
                        self.incomplete.insert(table.id, e.to_string());
                        break;
                    }
                    operation => operation?,
                };
                let number = of.number.max(of.reversed);
                if number < first || of.kind == OperationKind::Run && of.reversed == 0 {
                    continue;
                }
                let mut entry = Entry::of(view, &table, of)?;
                if entry.operation.reversed == 0 {
                    entry.withdrawn = entry.withdrawn.without(&replaced_later);
                }
                if entry.operation.is_boundary() {
                    replaced_later = replaced_later.with(&entry.operation.replaced);
                }
                self.entries.insert((table.tenant_id, number), entry);
            }
        }
        Ok(())
    }
}

/// Adds the operations after the catalog version of a backup. Call this once Bronze is adopted. The
/// node rebuilds the affected tables when it starts. Returns the pack versions of the operations,
/// and adds damaged objects to `lost`.
#[boxed(?Send)]
pub async fn reinstate(
    services: &Services,
    backup: u64,
    is_current: bool,
    transactions: Transactions,
    lost: &mut Vec<(String, String)>,
) -> Result<Vec<String>, Error> {
    let Transactions { entries: mut later, deliveries, modes, incomplete } = transactions;
    lost.extend(incomplete.into_iter().map(|(id, why)| (format!("the log of table {id}"), why)));
    Box::pin(reinstate_deliveries(services, deliveries)).await?;
    Box::pin(reinstate_modes(services, &modes)).await?;
    let open = services.catalog.view().all::<OpenOperations>()?;
    let mut tables: BTreeMap<TableId, BTreeMap<u64, Entry>> = BTreeMap::new();
    let is_later = |number: u64| number > backup || open.iter().any(|(_, of)| of.number == number);
    later.retain(|(_, number), _| is_later(*number));
    for ((tenant, number), entry) in later {
        // If the catalog knows as much as the entry, the node recovers as it does after a crash.
        let open_operation =
            open.iter().find(|(_, open)| open.number == number).map(|(_, of)| &of.operation);
        let logged = (entry.operation.state, &entry.operation.runs);
        if is_current
            && open_operation.is_some_and(|of| {
                of.state != OperationState::Open || (of.state, &of.runs) == logged
            })
        {
            continue;
        }
        if services
            .catalog
            .view()
            .get::<TableIds>(&entry.table)?
            .is_some_and(|of| of.tenant_id == tenant)
        {
            tables.entry(entry.table).or_default().insert(number, entry);
        }
    }
    share_later_changes(services, &mut tables)?;
    let entries = tables.values().flat_map(BTreeMap::values);
    let packs = entries.filter_map(|entry| entry.operation.pack_after.clone()).collect();
    for (id, entries) in tables {
        let table = services.catalog.view().table(id)?;
        match Box::pin(reinstate_table(services, &table, entries.into_values().collect())).await {
            Err(e) if e.code == ErrorCode::DataLoss => {
                report(services, &table, &e.message).await?;
                lost.push((format!("the later operations on silver.{}", table.name), e.message));
            }
            done => done?,
        }
    }
    Ok(packs)
}

async fn reinstate_modes(services: &Services, modes: &Modes) -> Result<(), Error> {
    let tables = services.catalog.view().all::<Tables>()?;
    for (_, table) in tables {
        let Some((mode, path, encoding)) = modes.get(&table.id) else { continue };
        if *mode != table.rule() {
            crate::rules::record_rule(services, "restore", &table, *mode).await?;
        }
        let steps = [
            (*path != table.records_path).then(|| Step::SetRecordsPath(path.clone())),
            (*encoding != table.encoding).then(|| Step::SetEncoding(encoding.clone())),
        ];
        for step in steps.into_iter().flatten() {
            let key = (table.tenant_id, table.name.as_str(), RunId::generate());
            services.propose_step("restore", key, step).await?;
        }
    }
    Ok(())
}

/// Updates the ledger, and withdraws the adopted records of held deliveries.
async fn reinstate_deliveries(services: &Services, all: Vec<Delivery>) -> Result<(), Error> {
    for of_shard in all.chunk_by(|a, b| a.shard == b.shard) {
        let Some(shard) = services.catalog.view().get::<Shards>(&of_shard[0].shard)? else {
            continue;
        };
        let mut changed = Vec::new();
        for delivery in of_shard {
            let offsets = delivery.offsets.without(&(shard.next_offset..u64::MAX).into());
            let mut recovered = Delivery { offsets, ..delivery.clone() };
            let stored_delivery =
                services.catalog.view().get::<Deliveries>(&(shard.id, delivery.number))?;
            if let Some(stored_delivery) = &stored_delivery {
                // Its last part may be only in Bronze.
                recovered.extend(stored_delivery);
            }
            if !recovered.offsets.is_empty() && stored_delivery.as_ref() != Some(&recovered) {
                changed.push(recovered);
            }
        }
        for part in changed.chunks(100) {
            let key = (shard.tenant_id, shard.stream.as_str(), RunId::generate());
            services.propose_step("restore", key, Step::ReinstateDeliveries(part.to_vec())).await?;
        }
    }
    Ok(())
}

/// Updates each table's last entry with later changes to a pack or a stream that it shares.
fn share_later_changes(
    services: &Services,
    tables: &mut BTreeMap<TableId, BTreeMap<u64, Entry>>,
) -> Result<(), Error> {
    let mut last: Vec<(&u64, &mut Entry)> =
        tables.values_mut().filter_map(|all| all.iter_mut().next_back()).collect();
    last.sort_by_key(|(number, _)| **number);
    let view = services.catalog.view();
    for at in 1..last.len() {
        let (earlier, later) = last.split_at_mut(at);
        let later = &later[0].1;
        let records = view.all_records(&view.table(later.table)?)?;
        for (_, entry) in earlier {
            entry.withdrawn = entry.withdrawn.without(&records).with(&later.withdrawn);
            let both = entry.pack.as_ref().zip(later.pack.as_ref());
            if both.is_some_and(|(a, b)| a.name == b.name && a.tenants == b.tenants) {
                entry.pack.clone_from(&later.pack);
            }
        }
    }
    Ok(())
}

async fn reinstate_table(
    services: &Services,
    table: &Table,
    entries: Vec<Entry>,
) -> Result<(), Error> {
    let key = (table.tenant_id, table.name.as_str(), RunId::generate());
    let all = services.catalog.view().all_records(table)?;
    let before = services.catalog.view().withdrawn_from(table)?;
    let mut withdrawn = before.clone();
    let mut failed = RecordSet::default();
    let mut pack = None;
    let mut log = Vec::<Operation>::new();
    let mut is_complete = true;
    for mut entry in entries {
        let operation = &mut entry.operation;
        // A replacement whose own records are lost must not withdraw the old ones.
        if operation.is_boundary() && !operation.records.without(&all).is_empty() {
            report(
                services,
                table,
                &format!("the records of replacement {} are missing", operation.id),
            )
            .await?;
            is_complete = false;
            operation.state = OperationState::Open;
        }
        if operation.state == OperationState::Open {
            operation.state = OperationState::Failed;
            operation.records = records_of(services, table, &operation.runs).await?;
            failed = failed.with(&operation.records);
        }
        // Later records will reuse the offsets of those that were not recovered.
        for records in [
            &mut operation.records,
            &mut operation.boundary,
            &mut operation.replaced,
            &mut entry.withdrawn,
        ] {
            *records = records.without(&records.without(&all));
        }
        if is_complete {
            withdrawn = entry.withdrawn;
            if let Some(record) = entry.pack {
                pack = Some(store_for(services, table, record).await?.hash().to_owned());
            }
        }
        if is_complete || entry.operation.state == OperationState::Failed {
            log.push(entry.operation);
        }
    }
    // Deliveries may have been held since the last operation.
    let deliveries = services.catalog.view().deliveries_to(table)?;
    let is_held =
        |delivery: &&Delivery| delivery.is_pending() && log.iter().all(|of| of.id != delivery.id());
    let held_deliveries = deliveries.iter().filter(is_held);
    let withdrawn = held_deliveries
        .fold(withdrawn.with(&failed), |all, delivery| all.with(&delivery.records()));
    let pack = pack.filter(|hash| Some(hash) != table.pack.as_ref());
    let is_revised = withdrawn != before || pack.is_some() || log.iter().any(|of| of.reversed > 0);
    for operation in log {
        // Readers see the backup's rows until the revision, and never a mixture.
        let is_new =
            services.catalog.view().get::<Operations>(&(table.id, operation.number))?.is_none();
        let hidden =
            if is_revised && is_new { operation.records.clone() } else { RecordSet::default() };
        services.propose_step("restore", key, Step::Reinstate(Box::new(operation), hidden)).await?;
    }
    if !is_revised {
        return Ok(());
    }
    // As a rollback, the revision needs no client and survives restarts.
    let operation = Operation::new(key.2, OperationKind::Undo, "restore", String::new());
    let mut revision = revision::of(services, table, operation.clone(), OperationState::Failed)?;
    revision.release = services.catalog.view().withdrawn_from(table)?.without(&withdrawn);
    revision.withdraw = withdrawn;
    if let Some(Err(e)) =
        pack.map(|hash| revision::set_pack(services, table, &mut revision, &hash, &[]))
    {
        report(services, table, &e.message).await?;
    }
    let failure = Step::Fail("the catalog was restored".to_owned());
    for step in
        [Step::Begin(services.node, Box::new(operation)), failure, Step::Revise(Box::new(revision))]
    {
        services.propose_step("restore", key, step).await?;
    }
    Ok(())
}

async fn records_of(
    services: &Services,
    table: &Table,
    runs: &[RunId],
) -> Result<RecordSet, Error> {
    let mut records = RecordSet::default();
    let mut commits = Commits::of(services, table)?;
    while let Some(commit) = commits.next().await? {
        for (first, count) in offsets_of(&commit).into_iter().filter(|_| runs.contains(&commit.run))
        {
            records.insert(commit.shard, &(first..first + count).into());
        }
    }
    Ok(records)
}

async fn report(services: &Services, table: &Table, why: &str) -> Result<(), Error> {
    let message =
        format!("the restore could not repeat all operations on silver.{}: {why}", table.name);
    let alert = Alert::new(table.tenant_id, "restore_incomplete", table.name.as_str(), message);
    Ok(services.catalog.propose("restore", Command::RaiseAlert(alert)).await.map(drop)?)
}
