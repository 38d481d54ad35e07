//! Adds and drops named constraints, and checks foreign keys.

use std::sync::Arc;

use futures::FutureExt as _;
use lakewright_proto::{Error, ErrorCode, boxed, quote};
use uuid::Uuid;

use super::columns::{no_column, output, select_list};
use super::constraints::{self, FOREIGN, REFERENCED, same_key};
use super::definition::{NewConstraint, Rule};
use super::execute::{Execution, exists, not_a_table};
use super::queries;
use crate::planning::planner::Planner;
use crate::relations::tables::conflict;
use crate::relations::tables::constraints::{Reference, canonical, column_named, column_uses};
use crate::relations::tables::definition::{
    Constraint, ConstraintOptions, NamedConstraint, ReferentialAction, TableDefinition, Timing,
};
use crate::relations::tables::listing::free_name;
use crate::relations::tables::rows::Rows;
use crate::relations::views::{SavedRelation, Views, invalid};
use crate::statements::syntax::ViewName;

/// Fails if a foreign key has lost the constraint that it referenced before.
pub(super) fn require_targets(before: &Views, after: &Views) -> Result<(), Error> {
    for Reference { name, id, child, parent, .. } in before.references() {
        if after.constraint(&id).is_some_and(|located| after.has_ended(located.constraint)) {
            let message = format!("foreign key {name} of {child} depends on {parent}; use CASCADE");
            return Err(invalid(message).because(REFERENCED, &[]));
        }
    }
    Ok(())
}

impl NewConstraint {
    /// Returns the name that PostgreSQL would choose.
    fn default_name(&self, table: &str) -> String {
        let suffix = match self.rule {
            Rule::Primary => return format!("{table}_pkey"),
            Rule::Unique => "key",
            Rule::Check(_) => "check",
            Rule::Foreign { .. } => "fkey",
        };
        let mut parts = vec![table.to_owned()];
        parts.extend(self.columns.iter().filter_map(|sql| canonical(sql).into_iter().next()));
        format!("{}_{suffix}", parts.join("_"))
    }
}

