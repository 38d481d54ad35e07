//! Named constraints and foreign keys.
//!
//! A foreign key holds the ID of a unique constraint, and ends with that constraint. Renaming or
//! replacing a table therefore changes no other, so dbt's threads do not conflict.

use std::sync::Arc;

use futures::FutureExt as _;
use lakewright_proto::{boxed, quote, Error, ErrorCode, Feature};
use uuid::Uuid;

use super::columns::{no_column, output, select_list};
use super::constraints::{self, canonical, same_key, FOREIGN, REFERENCED};
use super::definition::{NewConstraint, Rule};
use super::execute::{exists, Execution};
use super::queries;
use crate::planning::planner::Planner;
use crate::relations::tables::conflict;
use crate::relations::tables::definition::{Constraint, NamedConstraint, SavedTable};
use crate::relations::views::{invalid, SavedView, Views};
use crate::statements::views::statement::ViewName;

/// A foreign key that is in effect. Tables are given by their keys.
struct Reference<'a> {
    name: &'a str,
    id: &'a str,
    child: &'a str,
    columns: &'a [String],
    parent: &'a str,
    referenced: &'a [String],
}

impl SavedTable {
    pub(super) fn has_index(&self, name: &str) -> bool {
        self.named
            .get(name)
            .is_some_and(|own| !own.is_primary && matches!(own.constraint, Constraint::Unique(_)))
    }

    /// Removes a constraint, and returns whether it existed.
    pub(super) fn drop_constraint(&mut self, name: &str) -> bool {
        let Some(dropped) = self.named.remove(name) else { return false };
        if let Some(at) = self.constraints.iter().position(|own| *own == dropped.constraint) {
            self.constraints.remove(at);
        }
        true
    }
}

impl Views {
    /// Returns the key of a constraint's table, and the constraint.
    fn constraint(&self, id: &str) -> Option<(&str, &Constraint)> {
        self.all.iter().find_map(|(key, view)| {
            let found = view.table.as_ref()?.named.values().find(|own| own.id == id)?;
            Some((key.as_str(), &found.constraint))
        })
    }

    fn references(&self) -> Vec<Reference<'_>> {
        let mut all = Vec::new();
        for (child, view) in &self.all {
            for (name, own) in view.table.iter().flat_map(|table| &table.named) {
                let Constraint::Foreign { columns, target } = &own.constraint else { continue };
                if let Some((parent, Constraint::Unique(referenced))) = self.constraint(target) {
                    all.push(Reference { name, id: &own.id, child, columns, parent, referenced });
                }
            }
        }
        all
    }

    fn has_ended(&self, constraint: &Constraint) -> bool {
        matches!(constraint, Constraint::Foreign { target, .. } if self.constraint(target).is_none())
    }

    /// Fails if a foreign key has lost the constraint that it referenced before.
    pub(super) fn require_targets(&self, before: &Self) -> Result<(), Error> {
        for Reference { name, id, child, parent, .. } in before.references() {
            if self.constraint(id).is_some_and(|(_, own)| self.has_ended(own)) {
                return Err(invalid(format!(
                    "foreign key {name} of {child} depends on {parent}; use CASCADE"
                ))
                .because(REFERENCED, &[]));
            }
        }
        Ok(())
    }
}

impl NewConstraint {
    /// Returns the name that PostgreSQL would choose.
    fn default_name(&self, table: &str) -> String {
        let suffix = match self.rule {
            Rule::Primary => return format!("{table}_pkey"),
            Rule::Unique => "key",
            Rule::Index => "idx",
            Rule::Check(_) => "check",
            Rule::Foreign { .. } => "fkey",
        };
        let mut parts = vec![table.to_owned()];
        parts.extend(self.columns.iter().filter_map(|sql| canonical(sql).into_iter().next()));
        format!("{}_{suffix}", parts.join("_"))
    }
}

