//! Transactions on a Silver table: loads, replacements, column changes and their undoing.
//!
//! The [crate documentation](crate) defines operations, revisions and swaps, and what it means to
//! withdraw and release records. The **boundary** of a replacement is the set of earlier records
//! that it supersedes. Committing it withdraws those that are in effect, and undoing it releases
//! them. A **staged** export is in Bronze, but stays withdrawn until it is applied.
//!
//! A transaction holds the table's name in the catalog, so others queue behind it. An ordinary load
//! merges its records as they arrive, and the catalog hides them from queries until it commits.
//! Everything else is a *revision*: a rebuild from other records or with another pack, which one
//! catalog command swaps in. A load that fails or is abandoned is rolled back by a revision too.

mod corrections;
mod deliveries;
pub mod files;
mod history;
mod losses;
mod recovery;
pub mod restore;
mod revision;
mod rule;
pub mod slices;
mod target;
mod text_key;
mod trial;
mod undo;

use std::sync::Arc;

use lakewright_catalog::command::{Command, OperationStep as Step};
use lakewright_catalog::keyspace::Connectors;
use lakewright_catalog::records::{
    Connector, OpenOperation, OperationState, RecordSet, Revision, RunMode, RunScope, Table,
};
pub use lakewright_catalog::records::{Effect, LoadedFile, Operation, OperationKind};
use lakewright_catalog::{ProposeError, Read as _, View};
use lakewright_proto::{Error, ErrorCode, Layer, RunId, TenantId, boxed};
use lakewright_storage::crash;
use serde_json::Value;
use tokio::sync::OwnedMutexGuard;

pub use self::corrections::Displaced;
pub use self::deliveries::{find as find_delivery, left_out};
pub use self::history::{history, is_blank, loads};
pub use self::losses::{Loss, MAX_SAMPLES, changed_values, losses, records_of_keys};
use self::recovery::{conclude, is_abandoned, merged, rebuilt, take_over};
pub use self::recovery::{discard_pack, fail_interrupted, watch};
pub use self::rule::settle;
pub use self::target::Target;
pub use self::text_key::compare_as_text;
pub use self::trial::{Trial, preview};
pub use self::undo::Undo;
use crate::packs::tables::pinned_tables;
use crate::runs::resolve_bronze_table;
use crate::runs::source::build_source;
use crate::services::Services;
use crate::services::in_progress::{Busy, Work};

/// The transactions that may wait for one table on a node.
const MAX_QUEUED: usize = 64;

fn conflict(message: impl Into<String>) -> Error {
    Error::new(ErrorCode::Conflict, message)
}

/// Exclusive access to a Silver table's name. Dropping it rolls back.
pub struct Transaction {
    services: Arc<Services>,
    principal: String,
    tenant: TenantId,
    table: String,
    id: RunId,
    /// The earlier records that a replacement leaves in effect.
    pub kept: RecordSet,
    turn: Option<OwnedMutexGuard<()>>,
    /// A load counts as a whole instead.
    _busy: Option<Busy>,
}

impl Drop for Transaction {
    fn drop(&mut self) {
        self.turn = None;
        self.services.rebuilds.due.notify_one();
    }
}

impl Transaction {
    /// Waits for earlier transactions, merges and rebuilds of a table, which need not exist.
    #[boxed]
    pub async fn begin(
        services: &Arc<Services>,
        principal: &str,
        tenant: TenantId,
        table: &str,
        kind: OperationKind,
        summary: String,
    ) -> Result<Self, Error> {
        let queue = services.rebuilds.transactions.of((tenant, table.to_owned()));
        if Arc::strong_count(&queue) > MAX_QUEUED {
            let message =
                format!("{MAX_QUEUED} operations are waiting for table {table}; retry later");
            return Err(Error::new(ErrorCode::ResourceExhausted, message));
        }
        let tx = Self {
            _busy: (kind != OperationKind::Load)
                .then(|| services.in_progress.begin(Work::TableChange)),
            turn: Some(queue.lock_owned().await),
            services: Arc::clone(services),
            principal: principal.to_owned(),
            tenant,
            table: table.to_owned(),
            id: RunId::generate(),
            kept: RecordSet::default(),
        };
        Box::pin(tx.acquire(Operation::new(tx.id, kind, principal, summary))).await?;
        if kind != OperationKind::Drop {
            let last = services.catalog.view().last_commit()?;
            services
                .wait_for(|view| {
                    // A replacement or an undo may be the remedy for a rebuild that fails.
                    Ok(rebuilt(view, tenant, table)
                        .unwrap_or(Some(()))
                        .and(merged(view, tenant, table, last)?))
                })
                .await?;
        }
        Ok(tx)
    }

