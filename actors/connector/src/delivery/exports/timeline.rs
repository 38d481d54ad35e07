//! Compares full exports by all the dates in their paths. The ledger has only the name of a loaded
//! file, so it also records those.

use lakewright_catalog::records::ExportDate;

use super::folder_of;
use crate::delivery::dates::{Dated, WITHOUT_YEAR};
use crate::delivery::names::stem;
use crate::delivery::{Delivered, Ledger};

/// A date further up in a path describes no export.
const DATED_FOLDERS: usize = 3;

/// Returns the names of a file's folders. A number continues the name before it, as in `2026/02/04`.
fn folders(path: &str) -> Vec<String> {
    let mut all = Vec::<String>::new();
    for name in folder_of(path).split_terminator('/') {
        let is_number = name.bytes().all(|b| b.is_ascii_digit());
        match all.last_mut().filter(|last| is_number && last.ends_with(char::is_numeric)) {
            Some(last) => last.extend(["/", name]),
            None => all.push(name.to_owned()),
        }
    }
    all
}

/// Returns the dates in a file's name and in those of the folders just above it, outermost first.
/// Partition folders count only if asked for, because they usually describe records.
pub fn dates_of(path: &str, with_partitions: bool) -> Vec<ExportDate> {
    let mut names = folders(path);
    names.retain(|name| with_partitions || !name.contains('='));
    let nearest = &names[names.len().saturating_sub(DATED_FOLDERS)..];
    let mut all = Vec::from_iter(nearest.iter().flat_map(|name| Dated::all(name, true)));
    all.extend(Dated::all(stem(&path[folder_of(path).len()..]).text, false));
    // Beside a full date, a short one is more likely part of a random name.
    if all.iter().any(|own| !own.is_short) {
        all.retain(|own| !own.is_short);
    }
    all.into_iter().map(ExportDate::from).collect()
}

/// Returns whether the export with the dates `old` may be later than that with `new`. Only the
/// `readings` that fit all of the table's dates count, if there are any.
fn may_follow(old: &[ExportDate], new: &[ExportDate], readings: &[usize]) -> bool {
    let [old, new] =
        [old, new].map(|all| Vec::from_iter(all.iter().map(|d| Dated::read(d, readings))));
    match old.len() == new.len() {
        true => old.iter().zip(&new).any(|(old, new)| old.may_follow(new)),
        false => !new.is_empty() && old.iter().any(|old| new.iter().all(|new| old.may_follow(new))),
    }
}

impl Delivered {
    fn dates(&self) -> Vec<ExportDate> {
        match self.file.dates.is_empty() {
            true => dates_of(&self.name, false),
            false => self.file.dates.clone(),
        }
    }
}

impl Ledger {
    /// Describes an export that may be later than the one with this name and these dates. A series
    /// of names with one date each is left to the rules for its order.
    pub fn later_export(&self, name: &str, dates: &[ExportDate]) -> Option<String> {
        let dated = |old| Some((old, Delivered::dates(old))).filter(|(_, own)| !own.is_empty());
        let replaced = self.inactive.iter().map(|(old, _)| old).filter(|old| old.is_replaced);
        let replaced = Vec::from_iter(replaced.filter_map(dated));
        let mut compared = Vec::from_iter(self.files().iter().filter_map(dated));
        let known = || replaced.iter().chain(&compared).flat_map(|(_, own)| own).chain(dates);
        let fits = |at: &usize| known().all(|own| own.days.get(*at).is_some_and(Option::is_some));
        let readings = Vec::from_iter((0..WITHOUT_YEAR).filter(fits));
        if compared.is_empty() {
            // An undated export is no older than the one that it has replaced.
            compared.extend(replaced.last().cloned());
        }
        let is_in_series = |old: &Delivered, own: &[ExportDate]| {
            let names = Dated::of(&old.name).zip(Dated::of(name));
            own.len().max(dates.len()) == 1
                && !old.is_withdrawn
                && names.is_some_and(|(old, new)| old.is_like(&new))
        };
        let (old, own) = compared
            .iter()
            .find(|(old, own)| may_follow(own, dates, &readings) && !is_in_series(old, own))?;
        let day = Dated::read(own.first()?, &readings).day().filter(|_| old.is_loaded);
        Some(day.map_or_else(|| old.name.clone(), |day| format!("{} of {day}", old.name)))
    }
}
