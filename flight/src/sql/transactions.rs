//! The actions on transactions and savepoints, and the transaction in which a call runs.

use std::sync::Arc;
use std::sync::atomic::Ordering;

use arrow_flight::sql::{ActionEndSavepointRequest, ActionEndTransactionRequest, EndTransaction};
use bytes::Bytes;
use lakewright_proto::{CommandId, Error, ErrorCode, NodeId, invalid};
use tonic::{Request, Status};
use uuid::Uuid;

use super::calls::FlightSql;
use super::visit::MARK_LIFE;
use crate::direct::unknown_transaction;
use crate::execution::parameters::has_agent;
use crate::execution::ticket::{Claims, now};
use crate::session::auth::SUFFIX;
use crate::session::command::SessionCommand;
use crate::session::control::{Origin, Transaction, TransactionId};
use crate::session::store::Caller;
use crate::state::FlightState;

/// The values of `EndSavepoint`, which arrow-flight does not export.
const RELEASE: i32 = 1;
const ROLLBACK: i32 = 2;

pub(super) fn decode(id: &[u8]) -> Result<TransactionId, Error> {
    let (ids, node) = id.as_chunks();
    let (series, transaction, node) = match (ids, node.try_into()) {
        ([series, transaction], Ok(node)) => {
            (Uuid::from_bytes(*series), Uuid::from_bytes(*transaction), u64::from_be_bytes(node))
        }
        _ => return Err(invalid("unknown transaction ID")),
    };
    Ok(TransactionId { series, own: transaction, node: NodeId(node) })
}

/// Returns whether the client is ADBC's driver, whose connection has one transaction at a time. If a
/// proxy replaces its name, it is recognized by the suffix of its token.
pub(super) fn is_adbc<T>(r: &Request<T>) -> bool {
    let header = r.metadata().get("authorization").and_then(|line| line.to_str().ok());
    has_agent(r.metadata(), "ADBC") || header.is_some_and(|line| line.contains(SUFFIX))
}

impl FlightState {
    /// Returns the caller in the transaction with this ID, or in a stand-in that can only read.
    fn join(&self, caller: &Caller, id: TransactionId) -> Caller {
        let open = self
            .transactions
            .find(caller, id.series)
            .filter(|transaction| transaction.id() == Some(id));
        let stand_in = || Transaction::beside(&caller.state.transaction, Origin::Unknown(id));
        Caller { transaction: open.unwrap_or_else(stand_in), ..caller.clone() }
    }

    /// Returns the caller in the transaction that its driver is in, if there is one.
    pub(super) fn join_begun(&self, caller: Caller) -> Caller {
        let begun = *caller.state.begun.lock();
        begun.map(|id| self.join(&caller, id)).unwrap_or(caller)
    }

    /// Returns the caller in the transaction of a ticket or handle, or in its successor.
    pub(super) fn resume(&self, caller: &Caller, claims: &Claims) -> Caller {
        let Some(id) = claims.transaction else { return caller.clone() };
        match self.transactions.find(caller, id.series) {
            Some(transaction) => Caller { transaction, ..caller.clone() },
            None => self.join(caller, id),
        }
    }

    /// Fails if the caller's transaction had changes that this node does not have.
    pub(super) fn require_intact(&self, caller: &Caller) -> Result<(), Error> {
        let Origin::Unknown(id) = caller.transaction.origin else { return Ok(()) };
        match super::marks::exists(self, CommandId(id.own))? {
            true => Err(unknown_transaction()),
            false => Ok(()),
        }
    }

    /// Returns the caller for an execution of a prepared statement.
    pub(super) fn resume_prepared(
        &self,
        caller: &Caller,
        claims: &Claims,
    ) -> Result<Caller, Error> {
        let caller = self.resume(caller, claims);
        let series = claims.transaction.map(|id| id.series);
        if *caller.state.ended_series.lock() != series {
            self.require_intact(&caller)?;
        }
        Ok(caller)
    }
}

impl FlightSql {
    /// Authenticates a call that may name a transaction.
    pub(super) fn caller_in<T>(&self, r: &Request<T>, id: Option<&[u8]>) -> Result<Caller, Status> {
        let caller = self.caller(r)?;
        let Some(id) = id.filter(|id| !id.is_empty()) else { return Ok(caller) };
        let caller = self.parts.join(&caller, decode(id)?);
        if is_adbc(r) {
            // The session is new after a reconnect.
            *caller.state.begun.lock() = caller.transaction.id();
        }
        self.parts.require_intact(&caller)?;
        Ok(caller)
    }

