//! Follows the slot over a replication connection, so that the server decodes the WAL only once.

use std::collections::BTreeMap;
use std::io;
use std::task::Context;
use std::time::{Duration, Instant};

use lakewright_connector::SourceError;
use lakewright_connector::postgres::replication::{Event, Replication};
use lakewright_connector::postgres::retry;
use lakewright_proto::quote;
use tokio_postgres::Client;
use tokio_postgres::types::PgLsn;

use super::lookahead::{Announced, Lookahead};
use super::slot::Slot;
use super::window::{Splitter, WINDOW_MESSAGES, Window, field};
use crate::postgres::server::{SESSION, WAL_ENCODING};
use crate::postgres::survey::Survey;

/// The server is answered only during polls. It closes the connection when those stop, because it
/// would otherwise keep the slot from other nodes and delay a shutdown.
const SETTINGS: &str =
    "SET wal_sender_timeout = '20s'; SET application_name = 'lakewright replication'";
/// The longest interval between polls that keeps the connection open.
pub const MAX_POLL: Duration = Duration::from_secs(5);
/// After this much silence, the server is asked how far it has read.
const SILENCE: Duration = Duration::from_millis(20);
/// A window ends at the first transaction boundary after this time, because polls wait for it.
const PATIENCE: Duration = Duration::from_secs(2);

pub struct Feed {
    connection: Replication,
    pub slot: String,
    /// Where the next window starts.
    pub lsn: u64,
    confirmed: u64,
    ahead: Lookahead,
    /// The last description of each relation, which a connection gets only once.
    relations: BTreeMap<u32, Vec<u8>>,
}

pub fn stream_error(error: io::Error) -> SourceError {
    retry(format!("PostgreSQL replication connection: {error}"))
}

impl Feed {
    /// Starts at `from`, or later if the slot has passed it.
    pub async fn start(
        mut connection: Replication,
        client: &Client,
        (slot, publication): (&Slot, &str),
        from: u64,
        announced: Announced,
    ) -> Result<Self, SourceError> {
        let names = quote::literal(&quote::identifier(publication));
        let command = format!(
            "START_REPLICATION SLOT {} LOGICAL {} (proto_version '1', publication_names {names})",
            quote::identifier(&slot.name),
            PgLsn::from(from),
        );
        let settings = format!(
            "{SESSION}; {SETTINGS}; SELECT set_config('client_encoding', {WAL_ENCODING}, false)"
        );
        connection.start(&settings, &command).await.map_err(stream_error)?;
        // Only this connection can advance the slot from now on.
        let Slot { name: slot, start } = slot.reload(client).await?;
        let lsn = from.max(start);
        let relations = BTreeMap::new();
        let ahead = Lookahead::new(announced);
        Ok(Self { connection, slot, lsn, confirmed: start, ahead, relations })
    }

    /// Announces the changes that have arrived since the last window.
    pub fn look_ahead(&mut self, cx: &mut Context<'_>) {
        self.ahead.fill(cx, &mut self.connection);
    }

    /// Lets the server discard the WAL before `lsn`, and keeps the connection open.
    pub async fn confirm(&mut self, lsn: u64) -> Result<(), SourceError> {
        self.confirmed = self.confirmed.max(lsn);
        self.connection.report(self.confirmed).await.map_err(stream_error)
    }

    /// Reads the next window, which ends at the survey's LSN unless it is partial.
    pub async fn window(
        &mut self,
        survey: &Survey,
        client: &Client,
    ) -> Result<Window, SourceError> {
        let end = survey.now.lsn;
        let started = Instant::now();
        let mut splitter = Splitter::new(survey.publication.offered(), self.lsn);
        for (relation, message) in &self.relations {
            splitter.route(*relation, message);
        }
        let mut is_in_transaction = false;
        let mut silence = SILENCE;
        while is_in_transaction
            || self.lsn < end
                && splitter.window.messages < WINDOW_MESSAGES
                && started.elapsed() < PATIENCE
        {
            let event = match self.ahead.take() {
                Some(event) => Ok(event),
                None => tokio::time::timeout(silence, self.connection.next()).await,
            };
            let Ok(event) = event else {
                // Only the other connection has TCP keepalives.
                if client.is_closed() {
                    return Err(stream_error(io::ErrorKind::ConnectionAborted.into()));
                }
                silence = (2 * silence).min(PATIENCE);
                self.confirm(0).await?;
                continue;
            };
            match event.map_err(stream_error)? {
                Event::Keepalive { lsn, wants_status } => {
                    if !is_in_transaction {
                        self.lsn = self.lsn.max(lsn.min(end));
                    }
                    if wants_status {
                        self.confirm(0).await?;
                    }
                }
                Event::Data(message) => {
                    match message[0] {
                        b'B' if u64::from_be_bytes(field(&message, 1)?) >= end => {
                            self.lsn = end;
                            self.ahead.put_back(Event::Data(message));
                            break;
                        }
                        b'B' => is_in_transaction = true,
                        b'C' => {
                            is_in_transaction = false;
                            self.lsn = self.lsn.max(u64::from_be_bytes(field(&message, 10)?));
                        }
                        b'R' => {
                            let relation = u32::from_be_bytes(field(&message, 1)?);
                            self.relations.insert(relation, message.to_vec());
                        }
                        _ => {}
                    }
                    splitter.push(&message).await?;
                }
            }
        }
        let mut window = splitter.finish();
        window.lsns.end = self.lsn;
        window.is_partial = self.lsn < end;
        window.reached_by = survey.now.at;
        Ok(window)
    }

    /// Releases the slot. If the server does not respond, its timeout does that.
    pub async fn close(self) {
        if let Ok(Err(e)) = tokio::time::timeout(PATIENCE, self.connection.close()).await {
            tracing::debug!(error = %e, "the replication connection was not closed cleanly");
        }
    }
}
