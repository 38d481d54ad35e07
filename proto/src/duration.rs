//! Parses the durations of settings, options and packs.

use std::time::Duration;

/// Parses a duration such as `500ms`, `2s`, `1h 30m` or `7d`.
pub fn parse_duration(text: &str) -> Result<Duration, String> {
    // Stored packs can have a plus sign.
    match humantime::parse_duration(text.strip_prefix('+').unwrap_or(text)) {
        // The parser reads `5M` as months, where the writer may have meant minutes.
        Ok(duration) if !text.contains('M') && u64::try_from(duration.as_millis()).is_ok() => {
            Ok(duration)
        }
        _ => Err(format!(
            "{text:?} is not a duration; expected a number with a unit (ms, s, m, h or d), such as 2s"
        )),
    }
}
