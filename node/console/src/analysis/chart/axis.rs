//! Linear axes with round ticks, and calendar ticks.

use chrono::{DateTime, Datelike as _, NaiveDate};

const DAY: f64 = 86_400.0;

pub(super) struct Axis {
    low: f64,
    high: f64,
    pub ticks: Vec<(f64, String)>,
}

fn range(values: impl Iterator<Item = f64>) -> (f64, f64) {
    values.fold((f64::MAX, f64::MIN), |(low, high), v| (low.min(v), high.max(v)))
}

impl Axis {
    /// Covers at least one value with steps of 1, 2 or 5 times a power of ten.
    pub fn numbers(values: impl Iterator<Item = f64>) -> Self {
        let mut is_whole = true;
        let (low, high) = range(values.inspect(|v| is_whole &= v.fract() == 0.0));
        let high = if high > low { high } else { low + low.abs().max(1.0) };
        let least = ((high - low) / 5.0).max(if is_whole { 1.0 } else { 1e-300 });
        let power = 10_f64.powf(least.log10().floor());
        let step = power * [1.0, 2.0, 5.0].into_iter().find(|n| n * power >= least).unwrap_or(10.0);
        let first = (low / step).floor();
        let last = (high / step).ceil();
        let largest = first.abs().max(last.abs()) * step;
        let ticks = (0..8_u8).map(|n| first + f64::from(n)).take_while(|n| *n <= last);
        let ticks = ticks.map(|n| (n * step, label(n * step, step, largest))).collect();
        Self { low: first * step, high: last * step, ticks }
    }

    /// Covers instants, in seconds since 1970, with ticks at the starts of calendar periods.
    pub fn times(values: impl Iterator<Item = f64>) -> Self {
        let (low, high) = range(values);
        let (low, high) =
            if high > low { (low, high) } else { (low - 3.0 * DAY, high + 3.0 * DAY) };
        let at = |seconds: f64| DateTime::from_timestamp(seconds as i64, 0).unwrap_or_default();
        let least = (high - low) / 7.0;
        let steps = [
            1.0,
            5.0,
            15.0,
            60.0,
            300.0,
            900.0,
            3_600.0,
            10_800.0,
            21_600.0,
            DAY,
            2.0 * DAY,
            7.0 * DAY,
        ];
        let (ticks, format): (Vec<f64>, _) = match steps.into_iter().find(|step| *step >= least) {
            Some(step) => {
                let format = match step {
                    DAY.. => "%-d %b %Y",
                    60.0.. => "%-d %b %H:%M",
                    _ => "%H:%M:%S",
                };
                ((0..9_u8).map(|n| ((low / step).ceil() + f64::from(n)) * step).collect(), format)
            }
            None => {
                let months = (least / (30.5 * DAY)).ceil() as i32;
                let step = [1, 3, 6]
                    .into_iter()
                    .find(|step| *step >= months)
                    .unwrap_or((months + 11) / 12 * 12);
                let first = (at(low).year() * 12 + at(low).month0() as i32) / step * step;
                let start = |month: i32| {
                    let day = NaiveDate::from_ymd_opt(
                        month.div_euclid(12),
                        month.rem_euclid(12) as u32 + 1,
                        1,
                    )?;
                    Some(day.and_hms_opt(0, 0, 0)?.and_utc().timestamp() as f64)
                };
                (
                    (0..10).filter_map(|n| start(first + n * step)).collect(),
                    if step < 12 { "%b %Y" } else { "%Y" },
                )
            }
        };
        let ticks = ticks.into_iter().filter(|tick| (low..=high).contains(tick));
        Self {
            low,
            high,
            ticks: ticks.map(|tick| (tick, at(tick).format(format).to_string())).collect(),
        }
    }

    /// Returns a value's position, from 0 to 100.
    pub fn percent(&self, value: f64) -> f64 {
        (value - self.low) / (self.high - self.low).max(f64::MIN_POSITIVE) * 100.0
    }
}

/// Formats a tick with just enough digits to distinguish it from its neighbours.
fn label(value: f64, step: f64, largest: f64) -> String {
    if value == 0.0 {
        return "0".to_owned();
    }
    if !(1e-4..1e15).contains(&largest) {
        return format!("{value:.1e}");
    }
    let units = [(1e12, "T"), (1e9, "B"), (1e6, "M"), (1e3, "k")];
    let (unit, suffix) = units
        .into_iter()
        .find(|(unit, _)| largest >= *unit && step * 10.0 >= *unit)
        .unwrap_or((1.0, ""));
    let places = (-(step / unit).log10() - 1e-9).ceil().max(0.0) as usize;
    format!("{:.places$}{suffix}", value / unit)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn labels(axis: Axis) -> String {
        axis.ticks.into_iter().map(|(_, label)| label).collect::<Vec<_>>().join("|")
    }

    #[test]
    fn ticks_are_round_and_cover_the_values() {
        for (values, expected) in [
            ([0.0, 0.0], "0|1"),
            ([0.0, 2.0], "0|1|2"),
            ([0.0, 0.37], "0|0.1|0.2|0.3|0.4"),
            ([-30.0, 45.0], "-40|-20|0|20|40|60"),
            ([0.0, 1_900_000.0], "0|0.5M|1.0M|1.5M|2.0M"),
            ([2024.0, 2026.0], "2024|2025|2026"),
        ] {
            assert_eq!(labels(Axis::numbers(values.into_iter())), expected);
        }
    }

    #[test]
    fn time_ticks_start_periods() {
        let axis = Axis::times([10.0 * DAY, 370.0 * DAY].into_iter());
        assert_eq!(labels(axis), "Apr 1970|Jul 1970|Oct 1970|Jan 1971");
    }
}
