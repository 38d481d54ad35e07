//! Describes a folder's files and its earlier ones as the decision about deliveries needs them.

use std::collections::{HashMap, HashSet};

use lakewright_catalog::records::LoadedFile;
use lakewright_connector::delivery::names::{folder_of, without_number};
use lakewright_connector::delivery::{Delivered, Incoming, Ledger, Listed, Survey, content_id};
use lakewright_connector::suspects::Watched;
use lakewright_connector::{RawBatch, SourceError};
use lakewright_proto::SourcePosition;

use super::Engine;
use super::slices::part;
use crate::common::batch::BatchBuilder;
use crate::files::decide::bookmarks::{Bookmark, Content};
use crate::files::decode::open::content::Body;
use crate::files::decode::open::{OpenFile, open};
use crate::files::decode::partitions::{BatchPartitions, partition_prefix};
use crate::files::decode::records::framer::Pull;
use crate::files::find::listing::FileInfo;
use crate::files::find::source::{FileError, SourceFile};

/// The bytes that a survey decodes at a time.
const STEP_BYTES: usize = 1 << 20;

/// Adds about `max_bytes` of a file's records to a batch.
pub(super) fn pull(
    c: &mut OpenFile,
    batch: &mut BatchBuilder,
    max_bytes: usize,
) -> Result<Pull, SourceError> {
    Ok(match &mut c.body {
        Body::Frames(frames) => {
            let pulled = frames.pull(batch, max_bytes, &c.label)?;
            c.kind.0 = frames.format();
            pulled
        }
        Body::Rows(rows) => rows.pull(batch, &c.label, &c.suffix)?,
        Body::Sheet(sheet) => sheet.pull(batch, &c.label)?,
        Body::Nothing => Pull::End(0),
    })
}

/// Identifies the records of a version of a file, if its digest is known.
pub(super) fn content_of(name: &str, content: &Content) -> Option<u64> {
    content.digest.map(|hash| content_id(hash, &partition_prefix(name)))
}

impl Engine {
    /// Returns what precedes the names of files in their full paths, as a load knows them.
    pub(super) fn root_path(&self) -> String {
        let url = self.config.url.trim_start_matches("file://").trim_end_matches('/');
        match self.listing.is_one_file() {
            true => folder_of(url).to_owned(),
            false => format!("{url}/"),
        }
    }

    pub(super) fn describe(&self, now: &FileInfo, content: &Content, survey: Survey) -> Incoming {
        Incoming {
            path: format!("{}{}", self.root_path(), now.name),
            size: now.size,
            modified: now.modified,
            changed: now.time,
            digest: content.digest,
            content: content_of(&now.name, content),
            mark: part(now).mark,
            // A file that is not read to its end may have more records than any other.
            records: if survey.is_full() { u64::from(u32::MAX) } else { survey.count() },
            survey,
            ..Incoming::default()
        }
    }

    /// Returns whether the last listing shows that an earlier file has left the folder.
    pub(super) fn is_gone(&self, root: &str, old: &Delivered) -> bool {
        let name = old.path.strip_prefix(root).filter(|name| self.listing.is_included(name));
        name.zip(self.bookmarks.as_ref()).is_some_and(|(name, all)| !all.is_listed(name))
    }

    /// Returns the indexes of files in their table's order.
    pub(super) fn order(&self, ledger: &Ledger, files: &[FileInfo]) -> Vec<usize> {
        let listed = files.iter().map(|f| Listed { name: &f.name, modified: f.modified });
        ledger.order(&Vec::from_iter(listed))
    }

    /// Samples the records of a file. The real reading reports any damage.
    pub(super) fn survey(&self, file: &SourceFile, now: &FileInfo) -> Result<Survey, FileError> {
        let mut survey = Survey::default();
        let watched = self.suspect(now);
        let is_set_aside = watched.is_some_and(|watched| watched.is_set_aside());
        let Some(examine) = self.intake.examiner.as_ref().filter(|_| !is_set_aside) else {
            return Ok(survey);
        };
        let _decoding = watched.as_ref().map(Watched::decode_blocking);
        let version = (file.clone(), now.clone());
        let outcome = open(version, now.name.clone(), &self.config, &self.stream, now, None)
            .and_then(|(mut c, _)| {
                loop {
                    let (batch, has_more) = self.next_sample(&mut c)?;
                    batch.iter().for_each(|batch| examine(batch, &mut survey));
                    if !has_more || survey.is_full() {
                        return Ok(());
                    }
                }
            });
        match outcome {
            Err(fault @ FileError::Transient(_)) => Err(fault),
            _ => Ok(survey),
        }
    }

