//! Converts PostgreSQL and ISO 8601 interval literals, such as `1 day 02:30`, `1-2` and `P1DT12H`,
//! to Arrow's format.

use std::fmt::Write as _;

/// Returns the literal with a unit after each number, or `None` if it is invalid or already in that
/// format.
pub fn normalize_interval_literal(text: &str) -> Option<String> {
    // A space may separate a sign from its number.
    let joined = text.trim().replace("- ", "-").replace("+ ", "+");
    let text = joined.as_str();
    let pairs = match text.strip_prefix(['P', 'p']) {
        Some(parts) => parse_iso(parts)?,
        None => {
            let is_plain = !text.contains(" -")
                && !text.contains([':', '@', '+'])
                && !text.to_ascii_lowercase().ends_with("ago");
            let has_units = text.contains(|c: char| c.is_ascii_alphabetic())
                && !text.split_whitespace().any(|word| years_months(word).is_some());
            if is_plain && has_units {
                return None;
            }
            parse_postgres(text)?
        }
    };
    let mut out = String::new();
    for (amount, unit) in pairs {
        write!(out, "{}{amount} {unit}", if out.is_empty() { "" } else { " " }).ok()?;
    }
    Some(out)
}

type Pairs = Vec<(String, String)>;

fn is_number(text: &str) -> bool {
    let digits = text.trim_start_matches(['+', '-']);
    !digits.is_empty() && digits.bytes().all(|b| b.is_ascii_digit() || b == b'.')
}

/// Strips a leading `+`.
fn amount(text: &str) -> String {
    text.trim_start_matches('+').to_owned()
}

/// Splits off the leading sign.
fn signed(text: &str) -> (&str, &str) {
    match text.strip_prefix('-') {
        Some(rest) => ("-", rest),
        None => ("", text.strip_prefix('+').unwrap_or(text)),
    }
}

/// `1-2` is a year and two months.
fn years_months(word: &str) -> Option<[(String, String); 2]> {
    let (sign, rest) = signed(word);
    let (years, months) = rest.split_once('-')?;
    let are_numbers = !years.contains('-') && is_number(years) && is_number(months);
    are_numbers.then(|| {
        [
            (format!("{sign}{years}"), "years".to_owned()),
            (format!("{sign}{months}"), "months".to_owned()),
        ]
    })
}

fn parse_postgres(text: &str) -> Option<Pairs> {
    let mut pairs = Pairs::new();
    let mut words = text.split_whitespace().peekable();
    while let Some(word) = words.next() {
        if word == "@" {
            continue;
        }
        if word.eq_ignore_ascii_case("ago") {
            let turned = |amount: &String| {
                amount.strip_prefix('-').map_or_else(|| format!("-{amount}"), str::to_owned)
            };
            pairs.iter_mut().for_each(|(amount, _)| *amount = turned(amount));
            return words.next().is_none().then_some(pairs);
        }
        if let Some(pair) = years_months(word) {
            pairs.extend(pair);
        } else if word.contains(':') {
            let (sign, clock) = signed(word);
            // `1:30.5` is minutes and seconds.
            let skipped = match clock.matches(':').count() {
                1 => usize::from(clock.contains('.')),
                2 => 0,
                _ => return None,
            };
            for (part, unit) in
                clock.split(':').zip(["hours", "minutes", "seconds"].into_iter().skip(skipped))
            {
                if !is_number(part) {
                    return None;
                }
                pairs.push((format!("{sign}{part}"), unit.to_owned()));
            }
        } else if is_number(word) {
            let unit = match words.peek() {
                None => "seconds".to_owned(),
                // `3 04:05` is three days and some hours.
                Some(next) if next.contains(':') => "days".to_owned(),
                Some(next) if next.starts_with(|c: char| c.is_ascii_alphabetic()) => {
                    words.next()?.to_owned()
                }
                Some(_) => return None,
            };
            pairs.push((amount(word), unit));
        } else {
            let letters = word.find(|c: char| c.is_ascii_alphabetic())?;
            let (number, unit) = word.split_at(letters);
            if !is_number(number) {
                return None;
            }
            pairs.push((amount(number), unit.to_owned()));
        }
    }
    Some(pairs)
}

fn parse_iso(parts: &str) -> Option<Pairs> {
    let mut pairs = Pairs::new();
    let mut rest = parts;
    let mut is_clock = false;
    while !rest.is_empty() {
        if let Some(clock) = rest.strip_prefix(['T', 't']) {
            rest = clock;
            is_clock = true;
            continue;
        }
        let letter = rest.find(|c: char| c.is_ascii_alphabetic())?;
        let number = &rest[..letter];
        let unit = rest[letter..].chars().next()?.to_ascii_uppercase();
        let unit = match (unit, is_clock) {
            ('Y', false) => "years",
            ('M', false) => "months",
            ('W', false) => "weeks",
            ('D', false) => "days",
            ('H', true) => "hours",
            ('M', true) => "minutes",
            ('S', true) => "seconds",
            _ => return None,
        };
        if !is_number(number) {
            return None;
        }
        pairs.push((amount(number), unit.to_owned()));
        rest = &rest[letter + 1..];
    }
    (!pairs.is_empty()).then_some(pairs)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn interval_literals_are_normalized() {
        for (text, words) in [
            ("1 day 02:03:04.5", "1 day 02 hours 03 minutes 04.5 seconds"),
            ("02:30", "02 hours 30 minutes"),
            ("-1-2 3 -4:05", "-1 years -2 months 3 days -4 hours -05 minutes"),
            ("P1Y2M3DT4H5M6S", "1 years 2 months 3 days 4 hours 5 minutes 6 seconds"),
            ("1:30.5", "1 minutes 30.5 seconds"),
            ("PT36H", "36 hours"),
            ("1 day 2 hours ago", "-1 day -2 hours"),
            ("@ 1 minute", "1 minute"),
            ("30", "30 seconds"),
            ("1 month - 1 day", "1 month -1 day"),
            ("-1day +02:03", "-1 day 02 hours 03 minutes"),
        ] {
            assert_eq!(normalize_interval_literal(text).as_deref(), Some(words), "{text}");
        }
        for text in ["1 month", "1.5 days", "today", "5 10", "P1H", "P", "1:x", "1:2:3:4", "ago 1"]
        {
            assert_eq!(normalize_interval_literal(text), None, "{text}");
        }
    }
}
