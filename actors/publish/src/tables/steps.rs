//! The steps that bring one Iceberg table up to date. Callers hold the table's lock.

use std::future::Future;
use std::time::Duration;

use lakewright_catalog::command::{PublishCommand, PublishStep};
use lakewright_catalog::reads::lake::publish::Publishable;
use lakewright_catalog::records::{MAX_PIN_US, Publication, SnapshotPin, TableName};
use lakewright_catalog::{TableSnapshot, View};
use lakewright_iceberg::{Request, delete_all, delete_unused, write, write_hint};
use lakewright_proto::{Error, ErrorCode, Feature, Layer};
use lakewright_storage::clock::cluster_us;
use lakewright_storage::{StorageError, crash};
use serde_json::{Value, json};

use super::mirror::Published;
use super::publisher::{MAX_SKEW_US, Publisher};

/// How long publishing may fail before an alert is raised, in microseconds.
const ALERT_AFTER_US: i64 = 3_600 * 1_000_000;
const MIRROR_TIMEOUT: Duration = Duration::from_secs(60);
/// Attempts when another node publishes the same table.
const ATTEMPTS: usize = 4;
/// The maximum length of a stored error, in characters.
const MAX_MESSAGE: usize = 1_000;

pub(super) fn not_found(name: &TableName) -> Error {
    Error::new(ErrorCode::NotFound, format!("table {} does not exist", name.qualified()))
}

pub(super) fn disabled() -> Error {
    let message = "Iceberg publishing is turned off; set publish.enabled = true";
    Error::new(ErrorCode::InvalidArgument, message)
}

fn command(target: &Publishable, step: PublishStep) -> PublishCommand {
    let revision = target.publication.as_ref().map_or(0, |p| p.revision);
    PublishCommand { name: target.name.clone(), table: target.table.id, revision, step }
}

/// Identifies a table's rows, given their number. In Bronze and Silver, compaction also changes the
/// table's version.
fn content(view: &View<'_>, snapshot: &TableSnapshot) -> Result<String, Error> {
    let TableSnapshot { table, files, .. } = snapshot;
    let state = match table.layer {
        Layer::Bronze => json!(files.iter().map(|f| f.file.time_range.1).max()),
        _ if table.changes.is_some() => json!(view.gold_input(table)?),
        _ => json!(table.version),
    };
    Ok(state.to_string())
}

impl Publisher {
    /// Publishes a table if it has changed and its snapshot is older than `interval`, and records
    /// any failure.
    pub(super) async fn update(&self, name: &TableName, interval: Duration) -> Result<(), Error> {
        let mut result = Ok(());
        for _ in 0..ATTEMPTS {
            result = Box::pin(self.try_update(name, interval)).await;
            if !result.as_ref().is_err_and(|e| e.code == ErrorCode::Conflict) {
                break;
            }
        }
        if let Err(e) = &result
            && let Err(e) = Box::pin(self.note_failure(name, e)).await
        {
            tracing::warn!(table = name.qualified(), error = %e, "cannot record a failure to publish");
        }
        result
    }

    async fn try_update(&self, name: &TableName, interval: Duration) -> Result<(), Error> {
        let record = self.record(name)?;
        let target = self.target(name)?;
        if let Some(old) = record {
            let is_dropped = target.as_ref().is_none_or(|t| t.table.id != old.table);
            if is_dropped || old.current.is_none() && !self.options.enabled {
                self.withdraw(&old).await?;
                self.forget(name).await?;
                if !self.options.enabled {
                    return Ok(());
                }
            }
        }
        let Some(target) = target.filter(|target| !self.is_loading(target)) else { return Ok(()) };
        let is_due = self.write_due(&target, interval).is_some_and(|at| at <= cluster_us());
        if (is_due || self.needs_repair(&target).await?)
            && let Err(e) = Box::pin(self.commit(name, false)).await
        {
            if let Some(withdrawn) = self.record(name)?.filter(Publication::is_withdrawn) {
                self.unlist(&withdrawn).await?;
                self.withdraw(&withdrawn).await?;
            }
            return Err(e);
        }
        Box::pin(self.announce(name)).await
    }

    /// Returns whether the metadata file is missing, damaged or does not name the table's path.
    async fn needs_repair(&self, target: &Publishable) -> Result<bool, Error> {
        let Some(metadata) = target.metadata() else { return Ok(true) };
        match self.services.store.get(&metadata.key).await {
            Ok(bytes) => {
                let stored: Value = serde_json::from_slice(&bytes).unwrap_or_default();
                Ok(self.options.enabled && stored["location"].as_str() != target.path().as_deref())
            }
            Err(e) if e.is_lost() => Ok(true),
            Err(e) => Err(e.into()),
        }
    }