    async fn acquire(&self, operation: Operation) -> Result<(), Error> {
        let Self { services, tenant, table, .. } = self;
        loop {
            let is_free = |view: &View<'_>| match view.transaction_on(*tenant, table)? {
                Some(open) => {
                    Ok(is_abandoned(view, services.node, &open)?.then_some(Some(open.id)))
                }
                None => Ok(Some(None)),
            };
            // A dead node's grace ends without a change of the catalog.
            let free = tokio::time::timeout(recovery::INTERVAL, services.wait_for(is_free));
            let Ok(abandoned) = free.await else { continue };
            if let Some(other) = abandoned? {
                take_over(services, (*tenant, table, other)).await?;
            }
            match self.step(Step::Begin(services.node, Box::new(operation.clone()))).await {
                Err(ProposeError::NotDone(e)) if e.code == ErrorCode::AlreadyExists => {}
                outcome => return Ok(outcome?),
            }
        }
    }

    /// Returns the ID under which the table's log lists the transaction.
    pub fn id(&self) -> RunId {
        self.id
    }

    async fn step(&self, step: Step) -> Result<(), ProposeError> {
        self.services.propose_step(&self.principal, (self.tenant, &self.table, self.id), step).await
    }

    /// Returns the transaction's record, unless it has failed.
    fn open(&self, view: &View<'_>) -> Result<OpenOperation, Error> {
        let table = &self.table;
        match view.transaction_on(self.tenant, table)?.filter(|open| open.id == self.id) {
            Some(OpenOperation { failure: Some(why), .. }) => {
                Err(conflict(format!("table {table} was not changed: {why}")))
            }
            Some(open) => Ok(open),
            None => Err(Error::new(ErrorCode::UnknownOutcome, "another node ended the operation")
                .advise("; see `{}`", [lakewright_proto::Step::ListOperations.on(table)])),
        }
    }

    fn state(&self) -> Result<(Table, OpenOperation), Error> {
        let view = self.services.catalog.view();
        let missing =
            || Error::new(ErrorCode::NotFound, format!("table {} does not exist", self.table));
        let table = view.table_by_name(self.tenant, Layer::Silver, &self.table)?;
        Ok((table.filter(|table| table.buckets > 0).ok_or_else(missing)?, self.open(&view)?))
    }

    /// Creates or widens the table for a load, and waits for its rebuild. A new table leaves out the
    /// connector's earlier records, which belonged to a dropped table.
    #[boxed]
    pub async fn pin(&mut self, hash: &str, connector: &Connector) -> Result<(), Error> {
        let services = &self.services;
        let tenant = self.tenant;
        let tables = pinned_tables(services, tenant, hash)?;
        let hash = hash.to_owned();
        self.step(Step::Pin(hash, tables, connector.id)).await?;
        services.wait_for(|view| rebuilt(view, tenant, &self.table)).await
    }

    /// Makes the load a replacement. Its records are validated with this pack version, and take the
    /// place of the connector's earlier records when it commits.
    #[boxed]
    pub async fn replace(&mut self, hash: &str, connector: &Connector) -> Result<(), Error> {
        Ok(self.step(Step::Stage(hash.to_owned(), connector.id)).await?)
    }

    /// Starts a run that reads everything that `config` selects. The previous run must have ended.
    #[boxed]
    pub async fn start_run(
        &mut self,
        connector: &Connector,
        stream: &str,
        config: &Value,
    ) -> Result<RunId, Error> {
        let services = &self.services;
        let scope = RunScope::Full;
        let run = services.catalog.view().next_run_id(self.tenant)?;
        let stored = services.catalog.view().get::<Connectors>(&(self.tenant, connector.id))?;
        let run_connector = Connector {
            config_json: config.to_string(),
            ..stored.unwrap_or_else(|| connector.clone())
        };
        let shards = build_source(services, &run_connector)?.shards(stream, scope).await;
        let shards = shards.map_err(|e| Error::new(ErrorCode::Unavailable, e.to_string()))?;
        let (table, open) = self.state()?;
        // A rebuild may be unable to finish until a lost file is back.
        let is_whole = services.catalog.view().lost_files(&table)?.is_empty();
        if open.operation.kind == OperationKind::Load && is_whole {
            services.wait_for(|view| rebuilt(view, self.tenant, &self.table)).await?;
        }
        self.step(Step::Run(run, run_connector.config_json)).await?;
        // Otherwise, a restore would adopt the run's records as if they had been committed.
        services.catalog.persist().await?;
        // The position of an earlier load would skip files, or parts of them.
        let tenant = self.tenant;
        let name = stream.to_owned();
        let reset = Command::ResetStream { tenant, connector: connector.id, stream: name };
        services.catalog.propose(&self.principal, reset).await?;
        let start = Command::StartRun {
            node: None,
            run,
            tenant: self.tenant,
            connector: connector.id,
            bronze: resolve_bronze_table(services, self.tenant, &connector.kind, stream)?,
            stream: stream.to_owned(),
            mode: RunMode::Batch,
            trigger: "manual".to_owned(),
            replay_of: None,
            shards: shards.into_iter().map(|shard| (shard.key, shard.parents)).collect(),
            scope,
        };
        services.catalog.propose(&self.principal, start).await?;
        Ok(run)
    }

    /// Commits a load whose runs have succeeded. Returns the effect of a replacement.
    #[boxed]
    pub async fn commit(self, files: Vec<LoadedFile>) -> Result<Option<Effect>, Error> {
        crash::point("load.commit.before");
        let (table, OpenOperation { operation, .. }) = self.state()?;
        if operation.kind != OperationKind::Replace {
            self.step(Step::Commit(files)).await?;
            return self.release().await.map(|()| None);
        }
        let pack = operation.pack_after.clone().unwrap_or_default();
        let mut revision = revision::of(
            &self.services,
            &table,
            Operation { files, boundary: operation.boundary.without(&self.kept), ..operation },
            OperationState::Committed,
        )?;
        if pack != revision.from_pack {
            revision::set_pack(&self.services, &table, &mut revision, &pack, &[])?;
        }
        self.revise_own(revision).await.map(Some)
    }

    /// Commits a load together with a rebuild, which applies a pack version that narrows types, or
    /// `supersedes` all earlier rows of its keyless files. If the rebuild is refused, as under a legal
    /// hold, this commits the load alone and returns the reason, unless it must withdraw records.
    #[boxed]
    pub async fn commit_rebuilt(
        self,
        mut files: Vec<LoadedFile>,
        typed: Option<&str>,
        supersedes: bool,
        displaced: &Displaced,
    ) -> Result<Result<Effect, Error>, Error> {
        crash::point("load.commit.before");
        let (table, open) = self.state()?;
        // As after a redo, rebuilds then apply only the last version of each file.
        let reversed = if supersedes { open.number } else { 0 };
        displaced.mark(&mut files);
        let boundary = displaced.records.clone();
        let replaces_file = displaced.is_named_file;
        let operation =
            Operation { files: files.clone(), reversed, boundary, replaces_file, ..open.operation };
        let planned = revision::of(&self.services, &table, operation, OperationState::Committed)?;
        // Its records are already in effect.
        let mut revision = Revision { release: Default::default(), ..planned };
        if let Some(hash) = typed {
            revision.from_pack =
                revision.operation.pack_after.replace(hash.to_owned()).unwrap_or_default();
            revision::set_pack(&self.services, &table, &mut revision, hash, &[])?;
        }
        match self.step(Step::Revise(Box::new(revision))).await {
            Err(ProposeError::NotDone(why)) if !displaced.records.is_empty() => {
                return self.rollback().await.and(Err(why));
            }
            Err(ProposeError::NotDone(why)) => {
                return Box::pin(self.commit(files)).await.map(|_| Err(why));
            }
            outcome => outcome?,
        }
        let effect = self.services.wait_for(|view| Ok(self.open(view)?.effect)).await?;
        self.release().await.map(|()| Ok(effect))
    }

    /// Rebuilds the table with a pack version that may change any column or the key, and commits.
    #[boxed]
    pub async fn alter(self, hash: &str, renames: Vec<(String, String)>) -> Result<Effect, Error> {
        let (table, open) = self.state()?;
        let services = Arc::clone(&self.services);
        let since = open.operation.started_at;
        let operation = Operation {
            kind: OperationKind::Alter,
            pack_after: Some(hash.to_owned()),
            ..open.operation
        };
        let revise = async {
            let mut revision =
                revision::of(&services, &table, operation, OperationState::Committed)?;
            revision::set_pack(&services, &table, &mut revision, hash, &renames)?;
            self.revise_own(revision).await
        };
        let outcome = Box::pin(revise).await;
        if outcome.is_err() {
            discard_pack(&services, table.tenant_id, hash, since).await;
        }
        outcome
    }

    /// Carries out a revision that was planned from the pack version at the transaction's start.
    async fn revise_own(self, revision: Revision) -> Result<Effect, Error> {
        let from_pack = revision.operation.pack_before.clone().unwrap_or_default();
        Box::pin(self.revise(Revision { from_pack, ..revision })).await
    }

    async fn revise(self, revision: Revision) -> Result<Effect, Error> {
        let readers = revision::readers(&self.services.catalog.view(), &self.state()?.0)?;
        self.step(Step::Revise(Box::new(revision))).await?;
        let effect = self.services.wait_for(|view| Ok(self.open(view)?.effect)).await?;
        self.release().await?;
        for other in readers.into_iter().filter(|other| other.name != self.table) {
            self.services.wait_for(|view| rebuilt(view, self.tenant, &other.name)).await?;
        }
        Ok(effect)
    }

    async fn release(&self) -> Result<(), Error> {
        crash::point("load.commit.after");
        let released =
            Box::pin(conclude(&self.services, (self.tenant, &self.table, self.id))).await;
        released.map_err(|e| {
            let message = format!(
                "table {} was changed, but the change is not yet safe from a restore: {}",
                self.table, e.message
            );
            Error::new(ErrorCode::UnknownOutcome, message)
        })?;
        self.await_children().await
    }

    /// Waits for the child tables that were not swapped with the table, as after a rollback or a
    /// column change. A rebuild that fails has an alert.
    #[boxed]
    async fn await_children(&self) -> Result<(), Error> {
        let view = || self.services.catalog.view();
        let tenant = self.tenant;
        let Some(table) = view().table_by_name(tenant, Layer::Silver, &self.table)? else {
            return Ok(());
        };
        let readers = revision::readers(&view(), &table)?;
        for child in readers.iter().filter(|other| other.is_child_of(&table)) {
            let is_done =
                |view: &View<'_>| Ok(rebuilt(view, tenant, &child.name).unwrap_or(Some(())));
            self.services.wait_for(is_done).await?;
        }
        Ok(())
    }

    /// Withdraws the load's records and its schema change.
    #[boxed]
    pub async fn rollback(self) -> Result<(), Error> {
        Box::pin(conclude(&self.services, (self.tenant, &self.table, self.id))).await?;
        self.await_children().await
    }

    /// Ends a transaction that only needed to hold the table.
    #[boxed]
    pub async fn finish(self) -> Result<(), Error> {
        self.rollback().await
    }
}
