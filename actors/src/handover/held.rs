//! Keeps a commit's validated rows on the node that has them, until each key range has taken its
//! share. Like the handover buffer, this is only a cache of what Bronze can reproduce.

use std::collections::HashMap;
use std::sync::{Arc, Weak};

use lakewright_proto::{NodeId, TenantId};
use lakewright_storage::silver::MergeBatch;
use lakewright_storage::silver::key_buckets::KeyStretch;
use parking_lot::Mutex;
use serde::{Deserialize, Serialize};
use tokio_util::sync::CancellationToken;
use tokio_util::task::AbortOnDropHandle;
use uuid::Uuid;

use super::call::{Call, failed};
use super::credit::Permit;
use crate::error::WorkError;

/// Where rows are held.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
pub(crate) struct Address {
    pub node: NodeId,
    pub id: Uuid,
}

/// One of `count` equal ranges of keys.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
pub(crate) struct KeyRange {
    pub number: usize,
    pub count: usize,
}

impl KeyRange {
    pub const ALL: Self = Self { number: 0, count: 1 };
}

/// What a merge must know about rows in order to plan its sessions.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
pub(crate) struct Shape {
    /// The months of the first rows. Each key range needs a file for each.
    pub months: u64,
    /// Whether no row needs values from the row that it replaces.
    pub is_complete: bool,
    /// Their keys, if they ascend.
    pub keys: Option<KeyStretch>,
}

impl Shape {
    pub fn of(batches: &[MergeBatch]) -> lakewright_storage::Result<Self> {
        Ok(Self {
            months: batches.first().map_or(Ok(1), MergeBatch::months)?,
            is_complete: batches.iter().all(|batch| batch.missing.is_none()),
            keys: KeyStretch::of(batches),
        })
    }
}

/// Rows that another node holds until this is dropped.
pub struct HeldRows {
    pub(crate) address: Address,
    pub(crate) shape: Shape,
    pub(crate) lease: Arc<Lease>,
}

/// The call in which another node holds rows. It ends the call when they are taken.
pub(crate) struct Lease {
    /// The credit that is kept until then.
    permits: Arc<Mutex<Option<Vec<Arc<Permit>>>>>,
    _call: AbortOnDropHandle<()>,
}

impl Lease {
    pub fn new(mut call: Call) -> Arc<Self> {
        let permits = Arc::new(Mutex::new(Some(Vec::new())));
        let kept = Arc::clone(&permits);
        let task = tokio::spawn(async move {
            call.ended().await;
            kept.lock().take();
        });
        Arc::new(Self { permits, _call: AbortOnDropHandle::new(task) })
    }
}

impl HeldRows {
    pub(crate) fn keep_until_taken(&self, permits: Vec<Arc<Permit>>) {
        if let Some(kept) = &mut *self.lease.permits.lock() {
            kept.extend(permits);
        }
    }
}

type Registry = Arc<Mutex<HashMap<Uuid, Weak<Holding>>>>;

/// The rows that this node holds.
#[derive(Default)]
pub(crate) struct Holdings(Registry);

impl Holdings {
    pub fn find(&self, tenant: TenantId, id: Uuid) -> Option<Arc<Holding>> {
        let holding = self.0.lock().get(&id).cloned();
        holding?.upgrade().filter(|holding| holding.tenant == tenant)
    }

    /// Holds rows on `node`, which is this one.
    pub fn hold(
        &self,
        node: NodeId,
        tenant: TenantId,
        batches: Vec<MergeBatch>,
        permits: Vec<Arc<Permit>>,
    ) -> Arc<Holding> {
        let holding = Arc::new(Holding {
            address: Address { node, id: Uuid::new_v4() },
            emptied: CancellationToken::new(),
            tenant,
            contents: Mutex::new(Contents { shares: vec![Some(batches)], permits }),
            registry: Arc::clone(&self.0),
        });
        self.0.lock().insert(holding.address.id, Arc::downgrade(&holding));
        holding
    }
}

/// Rows that this node holds until this is dropped.
pub(crate) struct Holding {
    pub address: Address,
    /// Cancelled once all shares are taken.
    pub emptied: CancellationToken,
    tenant: TenantId,
    contents: Mutex<Contents>,
    registry: Registry,
}

struct Contents {
    /// All rows as one share, until a key range asks for its own.
    shares: Vec<Option<Vec<MergeBatch>>>,
    permits: Vec<Arc<Permit>>,
}

impl Drop for Holding {
    fn drop(&mut self) {
        self.registry.lock().remove(&self.address.id);
    }
}

impl Holding {
    /// Removes a key range's rows. The first call divides them, which can take some time.
    pub fn take(&self, range: KeyRange) -> Result<Vec<MergeBatch>, WorkError> {
        let Contents { shares, permits } = &mut *self.contents.lock();
        if shares.len() == 1 && range.count > 1 {
            let all = shares[0].take().ok_or_else(missing)?;
            *shares = divide(all, range.count)?.into_iter().map(Some).collect();
        }
        let is_divided_alike = shares.len() == range.count;
        let share = shares.get_mut(range.number).filter(|_| is_divided_alike);
        let rows = share.and_then(Option::take).ok_or_else(missing)?;
        if shares.iter().all(Option::is_none) {
            permits.clear();
            self.emptied.cancel();
        }
        Ok(rows)
    }
}

pub(crate) fn missing() -> WorkError {
    failed("the rows are no longer held")
}

/// Returns the rows of each of `count` key ranges.
pub(crate) fn divide(
    batches: Vec<MergeBatch>,
    count: usize,
) -> Result<Vec<Vec<MergeBatch>>, WorkError> {
    let mut shares = vec![Vec::new(); count];
    for batch in batches {
        for (share, rows) in shares.iter_mut().zip(batch.divide(count)?) {
            share.extend((rows.rows.num_rows() > 0).then_some(rows));
        }
    }
    Ok(shares)
}
