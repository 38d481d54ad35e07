//! Turns a [document](super::document) into access rules, with the checks of the statements.

use std::collections::{BTreeMap, BTreeSet};

use futures::future::BoxFuture;
use lakewright_catalog::command::Revocation;
use lakewright_catalog::records::{
    AccessRules, ColumnName, Grantee, PolicyBinding, Privilege, RowPolicy, RowSecurity, Securable,
    User, policy_title,
};
use lakewright_proto::{Error, invalid};

use super::change::{Editor, RuleChange};
use super::document::{self, AccessDocument, GrantsDocument, PolicyDocument, name_of};
use super::presets;
use super::statement::{Step, Target};
use crate::planning::access::binding::{bind_policy, fault};
use crate::planning::planner::Planner;
use crate::relations::access::Address;
use crate::statements::syntax::ViewName;

fn about<T>(what: &str, name: &str, result: Result<T, Error>) -> Result<T, Error> {
    result.map_err(|e| Error { message: format!("{what} {name}: {}", e.message), ..e })
}

fn address(table: &str) -> Result<Address, Error> {
    let parts = table.split_once('.').filter(|(schema, _)| *schema != "public");
    let why = || invalid(format!("write {table:?} with its schema, such as gold or silver"));
    parts.map(|(schema, name)| (schema.to_owned(), name.to_owned())).ok_or_else(why)
}

fn written((schema, name): &Address) -> ViewName {
    ViewName(vec![schema.clone(), name.clone()])
}

struct Builder<'a> {
    editor: Editor<'a>,
    stored: &'a AccessRules,
    document: &'a AccessDocument,
    planner: &'a Planner,
}

/// Returns the rules that a document describes. Their grantees are among `users`.
pub(crate) fn declare<'a>(
    planner: &'a Planner,
    document: &'a AccessDocument,
    users: &'a [User],
) -> BoxFuture<'a, Result<RuleChange, Error>> {
    Box::pin(async move {
        let stored = planner.scope.stored_rules()?;
        let editor = Editor::new(planner, &stored, users.to_vec())?;
        let mut builder = Builder { editor, stored: &stored, document, planner };
        builder.groups().await?;
        builder.grants().await?;
        builder.policies().await?;
        builder.masks()?;
        builder.editor.finish(&stored, "apply configuration files".to_owned())
    })
}

