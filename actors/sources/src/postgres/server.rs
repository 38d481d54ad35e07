//! Connects to the server, queries its WAL position and transactions, and recognizes when it is busy.

use std::time::Duration;

use lakewright_connector::SourceError;
use lakewright_connector::aws::identity::Identity;
use lakewright_connector::postgres::replication::Replication;
use lakewright_connector::postgres::{Verify, connect, describe, postgres_error, retry};
use lakewright_storage::network::NetworkPolicy;
use serde::{Deserialize, Serialize};
use tokio_postgres::error::SqlState;
use tokio_postgres::types::PgLsn;
use tokio_postgres::{Client, Row, SimpleQueryMessage};

/// The delay after a lock timeout. Each attempt blocks the shared connection.
const LOCK_RETRY: Duration = Duration::from_secs(3);

/// Session settings. They fix the output formats, fail if row security would hide rows, and cancel
/// queries from a dead node so that the slot is released. Decoding has no time limit, but a locked
/// table must not block the other tables.
pub const SESSION: &str = "SET statement_timeout = 0; SET lock_timeout = '1s'; SET jit = off;
    SET DateStyle = ISO; SET TimeZone = UTC; SET IntervalStyle = iso_8601;
    SET extra_float_digits = 3; SET bytea_output = hex; SET standard_conforming_strings = on;
    SET row_security = off; SET application_name = lakewright; SET enable_tidscan = on;
    SET default_transaction_isolation = 'read committed';
    SELECT set_config(name, wanted, false) FROM pg_settings JOIN (VALUES
        ('client_connection_check_interval', '5s'), ('idle_session_timeout', '0'),
        ('transaction_timeout', '0')) AS newer(name, wanted) USING (name)";

/// The client encoding for decoding the WAL. With UTF-8, the server would stop the changes of all
/// tables at the first character that it cannot convert.
pub const WAL_ENCODING: &str = "current_setting('server_encoding')";

/// The address and credentials of a server.
pub struct Server {
    pub config: tokio_postgres::Config,
    pub verify: Verify,
    pub iam: Option<Identity>,
}

impl Server {
    pub async fn client(&self, reach: NetworkPolicy) -> Result<Client, SourceError> {
        let client = connect(&self.config, &self.verify, self.iam.as_ref(), reach).await?;
        client.batch_execute(SESSION).await.map_err(postgres_error)?;
        Ok(client)
    }

    pub async fn replication(&self, reach: NetworkPolicy) -> std::io::Result<Replication> {
        Replication::connect(&self.config, &self.verify, self.iam.as_ref(), reach).await
    }
}

/// Creates an error that makes a reader wait and try again without counting as a failure.
pub fn wait(why: impl Into<String>) -> SourceError {
    SourceError::Retry { message: why.into(), after: Some(Duration::ZERO) }
}

/// Creates the error that makes a reader wait for a lock.
pub fn locked() -> SourceError {
    let message = "an open transaction in PostgreSQL locks the table or delays the creation of the \
                   replication slot";
    SourceError::Retry { message: message.to_owned(), after: Some(LOCK_RETRY) }
}

pub fn invalid_text() -> SourceError {
    SourceError::fatal("the table has text that is not UTF-8; correct it in PostgreSQL".to_owned())
}

/// Classifies an error. A lock or slot held by another session causes a wait.
pub fn query_error(error: tokio_postgres::Error) -> SourceError {
    if error.code() == Some(&SqlState::LOCK_NOT_AVAILABLE) {
        locked()
    } else if error.code() == Some(&SqlState::CHARACTER_NOT_IN_REPERTOIRE) {
        invalid_text()
    } else if error.code() == Some(&SqlState::UNTRANSLATABLE_CHARACTER) {
        SourceError::fatal(format!("PostgreSQL: {}", describe(&error)))
    } else if error.code() == Some(&SqlState::OBJECT_IN_USE) {
        wait(format!("PostgreSQL: {}", describe(&error)))
    } else {
        postgres_error(error)
    }
}

/// The transactions that a query sees.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Snapshot {
    xmin: i64,
    xmax: i64,
    /// Always empty on a standby.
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
        self.xmin as u32
    }
}

/// The server's state at one moment.
#[derive(Clone, Debug, Default)]
pub struct Now {
    /// The WAL flush LSN, or the replay LSN of a standby.
    pub lsn: u64,
    /// The time in Unix microseconds, read after the LSN.
    pub at: i64,
    /// When the server started, in Unix microseconds.
    pub started: i64,
    pub snapshot: Snapshot,
    pub is_standby: bool,
    /// Whether any replication connection can become the synchronous standby.
    pub has_any_standby: bool,
    /// Whether failover slots wait for standbys.
    pub has_standby_slots: bool,
}

pub async fn now(client: &Client) -> Result<Now, SourceError> {
    let sql = "SELECT CASE WHEN pg_is_in_recovery() THEN pg_last_wal_replay_lsn()
            ELSE pg_current_wal_flush_lsn() END,
        (extract(epoch FROM clock_timestamp()) * 1e6)::int8,
        (extract(epoch FROM pg_postmaster_start_time()) * 1e6)::int8,
        txid_snapshot_xmax(s), ARRAY(SELECT txid_snapshot_xip(s)), pg_is_in_recovery(),
        strpos(current_setting('synchronous_standby_names'), '*') > 0, txid_snapshot_xmin(s),
        (current_setting('synchronized_standby_slots', true) <> '') IS TRUE
            AND NOT pg_is_in_recovery()
        FROM txid_current_snapshot() s";
    let read = |row: Row| {
        Ok(Now {
            lsn: row.try_get::<_, PgLsn>(0)?.into(),
            at: row.try_get(1)?,
            started: row.try_get(2)?,
            snapshot: Snapshot {
                xmin: row.try_get(7)?,
                xmax: row.try_get(3)?,
                running: row.try_get(4)?,
            },
            is_standby: row.try_get(5)?,
            has_any_standby: row.try_get(6)?,
            has_standby_slots: row.try_get(8)?,
        })
    };
    client.query_one(sql, &[]).await.and_then(read).map_err(query_error)
}

/// Returns an LSN after the commit of every visible transaction, even an asynchronous one.
pub async fn insert_lsn(client: &Client) -> Result<u64, SourceError> {
    let lsn = client.query_one_scalar("SELECT pg_current_wal_insert_lsn()", &[]).await;
    lsn.map(|lsn: PgLsn| lsn.into()).map_err(query_error)
}

/// Returns whether all transactions below an ID have ended, apart from those of other databases.
pub async fn has_settled(client: &Client, below: i64) -> Result<bool, SourceError> {
    let sql = "SELECT txid_snapshot_xmax(s) >= $1::int8 AND NOT EXISTS (
            SELECT FROM txid_snapshot_xip(s) id WHERE id < $1::int8 AND id % 4294967296 NOT IN (
                SELECT backend_xid::text::int8 FROM pg_stat_activity
                WHERE datname <> current_database() AND backend_xid IS NOT NULL
                UNION ALL
                SELECT transaction::text::int8 FROM pg_prepared_xacts
                WHERE database <> current_database()))
        FROM txid_current_snapshot() s";
    client.query_one_scalar(sql, &[&below]).await.map_err(query_error)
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
        let snapshot = Snapshot { xmin: 0, xmax: (1 << 32) + 5, running: vec![(1 << 32) - 2] };
        let seen = [u32::MAX - 1, u32::MAX, 4, 5, 6].map(|xid| snapshot.sees(xid));
        assert_eq!(seen, [false, true, true, false, false]);
    }
}
