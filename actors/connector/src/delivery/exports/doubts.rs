//! Finds the exports whose paths leave open which rows they replace. A person must confirm them.

use std::collections::{HashMap, HashSet};

use lakewright_catalog::records::{Export, Slice};
use lakewright_storage::clock::now_us;

use super::{date_outside_partitions, dates_of, folder_of, share_series, without_partitions};
use super::{Candidate, Door, Part};
use crate::delivery::dates::Dated;
use crate::delivery::ledger::{series_end, Ledger};
use crate::delivery::names::{file_name, is_repeated_download, runs, without_number};
use crate::delivery::Doubt;

/// The doubt about files of one slice that have the same date in their names. It follows a name.
pub const SAME_DATE: &str =
    "and another file of its date may be parts or versions of one export; keep only the last \
     version, or put the parts in one folder that has their day in its name";

/// What a load or a listing has found beside an export.
#[derive(Default)]
pub struct Surroundings {
    /// The series of all of its exports.
    series: HashSet<String>,
    /// What precedes the names of a watched folder's files in their series.
    root: Option<String>,
}

impl Surroundings {
    /// Describes the exports of a load, or those below the `root` of a watched folder.
    pub fn new(all: &[Candidate], root: Option<String>) -> Self {
        Self { series: all.iter().map(|own| own.export.series.clone()).collect(), root }
    }
}

/// Returns whether two series have the same name, but are in different places.
fn are_namesakes(a: &str, b: &str) -> bool {
    // Partition folders add values to the records.
    let partitions =
        |series: &str| String::from_iter(series.split('/').filter(|n| n.contains('=')));
    series_end(a) == series_end(b) && !share_series(a, b) && partitions(a) == partitions(b)
}

/// Returns whether two exports have the same name and content, but are in different places.
pub fn is_moved(a: &Export, b: &Export) -> bool {
    a.version == b.version && are_namesakes(&a.series, &b.series)
}

/// Returns whether a file of a dated folder is a part of its export, and no other version of it. A
/// month's folder can have several exports.
pub fn is_part(folder: &str, file: &str) -> bool {
    let name = file_name(file).to_lowercase();
    let says_so = |date: Dated| date.is_day || runs(&name).any(|word| word == "part");
    !is_repeated_download(&name) && Dated::of(folder).is_some_and(says_so)
}

/// Finds the full exports that follow a possibly later one of another series. Returns the name of
/// that one for each of them.
pub fn out_of_order<'a>(all: impl Iterator<Item = &'a Candidate>) -> HashMap<String, String> {
    let (mut rivals, mut latest) = (HashMap::new(), None::<(&str, Dated)>);
    for own in all {
        let Some(date) = date_outside_partitions(&own.name) else { continue };
        match latest.as_ref().filter(|(_, last)| !last.is_like(&date)) {
            Some((name, last)) if last.may_follow(&date) => {
                rivals.insert(own.name.clone(), (*name).to_owned());
            }
            _ => latest = Some((&own.name, date)),
        }
    }
    rivals
}

/// Returns whether two paths have different dates, below their common folder or with it.
fn differ_in_date(a: &str, b: &str) -> bool {
    let common = a.split('/').zip(b.split('/')).take_while(|(a, b)| a == b);
    let start: usize = common.map(|(name, _)| name.len() + 1).sum();
    [start, 0].into_iter().any(|start| {
        let date = |path: &str| Dated::of(path.get(start..)?).map(|own| (own.days, own.time));
        date(a).zip(date(b)).is_some_and(|(a, b)| a != b)
    })
}

impl Candidate {
    /// Returns why a new export needs confirmation, as far as its paths show that.
    pub fn doubt(&self, slice: Slice, ledger: &Ledger, around: &Surroundings) -> Option<String> {
        if around.root.is_some() && slice != Slice::File && self.has_only_lost_parts(ledger) {
            return Some("some of its files were removed, and none is new".to_owned());
        }
        match slice {
            Slice::Folder | Slice::File if self.manifest.is_none() => {
                let former = self.former_place(slice, ledger, around)?;
                Some(format!(
                    "it may have been moved from {former}, whose rows would count twice; if so, \
                     deliver it at that path"
                ))
            }
            Slice::Table => self.doubt_about_table(ledger),
            _ => None,
        }
    }