impl Execution<'_> {
    /// Returns the definition of the table with this key, to change it.
    pub(super) fn definition_mut(&mut self, key: &str) -> Result<&mut TableDefinition, Error> {
        self.views.table_mut(key).map(|table| &mut table.definition).ok_or_else(|| not_a_table(key))
    }

    /// Checks constraints, adds them to a table and returns their names. Adding one again has no
    /// effect.
    pub(super) async fn constrain(
        &mut self,
        key: &str,
        all: &[NewConstraint],
    ) -> Result<Vec<String>, Error> {
        let mut all = Vec::from_iter(all);
        let mut added = Vec::new();
        let mut names = Vec::new();
        // A foreign key can reference a key that follows it.
        all.sort_by_key(|new| matches!(new.rule, Rule::Foreign { .. }));
        for new in all {
            let constraint = match &new.rule {
                Rule::Primary | Rule::Unique => Constraint::Unique(new.columns.clone()),
                Rule::Check(sql) => Constraint::Check(sql.clone()),
                Rule::Foreign { table, referenced } => {
                    self.foreign_key(key, new, table, referenced)?
                }
            };
            added.push(constraint.clone());
            let mut view = SavedRelation::clone(&self.views.all[key]);
            let options = new.options;
            if view.is_temporary() && options.timing == Timing::Deferred {
                return Err(invalid("INITIALLY DEFERRED is not supported for a temporary table"));
            }
            let stem = new.name.clone().unwrap_or_else(|| new.default_name(view.address(key).1));
            let Some(table) = view.as_table_mut().map(|table| &mut table.definition) else {
                continue;
            };
            table.named.retain(|_, named| !self.views.has_ended(&named.constraint));
            table.constraints.retain(|constraint| !self.views.has_ended(constraint));
            let name = free_name(&stem, |name| match table.named.get(name) {
                Some(named) => {
                    named.constraint != constraint
                        || named.options.without_restrict() != options.without_restrict()
                }
                None => new.name.is_none() && table.has_name(name),
            });
            if new.name.is_some() && name != stem {
                return Err(exists("constraint", &stem));
            }
            names.push(name.clone());
            if table.named.contains_key(&name) {
                continue;
            }
            let id = Uuid::new_v4().simple().to_string();
            let is_primary = matches!(new.rule, Rule::Primary);
            if is_primary
                && table
                    .named
                    .values()
                    .any(|named| named.is_primary && named.constraint != constraint)
            {
                return Err(exists("the primary key of", key));
            }
            table.drop_constraint(&name);
            table.constraints.push(constraint.clone());
            table.named.insert(name, NamedConstraint { id, constraint, is_primary, options });
            self.put(key.to_owned(), view);
        }
        if !added.is_empty() {
            let planner = queries::writing(&self.reader.scope)?;
            let view = Arc::clone(&self.views.all[key]);
            constraints::verify(&planner, (key, &*view), &added, None).boxed().await?;
        }
        Ok(names)
    }

    /// Finds the unique constraint that a new foreign key references.
    fn foreign_key(
        &mut self,
        key: &str,
        NewConstraint { columns, options, .. }: &NewConstraint,
        parent: &ViewName,
        referenced: &[String],
    ) -> Result<Constraint, Error> {
        let ConstraintOptions { on_delete, on_update, .. } = options.without_restrict();
        let has_action = [on_delete, on_update] != [ReferentialAction::NoAction; 2];
        // The table can reference itself.
        self.reader = self.reader.with_draft(self.views.clone())?;
        let (parent_key, parent) = self.table(parent)?;
        let child = &self.views.all[key];
        if parent.is_temporary() != child.is_temporary() {
            return Err(invalid("a foreign key cannot link a temporary table and a permanent one"));
        }
        for name in columns.iter().map(|sql| canonical(sql).concat()) {
            child.position(&name).ok_or_else(|| no_column(key, &name))?;
        }
        for named in parent.definition.named.values() {
            let Constraint::Unique(parts) = &named.constraint else { continue };
            let listed = if referenced.is_empty() && named.is_primary {
                parts.as_slice()
            } else {
                referenced
            };
            if listed.len() == columns.len() && same_key(parts, listed) {
                if has_action && parts.iter().any(|sql| column_named(sql).is_none()) {
                    return Err(invalid("a foreign key with an action must reference columns"));
                }
                let ordered = parts.iter().filter_map(|part| {
                    let at = listed.iter().position(|sql| canonical(sql) == canonical(part))?;
                    columns.get(at).cloned()
                });
                return Ok(Constraint::Foreign {
                    columns: ordered.collect(),
                    target: named.id.clone(),
                });
            }
        }
        Err(invalid(format!("no unique constraint of {parent_key} matches the foreign key")))
    }

    pub(super) fn require_constraint(&self, key: &str, name: &str) -> Result<(), Error> {
        match self.views.all[key]
            .table_definition()
            .is_some_and(|definition| definition.named.contains_key(name))
        {
            true => Ok(()),
            false => {
                let message = format!("constraint {name} of {key} does not exist");
                Err(Error::new(ErrorCode::NotFound, message))
            }
        }
    }
}

pub(super) fn violation(Reference { name, child, .. }: &Reference, cause: &str) -> Error {
    invalid(format!("a row of {child} violates foreign key constraint {name}: {cause}"))
        .because(FOREIGN, &[])
}

/// Checks the foreign keys from and to the tables that a statement has changed. A deferred one is
/// checked only when it is added.
pub(super) async fn verify_references(
    planner: &Planner,
    committed: &Views,
    before: &Views,
    after: &Views,
) -> Result<(), Error> {
    for reference in affected(before, after) {
        if reference.options.timing != Timing::Deferred
            || before.constraint(&reference.id).is_none()
        {
            verify(planner, committed, before, after, &reference).await?;
        }
    }
    Ok(())
}

/// Checks the foreign keys of the session's draft at its commit. Only a concurrent commit can have
/// violated one that is not deferred.
#[boxed]
pub(super) async fn recheck_references(planner: &Planner, committed: &Views) -> Result<(), Error> {
    let views = planner.scope.saved_views()?;
    for reference in affected(committed, &views) {
        match verify(planner, committed, committed, &views, &reference).await {
            Err(e) if e.is(FOREIGN) && reference.options.timing != Timing::Deferred => {
                return Err(conflict("a table of a foreign key"));
            }
            checked => checked?,
        }
    }
    Ok(())
}

/// Returns the foreign keys from and to the tables that differ between two states.
fn affected(before: &Views, after: &Views) -> Vec<Reference> {
    let is_unchanged = |key: &String| {
        let old = before.all.get(key);
        let new = &after.all[key];
        old.is_some_and(|old| {
            old.table_definition() == new.table_definition() && old.rows() == new.rows()
        })
    };
    let mut all = after.references();
    all.retain(|reference| !is_unchanged(&reference.child) || !is_unchanged(&reference.parent));
    all
}

