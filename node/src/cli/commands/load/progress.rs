//! Shows the progress of a load and its remaining time, on a terminal only.

use std::collections::VecDeque;
use std::fmt::Write;
use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};

use indicatif::{
    HumanCount, HumanDuration, ProgressBar, ProgressDrawTarget, ProgressState, ProgressStyle,
};
use lakewright_api::admin::{IngestionRun, RunProgress};
use lakewright_proto::Error;

use crate::cli::client::Admin;
use crate::cli::output::progress::{finished_run, watch_run};
use crate::cli::output::Output;
use crate::cli::Context;
use crate::platform::terminal::printable;

/// Interval between redraws.
const REFRESH: Duration = Duration::from_millis(250);
/// Older samples are dropped, because the rate changes as a table grows.
const WINDOW: Duration = Duration::from_secs(45);
/// Minimum number of samples for an estimate.
const MIN_SAMPLES: usize = 3;
/// Minimum time that those samples must cover.
const MIN_SPAN: Duration = Duration::from_secs(3);
/// A shorter pause never counts as a stall.
const MIN_STALL: Duration = Duration::from_secs(10);

/// Estimates the remaining time from the recent rate.
#[derive(Default)]
struct Estimate {
    /// The time and value of each increase. Sampling between commits would make the rate oscillate.
    samples: VecDeque<(Instant, u64)>,
}

impl Estimate {
    fn observe(&mut self, now: Instant, done: u64) {
        if done > self.samples.back().map_or(0, |last| last.1) {
            self.samples.push_back((now, done));
            while self.samples.len() > MIN_SAMPLES && now - self.samples[1].0 >= WINDOW {
                self.samples.pop_front();
            }
        }
    }

    /// Returns `None` before a rate is known, during a stall, and once `total` is reached.
    fn remaining(&self, now: Instant, total: u64) -> Option<Duration> {
        let ((start, first), (end, done)) = (*self.samples.front()?, *self.samples.back()?);
        let span = end - start;
        if self.samples.len() < MIN_SAMPLES || span < MIN_SPAN || done >= total {
            return None;
        }
        let interval = span / u32::try_from(self.samples.len() - 1).ok()?;
        if now - end > MIN_STALL.max(interval * 2) {
            return None;
        }
        let millis = span.as_millis() * u128::from(total - done) / u128::from(done - first);
        u64::try_from(millis.div_ceil(1000)).ok().map(Duration::from_secs)
    }
}

/// Draws a line that is erased on drop. `{left}` in the template is the remaining time, if known.
fn draw(
    out: Output,
    bar: ProgressBar,
    template: &str,
    estimate: Arc<Mutex<Estimate>>,
) -> ProgressBar {
    if !out.draws_progress() {
        bar.set_draw_target(ProgressDrawTarget::hidden());
        return bar;
    }
    let left = move |state: &ProgressState, line: &mut dyn Write| {
        let Ok(mut estimate) = estimate.lock() else { return };
        let now = Instant::now();
        estimate.observe(now, state.pos());
        if let Some(time) = state.len().and_then(|total| estimate.remaining(now, total)) {
            // The line is a string, so writing cannot fail.
            let _ = write!(line, ", about {} left", HumanDuration(time));
        }
    };
    if let Ok(style) = ProgressStyle::with_template(template) {
        bar.set_style(style.with_key("left", left));
    }
    bar.force_draw();
    bar.enable_steady_tick(REFRESH);
    bar
}

/// Shows the number of records examined. The total is not known yet.
pub(super) fn examining(out: Output, table: &str) -> ProgressBar {
    let bar = ProgressBar::no_length().with_prefix(printable(table).into_owned());
    draw(out, bar, "examining {prefix} {spinner} {human_pos} records", Arc::default())
}

/// Shows the progress of an upload on its hidden bar.
pub(super) fn uploading(out: Output, bar: &ProgressBar, bytes: u64) {
    let template = "uploading {bar:12} {bytes} of {total_bytes}, {bytes_per_sec}{left}";
    bar.set_length(bytes);
    bar.set_draw_target(ProgressDrawTarget::stderr());
    draw(out, bar.clone(), template, Arc::default());
}

/// The progress of a table's load, across all of its runs.
pub(super) struct Loading {
    table: String,
    /// Records in the files. The node's estimate covers only one run.
    total: u64,
    /// Records read by earlier runs.
    earlier: u64,
    estimate: Arc<Mutex<Estimate>>,
}

