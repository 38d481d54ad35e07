//! A merge in any number of key buckets equals the same merge in one session.

use super::*;
use crate::silver::key_buckets::{Division, KeyStretch, combine};

type Commits = Vec<(CommitSeq, Option<MergeBatch>)>;

async fn whole(c: &SilverContext, state: &BucketState, commits: Commits) -> SilverDelta {
    let mut session = MergeSession::open(c.clone(), state.clone()).await.unwrap();
    for (seq, batch) in commits {
        match batch {
            Some(batch) => session.apply(seq, batch).await.unwrap(),
            None => session.apply_empty(seq).unwrap(),
        }
    }
    session.finish().await.unwrap()
}

pub(super) async fn split(
    c: &SilverContext,
    state: &BucketState,
    commits: Commits,
    n: usize,
) -> SilverDelta {
    let numbers: Vec<CommitSeq> = commits.iter().map(|(seq, _)| *seq).collect();
    let division = division(&commits);
    let mut outputs = Vec::new();
    for number in 0..n {
        let mut session = MergeSession::open(c.clone(), state.clone()).await.unwrap();
        for (turn, (seq, batch)) in commits.iter().enumerate() {
            let Some(batch) = batch else { continue };
            let rows = match division {
                Division::ById => batch.clone().divide(n).unwrap().remove(number),
                Division::ByCommit if turn % n == number => batch.clone(),
                Division::ByCommit => continue,
            };
            if rows.rows.num_rows() > 0 {
                session.apply(*seq, rows).await.unwrap();
            }
        }
        outputs.push(session.finish_key_bucket(*numbers.last().unwrap()).await.unwrap());
    }
    combine(c, state, &numbers, division, outputs).await.unwrap()
}

/// Divides by commit whenever the stretches allow it.
fn division(commits: &Commits) -> Division {
    let mut earlier = Vec::<KeyStretch>::new();
    for (_, batch) in commits {
        match KeyStretch::of(batch.as_slice()) {
            Some(keys) if earlier.iter().all(|other| !other.overlaps(keys)) => earlier.push(keys),
            _ => return Division::ById,
        }
    }
    Division::ByCommit
}

async fn compare(c: SilverContext, sessions: Vec<(u32, Vec<Vec<Op>>)>) {
    let mut single = BucketState { buckets: 1, ..BucketState::default() };
    let mut many = single.clone();
    let mut one_replayed = BTreeMap::new();
    let mut many_replayed = BTreeMap::new();
    let mut offset = 0;
    let mut seq = 0;
    for (doublings, session) in sessions {
        let mut commits = Commits::new();
        for ops in session {
            seq += 1;
            commits.push((CommitSeq(seq), (!ops.is_empty()).then(|| batch(&c, offset, &ops))));
            offset += ops.len() as u64;
        }
        let want = Box::pin(whole(&c, &single, commits.clone())).await;
        let got = match doublings {
            0 => Box::pin(whole(&c, &many, commits)).await,
            _ => Box::pin(split(&c, &many, commits, 1 << doublings)).await,
        };
        assert_eq!(got.outcomes, want.outcomes);
        single.advance(&want).unwrap();
        many.advance(&got).unwrap();
        assert_eq!(
            BTreeSet::from_iter(replay(&c, &got, &mut many_replayed).await),
            BTreeSet::from_iter(replay(&c, &want, &mut one_replayed).await),
        );
        assert_eq!(many_replayed, one_replayed);
        assert_eq!(live(&c, &many).await, one_replayed);
    }
    let report = Box::pin(crate::silver::rebuild::verify::verify(&c, &c, &many)).await.unwrap();
    assert_eq!(report.faults, Vec::<String>::new());
}

fn commit() -> impl Strategy<Value = Vec<Op>> {
    prop::collection::vec((0u8..16, op()).prop_map(|(key, op)| Op { key, ..op }), 0..24)
}

/// Commits with ascending keys, each of which may start at the last key of the one before.
fn ascending_commits() -> impl Strategy<Value = Vec<Vec<Op>>> {
    let commit = (prop::bool::weighted(0.15), prop::collection::vec(op(), 1..7));
    (0u8..16, prop::collection::vec(commit, 2..5)).prop_map(|(mut key, commits)| {
        let mut all = Vec::new();
        for (repeats_key, mut ops) in commits {
            key = key.saturating_sub(u8::from(repeats_key));
            for op in &mut ops {
                op.key = key;
                key += 1;
            }
            all.push(ops);
        }
        all
    })
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(16))]

    #[test]
    fn whole_commits_in_several_sessions_equal_one_session(
        sessions in prop::collection::vec((1u32..3, ascending_commits()), 2..5),
        min_range_rows in prop::option::of(Just(2)),
    ) {
        let c = SilverContext { min_range_rows, ..context() };
        let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build().unwrap();
        runtime.block_on(compare(c, sessions));
    }

    #[test]
    fn any_key_bucket_counts_equal_one_session(
        sessions in prop::collection::vec((0u32..5, prop::collection::vec(commit(), 1..4)), 2..5),
        keeps_versions in any::<bool>(),
        by_content in any::<bool>(),
    ) {
        let c = SilverContext { keeps_versions, by_content, ..context() };
        let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build().unwrap();
        runtime.block_on(compare(c, sessions));
    }
}
