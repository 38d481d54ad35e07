//! Finds the objects whose keys the catalog does not store, but whose existence follows from its
//! records or from other objects.

use chrono::{DateTime, NaiveDate};
use futures::TryStreamExt as _;
use lakewright_catalog::Read as _;
use lakewright_catalog::keyspace::{AccessPeriods, Shards, SourceShards, SubjectErasures, Tables};
use lakewright_proto::time::DAY_US;
use lakewright_proto::{ConnectorId, Error, FileId, Layer, TenantId, boxed};
use lakewright_storage::clock::cluster_us;
use lakewright_storage::damage::{ObjectKind, exists};
use lakewright_storage::parquet::FileReader;
use lakewright_storage::paths::{self, ACCESS_LOG_DAYS, access_log_part};

use crate::maintenance::delete_ledgers::named;
use crate::services::Services;
use crate::supervision::shard::intake::list_of;

/// Returns the keys that a tenant must have. Of the access log, these are only the first parts.
#[boxed]
pub async fn keys(
    services: &Services,
    tenant: TenantId,
    kind: ObjectKind,
) -> Result<Vec<String>, Error> {
    match kind {
        ObjectKind::Ledger => Ok(Vec::from_iter(named(services, tenant)?)),
        ObjectKind::LoadList => load_lists(services, tenant),
        ObjectKind::AccessLog => first_log_parts(services, tenant),
        ObjectKind::Erasure => erasures(services, tenant).await,
        ObjectKind::Inbox => waiting_requests(services, tenant).await,
        _ => Ok(Vec::new()),
    }
}

/// Returns whether an object must exist.
#[boxed]
pub(super) async fn includes(
    services: &Services,
    tenant: TenantId,
    key: &str,
) -> Result<bool, Error> {
    match (ObjectKind::of(key), LogPart::of(tenant, key)) {
        (Some(ObjectKind::AccessLog), Some(part)) => part.is_counted(services).await,
        (Some(kind), _) => {
            Ok(keys(services, tenant, kind).await?.iter().any(|listed_key| listed_key == key))
        }
        (None, _) => Ok(false),
    }
}

fn load_lists(services: &Services, tenant: TenantId) -> Result<Vec<String>, Error> {
    let tables = services.catalog.view().scan::<Tables>(&(tenant, Layer::Silver))?;
    let mut keys = Vec::new();
    for (_, table) in tables {
        let view = services.catalog.view();
        // An unreadable archive file is reported by itself.
        keys.extend(view.operations(table.id).flatten().filter_map(|of| list_of(tenant, &of)));
    }
    Ok(keys)
}

async fn erasures(services: &Services, tenant: TenantId) -> Result<Vec<String>, Error> {
    let mut requests = services.catalog.view().scan::<SubjectErasures>(&tenant)?;
    requests.retain(|(_, request)| request.completed_at.is_some());
    let mut keys = Vec::new();
    for ((_, number), _) in requests {
        keys.push(paths::erasure_request(tenant, number));
        // A certificate of any incarnation suffices.
        let folder = paths::erasure_certificates(tenant, number);
        if services.store.list(&folder).try_next().await?.is_none() {
            keys.push(format!("{folder}/{:05}.json", services.cluster.incarnation));
        }
    }
    Ok(keys)
}

async fn waiting_requests(services: &Services, tenant: TenantId) -> Result<Vec<String>, Error> {
    let receipts: Vec<_> = services.store.list(&paths::receipts(tenant)).try_collect().await?;
    let mut keys = Vec::new();
    for receipt in receipts {
        let path = receipt.location.to_string();
        let mut parts = path.rsplit('/');
        let name = parts.next().unwrap_or_default();
        let Ok(connector) = parts.next().unwrap_or_default().parse::<ConnectorId>() else {
            continue;
        };
        // A position names the requests that are in Bronze and are being deleted.
        let view = services.catalog.view();
        let mut is_ingested = false;
        for (_, id) in view.scan::<SourceShards>(&(tenant, connector))? {
            let position = view.get::<Shards>(&id)?.and_then(|shard| shard.position);
            is_ingested |= position.is_some_and(|position| position.0.contains(name));
        }
        keys.extend((!is_ingested).then(|| format!("{}/{name}", paths::inbox(tenant, connector))));
    }
    Ok(keys)
}

fn is_log_kept(day: u32) -> bool {
    i64::from(day) > cluster_us() / DAY_US - ACCESS_LOG_DAYS
}

fn first_log_parts(services: &Services, tenant: TenantId) -> Result<Vec<String>, Error> {
    let mut keys = Vec::new();
    services.catalog.each::<AccessPeriods>(&tenant, |(_, day, id), period| {
        if is_log_kept(day) && !period.counts.is_empty() {
            keys.push(access_log_part(tenant, day, id, 0));
        }
    })?;
    Ok(keys)
}

/// Returns the key of the part that follows one of the access log, if it is missing.
#[boxed]
pub async fn lost_log_part(
    services: &Services,
    tenant: TenantId,
    after: &str,
) -> Result<Option<String>, Error> {
    let Some(part) = LogPart::of(tenant, after) else { return Ok(None) };
    let next = LogPart { number: part.number.saturating_add(1), ..part };
    let key = next.key();
    let is_lost = !exists(&services.store, &key).await? && next.is_counted(services).await?;
    Ok(is_lost.then_some(key))
}

/// A file of the access log.
#[derive(Clone, Copy)]
struct LogPart {
    tenant: TenantId,
    day: u32,
    period: FileId,
    number: u32,
}

impl LogPart {
    fn of(tenant: TenantId, key: &str) -> Option<Self> {
        let (date, name) = key.split_once("/date=")?.1.split_once('/')?;
        let (period, number) = name.strip_suffix(".parquet")?.rsplit_once('-')?;
        let age = date.parse::<NaiveDate>().ok()? - DateTime::UNIX_EPOCH.date_naive();
        let day = u32::try_from(age.num_days()).ok()?;
        Some(Self { tenant, day, period: period.parse().ok()?, number: number.parse().ok()? })
    }

    fn key(self) -> String {
        access_log_part(self.tenant, self.day, self.period, self.number)
    }

    /// Returns whether the catalog counts more entries than the earlier parts have.
    async fn is_counted(self, services: &Services) -> Result<bool, Error> {
        let period =
            services.catalog.view().get::<AccessPeriods>(&(self.tenant, self.day, self.period))?;
        let Some(period) = period.filter(|_| is_log_kept(self.day)) else { return Ok(false) };
        let mut left: u64 = period.counts.values().map(|count| count.accesses).sum();
        for number in 0..self.number {
            let store = &services.store;
            let key = Self { number, ..self }.key();
            let open = async { FileReader::open(store, &key, store.head(&key).await?.size).await };
            match open.await {
                Err(e) if e.is_lost() => return Ok(false),
                file => left = left.saturating_sub(file?.rows()),
            }
        }
        Ok(left > 0)
    }
}
