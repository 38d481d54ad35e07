//! Running queries: plans that are kept, results that are streamed or polled, tickets.

pub(crate) mod parameters;
pub(crate) mod plan_cache;
pub(crate) mod polled;
pub(crate) mod result_stream;
pub(crate) mod running;
pub(crate) mod ticket;
