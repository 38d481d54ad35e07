//! Orders the files of a pass and decides what each means, by the ledger of their table.

use std::collections::{BTreeSet, HashMap, HashSet};

use lakewright_catalog::records::{Disposition, LoadedFile, RecordSet};
use lakewright_connector::delivery::heuristics::{
    decide, is_stamped, kinship, Decision, Facts, Kinship,
};
use lakewright_connector::delivery::names::{file_name, uploaded_name, without_tag};
use lakewright_connector::delivery::{
    content_id, Arrival, Delivered, Doubt, Ledger, Listed, Place, Policy,
};
use lakewright_connector::SourceError;

use super::engine::Engine;
use crate::common::batch::BatchBuilder;
use crate::files::config::Format;
use crate::files::decode::open::content::Body;
use crate::files::decode::open::{open, OpenFile};
use crate::files::decode::partitions::partition_prefix;
use crate::files::decode::records::framer::Pull;
use crate::files::find::listing::now_micros;
use crate::files::find::source::{digest, FileError};

/// The record hashes that the ledger keeps of a file.
const SAMPLE: usize = 16;
/// The records of a file that are compared with the samples of others.
const COMPARED_RECORDS: usize = 1 << 20;
/// The bytes that are decoded at a time if the records are not kept.
const STEP_BYTES: usize = 1 << 20;

/// The decisions of one pass.
#[derive(Default)]
pub(super) struct Intake {
    pub wants_ledger: bool,
    /// Without a policy, every file applies in the order of the names.
    policy: Option<Policy>,
    ledger: Ledger,
    is_unordered: bool,
    /// Whether every file is new or part of a snapshot, and has an earlier date than one in the table.
    is_late: bool,
    rivals: HashMap<String, String>,
    /// The open file.
    current: Option<Arrival>,
    /// Whether a load has already delivered its content.
    pub is_copy: bool,
    /// The files of the current batch.
    pub arrivals: Vec<Arrival>,
}

fn named(name: &str) -> LoadedFile {
    LoadedFile { name: name.to_owned(), ..LoadedFile::default() }
}

impl Intake {
    /// Notes that the open file has records in the current batch.
    pub fn announce(&mut self) {
        let Some(own) = &mut self.current else { return };
        let last = self
            .arrivals
            .last_mut()
            .filter(|last| own.file.size == 0 && last.file.name == own.file.name);
        if let Some(last) = last {
            last.file.content = last.file.content.or(own.file.content);
        } else {
            let (file, place) = (named(&own.file.name), own.place.clone());
            self.arrivals
                .push(std::mem::replace(own, Arrival { file, place, ..Arrival::default() }));
        }
    }
}

fn pull(c: &mut OpenFile, batch: &mut BatchBuilder) -> Result<Pull, SourceError> {
    Ok(match &mut c.body {
        Body::Frames(frames) => frames.pull(batch, STEP_BYTES, &c.label)?,
        Body::Rows(rows) => rows.pull(batch, &c.label, &c.suffix)?,
        Body::Sheet(sheet) => sheet.pull(batch, &c.label)?,
        Body::Nothing => Pull::End(0),
    })
}

impl Engine {
    /// Asks for the table's ledger. An upload needs it only to find its place in a series.
    pub(super) fn request_ledger(&mut self) {
        self.intake.wants_ledger = self.tracker.is_some()
            || self.queue.iter().any(|file| is_stamped(without_tag(&file.name)));
    }

    /// Takes the table's ledger for the queued files.
    pub(super) fn use_ledger(&mut self, mut policy: Policy, ledger: Ledger) {
        if self.has_snapshots() {
            policy.disposition = Disposition::Replace;
        }
        if policy.disposition == Disposition::Append {
            policy.is_declared |= self.config.read_copies || self.config.keep_rewritten;
            policy.takes_corrections &= !self.config.keep_rewritten;
        }
        if let Some(tracker) = &mut self.tracker {
            tracker.withdrawn.clone_from(&ledger.withdrawn);
            // Two shards could each hold the twin of the other's file.
            tracker.reads_doubtful_copies =
                policy.disposition == Disposition::Append && tracker.siblings.is_none();
        }
        let policy = Some(policy).filter(|_| self.config.format != Format::Document);
        self.intake =
            Intake { policy, ledger, is_unordered: policy.is_some(), ..Intake::default() };
    }

