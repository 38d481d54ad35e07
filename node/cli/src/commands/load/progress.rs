//! Shows the progress of a load and its remaining time, on a terminal only.

use std::collections::VecDeque;
use std::fmt::Write;
use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};

use indicatif::{
    HumanCount, HumanDuration, ProgressBar, ProgressDrawTarget, ProgressState, ProgressStyle,
};
use lakewright_api::admin::load_files_response::Event;
use lakewright_server::platform::terminal::printable;

use crate::output::Output;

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
        let (start, first) = *self.samples.front()?;
        let (end, done) = *self.samples.back()?;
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
fn draw(out: Output, bar: ProgressBar, template: &str) -> ProgressBar {
    if !out.draws_progress() {
        bar.set_draw_target(ProgressDrawTarget::hidden());
        return bar;
    }
    let estimate = Arc::<Mutex<Estimate>>::default();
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

const EXAMINING: &str = "examining {prefix} {spinner} {human_pos} records";
const UPLOADING: &str = "uploading {bar:12} {bytes} of {total_bytes}, {bytes_per_sec}{left}";
const LOADING: &str = "loading {prefix} {bar:12} {human_pos} of {human_len} records{left}{msg}";

/// The line that shows the current stage.
pub(super) struct Progress {
    out: Output,
    /// The stage and its table.
    shown: [String; 2],
    bar: ProgressBar,
}

impl Progress {
    pub fn new(out: Output) -> Self {
        Self { out, shown: Default::default(), bar: ProgressBar::hidden() }
    }

    /// Returns the bar for sending the files to the node.
    pub fn sending(&mut self, bytes: u64) -> ProgressBar {
        if bytes > 0 {
            self.bar = draw(self.out, ProgressBar::new(bytes), UPLOADING);
        }
        self.bar.clone()
    }

    /// Shows a progress event, or erases the line before any other is printed.
    pub fn follow(&mut self, event: &Event) {
        let Event::Progress(now) = event else {
            self.bar.finish_and_clear();
            return;
        };
        let stage = [now.stage.clone(), now.table.clone()];
        if self.shown != stage || self.bar.is_finished() {
            self.bar.finish_and_clear();
            let template = match now.stage.as_str() {
                "examining" => EXAMINING,
                "uploading" => UPLOADING,
                _ => LOADING,
            };
            let bar = ProgressBar::new(now.total).with_prefix(printable(&now.table).into_owned());
            self.shown = stage;
            self.bar = draw(self.out, bar.with_position(now.done), template);
        }
        self.bar.set_position(now.done);
        // The markers of deleted rows count as records too.
        self.bar.set_length(now.total.max(now.done));
        self.bar.set_message(if !now.waits_for.is_empty() {
            format!("; waiting: {}", printable(&now.waits_for))
        } else if now.rejected > 0 {
            format!("; {} rejected", HumanCount(now.rejected))
        } else {
            String::new()
        });
        self.bar.force_draw();
    }
}

#[cfg(test)]
mod tests {
    //! Tests for the estimate.

    use super::*;

    /// Returns the seconds left after the last of these `(second, done)` observations.
    fn left(observations: &[(u64, u64)], total: u64) -> Option<u64> {
        let start = Instant::now();
        let mut estimate = Estimate::default();
        let mut now = start;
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
}
