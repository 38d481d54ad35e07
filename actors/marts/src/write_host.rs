//! Gives the transactions of the query engine the lake, the erased people and the builds of marts.

use std::sync::Arc;

use arrow_array::RecordBatch;
use futures::FutureExt as _;
use futures::future::BoxFuture;
use lakewright_actors::services::{Services, erased};
use lakewright_catalog::command::CommitGold;
use lakewright_proto::{Error, ErrorCode, FileId, Layer, ShardEpoch, TableId, TenantId};
use lakewright_query::QueryEngine;
use lakewright_query::tables::{StagedViews, WriteHost, Writes};
use lakewright_storage::StorageError;
use lakewright_storage::clock::now_us;
use lakewright_storage::object::Store;
use lakewright_storage::parquet::{Footer, Owner, Span};

use crate::{Staging, build, catch_up};

/// Attempts of a build that concurrent changes invalidate.
const MAX_BUILDS: usize = 3;
/// Builds in one command, which limits its size.
const MAX_STAGED: usize = 8;

/// Creates a transaction manager.
pub fn writes(services: &Arc<Services>, engine: &QueryEngine) -> Writes {
    Writes::new(engine, Arc::new(Host { services: Arc::clone(services), engine: engine.clone() }))
}

#[derive(Clone)]
struct Host {
    services: Arc<Services>,
    engine: QueryEngine,
}

impl Host {
    /// Encoding files is CPU-intensive, so builds stay off the request threads.
    fn in_background<T: Send + 'static>(
        &self,
        tenant: TenantId,
        work: BoxFuture<'static, Result<T, Error>>,
    ) -> BoxFuture<'_, Result<T, Error>> {
        self.services.work.clone().of_tenant(tenant, work).boxed()
    }

    async fn build_view(self, tenant: TenantId, view: String) -> Result<(), Error> {
        let mut attempts = 1;
        loop {
            let built = build(&self.services, &self.engine, tenant, Layer::Gold, &view, now_us());
            match built.boxed().await {
                Err(e) if e.code == ErrorCode::Conflict && attempts < MAX_BUILDS => attempts += 1,
                built => return built.map(drop),
            }
        }
    }

    async fn build_staged(self, staging: Staging) -> Result<Vec<CommitGold>, Error> {
        let mut builds = Vec::new();
        for name in &staging.changed {
            let built = staging.build(&self.services, &self.engine, name).boxed().await;
            builds.extend(built.map_err(|e| {
                let message =
                    format!("cannot build view {name}: {e}; the statement was rolled back");
                Error { message, ..e }
            })?);
        }
        builds.truncate(MAX_STAGED);
        Ok(builds)
    }
}

impl WriteHost for Host {
    #[expect(clippy::misnamed_getters, reason = "the next statement reads what this one writes")]
    fn store(&self) -> &Store {
        &self.services.caching_store
    }

    fn require_lake(&self) -> Result<(), Error> {
        self.services.outages.check().map_err(|why| Error::new(ErrorCode::Unavailable, why))
    }

    fn is_system(&self, tenant: TenantId) -> bool {
        tenant == self.services.cluster.system_tenant
    }

    fn footer(&self, tenant: TenantId, table: TableId, file: FileId, span: Span) -> Footer {
        self.services.footer(tenant, table, file, Owner::Bucket(0), ShardEpoch(0), span)
    }

    fn erased(&self, tenant: TenantId, rows: &RecordBatch) -> Result<Option<Vec<bool>>, Error> {
        let people = erased::people(&self.services, tenant)?;
        Ok(people.map(|people| people.rows("", rows)).transpose().map_err(StorageError::from)?)
    }

    fn refresh(
        &self,
        tenant: TenantId,
        layer: Layer,
        mart: String,
    ) -> BoxFuture<'_, Result<(), Error>> {
        let Self { services, engine } = self.clone();
        let work = async move { catch_up(&services, &engine, tenant, layer, &mart).await };
        self.in_background(tenant, work.boxed())
    }

    fn build(&self, tenant: TenantId, view: String) -> BoxFuture<'_, Result<(), Error>> {
        self.in_background(tenant, self.clone().build_view(tenant, view).boxed())
    }

    fn stage(&self, views: StagedViews) -> BoxFuture<'_, Result<Vec<CommitGold>, Error>> {
        let StagedViews { tenant, pack, changed, dropped } = views;
        let staging = Staging { tenant, pack, changed, dropped };
        self.in_background(tenant, self.clone().build_staged(staging).boxed())
    }
}
