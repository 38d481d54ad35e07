//! Decides which of the exports among some files are new, known or outdated.

use std::collections::{HashMap, HashSet};

use lakewright_catalog::records::{Disposition, Export, Question, RecordSet, Slice};

use super::{COMPARED_PARTS, Part};
use super::{covers, export_date, hash_of, is_version, listing, series_of, share_series};
use crate::delivery::dates::Dated;
use crate::delivery::doubts::{Earlier, is_named_after};
use crate::delivery::ledger::records;
use crate::delivery::names::{folder_of, is_part, natural_order, share_pattern, stem};
use crate::delivery::order::{Stamp, is_stamped};
use crate::delivery::{Decided, Delivered, Incoming, Ledger, Outcome, Policy};

/// The files of one call, and what they are compared with.
struct Judge<'a> {
    policy: &'a Policy,
    slice: Slice,
    ledger: &'a Ledger,
    earlier: &'a Earlier<'a>,
    files: &'a [Incoming],
    /// The last entry of each single file, by its path.
    last: HashMap<&'a str, &'a Delivered>,
    /// The index of each file, by its path.
    indexes: HashMap<&'a str, usize>,
}

/// Decides about the files with these indexes. `unordered` has the questions about their order.
pub(in crate::delivery) fn judge(
    policy: &Policy,
    slice: Slice,
    ledger: &Ledger,
    earlier: &Earlier<'_>,
    files: &[Incoming],
    indexes: Vec<usize>,
    unordered: &HashMap<usize, Question>,
) -> Vec<Decided> {
    if indexes.is_empty() {
        return Vec::new();
    }
    let singles = ledger.all().iter().filter(|old| old.is_loaded || old.export().is_none());
    let last = singles.map(|old| (old.path.as_str(), old)).collect();
    let by_path = files.iter().enumerate().map(|(at, file)| (file.path.as_str(), at)).collect();
    let judge = Judge { policy, slice, ledger, earlier, files, last, indexes: by_path };
    let mut groups: Vec<Vec<usize>> = Vec::new();
    let mut places = HashMap::<String, usize>::new();
    for at in indexes {
        let series = match &files[at].manifest {
            Some(listed) => listed.export.series.clone(),
            None => series_of(slice, &files[at].path),
        };
        let place = *places.entry(series).or_insert(groups.len());
        groups.resize(groups.len().max(place + 1), Vec::new());
        groups[place].push(at);
    }
    let exports = groups.into_iter().flat_map(|group| judge.split(group));
    let mut decided: Vec<Decided> = exports.map(|parts| judge.decide(parts)).collect();
    for export in decided.iter_mut().filter(|of| matches!(of.outcome, Outcome::Replace(_))) {
        if let Some(question) = export.files.iter().find_map(|at| unordered.get(at)) {
            export.outcome = Outcome::Held(question.clone());
        }
    }
    judge.keep_latest(&mut decided);
    for export in decided.iter_mut().filter(|of| matches!(of.outcome, Outcome::Replace(_))) {
        if let Some(question) = judge.revival(&export.files) {
            export.outcome = Outcome::Held(question);
        }
    }
    decided
}

/// Returns why a manifest's version must not replace its slice: it is outdated or half written.
fn unusable_version(part: &Incoming, slice: &[&Delivered]) -> Option<Outcome> {
    let listed = part.manifest.as_ref()?;
    let new = &listed.export;
    let exports = || slice.iter().copied().filter_map(|old| Some((old.export()?, old)));
    let current = exports().rfind(|(_, old)| !old.is_withdrawn);
    if current.is_some_and(|(export, _)| export.listing == new.listing) {
        return None;
    }
    let has_id = listed.manifest.as_ref().is_some_and(|manifest| manifest.has_id);
    let was_replaced =
        exports().any(|(export, old)| old.is_replaced && export.version == new.version);
    let is_later = |(export, _): &(&Export, &Delivered)| {
        export.version != new.version
            && (has_id && was_replaced || new.time != 0 && new.time < export.time)
    };
    if let Some((_, later)) = current.filter(is_later) {
        return Some(Outcome::Outdated(later.name.clone()));
    }
    let why = || Outcome::Incomplete("some of its files are newer than its manifest".into());
    listed.is_being_overwritten(current.map(|(export, _)| export)).then(why)
}

