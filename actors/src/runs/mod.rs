//! Starts runs by listing the source's shards, and raises alerts for failed runs.

mod current;
pub mod folder;
pub mod host;
pub(crate) mod live_keys;
pub mod names;
mod offloaded;
pub mod schedule;
pub mod secrets;
pub mod source;
mod streams;

use std::collections::BTreeSet;
use std::sync::Arc;

use lakewright_catalog::command::{Command, Requester, TableSpec};
use lakewright_catalog::keyspace::{Alerts, PackPins, Runs};
use lakewright_catalog::records::{Alert, Connector as Record, Run, RunMode, RunScope, RunStatus};
use lakewright_catalog::{Read as _, View};
use lakewright_connector::names::sanitize;
use lakewright_connector::{ConnectorKind, StreamInfo};
use lakewright_proto::{
    Advise as _, Error, ErrorCode, Feature, Layer, Message, RunId, Step, TenantId, boxed,
};
use lakewright_storage::paths;
use lakewright_storage::table::schemas;
use lakewright_storage::table::stored_schema::encode_schema;
use xxhash_rust::xxh3::xxh3_64;

use self::names::StreamNames;
use self::source::build_source;
use crate::services::Services;

/// How many recent runs are searched for a stream's previous run.
const RUNS_BEFORE: usize = 100;

/// Starts a run of `stream`, or of the connector's only stream. A retry returns the original run.
pub async fn start(
    services: &Arc<Services>,
    by: impl Into<Requester>,
    record: &Record,
    stream: Option<&str>,
    mode: RunMode,
    scope: RunScope,
    trigger: &str,
) -> Result<RunId, Error> {
    start_as(services, by.into(), record, stream, mode, scope, trigger).await
}

#[boxed]
async fn start_as(
    services: &Arc<Services>,
    by: Requester,
    record: &Record,
    stream: Option<&str>,
    mode: RunMode,
    scope: RunScope,
    trigger: &str,
) -> Result<RunId, Error> {
    if services.catalog.view().pinned_packs(record.tenant_id).map_err(Error::from)?.is_empty() {
        let message = "the tenant has no pack to map its records"
            .advise("; run `{} --tenant SLUG`", [Step::LoadPack.on("DIR")]);
        return Err(Error::new(ErrorCode::InvalidArgument, message));
    }
    let source = build_source(services, record)?;
    let unreachable = |e: lakewright_connector::SourceError| {
        Error::new(ErrorCode::Unavailable, format!("source of {:?}: {e}", record.name))
    };
    let stream = match stream {
        Some(stream) => stream.to_owned(),
        None => {
            let discovered = source.discover().await.map_err(unreachable)?;
            let mut streams = stream_names(services, record.tenant_id, &discovered)?;
            match (streams.pop(), streams.is_empty()) {
                (Some(only), true) => only,
                (Some(_), false) => {
                    return Err(Error::new(
                        ErrorCode::InvalidArgument,
                        format!("connector {:?} has several streams; select one", record.name)
                            .advise(" with {}", [Step::ReadStream]),
                    ));
                }
                (None, _) => {
                    return Err(Error::new(
                        ErrorCode::NotFound,
                        format!("connector {:?} has no streams yet", record.name),
                    ));
                }
            }
        }
    };
    let names = StreamNames::of(record);
    let name = names.at_source(&stream).to_owned();
    // Two connectors that start a new stream together would both find it unused.
    let is_first = services.catalog.view().shards(record.tenant_id, record.id, &stream)?.is_empty();
    let queue = services.rebuilds.transactions.of((record.tenant_id, format!("stream {name}")));
    let _turn = if is_first { Some(queue.lock_owned().await) } else { None };
    let stream = names.in_lake(&services.catalog.view(), &name)?;
    if name != stream {
        // A node of the previous release would ask the source for this name.
        services.catalog.require(Feature::Version2)?;
    }
    let shards = source.shards(&stream, scope).await.map_err(unreachable)?;
    let run = services.catalog.view().next_run_id(record.tenant_id)?;
    let command = Command::StartRun {
        node: None,
        run,
        tenant: record.tenant_id,
        connector: record.id,
        bronze: resolve_bronze_table(services, record.tenant_id, &record.kind, &stream)?,
        stream: stream.clone(),
        mode,
        trigger: trigger.to_owned(),
        replay_of: None,
        shards: shards.into_iter().map(|s| (s.key, s.parents)).collect(),
        scope,
    };
    let is_new = services
        .catalog
        .view()
        .shards(record.tenant_id, record.id, &stream)
        .map_err(Error::from)?
        .is_empty();
    let first = services.catalog.make(&by, command).await?.id;
    if first != run.to_string() {
        return first.parse();
    }
    if is_new {
        // The run has started, so a failure here is only logged.
        match unmapped_stream_warning(services, record.tenant_id, &stream) {
            Ok(None) => {}
            Ok(Some(message)) => {
                raise_alert(services, record, run, "stream_unknown", &stream, message).await
            }
            Err(e) => {
                tracing::warn!(%run, error = %e, "failed to check whether a pack maps the stream")
            }
        }
    }
    Ok(run)
}