    /// Puts the queued files of a folder in the table's order.
    pub(super) fn order_queue(&mut self) {
        let has_snapshots = self.has_snapshots();
        let (Some(tracker), intake) = (&mut self.tracker, &mut self.intake) else { return };
        if !std::mem::take(&mut intake.is_unordered) {
            return;
        }
        let (queue, now) = (std::mem::take(&mut self.queue), now_micros());
        let listed: Vec<_> =
            queue.iter().map(|f| Listed { name: &f.name, modified: f.modified }).collect();
        let mut order = intake.ledger.order(&listed);
        let revised = self.snapshot.revised;
        let is_late = |name: &str| {
            intake.ledger.place(name, false, now).is_some_and(|at| !at.later.is_empty())
        };
        // An earlier export that is saved again keeps its place.
        order.files.sort_by_cached_key(|at| {
            revised.is_some_and(|time| queue[*at].time >= time) && !is_late(&queue[*at].name)
        });
        let are_late = queue.iter().all(|f| is_late(&f.name));
        let are_new = queue.iter().all(|f| intake.ledger.named(&f.name).is_none());
        let mut furthest = 0;
        for at in order.files {
            furthest = at.max(furthest);
            if at < furthest && !has_snapshots {
                tracker.keep_unread(&queue[at].name);
            }
            self.queue.push_back(queue[at].clone());
        }
        let name = |at: usize| queue[at].name.clone();
        intake.rivals = order.rivals.into_iter().map(|(a, b)| (name(a), name(b))).collect();
        intake.is_late = are_late && (are_new || has_snapshots);
    }

    /// Finds the place of an uploaded file. Its load has settled everything else.
    pub(super) fn admit_upload(&mut self, location: &str) {
        let applies = self.config.upload().is_some() && !self.config.read_copies;
        let Some(policy) = self.intake.policy.filter(|_| applies) else { return };
        let name = uploaded_name(location);
        let (ledger, name) = (&self.intake.ledger, name.as_str());
        // The location has a checksum.
        let is_rewritten = ledger.named(name).is_some_and(|old| old.file.name != location);
        let place = ledger.place(name, is_rewritten, now_micros());
        let decision = decide(policy, &Facts { name, place: place.as_ref(), ..Facts::default() });
        let arrival = Arrival { file: named(location), place, ..Arrival::default() };
        self.intake.current = (decision == Decision::KeepPlace).then_some(arrival);
    }

    /// Decides what a folder's file does.
    pub(super) fn admit(&mut self, c: &OpenFile) -> Result<(), FileError> {
        let (Some(policy), Some(tracker)) = (self.intake.policy, &self.tracker) else {
            return Ok(());
        };
        let (name, ledger) = (c.now.name.as_str(), &self.intake.ledger);
        let (mut seen, partitions) = (tracker.sighting(name), partition_prefix(name));
        let (mut file, mut known) =
            (LoadedFile { size: c.now.size, ..named(&c.alias) }, HashSet::new());
        if policy.compares_records() && !c.is_resumed && partitions.is_empty() {
            file.sample = self.read_ahead(c, &mut known)?;
        }
        if seen.digest.is_none() && ledger.of_size(file.size).any(|old| old.is_loaded) {
            seen.digest = Some(digest(&c.file, file.size)?);
        }
        file.content = seen.digest.map(|hash| content_id(hash, &partitions));
        let previous = ledger.named(&c.alias);
        let is_same = |old: &Delivered| file.content.is_some() && old.file.content == file.content;
        let is_new = !c.is_resumed && !previous.is_some_and(is_same);
        let is_own = previous.is_some_and(|old| !old.is_loaded);
        let loaded = ledger.twin(name, &file, true).filter(|_| !is_own && !self.config.read_copies);
        // The tracker skips the copies within the folder.
        let equal = seen.twin.as_deref().filter(|twin| match policy.disposition {
            Disposition::Append => kinship(name, twin) != Kinship::Copy,
            _ => false,
        });
        // A rewritten file replaces its own rows, but not those of a version that was loaded.
        let repeated = ledger.repeated(&known).filter(|old| {
            let is_version = old.is_loaded && file_name(&old.name) == file_name(name);
            let is_added = seen.is_added || !is_own && ledger.withdrawn.contains(&c.alias);
            is_new && seen.twin.is_none() && (is_added || is_version)
        });
        // The parts of one export can have dates too.
        let has_place = policy.disposition == Disposition::Merge || self.intake.is_late;
        let mut place = has_place.then(|| ledger.place(name, is_new, now_micros())).flatten();
        if let Some(old) = previous.filter(|old| is_same(old) && !c.is_resumed) {
            // The first reading of this content already has its place in the ledger.
            place = place.map(|at| Place {
                before: at.before,
                previous: old.records.clone(),
                newer: at.later,
                ..Place::default()
            });
        }
        // The tracker follows the versions within the folder. A load records no folders.
        let has_path =
            |old: &Delivered| old.file.name == c.alias || old.is_loaded && !name.contains('/');
        let namesake =
            ledger.namesake(name, &file, &known, has_path).filter(|_| !file.sample.is_empty());
        let facts = Facts {
            namesake: namesake.as_ref().map(|old| old.likeness),
            name,
            twin: loaded.map(|old| old.name.as_str()).or(equal),
            repeated: repeated.map(|old| old.name.as_str()),
            place: place.as_ref(),
            ..Facts::default()
        };
        let (decision, original) = (
            decide(policy, &facts),
            facts.twin.unwrap_or("a version that has since been corrected").to_owned(),
        );
        let mut arrival = Arrival {
            file: if c.is_resumed { named(&c.alias) } else { file },
            rival: self.intake.rivals.remove(name),
            is_new,
            is_rewritten: is_own,
            ..Arrival::default()
        };
        arrival.corrects = match (&decision, namesake, repeated) {
            (Decision::Correct | Decision::Ask(Doubt::Namesake), Some(old), _) => old.records,
            (Decision::Ask(Doubt::Repeats(_)), _, Some(old)) if policy.takes_corrections => {
                let versions = ledger.files().iter().filter(|of| of.file.name == old.file.name);
                versions.fold(RecordSet::default(), |all, of| all.with(&of.records))
            }
            _ => RecordSet::default(),
        };
        self.intake.is_copy = decision == Decision::Skip;
        match decision {
            Decision::Skip => {
                let text =
                    format!("skipped {name}: the same content was already loaded from {original}");
                self.note("file_repeated", text);
            }
            Decision::Ask(doubt) => {
                arrival.doubt = Some(doubt).filter(|_| !c.is_resumed);
                self.tracker.iter_mut().for_each(|tracker| tracker.note_held(name));
            }
            Decision::Correct => {
                self.tracker.iter_mut().for_each(|tracker| tracker.note_held(name))
            }
            Decision::KeepPlace => arrival.place = place,
            Decision::Apply if arrival.file.sample.is_empty() => {}
            Decision::Apply => {
                let (name, file) = (name.to_owned(), arrival.file.clone());
                self.intake.ledger.add(Delivered { name, file, ..Delivered::default() });
            }
        }
        self.intake.current = Some(arrival);
        Ok(())
    }

