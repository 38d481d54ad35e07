//! Computes when schedules are due and which streams to start.

use std::collections::HashSet;

use chrono::{DateTime, Utc};
use chrono_tz::Tz;
use croner::Cron;
use croner::parser::{CronParser, Seconds, Year};
use lakewright_catalog::records::Schedule;
use lakewright_proto::{Error, ErrorCode};

/// The cap on the count of missed occurrences.
const MAX_MISSED: u64 = 10_000;

/// A parsed cron expression and time zone.
pub struct Rule {
    cron: Cron,
    zone: Tz,
}

impl Rule {
    /// Parses five cron fields and an IANA zone. A time skipped by daylight saving fires at the end
    /// of the gap, and a repeated fixed time fires once.
    pub fn parse(cron: &str, zone: &str) -> Result<Self, Error> {
        let invalid = |m: String| Error::new(ErrorCode::InvalidArgument, m);
        let parser =
            CronParser::builder().seconds(Seconds::Disallowed).year(Year::Disallowed).build();
        let parsed = parser.parse(cron).map_err(|e| {
            invalid(format!(
                "invalid cron expression {cron:?}: {e}; use minute, hour, day of month, month \
                 and day of week, as in \"15 6 * * MON-FRI\""
            ))
        })?;
        let zone = zone.parse().map_err(|_| {
            invalid(format!(
                "unknown time zone {zone:?}; use an IANA name such as Europe/Berlin or UTC"
            ))
        })?;
        let rule = Self { cron: parsed, zone };
        if rule.next(Utc::now().timestamp_micros()).is_none() {
            return Err(invalid(format!("cron expression {cron:?} matches no future date")));
        }
        Ok(rule)
    }

    /// Returns the first occurrence after `after_us`, in microseconds since 1970.
    pub fn next(&self, after_us: i64) -> Option<i64> {
        let after = DateTime::from_timestamp_micros(after_us)?.with_timezone(&self.zone);
        let next = self.cron.find_next_occurrence(&after, false).ok()?.timestamp_micros();
        (next > after_us).then_some(next)
    }

    /// Returns the first occurrence after `now` and the number missed since `due`.
    pub fn after(&self, due: i64, now: i64) -> Option<(i64, u64)> {
        let mut at = self.next(due)?;
        let mut missed = 0;
        while at <= now {
            if missed == MAX_MISSED {
                return Some((self.next(now)?, missed));
            }
            at = self.next(at)?;
            missed += 1;
        }
        Some((at, missed))
    }
}

/// Returns the start delay, derived deterministically from the connector and the occurrence.
pub fn start_delay(s: &Schedule) -> i64 {
    if s.jitter_us <= 0 {
        return 0;
    }
    let mut seed = s.connector_id.as_bytes().to_vec();
    seed.extend_from_slice(&s.next_at.to_be_bytes());
    (xxhash_rust::xxh3::xxh3_64(&seed) % s.jitter_us as u64) as i64
}

/// Returns whether a schedule is due.
pub fn is_due(s: &Schedule, now: i64) -> bool {
    now >= s.next_at + start_delay(s) && now >= s.retry_at
}

/// Returns the streams to start and whether that completes the occurrence. Streams with an open run
/// must wait, and those already started for this occurrence are skipped.
pub fn starts<'a>(
    offered: &'a [String],
    open: &HashSet<String>,
    started: &HashSet<String>,
) -> (Vec<&'a str>, bool) {
    let wanting = || offered.iter().filter(|s| !started.contains(*s));
    (
        wanting().filter(|s| !open.contains(*s)).map(String::as_str).collect(),
        wanting().all(|s| !open.contains(s)),
    )
}

#[cfg(test)]
mod tests {
    //! Tests of daylight saving, missed occurrences and stream selection.
    #![expect(clippy::unwrap_used, reason = "tests")]

    use lakewright_proto::{ConnectorId, TenantId};
    use proptest::prelude::*;

    use super::*;

    fn us(text: &str) -> i64 {
        DateTime::parse_from_rfc3339(text).unwrap().timestamp_micros()
    }

    fn next(cron: &str, zone: &str, after: &str) -> String {
        let at = Rule::parse(cron, zone).unwrap().next(us(after)).unwrap();
        DateTime::from_timestamp_micros(at)
            .unwrap()
            .to_rfc3339_opts(chrono::SecondsFormat::Secs, true)
    }

