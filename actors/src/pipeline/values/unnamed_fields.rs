//! Collects unmapped fields as JSON for `_extra`. Records are skipped if their shape is known to
//! have none.

use std::collections::{BTreeMap, HashMap};

use lakewright_connector::METADATA_MEMBER;
use lakewright_storage::pack::{Entity, FieldSource, FieldType, Path, RuleCheck};
use serde_json::value::RawValue;

use crate::pipeline::scan::names::fold_name;

/// The maximum number of cached shapes. Others use the slow path.
const SHAPES: usize = 4_096;

/// A tree of an entity's mapped fields. A leaf covers all its descendants.
#[derive(Default)]
struct Known(HashMap<String, Known>);

impl Known {
    fn add<'a>(&mut self, mut names: impl Iterator<Item = &'a str>) {
        if let Some(name) = names.next() {
            self.0.entry(name.to_owned()).or_default().add(names);
        }
    }

    fn add_alternatives(&mut self, path: &Path) {
        path.alternatives().for_each(|way| self.add(way.field_names()));
    }

    fn add_whole<'a>(&mut self, names: impl Iterator<Item = &'a str>) {
        let mut node = self;
        for name in names {
            node = node.0.entry(name.to_owned()).or_default();
        }
        node.0.insert(WHOLE.to_owned(), Known::default());
    }
}

/// A wildcard that covers all descendants of a node.
const WHOLE: &str = "*";

/// Finds unknown fields of one entity's records.
pub struct Extra {
    known: Known,
    /// Top-level fields by normalized name.
    folded: HashMap<String, String>,
    /// Whether each shape has unknown fields.
    shapes: HashMap<u64, bool>,
}

impl Extra {
    /// Creates a collector for an entity.
    pub fn new(entity: &Entity) -> Self {
        let mut known_fields = Known::default();
        known_fields.add_alternatives(entity.key());
        entity.key_and().iter().for_each(|path| known_fields.add_alternatives(path));
        let scope = match entity.scope() {
            lakewright_storage::pack::KeyScope::Path(p) => Some(p),
            lakewright_storage::pack::KeyScope::Connector => None,
        };
        for path in scope
            .into_iter()
            .chain(entity.version().map(|v| v.0))
            .chain(entity.older())
            .chain(entity.then())
            .chain(entity.partition())
            .chain(entity.operation().map(|o| &o.path))
            .chain(entity.only().map(|o| &o.path))
        {
            known_fields.add_alternatives(path);
        }
        for field in entity.fields() {
            match &field.source {
                FieldSource::Path(path, _) if field.kind == FieldType::Json => {
                    path.alternatives().for_each(|way| known_fields.add_whole(way.field_names()));
                }
                FieldSource::Path(path, _) => known_fields.add_alternatives(path),
                _ => {}
            }
        }
        for rule in entity.rules() {
            if let RuleCheck::Matches(path, _)
            | RuleCheck::Absent(path, _)
            | RuleCheck::InCurrency(path, ..) = &rule.check
            {
                known_fields.add_alternatives(path);
            }
        }
        for path in entity.known() {
            known_fields.add_whole(path.field_names());
        }
        let folded = known_fields.0.keys().map(|name| (fold_name(name), name.clone())).collect();
        known_fields.add_whole([METADATA_MEMBER].into_iter());
        Self { known: known_fields, folded, shapes: HashMap::new() }
    }

    /// Returns a record's unknown fields as JSON. `shape` is the cache key.
    pub fn of(&mut self, shape: u64, record: &str) -> Option<String> {
        if self.shapes.get(&shape) == Some(&false) {
            return None;
        }
        let unknown = unknown(record, &self.known, Some(&self.folded));
        if self.shapes.len() < SHAPES {
            self.shapes.insert(shape, unknown.is_some());
        }
        unknown
    }
}

/// Returns an object's unknown fields, sorted by key and with their values verbatim. Aliases in
/// `folded_names` count as known unless the exact name is also present.
fn unknown(
    object: &str,
    known_fields: &Known,
    folded_names: Option<&HashMap<String, String>>,
) -> Option<String> {
    let fields: BTreeMap<String, &RawValue> = serde_json::from_str(object).ok()?;
    let mut out = String::new();
    let mut put = |name: &str, value: &str| {
        out.push(if out.is_empty() { '{' } else { ',' });
        out.push_str(&serde_json::Value::from(name).to_string());
        out.push(':');
        out.push_str(value);
    };
    for (name, value) in &fields {
        match known_fields.0.get(name) {
            None => {
                // The scanner accepts an alias only if it is unique and scalar.
                let means = |name: &str| folded_names.and_then(|names| names.get(&fold_name(name)));
                let is_taken = !value.get().starts_with(['{', '['])
                    && means(name).is_some_and(|meant| {
                        !fields.contains_key(meant)
                            && fields.keys().filter(|other| means(other) == Some(meant)).count()
                                == 1
                    });
                if !is_taken {
                    put(name, value.get());
                }
            }
            // Descend only into objects that are partly mapped.
            Some(below)
                if value.get().starts_with('{')
                    && !below.0.is_empty()
                    && !below.0.contains_key(WHOLE) =>
            {
                if let Some(inner) = unknown(value.get(), below, None) {
                    put(name, &inner);
                }
            }
            Some(_) => {}
        }
    }
    (!out.is_empty()).then(|| out + "}")
}
