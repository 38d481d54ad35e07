//! Compares the cluster's clock with the catalog.

use lakewright_catalog::Catalog;
use lakewright_catalog::records::ClockJump;
use lakewright_proto::{Advise as _, Error, Message, Step};
use lakewright_storage::clock::cluster_us;

pub(super) const HOUR_US: i64 = 3_600 * 1_000_000;

/// The cluster's clock compared with the catalog, in microseconds since 1970.
#[derive(Clone, Copy, Debug)]
pub struct Reading {
    /// The cluster's clock.
    pub clock: i64,
    /// The time of the last command.
    pub catalog: i64,
    pub(super) jump: Option<ClockJump>,
}

impl Reading {
    /// Reads both.
    pub fn take(catalog: &Catalog) -> Result<Self, Error> {
        let view = catalog.view();
        let jump = view.cluster()?.and_then(|cluster| cluster.clock_jump);
        Ok(Self { clock: cluster_us(), catalog: view.store().clock()?.0, jump })
    }

    pub(super) fn is_behind(self) -> bool {
        self.catalog - self.clock > ClockJump::MIN
    }

    /// Returns the name and description of the problem, if there is one.
    pub fn problem(self) -> Option<(&'static str, Message)> {
        let advised = |problem: String| {
            problem.advise("; correct it or, if it is right, run `{}`", [Step::AcceptClock])
        };
        if self.is_behind() {
            let by = span(self.catalog - self.clock);
            let effect = "so marts and schedules may wait";
            return Some((
                "behind",
                advised(format!("the clock is {by} behind the catalog, {effect}")),
            ));
        }
        let by = span(self.jump.filter(|jump| jump.is_in_doubt())?.by);
        let effect = "so nothing expires or is deleted";
        Some(("jumped", advised(format!("the clock has jumped ahead by {by}, {effect}"))))
    }
}

pub(super) fn span(us: i64) -> String {
    match us as f64 / HOUR_US as f64 {
        hours if hours < 48.0 => format!("{hours:.1} hours"),
        hours => format!("{:.0} days", hours / 24.0),
    }
}
