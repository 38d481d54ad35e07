//! Parses and validates a pack, reporting every error with its file and line.

mod children;
mod feature;
pub(crate) mod lines;
mod nesting;
pub(crate) mod raw;

use std::collections::BTreeMap;
use std::sync::{Arc, LazyLock};

use lakewright_proto::Feature;
use serde::de::DeserializeOwned;
use serde_yaml_ng::Value;
use sha2::{Digest, Sha256};

use super::adaptation::{ADAPTATION, Adaptation};
use super::decisions::Decisions;
use super::entity::List;
use super::entity::*;
use super::fault::{PackFault, PackFaults};
use super::key_details::{KEY_REPAIRS, KeyDetails, KeyRepair};
use super::lists::link_parents;
use super::marts::{self, Mart};
use super::path::Path;
use super::search_index::SearchIndex;
use super::settings::{EMBEDDING_MODEL, SETTINGS, Setting, Settings};
use super::{platinum, rates};
use crate::cache::Cache;
use crate::paths::is_name_letter;
use lines::{HEAD, Lines};
use raw::{Missing, RawEntity, RawField, RawPack, RawRule};

/// The file that every pack has.
const ENTITIES: &str = "entities.yaml";

/// A validated pack version.
#[derive(Clone, Debug)]
pub struct Pack {
    hash: String,
    name: String,
    entities: Vec<Entity>,
    omitted: Vec<Entity>,
    reads: Vec<String>,
    rates: Arc<CurrencyRates>,
    settings: Settings,
    marts: Vec<Mart>,
    search: Vec<SearchIndex>,
    feature: Feature,
}

impl Pack {
    /// Reads a pack's files.
    pub fn parse(files: &[(String, Vec<u8>)]) -> Result<Self, PackFaults> {
        // Validation, ingestion, queries and metrics all read a new version within moments.
        static RECENT: LazyLock<Cache<String, Pack>> = LazyLock::new(|| Cache::new(512 << 10));
        let hash = hash(files);
        if let Some(pack) = RECENT.get(&hash) {
            return Ok(pack);
        }
        let pack = Self::validate(hash.clone(), files)?;
        RECENT.put(hash, pack.clone(), files.iter().map(|(_, content)| content.len()).sum());
        Ok(pack)
    }

    fn validate(hash: String, files: &[(String, Vec<u8>)]) -> Result<Self, PackFaults> {
        nesting::check(files)?;
        let error = |line, message| {
            PackFaults(vec![PackFault { file: ENTITIES.to_owned(), line, message }])
        };
        let Some((_, content)) = files.iter().find(|(path, _)| path == ENTITIES) else {
            return Err(error(0, format!("the pack has no {ENTITIES}")));
        };
        let text = std::str::from_utf8(content)
            .map_err(|e| error(0, format!("the file is not valid UTF-8: {e}")))?;
        let mut raw: RawPack = serde_yaml_ng::from_str(text)
            .map_err(|e| error(e.location().map_or(0, |l| l.line() as u32), e.to_string()))?;
        let user_rates = rates::user_rates(files).map_err(PackFaults)?;
        let mut check = Validator {
            lines: Lines::new(text),
            at: (0, HEAD, 0),
            each: None,
            has_loose_names: false,
            errors: Vec::new(),
        };
        if raw.entities.is_empty() && files.len() == 1 {
            let message = "the pack defines no entities, marts or metrics".to_owned();
            return Err(error(check.lines.anywhere("entities"), message));
        }
        let mut rates = rates::validate(ENTITIES, &check.lines, &raw.rates, &mut check.errors);
        rates.extend(user_rates);
        let rates = Arc::new(rates);
        let mut entities = check.pack(&raw, &rates);
        let mut repairs =
            KeyRepair::read(files).map_err(|e| error(0, format!("invalid {KEY_REPAIRS}: {e}")))?;
        for entity in &mut entities {
            entity.key_details.repair = repairs.remove(&entity.name);
        }
        link_parents(&mut entities);
        if !check.errors.is_empty() {
            check.errors.sort_by_key(|f| f.line);
            return Err(PackFaults(check.errors));
        }
        let adapted =
            Adaptation::read(files).map_err(|e| error(0, format!("{ADAPTATION}: {e}")))?;
        raw.settings.extend(adapted.defaults.iter().map(|(k, on)| (k.clone(), Setting::Flag(*on))));
        let omitted = entities.extract_if(.., |e| adapted.omitted.contains(e.table())).collect();
        let settings = Settings::read(raw.settings, files).map_err(|e| {
            PackFaults(vec![PackFault { file: SETTINGS.to_owned(), line: 0, message: e.message }])
        })?;
        let files = &settings.expand(files);
        let model = settings.value(EMBEDDING_MODEL).map(ToString::to_string).unwrap_or_default();
        let mut marts = marts::parse(files).map_err(PackFaults)?;
        let (search, tables) =
            platinum::parse(files, &entities, &marts, &model).map_err(PackFaults)?;
        marts.extend(tables);
        Ok(Self {
            feature: feature::needed_by(&raw.entities, &marts),
            hash,
            name: raw.pack,
            entities,
            omitted,
            reads: raw.reads,
            rates,
            settings,
            marts,
            search,
        })
    }

