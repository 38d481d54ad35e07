//! Guesses from checksums and sampled records which earlier file a new one copies or corrects.

use std::collections::{HashMap, HashSet};

use lakewright_catalog::records::{LoadedFile, RecordSet};

use super::names::kinship;
use crate::delivery::ledger::{last, own_name, records};
use crate::delivery::{Delivered, Ledger};

/// How a file relates to one with its name.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Likeness {
    /// It repeats at least half of that file's records.
    Edited,
    /// It does so too, but equals a version that the other file has corrected.
    Outdated,
    /// It has mostly other records.
    Different,
}

/// An earlier file with the same name, whose rows have other keys than those of a new one.
#[derive(Clone, Debug)]
pub struct Namesake {
    /// Its records.
    pub records: RecordSet,
    /// How the new file relates to it.
    pub likeness: Likeness,
}

impl Ledger {
    /// Returns a file unless it has a later version.
    fn current(&self, at: usize) -> Option<&Delivered> {
        self.files.get(at).filter(|own| self.by_location.get(&own.file.name) == Some(&at))
    }

    /// Returns the files of a size.
    pub fn of_size(&self, size: u64) -> impl Iterator<Item = &Delivered> {
        last(self.by_size.get(&size)).filter_map(|at| self.current(*at))
    }

    /// Returns the file with this content that is most likely the original, among the loaded ones
    /// or among the others.
    pub fn twin(&self, name: &str, file: &LoadedFile, is_loaded: bool) -> Option<&Delivered> {
        let content = Some(file.content?);
        self.of_size(file.size)
            .filter(|old| old.is_loaded == is_loaded && old.file.content == content)
            .min_by_key(|old| kinship(name, &old.name))
    }

    /// Returns whether a record with this hash is in some file's sample.
    pub fn samples(&self, hash: u32) -> bool {
        self.by_record.contains_key(&hash)
    }

    /// Returns the last file of which these `hashes` repeat most of the sample.
    pub fn repeated(&self, hashes: &HashSet<u32>) -> Option<&Delivered> {
        let mut shared = HashMap::<usize, usize>::new();
        for at in hashes.iter().flat_map(|hash| last(self.by_record.get(hash))) {
            *shared.entry(*at).or_default() += 1;
        }
        shared.retain(|at, count| {
            *count > 1 && self.current(*at).is_some_and(|old| *count * 2 > old.file.sample.len())
        });
        shared.keys().max().map(|at| &self.files[*at])
    }

    /// Returns whether all versions at a location have given way to another file with their name.
    pub fn is_corrected(&self, location: &str, name: &str) -> bool {
        self.withdrawn.contains(location)
            && !self.by_location.contains_key(location)
            && self.by_file_name.contains_key(own_name(name))
    }

    /// Returns the file that a keyless one with these `hashes` may be a new version of.
    /// `has_path` returns whether a file with its name can also have its path.
    pub fn namesake(
        &self,
        name: &str,
        file: &LoadedFile,
        hashes: &HashSet<u32>,
        has_path: impl Fn(&Delivered) -> bool,
    ) -> Option<Namesake> {
        let is_own = |old: &Delivered| old.file.name == file.name;
        let is_equal = |old: &Delivered| file.content.is_some() && old.file.content == file.content;
        let is_repeated = |old: &Delivered| {
            let shared = old.file.sample.iter().filter(|hash| hashes.contains(&(**hash as u32)));
            !old.file.sample.is_empty() && 2 * shared.count() >= old.file.sample.len()
        };
        let versions =
            || last(self.by_file_name.get(own_name(name))).filter(|at| has_path(&self.files[**at]));
        let current = versions().filter_map(|at| self.current(*at));
        let old =
            current.min_by_key(|old| (!is_repeated(old), old.file.size == 0, !is_own(old)))?;
        // A folder has only the appended part of a file whose start was loaded.
        let mut parts: Vec<&Delivered> = versions().map(|at| &self.files[*at]).collect();
        parts.retain(|of| {
            !is_own(of) && (of.file.name == old.file.name || !of.is_loaded && of.file.size == 0)
        });
        let was_corrected = self.inactive.iter().any(|(was, _)| {
            is_equal(was) && own_name(&was.name) == own_name(name) && was.arrived < old.arrived
        });
        let likeness = match (is_repeated(old), was_corrected) {
            (true, false) => Likeness::Edited,
            (true, true) => Likeness::Outdated,
            (false, _) => Likeness::Different,
        };
        (!parts.is_empty() && !is_equal(old))
            .then(|| Namesake { records: records(&parts), likeness })
    }
}
