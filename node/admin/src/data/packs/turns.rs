//! Makes a tenant's commits on this node take turns where they would otherwise conflict.

use std::collections::{BTreeSet, HashMap};
use std::sync::{Arc, Weak};

use lakewright_proto::TenantId;
use parking_lot::Mutex;
use tokio::sync::{OwnedRwLockReadGuard, OwnedRwLockWriteGuard, RwLock};

/// What a commit depends on.
#[derive(Default)]
pub(super) struct Claim {
    /// The keys of the tables whose rows must not change meanwhile.
    pub tables: BTreeSet<String>,
    /// Whether the commits of other tables can run beside it.
    pub is_shared: bool,
}

/// A tenant's definitions, or one of its tables.
type Subject = (TenantId, Option<String>);

/// The locks that are held or awaited.
#[derive(Default)]
pub(super) struct Turns(Mutex<HashMap<Subject, Weak<RwLock<()>>>>);

/// Holds the locks of one commit.
pub(super) struct Turn {
    _shared: Option<OwnedRwLockReadGuard<()>>,
    _own: Vec<OwnedRwLockWriteGuard<()>>,
}

impl Turns {
    fn lock_of(&self, subject: Subject) -> Arc<RwLock<()>> {
        let mut locks = self.0.lock();
        locks.retain(|_, lock| lock.strong_count() > 0);
        let lock = locks.get(&subject).and_then(Weak::upgrade).unwrap_or_default();
        locks.insert(subject, Arc::downgrade(&lock));
        lock
    }

    /// Waits for the commits that a claim excludes.
    pub async fn wait(&self, tenant: TenantId, claim: &Claim) -> Turn {
        let (definitions, mut own) = (self.lock_of((tenant, None)), Vec::new());
        if !claim.is_shared {
            return Turn { _shared: None, _own: vec![definitions.write_owned().await] };
        }
        // All commits lock in the order of the keys. The tenant comes last, so that the queue of a
        // busy table does not delay a new definition, and everything behind that.
        for key in &claim.tables {
            own.push(self.lock_of((tenant, Some(key.clone()))).write_owned().await);
        }
        Turn { _shared: Some(definitions.read_owned().await), _own: own }
    }
}