/// Checks a foreign key. If it held before, only the child's new rows and the keys
/// that the parent has lost can violate it, and these are looked up.
async fn verify(
    planner: &Planner,
    committed: &Views,
    before: &Views,
    views: &Views,
    reference: &Reference,
) -> Result<(), Error> {
    let Reference { child, columns, parent, referenced, .. } = reference;
    let planner = queries::in_utc(&planner.among(views.clone()).scope)?;
    let Some((child_table, target)) = views.table(child).zip(views.table(parent)) else {
        return Ok(());
    };
    let is_same = |old: &Reference| old.id == reference.id && old.parent == *parent;
    let loses_keys = target.rows().is_some_and(|rows| rows.base.iter().any(|base| base.loses_keys));
    // A foreign key that the transaction has added can rely on uncommitted keys, whose loss leaves
    // no trace.
    let is_valid = (if loses_keys { committed } else { before }).references().iter().any(is_same)
        && [(child, child_table), (parent, target)]
            .iter()
            .all(|(key, view)| view.rows().is_none_or(|rows| rows.continues(key)));
    let whole = format!("gold.{}", quote::identifier(child));
    if let Some(rows) = target.rows().filter(|_| is_valid && loses_keys) {
        let used = referenced.iter().flat_map(|sql| column_uses(sql)).map(|(name, _)| name);
        let Some(lost) = rows.deleted(&Vec::from_iter(used)).boxed().await? else {
            return require_parents(&planner, reference, &whole, None).await;
        };
        let all = Rows::of(&planner.scope, &rows.host, child, child_table)?;
        let mut planner = planner.clone();
        let near = all.referenced_by(&lost, &[(columns, referenced)])?;
        let from = queries::show_as(&mut planner, "referencing", child_table.with_rows(near))?;
        let kept = rows.sharing_keys(&lost, std::slice::from_ref(referenced))?;
        queries::show(&mut planner, parent, target.with_rows(kept))?;
        let lost = queries::show_as(&mut planner, "lost", target.with_rows(lost))?;
        require_parents(&planner, reference, &from, Some(&lost)).await?;
    }
    match child_table.rows() {
        // All rows of a new or replaced table are added ones.
        Some(rows) if is_valid || rows.base.is_none() => {
            if !rows.has_added() {
                return Ok(());
            }
            let mut planner = planner;
            let new = rows.added();
            let all = Rows::of(&planner.scope, &rows.host, parent, target)?;
            let near = all.referenced_by(&new, &[(referenced, columns)])?;
            queries::show(&mut planner, parent, target.with_rows(near))?;
            let from = queries::show_as(&mut planner, "added", child_table.with_rows(new))?;
            require_parents(&planner, reference, &from, None).await
        }
        None if is_valid => Ok(()),
        _ => require_parents(&planner, reference, &whole, None).await,
    }
}

/// Fails if the parent lacks the key of a row of `from`. With `lost`, only its keys are checked.
async fn require_parents(
    planner: &Planner,
    reference: &Reference,
    from: &str,
    lost: Option<&str>,
) -> Result<(), Error> {
    let Reference { columns, parent, referenced, options, .. } = reference;
    let names: Vec<_> = (0..columns.len()).map(output).collect();
    let same: Vec<_> = names.iter().map(|name| format!("c.{name} = p.{name}")).collect();
    let has_key = |table: &str| {
        let keys = select_list(referenced);
        let same = same.join(" AND ");
        format!("EXISTS (SELECT 1 FROM (SELECT {keys} FROM {table}) AS p WHERE {same})")
    };
    // With `MATCH FULL`, only a key that is entirely null is exempt.
    let separator = if options.is_full { " IS NOT NULL OR " } else { " IS NOT NULL AND " };
    let sql = format!(
        "SELECT 1 FROM (SELECT {} FROM {from}) AS c WHERE {} AND NOT {}",
        select_list(columns),
        lost.map_or_else(|| format!("({} IS NOT NULL)", names.join(separator)), has_key),
        has_key(&format!("gold.{}", quote::identifier(parent)))
    );
    match constraints::first_value(planner, &sql).await? {
        Some(_) => Err(violation(reference, &format!("{parent} lacks its key"))),
        None => Ok(()),
    }
}
