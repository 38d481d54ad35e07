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

/// Abbreviates a number to three significant digits.
pub(super) fn compact(value: f64) -> String {
    if value != 0.0 && !(1e-4..1e15).contains(&value.abs()) {
        return format!("{value:.2e}");
    }
    let rounded: f64 = format!("{value:.2e}").parse().unwrap_or(value);
    let units = [(1e12, "T"), (1e9, "B"), (1e6, "M"), (1e3, "k")];
    let (unit, suffix) =
        units.into_iter().find(|(unit, _)| rounded.abs() >= *unit).unwrap_or((1.0, ""));
    format!("{}{suffix}", rounded / unit)
}

/// Gives an abbreviated number the currency symbol or percent sign of a format.
pub(super) fn in_unit(look: Option<&Look>, value: f64, text: &str) -> String {
    let zero = look.map(|look| look.show("0")).unwrap_or_default();
    if zero.contains('%') {
        return format!("{}%", compact(value * 100.0));
    }
    let (sign, digits) = text.split_at(usize::from(text.starts_with('-')));
    format!("{sign}{}{digits}", zero.split('0').next().unwrap_or_default())
}

fn add_unit(ticks: &mut [Tick], look: Option<&Look>) {
    for tick in ticks {
        tick.label = in_unit(look, tick.value, &tick.label);
    }
}
