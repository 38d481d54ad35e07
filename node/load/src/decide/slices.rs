//! Plans a load whose exports each replace a slice of the table.

use std::collections::{HashMap, HashSet};

use lakewright_actors::packs::infer::keys::Identity;
use lakewright_catalog::records::{Disposition, Export, ExportDate, RecordSet, Slice, Table};
use lakewright_connector::delivery::exports::{
    by_slice, covers, dates_of, hash_of, Candidate, Door, Standing, Surroundings,
};
use lakewright_connector::delivery::manifest::is_in_period;
use lakewright_connector::delivery::names::{file_name, is_repeated_download};
use lakewright_connector::delivery::{content_id, Delivered, Doubt};
use lakewright_proto::Error;

use super::corrections::corrected;
use super::ledger::{hash_path, may_share_path, name_inputs};
use super::{Examined, Job};
use crate::decode::groups::Group;
use crate::decode::input::Input;
use crate::destination::Destination;
use crate::find::exports::{folder_of, part};
use crate::options::Sliced;
use crate::{invalid, options};

/// Returns how files without a manifest form exports.
fn grouping(slice: &Sliced) -> Slice {
    match slice {
        Sliced::By(Slice::Manifest) => Slice::File,
        Sliced::By(slice) => *slice,
        // Only the values depend on which column it is.
        Sliced::ByName(_) => Slice::Column(0),
    }
}

/// Returns the path by which an input is a part of its export.
pub(crate) fn path_of(input: &Input) -> String {
    let origin = &input.file.origin;
    match &input.file.listed {
        Some(_) => origin.path.clone(),
        None if origin.real_path.is_empty() => input.name.clone(),
        None => origin.real_path.clone(),
    }
}

/// Returns whether an input's export replaces a file that was delivered before the table had a slice.
fn replaces(slice: Slice, input: &Input, old: &Delivered) -> bool {
    let path = path_of(input);
    // The ledger has only the hash of a loaded file's path.
    let was_in = |folder: &str| old.file.path == hash_path(&format!("{folder}{}", old.name));
    match (&input.file.listed, slice) {
        (Some(listed), _) if old.is_loaded => {
            covers(Slice::Manifest, file_name(&path), &old.name)
                && listed.folders.iter().any(|own| was_in(own))
        }
        (Some(_), _) => {
            let mut roots = path.match_indices('/').map(|(at, _)| &path[..=at]);
            let is_below = |root| covers(Slice::Manifest, &path, &format!("{root}{}", old.name));
            is_in_period(&old.name) && roots.any(is_below)
        }
        (None, Slice::Folder) => was_in(folder_of(&input.file)),
        (None, Slice::File) => {
            file_name(&path) == file_name(&old.name) && may_share_path(input, old)
        }
        _ => false,
    }
}

/// Returns the records that the inputs are known to replace before they are read.
pub(crate) fn earlier_records(to: &Destination, slice: &Sliced, inputs: &[Input]) -> RecordSet {
    let (slice, mut records, mut seen) = (grouping(slice), RecordSet::default(), HashSet::new());
    for input in inputs.iter().filter(|_| !matches!(slice, Slice::Column(_))) {
        let Some(export) = input.export.as_ref().filter(|own| seen.insert(&own.series)) else {
            continue;
        };
        let versions = to.ledger.exports(&export.series).into_iter().map(|(_, old)| old);
        let files = to.ledger.files().iter();
        let others = files.filter(|old| old.file.export.is_none() && replaces(slice, input, old));
        records = versions.chain(others).fold(records, |all, old| all.with(&old.records));
    }
    records
}

/// Returns a doubt if the user has named some files of a folder, but others have rows too.
fn omitted_part(to: &Destination, own: &Candidate, inputs: &[Input]) -> Option<String> {
    let first = inputs.iter().find(|input| path_of(input) == own.name)?;
    if first.file.origin.is_listed || own.manifest.is_some() {
        return None;
    }
    let names: HashSet<&str> = own.parts.iter().map(|part| file_name(&part.name)).collect();
    let is_replaced = |old: &&Delivered| match &old.file.export {
        Some(export) => export.series == own.export.series,
        None => replaces(Slice::Folder, first, old),
    };
    let mut earlier = to.ledger.files().iter().filter(is_replaced);
    let omitted = &earlier.find(|old| !names.contains(file_name(&old.name)))?.name;
    Some(format!(
        "it would replace the rows of {omitted}, but both may be parts of one export; name their \
         folder instead"
    ))
}

