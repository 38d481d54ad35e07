//! The shard actor, supervised by its connector. It owns one shard for an epoch. Background tasks
//! read and validate records in order, commit them to Bronze with the position, and hand accepted
//! rows to the merges.
//!
//! The **reader** fetches and validates batches. The **committer** receives them in order and
//! **admits** each one, which is to make the checks that depend on earlier records. It adds them to
//! a **draft**, the still invisible files of the next commit. A **foreign** file has the columns of
//! another table. Besides a set of files, an **export** here is any complete listing of a source's
//! keys.

mod actor;
mod checked;
mod commit;
mod deliveries;
mod draft;
mod events;
mod export;
mod foreign;
mod gather;
pub mod intake;
mod message;
mod midnights;
mod notices;
pub mod open_file;
mod part;
mod read;
mod recopy;
mod repeats;
mod schema;
pub(crate) mod split;
mod state;
mod validator;
mod waits;
mod zoned_keys;

pub use actor::{ShardActor, ShardArgs};
pub(crate) use export::sorter::Sorter;
pub use message::{ShardEnd, ShardMsg};
pub(crate) use waits::report_source_refused;

#[cfg(test)]
mod tests;
