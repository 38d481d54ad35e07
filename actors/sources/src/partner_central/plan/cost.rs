//! Estimates the duration of runs that share an account's quota.

use std::time::Duration;

use lakewright_catalog::quota;
use lakewright_catalog::records::RunScope;
use lakewright_connector::{RunPlan, SourceError, StreamPlan};

use crate::partner_central::api::pace::quota_name;
use crate::partner_central::source::{Source, class};
use crate::partner_central::streams::Stream;

const DAY: u64 = 86_400;

/// The estimated work for one stream.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Work {
    /// The number of records.
    pub records: u64,
    /// The number of List calls.
    pub lists: u64,
    /// The number of Get calls.
    pub gets: u64,
    /// Whether the counts are lower bounds from a partial listing.
    pub is_part: bool,
}

/// An account's limits for one quota priority.
#[derive(Clone, Copy, Debug)]
pub struct Limits {
    per_second: u32,
    per_day: u64,
    /// Calls remaining in the 24-hour window.
    left: u64,
}

impl Limits {
    /// Returns the current limits.
    pub fn of(source: &Source, scope: RunScope) -> Result<Self, SourceError> {
        let (_, used) = source.host.quota_used(&quota_name(&source.account))?;
        let per_day = quota::part(class(scope), u64::from(source.config.reads_per_day));
        Ok(Self {
            per_second: source.config.reads_per_second,
            per_day,
            left: per_day.saturating_sub(used),
        })
    }

    /// Builds the plan for runs that start together. `budget` is the page limit of the estimate.
    pub fn plan(self, works: Vec<(Stream, Result<Work, SourceError>)>, budget: u64) -> RunPlan {
        let requests =
            |work: &Result<Work, SourceError>| work.as_ref().map_or(0, |w| w.lists + w.gets);
        let all: Vec<u64> = works.iter().map(|(_, work)| requests(work)).collect();
        let mut total = StreamPlan {
            records: Some(0),
            requests: Some(all.iter().sum()),
            ..StreamPlan::default()
        };
        total.takes = total.requests.map(|n| self.takes(n));
        total.detail = format!(
            "{} calls per second; {} of {} calls per 24 hours remain, shared by all \
             connectors for this account",
            self.per_second, self.left, self.per_day
        );
        let mut streams = Vec::with_capacity(works.len());
        for (stream, work) in works {
            let named = StreamPlan { stream: stream.name().to_owned(), ..StreamPlan::default() };
            let work = match work {
                Ok(work) => work,
                Err(e) => {
                    total.at_least = true;
                    streams.push(StreamPlan { error: Some(e.to_string()), ..named });
                    continue;
                }
            };
            let stream_requests = work.lists + work.gets;
            let mut detail = format!("{} List calls", work.lists);
            if work.gets > 0 {
                detail += &format!(", {} Get calls", work.gets);
            }
            if work.is_part {
                detail += &format!(
                    "; this is a lower bound, because planning lists at most {budget} pages"
                );
            }
            total.at_least |= work.is_part;
            total.records = total.records.map(|n| n + work.records);
            streams.push(StreamPlan {
                records: Some(work.records),
                at_least: work.is_part,
                requests: Some(stream_requests),
                takes: Some(self.takes(requests_until_done(&all, stream_requests))),
                detail,
                ..named
            });
        }
        RunPlan { streams, total: Some(total) }
    }

    /// Returns how long `requests` take, given the rate limit and the remaining quota.
    fn takes(self, requests: u64) -> Duration {
        let at_pace =
            |n: u64| Duration::from_secs_f64(n as f64 / f64::from(self.per_second.max(1)));
        match requests.checked_sub(self.left) {
            None | Some(0) => at_pace(requests),
            Some(over) => {
                // The excess waits for the 24-hour window to roll over, one daily quota at a time.
                let per_day = self.per_day.max(1);
                let days = over.div_ceil(per_day);
                Duration::from_secs(DAY * days) + at_pace(over - (days - 1) * per_day)
            }
        }
    }
}

/// Returns the total requests sent when one run finishes, if all run concurrently at equal rates.
fn requests_until_done(all: &[u64], requests: u64) -> u64 {
    all.iter().map(|n| requests.min(*n)).sum()
}

#[cfg(test)]
mod tests {
    //! Tests duration estimates.

    use std::time::Duration;

    use lakewright_connector::SourceError;

    use super::{Limits, Work, requests_until_done};
    use crate::partner_central::streams::Stream;

    const DAY: Duration = Duration::from_secs(86_400);

    fn limits(left: u64) -> Limits {
        Limits { per_second: 10, per_day: 100_000, left }
    }

    #[test]
    fn duration_respects_rate_and_daily_limits() {
        assert_eq!(limits(100_000).takes(3_000), Duration::from_secs(300));
        assert_eq!(limits(0).takes(0), Duration::ZERO);
        // Half of the requests wait until the next day.
        assert_eq!(limits(50).takes(100), DAY + Duration::from_secs(5));
        assert_eq!(limits(100_000).takes(250_000), DAY * 2 + Duration::from_secs(5_000));
    }

    #[test]
    fn runs_that_share_a_pace_wait_for_each_other() {
        let all = [100, 10, 1_000];
        assert_eq!(all.map(|requests| requests_until_done(&all, requests)), [210, 30, 1_110]);
        assert_eq!(requests_until_done(&[7], 7), 7);
    }

    #[test]
    fn plan_has_a_total_and_marks_lower_bounds() {
        let works = vec![
            (
                Stream::Opportunity,
                Ok(Work { records: 90_000, lists: 900, gets: 90_000, is_part: true }),
            ),
            (Stream::Solution, Ok(Work { records: 50, lists: 1, gets: 0, is_part: false })),
            (Stream::Engagement, Err(SourceError::Fatal("denied".into()))),
        ];
        let plan = limits(50_000).plan(works, 1_000);
        let total = plan.total.as_ref().map(|t| (t.records, t.requests, t.at_least, t.takes));
        assert_eq!(
            total,
            Some((Some(90_050), Some(90_901), true, Some(DAY + Duration::from_millis(4_090_100))))
        );
        assert_eq!(
            plan.streams.iter().map(|s| s.at_least).collect::<Vec<_>>(),
            [true, false, false]
        );
        // The small stream finishes long before the large one.
        assert_eq!(plan.streams[1].takes, Some(Duration::from_millis(200)));
        assert_eq!(plan.streams[2].error.as_deref(), Some("denied"));
        assert!(plan.streams[0].detail.contains("1000 pages"), "{}", plan.streams[0].detail);
    }
}
