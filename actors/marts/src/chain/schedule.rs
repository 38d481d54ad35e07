//! Decides which marts of a round to build. Does no I/O.

use std::time::Duration;

use lakewright_catalog::records::GoldBuild;
use lakewright_proto::Layer;
use lakewright_query::marts::VIEWS;

use super::Round;
use crate::plan::{LOADING, Pace, SHARE, State, day, due_at};
use crate::task::Mode;

/// A keyed or downstream build of up to this many microseconds is not followed by a pause.
pub(crate) const SHORT: i64 = 2_000_000;

/// The microseconds for which a check waits for loads. Partly loaded tables can disagree.
const CHECK_DELAY: i64 = 240_000_000;

/// The longest debounce of a Gold mart that a change after a quiet time does not wait for.
pub(super) const PROMPT: Duration = Duration::from_secs(5);
/// That time, in microseconds.
const QUIET: i64 = 1_000_000;
/// The microseconds for which such a build still waits, for the other tables of the same records.
const SETTLE: i64 = 100_000;

/// What to do with a mart.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Action {
    /// Nothing until an input changes or an upstream mart is built.
    Rest,
    /// Decide again at this time, in microseconds since 1970.
    Wait(i64),
    Build(Mode),
}

/// Returns the action for each mart, given each one's scheduling state. The `deferred` marts
/// cannot be built now, so no upstream mart is built early for them.
pub(crate) fn decide(round: &Round, paces: &[Pace], deferred: &[usize]) -> Vec<Action> {
    let current = round.current();
    let retry_at = |at: usize| {
        let retry_at = paces[at].failure.as_ref().map(|f| f.retry_at(&round.inputs(at)));
        retry_at.filter(|time| *time > round.now)
    };
    let mut actions: Vec<Action> = Vec::with_capacity(current.len());
    for (at, node) in round.nodes.iter().enumerate() {
        let is_planned = |i: usize| matches!(actions[i], Action::Build(_));
        // Whether an upstream mart has been built since this one was.
        let is_ahead = |i: usize| {
            let output = round.nodes[i].output.as_ref();
            is_planned(i)
                || output
                    .is_some_and(|o| node.last.as_ref().is_none_or(|last| !last.inputs.contains(o)))
        };
        let follows = node.upstream.iter().any(|i| is_ahead(*i));
        let mut action = match retry_at(at) {
            _ if current[at] || !node.rebuilding.is_empty() => Action::Rest,
            Some(time) => Action::Wait(time),
            // The build reports the error.
            None if node.shape.is_err() => Action::Build(Mode::Auto),
            None if !follows && round.is_idle(at) => Action::Rest,
            None => on_its_own(round, at, &paces[at], follows),
        };
        if matches!(action, Action::Build(_)) && deferred.contains(&at) {
            action = Action::Wait(round.now);
        } else if matches!(action, Action::Build(_)) {
            // Under continuous changes, marts with different schedules are never current together.
            // So the faster ones are built again once the slowest has had its turn.
            let mut stale = round.ancestors(at);
            stale.retain(|i| !current[*i] && !is_planned(*i));
            if node.upstream.iter().all(|i| current[*i] || is_ahead(*i) || round.is_idle(*i))
                && stale.iter().all(|i| retry_at(*i).is_none() && !deferred.contains(i))
            {
                for i in stale {
                    actions[i] = Action::Build(Mode::Auto);
                }
            } else {
                action = Action::Rest;
            }
        }
        actions.push(action);
    }
    actions
}

/// Returns the action for a stale mart, regardless of whether its upstream marts are ready.
fn on_its_own(round: &Round, at: usize, pace: &Pace, follows: bool) -> Action {
    let node = &round.nodes[at];
    let now = round.now;
    let waiting_since = pace.waiting_since.unwrap_or(now);
    if !node.mart.checks.is_empty()
        && now < waiting_since + CHECK_DELAY
        && (node.is_loading || round.ancestors(at).iter().any(|i| round.nodes[*i].is_loading))
    {
        return Action::Wait(waiting_since + CHECK_DELAY);
    }
    // The tables of one delivery are merged at different times.
    let debounce = i64::try_from(node.mart.debounce.as_micros()).unwrap_or(i64::MAX);
    let loaded_by = waiting_since + debounce.saturating_mul(LOADING).min(CHECK_DELAY);
    if follows && node.is_loading && now < loaded_by {
        return Action::Wait(loaded_by);
    }
    let changed = node
        .tables
        .iter()
        .filter(|i| node.last.as_ref().is_none_or(|last| !last.inputs.contains(&i.state)));
    // A materialized view follows a SQL table at once, because a transaction is complete.
    let is_written =
        node.pack.pack.name() == VIEWS && changed.clone().any(|input| input.layer == Layer::Gold);
    let debounce = if is_written { Duration::ZERO } else { node.mart.debounce };
    let changed_at = changed.map(|input| input.changed_at.unwrap_or(waiting_since)).max();
    // The time of the next build if the last one counts as having taken `took_us`.
    let due = |took_us: i64| {
        if follows {
            return Some(
                node.last
                    .as_ref()
                    .filter(|_| took_us > 0)
                    .map_or(now, |last| last.built_at + took_us * SHARE),
            );
        }
        let last = node.last.clone().map(|last| GoldBuild {
            date: if node.mart.layer == Layer::Platinum { day(now) } else { last.date },
            took_us,
            ..last
        });
        let state = State {
            inputs: round.inputs(at),
            changed_at: changed_at.unwrap_or_default(),
            pack: node.pack.pack.hash().to_owned(),
            last,
            loading: node.is_loading,
            waiting_since,
        };
        due_at(&state, debounce, now)
    };
    let took = node.last.as_ref().filter(|_| pace.must_pause()).map_or(0, |last| last.took_us);
    let is_keyed = node.last.as_ref().is_some_and(|last| last.changed_keys().is_some());
    let pause = match follows || is_keyed {
        true => (took - SHORT).max(0),
        // One full build says little about the cost of the next refresh.
        false if pace.follows_keyed => 0,
        false => took,
    };
    let Some(mut at) = due(pause) else { return Action::Rest };
    let is_prompt = node.mart.layer == Layer::Gold
        && debounce <= PROMPT
        && !node.is_loading
        && !pace.must_pause();
    if let Some((last, changed_at)) = node.last.as_ref().zip(changed_at).filter(|_| is_prompt) {
        // The first marts of a chain must be due together, although their tables change in turn.
        let inputs = round.nodes.iter().flat_map(|node| &node.tables);
        let times = inputs.filter_map(|input| input.changed_at);
        let latest = times.filter(|time| *time < changed_at + QUIET / 2).max();
        at = at.min(
            (latest.unwrap_or(changed_at).max(changed_at) + SETTLE).max(last.built_at + QUIET),
        );
    }
    match at <= now {
        true => Action::Build(Mode::Auto),
        false => Action::Wait(at),
    }
}

/// Groups the `due` marts, which are in order, into those that must share a snapshot and a commit.
pub(crate) fn chains(round: &Round, due: &[usize]) -> Vec<Vec<usize>> {
    let mut chains: Vec<Vec<usize>> = Vec::new();
    for at in due {
        let is_read =
            |chain: &Vec<usize>| chain.iter().any(|i| round.nodes[*at].upstream.contains(i));
        let (read, others): (Vec<_>, Vec<_>) = chains.into_iter().partition(is_read);
        let mut joined = [read.concat(), vec![*at]].concat();
        joined.sort_unstable();
        chains = others;
        chains.push(joined);
    }
    chains.sort_unstable();
    chains
}
