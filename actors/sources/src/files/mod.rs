//! The `files` connector reads CSV, JSON, workbooks, Parquet and Avro from a local directory, an S3
//! prefix or uploads. Files may be compressed or in ZIP archives.
//!
//! A **pass** lists a shard's files once and reads those that may have unread records. A
//! **bookmark** records how much of one file has been read. A **mirror** deletes the rows of
//! documents that have left the folder. `lakewright_connector::delivery` defines deliveries,
//! exports and slices.
//!
//! A file passes through `find`, `decode`, `decide` and `commit`. No stage imports a later one.
//!
//! **Records.** A JSON record is a line, a top-level value or an array element, as detected by
//! `decode`. A CSV record is a line, including any quoted newlines. Rows of other formats become
//! canonical JSON.
//!
//! **Archives** count as one file. An offset combines the member's index and the offset within it.
//!
//! **Mirrors** of documents read a complete listing whenever a name has disappeared. Its batches
//! carry the position before it, so an interrupted read restarts and sees every key.
//!
//! **An unterminated last line** is delivered once the file has been unchanged for `settle_ms`, and
//! the position marks it as open. If only a newline is appended, nothing is redelivered. If the
//! line grows, it is redelivered with a `line_completed` notice.
//!
//! **Change detection.** The position, which is limited to about 35 KiB, finds the files that
//! may have changed. Their bookmarks compare the whole content with what was read.
//!
//! Uploads, samples and mirrors of documents have no bookmarks. They
//! treat a longer file as an append if its first 16 MiB (4 MiB on S3) and the last 4 KiB before the
//! offset are unchanged, and read any other changed file again.

mod access;
mod commit;
pub mod config;
mod connector;
mod decide;
mod decode;
mod find;
mod subscriptions;

#[cfg(test)]
mod tests;

pub use config::FilesConfig;
pub use config::extensions::{has_data_extension, is_workbook};
pub use connector::FilesKind;
pub use decode::open::inspect::{archive_members, describe_place, parquet_metadata};
pub use decode::partitions::partition_prefix;
pub use decode::records::envelope::{BAD_JSON, CONTENT_SKIPPED};
pub use decode::records::form::LISTS_NESTED;
pub use find::auxiliary::{Omission, delta_refusal, is_manifest};
pub use find::names::{is_month, natural_order};
pub use find::subscriptions::{is_subscription_file, subscription_refusal};
pub use subscriptions::{SubscriptionsConfig, SubscriptionsKind};
