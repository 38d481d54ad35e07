//! The layout `ACCOUNT/DATASET/yyyy/MM/dd/FILE`, and the listing of one account's dataset.

use std::collections::{BTreeMap, HashMap};

use chrono::NaiveDate;
use lakewright_connector::SourceError;
use lakewright_connector::names::sanitize;
use lakewright_proto::SourceKind;

use crate::files::find::listing::{Extent, FileInfo, Listing};

/// The file that AWS writes when a day is finished.
pub const MANIFEST: &str = "_SUCCESS";
const DAY_FORMAT: &str = "%Y/%m/%d";
/// The most accounts whose cursors fit in a position.
const MAX_ACCOUNTS: usize = 300;

/// The files of one day, by their names within its folder.
pub type DayFiles = HashMap<String, FileInfo>;

/// Returns the stream of a dataset. The prefix keeps `leads` apart from a tenant's own stream.
pub fn stream_of(dataset: &str) -> String {
    format!("{}_{}", SourceKind::DataSubscriptions.name(), sanitize(dataset))
}

/// Returns the accounts that have received a delivery.
pub fn accounts(root: &Listing) -> Result<Vec<String>, SourceError> {
    let mut accounts = root.folders("")?;
    accounts.retain(|name| name.len() == 12 && name.bytes().all(|b| b.is_ascii_digit()));
    if accounts.len() > MAX_ACCOUNTS {
        return Err(SourceError::fatal(format!(
            "the folder has {} accounts and the limit is {MAX_ACCOUNTS}; use several buckets",
            accounts.len()
        )));
    }
    Ok(accounts)
}

/// Splits a name within a dataset's folder into its day and its name within that day.
fn day_of(name: &str) -> Option<(NaiveDate, &str)> {
    let (day, rest) = NaiveDate::parse_and_remainder(name, DAY_FORMAT).ok()?;
    Some((day, rest.strip_prefix('/')?))
}

/// One dataset of one account.
pub struct Folder {
    pub account: String,
    pub dataset: String,
    pub listing: Listing,
}

impl Folder {
    /// Returns the datasets of an account.
    pub fn all(root: &Listing, account: &str) -> Result<Vec<Self>, SourceError> {
        let mut folders = Vec::new();
        for dataset in root.folders(account)? {
            let listing = root.below(&format!("{account}/{dataset}"))?;
            folders.push(Self { account: account.to_owned(), dataset, listing });
        }
        Ok(folders)
    }

    /// Returns the path of a day, for messages.
    pub fn path_of(&self, day: NaiveDate) -> String {
        format!("{}/{}/{}", self.account, self.dataset, day.format(DAY_FORMAT))
    }

    /// Returns the earliest day that has a file.
    pub fn first_day(&self) -> Result<Option<NaiveDate>, SourceError> {
        let mut days = self.days(&Extent::First)?;
        if days.is_empty() {
            // The first object is in no day's folder.
            days = self.days(&Extent::Whole)?;
        }
        Ok(days.into_keys().next())
    }

    /// Returns the files of `first` and of later days. S3 does not list the earlier ones.
    pub fn days_from(
        &self,
        first: NaiveDate,
    ) -> Result<BTreeMap<NaiveDate, DayFiles>, SourceError> {
        Ok(self.days(&Extent::After(first.format(DAY_FORMAT).to_string()))?.split_off(&first))
    }

    /// Returns the files of each day in part of the folder.
    pub fn days(&self, extent: &Extent) -> Result<BTreeMap<NaiveDate, DayFiles>, SourceError> {
        let mut days = BTreeMap::<NaiveDate, DayFiles>::new();
        self.listing.each(extent, &mut |file| {
            if let Some((day, name)) = day_of(&file.name) {
                days.entry(day).or_default().insert(name.to_owned(), file.clone());
            }
        })?;
        Ok(days)
    }
}
