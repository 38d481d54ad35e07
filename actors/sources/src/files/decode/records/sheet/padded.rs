//! Number formats with leading zeros, such as `00000`, which mark a number as a code.

/// Formats are at most this long in Excel.
const MAX_FORMAT: usize = 255;

/// A character of a format.
enum Part {
    /// `0`: a digit, or else a zero.
    Zero,
    /// `#`: a digit, or else nothing.
    Digit,
    Literal(char),
}

/// The sections of a format, each with the largest number to which it applies.
pub struct Padded(Vec<(f64, Vec<Part>)>);

impl Padded {
    /// Parses a format of whole numbers. Returns `None` unless it can show a leading zero.
    pub fn parse(code: &str) -> Option<Self> {
        let mut sections = Vec::new();
        let mut parts = Vec::new();
        let mut most = f64::INFINITY;
        let mut rest = (code.len() <= MAX_FORMAT).then(|| code.chars())?;
        while let Some(c) = rest.next() {
            match c {
                '0' => parts.push(Part::Zero),
                '#' => parts.push(Part::Digit),
                '"' => parts.extend(rest.by_ref().take_while(|c| *c != '"').map(Part::Literal)),
                '\\' => parts.push(Part::Literal(rest.next()?)),
                // The next character only aligns the cell.
                '_' | '*' => _ = rest.next(),
                '[' => {
                    let inside: String = rest.by_ref().take_while(|c| *c != ']').collect();
                    if inside.starts_with(['<', '>', '=']) {
                        most = inside.strip_prefix("<=")?.parse().ok()?;
                    }
                }
                ';' if most.is_infinite() => break,
                ';' => {
                    sections.push((most, std::mem::take(&mut parts)));
                    most = f64::INFINITY;
                }
                '-' | ' ' | '(' | ')' | '+' => parts.push(Part::Literal(c)),
                _ => return None,
            }
        }
        sections.push((most, parts));
        let has_zero = |parts: &[Part]| {
            let last = parts.iter().rposition(|part| !matches!(part, Part::Literal(_)));
            parts[..last.unwrap_or(0)].iter().any(|p| matches!(p, Part::Zero | Part::Literal('0')))
        };
        sections.iter().any(|(_, parts)| has_zero(parts)).then_some(Self(sections))
    }

    /// Returns a number as it is displayed, unless that would drop its sign or fraction.
    pub fn show(&self, number: f64) -> Option<String> {
        let (_, parts) = self.0.iter().find(|(most, _)| number <= *most)?;
        let first = parts.iter().position(|part| !matches!(part, Part::Literal(_)))?;
        let mut digits = whole(number)?.to_string();
        let mut reversed = Vec::new();
        for (at, part) in parts.iter().enumerate().rev() {
            match part {
                Part::Zero => reversed.push(digits.pop().unwrap_or('0')),
                Part::Digit => reversed.extend(digits.pop()),
                Part::Literal(c) => reversed.push(*c),
            }
            if at == first {
                reversed.extend(digits.chars().rev());
            }
        }
        Some(reversed.into_iter().rev().collect())
    }
}

fn whole(number: f64) -> Option<u64> {
    (number.fract() == 0.0 && (0.0..9e15).contains(&number)).then_some(number as u64)
}

/// Returns whether `text` displays a number as a code, as `00420` and `12345-6789` do.
pub fn is_code(text: &str, number: f64) -> bool {
    let digits = || text.chars().filter(char::is_ascii_digit).collect::<String>();
    (matches!(text.as_bytes(), [b'0', b'0'..=b'9', ..]) || text.trim_matches('-').contains('-'))
        && !text.contains(['.', ','])
        && whole(number).is_some_and(|number| digits().parse::<u64>() == Ok(number))
}

#[cfg(test)]
mod tests {
    use super::Padded;

    #[test]
    fn only_formats_with_leading_zeros_make_text() {
        for (code, number, expected) in [
            ("00000", 420.0, Some("00420")),
            ("000;[Red]-000", 12_345.0, Some("12345")),
            (r"000\-00\-0000", 1_234_567.0, Some("001-23-4567")),
            ("\"INV-\"0000_)", 7.0, Some("INV-0007")),
            (r"\0#", 171.0, Some("0171")),
            ("[<=99999]00000;00000-0000", 501.0, Some("00501")),
            ("[<=99999]00000;00000-0000", 5_011_234.0, Some("00501-1234")),
            ("000", 1.5, None),
            ("000", -1.0, None),
            ("0", 7.0, None),
            ("#0\" kg\"", 7.0, None),
            ("00.00", 7.0, None),
            ("#,##0", 7.0, None),
            ("General", 7.0, None),
        ] {
            let shown = Padded::parse(code).and_then(|format| format.show(number));
            assert_eq!(shown.as_deref(), expected, "{code}");
        }
    }
}
