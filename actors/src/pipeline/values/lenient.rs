//! Lenient parsing of values such as `$1,000.50`, `(12.00)` and `N/A`. It runs only after strict
//! parsing fails, so it costs nothing for canonical input.

/// The result of lenient parsing.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum LenientValue {
    /// Null.
    Nothing,
    /// An error value, such as `NaN` or `#REF!`.
    NoValue,
    /// The value in canonical form.
    Canonical(String),
    /// A number that two conventions read differently.
    Ambiguous,
}

/// Currency symbols.
const CURRENCIES: &str = "$€£¥₹₩₽₺₴₪฿₫₦₱₡₲₵₸₼";
/// Currency abbreviations. The list is fixed so that codes such as `INV-7` are not amounts.
const CURRENCY_WORDS: [&str; 58] = [
    "USD", "EUR", "GBP", "JPY", "CHF", "CAD", "AUD", "NZD", "CNY", "INR", "SEK", "NOK", "DKK",
    "PLN", "CZK", "HUF", "RON", "BGN", "TRY", "BRL", "MXN", "ZAR", "SGD", "HKD", "KRW", "THB",
    "IDR", "MYR", "PHP", "VND", "AED", "SAR", "ILS", "EGP", "NGN", "KES", "ARS", "CLP", "COP",
    "PEN", "UAH", "RUB", "TWD", "kr", "kr.", "Kč", "zł", "Fr.", "Rs", "Rs.", "лв", "руб.", "Ft",
    "US", "A", "C", "R", "HK",
];
/// Group separators that are never decimal separators.
const GROUPS: [char; 7] = [' ', '\u{a0}', '\u{202f}', '\u{2009}', '\'', '’', '_'];

/// Returns whether a string means null in a non-string column.
pub fn is_null_marker(text: &str) -> bool {
    let text = text.trim();
    let words = ["null", "none", "nil", "na", "n/a", "#n/a", "\\n"];
    matches!(text, "" | "-" | "--" | "–" | "—" | "0000-00-00" | "0000-00-00 00:00:00")
        || words.iter().any(|word| text.eq_ignore_ascii_case(word))
}

/// Returns whether a string is a non-finite number or a spreadsheet error.
pub fn is_error_value(text: &str) -> bool {
    let text = text.trim().trim_start_matches(['-', '+']);
    let words =
        ["nan", "inf", "infinity", "#div/0!", "#ref!", "#value!", "#name?", "#num!", "#null!"];
    words.iter().any(|word| text.eq_ignore_ascii_case(word))
}

/// Returns whether a number's point could be a thousands separator, as in `12.500`.
pub fn is_ambiguous(text: &str) -> bool {
    let digits = lakewright_connector::csv::trim(text).trim_start_matches(['-', '+']).as_bytes();
    let at = digits.len().wrapping_sub(4);
    (1..=3).contains(&at)
        && digits[at] == b'.'
        && digits[0] != b'0'
        && digits.iter().enumerate().all(|(i, b)| i == at || b.is_ascii_digit())
}

/// Strips currency, percent sign and parentheses, and moves the minus sign to the front. Returns
/// `None` if the string is not a number.
pub fn strip_currency(text: &str) -> Option<String> {
    // Convert the full-width characters used in Chinese and Japanese text.
    let narrow = |c: char| match c {
        '\u{ff01}'..='\u{ff5e}' => char::from_u32(c as u32 - 0xfee0).unwrap_or(c),
        c => c,
    };
    let plain: String = text.chars().map(narrow).collect();
    let mut text = plain.trim();
    let mut negative = false;
    if let Some(inner) = text.strip_prefix('(').and_then(|t| t.strip_suffix(')')) {
        text = inner.trim();
        negative = true;
    }
    let is_minus = |c: char| matches!(c, '-' | '−');
    let is_number =
        |c: char| c.is_ascii_digit() || matches!(c, '.' | ',') || is_minus(c) || c == '+';
    let from = text.find(is_number)?;
    let to = text.rfind(is_number)? + text[text.rfind(is_number)?..].chars().next()?.len_utf8();
    let before = text[..from].trim();
    let after = text[to..].trim();
    let mut number = text[from..to].trim();
    if !(is_currency(before) && (is_currency(after) || after == "%" && before.is_empty())) {
        return None;
    }
    for strip in [str::trim_start_matches::<fn(char) -> bool>, str::trim_end_matches] {
        let rest = strip(number, (|c| matches!(c, '-' | '−')) as fn(char) -> bool);
        negative ^= rest.len() < number.len();
        number = rest.trim();
    }
    // The sign may precede the currency, as in `-$5` and `+ $5`.
    let unsigned = number.trim_start_matches('+').trim_start();
    if unsigned.starts_with(|c| CURRENCIES.contains(c)) {
        number = unsigned;
    }
    if let Some(symbol) = number.chars().next().filter(|c| CURRENCIES.contains(*c)) {
        number = number[symbol.len_utf8()..].trim();
    }
    Some(if negative { format!("-{number}") } else { number.trim_start_matches('+').to_owned() })
}

