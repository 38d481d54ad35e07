//! Delays between attempts: capped exponential backoff and the `Retry-After` header.

use std::time::Duration;

pub use crate::jobs::Backoff;
use chrono::DateTime;

/// The cap on `Retry-After`.
const MAX_RETRY_AFTER: Duration = Duration::from_secs(86_400);

/// Parses `Retry-After`, which is a number of seconds or a date.
pub fn retry_after(value: &str) -> Option<Duration> {
    retry_after_at(value, crate::clock::now_us())
}

/// Parses `Retry-After` at a time in microseconds since 1970.
pub fn retry_after_at(value: &str, now_us: i64) -> Option<Duration> {
    let seconds = match value.trim().parse() {
        Ok(seconds) => seconds,
        Err(_) => DateTime::parse_from_rfc2822(value)
            .ok()?
            .timestamp()
            .saturating_sub(now_us.div_euclid(1_000_000)),
    };
    Some(Duration::from_secs(u64::try_from(seconds).ok()?).min(MAX_RETRY_AFTER))
}

#[cfg(test)]
mod tests {
    //! Tests of header values.

    use super::*;

    #[test]
    fn parses_retry_after_as_seconds_or_date() {
        let now = 1_445_412_420_000_000; // Wed, 21 Oct 2015 07:27:00 GMT
        let of = |value: &str| retry_after_at(value, now).map(|d| d.as_secs());
        assert_eq!(
            (of("120"), of(" 0 "), of("Wed, 21 Oct 2015 07:28:00 GMT")),
            (Some(120), Some(0), Some(60))
        );
        assert_eq!(of("99999999"), Some(86_400), "the delay is capped");
        for invalid_value in ["", "soon", "-5", "Wed, 21 Oct 2015 07:26:00 GMT"] {
            assert_eq!(of(invalid_value), None, "{invalid_value}");
        }
    }
}
