//! Formats numbers, sizes, times and states for display.

use std::borrow::Borrow;

use chrono::{DateTime, Utc};
use prost_types::Timestamp;

use super::markup::{Markup, escape};

/// Groups digits by thousands.
pub(crate) fn count(n: impl Borrow<u64>) -> String {
    let n: u64 = *n.borrow();
    let mut text = n.to_string();
    for at in (1..text.len().saturating_sub(2)).rev().step_by(3) {
        text.insert(at, ',');
    }
    text
}

/// Returns a count with a regular noun, such as "2 runs".
pub(crate) fn plural(n: impl Borrow<u64>, noun: &str) -> String {
    let n: u64 = *n.borrow();
    format!("{} {noun}{}", count(n), if n == 1 { "" } else { "s" })
}

pub(crate) fn bytes(n: impl Borrow<u64>) -> String {
    bytesize::ByteSize(*n.borrow()).to_string()
}

pub(crate) fn duration(seconds: f64) -> String {
    match seconds as u64 {
        0 => format!("{:.0} ms", seconds.max(0.0) * 1000.0),
        1..60 => format!("{seconds:.1} s"),
        s @ 60..3600 => format!("{} min {} s", s / 60, s % 60),
        s => format!("{} h {} min", s / 3600, s % 3600 / 60),
    }
}

/// Turns an identifier such as `run_failed` into "Run failed".
pub(crate) fn label(identifier: &str) -> String {
    let mut text = identifier.replace('_', " ");
    if let Some(first) = text.get_mut(..1) {
        first.make_ascii_uppercase();
    }
    text
}

/// Returns the end of an ID, since time-ordered IDs share their beginning.
pub(crate) fn short_id(id: &str) -> String {
    id.get(id.len().saturating_sub(8)..).unwrap_or(id).to_owned()
}

/// Shows a time relative to now, with the exact time as a tooltip.
pub(crate) fn time(at: impl Borrow<Option<Timestamp>>) -> Markup {
    time_element(*at.borrow(), |at| relative((Utc::now() - at).num_seconds()))
}

/// Shows a time in UTC.
pub(crate) fn instant(at: impl Borrow<Option<Timestamp>>) -> Markup {
    time_element(*at.borrow(), |at| at.to_string())
}

fn time_element(at: Option<Timestamp>, text: fn(DateTime<Utc>) -> String) -> Markup {
    Markup(match at.and_then(|at| DateTime::from_timestamp(at.seconds, 0)) {
        Some(at) => {
            format!(r#"<time datetime="{}" title="{at}">{}</time>"#, at.to_rfc3339(), text(at))
        }
        None => r#"<span class="muted">–</span>"#.to_owned(),
    })
}

fn relative(age_seconds: i64) -> String {
    let span = match age_seconds.unsigned_abs() {
        0..5 => return "just now".to_owned(),
        s @ 5..60 => format!("{s} s"),
        s @ 60..3600 => format!("{} min", s / 60),
        s @ 3600..172_800 => format!("{} h", (s + 1800) / 3600),
        s => plural((s + 43_200) / 86_400, "day"),
    };
    if age_seconds < 0 {
        return format!("in {span}");
    }
    format!("{span} ago")
}

/// Shows a state. The tone is `ok`, `warn`, `bad`, `info` or empty.
pub(crate) fn badge(tone: &str, text: &str) -> Markup {
    Markup(format!(r#"<span class="badge {}">{}</span>"#, escape(tone), escape(text)))
}

#[cfg(test)]
mod tests {
    //! Tests at the boundaries between units.

    use super::*;

    #[test]
    fn numbers_change_format_at_unit_boundaries() {
        let counts = [0_u64, 999, 1000, 123_456, 1_234_567].map(count);
        assert_eq!(counts, ["0", "999", "1,000", "123,456", "1,234,567"]);
        assert_eq!([1023, 1024, u64::MAX].map(bytes), ["1023 B", "1.0 KiB", "16.0 EiB"]);
        assert_eq!([0, 60, -7199].map(relative), ["just now", "1 min ago", "in 2 h"]);
    }
}