fn is_currency(text: &str) -> bool {
    let letters = text.trim_matches(|c| CURRENCIES.contains(c));
    // `US$` is a currency, but `US` alone is not.
    letters.is_empty()
        || CURRENCY_WORDS.contains(&letters)
            && (letters.len() > 2
                || letters.len() < text.len()
                || !letters.is_ascii()
                || letters.ends_with(char::is_lowercase))
}

/// Parses a number with group separators or a decimal comma. `whole` is true for integers.
pub fn number(text: &str, whole: bool) -> Option<LenientValue> {
    if is_null_marker(text) {
        return Some(LenientValue::Nothing);
    }
    if is_error_value(text) {
        return Some(LenientValue::NoValue);
    }
    let bare = strip_currency(text)?;
    let (sign, digits) = bare.strip_prefix('-').map_or(("", bare.as_str()), |rest| ("-", rest));
    let points = digits.matches('.').count();
    let commas = digits.matches(',').count();
    let last = |mark| digits.rfind(mark);
    let point = match (points, commas) {
        (0, 0) => None,
        (1, 0) | (0, 1) => {
            let mark = if points == 1 { '.' } else { ',' };
            let at = last(mark)?;
            let is_group = at <= 3 && at > 0 && digits.len() - at == 4 && !digits.starts_with('0');
            match is_group {
                // In an integer, this must be a thousands separator.
                true if whole && (mark == ',' || !digits.ends_with("000")) => None,
                true => return Some(LenientValue::Ambiguous),
                false => Some(mark),
            }
        }
        (_, 0) | (0, _) => None,
        _ => Some(if last('.') > last(',') { '.' } else { ',' }),
    };
    let (groups, decimals) = match point {
        Some(point) => digits.rsplit_once(point)?,
        None => (digits, ""),
    };
    let is_mark = |c: char| GROUPS.contains(&c) || matches!(c, '.' | ',');
    let parts: Vec<&str> = groups.split(is_mark).collect();
    let marks: Vec<char> = groups.chars().filter(|c| is_mark(*c)).collect();
    let is_digits = |part: &str| part.bytes().all(|b| b.is_ascii_digit());
    // Lakhs and crores have groups of two before the last one.
    let last = parts.last()?;
    let middle = parts.get(1..parts.len() - 1).unwrap_or_default();
    let fits = parts.len() == 1
        || last.len() == 3
            && (1..=3).contains(&parts[0].len())
            && marks.windows(2).all(|m| m[0] == m[1])
            && (middle.iter().all(|p| p.len() == 3) || middle.iter().all(|p| p.len() == 2));
    let reads = fits
        && point.is_none_or(|p| !marks.contains(&p))
        && parts.iter().all(|p| is_digits(p))
        && is_digits(decimals)
        && !(groups.is_empty() && decimals.is_empty());
    reads.then(|| LenientValue::Canonical(format!("{sign}{}.{decimals}", parts.concat())))
}

