//! Passes the files of a load to [`decide`], and applies its outcomes to the inputs.

use std::collections::HashMap;
use std::io::Read as _;
use std::path::Path;
use std::sync::Arc;

use lakewright_actors::packs::infer::keys::Identity;
use lakewright_actors::packs::infer::stored::{Stored, extend_pack, new_pack};
use lakewright_actors::pipeline::Pipeline;
use lakewright_actors::supervision::shard::intake;
use lakewright_catalog::records::{RecordSet, Rule, Slice};
use lakewright_connector::RawBatch;
use lakewright_connector::delivery::{
    Choice, Delivered, Incoming, Ledger, Outcome, Policy, Survey, content_id, decide,
};
use lakewright_proto::{Advise as _, Error, Message, Step};
use xxhash_rust::xxh3::Xxh3;

use super::archives::Members;
use super::entries::{digest, name_inputs, source};
use super::{Examined, Job};
use crate::decode::groups::Group;
use crate::decode::input::{Input, full_path};
use crate::destination::{Destination, stream};
use crate::find::read_error;
use crate::invalid;
use crate::upload::size;

/// The maximum number of copies that a notice names.
const MAX_NAMED: usize = 5;
/// Bytes per read of a file's beginning.
const READ_BYTES: usize = 1 << 20;

/// What the files of a group do.
#[derive(Default)]
pub(super) struct Selection {
    /// The inputs to read.
    pub inputs: Vec<Input>,
    /// The number of records in the others.
    pub skipped: u64,
    /// The records that they are known to replace.
    pub replaced: RecordSet,
    /// The records of replaced files that they load again.
    pub revived: RecordSet,
    /// The question that has to be answered first.
    pub question: Option<Choice>,
}

/// Describes an uploaded file, apart from its records.
pub(crate) fn incoming(input: &Input, has_manifests: bool) -> Incoming {
    let file = &input.file;
    let listed = file.listed.as_ref().filter(|_| has_manifests);
    Incoming {
        path: source(input).to_owned(),
        size: file.path.as_deref().map_or(0, size),
        modified: file.origin.modified_us,
        digest: Some(file.hash),
        content: Some(content_id(file.hash, &file.origin.partitions)),
        manifest: listed.map(Arc::clone),
        ..Incoming::default()
    }
}

/// Returns the indexes of the inputs of each file. An archive has one for each member.
fn by_file(inputs: &[Input]) -> Vec<Vec<usize>> {
    let mut files: Vec<Vec<usize>> = Vec::new();
    let mut places = HashMap::new();
    for (at, input) in inputs.iter().enumerate() {
        let place = *places.entry(&input.file.path).or_insert(files.len());
        files.resize(files.len().max(place + 1), Vec::new());
        files[place].push(at);
    }
    files
}

fn hash_beginning(path: &Path, bytes: u64) -> std::io::Result<u64> {
    let mut beginning = std::fs::File::open(path)?.take(bytes);
    let mut hasher = Xxh3::new();
    let mut buffer = vec![0; READ_BYTES];
    loop {
        match beginning.read(&mut buffer)? {
            0 => return Ok(hasher.digest()),
            count => hasher.update(&buffer[..count]),
        }
    }
}

/// Returns whether an input's file starts with all bytes of an earlier one.
fn starts_with(input: &Input, old: &Delivered) -> Result<bool, Error> {
    let Some(path) = &input.file.path else { return Ok(false) };
    let hash = hash_beginning(path, old.file.size).map_err(read_error(path))?;
    Ok(old.file.content == Some(content_id(hash, &input.file.origin.partitions)))
}

/// Returns the earlier version of a file that has only grown.
fn beginning<'a>(ledger: &'a Ledger, input: &Input) -> Result<Option<&'a Delivered>, Error> {
    let Some(path) = &input.file.path else { return Ok(None) };
    let Some(old) = ledger.beginning(source(input), size(path)) else { return Ok(None) };
    Ok(starts_with(input, old)?.then_some(old))
}

