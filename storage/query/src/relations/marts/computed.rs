//! Keeps the rows of computed marts, so that the plans of one scope, or of several past builds,
//! share them.

use std::collections::HashMap;
use std::ops::Range;
use std::sync::{Arc, Weak};

use datafusion::catalog::TableProvider;
use datafusion::physical_plan::streaming::PartitionStream;
use lakewright_proto::TableId;
use parking_lot::Mutex;
use tokio::sync::OnceCell;

use crate::relations::relation::Relation;

/// The result of a query, computed by the first scan.
#[derive(Debug, Default)]
pub(crate) struct Spool {
    pub(crate) rows: OnceCell<Arc<dyn PartitionStream>>,
    /// Weak, because the provider holds the session that holds this spool.
    pub(crate) provider: Mutex<Option<Weak<dyn TableProvider>>>,
}

impl Spool {
    /// Returns the planned query, as long as some plan still reads it.
    pub(crate) fn planned(&self) -> Option<Relation> {
        self.provider.lock().as_ref()?.upgrade().map(Relation::from_provider)
    }

    /// Lets later plans reuse a relation.
    pub(crate) fn share(&self, relation: &Relation) {
        *self.provider.lock() = Some(Arc::downgrade(&relation.provider()));
    }
}

/// The marts that were computed for one tenant's builds, all of which must precede it. It does not
/// detect that an erasure has rewritten the history.
#[derive(Default)]
pub struct Replay {
    pub(crate) marts: Mutex<HashMap<(String, u64), Relation>>,
    /// The state of each mart in the build that is being planned.
    pub(crate) states: Mutex<HashMap<String, u64>>,
    pub(crate) silver: SilverStates,
}

/// The ranges of versions in which change tables are known to have the same rows.
#[derive(Default)]
pub(crate) struct SilverStates(pub(crate) Mutex<HashMap<TableId, Vec<Range<u64>>>>);
