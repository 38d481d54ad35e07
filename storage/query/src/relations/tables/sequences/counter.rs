//! Where a sequence counts. Only its transaction sees a new or restarted sequence, so that one
//! counts in memory, and its commit stores the position. All nodes then count in the catalog.

use std::collections::BTreeSet;
use std::sync::Arc;

use lakewright_catalog::Read as _;
use lakewright_catalog::command::{Command, MoveSequence, Reply, SequenceStep};
use lakewright_catalog::keyspace::{DeletedTables, SequenceCounters};
use lakewright_catalog::records::{SequencePosition, SequenceRange};
use lakewright_proto::{Error, ErrorCode};
use parking_lot::Mutex;
use serde::{Deserialize, Serialize};
use uuid::Uuid;

use crate::relations::resources::SessionRequest;
use crate::relations::scope::Scope;

/// The unused counters that one command deletes.
const MAX_UNUSED: usize = 256;

#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(from = "Stored", into = "Stored")]
pub(crate) struct Counter {
    pub id: String,
    place: Place,
}

#[derive(Clone, Debug)]
enum Place {
    /// The savepoints of the transaction share it, so that they return no value twice.
    Memory(Arc<Mutex<SequencePosition>>),
    /// Has the position from which the catalog starts.
    Catalog(SequencePosition),
}

#[derive(Serialize, Deserialize)]
struct Stored {
    id: String,
    initial: SequencePosition,
}

impl From<Stored> for Counter {
    fn from(Stored { id, initial }: Stored) -> Self {
        Self::committed(id, initial)
    }
}

impl From<Counter> for Stored {
    fn from(Counter { id, place }: Counter) -> Self {
        let initial = match place {
            Place::Memory(position) => *position.lock(),
            Place::Catalog(initial) => initial,
        };
        Self { id, initial }
    }
}

/// Taking a value does not change the definition of a sequence.
impl PartialEq for Counter {
    fn eq(&self, other: &Self) -> bool {
        self.id == other.id
    }
}

impl Eq for Counter {}

impl Counter {
    /// Returns a new counter whose first value is `value`.
    pub fn uncommitted(value: i64) -> Self {
        let position = Mutex::new(SequencePosition { value, is_called: false });
        Self { id: Uuid::new_v4().simple().to_string(), place: Place::Memory(Arc::new(position)) }
    }

    pub(super) fn committed(id: String, initial: SequencePosition) -> Self {
        Self { id, place: Place::Catalog(initial) }
    }

    pub(super) fn position(&self, scope: &Scope) -> Result<SequencePosition, Error> {
        match &self.place {
            Place::Memory(position) => Ok(*position.lock()),
            Place::Catalog(initial) => Ok(self.stored(scope)?.unwrap_or(*initial)),
        }
    }

    fn stored(&self, scope: &Scope) -> Result<Option<SequencePosition>, Error> {
        Ok(scope.catalog.view().get::<SequenceCounters>(&(scope.tenant, self.id.clone()))?)
    }

    /// Moves the counter, and returns the values that this reserves.
    pub(super) async fn step(
        &self,
        scope: &Scope,
        step: SequenceStep,
    ) -> Result<SequenceRange, Error> {
        let initial = match &self.place {
            Place::Memory(position) => return Ok(step.apply(&mut position.lock())),
            Place::Catalog(initial) => *initial,
        };
        // Each new counter removes the unused ones, which bounds their number.
        let mut unused = if self.stored(scope)?.is_some() { Vec::new() } else { unused(scope)? };
        unused.retain(|id| *id != self.id);
        // The values of a statement that writes rows matter only once these have committed.
        let is_durable = !scope.views.is_writing || matches!(step, SequenceStep::Set(_));
        let tenant = scope.tenant;
        let counter = self.id.clone();
        let command = MoveSequence { tenant, counter, initial, step, unused, is_durable };
        match scope.catalog.propose("node", Command::MoveSequence(command)).await? {
            Reply::Sequence(range) => Ok(range),
            _ => Err(Error::new(ErrorCode::Internal, "the catalog returned no sequence values")),
        }
    }
}

/// Returns counters that belong neither to a sequence nor to a table that can be undeleted.
fn unused(scope: &Scope) -> Result<Vec<String>, Error> {
    let deleted = || {
        let all = scope.catalog.view().scan::<DeletedTables>(&scope.tenant)?.into_iter();
        Ok::<Vec<_>, Error>(all.filter_map(|(_, table)| Some(table.sql?.definition)).collect())
    };
    // A counter is created after its definition, so it must be read first.
    let counters = scope.catalog.view().scan::<SequenceCounters>(&scope.tenant)?;
    // A table can be dropped or undeleted between these reads.
    let mut kept = deleted()?;
    let latest = scope.resources.scope(scope.tenant, SessionRequest::default())?.saved_views()?;
    kept.extend(deleted()?);
    let used: BTreeSet<String> =
        latest.sequences().into_iter().map(|placed| placed.sequence.counter.id).collect();
    let mut all: Vec<String> = counters.into_iter().map(|((_, id), _)| id).collect();
    all.retain(|id| !used.contains(id));
    // The `serial` columns that await their migration do not store the IDs of their counters.
    let has_serials = kept.iter().any(|definition| definition.contains("\"sequences\":"));
    all.retain(|id| !(has_serials && id.starts_with("serial")));
    all.retain(|id| kept.iter().all(|definition| !definition.contains(id.as_str())));
    all.truncate(MAX_UNUSED);
    Ok(all)
}
