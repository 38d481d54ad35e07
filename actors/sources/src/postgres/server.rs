//! Queries the server's WAL position and transactions, and recognizes when it is busy.

use std::time::Duration;

use lakewright_connector::postgres::{describe, postgres_error, retry};
use lakewright_connector::SourceError;
use tokio_postgres::error::SqlState;
use tokio_postgres::types::PgLsn;
use tokio_postgres::{Client, Row, SimpleQueryMessage};

/// The delay after a lock timeout. Each attempt blocks the shared connection.
const LOCK_RETRY: Duration = Duration::from_secs(3);

/// Creates an error that makes a reader wait and try again without counting as a failure.
pub fn wait(why: impl Into<String>) -> SourceError {
    SourceError::Retry { message: why.into(), after: Some(Duration::ZERO) }
}

/// Classifies an error. A lock or slot held by another session causes a wait.
pub fn query_error(error: tokio_postgres::Error) -> SourceError {
    if error.code() == Some(&SqlState::LOCK_NOT_AVAILABLE) {
        let message = "an open transaction in PostgreSQL locks the table or delays the creation \
                       of the replication slot";
        SourceError::Retry { message: message.to_owned(), after: Some(LOCK_RETRY) }
    } else if error.code() == Some(&SqlState::OBJECT_IN_USE) {
        wait(format!("PostgreSQL: {}", describe(&error)))
    } else {
        postgres_error(error)
    }
}

/// The transactions that a query sees.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Snapshot {
    xmax: i64,
    running: Vec<i64>,
}

impl Snapshot {
    /// Returns whether a committed transaction is visible. The WAL has only the low 32 bits of its
    /// ID.
    pub fn sees(&self, xid: u32) -> bool {
        let full = self.xmax + i64::from(xid.wrapping_sub(self.xmax as u32) as i32);
        full < self.xmax && !self.running.contains(&full)
    }

    /// Returns the low 32 bits of the oldest transaction ID that has not ended.
    pub fn horizon(&self) -> u32 {
        self.running.iter().copied().fold(self.xmax, i64::min) as u32
    }

    /// Returns whether all transactions below an ID have ended.
    pub fn is_past(&self, below: i64) -> bool {
        self.xmax >= below && self.running.iter().all(|xid| *xid >= below)
    }
}

/// The server's state at one moment.
#[derive(Clone, Debug, Default)]
pub struct Now {
    /// The WAL flush LSN.
    pub lsn: u64,
    /// The time in Unix microseconds, read after the LSN.
    pub at: i64,
    /// When the server started, in Unix microseconds.
    pub started: i64,
    pub snapshot: Snapshot,
}

pub async fn now(client: &Client) -> Result<Now, SourceError> {
    let sql =
        "SELECT pg_current_wal_flush_lsn(), (extract(epoch FROM clock_timestamp()) * 1e6)::int8,
        (extract(epoch FROM pg_postmaster_start_time()) * 1e6)::int8,
        txid_snapshot_xmax(s), ARRAY(SELECT txid_snapshot_xip(s)) FROM txid_current_snapshot() s";
    let read = |row: Row| {
        Ok(Now {
            lsn: row.try_get::<_, PgLsn>(0)?.into(),
            at: row.try_get(1)?,
            started: row.try_get(2)?,
            snapshot: Snapshot { xmax: row.try_get(3)?, running: row.try_get(4)? },
        })
    };
    client.query_one(sql, &[]).await.and_then(read).map_err(query_error)
}

/// Rolls back an empty transaction and returns its ID, which is greater than that of every
/// transaction that has written so far.
pub async fn abort_transaction(client: &Client) -> Result<i64, SourceError> {
    let sql = "BEGIN; SELECT txid_current(); ROLLBACK";
    let messages = client.simple_query(sql).await.map_err(query_error)?;
    let id = messages.iter().find_map(|message| match message {
        SimpleQueryMessage::Row(row) => row.try_get(0).ok()??.parse::<i64>().ok(),
        _ => None,
    });
    id.ok_or_else(|| retry("PostgreSQL returned no transaction ID".to_owned()))
}

/// Returns whether an ID from [`abort_transaction`] is still aborted, or too old to check. A server
/// that was restored to an earlier state assigns the ID again.
pub async fn is_aborted(client: &Client, xid: i64) -> Result<bool, SourceError> {
    let sql = "SELECT CASE WHEN $1::int8 < txid_snapshot_xmax(txid_current_snapshot())
        THEN coalesce(txid_status($1) = 'aborted', true) ELSE false END";
    client.query_one_scalar(sql, &[&xid]).await.map_err(query_error)
}

#[cfg(test)]
mod tests {
    //! Tests of transaction visibility.

    use super::*;

    #[test]
    fn visibility_survives_wraparound() {
        let snapshot = Snapshot { xmax: (1 << 32) + 5, running: vec![(1 << 32) - 2] };
        let seen = [u32::MAX - 1, u32::MAX, 4, 5, 6].map(|xid| snapshot.sees(xid));
        assert_eq!(seen, [false, true, true, false, false]);
    }
}