impl Builder<'_> {
    async fn groups(&mut self) -> Result<(), Error> {
        let editor = &mut self.editor;
        let declared = &self.document.groups;
        let dropped = self.stored.groups.keys().filter(|name| !declared.contains_key(*name));
        editor.revoked.extend(dropped.map(|name| Revocation::Group(Grantee::Group(name.clone()))));
        editor.rules.groups.retain(|name, _| declared.contains_key(name));
        for (name, declaration) in declared {
            if !editor.rules.groups.contains_key(name) {
                let create = Step::CreateGroup { name: name.clone(), members: Vec::new() };
                Box::pin(editor.run(&create)).await?;
            }
            let group = editor.rules.groups.entry(name.clone()).or_default();
            group.members.clear();
            if declaration.preset != group.preset.is_some() {
                // The document has the grants on the relations that exist now.
                let granted =
                    declaration.preset.then(|| presets::available(&self.planner.scope, name));
                group.preset = about("group", name, granted.transpose())?;
            }
        }
        for (name, declaration) in declared {
            let members = Vec::from_iter(declaration.members.iter().cloned());
            about("group", name, editor.set_members(true, name, &members))?;
        }
        Ok(())
    }

    /// Returns whether a relation is missing, and the document allows that.
    fn is_awaited(&self, table: &str) -> Result<bool, Error> {
        Ok(self.document.external.contains(table) && !self.editor.tables.contains(&address(table)?))
    }

    async fn grants(&mut self) -> Result<(), Error> {
        let mut exact = AccessRules::default();
        let document = self.document;
        for (name, grants) in &document.grants {
            about("the grants of", name, self.grants_of(name, grants, &mut exact).await)?;
        }
        // The statements also add entries, to keep default privileges from existing tables.
        self.editor.rules.grants = exact.grants;
        Ok(())
    }

    async fn grants_of(
        &mut self,
        name: &str,
        grants: &GrantsDocument,
        exact: &mut AccessRules,
    ) -> Result<(), Error> {
        let to = vec![name.to_owned()];
        let grantee = self.editor.grantees(&to)?.pop_first().unwrap_or(Grantee::Public);
        // Two spellings would let one entry keep what the other revokes.
        if let Some(canonical) =
            name_of(&grantee, &self.editor.users).filter(|canonical| canonical != name)
        {
            return Err(invalid(format!("write this grantee as {canonical}")));
        }
        let mut entries: Vec<(Securable, Target, &BTreeSet<Privilege>)> = Vec::new();
        let database = Target::Database(self.planner.scope.slug.to_string());
        entries.push((Securable::Database, database, &grants.database));
        for (schema, privileges) in &grants.schemas {
            let target = Target::Schemas(vec![schema.clone()]);
            entries.push((Securable::Schema(schema.clone()), target, privileges));
        }
        for (schema, privileges) in &grants.other_tables {
            let target = Target::NewTables(vec![schema.clone()]);
            entries.push((Securable::NewTables(schema.clone()), target, privileges));
        }
        for (table, privileges) in &grants.tables {
            let table = address(table)?;
            let target = Target::Tables(vec![written(&table)]);
            entries.push((Securable::Table(table.0, table.1), target, privileges));
        }
        for (on, target, wanted_privileges) in entries {
            let object = match &on {
                Securable::Database => String::new(),
                Securable::Schema(schema) | Securable::NewTables(schema) => schema.clone(),
                Securable::Table(schema, table) => format!("{schema}.{table}"),
            };
            if self.document.external.contains(&object) {
                // The editor accepts the objects that already have an entry.
                self.editor.rules.entry(&grantee, &on);
            }
            let stored = self.stored.grant(&grantee, &on).filter(|grant| grant.on == on);
            if stored.is_some_and(|grant| grant.privileges == *wanted_privileges) {
                // It was checked when it was granted.
            } else if !wanted_privileges.is_empty() {
                let privileges = wanted_privileges.iter().copied().collect();
                let step = Step::Privileges { adds: true, privileges, on: target, to: to.clone() };
                Box::pin(self.editor.run(&step)).await?;
            } else if let Target::Tables(names) = &target {
                names.iter().try_for_each(|name| self.editor.table(name).map(drop))?;
            }
            exact.entry(&grantee, &on).clone_from(wanted_privileges);
        }
        Ok(())
    }

    async fn policies(&mut self) -> Result<(), Error> {
        let mut all = BTreeMap::new();
        let document = self.document;
        for (table, security) in &document.policies {
            if !self.is_awaited(table)? {
                about(
                    "the policies of",
                    table,
                    self.editor.stored_table(&written(&address(table)?)),
                )?;
            }
            let mut policies = BTreeMap::new();
            for (name, policy) in &security.policies {
                let built = Box::pin(self.policy(table, name, policy)).await;
                policies.insert(name.clone(), about("in", &policy_title(table, name), built)?);
            }
            all.insert(table.clone(), RowSecurity { is_enabled: security.enabled, policies });
        }
        self.editor.rules.row_security = all;
        Ok(())
    }

    async fn policy(
        &mut self,
        table: &str,
        name: &str,
        document: &PolicyDocument,
    ) -> Result<RowPolicy, Error> {
        let to = self.editor.grantees(&Vec::from_iter(document.to.iter().cloned()))?;
        if to.is_empty() {
            return Err(invalid("`to` needs a group, a user or public"));
        }
        let condition = document.using.trim().to_owned();
        let new = RowPolicy { to, is_restrictive: document.restrictive, condition, binding: None };
        let stored = self.stored.row_security.get(table).and_then(|all| all.policies.get(name));
        // An unchanged condition keeps the meaning that its names had.
        let kept = |new: &RowPolicy| {
            let same = stored.filter(|old| old.condition == new.condition);
            same.map(|old| RowPolicy { binding: old.binding.clone(), ..new.clone() })
        };
        let works = |policy: &RowPolicy| !matches!(policy.binding, Some(PolicyBinding::Failed(_)));
        if self.is_awaited(table)? {
            return Ok(kept(&new).unwrap_or(new));
        } else if let Some(kept) = kept(&new).filter(works) {
            return Ok(kept);
        }
        let bound = bind_policy(self.planner, &address(table)?, new.clone()).await;
        let Some(broken) = kept(&new) else {
            let bound = bound?;
            return Ok(kept(&bound).filter(works).unwrap_or(bound));
        };
        Ok(fault(bound)?.unwrap_or_else(|why| {
            let title = policy_title(table, name);
            self.editor.notices.insert(format!("{title} admits no row: {why}"));
            broken
        }))
    }

    fn masks(&mut self) -> Result<(), Error> {
        let scope = &self.planner.scope;
        let document = self.document;
        let is_declared = |name: &ColumnName| {
            let columns = document.masks.get(&format!("{}.{}", name.schema, name.table));
            columns.is_some_and(|all| all.contains(&name.column))
        };
        let mut present = BTreeSet::new();
        for (name, mask) in document::silver_masks(scope, self.stored)? {
            if !is_declared(&name) {
                self.editor.rules.masks.remove(mask);
            }
            present.insert(name);
        }
        for name in document::table_masks(scope, self.stored)? {
            if !is_declared(&name) {
                let table = (name.schema.clone(), name.table.clone());
                scope.set_mask(&mut self.editor.rules, &table, &name.column, false)?;
            }
            present.insert(name);
        }
        for (table, columns) in &document.masks {
            let table_address = address(table)?;
            let is_awaited = self.is_awaited(table)?;
            for column in columns {
                let name = ColumnName::new((&table_address.0, &table_address.1), column);
                if present.contains(&name) {
                    continue;
                } else if is_awaited {
                    if table_address.0 == "silver" {
                        scope.catalog.require(lakewright_proto::Feature::Version2)?;
                    }
                    self.editor.rules.table_masks.insert(name);
                    continue;
                }
                about("the masks of", table, self.editor.table(&written(&table_address)))?;
                let set = scope.set_mask(&mut self.editor.rules, &table_address, column, true);
                about("the masks of", table, set)?;
            }
        }
        Ok(())
    }
}