    /// Completes the description of an object, whose hash is known only once it is read.
    pub(super) fn note_content(&mut self, c: &OpenFile) {
        let (Some(own), Some(tracker)) = (&mut self.intake.current, &self.tracker) else { return };
        let digest = tracker.sighting(&c.now.name).digest.filter(|_| !c.is_resumed);
        own.file.content = digest.map(|hash| content_id(hash, &partition_prefix(&c.now.name)));
    }

    /// Returns the sample of a file, and collects its hashes that are `known` from other samples.
    fn read_ahead(&self, c: &OpenFile, known: &mut HashSet<u32>) -> Result<Vec<u64>, FileError> {
        let file = (c.file.clone(), c.now.clone());
        let (mut own, _) =
            open(file, c.alias.clone(), &self.config, &self.stream, &c.listed, None)?;
        let (mut sample, mut count) = (BTreeSet::new(), 0);
        while count < COMPARED_RECORDS {
            let mut batch = BatchBuilder::new();
            batch.hashes = Some(Vec::new());
            let pulled = pull(&mut own, &mut batch);
            count += batch.records();
            for hash in batch.hashes.take().unwrap_or_default() {
                known.extend(self.intake.ledger.samples(hash).then_some(hash));
                if sample.insert(u64::from(hash)) && sample.len() > SAMPLE {
                    sample.pop_last();
                }
            }
            match pulled {
                Ok(Pull::More) => {}
                Ok(Pull::End(_))
                    if own.next_member(&self.config, &self.stream, &mut Vec::new())? => {}
                Ok(Pull::Fault(fault @ FileError::Transient(_))) => return Err(fault),
                // The real reading reports any damage.
                _ => break,
            }
        }
        Ok(sample.into_iter().collect())
    }

    /// Reads a file without delivering its records, so that a later append is read from its end.
    pub(super) fn pass_over(&mut self, c: Box<OpenFile>) -> Result<(), SourceError> {
        self.current = Some(c);
        while let Some(mut c) = self.current.take() {
            let mut dropped = BatchBuilder::new();
            let pulled = pull(&mut c, &mut dropped)?;
            c.records += dropped.numbered();
            match pulled {
                Pull::More => self.current = Some(c),
                Pull::End(open_bytes) => self.end_of_file(c, open_bytes, &mut dropped)?,
                Pull::Fault(fault) => self.handle_error(&c.listed, &c.now, None, fault)?,
            }
        }
        Ok(())
    }
}
