//! Compares the *sign* of an amount, such as `€` in `€500`, with a currency code.

/// The currencies that a sign can stand for.
const SIGNS: [(&str, &str); 25] = [
    ("$", "USD CAD AUD NZD SGD HKD TWD MXN ARS CLP COP"),
    ("US$", "USD"),
    ("C$", "CAD"),
    ("A$", "AUD"),
    ("HK$", "HKD"),
    ("R$", "BRL"),
    ("€", "EUR"),
    ("£", "GBP EGP"),
    ("¥", "JPY CNY"),
    ("₹", "INR"),
    ("Rs", "INR LKR NPR PKR"),
    ("₩", "KRW"),
    ("₪", "ILS"),
    ("₽", "RUB"),
    ("₺", "TRY"),
    ("₴", "UAH"),
    ("฿", "THB"),
    ("₫", "VND"),
    ("₦", "NGN"),
    ("₱", "PHP"),
    ("kr", "DKK ISK NOK SEK"),
    ("zł", "PLN"),
    ("Kč", "CZK"),
    ("Fr", "CHF"),
    ("Ft", "HUF"),
];

/// Returns whether an amount has no sign, or one that can stand for the currency. `$` is also
/// accepted for a null currency, which the pack's marts must then resolve.
pub(super) fn agrees(amount: &str, currency: Option<&str>) -> bool {
    // This includes exponents.
    if amount.trim().parse::<f64>().is_ok() {
        return true;
    }
    let is_of_number = |c: char| c.is_numeric() || c.is_whitespace() || ".,'’_+-−()".contains(c);
    let sign = amount.replace(is_of_number, "");
    let Some(code) = currency.map(|code| code.trim().to_uppercase()) else {
        return sign.is_empty() || sign == "$";
    };
    let codes =
        SIGNS.iter().find(|(listed_sign, _)| *listed_sign == sign).map_or("", |(_, codes)| codes);
    sign.is_empty()
        || !code.is_empty()
            && (sign.trim_matches(|c: char| !c.is_alphabetic() && c != '%') == code
                || codes.split(' ').any(|known| known == code))
}

#[cfg(test)]
mod tests {
    use super::agrees;

    #[test]
    fn a_sign_must_fit_the_currency() {
        for (amount, currency, expected) in [
            ("(1,200.00)", None, true),
            ("12.5e+0", None, true),
            ("$500", None, true),
            ("€500", None, false),
            ("€500", Some(" "), false),
            ("500", Some(""), true),
            ("USD 500", None, false),
            ("500 €", Some("eur"), true),
            ("-€500", Some("USD"), false),
            ("$500", Some("EUR"), false),
            ("$500", Some("CAD"), true),
            ("CHF 1'200", Some("CHF"), true),
            ("95%", Some("USD"), false),
        ] {
            assert_eq!(agrees(amount, currency), expected, "{amount} in {currency:?}");
        }
    }
}
