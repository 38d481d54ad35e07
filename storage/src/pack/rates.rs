//! Dated exchange rates, from the pack and from the user's `rates.yaml`.

use std::collections::{BTreeMap, BTreeSet};

use chrono::{DateTime, NaiveDate, TimeDelta};
use lakewright_proto::{Error, invalid};
use serde::{Deserialize, Deserializer};
use serde_yaml_ng::Value;

use super::entity::CurrencyRates;
use super::fault::PackFault;
use super::format::numbers::{day, scaled};
use super::load::lines::Lines;

/// The file of user-supplied rates, which replace the pack's rates for each listed currency.
pub const RATES: &str = "rates.yaml";
/// The file that lists the currencies whose rates come from the European Central Bank.
pub const FOLLOWED_RATES: &str = "rates.followed.yaml";

/// Unvalidated rates by currency.
pub(super) type RawRates = BTreeMap<String, Vec<RawRate>>;

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct RawRate {
    from: String,
    #[serde(deserialize_with = "text")]
    rate: String,
}

/// Deserializes a quoted or unquoted rate.
fn text<'de, D: Deserializer<'de>>(from: D) -> Result<String, D::Error> {
    match Value::deserialize(from)? {
        Value::String(text) => Ok(text),
        Value::Number(number) => Ok(number.to_string()),
        _ => Err(serde::de::Error::custom("a rate must be a number")),
    }
}

/// Parses the optional `rates.yaml`.
pub(super) fn user_rates(files: &[(String, Vec<u8>)]) -> Result<CurrencyRates, Vec<PackFault>> {
    let Some((_, content)) = files.iter().find(|(path, _)| path == RATES) else {
        return Ok(CurrencyRates::new());
    };
    let whole = |line, message| vec![PackFault { file: RATES.to_owned(), line, message }];
    let text = std::str::from_utf8(content)
        .map_err(|e| whole(0, format!("the file is not valid UTF-8: {e}")))?;
    // The file may contain only comments.
    let raw: Option<RawRates> = serde_yaml_ng::from_str(text)
        .map_err(|e| whole(e.location().map_or(0, |l| l.line() as u32), e.to_string()))?;
    let raw = raw.unwrap_or_default();
    let lines = Lines::new(text);
    let mut errors = Vec::new();
    let rates = validate(RATES, &lines, &raw, &mut errors);
    for code in raw.keys().filter(|c| c.len() != 3 || !c.bytes().all(|b| b.is_ascii_uppercase())) {
        let message =
            format!("invalid currency code {code:?}; use three capital letters, such as EUR");
        errors.push(PackFault { file: RATES.to_owned(), line: lines.below(code, code), message });
    }
    if errors.is_empty() { Ok(rates) } else { Err(errors) }
}

/// See [`super::Pack::rates_in`].
pub(super) fn in_files(files: &[(String, Vec<u8>)]) -> BTreeMap<(String, i32), i128> {
    #[derive(Deserialize)]
    struct Declared {
        rates: RawRates,
    }
    let declared = files
        .iter()
        .find(|(path, _)| path == "entities.yaml")
        .and_then(|(_, content)| std::str::from_utf8(content).ok())
        .filter(|text| text.contains("rates"))
        .and_then(|text| serde_yaml_ng::from_str::<Declared>(text).ok());
    let declared = declared.map(|declared| declared.rates).unwrap_or_default();
    let mut rates = validate("", &Lines::new(""), &declared, &mut Vec::new());
    rates.extend(user_rates(files).unwrap_or_default());
    by_day(&rates)
}

/// A pack's rates, in a form that can be edited.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct RateSheet {
    /// The rates by currency and first day, multiplied by [`Self::ONE`].
    pub rates: BTreeMap<String, BTreeMap<NaiveDate, i128>>,
    /// The contents of [`FOLLOWED_RATES`].
    pub followed: BTreeSet<String>,
}

impl RateSheet {
    /// The rate 1.
    pub const ONE: i128 = 100_000_000;

    /// Reads the files of a pack.
    pub fn of(files: &[(String, Vec<u8>)]) -> Result<Self, Error> {
        let mut sheet = Self::default();
        for ((currency, day), rate) in in_files(files) {
            let from = DateTime::UNIX_EPOCH.date_naive() + TimeDelta::days(day.into());
            sheet.rates.entry(currency).or_default().insert(from, rate);
        }
        if let Some((_, text)) = files.iter().find(|(path, _)| path == FOLLOWED_RATES) {
            sheet.followed = serde_yaml_ng::from_slice(text)
                .map_err(|e| invalid(format!("{FOLLOWED_RATES}: {e}")))?;
        }
        Ok(sheet)
    }

    /// Returns the currency whose rate is always 1. It is USD unless only another is.
    pub fn base(&self) -> &str {
        let constant = self.rates.iter().filter(|(_, of)| of.values().all(|r| *r == Self::ONE));
        constant.map(|(code, _)| code.as_str()).max_by_key(|code| *code == "USD").unwrap_or("USD")
    }

    /// Parses a positive rate that fits `decimal(18, 8)`, in which marts compute.
    pub fn parse_rate(text: &str) -> Option<i128> {
        scaled(text, 8).filter(|rate| (1..10_i128.pow(18)).contains(rate))
    }