/// Groups inputs into exports.
pub(crate) fn exports_of<'a>(
    slice: &Sliced,
    inputs: impl Iterator<Item = &'a Input>,
) -> Vec<Candidate> {
    let (mut exports, mut parts, mut seen) = (Vec::<Candidate>::new(), Vec::new(), HashSet::new());
    for input in inputs.filter(|input| input.file.path.is_some()) {
        let path = path_of(input);
        match &input.file.listed {
            Some(own) if seen.insert(own.export.name.clone()) => exports.push(own.export.clone()),
            None if seen.insert(path.clone()) => parts.push(part(&input.file, &path)),
            _ => {}
        }
    }
    for mut own in by_slice(grouping(slice), "", parts) {
        own.export.version = hash_of(own.parts.iter().map(|part| part.mark));
        exports.push(own);
    }
    exports
}

/// Fails if the inputs lack what a slice needs.
fn require_parts(to: &Destination, slice: &Sliced, inputs: &[Input]) -> Result<(), Error> {
    let has_manifest = inputs.iter().any(|own| own.file.listed.is_some() || own.has_manifests);
    let lacks = |own: &Input| match slice {
        Sliced::By(Slice::Manifest) => (!has_manifest).then_some("a manifest that lists it"),
        _ if own.file.path.is_none() => Some("a local path; a connector can read the URL"),
        Sliced::By(Slice::Folder) => folder_of(&own.file).is_empty().then_some("a folder"),
        Sliced::By(Slice::File) => own.file.origin.path.is_empty().then_some("a name"),
        _ => None,
    };
    match inputs.iter().find_map(|own| Some((own.shown(), lacks(own)?))) {
        Some((file, what)) => Err(invalid(format!(
            "the slice of {} requires {file} to have {what}; pass --append to add its records \
             regardless",
            to.name
        ))),
        None => Ok(()),
    }
}

/// Returns the paths of the inputs that no manifest lists.
fn unlisted_paths(inputs: &[Input]) -> Vec<String> {
    let files = inputs.iter().filter(|own| own.file.listed.is_none() && own.file.path.is_some());
    files.map(path_of).collect()
}

/// Returns the dates of the last file. Those of partition folders count if all files have them.
fn dates_of_last(paths: &[String]) -> Vec<ExportDate> {
    let Some(last) = paths.last() else { return Vec::new() };
    let (dates, all) = (dates_of(last, false), dates_of(last, true));
    match dates.is_empty() && paths.iter().all(|path| dates_of(path, true) == all) {
        true => all,
        false => dates,
    }
}

/// Fails unless the paths are those of one full export, and of the latest.
fn require_latest(to: &Destination, paths: &[String], dates: &[ExportDate]) -> Result<(), Error> {
    let Some((last, others)) = paths.split_last() else { return Ok(()) };
    let (table, own) = (&to.name, dates_of(last, false));
    let is_version = |path: &&String| {
        dates_of(path, false) != own || is_repeated_download(path) || is_repeated_download(last)
    };
    if let Some(other) = others.iter().filter(|path| *path != last).find(is_version) {
        return Err(invalid(format!(
            "nothing was loaded, because {other} and {last} may each be a full export of {table}; \
             load only the last, or pass --reload if they are parts of one"
        )));
    }
    to.ledger.later_export(file_name(last), dates).map_or(Ok(()), |later| {
        let doubt = Doubt::Outdated(later);
        Err(invalid(format!(
            "nothing was loaded, because {last} {doubt}; pass --reload to load it"
        )))
    })
}