/// Parses boolean words such as `yes` and `off`.
pub fn boolean(text: &str) -> Option<LenientValue> {
    let is = |words: &[&str]| words.iter().any(|w| text.trim().eq_ignore_ascii_case(w));
    if is(&["yes", "y", "t", "1", "on", "ja", "oui"]) {
        Some(LenientValue::Canonical("true".into()))
    } else if is(&["no", "n", "f", "0", "off", "nein", "non"]) {
        Some(LenientValue::Canonical("false".into()))
    } else {
        other(text)
    }
}

/// Recognises null markers and error values for any type.
pub fn other(text: &str) -> Option<LenientValue> {
    if is_null_marker(text) {
        Some(LenientValue::Nothing)
    } else {
        is_error_value(text).then_some(LenientValue::NoValue)
    }
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]
    use proptest::prelude::*;

    use super::*;

    #[test]
    fn parses_formatted_amounts() {
        for (text, canonical) in [
            ("$1,000.50", "1000.50"),
            ("1,000.50", "1000.50"),
            ("USD 2,500.00", "2500.00"),
            ("1.234,56 €", "1234.56"),
            ("1 234,56 €", "1234.56"),
            ("1\u{202f}234,5", "1234.5"),
            ("CHF 1'234.50", "1234.50"),
            ("-$5.00", "-5.00"),
            ("$-5.00", "-5.00"),
            ("($1,200.00)", "-1200.00"),
            ("1,200.00-", "-1200.00"),
            ("−12,50", "-12.50"),
            ("R$ 12,5", "12.5"),
            ("12.5%", "12.5"),
            ("1,234,567", "1234567."),
            ("1,00,000.00", "100000.00"),
            ("+7,25", "7.25"),
            ("１２．５", "12.5"),
        ] {
            assert_eq!(
                number(text, false),
                Some(LenientValue::Canonical(canonical.into())),
                "{text}"
            );
        }
        for text in ["1,234", "12.500", "$12.500", "-1.000"] {
            assert_eq!(number(text, false), Some(LenientValue::Ambiguous), "{text}");
        }
        assert_eq!(number("1,234", true), Some(LenientValue::Canonical("1234.".into())));
        for text in [
            "12 apples",
            "abc",
            "1,23,4",
            "1.2.3",
            "12/3",
            "$",
            "",
            "1-2",
            "a1",
            "D-1",
            "INV-7",
            "A 1",
            "ABC12",
        ] {
            assert!(!matches!(number(text, false), Some(LenientValue::Canonical(_))), "{text}");
        }
        assert!(is_ambiguous("12.500") && is_ambiguous("-1.000") && !is_ambiguous("0.125"));
        assert!(!is_ambiguous("1234.500") && !is_ambiguous("12.50") && !is_ambiguous("12.5000"));
    }

    #[test]
    fn recognises_null_markers_and_error_values() {
        for text in ["", " - ", "NULL", "n/a", "\\N", "None", "0000-00-00"] {
            assert_eq!(other(text), Some(LenientValue::Nothing), "{text}");
        }
        for text in ["NaN", "-Infinity", "#REF!"] {
            assert_eq!(number(text, false), Some(LenientValue::NoValue), "{text}");
        }
        assert_eq!(boolean("Yes"), Some(LenientValue::Canonical("true".into())));
        assert_eq!(boolean("maybe"), None);
    }

    proptest! {
        #[test]
        fn no_text_panics(text in "[-+0-9.,$€ ()%A-Za-z−]{0,12}") {
            let _ = (number(&text, false), number(&text, true), boolean(&text), is_ambiguous(&text));
        }

        #[test]
        fn groups_do_not_change_a_number(whole in 1_000_000u64..1_000_000_000_000, cents in 0u8..100) {
            let digits = whole.to_string();
            let parts: Vec<&str> = digits.as_bytes().rchunks(3).rev().map(|c| std::str::from_utf8(c).unwrap()).collect();
            for (group, point) in [(",", "."), (".", ","), (" ", ","), ("'", ".")] {
                let text = format!("{}{point}{cents:02}", parts.join(group));
                prop_assert_eq!(number(&text, false), Some(LenientValue::Canonical(format!("{whole}.{cents:02}"))));
            }
        }
    }
}
