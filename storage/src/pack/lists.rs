//! Child entities, whose rows are the elements of a list in the records of another entity.
//!
//! Their paths start at the record like any others, so masks, lineage and erasure need no further
//! rule. A `[*]` that belongs to the entity's `each` stands for the current element.

use std::sync::Arc;

use serde::{Deserialize, Serialize};
use serde_yaml_ng::Value;

use super::entity::{Entity, FieldSource, KeyScope, RuleCheck, Transform};
use super::load::Validator;
use super::load::raw::RawEntity;
use super::path::{Path, Segment};

/// The settings that a child takes from its parent.
const INHERITED: [&str; 7] =
    ["streams", "key", "version", "partition", "operation", "only", "missing"];
/// The greatest depth of lists within lists.
pub const MAX_LIST_DEPTH: usize = 8;
/// The member of an element's document that holds the source key of its record.
pub const PARENT_KEY: &str = "$parent_key";

/// How inference treats objects and lists.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Deserialize, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum Nested {
    /// Each is one `jsonb` column.
    #[default]
    Json,
    /// The fields of objects also become columns.
    Columns,
    /// Lists also become child tables.
    Tables,
}

impl Nested {
    /// Returns the name in packs and options.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::Json => "json",
            Self::Columns => "columns",
            Self::Tables => "tables",
        }
    }

    /// Parses an option, which is `None` if it is empty.
    pub fn parse(name: &str) -> Result<Option<Self>, lakewright_proto::Error> {
        match [Self::Json, Self::Columns, Self::Tables].into_iter().find(|n| n.as_str() == name) {
            None if !name.is_empty() => {
                Err(lakewright_proto::invalid("--nested must be json, columns or tables"))
            }
            found => Ok(found),
        }
    }
}

/// A column that relates an element to its record.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Link {
    /// The position, from 0, in the list at this depth.
    Position(usize),
    /// The source key of the record.
    ParentKey,
}

/// The list whose elements are an entity's rows.
#[derive(Clone, Debug)]
pub struct List {
    /// The entity whose rows have the list.
    pub parent: Arc<Entity>,
    /// The path of the elements. It extends that of the parent's.
    pub each: Path,
}

impl Path {
    /// Returns the path of the current element of each list that this one passes, outermost first.
    pub fn levels(&self) -> Vec<Self> {
        let ends = self.0.iter().enumerate().filter(|(_, step)| **step == Segment::Each);
        ends.map(|(end, _)| Self(self.0[..=end].to_vec(), Vec::new())).collect()
    }

    /// Returns the member of an element's document that holds the element at this path.
    pub fn element_member(&self) -> String {
        self.primary_text()
    }

    /// Returns the member that holds its position.
    pub fn position_member(&self) -> String {
        format!("$position({})", self.primary_text())
    }

    /// Converts a path in the record to one in the document of an element of `each`.
    #[must_use]
    pub fn within(&self, each: &Self) -> Self {
        let level = each.levels().into_iter().rfind(|level| self.0.starts_with(&level.0));
        let steps = level.map_or_else(
            || self.0.clone(),
            |level| [&[Segment::Field(level.element_member())], &self.0[level.0.len()..]].concat(),
        );
        Self(steps, self.1.iter().map(|way| way.within(each)).collect())
    }
}

fn member(name: String) -> Path {
    Path(vec![Segment::Field(name)], Vec::new())
}

impl Entity {
    /// Returns the list, if this is a child entity.
    pub fn list(&self) -> Option<&List> {
        self.list.as_ref()
    }

    /// Returns the entity that has a row for each record: this one, or its outermost parent.
    pub fn root(&self) -> &Self {
        self.list.as_ref().map_or(self, |list| list.parent.root())
    }

    /// Returns the entity that reads this child's columns from the document of one element. That
    /// has the fields of the record, [`PARENT_KEY`], and the element and position of each level.
    pub fn of_elements(&self) -> Option<Self> {
        let each = &self.list.as_ref()?.each;
        let (mut own, levels) = (self.clone(), each.levels());
        for field in &mut own.fields {
            field.source = match field.source.clone() {
                FieldSource::Path(path, how) => FieldSource::Path(path.within(each), how),
                FieldSource::Link(link) => {
                    let name = match link {
                        Link::Position(depth) => levels.get(depth)?.position_member(),
                        Link::ParentKey => PARENT_KEY.to_owned(),
                    };
                    FieldSource::Path(member(name), Transform::default())
                }
                other => other,
            };
        }
        for rule in &mut own.rules {
            if let RuleCheck::Absent(path, _)
            | RuleCheck::Matches(path, _)
            | RuleCheck::InCurrency(path, ..) = &mut rule.check
            {
                *path = path.within(each);
            }
        }
        Some(Self {
            known: self.known.iter().map(|path| path.within(each)).collect(),
            key: member(PARENT_KEY.to_owned()),
            key_and: Vec::new(),
            is_per_record: false,
            is_rekeyed: false,
            scope: KeyScope::Connector,
            version: None,
            older: None,
            then: None,
            partition: None,
            operation: None,
            only: None,
            list: None,
            ..own
        })
    }

