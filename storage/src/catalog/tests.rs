//! The state machine without any Raft: properties of `apply`, snapshots, reopening.
#![expect(clippy::unwrap_used, clippy::panic, reason = "tests")]

mod alerts;
mod anomalies;
mod appended;
mod audit;
mod budget;
mod closings;
mod commits;
mod compat;
mod compat_samples;
mod control;
mod deleted;
mod deletions;
mod disk;
mod ended;
mod folding;
mod gold;
mod keys;
mod levels;
mod lineage;
mod nodes;
mod probes;
mod publish;
mod quiet;
mod random;
mod rebuilds;
mod repack;
mod restore;
mod rewrite;
mod rights;
mod schedules;
mod specs;
mod views;
mod waits;
mod webhooks;
mod world;
