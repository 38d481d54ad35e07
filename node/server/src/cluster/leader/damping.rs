//! Delays optional moves while data is loading. A move discards the rows that a merge has not yet
//! committed, and loads that begin or end seconds apart look like an imbalance.

use std::time::{Duration, Instant};

use lakewright_actors::placement::Solution;

/// How long an imbalance must last.
const DELAY: Duration = Duration::from_secs(10);

/// The start of the current imbalance.
#[derive(Debug, Default)]
pub(super) struct Damping(Option<Instant>);

impl Damping {
    /// Returns `balanced` if the imbalance has lasted, and otherwise only the `required` moves.
    pub fn choose(
        &mut self,
        now: Instant,
        balanced: Solution,
        required: impl FnOnce() -> Solution,
    ) -> Solution {
        let required = (!balanced.moves.is_empty()).then(required);
        match required.filter(|required| required.moves != balanced.moves) {
            Some(required) if now < *self.0.get_or_insert(now) + DELAY => required,
            // A large imbalance takes several rounds, which do not wait again.
            Some(_) => balanced,
            None => {
                self.0 = None;
                balanced
            }
        }
    }
}

#[cfg(test)]
mod tests {
    //! Tests of the delay.

    use lakewright_actors::placement::UnitId;
    use lakewright_proto::{NodeId, ShardId};

    use super::*;

    #[test]
    fn only_a_lasting_imbalance_adds_to_the_required_moves() {
        let solution = |count| Solution {
            moves: (0..count).map(|n| (UnitId::Shard(ShardId(n)), NodeId(1))).collect(),
            ..Solution::default()
        };
        let mut damping = Damping::default();
        let start = Instant::now();
        for (second, balanced, required, expected) in [
            (0, 3, 1, 1),
            (9, 2, 0, 0),
            (10, 0, 0, 0),
            (11, 2, 0, 0),
            (20, 2, 0, 0),
            (21, 2, 0, 2),
            (22, 3, 0, 3),
            (23, 1, 1, 1),
            (24, 2, 0, 0),
        ] {
            let now = start + Duration::from_secs(second);
            let chosen = damping.choose(now, solution(balanced), || solution(required));
            assert_eq!(chosen, solution(expected), "at {second} s");
        }
    }
}
