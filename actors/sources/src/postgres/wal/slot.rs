//! Manages a connector's replication slot through SQL.

use std::time::Duration;

use lakewright_connector::SourceError;
use lakewright_connector::postgres::{describe, retry};
use lakewright_proto::{ConnectorId, quote};
use tokio_postgres::error::SqlState;
use tokio_postgres::types::{PgLsn, ToSql};
use tokio_postgres::{Client, Row, RowStream};
use xxhash_rust::xxh3::xxh3_64;

use super::changes::{EPOCH, WalPosition};
use crate::postgres::server::{WAL_ENCODING, now, query_error, wait};

const IS_USABLE: &str = "(wal_status IS DISTINCT FROM 'lost' AND database = current_database())";
/// How often, and how many times, the removal of a slot waits for its last user to leave.
const RELEASE_CHECKS: (Duration, usize) = (Duration::from_millis(100), 50);

#[derive(Clone, Debug, Default)]
pub struct Slot {
    pub name: String,
    /// The confirmed LSN. Transactions that committed before it are no longer available.
    pub start: u64,
}

/// The slots of one connector, which have a common prefix.
pub struct Slots<'a> {
    client: &'a Client,
    prefix: String,
}

/// Classifies a decoding error. A publication is missing from WAL that is older than it, until all
/// streams have started their new copy. Any error in the session drops a temporary slot.
pub fn decoding_error(error: tokio_postgres::Error) -> SourceError {
    if error.code() == Some(&SqlState::UNDEFINED_OBJECT) {
        return retry(format!("PostgreSQL: {}", describe(&error)));
    }
    query_error(error)
}

/// Builds the relation of a slot's messages. The slot's name passes through the subquery, so that
/// the encoding is set first.
fn peeked() -> String {
    format!(
        "(SELECT $1::name AS slot, set_config('client_encoding', {WAL_ENCODING}, true)) session,
         pg_logical_slot_peek_binary_changes(session.slot, $2, $3,
             'proto_version', '1', 'publication_names', $4::text)"
    )
}

/// Lists the usable slots that have a prefix, oldest position first.
async fn list(client: &Client, prefix: &str) -> Result<Vec<Slot>, SourceError> {
    let sql = format!(
        "SELECT slot_name::text, confirmed_flush_lsn FROM pg_replication_slots
         WHERE starts_with(slot_name::text, $1) AND {IS_USABLE} AND confirmed_flush_lsn IS NOT NULL
         ORDER BY 2, 1"
    );
    let slot = |row: &Row| -> Result<Slot, tokio_postgres::Error> {
        Ok(Slot { name: row.try_get(0)?, start: row.try_get::<_, PgLsn>(1)?.into() })
    };
    let rows = client.query(&sql, &[&prefix]).await;
    rows.and_then(|rows| rows.iter().map(slot).collect()).map_err(query_error)
}

/// Drops the slots that have a prefix, except the one named `kept`.
pub async fn drop_slots(client: &Client, prefix: &str, kept: &str) -> Result<(), SourceError> {
    let sql = "SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots
        WHERE starts_with(slot_name::text, $1) AND slot_name::text <> $2";
    client.execute(sql, &[&prefix, &kept]).await.map(drop).map_err(decoding_error)
}

impl<'a> Slots<'a> {
    pub fn new(client: &'a Client, connector: ConnectorId) -> Self {
        Self { client, prefix: format!("lakewright_{}_", connector.0.simple()) }
    }

    /// Checks that the user can use logical replication, and that the connector can have a slot.
    pub async fn check(&self) -> Result<(), SourceError> {
        // The server checks the privilege before it rejects the LSN.
        let probe = "SELECT pg_replication_slot_advance('lakewright', '0/0')";
        let refused = self.client.batch_execute(probe).await.err();
        if let Some(e) = refused.filter(|e| e.code() == Some(&SqlState::INSUFFICIENT_PRIVILEGE)) {
            return Err(query_error(e));
        }
        self.check_standby().await?;
        let sql = "SELECT CASE
            WHEN current_setting('wal_level') <> 'logical' THEN format(
                'the server''s wal_level is %s; set it to logical and restart the server',
                current_setting('wal_level'))
            WHEN count(*) >= current_setting('max_replication_slots')::int8
                THEN 'no replication slot is free; drop one or increase max_replication_slots'
            END FROM pg_replication_slots WHERE NOT starts_with(slot_name::text, $1)";
        let fault: Option<String> =
            self.client.query_one_scalar(sql, &[&self.prefix]).await.map_err(query_error)?;
        fault.map_or(Ok(()), |fault| Err(SourceError::fatal(fault)))
    }

