//! Finds the currency *sign*, such as `€` or `CHF`, that a cell displays beside its number.

use lakewright_storage::pack::is_currency_code;

/// The abbreviations that several currencies share, or that an amount can have as they are.
const ABBREVIATIONS: [&str; 5] = ["kr", "zł", "Kč", "Ft", "Rs"];

/// Other abbreviations, with the currency that each stands for.
const SPELLINGS: [(&str, &str); 16] = [
    ("Fr", "CHF"),
    ("fr", "CHF"),
    ("SFr", "CHF"),
    ("lei", "RON"),
    ("Ksh", "KES"),
    ("R", "ZAR"),
    ("RM", "MYR"),
    ("Rp", "IDR"),
    ("TL", "TRY"),
    ("грн", "UAH"),
    ("лв", "BGN"),
    ("р", "RUB"),
    ("руб", "RUB"),
    ("円", "JPY"),
    ("元", "CNY"),
    ("원", "KRW"),
];

/// Returns whether a character is the symbol of a currency.
fn is_symbol(c: char) -> bool {
    matches!(c, '$' | '¢'..='¥' | '֏' | '\u{60b}' | '৳' | '฿' | '៛' | '\u{20a0}'..='\u{20cf}' | '\u{fdfc}' | '＄' | '￡' | '￥' | '￦')
}

/// Returns the sign in a displayed text.
pub fn in_text(text: &str) -> Option<String> {
    let words = || text.split(|c: char| !c.is_alphabetic());
    if let Some(code) = words().find(|word| word.len() == 3 && is_currency_code(word)) {
        return Some(code.to_owned());
    }
    if let Some((at, symbol)) = text.char_indices().find(|(_, c)| is_symbol(*c)) {
        // Letters name the country, as in `HK$`.
        let start = text[..at].trim_end_matches(|c: char| c.is_ascii_uppercase()).len();
        let symbol = if symbol == '￥' { '¥' } else { symbol };
        return Some(format!("{}{symbol}", &text[start..at]));
    }
    let sign = words().find_map(|word| {
        let code = SPELLINGS.iter().find(|(spelling, _)| *spelling == word).map(|(_, code)| *code);
        code.or(ABBREVIATIONS.contains(&word).then_some(word))
    });
    sign.map(str::to_owned)
}

/// Returns the sign that a number format displays.
pub fn of_format(format: &str) -> Option<String> {
    let mut shown = String::new();
    let mut rest = format.chars();
    while let Some(c) = rest.next() {
        match c {
            '"' => shown.extend(rest.by_ref().take_while(|c| *c != '"')),
            '\\' => shown.extend(rest.next()),
            // The next character only aligns the cell.
            '_' | '*' => _ = rest.next(),
            '[' => {
                let inside: String = rest.by_ref().take_while(|c| *c != ']').collect();
                // In `[$€-407]`, a locale follows the sign.
                let sign = inside.strip_prefix('$').and_then(|rest| rest.split('-').next());
                if let Some(sign) = sign.filter(|sign| !sign.is_empty()) {
                    return in_text(sign).or_else(|| Some(sign.to_owned()));
                }
            }
            _ => shown.push(c),
        }
    }
    in_text(&shown)
}

/// Writes an amount with its sign. Three decimal places could be taken for thousands.
pub fn amount(sign: &str, number: &str) -> String {
    let has_three_places = number.split_once('.').is_some_and(|(_, places)| places.len() == 3);
    format!("{sign} {number}{}", if has_three_places { "0" } else { "" })
}

#[cfg(test)]
mod tests {
    use super::of_format;

    #[test]
    fn a_format_has_the_sign_that_it_displays() {
        for (format, expected) in [
            (r"#,##0.00\ [$€-407]", Some("€")),
            (r"[$CHF]\ #,##0.00", Some("CHF")),
            (r"[$S/-280A]#,##0.00", Some("S/")),
            (r#"#,##0.00\ "EUR""#, Some("EUR")),
            ("\"£\"#,##0;[Red]\\-\"£\"#,##0", Some("£")),
            (r"[$$-409]#,##0.00", Some("$")),
            (r"R$ #,##0.00", Some("R$")),
            (r"#,##0.00\ \k\r\.", Some("kr")),
            (r#"#,##0.00 "₽""#, Some("₽")),
            (r#""Fr." #,##0.00"#, Some("CHF")),
            (r"#,##0.00\ _€", None),
            (r#"0 "pcs""#, None),
            ("[$-F800]dddd", None),
            ("[RED]0.00E+00", None),
            ("General", None),
        ] {
            assert_eq!(of_format(format).as_deref(), expected, "{format}");
        }
    }
}