/// Returns the names under which discovered streams run. Older packs have `_` in place of
/// non-Latin letters, and a stream keeps that name while it is mapped and unambiguous.
pub fn stream_names(
    services: &Services,
    tenant: TenantId,
    discovered: &[StreamInfo],
) -> Result<Vec<String>, Error> {
    let mut names: Vec<String> = discovered.iter().map(|stream| stream.name.clone()).collect();
    if names.iter().all(|name| name.is_ascii()) {
        return Ok(names);
    }
    let mapped = mapped_streams(services, tenant)?;
    let older: Vec<String> = names.iter().map(|name| sanitize(name)).collect();
    for (name, old) in names.iter_mut().zip(&older) {
        let is_mapped = mapped.contains(old) && !mapped.contains(name.as_str());
        if is_mapped && older.iter().filter(|other| *other == old).count() == 1 {
            name.clone_from(old);
        }
    }
    Ok(names)
}

/// Returns the streams that pinned packs consume.
pub fn mapped_streams(services: &Services, tenant: TenantId) -> Result<BTreeSet<String>, Error> {
    let mut mapped = BTreeSet::new();
    let pins = services.catalog.view().scan::<PackPins>(&tenant).map_err(Error::from)?;
    for (_, hash) in pins {
        let pack = services
            .packs
            .pack(&services.catalog, &hash)
            .map_err(|e| Error::new(ErrorCode::Unavailable, e.to_string()))?;
        mapped.extend(pack.entities().iter().flat_map(|e| e.streams().iter().cloned()));
    }
    Ok(mapped)
}

/// Returns a warning if no pinned pack consumes the stream.
fn unmapped_stream_warning(
    services: &Services,
    tenant: TenantId,
    stream: &str,
) -> Result<Option<String>, Error> {
    let mapped = mapped_streams(services, tenant)?;
    let message = || {
        let mapped: Vec<_> = mapped.iter().map(String::as_str).collect();
        format!(
            "no pack maps the stream {stream:?}, so its records stay in Bronze; use a mapped \
             stream name ({}), set with `stream` on a files connector, or load a pack for this \
             stream",
            mapped.join(", ")
        )
    };
    Ok((!mapped.contains(stream)).then(message))
}

/// Raises an alert about a stream, logging any failure.
async fn raise_alert(
    services: &Services,
    record: &Record,
    run: RunId,
    kind: &str,
    stream: &str,
    message: impl Into<Message>,
) {
    let about = Alert::new(record.tenant_id, kind, format!("{}/{stream}", record.name), message);
    let alert = Alert { run: Some(run), connector: Some(record.id), ..about };
    if let Err(e) = services.catalog.propose("node", Command::RaiseAlert(alert)).await {
        tracing::warn!(%run, kind, error = %Error::from(e), "an alert could not be raised");
    }
}