impl Job<'_> {
    /// Fails if the table would lose its slice after a folder has delivered exports. The folder's
    /// position does not have their files, so it would read all of them again.
    pub(crate) fn require_slice_kept(self, to: &Destination) -> Result<(), Error> {
        let is_left = to.chosen.is_some() && self.options.slice.is_empty() && !self.options.reload;
        let Some(table) = to.table.as_ref().filter(|table| is_left && table.slice.is_some()) else {
            return Ok(());
        };
        let watched = self.lake.services.catalog.view().deliveries_to(table)?;
        if watched.iter().any(|old| old.file.export.is_some()) {
            return Err(invalid(format!(
                "without its slice, {} would get the files of its watched folder again; move them \
                 out of the folder, then pass --reload",
                to.name
            )));
        }
        Ok(())
    }

    /// Sets `to.slice`: the chosen or recorded one, or else that of the files' manifests.
    pub(super) fn choose_slice(self, group: &mut Group, to: &mut Destination) -> Result<(), Error> {
        let is_default = !self.options.append && !self.options.replace && to.chosen.is_none();
        if is_default && group.inputs.iter().all(|own| corrected(own).is_none()) {
            let is_listed =
                group.inputs.iter().any(|own| own.file.listed.is_some() || own.has_manifests);
            let found = (is_listed && to.disposition().is_none()).then_some(Slice::Manifest);
            let recorded = to.table.as_ref().and_then(Table::partial_slice);
            to.slice = options::slice(self.options)?.or(recorded.or(found).map(Sliced::By));
        }
        self.require_slice_kept(to)?;
        let is_whole = to.table.as_ref().is_some_and(|table| table.slice == Some(Slice::Table));
        let is_chosen = self.options.slice == "table";
        to.is_checked_export =
            (is_default && is_whole && to.slice.is_none() || is_chosen) && !self.options.reload;
        let replaces = self.options.replace || to.disposition() == Some(Disposition::Replace);
        for input in group.inputs.iter_mut().filter(|_| to.slice.is_none() && !replaces) {
            input.has_manifests = false;
        }
        to.slice.as_ref().map_or(Ok(()), |slice| require_parts(to, slice, &group.inputs))
    }

    /// Checks the dates of a full export, and records those of any load, which one may follow.
    pub(super) fn check_dates(self, group: &mut Group, to: &Destination) -> Result<(), Error> {
        let paths = unlisted_paths(&group.inputs);
        let dates = dates_of_last(&paths);
        if to.is_checked_export {
            require_latest(to, &paths, &dates)?;
        }
        let last = group.inputs.iter_mut().filter(|own| Some(&path_of(own)) == paths.last());
        last.for_each(|own| own.dates.clone_from(&dates));
        Ok(())
    }

    /// Names the inputs and assigns them to exports. Returns those of the new exports, and the
    /// number of records in the others.
    pub(super) async fn select_exports(
        self,
        group: &mut Group,
        to: &Destination,
        slice: &Sliced,
        found: &mut Examined,
    ) -> Result<(Vec<Input>, u64), Error> {
        // The versions of a file must not share the keys of their rows.
        name_inputs(self.lake, to, Identity::Appended, &mut group.inputs).await?;
        let mut records = HashMap::<String, u64>::new();
        for (input, count) in group.inputs.iter().zip(&found.records) {
            *records.entry(path_of(input)).or_default() += count;
        }
        let exports = exports_of(slice, group.inputs.iter());
        let (mut new, mut known, around) = (HashMap::new(), 0, Surroundings::new(&exports, None));
        for own in &exports {
            let (name, door) = (&own.name, Door { is_load: true, repeats_before: 0 });
            let versions = to.ledger.exports(&own.export.series);
            let paths: HashSet<&str> =
                versions.iter().map(|(old, _)| old.series.as_str()).collect();
            if paths.iter().filter(|path| **path != own.export.series).count() > 1
                && !name.contains('/')
            {
                return Err(invalid(format!(
                    "{} has several files named {name}; load it by its path",
                    to.name
                )));
            }
            let notice = match own.standing(grouping(slice), &to.ledger, door) {
                Standing::Incomplete(why) if !self.options.reload => {
                    format!("warning: skipped the export of {name}: {why}; if it is complete, pass --reload")
                }
                Standing::Outdated if !self.options.reload => format!(
                    "skipped the export of {name}: the table has a later version; pass --reload to load it"
                ),
                Standing::Known if !self.options.reload => {
                    known += 1;
                    continue;
                }
                _ => {
                    let count = own.parts.iter().filter_map(|part| records.get(&part.name)).sum();
                    if let Some(why) = own.count_fault(count).filter(|_| !self.options.reload) {
                        return Err(invalid(format!("nothing was loaded from the export of {name}: {why}")));
                    }
                    let doubt = own.doubt(grouping(slice), &to.ledger, &around).or_else(|| {
                        let is_folder = grouping(slice) == Slice::Folder;
                        is_folder.then(|| omitted_part(to, own, &group.inputs))?
                    });
                    if let Some(why) = doubt.filter(|_| !self.options.reload) {
                        return Err(invalid(format!(
                            "nothing was loaded from the export of {name}: {why}; to load it regardless, pass --reload"
                        )));
                    }
                    new.extend(own.parts.iter().map(|part| (part.name.as_str(), &own.export)));
                    continue;
                }
            };
            found.notices.push(notice);
        }
        found.notices.extend((known > 0).then(|| {
            format!("skipped the exports that are already loaded ({known}); pass --reload to load them again")
        }));
        let (mut inputs, mut skipped) = (Vec::new(), 0);
        for (input, count) in group.inputs.iter().zip(&found.records) {
            let export = new.get(path_of(input).as_str()).map(|own| Export::clone(own));
            if export.is_none() && input.file.path.is_some() {
                skipped += count;
                continue;
            }
            let content = content_id(input.file.hash, &input.file.origin.partitions);
            inputs.push(Input {
                content: export.as_ref().map(|_| content),
                export,
                ..input.clone()
            });
        }
        Ok((inputs, skipped))
    }
}
