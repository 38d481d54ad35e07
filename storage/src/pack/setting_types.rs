//! The values that a pack's settings accept, beyond the type of their defaults.

use std::collections::BTreeMap;

use chrono::NaiveDate;
use serde::Deserialize;

use super::currencies::is_currency_code;

/// The file in which a pack declares them.
pub(super) const SETTING_TYPES: &str = "setting-types.yaml";

#[derive(Clone, Copy, Debug, Deserialize)]
#[serde(rename_all = "lowercase")]
enum Format {
    Currency,
    Date,
}

/// A value must be in the range, have the format, or be one of the choices.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct SettingType {
    min: Option<u32>,
    max: Option<u32>,
    format: Option<Format>,
    #[serde(default)]
    choices: Vec<String>,
}

impl SettingType {
    /// Returns a pack's declarations by setting.
    pub(super) fn read(files: &[(String, Vec<u8>)]) -> Result<BTreeMap<String, Self>, String> {
        let Some((_, text)) = files.iter().find(|(path, _)| path == SETTING_TYPES) else {
            return Ok(BTreeMap::new());
        };
        let types: BTreeMap<String, Self> =
            serde_yaml_ng::from_slice(text).map_err(|e| e.to_string())?;
        match types.iter().find(|(_, declared)| declared.describe().is_empty()) {
            Some((name, _)) => Err(format!("setting {name} needs min, max, format or choices")),
            None => Ok(types),
        }
    }

    pub(super) fn accepts(&self, text: &str) -> bool {
        let range = self.min.unwrap_or(0)..=self.max.unwrap_or(u32::MAX);
        let is_in_range = self.min.or(self.max).is_some()
            && text.parse::<u32>().is_ok_and(|number| range.contains(&number));
        let has_format = match self.format {
            Some(Format::Currency) => {
                text.len() == 3 && text.bytes().all(|byte| byte.is_ascii_alphabetic())
            }
            Some(Format::Date) => {
                text.parse::<NaiveDate>().is_ok_and(|date| date.to_string() == text)
            }
            None => false,
        };
        is_in_range || has_format || self.choices.iter().any(|choice| choice == text)
    }

    /// Returns whether an accepted text only looks like the code of a currency.
    pub(super) fn is_unknown_currency(&self, text: &str) -> bool {
        matches!(self.format, Some(Format::Currency))
            && text.bytes().all(|byte| byte.is_ascii_alphabetic())
            && !is_currency_code(&text.to_uppercase())
            && self.choices.iter().all(|choice| choice != text)
    }

    /// Returns a phrase that follows "must be".
    pub(super) fn describe(&self) -> String {
        let range = match (self.min, self.max) {
            (min, Some(max)) => Some(format!("a whole number from {} to {max}", min.unwrap_or(0))),
            (Some(min), None) => Some(format!("a whole number of at least {min}")),
            (None, None) => None,
        };
        let format = self.format.map(|format| match format {
            Format::Currency => "a currency code of ISO 4217 such as EUR".to_owned(),
            Format::Date => "a date such as 2026-01-31".to_owned(),
        });
        let mut forms = self.choices.clone();
        forms.extend(range.into_iter().chain(format));
        match forms.split_last() {
            Some((last, others)) if !others.is_empty() => {
                format!("{} or {last}", others.join(", "))
            }
            _ => forms.concat(),
        }
    }
}
