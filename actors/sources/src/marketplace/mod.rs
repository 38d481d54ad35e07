//! The AWS Marketplace source for sellers: products, offers, agreements, entitlements and invoices.
//!
//! Listings return changes newest first. Each changed record is then fetched separately, oldest
//! first, so the position is the last change read. Agreements and entitlements arrive as CBOR,
//! which [`cbor`] converts to JSON.

mod api;
mod cbor;
mod config;
mod connector;
mod invoices;
mod position;
mod reader;
mod records;
mod terms;

pub use connector::MarketplaceKind;