    /// Returns the hash that a pack of these files would have.
    pub fn hash_of(files: &[(String, Vec<u8>)]) -> String {
        hash(files)
    }

    /// Returns the SHA-256 content hash that identifies the version.
    pub fn hash(&self) -> &str {
        &self.hash
    }

    /// Returns the feature that every node needs to read the pack. Its metrics can need another.
    pub fn feature(&self) -> Feature {
        self.feature
    }

    /// Returns the name.
    pub fn name(&self) -> &str {
        &self.name
    }

    /// Returns the entities.
    pub fn entities(&self) -> &[Entity] {
        &self.entities
    }

    /// Returns the entities that the [`Adaptation`] leaves out. The marts see them as empty.
    pub fn omitted(&self) -> &[Entity] {
        &self.omitted
    }

    /// Returns the built-in packs whose tables the marts may read even if they are not pinned.
    pub fn reads(&self) -> &[String] {
        &self.reads
    }

    /// Returns the exchange rates.
    pub fn rates(&self) -> &CurrencyRates {
        &self.rates
    }

    /// Returns the settings.
    pub fn settings(&self) -> &Settings {
        &self.settings
    }

    /// Returns each entity's table that a setting of the same name supplements, with the tenant's
    /// table that the setting names.
    pub fn supplements(&self) -> impl Iterator<Item = (&str, &str)> {
        self.entities().iter().filter_map(|entity| match self.settings.value(entity.table()) {
            Some(Setting::Text(name)) if name.as_str() != entity.table() => {
                Some((entity.table(), name.as_str()))
            }
            _ => None,
        })
    }

    /// Returns the tables defined in SQL.
    pub fn marts(&self) -> &[Mart] {
        &self.marts
    }

    /// Returns the search indexes.
    pub fn search(&self) -> &[SearchIndex] {
        &self.search
    }

    /// Returns the entities that consume a stream, without their children.
    pub fn entities_for<'a>(&'a self, stream: &'a str) -> impl Iterator<Item = &'a Entity> {
        self.readers_of(stream).filter(|e| e.list.is_none())
    }

    /// Returns the entities that consume a stream, each before its children.
    pub fn readers_of<'a>(&'a self, stream: &'a str) -> impl Iterator<Item = &'a Entity> {
        self.entities.iter().filter(move |e| e.streams.iter().any(|s| s == stream))
    }

    /// Returns the entities that are not children.
    pub fn roots(&self) -> impl Iterator<Item = &Entity> {
        self.entities.iter().filter(|e| e.list.is_none())
    }