impl Loading {
    pub fn new(table: &str, total: u64) -> Self {
        Self { table: printable(table).into_owned(), total, earlier: 0, estimate: Arc::default() }
    }

    /// Waits for a run, and passes its alerts to `report`. Fails unless it succeeded.
    pub async fn wait(
        &mut self,
        ctx: &Context,
        admin: &Admin,
        tenant: &str,
        id: &str,
        mut report: impl FnMut(&str),
    ) -> Result<IngestionRun, Error> {
        let template = "loading {prefix} {bar:12} {human_pos} of {human_len} records{left}{msg}";
        let bar = ProgressBar::new(self.total)
            .with_prefix(self.table.clone())
            .with_position(self.earlier);
        let bar = draw(ctx.out, bar, template, Arc::clone(&self.estimate));
        let ended = watch_run(admin, tenant, id, |run| self.show(run, &bar)).await?;
        self.earlier += ended.records;
        finished_run(admin, tenant, &ended, |alert| bar.suspend(|| report(alert))).await
    }

    fn show(&self, run: &RunProgress, bar: &ProgressBar) {
        // If several tables map the stream, `settling` counts a record once for each of them.
        let done = bar.position().max(self.earlier + run.records.saturating_sub(run.settling));
        bar.set_position(done);
        // The files may have grown since they were examined.
        bar.set_length(self.total.max(done));
        bar.set_message(if !run.waits_for.is_empty() {
            format!("; waiting: {}", printable(&run.waits_for))
        } else if run.rejected > 0 {
            format!("; {} rejected", HumanCount(run.rejected))
        } else {
            String::new()
        });
        bar.force_draw();
    }
}

#[cfg(test)]
mod tests {
    //! Tests for the estimate and the counts that it uses.

    use super::*;

    /// Returns the seconds left after the last of these `(second, done)` observations.
    fn left(observations: &[(u64, u64)], total: u64) -> Option<u64> {
        let start = Instant::now();
        let (mut estimate, mut now) = (Estimate::default(), start);
        for &(second, done) in observations {
            now = start + Duration::from_secs(second);
            estimate.observe(now, done);
        }
        estimate.remaining(now, total).map(|time| time.as_secs())
    }

    #[test]
    fn the_rate_excludes_startup_and_is_stable_between_commits() {
        assert_eq!(left(&[(0, 0), (20, 100), (22, 200), (24, 300)], 1000), Some(14));
        assert_eq!(left(&[(20, 100), (22, 200), (24, 300), (25, 300)], 1000), Some(14));
    }

    #[test]
    fn an_estimate_needs_enough_samples_and_time() {
        assert_eq!(left(&[], 1000), None);
        assert_eq!(left(&[(0, 0), (5, 100), (10, 200)], 1000), None);
        assert_eq!(left(&[(0, 100), (1, 200), (2, 300)], 1000), None);
    }

    #[test]
    fn a_stall_hides_the_estimate_but_slow_commits_do_not() {
        assert_eq!(left(&[(0, 100), (2, 200), (4, 300), (15, 300)], 1000), None);
        assert_eq!(left(&[(0, 100), (2, 200), (4, 300), (30, 400)], 1000), Some(60));
        assert_eq!(left(&[(0, 100), (50, 200), (100, 300), (149, 300)], 1000), Some(350));
    }

    #[test]
    fn the_estimate_follows_a_slowdown() {
        let fast = (1..=100).map(|second| (second, second * 100));
        let slow = (1..=50).map(|second| (100 + second, 10_000 + second * 10));
        assert_eq!(left(&fast.chain(slow).collect::<Vec<_>>(), 11_500), Some(100));
    }

    #[test]
    fn the_estimate_is_never_zero() {
        let steady = [(0, 100), (2, 200), (4, 300)];
        assert_eq!([301, 300, 299].map(|total| left(&steady, total)), [Some(1), None, None]);
    }

    #[test]
    fn records_count_only_once_they_are_merged() {
        let run = RunProgress { records: 500, settling: 300, ..RunProgress::default() };
        let bar = ProgressBar::hidden();
        Loading { earlier: 50, ..Loading::new("events", 1000) }.show(&run, &bar);
        assert_eq!((bar.position(), bar.length()), (250, Some(1000)));
    }
}
