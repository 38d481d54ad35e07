//! Finds the files that the ledger cannot order, because their dates can be read in several ways,
//! as `05-03-2026` and `02-04-26` can. Applying one could overwrite later rows.
//!
//! A file's *rival* has arrived before it, and is later by some of the [`Readings`] of their series.

use std::cell::LazyCell;
use std::collections::{HashMap, HashSet};

use lakewright_catalog::records::{Question, Rule, Slice};

use super::dates::{DAY_FIRST, Dated, MONTH_FIRST};
use super::names::file_name;
use super::order::{Readings, Stamp};
use super::{Delivered, Incoming, Ledger, Policy, effect};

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
    /// Returns whether it is in effect, held or new.
    fn has_rows(&self) -> bool {
        match self.origin {
            Origin::Ledger(old) => !old.is_withdrawn || old.question.is_some(),
            Origin::New(_) => true,
        }
    }

    /// Returns the readings by which the ledger orders it.
    fn readings(&self, ledger: &Ledger) -> Readings {
        ledger.readings(&Stamp::of(self.path))
    }

    fn question(&self, rival: &Self, rule: Rule) -> Question {
        let cause = match self.date.is_short || rival.date.is_short {
            true => "because a date with a two-digit year can be read in several ways",
            false => "depending on whether their dates begin with the day or the month",
        };
        let reason = format!("it may be older than {}, {cause}", file_name(rival.path));
        Question::about_file(self.path.to_owned(), reason, effect(rule))
    }
}

/// Returns the rivals of the new files of a series, by the places of those files in it.
fn rivals<'s, 'a>(ledger: &Ledger, series: &'s [Member<'a>]) -> HashMap<usize, &'s Member<'a>> {
    let dates = Vec::from_iter(series.iter().map(|member| member.date));
    let arrivals = Vec::from_iter(series.iter().map(|member| (member.date, member.arrived)));
    let likely = Readings::of(&dates).likely(&arrivals);
    let first_new = series.partition_point(|member| matches!(member.origin, Origin::Ledger(_)));
    let mut rivals = HashMap::new();
    for (place, member) in series.iter().enumerate().skip(first_new) {
        let ordering = LazyCell::new(|| member.readings(ledger));
        let is_rival = |old: &&Member<'_>| {
            old.has_rows()
                && likely.may_be_later(old.date, member.date)
                && !ordering.is_later(old.date, member.date)
        };
        rivals.extend(series[..place].iter().rfind(is_rival).map(|rival| (place, rival)));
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
    let has_day_or_month_first =
        |date: &&Dated| date.days[MONTH_FIRST].is_some() || date.days[DAY_FIRST].is_some();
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
        let rivals = rivals(ledger, series);
        for (place, rival) in &rivals {
            let member = &series[*place];
            let Origin::New(index) = member.origin else { continue };
            let ordering = member.readings(ledger);
            let outdates = |(other_place, other): (usize, &Member<'_>)| {
                let is_applied = match other.origin {
                    Origin::Ledger(old) => !old.is_withdrawn,
                    Origin::New(_) => !rivals.contains_key(&other_place),
                };
                is_applied && ordering.is_later(other.date, member.date)
            };
            let is_outdated = policy.rule == Rule::Replace(Slice::Table)
                && series.iter().enumerate().any(outdates);
            if !is_outdated {
                questions.insert(index, member.question(rival, policy.rule));
            }
        }
    }
    questions
}

/// Returns the files that await the table's rule, and that have a rival under `policy`, with their
/// questions.
pub fn unordered_held<'a>(policy: &Policy, ledger: &'a Ledger) -> Vec<(&'a Delivered, Question)> {
    let Some(first) = ledger.all().iter().position(Delivered::awaits_rule) else {
        return Vec::new();
    };
    let (before, since) = ledger.all().split_at(first);
    let since = Vec::from_iter(since.iter().filter(|old| !old.is_withdrawn || old.awaits_rule()));
    let arriving = |old: &&Delivered| Incoming { path: old.path.clone(), ..Incoming::default() };
    let files = Vec::from_iter(since.iter().map(arriving));
    let mut questions = questions(policy, &Ledger::new(before.to_vec()), &files);
    let held = since.into_iter().enumerate().filter(|(_, old)| old.awaits_rule());
    held.filter_map(|(index, old)| Some((old, questions.remove(&index)?))).collect()
}
