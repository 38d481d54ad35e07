//! The access statements of a transaction that also writes relations.
//!
//! dbt expects the grants that it makes with a relation to end when it replaces the relation, and so
//! does not revoke them.

use std::sync::Arc;

use lakewright_catalog::records::AccessRules;
use lakewright_proto::{Error, boxed, quote};

use super::Draft;
use super::execute::Execution;
use crate::planning::planner::Planner;
use crate::relations::scope::Scope;
use crate::relations::views::names::key;
use crate::relations::views::{Views, invalid};
use crate::statements::access::change::{self, RuleChange};
use crate::statements::access::statement::{AccessStatement, Step};
use crate::statements::views::check::ViewChange;

impl Execution<'_> {
    pub(super) fn change_access(&mut self, statement: &AccessStatement) -> Result<(), Error> {
        let statement = change::qualify_access(&self.reader.scope, statement)?;
        let (names, grantees) = statement.granted().unwrap_or_default();
        for name in names {
            let (schema, name) = name.split(&self.reader.scope.slug)?;
            let key = key(schema, name);
            match self.views.all.get_mut(&key) {
                Some(view) if view.is_temporary() => {
                    return Err(invalid("a temporary table cannot be granted"));
                }
                Some(view) if self.draft.edits.contains_key(&key) => {
                    Arc::make_mut(view).grantees.extend(grantees.iter().cloned());
                }
                _ => {}
            }
        }
        self.draft.access.push(statement);
        Ok(())
    }
}

/// Checks the access statements of a draft that has other changes, after a statement has turned
/// `before` into `after`.
pub(super) fn check_beside_changes(
    scope: &Scope,
    draft: &Draft,
    before: &Views,
    after: &Views,
) -> Result<(), Error> {
    for statement in &draft.access {
        if draft.silver.is_some() {
            return Err(invalid(
                "a transaction cannot change both access rules and a Silver table; run COMMIT first",
            ));
        }
        let (table, column) = match &statement.step {
            Step::Mask { table, column, .. } => (table, Some(column)),
            Step::RowSecurity { table, .. } | Step::Policy { table, .. } => (table, None),
            _ => continue,
        };
        let (schema, name) = table.split(&scope.slug)?;
        let key = key(schema, name);
        let Some(old) = before.all.get(&key) else { continue };
        // The statements apply to the names at the commit. dbt gives the name to a successor.
        let is_renamed = match after.all.get(&key) {
            None if draft.backups.contains_key(&key) => false,
            None => after.all.keys().any(|key| !before.all.contains_key(key)),
            Some(new) => column.is_some_and(|column| {
                let has =
                    |columns: &[(String, String)]| columns.iter().any(|listed| listed.0 == *column);
                has(&old.columns) && !has(&new.columns) && old.columns.len() == new.columns.len()
            }),
        };
        if is_renamed {
            return Err(invalid(format!(
                "the transaction has changed the access rules of {name}; rename it or its column \
                 before that change, or run COMMIT first"
            )));
        }
    }
    Ok(())
}

/// Returns the rules as a draft would leave them. The session must read the draft.
#[boxed]
pub(super) async fn try_rules(planner: &Planner, draft: &Draft) -> Result<RuleChange, Error> {
    let mut rules = planner.scope.stored_rules()?;
    rules.follow_masks(&draft.mask_succession(&rules));
    change_rules(planner, draft, rules).await
}

/// Applies a draft's access statements to rules that have followed its changes of names.
#[boxed]
pub(super) async fn change_rules(
    planner: &Planner,
    draft: &Draft,
    rules: AccessRules,
) -> Result<RuleChange, Error> {
    let mut planner = planner.clone();
    planner.scope.access.unsaved = Some(Arc::new(rules));
    let new = draft.edits.iter().filter(|(key, _)| draft.committed_key(key).is_none());
    let created = new.filter_map(|(key, (_, after))| Some(after.as_ref()?.address(key)));
    let created = created.map(|(schema, name)| format!("{schema}.{name}")).collect();
    change::change_access(&planner, &draft.access, created).await
}

impl ViewChange {
    /// Returns a `REVOKE` for each grant that ends with a dropped or replaced relation.
    pub(super) fn ended_grants(&self, old: &Views) -> Result<Vec<AccessStatement>, Error> {
        let mut sql = String::new();
        for (key, view) in &old.all {
            if self.renamed.values().any(|from| from == key) {
                continue;
            }
            let (schema, name) = view.address(key);
            let new = self.views.all.get(key);
            for grantee in &view.grantees {
                if !new.is_some_and(|new| new.grantees.contains(grantee)) {
                    let [schema, name, grantee] =
                        [schema, name, grantee.as_str()].map(quote::identifier);
                    sql += &format!("REVOKE SELECT ON {schema}.{name} FROM {grantee};");
                }
            }
        }
        Ok(AccessStatement::parse(&sql)?.unwrap_or_default())
    }
}
