//! Charts as SVG. Horizontal positions are percentages, so a chart fits any width without scaling
//! its text.

mod axis;
pub(super) mod bars;
pub(super) mod columns;
mod lines;
pub(super) mod periods;
pub(super) mod plot;
pub(super) mod rank;
pub(super) mod spark;
mod totals;

use super::look::Look;
pub(super) use super::look::{compact, in_unit};

/// A grid line and its label.
struct Tick {
    at: String,
    value: f64,
    label: String,
    is_zero: bool,
}

fn percent(value: f64) -> String {
    format!("{value:.2}%")
}

fn ticks(axis: &axis::Axis, is_vertical: bool) -> Vec<Tick> {
    let tick = |(value, label): &(f64, String)| {
        let at = axis.percent(*value);
        Tick {
            at: percent(if is_vertical { 100.0 - at } else { at }),
            value: *value,
            label: label.clone(),
            is_zero: label == "0",
        }
    };
    axis.ticks.iter().map(tick).collect()
}

fn add_unit(ticks: &mut [Tick], look: Option<&Look>) {
    for tick in ticks {
        tick.label = in_unit(look, tick.value, &tick.label);
    }
}