    #[test]
    fn follows_the_time_zone_across_dst_changes() {
        assert_eq!(
            next("30 9 * * *", "UTC", "2026-01-01T09:30:00Z"),
            "2026-01-02T09:30:00Z",
            "after, not at"
        );
        assert_eq!(
            next("15 6 * * MON-FRI", "Europe/Berlin", "2026-07-03T05:00:00Z"),
            "2026-07-06T04:15:00Z",
            "over a weekend, in summer time"
        );
        assert_eq!(
            next("15 6 * * MON-FRI", "Europe/Berlin", "2026-01-02T06:00:00Z"),
            "2026-01-05T05:15:00Z",
            "in winter time"
        );
        // 02:30 does not exist on 29 March, so it fires at the end of the gap.
        assert_eq!(
            next("30 2 * * *", "Europe/Berlin", "2026-03-28T12:00:00Z"),
            "2026-03-29T01:00:00Z"
        );
        assert_eq!(
            next("30 2 * * *", "Europe/Berlin", "2026-03-29T02:00:00Z"),
            "2026-03-30T00:30:00Z"
        );
        // 02:30 occurs twice on 25 October but fires once.
        assert_eq!(
            next("30 2 * * *", "Europe/Berlin", "2026-10-24T12:00:00Z"),
            "2026-10-25T00:30:00Z"
        );
        assert_eq!(
            next("30 2 * * *", "Europe/Berlin", "2026-10-25T00:30:00Z"),
            "2026-10-26T01:30:00Z"
        );
    }

    #[test]
    fn rejects_invalid_schedules_with_a_hint() {
        for (cron, zone, expected) in [
            ("every day", "UTC", "MON-FRI"),
            ("* * * * * *", "UTC", "MON-FRI"),
            ("61 * * * *", "UTC", "MON-FRI"),
            ("0 0 31 2 *", "UTC", "matches no future date"),
            ("0 0 * * *", "Mars/Olympus", "Europe/Berlin"),
        ] {
            let refused = Rule::parse(cron, zone).err().unwrap();
            assert!(refused.message.contains(expected), "{cron} {zone}: {refused}");
        }
    }

    #[test]
    fn defers_open_streams_and_skips_started_ones() {
        let set = |names: &[&str]| names.iter().map(|n| (*n).to_owned()).collect::<HashSet<_>>();
        let offered = ["a".to_owned(), "b".to_owned(), "c".to_owned()];
        assert_eq!(starts(&offered, &set(&[]), &set(&[])), (vec!["a", "b", "c"], true));
        assert_eq!(
            starts(&offered, &set(&["b"]), &set(&["a"])),
            (vec!["c"], false),
            "b is still running"
        );
        assert_eq!(
            starts(&offered, &set(&["a", "b", "c"]), &set(&["a", "b", "c"])),
            (vec![], true),
            "all were started before a crash"
        );
        assert_eq!(starts(&[], &set(&[]), &set(&[])), (vec![], true));
    }

    fn schedule(next_at: i64, jitter_us: i64, connector: ConnectorId) -> Schedule {
        Schedule {
            tenant_id: TenantId::generate(),
            connector_id: connector,
            cron: "* * * * *".into(),
            zone: "UTC".into(),
            jitter_us,
            created_at: 0,
            next_at,
            last_at: None,
            missed: 0,
            last_error: None,
            retry_at: 0,
        }
    }

    proptest! {
        /// After any delay, the earliest future occurrence is next and missed ones are counted.
        #[test]
        fn missed_occurrences_are_counted_and_skipped(start in 0i64..4_000_000_000_000_000, minutes in 0i64..3_000, every in 1u32..60) {
            let rule = Rule::parse(&format!("*/{every} * * * *"), "America/New_York").unwrap();
            let due = rule.next(start).unwrap();
            let now = due + minutes * 60_000_000;
            let (next, missed) = rule.after(due, now).unwrap();
            prop_assert!(next > now);
            let mut at = due;
            let mut passed = 0;
            while rule.next(at).unwrap() <= now {
                at = rule.next(at).unwrap();
                passed += 1;
            }
            prop_assert_eq!((missed, next), (passed, rule.next(at).unwrap()));
        }

        #[test]
        fn jitter_is_bounded_and_deterministic(at: u32, jitter in 0i64..1_000_000_000) {
            let s = schedule(i64::from(at), jitter, ConnectorId::generate());
            let by = start_delay(&s);
            prop_assert!((0..jitter.max(1)).contains(&by));
            prop_assert_eq!(by, start_delay(&s));
            prop_assert!(is_due(&s, s.next_at + by) && !is_due(&s, s.next_at + by - 1));
        }
    }
}
