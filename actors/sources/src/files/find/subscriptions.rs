//! Recognizes the files of AWS's data subscriptions. Their rows are changes, and only a manifest
//! says which files count, so they must not be read as tables.

use std::sync::LazyLock;

use lakewright_proto::{Advise as _, Message, Step};
use regex::Regex;

/// The folder under which AWS delivers every subscription.
pub const SUBSCRIPTIONS_FOLDER: &str = "AWSDataSubscriptions";

/// Matches a data file of a documented dataset, which may have been copied out of that folder.
static DATA_FILE: LazyLock<Option<Regex>> = LazyLock::new(|| {
    let datasets = "marketplace_agreements_and_renewals|marketplace_daily_usage_report|\
        opportunity_pipeline|leads|marketing_campaigns|account_relationships|\
        discount_business_report";
    Regex::new(&format!(r"/({datasets})/\d{{4}}/\d\d/\d\d/\d{{14}}[^/]*\.parquet")).ok()
});

/// Returns whether the file with this absolute path or URL belongs to a data subscription.
pub fn is_subscription_file(path: &str) -> bool {
    path.split('/').any(|part| part == SUBSCRIPTIONS_FOLDER)
        || path.contains(".parquet") && DATA_FILE.as_ref().is_some_and(|file| file.is_match(path))
}

/// Explains why the files of a data subscription are not read.
pub fn subscription_refusal(place: &str) -> Message {
    format!(
        "{place} holds AWS data subscriptions, whose files contain changes, deletions and \
         repeated rows; read them with the AWS connector"
    )
    .advise(
        &format!(
            ": `{{}} services= subscriptions_url=URL`, where URL is the bucket or directory that \
             contains {SUBSCRIPTIONS_FOLDER}"
        ),
        [Step::Connect.on("aws")],
    )
}

#[cfg(test)]
mod tests {
    use super::is_subscription_file;

    #[test]
    fn the_folder_or_a_dataset_in_its_layout_identifies_a_file() {
        for (path, expected) in [
            ("s3://b/AWSDataSubscriptions/access-check.json", true),
            ("/copy/leads/2026/11/19/20261119063015_0000_part_00.parquet", true),
            ("/copy/leads/2026/11/19/part_00.parquet", false),
            ("/copy/orders/2026/11/19/20261119063015_0000_part_00.parquet", false),
            ("/notes/AWSDataSubscriptions.csv", false),
        ] {
            assert_eq!(is_subscription_file(path), expected, "{path}");
        }
    }
}