/// Returns the records of the replaced files that an input's file is a copy or a longer version of.
fn revived_by(ledger: &Ledger, input: &Input, file: &Incoming) -> Result<RecordSet, Error> {
    let mut records = RecordSet::default();
    for old in ledger.all().iter().filter(|old| old.has_substitute) {
        let is_copy = file.content.is_some() && old.file.content == file.content;
        if is_copy || old.has_path(&file.path) && starts_with(input, old)? {
            records = records.with(&old.records);
        }
    }
    Ok(records)
}

/// Returns the deliveries in effect that had a file's path and bytes.
fn readings<'a>(ledger: &'a Ledger, file: &'a Incoming) -> impl Iterator<Item = &'a Delivered> {
    let is_same = |old: &&Delivered| file.content.is_some() && old.file.content == file.content;
    ledger.files().filter(is_same).filter(|old| old.has_path(&file.path))
}

fn describe_copies(mut names: Vec<&str>) -> Option<Message> {
    let more = match names.split_off(names.len().min(MAX_NAMED)).len() {
        0 => String::new(),
        count => format!(" and {count} more files"),
    };
    (!names.is_empty()).then(|| {
        format!("skipped {}{more}: the same content is already loaded", names.join(", "))
            .advise("; pass {} to load it again", [Step::Reload])
    })
}

/// Returns the table that could read the files, before any value is rejected.
pub(super) fn provisional(to: &Destination, examined: &Examined) -> Result<Stored, Error> {
    let Some(mut stored) = to.stored.clone() else {
        return Stored::new(new_pack(&examined.table, examined.identity), &to.name, None);
    };
    // Planning reports why the files do not fit.
    if let Ok(Some(files)) =
        extend_pack(&examined.table, stored.files.clone(), true).map(|m| m.files)
    {
        stored.update(files)?;
    }
    Ok(stored)
}

