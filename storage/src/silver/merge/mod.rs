//! The merge finds existing rows by key, writes new rows and marks replaced rows as deleted.

mod annotations;
mod appended;
pub(crate) mod batch;
pub(crate) mod changes;
pub(crate) mod context;
pub(crate) mod finish;
pub(crate) mod key_state;
pub(crate) mod late;
pub(crate) mod live_keys;
pub(crate) mod open_files;
pub(crate) mod session;
pub(crate) mod shared_payloads;
mod slots;
mod stored_rows;
