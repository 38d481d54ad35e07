//! Records the progress of erasures and clears personal values from the catalog.

use lakewright_proto::{ErrorCode, FileId, TenantId};

use super::tables::{add_file, table_by_id, touch};
use crate::command::{QuotedValue, ReplaceDay, Reply, SubjectCommand};
use crate::keyspace::*;
use crate::records::*;
use crate::state::transaction::{ApplyError, Tx, refuse};
use crate::state::view::Read;

type Done = Result<(), ApplyError>;

/// Maximum requests per tenant.
const MAX_ERASURES: u32 = 100_000;
/// Maximum unfinished requests per tenant.
const MAX_OPEN_ERASURES: usize = 1_000;
/// How long a file stays banned. Its age prevents a commit long before that.
const BAN_US: i64 = 14 * 24 * 3_600 * 1_000_000;

pub(super) fn apply(tx: &mut Tx<'_>, command: &SubjectCommand) -> Result<Reply, ApplyError> {
    if let Some(tenant) = command.tenant() {
        tx.need::<Tenants>(&tenant, || format!("tenant {tenant}"))?;
    }
    match command {
        SubjectCommand::CreateKey(tenant, sealed) => {
            let key = SubjectErasure::secret_key(*tenant);
            if !tx.has::<Secrets>(&key)? {
                tx.put::<Secrets>(&key, sealed)?;
            }
        }
        SubjectCommand::Request(request) => admit(tx, request)?,
        SubjectCommand::Reinstate(request) => save(tx, request)?,
        SubjectCommand::AddKeys(tenant, number, keys) => {
            let request = find(tx, *tenant, *number)?;
            for key in keys.iter().filter(|_| !request.is_lifted) {
                tx.put::<ErasedKeys>(&(*tenant, *number, *key), &())?;
            }
            save(tx, &request)?;
        }
        SubjectCommand::Advance { tenant, request, from, to } => {
            advance(tx, *tenant, *request, *from, *to)?;
        }
        SubjectCommand::Wait(tenant, number, why) => {
            let mut request = find(tx, *tenant, *number)?;
            request.waiting_for = request.step.is_open().then(|| why.clone());
            tx.put::<SubjectErasures>(&(*tenant, *number), &request)?;
        }
        SubjectCommand::ReplaceDay(tenant, day) => replace_day(tx, *tenant, day)?,
        SubjectCommand::Clear(tenant, number, values) => {
            let mut request = find(tx, *tenant, *number)?;
            for value in values {
                clear(tx, *tenant, value)?;
            }
            request.cleared += values.len() as u64;
            tx.put::<SubjectErasures>(&(*tenant, *number), &request)?;
        }
        SubjectCommand::Ban(tenant, files) => ban(tx, *tenant, files)?,
        SubjectCommand::Certify(tenant, number, _) => {
            advance(tx, *tenant, *number, ErasureStep::Verify, ErasureStep::Done)?;
            for (key, _) in tx.scan::<RewrittenFiles>(&(*tenant, *number))? {
                tx.remove::<RewrittenFiles>(&key);
            }
        }
        SubjectCommand::Lift(tenant, number) => lift(tx, *tenant, *number)?,
    }
    Ok(Reply::Done)
}

/// Keeps a replaced file for the request's certificate.
pub(super) fn record_rewrite(
    tx: &mut Tx<'_>,
    tenant: TenantId,
    request: u32,
    file: &RewrittenFile,
) -> Done {
    Ok(tx.put::<RewrittenFiles>(&(tenant, request, file.before.path.clone()), file)?)
}

fn find(tx: &Tx<'_>, tenant: TenantId, number: u32) -> Result<SubjectErasure, ApplyError> {
    tx.need::<SubjectErasures>(&(tenant, number), || format!("erasure {number}"))
}

fn save(tx: &mut Tx<'_>, request: &SubjectErasure) -> Done {
    let mut counter = tx.get::<ErasureCounters>(&request.tenant)?.unwrap_or_default();
    counter.generation = tx.version;
    counter.last = counter.last.max(request.number);
    if request.step == ErasureStep::Rebuild {
        counter.floor = tx.version;
    }
    counter.open.insert(request.number, request.step);
    counter.open.retain(|_, step| step.is_open());
    tx.put::<ErasureCounters>(&request.tenant, &counter)?;
    Ok(tx.put::<SubjectErasures>(&(request.tenant, request.number), request)?)
}

fn admit(tx: &mut Tx<'_>, request: &SubjectErasure) -> Done {
    let counter = tx.get::<ErasureCounters>(&request.tenant)?.unwrap_or_default();
    if request.number != counter.last + 1 {
        return refuse(ErrorCode::Conflict, "another erasure was requested concurrently; retry");
    }
    if counter.last >= MAX_ERASURES || counter.open.len() >= MAX_OPEN_ERASURES {
        let why = format!(
            "a tenant can have {MAX_ERASURES} erasures, of which {MAX_OPEN_ERASURES} can be \
             unfinished; see `lakewright erase list`"
        );
        return refuse(ErrorCode::ResourceExhausted, why);
    }
    let request = SubjectErasure { requested_at: tx.now, ..request.clone() };
    save(tx, &request)
}

fn advance(
    tx: &mut Tx<'_>,
    tenant: TenantId,
    number: u32,
    from: ErasureStep,
    to: ErasureStep,
) -> Done {
    let request = find(tx, tenant, number)?;
    if request.step != from {
        let why = format!("erasure {number} is already {}", request.step.as_str());
        return refuse(ErrorCode::Conflict, why);
    }
    // An erasure removes the files of deleted tables instead of rewriting them.
    super::deleted_records::finalize(tx, tenant, |_| true)?;
    let completed_at = (to == ErasureStep::Done).then_some(tx.now);
    save(tx, &SubjectErasure { step: to, waiting_for: None, completed_at, ..request })
}