impl Execution<'_> {
    /// Checks constraints and adds them to a table. Adding one again has no effect.
    pub(super) async fn constrain(
        &mut self,
        key: &str,
        all: &[NewConstraint],
    ) -> Result<(), Error> {
        let (mut all, mut added) = (Vec::from_iter(all), Vec::new());
        // A foreign key can reference a key that follows it.
        all.sort_by_key(|new| matches!(new.rule, Rule::Foreign { .. }));
        for new in all {
            let constraint = match &new.rule {
                Rule::Primary | Rule::Unique | Rule::Index => {
                    Constraint::Unique(new.columns.clone())
                }
                Rule::Check(sql) => Constraint::Check(sql.clone()),
                Rule::Foreign { table, referenced } => {
                    self.foreign_key(key, &new.columns, table, referenced)?
                }
            };
            added.push(constraint.clone());
            let mut view = SavedView::clone(&self.views.all[key]);
            let stem = new.name.clone().unwrap_or_else(|| new.default_name(view.address(key).1));
            let Some(table) = &mut view.table else { continue };
            table.named.retain(|_, own| !self.views.has_ended(&own.constraint));
            table.constraints.retain(|own| !self.views.has_ended(own));
            let (mut name, mut number) = (stem.clone(), 0);
            while table.named.get(&name).is_some_and(|own| own.constraint != constraint) {
                if new.name.is_some() {
                    return Err(exists("constraint", &name));
                }
                number += 1;
                name = format!("{stem}{number}");
            }
            if table.named.contains_key(&name) {
                continue;
            }
            let id = Uuid::new_v4().simple().to_string();
            let is_primary = matches!(new.rule, Rule::Primary);
            if is_primary
                && table.named.values().any(|own| own.is_primary && own.constraint != constraint)
            {
                return Err(exists("the primary key of", key));
            }
            table.constraints.push(constraint.clone());
            table.named.insert(name, NamedConstraint { id, constraint, is_primary });
            self.put(key.to_owned(), view);
        }
        if added.is_empty() {
            return Ok(());
        }
        let (planner, view) =
            (queries::writing(&self.reader.scope, true)?, Arc::clone(&self.views.all[key]));
        constraints::verify(&planner, (key, &*view), &added, None).boxed().await
    }

    /// Finds the unique constraint that a new foreign key references.
    fn foreign_key(
        &mut self,
        key: &str,
        columns: &[String],
        parent: &ViewName,
        referenced: &[String],
    ) -> Result<Constraint, Error> {
        self.reader.scope.catalog.require(Feature::TableEdits)?;
        // The table can reference itself.
        self.reader = self.reader.with_draft(self.views.clone())?;
        let ((parent_key, parent), child) = (self.table(parent)?, &self.views.all[key]);
        if parent.is_temporary() != child.is_temporary() {
            return Err(invalid("a foreign key cannot link a temporary table and a permanent one"));
        }
        for name in columns.iter().map(|sql| canonical(sql).concat()) {
            child.position(&name).ok_or_else(|| no_column(key, &name))?;
        }
        for own in parent.table.iter().flat_map(|table| table.named.values()) {
            let Constraint::Unique(parts) = &own.constraint else { continue };
            let listed =
                if referenced.is_empty() && own.is_primary { parts.as_slice() } else { referenced };
            if listed.len() == columns.len() && same_key(parts, listed) {
                let ordered = parts.iter().filter_map(|part| {
                    let at = listed.iter().position(|sql| canonical(sql) == canonical(part))?;
                    columns.get(at).cloned()
                });
                return Ok(Constraint::Foreign {
                    columns: ordered.collect(),
                    target: own.id.clone(),
                });
            }
        }
        Err(invalid(format!("no unique constraint of {parent_key} matches the foreign key")))
    }

    /// Drops a table's constraint.
    pub(super) fn unconstrain(
        &mut self,
        key: &str,
        name: &str,
        if_exists: bool,
    ) -> Result<(), Error> {
        let mut view = SavedView::clone(&self.views.all[key]);
        if view.table.get_or_insert_default().drop_constraint(name) {
            self.put(key.to_owned(), view);
        } else if !if_exists {
            let message = format!("constraint {name} of {key} does not exist");
            return Err(Error::new(ErrorCode::NotFound, message));
        }
        Ok(())
    }
}

/// Checks the foreign keys from and to the tables that differ between two states.
pub(super) async fn verify_references(
    planner: &Planner,
    before: &Views,
    after: &Views,
) -> Result<(), Error> {
    for Reference { name, child, columns, parent, referenced, .. } in after.references() {
        let is_unchanged = [child, parent].iter().all(|key| {
            let (old, new) = (before.all.get(*key), &after.all[*key]);
            old.is_some_and(|old| old.table == new.table && old.pending == new.pending)
        });
        if is_unchanged {
            continue;
        }
        let [from, to] = [(child, columns), (parent, referenced)].map(|(key, values)| {
            format!("(SELECT {} FROM gold.{})", select_list(values), quote::identifier(key))
        });
        let names: Vec<_> = (0..columns.len()).map(output).collect();
        let same: Vec<_> = names.iter().map(|name| format!("c.{name} = p.{name}")).collect();
        let sql = format!(
            "SELECT 1 FROM {from} AS c WHERE {} IS NOT NULL \
             AND NOT EXISTS (SELECT 1 FROM {to} AS p WHERE {})",
            names.join(" IS NOT NULL AND "),
            same.join(" AND ")
        );
        let planner = queries::writing(&planner.among(after.clone()).scope, false)?;
        if constraints::first_value(&planner, &sql).await?.is_some() {
            let message = format!(
                "a row of {child} violates foreign key constraint {name}: {parent} lacks its key"
            );
            return Err(invalid(message).because(FOREIGN, &[]));
        }
    }
    Ok(())
}

/// Fails if the session's draft violates a foreign key because of a concurrent commit.
#[boxed]
pub(crate) async fn recheck_references(planner: &Planner, committed: &Views) -> Result<(), Error> {
    let views = planner.scope.saved_views()?;
    let checked = verify_references(planner, committed, &views).await;
    checked.map_err(|e| if e.is(FOREIGN) { conflict("a table of a foreign key") } else { e })
}
