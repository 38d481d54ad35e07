//! Transactions on Silver tables. One at a time holds a table's name, and its ID fences its steps.

use lakewright_proto::{ErrorCode, Feature, Layer, TenantId};

use super::open_operations::{check_pack, ended, find_table, table, withdraw, withdraw_connector};
use super::packs::pin_pack;
use super::{deliveries, loading, revisions};
use crate::command::{OperationCommand, OperationStep as Step, Reply, TableSpec};
use crate::keyspace::*;
use crate::reads::lake::scopes::scope_records;
use crate::records::*;
use crate::state::transaction::{ApplyError, Tx, refuse};
use crate::state::view::Read as _;

type Done = Result<(), ApplyError>;

pub(super) fn apply(tx: &mut Tx<'_>, c: &OperationCommand) -> Result<Reply, ApplyError> {
    let key = (c.tenant, c.table.clone());
    match (&c.step, tx.get::<OpenOperations>(&key)?) {
        (Step::Follow(old, new, tables), _) => follow(tx, c, (old, new), tables)?,
        (Step::Reinstate(operation, hidden), open) => reinstate(tx, c, operation, hidden, open)?,
        (Step::ReinstateDeliveries(all), _) => {
            require_restore(tx)?;
            deliveries::reinstate(tx, c.tenant, all)?;
        }
        (Step::SetDisposition(disposition), _) => {
            let table = Table { disposition: *disposition, ..table(tx, c)? };
            tx.put::<Tables>(&(c.tenant, Layer::Silver, c.table.clone()), &table)?;
        }
        (Step::SetEncoding(encoding), _) => {
            let table = Table { encoding: encoding.clone(), ..table(tx, c)? };
            tx.put::<Tables>(&(c.tenant, Layer::Silver, c.table.clone()), &table)?;
        }
        (Step::SetRecordsPath(path), _) => {
            let table = Table { records_path: path.clone(), ..table(tx, c)? };
            tx.put::<Tables>(&(c.tenant, Layer::Silver, c.table.clone()), &table)?;
        }
        (Step::SetSlice(slice), _) => {
            let mut table = Table { slice: *slice, ..table(tx, c)? };
            if *slice == Some(Slice::Table) {
                table.disposition = Some(Disposition::Replace);
            }
            tx.put::<Tables>(&(c.tenant, Layer::Silver, c.table.clone()), &table)?;
        }
        (Step::Hold(question), _) => deliveries::hold(tx, c, question.as_ref())?,
        (Step::Begin(..), Some(open)) => {
            let why = format!("operation {} is changing table {}", open.id, c.table);
            return refuse(ErrorCode::AlreadyExists, why);
        }
        (Step::Begin(node, operation), None) => {
            tx.need::<Tenants>(&c.tenant, || "the tenant".into())?;
            let pack = find_table(tx, c)?.and_then(|table| table.pack);
            let operation = Operation {
                number: tx.version,
                started_at: tx.now,
                pack_before: pack.clone(),
                pack_after: pack,
                ..Operation::clone(operation)
            };
            let open = OpenOperation {
                id: c.id,
                number: tx.version,
                node: *node,
                operation,
                config: None,
                revision: None,
                failure: None,
                effect: None,
                withholds: false,
            };
            tx.put::<OpenOperations>(&key, &open)?;
        }
        (Step::Release, open) => {
            if open.is_some_and(|open| open.id == c.id) {
                tx.remove::<OpenOperations>(&key);
                loading::after_transaction(tx, c.tenant, true)?;
            }
        }
        (_, Some(mut open)) if open.id == c.id && open.operation.state == OperationState::Open => {
            advance(tx, c, &mut open)?;
            let state = open.operation.state;
            if state != OperationState::Open {
                log(tx, c, &open.operation)?;
            }
            tx.put::<OpenOperations>(&key, &open)?;
            if state != OperationState::Open {
                loading::after_transaction(tx, c.tenant, state == OperationState::Failed)?;
            }
        }
        _ => return ended(c.id),
    }
    Ok(Reply::Done)
}