fn lift(tx: &mut Tx<'_>, tenant: TenantId, number: u32) -> Done {
    let request = find(tx, tenant, number)?;
    let step = match request.step {
        ErasureStep::Find => ErasureStep::Cancelled,
        step if step.is_open() => {
            let why = format!("erasure {number} has begun to remove rows; lift it when it is done");
            return refuse(ErrorCode::Conflict, why);
        }
        step => step,
    };
    for (key, ()) in tx.scan::<ErasedKeys>(&(tenant, number))? {
        tx.remove::<ErasedKeys>(&key);
    }
    save(tx, &SubjectErasure { step, is_lifted: true, waiting_for: None, ..request })
}

fn ban(tx: &mut Tx<'_>, tenant: TenantId, files: &[FileId]) -> Done {
    let now = tx.now;
    for (key, since) in tx.scan::<BannedFiles>(&tenant)? {
        if since < now - BAN_US {
            tx.remove::<BannedFiles>(&key);
        }
    }
    for file in files {
        tx.put::<BannedFiles>(&(tenant, *file), &now)?;
    }
    Ok(())
}

fn replace_day(tx: &mut Tx<'_>, tenant: TenantId, c: &ReplaceDay) -> Done {
    let mut table = table_by_id(tx, c.table)?;
    let key = (c.table, c.build.date);
    if table.tenant_id != tenant || tx.get::<GoldBuilds>(&key)?.as_ref() != Some(&c.build) {
        let why = format!("{}.{} was built concurrently", table.layer, table.name);
        return refuse(ErrorCode::Conflict, why);
    }
    super::mart_state::retire(tx, &mut table, &c.build, &[])?;
    let mut build = GoldBuild { files: Vec::new(), rows: 0, ..c.build.clone() };
    super::mart_state::use_row_numbers(tx, &table, &c.build, c.file.as_slice())?;
    if let Some(file) = &c.file {
        add_file(
            tx,
            &mut table,
            0,
            file,
            FileRange::Watermark(super::mart_state::watermark(&build)),
        )?;
        build.files = vec![file.id];
        build.rows = file.rows;
    }
    if let Some(refresh) = &mut build.refresh {
        // No later build may continue from these rows or recompute them.
        refresh.definition = 0;
    }
    tx.put::<GoldBuilds>(&key, &build)?;
    super::days::recount(tx, &mut table, &build)?;
    if let Some((request, files)) = &c.evidence {
        for file in files {
            record_rewrite(tx, tenant, *request, file)?;
        }
    }
    touch(tx, table)
}

fn edit<S: KeySpace>(tx: &mut Tx<'_>, key: &S::Key, change: impl FnOnce(&mut S::Value)) -> Done {
    if let Some(mut value) = tx.get::<S>(key)? {
        change(&mut value);
        tx.put::<S>(key, &value)?;
    }
    Ok(())
}

fn clear(tx: &mut Tx<'_>, tenant: TenantId, value: &QuotedValue) -> Done {
    let erase = |text: &mut String| ERASED.clone_into(text);
    let erase_run = |run: &mut Run| {
        run.error.iter_mut().chain(&mut run.gaps).for_each(|message| *message = ERASED.into())
    };
    match value.clone() {
        QuotedValue::Alert(at) => edit::<Alerts>(tx, &(tenant, at), |alert| {
            erase(&mut alert.message);
            alert.advice.clear();
        }),
        QuotedValue::Run(run) => {
            edit::<Runs>(tx, &(tenant, run), erase_run)?;
            edit::<PastRuns>(tx, &(tenant, run), erase_run)
        }
        QuotedValue::Profile(run, entity, column) => {
            edit::<RunProfiles>(tx, &(tenant, run, entity), |p| drop(p.values.remove(&column)))
        }
        QuotedValue::History(connector, entity, column) => {
            edit::<Histories>(tx, &(tenant, connector, entity), |h| drop(h.values.remove(&column)))
        }
        QuotedValue::Closing(month, revision) => {
            edit::<Closings>(tx, &(tenant, month, revision), |closing| {
                closing.restated.values_mut().for_each(|figure| erase(&mut figure.why));
            })
        }
        QuotedValue::Error(record) => clear_errors(tx, tenant, record),
    }
}

fn clear_errors(tx: &mut Tx<'_>, tenant: TenantId, record: ErrorRecord) -> Done {
    fn erase(value: &mut impl KeepsErrors) {
        value.errors().into_iter().for_each(ErrorText::erase);
    }
    match record {
        ErrorRecord::Connector(id) => edit::<Connectors>(tx, &(tenant, id), erase),
        ErrorRecord::Schedule(id) => edit::<Schedules>(tx, &(tenant, id), erase),
        ErrorRecord::Stream(id, stream) => edit::<StreamStates>(tx, &(tenant, id, stream), erase),
        ErrorRecord::Wait(run) => edit::<Runs>(tx, &(tenant, run), erase),
        ErrorRecord::Operation(table) => edit::<OpenOperations>(tx, &(tenant, table), erase),
        ErrorRecord::Webhook(name) => edit::<Webhooks>(tx, &(tenant, name), erase),
        ErrorRecord::Watch(user, name) => edit::<Watches>(tx, &(tenant, user, name), erase),
        ErrorRecord::Sink(name) => edit::<Sinks>(tx, &(tenant, name), erase),
        ErrorRecord::Publication(layer, name) => {
            edit::<Publications>(tx, &(tenant, layer, name), erase)
        }
        ErrorRecord::LineageEvent(number) => edit::<LineageEvents>(tx, &(tenant, number), erase),
    }
}