    /// Returns the next records of a file, and whether there may be more.
    pub(super) fn next_sample(
        &self,
        c: &mut OpenFile,
    ) -> Result<(Option<RawBatch>, bool), FileError> {
        let unreadable = |e: SourceError| FileError::Transient(e.to_string());
        let mut batch = BatchBuilder::new();
        let mut partitions = BatchPartitions::default();
        batch.kind = Some(c.kind.clone());
        partitions.enter(0, &c.partitions(&self.config));
        if self.config.row_keys {
            batch.number(&c.alias, 0);
        }
        let columns = c.body.columns().to_vec();
        let has_more = match pull(c, &mut batch, STEP_BYTES).map_err(unreadable)? {
            Pull::More => true,
            Pull::Fault(fault) => return Err(fault),
            Pull::End(open_bytes) => {
                if let (Body::Frames(frames), 1..) = (&mut c.body, open_bytes) {
                    frames.find_footer()?;
                    frames.deliver_open(&mut batch, &c.label).map_err(unreadable)?;
                }
                c.next_member(&self.config, &self.stream, &mut Vec::new())?
            }
        };
        let batch = (!batch.is_empty()).then(|| {
            let position = SourcePosition(String::new());
            partitions.apply(RawBatch { columns, ..batch.finish(position, Vec::new()) })
        });
        Ok((batch, has_more))
    }

    /// Returns the table's ledger with what the bookmarks add: the current names and sizes of its
    /// files, and the older files and parts of exports that can concern these `files`.
    pub(super) fn ledger_for(&self, files: &[FileInfo]) -> Ledger {
        let root = self.root_path();
        let mut all = self.intake.ledger.all().to_vec();
        let mut last = HashMap::new();
        for (at, old) in all.iter().enumerate() {
            if !old.is_loaded && old.file.export.is_none() {
                last.insert(old.file.name.clone(), at);
            }
        }
        let sizes: HashSet<u64> = files.iter().map(|f| f.size).collect();
        let names: HashSet<&str> = files.iter().map(|f| f.name.as_str()).collect();
        let folders: HashSet<&str> = files.iter().map(|f| folder_of(&f.name)).collect();
        let mut older = Vec::new();
        let mut marked = HashSet::new();
        if let Some(bookmarks) = &self.bookmarks {
            for mark in bookmarks.all().filter(|mark| mark.has_records() || mark.label.is_empty()) {
                let Bookmark { label, content, .. } = mark;
                let name = mark.last_name();
                if mark.name.is_empty() && !last.contains_key(label) {
                    continue;
                }
                if let Some(at) = last.get(label) {
                    if !mark.name.is_empty() {
                        marked.insert(*at);
                    }
                    let old = &mut all[*at];
                    name.clone_into(&mut old.name);
                    old.path = format!("{root}{name}");
                    old.file.size = content.size;
                    old.file.modified = content.modified;
                    old.file.content = content_of(name, content).or(old.file.content);
                    continue;
                }
                let is_gone = || !bookmarks.is_listed(name) && folders.contains(folder_of(name));
                if !(names.contains(name) || sizes.contains(&content.size) || is_gone()) {
                    continue;
                }
                let file = LoadedFile {
                    name: label.clone(),
                    size: content.size,
                    content: content_of(name, content),
                    modified: content.modified,
                    ..LoadedFile::default()
                };
                let list = if label.is_empty() { &mut all } else { &mut older };
                list.push(Delivered {
                    name: name.to_owned(),
                    path: format!("{root}{name}"),
                    file,
                    count: mark.entry.records,
                    arrived: mark.arrived,
                    ..Delivered::default()
                });
            }
        }
        // A rotated log that was overwritten has left its name, like those after it.
        let mut successors = HashMap::<String, (String, String)>::new();
        let is_single = |old: &Delivered| !old.is_loaded && old.file.export.is_none();
        for (at, old) in all.iter_mut().enumerate().rev().filter(|(_, old)| is_single(old)) {
            let first_name = without_number(&old.file.name).to_owned();
            if marked.contains(&at) {
                successors.insert(first_name, (old.name.clone(), old.path.clone()));
            } else if let Some((name, path)) = successors.get(&first_name) {
                old.name.clone_from(name);
                old.path.clone_from(path);
            }
        }
        older.extend(all);
        let mut ledger = Ledger::new(older);
        ledger.forgotten.clone_from(&self.intake.ledger.forgotten);
        ledger
    }
}