/// Raises an alert for a failing run whose connector stays active, unless the previous run failed
/// too. Call this before finishing the run, so that clients following it see the alert.
pub(crate) async fn raise_run_failed(
    services: &Services,
    record: &Record,
    run: &Run,
    error: &Message,
) {
    if was_reported(services, run).unwrap_or_default() {
        return;
    }
    let message = format!(
        "a run of {:?} failed: {error}; other streams are unaffected, and the next run \
         resumes from the last checkpoint",
        run.entity
    );
    raise_alert(
        services,
        record,
        run.id,
        "run_failed",
        &run.entity,
        Message::of(message, &error.advice),
    )
    .await;
}

/// Returns whether this run or the previous one has already reported a failure.
fn was_reported(services: &Services, run: &Run) -> Result<bool, Error> {
    let view = services.catalog.view();
    let mut from = (run.tenant_id, run.started_at as u64);
    while let Some(((tenant, at), alert)) =
        view.next::<Alerts>(&run.tenant_id, &from).map_err(Error::from)?
    {
        if alert.kind == "run_failed" && alert.run == Some(run.id) {
            return Ok(true);
        }
        from = (tenant, at + 1);
    }
    failed_before(&view, run)
}

/// Returns whether the stream's previous run failed, searching only recent runs.
fn failed_before(view: &View<'_>, run: &Run) -> Result<bool, Error> {
    let mut at = run.id;
    for _ in 0..RUNS_BEFORE {
        let before = RunId(uuid::Uuid::from_u128(at.0.as_u128().saturating_sub(1)));
        let Some(((_, id), earlier_run)) =
            view.previous::<Runs>(&run.tenant_id, &(run.tenant_id, before)).map_err(Error::from)?
        else {
            break;
        };
        if (earlier_run.connector_id, &earlier_run.entity) == (run.connector_id, &run.entity) {
            return Ok(earlier_run.status == RunStatus::Failed);
        }
        at = id;
    }
    Ok(false)
}

/// Returns a source's Bronze table, such as `bronze.files_opportunity` for `files.opportunity`.
pub fn bronze_table(
    kinds: &[Arc<dyn ConnectorKind>],
    tenant: TenantId,
    kind: &str,
    stream: &str,
) -> Result<TableSpec, Error> {
    let marks = kinds.iter().any(|k| k.name() == kind && k.prefixes_streams());
    let unprefixed = stream.strip_prefix(kind).and_then(|rest| rest.strip_prefix('_'));
    let subject = paths::source(kind, unprefixed.filter(|_| marks).unwrap_or(stream))?;
    let name = subject.replace(['.', '-'], "_");
    let root = paths::bronze_root(tenant, &subject);
    let spec = TableSpec::new(Layer::Bronze, &name, root, encode_schema(&schemas::bronze())?);
    Ok(TableSpec { subject, ..spec })
}

/// Returns [`bronze_table`], with a suffix if its name belongs to a stream that differs only in
/// punctuation.
pub fn resolve_bronze_table(
    services: &Services,
    tenant: TenantId,
    kind: &str,
    stream: &str,
) -> Result<TableSpec, Error> {
    let mut spec = bronze_table(&services.kinds, tenant, kind, stream)?;
    let view = services.catalog.view();
    let find = |name: &str| view.table_by_name(tenant, Layer::Bronze, name).map_err(Error::from);
    let distinct = format!("{}_{:08x}", spec.name, xxh3_64(spec.subject.as_bytes()) >> 32);
    let is_taken = find(&spec.name)?.is_some_and(|table| table.subject != spec.subject);
    if is_taken || find(&distinct)?.is_some_and(|table| table.subject == spec.subject) {
        spec.name = distinct;
    }
    Ok(spec)
}

/// Returns the system tables of a new tenant.
pub fn system_tables(tenant: TenantId) -> Result<Vec<TableSpec>, Error> {
    let spec = |name: &str, schema: arrow_schema::SchemaRef| -> Result<TableSpec, Error> {
        let root = paths::system_root(tenant, name);
        Ok(TableSpec::new(Layer::System, name, root, encode_schema(&schema)?))
    };
    Ok(vec![
        spec("data_quality_results", schemas::quality_results())?,
        spec("dead_letters", schemas::dead_letters())?,
    ])
}
