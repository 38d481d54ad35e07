//! The position of a Partner Central stream: mainly a high-water mark and the keys near it.

use std::collections::HashSet;
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use lakewright_catalog::records::RunScope;
use lakewright_connector::SourceError;
use lakewright_proto::SourcePosition;
use serde::{Deserialize, Serialize};

use crate::common::newest::HighWaterMark;
use crate::common::positions::unreadable;

const FORMAT: u32 = 1;
/// Maximum entry hashes stored. Any other entries are read again after a restart.
const ENTRIES: usize = 1_000;

/// The checkpoint for one stream.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Position {
    /// The format version.
    pub format: u32,
    /// The high-water mark of incremental reads.
    #[serde(flatten)]
    pub newest: HighWaterMark,
    /// The latest modification times in the last and second-to-last full listings.
    #[serde(default)]
    pub passes: (Option<i64>, Option<i64>),
    /// The time of the last reconciliation, in Unix seconds on the local clock.
    #[serde(default)]
    pub swept_at: i64,
    /// The scan number of the run that last reconciled.
    #[serde(default)]
    pub swept_scan: u64,
    /// The scan number of the backfill that owns this position.
    #[serde(default)]
    pub scan: u64,
    /// Hashes of fetched list entries whose changes cannot be detected by timestamp.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub entries: Vec<u64>,
    /// The date of the oldest pending invitation.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub unanswered: Option<i64>,
    /// The last key processed by the round-robin refresh.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub turn: String,
}

impl Default for Position {
    fn default() -> Self {
        Self {
            format: FORMAT,
            newest: HighWaterMark::default(),
            passes: (None, None),
            swept_at: 0,
            swept_scan: 0,
            scan: 0,
            entries: Vec::new(),
            unanswered: None,
            turn: String::new(),
        }
    }
}

impl Position {
    /// Decodes a stored position, or returns the initial one.
    pub fn decode(position: Option<&SourcePosition>) -> Result<Self, SourceError> {
        let Some(position) = position else { return Ok(Self::default()) };
        let decoded: Self = serde_json::from_str(&position.0).map_err(unreadable)?;
        if decoded.format != FORMAT {
            return Err(unreadable(format!(
                "format {} requires a newer version of Lakewright",
                decoded.format
            )));
        }
        Ok(decoded)
    }

    /// Encodes the position for storage.
    pub fn encode(&self) -> Result<SourcePosition, SourceError> {
        let bytes = serde_json::to_string(self)
            .map_err(|e| SourceError::fatal(format!("cannot encode the position: {e}")))?;
        Ok(SourcePosition(bytes))
    }

    /// Records that a list entry was fetched.
    pub fn remember(&mut self, entry: u64) {
        // Never evict here, or a listing longer than the limit would miss the cache on every entry.
        if self.entries.len() < ENTRIES && !self.entries.contains(&entry) {
            self.entries.push(entry);
        }
    }

    /// Drops the hashes that are absent from a full listing.
    pub fn keep(&mut self, listed: &HashSet<u64>) {
        self.entries.retain(|entry| listed.contains(entry));
    }

    /// Returns whether a run must reconcile. `now` is in Unix seconds.
    pub fn sweep_is_due(
        &self,
        scope: RunScope,
        scan: u64,
        every: Option<Duration>,
        now: i64,
    ) -> bool {
        match scope {
            RunScope::Backfill => false,
            RunScope::Full => self.swept_scan != scan,
            RunScope::Incremental => {
                every.is_some_and(|every| now - self.swept_at >= every.as_secs() as i64)
            }
        }
    }

    /// Records a completed reconciliation.
    pub fn mark_swept(&mut self, scan: u64, now: i64) {
        self.swept_at = now;
        self.swept_scan = scan;
    }

    /// Returns whether the stream was ever reconciled. If not, all records were just read.
    pub fn was_swept(&self) -> bool {
        self.swept_at != 0
    }
}

