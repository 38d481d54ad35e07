//! Deletes dropped files after a day, when no reader can still need them. See
//! [`super::delete_orphans`] for files that were never committed.
//!
//! Data files are kept longer while a published Iceberg snapshot may name them. They stay in
//! `Dropped`, which also protects them from the orphan sweep.

use std::collections::HashMap;
use std::sync::Arc;
use std::time::Duration;

use futures::TryStreamExt as _;
use lakewright_catalog::command::{Command, PublishCommand, PublishStep};
use lakewright_catalog::records::{DroppedFile, MAX_PIN_US, Publication};
use lakewright_proto::{Advise as _, FileId, Step, TableId, boxed};
use lakewright_storage::paths::UPLOAD_ROOT;
use lakewright_storage::waiting;

use super::due_objects::delete;
use crate::error::WorkError;
use crate::services::Services;

/// The retention of dropped files, which exceeds the ticket lifetime plus the longest query.
const KEEP_US: i64 = 24 * 3_600 * 1_000_000;
/// The sweep interval.
const INTERVAL: Duration = Duration::from_secs(600);

/// Sweeps until the node stops.
#[boxed]
pub async fn sweep(services: Arc<Services>) {
    tokio::join!(sweep_old(&services), Box::pin(super::reclaim_index::reclaim(&services)));
}

async fn sweep_old(services: &Services) {
    loop {
        match sweep_all(services).await {
            Ok(0) => {}
            Ok(n) => tracing::info!(files = n, "dropped files deleted"),
            Err(e) => tracing::warn!(error = %e, "failed to sweep dropped files; will retry"),
        }
        if let Err(e) = sweep_uploads(services).await {
            tracing::warn!(error = %e, "old uploads could not be deleted");
        }
        tokio::select! {
            () = tokio::time::sleep(INTERVAL) => {}
            () = services.stop_fetching.cancelled() => return,
        }
    }
}

/// Deletes the console's expired uploads, and others that are more than a day old.
async fn sweep_uploads(services: &Services) -> Result<(), WorkError> {
    if !services.is_home(services.cluster.system_tenant) {
        return Ok(());
    }
    let now = {
        let view = services.catalog.view();
        if view.cluster()?.is_some_and(|cluster| cluster.doubts_clock()) {
            return Ok(());
        }
        view.store().clock()?.0.min(lakewright_storage::clock::now_us())
    };
    for upload in waiting::list_all(&services.store).await? {
        if upload.is_expired(now) {
            waiting::delete(&services.store, &upload.folder, |_| true).await?;
        }
    }
    let mut objects = services.store.list(UPLOAD_ROOT);
    while let Some(object) = objects.try_next().await? {
        if object.last_modified.timestamp_micros() < now - KEEP_US {
            services.store.delete(object.location.as_ref()).await?;
        }
    }
    Ok(())
}

async fn sweep_all(services: &Services) -> Result<usize, WorkError> {
    // One node sweeps for the whole cluster.
    if !services.is_home(services.cluster.system_tenant) {
        return Ok(0);
    }
    let (now, _) = services.catalog.view().store().clock()?;
    sweep_once(services, now).await
}

/// Deletes the objects that are due and returns their count. `now` is catalog time in microseconds
/// since 1970.
pub async fn sweep_once(services: &Services, now: i64) -> Result<usize, WorkError> {
    let mut swept = 0;
    let mut after = None;
    while !services.stop_fetching.is_cancelled() {
        let page = services.catalog.view().sweep_due_after(after, now, KEEP_US)?;
        let Some((last, _)) = page.last() else { break };
        after = Some(*last);
        let due = unpublished(services, page, now).await?;
        swept += delete(services, due).await?;
        tokio::task::yield_now().await;
    }
    Ok(swept)
}

/// Selects the objects that no Iceberg snapshot needs.
async fn unpublished(
    services: &Services,
    page: Vec<((u64, FileId), DroppedFile)>,
    now: i64,
) -> Result<Vec<(u64, FileId, String)>, WorkError> {
    let mut tables: HashMap<TableId, Vec<_>> = HashMap::new();
    let mut due = Vec::new();
    for ((at, id), dropped) in page {
        // Snapshots do not name deletion vectors, index runs or manifests.
        match dropped.path.ends_with(".parquet") {
            true => tables.entry(dropped.table).or_default().push((at, id, dropped.path)),
            false => due.push((at, id, dropped.path)),
        }
    }
    for (table, mut files) in tables {
        let publications = services.catalog.view().publications_of(table)?;
        files.retain(|file| !publications.iter().any(|p| is_pinned(p, file.0 as i64, now)));
        let Some(newest) = files.last().map(|file| file.0 as i64) else { continue };
        for publication in &publications {
            if publication.current.as_ref().is_some_and(|c| c.snapshot.at < newest) {
                withdraw(services, publication).await?;
            }
        }
        due.extend(files);
    }
    Ok(due)
}

fn is_pinned(publication: &Publication, dropped_at: i64, now: i64) -> bool {
    let oldest = publication.oldest_pin(now).filter(|_| now - dropped_at < MAX_PIN_US);
    publication.in_grace(now).chain(oldest).any(|pin| pin.at < dropped_at)
}

/// Ends a publication whose current snapshot is about to lose a file.
async fn withdraw(services: &Services, publication: &Publication) -> Result<(), WorkError> {
    let name = publication.name.qualified();
    let alert = format!(
        "the Iceberg table {name} was withdrawn because it has been out of date for 7 days"
    )
    .advise("; run `{}` to publish it again or to see the cause", [Step::PublishTable.on(&name)]);
    let command = PublishCommand::on(publication, PublishStep::Withdraw(Some(alert)));
    services.catalog.propose("node", Command::Publish(command)).await?;
    Ok(())
}