    /// Fails if the server is a standby on which the connector cannot decode.
    pub async fn check_standby(&self) -> Result<(), SourceError> {
        let sql = "SELECT CASE WHEN NOT pg_is_in_recovery() THEN NULL
            WHEN current_setting('server_version_num')::int < 160000 THEN 'of a version before 16'
            WHEN current_setting('hot_standby_feedback') = 'off' THEN 'without hot_standby_feedback'
            WHEN EXISTS (SELECT FROM pg_replication_slots s WHERE starts_with(slot_name::text, $1)
                AND to_jsonb(s) ->> 'synced' = 'true') THEN 'that synchronizes the connector''s slot'
            END";
        let fault: Option<String> =
            self.client.query_one_scalar(sql, &[&self.prefix]).await.map_err(query_error)?;
        // During a failover, the address can lead to a server that is not yet promoted.
        fault.map_or(Ok(()), |fault| {
            Err(retry(format!("the server is a standby {fault}; connect to the primary")))
        })
    }

    /// Returns the connector's slot, and drops all its other slots.
    ///
    /// Earlier releases had one slot per table. Each of them decodes the whole publication, so the
    /// oldest has the changes of all tables. It stays the oldest until the others are dropped,
    /// which makes the migration safe to interrupt.
    pub async fn adopt(&self) -> Result<Option<Slot>, SourceError> {
        let oldest = list(self.client, &self.prefix).await?.into_iter().next();
        if let Some(slot) = &oldest {
            drop_slots(self.client, &self.prefix, &slot.name).await?;
        }
        Ok(oldest)
    }

    /// Creates the slot unless another node just did, waiting up to `seconds` for each open
    /// transaction. The name includes the server's start time, because after a restore the new
    /// slot can start before positions that belong to the lost one.
    pub async fn create(&self, seconds: u32) -> Result<Slot, SourceError> {
        self.check().await?;
        let prefix = &self.prefix;
        let now = now(self.client).await?;
        let sql = "SELECT current_setting('server_version_num')::int >= 170000";
        let has_failover: bool =
            self.client.query_one_scalar(sql, &[]).await.map_err(query_error)?;
        let failover = if has_failover && !now.is_standby { ", failover => true" } else { "" };
        // A standby waits for the primary to log its running transactions, which takes no lock.
        let suffix = now.started;
        let timeout = if now.is_standby { "statement" } else { "lock" };
        let lock = xxh3_64(prefix.as_bytes()) >> 1;
        let matching_slots =
            format!("pg_replication_slots WHERE starts_with(slot_name::text, '{prefix}')");
        let sql = format!(
            "SELECT set_config('{timeout}_timeout', '{seconds}s', true);
             SELECT pg_advisory_xact_lock({lock});
             SELECT pg_drop_replication_slot(slot_name) FROM {matching_slots} AND NOT {IS_USABLE};
             SELECT pg_create_logical_replication_slot('{prefix}{suffix:x}', 'pgoutput'{failover})
             WHERE NOT EXISTS (SELECT FROM {matching_slots})"
        );
        self.client.batch_execute(&sql).await.map_err(|e| match e.code() {
            Some(&SqlState::QUERY_CANCELED) if now.is_standby => wait(
                "the replication slot waits for activity on the primary; run SELECT \
                 pg_log_standby_snapshot() there",
            ),
            _ => query_error(e),
        })?;
        self.adopt().await?.ok_or_else(|| wait("the replication slot is being created"))
    }