    /// Returns whether it is what remains of the export in effect. Retention rules delete an
    /// export's files one at a time.
    fn has_only_lost_parts(&self, ledger: &Ledger) -> bool {
        let size: u64 = self.parts.iter().map(|part| part.size).sum();
        let current =
            ledger.exports(&self.export.series).into_iter().rfind(|(_, old)| !old.is_withdrawn);
        self.manifest.is_none()
            && current.is_some_and(|(export, old)| {
                !old.is_loaded && self.export.modified <= export.modified && size < old.file.size
            })
    }

    /// Returns why a folder's files may not be one export, or not the latest.
    fn doubt_about_table(&self, ledger: &Ledger) -> Option<String> {
        let Some(date) = date_outside_partitions(&self.name) else {
            return self.doubt_without_date(ledger);
        };
        let later = ledger.later(&date, now_us()).into_iter().filter(|old| !old.is_withdrawn);
        let later = later.chain(ledger.later_in_other_series(&date)).next();
        let dates = dates_of(&self.name, false);
        let later = later.map(|old| old.name.clone());
        if let Some(name) = later.or_else(|| ledger.later_export(&self.name, &dates)) {
            return Some(format!("it {}", Doubt::Outdated(name)));
        }
        let folder = without_partitions(folder_of(&self.name));
        let belongs = |part: &Part| {
            without_partitions(folder_of(&part.name)) == folder
                && is_part(&folder, &part.name)
                && dates_of(&part.name, false) == dates
        };
        (self.parts.len() > 1 && !self.parts.iter().all(belongs)).then(|| format!("it {SAME_DATE}"))
    }

    fn doubt_without_date(&self, ledger: &Ledger) -> Option<String> {
        let mut applied = ledger.exports(&self.export.series);
        applied.retain(|(_, old)| !old.is_withdrawn || old.is_replaced);
        let last = applied.iter().map(|(export, _)| export.modified).max();
        let is_old = |part: &&Part| {
            Some(part.modified) <= last || part.precedes_slice(ledger, Door::default())
        };
        if let Some(Part { name, .. }) = self.parts.iter().find(is_old) {
            return Some(format!(
                "it includes {name}, which may be of an earlier export; rewrite or remove that"
            ));
        }
        let is_superseded = applied.iter().all(|(_, old)| old.is_replaced);
        if is_superseded && applied.iter().any(|(old, _)| old.version == self.export.version) {
            return Some("it repeats an export that a later one has replaced".to_owned());
        }
        // Later exports show that they are parts, because all of them are written again.
        let is_first = applied.is_empty();
        self.parts.get(1).filter(|_| is_first).map(|Part { name, .. }| {
            format!(
                "it and {name} may be parts or versions of one export; confirm the parts, or keep \
                 only the last version"
            )
        })
    }

    /// Returns the place of a namesake that has rows but was not found, unless this one has rows.
    fn former_place(&self, slice: Slice, ledger: &Ledger, around: &Surroundings) -> Option<String> {
        let own = self.export.series.as_str();
        let exports = ledger.namesakes(own).filter(|(_, old)| !old.is_withdrawn);
        let mut places = Vec::from_iter(exports.map(|(export, _)| export.series.clone()));
        if let Some(root) = &around.root {
            // These files were read before the table had a slice.
            let files = ledger.files().iter().filter(|f| f.file.export.is_none() && !f.is_loaded);
            places.extend(files.map(|old| match slice {
                Slice::Folder => format!("{root}{}", folder_of(&old.name)),
                _ => format!("{root}{}", without_number(&old.name)),
            }));
        }
        if places.iter().any(|old| share_series(old, own)) {
            return None;
        }
        places.into_iter().find(|old| {
            !around.series.contains(old) && are_namesakes(old, own) && !differ_in_date(old, own)
        })
    }
}
