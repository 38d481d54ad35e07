//! Plans a load whose exports each replace a slice of the table.

use std::collections::{HashMap, HashSet};

use lakewright_actors::packs::infer::keys::Identity;
use lakewright_catalog::records::{Disposition, Export, RecordSet, Slice};
use lakewright_connector::delivery::exports::{
    by_slice, covers, hash_of, Candidate, Door, Standing,
};
use lakewright_connector::delivery::manifest::is_in_period;
use lakewright_connector::delivery::names::file_name;
use lakewright_connector::delivery::{content_id, Delivered};
use lakewright_proto::Error;

use super::corrections::corrected;
use super::ledger::{hash_path, may_share_path, Ledger};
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
fn path_of(input: &Input) -> String {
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
pub(super) fn earlier_records(to: &Destination, slice: &Sliced, inputs: &[Input]) -> RecordSet {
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

impl Job<'_> {
    /// Sets `to.slice`: the chosen or recorded one, or else that of the files' manifests.
    pub(super) fn choose_slice(self, group: &mut Group, to: &mut Destination) -> Result<(), Error> {
        let is_default = !self.options.append && !self.options.replace && to.chosen.is_none();
        if is_default && group.inputs.iter().all(|own| corrected(own).is_none()) {
            let is_listed =
                group.inputs.iter().any(|own| own.file.listed.is_some() || own.has_manifests);
            let found = (is_listed && to.disposition().is_none()).then_some(Slice::Manifest);
            let recorded = to.table.as_ref().and_then(|table| table.slice);
            to.slice = options::slice(self.options)?.or(recorded.or(found).map(Sliced::By));
        }
        let replaces = self.options.replace || to.disposition() == Some(Disposition::Replace);
        for input in group.inputs.iter_mut().filter(|_| to.slice.is_none() && !replaces) {
            input.has_manifests = false;
        }
        to.slice.as_ref().map_or(Ok(()), |slice| require_parts(to, slice, &group.inputs))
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
        Ledger::new(to, Identity::Appended).name(self.lake, &mut group.inputs).await?;
        let (mut records, mut parts) = (HashMap::<String, u64>::new(), Vec::new());
        let mut exports = Vec::<Candidate>::new();
        for (input, count) in group.inputs.iter().zip(&found.records) {
            let path = path_of(input);
            match &input.file.listed {
                _ if input.file.path.is_none() || records.contains_key(&path) => {}
                Some(own) if exports.iter().any(|of| of.name == own.export.name) => {}
                Some(own) => exports.push(own.export.clone()),
                None => parts.push(part(&input.file, &path)),
            }
            *records.entry(path).or_default() += count;
        }
        for mut own in by_slice(grouping(slice), "", parts) {
            own.export.version = hash_of(own.parts.iter().map(|part| part.mark));
            exports.push(own);
        }
        let (mut new, mut known) = (HashMap::new(), 0);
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