    /// Writes the metadata of the table's current version and commits it.
    pub(super) async fn commit(&self, name: &TableName, purge: bool) -> Result<(), Error> {
        if !self.options.enabled {
            return Err(disabled());
        }
        let _permit = self.writers.acquire().await;
        let services = &self.services;
        // Read before the rows, so that the rows of a failed mart never lose their notice.
        let notice = self.lasting_notice(name)?;
        let (target, snapshot, read, is_newest_day, is_declared, content) = {
            let view = services.catalog.view();
            let target = view.publishable(name)?.ok_or_else(|| not_found(name))?;
            if view.loading(&target.table)?.is_some() {
                let message = format!("table {} has an unfinished load", name.qualified());
                return Err(Error::new(ErrorCode::Conflict, message));
            }
            let (at, version) = view.store().clock()?;
            let mut snapshot = match target.table.layer {
                Layer::Gold => view.daily_snapshot(&target.table, version)?,
                _ => view.table_snapshot(&target.table, Some(version))?,
            };
            let is_table = name.name == target.table.name;
            let is_newest_day = is_table && view.publishes_days_apart(&target.table)?;
            let is_declared = is_table && view.publishes_as_declared(&target.table)?;
            if is_newest_day && view.is_newest_day_unfiled(&target.table, version)? {
                snapshot.files.clear();
            }
            let content = content(&view, &snapshot)?;
            (target, snapshot, SnapshotPin { version, at }, is_newest_day, is_declared, content)
        };
        // Iceberg rejects snapshots that are out of order, and clocks differ slightly.
        let last = target.metadata().map_or(0, |metadata| metadata.published_at);
        let now = cluster_us();
        let now = if last - now <= MAX_SKEW_US { now.max(last) } else { now };
        let store = &services.caching_store;
        let incarnation = services.cluster.incarnation;
        let mut snapshot =
            snapshot.with_folded(store.inner().as_ref(), &services.manifests).await?;
        if is_newest_day {
            snapshot.keep_newest_day();
        }
        // Nodes of 1.1 would publish the table without its partition again.
        let is_one_day = is_newest_day && services.catalog.supports(Feature::Version2)?;
        let request = Request {
            store,
            target: &target,
            read,
            content,
            notice,
            incarnation,
            now,
            purge,
            is_declared,
            is_one_day,
        };
        let (metadata, puts) = write(&request, snapshot.files).await?;
        self.pace.note(&metadata.key, puts);
        let metadata = Box::new(metadata);
        crash::point("publish.files.written");
        self.propose(command(&target, PublishStep::Commit { metadata, purge })).await?;
        crash::point("publish.commit.after");
        Ok(())
    }

    /// Points the version hint and the external catalog to the current metadata.
    async fn announce(&self, name: &TableName) -> Result<(), Error> {
        let mut may_be_stale = false;
        for _ in 0..ATTEMPTS {
            let Some(target) = self.target(name)? else { break };
            let Some((p, metadata)) = target.publication.as_ref().zip(target.metadata()) else {
                break;
            };
            if self.is_announced(p) && p.failure.is_none() && !may_be_stale {
                break;
            }
            self.services.check_store().await?;
            write_hint(&self.services.store, &p.directory, &metadata.key).await?;
            let mirror_id = self.mirror_id();
            if let Some(mirror) = &self.mirror {
                let published = self.load(&target).await?;
                if let Err(e) = self.call_mirror(mirror.update(&published)).await {
                    // The snapshot that the external catalog has is no longer protected.
                    if p.failure.as_ref().is_some_and(|f| cluster_us() - f.since >= MAX_PIN_US) {
                        self.unlist(p).await?;
                    }
                    return Err(e);
                }
            }
            crash::point("publish.announced");
            match self.propose(command(&target, PublishStep::Acknowledge(mirror_id))).await {
                // Another node has published since, and its announcement may have been overwritten.
                Err(e) if e.code == ErrorCode::Conflict => may_be_stale = true,
                result => return result,
            }
        }
        Ok(())
    }