/// Returns the current time in Unix seconds.
pub fn now_seconds() -> i64 {
    SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or(Duration::ZERO).as_secs() as i64
}

#[cfg(test)]
mod tests {
    //! Tests the size, ordering and encoding of positions.
    #![expect(clippy::unwrap_used, reason = "tests")]

    use lakewright_proto::SourcePosition;
    use proptest::prelude::*;

    use super::{ENTRIES, HighWaterMark, Position};
    use crate::common::newest::MAX_SEEN;

    const OVERLAP: i64 = 1_000;

    #[test]
    fn only_keys_in_the_overlap_window_are_kept() {
        let mut p = Position::default();
        p.newest.advance("a", Some(5_000), OVERLAP);
        p.newest.advance("b", Some(5_500), OVERLAP);
        p.newest.advance("a", Some(5_600), OVERLAP);
        assert!(
            p.newest.has_seen("b", Some(5_500))
                && p.newest.has_seen("a", Some(5_600))
                && !p.newest.has_seen("a", Some(5_000))
        );
        p.newest.advance("c", Some(9_000), OVERLAP);
        assert_eq!((p.newest.list_from(OVERLAP), p.newest.seen.len()), (Some(8_000), 1));
        // A late change does not move the position back.
        p.newest.advance("late", Some(8_500), OVERLAP);
        assert_eq!(p.newest.after, Some(9_000));
        assert_eq!(Position::decode(Some(&p.encode().unwrap())).unwrap(), p);
        assert_eq!(Position::decode(None).unwrap(), Position::default());
        let newer = lakewright_proto::SourcePosition(
            p.encode().unwrap().0.replace("\"format\":1", "\"format\":9"),
        );
        assert!(
            Position::decode(Some(&newer)).unwrap_err().to_string().contains("connector reset")
        );
    }

    #[test]
    fn positions_of_earlier_versions_are_read() {
        let old = r#"{"format":1,"after":5,"seen":[["O1",5]],"passes":[7,6],"swept_at":8,"swept_scan":9,"scan":0}"#;
        let decoded = Position::decode(Some(&SourcePosition(old.to_owned()))).unwrap();
        let expected = Position {
            newest: HighWaterMark { after: Some(5), seen: vec![("O1".into(), 5)] },
            passes: (Some(7), Some(6)),
            swept_at: 8,
            swept_scan: 9,
            ..Position::default()
        };
        assert_eq!(decoded, expected);
        // Unused fields are omitted, which keeps positions short.
        assert_eq!(decoded.encode().unwrap().0, old);
    }

    #[test]
    fn fetched_entries_are_kept_while_listed() {
        let mut p = Position::default();
        (0..2 * ENTRIES as u64).for_each(|entry| p.remember(u64::MAX - entry));
        p.remember(u64::MAX);
        assert!(p.entries.len() == ENTRIES && p.encode().unwrap().0.len() < 24 << 10);
        p.keep(&[u64::MAX, u64::MAX - 7, 1].into());
        assert_eq!(p.entries, [u64::MAX, u64::MAX - 7]);
        assert_eq!(Position::decode(Some(&p.encode().unwrap())).unwrap(), p);
    }

    proptest! {
        #[test]
        fn a_position_is_bounded_and_never_goes_back(changes in proptest::collection::vec((0u32..500, 0i64..5_000), 0..900)) {
            let mut p = Position::default();
            let mut newest = i64::MIN;
            for (id, at) in changes {
                p.newest.advance(&format!("O{id:019}"), Some(at), OVERLAP);
                newest = newest.max(at);
                prop_assert_eq!(p.newest.after, Some(newest));
                prop_assert!(p.newest.seen.len() <= MAX_SEEN && p.newest.seen.iter().all(|(_, at)| *at >= newest - OVERLAP));
                prop_assert!(p.encode().unwrap().0.len() < 24 << 10);
            }
        }
    }
}
