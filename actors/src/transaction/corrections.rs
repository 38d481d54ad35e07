//! Corrections: loads of one record that withdraw the record that they correct.
//!
//! Without a key, nothing identifies that record in another version of its file. A correction is
//! therefore in effect only while its version is the latest, and the next one withdraws it.

use std::collections::HashMap;

use lakewright_catalog::View;
use lakewright_catalog::records::{
    LoadedFile, Operation, OperationKind, OperationState, RecordSet, Revision, Table,
};
use lakewright_proto::{Error, RecordAddress, boxed};

use super::{conflict, revision};
use crate::reprocess::selection::{file_of, texts};
use crate::services::Services;

/// Starts the path of a correction's file in the log. The original's position follows, if any.
const MARK: &str = "corrects:";

/// Returns the position that an operation corrects, such as `a.csv#7`. It is `LOCATION#` in a table
/// with one row per record, and empty for a record with a key.
pub(super) fn corrected_by(operation: &Operation) -> Option<&str> {
    operation.files.first()?.path.strip_prefix(MARK)
}

/// Returns whether a loaded file is a correction.
pub(super) fn is_correction(file: &LoadedFile) -> bool {
    file.path.starts_with(MARK)
}

fn log(view: &View<'_>, table: &Table) -> Result<Vec<Operation>, Error> {
    Ok(view.operations(table.id).collect::<Result<_, _>>()?)
}

/// Returns the records of some files together with their corrections.
pub(super) fn with_corrections(log: &[Operation], files: &RecordSet) -> RecordSet {
    let is_part =
        |of: &&Operation| corrected_by(of).is_some() && of.boundary.without(files) != of.boundary;
    log.iter().filter(is_part).fold(files.clone(), |all, of| all.with(&of.records))
}

/// A corrected record.
struct Original<'a> {
    address: RecordAddress,
    position: &'a str,
    load: &'a Operation,
}

impl Original<'_> {
    /// Returns whether a record of the same file may be another delivery of this one.
    fn is_repeated_by(&self, address: RecordAddress, position: &str) -> bool {
        // Only a load that rewrites its files supersedes their earlier records.
        let is_kept = !self.load.rewrites_files && position == self.position.trim_end_matches('#');
        !self.load.records.contains(address) && (address > self.address || is_kept)
    }
}