impl Job<'_> {
    /// Returns how the table takes the files of this load.
    pub(super) fn policy(self, to: &Destination, table: &Stored, identity: Identity) -> Policy {
        let options = self.options;
        let mut policy = intake::policy(to.table.as_ref(), &table.entity, identity.is_keyed());
        let implied = if identity.is_keyed() { Rule::Merge } else { Rule::Append };
        let is_stated = options.append || options.replace || !options.key.is_empty();
        policy.is_confirmed = is_stated
            || to.replaced_file.is_some()
            || to.records_rule
            || to.slice().is_some()
            || identity == Identity::Declared
            || policy.is_confirmed && policy.rule == implied;
        policy.rule = to.slice().map_or(implied, Rule::Replace);
        policy.is_forced = options.reload;
        policy.is_arranged = options.keep_order || to.replaced_file.is_some();
        policy
    }

    /// Returns whether the user wants a loaded file read in another way.
    fn rereads(self, ledger: &Ledger, input: &Input, file: &Incoming) -> bool {
        let options = self.options;
        let has_option =
            options.no_quotes || !options.header.is_empty() || !options.encoding.is_empty();
        let last = readings(ledger, file).last().filter(|_| has_option);
        last.is_some_and(|old| old.is_loaded && old.file.digest != digest(input))
    }

    /// Returns the name under which a file that has grown keeps the keys of its rows. A rejected
    /// record must be withdrawn instead, because it would have two dead letters.
    fn continued_name(self, to: &Destination, old: &Delivered) -> Result<Option<String>, Error> {
        let view = self.lake.services.catalog.view();
        let run = old.ids.map(|(_, run)| view.surviving_run(self.lake.tenant, run)).transpose()?;
        if run.flatten().is_some_and(|run| run.counts.rejected > 0) {
            return Ok(None);
        }
        // The ledger has the name percent-encoded.
        let is_listed = |name: &&String| {
            object_store::path::Path::from(name.as_str()).as_ref() == old.file.name
        };
        let mut names = to.loads.iter().flat_map(|load| &load.files).map(|file| &file.name);
        Ok(names.find(is_listed).cloned())
    }

    /// Adds an input's records to a survey, as a watched folder does.
    pub(super) async fn survey(
        self,
        pipeline: &Pipeline,
        policy: &Policy,
        input: &Input,
        survey: &mut Survey,
    ) -> Result<(), Error> {
        let begun = std::time::Instant::now();
        let take = |batch: RawBatch| {
            intake::examine(pipeline, policy, &batch, survey)?;
            Ok(!survey.is_full())
        };
        input.read(take).await?;
        self.client.charge(begun)
    }

    /// Decides what each file of a group does.
    pub(super) async fn select(
        self,
        group: &mut Group,
        to: &Destination,
        examined: &mut Examined,
    ) -> Result<Selection, Error> {
        if group.inputs[0].file.path.is_none() {
            self.place_objects(to, &mut group.inputs[0], examined)?;
            return Ok(Selection { inputs: group.inputs.clone(), ..Selection::default() });
        }
        name_inputs(&mut group.inputs)?;
        let table = provisional(to, examined)?;
        let mut policy = self.policy(to, &table, examined.identity);
        let is_listed = group.inputs.iter().any(|input| input.file.listed.is_some());
        let mut ledger = Arc::clone(&to.ledger);
        if self.options.replace && (is_listed || to.slice() != Some(Slice::Table)) {
            // The user or the manifests have said which files the table consists of.
            policy.rule = if policy.is_keyed { Rule::Merge } else { Rule::Append };
            ledger = Arc::default();
        }
        let pipeline = to.pipeline(self.lake, &table, stream(&table.entity, group.sheet()), 1)?;
        let mut members = by_file(&group.inputs);
        let mut selection = Selection::default();
        let is_compared = !policy.is_forced && policy.needs_survey(group.inputs.len());
        for indexes in members.iter_mut().filter(|indexes| is_compared && indexes.len() > 1) {
            let inputs: Vec<_> =
                indexes.iter().map(|at| (&group.inputs[*at], examined.records[*at])).collect();
            let Members { outdated, question } =
                Box::pin(self.compare_members(policy, &pipeline, &inputs)).await?;
            if question.is_some() {
                return Ok(Selection { question, ..selection });
            }
            let outdated: Vec<usize> = outdated.into_iter().map(|place| indexes[place]).collect();
            for at in &outdated {
                let name = full_path(&group.inputs[*at]);
                examined
                    .notices
                    .push(format!("skipped {}: its archive has a later export", name.display()));
                selection.skipped += examined.records[*at];
            }
            indexes.retain(|at| !outdated.contains(at));
        }
        let mut files = Vec::new();
        let mut beginnings = Vec::new();
        for indexes in &members {
            let input = &group.inputs[indexes[0]];
            let earlier = beginning(&ledger, input)?;
            beginnings.push(earlier);
            let mut file = Incoming {
                records: indexes.iter().map(|at| examined.records[*at]).sum(),
                extends: earlier.map(|old| old.file.name.clone()),
                ..incoming(input, policy.rule == Rule::Replace(Slice::Manifest))
            };
            // With `--append`, only a file's own earlier load makes it a copy.
            if self.options.append && readings(&ledger, &file).all(|old| old.path != file.path) {
                file.content = None;
            }
            files.push(file);
        }
        let mut firsts = members.iter().map(|indexes| &group.inputs[indexes[0]]).zip(&files);
        policy.is_forced |= firsts
            .all(|(input, file)| input.corrected().is_some() || self.rereads(&ledger, input, file));
        // A replaced file can take its place back.
        let is_corrected = |file: &Incoming| ledger.corrected(&file.path, file.content).is_some();
        let is_substituted = |file: &Incoming| ledger.is_substituted(&file.path);
        policy.is_forced |= to.replaced_file.is_some()
            && files.iter().all(|file| is_corrected(file) || is_substituted(file));
        policy.is_forced |= self.options.append && files.iter().all(is_substituted);
        // Later files are compared with a replacement, which confirms no rule.
        if policy.needs_survey(files.len()) || to.replaced_file.is_some() {
            for (file, indexes) in files.iter_mut().zip(&members) {
                for at in indexes {
                    let input = &group.inputs[*at];
                    Box::pin(self.survey(&pipeline, &policy, input, &mut file.survey)).await?;
                }
            }
        }
        let plan = decide(&policy, &ledger, &files, &|old: &Delivered| self.listing.lacks(old));
        let is_held = plan.deliveries.iter().any(|of| matches!(of.outcome, Outcome::Held(_)));
        selection.question = plan.question.filter(|_| is_held);
        let mut copies = Vec::new();
        let mut applied = HashMap::new();
        for decided in &plan.deliveries {
            let first = &files[decided.files[0]];
            let shown = group.inputs[members[decided.files[0]][0]].shown();
            let records = decided.files.iter().map(|at| files[*at].records).sum();
            match &decided.outcome {
                Outcome::Copy(_) if is_corrected(first) => {
                    let notice = format!("skipped {shown}: another file has replaced it")
                        .advise("; pass {} to load it again", [Step::Reload]);
                    examined.notices.push(self.client.text(notice));
                }
                Outcome::Copy(_) => copies.push(shown),
                Outcome::Outdated(later) => {
                    let notice = format!("skipped {shown}: {later} is a later export")
                        .advise("; to load it, pass it alone with {}", [Step::Reload]);
                    examined.notices.push(self.client.text(notice));
                }
                Outcome::Incomplete(why) => {
                    let notice = format!("skipped the export of {shown}: {why}")
                        .advise("; if it is complete, pass {}", [Step::Reload]);
                    examined.notices.push(self.client.warning(notice));
                }
                Outcome::Held(asked) if !asked.is_about_rule() => {
                    let error = invalid(format!("cannot load {shown}, because {}", asked.reason));
                    return Err(error.advise("; leave it out, or pass {}", [Step::Reload]));
                }
                Outcome::Held(_) => {}
                Outcome::Append | Outcome::Merge(_) | Outcome::Replace(_) => {
                    let fault = first.manifest.as_ref().and_then(|of| of.count_fault(records));
                    if let Some(why) = fault.filter(|_| !policy.is_forced) {
                        return Err(invalid(format!(
                            "nothing was loaded from the export of {shown}: {why}"
                        )));
                    }
                    applied.extend(decided.files.iter().map(|at| (*at, decided)));
                }
            }
        }
        // A skipped file may be a copy of the replaced one, whose records are withdrawn.
        if to.replaced_file.is_some() && !applied.is_empty() && applied.len() < files.len() {
            let error = invalid(
                "nothing was replaced, because some of the new files are already loaded or outdated",
            );
            return Err(error.advise("; leave those out, or pass {}", [Step::Reload]));
        }
        examined.notices.extend(describe_copies(copies).map(|notice| self.client.text(notice)));
        let successors = self.successors(to)?.filter(|_| policy.is_keyed && !policy.has_version);
        for (place, (file, indexes)) in files.iter().zip(&members).enumerate() {
            let Some(decided) = applied.get(&place) else {
                selection.skipped += file.records;
                continue;
            };
            let first = &group.inputs[indexes[0]];
            let mut name = first.name.clone();
            let mut yields_to = RecordSet::default();
            let mut replaced = RecordSet::default();
            match &decided.outcome {
                Outcome::Merge(later) if !self.options.keep_order => yields_to = later.clone(),
                Outcome::Replace(earlier) if decided.export.is_some() => replaced = earlier.clone(),
                Outcome::Replace(earlier) => {
                    let old = beginnings[place].filter(|_| examined.identity != Identity::Record);
                    match old.map(|old| self.continued_name(to, old)).transpose()?.flatten() {
                        Some(earlier) => name = earlier,
                        None => replaced = earlier.clone(),
                    }
                }
                // A file that is read again takes the place of its earlier reading.
                Outcome::Append if policy.is_forced && first.corrected().is_none() => {
                    let is_other = |old: &&Delivered| {
                        examined.identity == Identity::Record
                            || old.file.name != first.listed_name()
                            || old.file.digest != digest(first)
                    };
                    let earlier = readings(&ledger, file).filter(is_other);
                    replaced = earlier.fold(replaced, |all, old| all.with(&old.records));
                }
                _ => {}
            }
            if decided.outcome == Outcome::Append && first.corrected().is_none() {
                selection.revived = selection.revived.with(&revived_by(&ledger, first, file)?);
            }
            selection.replaced = selection.replaced.with(&replaced);
            selection.inputs.extend(indexes.iter().map(|at| Input {
                name: name.clone(),
                content: Some(content_id(first.file.hash, &first.file.origin.partitions)),
                evidence: file.survey.evidence(),
                export: decided.export.clone(),
                yields_to: successors.as_ref().unwrap_or(&yields_to).clone(),
                ..group.inputs[*at].clone()
            }));
        }
        Ok(selection)
    }
}