    /// Returns the rates in a pack's files by currency and day, without reading the rest of the
    /// pack. The catalog stores the result, so it must be the same in every release.
    pub fn rates_in(files: &[(String, Vec<u8>)]) -> BTreeMap<(String, i32), i128> {
        rates::in_files(files)
    }

    /// Returns the pack's rates by currency and day.
    pub fn rates_by_day(&self) -> BTreeMap<(String, i32), i128> {
        rates::by_day(self.rates())
    }
}

/// Hashes file names and contents, with length prefixes to keep the input unambiguous.
fn hash(files: &[(String, Vec<u8>)]) -> String {
    let mut sorted: Vec<_> = files.iter().collect();
    sorted.sort();
    let mut sha = Sha256::new();
    for (path, content) in sorted {
        for part in [path.as_bytes(), content] {
            sha.update((part.len() as u64).to_be_bytes());
            sha.update(part);
        }
    }
    hex::encode(sha.finalize())
}

/// Validates entries and collects their errors.
pub(super) struct Validator<'a> {
    lines: Lines<'a>,
    /// The current entity, section and entry index.
    pub(super) at: (usize, &'static str, usize),
    /// The current entity's `each`.
    pub(super) each: Option<Path>,
    /// The current entity's `loose_names`.
    has_loose_names: bool,
    errors: Vec<PackFault>,
}

