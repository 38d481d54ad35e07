//! A node without its client listeners: configuration, keys, clustering, backups and startup.
//!
//! The **cluster key** encrypts secrets and authenticates calls between nodes. The **cluster
//! marker** is the object in the lake that names the cluster that owns it, and its incarnation.

pub mod auth;
pub mod backup;
pub mod cluster;
pub mod config;
pub mod options;
pub mod packs;
pub mod platform;
pub mod scrub;
pub mod secrets;
pub mod startup;
pub mod threads;
pub mod tls;
