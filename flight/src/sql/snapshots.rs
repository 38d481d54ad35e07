//! Chooses the snapshot that a transaction reads.

use lakewright_proto::{Error, ErrorCode};
use lakewright_query::COMPATIBILITY;

use crate::execution::ticket::now;
use crate::session::store::Session;
use crate::session::transaction::{Block, Modes};
use crate::state::FlightState;

impl FlightState {
    /// Begins a transaction, or changes the modes of the current one.
    pub(crate) async fn set_modes(&self, session: &Session, new: Modes) -> Result<(), Error> {
        let options = session.options();
        let Block { modes: old, now_us, has_read } = options.block;
        let modes = Modes {
            is_repeatable: new.is_repeatable.or(old.is_repeatable),
            is_read_only: new.is_read_only.or(old.is_read_only),
            snapshot: new.snapshot.or(old.snapshot),
        };
        let is_repeatable = new.is_repeatable.unwrap_or(match options.transaction {
            true => options.snapshot.is_some(),
            false => options.reads_one_snapshot(),
        });
        if new.snapshot.is_some() && (has_read || !is_repeatable || !options.transaction) {
            let message = "SET TRANSACTION SNAPSHOT must precede all queries of a REPEATABLE READ transaction";
            return Err(Error::new(ErrorCode::Unmet, message));
        }
        let snapshot = match new.snapshot.or(options.snapshot) {
            _ if !is_repeatable => None,
            None => Some(self.latest(options.fresh).await?),
            known => known,
        };
        let now_us =
            now_us.or((options.backend.is_some() && options.is_on(COMPATIBILITY)).then(now));
        session.transact(Some(Block { modes, now_us, has_read }), snapshot);
        Ok(())
    }

    /// Moves the snapshot to the transaction's first query, as PostgreSQL does. In Flight SQL, it
    /// stays at `BEGIN`.
    pub(crate) async fn pin_snapshot(&self, session: &Session) -> Result<(), Error> {
        let options = session.options();
        if options.snapshot.is_some() && !options.block.has_read && options.backend.is_some() {
            let version = match options.block.modes.snapshot {
                Some(imported) => imported,
                None => self.latest(options.fresh).await?,
            };
            session.transact(Some(Block { has_read: true, ..options.block }), Some(version));
        }
        Ok(())
    }

    async fn latest(&self, is_fresh: bool) -> Result<u64, Error> {
        if is_fresh {
            self.current.catch_up().await?;
        }
        self.engine.version()
    }
}
