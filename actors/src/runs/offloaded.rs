//! Runs source calls on the worker pool, so that slow listings do not block request threads.
//! Callers pass streams, and the source gets its own [names](super::names) for them.

use std::future::Future;
use std::sync::Arc;
use std::time::{Duration, Instant};

use async_trait::async_trait;
use lakewright_catalog::Catalog;
use lakewright_catalog::records::{Connector as Record, RunScope};
use lakewright_connector::aws::secrets::MAX_AGE;
use lakewright_connector::{
    Connector, DeclaredColumn, KeyPath, OpenShard, RunPlan, ShardReader, SourceError, SourceShard,
    StreamInfo,
};
use lakewright_proto::{SourcePosition, TenantId};
use tokio_util::task::AbortOnDropHandle;

use super::current::CurrentSource;
use super::host::read_error;
use super::names::StreamNames;
use crate::runtime::workers::Workers;
use crate::services::Services;

/// A source whose calls run on the worker pool.
pub struct OffloadedSource {
    source: CurrentSource,
    workers: Workers,
    tenant: TenantId,
    names: StreamNames,
    catalog: Catalog,
}

impl OffloadedSource {
    /// Wraps a connector's source.
    pub fn new(source: CurrentSource, services: &Services, record: &Record) -> Self {
        Self {
            source,
            workers: services.work.clone(),
            tenant: record.tenant_id,
            names: StreamNames::of(record),
            catalog: services.catalog.clone(),
        }
    }

    /// Makes a call, and repeats it once if it failed with a secret that has since been rotated.
    async fn call<T, F>(
        &self,
        call: impl FnOnce(Arc<dyn Connector>) -> F + Clone,
    ) -> Result<T, SourceError>
    where
        T: Send + 'static,
        F: Future<Output = Result<T, SourceError>> + Send + 'static,
    {
        let source = self.source.get(MAX_AGE).await?;
        let started = Instant::now();
        let first = call.clone()(source);
        let error = match self.run(first).await {
            Err(e @ (SourceError::Fatal(_) | SourceError::Persistent(_))) => e,
            other => return other,
        };
        if !self.source.has_new_secrets(started).await {
            return Err(error);
        }
        let source = self.source.get(Duration::ZERO).await?;
        self.run(call(source)).await
    }

    async fn run<T: Send + 'static>(
        &self,
        call: impl Future<Output = Result<T, SourceError>> + Send + 'static,
    ) -> Result<T, SourceError> {
        let future = self.workers.clone().of_tenant(self.tenant, call);
        let request = AbortOnDropHandle::new(self.workers.spawn(future));
        request.await.unwrap_or_else(|e| {
            Err(SourceError::fatal(format!("internal error in the connector: {e}")))
        })
    }
}

#[async_trait]
impl Connector for OffloadedSource {
    async fn test(&self) -> Result<String, SourceError> {
        let source = self.source.get(Duration::ZERO).await?;
        self.run(async move { source.test().await }).await
    }

    async fn discover(&self) -> Result<Vec<StreamInfo>, SourceError> {
        let discovered = self.call(|source| async move { source.discover().await }).await?;
        let names: Vec<String> = discovered.iter().map(|info| info.name.clone()).collect();
        let streams = self.names.all_in_lake(&self.catalog.view(), &names).map_err(read_error)?;
        Ok(discovered
            .into_iter()
            .zip(streams)
            .map(|(info, name)| StreamInfo { name, ..info })
            .collect())
    }

    async fn estimate(&self, stream: &str) -> Option<(u64, u64)> {
        let stream = self.names.at_source(stream).to_owned();
        self.call(move |source| async move { Ok(source.estimate(&stream).await) }).await.ok()?
    }

    async fn columns(&self, stream: &str) -> Result<Vec<DeclaredColumn>, SourceError> {
        let stream = self.names.at_source(stream).to_owned();
        self.call(move |source| async move { source.columns(&stream).await }).await
    }

    async fn key(&self, stream: &str) -> Result<Vec<KeyPath>, SourceError> {
        let stream = self.names.at_source(stream).to_owned();
        self.call(move |source| async move { source.key(&stream).await }).await
    }

    async fn shards(&self, stream: &str, scope: RunScope) -> Result<Vec<SourceShard>, SourceError> {
        let stream = self.names.at_source(stream).to_owned();
        self.call(move |source| async move { source.shards(&stream, scope).await }).await
    }

    async fn open(&self, shard: OpenShard) -> Result<Box<dyn ShardReader>, SourceError> {
        let shard = OpenShard { stream: self.names.at_source(&shard.stream).to_owned(), ..shard };
        self.call(|source| async move { source.open(shard).await }).await
    }

    async fn plan(
        &self,
        streams: &[(String, Option<SourcePosition>)],
        scope: RunScope,
    ) -> Result<RunPlan, SourceError> {
        let mut asked = streams.to_vec();
        for (stream, _) in &mut asked {
            *stream = self.names.at_source(stream).to_owned();
        }
        let mut plan =
            self.call(move |source| async move { source.plan(&asked, scope).await }).await?;
        for (planned, (stream, _)) in plan.streams.iter_mut().zip(streams) {
            planned.stream.clone_from(stream);
        }
        Ok(plan)
    }

    async fn file_names_digest(&self) -> Result<Option<u64>, SourceError> {
        self.call(|source| async move { source.file_names_digest().await }).await
    }

    async fn release(&self) -> Result<(), SourceError> {
        self.call(|source| async move { source.release().await }).await
    }

    async fn has_new_secrets(&self, since: Instant) -> bool {
        self.source.has_new_secrets(since).await
    }

    async fn check_key(&self, stream: &str) -> Result<(), SourceError> {
        let stream = self.names.at_source(stream).to_owned();
        self.call(move |source| async move { source.check_key(&stream).await }).await
    }

    fn can_recopy(&self) -> bool {
        self.source.last().is_some_and(|source| source.can_recopy())
    }

    fn keys_every_record(&self) -> bool {
        self.source.last().is_some_and(|source| source.keys_every_record())
    }

    fn redelivers(&self) -> bool {
        self.source.last().is_some_and(|source| source.redelivers())
    }

    fn streams_share_fate(&self) -> bool {
        self.source.last().is_none_or(|source| source.streams_share_fate())
    }

    fn classifies_errors(&self) -> bool {
        self.source.last().is_none_or(|source| source.classifies_errors())
    }
}
