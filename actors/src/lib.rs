//! Supervision, backpressure, maintenance and the ingestion pipeline from source to Silver.
//!
//! ```text
//! RootActor                 watches the catalog, starts and stops tenants
//! └─ TenantActor            isolates one tenant's panics, stalls and poison records
//!    ├─ ConnectorActor      manages one connector's open runs and their shards
//!    │  └─ ShardActor       fetches, validates, commits to Bronze and hands rows over
//!    └─ MergeActor          merges Bronze commits, in order, into one Silver bucket
//! ```
//!
//! Handlers never await I/O. Work runs in a separate task ([`runtime::background`]) and returns its
//! result as a message. Unacknowledged batches hold byte [`credit`](handover::credit). Failed
//! children are restarted by [`restart`](runtime::restart).
//!
//! Terms that several modules share:
//!
//! - An **operation** is an entry in a table's log, such as a load or a column change.
//! - A **withdrawn** record stays in Bronze but has no effect on its table. To **release** it puts
//!   it into effect.
//! - A **revision** withdraws or releases a table's records, or changes its pack, by means of a
//!   rebuild. It is unrelated to the revision of a closed month.
//! - A **swap** is the catalog command that puts the files of a rebuild in place of the live ones.
//! - An **absence marker** is a Bronze record that deletes a key which a complete listing lacks.
//! - A **stub** is what an erasure leaves at the address of a Bronze record. It has no payload.
//! - A **key scope** is the namespace of a source key. Equal keys in two scopes are different rows.
//!
//! [`lakewright_connector::delivery`] defines deliveries, exports, slices and held files.

pub mod alerts;
pub mod error;
pub mod handover;
pub mod maintenance;
pub mod packs;
pub mod pipeline;
pub mod placement;
pub mod reprocess;
pub mod rules;
pub mod runs;
pub mod runtime;
pub mod services;
pub mod supervision;
pub mod task_server;
pub mod tasks;
pub mod transaction;

pub use reprocess::repair;

#[cfg(test)]
mod testing;

// `testing` is also compiled into the tests of `lakewright-marts`, so it names this crate in full.
#[cfg(test)]
extern crate self as lakewright_actors;
