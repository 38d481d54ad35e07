//! Recognizes a file that belongs to another table, or is a saved error response, by its columns.

use std::collections::{HashMap, HashSet};

use lakewright_catalog::records::Rule;
use lakewright_connector::delivery::Policy;
use lakewright_connector::{PayloadFormat, RawBatch};
use lakewright_storage::pack::marks::source_path;
use lakewright_storage::pack::{Entity, KeyOrigin, Path};

use crate::packs::infer::spellings::spelling;
use crate::pipeline::verdict::missing_columns::names;

/// The fields that a table reads.
pub struct Fields {
    /// The spellings of those of which one is enough to relate a file to the table.
    telling: HashSet<String>,
    /// The spellings of the others.
    key: HashSet<String>,
}

fn spellings<'a>(paths: impl Iterator<Item = &'a Path>) -> HashSet<String> {
    let ways = paths.flat_map(Path::alternatives);
    ways.filter_map(|way| way.field_names().next().map(spelling)).collect()
}

impl Fields {
    /// Returns those of an entity. A guessed key may also be that of another table, whereas a file
    /// with a key that a person has declared or confirmed can add columns to its rows.
    pub fn of(entity: &Entity, policy: &Policy) -> Self {
        let is_declared = entity.key_origin() != KeyOrigin::Guessed || entity.is_rekeyed();
        let is_chosen = policy.is_confirmed && policy.rule == Rule::Merge;
        let is_guessed = policy.is_keyed && !is_declared && !is_chosen;
        let read = entity.fields().iter().filter_map(source_path).chain(entity.known());
        let key = spellings(entity.key_paths().filter(|_| is_guessed));
        // A pack that selects records expects other kinds in the stream.
        let mut read = spellings(read.filter(|_| entity.only().is_none()));
        // A file may use the new name of a renamed column.
        let is_telling =
            |path: &Path| !read.is_empty() && spellings([path].into_iter()).is_disjoint(&key);
        let columns = entity.fields().iter().filter(|def| source_path(def).is_some_and(is_telling));
        let columns = Vec::from_iter(columns.map(|def| spelling(&def.name)));
        read.extend(columns);
        Self { telling: &read - &key, key }
    }

    /// Returns whether a record with these fields shows that its file is foreign, if it shows either.
    fn judge<'a>(&self, names: impl Iterator<Item = &'a String>) -> Option<bool> {
        let names: HashSet<String> = names.map(|name| spelling(name)).collect();
        let is_related = self.telling.is_empty() || !names.is_disjoint(&self.telling);
        (is_related || !names.is_subset(&self.key)).then_some(!is_related)
    }

    /// Returns whether a file with these columns has none of the table's but the key, and has others.
    pub fn exclude(&self, columns: &[String]) -> bool {
        self.judge(columns.iter()) == Some(true)
    }

    /// Returns such files among those that start in a batch.
    pub fn foreign_files<'a>(&self, batch: &'a RawBatch) -> Vec<&'a str> {
        let started = batch.started_files.iter().flatten().map(String::as_str);
        if let Some(header) = &batch.csv_header {
            return started.filter(|_| self.exclude(header)).collect();
        }
        if let Some(records) = batch.payload.columns() {
            let column_names = Vec::from_iter(records.names().cloned());
            return started.filter(|_| self.exclude(&column_names)).collect();
        }
        let mut verdicts: HashMap<&str, Option<bool>> = started.map(|file| (file, None)).collect();
        // Typed rows have every declared column, so they need not be rendered.
        let is_related = batch.format == PayloadFormat::ParquetJson
            && self.judge(batch.columns.iter().map(|column| &column.name)) == Some(false);
        if verdicts.is_empty() || is_related {
            return Vec::new();
        }
        let locations = batch.location.iter().flatten();
        for (location, record) in locations.zip(batch.payload.iter()) {
            let file = location
                .and_then(|location| location.rsplit_once('@'))
                .map_or("", |(file, _)| file);
            if let Some(verdict) = verdicts.get_mut(file).filter(|verdict| **verdict != Some(false))
            {
                let field_names =
                    names("json", &String::from_utf8_lossy(record.unwrap_or_default()));
                *verdict = self.judge(field_names.iter()).or(*verdict);
            }
        }
        verdicts
            .into_iter()
            .filter(|verdict| verdict.1 == Some(true))
            .map(|(file, _)| file)
            .collect()
    }
}
