//! Copies the spools to the lake, adds their totals to the catalog, and reads and expires the files.
//!
//! The upload of a part that has grown replaces its file. So a retry adds no duplicates, and there
//! are no small files to compact.

use std::ops::Range;
use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use chrono::{DateTime, NaiveDate};
use futures::{StreamExt as _, TryFutureExt as _, TryStreamExt as _, stream};
use lakewright_catalog::Read as _;
use lakewright_catalog::command::{Command, UsageCommand};
use lakewright_catalog::keyspace::{AccessDays, Holds, LifecyclePolicies, Nodes, Tenants};
use lakewright_catalog::records::{AccessCounts, NodeState};
use lakewright_proto::time::DAY_US;
use lakewright_proto::{Error, TenantId, boxed};
use lakewright_storage::clock::cluster_us;
use lakewright_storage::error::{Result, StorageError};
use lakewright_storage::integrity::embedded::Format;
use lakewright_storage::paths::{ACCESS_LOG_DAYS, access_log_part, access_log_root};
use object_store::path::Path;
use object_store::{ObjectMeta, ObjectStore, ObjectStoreExt as _};
use parquet::arrow::ArrowWriter;
use parquet::arrow::arrow_reader::ParquetRecordBatchReaderBuilder as Reader;
use parquet::basic::{Compression, ZstdLevel};
use parquet::file::properties::WriterProperties;

use super::Activity;
use super::entry::{COLUMNS, Entry};
use super::spool::{self, PART_BYTES, Period, Spool};
use crate::execution::log;
use crate::relations::system::cells::batch;
use crate::relations::system::pages::Pages;

const UPLOAD_EVERY: Duration = Duration::from_secs(30);
/// Each count makes the marts that read `system.access_days` stale.
const COUNT_EVERY: Duration = Duration::from_secs(3_600);
const CONCURRENCY: usize = 8;

impl Activity {
    /// Uploads and counts entries as they become due. It makes no request without new entries.
    #[boxed]
    pub async fn maintain(&self) {
        loop {
            tokio::time::sleep(UPLOAD_EVERY).await;
            // A drained node may be removed, after which it cannot change the catalog.
            let node = self.catalog.view().get::<Nodes>(&self.node).ok().flatten();
            let is_leaving = node.is_some_and(|node| node.state == NodeState::Draining);
            self.flush_all(if is_leaving { Duration::ZERO } else { COUNT_EVERY }).await;
        }
    }

    /// Uploads all entries, and counts those of each tenant whose oldest has waited `count_after`.
    #[boxed]
    pub async fn flush_all(&self, count_after: Duration) {
        let tenants: Vec<TenantId> = {
            let mut spools = self.spools.lock();
            spools.retain(|_, spool| {
                Arc::strong_count(spool) > 1 || !spool.periods.lock().is_empty()
            });
            spools.keys().copied().collect()
        };
        let flush = |tenant: TenantId| async move {
            if let Err(error) = Box::pin(self.flush(tenant, count_after)).await {
                tracing::warn!(target: log::ACTIVITY_LAKE, %tenant, %error, "cannot store the access log; will retry");
            }
        };
        stream::iter(tenants).for_each_concurrent(CONCURRENCY, flush).await;
    }

    pub(super) async fn flush(&self, tenant: TenantId, count_after: Duration) -> Result<()> {
        let Some(spool) = self.spools.lock().get(&tenant).cloned() else { return Ok(()) };
        let _turn = spool.turn.lock().await;
        *spool.file.lock() = None;
        let exists = self.catalog.view().get::<Tenants>(&tenant)?.is_some();
        let (is_due, periods) = {
            let mut periods = spool.periods.lock();
            let age = |p: &Period| Duration::from_micros(cluster_us().abs_diff(p.opened_at));
            let is_due = !exists || periods.iter().any(|p| age(p) >= count_after);
            if is_due {
                periods.iter_mut().for_each(|period| period.current = None);
            }
            (is_due, periods.clone())
        };
        if exists {
            // Lost files are replaced before a query reads them, and before the spool is deleted.
            let checks = is_due || count_after == Duration::MAX;
            for period in &periods {
                self.upload(tenant, &spool, period, checks).await?;
            }
        }
        if !is_due {
            return Ok(());
        }
        for period in periods {
            if exists {
                let count = UsageCommand::Count((tenant, period.day(), period.id), period.counts);
                Box::pin(self.catalog.propose("node", Command::Usage(count)))
                    .await
                    .map_err(Error::from)?;
            }
            spool.periods.lock().retain(|other| other.id != period.id);
            tokio::fs::remove_dir_all(&period.dir).await.map_err(on_disk)?;
        }
        self.expire(tenant).await
    }

    async fn upload(
        &self,
        tenant: TenantId,
        spool: &Spool,
        period: &Period,
        checks: bool,
    ) -> Result<()> {
        for (&number, &part) in &period.parts {
            let path = Path::from(access_log_part(tenant, period.day(), period.id, number));
            if part.uploaded == part.bytes
                && !(checks && is_missing(self.store.as_ref(), &path).await?)
            {
                continue;
            }
            let file = period.file(number);
            let (bytes, counts) = blocking(move || encode(file, part.bytes)).await?;
            // After a power failure, the lake can have more than the disk.
            let stored =
                if part.is_recovered { open(self.store.as_ref(), &path).await } else { Ok(None) };
            let stored = stored.or_else(|e| if e.is_lost() { Ok(None) } else { Err(e) })?;
            let stored = stored.map_or(0, |file| file.metadata().file_metadata().num_rows() as u64);
            if counts.values().map(|count| count.accesses).sum::<u64>() > stored {
                self.store.put(&path, bytes.into()).await?;
            }
            let is_full = part.bytes >= PART_BYTES;
            let file = period.file(number);
            if is_full {
                blocking(move || spool::retire(&file, &counts).map_err(on_disk)).await?;
            }
            if let Some(live) = spool.periods.lock().iter_mut().find(|live| live.id == period.id) {
                live.parts.entry(number).or_default().uploaded = part.bytes;
                if is_full {
                    live.parts.remove(&number);
                }
            }
        }
        Ok(())
    }

