//! Child entities, whose rows are the elements of a list in the records of another entity.
//!
//! Their paths start at the record like any others, so masks, lineage and erasure need no further
//! rule. A `[*]` that belongs to the entity's `each` stands for the current element.

use std::sync::Arc;

use super::entity::{Entity, FieldSource, KeyScope, List, RuleCheck, Transform};
use super::path::{Path, Segment};

/// The greatest depth of lists within lists.
pub const MAX_LIST_DEPTH: usize = 8;
/// The member of an element's document that holds the source key of its record.
pub const PARENT_KEY: &str = "$parent_key";

/// A column that relates an element to its record.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Link {
    /// The position, from 0, in the list at this depth.
    Position(usize),
    /// The source key of the record.
    ParentKey,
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
    pub fn within(&self, list_path: &Self) -> Self {
        let level = list_path.levels().into_iter().rfind(|level| self.0.starts_with(&level.0));
        let steps = level.map_or_else(
            || self.0.clone(),
            |level| [&[Segment::Field(level.element_member())], &self.0[level.0.len()..]].concat(),
        );
        Self(steps, self.1.iter().map(|way| way.within(list_path)).collect())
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
        let list_path = &self.list.as_ref()?.each;
        let mut relative = self.clone();
        let levels = list_path.levels();
        for field in &mut relative.fields {
            field.source = match field.source.clone() {
                FieldSource::Path(path, how) => FieldSource::Path(path.within(list_path), how),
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
        for rule in &mut relative.rules {
            if let RuleCheck::Absent(path, _)
            | RuleCheck::Matches(path, _)
            | RuleCheck::InCurrency(path, ..) = &mut rule.check
            {
                *path = path.within(list_path);
            }
        }
        Some(Self {
            known: self.known.iter().map(|path| path.within(list_path)).collect(),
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
            ..relative
        })
    }

    /// Adds source fields that do not belong in `_extra`.
    pub fn add_known(&mut self, paths: impl IntoIterator<Item = Path>) {
        self.known.extend(paths);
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
