//! Charts as SVG. Horizontal positions are percentages, so a chart fits any width without scaling
//! its text.

mod axis;
pub(super) mod bars;
mod lines;
pub(super) mod plot;

/// A grid line and its label.
struct Tick {
    at: String,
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
