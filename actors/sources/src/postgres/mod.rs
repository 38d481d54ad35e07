//! The `postgres` CDC connector. It copies each table of a publication and then follows it with
//! logical decoding. Each table is a stream with its own position, and all streams share one
//! replication slot.
//!
//! - [`publication`] maps tables to streams, [`key`] chooses their keys, and [`table`] builds their
//!   queries.
//! - [`pager`] reads a table one [`page`] at a time, by its [`blocks`] or in key order.
//! - [`session`] has the shared connections. It decodes the [`wal`] once for all tables, and advances
//!   the slot only to the oldest committed [`position`].
//! - [`definition`] detects DDL that changes rows without a WAL record, and [`encoding`] converts
//!   the text of a database that is not in UTF-8.
//! - [`reader`] sequences copies, changes and truncations, and [`records`] encodes rows as JSON.
//!
//! The copy of a table with a key needs no consistent snapshot, because all changes since its start
//! are applied after it.

mod blocks;
mod connector;
mod copied;
mod definition;
mod encoding;
mod page;
mod pager;
mod position;
mod publication;
mod reader;
mod records;
mod server;
mod session;
mod survey;
mod table;
mod wal;

pub use connector::PostgresKind;