impl Judge<'_> {
    /// Returns the entry of a file that has been delivered with its current content.
    fn delivered(&self, at: usize) -> Option<&Delivered> {
        let file = &self.files[at];
        let name = &file.path[folder_of(&file.path).len()..];
        let old = *self.last.get(file.path.as_str()).or_else(|| self.last.get(name))?;
        let is_same = file.content.is_some() && old.file.content == file.content;
        (is_same && old.has_path(&file.path)).then_some(old)
    }

    /// Returns whether another file takes the name of an original, whose rows then need its copy.
    fn is_succeeded(&self, original: &Delivered, copy: &Incoming) -> bool {
        let is_successor =
            |file: &Incoming| original.has_path(&file.path) && file.content != copy.content;
        self.slice == Slice::File
            && !original.has_path(&copy.path)
            && self.files.iter().any(is_successor)
    }

    /// Returns the file that has already superseded an export, if a load names both again.
    fn successor<'s>(&self, parts: &[usize], slice: &[&'s Delivered]) -> Option<&'s Delivered> {
        let export_parts: HashSet<usize> = parts.iter().copied().collect();
        let last = *parts.iter().max()?;
        let was_replaced =
            parts.iter().all(|at| self.delivered(*at).is_some_and(|old| old.is_replaced));
        // An export that was skipped has no entry, but it was there when the other was loaded.
        let is_unknown = !matches!(self.slice, Slice::Column(_))
            && parts.iter().all(|at| self.delivered(*at).is_none());
        let modified = parts.iter().map(|at| self.files[*at].modified).max()?;
        slice.iter().copied().rfind(|old| {
            let is_unchanged =
                |at: &&usize| !export_parts.contains(*at) && self.delivered(**at).is_some();
            let named = self.indexes.get(old.path.as_str()).filter(is_unchanged);
            let was_skipped =
                |at: &usize| is_unknown && last < *at && (1..=old.arrived).contains(&modified);
            !old.is_withdrawn && named.is_some_and(|at| was_replaced || was_skipped(at))
        })
    }

    /// Divides the files of a series into its exports.
    fn split(&self, mut group: Vec<usize>) -> Vec<Vec<usize>> {
        let first = &self.files[group[0]];
        if first.manifest.is_some() || self.slice == Slice::Folder {
            return vec![group];
        }
        let mut exports = Vec::new();
        // Undated files with new names are the next export, unless they are named as parts. If a
        // file is rewritten in place, the unchanged ones still belong to its export.
        let is_new = |at: &usize| self.delivered(*at).is_none();
        let is_rewritten = |at: &usize| self.last.contains_key(self.files[*at].path.as_str());
        let is_next = export_date(self.slice, &first.path).is_none()
            && group.iter().any(is_new)
            && !group.iter().any(|at| is_new(at) && is_rewritten(at));
        if is_next && !self.policy.is_forced {
            let is_earlier = |at: &mut usize| {
                let file = &self.files[*at];
                !is_part(&file.path)
                    && self.delivered(*at).is_some_and(|old| file.modified <= old.arrived)
            };
            exports.extend(group.extract_if(.., is_earlier).map(|at| vec![at]));
        }
        let mut parts: Vec<(usize, Delivered)> = Vec::new();
        for at in group {
            let Incoming { path, survey, .. } = &self.files[at];
            let evidence = survey.compared();
            let follows = |(_, old): &(usize, Delivered)| {
                stem(path).download != stem(&old.path).download || is_version(path, &evidence, old)
            };
            if parts.iter().rev().take(COMPARED_PARTS).any(follows) {
                exports.push(parts.drain(..).map(|(at, _)| at).collect());
            }
            parts.push((at, self.files[at].entry(None)));
        }
        exports.push(parts.into_iter().map(|(at, _)| at).collect());
        exports
    }

    /// Describes files as the ledger does.
    fn export(&self, parts: &[usize]) -> Export {
        let mut files = Vec::from_iter(parts.iter().map(|at| &self.files[*at]));
        if let Some(listed) = &files[0].manifest {
            return listed.export.clone();
        }
        files.sort_by_cached_key(|file| natural_order(&file.path));
        let part = |file: &&Incoming| Part {
            name: file.path.clone(),
            size: file.size,
            modified: file.modified,
            mark: file.digest.filter(|_| file.mark == 0).unwrap_or(file.mark),
        };
        let modified = files.iter().map(|file| file.modified).max().unwrap_or_default();
        Export {
            series: series_of(self.slice, &files[0].path),
            version: hash_of(files.iter().filter_map(|file| file.digest)),
            listing: listing(&Vec::from_iter(files.iter().map(part))),
            time: modified,
            modified,
        }
    }

    /// Returns the deliveries to an export's slice. For a column, only its values tell.
    fn slice_of(&self, first: &Incoming, export: &Export) -> Vec<&Delivered> {
        let belongs = |old: &&Delivered| match (old.export(), self.slice) {
            (_, Slice::Table | Slice::Column(_)) => true,
            (Some(earlier), _) => share_series(&earlier.series, &export.series),
            (None, _) if first.manifest.is_some() => {
                let mut roots = first.path.match_indices('/').map(|(at, _)| &first.path[..=at]);
                covers(Slice::Manifest, &first.path, &old.path)
                    || roots.any(|root| {
                        old.is_in(root)
                            && covers(Slice::Manifest, &first.path, &format!("{root}{}", old.path))
                    })
            }
            (None, Slice::Folder) => old.is_in(folder_of(&first.path)),
            (None, _) => old.has_path(&first.path),
        };
        self.ledger.all().iter().filter(belongs).collect()
    }

    /// Returns the question about an export with a file that a user has replaced. Only a load can
    /// force it, because a full run does not name its files.
    fn revival(&self, parts: &[usize]) -> Option<Question> {
        let files = parts.iter().map(|at| &self.files[*at]);
        let mut checked = files.filter(|file| !self.policy.is_forced || file.changed != 0);
        checked.find_map(|file| self.ledger.revival(&file.path, None, self.policy.rule))
    }

    fn decide(&self, parts: Vec<usize>) -> Decided {
        let export = self.export(&parts);
        let slice = self.slice_of(&self.files[parts[0]], &export);
        let first = &self.files[parts[0]];
        let skip = match self.policy.is_forced && self.revival(&parts).is_none() {
            false => self.skip(&parts, &export, &slice),
            // A full run repeats whatever it lists, whereas `--reload` names its files.
            true if first.changed != 0 => unusable_version(first, &slice),
            true => None,
        };
        let outcome = skip.unwrap_or_else(|| match self.slice {
            Slice::Column(_) => Outcome::Replace(RecordSet::default()),
            _ => Outcome::Replace(records(slice)),
        });
        Decided { files: parts, export: Some(export), outcome }
    }

    /// Decides about a file that may be a backup: it has the bytes of a replaced export, and a name
    /// from outside that export's series.
    fn backup(&self, file: &Incoming, new: &Export, slice: &[&Delivered]) -> Option<Outcome> {
        // A file that is rewritten in place may return to an earlier state.
        let has_new_name =
            !file.path.is_empty() && slice.iter().all(|old| !old.has_path(&file.path));
        let is_whole = self.slice == Slice::Table && file.manifest.is_none();
        if !is_whole || !has_new_name {
            return None;
        }
        let stamp = Stamp::of(&file.path);
        let old = slice.iter().find(|old| {
            let is_equal = old.export().is_some_and(|export| export.version == new.version);
            is_equal
                && old.is_replaced
                && (is_stamped(&old.path) || is_named_after(&file.path, &old.path))
                && !share_pattern(&file.path, &old.path)
                && !stamp.is_apart_from(&Stamp::of(&old.path))
        })?;
        if !is_stamped(&file.path) || is_named_after(&file.path, &old.path) {
            return Some(Outcome::Copy(old.path.clone()));
        }
        // Its own number may or may not mark another delivery.
        let reason = format!("it may be a backup of {}, which a later export replaced", old.name);
        let question = Question::about_file(file.path.clone(), reason, Disposition::Replace);
        (!self.policy.is_arranged).then_some(Outcome::Held(question))
    }

    /// Returns why an export changes nothing.
    fn skip(&self, parts: &[usize], new: &Export, slice: &[&Delivered]) -> Option<Outcome> {
        let first = &self.files[parts[0]];
        let is_column = matches!(self.slice, Slice::Column(_));
        let exports = || slice.iter().copied().filter_map(|old| Some((old.export()?, old)));
        let in_effect = || slice.iter().filter(|old| !old.is_withdrawn && !old.records.is_empty());
        let current = exports().rfind(|(_, old)| !old.is_withdrawn);
        let is_same = |old: &Export| match first.manifest {
            Some(_) => old.listing == new.listing,
            None => old.version == new.version && (!is_column || old.series == new.series),
        };
        // A folder does not bring back an export that was replaced, undone or held.
        let stays_out = |export: &Export, old: &Delivered| {
            let is_watched = first.changed != 0 && !old.is_loaded;
            is_watched && export.listing == new.listing && export.version == new.version
        };
        let mut equal = exports().filter(|(export, old)| {
            is_column && !old.is_withdrawn && is_same(export) || stays_out(export, old)
        });
        // An equal export with a later name takes its place, or one between them would win.
        let is_next = |old: &Delivered| {
            let stamp = Stamp::of(&first.path);
            self.slice == Slice::Table
                && stamp.is_later(&Stamp::of(&old.path), &self.ledger.readings(&stamp))
        };
        let unchanged = current.filter(|(export, old)| is_same(export) && !is_next(old));
        if let Some((_, old)) = unchanged.or(equal.next()) {
            return Some(Outcome::Copy(old.path.clone()));
        }
        if let Some(outcome) = self.backup(first, new, slice) {
            return Some(outcome);
        }
        if self.slice == Slice::File
            && let Some(old) = self.ledger.corrected(&first.path, first.content)
        {
            return Some(Outcome::Copy(old.path.clone()));
        }
        let delivered: Option<Vec<&Delivered>> =
            parts.iter().map(|at| self.delivered(*at)).collect();
        if let Some(delivered) = delivered.filter(|_| first.manifest.is_none()) {
            let paths: HashSet<&str> = delivered.iter().map(|old| old.path.as_str()).collect();
            let is_whole = is_column || in_effect().all(|old| paths.contains(old.path.as_str()));
            if first.changed != 0 || is_whole && delivered.iter().all(|old| !old.is_withdrawn) {
                return Some(Outcome::Copy(first.path.clone()));
            }
        }
        // An export that returns to an earlier state is no copy of that state's backup.
        let returns = exports().any(|(export, old)| is_same(export) && is_next(old));
        let original = |at: &usize| {
            let file = &self.files[*at];
            let original = self.earlier.original(self.policy, file);
            let original = original.filter(|old| !returns || is_stamped(&old.path));
            original.filter(|old| old.path != file.path && !self.is_succeeded(old, file))
        };
        // The export was moved or copied as a whole.
        if parts.iter().all(|at| original(at).is_some()) && first.manifest.is_none() {
            return original(&parts[0]).map(|old| Outcome::Copy(old.path.clone()));
        }
        let is_loaded = first.changed == 0 && first.manifest.is_none();
        if let Some(later) = is_loaded.then(|| self.successor(parts, slice)).flatten() {
            return Some(Outcome::Outdated(later.name.clone()));
        }
        let is_omitted = |old: &&&Delivered| {
            let is_named = parts.iter().any(|at| old.has_path(&self.files[*at].path));
            old.is_loaded && !is_named && !self.earlier.is_gone(old)
        };
        let names_files = self.slice == Slice::Folder && first.changed == 0;
        if let Some(old) = in_effect().filter(|_| names_files).find(is_omitted) {
            let why = format!("it would replace the rows of {} too; name the folder", old.name);
            return Some(Outcome::Incomplete(why));
        }
        if first.manifest.is_some() {
            return unusable_version(first, slice);
        }
        let later = (self.slice == Slice::Table).then(|| self.ledger.later(&first.path))?;
        let is_dated = export_date(self.slice, &first.path).is_some();
        let is_export = |old: &&Delivered| {
            let is_ordered = export_date(self.slice, &old.path).is_some() == is_dated
                && (is_dated || Dated::of(&old.path).is_none());
            let is_part = parts.iter().any(|at| old.has_path(&self.files[*at].path));
            is_ordered && !is_part && !old.is_withdrawn && !old.records.is_empty()
        };
        later.into_iter().find(is_export).map(|old| Outcome::Outdated(old.name.clone()))
    }

    /// Skips the exports that another of the same call replaces entirely.
    fn keep_latest(&self, decided: &mut [Decided]) {
        if matches!(self.slice, Slice::Column(_)) {
            return;
        }
        let path = |export: &Decided| self.files[export.files[0]].path.as_str();
        let mut latest = HashMap::<String, usize>::new();
        for at in 0..decided.len() {
            let file = &self.files[decided[at].files[0]];
            if !matches!(decided[at].outcome, Outcome::Replace(_)) || file.manifest.is_some() {
                continue;
            }
            let is_whole = self.slice == Slice::Table;
            let slice = if is_whole { String::new() } else { series_of(self.slice, &file.path) };
            let Some(before) = latest.insert(slice.clone(), at) else { continue };
            let stamp = Stamp::of(&file.path);
            let is_late =
                Stamp::of(path(&decided[before])).is_later(&stamp, &self.ledger.readings(&stamp));
            let (loser, winner) = if is_late { (at, before) } else { (before, at) };
            decided[loser].outcome = Outcome::Outdated(path(&decided[winner]).to_owned());
            latest.insert(slice, winner);
        }
    }
}
