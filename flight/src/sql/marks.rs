//! Facts about sessions that outlast their nodes.
//!
//! A mark is the response to an empty command, which the catalog keeps for a day. Only its ID has
//! a meaning.

use std::ops::RangeInclusive;
use std::time::Duration;

use lakewright_catalog::command::{Command, Envelope};
use lakewright_catalog::keyspace::Answers;
use lakewright_catalog::Read as _;
use lakewright_proto::{CommandId, Error, ErrorCode, NodeId};
use uuid::Uuid;

use crate::execution::ticket::now;
use crate::session::cookieless::{ClientKey, News};
use crate::state::FlightState;

/// How long a call waits for the catalog to record a mark.
const TIMEOUT: Duration = Duration::from_secs(5);
const MINUTE_US: i64 = 60 * 1_000_000;
const HOUR_US: i64 = 60 * MINUTE_US;

pub(super) fn exists(state: &FlightState, id: CommandId) -> Result<bool, Error> {
    Ok(state.engine.catalog().view().get::<Answers>(&id)?.is_some())
}

pub(super) async fn record(state: &FlightState, id: CommandId) -> Result<(), Error> {
    if exists(state, id)? {
        return Ok(());
    }
    let mark = Envelope { id, ..Envelope::new("node", Command::Tick) };
    let marked =
        tokio::time::timeout(TIMEOUT, state.engine.catalog().propose_envelope(&mark)).await;
    marked.map_err(|_| Error::new(ErrorCode::Unavailable, "the catalog did not respond"))??;
    Ok(())
}

/// What a mark records about a client that has called through a proxy without cookies.
#[derive(Clone, Copy)]
enum Fact {
    /// It has changed its session.
    Changed,
    /// It has changed its session while this node was unreachable.
    Unreachable(NodeId),
    /// It returns cookies, so its session is not lost.
    Claimed,
}

impl Fact {
    /// The marks of one fact about one client are adjacent, and in order of time.
    fn id(self, client: ClientKey, at: i64) -> CommandId {
        let kind = match self {
            Self::Changed => 0,
            Self::Claimed => u64::MAX,
            Self::Unreachable(node) => node.0,
        };
        let client = client.0.first_chunk().copied().map_or(0, u64::from_be_bytes);
        CommandId(Uuid::from_u64_pair(client ^ kind, at.unsigned_abs()))
    }

    /// Returns the last mark that was recorded in a period.
    fn last(
        self,
        state: &FlightState,
        client: ClientKey,
        during: RangeInclusive<i64>,
    ) -> Result<Option<CommandId>, Error> {
        let [from, to] = [during.start(), during.end()].map(|at| self.id(client, *at));
        let mut all = state.engine.catalog().view().between::<Answers>(&from, &to, usize::MAX)?;
        Ok(all.pop().map(|(id, _)| id))
    }

    /// Records it, unless a recent mark exists.
    async fn record(self, state: &FlightState, client: ClientKey) -> Result<(), Error> {
        let (now, shared) =
            (now(), if let Self::Unreachable(_) = self { MINUTE_US } else { HOUR_US });
        match self.last(state, client, now - shared..=now)? {
            Some(_) => Ok(()),
            None => record(state, self.id(client, now)).await,
        }
    }
}

/// Records a client's session change for the nodes that were unreachable or start later.
pub(super) async fn record_change(
    state: &FlightState,
    client: ClientKey,
    news: News,
    unreachable: &[NodeId],
) -> Result<(), Error> {
    match news {
        News::Offered(..) => {
            for node in unreachable {
                Fact::Unreachable(*node).record(state, client).await?;
            }
            Fact::Changed.record(state, client).await
        }
        News::Claimed(_) => Fact::Claimed.record(state, client).await,
        News::Reported(_) => Ok(()),
    }
}

/// Returns the marks of a client's last changes that this node did not receive.
pub(super) fn missed(state: &FlightState, client: ClientKey) -> Result<Vec<CommandId>, Error> {
    let before_start = Fact::Changed.last(state, client, 0..=state.started_at)?;
    let while_unreachable = Fact::Unreachable(state.node).last(state, client, 0..=i64::MAX)?;
    let missed = Vec::from_iter(before_start.into_iter().chain(while_unreachable));
    let is_harmless =
        missed.is_empty() || Fact::Claimed.last(state, client, 0..=i64::MAX)?.is_some();
    Ok(if is_harmless { Vec::new() } else { missed })
}