    pub async fn drop_all(&self) -> Result<(), SourceError> {
        let (interval, checks) = RELEASE_CHECKS;
        for _ in 0..checks {
            match drop_slots(self.client, &self.prefix, "").await {
                Err(SourceError::Retry { after: Some(_), .. }) => {
                    tokio::time::sleep(interval).await
                }
                dropped => return dropped,
            }
        }
        drop_slots(self.client, &self.prefix, "").await
    }
}

impl Slot {
    /// Returns the slot's current state, which other nodes also change.
    pub async fn reload(&self, client: &Client) -> Result<Self, SourceError> {
        list(client, &self.name).await?.pop().ok_or_else(|| wait("the replication slot was lost"))
    }

    /// Advances the slot so that the server can discard the WAL before `to`.
    pub async fn advance(&self, client: &Client, to: u64) -> Result<(), SourceError> {
        let sql = "SELECT pg_replication_slot_advance(slot_name, $2) FROM pg_replication_slots
            WHERE slot_name::text = $1 AND wal_status <> 'lost' AND confirmed_flush_lsn < $2";
        client.execute(sql, &[&self.name, &PgLsn::from(to)]).await.map(drop).map_err(decoding_error)
    }

    /// Returns a temporary copy of the slot that starts at `from`, or `None` if no slot is free.
    pub async fn copy_at(
        &self,
        client: &Client,
        name: &str,
        from: u64,
    ) -> Result<Option<Self>, SourceError> {
        if list(client, name).await?.pop().is_none_or(|copy| copy.start > from) {
            drop_slots(client, name, "").await?;
            let sql = "SELECT pg_copy_logical_replication_slot($1, $2, true)
                WHERE (SELECT count(*) FROM pg_replication_slots)
                    < current_setting('max_replication_slots')::int8";
            if client.execute(sql, &[&self.name, &name]).await.map_err(decoding_error)? == 0 {
                return Ok(None);
            }
        }
        let copy = Self { name: name.to_owned(), start: from };
        copy.advance(client, from).await?;
        Ok(Some(copy))
    }

    /// Decodes the WAL up to `upto`, or to the first transaction boundary after `limit` messages.
    pub async fn peek(
        &self,
        client: &Client,
        publication: &str,
        upto: u64,
        limit: i32,
    ) -> Result<RowStream, SourceError> {
        let upto = PgLsn::from(upto);
        let publication = quote::identifier(publication);
        let values: [&(dyn ToSql + Sync); 4] = [&self.name, &upto, &limit, &publication];
        client
            .query_raw(&format!("SELECT data FROM {}", peeked()), values)
            .await
            .map_err(decoding_error)
    }

    /// Returns whether the WAL before a position is still what was read by the time `reached_by`.
    ///
    /// A restored server reuses LSNs, and its slot starts before the first reused one. The WAL then
    /// lacks the last transaction read, or has a newer one that the position would skip.
    pub async fn confirms(
        &self,
        client: &Client,
        publication: &str,
        place: WalPosition,
        reached_by: i64,
    ) -> Result<bool, SourceError> {
        let end = place.lsn + u64::from(place.taken > 0);
        if self.start >= end {
            return Ok(true);
        }
        // A Begin message has the commit LSN and time as big-endian integers.
        let time = |at: i64| format!("'\\x{:016x}'::bytea", at - EPOCH);
        let last = place.last_commit.filter(|(lsn, _)| *lsn >= self.start);
        let has_last = last.map_or("true".to_owned(), |(lsn, at)| {
            format!("bool_or(substr(data, 2, 16) = '\\x{lsn:016x}'::bytea || {})", time(at))
        });
        let sql = format!(
            "SELECT {has_last} IS TRUE AND bool_or(substr(data, 10, 8) > {}) IS NOT TRUE FROM {}
             WHERE get_byte(data, 0) = ascii('B') AND substr(data, 2, 8) < '\\x{end:016x}'::bytea",
            time(reached_by),
            peeked()
        );
        let upto = PgLsn::from(end);
        let publication = quote::identifier(publication);
        let values: [&(dyn ToSql + Sync); 4] = [&self.name, &upto, &None::<i32>, &publication];
        client.query_one_scalar(&sql, &values).await.map_err(decoding_error)
    }
}