fn advance(tx: &mut Tx<'_>, c: &OperationCommand, open: &mut OpenOperation) -> Done {
    let is_failing = open.failure.is_some();
    let is_revising = open.revision.is_some();
    let operation = &mut open.operation;
    match &c.step {
        Step::Fail(_) if is_failing => {}
        Step::Fail(why) => {
            end_runs(tx, c.tenant, operation, RunStatus::Cancelled)?;
            open.failure = Some(why.clone());
            revisions::cancel(tx, c, open)?;
        }
        Step::Swap(swap, effect) => revisions::swap(tx, c, open, swap, &[], *effect)?,
        Step::SwapWithChildren(swap, effect, children) => {
            revisions::swap(tx, c, open, swap, children, *effect)?
        }
        Step::Settle(state) if is_failing => {
            operation.state = *state;
            if *state == OperationState::Failed {
                withdraw(tx, &operation.records, &RecordSet::default())?;
            }
            if let Some(revision) = open.revision.take() {
                withdraw(tx, &revision.withdraw, &revision.release)?;
                let table = table(tx, c)?;
                super::rebuild_requests::request(tx, c.tenant, table.id, "a load was rolled back")?;
                if tx.supports(Feature::Version2)? {
                    revisions::rebuild_other_readers(tx, &table, &[table.id], &revision)?;
                }
            }
        }
        _ if is_revising && !is_failing => return ended(c.id),
        Step::Revise(revision)
            if is_failing == (revision.operation.state == OperationState::Failed) =>
        {
            revisions::request(tx, c, open, revision)?
        }
        _ if is_failing => return ended(c.id),
        Step::Pin(hash, tables, connector) => {
            let before = find_table(tx, c)?;
            check_pack(c, before.as_ref(), operation.pack_after.as_ref())?;
            if let Some(table) = &before {
                loading::before_pin(tx, table, c.id, hash)?;
            }
            pin_pack(tx, c.tenant, hash, tables)?;
            operation.pack_after = Some(hash.clone());
            if before.is_none() {
                let table = table(tx, c)?;
                withdraw_connector(tx, &table, *connector)?;
            }
        }
        Step::Stage(hash, connector) => {
            let table = table(tx, c)?;
            check_pack(c, Some(&table), operation.pack_before.as_ref())?;
            tx.need::<Packs>(hash, || format!("pack {hash}"))?;
            operation.kind = OperationKind::Replace;
            operation.pack_after = Some(hash.clone());
            if let Some(connector) = tx.get::<Connectors>(&(c.tenant, *connector))? {
                operation.boundary = scope_records(tx, &table, &connector)?;
            }
        }
        Step::Run(run, config) => {
            if operation.kind == OperationKind::Load {
                check_pack(c, find_table(tx, c)?.as_ref(), operation.pack_after.as_ref())?;
            }
            let settings: serde_json::Value = serde_json::from_str(config).unwrap_or_default();
            let row_keys = settings["row_keys"] == true;
            operation.row_keys = Some(row_keys);
            operation.rewrites_files = row_keys && settings["mode"] == "snapshot";
            operation.runs.push(*run);
            open.config = Some(config.clone());
            let of = OperationRun { table: c.table.clone(), operation: c.id, row_keys };
            tx.put::<OperationRuns>(&(c.tenant, *run), &of)?;
        }
        Step::Withhold if operation.runs.is_empty() => open.withholds = true,
        Step::Skip(skipped) => *operation = Operation::clone(skipped),
        Step::Commit(files) if operation.kind == OperationKind::Load => {
            operation.files.clone_from(files);
            operation.state = OperationState::Committed;
        }
        _ => return refuse(ErrorCode::InvalidArgument, "the operation does not allow this step"),
    }
    Ok(())
}

fn log(tx: &mut Tx<'_>, c: &OperationCommand, operation: &Operation) -> Done {
    let has_changes =
        !operation.records.is_empty() || operation.pack_before != operation.pack_after;
    let is_listed = has_changes || operation.is_boundary() || !operation.files.is_empty();
    if let Some(table) =
        find_table(tx, c)?.filter(|_| is_listed && operation.kind != OperationKind::Undo)
    {
        tx.put::<Operations>(&(table.id, operation.number), operation)?;
        deliveries::answer(tx, operation)?;
    }
    Ok(())
}

fn end_runs(tx: &mut Tx<'_>, tenant: TenantId, operation: &Operation, status: RunStatus) -> Done {
    for id in &operation.runs {
        if tx.get::<Runs>(&(tenant, *id))?.is_some_and(|run| !run.is_over()) {
            super::runs::finish(tx, tenant, *id, status, None)?;
        }
    }
    Ok(())
}

fn follow(
    tx: &mut Tx<'_>,
    c: &OperationCommand,
    (old, new): (&String, &String),
    tables: &[TableSpec],
) -> Done {
    let table = table(tx, c)?;
    check_pack(c, Some(&table), Some(old))?;
    let run = tx.need::<Runs>(&(c.tenant, c.id), || format!("run {}", c.id))?;
    pin_pack(tx, c.tenant, new, tables)?;
    let mut logged = tx.scan::<Operations>(&table.id)?.into_iter().map(|(_, entry)| entry);
    let first = logged.rfind(|entry| entry.id == run.id).unwrap_or_else(|| Operation {
        number: tx.version,
        state: OperationState::Committed,
        started_at: run.started_at,
        runs: vec![run.id],
        pack_before: Some(old.clone()),
        ..Operation::new(run.id, OperationKind::Run, "", String::new())
    });
    log(tx, c, &Operation { pack_after: Some(new.clone()), ..first })
}

fn require_restore(tx: &Tx<'_>) -> Done {
    if !tx.cluster()?.holds_objects(tx.now) {
        return refuse(ErrorCode::Conflict, "only a restore reinstates operations");
    }
    Ok(())
}

fn reinstate(
    tx: &mut Tx<'_>,
    c: &OperationCommand,
    operation: &Operation,
    hidden: &RecordSet,
    open: Option<OpenOperation>,
) -> Done {
    require_restore(tx)?;
    if let Some(mut open) = open {
        revisions::cancel(tx, c, &mut open)?;
        tx.remove::<OpenOperations>(&(c.tenant, c.table.clone()));
    }
    if operation.kind != OperationKind::Run {
        let row_keys = operation.row_keys == Some(true);
        let of = OperationRun { table: c.table.clone(), operation: operation.id, row_keys };
        for run in &operation.runs {
            tx.put::<OperationRuns>(&(c.tenant, *run), &of)?;
        }
    }
    // A run outlives its deliveries.
    if Delivery::key_of(operation.id).is_none() {
        let has_failed = operation.state == OperationState::Failed;
        let status = if has_failed { RunStatus::Cancelled } else { RunStatus::Settling };
        end_runs(tx, c.tenant, operation, status)?;
    }
    withdraw(tx, hidden, &RecordSet::default())?;
    // Otherwise a revision follows, whose end reveals the tables.
    if hidden.is_empty() {
        loading::after_transaction(tx, c.tenant, false)?;
    }
    log(tx, c, operation)
}
