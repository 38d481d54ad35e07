//! Reads and writes the schedule of a mailing, and finds its next occurrence.

use chrono::{NaiveTime, Timelike as _, Weekday};
use lakewright_actors::runs::schedule::Rule;
use lakewright_api::admin as pb;
use lakewright_catalog::records::{MailDay, MailSchedule, Mailing};
use lakewright_proto::{Error, invalid};

const WEEKDAYS: [&str; 7] =
    ["Monday", "Tuesday", "Wednesday", "Thursday", "Friday", "Saturday", "Sunday"];
/// Later days are missing from some months.
const LAST_COMMON_DAY: u8 = 28;
const DEFAULT_TIME: &str = "08:00";

pub(crate) fn parse(timing: &pb::MailSchedule) -> Result<MailSchedule, Error> {
    let day = match (timing.every.as_str(), timing.day.trim()) {
        ("week", "") => MailDay::OfWeek(1),
        ("week", name) => match name.parse::<Weekday>() {
            Ok(weekday) => MailDay::OfWeek(weekday.number_from_monday() as u8),
            Err(_) => return Err(invalid(format!("{name:?} is not a day of the week"))),
        },
        ("month", "") => MailDay::OfMonth(1),
        ("month", "last") => MailDay::EndOfMonth,
        ("month", number) => match number.parse() {
            Ok(number @ 1..=LAST_COMMON_DAY) => MailDay::OfMonth(number),
            _ => return Err(invalid("the day of the month must be from 1 to 28, or last")),
        },
        _ => return Err(invalid("a report is sent every week or every month")),
    };
    let time = if timing.time.is_empty() { DEFAULT_TIME } else { timing.time.trim() };
    let time = NaiveTime::parse_from_str(time, "%H:%M")
        .map_err(|_| invalid(format!("{time:?} is not a time of day such as 08:00 or 17:30")))?;
    Ok(MailSchedule { day, hour: time.hour() as u8, minute: time.minute() as u8 })
}

fn weekday(number: u8) -> &'static str {
    WEEKDAYS[(usize::from(number) + 6) % 7]
}

/// The inverse of [`parse`].
pub(crate) fn message(schedule: MailSchedule) -> pb::MailSchedule {
    let (every, day) = match schedule.day {
        MailDay::OfWeek(number) => ("week", weekday(number).to_lowercase()),
        MailDay::OfMonth(number) => ("month", number.to_string()),
        MailDay::EndOfMonth => ("month", "last".to_owned()),
    };
    let time = format!("{:02}:{:02}", schedule.hour, schedule.minute);
    pb::MailSchedule { every: every.to_owned(), day, time }
}

/// Returns a phrase such as "every Monday at 08:00 (UTC)".
pub(super) fn in_words(schedule: MailSchedule, zone: &str) -> String {
    let day = match schedule.day {
        MailDay::OfWeek(number) => format!("every {}", weekday(number)),
        MailDay::OfMonth(number) => format!("on day {number} of every month"),
        MailDay::EndOfMonth => "on the last day of every month".to_owned(),
    };
    format!("{day} at {} ({zone})", message(schedule).time)
}

/// Returns the first occurrence that has had no round, which is in the past if it was missed.
pub(super) fn next_at(mailing: &Mailing, zone: &str) -> Result<Option<i64>, Error> {
    let MailSchedule { day, hour, minute } = mailing.schedule;
    let days = match day {
        MailDay::OfWeek(number) => format!("* * {}", number % 7),
        MailDay::OfMonth(number) => format!("{number} * *"),
        MailDay::EndOfMonth => "L * *".to_owned(),
    };
    Ok(Rule::parse(&format!("{minute} {hour} {days}"), zone)?.next(mailing.served_until))
}

#[cfg(test)]
mod tests {
    //! Tests of occurrences.
    #![expect(clippy::unwrap_used, reason = "tests")]

    use chrono::DateTime;

    use super::*;

    fn microseconds(time: &str) -> i64 {
        DateTime::parse_from_rfc3339(time).unwrap().timestamp_micros()
    }

    #[test]
    fn occurrences_follow_the_time_zone_and_the_length_of_the_month() {
        for (every, day, time, after, expected) in [
            ("week", "monday", "08:00", "2027-03-22T07:00:00Z", "2027-03-29T06:00:00Z"),
            ("week", "sunday", "02:30", "2027-03-22T07:00:00Z", "2027-03-28T01:00:00Z"),
            ("month", "last", "23:30", "2028-02-01T00:00:00Z", "2028-02-29T22:30:00Z"),
            ("month", "1", "00:15", "2027-01-09T00:00:00Z", "2027-01-31T23:15:00Z"),
        ] {
            let timing =
                pb::MailSchedule { every: every.into(), day: day.into(), time: time.into() };
            let schedule = parse(&timing).unwrap();
            assert_eq!(message(schedule), timing);
            let served_until = microseconds(after);
            let mailing = Mailing { schedule, recipients: Vec::new(), served_until, round: None };
            assert_eq!(next_at(&mailing, "Europe/Berlin").unwrap(), Some(microseconds(expected)));
        }
    }
}