    /// Authenticates a call that cannot name a transaction. It sees the session's latest one.
    pub(super) fn caller_of_metadata<T>(&self, r: &Request<T>) -> Result<Caller, Status> {
        let caller = self.caller(r)?;
        let id = *caller.state.begun.lock();
        let open = id.and_then(|id| self.parts.transactions.find(&caller, id.series));
        Ok(Caller { transaction: open.unwrap_or(caller.transaction), ..caller })
    }

    /// Authenticates a bulk ingestion. ADBC's driver omits the ID of its transaction there.
    pub(super) fn caller_of_ingestion<T>(
        &self,
        r: &Request<T>,
        id: Option<&[u8]>,
    ) -> Result<Caller, Status> {
        match id.is_none() && is_adbc(r) {
            true => Ok(self.parts.join_begun(self.caller(r)?)),
            false => self.caller_in(r, id),
        }
    }

    /// Clients without autocommit begin a transaction on connect and may keep it for days, so each
    /// query reads the latest version.
    pub(super) fn begin_transaction(&self, caller: &Caller) -> Bytes {
        caller.state.has_loose_ingestion.store(false, Ordering::Relaxed);
        let id = self.parts.transactions.begin(caller, self.parts.node);
        [&id.series.as_bytes()[..], id.own.as_bytes(), &id.node.0.to_be_bytes()].concat().into()
    }

    pub(super) async fn end_transaction(
        &self,
        caller: &Caller,
        request: &ActionEndTransactionRequest,
    ) -> Result<(), Error> {
        let id = decode(&request.transaction_id)?;
        let caller = self.parts.join(caller, id);
        let commits = match request.action() {
            EndTransaction::Commit => true,
            EndTransaction::Rollback => false,
            EndTransaction::Unspecified => return Err(invalid("specify commit or rollback")),
        };
        self.parts.transactions.end(&caller);
        caller.state.begun.lock().get_or_insert(id);
        caller.transaction.state.lock().is_last = true;
        if commits && caller.may_change() && caller.transaction.origin == Origin::Unknown(id) {
            self.parts.require_current(&caller).await?;
            self.parts.require_intact(&caller)?;
            let age =
                |(seconds, _): (u64, u32)| (now() / 1_000_000).unsigned_abs().abs_diff(seconds);
            if id.own.get_timestamp().is_some_and(|at| age(at.to_unix()) > MARK_LIFE.as_secs()) {
                return Err(unknown_transaction());
            }
        }
        let sql = if commits { "COMMIT" } else { "ROLLBACK" };
        let end = SessionCommand::End { commits, chains: false };
        self.change(&caller, sql, end).await?.without_response(&caller);
        if caller.state.has_loose_ingestion.swap(false, Ordering::Relaxed) && !commits {
            let message = "the rollback cannot undo a bulk ingestion, which took effect at once \
                because the client had reconnected";
            return Err(Error::new(ErrorCode::Unmet, message));
        }
        caller.state.begun.lock().take_if(|begun| *begun == id);
        Ok(())
    }

    /// Returns the savepoint's ID, which starts with that of its transaction.
    pub(super) async fn begin_savepoint(&self, caller: &Caller, id: &[u8]) -> Result<Bytes, Error> {
        let caller = self.parts.join(caller, decode(id)?);
        let name = Uuid::new_v4();
        self.change(&caller, "SAVEPOINT", SessionCommand::Savepoint(name.to_string())).await?;
        Ok([id, name.as_bytes()].concat().into())
    }

    pub(super) async fn end_savepoint(
        &self,
        caller: &Caller,
        request: &ActionEndSavepointRequest,
    ) -> Result<(), Error> {
        let parts = request.savepoint_id.split_last_chunk();
        let (id, name) = parts.ok_or_else(|| invalid("unknown savepoint ID"))?;
        let caller = self.parts.join(caller, decode(id)?);
        let name = Uuid::from_bytes(*name);
        let (sql, command) = match request.action {
            RELEASE => ("RELEASE SAVEPOINT", SessionCommand::Release(name.to_string())),
            ROLLBACK => ("ROLLBACK TO SAVEPOINT", SessionCommand::RollbackTo(name.to_string())),
            _ => return Err(invalid("specify release or rollback")),
        };
        self.change(&caller, sql, command).await.map(drop)
    }
}

/// Returns the caller with the uncommitted changes that a ticket was planned on.
pub(super) fn as_planned(caller: &Caller, claims: &Claims) -> Result<Caller, Error> {
    let revision = caller.transaction.state.lock().revision;
    match claims.revision {
        same if same == revision => Ok(caller.clone()),
        None => Ok(Caller { transaction: Arc::default(), ..caller.clone() }),
        Some(_) => Err(invalid(
            "the ticket depends on uncommitted changes that have since changed; run the query again",
        )),
    }
}
