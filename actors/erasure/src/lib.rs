//! Erasure of one person's data.
//!
//! The **subject** is the person, as known by their identifiers and row keys. A row that is about
//! someone else but names the subject has a **reference**, which can be cleared instead of the row.
//! A **stub** replaces an erased Bronze record at its address, and has no payload. To **lift** an
//! erasure ends the suppression of the subject's records.
//!
//! A [`request`] stores HMACs of the person's identifiers, which suppresses their records at
//! ingestion. The [`job`] then runs the steps of an erasure, each of which can be repeated after a
//! crash: it finds the rows, [`rewrite`]s their files, rebuilds what was derived from them, deletes
//! the old objects and signs a [`certificate`]. The [`journal`] keeps requests across a restore.

pub mod certificate;
mod commands;
mod derived;
mod detector;
pub mod job;
pub mod journal;
pub mod request;
pub mod rewrite;

pub use request::hash_subject;
