//! Number formats that show a currency *sign*, such as `€` or `CHF`.

/// The signs that a format can contain without brackets or quotes.
const SYMBOLS: &str = "€£¥₹₩₪";

/// Returns the sign of a format. A plain `$` is none, because it is many programs' default.
pub fn sign(format: &str) -> Option<String> {
    // In `[$€-407]`, a locale follows the sign.
    let bracketed = format.split("[$").skip(1).filter_map(|rest| rest.split(['-', ']']).next());
    let is_code = |text: &&str| text.len() == 3 && text.bytes().all(|b| b.is_ascii_uppercase());
    let quoted = format.split('"').skip(1).step_by(2).map(str::trim).filter(is_code);
    let symbols = format.matches(|c: char| SYMBOLS.contains(c));
    let mut signs = bracketed.chain(quoted).chain(symbols);
    signs.find(|sign| !["", "$"].contains(sign)).map(str::to_owned)
}

/// Writes an amount with its sign. Three decimal places could be taken for thousands.
pub fn amount(sign: &str, number: &str) -> String {
    let has_three_places = number.split_once('.').is_some_and(|(_, places)| places.len() == 3);
    format!("{sign} {number}{}", if has_three_places { "0" } else { "" })
}

#[cfg(test)]
mod tests {
    use super::sign;

    #[test]
    fn a_format_names_its_currency_in_one_of_three_ways() {
        for (format, expected) in [
            ("#,##0.00\\ [$€-407]", Some("€")),
            ("[$CHF]\\ #,##0.00", Some("CHF")),
            ("#,##0.00\\ \"EUR\"", Some("EUR")),
            ("\"£\"#,##0;[Red]\\-\"£\"#,##0", Some("£")),
            ("[$$-409]#,##0.00", None),
            ("[$-F800]dddd", None),
            ("0.00", None),
        ] {
            assert_eq!(sign(format).as_deref(), expected, "{format}");
        }
    }
}
