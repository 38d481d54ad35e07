//! The state of an authenticated connection, with the limits on what it holds.

use std::collections::HashMap;
use std::sync::atomic::AtomicBool;
use std::sync::Arc;
use std::time::Duration;

use lakewright_flight::{Options, SqlSession};
use lakewright_query::tables::Draft;
use pgwire::messages::response::TransactionStatus;
use tokio::sync::mpsc;

use super::portal::Portal;
use super::prepared::Prepared;
use crate::error::{Result, SqlError, SqlState};
use crate::statement::command::Command;
use crate::transport::{CopyReply, Writer};

/// Maximum number of named statements per connection.
const MAX_STATEMENTS: usize = 1_000;
/// Maximum total size of a connection's statements.
const MAX_STATEMENT_BYTES: usize = 32 << 20;
/// Maximum number of named portals and cursors per connection.
const MAX_PORTALS: usize = 64;

/// The state to which a transaction or savepoint is rolled back.
#[derive(Clone, PartialEq)]
pub(super) struct Checkpoint {
    pub(super) options: Options,
    pub(super) on_commit: Options,
    pub(super) last_portal: u64,
    pub(super) draft: Arc<Draft>,
}

pub(super) struct Savepoint {
    pub(super) name: String,
    pub(super) state: Checkpoint,
    /// Identical savepoints share an entry, because drivers set one before every statement.
    pub(super) repeats: u64,
}

/// The unnamed statement and portal have the empty name.
pub(crate) struct Connection<'a> {
    pub(super) session: SqlSession,
    pub(super) out: &'a mut Writer,
    pub(super) statements: HashMap<String, Arc<Prepared>>,
    pub(super) portals: HashMap<String, Portal>,
    pub(super) last_portal: u64,
    pub(super) cursor_lifetime: Duration,
    pub(super) status: TransactionStatus,
    /// Whether a simple query with several statements is running. They share a transaction.
    pub(super) is_in_script: bool,
    /// Whether the running statement is the last of a simple query.
    pub(super) is_last: bool,
    /// Requests the data of `COPY FROM` from the message loop, which reads the socket.
    pub(super) copy_requests: mpsc::Sender<CopyReply>,
    /// Set once the running statement may have committed. It then cannot be cancelled.
    pub(super) is_final: Arc<AtomicBool>,
    /// The options after login, which `RESET` restores.
    pub(super) defaults: Options,
    /// The options without the effects of `SET LOCAL`.
    pub(super) on_commit: Options,
    /// The start of the current transaction, which may be implicit.
    pub(super) start: Checkpoint,
    pub(super) savepoints: Vec<Savepoint>,
    /// The parameter values that the client has received.
    pub(super) reported: Vec<(&'static str, String)>,
}

impl<'a> Connection<'a> {
    pub(crate) fn new(session: SqlSession, out: &'a mut Writer, cursor_lifetime: Duration) -> Self {
        Self {
            statements: HashMap::new(),
            portals: HashMap::new(),
            last_portal: 0,
            cursor_lifetime,
            status: TransactionStatus::Idle,
            is_in_script: false,
            is_last: false,
            copy_requests: mpsc::channel(1).0,
            is_final: Arc::default(),
            defaults: session.options(),
            on_commit: session.options(),
            start: Checkpoint {
                options: session.options(),
                on_commit: session.options(),
                last_portal: 0,
                draft: Arc::default(),
            },
            savepoints: Vec::new(),
            reported: Vec::new(),
            session,
            out,
        }
    }

    /// Fails in a failed transaction, unless `command` ends the failure.
    pub(super) fn check_usable(&self, command: Option<&Command>) -> Result<()> {
        if self.status == TransactionStatus::Error && !command.is_some_and(Command::recovers) {
            return Err(SqlState::FAILED_TRANSACTION.error(
                "current transaction is aborted, commands ignored until end of transaction block",
            ));
        }
        Ok(())
    }

    pub(super) fn statement(&self, name: &str) -> Result<Arc<Prepared>> {
        self.statements.get(name).cloned().ok_or_else(|| {
            SqlState::UNDEFINED_STATEMENT
                .error(format!("prepared statement {name:?} does not exist"))
        })
    }

    pub(super) fn add_statement(&mut self, name: String, statement: Prepared) -> Result<()> {
        if !name.is_empty() {
            if self.statements.contains_key(&name) {
                return Err(SqlState::DUPLICATE_STATEMENT
                    .error(format!("prepared statement {name:?} already exists")));
            }
            let bytes =
                statement.size() + self.statements.values().map(|s| s.size()).sum::<usize>();
            if named(&self.statements) >= MAX_STATEMENTS || bytes > MAX_STATEMENT_BYTES {
                return Err(SqlState::LIMIT_EXCEEDED.error(format!(
                    "a connection can hold {MAX_STATEMENTS} prepared statements with \
                     {MAX_STATEMENT_BYTES} bytes in total; deallocate some"
                )));
            }
        }
        self.statements.insert(name, Arc::new(statement));
        Ok(())
    }

    pub(super) fn portal(&self, name: &str) -> Result<&Portal> {
        self.portals.get(name).ok_or_else(|| no_portal(name))
    }

    /// Removes a portal. One that fails while running is not put back, because it has lost rows.
    pub(super) fn take_portal(&mut self, name: &str) -> Result<Portal> {
        self.portals.remove(name).ok_or_else(|| no_portal(name))
    }

    pub(super) fn add_portal(&mut self, name: String, portal: Portal) -> Result<()> {
        if !name.is_empty() {
            if self.portals.contains_key(&name) {
                return Err(
                    SqlState::DUPLICATE_CURSOR.error(format!("cursor {name:?} already exists"))
                );
            }
            if named(&self.portals) >= MAX_PORTALS {
                return Err(SqlState::LIMIT_EXCEEDED
                    .error(format!("a connection can hold {MAX_PORTALS} cursors; close some")));
            }
            self.last_portal += 1;
        }
        self.portals.insert(name, Portal { number: self.last_portal, ..portal });
        Ok(())
    }
}

fn named<T>(all: &HashMap<String, T>) -> usize {
    all.len() - usize::from(all.contains_key(""))
}

fn no_portal(name: &str) -> SqlError {
    SqlState::UNDEFINED_CURSOR.error(format!("cursor {name:?} does not exist"))
}