    /// Adds source fields that do not belong in `_extra`.
    pub fn add_known(&mut self, paths: impl IntoIterator<Item = Path>) {
        self.known.extend(paths);
    }
}

impl Validator<'_> {
    /// Returns an entity's definition with the settings that it takes from its parent, which is
    /// among the `earlier` definitions.
    pub(super) fn inherit(&mut self, own: &Value, earlier: &[Value]) -> Option<Value> {
        let name = match (own.get("parent"), own.get("each")) {
            (None, None) => return Some(own.clone()),
            (Some(name), Some(_)) => name,
            _ => {
                self.error("name:", "`parent` and `each` must be set together");
                return None;
            }
        };
        let Some(parent) = earlier.iter().find(|other| other["name"] == *name) else {
            let name = name.as_str().unwrap_or_default();
            self.error("parent:", format!("the parent {name:?} must be an earlier entity"));
            return None;
        };
        let mut whole = own.clone();
        for setting in INHERITED.into_iter().chain(["versions"]) {
            if own.get(setting).is_some() {
                let why = format!("an entity with a `parent` cannot set `{setting}`");
                self.error(&format!("{setting}:"), why);
                return None;
            }
        }
        for setting in INHERITED {
            if let Some(value) = parent.get(setting) {
                whole[setting] = value.clone();
            }
        }
        Some(whole)
    }

    /// Validates a child's `each`, and makes its list known to the parent.
    pub(super) fn list(&mut self, raw: &RawEntity, earlier: &mut [Entity]) -> Option<List> {
        // An invalid parent has been reported.
        let parent = earlier.iter_mut().find(|other| Some(&other.name) == raw.parent.as_ref())?;
        let text = raw.each.as_deref()?;
        let each = Path::parse(text).map_err(|e| self.error("each:", e)).ok()?;
        let outer = parent.list.as_ref().map_or(&[][..], |list| &list.each.0);
        let is_field = |step: &Segment| matches!(step, Segment::Field(_));
        let steps = each.0.strip_prefix(outer).and_then(|own| own.strip_suffix(&[Segment::Each]));
        if !(each.1.is_empty() && steps.is_some_and(|steps| steps.iter().all(is_field))) {
            let outer = Path(outer.to_vec(), Vec::new());
            let why = format!("`each` must name one list in the parent, as in {outer}.items[*]");
            self.error("each:", why);
            return None;
        }
        if each.levels().len() > MAX_LIST_DEPTH {
            self.error("each:", format!("lists can be nested at most {MAX_LIST_DEPTH} deep"));
            return None;
        }
        parent.known.push(Path(each.0[..each.0.len() - 1].to_vec(), Vec::new()));
        Some(List { parent: Arc::new(parent.clone()), each })
    }

    /// Returns a path as the pipeline reads it for the current entity.
    pub(super) fn as_read(&self, path: &Path) -> Path {
        self.each.as_ref().map_or_else(|| path.clone(), |each| path.within(each))
    }

    /// Parses `$parent_key`, `$position` or `$position(PATH)`, if the current entity is a child.
    pub(super) fn link(&self, from: &str) -> Option<Link> {
        let levels = self.each.as_ref()?.levels();
        match from {
            PARENT_KEY => Some(Link::ParentKey),
            "$position" => Some(Link::Position(levels.len() - 1)),
            _ => {
                let path = Path::parse(from.strip_prefix("$position(")?.strip_suffix(')')?).ok()?;
                levels.iter().position(|level| *level == path).map(Link::Position)
            }
        }
    }
}

/// Gives each child the final definition of its parent.
pub(super) fn link_parents(entities: &mut [Entity]) {
    for at in 0..entities.len() {
        let (earlier, rest) = entities.split_at_mut(at);
        let Some(list) = &mut rest[0].list else { continue };
        if let Some(parent) = earlier.iter().find(|other| other.name == list.parent.name) {
            list.parent = Arc::new(parent.clone());
        }
    }
}
