//! Settings of the `data_subscriptions` connector.

use chrono::NaiveDate;
use serde_json::Value;

use crate::common::settings;
use crate::files::config::{FilesConfig, LOCATION_KEYS};
use crate::files::find::subscriptions::SUBSCRIPTIONS_FOLDER;

const SKIP_THROUGH: &str = "skip_through";
/// AWS delivers once a day.
const DEFAULT_POLL_MS: u64 = 60_000;

/// The settings of a `data_subscriptions` connector.
pub struct SubscriptionsConfig {
    /// The location, whose URL is that of the folder of all accounts.
    pub(super) files: FilesConfig,
    /// Days up to this one are passed over if they cannot be read.
    pub(super) skip_through: Option<NaiveDate>,
}

impl SubscriptionsConfig {
    /// Returns the URL of the folder of all accounts, given that URL or its parent's.
    pub fn folder_url(url: &str) -> String {
        let url = url.trim_end_matches('/');
        match url.rsplit('/').next() == Some(SUBSCRIPTIONS_FOLDER) {
            true => url.to_owned(),
            false => format!("{url}/{SUBSCRIPTIONS_FOLDER}"),
        }
    }

    /// Parses a configuration, returning all errors if it is invalid.
    pub(super) fn parse(config: &Value) -> Result<Self, Vec<String>> {
        let mut shared = config.as_object().cloned().unwrap_or_default();
        let mut errors = Vec::new();
        let skip_through = settings::text(&mut shared, SKIP_THROUGH, &mut errors);
        let skip_through = skip_through.map(|day| day.parse::<NaiveDate>()).transpose();
        if skip_through.is_err() {
            errors.push(format!("{SKIP_THROUGH}: must be a date such as 2026-11-19"));
        }
        for key in shared.keys().filter(|key| !LOCATION_KEYS.contains(&key.as_str())) {
            let valid = LOCATION_KEYS.join(", ");
            errors.push(format!("{key}: unknown key; valid keys are {valid}, {SKIP_THROUGH}"));
        }
        let url = settings::text(&mut shared, "url", &mut errors).unwrap_or_default();
        let mut parents = url.trim_end_matches('/').rsplit('/').skip(1);
        if url.is_empty()
            || lakewright_proto::upload::name_in_url(&url).is_some()
            || parents.any(|parent| parent == SUBSCRIPTIONS_FOLDER)
        {
            errors.push(format!(
                "url: must be the bucket or directory that contains {SUBSCRIPTIONS_FOLDER}"
            ));
        }
        if !errors.is_empty() {
            return Err(errors);
        }
        shared.insert("url".to_owned(), Self::folder_url(&url).into());
        shared.entry("poll_ms").or_insert(DEFAULT_POLL_MS.into());
        let files = FilesConfig::parse(&shared.into())?;
        Ok(Self { files, skip_through: skip_through.unwrap_or_default() })
    }
}