    pub(super) async fn load(&self, target: &Publishable) -> Result<Published, Error> {
        let published = target.publication.as_ref().zip(self.usable(target));
        let (p, current) = published.ok_or_else(|| not_found(&target.name))?;
        let mut metadata: Value =
            serde_json::from_slice(&self.services.store.get(&current.key).await?)
                .map_err(|e| StorageError::corrupt(&current.key, e.to_string()))?;
        // DuckDB and Lake Formation confine credentials to the location, so it must hold the data.
        if let Some(location) = metadata.get_mut("location") {
            *location = self.services.store.location(&target.table.root).into();
        }
        Ok(Published {
            name: p.name.clone(),
            tenant_slug: p.tenant_slug.clone(),
            table: p.table,
            root: target.table.root.clone(),
            metadata_location: current.location(),
            metadata,
        })
    }

    async fn call_mirror(
        &self,
        call: impl Future<Output = Result<(), Error>>,
    ) -> Result<(), Error> {
        let limited = async {
            let _permit = self.mirror_calls.acquire().await;
            call.await
        };
        let late = format!("the external catalog did not respond within {MIRROR_TIMEOUT:?}");
        let result = tokio::time::timeout(MIRROR_TIMEOUT, limited).await;
        result.map_err(|_| Error::new(ErrorCode::Unavailable, late))?
    }

    /// Deletes the objects that only expired snapshots use.
    pub(super) async fn clean(&self, name: &TableName) -> Result<(), Error> {
        let now = cluster_us();
        let store = &self.services.store;
        let Some(p) = self.record(name)? else { return Ok(()) };
        let oldest = p.oldest_pin(now).map_or(0, |pin| pin.version);
        if oldest <= p.cleaned || self.services.catalog.view().holds_objects(now)? {
            return Ok(());
        }
        self.services.check_store().await?;
        delete_unused(store, &p.directory, oldest).await?;
        self.propose(PublishCommand::on(&p, PublishStep::Cleaned(oldest))).await
    }

    /// Ends all snapshots of a table and deletes their objects.
    pub(super) async fn withdraw(&self, p: &Publication) -> Result<(), Error> {
        // The new revision fences every publisher that could still use the objects.
        self.propose(PublishCommand::on(p, PublishStep::Withdraw(None))).await?;
        self.services.check_store().await?;
        let Some(p) = self.record(&p.name)?.filter(Publication::is_withdrawn) else {
            let message = format!("{} was published concurrently", p.name.qualified());
            return Err(Error::new(ErrorCode::Conflict, message));
        };
        Ok(delete_all(&self.services.store, &p.directory, p.revision).await?)
    }

    async fn unlist(&self, p: &Publication) -> Result<(), Error> {
        match &self.mirror {
            Some(mirror) => self.call_mirror(mirror.remove(&p.tenant_slug, &p.name)).await,
            None => Ok(()),
        }
    }

    async fn forget(&self, name: &TableName) -> Result<(), Error> {
        let Some(p) = self.record(name)?.filter(Publication::is_withdrawn) else { return Ok(()) };
        // If the lake turns out to have moved, the deleted table must still leave Glue.
        let is_undecided = self.services.catalog.view().site()?.is_undecided();
        if is_undecided && self.mirror.is_some() && self.target(name)?.is_none() {
            return Ok(());
        }
        self.unlist(&p).await?;
        self.propose(PublishCommand::on(&p, PublishStep::Forget)).await
    }

    async fn note_failure(&self, name: &TableName, error: &Error) -> Result<(), Error> {
        let message: String = error.message.chars().take(MAX_MESSAGE).collect();
        let shown = name.qualified();
        let recorded = self.record(name)?;
        let failure = recorded.as_ref().and_then(|p| p.failure.as_ref());
        let is_overdue =
            failure.is_some_and(|f| !f.alerted && cluster_us() - f.since >= ALERT_AFTER_US);
        if !is_overdue && failure.is_some_and(|f| f.message == message) {
            return Ok(());
        }
        tracing::warn!(tenant = %name.tenant_id, table = shown, %error, "failed to publish a table; will retry");
        let alert = is_overdue.then(|| {
            format!(
                "the Iceberg table {shown} has been out of date for over an hour, and its files \
                 are kept for at most 7 days: {message}"
            )
        });
        let step = PublishStep::Fail { message, alert };
        match (recorded, self.target(name)?) {
            (Some(p), _) => self.propose(PublishCommand::on(&p, step)).await,
            (None, Some(target)) => self.propose(command(&target, step)).await,
            (None, None) => Ok(()),
        }
    }
}
