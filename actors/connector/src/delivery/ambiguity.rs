//! Finds the files whose order depends on whether their dates begin with the day or the month, as
//! that of `05-03-2026` and `02-04-2026` does. Applying one could overwrite later rows.
//!
//! A file's *rival* has arrived before it, and may be later by its date.

use std::collections::{HashMap, HashSet};

use lakewright_catalog::records::{Question, Rule, Slice};

use super::dates::{DAY_FIRST, Dated, MONTH_FIRST, day_of};
use super::names::file_name;
use super::{Delivered, Incoming, Ledger, Policy, effect};

const READINGS: [usize; 2] = [MONTH_FIRST, DAY_FIRST];

/// A file of a series.
struct Member<'a> {
    path: &'a str,
    date: &'a Dated,
    /// When it arrived, in microseconds.
    arrived: i64,
    origin: Origin<'a>,
}

#[derive(Clone, Copy)]
enum Origin<'a> {
    Ledger(&'a Delivered),
    /// Its index among the new files.
    New(usize),
}

impl Member<'_> {
    fn fits(&self, reading: usize) -> bool {
        self.date.days[reading].is_some()
    }

    /// Returns whether a reading dates it no later than its arrival, in any time zone.
    fn is_past(&self, reading: usize) -> bool {
        self.date.days[reading] <= Some(day_of(self.arrived) + 1)
    }

    fn is_later(&self, other: &Self, reading: usize) -> bool {
        (self.date.days[reading], &self.date.time) > (other.date.days[reading], &other.date.time)
    }

    /// Returns whether it is in effect, held or new.
    fn has_rows(&self) -> bool {
        match self.origin {
            Origin::Ledger(old) => !old.is_withdrawn || old.question.is_some(),
            Origin::New(_) => true,
        }
    }
}

/// Returns the readings that fit all files of a series, without one that alone dates some of them
/// after their arrival.
fn likely_readings(series: &[Member<'_>]) -> Vec<usize> {
    let mut readings = Vec::from(READINGS);
    readings.retain(|reading| series.iter().all(|member| member.fits(*reading)));
    let is_past = |reading: &usize| series.iter().all(|member| member.is_past(*reading));
    if readings.iter().any(is_past) {
        readings.retain(is_past);
    }
    readings
}

/// Returns the rivals of the new files of a series, by the places of those files in it.
fn rivals<'s, 'a>(series: &'s [Member<'a>]) -> HashMap<usize, &'s Member<'a>> {
    let mut rivals = HashMap::new();
    let first_new = series.partition_point(|member| matches!(member.origin, Origin::Ledger(_)));
    let fits_both = |member: &Member<'_>| READINGS.into_iter().all(|reading| member.fits(reading));
    // Otherwise, the ledger orders the series.
    if !series[..first_new].iter().all(fits_both) {
        return rivals;
    }
    let likely = likely_readings(series);
    for (place, member) in series.iter().enumerate().skip(first_new) {
        let is_rival = |old: &&Member<'_>| {
            old.has_rows()
                && likely.iter().any(|reading| old.is_later(member, *reading))
                && !READINGS.into_iter().all(|reading| old.is_later(member, reading))
        };
        if fits_both(member)
            && let Some(rival) = series[..place].iter().rfind(is_rival)
        {
            rivals.insert(place, rival);
        }
    }
    rivals
}

/// Returns the questions about the files that have a rival, by their indexes.
pub(super) fn questions(
    policy: &Policy,
    ledger: &Ledger,
    files: &[Incoming],
) -> HashMap<usize, Question> {
    let is_ordered = match policy.rule {
        Rule::Replace(slice) => matches!(slice, Slice::Table | Slice::Column(_)),
        Rule::Append | Rule::Merge => policy.is_keyed && !policy.has_version,
    };
    let mut questions = HashMap::new();
    if !is_ordered || policy.is_forced || policy.is_arranged {
        return questions;
    }
    let has_day_or_month_first = |date: &&Dated| {
        !date.is_short && READINGS.into_iter().any(|reading| date.days[reading].is_some())
    };
    let mut all_series = HashMap::<&str, Vec<Member<'_>>>::new();
    let mut delivered = HashSet::new();
    for (old, stamp) in ledger.stamped() {
        let Some(date) = stamp.date.as_ref().filter(has_day_or_month_first) else { continue };
        let origin = Origin::Ledger(old);
        let member = Member { path: &old.path, date, arrived: old.arrived, origin };
        all_series.entry(&date.series).or_default().push(member);
        if !old.is_withdrawn || old.is_replaced {
            delivered.extend(old.file.content.map(|content| (old.path.as_str(), content)));
        }
    }
    let dates = Vec::from_iter(files.iter().map(|file| Dated::of(&file.path)));
    for (index, file) in files.iter().enumerate() {
        let Some(date) = dates[index].as_ref().filter(has_day_or_month_first) else { continue };
        let is_delivered = file.content.is_some_and(|id| delivered.contains(&(&*file.path, id)));
        if file.manifest.is_none() && !is_delivered {
            let origin = Origin::New(index);
            let member = Member { path: &file.path, date, arrived: ledger.now, origin };
            all_series.entry(&date.series).or_default().push(member);
        }
    }
    for series in all_series.values() {
        let rivals = rivals(series);
        for (place, rival) in &rivals {
            let member = &series[*place];
            let Origin::New(index) = member.origin else { continue };
            let outdates = |(other_place, other): (usize, &Member<'_>)| {
                let is_applied = match other.origin {
                    Origin::Ledger(old) => !old.is_withdrawn,
                    Origin::New(_) => !rivals.contains_key(&other_place),
                };
                is_applied && READINGS.into_iter().all(|reading| other.is_later(member, reading))
            };
            if policy.rule == Rule::Replace(Slice::Table) && series.iter().enumerate().any(outdates)
            {
                continue;
            }
            let reason = format!(
                "it may be older than {}, depending on whether their dates begin with the day or \
                 the month",
                file_name(rival.path)
            );
            let question =
                Question::about_file(member.path.to_owned(), reason, effect(policy.rule));
            questions.insert(index, question);
        }
    }
    questions
}