/// Returns an original whose file is loaded again among `records`.
async fn reloaded(
    services: &Services,
    originals: &[Original<'_>],
    records: &RecordSet,
) -> Result<Option<RecordAddress>, Error> {
    let mut by_file = HashMap::<&str, Vec<&Original<'_>>>::new();
    for original in originals {
        if let Some(file) = file_of(original.position) {
            by_file.entry(file).or_default().push(original);
        }
    }
    let mut original_address = None;
    for (column, is_location) in [("_source_key", false), ("_location", true)] {
        if by_file.values().flatten().all(|of| of.position.ends_with('#') != is_location) {
            continue;
        }
        let visit = |address: RecordAddress, position: &str| {
            let file = if is_location { Some(position) } else { file_of(position) };
            for original in file.and_then(|file| by_file.get(file)).into_iter().flatten() {
                if original.is_repeated_by(address, position) {
                    original_address = Some(original.address);
                }
            }
        };
        Box::pin(texts(services, records, column, visit)).await?;
    }
    Ok(original_address)
}

/// The earlier records that a load withdraws when it commits.
#[derive(Clone, Default)]
pub struct Displaced {
    /// Their addresses.
    pub records: RecordSet,
    /// Whether they are those of a file that the user has named.
    pub is_named_file: bool,
    /// The position of the record, if the load is a correction.
    corrects: Option<String>,
}

impl Displaced {
    /// Returns the original of a correction. Fails if it could still count twice.
    #[boxed]
    pub async fn by_correction(
        services: &Services,
        table: &Table,
        address: RecordAddress,
        is_keyed: bool,
    ) -> Result<Self, Error> {
        let refusal = |why: &str| conflict(format!("cannot correct record {address}: {why}"));
        let (operations, in_effect) = {
            let view = services.catalog.view();
            (log(&view, table)?, view.all_records(table)?.without(&view.withdrawn_from(table)?))
        };
        let load = operations
            .iter()
            .find(|of| of.kind != OperationKind::Run && of.records.contains(address))
            .ok_or_else(|| refusal(&format!("no load in the log of {} has it", table.name)))?;
        if !in_effect.contains(address) {
            return Err(refusal("it was already corrected, replaced or undone"));
        }
        if corrected_by(load).is_some() {
            return Err(refusal("it is itself a correction; undo it and correct the original"));
        }
        if address.offset < services.catalog.view().first_retained(address.shard)? {
            return Err(refusal("it has expired from Bronze; load the corrected file instead"));
        }
        let mut records = RecordSet::default();
        let mut position = String::new();
        records.insert(address.shard, &(address.offset..address.offset + 1).into());
        let read = |_: RecordAddress, text: &str| text.clone_into(&mut position);
        Box::pin(texts(services, &records, "_source_key", read)).await?;
        if position.is_empty() && !is_keyed {
            let read = |_: RecordAddress, location: &str| position = format!("{location}#");
            Box::pin(texts(services, &records, "_location", read)).await?;
        }
        let original = [Original { address, position: &position, load }];
        if reloaded(services, &original, &in_effect).await?.is_some() {
            return Err(refusal(
                "its file was loaded more than once and has no key; correct the record of the \
                 latest load, or undo the other load",
            ));
        }
        Ok(Self { records, corrects: Some(position), ..Self::default() })
    }

    /// Returns the corrections in effect whose positions are in the files that are loaded again.
    pub fn by_files(
        view: &View<'_>,
        table: &Table,
        is_loaded: impl Fn(&str) -> bool,
    ) -> Result<Self, Error> {
        let mut records = RecordSet::default();
        for operation in log(view, table)? {
            if corrected_by(&operation).and_then(file_of).is_some_and(&is_loaded) {
                records = records.with(&operation.records);
            }
        }
        Ok(Self { records: records.without(&view.withdrawn_from(table)?), ..Self::default() })
    }

    /// Adds the records of files that the load has new versions of.
    pub fn add_versions(
        &mut self,
        view: &View<'_>,
        table: &Table,
        files: &RecordSet,
    ) -> Result<(), Error> {
        let all = with_corrections(&log(view, table)?, files).with(&self.records);
        self.records = all.without(&view.withdrawn_from(table)?);
        Ok(())
    }

    /// Records in the log entry of a correction's file what it corrects.
    pub(super) fn mark(&self, files: &mut [LoadedFile]) {
        if let Some((file, position)) = files.first_mut().zip(self.corrects.as_ref()) {
            file.path = format!("{MARK}{position}");
        }
    }
}

/// Fails if a correction depends on an operation that is to be undone, or if the original of one
/// that is to be redone is withdrawn.
pub(super) fn check_order(
    view: &View<'_>,
    table: &Table,
    operation: &Operation,
) -> Result<(), Error> {
    let Operation { summary, records, boundary, .. } = operation;
    if operation.state != OperationState::Committed {
        let is_lost = corrected_by(operation).is_some()
            && boundary.without(&view.withdrawn_from(table)?).is_empty();
        let why = "the record that it corrects was since corrected again, replaced or undone";
        return if is_lost {
            Err(conflict(format!("cannot redo {summary}: {why}")))
        } else {
            Ok(())
        };
    }
    for later in log(view, table)? {
        let is_load = (later.kind, later.state) == (OperationKind::Load, OperationState::Committed);
        if is_load && records.without(&later.replaced) != *records {
            let verb = if corrected_by(&later).is_some() { "corrected" } else { "replaced" };
            return Err(conflict(format!(
                "{} has {verb} a record of {summary}; undo that first",
                later.summary
            )));
        }
    }
    Ok(())
}

/// Fails if a revision would leave a correction beside a later version of its file.
pub(super) async fn check_versions(
    services: &Services,
    table: &Table,
    planned: &Revision,
) -> Result<(), Error> {
    if planned.release.is_empty() {
        return Ok(());
    }
    let (operations, in_effect) = {
        let view = services.catalog.view();
        let withdrawn = revision::withdrawn_after(&view, table, planned)?;
        (log(&view, table)?, view.all_records(table)?.without(&withdrawn))
    };
    let mut originals = Vec::new();
    for correction in operations.iter().filter(|of| of.records.without(&in_effect).is_empty()) {
        let Some(position) = corrected_by(correction) else { continue };
        for (shard, offsets) in correction.boundary.shards() {
            let Some(range) = offsets.ranges().next() else { continue };
            let address = RecordAddress { shard: *shard, offset: range.start };
            if let Some(load) = operations.iter().find(|of| of.records.contains(address)) {
                originals.push(Original { address, position, load });
            }
        }
    }
    match reloaded(services, &originals, &in_effect).await? {
        None => Ok(()),
        Some(address) => Err(conflict(format!(
            "record {address} could count twice, as its correction and in another version of its \
             file; first undo whichever of them is in effect"
        ))),
    }
}
