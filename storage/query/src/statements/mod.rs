//! The fourth layer: everything that a client or a job asks for, other than a plain query.
//!
//! Each module consists of functions that receive a scope if they only look up names, and a planner
//! if they plan or run SQL.

pub(crate) mod access;
pub(crate) mod coupling;
pub(crate) mod key_listing;
pub(crate) mod keyed;
pub(crate) mod listing;
pub(crate) mod marts_read;
pub(crate) mod origins;
pub(crate) mod passport;
pub(crate) mod short;
pub(crate) mod syntax;
pub(crate) mod tables;
pub(crate) mod trace;
pub(crate) mod typed_uses;
pub(crate) mod views;
