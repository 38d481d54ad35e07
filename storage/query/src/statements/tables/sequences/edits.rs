//! A transaction's changes to the sequences that no table owns.

use std::collections::{BTreeMap, BTreeSet};

use lakewright_proto::Error;

use crate::relations::tables::conflict;
use crate::relations::tables::sequences::{Placed, same_schema};
use crate::relations::views::{Project, Views};

#[derive(Clone, Debug, PartialEq)]
struct Edit {
    before: Option<Placed>,
    after: Option<Placed>,
}

/// The definitions before and after the transaction, by ID.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct SequenceEdits(BTreeMap<String, Edit>);

impl SequenceEdits {
    pub fn len(&self) -> usize {
        self.0.len()
    }

    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Records the differences between two states.
    pub fn record(&mut self, before: &Views, after: &Views) {
        let (Some(before), Some(after)) = (&before.project, &after.project) else { return };
        for id in before.sequences.keys().chain(after.sequences.keys()) {
            let old = before.sequences.get(id);
            let new = after.sequences.get(id);
            if old != new {
                let first = Edit { before: old.cloned(), after: None };
                self.0.entry(id.clone()).or_insert(first).after = new.cloned();
            }
        }
        self.0.retain(|_, edit| edit.before != edit.after);
    }

    /// Applies the changes. Fails if another transaction has changed one of the same sequences, or
    /// has taken its name.
    pub fn apply(&self, project: &mut Project) -> Result<(), Error> {
        for (id, Edit { before, after }) in &self.0 {
            if project.sequences.remove(id) != *before {
                let placed = before.iter().chain(after).next();
                return Err(conflict(placed.map_or(id, |placed| &placed.sequence.name)));
            }
        }
        for placed in self.0.values().filter_map(|edit| edit.after.as_ref()) {
            let is_taken = project.sequences.values().any(|other| {
                other.sequence.name == placed.sequence.name
                    && same_schema(&other.schema, &placed.schema)
            });
            if is_taken {
                return Err(conflict(&placed.sequence.name));
            }
            project.sequences.insert(placed.sequence.id.clone(), placed.clone());
        }
        Ok(())
    }

    /// Returns the schemas that have such sequences, and so must stay.
    pub fn schemas(project: &Project) -> BTreeSet<String> {
        let all = project.sequences.values().map(|placed| placed.schema.clone());
        all.filter(|schema| !same_schema(schema, "gold")).collect()
    }

    /// Returns the names of the changed sequences, for the audit log.
    pub fn names(&self) -> BTreeSet<String> {
        let all = self.0.values().filter_map(|edit| edit.after.as_ref().or(edit.before.as_ref()));
        all.map(|placed| format!("{}.{}", placed.schema, placed.sequence.name)).collect()
    }
}
