//! Finds the place of a file that arrives after a later one of its series.

use super::names::is_same_series;
use crate::delivery::dates::Dated;
use crate::delivery::ledger::records;
use crate::delivery::names::{natural_order, stem};
use crate::delivery::{Delivered, Ledger, Place, Unlisted};

impl Place {
    /// Makes the file yield to the later ones among some of the unlisted `files`.
    pub fn include(&mut self, files: Vec<Delivered>, now: i64) {
        let Some(Unlisted { name, since, .. }) = &self.unlisted else { return };
        if let Some(found) = Ledger::new(files).place(name, false, now) {
            self.later = found.later.with(since).with(&self.later);
            self.before = found.before;
        }
    }
}

impl Ledger {
    /// Returns false if a listed series continues with a day after all unlisted files arrived.
    fn may_have_forgotten_later(&self, own: &Dated, is_late: bool) -> bool {
        let continues =
            self.by_series.contains_key(&own.series) && own.is_after(self.complete_from);
        !self.forgotten.is_empty() && (is_late || !continues)
    }

    /// Returns the place of a file that arrives `now`, unless it is the last of its series.
    /// `is_rewritten` is false if the file has only grown, or is unchanged.
    pub fn place(&self, name: &str, is_rewritten: bool, now: i64) -> Option<Place> {
        let (date, mut newer) = (Dated::of(name), Vec::<&Delivered>::new());
        let (withdrawn, later): (Vec<&Delivered>, Vec<&Delivered>) =
            date.iter().flat_map(|own| self.later(own, now)).partition(|file| file.is_withdrawn);
        let previous = self.named(name).filter(|_| is_rewritten);
        if previous.is_some() {
            newer.extend(self.files.iter().skip_while(|other| other.name != name));
            newer.retain(|other| other.name != name && !other.records.is_empty());
        }
        let series = date.as_ref().map(|own| own.series.clone());
        let is_outside =
            |other: &&Delivered| Dated::of(&other.name).map(|own| own.series) != series;
        let unrelated_since = |time: Option<i64>| {
            let after = self.files.iter().filter(|other| time.is_some_and(|at| other.arrived > at));
            records(&Vec::from_iter(after.filter(is_outside)))
        };
        if later.is_empty() {
            // A higher number can also count parts or start again, so it protects less than a date.
            newer.retain(|other| {
                date.is_none()
                    && is_same_series(&other.name, name)
                    && natural_order(stem(&other.name).text) > natural_order(stem(name).text)
            });
        } else {
            // The dates decide within the series.
            newer.retain(is_outside);
        }
        // An undone file with a mistaken date in the future does not make its successors late.
        let undone = withdrawn.iter().map(|file| file.arrived);
        let undone = undone.filter(|at| date.as_ref().is_some_and(|own| !own.is_after(*at))).min();
        let unlisted = date
            .filter(|own| self.may_have_forgotten_later(own, !later.is_empty()))
            .map(|_| Unlisted {
                records: self.forgotten.clone(),
                name: name.to_owned(),
                since: unrelated_since(Some(i64::MIN)),
            });
        let before = later.first().or(newer.last()).or(withdrawn.first());
        (before.is_some() || unlisted.is_some()).then(|| Place {
            before: before.map(|file| file.name.clone()).unwrap_or_default(),
            withdrawn: records(&withdrawn).with(&unrelated_since(undone)),
            later: records(&later).with(&unrelated_since(later.last().map(|file| file.arrived))),
            unlisted,
            previous: records(previous.as_slice()),
            newer: records(&newer),
        })
    }
}
