//! Chooses the snapshot that a transaction reads, and records what it has read.

use std::collections::BTreeSet;

use lakewright_proto::{Error, ErrorCode};
use lakewright_query::{Level, QuerySession};

use crate::execution::plan_cache::PlannedQuery;
use crate::session::control::Status;
use crate::session::store::Caller;
use crate::session::transaction::{Block, Modes};
use crate::state::FlightState;

impl FlightState {
    /// Begins a transaction, or changes the modes of the current one.
    pub(crate) async fn set_modes(&self, caller: &Caller, new: Modes) -> Result<(), Error> {
        let session = &caller.state;
        let options = session.options();
        let Block { modes: old, has_read, .. } = options.block;
        let modes = Modes {
            level: new.level.or(old.level),
            is_read_only: new.is_read_only.or(old.is_read_only),
            snapshot: new.snapshot.or(old.snapshot),
        };
        let level = new.level.unwrap_or(match options.transaction {
            true => options.level(),
            false => options.default_level(),
        });
        let is_repeatable = level != Level::ReadCommitted;
        let is_serializable = level == Level::Serializable;
        if new.snapshot.is_some() && (has_read || !is_repeatable || !options.transaction) {
            let message = "SET TRANSACTION SNAPSHOT must precede all queries of a REPEATABLE READ transaction";
            return Err(Error::new(ErrorCode::Unmet, message));
        }
        let snapshot = match new.snapshot.or(options.snapshot) {
            _ if !is_repeatable => None,
            None => Some(self.latest(caller, options.fresh).await?),
            pinned => pinned,
        };
        session.transact(Some(Block { modes, has_read, is_serializable }), snapshot);
        Ok(())
    }

    /// Moves the snapshot to the transaction's first query, as PostgreSQL does. In Flight SQL, it
    /// stays at `BEGIN`.
    pub(crate) async fn pin_snapshot(&self, caller: &Caller) -> Result<(), Error> {
        let session = &caller.state;
        let options = session.options();
        if options.snapshot.is_some() && !options.block.has_read && options.backend.is_some() {
            let version = match options.block.modes.snapshot {
                Some(imported) => imported,
                None => self.latest(caller, options.fresh).await?,
            };
            session.transact(Some(Block { has_read: true, ..options.block }), Some(version));
        }
        Ok(())
    }

    async fn latest(&self, caller: &Caller, is_fresh: bool) -> Result<u64, Error> {
        self.require_fresh(caller, is_fresh).await?;
        self.engine.version()
    }
}

impl Caller {
    /// Applies a move of the transaction's snapshot, and returns the snapshot.
    fn follow_snapshot(&self) -> Option<u64> {
        let options = self.state.options();
        let moved = self.transaction.reads.moved(options.snapshot?);
        self.state.transact(Some(options.block), Some(moved));
        Some(moved)
    }

    /// Adds the reads of a query to its transaction.
    pub(crate) fn note_query(&self, ready: &PlannedQuery) -> Result<(), Error> {
        let options = self.state.options();
        let query = &ready.query;
        // Outside a block, a Flight SQL query is a whole transaction.
        if options.backend.is_none() && self.transaction.state.lock().status == Status::Idle {
            return Ok(());
        }
        query.note_reads(
            &self.transaction.reads,
            options.level(),
            &ready.relations,
            query.version(),
        )
    }

    /// Adds the reads of a write to its transaction. Refreshing a mart may have moved the snapshot.
    pub(crate) fn note_write(
        &self,
        reader: &QuerySession,
        sources: &BTreeSet<String>,
    ) -> Result<(), Error> {
        let version = self.follow_snapshot().unwrap_or_else(|| reader.version());
        reader.note_reads(&self.transaction.reads, self.state.options().level(), sources, version)
    }
}