    /// Returns the first day to keep, if the tenant may have files that can expire.
    fn first_kept_day(&self, tenant: TenantId) -> Result<Option<i64>> {
        let view = self.catalog.view();
        let now = view.store().clock()?.0;
        let first = now / DAY_US - ACCESS_LOG_DAYS;
        let from = (tenant, 0, String::new());
        let to = (tenant, first.max(0) as u32, String::new());
        let expires = !view.between::<AccessDays>(&from, &to, 1)?.is_empty()
            && view.get::<LifecyclePolicies>(&tenant)?.is_some_and(|policy| policy.retention)
            && view.scan::<Holds>(&tenant)?.is_empty()
            && !view.holds_objects(now)?;
        Ok(expires.then_some(first))
    }

    async fn expire(&self, tenant: TenantId) -> Result<()> {
        let Some(first) = self.first_kept_day(tenant)? else { return Ok(()) };
        for day in list_days(self.store.as_ref(), tenant, i64::MIN..first).await? {
            let mut files = self.store.list(Some(&day));
            while let Some(file) = files.try_next().await? {
                self.store.delete(&file.location).await?;
            }
        }
        Ok(())
    }
}

/// Streams the files of the days that overlap an inclusive range of times.
pub(crate) fn read(
    store: Arc<dyn ObjectStore>,
    tenant: TenantId,
    (low, high): (i64, i64),
) -> Pages {
    let lake = Arc::clone(&store);
    let files = async move {
        let days = list_days(lake.as_ref(), tenant, low / DAY_US..high / DAY_US + 1).await?;
        let list = move |day: Path| lake.list(Some(&day)).try_collect::<Vec<ObjectMeta>>();
        let lists = stream::iter(days).map(list).buffered(CONCURRENCY).map_err(StorageError::from);
        let files = lists.map_ok(|files| stream::iter(files).map(Ok::<_, StorageError>));
        Ok::<_, StorageError>(files.try_flatten().boxed())
    };
    let files = files.try_flatten_stream().map_ok(move |file: ObjectMeta| {
        let store = Arc::clone(&store);
        async move {
            let reader = open(store.as_ref(), &file.location).await?;
            let batches = reader.map(|reader| reader.build()).transpose()?.into_iter().flatten();
            Ok::<_, StorageError>(stream::iter(batches).map_err(StorageError::from))
        }
    });
    files.try_buffered(CONCURRENCY).try_flatten().boxed()
}

/// Returns the directories of a range of days, without listing their files.
async fn list_days(
    store: &dyn ObjectStore,
    tenant: TenantId,
    days: Range<i64>,
) -> Result<Vec<Path>> {
    let root = Path::from(access_log_root(tenant));
    let mut directories = store.list_with_delimiter(Some(&root)).await?.common_prefixes;
    directories.retain(|path| day_of(path).is_some_and(|day| days.contains(&day)));
    Ok(directories)
}

async fn is_missing(store: &dyn ObjectStore, path: &Path) -> Result<bool> {
    match store.head(path).await {
        Ok(_) => Ok(false),
        Err(object_store::Error::NotFound { .. }) => Ok(true),
        Err(e) => Err(e.into()),
    }
}

/// Fetches a file in one request, because it can be replaced at any time.
async fn open(store: &dyn ObjectStore, path: &Path) -> Result<Option<Reader<Bytes>>> {
    match store.get(path).await {
        Ok(object) => Ok(Some(Reader::try_new(object.bytes().await?)?)),
        Err(object_store::Error::NotFound { .. }) => Ok(None),
        Err(e) => Err(e.into()),
    }
}

fn day_of(path: &Path) -> Option<i64> {
    let date: NaiveDate = path.as_ref().split_once("/date=")?.1.get(..10)?.parse().ok()?;
    Some((date - DateTime::UNIX_EPOCH.date_naive()).num_days())
}

fn encode(file: PathBuf, bytes: u64) -> Result<(Vec<u8>, AccessCounts)> {
    let entries = spool::read(&file, bytes).map_err(on_disk)?;
    let mut counts = AccessCounts::new();
    entries.iter().for_each(|entry| entry.count(&mut counts));
    let rows = batch(COLUMNS, &entries.into_iter().map(Entry::cells).collect::<Vec<_>>())?;
    let options =
        WriterProperties::builder().set_compression(Compression::ZSTD(ZstdLevel::default()));
    let mut writer = ArrowWriter::try_new(Vec::new(), rows.schema(), Some(options.build()))?;
    writer.write(&rows)?;
    let sealed = Format::Parquet.seal(writer.into_inner()?);
    Ok((sealed.map_err(|why| StorageError::corrupt("a new access log file", why))?, counts))
}

async fn blocking<T: Send + 'static>(
    work: impl FnOnce() -> Result<T> + Send + 'static,
) -> Result<T> {
    tokio::task::spawn_blocking(work).await.map_err(|e| on_disk(e.into()))?
}

fn on_disk(error: std::io::Error) -> StorageError {
    StorageError::io("using the access log's spool", error)
}