    /// Formats a rate without trailing zeros.
    pub fn format_rate(rate: i128) -> String {
        let text = format!("{}.{:08}", rate / Self::ONE, rate % Self::ONE);
        text.trim_end_matches('0').trim_end_matches('.').to_owned()
    }

    /// Replaces the tenant's rates among the files of a pack.
    pub fn write(&self, files: &mut Vec<(String, Vec<u8>)>) -> Result<(), Error> {
        files.retain(|(path, _)| path != RATES && path != FOLLOWED_RATES);
        let declared = Self::of(files)?.rates;
        if let Some(code) = declared.keys().find(|code| !self.rates.contains_key(*code)) {
            return Err(invalid(format!("the pack declares {code}, so it must keep a rate")));
        }
        let mut text = String::new();
        for (code, dated) in &self.rates {
            if declared.get(code) != Some(dated) {
                text += &format!("{code}:\n");
                for (from, rate) in dated {
                    text += &format!("- {{from: {from}, rate: '{}'}}\n", Self::format_rate(*rate));
                }
            }
        }
        files.push((RATES.to_owned(), text.into_bytes()));
        if !self.followed.is_empty() {
            let list = serde_yaml_ng::to_string(&self.followed).unwrap_or_default();
            files.push((FOLLOWED_RATES.to_owned(), list.into_bytes()));
        }
        Ok(())
    }
}

/// Of two rates for one day, ingestion also uses the last.
pub(super) fn by_day(rates: &CurrencyRates) -> BTreeMap<(String, i32), i128> {
    let mut all = BTreeMap::new();
    for (currency, dated) in rates {
        all.extend(dated.iter().map(|(day, rate)| ((currency.clone(), *day), *rate)));
    }
    all
}

/// Parses and sorts the rates, collecting any errors.
pub(super) fn validate(
    file: &str,
    lines: &Lines<'_>,
    raw: &RawRates,
    errors: &mut Vec<PackFault>,
) -> CurrencyRates {
    let mut rates = CurrencyRates::new();
    for (currency, list) in raw {
        let mut dated = Vec::new();
        if list.is_empty() {
            let message = format!("{currency} has no rate; add an entry with `from` and `rate`");
            errors.push(PackFault {
                file: file.to_owned(),
                line: lines.below(currency, currency),
                message,
            });
        }
        for RawRate { from, rate } in list {
            match (day(from), scaled(rate, 8)) {
                (Some(day), Some(rate)) if rate > 0 => dated.push((day, rate)),
                _ => {
                    let line = lines.below(currency, from);
                    let message = format!(
                        "invalid {currency} rate {rate:?} from {from:?}; expected a positive \
                         number and a YYYY-MM-DD date"
                    );
                    errors.push(PackFault { file: file.to_owned(), line, message });
                }
            }
        }
        dated.sort_unstable();
        rates.insert(currency.clone(), dated);
    }
    rates
}

#[cfg(test)]
mod tests {
    //! Tests of user-supplied rates.
    #![expect(clippy::unwrap_used, reason = "tests")]

    use crate::pack::{Pack, PackFaults};

    const AWS: &str = include_str!("../../../packs/aws-partner/entities.yaml");

    fn with(rates: &str) -> Result<Pack, PackFaults> {
        Pack::parse(&[
            ("entities.yaml".to_owned(), AWS.into()),
            ("rates.yaml".to_owned(), rates.into()),
        ])
    }

    #[test]
    fn user_rates_extend_pack_rates() {
        let pack = with("# ours\nEUR:\n  - {from: 2026-04-01, rate: 1.1}\n  - {from: 2026-01-01, rate: '1.0825'}\n").unwrap();
        let rates = pack.entities()[0].rates();
        assert_eq!(rates["EUR"], [(20_454, 108_250_000), (20_544, 110_000_000)]);
        assert_eq!(rates["USD"].len(), 1);
        // The rates are part of the version hash.
        let plain = Pack::parse(&[("entities.yaml".to_owned(), AWS.into())]).unwrap();
        assert_ne!(pack.hash(), plain.hash());
        assert_eq!(
            with("# none yet\n").unwrap().entities()[0].rates(),
            plain.entities()[0].rates()
        );
    }

    #[test]
    fn reports_invalid_rates_with_file_and_line() {
        let message = |rates: &str| with(rates).unwrap_err().to_string();
        assert!(message("EUR:\n  - {from: 2026-01-01, rate: 0}\n").contains(
            "rates.yaml:2: invalid EUR rate \"0\" from \"2026-01-01\"; expected a positive"
        ));
        assert!(
            message("USD: []\nEuro:\n  - {from: 2026-01-01, rate: 1.1}\n")
                .contains("rates.yaml:2: invalid currency code \"Euro\"")
        );
        assert!(message("USD: []\n").contains("rates.yaml:1: USD has no rate"));
        assert!(message("EUR: 1.08\n").contains("rates.yaml:1: "));
        assert!(
            message("EUR:\n  - {from: 2026-01-01, rate: [1]}\n")
                .contains("a rate must be a number")
        );
    }
}