impl Validator<'_> {
    /// Records an error at the line of the current entry that contains `near`.
    pub(super) fn error(&mut self, near: &str, message: impl Into<String>) {
        let line = self.lines.find(self.at.0, self.at.1, self.at.2, near);
        self.errors.push(PackFault { file: ENTITIES.to_owned(), line, message: message.into() });
    }

    /// Parses a path in the current entry.
    pub(super) fn path(&mut self, text: &str) -> Option<Path> {
        let checked = |path: Path| self.as_read(&path).check_lists(text).map(|()| path);
        let path = Path::parse(text).and_then(checked).map_err(|e| self.error(text, e)).ok()?;
        Some(if self.has_loose_names { path.with_spellings() } else { path })
    }

    /// Deserializes one entry separately, so that its errors do not hide others.
    pub(super) fn read<T: DeserializeOwned>(&mut self, value: &Value) -> Option<T> {
        match serde_yaml_ng::from_value(value.clone()) {
            Ok(entry) => Some(entry),
            Err(e) => {
                let message = e.to_string();
                // Serde quotes the unknown key first, in backticks.
                let near = message.split('`').nth(1).unwrap_or_default().to_owned();
                self.error(&near, split_value(value, &near).unwrap_or(message));
                None
            }
        }
    }

    fn pack(&mut self, raw: &RawPack, rates: &Arc<CurrencyRates>) -> Vec<Entity> {
        let mut heads: Vec<(String, String)> = Vec::new();
        let mut entities = Vec::new();
        let mut definitions = Vec::new();
        let commented = self.lines.with_comments();
        for (i, value) in raw.entities.iter().enumerate() {
            self.at = (i, HEAD, 0);
            let Some(whole) = self.inherit(value, &definitions) else { continue };
            let read = self.read::<RawEntity>(&whole);
            definitions.push(whole);
            let Some(e) = read else { continue };
            if heads.iter().any(|(name, table)| *name == e.name || *table == e.table) {
                self.error(
                    "name:",
                    format!("entity {:?} or its table {:?} is defined twice", e.name, e.table),
                );
            }
            heads.push((e.name.clone(), e.table.clone()));
            self.has_loose_names = e.loose_names;
            let list = self.list(&e, &mut entities);
            if list.is_none() && e.parent.is_some() {
                continue;
            }
            self.each = list.as_ref().map(|list| list.each.clone());
            let entity = self.entity(i, &e, list, rates);
            let lines = &commented[self.lines.entity_range(i)];
            entities.extend(entity.map(|e| e.with_decisions(value, lines)));
        }
        self.references(raw, &entities);
        self.check_lookup_targets(raw, &entities);
        entities
    }

    /// Checks that referenced columns exist.
    fn references(&mut self, raw: &RawPack, entities: &[Entity]) {
        if entities.len() < raw.entities.len() {
            // An entity failed validation, so references to it would cause spurious errors.
            return;
        }
        for (i, entity) in entities.iter().enumerate() {
            for (j, field) in entity.fields.iter().enumerate() {
                let Some((table, column)) = &field.references else { continue };
                let is_declared = entities
                    .iter()
                    .any(|e| e.table == *table && e.fields.iter().any(|f| f.name == *column));
                if !is_declared {
                    self.at = (i, "fields", j);
                    self.error("references:", format!("the pack has no column {table}.{column}"));
                }
            }
        }
    }

    fn entity(
        &mut self,
        at: usize,
        raw: &RawEntity,
        list: Option<List>,
        rates: &Arc<CurrencyRates>,
    ) -> Option<Entity> {
        let before = self.errors.len();
        if raw.name.is_empty()
            || !raw.name.chars().all(|c| c.is_ascii_alphanumeric() || is_name_letter(c) || c == '_')
            || raw.name.starts_with('_')
        {
            self.error(
                "name:",
                format!(
                    "invalid entity name {:?}; use letters, digits and '_', not starting with '_'",
                    raw.name
                ),
            );
        }
        if let Err(e) = crate::paths::validate_table(&raw.table) {
            self.error("table:", e.message);
        }
        if raw.streams.is_empty() {
            self.error("streams:", format!("entity {:?} has no streams", raw.name));
        }
        let key = match (&raw.key.path, raw.key.per_record) {
            (Some(path), false) => self.scalar_path(path, "a key"),
            (None, true) if raw.key.and.is_empty() => self.scalar_path(Entity::RECORD_KEY, "a key"),
            _ => {
                self.error("key:", "a key needs either `path` or `per_record: true`".to_owned());
                None
            }
        };
        let key_and: Vec<Path> =
            raw.key.and.iter().filter_map(|path| self.scalar_path(path, "a key")).collect();
        let scope = match &raw.key.scope {
            Some(p) => self.scalar_path(p, "a key's scope").map(KeyScope::Path),
            None => Some(KeyScope::Connector),
        };
        let version = raw.version.as_ref().and_then(|v| {
            let kind = match v.kind.as_str() {
                "timestamp" => Some(VersionType::Timestamp),
                "nanoseconds" => Some(VersionType::Nanoseconds),
                "int64" => Some(VersionType::Int),
                other => {
                    self.error(
                        "version:",
                        format!("the version type must be timestamp, nanoseconds or int64, not {other:?}"),
                    );
                    None
                }
            };
            self.scalar_path(&v.path, "a version").zip(kind)
        });
        let older = raw
            .version
            .as_ref()
            .and_then(|v| v.older.as_ref())
            .and_then(|p| self.scalar_path(p, "a version"));
        if older.is_some() && !matches!(version, Some((_, VersionType::Timestamp))) {
            self.error("version:", "`older` requires a version of type timestamp");
        }
        let then = raw.version.as_ref().and_then(|v| v.then.as_ref());
        let then = then.and_then(|p| self.scalar_path(p, "a version"));
        if then.is_some() && !matches!(version, Some((_, VersionType::Timestamp))) {
            self.error("version:", "`then` requires a version of type timestamp");
        }
        if raw.versions.is_some() && raw.version.is_none() {
            self.error("versions:", "`versions: all` requires `version`");
        }
        let partition = raw.partition.as_ref().and_then(|p| self.scalar_path(p, "a partition"));
        let operation = raw.operation.as_ref().and_then(|o| {
            Some(Operation {
                path: self.scalar_path(&o.path, "an operation")?,
                delete: o.delete.clone(),
                absent: o.absent.clone(),
            })
        });
        let only = raw.only.as_ref().and_then(|o| {
            if o.is.is_empty() {
                self.error("only:", "`only` requires at least one value in `is`");
            }
            Some(Only { path: self.scalar_path(&o.path, "`only`")?, is: o.is.clone() })
        });

        let mut raw_fields: Vec<RawField> = Vec::new();
        for (j, value) in raw.fields.iter().enumerate() {
            self.at = (at, "fields", j);
            // A placeholder for an invalid field keeps the other indexes correct.
            raw_fields.push(self.read(value).unwrap_or_default());
        }
        if raw_fields.is_empty() {
            self.error("table:", format!("entity {:?} has no fields", raw.name));
        }
        let mut fields = Vec::new();
        for (j, f) in raw_fields.iter().enumerate().filter(|(_, f)| !f.name.is_empty()) {
            self.at = (at, "fields", j);
            fields.extend(self.field(j, f, &raw_fields));
        }
        // Append these last, because `first_of` and rules refer to columns by index.
        for (j, f) in raw_fields.iter().enumerate() {
            self.at = (at, "fields", j);
            let record_fields = self.of_record(f, &fields);
            fields.extend(record_fields);
        }
        let mut rules: Vec<Rule> = Vec::new();
        for (j, value) in raw.rules.iter().enumerate() {
            self.at = (at, "rules", j);
            let Some(r) = self.read::<RawRule>(value) else { continue };
            if rules.iter().any(|o| o.name == r.name) {
                self.error("name:", format!("duplicate rule {:?}", r.name));
            }
            rules.extend(self.rule(&r, &raw_fields));
        }
        let mut known_paths = Vec::new();
        for (j, path) in raw.known.iter().enumerate() {
            self.at = (at, "known", j);
            known_paths.extend(self.path(path));
        }
        let lookups = self.lookups(at, raw, &raw_fields);
        if self.errors.len() > before {
            return None;
        }
        let entity = Entity {
            name: raw.name.clone(),
            table: raw.table.clone(),
            streams: raw.streams.clone(),
            key: key?,
            key_and,
            key_details: KeyDetails::default(),
            decisions: Decisions::default(),
            is_version_optional: raw.version.as_ref().is_some_and(|version| version.optional),
            is_per_record: raw.key.per_record,
            is_rekeyed: raw.key.rekey,
            is_unique: raw.key.unique && list.is_none(),
            scope: scope?,
            version,
            keeps_versions: raw.versions.is_some(),
            older,
            then,
            partition,
            operation,
            only,
            missing_is_null: raw.missing == Missing::Null,
            fields,
            rules,
            known: known_paths,
            lookups,
            rates: Arc::clone(rates),
            list,
        };
        if entity.list.is_some() {
            return Some(entity);
        }
        let key_details = KeyDetails::of(&entity, &raw_fields);
        Some(Entity { key_details, ..entity })
    }

    fn scalar_path(&mut self, text: &str, what: &str) -> Option<Path> {
        let path = self.path(text)?;
        if path.is_list() {
            self.error(text, format!("{what} must be a single value, not a list: {text:?}"));
            return None;
        }
        Some(path)
    }
}

/// Explains a key that is really the rest of a value, as `2)` is in `{type: decimal(30,2)}`.
fn split_value(mapping: &Value, unknown_key: &str) -> Option<String> {
    let pairs = Vec::from_iter(mapping.as_mapping()?);
    let at = pairs.iter().position(|(key, value)| **key == unknown_key && value.is_null())?;
    let (key, start) = pairs.get(at.checked_sub(1)?)?;
    let key = key.as_str()?;
    let start = start.as_str()?;
    (start.matches('(').count() > start.matches(')').count()).then(|| {
        let whole = super::edit::quoted(&format!("{start},{unknown_key}"));
        format!("within braces, a comma ends a value that has no quotes; write {key}: {whole}")
    })
}
